// Goal: a table routes each query by the columns that it fixes, and its fan-out, imbalance and
// partition sizes equal their closed forms. Method: short runs with seed 1. Where a value is
// random, the tolerance is at least 4 standard errors, so a correct model fails with probability
// below 1e-4.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <nlohmann/json.hpp>
#include <numeric>
#include <set>
#include <string>
#include <vector>

#include "models/table/execution/table_workload.h"
#include "sim/metrics/metric_path.h"
#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "tests/support/allocations_in_run.h"
#include "tests/support/built_in.h"
#include "tests/support/paths.h"
#include "tests/support/uniform_workload.h"

namespace shardsim {
namespace {

using Json = nlohmann::ordered_json;

constexpr const char* kChat = R"({
  "system": "table", "duration": "1s", "cluster": { "nodes": 10 },
  "table": {
    "rows": "10M", "time_bucket": "1h",
    "columns": { "workspace": { "distinct": 200, "distribution": { "zipf": 0.5 } },
                 "channel": { "distinct": 5000, "within": "workspace" },
                 "user": { "distinct": "20k", "within": "workspace" },
                 "id": "unique", "serial": "growing", "sent": "time" },
    "queries": { "post": { "insert": true },
                 "get": { "where": ["id"] },
                 "edit": { "update": true, "where": ["id"] },
                 "read": { "where": ["workspace", "channel"], "last": "1m", "rows": 20 },
                 "mentions": { "where": ["user"], "rows": 5 } } },
  "workload": { "arrivals": { "rate": "1k/s" } } })";

constexpr const char* kTenants = R"({
  "system": "table", "duration": "1s", "cluster": { "nodes": 8 },
  "store": { "placement": "modulo",
             "replication": { "replicas": 1, "read_quorum": 1, "write_quorum": 1 } },
  "table": {
    "rows": "100M",
    "columns": { "tenant": { "distinct": "100k", "distribution": { "measured": {
                   "hottest": [{ "name": "acme", "share": 0.3 }], "exponent": 0 } } },
                 "id": "unique" },
    "queries": { "get": { "where": ["tenant", "id"] }, "list": { "where": ["tenant"], "rows": 10 },
                 "add": { "insert": true } } },
  "workload": { "arrivals": { "rate": "20k/s" }, "mix": { "get": 1 } } })";

/// The config `base` with the JSON merge patch `patch`.
ConfigFile patched_config(const char* base, const std::string& patch) {
  Json config = Json::parse(base);
  config.merge_patch(Json::parse(patch));
  return config_from_text(config.dump(), "c.json", {}, built_in());
}

Json metrics_of(const char* base, const std::string& patch = "{}") {
  return Json::parse(run_scenario(patched_config(base, patch).scenario(0)).metrics);
}

double shards_touched(const Json& metrics, const char* query) {
  return metrics["ops"][query]["partitions_touched"].get<double>();
}

std::string error_of(const std::string& patch) {
  try {
    patched_config(kChat, patch);
  } catch (const UsageError& e) {
    return e.what();
  }
  return "no error";
}

std::string warnings_of(const char* base, const std::string& patch) {
  const Scenario scenario = patched_config(base, patch).scenario(0);
  std::string all;
  for (const Problem& p : scenario.system_model().warnings(*build_scenario_workload(scenario),
                                                           scenario.duration, false)) {
    all += p.text();
  }
  return all;
}

/// Expected shards touched per query, on 10 nodes.
struct TableFanOut {
  const char* name;
  const char* table;
  double post, get, edit, read, mentions;
};
class TableKeys : public testing::TestWithParam<TableFanOut> {};
INSTANTIATE_TEST_SUITE_P(
    Every, TableKeys,
    testing::Values(
        TableFanOut{"FirstColumnByDefault", "", 1, 10, 10, 1, 10},
        TableFanOut{"Unique", R"("shard_key": ["id"])", 1, 1, 1, 10, 10},
        TableFanOut{"CompoundNeedsAllColumns", R"("shard_key": ["workspace", "user"])", 1, 10, 10,
                    10, 10},
        TableFanOut{"TimeBucket", R"("shard_key": ["channel", "sent"])", 1, 10, 10, 1, 10},
        TableFanOut{"LocalIndex", R"("indexes": [{ "columns": ["id"], "kind": "local" }])", 1, 10,
                    10, 1, 10},
        TableFanOut{"GlobalIndex", R"("indexes": [{ "columns": ["id"] }])", 2, 2, 2, 1, 10},
        TableFanOut{"CoveringIndex", R"("indexes": [{ "columns": ["id"], "covering": true }])", 2,
                    1, 2, 1, 10},
        // A user's rows are all in one workspace.
        TableFanOut{"AsyncIndex", R"("indexes": [{ "columns": ["user"], "kind": "async" }])", 1, 10,
                    10, 1, 2}),
    [](const auto& i) { return i.param.name; });

