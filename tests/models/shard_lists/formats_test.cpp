// Goal: shard lists are read as their products mean them. Method: parse samples in each format, and
// compare full runs with analytical values. All runs use seed 1, so the tests are deterministic.
#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <string>
#include <string_view>

#include "sim/engine/error.h"
#include "tests/models/shard_lists/listed_shards.h"

namespace shardsim {
namespace {

TEST_F(ListedShards, ImportsElasticsearchCatShardsOutput) {
  const ShardList list = read(R"(index shard prirep state       docs  store ip        node
logs  0     r      STARTED     3014 31.1mb 10.0.0.2  data-10
logs  0     p      STARTED     3014 31.1mb 10.0.0.1  data-9
logs  1     p      RELOCATING   100    1kb 10.0.0.1  data-9 -> 10.0.0.3 x8 data-11
logs  1     r      UNASSIGNED
)");
  ASSERT_EQ(list.shards.size(), 2u);
  EXPECT_EQ(list.shards[0].name, "logs/0");
  EXPECT_DOUBLE_EQ(list.shards[0].size, 31.1 * 1024 * 1024);
  EXPECT_EQ(list.nodes, (std::vector<std::string>{"data-9", "data-10"}));
  EXPECT_EQ(list.shards[0].nodes, (std::vector<std::uint32_t>{0, 1})) << "the primary first";
  EXPECT_EQ(list.shards[1].size, 1024);
  EXPECT_EQ(list.shards[1].nodes, (std::vector<std::uint32_t>{0}));
}

TEST_F(ListedShards, AcceptInitializingReplicasWithoutSize) {
  const ShardList list = read(R"(index shard prirep state        docs  store ip        node
logs  0     p      STARTED      3014 31.1mb 10.0.0.1  data-9
logs  0     r      INITIALIZING             10.0.0.12 data-10
)");
  ASSERT_EQ(list.shards.size(), 1u);
  EXPECT_DOUBLE_EQ(list.shards[0].size, 31.1 * 1024 * 1024);
  EXPECT_EQ(list.nodes, (std::vector<std::string>{"data-9", "data-10"}));
  EXPECT_EQ(list.shards[0].nodes, (std::vector<std::uint32_t>{0, 1}));
}

TEST_F(ListedShards, ParseCockroachShowRanges) {
  const ShardList list =
      read(R"(  start_key | end_key | range_id | range_size_mb | lease_holder | replicas
------------+---------+----------+---------------+--------------+-----------
  …/1       | …/5     |       51 |          12.5 |            3 | {1,3,10}
  …/5       | …/9     |       52 |          25.0 |            1 | {1,2,3}
(2 rows)
)");
  ASSERT_EQ(list.shards.size(), 2u);
  EXPECT_EQ(list.nodes, (std::vector<std::string>{"1", "2", "3", "10"}));
  EXPECT_EQ(list.copies, 3u);
  EXPECT_EQ(list.shards[0].nodes, (std::vector<std::uint32_t>{2, 0, 3})) << "the leaseholder first";
  EXPECT_NEAR(static_cast<double>(list.hash_upper_bounds()[0]) * 0x1p-64, 1.0 / 3, 1e-9);
}

TEST_F(ListedShards, ParseRedisClusterShardsInResp3AndJson) {
  for (const char* printed :
       {R"(1) 1# "slots" =>
      1) (integer) 0
      2) (integer) 5460
   2# "nodes" =>
      1) 1# "id" => "aaa"
         2# "port" => (integer) 6379
         3# "ip" => "10.0.0.1"
         4# "role" => "master"
2) 1# "slots" =>
      1) (integer) 5461
      2) (integer) 16383
   2# "nodes" =>
      1) 1# "id" => "bbb"
         2# "port" => (integer) 6379
         3# "ip" => "10.0.0.2"
         4# "role" => "master"
)",
        R"([{"slots":[0,5460],"nodes":[{"id":"aaa","port":6379,"ip":"10.0.0.1","role":"master"}]},
{"slots":[5461,16383],"nodes":[{"id":"bbb","port":6379,"ip":"10.0.0.2","role":"master"}]}])"}) {
    const ShardList list = read(printed);
    ASSERT_EQ(list.shards.size(), 2u) << printed;
    EXPECT_EQ(list.nodes, (std::vector<std::string>{"10.0.0.1:6379", "10.0.0.2:6379"})) << printed;
    EXPECT_EQ(list.shards[0].size, 5461) << printed;
    EXPECT_EQ(list.shards[1].size, 10923) << printed;
  }
}

