// Goal: every mitigation and planner has its theoretical effect on every table of the six systems,
// or is refused with the reason why it has no meaning there, and docs/mitigations.md says which.
// Method: each row of kTables gives one or two keys of a table 80% or more of its 2,000 requests/s.
// Each column of kStrategies runs the row and compares the result with a closed form. A run
// measures about 4,000 requests under seed 1. Tolerances are at least 5 standard errors, so a check
// fails by chance with a probability below 1e-6, except that two salts share a partition
// under about 1% of the seeds.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "sim/engine/error.h"
#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "tests/source/docs/pages.h"
#include "tests/support/built_in.h"

namespace shardsim::hot_key_matrix {
namespace {

using Json = nlohmann::json;
using Overrides = std::vector<std::string>;

constexpr double kRate = 2000;
constexpr double kKeys = 100;
constexpr double kHotShare = 0.8;
constexpr double kSalts = 4;
constexpr double kNodes = 12;

/// A row: a table with a hot key.
struct HotTable {
  const char* system{};
  const char* table{};
  const char* settings{};  ///< the system's section
  const char* read{};      ///< an operation that reads the hot key; null if there is none
  const char* write{};     ///< an operation that writes it
  const char* hot_spot{};  ///< the start of the hottest partition's name
  /// Null if the table's keys are the workload's. Otherwise it has only `hot_keys` equally hot
  /// keys, which every write changes, and this override gives it many.
  const char* many_keys{};
  double hot_keys{1};
};

constexpr std::array kTables{
    HotTable{"kv_store", "records", nullptr, "get", "put", "partition"},
    HotTable{"time_series", "points", R"("partition_by": "device")", "recent", "write", "whale"},
    HotTable{"feed", "tweets", R"("fan_out": "read", "partition_by": "user")", "tweet", "post",
             "user 0"},
    HotTable{"feed", "timelines", R"("fan_out": "write")", "home", "post", "user 0"},
    HotTable{"feed", "follows", R"("fan_out": "read")", nullptr, "follow", "user 0"},
    HotTable{"video", "videos", "", "get", "edit", "whale"},
    HotTable{"video", "by_creator",
             R"("by_creator": "global", "creators": 1, "creator_exponent": 0)", "creator", "upload",
             "creator 0", "video.creators=1000"},
    HotTable{"video", "by_tag",
             R"("by_tag": "async", "tags": 2, "tags_per_video": 2, "tag_exponent": 0)", "tag",
             "upload", "tag ", "video.tags=1000", 2},
    HotTable{"video", "views", "", "views", "view", "whale"},
    HotTable{"analytics", "events", R"("partition_by": "client", "partitions": 512)", nullptr,
             "event", "log partition"},
    HotTable{"analytics", "dashboards", R"("counting": "each_event")", "dashboard", "event",
             "whale"},
    HotTable{"orders", "orders", R"("partition_by": "customer")", "list", "place", "whale"},
    HotTable{"orders", "by_customer", R"("partition_by": "order", "by_customer": "global")", "list",
             "place", "whale"},
};

/// The nodes have so many cores that the hot key does not queue.
std::string config_of(const HotTable& row, const std::string& store, const std::string& mix) {
  return fmt::format(
      R"({{ "system": "{}", {} "duration": "4s", "warmup": "2s",
      "cluster": {{ "nodes": {}, "topology": {{ "zones": 1 }}, "node": {{ "cores": 64 {} }} }},
      "store": {{ {} "replication": {{ "replicas": 1 }} {} }},
      "clients": {{ "retries": 0 }},
      "workload": {{ "arrivals": {{ "rate": {} }}, "value_size": "512B", "mix": {{ {} }},
        "keys": {{ "count": {}, "distribution": {{ "measured": {{
          "hottest": [{{ "name": "whale", "share": {} }}], "exponent": 0 }} }} }} }} }})",
      row.system,
      row.settings == nullptr ? "" : fmt::format(R"("{}": {{ {} }},)", row.system, row.settings),
      kNodes,
      std::string_view{row.system} == "video"
          ? R"(, "service": { "get": { "exponential": "190us" } })"
          : "",
      store.starts_with(R"("placement")")
          ? ""
          : R"("placement": { "strategy": "ring", "virtual_nodes": 256 },)",
      store.empty() ? "" : ", " + store, kRate, mix, kKeys, kHotShare);
}

