// Goal: `partition` reports balance, data movement and salting on the terminal and as JSON, reads
// keys from a file, and explains invalid input.
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>

#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

struct BadOption {
  const char* name;
  std::vector<std::string> options;
  const char* error;  ///< after "shardsim: error: "
};

class BadPartition : public testing::TestWithParam<BadOption> {};

TEST_P(BadPartition, InvalidPartitionCommandPrintsTheExactError) {
  std::vector<std::string> arguments{"partition"};
  for (const std::string& o : GetParam().options) arguments.push_back(o);
  const Spoken said = say(arguments);
  EXPECT_EQ(said.status, 2);
  EXPECT_EQ(said.out, "");
  EXPECT_EQ(said.err, std::string{"shardsim: error: "} + GetParam().error + "\n");
}

// clang-format off
const BadOption kBadOptions[] = {
    {"no nodes", {"--nodes", "0"}, "--nodes: /lab/nodes: 0 is out of range; 1 to 100000"},
    {"nodes as a word", {"--nodes", "ten"}, "--nodes: /lab/nodes: \"ten\" is not a whole number such as 1000, \"10k\" or \"1G\"; 1 to 100000"},
    {"no keys", {"--keys", "0"}, "--keys: /lab/keys: 0 is out of range; 1 to 10000000000"},
    {"the last node leaves", {"--nodes", "3", "--remove", "3"}, "--remove: /lab/remove: can't remove 3 of 3 nodes (/lab/nodes), since one must remain; at most 2"},
    {"more leave than there are", {"--remove", "12"}, "--remove: /lab/remove: can't remove 12 of 10 nodes (/lab/nodes), since one must remain; at most 9"},
    {"a node that is not there leaves", {"--remove-nodes", "3,17"}, "--remove-nodes: /lab/remove_nodes: there is no node 17; they are 0 to 9 (/lab/nodes)"},
    {"a node leaves twice", {"--remove-nodes", "3,3"}, "--remove-nodes: /lab/remove_nodes: node 3 is listed more than once"},
    {"weight of zero", {"--weights", "1,0"}, "--weights: /lab/weights/1/weight: 0 is out of range; above 0 and at most 1000000000"},
    {"negative weight", {"--weights=-1"}, "--weights: /lab/weights/0/weight: -1 is out of range; above 0 and at most 1000000000"},
    {"more weights than nodes", {"--weights", "1,1,1", "--nodes", "2"}, "--weights: /lab/weights: the weights cover 3 nodes, but there are 2 (/lab/nodes)"},
    {"weights that can't be followed", {"--weights", "1,2", "--strategies", "ring,jump"}, "--strategies: /lab/strategies/1: \"jump\" does not support node weights; give all nodes the same weight (/lab/weights), or choose a weighted strategy such as \"ring\", \"rendezvous\" or \"straw2\""},
    {"more replicas than nodes", {"--replicas", "4", "--nodes", "3"}, "--replicas: /lab/replicas: 4 replicas on distinct nodes need as many nodes (/lab/nodes); at most 3"},
    {"unknown strategy", {"--strategies", "modulo,rong"}, "--strategies: /lab/strategies/1/strategy: there is no \"rong\"; one of \"modulo\", \"ring\", \"ketama\", \"jump\", \"rendezvous\", \"multi_probe\", \"maglev\", \"anchor\", \"dx\", \"memento\", \"bounded_load\", \"straw2\", \"slots\", \"range\", \"directory\", \"kafka\"; did you mean \"ring\"?"},
    {"more nodes than a Maglev table's slots", {"--strategies", "maglev", "--nodes", "70000", "--keys", "10"}, "--strategies: /lab/strategies/0: a table of 65537 slots (/lab/strategies/0/table_size) is too small for 70000 nodes; try 70001"},
    {"more nodes than slots", {"--strategies", "slots", "--nodes", "20000", "--keys", "10"}, "--strategies: /lab/strategies/0: 16384 slots (/lab/strategies/0/slots) are too few for 20000 nodes: a node of weight 1 (/lab/weights) would get less than one slot; use at least 20000 slots"},
    {"a setting without its value", {"--strategies", "jump,ring:virtual_nodes"}, "--strategies: \"ring:virtual_nodes\": expected NAME=VALUE after a colon, such as ring:virtual_nodes=256"},
    {"an unknown setting of a strategy", {"--strategies", "ring:virtual_node=16"}, "--strategies: /lab/strategies/0/virtual_node: there is no such setting; did you mean \"virtual_nodes\"?"},
    {"a repeated setting", {"--strategies", "ring:virtual_nodes=1:virtual_nodes=2"}, "--strategies: \"ring:virtual_nodes=1:virtual_nodes=2\": virtual_nodes is set twice"},
    {"a setting out of range", {"--strategies", "ring:virtual_nodes=0"}, "--strategies: /lab/strategies/0/virtual_nodes: 0 is out of range; 1 to 65536"},
    {"a Maglev table that is not prime", {"--strategies", "maglev:table_size=1000", "--keys", "10"}, "--strategies: /lab/strategies/0: a table of 1000 slots (/lab/strategies/0/table_size) is not of prime size; try 1009"},
    {"a new weight without its node", {"--reweight", "2"}, "--reweight: \"2\" is not NODE=WEIGHT, such as 0=2"},
    {"a new weight of zero", {"--reweight", "1=0"}, "--reweight: /lab/reweight/0/weight: 0 is out of range; above 0 and at most 1000000000"},
    {"a new weight for a node that is not there", {"--reweight", "10=2"}, "--reweight: /lab/reweight: there is no node 10; they are 0 to 9 (/lab/nodes)"},
    {"two new weights for a node", {"--reweight", "1=2,1=3"}, "--reweight: /lab/reweight: node 1 has more than one new weight"},
    {"new weights that can't be followed", {"--reweight", "1=2", "--strategies", "jump"}, "--strategies: /lab/strategies/0: \"jump\" does not support node weights; give all nodes the same weight (/lab/weights), or choose a weighted strategy such as \"ring\", \"rendezvous\" or \"straw2\" (once the weights of /lab/reweight have changed)"},
    {"an unknown spread", {"--spread", "racks"}, "--spread: /lab/spread: there is no \"racks\"; one of \"node\", \"rack\", \"zone\"; did you mean \"rack\"?"},
    {"an empty name of a strategy", {"--strategies", "ring,"}, "--strategies: /lab/strategies/1/strategy: there is no \"\"; one of \"modulo\", \"ring\", \"ketama\", \"jump\", \"rendezvous\", \"multi_probe\", \"maglev\", \"anchor\", \"dx\", \"memento\", \"bounded_load\", \"straw2\", \"slots\", \"range\", \"directory\", \"kafka\""},
    {"no such file", {"--key-file", "/none/such"}, "--key-file: /lab/key_file: /none/such: there is no such file"},
    {"no salt", {"--salt", "0"}, "--salt: /lab/salt: 0 is out of range; 1 to 10000"},
    {"unknown option", {"--strategy", "ring"}, "there is no option --strategy; did you mean \"--strategies\"? (see shardsim --help)"},
};
// clang-format on
INSTANTIATE_TEST_SUITE_P(Each, BadPartition, testing::ValuesIn(kBadOptions), [](const auto& i) {
  std::string name = i.param.name;
  for (char& c : name) {
    if (!std::isalnum(static_cast<unsigned char>(c))) c = '_';
  }
  return name;
});