TEST_F(ListedShards, ParseSpreadsheetSizeFormats) {
  const ShardList list = read("Shard;Node;Size\na;n1;1,5 GB\nb;n2;512 MB\nc;n3;0.5gb\n");
  ASSERT_EQ(list.shards.size(), 3u);
  EXPECT_DOUBLE_EQ(list.shards[0].size, 1.5 * 1024 * 1024 * 1024);
  EXPECT_DOUBLE_EQ(list.shards[1].size, 512.0 * 1024 * 1024);
  EXPECT_DOUBLE_EQ(list.shards[2].size, 512.0 * 1024 * 1024);
  const ShardList grouped = read("shard,node,size\na,n1,\"1,234\"\nb,n2,617\n");
  EXPECT_DOUBLE_EQ(grouped.shards[0].size, 2 * grouped.shards[1].size);
}

TEST_F(ListedShards, SummaryNamesTheColumnsThatAreNotUsed) {
  const std::string ignored =
      read("shard,node,reads,zone,size,writes\na,n1,900,z1,5,10\nb,n2,1,z2,5,10\n").summary();
  EXPECT_TRUE(ignored.ends_with(R"(; columns not used: "reads", "writes")")) << ignored;
  const std::string complete =
      read("topic,shard,node,role,rack,size,requests\nt,a,n1,leader,r1,5,10\n").summary();
  EXPECT_EQ(complete.find("not used"), std::string::npos) << complete;
}

TEST_F(ListedShards, ParseRedisClusterShards) {
  const ShardList list = read(R"(1) 1) "slots"
   2) 1) (integer) 0
      2) (integer) 8191
   3) "nodes"
   4) 1)  1) "id"
          2) "b"
          3) "role"
          4) "replica"
      2)  1) "id"
          2) "a"
          3) "role"
          4) "master"
2) 1) "slots"
   2) 1) (integer) 8192
      2) (integer) 16383
   3) "nodes"
   4) 1)  1) "id"
          2) "b"
          3) "role"
          4) "master"
)");
  ASSERT_EQ(list.shards.size(), 2u);
  EXPECT_EQ(list.shards[0].name, "0-8191");
  EXPECT_EQ(list.shards[0].size, 8192);
  EXPECT_EQ(list.shards[0].nodes, (std::vector<std::uint32_t>{0, 1}));
}

// Redis 6 has no CLUSTER SHARDS. A failed master has no slots, and a failed replica no data.
TEST_F(ListedShards, ParseRedisClusterNodes) {
  const ShardList list = read(R"(a1 10.0.0.10:6379@16379 slave c3 0 1426238317239 4 connected
b2 10.0.0.2:6379@16379,host-2 master - 0 1426238316232 2 connected 8192-16383 [93-<-c3]
c3 10.0.0.1:6379@16379 myself,master - 0 0 1 connected 0-92 94-8191
d4 10.0.0.4:6379@16379 master,fail - 0 1426238316232 3 connected
e5 10.0.0.5:6379@16379 slave,fail b2 0 1426238316232 2 disconnected
)");
  ASSERT_EQ(list.shards.size(), 2u);
  EXPECT_EQ(list.nodes,
            (std::vector<std::string>{"10.0.0.1:6379", "10.0.0.2:6379", "10.0.0.10:6379"}));
  EXPECT_EQ(list.shards[0].size, 8192);
  EXPECT_EQ(list.shards[0].nodes, (std::vector<std::uint32_t>{1}));
  EXPECT_EQ(list.shards[1].size, 8191);
  EXPECT_EQ(list.shards[1].nodes, (std::vector<std::uint32_t>{0, 2})) << "the master first";
}

