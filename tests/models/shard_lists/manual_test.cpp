// Goal: the commands in docs/your_data.md produce correct shard lists. Method: run them in a
// shell in which each product's tool is a script that prints a sample in the tool's format.
#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>

#include "tests/models/shard_lists/listed_shards.h"
#include "tests/support/paths.h"

namespace shardsim {
namespace {

class ShardListManual : public ListedShards {
 protected:
  /// The first code block after `heading`.
  static std::string code_block_after(const std::string& heading) {
    std::ifstream file{source_path("docs/your_data.md")};
    const std::string page{std::istreambuf_iterator<char>{file}, {}};
    const std::size_t first = page.find('\n', page.find("```", page.find(heading + "\n"))) + 1;
    return page.substr(first, page.find("```", first) - first);
  }
  void install_script(const std::string& name, const std::string& body) const {
    std::ofstream{folder_ + name} << "#!/bin/sh\n" << body;
    std::filesystem::permissions(folder_ + name, std::filesystem::perms::owner_all);
  }
  void install_tool_that_prints(const std::string& name, const std::string& output) const {
    install_script(name, "cat <<'END'\n" + output + "END\n");
  }
  ShardList run_commands_after(const std::string& heading) const {
    install_script("commands", fmt::format("set -e\ncd '{}'\nPATH=\"$PWD:$PATH\"\n{}", folder_,
                                           code_block_after(heading)));
    EXPECT_EQ(std::system(fmt::format("'{}commands'", folder_).c_str()), 0);
    return read_shard_list(folder_ + "shards.txt", "shards.txt");
  }
};

constexpr const char* kKafkaLogDirs =
    "Querying brokers for log directories information\n"
    "Received log directory information from brokers 1,2,3\n"
    R"({"brokers":[{"broker":1,"logDirs":[{"partitions":[)"
    R"({"partition":"orders-0","size":3000,"offsetLag":0,"isFuture":false},)"
    R"({"partition":"orders-1","size":1000,"offsetLag":0,"isFuture":false}],)"
    R"("error":null,"logDir":"/data"}]},{"broker":2,"logDirs":[{"partitions":[)"
    R"({"partition":"orders-1","size":900,"offsetLag":7,"isFuture":false}],)"
    R"("error":null,"logDir":"/data"}]},{"broker":3,"logDirs":[{"partitions":[)"
    R"({"partition":"orders-0","size":3000,"offsetLag":0,"isFuture":false}],)"
    R"("error":null,"logDir":"/data"}]}],"version":1})"
    "\n";

TEST_F(ShardListManual, KafkaCommandsGiveLeadersSizesAndRacks) {
  install_tool_that_prints(
      "kafka-topics.sh",
      "Topic: orders\tTopicId: x1\tPartitionCount: 2\tReplicationFactor: 2\tConfigs: a=1,b=2\n"
      "\tTopic: orders\tPartition: 0\tLeader: 3\tReplicas: 1,3\tIsr: 3,1\tElr: \tLastKnownElr: \n"
      "\tTopic: orders\tPartition: 1\tLeader: 2\tReplicas: 2,1\tIsr: 2,1\tElr: \tLastKnownElr: \n");
  install_tool_that_prints("kafka-log-dirs.sh", kKafkaLogDirs);
  install_tool_that_prints("kafka-broker-api-versions.sh",
                           "k3:9092 (id: 3 rack: b isFenced: false) -> (\n"
                           "\tProduce(0): 0 to 9 [usable: 9],\n)\n"
                           "k1:9092 (id: 1 rack: a) -> (\n)\nk2:9092 (id: 2 rack: b) -> (\n)\n");
  const ShardList list = run_commands_after("### Kafka");
  EXPECT_EQ(list.product_name(), "kafka");
  ASSERT_EQ(leaders_of(list), (Names{"broker3", "broker2"}));
  EXPECT_EQ(list.copies, 2u);
  EXPECT_EQ(list.shards[0].size, 3000);
  EXPECT_EQ(list.shards[1].size, 1000);
  EXPECT_EQ(racks_of(list),
            (Names{"region0/zone0/rack0", "region0/zone1/rack0", "region0/zone1/rack0"}));
  // Only leaders serve reads, so broker 3 gets 3/4 of them: 2.25 times the mean. With 4,000
  // requests and seed 1, the tolerance is five standard errors.
  const Json m = run(R"({ "duration": "2s", "cluster": { "nodes": 3 },
    "store": { "shards": { "file": "shards.txt" } },
    "workload": { "arrivals": { "rate": 2000 }, "keys": { "count": 600 }, "mix": { "get": 1 } } })",
                     folder_);
  EXPECT_NEAR(m["hotspot"]["node_requests"]["max_over_mean"].get<double>(), 2.25, 0.1);
}

