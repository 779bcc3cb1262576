#pragma once

#include <string>

#include "sim/tools/runs/setup_settings.h"

namespace shardsim {

/// The text of the line `Assumed:`: the defaults that decide the result. May be empty.
std::string describe_assumed_defaults(const SetupSettings& setup);

}  // namespace shardsim
