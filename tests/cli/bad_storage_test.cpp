// Invalid log, memory and disk settings in /cluster/node: the message comes before the run,
// and says what to change.

#include <gtest/gtest.h>

#include <fstream>
#include <string>

#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

struct Mistake {
  const char* node;
  const char* answer;
};

TEST(BadStorage, InvalidStorageSettingErrorSaysWhatToChange) {
  const InFreshFolder folder{"bad_storage"};
  // Invalid storage settings for a cluster of 10 nodes with 300,000 records of 1 KiB each.
  constexpr Mistake kMistakes[] = {
      {R"("disk": {})",
       "/cluster/node/disk: all records are in memory, so the disk would never be read"},
      {R"("log": {"flush": "-1us"})", "/cluster/node/log/flush: \"-1us\""},
      {R"("log": {"stall": "2s", "stall_every": "1s"})",
       "/cluster/node/log/stall: the log would be stalled forever"},
      {R"("memory": "100B", "disk": {})", "/cluster/node/memory: 100 B is less than one record"},
  };
  for (const Mistake& m : kMistakes) {
    std::ofstream{"bad.json"}
        << R"({"duration": "1s", "cluster": {"nodes": 10, "node": {)" << m.node
        << R"(}}, "workload": {"keys": {"count": "1M"}, "value_size": 1024}})";
    for (const char* command : {"check", "run"}) {
      const Spoken said = say({command, "bad.json"});
      EXPECT_EQ(said.status, 2) << m.node;
      EXPECT_NE(said.err.find(m.answer), std::string::npos) << m.node << '\n' << said.err;
    }
  }
}

// Each of nine nodes has a third of the million records of 1 KiB, and room for 200 MB of them, or
// 58.6%. It gets 10,000 / 3 reads/s, and each cache miss takes 10 ms, so the disk would need 1380%
// utilization. The estimate has a standard deviation of 30 points, so the mean of six seeds is
// outside the tolerance less than once in 10,000 times.
TEST(BadStorage, SaturatedDiskGetsAWarning) {
  const InFreshFolder folder{"slow_disk"};
  std::ofstream{"slow.json"} << R"({"duration": "10s",
    "cluster": {"nodes": 9, "node": {"memory": "200MB", "disk": {"read": "10ms", "places": 1}}},
    "store": {"placement": "rendezvous"},
    "workload": {"keys": {"count": "1M", "distribution": "uniform"}, "value_size": 1024,
                 "arrivals": {"rate": "10k/s"}, "mix": {"get": 1}}})";
  const std::string before =
      "/cluster/node/memory: cache misses saturate the most loaded disk: it would need ";
  constexpr int kSeeds = 6;
  double sum = 0;
  for (int seed = 1; seed <= kSeeds; ++seed) {
    const Spoken said = say({"check", "slow.json", "--seed", std::to_string(seed)});
    const std::size_t at = said.err.find(before);
    ASSERT_NE(at, std::string::npos) << "seed " << seed << '\n' << said.err;
    sum += std::stod(said.err.substr(at + before.size()));
  }
  EXPECT_NEAR(sum / kSeeds, 1380, 70) << "seeds 1 to " << kSeeds;
}

}  // namespace
}  // namespace shardsim
