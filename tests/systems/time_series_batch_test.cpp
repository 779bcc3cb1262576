// Goal: a time-series write of many devices does the work of all, and fails if one device has no
// quorum. Method: closed forms, on seed 1. Each tolerance is 5 standard errors (1 in 1.7M).
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cmath>
#include <fstream>

#include "tests/cli/built_in.h"
#include "tests/support/allocations_in_run.h"
#include "tests/systems/system_run.h"

namespace shardsim {
namespace {

/// Writes of 10 points per device to 20 nodes, on which all replica sets are equally likely.
std::string batch_scenario(const char* more, const char* arrivals = R"("rate": "1k/s")") {
  return fmt::format(R"("seed": 1, {},
      "cluster": {{ "nodes": 20, "topology": {{ "zones": 1, "racks": 1 }},
                   "failure_detection": "10ms", "node": {{ "service": {{ "multi_put": "1us" }} }} }},
      "store": {{ "placement": "rendezvous" }},
      "workload": {{ "arrivals": {{ {} }}, "mix": {{ "write": 1 }}, "value_size": "160B",
                    "keys": {{ "count": "1M", "distribution": "uniform" }} }})",
                     more, arrivals);
}

TEST(TimeSeriesBatch, FailsWithAllRetriesIfAnyDeviceHasNoQuorum) {
  const double without_quorum = 3.0 * 2 / (20 * 19);  // both dead nodes are among three replicas
  for (const int devices : {1, 10, 40}) {
    const auto m = metrics_of(
        "time_series", fmt::format(R"("write_devices": {})", devices),
        batch_scenario(R"("duration": "1200ms", "warmup": "200ms", "clients": { "backoff": "0s" },
                          "events": [{ "at": "0s", "crash": [3, 11] }])"));
    const double failed = m["requests"]["failed"]["total"];
    const double writes = failed + m["ops"]["write"]["completed"].get<double>();
    const double p = 1 - std::pow(1 - without_quorum, devices);
    EXPECT_NEAR(failed / writes, p, 5 * std::sqrt(p * (1 - p) / writes)) << "seed 1, " << devices;
  }
}

TEST(TimeSeriesBatch, SendersStallUntilTheNodesReturn) {
  const auto run = [](const char* period) {
    const std::string more = fmt::format(R"({},
        "clients": {{ "retries": 100, "backoff": "50ms", "backoff_factor": 1, "timeout": "50ms" }},
        "events": [{{ "at": "0s", "crash": [3, 11], "for": "1s" }}])",
                                         period);
    return metrics_of(
        "time_series", R"("write_devices": 100)",
        batch_scenario(more.c_str(),
                       R"("process": "closed_loop", "clients": 2, "think_time": "10ms")"));
  };
  EXPECT_EQ(run(R"("warmup": "500ms", "duration": "900ms")")["ops"]["write"]["completed"], 0);
  const auto whole = run(R"("duration": "1500ms")");
  EXPECT_EQ(whole["requests"]["failed"]["total"], 0);
  EXPECT_GT(whole["ops"]["write"]["completed"], 30);
}

TEST(TimeSeriesBatch, CountsThePointsOfEveryDevice) {
  const auto m =
      metrics_of("time_series", R"("write_devices": 30, "late_share": 0.5, "refuse_late": true)",
                 batch_scenario(R"("duration": "100ms")"));
  const int refused = m["time_series"]["refused_points"];
  EXPECT_GT(refused, 0);
  EXPECT_EQ(m["time_series"]["points_written"].get<int>() + refused,
            30 * 10 * m["ops"]["write"]["completed"].get<int>());
}

TEST(TimeSeriesBatch, DoesNotAllocatePerRequest) {
  const std::string text = R"({ "system": "time_series", "time_series": { "write_devices": 40 },)" +
                           batch_scenario(R"("duration": "2s")") + "}";
  const AllocationsInRun counted =
      allocations_in_run(config_from_text(text, "c.json", {}, built_in()).scenario(0), 1s, 2s);
  EXPECT_LT(counted.between, counted.requests / 4);
}

TEST(TimeSeriesBatch, PresetsWhoseClientsBatchSaySoIfANodeFails) {
  const InFreshFolder folder{"batch_note"};
  const auto has_note = [](const char* own, const char* events) {
    std::ofstream{"c.json"} << fmt::format(
        R"({{ "system": "time_series", "time_series": {{ {} }}, "events": [{}], {} }})", own,
        events, batch_scenario(R"("duration": "100ms")"));
    const Spoken said = say({"run", "c.json", "-o", "r.json"});
    EXPECT_EQ(said.status, 0) << said.err;
    return (said.out + said.err).contains("understates");
  };
  constexpr const char* kCrash = R"({ "at": "50ms", "crash": [3] })";
  EXPECT_TRUE(has_note(R"("preset": "mimir")", kCrash));
  EXPECT_TRUE(has_note(R"("preset": "influxdb")", kCrash));
  EXPECT_FALSE(has_note(R"("preset": "mimir")", ""));
  EXPECT_FALSE(has_note(R"("preset": "mimir", "write_devices": 2)", kCrash));
  EXPECT_FALSE(has_note("", kCrash));
}

}  // namespace
}  // namespace shardsim
