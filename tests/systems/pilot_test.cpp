// Goal: a pilot run predicts the utilization of a full run. Method: random clusters of every system
// run at 0.3 to 2 times the max throughput that a pilot run predicts, and the measured utilization
// is compared with the prediction. The same clusters show that no placement beats the lower bound
// on imbalance (`best`).
#include "sim/scenario/pilot.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>

#include "sim/metrics/metric_path.h"
#include "sim/scenario/plausibility.h"
#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "tests/random/swarm/draws.h"
#include "tests/support/built_in.h"

namespace shardsim {
namespace {

struct SystemMixes {
  const char* system;
  std::array<const char*, 3> settings;  ///< one of them is drawn
};
constexpr std::array kSystems{
    SystemMixes{"kv_store",
                {R"("mix": {"get": 0.9, "put": 0.1})", R"("mix": {"scan": 0.2, "put": 0.8})",
                 R"("mix": {"multi_get": 0.5, "read_modify_write": 0.5})"}},
    SystemMixes{"orders",
                {R"("mix": {"place": 1})", R"("mix": {"place": 0.5, "get": 0.4, "list": 0.1})",
                 R"("mix": {"place": 0.9, "range": 0.1})"}},
    SystemMixes{"time_series",
                {R"("mix": {"write": 1})", R"("mix": {"write": 0.9, "last": 0.1})",
                 R"("mix": {"write": 0.95, "recent": 0.05})"}},
    SystemMixes{"feed",
                {R"("mix": {"post": 0.1, "home": 0.9})", R"("mix": {"home": 0.5, "user": 0.5})",
                 R"("mix": {"post": 0.3, "home": 0.7})"}},
    SystemMixes{"video",
                {R"("mix": {"get": 0.9, "upload": 0.1})", R"("mix": {"get": 0.5, "view": 0.5})",
                 R"("mix": {"creator": 0.2, "get": 0.8})"}},
    SystemMixes{"analytics",
                {R"("mix": {"event": 1})", R"("mix": {"event": 0.95, "dashboard": 0.05})",
                 R"("mix": {"event": 0.99, "range": 0.01})"}}};

class RandomScenario {
 public:
  RandomScenario(std::uint64_t seed, const SystemMixes& of) : draws_{seed, of.system}, of_(of) {
    nodes_ = draws_.between(3, 30);
    servers_ = draws_.between(1, 8);
    zipf_ = static_cast<double>(draws_.between(0, 13)) / 10;
    keys_ = draws_.spread(1000, 1'000'000);
    mix_ = draws_.below(of.settings.size());
  }
  std::string text(double rate, double run_s) const {
    return fmt::format(
        R"({{"system": "{}", "duration": "{:.3f}s", "cluster": {{"nodes": {},
            "node": {{"servers": {}}}}}, "workload": {{"arrivals": {{"rate": {:.3f}}}, {},
            "keys": {{"count": {}, "distribution": {{"zipf": {:.1f}}}}}}}}})",
        of_.system, run_s, nodes_, servers_, rate, of_.settings[mix_], keys_, zipf_);
  }
  double draw_load_factor() { return static_cast<double>(draws_.between(30, 200)) / 100; }

 private:
  swarm::Draws draws_;
  const SystemMixes& of_;
  std::uint64_t nodes_{};
  std::uint64_t servers_{};
  std::uint64_t keys_{};
  std::size_t mix_{};
  double zipf_{};
};

Scenario read(const std::string& text) {
  return config_from_text(text, "drawn.json", {}, built_in()).scenario(0);
}

bool warns_of_overload(const Scenario& e) {
  return std::ranges::any_of(scenario_warnings(e), [](const Problem& f) {
    return f.kind == Problem::Kind::warning && f.what.contains("would need");
  });
}

