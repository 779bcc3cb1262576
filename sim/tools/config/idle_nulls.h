#pragma once

#include <string>
#include <vector>

#include "sim/config/json_value.h"
#include "sim/engine/error.h"
#include "sim/tools/config/known_names.h"

// Warnings about a null that removes nothing, although its author must have meant it to.

namespace shardsim {

/// For the nulls in `config`. `base` is the config that it extends, or null.
void warn_of_idle_nulls(const JsonValue& config, const JsonValue* base, const KnownSettings& known,
                        const std::string& file, std::vector<Problem>& warnings);

/// For an option that is about to set `pointer` in `config`.
void warn_of_idle_null_option(const JsonValue& config, const std::string& pointer,
                              const JsonValue& value, std::vector<Problem>& warnings);

}  // namespace shardsim
