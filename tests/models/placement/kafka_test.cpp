// Goal: the strategy `kafka` gives named keys the partitions that Kafka's producers compute.
// Method: compare with the values in Apache Kafka's UtilsTest.testMurmur2 and in librdkafka's
// tests/0048-partitioner.c.
#include "models/placement/kafka.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <map>
#include <string_view>

#include "models/placement/registry.h"
#include "tests/models/placement/placement_world.h"

namespace shardsim {
namespace {

using namespace placement_tests;

std::uint32_t kafka_partition_of(std::string_view name, std::string_view partitioner,
                                 std::uint32_t partitions) {
  const auto factory = strategy("kafka", "partitions", partitions);
  SetChoice choose{"partitioner", partitioner};
  factory->describe(choose);
  EXPECT_TRUE(choose.found());
  const Key key{.hash = placement::kafka.hash_of_name(name), .position = 0};
  return factory->build(cluster_of(3))->locate(key).partition.value;
}

TEST(Kafka, Murmur2MatchesJavaClient) {
  const std::map<std::string_view, std::int32_t> published{
      {"21", -973932308},
      {"foobar", -790332482},
      {"a-little-bit-long-string", -985981536},
      {"a-little-bit-longer-string", -1486304829},
      {"lkjh234lh9fiuh90y23oiuhsafujhadof229phr9h19h89h8", -58897971},
      {"abc", 479470107}};
  for (const auto& [key, hash] : published) {
    EXPECT_EQ(static_cast<std::int32_t>(kafka_murmur2(key)), hash) << key;
    EXPECT_EQ(kafka_partition_of(key, "murmur2", 12), (hash & INT32_MAX) % 12) << key;
  }
}

TEST(Kafka, PartitionsMatchLibrdkafka) {
  struct Published {
    std::string_view key;
    std::uint32_t crc32;
    std::uint32_t positive_murmur2;
  };
  for (const Published& p :
       {Published{"", 0, 0x106e08d9}, Published{"23456", 0xb1b451d7, 0x058d780f},
        Published{"this is another string with more length to it perhaps", 0xb0150df7, 0x4f7703da},
        Published{"hejsan", 0xd077037e, 0x5ec19395}}) {
    EXPECT_EQ(librdkafka_crc32(p.key), p.crc32) << p.key;
    for (const std::uint32_t partitions : {1u, 7u, 17u, 1000u}) {
      EXPECT_EQ(kafka_partition_of(p.key, "crc32", partitions), p.crc32 % partitions) << p.key;
      EXPECT_EQ(kafka_partition_of(p.key, "murmur2", partitions), p.positive_murmur2 % partitions)
          << p.key;
    }
  }
}

TEST(Kafka, BrokersLeadEqualNumbersOfPartitions) {
  const auto topic = strategy("kafka", "partitions", 12)->build(cluster_of(4, 3));
  std::map<NodeId, int> led;
  for (std::uint32_t p = 0; p < 12; ++p) ++led[topic->replicas_of(PartitionId{p})[0]];
  for (std::uint32_t node = 0; node < 4; ++node) EXPECT_EQ(led[NodeId{node}], 3) << node;
}

}  // namespace
}  // namespace shardsim
