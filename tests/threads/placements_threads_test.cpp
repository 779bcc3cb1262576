// Goal: the comparison of placement strategies counts keys in several threads, which share nothing
// and do not change the result.
#include <gtest/gtest.h>

#include <string>

#include "tests/oracles/lab/lab_run.h"

namespace shardsim {
namespace {

TEST(PlacementsThreads, WorkerThreadsStopWhenTheProgressCallbackThrows) {
  struct Stopped {};
  const ConfigFile file = config_from_text(
      R"({"system": "lab", "lab": {"study": "placements", "keys": 3000000, "nodes": 7}})", "c.json",
      {}, built_in());
  RunOptions options;
  options.threads = 4;
  options.progress = [](const RunProgress&) { throw Stopped{}; };
  EXPECT_THROW(run_scenario(file.scenario(0), options), Stopped);
}

TEST(PlacementsThreads, ResultIsIndependentOfThreadCount) {
  const std::string section =
      R"({"study": "placements", "keys": 300000, "nodes": 7, "salt": 3, "remove_order": "random",
          "reweight": [{"node": 1, "weight": 3}], "strategies": ["ring", "rendezvous"]})";
  const std::string one = lab_text(section, 5, 1);
  EXPECT_EQ(one, lab_text(section, 5, 3));
  EXPECT_EQ(one, lab_text(section, 5, 1));
  EXPECT_NE(one, lab_text(section, 6, 1));
}

}  // namespace
}  // namespace shardsim
