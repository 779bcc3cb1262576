// Goal: a run shows its peak load, and blames each error on the right event. Method: small runs
// with seed 1, whose utilization and errors follow from the rate. Each tolerance is at least four
// standard deviations, so under another seed a check fails with a probability below 0.1%.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <string>
#include <utility>

#include "sim/tools/config/config_file.h"
#include "sim/tools/output/run_document.h"
#include "sim/tools/runs/result_file.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

/// A run of uniform reads without retries; `changes` is a JSON merge patch.
struct EventfulRun {
  explicit EventfulRun(const std::string& changes) {
    auto json = nlohmann::json::parse(R"({ "duration": "4s", "warmup": "0s",
      "cluster": { "nodes": 3, "failure_detection": "1ms",
                   "node": { "cores": 1,
                             "service": { "get": "500us", "coordinate": "0s", "read_kib": "0s" } } },
      "clients": { "retries": 0, "timeout": "20ms" },
      "workload": { "arrivals": { "process": "constant", "rate": "200/s" }, "mix": { "get": 1 },
                    "keys": { "distribution": "uniform" } } })");
    json.merge_patch(nlohmann::json::parse(changes));
    result = run_point(*config_from_text(json.dump(), "c.json", {}, built_in()).first, {});
  }
  double operator[](const std::string& pointer) const {
    return result.metrics.json().at(nlohmann::ordered_json::json_pointer{pointer});
  }
  double errors_caused_in(int second) const {
    return (*this)[fmt::format("/timeline/failed_by_cause/{}", second)];
  }
  std::string summary() const { return run_summary_text(result, {}); }

  Result result;
};

// Every read takes 500 us on each of the three nodes.
TEST(PeakCpu, IsThatOfABurstWhileMaxCpuIsTheMean) {
  const EventfulRun run{R"({ "metrics": { "interval": "100ms" }, "workload": { "arrivals": {
    "rate": [["0s", "200/s"], ["1500ms", "1600/s"], ["2500ms", "200/s"]] } } })"};
  EXPECT_NEAR(run["/hotspot/node/max"], (3 * 0.1 + 0.8) / 4, 0.005);
  EXPECT_NEAR(run["/hotspot/peak/cpu"], 0.8, 0.005);
  EXPECT_EQ(run["/hotspot/peak/from_s"], 1.5);
  EXPECT_EQ(run["/hotspot/peak/interval_s"], 1);
  EXPECT_NE(run.summary().find("peak CPU"), std::string::npos) << run.summary();
  EXPECT_NEAR(run["/events/0/demand_fraction"], 0.8, 0.005);
  EXPECT_NEAR(run["/events/1/demand_fraction"], 0.1, 0.005);
}

TEST(PeakCpu, OfSlowJobsHasALongerInterval) {
  const EventfulRun run{
      R"({ "duration": "30s", "cluster": { "node": { "service": { "get": "9500us" } } },
    "workload": { "arrivals": { "rate": [["0s", "10/s"], ["15s", "50/s"]] } } })"};
  EXPECT_EQ(run["/hotspot/peak/interval_s"], 10);
  EXPECT_NEAR(run["/hotspot/peak/cpu"], 50 * 0.0095, 0.005);
}

TEST(PeakCpu, LeavesOutTheWarmupAndCountsTheCoresOfItsTime) {
  const EventfulRun run{
      R"({ "warmup": "1s", "events": [{ "at": "2s", "resize": [0, 1, 2], "servers": 4 }],
    "workload": { "arrivals": { "rate": [["0s", "1800/s"], ["1s", "1000/s"]] } } })"};
  EXPECT_NEAR(run["/hotspot/peak/cpu"], 0.5, 0.005);
}

TEST(PeakCpu, CoversTheIntervalInWhichTheWarmupEnds) {
  const EventfulRun run{R"({ "warmup": "500ms",
    "workload": { "arrivals": { "rate": [["0s", "1400/s"], ["1s", "200/s"]] } } })"};
  EXPECT_NEAR(run["/hotspot/peak/cpu"], (0.5 * 0.7 + 0.1) / 1.5, 0.005);
}

TEST(PeakCpu, OfAShortSteadyRunIsMaxCpuAndIsNotShown) {
  const EventfulRun run{R"({ "duration": "500ms" })"};
  EXPECT_NEAR(run["/hotspot/peak/cpu"], run["/hotspot/node/max"], 1e-6);
  EXPECT_EQ(run["/hotspot/peak/interval_s"], 0.5);
  EXPECT_EQ(run.summary().find("peak"), std::string::npos) << run.summary();
}