TEST_F(ShardListManual, ImportOfOnlyKafkaLogDirsOutputAssumesEvenlySpreadLeaders) {
  const ShardList list = read(kKafkaLogDirs);
  EXPECT_TRUE(list.has_assumed_leaders);
  EXPECT_EQ(leaders_of(list), (Names{"broker3", "broker1"}));
}

TEST_F(ShardListManual, CassandraCommandGivesRangeSizesAndRacks) {
  const auto range = [](const char* start, const char* end, const char* host, const char* rack) {
    return fmt::format(
        "\tTokenRange(start_token:{0}, end_token:{1}, endpoints:[{2}, 10.0.0.9], "
        "rpc_endpoints:[0.0.0.0, 0.0.0.0], endpoint_details:[EndpointDetails(host:{2}, "
        "datacenter:dc1, rack:{3}), EndpointDetails(host:10.0.0.9, datacenter:dc2, rack:r1)])\n",
        start, end, host, rack);
  };
  install_tool_that_prints("nodetool", "Schema Version:0-0-0\nTokenRange: \n" +
                                           range("-4611686018427387904", "0", "10.0.0.1", "r1") +
                                           range("0", "-4611686018427387904", "10.0.0.2", "r2"));
  const ShardList list = run_commands_after("### Cassandra");
  EXPECT_EQ(list.product_name(), "cassandra");
  ASSERT_EQ(leaders_of(list), (Names{"10.0.0.1", "10.0.0.2"}));
  EXPECT_DOUBLE_EQ(list.shards[1].size, 3 * list.shards[0].size);
  EXPECT_EQ(racks_of(list),
            (Names{"region0/zone0/rack0", "region0/zone1/rack0", "region1/zone0/rack0"}));
}

TEST_F(ShardListManual, DocumentedMongoCommandExportsShardSizesAboveTwoGibibytesExactly) {
  if (std::system("command -v node >/dev/null") != 0) GTEST_SKIP() << "node stands in for mongosh";
  // Like mongosh's Long, the large size is an object that converts to its digits.
  install_script("mongosh", R"(for script; do :; done
exec node -e 'const print = console.log, db = { orders: { aggregate: () => [
  { shard: "rs0", host: "db1:27018", storageStats: { size: { toString: () => "53687091200" } } },
  { shard: "rs1", host: "db2:27018", storageStats: { size: 1024 } }] } };'"$script"
)");
  const ShardList list = run_commands_after("### MongoDB");
  ASSERT_EQ(leaders_of(list), (Names{"db1:27018", "db2:27018"}));
  EXPECT_EQ(list.shards[0].size, 53687091200);
  EXPECT_EQ(list.shards[1].size, 1024);
}

TEST_F(ShardListManual, DocumentedGenericShardTableImportsWithLeadersLoadsAndZones) {
  const ShardList list = read(code_block_after("### Generic tables"));
  EXPECT_EQ(list.product_name(), "");
  ASSERT_EQ(leaders_of(list), (Names{"db1", "db2"}));
  EXPECT_EQ(list.shards[0].load, 1000);
  EXPECT_EQ(list.topology.domain_mapping_text(), "eu-1a is region0/zone0, eu-1b is region0/zone1");
}

}  // namespace
}  // namespace shardsim
