#pragma once

#include "sim/engine/alias.h"
#include "sim/tools/compare/compare_measured.h"
#include "sim/tools/compare/comparison.h"

// Released names of sim/tools/compare; see cmake/moved_headers.cmake.

namespace shardsim {

using MeasuredFigure SHARDSIM_ALIAS_OF(LatencyCurves);
inline constexpr auto& may_be_measured SHARDSIM_ALIAS_OF(may_be_measurement_file);
using JudgedLimit SHARDSIM_ALIAS_OF(LimitCheck);
inline constexpr auto& change_limit SHARDSIM_ALIAS_OF(parse_change_limit);

}  // namespace shardsim