std::string only(const char* operation) { return fmt::format(R"("{}": 1)", operation); }
const char* main_operation(const HotTable& row) {
  return row.read != nullptr ? row.read : row.write;
}

Json run(const HotTable& row, const std::string& store, const std::string& mix,
         const Overrides& set = {}) {
  const ConfigFile file =
      config_from_text(config_of(row, store, mix), "matrix", {.set = set, .seed = {}}, built_in());
  return Json::parse(run_scenario(file.scenario(0)).metrics);
}

std::string mitigation(const HotTable& row, std::string_view kind, std::string_view settings = "") {
  return fmt::format(R"("mitigations": [{{ "kind": "{}", "table": "{}" {} }}])", kind, row.table,
                     settings);
}

/// The entry of the table's hottest partition.
Json hottest_partition(const HotTable& row, const Json& metrics) {
  for (const Json& partition : metrics["hotspot"]["partition"]["hottest"]) {
    const std::string name = partition["name"];
    if (row.settings == nullptr || name.ends_with(fmt::format(" {}", row.table))) return partition;
  }
  ADD_FAILURE() << "no hot partition of " << row.table;
  return {{"name", ""}, {"load", 0}};
}

/// The load of the table's hottest partition with `store`, relative to that without.
double relative_hot_load(const HotTable& row, const std::string& store, const char* operation) {
  return hottest_partition(row, run(row, store, only(operation)))["load"].get<double>() /
         hottest_partition(row, run(row, "", only(operation)))["load"].get<double>();
}

/// The fraction of reads that reach the store, if `misses(rate, latency)` of a key's do per second.
template <class Misses>
double expected_miss_ratio(const HotTable& row, const Misses& misses) {
  const double latency_s =
      run(row, "", only(row.read))["ops"][row.read]["latency_us"]["mean"].get<double>() / 1e6;
  if (row.many_keys != nullptr)
    return row.hot_keys * misses(kRate / row.hot_keys, latency_s) / kRate;
  const double cold_rate = kRate * (1 - kHotShare) / (kKeys - 1);
  return (misses(kRate * kHotShare, latency_s) + (kKeys - 1) * misses(cold_rate, latency_s)) /
         kRate;
}

// The columns.

std::string cache(const HotTable& row) {
  return mitigation(row, "front_cache", R"(, "ttl": "200ms")");
}
/// A key's cycle is a wait for a read, the reads that miss during that one, and the TTL.
void check_cache(const HotTable& row) {
  if (row.read == nullptr) return;  // CachedScan checks the ranges of a log
  const double misses = expected_miss_ratio(
      row, [](double rate, double latency_s) { return (1 + rate * latency_s) / (1 / rate + 0.2); });
  EXPECT_NEAR(run(row, cache(row), only(row.read))["mitigations"]["front_cache"]["hit_ratio"],
              1 - misses, 0.025);
}

std::string coalescing(const HotTable& row) { return mitigation(row, "coalescing"); }
/// A key is an M/G/1/1 loss system: a read is forwarded if none is in flight.
void check_coalescing(const HotTable& row) {
  if (row.read == nullptr) return;  // CachedScan checks the ranges of a log
  const double forwarded = expected_miss_ratio(
      row, [](double rate, double latency_s) { return rate / (1 + rate * latency_s); });
  const Json counters = run(row, coalescing(row), only(row.read))["mitigations"]["coalescing"];
  EXPECT_NEAR(counters["misses"].get<double>() / counters["reads"].get<double>(), forwarded, 0.04);
}

