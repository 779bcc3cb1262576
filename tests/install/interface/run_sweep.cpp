#include <sim/tools/sweep/run_sweep.h>

#include <vector>

namespace run_sweep_example {

using namespace shardsim;

/// Runs a sweep and returns the p99 latency of each successful run, in microseconds.
std::vector<double> tail_latencies(const ConfigFile& config) {
  const SweepResult sweep = execute_sweep(config, {.folder = "results/mine", .jobs = 2});
  std::vector<double> latencies;
  for (const RunRecord& run : sweep.runs) {
    if (run.has_metrics()) latencies.push_back(run.metrics[kP99]);
  }
  return latencies;
}

}  // namespace run_sweep_example
