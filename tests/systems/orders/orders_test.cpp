// Goal: orders are stored in, and read from, the partitions of their key. Once the outbox has
// drained, every index has every acknowledged order, despite crashes. Method: check the metrics of
// full runs.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cmath>
#include <fstream>
#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "tests/cli/built_in.h"
#include "tests/support/sanitized.h"

namespace shardsim {
namespace {

using Json = nlohmann::json;

Json orders_metrics(const std::string& orders, const std::string& rest) {
  const std::string text =
      fmt::format(R"({{ "system": "orders", "orders": {{ {} }}, {} }})", orders, rest);
  return Json::parse(
      run_scenario(config_from_text(text, "c.json", {}, built_in()).scenario(0)).metrics);
}

constexpr const char* kLightLoad = R"("duration": "1s", "cluster": { "nodes": 10 },
  "workload": { "arrivals": { "rate": "2k/s" }, "keys": { "count": "10k" } })";

/// Expected partitions touched per operation: 1, the 4 shards of a time bucket, or all 10 nodes.
struct OrderFanOut {
  const char* name;
  const char* orders;
  double place;
  double get;
  double list;
  double range;
};
class OrderLayouts : public testing::TestWithParam<OrderFanOut> {};
INSTANTIATE_TEST_SUITE_P(
    Every, OrderLayouts,
    testing::Values(
        OrderFanOut{"ByCustomer", R"("partition_by": "customer")", 1, 10, 1, 10},
        OrderFanOut{"ByCustomerInTheId", R"("order_ids": "with_shard")", 1, 1, 1, 10},
        OrderFanOut{"ByOrder", R"("partition_by": "order")", 1, 1, 10, 10},
        OrderFanOut{"ByTime", R"("partition_by": "time")", 1, 10, 10, 1},
        OrderFanOut{"ByTimeInShards", R"("partition_by": "time", "time_shards": 4)", 1, 10, 10, 4},
        OrderFanOut{"ByOrderWithIndexes",
                    R"("partition_by": "order", "by_customer": "global", "by_time": "async")", 2, 1,
                    1, 1},
        OrderFanOut{"ByCustomerWithIndexOfIds", R"("by_order": "global")", 2, 1, 1, 10}),
    [](const auto& i) { return i.param.name; });

TEST_P(OrderLayouts, RequestsTouchExpectedNumberOfPartitions) {
  const Json m = orders_metrics(GetParam().orders, kLightLoad);
  const auto touched = [&](const char* op) {
    return m["ops"][op]["partitions_touched"].get<double>();
  };
  EXPECT_EQ(touched("place"), GetParam().place);
  EXPECT_EQ(touched("get"), GetParam().get);
  EXPECT_EQ(touched("update"), GetParam().get + GetParam().place - 1);
  EXPECT_EQ(touched("list"), GetParam().list);
  EXPECT_EQ(touched("range"), GetParam().range);
  EXPECT_EQ(m["requests"]["failed"]["total"], 0);
}

TEST(Orders, ReplayedCsvTraceReachesAllIndexes) {
  const InFreshFolder folder{"orders_replayed"};
  {
    std::ofstream csv{"orders.csv"};
    csv << "customer,time,amount\n";
    for (int i = 0; i < 2000; ++i) csv << fmt::format("c{},{},{}.50\n", i * i % 97, i, i % 80);
  }
  // The last order is placed two seconds before the end, so the outbox has time to empty.
  const Json m =
      orders_metrics(R"("partition_by": "customer", "by_order": "global", "by_time": "async")",
                     R"("duration": "4s", "cluster": { "nodes": 6 },
         "workload": { "trace": { "file": "orders.csv", "speed": 1000,
                                  "columns": { "time": "time", "key": "customer" } },
                       "mix": { "place": 1 } })");
  EXPECT_EQ(m["orders"]["placed"], 2000);
  EXPECT_EQ(m["orders"]["without_entry"], 0);
  EXPECT_EQ(m["orders"]["index_backlog"], 0);
  EXPECT_GT(m["orders"]["index_lag_us"]["p50"], 10'000);
  EXPECT_LT(m["orders"]["index_lag_us"]["max"], 200'000);
}

/// Runs a burst of orders while random nodes crash, join and leave, followed by time to recover.
class RandomFaultRun {
 public:
  explicit RandomFaultRun(std::uint64_t seed) : seed_(seed) {}

  Json run_with(const std::string& orders) {
    std::string events;
    for (int i = 0; i < 3; ++i) {
      events += fmt::format(R"({}{{ "at": "{}ms", "crash": [{}], "for": "{}ms" }})",
                            i > 0 ? ", " : "", below(1000), below(6), 100 + below(900));
    }
    if (below(2) == 0) events += fmt::format(R"(, {{ "at": "{}ms", "add_nodes": 2 }})", below(900));
    if (below(2) == 0) events += R"(, { "at": "1s", "remove": [7] })";
    return orders_metrics(orders,
                          fmt::format(R"("seed": {}, "duration": "8s",
      "cluster": {{ "nodes": 8, "network": {{ "cross_zone": "500us" }} }},
      "store": {{ "replication": {{ "scheme": "{}" }} }}, "events": [ {} ],
      "clients": {{ "timeout": "300ms", "retries": 2 }},
      "workload": {{ "arrivals": {{ "process": "on_off", "rate": "40/s", "on": "1s", "off": "100s",
                                    "off_ratio": 0 }},
                     "keys": {{ "count": "1k", "distribution": {{ "zipf": 1.1 }} }},
                     "mix": {{ "place": 0.7, "update": 0.2, "list": 0.1 }} }})",
                                      seed_, below(2) == 0 ? "leaderless" : "raft", events));
  }

 private:
  std::uint64_t below(std::uint64_t n) {
    return shardsim::uniform_int_below(stream_.bits({.request = drawn_++, .entity = 1}).a, n);
  }
  std::uint64_t seed_;
  RandomStream stream_{seed_, Purpose::test};
  std::uint64_t drawn_{};
};

// An index may lack an order only if the order was never acknowledged.
TEST(Orders, AcknowledgedOrdersReachAllIndexesDespiteFaults) {
  const std::vector<std::string> kinds{
      R"("by_time": "async", "by_order": "async")",
      R"("by_time": "global", "commit": "two_phase")",
      R"("by_time": "global", "by_order": "global")",
      R"("by_time": "async", "by_order": "async", "time_shards": 4, "outbox_batching": true)",
      R"("partition_by": "order", "by_customer": "global", "by_time": "async",
         "split": { "customers": 5, "into": 4, "share": 0.02, "window": "100ms" })",
      R"("partition_by": "time", "time_shards": 4, "order_ids": "with_shard",
         "by_customer": "async")"};
  std::uint64_t placed = 0;
  std::uint64_t half_written = 0;
  constexpr std::uint64_t kRuns = kSanitized ? 10 : 60;
  for (std::uint64_t seed = 1; seed <= kRuns; ++seed) {
    const std::string& orders = kinds[seed % kinds.size()];
    const Json m = RandomFaultRun{seed}.run_with(orders);
    SCOPED_TRACE(fmt::format("{}, seed {}: {}", orders, seed, m["orders"].dump()));
    EXPECT_EQ(m["replication"]["acknowledged_writes_lost"], 0);
    EXPECT_EQ(m["orders"]["index_backlog"], 0);
    EXPECT_EQ(m["orders"]["without_entry"], 0);
    // Each order counts once, although clients retry after a lost reply.
    EXPECT_GE(m["orders"]["placed"], m["ops"]["place"]["completed"]);
    EXPECT_LE(m["orders"]["placed"], m["ops"]["place"]["offered"]);
    placed += m["orders"]["placed"].get<std::uint64_t>();
    half_written += m["orders"]["half_written"].get<std::uint64_t>();
  }
  EXPECT_GT(placed, 800 * kRuns);
  EXPECT_GT(half_written, 0u) << "no crash interrupted a write";
}

TEST(Orders, TransactionsStayInDoubtUntilCoordinatorRecovers) {
  Json in_doubt_metrics;
  for (std::uint64_t seed = 1; in_doubt_metrics.is_null() && seed <= 20; ++seed) {
    const Json m = RandomFaultRun{seed}.run_with(R"("by_time": "global", "commit": "two_phase")");
    if (m["orders"]["in_doubt"] > 0) in_doubt_metrics = m["orders"];
  }
  ASSERT_FALSE(in_doubt_metrics.is_null()) << "no crash came in the middle of a commit";
  EXPECT_GT(in_doubt_metrics["longest_doubt_s"], 0);
  EXPECT_LE(in_doubt_metrics["longest_doubt_s"],
            3);  // at most three crashes in a row, each up to a second
}

// After writing both tables, two-phase commit adds five sequential writes: the primary table
// records the participants, the index prepares, the primary decides, the index commits, and the
// primary records completion. The primary table is local to the coordinator, so each of its writes
// costs 142 us plus a 117 us flush, and no message.
TEST(Orders, TwoPhaseCommitAddsFiveWritesToLatency) {
  const auto mean = [](const std::string& orders) {
    return orders_metrics(orders, R"("duration": "10s", "cluster": { "nodes": 8,
        "node": { "database": "postgresql", "service": { "put": { "exponential": "142us" } },
                  "log": { "stall": "0s" } } },
      "store": { "replication": { "replicas": 1, "read_quorum": 1, "write_quorum": 1 } },
      "workload": { "arrivals": { "process": "closed_loop", "clients": 1 }, "mix": { "place": 1 } })")
        ["ops"]["place"]["latency_us"]["mean"]
            .get<double>();
  };
  const double one = mean("");
  const double two = mean(R"("by_time": "global")");
  const double phases = mean(R"("by_time": "global", "commit": "two_phase")");
  EXPECT_NEAR(phases, two + 3 * (142 + 117) + 2 * (two - one), 0.05 * phases);
}

