// Goal: no key of a user's data reaches a file or an export without --names, and the terminal shows
// the keys. Method: plant recognizable keys, and search everything that a command writes.
#include "sim/cluster/key_names.h"

#include <fmt/format.h>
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

class PlantedKeys : public testing::Test {
 protected:
  using Words = std::vector<std::string>;

  PlantedKeys() : folder_(testing::UnitTest::GetInstance()->current_test_info()->name()) {
    std::string log = "time,key\n";
    for (int i = 0; i < 600; ++i) log += fmt::format("{},secret{}\n", i * 0.001, i % 2 * (i % 19));
    write_input("log.csv", log);
    write_input("keys.txt", "secret title\nsecret0,9\nsecret1,3\nsecret2,1\n");
    write_input("videos.csv",
                "video,creator,tags,views\nsecret0,secret1,secret2,90\n"
                "secret3,secret4,secret5,10\n");
    write_input("shards.csv", "shard,node,requests\nsecret0,a,90\nsecret1,b,10\n");
  }

  static void write_input(const char* file, const std::string& text) {
    std::ofstream{file} << text;
  }
  static void write_replay(const std::string& system) {
    write_input("c.json", fmt::format(R"({{"system": "{}", "cluster": {{"nodes": 3}}, "workload":
      {{"trace": {{"file": "log.csv", "columns": {{"time": "time", "key": "key"}}}}}}}})",
                                      system));
  }
  static std::string output_of(Words command, const Words& more) {
    command.insert(command.end(), more.begin(), more.end());
    const Spoken s = say(command);
    EXPECT_EQ(s.status, 0) << s.err;
    return s.out;
  }
  static bool has_key(const std::string& text) { return text.contains("secret"); }
  static bool has_key_in_files() {
    for (const auto& entry : std::filesystem::recursive_directory_iterator{"out"}) {
      if (entry.is_regular_file() && has_key(read_entire_file(entry.path()))) return true;
    }
    return false;
  }
  /// `command` writes into the folder "out".
  static void expect_keys_only_on_terminal_or_with_names(const Words& command) {
    std::filesystem::remove_all("out");
    EXPECT_TRUE(has_key(output_of(command, {})));
    EXPECT_FALSE(has_key(output_of(command, {"--json"})));
    EXPECT_FALSE(has_key_in_files());
    std::filesystem::remove_all("out");
    EXPECT_TRUE(has_key(output_of(command, {"--json", "--names"})));
    EXPECT_TRUE(has_key_in_files());
  }

  InFreshFolder folder_;
};

TEST_F(PlantedKeys, OfAReplayStayOutOfResultsTablesAndTraces) {
  for (const char* system : {"kv_store", "orders", "time_series", "analytics"}) {
    SCOPED_TRACE(system);
    write_replay(system);
    expect_keys_only_on_terminal_or_with_names({"run", "c.json", "-v", "-o", "out/r.json", "--csv",
                                                "out/csv", "--trace-out", "out/t.json"});
  }
  write_replay("kv_store");
  expect_keys_only_on_terminal_or_with_names(
      {"why", "c.json", "-o", "out/why.json", "--trace-out", "out/t.json"});
  EXPECT_FALSE(has_key(output_of({"why", "c.json"}, {"--format", "csv"})));
}

TEST_F(PlantedKeys, OfACatalogOrShardListStayOutOfResults) {
  for (const char* settings : {R"("system": "video", "video": {"catalog": {"file": "videos.csv"}})",
                               R"("store": {"shards": {"file": "shards.csv"}})"}) {
    SCOPED_TRACE(settings);
    write_input("c.json", fmt::format(R"({{"duration": "1s", {},
      "workload": {{"arrivals": {{"rate": 300}}}}}})",
                                      settings));
    expect_keys_only_on_terminal_or_with_names({"run", "c.json", "-v", "-o", "out/r.json"});
  }
}

TEST_F(PlantedKeys, OfAKeyFileStayOutOfResultsAndTheirWarnings) {
  expect_keys_only_on_terminal_or_with_names(
      {"partition", "--key-file", "keys.txt", "-o", "out/p.json", "--csv", "out/csv"});
  output_of({"run", "out/p.json"}, {"-o", "again.json"});  // which also compares the metrics
  EXPECT_FALSE(has_key(read_entire_file("again.json")));
}

TEST_F(PlantedKeys, StayOutOfTheErrorsThatASweepStores) {
  write_input("c.json",
              R"({"system": "lab", "lab": {"study": "placements", "key_file": "keys.txt"},
    "sweep": {"grid": {"/lab/strategies": [["modulo"], [{"strategy": "modulo", "hash": "identity"}]]}}})");
  std::filesystem::create_directory("out");
  const Spoken s = say({"run", "c.json", "-o", "out"});
  EXPECT_EQ(s.status, 2);
  EXPECT_TRUE(has_key(s.err)) << s.err;
  EXPECT_FALSE(has_key_in_files());
}

TEST_F(PlantedKeys, AreNotReusedFromRunsWithNames) {
  write_replay("kv_store");
  const Words sweep{"sweep", "c.json", "--over", "nodes=3,4", "-o", "out"};
  output_of(sweep, {"--names"});
  EXPECT_TRUE(has_key_in_files());
  output_of(sweep, {});
  EXPECT_FALSE(has_key_in_files());
}

TEST_F(PlantedKeys, AreNotSpelledByTheirHashes) {
  write_input("log.csv", "time,key\n0,4711\n0.5,4711\n1,12\n");
  write_replay("kv_store");
  const auto id = [](const Words& more) {
    const std::string result = output_of({"run", "c.json", "--json", "--set", "strategy=modulo",
                                          "--set", "store.placement.hash=identity"},
                                         more);
    return nlohmann::json::parse(result)["metrics"]["hotspot"]["key"]["hottest"][0]["id"];
  };
  EXPECT_EQ(id({}), 0);
  EXPECT_NE(id({"--names"}), 0);
}

TEST(KeyNames, RevealOnlyPlaceholdersThatStoodForOneName) {
  KeyNames names{false};
  const std::string ann = key_label(&names, 0, "ann");
  const std::string ambiguous = key_label(&names, 1, "bob");
  EXPECT_EQ(key_label(&names, 1, "eve"), ambiguous);
  EXPECT_EQ(key_label(nullptr, 0, "ann"), ann);
  EXPECT_EQ(names.reveal("<key " + ann + ", " + ambiguous + " <key"),
            "<key ann, " + ambiguous + " <key");
}

}  // namespace
}  // namespace shardsim
