// Goal: a removed setting, value, metric or option is refused with the name of its successor.
#include <gtest/gtest.h>

#include <fstream>
#include <string>
#include <vector>

#include "sim/records/whole_file.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

void expect_successor(const std::vector<std::string>& command, const std::string& successor) {
  const Spoken s = say(command);
  EXPECT_EQ(s.status, 2) << testing::PrintToString(command);
  EXPECT_NE(s.err.find("it is now \"" + successor + "\""), std::string::npos)
      << testing::PrintToString(command) << s.err;
}

TEST(RemovedNames, InAConfigNameTheirSuccessor) {
  const InFreshFolder folder{"removed_in_config"};
  const auto expect = [](const char* config, const std::string& successor) {
    SCOPED_TRACE(config);
    std::ofstream{"c.json"} << config;
    expect_successor({"check", "c.json"}, successor);
  };
  expect(R"({"system": "orders", "orders": {"by_time": "later"}})", "async");
  expect(R"({"system": "video", "sweep": {"grid": {"/video/by_tag": ["local", "later"]}}})",
         "async");
  expect(R"({"system": "table", "table": {"indexes": [{"kind": "later"}]}})", "async");
  expect(R"({"system": "video", "video": {"catalogue": {"file": "v.csv"}}})", "/video/catalog");
  expect(R"({"cluster": {"autoscaling": {"target_utilisation": 0.4}}})",
         "/cluster/autoscaling/target_utilization");
  expect(R"({"show": ["rebalance.least_fraction"]})", "/metrics/rebalance/least_over_all");
  expect(R"({"expect": ["rebalance.keys_moved_fraction < 0.5"]})",
         "/metrics/rebalance/keys_moved_over_all");
  expect(R"({"slo": ["ops.get.latency_us.with_failures.p99 < 5ms"]})",
         "/metrics/ops/get/latency_us/p99");
}

TEST(RemovedNames, OnTheCommandLineNameTheirSuccessor) {
  const InFreshFolder folder{"removed_on_command_line"};
  write_atomically("c.json", R"({"duration": "200ms", "warmup": "50ms"})");
  const std::string target = "/cluster/autoscaling/target_utilization";
  expect_successor({"capacity", "c.json", "--objective", "p99 < 5ms"}, "--slo");
  expect_successor({"check", "video", "--set", "catalogue.file=v.csv"}, "/video/catalog");
  expect_successor({"run", "c.json", "--set", "cluster.autoscaling.target_utilisation=0.4"},
                   target);
  expect_successor({"run", "c.json", "--over", "cluster.autoscaling.target_utilisation=0.4,0.5"},
                   target);
  expect_successor({"explain", "cluster.autoscaling.target_utilisation"}, target);
  const std::string metric = "rebalance.keys_moved_fraction";
  const std::string successor = "/metrics/rebalance/keys_moved_over_all";
  expect_successor({"explain", metric}, successor);
  expect_successor({"run", "c.json", "--over", "nodes=3,4", "--rank-by", metric}, successor);
  ASSERT_EQ(say({"run", "c.json", "--over", "nodes=3,4", "--seeds", "1", "--out", "r"}).status, 0);
  expect_successor({"report", "r", "--metric", metric, "--data", "data.json"}, successor);
  expect_successor({"compare", "r", "r", "--fail-if", metric + " > +5%"}, successor);
}

}  // namespace
}  // namespace shardsim
