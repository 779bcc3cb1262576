// Goal: a run whose queues need more memory than there is ends with a message, and leaves no
// half-written file. Method: the command runs an overloaded cluster as a process with a limit on
// its memory.
#include <gtest/gtest.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstdio>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>

#include "tests/cli/built_in.h"
#include "tests/support/paths.h"
#include "tests/support/sanitized.h"

namespace shardsim {
namespace {

/// The output and the exit status of the command with at most 100 MiB of memory.
struct Ended {
  int status{};
  std::string said;
};
Ended run_with_memory_limit(const std::string& config) {
  std::ofstream{"config.json"} << config;
  const pid_t process = fork();
  if (process == 0) {
    const rlimit little{.rlim_cur = 100u << 20, .rlim_max = 100u << 20};
    if (setrlimit(RLIMIT_DATA, &little) != 0 || std::freopen("said", "w", stderr) == nullptr) {
      _exit(98);
    }
    execl(kBinaryPath, "shardsim", "run", "config.json", "--quiet", nullptr);
    _exit(99);
  }
  int status = 0;
  waitpid(process, &status, 0);
  EXPECT_TRUE(WIFEXITED(status)) << "died of signal " << WTERMSIG(status);
  std::ifstream said{"said"};
  return {WEXITSTATUS(status), std::string{std::istreambuf_iterator<char>{said}, {}}};
}

TEST(Memory, OutOfMemoryEndsTheRunWithAMessage) {
  if (kSanitized) GTEST_SKIP() << "sanitizers take more memory than any limit would leave";
  const InFreshFolder folder{"memory"};
  // The check before the run can't predict that all nodes stall.
  const Ended ended = run_with_memory_limit(R"({"name": "flood", "duration": "1h",
    "cluster": {"nodes": 5, "node": {"servers": 64, "queue": 100000000}},
    "clients": {"timeout": "2h"},
    "events": [{"at": "1ms", "slow": [0, 1, 2, 3, 4], "factor": 1000000}],
    "workload": {"arrivals": {"rate": "50k/s"}, "keys": {"count": 1000}}})");
  EXPECT_EQ(ended.status, 1);
  EXPECT_EQ(ended.said,
            "shardsim: error: the run is out of memory: the request backlog keeps growing (try a "
            "lower /workload/arrivals/rate, a smaller /cluster/node/queue, a shorter "
            "/clients/timeout)\n");
  EXPECT_FALSE(std::filesystem::exists("results/flood.json"));
}

TEST(Memory, OversizedConfigIsRefusedNamingTheLargestSetting) {
  if (kSanitized) GTEST_SKIP() << "sanitizers take more memory than any limit would leave";
  const InFreshFolder folder{"much_memory"};
  const auto refusal = [](const std::string& settings) {
    const Ended ended =
        run_with_memory_limit(R"({"name": "much", "duration": "1s", )" + settings + "}");
    EXPECT_EQ(ended.status, 2) << ended.said;
    return ended.said.substr(0, ended.said.find(" need"));
  };
  EXPECT_EQ(refusal(R"("workload": {"arrivals": {"process": "closed_loop", "clients": "1M"}})"),
            "shardsim: error: config.json:1: /workload/arrivals/clients: 1.00M clients");
  EXPECT_EQ(refusal(R"("cluster": {"nodes": "1M"},
                       "store": {"placement": {"strategy": "jump"}})"),
            "shardsim: error: config.json:1: /cluster/nodes: 1.00M nodes");
  EXPECT_EQ(refusal(R"("store": {"placement": {"strategy": "ring", "virtual_nodes": 20000}},
                       "cluster": {"nodes": 1000})"),
            "shardsim: error: config.json:1: /store/placement: 20.0M partitions");
  EXPECT_EQ(
      refusal(R"("workload": {"keys": {"count": "10M"}},
                       "store": {"mitigations": [{"kind": "front_cache", "entries": "10M"}]})"),
      "shardsim: error: config.json:2: /store/mitigations: mitigation state for each of 3 client "
      "zones");
  EXPECT_EQ(refusal(R"("workload": {"keys": {"count": "10G"}},
                       "store": {"placement": {"strategy": "slots"}, "rebalance":
                         {"planner": "threshold", "interval": "10ms",
                          "split": {"above_bytes": "10KiB"}}})")
                .substr(0, 75),
            "shardsim: error: config.json:4: /store/rebalance/split/above_bytes: 9.31 Ti");
}

}  // namespace
}  // namespace shardsim