TEST_P(TableKeys, QueriesTouchTheExpectedShards) {
  const TableFanOut& expected = GetParam();
  const Json m = metrics_of(kChat, fmt::format(R"({{ "table": {{ {} }} }})", expected.table));
  EXPECT_EQ(shards_touched(m, "post"), expected.post);
  EXPECT_EQ(shards_touched(m, "get"), expected.get);
  EXPECT_EQ(shards_touched(m, "edit"), expected.edit);
  EXPECT_EQ(shards_touched(m, "read"), expected.read);
  EXPECT_EQ(shards_touched(m, "mentions"), expected.mentions);
  EXPECT_EQ(m["requests"]["failed"]["total"], 0);
}

/// The expected number of nodes that `keys` random keys are on.
double nodes_with_keys(double nodes, double keys) {
  return nodes * (1 - std::pow(1 - 1 / nodes, keys));
}

// In the next two tests the node count has a standard deviation below 0.8, and 1,000 reads.
TEST(TableRouting, TimeRangeQueryFansOutToTheShardOfEveryTimeBucketItCovers) {
  const Json m = metrics_of(kChat, R"({ "store": { "placement": "modulo" },
    "table": { "shard_key": ["channel", "sent"], "queries": { "read": { "last": "4h" } } },
    "workload": { "mix": { "read": 1 } } })");
  EXPECT_NEAR(shards_touched(m, "read"), nodes_with_keys(10, 5), 0.11);
}

TEST(TableRouting, IndexReadFetchesEachRowFromItsShard) {
  const Json m = metrics_of(kChat, R"({ "store": { "placement": "modulo" },
    "table": { "shard_key": ["id"], "indexes": [{ "columns": ["user"] }] },
    "workload": { "mix": { "mentions": 1 } } })");
  EXPECT_NEAR(shards_touched(m, "mentions"), 1 + nodes_with_keys(10, 5), 0.11);
}

TEST(TableRouting, QueryOnShardKeyPrefixReadsOnlyMatchingShardsUnderRangePlacement) {
  const Json m = metrics_of(kChat, R"({
    "store": { "placement": { "strategy": "range", "partitions": 40 } },
    "table": { "shard_key": ["workspace", "user"] } })");
  // A workspace with share s spans 1 + 40 s ranges on average, and the mean s of a request is
  // 0.008.
  EXPECT_NEAR(shards_touched(m, "read"), 1.32, 0.25);
  EXPECT_EQ(shards_touched(m, "mentions"), 10) << "one subrequest per node";
}

TEST(TableImbalance, LoadAndStorageImbalanceMatchValuePredictedFromLargestTenantsShare) {
  const Json m = metrics_of(kTenants);
  const double expected = 8 * 0.3 + 0.7;
  // The node's share of 20,000 requests has a standard error of 0.9%, and service times add as
  // much.
  EXPECT_NEAR(m["hotspot"]["node"]["max_over_mean"].get<double>(), expected, 0.05 * expected);
  EXPECT_NEAR(m["hotspot"]["storage"]["max_over_mean"].get<double>(), expected, 0.03);
  EXPECT_NEAR(m["table"]["largest_partition_bytes"].get<double>(), 0.3 * 1e11, 1e5);
  EXPECT_EQ(m["table"]["partition_keys"], 100'000);
}

std::vector<double> storage_shares(const Json& metrics) {
  auto shares = metrics["hotspot"]["storage"]["loads"].get<std::vector<double>>();
  const double all = std::accumulate(shares.begin(), shares.end(), 0.0);
  for (double& share : shares) share /= all;
  return shares;
}

TEST(TableLargeTenant, SplitTenantIsSpreadEvenlyOverDedicatedNodesThatStoreNoOtherTenant) {
  for (const char* placement : {"modulo", "range"}) {
    const Json m = metrics_of(kTenants, fmt::format(R"({{ "store": {{ "placement": "{}" }},
      "table": {{ "pin": {{ "nodes": 2 }}, "split": {{ "into": 2 }} }},
      "workload": {{ "arrivals": {{ "rate": "4k/s" }}, "mix": {{ "list": 1 }} }} }})",
                                                    placement));
    const std::vector<double> shares = storage_shares(m);
    for (std::size_t node = 0; node < 8; ++node) {
      EXPECT_NEAR(shares[node], node < 6 ? 0.7 / 6 : 0.15, 0.006) << placement << " " << node;
    }
    EXPECT_EQ(shards_touched(m, "get"), 1) << "the id gives the salt";
    EXPECT_NEAR(shards_touched(m, "list"), 1.3, 0.045);
    EXPECT_NEAR(m["table"]["largest_partition_fraction"].get<double>(), 0.15, 1e-6);
  }
}

