// Goal: under mpirun the ranks (processes) share a sweep's points and write the same files as a
// single process. Method: four processes with mpirun's environment variables, one of which may be
// killed.
#include <fmt/format.h>
#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include <chrono>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <string>
#include <thread>
#include <vector>

#include "sim/records/whole_file.h"
#include "sim/tools/sweep/run_sweep.h"
#include "tests/cli/built_in.h"
#include "tests/support/paths.h"

namespace shardsim {
namespace {

constexpr const char* kSixPoints = R"({ "name": "six", "duration": "50ms",
  "cluster": { "nodes": 5 }, "workload": { "keys": { "count": 100 } },
  "sweep": { "grid": { "/seed": [1, 2, 3], "/cluster/nodes": [4, 5] } } })";

void expect_same_files(const std::filesystem::path& a, const std::filesystem::path& b) {
  EXPECT_EQ(read_entire_file(a / "index.csv"), read_entire_file(b / "index.csv"));
  EXPECT_EQ(read_entire_file(a / "points.csv"), read_entire_file(b / "points.csv"));
  EXPECT_EQ(read_entire_file(a / "summary.json"), read_entire_file(b / "summary.json"));
  for (const auto& entry : std::filesystem::directory_iterator{a}) {
    const std::string name = entry.path().filename().string();
    if (name.front() == '.' || !name.starts_with('0')) continue;
    const std::string one = read_entire_file(a / name);
    const std::string other = read_entire_file(b / name);
    // Skip the JSON member `run`, which holds wall-clock times.
    EXPECT_EQ(one.substr(0, one.find("\"run\": ")), other.substr(0, other.find("\"run\": ")));
  }
}

/// Starts one of four ranks as mpirun would. Its output goes to the file "said_RANK".
pid_t start_rank(int rank, std::vector<std::string> arguments) {
  const pid_t process = fork();
  if (process != 0) return process;
  const std::string said = fmt::format("said_{}", rank);
  if (std::freopen(said.c_str(), "w", stdout) == nullptr || dup2(1, 2) < 0) _exit(98);
  ::setenv("OMPI_COMM_WORLD_SIZE", "4", 1);
  ::setenv("OMPI_COMM_WORLD_RANK", std::to_string(rank).c_str(), 1);
  arguments.insert(arguments.begin(), "shardsim");
  std::vector<char*> pointers;
  for (std::string& a : arguments) pointers.push_back(a.data());
  pointers.push_back(nullptr);
  execv(kBinaryPath, pointers.data());
  _exit(99);
}

int status_of(pid_t process) {
  int status = 0;
  waitpid(process, &status, 0);
  return WIFEXITED(status) ? WEXITSTATUS(status) : -WTERMSIG(status);
}

TEST(Ranks, MultiProcessSweepWritesSameFilesAsSingleProcess) {
  const InFreshFolder folder{"four_ranks"};
  std::ofstream{"c.json"} << kSixPoints;
  for (const char* command : {"sweep", "run"}) {
    const std::string shared = fmt::format("{}_shared", command);
    const std::string alone = fmt::format("{}_alone", command);
    std::vector<pid_t> ranks;
    for (int r = 0; r < 4; ++r)
      ranks.push_back(start_rank(r, {command, "c.json", "--out", shared}));
    for (const pid_t rank : ranks) EXPECT_EQ(status_of(rank), 0);
    ASSERT_EQ(say({command, "c.json", "--out", alone}).status, 0);
    expect_same_files(alone, shared);
    EXPECT_NE(read_entire_file("said_0").find("Results: "), std::string::npos)
        << read_entire_file("said_0");
    EXPECT_EQ(read_entire_file("said_1") + read_entire_file("said_2") + read_entire_file("said_3"),
              "");
  }
}

TEST(Ranks, SurvivingProcessesTakeOverSweepPointsOfKilledProcess) {
  const InFreshFolder folder{"dead_rank"};
  std::ofstream{"c.json"} << kSixPoints;
  const std::vector<std::string> sweep{"sweep", "c.json", "--out", "shared"};
  std::vector<pid_t> ranks;
  for (int r = 1; r < 4; ++r) ranks.push_back(start_rank(r, sweep));
  const auto joined = [] {
    std::error_code missing;
    for (const auto& file : std::filesystem::directory_iterator{"shared", missing}) {
      if (file.path().filename().string().starts_with(".shardsim-rank-3")) return true;
    }
    return false;
  };
  while (!joined()) {
    std::this_thread::sleep_for(std::chrono::microseconds{100});
  }
  kill(ranks.back(), SIGKILL);
  EXPECT_EQ(status_of(start_rank(0, sweep)), 0);
  for (const pid_t rank : ranks) status_of(rank);
  ASSERT_EQ(say({"sweep", "c.json", "--out", "alone"}).status, 0);
  expect_same_files("alone", "shared");
}

TEST(Ranks, ProcessesRunNonSweepCommandsIndependently) {
  const InFreshFolder folder{"other_commands"};
  std::ofstream{"c.json"} << R"({"duration": "50ms", "expect": ["ops.get.p99 < 1ns"]})";
  EXPECT_EQ(status_of(start_rank(2, {"run", "c.json", "--out", "own.json"})), 3);
  EXPECT_TRUE(std::filesystem::exists("own.json"));
  EXPECT_EQ(status_of(start_rank(1, {"list", "placements"})), 0);
  EXPECT_NE(read_entire_file("said_1"), "");
}

TEST(Ranks, ProcessesFinishTheirOwnSweepsIfNoOtherTaskJoins) {
  const InFreshFolder folder{"absent_ranks"};
  std::ofstream{"c.json"} << kSixPoints;
  const std::vector<pid_t> tasks{start_rank(0, {"sweep", "c.json", "--out", "of_0"}),
                                 start_rank(2, {"sweep", "c.json", "--out", "of_2"}),
                                 start_rank(3, {"sweep", "c.json", "--out", "of_3", "--alone"})};
  for (const pid_t task : tasks) EXPECT_EQ(status_of(task), 0);
  ASSERT_EQ(say({"sweep", "c.json", "--out", "alone"}).status, 0);
  for (const int rank : {0, 2, 3}) {
    expect_same_files("alone", fmt::format("of_{}", rank));
    const std::string said = read_entire_file(fmt::format("said_{}", rank));
    EXPECT_EQ(said.find("3 of the launcher's 4 tasks") != said.npos, rank != 3) << said;
  }
}

}  // namespace
}  // namespace shardsim
