// Goal: every output format of redis-cli and valkey-cli gives the same cluster. Method: parse
// samples with the structure of Valkey 9.1's output.
#include <gtest/gtest.h>

#include <fstream>
#include <string>

#include "models/shard_lists/slot_map.h"
#include "sim/engine/error.h"
#include "tests/models/shard_lists/listed_shards.h"

namespace shardsim {
namespace {

TEST_F(ListedShards, ValkeyShardsAreTheSameInEveryOutputFormat) {
  const std::string json = R"([
    {"slots":[0,99,101,16383],"nodes":[{"id":"b","port":3,"ip":"::1","hostname":"","role":"replica"},
      {"id":"a","port":4,"ip":"::1","hostname":"nodes","role":"master"}],"id":"s1"},
    {"slots":[],"nodes":[{"id":"c","port":1,"ip":"::1","role":"master"}],"id":"s2"},
    {"slots":[100,100],"nodes":[{"id":"d","port":2,"ip":"::1","role":"master"}],"id":"s3"}])";
  const std::string raw =
      "slots\n0\n99\n101\n16383\nnodes\nid\nb\nport\n3\nip\n::1\nhostname\n\nrole\nreplica\n"
      "id\na\nport\n4\nip\n::1\nhostname\nnodes\nrole\nmaster\nid\ns1\n"
      "slots\n\nnodes\nid\nc\nport\n1\nip\n::1\nrole\nmaster\nid\ns2\n"
      "slots\n100\n100\nnodes\nid\nd\nport\n2\nip\n::1\nrole\nmaster\nid\ns3";
  std::string csv = "\"";
  for (const char c : raw) csv += c == '\n' ? std::string{"\",\""} : std::string{c};
  const std::string with_sorted_keys = Json::parse(json).dump(2);
  for (const std::string& text :
       {json, with_sorted_keys, raw, "> cluster shards\n" + raw, csv + '"'}) {
    SCOPED_TRACE(text);
    const ShardList list = read(text);
    EXPECT_EQ(list.all_node_names(), (Names{"::1:2", "::1:3", "::1:4", "::1:1"}));
    ASSERT_EQ(list.shards.size(), 2u);
    EXPECT_EQ(list.shards[0].name, "0-99,101-16383");
    EXPECT_EQ(list.shards[0].nodes, (std::vector<std::uint32_t>{2, 1}));
    EXPECT_EQ(list.shards[1].nodes, (std::vector<std::uint32_t>{0}));
  }
}

TEST_F(ListedShards, FailedRedisMasterWithASuccessorIsLeftOut) {
  const ShardList list = read(R"([{"slots":[0,16383],"nodes":[
      {"id":"a","port":1,"ip":"h","role":"master","health":"online"},
      {"id":"b","port":2,"ip":"h","role":"master","health":"fail"}]}])");
  EXPECT_EQ(list.all_node_names(), Names{"h:1"});
  EXPECT_EQ(list.failing_nodes, Names{"h:2 (fail; left out)"});
}

TEST_F(ListedShards, SlotMapNeedsExactlyOneMasterForEachSlot) {
  const auto with_second_range = [&](const std::string& range) {
    read("a h:1@2 master - 0 0 1 connected 0-99\nb h:2@3 master - 0 0 1 connected " + range);
    return read_slot_map(folder_ + "list", "list");
  };
  EXPECT_EQ(with_second_range("100-16383").owners.at(100), NodeId{1});
  for (const char* range : {"101-16383", "99-16383", "100-16384", "16383-100", "100-"})
    EXPECT_THROW(with_second_range(range), UsageError) << range;
}

// The slot ranges and each master's DBSIZE were recorded on Valkey 9.1.0, after two reshardings
// and a failover.
TEST_F(ListedShards, KeysPerMasterEqualThoseOfAReshardedValkeyCluster) {
  read(R"(a h:7402@1 master - 0 0 2 connected 11157-16383
b h:7407@1 master - 0 0 6 connected
c h:7403@1 master - 0 0 7 connected 0-232 5461-5694 10923-11155
d h:7400@1 myself,master - 0 0 8 connected 233-5460 11156
e h:7401@1 slave f 0 0 9 connected
f h:7406@1 master - 0 0 9 connected 5695-10922
)");
  std::ofstream keys{folder_ + "keys"};
  for (int i = 0; i < 15000; ++i) keys << "user:" << i << '\n';
  for (int i = 0; i < 5000; ++i) keys << "{cart" << i % 37 << "}:" << i << '\n';
  keys.close();
  const auto run_with = [&](const std::string& more) {
    return run(R"({"system": "lab", "lab": {"study": "placements", "shard_list": "list",
                   "key_file": "keys")" +
                   more + "}}",
               folder_);
  };
  const Json metrics = run_with(R"(, "add": 1)");
  Json counts;
  for (const Json& node : metrics["listed_nodes"]) counts[node.value("name", "")] = node["keys"];
  EXPECT_EQ(
      counts,
      (Json{{"h:7400", 6288}, {"h:7402", 6671}, {"h:7403", 608}, {"h:7406", 6433}, {"h:7407", 0}}));
  // Three masters give up all but a sixth of the slots each, rounded up.
  EXPECT_NEAR(metrics["strategies"][0]["add"]["exact_moved_fraction"].get<double>(),
              (16384 - 700 - 3 * 2731) / 16384.0, 1e-6);
  for (const char* conflict :
       {R"(, "nodes": 3)", R"(, "replicas": 2)", R"(, "strategies": ["ring"])"})
    EXPECT_THROW(run_with(conflict), UsageError) << conflict;
}

}  // namespace
}  // namespace shardsim
