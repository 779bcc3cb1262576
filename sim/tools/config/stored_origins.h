#pragma once

#include <string_view>

#include "sim/config/json_value.h"
#include "sim/tools/results/top_settings.h"

// JSON text has no origins, so a stored config lists them in its setting `origins`:
//
//   "assumed":    the pointers of a built-in problem's values; "" is the whole config
//   "precedence": groups of pointers that override the config's other values, in ascending order

namespace shardsim {

inline constexpr const char* kOriginsSetting = "/origins";

/// Marks a config as a built-in design problem.
void mark_all_settings_as_assumed(JsonValue& config);
/// Takes a setting off the list "assumed" of a config that has `origins`.
void mark_setting_as_stated(JsonValue& config, std::string_view setting);

/// The value of `origins` for the config of one run.
JsonValue origins_to_store(const JsonValue& config);

/// Restores the precedence that `origins` records, and removes that key. Options still rank higher.
void restore_stored_origins(JsonValue& config, const ConfigErrors& errors);

}  // namespace shardsim
