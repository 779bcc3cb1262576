#pragma once

#include "sim/config/explain.h"
#include "sim/tools/config/expanding_point.h"

// The shorthand `node_rate`: the service times that follow from a machine's known throughput.

namespace shardsim {

inline constexpr const char* kNodeRateSetting = "/cluster/node/node_rate";
inline constexpr const char* kServiceTimesSetting = "/cluster/node/service";

FieldRow node_rate_description();

/// Sets the service times with which a replica read or write takes cores / `rate` of CPU time.
void expand_node_rate(ExpandingPoint& point, const JsonValue& rate);

/// The same rate in the form "8750/s/core"; unchanged if it is invalid or has that form already.
JsonValue node_rate_per_core(JsonValue rate, std::uint64_t cores);

}  // namespace shardsim