void expect_pilot_predicts_utilization(std::uint64_t first, std::uint64_t end) {
  for (std::uint64_t seed = first; seed < end; ++seed) {
    for (const SystemMixes& of : kSystems) {
      RandomScenario drawn{seed, of};
      const Scenario slow = read(drawn.text(100, 60));
      const double max_throughput =
          run_pilot(slow, *build_scenario_workload(slow)).max_throughput();
      const double load_factor = drawn.draw_load_factor();
      const double rate = max_throughput * load_factor;
      const std::string text = drawn.text(rate, std::clamp(50'000 / rate, 1.0, 10.0));
      SCOPED_TRACE(
          fmt::format("seed {}, {} of the load that it carries: {}", seed, load_factor, text));
      const Scenario e = read(text);
      const Pilot pilot = run_pilot(e, *build_scenario_workload(e));
      const double max_utilization =
          parse_numeric_metrics(run_scenario(e, {.chance = false}).metrics)
              .at("/metrics/hotspot/node/max");
      // Between these utilizations, saturation depends on random variation.
      if (pilot.max_utilization() < 0.85) {
        EXPECT_NEAR(max_utilization / pilot.max_utilization(), 1, 0.15);
        EXPECT_FALSE(warns_of_overload(e));
      } else if (pilot.max_utilization() > 1.15) {
        EXPECT_GT(max_utilization, 0.9);
        EXPECT_TRUE(warns_of_overload(e));
      }
    }
  }
}

TEST(PilotSlow, PilotRunPredictsMaxNodeUtilization) { expect_pilot_predicts_utilization(1, 4); }

// The lower bound `best` uses expected key popularity. The most loaded of 30 nodes serves at least
// 2,000 replica requests out of 20,000 client requests, with a standard deviation of 2.2%. Runs
// with expensive requests have fewer of them, but each fans out to many nodes.
TEST(BestSlow, ImbalanceLowerBoundNeverExceedsMeasuredImbalance) {
  int compared = 0;
  for (std::uint64_t seed = 1; seed < 5; ++seed) {
    for (const SystemMixes& of : kSystems) {
      const RandomScenario drawn{seed, of};
      const Scenario slow = read(drawn.text(100, 60));
      const Pilot pilot = run_pilot(slow, *build_scenario_workload(slow));
      const double rate = 0.3 * pilot.max_throughput();
      const double requests = std::min(20'000.0, 1e6 / pilot.events_of_request);
      const std::string text = drawn.text(rate, std::max(0.001, requests / rate));
      for (const char* strategy : {"modulo", "ring", "bounded_load"}) {
        SCOPED_TRACE(fmt::format("{}: {}", strategy, text));
        const ConfigOverrides placed{.set = {fmt::format("store.placement.strategy={}", strategy)},
                                     .seed = {}};
        const Scenario e = config_from_text(text, "drawn.json", placed, built_in()).scenario(0);
        const auto hotspot =
            nlohmann::json::parse(run_scenario(e, {.chance = false}).metrics).at("hotspot");
        for (const char* load : {"node", "node_requests", "partition", "storage"}) {
          const nlohmann::json& found = hotspot.at(load);
          if (!found.at("lower_bound").is_number()) continue;
          ++compared;
          // The hottest partition may have few requests; allow 4.9 standard deviations of their
          // count.
          const double tolerance = std::string_view{load} == "partition"
                                       ? 4.9 / std::sqrt(found.at("max").get<double>())
                                       : 0.1;
          EXPECT_LE(found.at("lower_bound").get<double>(),
                    (1 + tolerance) * found.at("max_over_mean").get<double>())
              << load;
        }
      }
    }
  }
  EXPECT_GT(compared, 72) << "storage alone is known in each of the runs";
}

TEST(Pilot, PilotRunDetectsServiceTimeAboveClientTimeout) {
  const Scenario e = read(R"({"duration": "60s", "cluster": {"nodes": 3, "node": {"service":
      {"get": "2s"}}}, "workload": {"arrivals": {"process": "closed_loop", "clients": 1},
      "mix": {"get": 1}}, "clients": {"timeout": "1s"}})");
  EXPECT_EQ(run_pilot(e, *build_scenario_workload(e)).too_late,
            (std::vector<double>{1, 0, 0, 0, 0, 0, 0}));
  EXPECT_NEAR(unloaded_mean_latencies_s(e).front(), 2, 0.02);
}

}  // namespace
}  // namespace shardsim
