// Goal: overloads that the mean CPU utilization hides are reported before the run: throttling, rate
// peaks, slow nodes and saturated log consumers. Method: each rule has a config that warns and a
// similar one that does not, and a short run of both confirms the prediction.
#include <fmt/format.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <string>
#include <string_view>

#include "sim/metrics/metric_path.h"
#include "sim/scenario/plausibility.h"
#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "tests/support/built_in.h"

namespace shardsim {
namespace {

/// A config without client retries, so that every failed attempt is a failed request.
class OverloadCase {
 public:
  explicit OverloadCase(const std::string& members, std::string_view clients = "")
      : scenario_(config_from_text(fmt::format(R"({{"duration": "4s", {},
                                                   "clients": {{"retries": 0{}}}}})",
                                               members, clients),
                                   "c.json", {}, built_in())
                      .scenario(0)) {}

  /// The findings of this kind whose text includes `phrase`, one per line.
  std::string findings(std::string_view phrase, Problem::Kind kind = Problem::Kind::warning) const {
    std::string all;
    for (const Problem& p : scenario_warnings(scenario_)) {
      if (p.kind == kind && p.text().contains(phrase)) all += p.text() + "\n";
    }
    return all;
  }
  bool warns(std::string_view phrase) const { return !findings(phrase).empty(); }
  double metric(const std::string& path) const {
    return parse_numeric_metrics(run_scenario(scenario_, {.chance = false}).metrics)
        .at("/metrics/" + path);
  }
  double error_rate() const { return 1 - metric("replication/availability"); }

 private:
  Scenario scenario_;
};

OverloadCase provisioned_writes(std::string_view capacity, std::string_view keys,
                                std::string_view mitigations = "[]") {
  return OverloadCase{fmt::format(
      R"("store": {{"capacity": {{{}}}, "mitigations": {}}}, "workload": {{"value_size": "1KiB",
         "arrivals": {{"rate": "2k/s"}}, "mix": {{"put": 1}}, "keys": {{{}}}}})",
      capacity, mitigations, keys)};
}
constexpr std::string_view kEvenKeys = R"("distribution": "uniform")";
constexpr std::string_view kOnlyKey = R"("count": 1, "distribution": "uniform")";

TEST(OverloadWarnings, WarnsIfTableNeedsMoreThroughputUnitsThanProvisioned) {
  const auto low =
      provisioned_writes(R"("write_units": 500, "partitions": 4, "saved": "0s")", kEvenKeys);
  EXPECT_TRUE(low.warns("/store/capacity/write_units: the table needs"));
  EXPECT_NEAR(low.error_rate(), 0.75, 0.03);
  const auto enough =
      provisioned_writes(R"("write_units": 3000, "partitions": 4, "saved": "1s")", kEvenKeys);
  EXPECT_EQ(enough.findings("/store/capacity"), "");
  EXPECT_EQ(enough.error_rate(), 0);
}

TEST(OverloadWarnings, OverloadMaskedByBurstCapacityUntilRunEndsGivesANoteNotAWarning) {
  const auto saved =
      provisioned_writes(R"("write_units": 500, "partitions": 4, "saved": "30s")", kEvenKeys);
  EXPECT_EQ(saved.findings("/store/capacity"), "");
  EXPECT_NE(saved.findings("would run out after about 10s", Problem::Kind::note), "");
  EXPECT_EQ(saved.error_rate(), 0);
}

TEST(OverloadWarnings, WarnsIfHottestKeyExceedsThePartitionLimit) {
  constexpr std::string_view kAmple = R"("write_units": 100000, "partitions": 10)";
  const auto hot = provisioned_writes(kAmple, kOnlyKey);
  EXPECT_TRUE(hot.warns("/store/capacity/partition_write_units: the hottest key needs"));
  // Of 8,000 writes, the partition admits 1,000 per second and an initial 1,000.
  EXPECT_NEAR(hot.error_rate(), 0.375, 0.03);
  const auto even = provisioned_writes(kAmple, kEvenKeys);
  EXPECT_EQ(even.findings("/store/capacity"), "");
  EXPECT_EQ(even.error_rate(), 0);
}

