// Goal: an unusual name or path neither loses a result nor ends the program without a message.
// Method: each argument that takes a name or path gets such values.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "sim/records/whole_file.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

constexpr const char* kSmallest =
    R"({"name": "tiny", "question": "Is it fast?", "duration": "10ms",
  "cluster": {"nodes": 5}, "workload": {"keys": {"count": 100}},
  "expect": [{"metric": "ops.get.completed", "at_least": 0}]})";
const std::string kLatin1 = "caf\xe9";  // not UTF-8

class Abuse : public testing::Test {
 protected:
  Abuse() : folder_(testing::UnitTest::GetInstance()->current_test_info()->name()) {
    std::ofstream{"tiny.json"} << kSmallest;
  }
  static nlohmann::json parsed(const std::filesystem::path& file) {
    return nlohmann::json::parse(read_entire_file(file));
  }
  InFreshFolder folder_;
};

TEST_F(Abuse, NonUtf8NamesDoNotPreventWritingTheResult) {
  for (const std::string& set :
       {"name=" + kLatin1, "question=" + kLatin1, "name=" + std::string(5000, 'a')}) {
    EXPECT_EQ(say({"run", "tiny.json", "--out", "r.json", "--set", set}).status, 0);
    EXPECT_EQ(parsed("r.json")["expect"][0]["passed"], true);
    EXPECT_EQ(say({"run", "tiny.json", "--quiet", "--set", set}).status, 0);
    EXPECT_EQ(say({"run", "tiny.json", "--set", set, "--set", "replications=2"}).status, 0);
  }
  // A config and a folder whose names are not UTF-8.
  std::filesystem::create_directory(kLatin1);
  std::filesystem::copy("tiny.json", kLatin1 + "/" + kLatin1 + ".json");
  const std::string file = kLatin1 + "/" + kLatin1 + ".json";
  EXPECT_EQ(say({"run", file, "--out", "r.json"}).status, 0);
  EXPECT_EQ(parsed("r.json")["expect"][0]["passed"], true);
  for (const char* command : {"check", "run"}) {
    EXPECT_TRUE(nlohmann::json::accept(say({command, file, "--json"}).out)) << command;
  }
}

TEST_F(Abuse, NonUtf8TraceHeaderIsReportedBeforeTheRun) {
  std::ofstream{"t.csv"} << "time," << kLatin1 << "\n1,a\n";
  const Spoken s = say({"run", "tiny.json", "--set", R"(sweep={"list": [{"/seed": 1},
    {"/workload": {"trace": {"file": "t.csv", "columns": {"time": "time", "key": "key"}}}}]})"});
  EXPECT_EQ(s.status, 2) << s.err;
  EXPECT_NE(s.err.find("it has time, caf"), std::string::npos) << s.err;
  EXPECT_FALSE(std::filesystem::exists("results"));
}

TEST_F(Abuse, ConfigFileOfUnboundedSizeIsRejected) {
  const Spoken s = say({"check", "/dev/zero"});
  EXPECT_EQ(s.status, 2);
  EXPECT_EQ(s.err,
            "shardsim: error: /dev/zero: more than 1 MiB, too large for a config or result\n");
}

TEST_F(Abuse, UnusablePathsAreReported) {
  std::filesystem::create_symlink("loop", "loop");
  const std::string long_name(300, 'a');
  std::filesystem::create_directory("folder");
  for (const std::string& path :
       {std::string{"loop"}, std::string{"loop/x"}, long_name, "x/" + long_name + "/y",
        std::string{"tiny.json/x"}, std::string{"/proc/none/x"}, std::string{"folder"}}) {
    std::vector<std::vector<std::string>> commands{
        {"run", path},
        {"check", path},
        {"run", "tiny.json", "--set", R"(workload={"trace": {"file": ")" + path + "\"}}"},
        {"partition", "--key-file", path}};
    if (path != "loop") {  // writing would replace the symlink
      commands.push_back({"run", "tiny.json", "--out", path});
      commands.push_back({"partition", "--keys", "10", "--out", path});
    }
    if (path != "folder") {
      commands.push_back({"run", "tiny.json", "--set", "replications=2", "--out", path});
      commands.push_back({"run", "tiny.json", "--csv", path});
      commands.push_back({"partition", "--keys", "10", "--csv", path});
    }
    for (const std::vector<std::string>& command : commands) {
      const Spoken s = say(command);
      const std::string all = fmt::format("{}: {}", fmt::join(command, " "), s.err);
      EXPECT_TRUE(s.status == 1 || s.status == 2) << all;
      EXPECT_EQ(s.out, "") << all;
      EXPECT_EQ(s.err.find("internal error"), std::string::npos) << all;
      EXPECT_EQ(s.err.find("shardsim: error: "), 0u) << all;
    }
  }
}

}  // namespace
}  // namespace shardsim
