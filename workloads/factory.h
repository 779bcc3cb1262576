#pragma once

#include <memory>
#include <vector>

#include "sim/cluster/workload.h"
#include "sim/scenario/registries.h"

namespace shardsim {

/// Creates the factory for the `workload` section. A workload is the request stream of a run:
/// arrival times, operations, keys and value sizes. It is either generated from distributions
/// (generated.h) or replayed from a trace (trace.h). A YCSB preset or a production profile sets
/// defaults for the generator, which other settings of the section override.
std::unique_ptr<WorkloadFactory> make_built_in_workload_factory();

/// What `list workloads` and `explain` show: key distributions, arrival processes, presets and
/// profiles.
std::vector<WorkloadPart> built_in_workload_parts();

}  // namespace shardsim
