// Goal: plug-ins appear beside the built-in strategies in the commands, each failure is reported
// with its round, and no child process outlives a command. Method: plug-ins are small shell scripts
// that record their process IDs. Nothing is random.
#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include <chrono>
#include <csignal>
#include <fstream>
#include <nlohmann/json.hpp>
#include <thread>

#include "sim/plugins/plugin_set.h"
#include "sim/records/whole_file.h"
#include "tests/cli/built_in.h"
#include "tests/support/paths.h"

namespace shardsim {
namespace {

using Json = nlohmann::json;
using Words = std::vector<std::string>;

constexpr const char* kNoMoves = R"(while read -r line; do echo '{"moves":[]}'; done)";
/// Puts four partitions on the nodes 0, 1, 2, 2.
constexpr const char* kFixedMap =
    R"(while read -r line; do echo '{"replicas":[[0],[1],[2],[2]]}'; done)";
/// Never replies, and has a child of its own.
constexpr const char* kHangs = "sleep 60 & echo $! >> pids; echo > hanging; wait";

bool contains_text(const std::string& text, const std::string& part) { return text.contains(part); }

template <class Condition>
bool becomes_true(const Condition& condition) {
  for (int i = 0; i < 2000 && !condition(); ++i)
    std::this_thread::sleep_for(std::chrono::milliseconds{10});
  return condition();
}

/// An orphan that init has not reaped yet counts as ended.
bool has_ended(pid_t process) {
  std::string stat;
  std::getline(std::ifstream{fmt::format("/proc/{}/stat", process)}, stat);
  return ::kill(process, 0) != 0 || contains_text(stat, ") Z ");
}

class PluginCommand : public testing::Test {
 protected:
  void SetUp() override {
    write_atomically(
        "c.json", R"({ "name": "c", "duration": "1s", "replications": 1, "cluster": { "nodes": 3 },
        "store": { "placement": { "strategy": "directory", "partitions": 4 },
                   "replication": { "replicas": 1, "read_quorum": 1, "write_quorum": 1 },
                   "rebalance": { "planner": "greedy", "by": "load", "interval": "300ms" } },
        "workload": { "arrivals": { "rate": 500 }, "keys": { "count": 100 } } })");
  }
  void TearDown() override { expect_no_process_left(); }

  static void write_plugin(const std::string& script) {
    std::ofstream{"plugin.sh"} << "echo $$ >> pids\n" << script << "\n";
  }
  static Spoken say_with_plugin(Words words, const char* option = "--planner") {
    words.insert(words.end(), {option, "mine=sh plugin.sh"});
    return say(std::move(words));
  }
  static std::vector<pid_t> started_processes() {
    std::vector<pid_t> all;
    std::ifstream file{"pids"};
    for (pid_t id = 0; file >> id;) all.push_back(id);
    return all;
  }
  static void expect_no_process_left() {
    for (const pid_t id : started_processes()) {
      EXPECT_TRUE(becomes_true([id] { return has_ended(id); })) << "process " << id;
    }
  }
  /// The swept values of each run, such as "greedy | mine | ".
  static std::string swept_values(const std::string& summary) {
    std::string text;
    const Json parsed = Json::parse(summary);
    for (const Json& point : parsed.at("points")) {
      for (const Json& value : point.at("values"))
        text += (value.is_string() ? value.get<std::string>() : value.dump()) + " ";
      text += "| ";
    }
    return text;
  }
  /// Starts the binary with a planner that hangs, and returns once it does.
  static pid_t start_hanging_sweep(const std::string& script) {
    write_plugin(script);
    const pid_t child = ::fork();
    if (child == 0) {
      ::execl(kBinaryPath, "shardsim", "run", "c.json", "-j1", "-q", "--planner",
              "mine=sh plugin.sh", nullptr);
      ::_exit(127);
    }
    EXPECT_TRUE(becomes_true([] { return std::filesystem::exists("hanging"); }));
    return child;
  }

