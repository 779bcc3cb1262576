// Goal: a node caches fetched objects for the TTL and loses them in a crash.
#include <gtest/gtest.h>

#include "models/store/node_fetch_cache.h"
#include "sim/engine/random.h"

namespace shardsim {
namespace {

using namespace std::chrono_literals;

TEST(Fetched, CachedEntriesArePerNodeAndExpireWithTtlOrCrash) {
  Simulation simulation;
  ClusterConfig config;
  config.nodes = 3;
  Cluster cluster{simulation, config};
  NodeFetchCache fetched{10s, cluster};
  const NodeId node{1};
  fetched.insert_if_absent(node, 7, kStart, 42);
  ASSERT_NE(fetched.find(node, 7, kStart + 9s), nullptr);
  EXPECT_EQ(*fetched.find(node, 7, kStart + 9s), 42u);
  EXPECT_EQ(fetched.find(node, 7, kStart + 10s), nullptr);
  EXPECT_EQ(fetched.find(node, 8, kStart), nullptr);
  EXPECT_EQ(fetched.find(NodeId{2}, 7, kStart), nullptr);

  cluster[node].crash();
  cluster[node].bring_up_at_full_speed();
  EXPECT_EQ(fetched.find(node, 7, kStart), nullptr);
}

// The model is a plain array of 8,192 slots. The rate of inserts rises, so the table both drops
// expired entries and grows to its full size.
TEST(Fetched, BehavesAsADirectMappedCacheAtEveryTableSize) {
  Simulation simulation;
  const ClusterConfig config;
  const Cluster cluster{simulation, config};
  NodeFetchCache fetched{1s, cluster};
  struct Entry {
    std::uint64_t hash{};
    Time until{};
  };
  std::vector<Entry> model(8192);
  Time now = kStart;
  int hits = 0;
  for (std::uint64_t i = 1; i <= 200'000; ++i) {
    now += Duration{2'000'000'000 / static_cast<std::int64_t>(i + 100)};
    const std::uint64_t hash = mix64(mix64(i, 1) % (10 + i / 8), 2);
    Entry& entry = model[hash % model.size()];
    const bool is_cached = entry.hash == hash && now < entry.until;
    ASSERT_EQ(fetched.find(NodeId{0}, hash, now) != nullptr, is_cached) << i;
    hits += is_cached ? 1 : 0;
    if (!is_cached) entry = {hash, now + 1s};
    fetched.insert_if_absent(NodeId{0}, hash, now, i);
  }
  EXPECT_GT(hits, 20'000);
}

}  // namespace
}  // namespace shardsim
