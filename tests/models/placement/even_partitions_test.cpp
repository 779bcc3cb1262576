// Goal: log partitions are balanced over the nodes, as in Kafka. Method: count all partitions in
// several clusters.
#include "models/placement/even_partitions.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <vector>

namespace shardsim {
namespace {

// The three zones are equally sized, so that replicas in distinct zones can be spread evenly.
TEST(EvenPartitions, ReplicaCountsPerNodeDifferByAtMostOne) {
  for (const std::uint32_t nodes : {3U, 12U, 24U}) {
    for (const std::uint32_t partitions : {nodes, 2 * nodes, 1024U}) {
      PlacementInput input;
      input.replicas = 3;
      input.spread = Spread::zone;
      input.seed = 5;
      for (std::uint32_t i = 0; i < nodes; ++i) {
        input.membership.members.push_back({.node = NodeId{i}, .zone = ZoneId{i % 3}});
      }
      const EvenPartitions log{partitions, input};
      std::vector<std::uint32_t> first(nodes);
      std::vector<std::uint32_t> all(nodes);
      for (std::uint32_t p = 0; p < partitions; ++p) {
        const std::uint64_t part = UINT64_MAX / partitions;
        const Located there = log.locate({.hash = 1, .position = part * p + part / 2});
        ASSERT_EQ(there.partition.value, p);
        ASSERT_EQ(there.replicas.size(), 3U);
        ++first[there.replicas[0].index()];
        for (const NodeId node : there.replicas) ++all[node.index()];
      }
      EXPECT_LE(std::ranges::max(first) - std::ranges::min(first), 1U);
      EXPECT_LE(std::ranges::max(all) - std::ranges::min(all), 1U);
    }
  }
}

}  // namespace
}  // namespace shardsim
