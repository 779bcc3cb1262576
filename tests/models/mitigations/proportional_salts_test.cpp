// Goal: "salts": "auto" gives a key the count that its rule states, on the least loaded nodes.
// Method: feed ProportionalSalts a periodic sequence of accesses, and compare whole runs under seed
// 1 with arithmetic. The sequences have no noise, and the tolerances of the runs are at least 5
// standard errors, so a check fails by chance with a probability below 1e-6.
#include "models/mitigations/proportional_salts.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "models/mitigations/salted.h"
#include "sim/engine/error.h"
#include "sim/engine/random.h"
#include "tests/models/mitigations/mitigated_run.h"

namespace shardsim::mitigation_tests {
namespace {

constexpr Key kWhale{.hash = 1, .position = 0};

/// A table with RF 1, in which a suffix selects a random node. Every access takes the same work.
class SaltedByLoad {
 public:
  static constexpr double kShare = 0.001;
  double work_ns{1};  ///< of each access

  SaltedByLoad(ClusterLoad& load, bool stores_copies, std::uint32_t nodes = 1000)
      : load_(load),
        nodes_(nodes),
        salts_({.share = kShare}, stores_copies, load,
               {.replicas_of =
                    [this](const Key& key, std::uint32_t suffix) {
                      ReplicaSet replicas;
                      replicas.push_back(NodeId{node_of(key, suffix)});
                      return replicas;
                    },
                .node_count = [nodes] { return nodes; }}) {}

  void access(const Key& key, bool is_read, Time now = kStart) {
    ++load_.accesses;
    load_.work_ns += work_ns;
    salts_.record({key, key, is_read, work_ns}, now);
  }
  /// In each 1,000 accesses kWhale has this many. The others go to keys that are never seen again.
  void repeat(int writes, int reads, int thousands = 150) {
    for (int i = 0; i < 1000 * thousands; ++i) {
      const int at = i * 617 % 1000;
      access(at < writes + reads ? kWhale : Key{.hash = mix64(++cold_keys_, 1), .position = 0},
             at >= writes);
    }
  }
  std::uint32_t count(const Key& key = kWhale) const { return salts_.count_of(key); }
  std::vector<std::uint32_t> nodes_of(const Key& key = kWhale) const {
    std::vector<std::uint32_t> nodes;
    nodes.reserve(count(key));
    for (std::uint32_t salt = 0; salt < count(key); ++salt)
      nodes.push_back(node_of(key, salts_.suffix_of(key, salt)));
    return nodes;
  }

 private:
  std::uint32_t node_of(const Key& key, std::uint32_t suffix) const {
    return static_cast<std::uint32_t>(mix64(mix64(key.hash, 1), suffix + 1) % nodes_);
  }

