// Goal: searches and estimates stay right for traces, events, load peaks and small budgets. Method:
// each is compared with the same config without the complication, or with a real run. Seeds are
// fixed, so there are no false positives.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <fstream>
#include <nlohmann/json.hpp>
#include <string>

#include "sim/records/whole_file.h"
#include "sim/scenario/pilot.h"
#include "sim/scenario/run.h"
#include "sim/scenario/run_estimate.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/search/capacity.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

/// Writes a trace of 1,000 rows/s for two seconds, after `quiet_s` seconds at 10 rows/s.
void write_even_trace(int quiet_s) {
  std::string rows = "time_ms,key\n";
  for (int ms = 0; ms < (quiet_s + 2) * 1000; ms += ms < quiet_s * 1000 ? 100 : 1) {
    rows += fmt::format("{},k{}\n", ms, ms * 7 % 101);
  }
  std::ofstream{"trace.csv"} << rows;
}

ConfigFile config_of_text(const std::string& text) {
  return config_from_text(text, "c.json", {}, built_in());
}

TEST(TraceWithAnEvent, MaxThroughputEqualsThatOfTheTraceWithoutTheEvent) {
  const InFreshFolder folder{"trace_with_event"};
  for (const auto& [from, quiet_s] : {std::pair{"start", 0}, std::pair{"busiest", 20}}) {
    write_even_trace(quiet_s);
    const auto max_throughput = [from = from](const char* events) {
      const ConfigFile config = config_of_text(fmt::format(
          R"({{"duration": "2s", "cluster": {{"nodes": 3, "node": {{"servers": 1}}}}, "events": [{}],
              "workload": {{"trace": {{"file": "trace.csv", "from": "{}",
                                       "columns": {{"time": "time_ms", "key": "key"}}}}}}}})",
          events, from));
      return capacities(config, {.seeds = 2, .jobs = 1, .explain = false}).points[0].limit.value;
    };
    // The event takes 2.5% of one node's capacity.
    const double ratio =
        max_throughput(R"({"at": "1s", "slow": [1], "factor": 2, "for": "100ms"})") /
        max_throughput("");
    EXPECT_NEAR(ratio, 0.975, 0.05) << from;
  }
}

TEST(TraceRepeatAfter, LoopsTheSelectedTraceIntervalUntilTheRunEnds) {
  const InFreshFolder folder{"trace_repeat"};
  write_even_trace(20);
  const ConfigFile config = config_of_text(R"({"duration": "5s", "workload": {"trace": {
      "file": "trace.csv", "from": "busiest", "repeat_after": "1s",
      "columns": {"time": "time_ms", "key": "key"}}}})");
  const auto workload = build_scenario_workload(*config.first);
  EXPECT_NEAR(workload->mean_rate().per_second, 1000, 1);
  std::vector<Request> requests(2500);
  for (Request& r : requests) ASSERT_TRUE(workload->next(r));
  for (std::size_t i = 1000; i < requests.size(); ++i) {
    ASSERT_EQ(requests[i].key, requests[i - 1000].key) << i;
    ASSERT_EQ(requests[i].intended_start - requests[i - 1000].intended_start, 1s) << i;
  }
}

TEST(EventThatNamesANode, MinimumClusterSizeIncludesTheNodeThatAFaultTargets) {
  const InFreshFolder folder{"event_names_node"};
  write_atomically("c.json", R"({"duration": "200ms", "cluster": {"nodes": 40},
      "events": [{"at": "100ms", "slow": [30], "factor": 2, "for": "10ms"}]})");
  const Spoken s = say({"capacity", "c.json", "-q", "--seeds", "2", "--rate", "2k/s"});
  EXPECT_EQ(s.status, 0) << s.err;
  EXPECT_NE(s.out.find("31 nodes"), std::string::npos) << s.out;
  EXPECT_NE(s.out.find("/events/0"), std::string::npos) << s.out;
}

TEST(BudgetBelowOneRun, RecommendationSearchReportsItsExhaustedRequestBudget) {
  const InFreshFolder folder{"tiny_budget"};
  write_atomically("c.json", R"({"duration": "100ms", "events": [{"at": "50ms", "crash": [1]}]})");
  const Spoken s = say({"advise", "c.json", "--budget", "10", "--seeds", "2"});
  EXPECT_TRUE(s.status == 0 || s.status == 3) << s.err;
  EXPECT_NE(s.out.find("budget"), std::string::npos) << s.out;
}

TEST(IndexOverATrace, GlobalIndexIsRebalancedWhenANodeJoinsDuringTraceReplay) {
  const InFreshFolder folder{"index_over_trace"};
  write_even_trace(0);
  for (const char* placement : {"modulo", "rendezvous", "ring", "range"}) {
    const ConfigFile config = config_of_text(fmt::format(
        R"({{"duration": "300ms", "system": "video", "video": {{"by_tag": "global"}},
            "store": {{"placement": {{"strategy": "{}"}}}}, "events": [{{"at": "100ms", "add_nodes": 1}}],
            "workload": {{"trace": {{"file": "trace.csv", "columns": {{"time": "time_ms", "key": "key"}}}}}}}})",
        placement));
    const auto metrics = nlohmann::json::parse(run_scenario(*config.first).metrics);
    EXPECT_GT(metrics["rebalance"]["keys_moved_over_all"].get<double>(), 0) << placement;
  }
}

TEST(PilotAfterAQuietStart, CostEstimationRunStopsSoonAfterPeakLoadBegins) {
  const ConfigFile config = config_of_text(R"({"duration": "60s", "cluster": {"nodes": 60},
      "workload": {"arrivals": {"rate": [["0s", "500/s"], ["40s", "500/s"], ["41s", "100k/s"]]}}})");
  const auto workload = build_scenario_workload(*config.first);
  run_pilot(*config.first, *workload);
  Request next;
  ASSERT_TRUE(workload->next(next));
  EXPECT_LT(seconds(next.intended_start - kStart), 45);
}

TEST(PilotOfAMitigation, CostEstimateIncludesExtraWritesOfHotKeyReplication) {
  const auto events_per_request = [](const char* mitigations) {
    const ConfigFile config = config_of_text(fmt::format(
        R"({{"duration": "5s", "store": {{"mitigations": [{}]}}, "workload": {{
            "arrivals": {{"rate": "20k/s"}}, "mix": {{"put": 1}}, "keys": {{"count": 10}}}}}})",
        mitigations));
    return estimate_run_cost(*config.first).pilot.events_of_request;
  };
  // After the first second, each write goes to 64 copies of its hot key. Only the client's two
  // messages and the coordinator's job are not repeated.
  const double plain = events_per_request("");
  EXPECT_NEAR(events_per_request(R"({"kind": "key_copies", "salts": 64})") / (3 + 64 * (plain - 3)),
              1, 0.125);
}

}  // namespace
}  // namespace shardsim
