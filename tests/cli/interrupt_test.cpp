// Goal: Ctrl-C ends a run or a sweep at once with a message that says what was written, and no file
// is left half-written. Method: the command runs as a process and is interrupted during a run, and
// at many moments while it writes small results one after the other.
#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include <chrono>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <set>
#include <string>
#include <thread>

#include "sim/records/whole_file.h"
#include "sim/tools/runs/result_file.h"
#include "tests/cli/built_in.h"
#include "tests/support/paths.h"

namespace shardsim {
namespace {

/// Runs `shardsim sweep config.json`, or another command, in the working directory, with its output
/// in the file "said", and what it prints on stdout in the file `out` if that is given.
class RunningCommand {
 public:
  explicit RunningCommand(const char* command = "sweep", const char* out = nullptr)
      : process_(fork()) {
    if (process_ != 0) return;
    if (out != nullptr && std::freopen(out, "w", stdout) == nullptr) _exit(97);
    if (std::freopen("said", "w", stderr) == nullptr) _exit(98);
    execl(kBinaryPath, "shardsim", command, "config.json", "-j", "1", nullptr);
    _exit(99);
  }
  RunningCommand(const RunningCommand&) = delete;
  RunningCommand& operator=(const RunningCommand&) = delete;
  ~RunningCommand() {
    if (process_ <= 0) return;
    kill(process_, SIGKILL);
    waitpid(process_, nullptr, 0);
  }
  /// Waits until the command has created this file or folder. Returns false if the command exits
  /// first or the wait times out.
  bool until_exists(const std::filesystem::path& path) {
    const auto give_up = std::chrono::steady_clock::now() + std::chrono::seconds{60};
    while (!std::filesystem::exists(path)) {
      if (waitpid(process_, nullptr, WNOHANG) != 0) {
        process_ = 0;
        return false;
      }
      if (std::chrono::steady_clock::now() > give_up) return false;
      std::this_thread::sleep_for(std::chrono::milliseconds{1});
    }
    return true;
  }
  /// Sends the signal. Returns the exit status, or minus the number of the signal that killed the
  /// process.
  int interrupted_by(int signal) {
    kill(process_, signal);
    int status = 0;
    waitpid(process_, &status, 0);
    process_ = 0;
    return WIFEXITED(status) ? WEXITSTATUS(status) : -WTERMSIG(status);
  }

 private:
  pid_t process_;
};

std::set<std::string> files_in(const std::filesystem::path& folder) {
  std::set<std::string> names;
  for (const auto& entry : std::filesystem::directory_iterator{folder}) {
    names.insert(entry.path().filename().string());
  }
  return names;
}

// A config that runs for days, so that only the signal ends it.
constexpr const char* kLong = R"({"name": "long", "duration": "100h", "cluster": {"nodes": 5}})";
// A sweep with two points that finish at once, then one that runs for days.
constexpr const char* kLongSweep = R"({"name": "long", "cluster": {"nodes": 5},
  "workload": {"arrivals": {"rate": 1000}},
  "sweep": {"grid": {"/duration": ["10ms", "20ms", "100h"]}}})";
// A sweep whose points each take a few milliseconds.
constexpr const char* kShortSweep = R"({"name": "short", "cluster": {"nodes": 5}, "duration": "2ms",
  "workload": {"arrivals": {"rate": 1000}, "keys": {"count": 100}}, "replications": 1000})";

/// The command's stderr without its predicted time, which only a slow machine prints.
std::string said_after_announcement() {
  const std::string said = read_entire_file("said");
  return said.substr(said.starts_with("shardsim: note: this takes") ? said.find('\n') + 1 : 0);
}

class Interrupt : public testing::TestWithParam<int> {};
INSTANTIATE_TEST_SUITE_P(By, Interrupt, testing::Values(SIGINT, SIGTERM),
                         [](const auto& i) { return i.param == SIGINT ? "CtrlC" : "Kill"; });

TEST_P(Interrupt, SignalEndsARunWithoutAResult) {
  // The folder name is unique because tests run in parallel.
  const InFreshFolder folder{"interrupt_run_" + std::to_string(GetParam())};
  std::ofstream{"config.json"} << kLong;
  RunningCommand command{"run"};
  ASSERT_TRUE(command.until_exists("results"));
  EXPECT_EQ(command.interrupted_by(GetParam()), 128 + GetParam());
  EXPECT_EQ(said_after_announcement(), "shardsim: interrupted: nothing was written\n");
  EXPECT_FALSE(std::filesystem::exists("results/long.json"));
}

