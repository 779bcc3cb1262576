#pragma once

#include <cstdint>
#include <vector>

#include "sim/cluster/placement.h"

namespace shardsim {

/// Returns each member's partition cap, ceil((1 + epsilon) * partitions * weight / total weight),
/// in exact arithmetic. Each double is interpreted as its shortest round-trip decimal, so 1.1 times
/// 1,000 is 1,100, where binary floating point gives slightly more. Takes O(members) big-integer
/// operations. Source: Mirrokni, Thorup and Zadimoghaddam, "Consistent Hashing with Bounded Loads",
/// SODA 2018.
std::vector<std::uint64_t> bounded_load_partition_caps(double epsilon, std::uint32_t partitions,
                                                       const std::vector<Member>& members);

}  // namespace shardsim
