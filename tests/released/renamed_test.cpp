// Goal: users may write the old name of a setting or a metric wherever they write the current one.
// Method: aliases that this test adds, and the metrics that were renamed before the release.
#include "sim/config/renamed.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "sim/engine/error.h"
#include "sim/metrics/metric_path.h"
#include "sim/metrics/renamed_metrics.h"
#include "sim/records/whole_file.h"
#include "sim/tools/config/config_file.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

/// Adds two aliases: /ring_size for /cluster/nodes, and /store/copying for /store/replication.
class RenamedSettings : public testing::Test {
 protected:
  RenamedSettings() : before_(renamed_settings()) {
    renamed_settings().push_back({"/ring_size", "/cluster/nodes"});
    renamed_settings().push_back({"/store/copying", "/store/replication"});
  }
  ~RenamedSettings() override { renamed_settings() = before_; }
  static ConfigFile config(const std::string& text, std::vector<std::string> set = {}) {
    return config_from_text(text, "c.json", {.set = std::move(set), .seed = {}}, built_in());
  }

 private:
  std::vector<Renamed> before_;
};

TEST_F(RenamedSettings, OldNamesAreReadInAConfig) {
  const ConfigFile c = config(R"({"ring_size": 7, "store": {"copying": {"replicas": 2}}})");
  EXPECT_EQ(c.scenario(0).cluster.nodes, 7U);
  EXPECT_EQ(setting_text(c.points[0], "/store/replication/replicas"), "2");
}

TEST_F(RenamedSettings, OldNamesWorkInCommandLineOverrides) {
  const ConfigFile c = config(R"({"ring_size": 7})", {"ring_size=9", "store.copying.replicas=2"});
  EXPECT_EQ(c.scenario(0).cluster.nodes, 9U);
  EXPECT_EQ(setting_text(c.points[0], "/store/replication/replicas"), "2");
}

TEST_F(RenamedSettings, OldNamesWorkInSweeps) {
  const ConfigFile c = config(R"({"sweep": {"grid": {
      "ring_size": [5, 6], "/store": [{"copying": {"replicas": 2}}]}}})");
  ASSERT_EQ(c.points.size(), 2U);
  EXPECT_EQ(c.scenario(1).cluster.nodes, 6U);
  EXPECT_EQ(c.swept_settings().front(), "/cluster/nodes");
  EXPECT_EQ(setting_text(c.points[0], "/store/replication/replicas"), "2");
}

TEST_F(RenamedSettings, SettingBothOldAndCurrentNameIsAnError) {
  try {
    config("{\n\"ring_size\": 7, \"cluster\": {\"nodes\": 8}}");
    FAIL() << "accepted";
  } catch (const UsageError& e) {
    EXPECT_EQ(e.what(), std::string{"c.json:2: /ring_size: is an alias of /cluster/nodes, which is "
                                    "also set; keep only one"});
  }
}

TEST_F(RenamedSettings, ExplainCommandAcceptsOldNames) {
  const Spoken s = say({"explain", "ring_size"});
  EXPECT_EQ(s.status, 0) << s.err;
  EXPECT_TRUE(s.out.starts_with("ring_size is an alias of cluster.nodes.\n\n/cluster/nodes"))
      << s.out;
}

TEST(RenamedMetrics, OldNamesResolveToTheirCurrentNames) {
  const std::vector<std::pair<std::string, std::string>> names{
      {"rebalance.keys_moved_fraction", "/metrics/rebalance/keys_moved_over_all"},
      {"/metrics/rebalance/least_fraction", "/metrics/rebalance/least_over_all"},
      {"requests.latency_us.with_failures.p99", "/metrics/requests/latency_us/p99"},
      {"/metrics/ops/get/latency_us/with_failures/p999", "/metrics/ops/get/latency_us/p999"},
      {"rebalance.operations.0.moves.1.fraction",
       "/metrics/rebalance/operations/0/largest_flows/1/fraction"},
      {"rebalance.operations.0.keys_moved_fraction",
       "/metrics/rebalance/operations/0/keys_moved_fraction"},
      {"ops.get.p99", "/metrics/ops/get/latency_us/p99"},
  };
  for (const auto& [written, meant] : names) EXPECT_EQ(metric_pointer(written), meant);
}

TEST(RenamedMetrics, OldNamesAreAcceptedWhereverAMetricIsNamed) {
  const InFreshFolder folder{"renamed_metrics"};
  write_atomically("c.json", R"({
    "duration": "2s", "cluster": {"nodes": 5}, "events": [{"at": "1s", "add_nodes": 1}],
    "workload": {"arrivals": {"rate": "1k/s"}, "keys": {"count": 1000}},
    "sweep": {"grid": {"/store/placement/strategy": ["ring", "modulo"]}},
    "expect": ["rebalance.keys_moved_fraction > 0"],
    "show": ["rebalance.least_fraction", "ops.get.latency_us.with_failures.p99"],
    "objective": ["ops.get.latency_us.with_failures.p99 < 50ms"],
    "answer": "Of all keys {rebalance.keys_moved_fraction with ring} move."})");
  const Spoken run = say({"run", "c.json", "--set", "replications=2", "--out", "a"});
  EXPECT_EQ(run.status, 0) << run.err;
  EXPECT_EQ(run.err, "");
  const std::string index = read_whole("a/index.csv");
  EXPECT_NE(index.find("rebalance.least_over_all.mean"), std::string::npos) << index;
  const Spoken compare = say({"compare", "a", "a", "--fail-if", "rebalance.least_fraction > +5%"});
  EXPECT_EQ(compare.status, 0) << compare.err;
  const Spoken objective = say({"check", "c.json"});
  EXPECT_EQ(objective.status, 0) << objective.err;
  const Spoken breakeven = say({"breakeven", "c.json", "--over", "cluster.nodes=5..6", "--seeds",
                                "2", "--metric", "rebalance.keys_moved_fraction", "--quiet"});
  EXPECT_EQ(breakeven.status, 0) << breakeven.err;
}

TEST(RenamedMetrics, ExplainCommandAcceptsOldNames) {
  const std::string text = say({"explain", "rebalance.keys_moved_fraction"}).out;
  EXPECT_TRUE(text.starts_with(
      "rebalance.keys_moved_fraction is an alias of rebalance.keys_moved_over_all.\n\n"
      "rebalance.keys_moved_over_all (metric"))
      << text;
  const Spoken step = say({"explain", "with_failures"});
  EXPECT_EQ(step.status, 0) << step.err;
  EXPECT_TRUE(step.out.starts_with("with_failures is an alias of requests.latency_us.\n"))
      << step.out;
}

TEST(RenamedMetrics, OldLatencyMetricsThatExcludeFailuresMapToCompletedRequestLatency) {
  const Numbers now =
      with_current_metric_names({{"/metrics/ops/get/latency_us/p99", 1},
                                 {"/metrics/ops/get/latency_us/with_failures/p99", 2},
                                 {"/metrics/rebalance/least_fraction", 3}});
  EXPECT_EQ(now, (Numbers{{"/metrics/ops/get/latency_us/completed/p99", 1},
                          {"/metrics/ops/get/latency_us/p99", 2},
                          {"/metrics/rebalance/least_over_all", 3}}));
  const Numbers present{{"/metrics/ops/get/latency_us/p99", 1}};
  EXPECT_EQ(with_current_metric_names(present), present);
}

}  // namespace
}  // namespace shardsim
