// Goal: a fitted config is representative of its trace. Method: the same cluster runs a replay of
// the trace and the fitted workload. Imbalance, CPU utilization and latencies must agree within
// 10%.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <fstream>
#include <nlohmann/json.hpp>

#include "sim/config/json_value.h"
#include "sim/engine/portable_math.h"
#include "sim/engine/random.h"
#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "tests/cli/built_in.h"
#include "workloads/zipf.h"

namespace shardsim {
namespace {

using Json = nlohmann::json;

struct Truth {
  const char* name;
  std::uint64_t keys;
  double exponent;
  double large{};   ///< the load share of one extra hot key
  double bursts{};  ///< the rate within bursts over the mean; 0 for none
};

constexpr double kRate = 8000;
constexpr double kSeconds = 6;

/// A trace of kSeconds with Poisson arrivals. Bursts last 2 ms on average and cover a quarter of
/// the time; there are so many that latencies hardly differ between traces.
std::string trace_of(const Truth& truth) {
  const workloads::Zipf zipf{truth.keys, truth.exponent};
  const RandomStream keys{11, Purpose::key};
  const RandomStream arrivals{11, Purpose::arrival};
  std::string text = "time,key\n";
  std::uint64_t draws = 0;
  const auto exponential = [&](double mean) {
    return mean * portable::exponential(arrivals.bits({.request = draws++}).a);
  };
  double end = 0;
  double rate = kRate;
  bool on = false;
  for (double t = 0; t < kSeconds;) {
    if (truth.bursts > 0 && t >= end) {
      t = end;
      on = !on;
      end += exponential(on ? 0.002 : 0.006);
      rate = kRate * (on ? truth.bursts : (4 - truth.bursts) / 3);
    }
    t += exponential(1 / rate);
    if (truth.bursts > 0 && t >= end) continue;
    const RequestId row{draws};
    const bool large =
        uniform_unit_interval(keys.bits({.request = draws, .entity = 1}).a) < truth.large;
    text += fmt::format("{:.7f},k{}\n", t, large ? truth.keys : zipf.draw(keys, row));
  }
  return text;
}

/// The medians of some metrics over several seeds, which place the hot keys differently.
std::vector<double> measured(const std::string& config) {
  static constexpr std::array<const char*, 4> kMetrics{
      "/hotspot/node/max_over_mean", "/hotspot/node/mean", "/ops/get/latency_us/p50",
      "/ops/get/latency_us/p99"};
  constexpr std::size_t kSeeds = 7;
  std::vector<std::vector<double>> all(kMetrics.size());
  for (std::size_t seed = 1; seed <= kSeeds; ++seed) {
    const ConfigOverrides overrides{
        .set = {"cluster.node.servers=1", "store.replication.replicas=1",
                "store.replication.read_quorum=1", "store.replication.write_quorum=1"},
        .seed = std::to_string(seed)};
    const ConfigFile file = load_config(config, overrides, built_in());
    const Json metrics = Json::parse(run_scenario(file.scenario(0)).metrics);
    for (std::size_t i = 0; i < all.size(); ++i) {
      all[i].push_back(metrics.at(Json::json_pointer{kMetrics[i]}).get<double>());
    }
  }
  std::vector<double> medians;
  for (std::vector<double>& values : all) {
    std::ranges::sort(values);
    medians.push_back(values[kSeeds / 2]);
  }
  return medians;
}

class Agreement : public testing::TestWithParam<Truth> {};

TEST_P(Agreement, FittedWorkloadMatchesTraceReplay) {
  const InFreshFolder folder{std::string{"agreement_"} + GetParam().name};
  std::ofstream{"trace.csv"} << trace_of(GetParam());
  const std::vector<std::string> fit{"fit",     "trace.csv", "--system", "kv_store",
                                     "--whole", "6s",        "-o"};
  std::vector<std::string> drawn = fit;
  drawn.emplace_back("drawn.json");
  std::vector<std::string> replayed = fit;
  replayed.emplace_back("replayed.json");
  replayed.emplace_back("--replay");
  const Spoken first = say(drawn);
  ASSERT_EQ(first.status, 0) << first.err;
  ASSERT_EQ(say(replayed).status, 0);
  const std::vector<double> a = measured("drawn.json");
  const std::vector<double> b = measured("replayed.json");
  for (std::size_t i = 0; i < a.size(); ++i)
    EXPECT_NEAR(a[i] / b[i], 1, 0.1) << i << "\n" << first.out;
}

INSTANTIATE_TEST_SUITE_P(Traces, Agreement,
                         testing::Values(Truth{"steep", 50'000, 0.99}, Truth{"even", 5000, 0},
                                         Truth{"large", 20'000, 0.6, 0.12},
                                         Truth{"bursts", 20'000, 0.8, 0, 2}),
                         [](const auto& each) { return std::string{each.param.name}; });

}  // namespace
}  // namespace shardsim