const std::vector<std::string> kFewKeys{"partition", "--keys", "10k",      "--nodes", "10",
                                        "--add",     "1",      "--remove", "3"};

Spoken small(const std::vector<std::string>& more) {
  std::vector<std::string> arguments = kFewKeys;
  arguments.insert(arguments.end(), more.begin(), more.end());
  return say(arguments);
}

void expect_parts(const Spoken& said, std::initializer_list<const char*> parts,
                  bool present = true) {
  EXPECT_EQ(said.status, 0) << said.err;
  for (const char* part : parts) {
    EXPECT_EQ(said.out.contains(part), present) << part << "\n" << said.out;
  }
}

TEST(Partition, VerboseOutputShowsImbalanceDataMovedLookupCostAndHotKeys) {
  const Spoken said = small({"--strategies", "modulo,ring", "--salt", "8", "--verbose"});
  expect_parts(said, {"key imbalance", "lower bound", "random hash", "cv", "salted writes",
                      "salted reads", "10 to 11 nodes", "10 to 7 nodes", "ideal (1/n)",
                      "between existing nodes", "memory", "lookup on this machine", "node 9",
                      "hottest keys", "read fan-out", "read amplification"});
  std::istringstream lines{said.out};
  for (std::string line; std::getline(lines, line);) EXPECT_LE(display_width(line), 80U) << line;
}