TEST_F(ListedShards, ParseRedisClusterNodesBelowThePrompt) {
  const ShardList list = read(R"(10.0.0.1:6379> cluster nodes
a1 10.0.0.1:6379@16379 myself,master - 0 0 1 connected 0-8191
b2 10.0.0.2:6379@16379 master - 0 0 2 connected 8192-16383
10.0.0.1:6379>
)");
  EXPECT_EQ(list.product, ListedBy::redis);
  EXPECT_EQ(list.shards.size(), 2u);
  EXPECT_EQ(list.nodes, (std::vector<std::string>{"10.0.0.1:6379", "10.0.0.2:6379"}));
}

TEST_F(ListedShards, ParseCitusShards) {
  const ShardList list = read(R"(table_name,shardid,nodename,nodeport,shard_size
orders,102008,w0,5432,6000
orders,102009,w1,5432,2000
)");
  ASSERT_EQ(list.shards.size(), 2u);
  EXPECT_EQ(list.nodes, (std::vector<std::string>{"w0", "w1"}));
  EXPECT_EQ(list.shards[0].size, 3 * list.shards[1].size);
}

TEST_F(ListedShards, ColocatedCitusShardsFormGroupsOnWorkersThatShareAHost) {
  const ShardList list = read(R"(table_name,shardid,colocation_id,nodename,nodeport,shard_size
farms,99,1,db,9701,1000
farms,100,1,db,9702,1000
hives,102,1,db,9702,1000
hives,101,1,db,9701,5000
logs,103,2,db,9702,2000
)");
  EXPECT_EQ(list.nodes, (std::vector<std::string>{"db:9701", "db:9702"}));
  ASSERT_EQ(list.shards.size(), 3u);
  EXPECT_EQ(list.copies, 1u);
  EXPECT_EQ(list.shards[0].size, 6000);
  EXPECT_EQ(list.shards[1].size, 2000);
  EXPECT_TRUE(list.unused_columns.empty());
}

TEST_F(ListedShards, SummaryNamesKafkaReplicasThatAreOutOfSync) {
  const std::string partition = "Topic: t\tPartition: 0\tLeader: 1\tReplicas: 1,2,3\tIsr: ";
  EXPECT_NE(read(partition + "1\n").summary().find("2 of the replicas, on broker2, broker3"),
            std::string::npos);
  EXPECT_TRUE(read(partition + "3,1,2\n").unused_columns.empty());
}

TEST_F(ListedShards, ParseElasticsearchJson) {
  const ShardList list =
      read(R"([{"index":"logs","shard":"0","prirep":"p","store":"2gb","node":"n1"},
{"index":"logs","shard":"1","prirep":"p","store":"1gb","node":"n2 -> 10.0.0.3 x8 n3"},
{"index":"logs","shard":"1","prirep":"r","store":null,"node":null}])");
  ASSERT_EQ(list.shards.size(), 2u);
  EXPECT_EQ(list.nodes, (std::vector<std::string>{"n1", "n2"}));
  EXPECT_EQ(list.shards[0].size, 2 * list.shards[1].size);
}

TEST_F(ListedShards, ParseRequestCountsOfRelocatingShards) {
  const ShardList list = read(R"(GET _cat/shards?v&h=index,shard,prirep,store,node,search*
index shard prirep store node                   search.query_time search.query_total
logs  0     p        1gb n1                                  5.1m                100
logs  1     p        1gb n2 -> 10.0.0.3 x8 n3                 10s               9700
)");
  ASSERT_EQ(list.shards.size(), 2u);
  EXPECT_EQ(list.shards[0].load, 100);
  EXPECT_EQ(list.shards[1].load, 9700);
}