  ClusterLoad& load_;
  std::uint32_t nodes_;
  ProportionalSalts salts_;
  std::uint64_t cold_keys_{};
};

// The average spans 48,000 accesses, so the margin for a key with 1% of them is 1.5 / sqrt(480).
TEST(ProportionalSalts, CountIsTheKeysShareOverTheHotShare) {
  for (const int permille : {1, 10, 100, 400}) {
    for (const bool copies : {false, true}) {
      ClusterLoad load;
      SaltedByLoad table{load, copies};
      table.repeat(copies ? 0 : permille, copies ? permille : 0);
      EXPECT_LE(table.count(), permille);
      EXPECT_GE(table.count(), 0.93 * permille);
    }
  }
}

TEST(ProportionalSalts, KeyThatTurnsHotIsSaltedBeforeItsWorkOutlastsTheWindow) {
  constexpr int kAccessesPerWindow = 200;  // a round has 3,000
  for (const int thousands : {30, 31, 32}) {
    ClusterLoad load;
    SaltedByLoad table{load, false};
    table.work_ns = static_cast<double>(HotConfig{}.window.count()) / kAccessesPerWindow;
    table.repeat(0, 0, thousands);
    for (int i = 0; i < kAccessesPerWindow; ++i) table.access(kWhale, false);
    EXPECT_GT(table.count(), 1) << thousands;
  }
}

TEST(ProportionalSalts, SplittingStopsAtHalfOfTheWorkThatEverySaltTakes) {
  ClusterLoad load;
  SaltedByLoad salted{load, false};
  salted.repeat(200, 50);
  EXPECT_EQ(salted.count(), 2 * 200 / 50);
  ClusterLoad other_load;
  SaltedByLoad read_mostly{other_load, false};
  read_mostly.repeat(100, 200);
  EXPECT_EQ(read_mostly.count(), 1);
}

TEST(ProportionalSalts, KeyHasAtMostOneSaltPerNode) {
  ClusterLoad load;
  SaltedByLoad table{load, false, 10};
  table.repeat(500, 0, 10);
  EXPECT_EQ(table.count(), 10);
}

// With only 16 candidates for each salt, about 9 of the 200 would share a node.
TEST(ProportionalSalts, SaltsOfADominantKeyAreOnDistinctNodes) {
  for (const std::uint32_t node_count : {2u, 10u, 200u}) {
    for (const bool copies : {false, true}) {
      ClusterLoad load;
      SaltedByLoad table{load, copies, node_count};
      table.repeat(copies ? 0 : 900, copies ? 900 : 0, 10);
      const std::vector<std::uint32_t> nodes = table.nodes_of();
      EXPECT_EQ(std::set(nodes.begin(), nodes.end()).size(), node_count);
    }
  }
}

TEST(ProportionalSalts, SaltsStayInPlaceWhenAKeyHeatsAndWhenItCools) {
  ClusterLoad load;
  SaltedByLoad table{load, false};
  table.repeat(20, 0);
  const std::vector<std::uint32_t> first = table.nodes_of();
  table.repeat(200, 0);
  const std::vector<std::uint32_t> grown = table.nodes_of();
  ASSERT_GT(grown.size(), 8 * first.size());
  EXPECT_TRUE(std::equal(first.begin(), first.end(), grown.begin()));
  table.repeat(0, 0, 600);
  EXPECT_EQ(table.nodes_of(), grown);
}

TEST(ProportionalSalts, CopiesStayDownToHalfOfTheirLoad) {
  ClusterLoad load;
  SaltedByLoad table{load, true};
  table.repeat(0, 100);
  const std::uint32_t made = table.count();
  table.repeat(0, 60, 300);
  EXPECT_EQ(table.count(), made);
  table.repeat(0, 10, 450);
  EXPECT_NEAR(table.count(), 2 * 10, 1);
  table.repeat(0, 0, 300);
  EXPECT_EQ(table.count(), 1);
}

// Of 200 random nodes out of 1,000, about 19 would repeat another.
TEST(ProportionalSalts, SaltsAvoidTheHotKeysOfAllTables) {
  ClusterLoad load;
  SaltedByLoad first{load, false};
  SaltedByLoad second{load, true};
  const Key other{.hash = 2, .position = 0};
  for (std::uint64_t i = 0; i < 10'000; ++i) {
    first.access(kWhale, false);
    second.access(other, true);
    // A third table, without salts, has 80% of the work.
    load.accesses += 8;
    load.work_ns += 8;
  }
  std::set<std::uint32_t> nodes;
  for (const std::uint32_t node : first.nodes_of()) nodes.insert(node);
  for (const std::uint32_t node : second.nodes_of(other)) nodes.insert(node);
  EXPECT_NEAR(first.count(), 100, 3);
  EXPECT_NEAR(second.count(other), 100, 3);
  EXPECT_EQ(nodes.size(), first.count() + second.count(other));
}

TEST(ProportionalSalts, FewAccessesGiveFewSaltsAndASlowKeyGetsMoreInEachWindow) {
  ClusterLoad load;
  SaltedByLoad table{load, false};
  for (std::uint32_t second = 1; second <= 100; ++second) {
    table.access(kWhale, false, kStart + std::chrono::seconds{second});
    EXPECT_LE(table.count(), second < HotKeys::kMinRequests ? 1 : second);
  }
  EXPECT_NEAR(table.count(), 100 - 1.5 * 10, 1);
}

TEST(ProportionalSalts, EstimateIsTheCountOfAKeyWhoseWorkIsAllDivided) {
  const SaltedSettings settings{.salts = Fields::kAuto, .hot = {.share = 0.01, .nodes = 50}};
  EXPECT_EQ(settings.salted_key_count(0), 1);
  EXPECT_EQ(settings.salted_key_count(0.075), 8);
  EXPECT_EQ(settings.salted_key_count(1), 50);
}

// Whole runs.

/// One of 100,000 keys has a fifth of 20,000 measured requests.
constexpr const char* kOneWhale = R"({
  "duration": "1500ms", "warmup": "500ms", "cluster": { "nodes": 50, "node": { "cores": 64 } },
  "store": { "placement": { "strategy": "maglev" }, "replication": { "replicas": 1 } },
  "workload": { "arrivals": { "rate": "20k/s" }, "mix": { "put": 1 }, "keys": { "count": "100k",
    "distribution": { "measured": { "hottest": [{ "share": 0.2 }], "exponent": 0 } } } } })";

