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

struct ConfigErrors;

/// All settings of a run, against which the pointers in sweeps and options are validated.
class KnownSettings {
 public:
  /// Hints suggest only settings of the system that `config` chooses.
  KnownSettings(const Registries& registries, const JsonValue& config);

  /// Whether the pointer is a setting, or a free-form key inside one, as in the operation mix.
  bool has(const std::string& pointer) const;
  /// Like has(), but reports an unknown one as an error of the setting `at`.
  bool check(const std::string& pointer, const JsonValue& value, const std::string& at,
             const ConfigErrors& errors) const;
  /// The names directly below the root of a config, such as "cluster".
  std::vector<std::string> top_names() const;
  const std::vector<FieldRow>& rows() const { return settings_; }
  /// "; did you mean …?" for a pointer that names no setting; empty if no setting is similar.
  std::string hint(const std::string& unknown_setting_pointer) const {
    return hints_.hint_for_unknown_key(unknown_setting_pointer);
  }
  const SettingHints& hints() const { return hints_; }

  /// Sets a value in a config. A short form on the path, such as "ring", first becomes an object,
  /// so that sibling settings keep their values. Throws UsageError if the path crosses a scalar.
  void set(JsonValue& config, const std::string& pointer, const JsonValue& value) const;

  /// Gives the names in the value of a setting their declared spelling, such as "kv_store" for
  /// "KV-Store", and turns percentages into numbers.
  void respell(JsonValue& value, const std::string& pointer) const;

 private:
  void insert_default_operation_mix(JsonValue& config, std::string_view setting_pointer) const;

  const Registries& registries_;
  std::vector<FieldRow> settings_;
  SettingHints hints_;
};

/// The metrics that the results of a config will have, against which metric names are validated.
class KnownMetrics {
 public:
  /// Adds the metrics that the result of this point will have. A lab study has metrics of its own
  /// and none of a simulated system.
  void add(const Scenario& scenario);

  /// The error if no result has the metric or the workload lacks its operation; otherwise empty.
  std::string validate(const std::string& metric) const;
  /// Like validate(), but accepts metrics of operations that the workload lacks.
  std::string validate_name(const std::string& metric) const;

 private:
  std::vector<std::string> metrics_;  ///< the JSON pointers of the metrics
  /// The systems and studies whose metrics are in metrics_ already.
  std::set<std::string> known_;
  /// What the points are, for messages: simulated systems, or a kind of study.
  std::set<std::string> kinds_;
  std::set<std::string> operations_;  ///< the operations of the systems at the points
  /// The operations for which some point's workload has requests.
  std::set<std::string> requested_;
};

}  // namespace shardsim
