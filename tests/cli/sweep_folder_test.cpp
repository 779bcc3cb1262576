// Goal: after several sweeps, a folder has only the last one's results. A full disk loses neither
// the summary nor earlier files. Method: run the commands and inspect their files.
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include <cstdint>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <set>
#include <string>
#include <vector>

#include "sim/records/whole_file.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/runs/result_folder.h"
#include "tests/cli/built_in.h"
#include "tests/support/paths.h"

namespace shardsim {
namespace {

constexpr const char* kTiny = R"({"name": "tiny", "question": "Is it fast?", "duration": "10ms",
  "cluster": {"nodes": 5}, "workload": {"keys": {"count": 100}},
  "expect": [{"metric": "ops.get.completed", "at_least": 0}]})";

class SweepFolders : public testing::Test {
 protected:
  SweepFolders() : folder_(testing::UnitTest::GetInstance()->current_test_info()->name()) {
    std::ofstream{"tiny.json"} << kTiny;
  }
  InFreshFolder folder_;
};

/// Runs `shardsim run tiny.json` with a file size limit, which simulates a full disk.
Spoken on_a_full_disk(const std::string& options, const std::string& blocks = "0") {
  std::FILE* pipe = ::popen(
      ("ulimit -f " + blocks + "; exec " + kBinaryPath + " run tiny.json " + options + " 2>&1")
          .c_str(),
      "r");
  Spoken s;
  for (int c = std::fgetc(pipe); c != EOF; c = std::fgetc(pipe)) s.out += static_cast<char>(c);
  const int status = ::pclose(pipe);
  s.status = WIFEXITED(status) ? WEXITSTATUS(status) : -WTERMSIG(status);
  return s;
}

TEST_F(SweepFolders, SummaryIsPrintedDespiteFullDisk) {
  for (const char* options : {"", "--csv tables", "--set replications=2"}) {
    const Spoken s = on_a_full_disk(options);
    EXPECT_EQ(s.status, 1) << s.out;
    EXPECT_NE(s.out.find("\nExpectation passed: "), std::string::npos) << s.out;
    EXPECT_NE(s.out.find("can't be written: File too large"), std::string::npos) << s.out;
  }
  EXPECT_FALSE(std::filesystem::exists("results/tiny.json"));
}

TEST_F(SweepFolders, FolderIsUnchangedIfDiskIsTooFullForAnyNewResult) {
  ASSERT_EQ(say({"run", "tiny.json", "--set", "replications=2"}).status, 0);
  const std::string index = read_entire_file("results/tiny/index.csv");
  const std::string result = read_entire_file("results/tiny/000.json");
  for (const char* blocks : {"0", "10"}) {  // 512-byte blocks; index.csv fits in ten
    const Spoken s = on_a_full_disk("--set replications=3 --seed 7", blocks);
    EXPECT_EQ(s.status, 1);
    EXPECT_NE(s.out.find("results/tiny: no new result was written; its files are from an "
                         "earlier sweep\n"),
              std::string::npos)
        << s.out;
    EXPECT_EQ(read_entire_file("results/tiny/index.csv"), index);
    EXPECT_EQ(read_entire_file("results/tiny/000.json"), result);
  }
}

TEST_F(SweepFolders, SweepRemovesOnlyEarlierSweepsResults) {
  const auto sweep = [](const std::string& points) {
    const Spoken s =
        say({"sweep", "tiny.json", "--quiet", "--set", "sweep={\"list\": " + points + "}"});
    EXPECT_EQ(s.status, 0) << s.err;
  };
  sweep(R"([{"/seed": 1}, {"/seed": 2}, {"/seed": 3}, {"/name": "a,\n\"b\""}])");
  const std::filesystem::path folder{"results/tiny"};
  // The user's own files: a copied result, a note, and a non-result under a name in the index.
  std::filesystem::copy(folder / "000_seed-1.json", folder / "mine.json");
  std::ofstream{folder / "notes.txt"} << "x";
  std::ofstream{folder / "002_seed-3.json"} << "{}";
  sweep(R"([{"/seed": 4}, {"/seed": 2}])");
  std::set<std::string> left;
  for (const auto& entry : std::filesystem::directory_iterator{folder}) {
    left.insert(entry.path().filename().string());
  }
  EXPECT_EQ(left, (std::set<std::string>{"000_seed-4.json", "001_seed-2.json", "002_seed-3.json",
                                         "index.csv", "mine.json", "notes.txt", "points.csv",
                                         "summary.json"}));
}

TEST_F(SweepFolders, ResultFolderIsNamedAfterConfigFileByDefault) {
  std::ofstream{"other.json"} << R"({"duration": "10ms", "workload": {"keys": {"count": 100}}})";
  EXPECT_EQ(say({"run", "other.json", "--set", "replications=2"}).status, 0);
  EXPECT_TRUE(std::filesystem::exists("results/other/index.csv"));
  // A file name that is not valid UTF-8 must also match on the second sweep.
  std::filesystem::rename("other.json", "caf\xe9.json");
  for (const char* runs : {"replications=2", "replications=3"}) {
    EXPECT_EQ(say({"run", "caf\xe9.json", "--set", runs}).status, 0) << runs;
  }
}