std::string spreading(const HotTable& row, std::string_view kind) {
  return mitigation(row, kind, fmt::format(R"(, "salts": {}, "hot": {{ "share": 0.2 }})", kSalts));
}
/// Under the default hot.share, "auto" gives the hot key its limit of one salt per node.
std::string spreading_by_load(const HotTable& row, std::string_view kind) {
  return mitigation(row, kind, R"(, "salts": "auto")");
}
std::string copies(const HotTable& row) { return spreading(row, "key_copies"); }
void check_copies(const HotTable& row) {
  EXPECT_NEAR(relative_hot_load(row, copies(row), row.read), 1 / kSalts, 0.045);
  const Json written = run(row, copies(row), only(row.write))["mitigations"]["key_copies"];
  EXPECT_GT(written["extra_writes"], (kSalts - 1) * 2 * kRate * 0.75) << "writes go to all copies";
  EXPECT_NEAR(relative_hot_load(row, spreading_by_load(row, "key_copies"), row.read), 1 / kNodes,
              0.035);
}

std::string salting(const HotTable& row) { return spreading(row, "salting"); }
void check_salting(const HotTable& row) {
  // An edit reads all salts before it writes one.
  const double read_first = std::string_view{row.write} == "edit" ? 1 : 0;
  EXPECT_NEAR(relative_hot_load(row, salting(row), row.write),
              (read_first + 1 / kSalts) / (read_first + 1), 0.045);
  // An edit's write costs between 1 and 1.5 times its read, so a third of it is below half a read.
  const double salts_by_load = read_first > 0 ? 3 : kNodes;
  EXPECT_NEAR(relative_hot_load(row, spreading_by_load(row, "salting"), row.write),
              (read_first + 1 / salts_by_load) / (read_first + 1), 0.035);
  if (row.read == nullptr) return;
  EXPECT_NEAR(relative_hot_load(row, salting(row), row.read), 1, 0.01) << "reads go to all salts";
}

/// Limits the units of the row's main operation to `quota` per table and `limit` per partition.
std::string capacity(const HotTable& row, double quota, double limit, int partitions = 1) {
  return fmt::format(
      R"("capacity": {{ "table": "{0}", "{1}_units": {2}, "partition_{1}_units": {3},
                       "partitions": {4}, "burst": "1s", "saved": "0s" }})",
      row.table, row.read != nullptr ? "read" : "write", quota, limit, partitions);
}
double units_per_s(const HotTable& row, const std::string& store, const Overrides& set = {}) {
  return run(row, store, only(main_operation(row)),
             set)["capacity"][row.read != nullptr ? "read_units_per_s" : "write_units_per_s"];
}
constexpr double kUnlimited = 1e9;
double demand(const HotTable& row, const Overrides& set = {}) {
  return units_per_s(row, capacity(row, kUnlimited, kUnlimited), set);
}

std::string any_capacity(const HotTable& row) { return capacity(row, 1, 1); }
void check_capacity(const HotTable& row) {
  const double quota = demand(row) / 4;
  EXPECT_NEAR(units_per_s(row, capacity(row, quota, kUnlimited)) / quota, 1, 0.02);
}

std::string adaptive(const HotTable& row) {
  return any_capacity(row) + ", " + mitigation(row, "adaptive_capacity");
}
/// The hot partition borrows all that the others leave of the table's quota.
void check_adaptive(const HotTable& row) {
  const double quota = demand(row) * 0.7;
  const std::string divided = capacity(row, quota, kUnlimited, 4);
  EXPECT_LT(units_per_s(row, divided) / quota, 0.8);
  EXPECT_NEAR(units_per_s(row, divided + ", " + mitigation(row, "adaptive_capacity")) / quota, 1,
              0.1);
}

std::string split(const HotTable& row) {
  return any_capacity(row) + ", " + mitigation(row, "split_for_heat");
}
/// One split doubles the limit for many keys, and none is made for a single hot key.
void check_split(const HotTable& row) {
  Overrides even{R"(workload.keys.distribution="uniform")", "duration=6s", "warmup=4s"};
  if (row.many_keys != nullptr) even.emplace_back(row.many_keys);
  const double limit = demand(row, even) / 8;
  const std::string store = capacity(row, kUnlimited, limit) + ", " +
                            mitigation(row, "split_for_heat", R"(, "after": 2, "most": 2)");
  EXPECT_NEAR(units_per_s(row, store, even) / limit, 2, 0.04);
  // A follow also writes other users' keys.
  if (row.read == nullptr || row.hot_keys > 1) return;
  EXPECT_EQ(run(row, store, only(row.read))["mitigations"]["split_for_heat"]["acted"], 0);
}

