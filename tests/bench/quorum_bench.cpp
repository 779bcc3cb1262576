// orders/*: runs orders on 1,000 nodes alternately with the floor program (quorum_floor.h). `ratio`
// is events per CPU second of the simulator over the floor. tests/bench/speed does the same for
// the key-value store.
//
// jobs/*: node jobs (docs/model.md) simulated per CPU second for other systems, relative to
// thousand_nodes in the same run. Each config has eight million jobs or slightly more, so that
// cluster setup has the same weight.
//
// ctest sets SHARDSIM_BENCH_SMOKE to check only that the benchmarks run. Each then simulates 50 ms,
// which is too short to measure speed.
#include <benchmark/benchmark.h>

#include <algorithm>
#include <cstdlib>
#include <string>

#include "models/placement/registry.h"
#include "models/systems.h"
#include "sim/engine/memory.h"
#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "tests/bench/quorum_floor.h"
#include "tests/support/paths.h"
#include "workloads/factory.h"

namespace shardsim {
namespace {

constexpr double kSeconds = 1.5;
constexpr double kRate = 2e6;
constexpr std::uint32_t kNodes = 1000;

const Registries& built_in() {
  static const Registries registries{.placements = built_in_placements(),
                                     .systems = built_in_systems(),
                                     .workload_parts = built_in_workload_parts(),
                                     .make_workload = &make_built_in_workload_factory};
  return registries;
}

bool is_smoke_test() { return std::getenv("SHARDSIM_BENCH_SMOKE") != nullptr; }

ConfigOverrides shortened_in_smoke_test(ConfigOverrides overrides = {}) {
  if (is_smoke_test()) overrides.set = {"warmup=0s", "duration=50ms"};
  return overrides;
}

ConfigFile thousand_nodes() {
  return load_config(source_path("configs/kv_store/thousand_nodes.json"),
                     shortened_in_smoke_test({.set = {"warmup=0s", "duration=1s"}, .seed = {}}),
                     built_in());
}

// Orders are looked up by id, partitioned by customer, and indexed by time.
constexpr const char* kOrders = R"({
  "system": "orders", "duration": "1500ms", "cluster": { "nodes": 1000 },
  "orders": { "order_ids": "with_shard", "by_time": "async", "time_shards": 64 },
  "workload": { "arrivals": { "rate": "1M/s" },
                "keys": { "count": "100M", "distribution": { "zipf": 0.8 } },
                "mix": { "place": 0.05, "get": 0.9, "update": 0.05 } }
})";

/// The request and event counts of a benchmark run, and its CPU time.
struct Work {
  double requests{};
  double events{};
  double s{};
  double per_s() const { return requests / s; }
  double events_per_s() const { return events / s; }
};

void orders_beside_floor(benchmark::State& state) {
  const ConfigFile config =
      config_from_text(kOrders, "orders", shortened_in_smoke_test(), built_in());
  Work product;
  Work baseline;
  for (auto _ : state) {
    double begun = floors::processor_s();
    const RunResult result = run_scenario(config.scenario(0));
    product.s += floors::processor_s() - begun;
    product.requests += static_cast<double>(result.requests);
    product.events += static_cast<double>(result.events);

    begun = floors::processor_s();
    floors::QuorumFloor floor{kNodes, kRate, is_smoke_test() ? 0.05 : kSeconds};
    floor.run();
    baseline.s += floors::processor_s() - begun;
    baseline.requests += static_cast<double>(floor.requests());
    baseline.events += static_cast<double>(floor.events());
  }
  state.counters["product_per_s"] = product.per_s();
  state.counters["floor_per_s"] = baseline.per_s();
  state.counters["ratio"] = product.events_per_s() / baseline.events_per_s();
  state.counters["product_events"] = product.events / product.requests;
  state.counters["floor_events"] = baseline.events / baseline.requests;
}

BENCHMARK(orders_beside_floor)->Name("orders/thousand_nodes")->Unit(benchmark::kSecond);

/// The node job count of a benchmark run, and its CPU time.
struct Jobs {
  double count{};
  double s{};
  void run(const ConfigFile& config) {
    const double begun = floors::processor_s();
    const RunResult result = run_scenario(config.scenario(0), {.tables = true});
    s += floors::processor_s() - begun;
    const CsvTable& nodes = *std::ranges::find(result.tables, "nodes", &CsvTable::name);
    const auto jobs = std::ranges::find(nodes.columns, "jobs") - nodes.columns.begin();
    for (const auto& node : nodes.rows) count += std::stod(node[static_cast<std::size_t>(jobs)]);
  }
  double per_s() const { return count / s; }
};

// A post fans out to 28 followers on average, and to at most a fifth of all users.
constexpr const char* kDeliveries = R"({
  "system": "feed", "cluster": { "nodes": 1000 }, "duration": "2s", "warmup": "0s",
  "feed": { "fan_out": "write" },
  "workload": { "arrivals": { "rate": "40k/s" },
                "keys": { "count": "10M", "distribution": "uniform" }, "mix": { "post": 1 } }
})";
// Each event is appended to a log and counted in one batch per client and second.
constexpr const char* kEvents = R"({
  "system": "analytics", "cluster": { "nodes": 1000 }, "duration": "4s", "warmup": "0s",
  "analytics": { "salts": 8 },
  "workload": { "arrivals": { "rate": "500k/s" },
                "keys": { "count": "10k", "distribution": { "zipf": 1 } }, "value_size": "200B",
                "mix": { "event": 0.98, "dashboard": 0.02 } }
})";
constexpr const char* kBatchedWrites = R"({
  "system": "time_series", "cluster": { "nodes": 1000 }, "duration": "4s", "warmup": "0s",
  "workload": { "arrivals": { "rate": "500k/s" }, "value_size": "1600B",
                "keys": { "count": "1M", "distribution": "uniform" }, "mix": { "write": 1 } }
})";

void jobs(benchmark::State& state, const char* config) {
  const ConfigFile system = config_from_text(config, "jobs", shortened_in_smoke_test(), built_in());
  const ConfigFile reads = thousand_nodes();
  Jobs own;
  Jobs others;
  for (auto _ : state) {
    own.run(system);
    others.run(reads);
  }
  state.counters["per_s"] = own.per_s();
  state.counters["thousand_nodes_per_s"] = others.per_s();
  state.counters["ratio"] = own.per_s() / others.per_s();
}
BENCHMARK_CAPTURE(jobs, deliveries, kDeliveries)->Unit(benchmark::kSecond);
BENCHMARK_CAPTURE(jobs, events, kEvents)->Unit(benchmark::kSecond);
BENCHMARK_CAPTURE(jobs, batched_writes, kBatchedWrites)->Unit(benchmark::kSecond);

}  // namespace
}  // namespace shardsim

int main(int argc, char** argv) {
  shardsim::disable_malloc_trimming();  // as the shardsim binary does
  benchmark::Initialize(&argc, argv);
  benchmark::RunSpecifiedBenchmarks();
}
