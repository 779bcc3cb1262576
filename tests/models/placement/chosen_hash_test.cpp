// Goal: with the setting `hash`, a strategy puts a named key where the application would.
// Method: published vectors. MurmurHash3 and FNV-1a have their common reference values, CRC-32 its
// check value, MD5 those of RFC 1321, and Elasticsearch those of its Murmur3HashFunctionTests and
// OperationRoutingTests.testBWC. Java's values follow from the formulas of its API documentation.
#include <gtest/gtest.h>

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "models/placement/hash_functions.h"
#include "models/placement/jump_hash.h"
#include "models/placement/registry.h"
#include "sim/engine/error.h"
#include "tests/models/placement/placement_world.h"

namespace shardsim {
namespace {

/// A strategy on `nodes` nodes with a hash function.
class HashedPlacement {
 public:
  HashedPlacement(std::string_view hash, std::uint32_t nodes,
                  const PlacementStrategy& kind = placement::modulo) {
    const auto factory = kind.make();
    placement_tests::SetChoice choose{"hash", hash};
    factory->describe(choose);
    EXPECT_TRUE(choose.found()) << hash;
    hash_ = key_hash_of(kind, *factory);
    EXPECT_EQ(hash_.name, hash);
    placement_ = factory->build(placement_tests::cluster_of(nodes));
  }
  Key key(std::string_view name) const { return {.hash = hash_.of_name(name), .position = 0}; }
  std::uint32_t node_of(std::string_view name) const {
    return placement_->locate(key(name)).replicas[0].value;
  }

