#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/config/explain.h"

namespace shardsim {

/// Produces "did you mean" hints for settings that are at the wrong path or have the wrong shape.
class SettingHints {
 public:
  explicit SettingHints(std::vector<FieldRow> rows);

  bool has_setting(std::string_view pointer) const { return find_setting_row(pointer) != nullptr; }

  /// The hint for an unknown key: `; did you mean "/cluster/nodes"?` for "/nodes". May be empty.
  std::string hint_for_unknown_key(std::string_view pointer) const;

  /// The hint for a scalar where an object is expected: `; did you mean { "count": 1000 }?`, or a
  /// similarly named sibling that accepts the value. May be empty.
  std::string hint_for_unexpected_scalar(std::string_view pointer, const JsonValue& value) const;

  /// Expands the short forms among the ancestors of `pointer` into objects, so that a value can be
  /// set there. "ring" becomes { "strategy": "ring" }. "uniform" becomes an empty object, to which
  /// "zipf" can be added.
  void expand_shorthand_settings(JsonValue& config, std::string_view pointer) const;

 private:
  const FieldRow* find_setting_row(std::string_view pointer) const;
  /// The names of the settings directly below `pointer` that accept the value.
  std::vector<std::string_view> child_settings_accepting_value(std::string_view pointer,
                                                               const JsonValue& value) const;

  std::vector<FieldRow> rows_;
  std::vector<std::string> pointers_;
};

}  // namespace shardsim