// A partition provides 1,000 write units per second, and all index entries have the same customer.
TEST(Orders, HotIndexPartitionLimitsWriteThroughput) {
  for (const char* index : {"global", "async"}) {
    const Json m =
        orders_metrics(fmt::format(R"("partition_by": "order", "by_customer": "{}")", index),
                       R"("duration": "5s", "warmup": "2s", "clients": { "retries": 0 },
           "store": { "capacity": { "write_units": "40k/s", "partitions": 40 } },
           "workload": { "arrivals": { "rate": "2k/s" }, "mix": { "place": 1 },
                         "keys": { "count": 1 } })");
    EXPECT_NEAR(m["ops"]["place"]["completed"].get<double>() / 3, 1000, 10) << index;
    EXPECT_EQ(m["orders"]["half_written"], 0) << index;
  }
}

TEST(Orders, LineItemsAddCpuTimeButNoNetworkMessages) {
  const char* places = R"("duration": "1s", "cluster": { "nodes": 10,
      "node": { "service": { "coordinate": "0s", "put": "200us", "multi_put": "200us",
                             "write_kib": "0s" } } },
    "workload": { "arrivals": { "rate": "1k/s" }, "mix": { "place": 1 } })";
  const Json alone = orders_metrics(R"("lines": 0)", places);
  const Json lines = orders_metrics(R"("lines": 4)", places);
  // The only difference is the orders still in flight at the end.
  EXPECT_NEAR(lines["network"]["messages"].get<double>(),
              alone["network"]["messages"].get<double>(), 10);
  EXPECT_EQ(lines["orders"]["placed"], alone["orders"]["placed"]);
  // A header and four line items are five records. The per-byte and coordinator costs are zero.
  const double work = lines["hotspot"]["node"]["mean"].get<double>() /
                      alone["hotspot"]["node"]["mean"].get<double>();
  EXPECT_NEAR(work, 5, 0.05) << "up to the orders in flight, 1% at most";
}