TEST_F(ListedShards, AcceptTotalRowAndDotsAsThousandsSeparators) {
  const ShardList list = read("shard;node;size\na;n1;900.527\nb;n2;1.480.804\nTotal;;2.381.331\n");
  ASSERT_EQ(list.shards.size(), 2u);
  EXPECT_EQ(list.shards[0].size, 900527);
  EXPECT_EQ(list.shards[1].size, 1480804);
}

// Three keys in four are on the first shard.
TEST_F(ListedShards, ImportedShardsUseReadRoutingOfSourceDatabase) {
  const auto node_requests = [&](const std::string& text) {
    std::ofstream{folder_ + "shards.txt"} << text;
    const Json m = run(R"({ "system": "kv_store", "duration": "5s", "cluster": { "nodes": 2 },
      "store": { "shards": { "file": "shards.txt" } },
      "workload": { "arrivals": { "rate": 2000 }, "keys": { "count": 8000 }, "mix": { "get": 1 } } })",
                       folder_);
    return m["hotspot"]["node_requests"]["max_over_mean"].get<double>();
  };
  // Redis reads go to masters only. Elasticsearch reads go to any replica, and each node has both
  // shards.
  EXPECT_NEAR(node_requests("a1 10.0.0.1:6379@1 master - 0 0 1 connected 0-12287\n"
                            "b2 10.0.0.2:6379@1 master - 0 0 2 connected 12288-16383\n"),
              1.5, 0.05);
  EXPECT_NEAR(node_requests("index shard prirep store node\nlogs 0 p 3gb n1\nlogs 0 r 3gb n2\n"
                            "logs 1 p 1gb n2\nlogs 1 r 1gb n1\n"),
              1, 0.05);
}

TEST_F(ListedShards, StorageAndLoadImbalanceMatchImportedShardSizesAndRequestCounts) {
  std::ofstream{folder_ + "shards.csv"} << "shard,node,size,requests\n"
                                           "a,n1,30GB,10\nb,n2,10GB,70\nc,n3,20GB,20\n";
  const Json m = run(R"({ "system": "kv_store", "duration": "5s", "cluster": { "nodes": 3 },
    "store": { "shards": { "file": "shards.csv" },
               "replication": { "replicas": 1, "read_quorum": 1, "write_quorum": 1 } },
    "workload": { "arrivals": { "rate": 2000 }, "keys": { "count": 6000 } } })",
                     folder_);
  EXPECT_NEAR(m["hotspot"]["storage"]["max_over_mean"].get<double>(), 1.5, 0.01);
  // With 10,000 requests, the share has a standard error of 0.0046.
  EXPECT_NEAR(m["hotspot"]["node_requests"]["max_over_mean"].get<double>(), 2.1, 0.06);
}

TEST_F(ListedShards, TinyShardStillGetsItsShareOfRequests) {
  std::ofstream{folder_ + "shards.csv"} << "shard,node,size,requests\n"
                                           "a,n1,30GB,10\nb,n2,1KB,70\nc,n3,30GB,20\n";
  const Json m = run(R"({ "system": "kv_store", "duration": "5s", "cluster": { "nodes": 3 },
    "store": { "shards": { "file": "shards.csv" },
               "replication": { "replicas": 1, "read_quorum": 1, "write_quorum": 1 } },
    "workload": { "arrivals": { "rate": 2000 }, "keys": { "count": 6000 } } })",
                     folder_);
  EXPECT_NEAR(m["hotspot"]["node_requests"]["max_over_mean"].get<double>(), 2.1, 0.06);
}

