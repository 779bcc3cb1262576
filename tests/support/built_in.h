#pragma once

#include "models/lab/studies.h"
#include "models/placement/registry.h"
#include "models/systems.h"
#include "sim/scenario/registries.h"
#include "workloads/factory.h"
#include "workloads/profiling/file_profiler.h"

namespace shardsim {

/// The registries of all built-in components, as main.cpp passes them to the command line.
inline const Registries& built_in() {
  static const Registries all{.placements = built_in_placements(),
                              .systems = built_in_systems(),
                              .workload_parts = built_in_workload_parts(),
                              .make_workload = &make_built_in_workload_factory,
                              .studies = built_in_studies(),
                              .look_at_file = &profile_data_file};
  return all;
}

}  // namespace shardsim