TEST(Partition, DefaultOutputStatesAssumptionsAndOmitsDetails) {
  const Spoken said = small({});
  EXPECT_TRUE(
      said.out.starts_with("partition: 10.0k keys, Zipf 0.99, 10 nodes, RF 1\n"
                           "Assumed: 128 vnodes for ring, the last nodes leave\n"))
      << said.out;
  expect_parts(said, {"node 9", "cv", "memory"}, false);
  EXPECT_LE(std::ranges::count(said.out, '\n'), 30) << said.out;
}

TEST(Partition, SmallKeySetIsListedWithOwnerNodesBeforeAndAfterResize) {
  std::vector<std::string> command{"partition",    "--keys", "12",       "--nodes", "4",
                                   "--strategies", "modulo", "--remove", "0"};
  std::istringstream lines{say(command).out};
  command.emplace_back("--json");
  const auto keys = nlohmann::json::parse(say(command).out)["strategies"][0]["each_key"];
  ASSERT_EQ(keys.size(), 12U);
  std::string line;
  while (std::getline(lines, line) && !line.empty()) continue;  // the setup
  std::getline(lines, line);
  EXPECT_EQ(line, "  each key, 4 to 5 nodes  modulo");
  for (const auto& key : keys) {
    std::getline(lines, line);
    EXPECT_TRUE(line.starts_with("  " + key["name"].get<std::string>() + " ")) << line;
    EXPECT_NE(line.find("  " + key["nodes"][0].dump()), std::string::npos) << line;
    EXPECT_TRUE(line.ends_with(key["add"][0].dump())) << line;
  }
  EXPECT_EQ(small({}).out.find("each key"), std::string::npos);
}

TEST(Partition, LabelsStrategiesByTheirSettings) {
  const std::vector<std::string> two{"--strategies",
                                     "ring:virtual_nodes=4,jump,ring:virtual_nodes=256"};
  const Spoken said = small(two);
  expect_parts(said, {"  ring, 4 vnodes  ", "  ring, 256 vnodes  ", "  jump  "});
  expect_parts(small({"--strategies", "ring:virtual_nodes=1,ring,directory:partitions=64", "-v"}),
               {"\nring, 1 vnode\n", "\nring, 128 vnodes\n", "\ndirectory, partitions=64\n"});
  std::istringstream lines{said.out};
  for (std::string line; std::getline(lines, line);) EXPECT_LE(display_width(line), 80U) << line;
  std::vector<std::string> json = two;
  json.emplace_back("--json");
  const auto metrics = nlohmann::json::parse(small(json).out);
  EXPECT_EQ(metrics["strategies"][0]["strategy"], "ring");
  EXPECT_EQ(metrics["strategies"][0]["settings"], "virtual_nodes=4");
  EXPECT_EQ(metrics["strategies"][1]["settings"], "");
  EXPECT_LT(metrics["strategies"][2]["exact_shares"]["cv"],
            metrics["strategies"][0]["exact_shares"]["cv"]);
}

TEST(Partition, ShowsDataMovedByReweighting) {
  const Spoken said = small({"--strategies", "rendezvous", "--reweight", "0=2,3=0.5"});
  EXPECT_EQ(said.status, 0) << said.err;
  for (const char* part : {"new weights", "between other nodes"}) {
    EXPECT_NE(said.out.find(part), std::string::npos) << part;
  }
  EXPECT_EQ(small({"--strategies", "rendezvous"}).out.find("new weights"), std::string::npos);
}

