// Single-replica lookups among 100,000 nodes for strategies that can remove any node. 0%, 20% or
// 90% of the nodes are removed at random over 20 epochs. The baseline is jump hash as in its paper.
#include <benchmark/benchmark.h>

#include <memory>
#include <string>
#include <vector>

#include "models/placement/jump_hash.h"
#include "tests/models/placement/placement_world.h"

namespace shardsim {
namespace {

using namespace placement_tests;

constexpr std::uint32_t kNodes = 100'000;
constexpr std::uint32_t kEpochs = 20;

const std::vector<Key>& keys() {
  static const std::vector<Key> all = random_keys(1u << 20, 7);
  return all;
}

// The placement after `percent` of the nodes have been removed.
std::unique_ptr<Placement> placement_after_removals(const PlacementFactory& factory,
                                                    std::uint32_t percent) {
  PlacementInput input = cluster_of(kNodes);
  auto placement = factory.build(input);
  const RandomStream stream{5, Purpose::test};
  for (std::uint32_t epoch = 1; epoch <= kEpochs && percent > 0; ++epoch) {
    std::erase_if(input.membership.members, [&](const Member& m) {
      // Each node is removed in a random epoch, or never.
      const auto removal_draw =
          uniform_int_below(stream.bits({.entity = m.node.value}).a, kEpochs * 100);
      return removal_draw < percent * kEpochs && removal_draw % kEpochs == epoch - 1;
    });
    input.previous = placement.get();
    placement = factory.build(input);
  }
  return placement;
}

void locate(benchmark::State& state, const PlacementFactory& factory) {
  const auto placement =
      placement_after_removals(factory, static_cast<std::uint32_t>(state.range(0)));
  const std::vector<Key>& all = keys();
  std::size_t next = 0;
  for (auto _ : state) {
    benchmark::DoNotOptimize(placement->locate(all[next++ & (all.size() - 1)]));
  }
}

void textbook_jump(benchmark::State& state) {
  const std::vector<Key>& all = keys();
  std::size_t next = 0;
  for (auto _ : state) {
    benchmark::DoNotOptimize(jump_hash(all[next++ & (all.size() - 1)].hash, kNodes));
  }
}
BENCHMARK(textbook_jump);

std::shared_ptr<PlacementFactory> with_initial_capacity(std::string_view name) {
  std::shared_ptr<PlacementFactory> factory = strategy(name);
  SetReal full{"capacity_factor", 1};
  factory->describe(full);
  return factory;
}

const bool registered = [] {
  for (const std::string name : {"anchor", "dx", "memento"}) {
    for (const bool full : {true, false}) {
      if (name == "memento" && full) continue;  // memento has no capacity parameter
      const std::shared_ptr<PlacementFactory> factory =
          full ? with_initial_capacity(name) : strategy(name);
      benchmark::RegisterBenchmark((name + (full ? "/capacity_of_the_start" : "/default")).c_str(),
                                   [factory](benchmark::State& state) { locate(state, *factory); })
          ->ArgName("removed_percent")
          ->Arg(0)
          ->Arg(20)
          ->Arg(90);
    }
  }
  return true;
}();

}  // namespace
}  // namespace shardsim

BENCHMARK_MAIN();
