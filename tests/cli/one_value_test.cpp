// Goal: the terminal, the summary files, `compare` and reports agree on the imbalance, and the
// setup line has the events and faults. Method: short runs, also of replica sets whose secondaries
// are idle.
#include <gtest/gtest.h>

#include <fstream>
#include <nlohmann/json.hpp>

#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/metric_values.h"
#include "tests/cli/built_in.h"
#include "tests/tools/fit/fit_support.h"

namespace shardsim {
namespace {

TEST(DisplayedImbalance, OfReplicaSetsIsInSummaryFilesComparisonsAndReports) {
  using fit_support::screen_of;
  using fit_support::shows;
  const InFreshFolder folder{"displayed_imbalance"};
  std::ofstream{"c.json"} << R"({"product": "mongodb", "cluster": {"shards": 2},
      "duration": "200ms", "replications": 1, "show": ["hotspot.node.max_over_mean"],
      "workload": {"arrivals": {"rate": "2k/s"}, "mix": {"get": 1},
                   "keys": {"count": 1000, "distribution": "uniform"}},
      "events": [{"at": "100ms", "slow": [1], "factor": 2}],
      "sweep": {"grid": {"/store/placement/strategy": ["modulo", "jump"]}}})";
  const std::string screen = screen_of({"run", "c.json", "-o", "sweep"});
  const auto summary = nlohmann::json::parse(read_entire_file("sweep/summary.json"));
  const auto& run = summary["points"][0];
  const double imbalance = run["metrics"].at(kImbalance);
  EXPECT_LT(imbalance, 1.3);
  EXPECT_GT(run["metrics"].at(kImbalanceOfAllNodes), 2.5);
  EXPECT_EQ(summary["compared"][0]["metrics"].at(kImbalance)["value"], imbalance);
  const std::string shown = format_table_value(kImbalance, imbalance);
  EXPECT_TRUE(shows(screen, {shown}));
  const std::string column = "hotspot.serving_nodes.max_over_mean";
  const std::string cell = fmt::format(",{}", imbalance);
  EXPECT_TRUE(shows(read_entire_file("sweep/index.csv"), {column, cell}));
  EXPECT_TRUE(shows(read_entire_file("sweep/points.csv"), {column + ".mean", cell}));

  const std::string first = "sweep/" + run["file"].get<std::string>();
  const std::string second = "sweep/" + summary["points"][1]["file"].get<std::string>();
  EXPECT_TRUE(shows(screen_of({"compare", first, second}),
                    {"imbalance " + shown, "max/mean with idle nodes"}));
  ASSERT_EQ(say({"report", "sweep", "--data", "data.json"}).status, 0);
  const auto report = nlohmann::json::parse(read_entire_file("data.json"));
  const auto& chart = report["sections"][0]["points"][0]["nodes"];
  EXPECT_EQ(chart["serving"]["imbalance"], imbalance);
  EXPECT_EQ(chart["serving"]["count"], 2);
}

std::string setup_line_with(const std::string& settings) {
  const InFreshFolder folder{"setup_events"};
  std::ofstream{"c.json"} << R"({"duration": "50ms", "replications": 1, "cluster": {"nodes": 6},
      "workload": {"keys": {"count": 100}, "arrivals": {"rate": "1k/s"}}, )"
                          << settings << "}";
  const std::string screen = fit_support::screen_of({"run", "c.json"});
  const std::size_t begin = screen.find("for 50ms");
  return begin == screen.npos ? screen : screen.substr(begin, screen.find(" Assumed:") - begin);
}

TEST(SetupLine, ListsEventsAndFaults) {
  EXPECT_EQ(setup_line_with(R"("events": [])"), "for 50ms");
  EXPECT_EQ(setup_line_with(R"("events": [
      {"at": "10ms", "crash": [1, 2], "disk": "lost", "for": "5ms"}, {"at": "20ms", "add_nodes": 2},
      {"at": "30ms", "outage": ["region0/zone1"]}],
      "faults": [{"of": "rack", "what": "pause", "mtbf": "1h", "mttr": "2s"}])"),
            "for 50ms; crash of nodes 1+2 with disk loss at 10ms for 5ms, join of 2 nodes at 20ms, "
            "outage of region0/zone1 at 30ms, random rack pauses (MTBF 1h, MTTR 2s)");
}

TEST(SetupLine, CountsTheEventsOfALongList) {
  EXPECT_EQ(
      setup_line_with(R"("events": [
      {"at": "1ms", "pause": [0]}, {"at": "2ms", "slow": [1], "factor": 3},
      {"at": "3ms", "partition": {"from": [2]}}, {"at": "4ms", "loss": 0.01},
      {"at": "5ms", "restore": [0]}, {"at": "6ms", "cut_off": [3]}])"),
      "for 50ms; pause of node 0 at 1ms, 3x slowdown of node 1 at 2ms, network partition of 2 "
      "from the rest at 3ms, 1% message loss at 4ms, 2 more events");
}

TEST(SetupLine, DoesNotPassOffOnePointsEventAsThatOfAll) {
  EXPECT_EQ(setup_line_with(R"("events": [{"at": "10ms", "remove": [5]}, {"at": "20ms",
      "add_nodes": 1}], "sweep": {"grid": {"/events/1/add_nodes": [1, 2]}})"),
            "for 50ms; removal of node 5 at 10ms, swept events");
}

}  // namespace
}  // namespace shardsim