TEST(Partition, RacksOptionWarnsUnlessReplicationIsRackAware) {
  const Spoken said =
      small({"--strategies", "jump", "--racks", "2", "-q", "--spread", "rack", "--replicas", "2"});
  EXPECT_EQ(said.status, 0);
  const Spoken loud = small({"--strategies", "jump", "--racks", "2"});
  EXPECT_EQ(loud.err,
            "shardsim: warning: --racks: /lab/racks: it changes nothing here: replicas go to any "
            "distinct nodes (/lab/spread)\n");
}

TEST(Partition, QuietPrintsOnlyTheSummary) {
  const Spoken said = small({"--strategies", "jump", "-q"});
  EXPECT_EQ(said.out.find("Imbalance: "), 0U) << said.out;
  expect_parts(said, {"\nAdd 1 node: data moved ", "; ideal 9.09%\nAfter add: imbalance ",
                      "\nRemove 3 nodes: data moved ", "; ideal 30.0%\nAfter remove: imbalance "});
  expect_parts(said, {"max/mean"}, false);
}

Spoken summary_without_resizing(std::vector<std::string> options) {
  options.insert(options.begin(), {"partition", "-q", "--add", "0", "--remove", "0"});
  return say(options);
}

TEST(Partition, SummaryHasTheImbalanceAfterReweighting) {
  const Spoken said =
      summary_without_resizing({"--keys", "10k", "--zipf", "0", "--nodes", "8", "--strategies",
                                "directory:partitions=8", "--reweight", "0=0.5"});
  expect_parts(said, {"Imbalance: 1.02x; ",
                      "\nReweight: data moved 0%; ideal 5.83%\nAfter reweight: imbalance 1.89x\n"});
}

TEST(Partition, SummarySaysWhenMoreVnodesCannotHelp) {
  const auto ring = [](const char* zipf, const char* strategies) {
    return summary_without_resizing({"--keys", "10k", "--zipf", zipf, "--nodes", "180",
                                     "--replicas", "3", "--strategies", strategies});
  };
  expect_parts(ring("0", "ring:virtual_nodes=512"), {"Cause: a random hash is as uneven"});
  expect_parts(ring("2", "ring:virtual_nodes=512"), {"Cause: the lower bound explains"});
  expect_parts(ring("0", "ring:virtual_nodes=1,ring:virtual_nodes=512"), {"Cause"}, false);
}

// One key has 80% of the load and 4 salts, so a read fetches 0.8 * 4 + 0.2 = 3.4 salted keys.
TEST(Partition, ReportsSaltedWritesAndReadsSeparately) {
  const InFreshFolder folder{"partition_salts"};
  std::ofstream{"keys.csv"} << "key,requests\nhot,8\na,1\nb,1\n";
  const auto salted = [](std::vector<std::string> options) {
    options.insert(options.end(), {"--key-file", "keys.csv", "--salt", "4", "--salted-keys", "1"});
    return summary_without_resizing(options);
  };
  // One node has two salts and both other keys. Against a mean of 0.5, it gets 2 * 0.2 + 0.2 of the
  // writes and 2 * 0.8 + 0.2 of the reads.
  expect_parts(salted({"--nodes", "2", "--strategies", "modulo"}),
               {"Salted writes: imbalance 1.20x\n",
                "Salted reads: read amplification 3.40x; max load over the unsalted mean 3.60x\n"});
  // The node with 3/4 of the weight owns all salted keys: 1 / 0.75 for writes, 3.4 / 0.75 for
  // reads.
  expect_parts(salted({"--nodes", "2", "--weights", "3", "--strategies", "rendezvous"}),
               {"Salted writes: imbalance 1.33x\n", "unsalted mean 4.53x\n"});
  // Above 1,000 nodes the metrics have no per-node shares.
  expect_parts(salted({"--nodes", "1001", "--strategies", "jump"}), {"unsalted mean at least "});
}