TEST_P(Interrupt, InterruptedAdvisePrintsItsBestChangeSoFar) {
  const InFreshFolder folder{"interrupt_advise_" + std::to_string(GetParam())};
  // The hottest key overloads its node, and no change can meet this SLO.
  std::ofstream{"config.json"} << R"({ "name": "hot", "duration": "2s",
    "cluster": { "nodes": 8, "node": { "servers": 1 } }, "objective": ["hotspot.node.max < 0.0001"],
    "workload": { "arrivals": { "rate": "4k/s" }, "keys": { "count": 1000 } } })";
  RunningCommand command{"advise", "printed"};
  const auto give_up = std::chrono::steady_clock::now() + std::chrono::seconds{60};
  const auto printed = [] {
    std::error_code unknown;
    return std::filesystem::exists("printed", unknown) ? read_entire_file("printed")
                                                       : std::string{};
  };
  // Improvements are flushed during the search, although stdout is not a terminal.
  while (!printed().contains("\n  Tried read from a quorum only: ")) {
    ASSERT_LT(std::chrono::steady_clock::now(), give_up) << printed();
    std::this_thread::sleep_for(std::chrono::milliseconds{5});
  }
  EXPECT_EQ(command.interrupted_by(GetParam()), 128 + GetParam());
  const std::string text = printed();
  EXPECT_NE(text.find("\nBest change: "), std::string::npos) << text;
  EXPECT_NE(text.find("shardsim advise"), std::string::npos) << text;
  EXPECT_TRUE(std::filesystem::exists("results/hot_advised.json"));
}

TEST_P(Interrupt, InterruptedSweepKeepsResultsOfFinishedPoints) {
  const InFreshFolder folder{"interrupt_sweep_" + std::to_string(GetParam())};
  std::ofstream{"config.json"} << kLongSweep;
  RunningCommand command;
  ASSERT_TRUE(command.until_exists("results/long/001_20ms.json"));
  EXPECT_EQ(command.interrupted_by(GetParam()), 128 + GetParam());
  EXPECT_EQ(said_after_announcement(),
            "shardsim: interrupted: what was written last is results/long/001_20ms.json\n");
  EXPECT_TRUE(is_result_json(read_entire_file("results/long/000_10ms.json")));
  EXPECT_TRUE(is_result_json(read_entire_file("results/long/001_20ms.json")));
  EXPECT_FALSE(std::filesystem::exists("results/long/summary.json"));
}

TEST(Interrupts, InterruptedSweepLeavesNoStaleIndexOfAnEarlierSweep) {
  for (const int signal : {SIGINT, SIGKILL}) {
    const InFreshFolder folder{"interrupts_index"};
    std::ofstream{"config.json"} << kLongSweep;
    std::string earlier = R"(sweep={"grid": {"/duration": ["10ms", "30ms", "40ms", "50ms"]}})";
    ASSERT_EQ(say({"sweep", "config.json", "--quiet", "--set", earlier}).status, 0);
    ASSERT_TRUE(std::filesystem::exists("results/long/index.csv"));
    const std::string before = read_entire_file("results/long/000_10ms.json");
    {
      RunningCommand command;
      ASSERT_TRUE(command.until_exists("results/long/001_20ms.json"));
      command.interrupted_by(signal);
    }
    EXPECT_EQ(said_after_announcement().contains("results/long.1/"), signal == SIGINT);
    EXPECT_EQ(files_in("results/long"),
              (std::set<std::string>{".shardsim-sweep", "000_10ms.json", "001_20ms.json"}));
    const Spoken report = say({"report", "results/long.1", "--data", "data.json"});
    EXPECT_EQ(report.status, 0);
    EXPECT_EQ(report.err, "");
    // Cached sweep points do not run again.
    EXPECT_EQ(read_entire_file("results/long/000_10ms.json"), before);
    // The next sweep moves the unfinished one away too.
    ASSERT_EQ(say({"sweep", "config.json", "--quiet", "--set", R"(sweep={"list": [{"/seed": 3}]})",
                   "--set", "duration=10ms"})
                  .status,
              0);
    EXPECT_EQ(files_in("results/long"), (std::set<std::string>{"000_seed-3.json", "index.csv",
                                                               "points.csv", "summary.json"}));
    EXPECT_TRUE(std::filesystem::exists("results/long.2/001_20ms.json"));
  }
}

