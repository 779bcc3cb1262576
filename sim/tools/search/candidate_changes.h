#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/cluster/system_kind.h"
#include "sim/engine/error.h"
#include "sim/metrics/run_metrics.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/results/bottleneck.h"

namespace shardsim {

/// Throws UsageError if the config is a lab study, which has no cluster to advise on.
void throw_if_lab_study(const ConfigFile& config);

/// The change to the smallest valid cluster of at least `min_nodes`.
CandidateChange change_of_cluster_size(const Scenario& scenario, double min_nodes);

/// A combination of config changes, as ascending indices into CandidateChanges::all().
using ChangeSet = std::vector<std::size_t>;

/// The changes that may help the first point of a config, in this order: the other values of the
/// config's own sweep, those that the caller adds, those that its system offers, other partition
/// keys, other partition counts, and more nodes.
class CandidateChanges {
 public:
  /// Leaves out changes that the config already has, and all but the first of those that give the
  /// same config. Throws UsageError for a lab study.
  explicit CandidateChanges(const ConfigFile& config, std::vector<CandidateChange> likely = {});

  const std::vector<CandidateChange>& all() const { return all_; }
  /// How many changes at the front of all() are values of the config's sweep.
  std::size_t sweep_change_count() const { return swept_; }
  bool adds_nodes(std::size_t change) const;
  /// The first sweep point with these changes applied, as a standalone config. Nullopt if that
  /// config is invalid, or if a change would have no effect in it. `error` receives the reason for
  /// an invalid one.
  std::optional<ConfigFile> config_with_changes(const ChangeSet& set,
                                                std::string* error = nullptr) const;
  /// The distinct drawbacks of these changes; see CandidateChange::price.
  std::vector<std::string> drawbacks_of(const ChangeSet& set) const;
  /// Whether two changes touch the same setting, so that they cannot be combined.
  bool are_mutually_exclusive(std::size_t a, std::size_t b) const;

 private:
  void remove_duplicates(const std::string& unchanged_config_text);

  const Registries& registries_;
  std::string file_;
  JsonValue config_;
  std::uint32_t nodes_;
  std::vector<CandidateChange> all_;
  std::size_t swept_{};
};

/// The name of a trial with these changes: "a + b", or "unchanged".
std::string name_of_changes(const std::vector<std::string>& names);

/// Changes aimed at the bottleneck of a run of the config's first point, the most promising first.
/// They follow from the run's metrics, such as which node was slow and why requests failed. Those
/// that the system itself offers (SystemAdvice::candidate_changes()) are not among them.
std::vector<CandidateChange> likely_mitigations(const ConfigFile& config,
                                                const Diagnosis& diagnosis,
                                                const RunMetrics& metrics);

/// Changes that each reset one setting of the first point to its default. They cover the store, the
/// clients and the queues, but not the hardware or the data.
std::vector<CandidateChange> changes_resetting_settings_to_defaults(const ConfigFile& config);

/// Whether a change of this setting can remove the bottleneck at all.
bool can_setting_fix_bottleneck(Bottleneck cause, std::string_view setting);

/// The partitions that a setting of a resolved config gives, also by default; 0 if it lacks the
/// setting.
double partition_count_at(const JsonValue& resolved, const std::string& setting,
                          const Scenario& scenario);

}  // namespace shardsim
