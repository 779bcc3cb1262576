// Goal: limits are checked against a design's largest and hottest partition key, and a rate limit
// throttles only the keys above it. Method: closed forms, and short runs with seed 1. The one
// tolerance is over 4 standard errors, so the tests fail by chance with probability below 1e-4.
#include <gtest/gtest.h>

#include <vector>

#include "models/store/access/key_rate_limiter.h"
#include "tests/systems/products/product_runs.h"

namespace shardsim::products_test {
namespace {

// 100 equal tenants, so each partition has a hundredth of the rows.
constexpr const char* kEqualTenants = R"({ "system": "table", "duration": "100ms",
  "table": { "rows": "10M", "row_size": "1KB", "columns": { "tenant": { "distinct": 100 } },
             "queries": { "add": { "insert": true } } },
  "workload": { "arrivals": { "rate": "1k/s" } } })";

std::vector<LimitUse> limit_usage_of(const char* config, Settings settings) {
  const Scenario scenario = scenario_of(config, std::move(settings));
  return scenario.system_part<RunEstimates>().limit_usage(*build_scenario_workload(scenario));
}

TEST(PartitionLimit, RecommendedSizeWarnsAndDisqualifiesAboveItself) {
  constexpr const char* kGuideline = "/store/limits/recommended_partition_size";
  struct Case {
    const char* rows;
    bool warns;
    bool disqualifies;
  };
  for (const Case& c : {Case{"table.rows=9M", false, false}, Case{"table.rows=11M", true, true}}) {
    const Settings settings{"product=cassandra", c.rows};
    EXPECT_EQ(!warnings_about(kGuideline, kEqualTenants, settings).empty(), c.warns) << c.rows;
    EXPECT_EQ(limit_usage_of(kEqualTenants, settings).at(0).disqualifies(), c.disqualifies);
  }
}

TEST(PartitionLimit, HardLimitDisqualifiesAboveItself) {
  EXPECT_TRUE(
      limit_usage_of(kEqualTenants, {"store.limits.partition_size=99MB"}).at(0).disqualifies());
  EXPECT_FALSE(
      limit_usage_of(kEqualTenants, {"store.limits.partition_size=101MB"}).at(0).disqualifies());
}

TEST(PartitionLimit, NamedDatabaseBringsItsLimits) {
  const Settings settings{"cluster.node.database=cassandra", "table.rows=1G"};
  EXPECT_TRUE(
      contains(warnings_about("/store/limits/recommended_partition_size", kEqualTenants, settings),
               "100.0 times the recommended 100MB"));
  EXPECT_TRUE(limit_usage_of(kEqualTenants, settings).at(0).disqualifies());
}

TEST(PartitionLimit, TimeSeriesPartitionHoldsOneDeviceForItsRetentionOrWindow) {
  constexpr const char* kPoints = R"({ "system": "time_series", "product": "cassandra",
    "time_series": { "interval": "1s", "retention": "10d", "compression": 1 },
    "workload": { "value_size": "100B" } })";
  EXPECT_NEAR(limit_usage_of(kPoints, {}).at(0).value, 100 * 864'000, 10);  // whole bytes
  EXPECT_EQ(limit_usage_of(kPoints,
                           {"time_series.partition_by=device_and_window", "time_series.window=1h"})
                .at(0)
                .value,
            100 * 3600);
}

TEST(PartitionLimit, EachSystemKnowsItsLargestPartition) {
  const auto largest = [](const char* config) {
    return limit_usage_of(config, {"store.limits.partition_size=1GB", "workload.value_size=1kB"})
        .at(0)
        .value;
  };
  // The first of two creators has two thirds of the videos.
  EXPECT_NEAR(largest(R"({ "system": "video", "video": { "videos": "3M", "creators": 2,
    "creator_exponent": 1, "partition_by": "creator" } })"),
              2e9, 1e3);
  // Half of a day's records, at 1,000 per second.
  for (const auto& [system, insert] :
       {std::pair{"analytics", "event"}, {"orders", "place"}, {"feed", "post"}}) {
    const std::string config = fmt::format(R"({{ "system": "{0}", "{0}": {{ "retention": "1d" }},
      "workload": {{ "rates": {{ "{1}": 1000 }}, "largest": {{ "count": 1, "share": 0.5 }} }} }})",
                                           system, insert);
    EXPECT_NEAR(largest(config.c_str()), 43.2e9, 1e6) << system;
  }
}

TEST(KeyThroughputLimit, CountsTheHottestKeysReadsAndWrites) {
  const std::vector<LimitUse> usage = limit_usage_of(R"({ "product": "dynamodb",
    "workload": { "arrivals": { "rate": "20k/s" }, "mix": { "get": 3, "put": 1 },
                  "keys": { "count": 4, "distribution": "uniform" } } })",
                                                     {});
  ASSERT_EQ(usage.size(), 2u);
  EXPECT_DOUBLE_EQ(usage[0].value, 3750);
  EXPECT_FALSE(usage[0].disqualifies());
  EXPECT_DOUBLE_EQ(usage[1].value, 1250);
  EXPECT_TRUE(usage[1].disqualifies());
}

TEST(KeyRateLimit, AdmitsOneSecondsBurstAndThenTheRateAmongManyColdKeys) {
  KeyRateLimiter limiter{Rate{100}};
  int admitted = 0;
  for (std::uint64_t i = 0; i < 200'000; ++i) {
    const Time now = kStart + Duration{static_cast<std::int64_t>(i) * 15'000};
    admitted += limiter.try_admit(0, now) ? 1 : 0;
    ASSERT_TRUE(limiter.try_admit(mix64(i, 1), now));
  }
  EXPECT_EQ(admitted, 100 + 3 * 100);
}

TEST(KeyRateLimit, ThrottlesOnlyTheQueryOfTheHotKey) {
  const Metrics m{R"({ "system": "table", "duration": "3s", "warmup": "1s",
    "table": { "columns": { "id": "unique" },
               "queries": { "spam": { "where": ["id"], "recent": 1 }, "normal": { "where": ["id"] } } },
    "store": { "limits": { "key_rate_limit": "200/s" } }, "clients": { "retries": 0 },
    "workload": { "arrivals": { "rate": "4k/s" } } })",
                  {}};
  EXPECT_EQ(m["/ops/normal/failed/total"], 0);
  EXPECT_NEAR(m["/ops/spam/completed"], 2 * 200, 6);
}

}  // namespace
}  // namespace shardsim::products_test
