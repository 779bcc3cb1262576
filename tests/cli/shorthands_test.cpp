// Goal: the aliases `cores` and `slo` and the shorthands `consistency` and `data_size` resolve to
// existing settings at every point, whether they come from the file, a sweep or the command line.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <fstream>
#include <nlohmann/json.hpp>

#include "sim/records/whole_file.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/runs/result_file.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

class Shorthands : public testing::Test {
 protected:
  static ConfigFile load(const std::string& members, std::vector<std::string> set = {}) {
    return config_from_text("{" + members + "}", "c.json", {.set = std::move(set), .seed = {}},
                            built_in());
  }

  /// Lists "R/W/read_from" for each sweep point, such as "1/1/quorum 3/3/".
  static std::string quorums(const std::string& members, std::vector<std::string> set = {}) {
    const ConfigFile config = load(members, std::move(set));
    EXPECT_EQ(problem_messages(config.without_effect), std::vector<std::string>{}) << members;
    std::string all;
    for (const Point& p : config.points) {
      all += fmt::format("{}{}/{}/{}", all.empty() ? "" : " ",
                         setting_text(p, "/store/replication/read_quorum"),
                         setting_text(p, "/store/replication/write_quorum"),
                         setting_text(p, "/store/replication/read_from"));
    }
    return all;
  }

  static std::string keys(const std::string& members, std::vector<std::string> set = {}) {
    std::string all;
    for (const Point& p : load(members, std::move(set)).points) {
      all += (all.empty() ? "" : " ") + setting_text(p, "/workload/keys/count");
    }
    return all;
  }

  static std::string error(const std::string& members, std::vector<std::string> set = {}) {
    try {
      load(members, std::move(set));
      return "accepted";
    } catch (const UsageError& e) {
      return e.what();
    }
  }
};

TEST_F(Shorthands, CoresAndSloKeysAreAliasesOfOtherSettings) {
  const std::string members = R"("slo": ["p99 < 20ms"],
      "cluster": {"node": {"cores": 8}, "classes": [{"count": 1, "cores": 2}]})";
  const ConfigFile config = load(members);
  EXPECT_EQ(config.objective, std::vector<std::string>{"p99 < 20ms"});
  EXPECT_EQ(config.first->cluster.node.servers, 8U);
  EXPECT_EQ(setting_text(config.points[0], "/cluster/classes/0/servers"), "2");
  EXPECT_EQ(load(members, {"cluster.node.cores=16"}).first->cluster.node.servers, 16U);
  EXPECT_EQ(load(R"("sweep": {"grid": {"cluster.node.cores": [2, 4]}})").points[1].cores, 40);
  EXPECT_EQ(error(R"("cluster": {"node": {"cores": 8, "servers": 4}})"),
            "c.json:1: /cluster/node/cores: is an alias of /cluster/node/servers, which is also "
            "set; keep only one");
}

TEST_F(Shorthands, ConsistencySetsTheQuorumsFromEachPointsReplicationFactor) {
  EXPECT_EQ(quorums(R"("consistency": "one")"), "1/1/quorum");
  EXPECT_EQ(quorums(R"("store": {"consistency": "ALL"})"), "3/3/");
  EXPECT_EQ(quorums(R"("store": {"replication": {"consistency": "ONE", "read_from": "all"}})"),
            "1/1/all");
  EXPECT_EQ(quorums(R"("consistency": {"reads": "ONE", "writes": "All"})"), "1/3/quorum");
  EXPECT_EQ(quorums(R"("consistency": {"write": "ALL"})"), "/3/");
  EXPECT_EQ(quorums(R"("consistency": "QUORUM",
                       "sweep": {"grid": {"/store/replication/replicas": [1, 3, 4, 5]}})"),
            "1/1/ 2/2/quorum 3/3/quorum 3/3/quorum");
}

