// Splits and merges: split points, partitions left unchanged, and conservation of bytes and rates.
#include "models/rebalancing/splits.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <numeric>
#include <set>

namespace shardsim {
namespace {

MeasuredPartition measured(std::uint32_t number, std::uint64_t last, double bytes, double rate,
                           std::uint32_t node = 0) {
  MeasuredPartition p;
  p.piece.last = last;
  p.piece.located.partition = PartitionId{number};
  p.piece.located.replicas.push_back(NodeId{node});
  p.bytes = bytes;
  p.rate = rate;
  return p;
}

TEST(Splits, HotPartitionSplitsAtRequestMedian) {
  const std::vector before{measured(0, 999, 100, 10), measured(1, UINT64_MAX, 100, 5000)};
  std::vector<std::uint64_t> requested;
  for (std::uint64_t i = 0; i < 100; ++i) requested.push_back(1000 + 10 * i);
  const ResizeResult now = resize_partitions(before, {.above_rate = 2500}, requested, {});
  ASSERT_EQ(now.partitions.size(), 3u);
  EXPECT_EQ(now.splits, 1u);
  EXPECT_EQ(now.partitions[1].piece.last, 1499u);
  EXPECT_EQ(now.partitions[1].piece.located.partition, PartitionId{1});
  EXPECT_EQ(now.partitions[2].piece.located.partition, PartitionId{2});
  EXPECT_EQ(now.partitions[1].rate, 2500);
  EXPECT_EQ(now.partitions[2].rate, 2500);
}

TEST(Splits, PartitionAboveCpuThresholdSplits) {
  // Both partitions get 1,000 requests/s. Those of the second one take six times as long.
  std::vector before{measured(0, 999, 100, 1000), measured(1, UINT64_MAX, 100, 1000)};
  before[0].work = 0.1;
  before[1].work = 0.6;
  std::vector<std::uint64_t> requested;
  for (std::uint64_t i = 0; i < 200; ++i) requested.push_back(10 * i);
  const ResizeResult now = resize_partitions(before, {.above_work = 0.5}, requested, {});
  ASSERT_EQ(now.partitions.size(), 3u);
  EXPECT_EQ(now.partitions[0].piece.last, 999u);
  EXPECT_EQ(now.partitions[1].piece.last, 1499u);
  EXPECT_DOUBLE_EQ(now.partitions[1].work, 0.3);
  EXPECT_DOUBLE_EQ(now.partitions[2].work, 0.3);
}

TEST(Splits, PartitionWithASingleHotKeyIsNotSplit) {
  const std::vector before{measured(0, UINT64_MAX, 100, 5000)};
  std::vector<std::uint64_t> requested(90, 7777);
  for (std::uint64_t i = 0; i < 10; ++i) requested.push_back(100'000 + i);
  const ResizeResult now = resize_partitions(before, {.above_rate = 2500}, requested, {});
  EXPECT_EQ(now.partitions.size(), 1u);
  EXPECT_EQ(now.unsplittable, 1u);
}

TEST(Splits, LargePartitionSplitsAtMedianKey) {
  const std::vector before{measured(5, UINT64_MAX, 1000, 0)};
  const std::vector<std::uint64_t> stored{1, 2, 3, 10, 20, 30};
  const ResizeResult now = resize_partitions(before, {.above_bytes = 999}, {}, stored);
  ASSERT_EQ(now.partitions.size(), 2u);
  EXPECT_EQ(now.partitions[0].piece.last, 9u);
  EXPECT_EQ(now.partitions[0].bytes, 500);
  EXPECT_EQ(now.partitions[1].piece.located.partition, PartitionId{0}) << "the lowest free number";
}

TEST(Merges, ColdAdjacentPartitionsMergeOntoReplicasOfTheLargerOne) {
  const std::vector before{measured(0, 99, 10, 1, 4), measured(1, 199, 30, 1, 5),
                           measured(2, UINT64_MAX, 500, 1, 6)};
  const ResizeResult now = resize_partitions(before, {.below_bytes = 100}, {}, {});
  ASSERT_EQ(now.partitions.size(), 2u);
  EXPECT_EQ(now.merges, 1u);
  EXPECT_EQ(now.partitions[0].piece.last, 199u);
  EXPECT_EQ(now.partitions[0].piece.located.partition, PartitionId{0});
  EXPECT_EQ(now.partitions[0].piece.located.replicas[0], NodeId{5});
}

TEST(Merges, MergeIsSkippedIfMergedPartitionIsNearSplitThreshold) {
  const std::vector before{measured(0, 99, 40, 1), measured(1, UINT64_MAX, 40, 1)};
  const SplitRule rule{.above_bytes = 150, .below_bytes = 50};
  EXPECT_EQ(resize_partitions(before, rule, {}, {}).merges, 0u);
}

RC_GTEST_PROP(Splits, SplitPartitionsCoverKeySpaceAndConserveBytesAndRates, ()) {
  const auto n = *rc::gen::inRange<std::uint32_t>(1, 20);
  std::vector<MeasuredPartition> before;
  for (std::uint32_t i = 0; i < n; ++i) {
    const std::uint64_t last = i + 1 == n ? UINT64_MAX : (i + 1) * 1000ull + i;
    before.push_back(measured(*rc::gen::just(n - 1 - i), last, *rc::gen::inRange(0, 100),
                              *rc::gen::inRange(0, 100), i));
  }
  std::vector<std::uint64_t> requested;
  for (std::uint64_t i = 0; i < 2000; ++i) requested.push_back(i * 11);
  const SplitRule rule{.above_bytes = 60, .above_rate = 50, .below_bytes = 30, .below_rate = 40};
  const ResizeResult now = resize_partitions(before, rule, requested, {});
  RC_ASSERT(now.partitions.size() == before.size() + now.splits - now.merges);
  std::set<std::uint32_t> numbers;
  const auto sum = [](const std::vector<MeasuredPartition>& all, double MeasuredPartition::* of) {
    double total = 0;
    for (const MeasuredPartition& p : all) total += p.*of;
    return total;
  };
  RC_ASSERT(std::abs(sum(before, &MeasuredPartition::bytes) -
                     sum(now.partitions, &MeasuredPartition::bytes)) < 1e-6);
  RC_ASSERT(std::abs(sum(before, &MeasuredPartition::rate) -
                     sum(now.partitions, &MeasuredPartition::rate)) < 1e-6);
  for (std::size_t i = 0; i < now.partitions.size(); ++i) {
    RC_ASSERT(numbers.insert(now.partitions[i].piece.located.partition.value).second);
    // RC_ASSERT evaluates both sides of ||, so this needs an `if`.
    if (i > 0) RC_ASSERT(now.partitions[i - 1].piece.last < now.partitions[i].piece.last);
  }
  RC_ASSERT(now.partitions.back().piece.last == UINT64_MAX);
}

}  // namespace
}  // namespace shardsim
