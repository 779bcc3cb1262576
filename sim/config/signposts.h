#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/config/explain.h"

namespace shardsim {

/// Suggests the right place for a setting that a user wrote at a wrong place of the config.
class SettingHints {
 public:
  explicit SettingHints(std::vector<FieldRow> rows);

  /// For a key that does not exist at its place: `; did you mean "/cluster/nodes"?` for "/nodes",
  /// or nothing.
  std::string hint_for_key(std::string_view pointer) const;

  /// For a plain value where an object belongs: `; did you mean { "count": 1000 }?`, or another
  /// setting beside it that has nearly the same name and takes such a value, or nothing.
  std::string hint_for_value(std::string_view pointer, const JsonValue& value) const;

  /// Replaces short forms on the way to `pointer` by objects, so that a value can be set there.
  /// "ring" becomes { "strategy": "ring" }. "uniform" is replaced by an empty object, to which
  /// "zipf" can be added.
  void expand_short_forms(JsonValue& config, std::string_view pointer) const;

  // Compatibility aliases.
  std::string to(std::string_view pointer) const { return hint_for_key(pointer); }
  std::string for_value(std::string_view pointer, const JsonValue& value) const {
    return hint_for_value(pointer, value);
  }
  void write_out(JsonValue& config, std::string_view pointer) const {
    expand_short_forms(config, pointer);
  }

 private:
  const FieldRow* find_row(std::string_view pointer) const;
  /// The names of the settings directly below `pointer` that accept the value.
  std::vector<std::string_view> settings_accepting(std::string_view pointer,
                                                   const JsonValue& value) const;

  std::vector<FieldRow> rows_;
  std::vector<std::string> pointers_;
};

// Compatibility aliases.
using Signposts = SettingHints;

}  // namespace shardsim