constexpr const char* kManySlots = R"("placement": { "strategy": "slots", "slots": 1024 })";
/// Runs the row with a hot key that needs about one node, and measures 4 s after three rounds.
Json run_balanced(const HotTable& row, const std::string& store) {
  Overrides set{R"(workload.keys.distribution.measured.hottest=[{ "share": 0.08 }])", "duration=7s",
                "warmup=3s"};
  if (row.many_keys != nullptr) set.emplace_back(row.many_keys);
  if (std::string_view{row.system} == "time_series") set.emplace_back("time_series.retention=1h");
  return run(row, store, only(main_operation(row)), set);
}
double max_partition_requests(const Json& metrics) {
  return metrics["hotspot"]["partition"]["hottest"][0]["load"];
}

std::string planned(std::string_view planner) {
  return fmt::format(
      R"({}, "rebalance": {{ "planner": "{}", "by": "load", "interval": "1s", "throttle": "10GB" }})",
      kManySlots, planner);
}
/// No node can have fewer requests than the mean, or than the hottest partition of any table. A
/// cold key has 11% of the mean, and a node's requests have a standard error of 4%.
void check_planned(const HotTable& row, const std::string& store) {
  const Json metrics = run_balanced(row, store);
  const Json& nodes = metrics["hotspot"]["node_requests"];
  const double lower_bound = std::max(nodes["mean"].get<double>(), max_partition_requests(metrics));
  EXPECT_LT(nodes["max"].get<double>() / lower_bound, 1 + 0.11 + 5 * 0.04);
  EXPECT_LT(nodes["max"], run_balanced(row, kManySlots)["hotspot"]["node_requests"]["max"]);
}
std::string greedy(const HotTable& /*row*/) { return planned("greedy"); }
void check_greedy(const HotTable& row) { check_planned(row, greedy(row)); }
std::string threshold(const HotTable& /*row*/) { return planned("threshold"); }
void check_threshold(const HotTable& row) { check_planned(row, threshold(row)); }

std::string load_splits(const HotTable& /*row*/) {
  return R"("placement": { "strategy": "range", "partitions": 1 },
            "rebalance": { "planner": "greedy", "by": "load", "interval": "250ms", "throttle": "10GB",
                           "split": { "above_bytes": 0, "above_rate": 100 } })";
}
/// A range above 100 requests/s stays whole only if one key has more than half of its requests.
void check_load_splits(const HotTable& row) {
  const double hottest_key = max_partition_requests(run_balanced(row, kManySlots));
  EXPECT_LT(max_partition_requests(run_balanced(row, load_splits(row))),
            std::max(2 * hottest_key, 4 * 100.0));
}

/// A column: a strategy against hot keys. To add one, append it to kStrategies and regenerate the
/// page.
struct Strategy {
  const char* name;
  std::string (*store)(const HotTable&);  ///< members of `store` that select the strategy
  void (*check)(const HotTable&);         ///< compares its effect with the closed form
};
constexpr std::array kStrategies{
    Strategy{"front_cache", cache, check_cache},
    Strategy{"coalescing", coalescing, check_coalescing},
    Strategy{"key_copies", copies, check_copies},
    Strategy{"salting", salting, check_salting},
    Strategy{"capacity", any_capacity, check_capacity},
    Strategy{"adaptive_capacity", adaptive, check_adaptive},
    Strategy{"split_for_heat", split, check_split},
    Strategy{"greedy", greedy, check_greedy},
    Strategy{"threshold", threshold, check_threshold},
    Strategy{"split", load_splits, check_load_splits},
};

