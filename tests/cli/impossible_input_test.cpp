// Goal: input that no real cluster can have is refused, and results that were stored with it still
// run. Method: the exit status of commands. Nothing is random.
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "sim/records/whole_file.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

class ImpossibleInput : public testing::Test {
 protected:
  ImpossibleInput() {
    write_atomically("c.json", R"({"duration": "100ms", "workload": {"arrivals": {"rate": 100}}})");
  }

  static Spoken run_with(const std::vector<std::string>& settings, const char* config = "c.json") {
    std::vector<std::string> arguments{"run", config, "-q"};
    for (const std::string& setting : settings)
      arguments.insert(arguments.end(), {"--set", setting});
    return say(arguments);
  }
  static void expect_refused(const std::vector<std::string>& settings, const char* setting) {
    const Spoken said = run_with(settings);
    EXPECT_EQ(said.status, 2) << said.out;
    EXPECT_NE(said.err.find(setting), std::string::npos) << said.err;
  }

  InFreshFolder folder_{testing::UnitTest::GetInstance()->current_test_info()->name()};
};

TEST_F(ImpossibleInput, MoreReplicasThanNodesAreRefusedInEverySystem) {
  for (const std::string system :
       {"kv_store", "time_series", "feed", "video", "analytics", "orders"})
    expect_refused({"system=" + system, "nodes=2", "replicas=3"}, "/store/replication/replicas");
  EXPECT_EQ(run_with({"nodes=2", "replicas=2"}).status, 0);
}

TEST_F(ImpossibleInput, NodesOfAnUnshardedProductAreRefusedUnlessTheyWereStatedForAnother) {
  expect_refused({"product=postgresql", "nodes=12"}, "/cluster/nodes");
  write_atomically("twelve.json", R"({"extends": "c.json", "cluster": {"nodes": 12}})");
  EXPECT_EQ(run_with({"product=postgresql"}, "twelve.json").status, 0);
  EXPECT_EQ(
      say({"check", "c.json", "--set", "nodes=12", "--over", "product=postgresql,citus"}).status,
      0);
}

TEST_F(ImpossibleInput, ValuesAboveTheRecordSizeOfTheProductAreRefused) {
  EXPECT_EQ(run_with({"product=dynamodb", "value_size=400KiB"}).status, 0);
  expect_refused({"product=dynamodb", "value_size=401KiB"}, "/workload/value_size");
  expect_refused({"product=mongodb", R"(value_size={"uniform": ["10MiB", "30MiB"]})"},
                 "/workload/value_size");
}

TEST_F(ImpossibleInput, IntervalOfDevicesNeedsTheirNumberOrARate) {
  write_atomically("c.json", R"({"system": "time_series", "duration": "100ms",
                                 "time_series": {"interval": "10s"}})");
  expect_refused({"keys=10k"}, "devices=");
  EXPECT_EQ(run_with({"devices=10k"}).status, 0);
  EXPECT_EQ(run_with({"keys=10k", "rate=500"}).status, 0);
}

// Earlier releases stored such results.
TEST_F(ImpossibleInput, StoredResultWithItStillRunsButTakesNoNewOne) {
  ASSERT_EQ(run_with({"nodes=3"}).status, 0);
  auto stored = nlohmann::ordered_json::parse(read_entire_file("results/c.json"));
  stored["config"]["cluster"]["nodes"] = 2;
  stored.erase("given");
  write_atomically("old.json", stored.dump(2));
  const Spoken rerun = run_with({"seed=2"}, "old.json");
  EXPECT_EQ(rerun.status, 0) << rerun.err;
  EXPECT_NE(rerun.err.find("warning: "), std::string::npos);
  EXPECT_EQ(run_with({"replicas=4"}, "old.json").status, 2);
}

}  // namespace
}  // namespace shardsim