TEST_F(ListedShards, EventsNameNodesAndZonesThatAreNotUtf8WithEscapes) {
  std::ofstream{folder_ + "shards.csv"} << "shard,node,zone\na,k\xF6ln,s\xFCr\nb,ulm,nord\n";
  const auto with = [&](const std::string& event) {
    return run(R"({ "duration": "1s", "store": { "shards": { "file": "shards.csv" } },
      "workload": { "arrivals": { "rate": 500 }, "keys": { "count": 600 } },
      "events": [{ "at": "200ms", )" +
                   event + "}] }",
               folder_)["requests"];
  };
  EXPECT_EQ(with(R"("crash": ["k\\xF6ln"])"), with(R"("crash": [0])"));
  EXPECT_EQ(with(R"("outage": ["s\\xFCr"])"), with(R"("crash": [0])"));
}

TEST_F(ListedShards, EventsCanReferToImportedNodesByName) {
  std::ofstream{folder_ + "shards.csv"}
      << "shard,node,size\na,10.0.0.2:6379,1\nb,10.0.0.10:6379,2\nc,10.0.0.9:6379,3\n";
  const auto with = [&](const std::string& events) {
    return run(R"({ "duration": "1s", "cluster": { "nodes": 4 },
      "store": { "shards": { "file": "shards.csv" } },
      "workload": { "arrivals": { "rate": 500 }, "keys": { "count": 600 } }, "events": [)" +
                   events + "] }",
               folder_);
  };
  EXPECT_EQ(with(R"({ "at": "200ms", "crash": ["10.0.0.10:6379", 3] },
                    { "at": "600ms", "partition": { "from": ["10.0.0.9:6379"] } })"),
            with(R"({ "at": "200ms", "crash": [2, 3] },
                    { "at": "600ms", "partition": { "from": [1] } })"));
  try {
    with(R"({ "at": "200ms", "crash": ["10.0.0.9"] })");
    FAIL() << "it was taken";
  } catch (const UsageError& e) {
    EXPECT_NE(std::string{e.what()}.find(
                  "/events/0/crash: the list of shards (/store/shards/file) has no node "
                  "\"10.0.0.9\"; a number, or a name from \"10.0.0.2:6379\" to \"10.0.0.10:6379\""),
              std::string::npos)
        << e.what();
  }
}

TEST_F(ListedShards, RejectTooManyNodesAndMalformedRows) {
  std::ofstream{folder_ + "shards.csv"} << "shard,node\na,n1\nb,n2\nc,n3\n";
  const std::string config = R"({ "cluster": { "nodes": 2 },
    "store": { "shards": { "file": "shards.csv" },
               "replication": { "replicas": 1, "read_quorum": 1, "write_quorum": 1 } } })";
  try {
    run(config, folder_);
    FAIL() << "it was taken";
  } catch (const UsageError& e) {
    EXPECT_NE(std::string{e.what()}.find("there are shards on 3 nodes, from n1 to n3, and the "
                                         "cluster has 2 (/cluster/nodes); at least 3"),
              std::string::npos)
        << e.what();
  }
  EXPECT_THROW(read("shard,size\n1,5GB\n"), UsageError);
  EXPECT_THROW(read("shard,node,size\n1,n1,large\n"), UsageError);
  EXPECT_THROW(read("shard,node\n1,\n"), UsageError);
}

TEST_F(ListedShards, ElasticsearchNodeNamesMayContainSpaces) {
  for (const char* printed : {
           R"([{"index":"a","shard":"0","prirep":"p","store":"2gb","node":"data node 0"},
{"index":"a","shard":"0","prirep":"r","store":"2gb","node":"data node 1 -> 10.0.0.3 x8 data node 2"}])",
           R"(index shard prirep docs store node
a     0     r                 data node 1
a     0     p        10   2gb data node 0 -> 10.0.0.3 x8 data node 2
)",
           "index shard prirep node store\na 0 p data node 0 2gb\na 0 r data node 1 2gb\n"}) {
    const ShardList list = read(printed);
    EXPECT_EQ(list.nodes, (Names{"data node 0", "data node 1"})) << printed;
    EXPECT_EQ(leaders_of(list), Names{"data node 0"}) << printed;
    EXPECT_EQ(list.shards[0].size, 0x1p31) << printed;
    EXPECT_EQ(list.product_name(), "elasticsearch");
  }
}

