// Startup cost of a run: time until the first simulated event, and peak resident memory. The
// targets are 3 s and 2 GiB for billion_keys (10,000 nodes), and 0.1 s for 1,000 nodes. Run one
// benchmark at a time, since peak memory is per process:
//   startup_bench --benchmark_filter=billion_keys
#include <benchmark/benchmark.h>
#include <sys/resource.h>

#include <string>

#include "models/placement/registry.h"
#include "models/systems.h"
#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "tests/bench/bare_heap.h"
#include "tests/support/paths.h"
#include "workloads/factory.h"

namespace shardsim {
namespace {

struct StopAtFirstProgress {};  // thrown to end a run

const Registries& registries() {
  static const Registries all{.placements = built_in_placements(),
                              .systems = {&kv_store},
                              .workload_parts = built_in_workload_parts(),
                              .make_workload = &make_built_in_workload_factory};
  return all;
}

double peak_bytes() {
  rusage usage{};
  getrusage(RUSAGE_SELF, &usage);
  return static_cast<double>(usage.ru_maxrss) * 1024;
}

void measure(benchmark::State& state, const std::string& config, const ConfigOverrides& overrides,
             const RunOptions& options) {
  for (auto _ : state) {
    const double begun = floors::processor_s();
    const ConfigFile file =
        load_config(source_path("configs/kv_store/") + config + ".json", overrides, registries());
    try {
      benchmark::DoNotOptimize(run_scenario(file.scenario(0), options));
    } catch (const StopAtFirstProgress&) {
    }
    state.SetIterationTime(floors::processor_s() - begun);
  }
  state.counters["peak_bytes"] =
      benchmark::Counter(peak_bytes(), benchmark::Counter::kDefaults, benchmark::Counter::kIs1024);
}

/// Reads the config, builds the run, and stops it at the first progress report, 5 ns after the
/// start.
void start_up(benchmark::State& state, const std::string& config) {
  RunOptions options;
  options.progress = [](const RunProgress&) { throw StopAtFirstProgress{}; };
  measure(state, config, {.set = {"duration=1us", "warmup=0s"}, .seed = {}}, options);
}

void whole_run(benchmark::State& state, const std::string& config) {
  measure(state, config, {}, {});
}

BENCHMARK_CAPTURE(start_up, thousand_nodes, "thousand_nodes")
    ->UseManualTime()
    ->Unit(benchmark::kMillisecond);
BENCHMARK_CAPTURE(start_up, billion_keys, "billion_keys")
    ->UseManualTime()
    ->Unit(benchmark::kMillisecond);
BENCHMARK_CAPTURE(whole_run, billion_keys, "billion_keys")
    ->UseManualTime()
    ->Unit(benchmark::kMillisecond);

}  // namespace
}  // namespace shardsim

BENCHMARK_MAIN();
