#include "models/lab/studies.h"
#include "models/placement/registry.h"
#include "models/systems.h"
#include "sim/engine/memory.h"
#include "sim/tools/cli/main_command.h"
#include "workloads/factory.h"
#include "workloads/profiling/file_profiler.h"

/// Registers the built-in models and workloads, which no other file in sim/ may include.
int main(int argc, char** argv) {
  shardsim::disable_malloc_trimming();
  const shardsim::Registries built_in{.placements = shardsim::built_in_placements(),
                                      .systems = shardsim::built_in_systems(),
                                      .workload_parts = shardsim::built_in_workload_parts(),
                                      .make_workload = &shardsim::make_built_in_workload_factory,
                                      .studies = shardsim::built_in_studies(),
                                      .look_at_file = &shardsim::profile_data_file};
  return shardsim::run_command(argc, argv, built_in);
}
