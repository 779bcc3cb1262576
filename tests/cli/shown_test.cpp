// Goal: the table columns selected by `show` give the fraction of runs in which a condition holds
// and the worst run, under readable titles.
#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <fstream>
#include <sstream>
#include <string>
#include <vector>

#include "sim/config/readable.h"
#include "sim/records/whole_file.h"
#include "sim/tools/output/data_table.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/statistics.h"
#include "tests/cli/bad_config.h"

namespace shardsim {
namespace {

// If an event occurs in none of n runs, the Clopper-Pearson upper bound is 1 - (alpha / 2)^(1 / n).
TEST(Shown, FractionOfRunsHasClopperPearsonInterval) {
  const Estimate none = mean_of({.values = std::vector<double>(20, 0), .share = true}, 0.05);
  EXPECT_EQ(none.low, 0);
  EXPECT_NEAR(none.high, 1 - std::pow(0.025, 1 / 20.0), 1e-9);
  const Estimate all = mean_of({.values = std::vector<double>(20, 1), .share = true}, 0.05);
  EXPECT_NEAR(all.low, std::pow(0.025, 1 / 20.0), 1e-9);
  EXPECT_EQ(all.high, 1);
}

TEST(Shown, CsvHasPlainNumbersAndIntervalsInColumnsOfTheirOwn) {
  const DataTable table{
      .columns = {{"design"}, {"rate", Align::right, "rate_per_s"}, {"p99"}},
      .rows = {{"=a", NumberCell{kMaxThroughput, {37'400, 12'500}, "b"}, NumberCell{kP99, {1.5}}},
               {"b", NumberCell{.value = {-2}, .text = "less"}, NumberCell{kP99, {}}}}};
  EXPECT_EQ(csv_table(table),
            "design,rate_per_s,p99,rate_per_s_low,rate_per_s_high\n"
            "'=a,37400,1.5,24900,49900\n"
            "b,-2,,,\n");
}

TEST(Shown, BoundsHaveNoTrailingZeros) {
  EXPECT_EQ(readable_bound("/metrics/ops/get/latency_us/p99", 20'000), "20ms");
  EXPECT_EQ(readable_bound("/metrics/ops/get/latency_us/p99", 1'250), "1.25ms");
}

std::vector<std::vector<std::string>> rows_of(const std::string& csv) {
  std::vector<std::vector<std::string>> rows;
  std::istringstream lines{csv};
  for (std::string line; std::getline(lines, line);) {
    std::istringstream cells{line};
    for (rows.emplace_back(); std::getline(cells, line, ',');) rows.back().push_back(line);
  }
  return rows;
}

// Two of six nodes are down, so whether a quorum is lost depends on each seed's replica placement.
TEST(Shown, SweepTableShowsFractionOfRunsMeetingAConditionAndWorstValue) {
  const InFreshFolder folder{"shown"};
  std::ofstream{"c.json"} << R"({ "name": "c", "duration": "200ms", "cluster": { "nodes": 6 },
      "store": { "placement": { "strategy": "ring", "virtual_nodes": 1 } },
      "workload": { "arrivals": { "rate": "2k/s" }, "keys": { "count": 1000 } },
      "events": [ { "at": "0s", "crash": [0, 1] } ], "replications": 12,
      "sweep": { "list": [ { "/cluster/node/servers": 1 }, { "/cluster/node/servers": 2 } ],
                 "names": ["one server", "two servers"] },
      "show": ["failed.unavailable > 100", "worst ops.get.p50"] })";
  const Spoken s = say({"run", "c.json", "--format", "csv"});
  ASSERT_EQ(s.status, 0) << s.err;
  const auto table = rows_of(s.out);
  ASSERT_EQ(table.size(), 3U) << s.out;
  const auto shown = [&](const char* name) {
    const auto at = std::ranges::find(table[0], name) - table[0].begin();
    return std::stod(table[1].at(static_cast<std::size_t>(at)));
  };
  EXPECT_EQ(table[1][0], "one server");

  const auto index = rows_of(read_entire_file("results/c/index.csv"));
  const auto column = [&](const char* name) {
    return static_cast<std::size_t>(std::ranges::find(index[0], name) - index[0].begin());
  };
  const std::size_t unavailable = column("requests.failed.unavailable");
  const std::size_t median = column("ops.get.latency_us.p50");
  ASSERT_LT(std::max(unavailable, median), index[0].size())
      << read_entire_file("results/c/index.csv");
  double held = 0;
  double worst = 0;
  for (std::size_t run = 1; run <= 12; ++run) {
    held += std::stod(index[run][unavailable]) > 100 ? 1 : 0;
    const std::string& latency = index[run][median];
    worst = std::max(worst, latency == "Infinity" ? INFINITY : std::stod(latency));
  }
  EXPECT_DOUBLE_EQ(shown("requests.failed.unavailable > 100"), held / 12) << s.out;
  EXPECT_EQ(shown("worst ops.get.latency_us.p50"), worst) << s.out;
  const std::string screen = say({"run", "c.json"}).out;
  EXPECT_TRUE(screen.contains("one server") && screen.contains(readable_percent(held / 12) + " ("))
      << screen;
}

TEST(Shown, ExpectationOutputStatesUnitAssumedForAUnitlessThreshold) {
  const InFreshFolder folder{"unit"};
  std::ofstream{"c.json"} << R"({ "duration": "200ms", "cluster": { "nodes": 3 },
      "expect": [ "ops.get.p99 < 20" ] })";
  const std::string answer = say({"run", "c.json", "-q"}).out;
  std::string line = answer;
  std::ranges::replace(line, '\n', ' ');
  EXPECT_NE(line.find("20 was taken as 20 µs"), std::string::npos) << answer;
}

class WrongShow : public testing::TestWithParam<BadConfig> {};
TEST_P(WrongShow, InvalidShowSettingGivesExactErrorMessage) { expect_answered_in_full(GetParam()); }
INSTANTIATE_TEST_SUITE_P(
    Shown, WrongShow,
    testing::Values(
        BadConfig{
            "unknown metric in a condition",
            R"({"replications": 2, "show": ["failed.unavailble > 0"]})",
            {"c.json:1: /show/0: there is no metric /metrics/requests/failed/unavailble; see "
             "shardsim list metrics; did you mean \"/metrics/requests/failed/unavailable\"?"}},
        BadConfig{"more names than points",
                  R"({"sweep": {"grid": {"/cluster/nodes": [5, 6]}, "names": ["a", "b", "c"]}})",
                  {"c.json:1: /sweep/names: has 3 names for 2 points; each needs one"}},
        BadConfig{"setting of the system beside its section",
                  R"({"system": "orders", "partition_by": "customer"})",
                  {"c.json:1: /partition_by: there is no such setting; did you mean "
                   "\"/orders/partition_by\"?"}}),
    name_of_config);

}  // namespace
}  // namespace shardsim
