#pragma once

#include "sim/config/readable.h"
#include "sim/tools/config/config_file.h"

namespace shardsim {

/// Decimal if the config states its disks, data size or memory in such units, like "4TB".
SizeUnits size_units_of(const ConfigFile& config);

}  // namespace shardsim
