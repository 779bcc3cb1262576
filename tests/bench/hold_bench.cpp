// The hold model: n events are pending, and each schedules one more when it fires. Compare
// items_per_second within one run: plain/n and coroutine/n with the baseline floor/n, and
// plain_spread/n with floor_spread/n. The engine should be at least as fast as the bare heap at any
// n. Delays are up to 1 ms; with `spread` they range from 1 us to 1 s, like a mix of network
// delays, service times and timeouts.
#include <benchmark/benchmark.h>

#include <cstdint>
#include <vector>

#include "sim/engine/process.h"
#include "sim/engine/simulation.h"
#include "tests/bench/bare_heap.h"

namespace {

using namespace shardsim;

struct Random {
  bool spread{};
  std::uint64_t state = 1;
  std::int64_t gap() {
    const std::uint64_t bits = floors::mixed(state += 0x9e3779b97f4a7c15u);
    // Log-uniform: as many delays between 1 and 2 us as between 500 ms and 1 s.
    if (spread) return static_cast<std::int64_t>(1000 + (bits >> 54)) << (bits % 20);
    return static_cast<std::int64_t>(bits >> 44);  // up to about a millisecond
  }
};

constexpr int kBatch = 100'000;

void floor_heap(benchmark::State& state, bool spread) {
  floors::BareHeap<void*> heap;
  Random random{.spread = spread};
  std::uint64_t sequence = 0;
  for (std::int64_t i = 0; i < state.range(0); ++i) heap.push({random.gap(), sequence++, nullptr});
  for (auto _ : state) {
    for (int i = 0; i < kBatch; ++i) {
      const auto e = heap.pop();
      heap.push({e.time + random.gap(), sequence++, e.payload});
    }
  }
  state.SetItemsProcessed(state.iterations() * kBatch);
}

struct Hold : Action {
  Simulation* simulation{};
  Random* random{};
  std::uint64_t* left{};
};

void plain(benchmark::State& state, bool spread) {
  Simulation simulation;
  Random random{.spread = spread};
  std::uint64_t left = 0;
  std::vector<Hold> holds(static_cast<std::size_t>(state.range(0)));
  for (Hold& h : holds) {
    h.simulation = &simulation;
    h.random = &random;
    h.left = &left;
    h.run = [](Action& a) {
      auto& self = static_cast<Hold&>(a);
      self.simulation->schedule(self.simulation->now() + Duration{self.random->gap()}, self);
      if (--*self.left == 0) self.simulation->stop();
    };
    simulation.schedule(kStart + Duration{random.gap()}, h);
  }
  for (auto _ : state) {
    left = kBatch;
    simulation.run();
  }
  state.SetItemsProcessed(state.iterations() * kBatch);
}

Process hold(Simulation& simulation, Random& random, std::uint64_t& left) {
  for (;;) {
    co_await simulation.delay(Duration{random.gap()});
    if (--left == 0) simulation.stop();
  }
}

void coroutine(benchmark::State& state) {
  Simulation simulation;
  Random random;
  std::uint64_t left = 0;
  for (std::int64_t i = 0; i < state.range(0); ++i) hold(simulation, random, left);
  for (auto _ : state) {
    left = kBatch;
    simulation.run();
  }
  state.SetItemsProcessed(state.iterations() * kBatch);
}

/// Starts a new coroutine per event, like a replica request: allocate a frame, wait once, end.
Process one_shot_process(Simulation& simulation, Random& random, std::uint64_t& left) {
  co_await simulation.delay(Duration{random.gap()});
  if (--left == 0) simulation.stop();
  if (simulation.is_shutting_down()) co_return;
  one_shot_process(simulation, random, left);
}

void coroutine_an_event(benchmark::State& state) {
  Simulation simulation;
  Random random;
  std::uint64_t left = 0;
  for (std::int64_t i = 0; i < state.range(0); ++i) one_shot_process(simulation, random, left);
  for (auto _ : state) {
    left = kBatch;
    simulation.run();
  }
  state.SetItemsProcessed(state.iterations() * kBatch);
}

BENCHMARK_CAPTURE(floor_heap, , false)
    ->Name("hold/floor")
    ->Arg(1'000)
    ->Arg(100'000)
    ->Arg(1'000'000);
BENCHMARK_CAPTURE(plain, , false)->Name("hold/plain")->Arg(1'000)->Arg(100'000)->Arg(1'000'000);
BENCHMARK_CAPTURE(floor_heap, , true)
    ->Name("hold/floor_spread")
    ->Arg(1'000)
    ->Arg(100'000)
    ->Arg(1'000'000);
BENCHMARK_CAPTURE(plain, , true)
    ->Name("hold/plain_spread")
    ->Arg(1'000)
    ->Arg(100'000)
    ->Arg(1'000'000);
BENCHMARK(coroutine)->Name("hold/coroutine")->Arg(1'000)->Arg(100'000)->Arg(1'000'000);
BENCHMARK(coroutine_an_event)
    ->Name("hold/coroutine_an_event")
    ->Arg(1'000)
    ->Arg(100'000)
    ->Arg(1'000'000);

}  // namespace

BENCHMARK_MAIN();