TEST(Partition, JsonIsDeterministicExceptForTimings) {
  const auto json_of = [] {
    return nlohmann::json::parse(small({"--strategies", "modulo,jump", "--json"}).out);
  };
  nlohmann::json once = json_of();
  nlohmann::json again = json_of();
  EXPECT_EQ(once["strategies"][0]["strategy"], "modulo");
  for (const char* change : {"add", "remove"}) {
    for (const char* number :
         {"keys_moved_fraction", "least_fraction", "moved_between_survivors_fraction"}) {
      EXPECT_TRUE(once["strategies"][1][change][number].is_number()) << change << number;
    }
  }
  EXPECT_GT(once["run"]["measured"]["/strategies/1/lookup_ns"], 0);
  once.erase("run");
  again.erase("run");
  EXPECT_EQ(once, again);
  EXPECT_NE(once, nlohmann::json::parse(
                      small({"--strategies", "modulo,jump", "--json", "--seed", "2"}).out));
}

TEST(Partition, ComparesAllStrategies) {
  const auto all = nlohmann::json::parse(small({"--strategies", "all", "--json"}).out);
  EXPECT_EQ(all["strategies"].size(), built_in().placements.size());
}

TEST(Partition, WritesARepeatableResultAndCsvTables) {
  const InFreshFolder folder{"partition_out"};
  EXPECT_EQ(small({"--out", "deep/r.json", "--csv", "tables", "-q"}).status, 0);
  const Spoken again = say({"run", "deep/r.json"});
  EXPECT_EQ(again.status, 0) << again.err;
  EXPECT_NE(again.out.find("bit-identical"), std::string::npos) << again.out;
  std::ifstream table{"tables/strategies.csv"};
  std::string titles;
  std::getline(table, titles);
  EXPECT_NE(titles.find("add_keys_moved_fraction"), std::string::npos) << titles;
}

TEST(Partition, WarnsOfOptionsWithoutEffect) {
  const InFreshFolder folder{"partition_file"};
  std::ofstream{"keys.txt"} << "a\nb\na\n";
  const Spoken said = say({"partition", "--key-file", "keys.txt", "--zipf", "1"});
  EXPECT_EQ(said.status, 0);
  EXPECT_EQ(
      said.err,
      "shardsim: warning: --zipf: /lab/zipf: it changes nothing here: the file (/lab/key_file) "
      "gives each key's popularity\n");
  EXPECT_NE(said.out.find("66.7%"), std::string::npos) << said.out;
}

TEST(Partition, RefusesAFileWithoutKeys) {
  const InFreshFolder folder{"partition_empty"};
  std::ofstream{"keys.txt"} << "";
  const Spoken said = say({"partition", "--key-file", "keys.txt"});
  EXPECT_EQ(said.status, 2);
  EXPECT_EQ(said.err,
            "shardsim: error: keys.txt: the file has no keys; expected one key per line\n");
}

// Keys are any bytes but NUL. All are counted, and the terminal and JSON output stay valid.
TEST(Partition, AcceptsArbitraryBytesAsKeys) {
  const InFreshFolder folder{"partition_bytes"};
  std::ofstream{"keys.txt", std::ios::binary} << "a\bb\n\xff\x31\n\x1b[31mred\n\xff\x31\n";
  const std::vector<std::string> command{"partition", "--key-file",   "keys.txt", "--nodes",
                                         "2",         "--strategies", "jump"};
  const Spoken said = say(command);
  EXPECT_EQ(said.status, 0) << said.err;
  EXPECT_NE(said.out.find("  a?b "), std::string::npos) << said.out;
  EXPECT_NE(said.out.find("  ?[31mred "), std::string::npos);
  EXPECT_NE(said.out.find(R"(  \xFF1 )"), std::string::npos);
  std::vector<std::string> json = command;
  json.insert(json.end(), {"--json", "--names"});
  const auto metrics = nlohmann::json::parse(say(json).out);
  EXPECT_EQ(metrics["keys"], 3);
  EXPECT_EQ(metrics["hot_keys"][0]["share"], 0.5);
  EXPECT_EQ(metrics["hot_keys"][0]["name"], R"(\xFF1)");
  EXPECT_EQ(metrics["hot_keys"][1]["name"], "a\bb");
}