TEST_F(Shorthands, CommandLineOverridesSweepWhichOverridesFile) {
  const std::string file = R"("store": {"replication": {"read_quorum": 3}})";
  const std::string levels = R"("sweep": {"grid": {"consistency": ["ONE", "QUORUM"]}})";
  const std::string reads = R"("sweep": {"grid": {"/store/replication/read_quorum": [1, 2]}})";
  EXPECT_EQ(quorums(file, {"consistency=ONE"}), "1/1/quorum");
  EXPECT_EQ(quorums(file + ", " + levels), "1/1/quorum 2/2/quorum");
  EXPECT_EQ(quorums(R"("consistency": "ALL", )" + reads), "1/3/quorum 2/3/quorum");
  EXPECT_EQ(quorums(levels, {"store.replication.write_quorum=3"}), "1/3/quorum 2/3/quorum");
  EXPECT_EQ(quorums(R"("consistency": "ALL")", {"consistency.read=ONE"}), "1/3/quorum");
  EXPECT_EQ(quorums(R"("consistency": "ONE")", {"consistency.read=ALL"}), "3/1/");
  // The override makes the sweep points equal, so one remains, with the overriding value.
  EXPECT_EQ(quorums(reads, {"consistency=ALL"}), "3/3/");
  EXPECT_EQ(load(reads, {"consistency=ALL"}).points[0].values[0].second, "3");
}

TEST_F(Shorthands, RegionalLevelAndQuorumCountOverrideEachOther) {
  const std::string counted = R"("store": {"replication": {"read_quorum": 3}})";
  const std::string regional = R"("store": {"replication": {"read_level": "each_quorum"}})";
  const auto read_level = [](const std::string& members, const std::string& set) {
    return setting_text(load(members, {set}).points[0], "/store/replication/read_level");
  };
  EXPECT_EQ(quorums(counted, {"consistency=LOCAL_QUORUM"}), "//quorum");
  EXPECT_EQ(read_level(counted, "consistency=LOCAL_QUORUM"), "local_quorum");
  EXPECT_EQ(quorums(regional, {"consistency=ONE"}), "1/1/quorum");
  EXPECT_EQ(read_level(regional, "consistency=ONE"), "");
  EXPECT_EQ(read_level(R"("consistency": "LOCAL_ONE")", "store.replication.read_quorum=2"), "");
}

TEST_F(Shorthands, InvalidConsistencyIsRejected) {
  const std::string at = "c.json:1: /store/replication/consistency";
  EXPECT_EQ(error(R"("consistency": "TWO")"),
            at + R"(: "TWO" is not a consistency level; one of "ONE", "QUORUM", "ALL", )"
                 R"("LOCAL_ONE", "LOCAL_QUORUM", "EACH_QUORUM")");
  EXPECT_EQ(error(R"("consistency": {"scans": "ONE"})"),
            at + "/scans: there is no such key; one of reads, writes");
  EXPECT_EQ(error(R"("consistency": "ONE", "store": {"replication": {"read_quorum": 2}})"),
            at + ": conflicts with /store/replication/read_quorum; keep only one");
  EXPECT_EQ(error("", {"consistency=ONE", "store.replication.write_quorum=2"}),
            "--set: /store/replication/consistency: conflicts with "
            "/store/replication/write_quorum; keep only one");
  EXPECT_EQ(error(R"("consistency": "ONE", "store": {"replication": {"scheme": "raft"}})"),
            at + ": consistency levels need leaderless replication; the scheme \"raft\" has a "
                 "leader, so use /store/replication/reads instead");
}

TEST_F(Shorthands, DataSizeSetsTheKeyCountFromValueSizeAndReplicationFactor) {
  const std::string sized = R"("data_size": "12MiB", "workload": {"value_size": "1KiB"})";
  EXPECT_EQ(keys(sized), "4096");
  EXPECT_EQ(keys(sized + R"(, "sweep": {"grid": {"/store/replication/replicas": [2, 4]}})"),
            "4096 4096");
  EXPECT_EQ(keys(sized, {"store.replication.replicas=2"}), "6144");
  EXPECT_EQ(keys(sized, {"workload.data_size_replicas=4"}), "3072");
  EXPECT_EQ(keys(sized, {R"(workload.value_size={"exponential": "2KiB"})"}), "2048");
  EXPECT_EQ(keys(sized, {"workload.keys.count=7"}), "7");
  EXPECT_EQ(
      keys(R"("workload": {"value_size": 100, "keys": {"count": 7}})", {"store.data_size=3000B"}),
      "10");
}

