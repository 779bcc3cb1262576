#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "sim/config/explain.h"
#include "sim/config/json_value.h"
#include "sim/config/setting_hints.h"
#include "sim/scenario/registries.h"
#include "sim/scenario/scenario.h"

namespace shardsim {

/// All settings that a run can have. With these, the pointers in sweeps and options are checked.
class KnownSettings {
 public:
  /// `config` decides which settings the hints suggest: for a study those of studies, otherwise
  /// those of simulated systems.
  KnownSettings(const Registries& registries, const JsonValue& config);

  /// Whether a setting exists at the pointer, or users may write keys of their own there, as in the
  /// mix of operations.
  bool has(const std::string& pointer) const;
  /// The names directly below the root of a config, such as "cluster".
  std::vector<std::string> top_names() const;
  /// "; did you mean …?" for a pointer that names no setting; empty if no setting is similar.
  std::string hint(const std::string& pointer) const { return signposts_.to(pointer); }
  const SettingHints& signposts() const { return signposts_; }

  /// Sets a value in a config. A short form on the way, such as "ring", first becomes an object, so
  /// that the settings beside the new value keep theirs. Throws UsageError if the pointer leads
  /// through a plain value.
  void set(JsonValue& config, const std::string& pointer, const JsonValue& value) const;

 private:
  KnownSettings(const Registries& registries, const JsonValue& config, std::vector<FieldRow> rows);
  void write_out_mix(JsonValue& config, std::string_view pointer) const;

  const Registries& registries_;
  std::vector<std::string> pointers_;
  std::vector<std::string> open_;  ///< settings in which users write keys of their own
  SettingHints signposts_;
};

/// The metrics that the results of a config will have. With these, the names of metrics in the
/// config are checked.
class NamedMetrics {
 public:
  /// Adds the metrics that the result of this point will have. A study has metrics of its own and
  /// none of a simulated system.
  void add(const Scenario& scenario);

  /// Says what is wrong with the name of a metric. Either no result has it, or it is about an
  /// operation for which no requests are sent. Empty if the name is right.
  std::string objection(const std::string& metric) const;
  /// Says only whether no result can have the metric, for lists in which metrics may be missing.
  std::string unknown(const std::string& metric) const;

 private:
  std::string kinds_text() const;

  std::vector<std::string> metrics_;  ///< the JSON pointers of the metrics
  /// The systems and studies whose metrics are in metrics_ already.
  std::set<std::string> known_;
  /// The kinds of studies among the points; "" stands for a simulated system.
  std::set<std::string> kinds_;
  std::set<std::string> operations_;  ///< the operations of the systems at the points
  /// The operations for which some point's workload has requests.
  std::set<std::string> requested_;
};

}  // namespace shardsim