TEST(Lab, RejectsInvalidStudyConfigs) {
  const InFreshFolder folder{"lab_bad"};
  const auto error_of = [](const std::string& text) {
    std::ofstream{"c.json"} << text;
    return say({"check", "--strict", "c.json"}).err;
  };
  const std::string lab = R"({"system": "lab", "lab": {"study": "placements", )";
  EXPECT_EQ(error_of(lab + R"("strategies": []}})"),
            "shardsim: error: c.json:1: /lab/strategies: the list is empty; name at least one "
            "strategy\n");
  EXPECT_EQ(error_of(lab + R"("strategies": [{"virtual_nodes": 3}, "jump"]}})")
                .find("shardsim: error: c.json:1: /lab/strategies/0: has no \"strategy\"; one of "),
            0U);
  EXPECT_EQ(error_of(lab + R"("strategies": [{"strategy": "maglev", "table_size": 1000}]}})")
                .find("shardsim: error: c.json:1: /lab/strategies/0: "),
            0U);
  EXPECT_EQ(error_of(R"({"system": "lab", "cluster": {"nodes": 3}})"),
            "shardsim: error: c.json:1: /cluster: it is a setting of \"kv_store\", which is not "
            "chosen here\n");
  EXPECT_EQ(
      error_of(R"({"system": "lab", "expect": [{"metric": "rebalance.bytes", "at_most": 3}]})")
          .find("shardsim: error: c.json:1: /expect/0/metric: "),
      0U);
  EXPECT_EQ(
      error_of(R"({"system": "lab", "expect": [{"metric": "hotspot.node.max_over_mean",
                        "at_most": 3}]})"),
      "shardsim: error: c.json:1: /expect/0/metric: /metrics/hotspot/node/max_over_mean is no "
      "metric "
      "of the study \"placements\"; did you mean \"/metrics/strategies/0/keys/max_over_mean\"?\n");
}

TEST(Lab, RejectsALabSectionInAnotherSystem) {
  const InFreshFolder folder{"lab_forgotten"};
  for (const char* system : {"", R"("system": "kv_store", )"}) {
    std::ofstream{"c.json"} << "{" << system << R"("lab": {"study": "placements"}})";
    for (const char* command : {"run", "check"}) {
      const Spoken said = say({command, "c.json"});
      EXPECT_EQ(said.status, 2);
      EXPECT_EQ(said.err,
                "shardsim: error: c.json:1: /lab: studies need \"system\": \"lab\"; set it, or "
                "leave this section out\n");
    }
  }
}

TEST(Lab, CheckCommandGivesNoTimeOrMemoryEstimateForALabStudy) {
  const InFreshFolder folder{"lab_estimate"};
  std::ofstream{"c.json"} << R"({"system": "lab", "lab": {"study": "placements"}})";
  EXPECT_EQ(say({"check", "c.json"}).out,
            "c.json: no warning, 0 notes; 1 run, no estimate of a study's time and memory\n");
  const auto json = nlohmann::json::parse(say({"check", "--json", "c.json"}).out);
  EXPECT_TRUE(json[0]["estimate"].is_null());
}

TEST(Lab, SweepOverALabStudySettingWritesPointResultsAndAnIndexCsv) {
  const InFreshFolder folder{"lab_sweep"};
  std::ofstream{"c.json"} << R"({"system": "lab", "name": "s",
      "lab": {"study": "placements", "keys": 1000, "strategies": ["modulo"]},
      "sweep": {"grid": {"/lab/nodes": [4, 8]}},
      "expect": [{"metric": "strategies.0.load.max_over_mean",
                  "of": {"/lab/nodes": 4}, "at_most": 4}]})";
  const Spoken said = say({"run", "c.json"});
  EXPECT_EQ(said.status, 0) << said.err;
  EXPECT_TRUE(std::filesystem::exists("results/s/001_nodes-8.json"));
  std::ifstream index{"results/s/index.csv"};
  std::string titles;
  std::getline(index, titles);
  EXPECT_NE(titles.find("strategies.0.add.keys_moved_fraction"), std::string::npos) << titles;
}

}  // namespace
}  // namespace shardsim