TEST(Interrupts, SweepKilledBySigkillDoesNotBlockTheNextSweep) {
  const InFreshFolder folder{"killed"};
  std::ofstream{"config.json"} << kShortSweep;
  for (int i = 0; i < 5; ++i) {
    RunningCommand command;
    ASSERT_TRUE(command.until_exists("results/short/000.json"));
    std::this_thread::sleep_for(std::chrono::microseconds{20'170 * i});
    EXPECT_EQ(command.interrupted_by(SIGKILL), -SIGKILL);
  }
  const Spoken s = say({"run", "config.json", "--quiet", "--set", "replications=2"});
  EXPECT_EQ(s.status, 0) << s.err;
  EXPECT_EQ(files_in("results/short"),
            (std::set<std::string>{"000.json", "000_r1.json", "index.csv", "points.csv",
                                   "summary.json"}));
}

TEST(Interrupts, InterruptedSweepResumesWithBitIdenticalResults) {
  const InFreshFolder folder{"goes_on"};
  std::string sweep = kShortSweep;
  sweep.replace(sweep.rfind("1000"), 4, "30");
  std::ofstream{"config.json"} << sweep;
  {
    RunningCommand command;
    ASSERT_TRUE(command.until_exists("results/short/000_r9.json"));
    command.interrupted_by(SIGKILL);
  }
  const Spoken next = say({"sweep", "config.json"});
  EXPECT_NE(next.out.find(" of 30 runs were cached; --fresh reruns them)"), std::string::npos)
      << next.out;
  const Spoken whole = say({"sweep", "config.json", "--out", "whole"});
  EXPECT_EQ(whole.out.find("were cached"), std::string::npos);
  EXPECT_EQ(read_entire_file("results/short/index.csv"), read_entire_file("whole/index.csv"));
  EXPECT_EQ(read_entire_file("results/short/points.csv"), read_entire_file("whole/points.csv"));
  EXPECT_EQ(read_entire_file("results/short/summary.json"), read_entire_file("whole/summary.json"));

  // File times do not matter: the program may have been reinstalled since it wrote this result.
  std::filesystem::last_write_time("whole/000.json", std::filesystem::file_time_type::min());
  EXPECT_NE(say({"sweep", "config.json", "--out", "whole"}).out.find("(30 of 30 runs were cached"),
            std::string::npos);
}

TEST(Interrupts, InterruptedSweepLeavesNoPartialFiles) {
  std::set<std::size_t> counts;
  for (int i = 1; i <= 20; ++i) {
    const InFreshFolder folder{"interrupts"};
    std::ofstream{"config.json"} << kShortSweep;
    RunningCommand command;
    // Interrupt after i runs, at a different moment of the next run each time.
    ASSERT_TRUE(command.until_exists("results/short/000_r" + std::to_string(i) + ".json"));
    std::this_thread::sleep_for(std::chrono::microseconds{170 * i});
    EXPECT_EQ(command.interrupted_by(SIGINT), 130);
    std::size_t results = 0;
    for (const auto& entry : std::filesystem::directory_iterator{"results/short"}) {
      const std::string name = entry.path().filename().string();
      if (name == ".shardsim-sweep") continue;  // state file for resuming the sweep
      EXPECT_NE(name.front(), '.') << name << " is a temporary file";
      EXPECT_TRUE(is_result_json(read_entire_file(entry.path()))) << name;
      ++results;
    }
    counts.insert(results);
  }
  EXPECT_GT(counts.size(), 1u) << "the interrupts came at different moments";
}

// Both commands would take hours, and are ended once the first has printed a line.
TEST(ProgressSlow, GoesToAFileEveryTenSecondsUnlessQuiet) {
  const InFreshFolder folder{"progress_log"};
  std::ofstream{"c.json"} << R"({ "duration": "100h", "detail": "all" })";
  const std::string run = std::string{"timeout 60 "} + kBinaryPath + " run c.json";
  const std::string both = run + " --quiet -o q.json 2>quiet.txt & q=$!; sleep 1; " + run +
                           " -o l.json 2>log.txt & l=$!; "
                           "while kill -0 $l && ! grep -qs progress: log.txt; do sleep 0.1; done; "
                           "kill $q $l; wait";
  ASSERT_EQ(std::system(both.c_str()), 0);
  EXPECT_NE(read_entire_file("log.txt").find("% after 10s"), std::string::npos);
  EXPECT_EQ(read_entire_file("quiet.txt").find("progress:"), std::string::npos);
}

}  // namespace
}  // namespace shardsim
