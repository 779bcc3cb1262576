// Goal: a run that skips its steady stretches has the errors, hints, losses and recoveries of the
// full run. Method: arithmetic where it is known, and otherwise the same config with every request.
// Tolerances are four standard errors of the sample, so about one seed in 10,000 fails; the seed is
// 1.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <string>

#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "tests/support/built_in.h"

namespace shardsim {
namespace {

using Json = nlohmann::json;

Json metrics_with(const std::string& mode, const std::string& settings) {
  const std::string text = fmt::format("{{{}, {}}}", mode, settings);
  return Json::parse(
      run_scenario(config_from_text(text, "c.json", {}, built_in()).scenario(0)).metrics);
}
Json skipping_run(const std::string& settings) {
  return metrics_with(R"("sample_above": "100k")", settings);
}
Json run_with_all_requests(const std::string& settings) {
  return metrics_with(R"("detail": "all")", settings);
}
double skipped_share_of(const Json& metrics) {
  return metrics.value("/recovery/skipped/time_fraction"_json_pointer, 0.0);
}
double value_of(const Json& metrics, const char* pointer) {
  return metrics.at(Json::json_pointer{pointer}).get<double>();
}

const std::string kSevenNodes = R"("duration": "60s", "cluster": {"nodes": 7},
    "workload": {"arrivals": {"rate": "10k/s"}, "mix": {"get": 0.8, "put": 0.2},
                 "keys": {"count": "100k", "distribution": "uniform"}})";

// A window has 3,000 requests, of which 430 fail.
TEST(SkippedStretches, ErrorsOfAnOutageAreItsRateTimesItsTime) {
  const Json run = skipping_run(kSevenNodes + R"(,
      "store": {"placement": "modulo", "replication": {"replicas": 1}},
      "events": [{"at": "10s", "crash": [3], "for": "35s"}])");
  const double errors = 10'000.0 / 7 * 35;
  EXPECT_GT(skipped_share_of(run), 0.8);
  EXPECT_NEAR(value_of(run, "/events/0/errors"), errors, 0.2 * errors);
  EXPECT_NEAR(value_of(run, "/requests/failed/total"), errors, 0.2 * errors);
  EXPECT_NEAR(value_of(run, "/timeline/failed/30"), errors / 35, 0.2 * errors / 35);
  EXPECT_NEAR(value_of(run, "/events/0/recovery_s"), 35, 0.1);
  EXPECT_NEAR(value_of(run, "/requests/offered"), 600'000, 0.06 * 600'000);
}

// The node has three of seven replicas. A window stores 260 hints.
TEST(SkippedStretches, HintsGrowWithTheSkippedWritesAndAreAllDelivered) {
  const Json run = skipping_run(kSevenNodes + R"(, "store": {"placement": "modulo",
        "replication": {"spread": "node", "hinted_handoff": true, "hint_interval": "1s",
                        "hint_throttle": "100MB"}},
      "events": [{"at": "10s", "crash": [3], "for": "35s"}])");
  const double hints = 2000.0 * 3 / 7 * 35;
  EXPECT_GT(skipped_share_of(run), 0.7);
  EXPECT_NEAR(value_of(run, "/replication/hints/stored"), hints, 0.25 * hints);
  EXPECT_EQ(value_of(run, "/replication/hints/delivered"),
            value_of(run, "/replication/hints/stored"));
}

TEST(SkippedStretches, NoWriteBeforeTheLossOfADiskIsSkipped) {
  const std::string settings = kSevenNodes + R"(, "store": {"replication": {"replicas": 1}},
      "events": [{"at": "5s", "crash": [3], "disk": "lost"}])";
  const Json run = skipping_run(settings);
  EXPECT_GT(skipped_share_of(run), 0.7);
  const char* const lost = "/replication/acknowledged_writes_lost";
  EXPECT_GT(value_of(run, lost), 1000);
  EXPECT_EQ(value_of(run, lost), value_of(run_with_all_requests(settings), lost));
}

TEST(SkippedStretches, StaleReadsAreUnknownAfterASkippedFault) {
  const Json run = skipping_run(kSevenNodes + R"(,
      "store": {"replication": {"read_quorum": 1, "write_quorum": 1}},
      "events": [{"at": "10s", "crash": [3], "for": "20s"}])");
  EXPECT_GT(skipped_share_of(run), 0.7);
  EXPECT_TRUE(run.at("replication").at("stale_fraction").is_null());
}

// The node serves 1,000 gets/s, so its queue grows by only 20 requests per second.
TEST(SkippedStretches, AMildOverloadIsSimulatedThroughout) {
  const Json run = skipping_run(R"("duration": "200s", "store": {"replication": {"replicas": 1}},
      "cluster": {"nodes": 1, "node": {"cores": 1,
                  "service": {"coordinate": "0s", "get": "1ms", "read_kib": "0s"}}},
      "workload": {"mix": {"get": 1}, "arrivals": {"rate": [["0s", "500/s"], ["180s", "1020/s"]]}})");
  EXPECT_GT(skipped_share_of(run), 0.5);
  EXPECT_LT(run["recovery"]["skipped"]["to_s"].back().get<double>(), 180);
  EXPECT_EQ(run["events"][0]["recovery_s"], "Infinity");
}

TEST(SkippedStretches, AKeyThatWasFoundHotStaysSoAcrossASkip) {
  const Json run = skipping_run(R"("duration": "60s", "cluster": {"nodes": 7},
      "store": {"mitigations": [{"kind": "front_cache", "keys": "hot", "ttl": "10ms",
                                 "hot": {"share": 0.1, "window": "200ms"}}]},
      "workload": {"arrivals": {"rate": "4k/s"}, "mix": {"get": 1}, "keys": {"count": "100k",
          "distribution": "uniform", "flash": [{"at": "10s", "for": "30s", "share": 0.2}]}})");
  EXPECT_GT(skipped_share_of(run), 0.7);
  EXPECT_EQ(value_of(run, "/mitigations/front_cache/hot_keys"), 1);
}

TEST(SkippedStretches, ACellSkipsItsWaitForTheFailureDetector) {
  const std::string settings = R"("challenge": {"adapt": "11s"},
      "cluster": {"nodes": 7, "failure_detection": "10s"},
      "clients": {"timeout": "50ms", "retries": 0},
      "store": {"placement": "modulo", "replication": {"replicas": 1}},
      "workload": {"arrivals": {"rate": "10k/s"}, "keys": {"count": "100k", "distribution": "uniform"}},
      "events": [{"at": "500ms", "crash": [3]}])";
  const Json cell = metrics_with(R"("detail": "auto")", settings);
  const double errors = 10'000.0 / 7 * 11;
  EXPECT_GT(skipped_share_of(cell), 0.6);
  EXPECT_NEAR(value_of(cell, "/challenge/errors_before"), errors, 0.2 * errors);
  EXPECT_EQ(skipped_share_of(run_with_all_requests(settings)), 0);
}

}  // namespace
}  // namespace shardsim
