#pragma once

#include <string>
#include <string_view>

#include "sim/config/fields.h"

namespace shardsim {

/// The JSON Schema (draft 2020-12) of the settings as text, with descriptions, defaults, ranges and
/// enum values. Editors use it to complete and validate configs.
std::string config_schema(std::string_view title, std::string_view id,
                          const Fields::Describe& describe);

}  // namespace shardsim