TEST(OverloadWarnings, WarnsIfHotPartitionExceedsItsQuotaUnlessCapacityAdapts) {
  constexpr std::string_view kDivided =
      R"("write_units": 4000, "partitions": 4, "saved": "2s", "partition_write_units": 5000)";
  const auto fixed = provisioned_writes(kDivided, kOnlyKey);
  EXPECT_TRUE(fixed.warns("the partition with the hottest key needs"));
  EXPECT_NEAR(fixed.error_rate(), 0.25, 0.03);
  const auto adaptive = provisioned_writes(kDivided, kOnlyKey, R"(["adaptive_capacity"])");
  EXPECT_EQ(adaptive.findings("/store/capacity"), "");
  EXPECT_EQ(adaptive.error_rate(), 0);
}

// A page of ten entries takes half a unit wherever it is read, so 100 lists/s take 50 units/s of a
// global index, and 400 of the local indexes on eight shards.
TEST(OverloadWarnings, CountsTheReadUnitsOfAScatterGatherOnEveryShard) {
  const auto lists = [](const char* index) {
    return OverloadCase{fmt::format(
        R"("system": "video", "cluster": {{"nodes": 8}}, "video": {{"by_tag": "{}", "page": 10}},
           "store": {{"capacity": {{"read_units": 200, "saved": "0s"}}}},
           "workload": {{"arrivals": {{"rate": 100}}, "keys": {{"count": 1000}}, "mix": {{"tag": 1}}}})",
        index)};
  };
  EXPECT_TRUE(lists("local").warns("the table needs 400 read units/s"));
  EXPECT_EQ(lists("global").findings("/store/capacity"), "");
}

TEST(OverloadWarnings, WarnsIfOrdersOrVideoSystemExceedsProvisionedCapacity) {
  for (const auto& [system, operation] : {std::pair{"orders", "place"}, {"video", "get"}}) {
    for (const int units : {100, 900}) {
      const OverloadCase c{fmt::format(
          R"("system": "{0}", "store": {{"capacity": {{"read_units": {2}, "write_units": {2},
             "saved": "1s"}}}}, "workload": {{"arrivals": {{"rate": 600}}, "mix": {{"{1}": 1}},
             "value_size": "1KiB"}})",
          system, operation, units)};
      EXPECT_EQ(c.warns("the table needs"), units == 100) << system;
      EXPECT_EQ(c.error_rate() > 0, units == 100) << system;
    }
  }
}

// Each of the three nodes serves a third of the reads, in 1 ms each, so the cluster saturates at
// 3,000 reads/s. A full queue holds 0.2 s of work.
std::string three_node_cluster(std::string_view replica_choice = "random") {
  return fmt::format(
      R"("cluster": {{"nodes": 3, "node": {{"servers": 1, "queue": 200,
         "service": {{"coordinate": "0s", "get": "1ms", "read_kib": "0s"}}}}}},
         "store": {{"replication": {{"read_quorum": 1, "read_from": "quorum",
         "replica_choice": "{}"}}}})",
      replica_choice);
}

OverloadCase reads_arriving(std::string_view arrivals) {
  return OverloadCase{fmt::format(R"({}, "workload": {{"mix": {{"get": 1}}, "arrivals": {{{}}}}})",
                                  three_node_cluster(), arrivals)};
}

void expect_peak_warning(const OverloadCase& c, bool expected) {
  EXPECT_EQ(c.warns("the rate peaks at"), expected);
  EXPECT_EQ(c.findings("would need"), "") << "the mean rate is sustainable";
  EXPECT_EQ(c.error_rate() > 0, expected);
}

TEST(OverloadWarnings, RateStepWarnsOnlyIfTheQueueCannotAbsorbIt) {
  expect_peak_warning(reads_arriving(R"("rate": [["0s", 1000], ["1s", 6000], ["2s", 1000]])"),
                      true);
  expect_peak_warning(reads_arriving(R"("rate": [["0s", 1000], ["1s", 6000], ["1.05s", 1000]])"),
                      false);
}

TEST(OverloadWarnings, LongBurstsWarnAndShortOnesDoNot) {
  expect_peak_warning(
      reads_arriving(R"("process": "on_off", "rate": 1500, "on": "1s", "off": "3s")"), true);
  expect_peak_warning(
      reads_arriving(R"("process": "on_off", "rate": 1500, "on": "20ms", "off": "60ms")"), false);
}

