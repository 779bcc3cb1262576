// Goal: a node caches fetched objects for the TTL and loses them in a crash.
#include <gtest/gtest.h>

#include "models/store/node_fetch_cache.h"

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

}  // namespace
}  // namespace shardsim
