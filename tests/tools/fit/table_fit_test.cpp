// Goal: `fit` turns any log into a table config in the log's own words. Method: logs are drawn from
// known distributions with a fixed seed, so the tests are deterministic; tolerances are stated in
// standard errors.
#include <fmt/format.h>
#include <gtest/gtest.h>
#include <xxhash.h>

#include <algorithm>
#include <cmath>
#include <random>
#include <string>
#include <vector>

#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "tests/tools/fit/fit_support.h"
#include "workloads/profiling/table_profiler.h"

namespace shardsim::fit_support {
namespace {

using Json = nlohmann::json;
constexpr unsigned kSeed = 51;

/// A ride service. The city of driver d is d % 8, and driver 0 has 30% of the rows that name one.
std::string ride_log(int rows = 4000) {
  std::mt19937_64 random{kSeed};
  return table_text("requested_at,action,ride_id,rider,driver,city,fare,currency", rows,
                    [&](int i) {
                      const auto driver = random() % 10 < 3 ? 0 : 1 + random() % 79;
                      const auto rider = random() % 300;
                      const double time = 1.7e9 + i * 0.01;
                      if (i % 4 == 0) {
                        return fmt::format("{:.2f},book,{},r{},driver{},city{},{}.25,EUR", time,
                                           1000 + i, rider, driver, driver % 8, rider);
                      }
                      if (i % 4 == 1)
                        return fmt::format("{:.2f},cancelRide,{},,NULL,,,", time, 999 + i);
                      return fmt::format("{:.2f},{},,r{},,,,", time,
                                         i % 4 == 2 ? "Past Rides" : "past rides", rider);
                    });
}

TEST(TableFit, WritesTheLogsColumnsQueriesAndShares) {
  const InFreshFolder folder{"table_fit"};
  const std::string screen = fit_text(ride_log());
  ASSERT_TRUE(shows(screen, {"system table", "fare not used",
                             "fare (a measure), currency (constant)", "within city", "only grows",
                             "book is an insert", "Past Rides is a read, returns 20 rows"}));
  const Json config = fitted_json();
  EXPECT_EQ(config["workload"]["mix"],
            Json::parse(R"({"book": 0.25, "cancelRide": 0.25, "Past Rides": 0.5})"));
  EXPECT_EQ(config["table"]["queries"], Json::parse(R"({"book": {"insert": true},
      "cancelRide": {"update": true, "where": ["ride_id"]}, "Past Rides": {"where": ["rider"], "rows": 20}})"));
  const Json& columns = config["table"]["columns"];
  EXPECT_EQ(columns.size(), 5u);
  EXPECT_EQ(columns["requested_at"], "time");
  EXPECT_EQ(columns["ride_id"], "growing");
  EXPECT_EQ(columns["driver"]["distinct"], 80);
  EXPECT_EQ(columns["driver"]["within"], "city");
  EXPECT_FALSE(columns["rider"].contains("within"));
  // Three standard errors of 1,000 rows.
  EXPECT_NEAR(columns["driver"]["distribution"]["measured"]["hottest"][0]["share"], 0.3, 0.044)
      << "seed " << kSeed;
  EXPECT_EQ(config["sweep"]["grid"]["/table/shard_key"],
            Json::parse(R"([["rider"], ["ride_id"], ["driver"], ["city"]])"));
  EXPECT_TRUE(shows(read_entire_file("fitted.json"), {"// assumed: is a read, returns 20 rows"}));
}

// The summary names the leading key first, whether or not two seeds settle the ranking.
TEST(TableFit, RunOfFittedConfigRanksFirstTheShardKeyThatMostQueriesFilterOn) {
  const InFreshFolder folder{"table_fit_run"};
  fit_text(ride_log());
  EXPECT_TRUE(shows(screen_of({"run", "fitted.json", "--set", "replications=2", "--set",
                               "duration=400ms", "--set", "warmup=100ms"}),
                    {"Past Rides", ": rider ("}));
}

TEST(TableFit, ValuesAreAnonymizedUnlessNamesAreAskedFor) {
  const InFreshFolder folder{"table_fit_names"};
  for (const std::vector<std::string>& options :
       {std::vector<std::string>{}, {"--replay"}, {"--names"}}) {
    fit_text(ride_log(), options);
    EXPECT_EQ(read_entire_file("fitted.json").contains("driver0"),
              options == std::vector<std::string>{"--names"});
  }
}

TEST(TableFit, ReplayRoutesRequestsByLoggedColumnValuesInsteadOfRandomDraws) {
  const InFreshFolder folder{"table_fit_replay"};
  // The rows are newest first, and all reads are about one of the 40 accounts.
  const std::string log = table_text("time,op,account,branch", 1000, [](int i) {
    return i % 10 == 0 ? fmt::format("{},insert,a{},b{}", 1000 - i, i / 10 % 40, i / 10 % 7)
                       : fmt::format("{},select,a3,", 1000 - i);
  });
  ASSERT_TRUE(shows(fit_text(log, {"--replay", "--whole", "1s", "--system", "table"}), {"Wrote"}));
  Json config = fitted_json();
  EXPECT_EQ(config["table"]["columns"]["account"]["distribution"]["measured"]["hottest"][0]["hash"],
            fmt::format("{:016x}", XXH64("a3", 2, 0)));
  // Drawn values would be spread evenly, so only the rows can make a node hot.
  config["table"]["columns"]["account"] = {{"distinct", 40}};
  config["store"]["replication"] = {{"replicas", 1}};
  config["duration"] = "1100ms";
  config.erase("sweep");
  const Json metrics = Json::parse(
      run_scenario(config_from_text(config.dump(), "c.json", {}, built_in()).scenario(0)).metrics);
  EXPECT_EQ(metrics["ops"]["select"]["completed"], 900);
  EXPECT_EQ(metrics["ops"]["insert"]["completed"], 100);
  EXPECT_GT(metrics["hotspot"]["node"]["max_over_mean"], 4) << "of 6 nodes";
}

TEST(TableFit, FittedConfigSweepsAtMostEightShardKeysIncludingCompositeKeys) {
  const InFreshFolder folder{"table_fit_keys"};
  std::mt19937_64 random{kSeed};
  fit_text(table_text("time,tenant,a,b,c,d,e,f,g,h,i", 600, [&](int i) {
    std::string row = fmt::format("{},t{}", i, i % 2 == 0 ? 0 : i % 31);
    for (unsigned c = 0; c < 9; ++c) row += fmt::format(",v{}", random() % (50 + c));
    return row;
  }));
  const Json keys = fitted_json()["sweep"]["grid"]["/table/shard_key"];
  ASSERT_EQ(keys.size(), 8u);
  EXPECT_EQ(keys[7].size(), 2u);
  EXPECT_EQ(keys[7][0], "tenant");
  EXPECT_TRUE(shows(read_entire_file("fitted.json"), {"// assumed: no reads"}));
}

TEST(TableFit, ALargeTenantGetsASweepOfWaysToIsolateIt) {
  const InFreshFolder folder{"table_fit_tenants"};
  const std::string list = table_text("tenant,requests", 71, [](int i) {
    return fmt::format("t{},{}", i, i == 0 ? 30'000'000 : 1'000'000);
  });
  EXPECT_TRUE(shows(fit_text(list + "Total,100000000\n", {"--nodes", "10"}),
                    {"100,000,000 requests", "30.0%", "1 row, a total"}));
  const Json sweep = fitted_json()["sweep"]["list"];
  EXPECT_EQ(sweep[1]["/table/split"]["values"], 1);
  EXPECT_EQ(sweep[2]["/table/pin"]["nodes"], 9) << "3 of 10 shards";
  EXPECT_EQ(say({"check", "fitted.json"}).status, 0);
  EXPECT_TRUE(shows(fit_text(list, {"--system", "kv_store"}), {"no placement balances the load"}));
  EXPECT_TRUE(shows(fit_text(list, {"--system", "orders"}), {"orders.order_ids"}));
}

TEST(TableFit, RejectsALogInWhichNoColumnCouldBeAShardKey) {
  const InFreshFolder folder{"table_fit_none"};
  EXPECT_TRUE(
      shows(fit_text(table_text("time,fare,currency", 50,
                                [](int i) { return fmt::format("{},{}.5,EUR", i, i); })),
            {"no column could be a shard key", "\"fare\" (a measure)", "\"currency\" (constant)"}));
}

// The file is three times as large as the sample. Tolerances are four standard errors.
TEST(TableProfiler, EstimatesFromSketchesAgreeWithTheTruth) {
  constexpr int kRows = 400'000;
  workloads::TableProfiler profiler{4};
  std::mt19937_64 random{kSeed};
  std::vector<bool> seen(100'000);
  for (int i = 0; i < kRows; ++i) {
    const auto user = random() % 5 == 0 ? 0 : random() % seen.size();
    seen[user] = true;
    const std::vector<std::string> cells{std::to_string(i), std::to_string(user),
                                         std::to_string(user % 50),
                                         i % 4 == 0 ? "" : std::to_string(random() % 50)};
    profiler.add(std::vector<std::string_view>{cells.begin(), cells.end()}, 1, 0, i);
  }
  profiler.sort_sampled_rows_by_time();
  SCOPED_TRACE(fmt::format("seed {}", kSeed));
  EXPECT_NEAR(profiler.column_value_statistics(0).distinct / kRows, 1, 0.033);
  EXPECT_NEAR(profiler.column_value_statistics(1).distinct /
                  static_cast<double>(std::ranges::count(seen, true)),
              1, 0.033);
  EXPECT_NEAR(profiler.column_value_statistics(1).top.share, 0.2, 0.005);
  EXPECT_EQ(profiler.column_value_statistics(2).distinct, 50);
  EXPECT_EQ(profiler.column_value_statistics(3).empty_share, 0.25);
  EXPECT_TRUE(profiler.has_unique_values(0, 0) && profiler.increases_over_time(0, 0));
  EXPECT_FALSE(profiler.has_unique_values(1, 0) || profiler.increases_over_time(1, 0));
  EXPECT_TRUE(profiler.has_functional_dependency(1, 2));
  EXPECT_FALSE(profiler.has_functional_dependency(1, 3));
}

}  // namespace
}  // namespace shardsim::fit_support
