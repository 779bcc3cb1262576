#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/config/value_origin.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/config/overridden_values.h"

namespace shardsim {

/// Removes a setting from a config, and returns its value if it had one.
std::optional<JsonValue> take_setting_from_config(JsonValue& config, std::string_view pointer);

/// `value` with the source location of `source`, so that messages point to the shorthand.
JsonValue with_source_location_of(JsonValue value, const JsonValue& source);

/// The config of one point while its shorthands are replaced by the settings that they stand for.
class ExpandingPoint {
 public:
  /// `point` is `written` without its shorthands. Errors in it are ignored, because the caller
  /// reads it again after the expansion.
  ExpandingPoint(JsonValue& point, const JsonValue& written, const ConfigFile& config,
                 std::vector<Problem>& errors, OverriddenValues& overridden);

  const std::string& file() const { return config_.file; }
  /// The scenario before the expansion.
  const Scenario& scenario() const { return read_.scenario; }
  /// The value that the config or an expansion gives a setting or shorthand; null if there is none.
  const JsonValue* find(std::string_view setting) const;
  /// The value of a setting before the expansion, or its default; null if it does not apply.
  JsonValue resolved(std::string_view setting) const;
  /// The setting must have a value.
  ValueOrigin origin(std::string_view setting) const { return origin_of(*find(setting)); }

  /// Whether `shorthand` takes precedence over `setting`, whose value it then removes. Values for
  /// both of one origin are an error, except that a rate on the command line wins.
  bool displace(std::string_view shorthand, std::string_view setting);
  /// Records that `setting` has lost to `winner`; see OverriddenValue.
  void record_loss(std::string_view setting, std::string_view winner, std::string_view target = {});
  /// Removes a value that has no effect.
  void remove(std::string_view setting);
  /// Removes a value that the expanded settings express.
  void consume(std::string_view setting) { take_setting_from_config(point_, setting); }
  /// Sets `target` whatever its source.
  void assign(std::string_view shorthand, std::string_view target, JsonValue value);
  /// Sets `target` if displace() allows it, and returns whether it did.
  bool expand(std::string_view shorthand, std::string_view target, JsonValue value);

  void add_error(std::string_view setting, std::string what, std::string instead = {});
  void add_errors(const std::vector<Problem>& errors);
  /// The settings whose written values have no effect.
  const std::vector<std::string>& removed() const { return removed_; }

 private:
  JsonValue& point_;
  const JsonValue& written_;
  const ConfigFile& config_;
  std::vector<Problem>& errors_;
  OverriddenValues& overridden_;
  ReadScenario read_;
  std::vector<std::string> removed_;
};

}  // namespace shardsim