/// The inodes of the files, which change when a file is rewritten.
std::vector<std::uint64_t> files_of(const std::set<std::string>& names) {
  std::vector<std::uint64_t> all;
  for (const std::string& name : names) {
    struct stat file{};
    EXPECT_EQ(::stat(("results/tiny/" + name).c_str(), &file), 0) << name;
    all.push_back(file.st_ino);
  }
  return all;
}

TEST_F(SweepFolders, FinishedSweepIsServedFromCache) {
  const std::vector<std::string> command{"run", "tiny.json", "--set", "replications=3"};
  const Spoken first = say(command);
  ASSERT_EQ(first.status, 0) << first.err;
  const std::set<std::string> names{"000.json", "000_r1.json", "000_r2.json"};
  const auto before = files_of(names);
  const Spoken again = say(command);
  // Apart from this note, the output is the same.
  const std::string there = " (3 of 3 runs were cached; --fresh reruns them)";
  const std::size_t at = again.out.find(there);
  ASSERT_NE(at, std::string::npos) << again.out;
  EXPECT_EQ(again.out.substr(0, at) + again.out.substr(at + there.size()), first.out);
  EXPECT_EQ(files_of(names), before);

  auto with = command;
  for (const char* option : {"--json", "--quiet", "--format=csv"}) {
    with.push_back(option);
    auto fresh = with;
    fresh.push_back("--fresh");
    const Spoken told = say(with);
    EXPECT_EQ(told.out, say(fresh).out) << option;
    with.pop_back();
  }
}

TEST_F(SweepFolders, ChangedSeedOrShowSettingGivesNoStaleCachedOutput) {
  const auto out = [](std::vector<std::string> more = {}) {
    std::vector<std::string> command{"run", "tiny.json", "--set", "replications=2"};
    command.insert(command.end(), more.begin(), more.end());
    const Spoken s = say(command);
    EXPECT_EQ(s.status, 0) << s.err;
    return s.out;
  };
  out();
  EXPECT_EQ(out({"--seed", "7"}).find("were cached"), std::string::npos);
  std::ofstream{"tiny.json"} << std::string{kTiny}.replace(0, 1, R"({"show": ["ops.put.p99"], )");
  const std::string shown = out({"--seed", "7"});
  EXPECT_NE(shown.find("put p99"), std::string::npos) << shown;
  EXPECT_EQ(shown.find("get completed"), std::string::npos) << shown;
}

TEST_F(SweepFolders, EditedOrTruncatedResultRerunsWithWarning) {
  const std::vector<std::string> command{"run",   "tiny.json",
                                         "--set", "replications=3",
                                         "--set", R"(accept=["/duration", "/cluster/topology"])"};
  ASSERT_EQ(say(command).status, 0);
  const std::string index = read_entire_file("results/tiny/index.csv");
  const std::string edited = "results/tiny/000.json";
  std::string text = read_entire_file(edited);
  const std::size_t digit = text.find_first_of("123456789", text.find("\"completed\": "));
  text[digit] = text[digit] == '9' ? '1' : '9';
  std::ofstream{edited} << text;
  const std::string cut = "results/tiny/000_r2.json";
  std::filesystem::resize_file(cut, std::filesystem::file_size(cut) - 9);
  const Spoken s = say(command);
  EXPECT_EQ(s.status, 0);
  EXPECT_EQ(s.err,
            "shardsim: warning: results/tiny/000.json: was truncated or edited, so its point ran "
            "again\n"
            "shardsim: warning: results/tiny/000_r2.json: was truncated or edited, so its point "
            "ran again\n");
  EXPECT_NE(s.out.find("(1 of 3 runs were cached"), std::string::npos) << s.out;
  EXPECT_EQ(read_entire_file("results/tiny/index.csv"), index);
}

TEST_F(SweepFolders, ResultsWrittenBeforeDiskFillsAreReused) {
  // The limit is 47 KiB. Results take 40 KiB with few nodes, and 55 KiB with 1,500.
  const std::string sweep = R"(sweep={"grid": {"/cluster/nodes": [3, 4, 1500]}})";
  const Spoken full = on_a_full_disk("--set replications=1 --set '" + sweep + "'", "94");
  EXPECT_EQ(full.status, 1) << full.out;
  EXPECT_NE(full.out.find("002_nodes-1500.json: can't be written: File too large"),
            std::string::npos)
      << full.out;
  const Spoken next = say({"run", "tiny.json", "--set", "replications=1", "--set", sweep});
  EXPECT_EQ(next.status, 0) << next.err;
  EXPECT_NE(next.out.find("(2 of 3 runs were cached"), std::string::npos) << next.out;
}

TEST_F(SweepFolders, ResultFolderIsLockedAgainstConcurrentSweep) {
  {
    const ResultFolder other{"results/tiny", load_config("tiny.json", {}, built_in()), {}};
    const Spoken s = say({"run", "tiny.json", "--set", "replications=2"});
    EXPECT_EQ(s.status, 1);
    EXPECT_EQ(s.err,
              "shardsim: error: results/tiny: another sweep is writing into this folder; --out "
              "names another\n");
  }
  EXPECT_TRUE(std::filesystem::is_empty("results/tiny"));
  EXPECT_EQ(say({"run", "tiny.json", "--set", "replications=2"}).status, 0);
}

}  // namespace
}  // namespace shardsim