TEST_F(ListedShards, ParseShardSizesInMongoShellLongNotation) {
  const ShardList list = read("shard,node,size\nrs0,db1,Long('53687091200')\nrs1,db2,1024\n");
  EXPECT_EQ(list.shards[0].size, 53687091200);
  EXPECT_EQ(list.shards[1].size, 1024);
}

TEST_F(ListedShards, ImportSpreadsLeadersEvenlyOverNodesIfTheFileNamesNone) {
  std::string by_node = "shard,node\n";
  for (int row = 0; row < 18; ++row) by_node += fmt::format("p{},n{}\n", row % 6, row / 6);
  const ShardList list = read(by_node);
  EXPECT_TRUE(list.has_assumed_leaders);
  for (const std::string& node : list.nodes)
    EXPECT_EQ(std::ranges::count(leaders_of(list), node), 2);
  EXPECT_EQ(leaders_of(read("shard,node\na,n2\na,n1\nb,n1\nb,n2\n")), (Names{"n2", "n1"}))
      << "a balanced order stays";
}

TEST_F(ListedShards, ImportKeepsLeadersGivenInTheFileEvenWhenAllAreOnOneNode) {
  for (const char* table :
       {"shard,node,role\na,n1,Follower\na,n2,Leader\nb,n1,Follower\nb,n2,Leader\n",
        "shard,node,leader\na,n1,n2\na,n2,n2\nb,n1,n2\nb,n2,n2\n",
        "shard,node,leader\na,n1,false\na,n2,true\nb,n1,false\nb,n2,true\n",
        "shard,node\na,n2;n1\nb,n2;n1\n",
        "topic,partition,leader,replicas\nt,0,n2,n1 n2\nu,0,n2,n1 n2\n"}) {
    const ShardList list = read(table);
    EXPECT_EQ(leaders_of(list), (Names{"n2", "n2"})) << table;
    EXPECT_FALSE(list.has_assumed_leaders) << table;
  }
}

TEST_F(ListedShards, KafkaTopicListingWithoutLogDirsImportsLeadersAndAssumesEqualSizes) {
  const ShardList list = read(
      "Topic:t\tPartitionCount:2\tReplicationFactor:2\tConfigs:\n"
      "\tTopic: t\tPartition: 0\tLeader: 0\tReplicas: 1,0\tIsr: 0\n"
      "\tTopic: t\tPartition: 1\tLeader: none\tReplicas: 0,1\tIsr: \n");
  EXPECT_EQ(leaders_of(list), (Names{"broker0", "broker0"}));
  EXPECT_EQ(list.shards[0].size, list.shards[1].size);
  EXPECT_TRUE(list.topology.empty());
  EXPECT_THROW(read("Topic: t\tPartition: 0\tLeader: 1\tReplicas: Isr: 1\n"), UsageError);
}

TEST_F(ListedShards, CassandraShardSizeIsProportionalToMurmur3OrRandomPartitionerTokenRange) {
  const auto first_share = [&](const char* low, const char* high) {
    constexpr std::string_view kRange =
        "TokenRange(start_token:{}, end_token:{}, endpoint_details:[EndpointDetails(host:a)])\n";
    const ShardList list = read(fmt::format(kRange, low, high) + fmt::format(kRange, high, low));
    return list.shards[0].size / (list.shards[0].size + list.shards[1].size);
  };
  EXPECT_DOUBLE_EQ(first_share("-4611686018427387904", "0"), 0.25);
  EXPECT_DOUBLE_EQ(first_share("0", "42535295865117307932921825928971026432"), 0.25);  // 2^125
  EXPECT_LT(first_share("4611686018427387909", "4611686018427387910"), 1e-6);
  EXPECT_THROW(first_share("00ff", "ff00"), UsageError);
}

}  // namespace
}  // namespace shardsim