/// The error for a combination; empty if it is accepted.
std::string refusal_of(const HotTable& row, const Strategy& strategy) {
  try {
    config_from_text(config_of(row, strategy.store(row), only(main_operation(row))), "matrix", {},
                     built_in());
  } catch (const UsageError& e) {
    return e.what();
  }
  return {};
}

class HotKeyMatrix : public testing::TestWithParam<std::size_t> {
 protected:
  const HotTable& row_{kTables[GetParam()]};
};

TEST_P(HotKeyMatrix, EachStrategyMatchesItsClosedFormOrHasNoMeaning) {
  for (const Strategy& strategy : kStrategies) {
    SCOPED_TRACE(strategy.name);
    if (const std::string refusal = refusal_of(row_, strategy); refusal.empty()) {
      strategy.check(row_);
    } else {
      EXPECT_NE(refusal.find(fmt::format("has no meaning for {}: ", row_.table)), std::string::npos)
          << refusal;
    }
  }
}

TEST_P(HotKeyMatrix, HottestPartitionIsNamedAfterItsTableAndKey) {
  const std::string name =
      hottest_partition(row_, run(row_, "", only(main_operation(row_))))["name"];
  EXPECT_TRUE(name.starts_with(row_.hot_spot)) << name;
}

TEST_P(HotKeyMatrix, WritesInvalidateTheirZoneAndMakeOtherZonesStale) {
  // The cache of kv_store has its own tests, and a tweet never changes.
  if (row_.read == nullptr || row_.settings == nullptr) return;
  const bool is_tweet = std::string_view{row_.read} == "tweet";
  const std::string mix =
      fmt::format(R"("{}": 0.9, "{}": 0.1)", is_tweet ? "user" : row_.read, row_.write);
  // An asynchronous index would be stale without any cache.
  const auto counters = [&](const char* zones) {
    return run(row_, mitigation(row_, "front_cache", R"(, "ttl": "1h")"), mix,
               {"workload.arrivals.rate=20", "duration=202s", zones,
                "video.by_tag=global"})["mitigations"]["front_cache"];
  };
  const Json one_zone = counters("cluster.topology.zones=1");
  EXPECT_EQ(one_zone["stale_reads"], 0);
  EXPECT_GT(counters("cluster.topology.zones=3")["stale_reads"], 0);
  if (std::string_view{row_.system} == "feed") return;  // pages depend on other users' posts
  // A read misses if the previous request for its key was a write, or if it is the key's first.
  const double first_reads =
      (row_.many_keys == nullptr ? kKeys : row_.hot_keys) / one_zone["reads"].get<double>();
  const double reads = 0.9 / row_.hot_keys;
  EXPECT_NEAR(one_zone["hit_ratio"], reads / (reads + 0.1) * (1 - first_reads), 0.035);
}

INSTANTIATE_TEST_SUITE_P(Tables, HotKeyMatrix, testing::Range<std::size_t>(0, kTables.size()),
                         [](const testing::TestParamInfo<std::size_t>& row) {
                           return fmt::format("{}_{}", kTables[row.param].system,
                                              kTables[row.param].table);
                         });

TEST(HotKeyMatrixPage, ListsExactlyTheCombinationsWithoutMeaning) {
  const std::string page = read_entire_file(docs::kRoot / "docs/mitigations.md");
  for (const HotTable& row : kTables) {
    std::string refused;
    for (const Strategy& strategy : kStrategies) {
      if (!refusal_of(row, strategy).empty())
        refused += fmt::format("{}`{}`", refused.empty() ? "" : ", ", strategy.name);
    }
    const std::string start = fmt::format("\n| `{}` of `{}` | ", row.table, row.system);
    if (refused.empty()) {
      EXPECT_EQ(page.find(start), std::string::npos) << "docs/mitigations.md still has" << start;
    } else {
      EXPECT_NE(page.find(start + refused + " |"), std::string::npos)
          << "docs/mitigations.md lacks" << start << refused;
    }
  }
}

}  // namespace
}  // namespace shardsim::hot_key_matrix