TEST(TableLargeTenant, StaysOnItsNodeWhenNodesJoin) {
  const Json m = metrics_of(kTenants, R"({ "duration": "3s", "store": { "placement": "ring" },
    "table": { "rows": "100k", "row_size": "100B", "pin": {} },
    "workload": { "arrivals": { "rate": "1k/s" }, "mix": { "add": 1 } },
    "events": [{ "at": "0.2s", "add_nodes": 2 }] })");
  const std::vector<double> shares = storage_shares(m);
  ASSERT_EQ(shares.size(), 10u);
  EXPECT_NEAR(shares[7], 0.3, 0.006);
  EXPECT_GT(shares[9], 0.05);
  EXPECT_EQ(m["replication"]["acknowledged_writes_lost"], 0);
}

TEST(TableImbalance, MonotonicShardKeyCausesInsertHotspotOnlyUnderRangePlacement) {
  const auto imbalance = [](const char* placement) {
    const Json m = metrics_of(kTenants, fmt::format(R"({{ "store": {{ "placement": "{}" }},
      "table": {{ "columns": {{ "id": "growing" }}, "shard_key": ["id"] }},
      "workload": {{ "arrivals": {{ "rate": "8k/s" }}, "mix": {{ "get": null, "add": 1 }} }} }})",
                                                    placement));
    return m["hotspot"]["node"]["max_over_mean"].get<double>();
  };
  EXPECT_EQ(imbalance("range"), 8);
  EXPECT_LT(imbalance("modulo"), 1.2);
}

TEST(TableCapacity, ThrottlesTheLargeTenantsPartition) {
  const auto throttled = [](const char* key) {
    return metrics_of(kTenants, fmt::format(R"({{ "table": {{ "shard_key": ["{}"] }},
      "store": {{ "capacity": {{ "read_units": 30000, "partitions": 10, "saved": "0s" }} }} }})",
                                            key))["capacity"]["throttled"]
        .get<double>();
  };
  EXPECT_GT(throttled("tenant"), 1000);
  EXPECT_LT(throttled("id"), 100);
}

