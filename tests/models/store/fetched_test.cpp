// Goal: a node caches fetched objects for the TTL and loses them in a crash.
#include <gtest/gtest.h>

#include "models/store/node_fetch_cache.h"
#include "models/store/records/collections.h"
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
  fetched.fill(node, 7, kStart, 42);
  fetched.fill(node, 9, kStart);
  ASSERT_TRUE(fetched.look_up(node, 7, kStart + 9s));
  EXPECT_EQ(fetched.look_up(node, 7, kStart + 9s)->version, 42u);
  EXPECT_FALSE(fetched.look_up(node, 9, kStart + 10s));
  EXPECT_FALSE(fetched.look_up(node, 8, kStart));
  EXPECT_FALSE(fetched.look_up(NodeId{2}, 7, kStart));

  cluster[node].crash();
  cluster[node].bring_up_at_full_speed();
  EXPECT_FALSE(fetched.look_up(node, 7, kStart));
}

TEST(Fetched, FullCacheEvictsTheLeastRecentlyUsedEntry) {
  Simulation simulation;
  const ClusterConfig config;
  const Cluster cluster{simulation, config};
  NodeFetchCache fetched{1s, cluster};
  const NodeId node{0};
  for (std::uint64_t i = 0; i < NodeFetchCache::kEntries; ++i)
    fetched.fill(node, hash_integer(i), kStart, i);
  EXPECT_TRUE(fetched.look_up(node, hash_integer(0), kStart));
  fetched.fill(node, hash_integer(NodeFetchCache::kEntries), kStart, 0);
  EXPECT_TRUE(fetched.look_up(node, hash_integer(0), kStart));
  EXPECT_FALSE(fetched.look_up(node, hash_integer(1), kStart));
  EXPECT_TRUE(fetched.look_up(node, hash_integer(2), kStart));
}

TEST(Fetched, OneReadRefetchesAnExpiredEntryWhileOthersGetItForAnotherTtl) {
  Simulation simulation;
  const ClusterConfig config;
  const Cluster cluster{simulation, config};
  NodeFetchCache fetched{10s, cluster};
  const NodeId node{0};
  fetched.fill(node, 7, kStart);
  EXPECT_TRUE(fetched.look_up(node, 7, kStart + 9s));
  EXPECT_FALSE(fetched.look_up(node, 7, kStart + 12s));
  EXPECT_TRUE(fetched.look_up(node, 7, kStart + 19s));
  EXPECT_FALSE(fetched.look_up(node, 7, kStart + 20s));
  EXPECT_FALSE(fetched.look_up(node, 7, kStart + 21s));
}

TEST(Fetched, StalenessRunsFromTheFirstChangeThatAHitLacks) {
  Simulation simulation;
  const ClusterConfig config;
  const Cluster cluster{simulation, config};
  NodeFetchCache fetched{10s, cluster};
  for (const Duration at : {1s, 3s, 4s}) fetched.log_change(7, kStart + at);
  EXPECT_TRUE(fetched.count_hit({.current_at = kStart + 2s}, 7, kStart + 8s));
  EXPECT_FALSE(fetched.count_hit({.current_at = kStart + 5s}, 7, kStart + 8s));
  SystemReport report;
  fetched.report(report);
  EXPECT_EQ(report.reads, 2u);
  EXPECT_EQ(report.stale_reads, 1u);
  EXPECT_EQ(report.staleness, 5s);
}

TEST(LruCacheWithTtl, HoldsOnlyAsManyEntriesAsAreUnexpired) {
  LruCache cache{1000, 0, 10ms};
  for (std::uint64_t i = 0; i < 500; ++i)
    cache.put({.hash = hash_integer(i)}, {.filled = kStart + 1ms * static_cast<std::int64_t>(i)});
  EXPECT_EQ(cache.size(), 10u);
}

}  // namespace
}  // namespace shardsim
