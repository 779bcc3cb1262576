#include <models/placement/registry.h>
#include <models/systems.h>
#include <sim/scenario/run.h>
#include <workloads/factory.h>

#include <chrono>
#include <string>

namespace scenario_example {

using namespace shardsim;

/// Simulates a key-value store with all defaults for a second.
std::string metrics() {
  const Registries registries{.placements = built_in_placements(),
                              .systems = built_in_systems(),
                              .workload_parts = built_in_workload_parts(),
                              .make_workload = &make_built_in_workload_factory};
  Scenario scenario{registries};
  scenario.duration = std::chrono::seconds{1};
  return run_scenario(scenario).metrics;
}

}  // namespace scenario_example