TEST(TableColumns, ZipfSharesEqualTheirExactValues) {
  constexpr std::uint64_t kValues = 100'000;
  const ValueDistribution values{{.kind = ValueDistributionConfig::Kind::zipf, .exponent = 1.1},
                                 kValues};
  std::vector<double> below{0};
  for (std::uint64_t rank = 1; rank <= kValues; ++rank) {
    below.push_back(below.back() + std::pow(static_cast<double>(rank), -1.1));
  }
  for (const std::uint64_t rank : {1u, 10u, 64u, 1000u, 99'999u}) {
    const ColumnValue value = values.value_at_popularity_rank(rank);
    EXPECT_NEAR(value.begin, below[rank] / below.back(), 1e-4) << rank;
    EXPECT_EQ(values.value_at_quantile(value.begin + value.share / 2).id, rank);
  }
}

TEST(TableColumns, NestedColumnValuesStayUniformAndAlmostAllHaveOneParentValue) {
  const Scenario scenario = patched_config(kChat, "{}").scenario(0);
  const auto workload = build_scenario_workload(scenario);
  const RowModel& rows = dynamic_cast<const TableWorkload&>(*workload).calls()[0].lead().rows;
  constexpr std::uint64_t kRows = 500'000;
  std::set<std::pair<std::uint64_t, std::uint64_t>> pairs;
  std::map<std::uint64_t, double> channel_rows;
  for (std::uint64_t i = 0; i < kRows; ++i) {
    const std::uint64_t channel = rows.column_value_of_row({.number = i}, 1).id;
    pairs.emplace(rows.column_value_of_row({.number = i}, 0).id, channel);
    ++channel_rows[channel];
  }
  ASSERT_EQ(channel_rows.size(), 5000u);
  EXPECT_LE(pairs.size(), 5000u + 199) << "only a channel on a border has two workspaces";
  double chi_square = 0;
  for (const auto& [channel, n] : channel_rows) chi_square += (n - 100) * (n - 100) / 100;
  EXPECT_NEAR(chi_square, 4999, 400);
}

/// A workload whose requests have the operations and cells of a log.
class LoggedCells final : public DerivedWorkload {
 public:
  struct Line {
    std::uint8_t operation{};
    std::vector<std::string> cells;
  };
  LoggedCells(const WorkloadInput& input, std::vector<Line> lines)
      : DerivedWorkload(std::make_unique<UniformWorkload>(UniformWorkload::Setup{}), input, ""),
        lines_(std::move(lines)),
        shares_(input.operations.size()) {
    for (const Line& line : lines_) {
      shares_.at(line.operation) += 1 / static_cast<double>(lines_.size());
    }
  }
  std::vector<double> operation_shares() const override { return shares_; }
  std::span<const std::uint64_t> last_row_cell_hashes() const override { return cells_; }

 protected:
  void shape(Request& request) override {
    const Line& line = lines_[request.id.value];
    request.operation = OperationId{line.operation};
    cells_.clear();
    for (const std::string& cell : line.cells)
      cells_.push_back(cell.empty() ? 0 : xxhash_of_name(cell));
  }

 private:
  std::vector<Line> lines_;
  std::vector<double> shares_;
  std::vector<std::uint64_t> cells_;
};

TEST(TableReplay, LoggedRequestsMapToSameRowByIdAndToSamePartitionByShardKey) {
  const Scenario scenario = patched_config(kTenants, "{}").scenario(0);
  const WorkloadInput input{.seed = 1, .duration = 1s, .operations = scenario.operations()};
  const std::vector<LoggedCells::Line> lines{{2, {"beta", "17"}},
                                             {0, {"", "17"}},
                                             {2, {"beta", "18"}},
                                             {1, {"beta", ""}},
                                             {0, {"acme", "3"}}};
  const auto workload = scenario.system_part<WorkloadMapping>().map_workload(
      std::make_unique<LoggedCells>(input, lines), input);
  std::vector<Request> r(lines.size());
  for (Request& request : r) workload->next(request);
  EXPECT_EQ(r[1].key, r[0].key) << "the id finds the inserted row";
  EXPECT_NE(r[2].key.hash, r[0].key.hash);
  EXPECT_EQ(r[2].key.position, r[0].key.position);
  EXPECT_EQ(r[3].key.position, r[0].key.position);
  EXPECT_NE(r[4].key.position, r[0].key.position);
  EXPECT_TRUE(workload->name_of(r[4].key).starts_with("tenant acme"))
      << workload->name_of(r[4].key);
}

TEST(TableSettings, ErrorsNameTheInvalidSettingAndSuggestAColumnForATypo) {
  const std::vector<std::pair<std::string, std::string>> cases{
      {R"("shard_key": ["chanel"])", R"(did you mean "channel"?)"},
      {R"("queries": { "a/b": { "where": ["usr"] } })", "/table/queries/a~1b/where/0"},
      {R"("indexes": [{ "columns": ["users"] }])", R"(did you mean "user"?)"},
      {R"("columns": { "user": { "within": "workspaces" } })", R"(did you mean "workspace"?)"},
      {R"("columns": { "user": { "within": "user" } })", "within itself"},
      {R"("columns": { "workspace": { "within": "user" } })", "can't lie within"},
      {R"("columns": { "user": { "distinct": "1G" } })", "distinct values in 10000000 rows"},
      {R"("columns": { "region": {} })", "number of distinct values"},
      {R"("columns": { "sent": "tme" })", R"(did you mean "time"?)"},
      {R"("columns": { "sent": null })", "needs a time column"},
      {R"("queries": { "get": { "where": ["sent"] } })", "can't fix the time column"},
      {R"("queries": null)", "list the queries"},
      {R"("shard_key": [])", "the key has 0 columns"},
      {R"("shard_key": ["id"], "split": {})", "no large values"},
      {R"("pin": { "values": 3 })", "need 12 nodes"},
  };
  for (const auto& [table, expected] : cases) {
    const std::string error = error_of(fmt::format(R"({{ "table": {{ {} }} }})", table));
    EXPECT_NE(error.find(expected), std::string::npos) << table << ": " << error;
  }
}

TEST(TableSettings, WarnsOfLowCardinalityAndMonotonicShardKeys) {
  const std::vector<std::pair<std::string, std::string>> cases{
      {R"({ "table": { "columns": { "workspace": { "distinct": 20 } } } })", "too few values"},
      {R"({ "table": { "shard_key": ["sent"] } })", "all inserts go to one partition"},
      {R"({ "table": { "indexes": [{ "columns": ["sent"] }] } })", "/table/indexes/0/columns"},
      {R"({ "table": { "shard_key": ["serial"] }, "store": { "placement": "range" } })",
       "only grows"},
  };
  for (const auto& [patch, expected] : cases) {
    EXPECT_NE(warnings_of(kChat, patch).find(expected), std::string::npos) << patch;
  }
  EXPECT_EQ(warnings_of(kChat, R"({ "table": { "shard_key": ["serial"] } })"), "");
  EXPECT_EQ(warnings_of(kChat, R"({ "table": { "shard_key": ["channel", "sent"] } })"), "");
}

TEST(TableSettings, ColumnAndQueryNamesMayContainSpacesQuotesAndSlashes) {
  const ConfigFile config = config_from_text(R"({ "system": "table", "duration": "1s",
    "table": { "columns": { "Kunden-Nr. \"a/b\"": { "distinct": 1000 } },
               "queries": { "GET /a b~ c": { "where": ["Kunden-Nr. \"a/b\""] } } },
    "workload": { "arrivals": { "rate": "100/s" } },
    "sweep": { "grid": { "/table/columns/Kunden-Nr. \"a~1b\"/distinct": [1000, 2000] } } })",
                                             "c.json", {}, built_in());
  const std::string touched = "/metrics/ops/GET ~1a b~0 c/partitions_touched";
  EXPECT_EQ(config.show.back(), touched);
  const Numbers numbers = parse_numeric_metrics(run_scenario(config.scenario(1)).metrics);
  EXPECT_EQ(numbers.at(touched), 1);
  EXPECT_EQ(numbers.at("/metrics/table/partition_keys"), 2000);
}