TEST_F(Shorthands, InvalidDataSizeIsRejected) {
  const std::string at = "c.json:1: /workload/data_size: ";
  EXPECT_EQ(error(R"("workload": {"data_size": "1GiB", "keys": {"count": 7}})"),
            at + "conflicts with /workload/keys/count; keep only one");
  EXPECT_EQ(error(R"("data_size": "1GiB", "system": "table")"),
            at + R"(the system "table" does not support it; remove it)");
  EXPECT_EQ(error(R"("data_size": "1GiB", "workload": {"trace": {"file": "t.csv"}})"),
            at + "the file has its own keys (/workload/trace); remove it");
  EXPECT_TRUE(error(R"("data_size": "lots")").starts_with(at + R"("lots" is not a size)"));
  EXPECT_TRUE(error(R"("data_size": 0)").starts_with(at + "0 is less than one replicated record"));
}

TEST_F(Shorthands, ShorthandKeysResolveToTheSameConfigAsTheExplicitSettings) {
  Scenario shorthand = load(R"("consistency": "QUORUM", "data_size": "3MiB",
      "cluster": {"node": {"cores": 8}}, "workload": {"value_size": "1KiB"})")
                           .scenario(0);
  Scenario explicit_form = load(R"("cluster": {"node": {"servers": 8}},
      "store": {"replication": {"read_quorum": 2, "write_quorum": 2, "read_from": "quorum"}},
      "workload": {"value_size": "1KiB", "keys": {"count": 1024}})")
                               .scenario(0);
  EXPECT_EQ(resolved_config(shorthand), resolved_config(explicit_form));
}

TEST_F(Shorthands, SweptValuesAppearInTablesAndCsvFiles) {
  const InFreshFolder folder{"swept_shorthands"};
  std::ofstream{"c.json"} << R"({"duration": "100ms", "data_size": "3MiB",
      "workload": {"arrivals": {"rate": "10k/s"}}})";
  const Spoken s = say({"sweep", "c.json", "--over", "consistency=ONE,ALL", "--out", "r"});
  ASSERT_EQ(s.status, 0) << s.err;
  EXPECT_NE(s.out.find("\n  ONE "), std::string::npos) << s.out;
  EXPECT_EQ(s.out.find("R=1"), std::string::npos) << "the header has no swept setting\n" << s.out;
  EXPECT_NE(read_entire_file("r/index.csv").find(".json,ALL,"), std::string::npos);
  const ConfigFile objects =
      load(R"("sweep": {"grid": {"/store/replication": [{"consistency": "ONE"}]}})");
  EXPECT_EQ(setting_text(objects.points[0], "/store/replication"), "ONE");
}

TEST_F(Shorthands, ShorthandKeysAreInTheSchemaExplainAndCompletion) {
  const auto schema = nlohmann::json::parse(say({"schema", "config"}).out);
  const std::string script = say({"completion", "bash"}).out;
  for (const std::string name :
       {"cluster.node.cores", "slo", "consistency", "store.consistency",
        "store.replication.consistency", "data_size", "store.data_size", "workload.data_size"}) {
    std::string location = "/properties/";
    for (const char c : name) location += c == '.' ? "/properties/" : std::string{c};
    EXPECT_TRUE(schema.contains(nlohmann::json::json_pointer{location + "/description"})) << name;
    EXPECT_NE(script.find(" " + name + " "), std::string::npos) << name;
    EXPECT_NE(say({"explain", name}).out.find(" (setting)\n"), std::string::npos) << name;
  }
  EXPECT_TRUE(
      say({"explain", "cores"}).out.starts_with("cores is an alias of cluster.node.servers.\n"));
}

}  // namespace
}  // namespace shardsim
