#pragma once

#include <string>
#include <vector>

#include "sim/config/fields.h"
#include "sim/config/json_value.h"
#include "sim/config/signposts.h"
#include "sim/engine/error.h"

namespace shardsim {

/// The value of a setting after a config was read, and where it came from.
struct ResolvedValue {
  std::string pointer;
  std::string value;   ///< the value as JSON text
  std::string origin;  ///< "default", "file:line" or "--set"
};

/// What reading a config found.
struct ReadReport {
  std::vector<Problem> errors;  ///< in the order of the fields
  /// Warnings about settings that the config has but that change nothing, each with the reason.
  std::vector<Problem> without_effect;
  std::vector<ResolvedValue> values;
};

/// Reads the object `root` into the structs that `describe` names. Every error is collected, and a
/// field with an error keeps its default. A key that no field has is an error, except "$schema" at
/// the top. For a key at a wrong place, `signposts` suggest the right one; they may be null.
ReadReport read_fields(const JsonValue& root, const std::string& file,
                       const Fields::Describe& describe, const SettingHints* hints = nullptr);

}  // namespace shardsim
