// Bounded loads: the per-node partition cap, and its cost in displaced and moved keys. Means over
// seeds must be within 15% of the reference plus 5.5 standard errors (4e-8 two-sided).
#include "models/placement/bounded_load.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "models/placement/ring_placement.h"
#include "tests/models/placement/placement_world.h"

namespace shardsim {
namespace {

using namespace placement_tests;

constexpr double kUnbounded = 1e6;

std::unique_ptr<PlacementFactory> bounded(double epsilon, std::uint32_t virtual_nodes,
                                          std::uint32_t partitions) {
  auto factory = strategy("bounded_load", "virtual_nodes", virtual_nodes);
  SetReal set_epsilon{"epsilon", epsilon};
  SetNumber set_partitions{"partitions", partitions};
  factory->describe(set_epsilon);
  factory->describe(set_partitions);
  return factory;
}

std::vector<NodeId> owners(const Placement& placement) {
  std::vector<NodeId> owners;
  for (std::uint32_t p = 0; p < placement.partitions(); ++p) {
    owners.push_back(placement.replicas_of(PartitionId{p})[0]);
  }
  return owners;
}
std::vector<double> loads(const std::vector<NodeId>& owners, std::size_t nodes) {
  std::vector<double> loads(nodes, 0);
  for (const NodeId node : owners) loads[node.index()] += 1;
  return loads;
}
double count_differences(const std::vector<NodeId>& a, const std::vector<NodeId>& b) {
  double count = 0;
  for (std::size_t i = 0; i < a.size(); ++i) count += a[i] == b[i] ? 0 : 1;
  return count;
}

struct Sample {
  double sum{};
  double squares{};
  double n{};
  void add(double x) {
    sum += x;
    squares += x * x;
    n += 1;
  }
  double mean() const { return sum / n; }
  double standard_error() const {
    return std::sqrt(std::max(0.0, squares / n - mean() * mean()) / (n - 1));
  }
};

// Reference values from an independent simulation of 100 nodes and 1e5 equal keys with clockwise
// overflow. `displaced`: fraction of keys not on their unbounded-ring node. `ratio`: keys moved by
// a leave / keys on the leaving node. `digit`: rounding error of `displaced`.
TEST(BoundedLoad, DisplacementAndMovementMatchReferenceSimulation) {
  struct Row {
    double epsilon;
    std::uint32_t virtual_nodes;
    double displaced;
    double digit;
    double ratio;
  };
  constexpr std::uint32_t kNodes = 100;
  constexpr std::uint32_t kBalls = 100'000;
  std::map<std::pair<std::uint32_t, std::uint64_t>, std::vector<NodeId>> rings;
  for (const Row& row : {Row{0.05, 1, 0.42, 0.005, 14.3}, Row{0.05, 100, 0.028, 0.0005, 1.49},
                         Row{0.10, 1, 0.39, 0.005, 11.8}, Row{0.10, 100, 0.012, 0.0005, 1.26},
                         Row{0.25, 1, 0.33, 0.005, 8.3}, Row{0.25, 100, 0.0005, 0.00005, 1.02},
                         Row{1.00, 1, 0.13, 0.005, 2.5}, Row{1.00, 100, 0, 0.00005, 1.00}}) {
    const auto factory = bounded(row.epsilon, row.virtual_nodes, kBalls);
    const auto ring = bounded(kUnbounded, row.virtual_nodes, kBalls);
    const double bound = std::ceil((1 + row.epsilon) * kBalls / kNodes);
    Sample displaced;
    Sample ratio;
    for (std::uint64_t seed = 1; seed <= 24; ++seed) {
      const auto input = cluster_of(kNodes, 1, Spread::node, seed);
      const auto leaver = static_cast<std::uint32_t>(seed);
      const auto at = owners(*factory->build(input));
      auto& unbounded = rings[{row.virtual_nodes, seed}];
      if (unbounded.empty()) unbounded = owners(*ring->build(input));
      const auto after = owners(*factory->build(without(input, leaver)));
      const auto load = loads(at, kNodes);
      // Lower bound on the keys displaced from their unbounded-ring node.
      double overflow = 0;
      for (const double x : loads(unbounded, kNodes)) overflow += std::max(0.0, x - bound);
      EXPECT_LE(*std::ranges::max_element(load), bound);
      EXPECT_GE(count_differences(at, unbounded), overflow);
      EXPECT_GE(count_differences(at, after), load[leaver]);
      displaced.add(count_differences(at, unbounded) / kBalls);
      ratio.add(count_differences(at, after) / load[leaver]);
    }
    EXPECT_NEAR(displaced.mean(), row.displaced,
                0.15 * row.displaced + row.digit + kSigmas * displaced.standard_error())
        << row.epsilon << ", " << row.virtual_nodes << " virtual nodes";
    EXPECT_NEAR(ratio.mean(), row.ratio, 0.15 * row.ratio + kSigmas * ratio.standard_error())
        << row.epsilon << ", " << row.virtual_nodes << " virtual nodes";
  }
}

// A naive reference implementation follows the paper's rule ball by ball and token by token.
TEST(BoundedLoad, MatchesNaiveTokenWalk) {
  auto input = cluster_of(12, 1, Spread::node, 5);
  input.membership.members[3].weight = 2.5;
  const std::uint32_t balls = 3000;
  const double epsilon = 0.1;
  const auto& members = input.membership.members;
  const auto tokens = random_tokens(members, 4, input.seed);
  const RandomStream stream{input.seed, Purpose::placement};
  std::vector<std::size_t> load(members.size(), 0);
  const auto placement = bounded(epsilon, 4, balls)->build(input);
  for (std::uint32_t ball = 0; ball < balls; ++ball) {
    const std::uint64_t place = stream.bits({.request = ball, .entity = UINT32_MAX}).a;
    std::size_t at = 0;
    while (at < tokens.size() && tokens[at].place < place) ++at;
    for (;; ++at) {
      const std::uint32_t m = tokens[at % tokens.size()].member;
      const double share = members[m].weight / 13.5;
      if (static_cast<double>(load[m] + 1) > std::ceil((1 + epsilon) * balls * share)) continue;
      ++load[m];
      ASSERT_EQ(placement->replicas_of(PartitionId{ball})[0], NodeId{m}) << ball;
      break;
    }
  }
}

TEST(BoundedLoad, WithoutBoundJoinMovesReplicasOnlyToNewNode) {
  const auto input = cluster_of(20, 3, Spread::rack);
  const auto before = bounded(kUnbounded, 16, 5000)->build(input);
  const auto after = bounded(kUnbounded, 16, 5000)->build(with(input, member(20)));
  for (std::uint32_t p = 0; p < 5000; ++p) {
    const ReplicaSet had = before->replicas_of(PartitionId{p});
    for (const NodeId node : after->replicas_of(PartitionId{p})) {
      EXPECT_TRUE(node == NodeId{20} || had.contains(node));
    }
  }
}

TEST(BoundedLoad, EpsilonZeroGivesExactlyEqualShares) {
  for (const double load : loads(owners(*bounded(0, 8, 4000)->build(cluster_of(40))), 40)) {
    EXPECT_EQ(load, 100);
  }
}

TEST(BoundedLoad, RejectsWeightTooLowForOneToken) {
  auto input = cluster_of(3);
  input.membership.members[1].weight = 0.001;
  EXPECT_EQ(strategy("bounded_load")->objection(input), strategy("ring")->objection(input));
  EXPECT_NE(strategy("bounded_load")->objection(input), std::nullopt);
}

// Expected values use integer ceil(), since hundredths of epsilon and tenths of a weight are not
// exact in binary.
TEST(BoundedCaps, LoadCapsMatchExactDecimalArithmetic) {
  for (std::uint64_t hundredths = 0; hundredths <= 300; ++hundredths) {
    const double epsilon = static_cast<double>(hundredths) / 100;
    for (const std::uint64_t partitions : {7u, 1000u, 65'536u, 100'000u}) {
      for (const std::uint64_t nodes : {1u, 3u, 10u, 100u}) {
        std::vector<Member> members(nodes);
        const std::uint64_t top = (100 + hundredths) * partitions;
        const std::uint64_t cap = (top + 100 * nodes - 1) / (100 * nodes);
        const auto all = static_cast<std::uint32_t>(partitions);
        for (const std::uint64_t c : bounded_load_partition_caps(epsilon, all, members)) {
          ASSERT_EQ(c, std::min(cap, partitions)) << epsilon << " " << partitions << " " << nodes;
        }
        // One member of weight 0.3 beside others of 0.1.
        for (Member& m : members) m.weight = 0.1;
        members[0].weight = 0.3;
        const std::uint64_t tenths = nodes + 2;
        const std::vector<std::uint64_t> caps = bounded_load_partition_caps(epsilon, all, members);
        for (std::size_t i = 0; i < nodes; ++i) {
          const std::uint64_t share = top * (i == 0 ? 3 : 1);
          ASSERT_EQ(caps[i], std::min((share + 100 * tenths - 1) / (100 * tenths), partitions));
        }
      }
    }
  }
}

TEST(BoundedCaps, LoadCapsHandleExtremeEpsilonAndWeights) {
  std::vector<Member> members(2);
  members[1].weight = 1e9;
  EXPECT_EQ(bounded_load_partition_caps(1e6, 100, members), (std::vector<std::uint64_t>{1, 100}));
  EXPECT_EQ(bounded_load_partition_caps(1e-12, 1u << 24, {Member{}}),
            std::vector<std::uint64_t>{1u << 24});
  members[1].weight = 1e-9;
  // The exact shares are 99.9999999 and 1e-7 partitions.
  EXPECT_EQ(bounded_load_partition_caps(0, 100, members), (std::vector<std::uint64_t>{100, 1}));
  EXPECT_EQ(bounded_load_partition_caps(1e-12, 100, {Member{}, Member{}}),
            (std::vector<std::uint64_t>{51, 51}));
}

TEST(BoundedLoad, CapIsExactForDecimalEpsilon) {
  // In floating point, (1 + 0.1) * 1,000 is slightly above 1,100.
  const auto placement = bounded(0.1, 1, 100'000)->build(cluster_of(100));
  const std::vector<double> of_nodes = loads(owners(*placement), 100);
  EXPECT_EQ(*std::ranges::max_element(of_nodes), 1100);
}

}  // namespace
}  // namespace shardsim
