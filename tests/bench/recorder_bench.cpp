// The recorder's cost per request (offered() plus finished()) with distinct keys (each evicts a
// sketch counter), few keys, or Zipf-like keys; and the cost of its components alone.
#include <benchmark/benchmark.h>

#include <cmath>
#include <vector>

#include "sim/engine/random.h"
#include "sim/metrics/imbalance_baselines.h"
#include "sim/metrics/recorder.h"

namespace shardsim {
namespace {

enum class Keys : std::uint8_t { distinct, few, skewed };

std::vector<Key> keys(Keys kind) {
  const RandomStream random(1, Purpose::test);
  std::vector<Key> drawn(1 << 16);
  for (std::uint64_t i = 0; i < drawn.size(); ++i) {
    const RandomBits b = random.bits({.request = i});
    std::uint64_t k = b.a;
    if (kind == Keys::few) k %= 500;
    if (kind == Keys::skewed)
      k = static_cast<std::uint64_t>(std::exp(uniform_unit_interval(b.a) * std::log(1e6)));
    drawn[i] = {.hash = k * 0x9e3779b97f4a7c15u, .position = b.b};
  }
  return drawn;
}

void request(benchmark::State& state) {
  const std::vector<Key> drawn = keys(static_cast<Keys>(state.range(0)));
  Recorder recorder({.operations = {"get", "put"}, .measure_to = Time{1h}, .interval = 10s});
  std::uint64_t i = 0;
  for (auto _ : state) {
    const Key& key = drawn[i++ % drawn.size()];
    Attempt last{.attempts = 1};
    last.request.operation = OperationId{static_cast<std::uint8_t>(i % 16 == 0)};
    last.request.intended_start = Time{Duration{static_cast<std::int64_t>(i) * 2000}};
    last.first_sent = last.sent = last.request.intended_start;
    Reply reply;
    reply.parts.service = Duration{static_cast<std::int64_t>(key.position % 1'000'000)};
    recorder.offered(last.request.operation, key, last.sent);
    recorder.finished(last, reply, last.sent + reply.parts.service);
  }
  state.SetItemsProcessed(state.iterations());
}
BENCHMARK(request)->ArgName("keys")->DenseRange(0, 2);

void heavy_hitter(benchmark::State& state) {
  const std::vector<Key> drawn = keys(static_cast<Keys>(state.range(0)));
  HeavyHitters sketch(1024);
  std::uint64_t i = 0;
  for (auto _ : state) sketch.add(drawn[i++ % drawn.size()]);
  state.SetItemsProcessed(state.iterations());
}
BENCHMARK(heavy_hitter)->ArgName("keys")->DenseRange(0, 2);

void chance(benchmark::State& state) {
  const std::vector<double> nodes(static_cast<std::size_t>(state.range(0)), 1.0);
  const Popularity popularity = uniform_key_popularity(1e9);
  for (auto _ : state) {
    benchmark::DoNotOptimize(random_hash_imbalance(popularity, nodes, {.copies = 3}, 1).mean);
  }
}
BENCHMARK(chance)->ArgName("nodes")->Arg(1000)->Arg(10'000)->Unit(benchmark::kMillisecond);

}  // namespace
}  // namespace shardsim

BENCHMARK_MAIN();
