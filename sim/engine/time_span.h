#pragma once

#include "sim/engine/units.h"

namespace shardsim {

/// An interval of simulated time.
struct TimeSpan {
  Time from{};
  Time to{};
};

}  // namespace shardsim