 private:
  InFreshFolder folder_{"plugins"};
};

TEST(PluginOption, CommandIsSplitByShellQuotingWithoutExpansion) {
  EXPECT_EQ(split_command_words(R"( a  'b c'"d\"" e\ f '' $HOME "\n" 'it'"'"'s' ;)"),
            (Words{"a", "b cd\"", "e f", "", "$HOME", "\\n", "it's", ";"}));
  EXPECT_THROW(split_command_words("a 'b"), UsageError);
}

TEST_F(PluginCommand, InvalidOptionsAreUsageErrors) {
  const std::vector<std::pair<Words, std::string>> cases{
      {{"--planner", "sh plugin.sh"}, "must be NAME=COMMAND"},
      {{"--planner", "mine="}, "must be NAME=COMMAND"},
      {{"--planner", "my own=sh"}, "is not a valid name"},
      {{"--planner", "greedy=sh"}, "the name \"greedy\" is taken"},
      {{"--placement", "ring=sh"}, "the name \"ring\" is taken"},
      {{"--planner", "a=sh", "--planner", "a=sh"}, "the name \"a\" is taken"},
      {{"--planner", "a=./missing"}, "there is no executable \"./missing\""},
      {{"--plugin-timeout", "0"}, "not a positive number"}};
  for (auto [words, cause] : cases) {
    words.insert(words.begin(), {"run", "c.json"});
    const Spoken said = say(words);
    EXPECT_EQ(said.status, 2) << cause;
    EXPECT_TRUE(contains_text(said.err, cause)) << said.err;
  }
}

TEST_F(PluginCommand, PlannerPluginNotNamedInConfigIsAddedOnceToSweepAsAnAlternative) {
  write_plugin(kNoMoves);
  EXPECT_EQ(swept_values(say_with_plugin({"run", "c.json", "--json"}).out), "greedy | mine | ");
  const Spoken said = say_with_plugin({"sweep", "c.json", "--json", "--over", "cluster.nodes=3,4",
                                       "--over", "store.rebalance.planner=greedy,threshold"});
  EXPECT_EQ(swept_values(said.out),
            "3 greedy | 3 threshold | 4 greedy | 4 threshold | 3 mine | 4 mine | ");
  EXPECT_EQ(say({"report", "results/c", "--data", "report.json"}).status, 0);
  EXPECT_TRUE(contains_text(read_entire_file("report.json"), "nodes 4, mine"));
}

TEST_F(PluginCommand, ResultOmitsPluginCommandLineSoRerunFailsUnlessItIsGivenAgain) {
  write_plugin(kNoMoves);
  ASSERT_EQ(
      say_with_plugin({"run", "c.json", "--set", "store.rebalance.planner=mine", "-o", "r.json"})
          .status,
      0);
  ASSERT_EQ(say_with_plugin({"run", "c.json", "-o", "swept"}).status, 0);
  EXPECT_FALSE(contains_text(read_entire_file("r.json") + read_entire_file("swept/summary.json"),
                             "plugin.sh"));
  for (const char* stored : {"r.json", "swept"}) {
    const Spoken without = say({"run", stored});
    EXPECT_EQ(without.status, 2);
    EXPECT_TRUE(contains_text(without.err, "--planner mine=COMMAND")) << without.err;
  }
  EXPECT_TRUE(contains_text(say_with_plugin({"run", "r.json"}).out, "bit-identical"));
  EXPECT_TRUE(contains_text(say_with_plugin({"run", "swept"}).out, "2 of 2 results are the same"));
}

TEST_F(PluginCommand, ResumedSweepReusesOnlyTheRunsWithoutAPlugin) {
  write_plugin(kNoMoves);
  ASSERT_EQ(say_with_plugin({"run", "c.json"}).status, 0);
  EXPECT_TRUE(contains_text(say_with_plugin({"run", "c.json"}).out, "1 of 2 runs were cached"));
  write_plugin("exit 3");
  EXPECT_EQ(say_with_plugin({"run", "c.json"}).status, 1);
  EXPECT_TRUE(std::filesystem::exists("results/c/000_greedy.json"));
  EXPECT_FALSE(std::filesystem::exists("results/c/001_mine.json"));
}

TEST_F(PluginCommand, PartsOfASweepMergeWithoutStartingThePlugin) {
  write_plugin(kNoMoves);
  for (const char* part : {"1/2", "2/2"})
    ASSERT_EQ(say_with_plugin({"sweep", "c.json", "--shard", part}).status, 0);
  write_plugin("exit 3");
  EXPECT_EQ(say_with_plugin({"sweep", "c.json", "--merge"}).status, 0);
}

TEST_F(PluginCommand, ProcessFailuresNameTheRoundAndKeepFinishedResults) {
  const std::string first_round = R"(read -r line; echo '{"moves":[]}'; read -r line; )";
  const std::vector<std::pair<std::string, std::string>> cases{
      {"exit 3", "it exited with status 3 before it replied"},
      {"kill -9 $$", "it was killed by signal 9 before it replied"},
      {"sleep 60 & echo $! >> pids; exit 0", "it exited with status 0 before it replied"},
      {"exec sleep 60 >&-", "it closed its stdout before it replied"},
      {"echo hello; exec sleep 60", "the reply is not JSON"},
      {R"(echo '{"moves":[{"partition":9,"from":0,"to":1}]}')", "move 1: there is no partition 9"}};
  for (const auto& [script, cause] : cases) {
    write_plugin(first_round + script);
    const Spoken said = say_with_plugin({"run", "c.json"});
    EXPECT_EQ(said.status, 1) << script;
    EXPECT_TRUE(contains_text(said.err, "planner \"mine\", round 2 at 0.6s: " + cause)) << said.err;
    EXPECT_TRUE(std::filesystem::exists("results/c/000_greedy.json"));
  }
}

TEST_F(PluginCommand, UnresponsivePluginFailsTheRunWithATimeoutError) {
  write_plugin(kHangs);
  const Spoken said = say_with_plugin({"run", "c.json", "--plugin-timeout", "0.3"});
  EXPECT_EQ(said.status, 1);
  EXPECT_TRUE(contains_text(said.err, "round 1 at 0.3s: no reply within 0.3s")) << said.err;
}

TEST_F(PluginCommand, RequestLargerThanThePipeTimesOutIfNobodyReadsIt) {
  write_plugin(kHangs);
  const Spoken said = say_with_plugin(
      {"run", "c.json", "--plugin-timeout", "0.3", "--set", "store.placement.partitions=5000"});
  EXPECT_TRUE(contains_text(said.err, "no reply within 0.3s")) << said.err;
}

TEST_F(PluginCommand, SecondReplyLineIsAnError) {
  write_plugin(R"(while read -r line; do printf '{"moves":[]}\n{"moves":[]}\n'; done)");
  EXPECT_TRUE(contains_text(say_with_plugin({"run", "c.json"}).err,
                            "round 2 at 0.6s: it printed more than one line"));
}

TEST_F(PluginCommand, PluginThatIgnoresTheEndOfInputIsKilled) {
  write_plugin(std::string{kNoMoves} + "; " + kHangs);
  EXPECT_EQ(say_with_plugin({"run", "c.json"}).status, 0);
  EXPECT_TRUE(std::filesystem::exists("hanging"));
}

TEST_F(PluginCommand, InterruptKillsThePluginAndItsChildrenAndKeepsFinishedResults) {
  // The pilot run comes before any result, and must not hang.
  const pid_t command = start_hanging_sweep(
      fmt::format("if [ -e results/c/000_greedy.json ]; then {}; else {}; fi", kHangs, kNoMoves));
  ::kill(command, SIGINT);
  int status = 0;
  ::waitpid(command, &status, 0);
  EXPECT_EQ(WEXITSTATUS(status), 130);
  EXPECT_GE(started_processes().size(), 2U);
  EXPECT_TRUE(std::filesystem::exists("results/c/000_greedy.json"));
}

#ifdef __linux__
TEST_F(PluginCommand, PluginDiesWhenTheCommandIsKilled) {
  const pid_t command = start_hanging_sweep("echo > hanging; exec sleep 60");
  ::kill(command, SIGKILL);
  ::waitpid(command, nullptr, 0);
  ASSERT_EQ(started_processes().size(), 1U);
  expect_no_process_left();
}
#endif

TEST_F(PluginCommand, PlannerThatWouldNeverBeCalledGetsAWarning) {
  write_plugin(kNoMoves);
  EXPECT_TRUE(contains_text(
      say_with_plugin({"run", "c.json", "--set", "store.rebalance.by=membership"}).err,
      "\"mine\" is never called"));
}

TEST_F(PluginCommand, PlacementSharesOneProcessAcrossTheRunsOfASweep) {
  write_plugin(kFixedMap);
  const Spoken said =
      say_with_plugin({"run", "c.json", "--json", "--set", "replications=3", "-j2"}, "--placement");
  EXPECT_EQ(swept_values(said.out), "directory | directory | directory | mine | mine | mine | ")
      << said.err;
  EXPECT_EQ(started_processes().size(), 1U);
}

TEST_F(PluginCommand, PartitionCommandReportsPlacementPluginAlongsideBuiltInStrategies) {
  write_plugin(kFixedMap);
  const Spoken said = say_with_plugin({"partition", "--keys", "20k", "--nodes", "4", "--strategies",
                                       "ring,mine:partitions=4", "--json"},
                                      "--placement");
  ASSERT_EQ(said.status, 0) << said.err;
  const Json mine = Json::parse(said.out).at("strategies").at(1);
  // Node 2 has half of the hash space, twice its share; 0.1 is seven standard deviations.
  EXPECT_NEAR(mine.at("/keys/max_over_mean"_json_pointer).get<double>(), 2, 0.1);
  EXPECT_EQ(mine.at("/add/keys_moved_fraction"_json_pointer), 0);
  const Spoken unnamed = say_with_plugin({"partition", "--keys", "100"}, "--placement");
  EXPECT_EQ(unnamed.status, 1);
  EXPECT_TRUE(contains_text(
      unnamed.err, "epoch 0 with 10 nodes: \"replicas\" has 4 entries for 1024 partitions"))
      << unnamed.err;
}

TEST_F(PluginCommand, WhyAndMaxThroughputSearchesRunConfiguredPluginAndReportItsCrash) {
  write_plugin(kNoMoves);
  const Spoken unnamed = say_with_plugin({"why", "c.json"});
  EXPECT_EQ(unnamed.status, 2);
  EXPECT_TRUE(contains_text(unnamed.err, "--set /store/rebalance/planner=mine")) << unnamed.err;
  const Words slow_nodes{"--set", "store.rebalance.planner=mine", "--set",
                         "cluster.node.service.coordinate=10ms"};
  for (Words words : {Words{"why", "c.json"}, Words{"capacity", "c.json", "--seeds", "2", "-q"},
                      Words{"run", "c.json", "--set", R"(expect=["max_throughput > 1"])"}}) {
    words.insert(words.end(), slow_nodes.begin(), slow_nodes.end());
    write_plugin(kNoMoves);
    const Spoken said = say_with_plugin(words);
    EXPECT_EQ(said.status, 0) << words[0] << said.err;
    write_plugin("exit 3");
    EXPECT_TRUE(contains_text(say_with_plugin(words).err, "round 1 at 0.3s: it exited"))
        << words[0];
  }
}

TEST_F(PluginCommand, BenchmarkRanksThePluginInEachOfSixScenarios) {
  write_plugin(kNoMoves);
  const Spoken said = say_with_plugin({"run", "balancer_benchmark", "--json", "--set",
                                       "replications=1", "--set", "workload.arrivals.rate=50"});
  ASSERT_EQ(said.status, 0) << said.err;
  const Json ranking = Json::parse(said.out).at("ranking");
  ASSERT_EQ(ranking.at("groups").size(), 6U);
  for (const Json& group : ranking["groups"]) EXPECT_EQ(group.at("order").size(), 3U);
  EXPECT_TRUE(contains_text(swept_values(said.out), "node loss: mine"));
  EXPECT_TRUE(contains_text(ranking.at("summary").dump(), "[flash key] "));
}

TEST_F(PluginCommand, JsonMessageModePrintsErrorAsJsonThatNamesTheInvalidSetting) {
  std::ostringstream out;
  std::ostringstream err;
  const Terminal terminal{.out = out, .err = err, .json_messages = true};
  EXPECT_EQ(run_command({"run", "c.json", "--set", "cluster.nodez=3"}, built_in(), terminal), 2);
  const Json message = Json::parse(err.str());
  EXPECT_EQ(message.at("type"), "error");
  EXPECT_EQ(message.at("setting"), "/cluster/nodez");
  EXPECT_EQ(message.at("place"), "--set");
  EXPECT_EQ(message.at("message"), "there is no such setting; did you mean \"nodes\"?");
}

}  // namespace
}  // namespace shardsim
