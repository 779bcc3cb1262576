#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/config/json_value.h"
#include "sim/engine/error.h"
#include "sim/tools/results/selection.h"

namespace shardsim {

/// One combination of a sweep: the settings that it sets, with their values, in the order of the
/// config.
using SweepValues = std::vector<JsonValue::Member>;

/// The value of a setting in a combination; null if it has none.
const JsonValue* find_swept_value(const SweepValues& values, std::string_view setting);

/// The same settings as JSON pointers, with their values as JSON text.
Selection to_selection(const SweepValues& values);

/// The number of combinations of a sweep, computed without building them.
double sweep_size(const JsonValue& sweep);

/// Whether one of these settings is, or contains, the other.
inline bool settings_overlap(std::string_view a, std::string_view b) {
  return is_within(a, b) || is_within(b, a);
}

/// The Cartesian product of the `grid`, `zip` and `list` of a sweep, in the order of the config. A
/// null `sweep` gives one empty combination. Appends errors to `errors`.
std::vector<SweepValues> sweep_points(const JsonValue* sweep, const std::string& file,
                                      std::vector<Problem>& errors);

/// The settings and values of a sweep's `also`, one entry per value. `sweep` may be null.
SweepValues alternative_setting_values_of_sweep(const JsonValue* sweep);

/// Repeats each combination with `value` in place of its own value of `setting`, and returns
/// the new combinations without duplicates. Another placement strategy also replaces the swept
/// parameters of the old one, except `partitions`. A point's name gets the new value.
std::vector<SweepValues> sweep_points_with_setting_replaced(
    const std::vector<SweepValues>& combinations, const std::string& setting,
    const JsonValue& value);

/// What makes the rate of all points of a config follow its smallest cluster.
struct DerivedLoad {
  double problem_rate_factor{1};  ///< multiplies the rate that a built-in problem assumes
  double full_load_per_s{};       ///< the rate at a /workload/load of 100%; 0 without that setting
  bool operator==(const DerivedLoad&) const = default;
};

/// The settings that options of the command line change in a config.
struct ConfigOverrides {
  std::vector<std::string> set;  ///< "a.b=c" or "/a/b=c"; the value as in a config, quotes optional
  std::optional<std::string> seed;
  /// Values from other options, such as --over, by JSON pointer. Messages about a value name the
  /// option from which it came.
  std::vector<JsonValue::Member> values{};
  bool any_size{};        ///< a sweep may have more than 100,000 runs
  std::string rank_by{};  ///< from --rank-by
  /// The config is a built-in scenario that was called by name. Its `expect` and `answer` describe
  /// its own numbers, so they are dropped if a setting changes, unless the user sets them.
  bool built_in{};
  /// Adds each registered plug-in that the config does not name to the sweep's `also`.
  bool add_plugins{};
  bool is_design_problem{};  ///< internal: the text is that of a built-in one
  /// Internal: the node count and the total rate to which a search scales each point. Its
  /// challenges apply after that.
  std::vector<JsonValue::Member> trial{};
  std::optional<DerivedLoad> derived_load{};  ///< internal; if unset, it is derived from the config
  bool keeps_problem_rate{};  ///< internal: also on a smaller cluster, as in a search for a size

  bool changes_settings() const { return !set.empty() || !values.empty() || !trial.empty(); }
};

/// The values that the options set, by JSON pointer. If two set the same setting, the later one
/// wins.
SweepValues override_values(const ConfigOverrides& overrides, std::vector<Problem>& errors);

/// Reads the value of an option: as JSON if it is valid JSON ("3", "true", "[1]"), and otherwise as
/// a word. Messages about the value name `option_name` as its origin.
JsonValue option_value(const std::string& argument_text, const std::string& option_name);

/// Sets the origin that messages name for a value and everything inside it.
void set_origin(JsonValue& value, const std::string& origin_for_error_messages);

}  // namespace shardsim
