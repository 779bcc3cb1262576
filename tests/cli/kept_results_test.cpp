// Goal: a selection deletes no result, and a finished sweep stays until the next has finished.
// Method: run the commands on a small problem, and inspect its folder. No test here is statistical.
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "tests/cli/config_commands.h"

namespace shardsim {
namespace {

class KeptSweeps : public testing::Test {
 protected:
  KeptSweeps() {
    std::ofstream{"rates.csv"} << "time,rate\n0,1000\n1,2000\n";
    std::ofstream{"c.json"} << R"({
      "cluster": {"nodes": 4}, "workload": {"arrivals": {"rate": "rates.csv"}, "keys": {"count": 100}},
      "challenge": {"at": "20ms", "adapt": "20ms", "window": "50ms"},
      "designs": {"ring": {}, "jump": {"strategy": "jump"}},
      "challenges": {"join": {"events": [{"add_nodes": 1}]}}})";
  }

  static Spoken sweep(std::vector<std::string> options = {}) {
    options.insert(options.begin(), {"sweep", "c.json", "--out", "r"});
    Spoken said = say(std::move(options));
    EXPECT_EQ(said.status, 0) << said.err;
    return said;
  }

 private:
  InFreshFolder folder_{"kept_sweeps"};
};

TEST_F(KeptSweeps, SelectionsReuseTheWholeSweepAndLeaveItInASubfolder) {
  sweep();
  const std::string summary = read_entire_file("r/summary.json");
  const Spoken cell = sweep({"--design", "jump", "--challenge", "join"});
  EXPECT_TRUE(has_printed(cell, "1 of 1 runs were cached"));
  EXPECT_TRUE(has_printed(cell, "whole sweep: r/whole_sweep/"));
  EXPECT_TRUE(std::filesystem::exists("r/000_jump_join.json"));
  EXPECT_FALSE(std::filesystem::exists("r/003_jump_join.json"));
  EXPECT_TRUE(has_printed(sweep({"--design", "ring"}), "2 of 2 runs were cached"));
  EXPECT_EQ(read_entire_file("r/whole_sweep/summary.json"), summary);

  const Spoken whole = sweep();
  EXPECT_TRUE(has_printed(whole, "4 of 4 runs were cached"));
  EXPECT_FALSE(has_printed(whole, "replaced"));
  EXPECT_EQ(read_entire_file("r/summary.json"), summary);
  EXPECT_FALSE(std::filesystem::exists("r/whole_sweep"));
}

TEST_F(KeptSweeps, WholeSweepOpensInAReportAndStillFindsItsInputFiles) {
  sweep();
  EXPECT_NE(sweep({"--design", "jump", "--set", "nodes=5", "-q"}).err.find("of other settings: r/"),
            std::string::npos);
  ASSERT_EQ(say({"report", "r", "--data", "data.json"}).status, 0);
  const auto sections = nlohmann::json::parse(read_entire_file("data.json"))["sections"];
  ASSERT_EQ(sections.size(), 2U);
  EXPECT_EQ(sections[0]["points"].size(), 2U);
  EXPECT_EQ(sections[1]["points"].size(), 4U);
  EXPECT_TRUE(has_printed(say({"run", "r/whole_sweep"}), "4 of 4 results are the same"));
  sweep();
  EXPECT_TRUE(has_printed(say({"run", "r/000_ring_normal.json"}), "bit-identical"));
}

TEST_F(KeptSweeps, WholeSweepSaysThatItRemovesKeptCellsOfOtherSettings) {
  sweep({"--design", "ring", "--set", "nodes=5"});
  sweep({"--design", "jump"});
  EXPECT_TRUE(has_printed(sweep(), "replaced"));
}

TEST_F(KeptSweeps, SelectionKeepsTheCellsOfEarlierSelections) {
  sweep({"--design", "ring"});
  sweep({"--design", "jump"});
  EXPECT_TRUE(has_printed(sweep(), "4 of 4 runs were cached"));
}

TEST_F(KeptSweeps, OtherSettingsReplaceTheSweepOnlyOnceTheirsHasFinished) {
  sweep();
  sweep({"--set", "nodes=5", "--shard", "1/2"});
  sweep({"--set", "nodes=5", "--shard", "2/2"});
  EXPECT_TRUE(has_printed(say({"run", "r/earlier_sweep"}), "4 of 4 results are the same"));
  EXPECT_TRUE(has_printed(sweep({"--set", "nodes=5", "--merge"}), "replaced: a sweep of other"));
  EXPECT_FALSE(std::filesystem::exists("r/earlier_sweep"));
}

TEST_F(KeptSweeps, UsersOwnSubfolderOfTheSameNameStays) {
  ASSERT_EQ(say({"run", "c.json", "--set", "nodes=5", "--out", "r/whole_sweep"}).status, 0);
  const std::string own = read_entire_file("r/whole_sweep/summary.json");
  sweep();
  EXPECT_TRUE(has_printed(sweep({"--design", "ring"}), "r/whole_sweep_/"));
  sweep();
  EXPECT_EQ(read_entire_file("r/whole_sweep/summary.json"), own);
}

}  // namespace
}  // namespace shardsim
