#pragma once

#include <string_view>

#include "sim/config/json_value.h"

namespace shardsim {

/// The built-in config with a system's designs and challenges; an empty object if it has none.
JsonValue built_in_config_of_system(std::string_view system);

}  // namespace shardsim