std::string by_load(const char* kind, const char* more = "") {
  return fmt::format(R"(store.mitigations=[{{"kind": "{}", "salts": "auto" {}}}])", kind, more);
}

// The average spans 8,000 requests, in which the key's share has a standard error of 2%.
TEST(AutoSalts, DivideAKeyDownToTheHotShareUnderHashAndRangePlacement) {
  for (const char* placement : {"store.placement.strategy=maglev",
                                R"(store.placement={"strategy": "range", "partitions": 1000})"}) {
    for (const auto& [kind, mix] : {std::pair{"salting", R"(workload.mix={"put": 1})"},
                                    {"key_copies", R"(workload.mix={"get": 1})"}}) {
      const Metrics m =
          run(kOneWhale, {placement, mix, by_load(kind, R"(, "hot": {"share": 0.01})")});
      // A node has 1/50 of the other keys and at most one salt, which is 520 ± 23 requests.
      EXPECT_NEAR(m["/hotspot/node_requests/max"], 20'000 * (0.8 / 50 + 0.01), 150)
          << kind << ", " << placement;
    }
  }
}

TEST(AutoSalts, LeaveAKeyAloneIfItsWorkWouldBeMultiplied) {
  const Metrics read = run(kOneWhale, {R"(workload.mix={"get": 9, "put": 1})", by_load("salting")});
  EXPECT_EQ(read["/mitigations/salting/extra_reads"], 0);
  const Metrics written =
      run(kOneWhale, {R"(workload.mix={"get": 1, "put": 9})", by_load("key_copies")});
  EXPECT_EQ(written["/mitigations/key_copies/extra_writes"], 0);
}

TEST(AutoSalts, CopiesAreEachWrittenOnceAndServeNoStaleRead) {
  const Metrics filled = run(
      kOneWhale, {R"(workload.mix={"get": 1})", "warmup=0s", "duration=1s", by_load("key_copies")});
  EXPECT_EQ(filled["/mitigations/key_copies/hot_keys"], 1);
  EXPECT_EQ(filled["/mitigations/key_copies/extra_writes"], 50 - 1);
  const Metrics mixed = run(kOneWhale, {R"(workload.mix={"get": 19, "put": 1})", "warmup=0s",
                                        "duration=1s", by_load("key_copies")});
  EXPECT_GT(mixed["/mitigations/key_copies/extra_writes"], 1000);
  EXPECT_EQ(mixed["/replication/stale_reads"], 0);
}

TEST(AutoSalts, MeasureAKeyAgainstTheWorkOfAllTables) {
  // The key has all views, but these are 0.025% of the requests, and hot.share is 0.1%.
  std::vector<std::string> set{"system=video",
                               "duration=2s",
                               "workload.keys.count=1",
                               R"(workload.keys.distribution="uniform")",
                               R"(workload.mix={"get": 3999, "view": 1})",
                               by_load("salting", R"(, "table": "views")")};
  EXPECT_EQ(run(kOneWhale, set)["/mitigations/salting/hot_requests"], 0);
  set.emplace_back(R"(workload.mix={"get": 9, "view": 1})");
  EXPECT_GT(run(kOneWhale, set)["/mitigations/salting/hot_requests"], 1500);
}

// An append takes 3 us and a seek 150 us, so 99 appends per query allow 2 x 297 / 150 = 3.96 salts.
// A margin is taken off, and the most that noise adds in any plan is about as large.
TEST(AutoSalts, RareButCostlyQueriesLimitTheSaltsOfALogAndReadThemAll) {
  const Metrics m = run(
      kOneWhale, {"system=analytics", "workload.keys.count=1",
                  R"(workload.keys.distribution="uniform")", "analytics.partitions=1000",
                  "cluster.node.service.append=3us", "cluster.node.service.write_kib=0s",
                  "duration=2s", R"(workload.mix={"event": 99, "range": 1})", by_load("salting")});
  const double salts = m["/ops/range/partitions_touched"];
  EXPECT_NEAR(salts, 4, 1);
  EXPECT_NEAR(m["/analytics/partition_max_over_mean"] * salts / 1000, 1, 0.1);
}

TEST(AutoSalts, AreRefusedForAllKeys) {
  EXPECT_THROW(run(kOneWhale, {by_load("salting", R"(, "keys": "all")")}), UsageError);
  EXPECT_THROW(run(kOneWhale, {R"(store.mitigations=[{"kind": "salting", "salts": "all"}])"}),
               UsageError);
}

}  // namespace
}  // namespace shardsim::mitigation_tests