 private:
  KeyHash hash_;
  std::unique_ptr<Placement> placement_;
};

constexpr std::string_view kPangram = "The quick brown fox jumps over the lazy dog";

TEST(ChosenHash, ModuloAndJumpUseThePublishedValues) {
  struct Vector {
    std::string_view hash;
    std::string_view key;
    std::uint64_t value;
  };
  const std::vector<Vector> vectors{
      {"xxh64", "", 0xef46db3751d8e999},
      {"identity", "274539803976925184", 274539803976925184},
      {"identity", "18446744073709551615", UINT64_MAX},
      {"murmur3", "", 0},
      {"murmur3", "a", 0x3c2569b2},
      {"murmur3", "ab", 0x9bbfd75f},
      {"murmur3", "abc", 0xb3dd93fa},
      {"murmur3", "test", 0xba6bd213},
      {"murmur3", "Hello, 世界", 0xe2a131eb},
      {"murmur3", kPangram, 0x2e4ff723},
      {"crc32", "123456789", 0xcbf43926},
      {"fnv1a_32", "a", 0xe40c292c},
      {"fnv1a_32", "foobar", 0xbf9cf968},
      {"fnv1a_64", "a", 0xaf63dc4c8601ec8c},
      {"fnv1a_64", "foobar", 0x85944171f73967e8},
      {"md5", "abc", 0xd6963f7d28e17f72},
      {"md5", "message digest", 0x525a2f31aaf161d0},
      {"java_string", "hello", 99162322},
      {"java_string", "polygenelubricants", 2147483648},  // Integer.MIN_VALUE
      {"java_string", "é", 0xe9},
      {"java_string", "😀", 31 * 0xd83d + 0xde00},
      {"java_long", "4294967298", 1 ^ 2},
      {"java_long", "4294967295", 1}};  // the hash code is -1
  for (const Vector& v : vectors) {
    for (const std::uint32_t nodes : {4u, 7u, 997u}) {
      EXPECT_EQ(HashedPlacement(v.hash, nodes).node_of(v.key), v.value % nodes)
          << v.hash << " " << v.key;
      EXPECT_EQ(HashedPlacement(v.hash, nodes, placement::jump).node_of(v.key),
                jump_hash(v.value, nodes))
          << v.hash << " " << v.key;
    }
  }
}

TEST(ChosenHash, ElasticsearchHashesUtf16) {
  EXPECT_EQ(murmur3_32_of_utf16("hell"), 0x5a0cb7c3u);
  EXPECT_EQ(murmur3_32_of_utf16("hello"), 0xd7c31989u);
  EXPECT_EQ(murmur3_32_of_utf16("hello wor"), 0xe7744d61u);
  EXPECT_EQ(murmur3_32_of_utf16(kPangram), 0xe07db09cu);
  EXPECT_EQ(murmur3_32_of_utf16("😀"), murmur3_32({"\x3d\xd8\x00\xde", 4}));
  EXPECT_EQ(murmur3_32_of_utf16("a\xff"), murmur3_32_of_utf16("a\u00FF"));
}

TEST(ChosenHash, ElasticsearchRoutesByTheFloorModulusOfASignedHash) {
  const HashedPlacement eight{"elasticsearch", 8};
  EXPECT_EQ(eight.node_of("sEERfFzPSI"), 1u);
  EXPECT_EQ(eight.node_of("cNRiIrjzYd"), 7u);
  EXPECT_EQ(eight.node_of("BgfLBXUyWT"), 5u);
  EXPECT_EQ(eight.node_of("cnepjZhQnb"), 3u);
  EXPECT_EQ(eight.node_of("hswhrppvDH"), 0u);
  // "hello" has the hash -675079799.
  EXPECT_EQ(HashedPlacement("elasticsearch", 5).node_of("hello"), 1u);
}

TEST(ChosenHash, Elasticsearch7DividesItsRoutingShards) {
  const HashedPlacement five{"elasticsearch_7", 5};
  EXPECT_EQ((std::vector{five.node_of("1"), five.node_of("2"), five.node_of("3")}),
            (std::vector{4u, 3u, 0u}));
  // Above 512 shards there are two routing shards for each.
  EXPECT_EQ(HashedPlacement("elasticsearch_7", 2000).node_of("hell"), 0x5a0cb7c3u % 4000 / 2);
}

TEST(ChosenHash, KeysWithEqualValuesShareANodeButStayDistinct) {
  for (const PlacementStrategy* kind : built_in_placements()) {
    if (kind == &placement::slots || kind == &placement::kafka || kind == &placement::range)
      continue;
    const HashedPlacement java{"java_string", 97, *kind};
    EXPECT_EQ(java.node_of("Aa"), java.node_of("BB")) << kind->name;
    EXPECT_NE(java.key("Aa"), java.key("BB")) << kind->name;
  }
}

TEST(ChosenHash, ARingPositionIsTheTopOfTheValue) {
  const auto position = [](std::string_view hash, std::string_view key) {
    return HashedPlacement(hash, 1, placement::ring).key(key).hash >> 32;
  };
  EXPECT_EQ(position("md5", "abc"), 0x90015098u);
  EXPECT_EQ(position("fnv1a_64", "a"), 0xaf63dc4cu);
  EXPECT_EQ(position("crc32", "123456789"), 0xcbf43926u);
  EXPECT_EQ(position("java_long", "4294967295"), 0xffffffffu);
}

// A given one of 8 nodes gets none of 400 random keys with a probability of 6e-24.
TEST(ChosenHash, StrategiesThatRehashSpreadSmallIdsAndKeepTheirHistory) {
  using namespace placement_tests;
  for (const char* name : {"anchor", "dx", "memento", "rendezvous", "straw2"}) {
    const auto factory = strategy(name);
    SetChoice choose{"hash", "identity"};
    factory->describe(choose);
    const NameHash hash = factory->key_hash().value().of_name;
    const auto before = factory->build(cluster_of(8));
    const auto after = factory->build(following(*before, without(cluster_of(8), 3)));
    std::set<std::uint32_t> used;
    for (int id = 0; id < 400; ++id) {
      const Key key{.hash = hash(std::to_string(id))};
      const NodeId node = before->locate(key).replicas[0];
      used.insert(node.value);
      EXPECT_EQ(after->locate(key).replicas[0] != node, node.value == 3) << name << " " << id;
    }
    EXPECT_EQ(used.size(), 8u) << name;
  }
}

TEST(ChosenHash, PatternedIdsDoNotCrowdHashTables) {
  const HashedPlacement identity{"identity", 4};
  std::set<std::uint64_t> low_bytes;
  std::set<std::uint64_t> high_bytes;
  for (std::uint64_t id = 0; id < 4096; ++id) {
    const std::uint64_t hash = identity.key(std::to_string(id << 22)).hash;
    low_bytes.insert(hash & 0xff);
    high_bytes.insert(hash >> 56);
  }
  EXPECT_EQ(low_bytes.size(), 256u);
  EXPECT_EQ(high_bytes.size(), 256u);
}

TEST(ChosenHash, IntegerHashesRefuseOtherKeys) {
  for (const char* key : {"user1", "-1", "1.5", "", "18446744073709551616"}) {
    EXPECT_THROW(HashedPlacement("identity", 4).key(key), UsageError) << key;
    EXPECT_THROW(HashedPlacement("java_long", 4).key(key), UsageError) << key;
  }
}

}  // namespace
}  // namespace shardsim