TEST(TableAllocation, ReadsDoNotAllocate) {
  const ConfigFile config = patched_config(kChat, R"({ "duration": "10s",
    "table": { "shard_key": ["channel", "sent"], "indexes": [{ "columns": ["user"] }] },
    "workload": { "arrivals": { "rate": "4k/s" }, "mix": { "get": 1, "read": 1, "mentions": 1 } },
    "events": [{ "at": "0.5s", "slow": [0, 1, 2, 3, 4], "factor": 30, "for": "100ms" }] })");
  const AllocationsInRun counted = allocations_in_run(config.scenario(0), 7s, 9s);
  EXPECT_GT(counted.before, 1'000u) << "the allocation counter works";
  EXPECT_EQ(counted.between, 0u);
}

// Max throughput is inversely proportional to the utilization of the most loaded node. Requests
// choose among the newest 1,000 orders, so that the steady state begins within the warm-up.
// Rows cost time, so both must read equally many: every customer has a full page, and a range has
// one row, since the table's `rows` is a limit on each shard and `range_orders` a total.
TEST(TableAgainstOrders, GenericTableMatchesMaxThroughputOfOrdersSystemForEachShardKey) {
  const auto max_throughputs = [](const char* file, std::vector<std::string> settings) {
    ConfigOverrides overrides;
    overrides.set = std::move(settings);
    overrides.set.emplace_back("duration=4s");
    const ConfigFile config = load_config(source_path("configs/") + file, overrides, built_in());
    std::vector<double> all;
    for (std::size_t i = 0; i < config.points.size(); i += config.replications) {
      const Numbers numbers = parse_numeric_metrics(run_scenario(config.scenario(i)).metrics);
      all.push_back(8000 / numbers.at("/metrics/hotspot/node/max"));
    }
    return all;
  };
  const std::vector<double> orders = max_throughputs(
      "orders/which_key_for_orders.json",
      {"product=vitess", "database=postgresql", "orders.recent_orders=1000",
       "orders.past_orders=1000", "workload.scan_length=10", "orders.range_orders=1"});
  const std::vector<double> table =
      max_throughputs("table/orders_as_a_table.json",
                      {"table.queries.get.recent=1000", "table.queries.update.recent=1000",
                       "table.rows=1B", "table.queries.range.rows=1"});
  ASSERT_EQ(table.size(), 3u);
  for (std::size_t i = 0; i < table.size(); ++i) {
    EXPECT_NEAR(table[i] / orders[i], 1, 0.1) << "key " << i;
    for (std::size_t j = 0; j < i; ++j) EXPECT_EQ(table[i] > table[j], orders[i] > orders[j]);
  }
}

}  // namespace
}  // namespace shardsim
