// Goal: a table behaves the same whether its config has `queries` or `statements`. Method: random
// tables, keys, queries and products in both forms. With one query, both forms draw the same
// requests, so their metrics are equal and no check fails by chance. With a mix they draw different
// ones; the tolerance of 4.5 standard errors gives a false-positive rate below 1e-3 in all.
#include <gtest/gtest.h>

#include <cmath>

#include "sim/engine/random.h"
#include "tests/table/schema/shop.h"

namespace shardsim::schema_test {
namespace {

using FormJson = nlohmann::ordered_json;

/// Every query matches at least its `rows`, which only `queries` treat as a limit.
FormJson random_single_table(std::uint64_t seed, int queries) {
  std::uint64_t draws = 0;
  const auto one_of = [&](const char* list) {
    const FormJson all = FormJson::parse(list);
    return all[uniform_int_below(mix64(seed, ++draws), all.size())];
  };
  FormJson config = one_of(R"([{ "product": "citus" }, { "product": "mongodb" },
    { "product": "vitess" }, { "product": "cockroachdb" }, { "product": "cassandra" }, {},
    { "store": { "placement": "range" } }])");
  config.merge_patch(FormJson::parse(R"({ "system": "table", "duration": "0.3s", "warmup": "0s",
    "cluster": { "nodes": 12 }, "workload": { "arrivals": { "rate": "500/s" } },
    "table": { "rows": "10M", "columns": { "tenant": { "distinct": 500 }, "at": "time",
      "user": { "distinct": "20k", "within": "tenant" }, "region": { "distinct": 3 } } } })"));
  config["seed"] = seed;
  FormJson& table = config["table"];
  table["columns"]["tenant"]["distribution"] = one_of(R"(["uniform", { "zipf": 0.9 }])");
  table["columns"]["id"] = one_of(R"(["unique", "growing",
    { "kind": "unique", "distribution": { "zipf": 0.8 } }])");
  table.merge_patch(one_of(R"([{ "shard_key": ["id"] }, { "shard_key": ["user"] },
    { "shard_key": ["tenant"], "pin": {} }, { "shard_key": ["tenant"], "split": {} }])"));
  if (!config.contains("product")) {
    table["shard_key"].push_back(one_of(R"(["at", "region"])"));
    table["sort_key"] = one_of(R"([[], ["at"]])");
  }
  table["indexes"] = one_of(R"([[], [], [{ "columns": ["id"] }],
    [{ "columns": ["user"], "kind": "async", "covering": true }]])");
  for (int q = 0; q < queries; ++q) {
    table["queries"]["q" + std::to_string(q)] = one_of(R"([{ "where": ["id"] },
      { "where": ["tenant", "id"] }, { "where": ["id"], "update": true },
      { "where": ["tenant", "id"], "update": true, "recent": 1000 }, { "insert": true },
      { "insert": true, "rows": 4 }, { "where": ["user"], "rows": 20 }, { "in": { "id": 5 } },
      { "in": { "id": 3 }, "update": true }, { "where": ["tenant"], "last": "2d", "rows": 9 },
      { "where": ["user"], "aggregate": true, "group_by": ["region"], "rows": 2 }])");
  }
  return config;
}

FormJson as_schema(FormJson config) {
  const FormJson single = config["table"];
  FormJson& table = config["table"];
  for (const auto& [name, query] : single["queries"].items()) {
    FormJson access = query;
    access["table"] = "t";
    access["where"] = FormJson::object();
    for (const std::string& column : query.value("where", Settings{}))
      access["where"][column] = "$" + column;
    if (query.contains("in")) {
      access["in"] = "id";
      access["list_length"] = query["in"]["id"];
      access["rows"] = query["in"]["id"];
    }
    table["statements"][name]["tables"].push_back(access);
  }
  table["tables"]["t"] = {
      {"rows", single["rows"]}, {"row_size", 1000}, {"columns", single["columns"]}};
  table["plan"]["t"] = {{"compound_key", single["shard_key"]},
                        {"indexes", single["indexes"]},
                        {"sort_key", single.value("sort_key", FormJson::array())}};
  for (const char* name : {"rows", "columns", "queries", "shard_key", "sort_key", "indexes"})
    table.erase(name);
  return config;
}

void compare_forms_with_one_query(std::uint64_t first_seed, std::uint64_t last_seed) {
  for (std::uint64_t seed = first_seed; seed <= last_seed; ++seed) {
    const FormJson config = random_single_table(seed, 1);
    SCOPED_TRACE(config.dump());
    const Metrics table{config.dump(), {}};
    const Metrics schema{as_schema(config).dump(), {}};
    for (const char* metric :
         {"/ops/q0/partitions_touched", "/requests/latency_us/mean", "/hotspot/node/max",
          "/hotspot/storage/max_over_mean", "/table/largest_partition_bytes"}) {
      EXPECT_EQ(table[metric], schema[metric]) << metric;
    }
  }
}

TEST(TwoConfigForms, OneQueryHasTheSameRouteAndMetrics) { compare_forms_with_one_query(1, 10); }

TEST(TwoConfigFormsSlow, OneQueryHasTheSameRouteAndMetrics) {
  compare_forms_with_one_query(11, 70);
}

// A run has 6,000 requests, whose latency has a standard deviation below its mean.
TEST(TwoConfigForms, MixHasTheSameLatencyWithinSamplingError) {
  for (std::uint64_t seed = 101; seed <= 106; ++seed) {
    const FormJson config = random_single_table(seed, 3);
    SCOPED_TRACE(config.dump());
    const Metrics table{config.dump(), {"duration=12s"}};
    const Metrics schema{as_schema(config).dump(), {"duration=12s"}};
    const char* const latency = "/requests/latency_us/mean";
    EXPECT_NEAR(table[latency] / schema[latency], 1, 4.5 * std::sqrt(2.0 / 6000));
  }
}

}  // namespace
}  // namespace shardsim::schema_test