// The errors that the first k events add are those of a run with only these events.
TEST(Blame, EachFaultGetsTheErrorsThatItAddsToTheEarlierOnes) {
  for (const char* replication : {R"({ "read_quorum": 1 })", R"({ "read_quorum": 2 })",
                                  R"({ "read_quorum": 3 })", R"({ "replicas": 1 })"}) {
    auto changes = nlohmann::json::parse(R"({ "cluster": { "nodes": 6 } })");
    changes["store"]["replication"] = nlohmann::json::parse(replication);
    const auto events = nlohmann::json::parse(R"([{ "at": "1s", "crash": [0, 1] },
      { "at": "2s", "pause": [2] }, { "at": "3s", "crash": [2, 3, 4] }])");
    changes["events"] = events;
    const EventfulRun all{changes.dump()};
    changes["events"].clear();
    double blamed = 0;
    for (const auto& event : events) {
      changes["events"].push_back(event);
      blamed += all.errors_caused_in(static_cast<int>(changes["events"].size()));
      // At most one request is in flight when a fault begins.
      EXPECT_NEAR(blamed, EventfulRun{changes.dump()}["/requests/failed/total"], 2) << changes;
    }
    EXPECT_GT(blamed, 50) << replication;
  }
}

TEST(Blame, ATimeoutAtAPausedNodeCountsForTheEarlierLossOfItsQuorum) {
  const EventfulRun run{
      R"({ "cluster": { "failure_detection": "1h" }, "clients": { "timeout": "1s" },
    "events": [{ "at": "1s", "crash": [1, 2] }, { "at": "2s", "pause": [0] }] })"};
  EXPECT_NEAR(run.errors_caused_in(1), 400, 2);
  EXPECT_EQ(run["/events/0/errors"], run["/requests/failed/total"]);
  EXPECT_EQ(run.result.metrics.json()["recovery"]["time_s"], "Infinity");
  EXPECT_EQ(run["/events/1/errors"], 0);
  EXPECT_EQ(run["/waits/failed/0/fault/from_s"], 1);
  EXPECT_GT(run["/waits/failed/0/share"], 0.98);
}

TEST(Blame, AScatterGatherCountsForTheFirstShardThatItLost) {
  for (const int first : {0, 1}) {
    const EventfulRun run{fmt::format(R"({{ "cluster": {{ "routers": {{}} }},
      "store": {{ "replication": {{ "replicas": 1 }} }}, "workload": {{ "mix": {{ "get": 0, "scan": 1 }} }},
      "events": [{{ "at": "1s", "crash": [{}] }}, {{ "at": "2s", "crash": [{}] }}] }})",
                                      first, 1 - first)};
    EXPECT_NEAR(run.errors_caused_in(1), 600, 2);
  }
}

TEST(Blame, AHarmlessEventGetsNoErrorsOfAnEarlierNetworkFault) {
  for (const char* fault : {R"("loss": 0.3)", R"("partition": { "from": ["region0/zone1"] })",
                            R"("cut_off": [0, 1])"}) {
    const EventfulRun run{fmt::format(R"({{ "events": [{{ "at": "1s", {} }},
      {{ "at": "2s", "slow": [2], "factor": 1.01 }}] }})",
                                      fault)};
    EXPECT_GT(run["/timeline/failed/3"], 20) << fault;
    EXPECT_EQ(run.errors_caused_in(1), run["/requests/failed/total"]) << fault;
  }
}

TEST(Blame, ARequestInItsBackoffAtTheEndKeepsTheCauseOfItsTimeout) {
  const EventfulRun run{R"({ "duration": "1s", "cluster": { "failure_detection": "1h" },
    "clients": { "retries": 1, "backoff": "10s" }, "events": [{ "at": "500ms", "crash": [0] }] })"};
  EXPECT_EQ(run["/waits/slowest_1_percent/0/fault/from_s"], 0.5);
  EXPECT_GT(run["/waits/slowest_1_percent/0/share"], 0.99);
}

TEST(Blame, CoalescedReadsWaitForTheFaultOfTheReadThatTheyJoined) {
  // Most reads of the only key join another. They time out, or outlast the pause.
  for (const auto& [fault, timeout] :
       {std::pair{"crash", "100ms"}, {"pause", "100ms"}, {"pause", "1s"}}) {
    const EventfulRun run{
        fmt::format(R"({{ "duration": "600ms", "cluster": {{ "failure_detection": "1h" }},
      "clients": {{ "retries": 5, "timeout": "{}" }}, "store": {{ "mitigations": ["coalescing"] }},
      "workload": {{ "arrivals": {{ "rate": "20k/s" }}, "keys": {{ "count": 1 }} }},
      "events": [{{ "at": "100ms", "{}": [0, 1], "for": "200ms" }}] }})",
                    timeout, fault)};
    EXPECT_EQ(run.result.metrics.json()["waits"]["slowest_1_percent"].at(0)["cause"], fault);
    EXPECT_GT(run["/waits/slowest_1_percent/0/share"], 0.9) << fault << " " << timeout;
  }
}

}  // namespace
}  // namespace shardsim
