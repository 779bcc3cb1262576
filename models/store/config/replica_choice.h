#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>

#include "sim/cluster/attempt.h"
#include "sim/cluster/cluster.h"
#include "sim/cluster/node_views.h"
#include "sim/config/fields.h"
#include "sim/engine/random.h"

namespace shardsim {

/// A replica selection strategy: it draws `compared` replicas at random and takes the lowest score,
/// the first drawn on a tie. To add a strategy, write its score function and add a row to the table
/// in replica_choice.cpp.
struct ReplicaRank {
  std::size_t compared;  ///< number of replicas whose scores are compared
  bool watches;          ///< whether the score uses `seen`; otherwise it gets `latency`
  double (*score)(const NodeViews::View& seen, Duration latency);
  bool watches_latencies{};  ///< whether it uses more of `seen` than the outstanding requests
};

/// Replica selection: picks the coordinator for a client, and the replicas for a coordinator's
/// read or scan. Skips nodes that are marked down. Allocates nothing.
class ReplicaChoice {
 public:
  static std::span<const Option> replica_policy_options();
  /// Whether the selection strategy needs per-node latency and queue estimates (NodeViews).
  static bool needs_node_load_estimates(std::size_t strategy_index);
  /// Whether it needs NodeViews::keeps_latencies.
  static bool needs_observed_latencies(std::size_t strategy_index);

  /// Creates a replica selector; its random stream `draws` must be of Purpose::route.
  ReplicaChoice(std::size_t strategy, const Cluster& cluster, const RandomStream& draws)
      : strategy_(strategy), cluster_(cluster), draws_(draws) {}
  /// Whether the strategy compares replicas, rather than choosing at random.
  bool compares_replica_scores() const { return strategy_ != 0; }

  /// Chooses the client's coordinator. Excludes nodes with an open circuit breaker and, for a
  /// hedge, the node of the first attempt. A retry returns to the node that just failed only as a
  /// last resort. Returns false if no node is eligible.
  bool choose_coordinator(const Attempt& attempt, const ReplicaSet& replicas, NodeId& chosen) const;

  /// The replicas that a coordinator reads from, as indices into `replicas`. The coordinator comes
  /// first if it is a replica. Fewer than `count` if too many are marked down.
  class Indices {
   public:
    void push_back(std::size_t index) { indices_[size_++] = static_cast<std::uint16_t>(index); }
    const std::uint16_t* begin() const { return indices_.data(); }
    const std::uint16_t* end() const { return indices_.data() + size_; }
    std::size_t size() const { return size_; }

   private:
    std::array<std::uint16_t, kMaxReplicas> indices_{};
    std::size_t size_{};
  };
  Indices choose_read_replicas(NodeId self, const DrawKey& draws, const ReplicaSet& replicas,
                               std::size_t count, const NodeViews& views) const;

  /// The candidate that the node `self` prefers. `candidates` must not be empty.
  NodeId choose_preferred_replica(NodeId self, const ReplicaSet& candidates, RandomBits bits,
                                  const NodeViews& views) const;

  /// Lower is better.
  double score_at_node(NodeId self, NodeId replica, const NodeViews& views) const;
  /// Whether the lowest score of all candidates wins, and on a tie the first from a random start.
  bool compares_all_replicas() const;

 private:
  template <class Score>
  std::size_t pick_lowest_score(std::size_t candidate_count, RandomBits bits,
                                const Score& score) const;

  std::size_t strategy_;
  const Cluster& cluster_;
  const RandomStream& draws_;
};

}  // namespace shardsim
