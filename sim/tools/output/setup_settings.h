#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/config/reader.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/output/stated_values.h"
#include "sim/tools/results/metric_values.h"

namespace shardsim {

/// The resolved settings of one point, for a header that leaves out what a sweep or search varies.
class SetupSettings {
 public:
  /// `config` and `run` must outlive the object. `varied` has the settings that a search varies.
  SetupSettings(const ConfigFile& config, const MetricValues& run, std::vector<std::string> varied,
                std::size_t point = 0);

  /// The settings of another point, with the defaults of its product as if that were not swept.
  SetupSettings of_product_at(std::size_t point) const;

  /// Has only the points of the first challenge.
  const ConfigFile& config() const { return first_challenge_ ? *first_challenge_ : whole_config_; }
  const MetricValues& run() const { return run_; }
  const Scenario& scenario() const { return *scenario_; }
  const std::vector<ResolvedValue>& values() const { return values_; }
  const StatedValues& stated() const { return stated_; }
  bool has_several_challenges() const { return first_challenge_.has_value(); }
  /// run() does not show their effects.
  bool challenges_have_events() const { return challenges_have_events_; }

  const ResolvedValue* find_setting(std::string_view setting) const;
  /// Whether the sweep sets the setting, or a product on which its default depends.
  bool is_swept(std::string_view setting) const;
  bool is_product_swept() const;
  /// A setting's value as text; empty if the setting is swept or does not apply.
  std::string setting_as_text(std::string_view setting) const;
  /// Whether the config sets neither this setting nor one below it.
  bool is_default(std::string_view setting) const;
  /// Whether a preset, profile, trace or data file supplies this setting of the workload.
  bool is_supplied_workload(std::string_view setting) const;
  /// Both are empty where setting_as_text() is.
  std::string format_setting(std::string_view setting, const char* pattern) const;
  std::string format_setting_as_count(std::string_view setting, std::string_view noun) const;

  bool replays_trace() const;
  bool has_schema() const;
  /// Whether each shard is a replica set on its own nodes, of the same size at every point.
  bool has_replica_sets() const;

  /// "3 zones, 4 racks per zone": the levels that the config leaves at their defaults, or else
  /// those that it or its shard list sets. One region goes without saying.
  std::string describe_topology(bool of_defaults) const;
  std::string key_count_text() const;
  std::string data_size_text() const;
  /// The first point of a selection may have a challenge's mix instead.
  bool shows_mix() const;
  std::string describe_operation_mix() const;

 private:
  /// Adds the settings whose defaults follow a swept one, as quorums follow the replication factor.
  void add_derived_variations();

  const ConfigFile& whole_config_;
  std::optional<ConfigFile> first_challenge_;
  const MetricValues& run_;
  std::shared_ptr<const Scenario> scenario_;
  std::vector<ResolvedValue> values_;
  std::vector<SuppliedSetting> supplied_;
  std::vector<std::string> varied_;
  bool challenges_have_events_;
  StatedValues stated_;
};

}  // namespace shardsim
