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

/// A strategy to choose a replica: of `compared` replicas drawn at random, it takes the one with
/// the least score, and of equal ones the first drawn. To add a strategy, write its function, and
/// add a line to the table in replica_choice.cpp.
struct ReplicaRank {
  std::size_t compared;  ///< number of replicas whose scores are compared
  bool watches;          ///< whether the score uses NodeViews
  double (*score)(const NodeViews::View& seen, Duration latency);
};

/// Chooses the replica that a client asks, and those that a coordinator asks for a read. It takes
/// only nodes that are believed to be up. Allocates nothing.
class ReplicaChoice {
 public:
  static std::span<const Option> options();
  /// Whether the strategy needs NodeViews.
  static bool watches(std::size_t strategy);

  /// `draws` must be a stream of Purpose::route.
  ReplicaChoice(std::size_t strategy, const Cluster& cluster, const RandomStream& draws)
      : strategy_(strategy), cluster_(cluster), draws_(draws) {}
  /// Whether the strategy compares replicas, rather than choosing at random.
  bool informed() const { return strategy_ != 0; }

  /// Chooses the node that a client asks. The client's circuit breakers must allow the node, and a
  /// hedge must not go to the node that the first attempt went to. A retry goes to the node that
  /// has just failed only if there is no other. Returns false if there is no such node.
  bool coordinator(const Attempt& attempt, const ReplicaSet& replicas, NodeId& chosen) const;

  /// The replicas that a coordinator asks, as indices into `replicas`. The coordinator itself comes
  /// first where it is a replica. They are fewer than `count` where fewer are believed to be up.
  class Indices {
   public:
    void push_back(std::size_t index) { indices_[size_++] = static_cast<std::uint16_t>(index); }
    const std::uint16_t* begin() const { return indices_.data(); }
    const std::uint16_t* end() const { return indices_.data() + size_; }
    std::size_t size() const { return size_; }

   private:
    std::array<std::uint16_t, kMostReplicas> indices_{};
    std::size_t size_{};
  };
  Indices replicas(NodeId self, const DrawKey& draws, const ReplicaSet& replicas, std::size_t count,
                   const NodeViews& views) const;

  // Compatibility aliases.
  using Places = Indices;

 private:
  template <class Score>
  std::size_t pick(std::size_t n, RandomBits bits, const Score& score) const;

  std::size_t strategy_;
  const Cluster& cluster_;
  const RandomStream& draws_;
};

}  // namespace shardsim
