// Goal: `partition` and runs name the hash of named keys, let the user choose it, and count the
// nodes that stay empty. Method: IDs whose low 22 bits are 0 or 1, as Snowflake's at a low rate.
#include <gtest/gtest.h>

#include <fstream>
#include <nlohmann/json.hpp>

#include "tests/cli/built_in.h"
#include "tests/tools/fit/fit_support.h"

namespace shardsim {
namespace {

class KeyHashOption : public testing::Test {
 protected:
  KeyHashOption() {
    std::ofstream ids{"ids.txt"};
    std::ofstream trace{"trace.csv"};
    trace << "time,key\n";
    for (std::uint64_t i = 0; i < 400; ++i) {
      ids << (i << 22) + i % 2 << "\n";
      trace << i << "," << (i << 22) + i % 2 << "\n";
    }
    std::ofstream{"c.json"} << R"({"cluster": {"nodes": 4},
        "store": {"placement": {"strategy": "modulo"}, "replication": {"replicas": 1}},
        "workload": {"trace": {"file": "trace.csv", "time_unit": "ms",
                               "columns": {"time": "time", "key": "key"}}}})";
  }
  static std::vector<std::string> partition(const std::vector<std::string>& options) {
    std::vector<std::string> command{"partition", "--key-file", "ids.txt", "--nodes", "4"};
    command.insert(command.end(), options.begin(), options.end());
    return command;
  }
  static testing::AssertionResult prints(const std::vector<std::string>& command,
                                         const std::vector<std::string>& parts) {
    return fit_support::shows(fit_support::screen_of(command), parts);
  }

  InFreshFolder folder_{"key_hash"};
};

TEST_F(KeyHashOption, IdentityLeavesHalfOfTheNodesEmpty) {
  const auto result = nlohmann::json::parse(
      say(partition({"--strategies", "modulo,modulo:hash=xxh64", "--hash", "identity", "--json"}))
          .out)["strategies"];
  EXPECT_EQ(result[0]["hash"], "identity");
  EXPECT_EQ(result[0]["empty_nodes"], 2);
  EXPECT_EQ(result[0]["keys"]["shares"], nlohmann::json::parse("[0.5, 0.5, 0, 0]"));
  EXPECT_EQ(result[1]["hash"], "xxh64");
  EXPECT_EQ(result[1]["empty_nodes"], 0);
  EXPECT_TRUE(prints(partition({"--strategies", "modulo:hash=identity", "-q"}),
                     {"Key hash: identity", "Empty nodes: 2 of 4", "Imbalance: 2.00x"}));
}

TEST_F(KeyHashOption, PartitionNamesTheHashOfEveryStrategy) {
  EXPECT_TRUE(prints(partition({}), {"Key hash xxh64", "--hash sets"}));
  EXPECT_TRUE(prints(
      partition({"--strategies", "jump,ring,slots,ketama,kafka,range", "--hash", "md5", "-q"}),
      {"md5 (jump, ring), redis_crc16 (slots), ketama_md5 (ketama), murmur2 (kafka), none (range)",
       "CRC-16 is part of the definition", "part of its partitioner"}));
}

TEST_F(KeyHashOption, IsNeverIgnoredSilently) {
  EXPECT_TRUE(prints(partition({"--strategies", "range", "--hash", "md5"}),
                     {"error: --hash: none of --strategies takes it", "for equal hash ranges"}));
  EXPECT_TRUE(prints(partition({"--hash", "sha1"}), {"error: --hash", "murmur3"}));
  EXPECT_TRUE(prints({"partition", "--keys", "100", "--hash", "md5"},
                     {"warning", "generated keys have no names"}));
  std::ofstream{"generated.json"}
      << R"({"store": {"placement": {"strategy": "jump", "hash": "md5"}}})";
  EXPECT_TRUE(prints({"check", "generated.json"}, {"generated keys have no names"}));
  EXPECT_TRUE(prints({"check", "generated.json", "--set", "system=orders"},
                     {"warning", "/store/placement/hash", "only kv_store"}));
}