TEST(OverloadWarnings, DiurnalPeakWarnsAboveTheMaxThroughput) {
  expect_peak_warning(
      reads_arriving(R"("process": "diurnal", "rate": 2400, "period": "4s", "amplitude": 0.9)"),
      true);
  expect_peak_warning(
      reads_arriving(R"("process": "diurnal", "rate": 2400, "period": "4s", "amplitude": 0.1)"),
      false);
}

TEST(OverloadWarnings, WarnsIfPeakRateOfATraceOverloadsTheCluster) {
  const auto path = std::filesystem::path{testing::TempDir()} /
                    fmt::format("overload_warnings_{}.csv", ::getpid());
  for (const int peak_per_s : {6000, 2000}) {
    {
      std::ofstream trace{path};
      trace << "time,key\n";
      for (int second = 0; second < 4; ++second) {
        const int rows = second == 1 ? peak_per_s : 1000;
        for (int i = 0; i < rows; ++i) {
          trace << fmt::format("{:.6f},k{}\n", second + static_cast<double>(i) / rows, i);
        }
      }
    }
    expect_peak_warning(
        OverloadCase{fmt::format(R"({}, "workload": {{"mix": {{"get": 1}}, "trace": {{"file": "{}",
                                    "columns": {{"time": "time", "key": "key"}},
                                    "time_unit": "s"}}}})",
                                 three_node_cluster(), path.string())},
        peak_per_s == 6000);
  }
  std::filesystem::remove(path);
}

/// A case in which nodes are at 30% utilization until node 0 slows down by `factor`.
OverloadCase slowed_by(int factor, std::string_view replica_choice = "random",
                       std::string_view clients = "") {
  return OverloadCase{fmt::format(R"({}, "events": [{{"at": "1s", "slow": [0], "factor": {}}}],
                     "workload": {{"mix": {{"get": 1}}, "arrivals": {{"rate": 900}}}})",
                                  three_node_cluster(replica_choice), factor),
                      clients};
}

TEST(OverloadWarnings, SlowNodeWarnsOnlyIfItSaturates) {
  EXPECT_TRUE(slowed_by(10).warns("/events/0/factor: node 0 is at"));
  EXPECT_GT(slowed_by(10).error_rate(), 0.1);
  EXPECT_EQ(slowed_by(2).findings("/events/0/factor"), "");
  EXPECT_EQ(slowed_by(2).error_rate(), 0);
}

TEST(OverloadWarnings, SlowNodeThatRequestsCanAvoidGivesANote) {
  const auto expect_note = [](const OverloadCase& c) {
    EXPECT_EQ(c.findings("/events/0/factor"), "");
    EXPECT_NE(c.findings("requests may avoid it", Problem::Kind::note), "");
    EXPECT_LT(c.error_rate(), 0.01);
  };
  expect_note(slowed_by(10, "least_outstanding"));
  expect_note(slowed_by(10, "random", R"(, "hedge": {"after": "5ms", "at_most_extra": 1})"));
}

/// A case in which one client sends 3,000 events/s; a consumer aggregates about 2,000 events/s.
OverloadCase one_client_salted(int salts) {
  return OverloadCase{fmt::format(
      R"("system": "analytics", "analytics": {{"partition_by": "client", "salts": {}}},
         "cluster": {{"node": {{"service": {{"scan_row": "500us"}}}}}},
         "workload": {{"arrivals": {{"rate": "3k/s"}}, "mix": {{"event": 1}}, "keys": {{{}}}}})",
      salts, kOnlyKey)};
}

TEST(OverloadWarnings, SaturatedConsumerWarnsAlthoughNoRequestFails) {
  const OverloadCase hot = one_client_salted(1);
  EXPECT_TRUE(hot.warns("/workload/keys: the most loaded log consumer needs"));
  EXPECT_EQ(hot.error_rate(), 0);
  EXPECT_GT(hot.metric("hotspot/consumer_max"), 0.9);
  const OverloadCase salted = one_client_salted(4);
  EXPECT_EQ(salted.findings("consumer"), "");
  EXPECT_LT(salted.metric("hotspot/consumer_max"), 0.8);
}

}  // namespace
}  // namespace shardsim
