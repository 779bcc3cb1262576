// Goal: every system recovers soon after an overload, under every replication scheme. Method:
// clients offer nearly twice the write capacity of three nodes, then just over a third of it. All
// requests are writes, since only writes are replicated.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <string>
#include <tuple>

#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "tests/support/built_in.h"

namespace shardsim {
namespace {

struct Writes {
  const char* system;
  const char* own;
  const char* operation;
  const char* node{R"({ "servers": 1, "database": "cassandra" })"};
};
class OverloadOfWrites : public testing::TestWithParam<std::tuple<Writes, const char*>> {};
INSTANTIATE_TEST_SUITE_P(
    Of, OverloadOfWrites,
    testing::Combine(
        testing::Values(Writes{"kv_store", "", "put"},
                        Writes{"orders", "", "place",
                               R"({ "servers": 1, "database": "cassandra",
                                    "service": { "put": { "exponential": "250us" } } })"},
                        Writes{"feed", R"("feed": { "fan_out": "read" },)", "post"},
                        Writes{"video", "", "upload"}, Writes{"time_series", "", "write"},
                        // Nearly every event also causes a dashboard write, and those come in one
                        // burst per second. Nodes of half this size would reject events during
                        // every burst, even without overload.
                        Writes{"analytics", "", "event", R"({ "servers": 2, "queue": 2000,
                                    "service": { "put": { "exponential": "250us" } } })"}),
        testing::Values("leaderless", "raft", "primary_backup")),
    [](const auto& i) {
      return fmt::format("{}_{}", std::get<0>(i.param).system, std::get<1>(i.param));
    });

TEST_P(OverloadOfWrites, ClusterRecoversWithinThreeSecondsAfterWriteOverload) {
  const auto& [writes, scheme] = GetParam();
  // A write takes 20 us at its coordinator and 300 us at each of three single-core nodes, so max
  // throughput is 3,260 ops/s. Clients offer 6,000 ops/s for 5 s, then 1,200.
  constexpr double kMean = (5 * 6000 + 100 * 1200) / 105.0;
  const auto requests = [&, &store = writes](const char* times) {
    const std::string text = fmt::format(
        R"({{ "system": "{}", {} {}, "cluster": {{ "nodes": 3, "node": {} }},
              "store": {{ "replication": {{ "scheme": "{}" }} }},
              "workload": {{
                "arrivals": {{ "process": "on_off", "rate": {}, "on": "5s", "off": "100s",
                               "off_ratio": 0.2 }},
                "keys": {{ "count": 10000, "distribution": "uniform" }}, "mix": {{ "{}": 1 }} }} }})",
        store.system, store.own, times, store.node, scheme, kMean, store.operation);
    const auto config = config_from_text(text, "c.json", {}, built_in());
    return nlohmann::json::parse(run_scenario(config.scenario(0)).metrics)["requests"];
  };
  const nlohmann::json during = requests(R"("duration": "5s")");
  EXPECT_GT(during["failed"]["total"], 5 * 1000) << "the nodes are overloaded";
  const nlohmann::json after = requests(R"("duration": "12s", "warmup": "8s")");
  EXPECT_EQ(after["failed"]["total"], 0);
  // A write takes a few milliseconds, so some are still in flight at the end.
  const double answered = after["completed"].get<double>() / after["offered"].get<double>();
  EXPECT_GT(answered, 0.99);
}

}  // namespace
}  // namespace shardsim