TEST_F(KeyHashOption, IdentityRefusesKeysThatAreNoIntegers) {
  std::ofstream{"ids.txt", std::ios::app} << "user7\n";
  std::ofstream{"trace.csv", std::ios::app} << "400,user7\n";
  for (const Spoken& said : {say(partition({"--hash", "identity"})),
                             say({"run", "c.json", "--set", "store.placement.hash=identity"})}) {
    EXPECT_EQ(said.status, 2);
    EXPECT_TRUE(fit_support::shows(said.err, {"\"user7\" is not an integer"}));
  }
}

TEST_F(KeyHashOption, ATraceGoesToTheNodesOfTheChosenHash) {
  EXPECT_TRUE(prints({"run", "c.json", "-o", "r.json"}, {"modulo placement (key hash xxh64)"}));
  EXPECT_TRUE(prints({"run", "c.json", "--set", "store.placement.hash=identity", "-o", "r.json"},
                     {"modulo placement (key hash identity)", "2 of 4 got no request"}));
  const auto result = nlohmann::json::parse(read_entire_file("r.json"));
  const auto& requests = result["metrics"]["hotspot"]["node_requests"]["loads"];
  EXPECT_NEAR(requests[0].get<double>(), 200, 1);
  EXPECT_NEAR(requests[1].get<double>(), 200, 1);
}

TEST_F(KeyHashOption, ATraceOnARingLoadsTheNodesThatPartitionPredicts) {
  const auto shares = nlohmann::json::parse(
      say(partition({"--server-names", "a:11211,b:11211,c,d", "--hash", "fnv1a_64", "--json"}))
          .out)["strategies"][0]["keys"]["shares"];
  EXPECT_TRUE(prints({"run", "c.json", "-o", "r.json", "--set",
                      R"(store.placement={"strategy": "ketama", "hash": "fnv1a_64",
                           "server_names": ["a", "b", "c", "d"]})"},
                     {"(key hash fnv1a_64)"}));
  const auto result = nlohmann::json::parse(read_entire_file("r.json"));
  const auto& requests = result["metrics"]["hotspot"]["node_requests"]["loads"];
  for (std::size_t n = 0; n < 4; ++n)
    EXPECT_NEAR(requests[n].get<double>(), 400 * shares[n].get<double>(), 1);
}

TEST_F(KeyHashOption, ServerNamesAreNeverMisreadSilently) {
  EXPECT_TRUE(prints(partition({"--server-names", "a,b,c"}), {"error", "node 3 has no name"}));
  EXPECT_TRUE(prints(partition({"--server-names", "a,b,c,a:11211"}), {"error", "second server"}));
  EXPECT_TRUE(prints(partition({"--server-names", "a,b,,d"}), {"error", "is empty"}));
  EXPECT_TRUE(prints(partition({"--server-names", "a,b,c,d:11211:2"}), {"error", "a weight"}));
  EXPECT_TRUE(prints(partition({"--server-names", "a", "--strategies", "ring"}),
                     {"error", "it applies to ketama"}));
  EXPECT_TRUE(prints(partition({"--server-names", "a,b,c,d"}), {"names from server5 on"}));
}

// The slot is the example of Redis's CLUSTER KEYSLOT. The MD5 digests of 0 to 3 start with c or e,
// in the last quarter of the hash space.
TEST_F(KeyHashOption, AShortKeyListGetsItsPartitionsUnderEverySeed) {
  for (const char* seed : {"1", "2", "3"}) {
    const auto shows = [&](const char* keys, const char* strategies, const char* rows) {
      std::ofstream{"ids.txt"} << keys;
      return prints(partition({"--strategies", strategies, "--seed", seed}),
                    {std::string{"partition of each key "} + rows});
    };
    EXPECT_TRUE(shows("somekey\n", "ring,slots", "slots somekey 11058"));
    EXPECT_TRUE(shows("A\nB\n", "kafka:partitions=3", "kafka, partitions=3 A 1 B 1"));
    EXPECT_TRUE(shows("0\n1\n2\n3\n", "directory:partitions=4:hash=md5",
                      "directory, partitions=4, hash=md5 0 3 1 3 2 3 3 3"));
  }
}

}  // namespace
}  // namespace shardsim
