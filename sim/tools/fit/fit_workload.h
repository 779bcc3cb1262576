#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/cluster/system_kind.h"
#include "sim/products/products.h"
#include "sim/records/file_profile.h"
#include "sim/scenario/registries.h"
#include "sim/scenario/run_estimate.h"
#include "sim/tools/fit/fit_product.h"
#include "sim/tools/output/document.h"
#include "sim/tools/runs/own_files.h"

namespace shardsim {

/// The statistics of a data file as labeled values. `utf8` allows block characters.
Document file_facts_document(const FileProfile& facts, const std::string& file, bool utf8);

/// Says how many line items were merged into orders, and by which column.
std::string describe_merged_order_line_items(const FileProfile& facts);

/// The user's options for a config that is fitted to a data file.
struct FitChoices {
  std::string config{};              ///< the path of the config
  std::string file{};                ///< the data file
  bool names{};                      ///< keep the hottest keys' names instead of anonymizing them
  std::uint32_t nodes{6};            ///< the nodes that share the data; see FittedCluster
  std::optional<Rate> rate{};        ///< overrides the file's peak rate
  std::optional<Duration> whole{};   ///< compress the file's whole time span to this length
  bool replay{};                     ///< replay the rows instead of drawing requests
  const DatabaseProduct* product{};  ///< null: the default for the system
  bool has_given_nodes{};
  OutputRules outputs{};
};

/// Says how the file's operations map to the system's, or which mix the config assumes instead.
/// Empty if the file has the system's own operations.
std::string describe_assumed_operation_mix(const FileProfile& facts, const SystemKind& system);

struct FittedConfig {
  std::string text{};
  std::string note{};  ///< explains the config's rate; may be empty
};

/// Builds a config whose workload matches the file. If the file's rate would leave the nodes nearly
/// idle, the config gets a higher one.
FittedConfig fitted_config(const FileProfile& facts, const SystemKind& system,
                           const FitChoices& choices, const Registries& registries);

/// The utilization by which a config's rate is chosen.
struct LoadMeasure {
  double (Pilot::*utilization)() const;
  double target;
  const char* label;
};
const LoadMeasure& load_measure_for(const DatabaseProduct& product);

/// A run long enough for stable percentiles at this rate.
Duration fitted_run_length(double ops_per_s);

/// The last lines of `fit`: the config that it wrote, and the commands to run next.
Document written_config_summary(const std::string& config, const SystemKind& system,
                                const FittedCluster& cluster, const std::string& what_run_does);

/// The system that --system names; null for an empty name. Throws UsageError if it is unknown.
const SystemKind* system_by_name(const std::string& name, const Registries& registries);

/// Words that identify a key column, in order of preference: those of `chosen`, which may be null,
/// then those of all systems, interleaved.
std::vector<std::string> candidate_key_column_names(const SystemKind* chosen,
                                                    const Registries& registries);

/// Writes the config for a data file, and returns its assumptions and the commands to run next. A
/// null `system` is detected. Throws UsageError if that fails, or if the choices don't suit the
/// file.
Document write_fitted_config(const FileProfile& facts, const SystemKind* system,
                             const FitChoices& choices, const Registries& registries);

}  // namespace shardsim
