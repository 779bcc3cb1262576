#pragma once

#include <string>
#include <vector>

#include "sim/config/fields.h"
#include "sim/config/json_value.h"
#include "sim/config/setting_hints.h"
#include "sim/engine/error.h"

namespace shardsim {

/// The value of a setting after a config was read, and where it came from.
struct ResolvedValue {
  std::string pointer;
  std::string value;   ///< the value as JSON text
  std::string origin;  ///< "default", "file:line" or "--set"
};

/// See Fields::supplies(). Both members are JSON pointers.
struct SuppliedSetting {
  std::string setting;
  std::string by;
};

/// The errors, warnings and resolved values from reading a config.
struct ReadReport {
  std::vector<Problem> errors;  ///< config errors, in field declaration order
  /// Warnings about settings that are set but have no effect, each with the reason.
  std::vector<Problem> without_effect;
  std::vector<ResolvedValue> values;
  std::vector<SuppliedSetting> supplied{};
};

/// Reads the object `root` into the structs that `describe` declares. Collects all errors; an
/// invalid field keeps its default. Unknown keys are errors, except a top-level "$schema". `hints`,
/// if not null, suggests the correct path for a misplaced key.
ReadReport read_fields(const JsonValue& root, const std::string& file,
                       const Fields::Describe& describe, const SettingHints* hints = nullptr);

}  // namespace shardsim
