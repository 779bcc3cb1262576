#pragma once

#include <cstddef>

#include "sim/metrics/design_checks.h"

namespace shardsim {

struct Ranking;

/// What the runs of a design show, as means over its seeds. The ranking must have its metric, its
/// error metric and its harms.
Observations observations_of_point(const Ranking& ranking, std::size_t design);

}  // namespace shardsim