// The expected list lengths are counted from the generated requests.
// Ten customers have 30 of the 600 orders each, and the other 190 about 1.6.
TEST(Orders, ListRequestsReadNoMoreOrdersThanExist) {
  const Scenario e = config_from_text(R"({ "system": "orders",
      "orders": { "past_orders": 3, "range_orders": 100, "batch_orders": "10M" },
      "workload": { "keys": { "count": 200 }, "largest": { "count": 10, "share": 0.5 },
                    "scan_length": { "constant": 20 },
                    "mix": { "place": 0.4, "list": 0.4, "range": 0.1, "batch": 0.1 } } })",
                                      "c.json", {}, built_in())
                         .scenario(0);
  const auto workload = build_scenario_workload(e);
  std::uint32_t whole_lists = 0;
  Request r;
  for (int i = 0; i < 10'000; ++i) {
    ASSERT_TRUE(workload->next(r));
    const std::string_view operation = e.system().operations[r.operation.index()].name;
    if (operation == "list") {
      ASSERT_EQ(r.rows, workload->last_rank().value() < 10 ? 20U : 2U);
      whole_lists += r.rows == 20 ? 1 : 0;
    } else if (operation != "place") {
      ASSERT_EQ(r.rows, operation == "range" ? 100U : 600U);
    }
  }
  EXPECT_GT(whole_lists, 0U);
}

TEST(Orders, ListingOrdersOfASplitCustomerReadsAllItsPartitions) {
  const char* busy = R"("duration": "6s", "warmup": "3s", "cluster": { "nodes": 20 },
    "workload": { "arrivals": { "rate": "2k/s" }, "mix": { "place": 0.5, "list": 0.5 },
                  "keys": { "count": "10k", "distribution": { "zipf": 1.2 } } })";
  const Json m = orders_metrics(R"("split": { "customers": 3, "into": 8, "share": 0.02 })", busy);
  EXPECT_EQ(m["orders"]["split_customers"], 3);
  // By Zipf's law with exponent 1.2 over 10,000 customers, the first three have 0.21, 0.09 and 0.06
  // of the requests.
  double all = 0;
  for (int i = 1; i <= 10'000; ++i) all += std::pow(i, -1.2);
  const double split = (1 + std::pow(2, -1.2) + std::pow(3, -1.2)) / all;
  EXPECT_NEAR(m["ops"]["list"]["partitions_touched"].get<double>(), 1 + 7 * split, 0.3);
}

TEST(Orders, RejectsSplittingMoreCustomersThanExist) {
  const InFreshFolder folder{"too_many_customers"};
  std::ofstream{"c.json"} << R"({ "system": "orders", "workload": { "keys": { "count": 50 } },
    "orders": { "split": { "customers": 100 } } })";
  EXPECT_EQ(say({"check", "c.json"}).err,
            "shardsim: error: c.json:2: /orders/split/customers: 100 customers to split, but there "
            "are 50 (/workload/keys/count); at most as many\n");
}

}  // namespace
}  // namespace shardsim
