#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "models/lab/key_sample.h"
#include "models/lab/key_tally.h"
#include "models/placement/movement.h"
#include "sim/metrics/load.h"
#include "sim/metrics/metric_sink.h"

namespace shardsim {

/// Imbalance statistics of the nodes' shares. Each share is divided by the weight of its node and
/// compared with the mean of all.
struct Evenness {
  Imbalance imbalance{};
  double range{std::numeric_limits<double>::quiet_NaN()};  ///< (largest - smallest) / mean
  double low{std::numeric_limits<double>::quiet_NaN()};    ///< 0.5th percentile / mean
  double high{std::numeric_limits<double>::quiet_NaN()};   ///< 99.5th percentile / mean
  double out_of_balance{
      std::numeric_limits<double>::quiet_NaN()};  ///< fraction of nodes too far from the mean
};

/// Computes load imbalance statistics from each node's share and weight. Requires as many weights
/// as shares, all above 0. Takes O(n log n).
Evenness compute_imbalance_stats(std::span<const double> shares, std::span<const double> weights);

/// The distribution of keys or load over the nodes, with two baselines for max/mean: `best` is the
/// lower bound for any placement, and `chance` the expected value under a random hash.
struct ShareDistribution {
  std::vector<double> loads{};  ///< each node's fraction of all keys or load
  std::vector<double> hot{};    ///< the portion of `loads` that is due to hot keys
  Evenness balance{};
  double best{std::numeric_limits<double>::quiet_NaN()};
  double chance{std::numeric_limits<double>::quiet_NaN()};
};

/// The hash space as a ring of arcs. Each row is { end of the arc as a fraction of the ring, node
/// with the primary replica }. Empty if the strategy has no arcs, or too many to be drawn.
using Arcs = std::vector<std::vector<double>>;

/// The data movement of a membership or weight change. `least` is its lower bound, as a fraction of
/// all replicas.
struct PlacementChange {
  std::size_t nodes{};
  Arcs arcs{};  ///< the ring after the change
  double least{};
  double max_over_mean{std::numeric_limits<double>::quiet_NaN()};  ///< load imbalance afterwards
  MovedReplicas counted{};
  Movement exact{};  ///< exact data movement, if the strategy has hash intervals
};

/// A key and its replica nodes: at the start, after nodes have joined, and after nodes have left.
struct PlacedKey {
  std::string name{};
  double place{};  ///< the key's position on the hash ring, from 0 to 1
  std::vector<std::uint64_t> nodes{};
  std::vector<std::uint64_t> add{};
  std::vector<std::uint64_t> remove{};
  std::optional<std::uint32_t> partition{};  ///< empty if the partitions depend on the nodes
};

/// The load balance and data movement measured for one placement strategy.
struct StrategyAnswer {
  std::string name{};
  std::string settings{};
  ShareDistribution keys{};
  ShareDistribution load{};
  ShareDistribution salted{};
  std::optional<Evenness> exact{};
  Arcs arcs{};
  double memory_bytes{};
  PlacementChange add{};
  PlacementChange remove{};
  PlacementChange reweight{};
  MovedReplicas from_first{};
  std::vector<PlacedKey> each_key{};  ///< replicas of every key; empty if there are too many
  std::string hash{};                 ///< the name of the key hash function
};

struct HotKey {
  std::string name{};
  double share{};
  std::uint32_t salts{1};
};

/// A master of a shard list, with what its listed slots hold.
struct ListedNode {
  std::string name{};
  std::uint64_t slots{};
  std::uint64_t keys{};
  double load_share{};
};

/// The results of `placements`, the lab experiment that compares placement strategies.
struct PlacementsAnswer {
  std::uint64_t keys{};
  std::size_t nodes{};
  std::uint64_t hot_keys{};  ///< number of keys that are hot enough to be salted
  std::uint64_t salted_keys{};
  double reads_per_read{1};
  std::vector<HotKey> hot{};
  std::vector<StrategyAnswer> strategies{};
  KeySampling sampling{};
  std::vector<ListedNode> listed_nodes{};  ///< by NodeId; empty without a shard list
};

/// Emits each metric of the placement comparison to `sink`, with its value and description.
void emit_placement_metrics(const PlacementsAnswer& answer, MetricSink& sink);

/// Returns part / whole, or 0 if `whole` is 0.
double ratio_of(std::uint64_t part, std::uint64_t whole);

}  // namespace shardsim
