#pragma once

#include <optional>

#include "sim/metrics/design_checks.h"

// The two states in which a cell ends at once, since simulating on would cost much and change no
// verdict.

namespace shardsim {

class Cluster;

/// Half of the queue slots of all running nodes are full.
std::optional<Saturation> overload_of_all_queues(const Cluster& cluster);

/// The requests in flight take more of the simulator's memory than a healthy run of this size
/// needs.
std::optional<Saturation> excess_of_request_memory(const Cluster& cluster);

}  // namespace shardsim
