// Goal: the output has the number that the user asked for, once, and no warning or bottleneck that
// cannot change the answer. Method: small commands under seed 1; deterministic, so nothing fails by
// chance.

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <nlohmann/json.hpp>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "sim/records/whole_file.h"
#include "sim/scenario/run_estimate.h"
#include "sim/scenario/scenario.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/config/warnings.h"
#include "sim/tools/output/few_samples.h"
#include "sim/tools/results/metric_values.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

class AskedNumber : public testing::Test {
 protected:
  AskedNumber() {
    // 1,900 gets and 100 puts.
    std::ofstream{"c.json"} << R"({"duration": "1s", "cluster": {"nodes": 3, "node": {"cores": 1}},
        "workload": {"arrivals": {"rate": "2k/s"}, "keys": {"count": 1024}}})";
  }

  /// What a command prints, with single spaces between the words.
  static std::string printed(std::vector<std::string> arguments) {
    const Spoken said = say(std::move(arguments));
    EXPECT_EQ(said.status, 0) << said.err;
    std::istringstream words{said.out + said.err};
    std::string text;
    for (std::string word; words >> word;) text += word + " ";
    return text;
  }
  static bool has(const std::string& text, const std::string& part) { return text.contains(part); }
  static bool lacks(const std::string& text, const std::string& part) { return !has(text, part); }

 private:
  InFreshFolder folder_{"asked_number"};
};

TEST_F(AskedNumber, MinimalConfigOfEverySystemHasNoWarning) {
  for (const char* system : {"kv_store", "time_series", "feed", "video", "analytics", "orders"}) {
    const ConfigFile config =
        config_from_text(fmt::format(R"({{"system": "{}"}})", system), "c.json", {}, built_in());
    std::vector<RunEstimate> estimates;
    EXPECT_EQ(warnings_json(config_warnings(config, estimates, PilotGoal::detect_saturation)), "[]")
        << system;
    EXPECT_TRUE(config.without_effect.empty()) << system;
  }
}

TEST_F(AskedNumber, PercentileNeedsTenRequestsAboveIt) {
  for (const auto& [name, needed] : {std::pair{"p50", 20}, {"p99", 1000}, {"p999", 10'000}}) {
    const std::string metric = std::string{"/metrics/ops/get/latency_us/"} + name;
    EXPECT_TRUE(has_few_samples(metric, needed - 1)) << name;
    EXPECT_FALSE(has_few_samples(metric, needed)) << name;
  }
  EXPECT_FALSE(has_few_samples("/metrics/ops/get/latency_us/max", 1));
}

TEST_F(AskedNumber, RarePercentileIsMarkedAndWarnedOfOnlyIfItDecides) {
  const std::string run = printed({"run", "c.json", "--set", R"(show=["ops.put.p99"])"});
  EXPECT_EQ(std::ranges::count(run, '~'), 4) << run;  // both p99.9, the p99 of put, and the legend
  EXPECT_PRED2(lacks, run, "warning: /duration");
  EXPECT_PRED2(has, printed({"run", "c.json", "--set", R"(objective=["ops.put.p99 < 1s"])"}),
               "warning: /duration: about 100 measured put requests");
}

TEST_F(AskedNumber, BottleneckIsNamedOnlyIfSomethingIsWrong) {
  EXPECT_PRED2(lacks, printed({"run", "c.json"}), "Bottleneck");
  for (const char* wrong : {"workload.arrivals.rate=10k", R"(objective=["p99 < 1ms"])"})
    EXPECT_PRED2(has, say({"run", "c.json", "--set", wrong}).out, "Bottleneck");
}

TEST_F(AskedNumber, RunShowsTheDiskPerNodeAndAnAssumedCompression) {
  // Each of the three replicas has 1,024 values of 1 KiB.
  EXPECT_PRED2(has, printed({"run", "c.json"}), "Disk per node mean 1.00 MiB, max 1.00 MiB ");
  std::vector<std::string> series{"run", "c.json", "--set", "system=time_series"};
  EXPECT_PRED2(has, printed(series), "10x compression");
  series.insert(series.end(), {"--set", "time_series.compression=4"});
  EXPECT_PRED2(lacks, printed(series), "x compression");
}

TEST_F(AskedNumber, VnodesAreComparedByKeyBalance) {
  const std::string said = printed({"partition", "--keys", "100k", "--strategies",
                                    "ring:virtual_nodes=10,ring:virtual_nodes=1000"});
  EXPECT_PRED2(has, said, "lower bound key imbalance");
  EXPECT_PRED2(has, said, "1000 vnodes has a key imbalance of 1.03x, and ring, 10 vnodes 1.40x.");
}

TEST_F(AskedNumber, SweepOfAStudyHasItsMainMetric) {
  std::ofstream{"bins.json"}
      << R"({"system": "lab", "lab": {"study": "balls_in_bins", "bins": 1, "choices": 1}})";
  // The only bin gets every ball.
  EXPECT_PRED2(has, printed({"sweep", "bins.json", "--over", "lab.balls=17,23", "-o", "s"}),
               "17 17 23 23 ");
  EXPECT_PRED2(has, read_entire_file("s/points.csv"), "\nballs 17,normal,17,1,,17,,,1,17\n");
}

TEST_F(AskedNumber, MainMetricOfEveryStudyIsDeclared) {
  register_metric_declarations([] { return metric_names(built_in()); });
  for (const StudyKind* study : built_in().studies)
    EXPECT_TRUE(declared_metric(fmt::format(fmt::runtime(study->main_metric), 0))) << study->name;
}

TEST_F(AskedNumber, SweepShowsTheDeliveryOfAWatchedPost) {
  EXPECT_PRED2(has,
               printed({"sweep", "c.json", "--set", "system=feed", "--set",
                        "workload.arrivals.rate=200", "--set", R"(feed.watch={"posts_at": "0s"})",
                        "--over", "cluster.nodes=3,4", "--rank-by", "p99"}),
               "p99 watched lag");
}

TEST_F(AskedNumber, MetricOfAReportDecidesItsVerdictAndTable) {
  const std::string sweep =
      printed({"sweep", "c.json", "--over", "store.replication.read_quorum=1,3", "--over",
               "workload.arrivals.rate=500,1k", "--rank-by", "imbalance", "-o", "s"});
  EXPECT_PRED2(lacks, sweep, "condition best");  // it would repeat the first table
  printed({"report", "s", "--metric", "p99", "--data", "d.json"});
  const auto decision =
      nlohmann::json::parse(read_entire_file("d.json"))["sections"][0]["decision"];
  EXPECT_PRED2(has, decision["verdicts"][0].get<std::string>(), "1\" has the lowest p99");
  EXPECT_PRED2(has, decision["conditions"]["rows"][0][3].get<std::string>(), "ms");
}

}  // namespace
}  // namespace shardsim
