#pragma once

#include <string>

#include "sim/scenario/scenario.h"

namespace shardsim {

/// An event for the setup line: "crash of node 3 at 10s for 5s".
std::string describe_event(const EventConfig& event);

/// A random fault for the setup line: "random node crashes (MTBF 1h, MTTR 5min)".
std::string describe_random_fault(const FaultConfig& fault);

}  // namespace shardsim
