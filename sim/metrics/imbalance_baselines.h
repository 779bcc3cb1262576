#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "sim/cluster/types.h"
#include "sim/cluster/workload.h"

namespace shardsim {

/// The replica placement constraints of a config, and how replicas share a key's load. Every
/// placement must satisfy them, and both imbalance baselines (lower bound and random hash) are
/// computed under them.
struct ReplicaConstraints {
  /// Replication factor. Replicas are on distinct nodes, so it is capped at the node count.
  std::size_t copies{1};
  /// The failure domain (rack or zone) of each node. The replica counts of two domains differ by at
  /// most one, unless a domain has too few nodes. Empty if replicas only need distinct nodes.
  std::vector<std::uint32_t> places{};
  /// The fraction of a key's load that only the first replica (e.g. the leader) serves. The rest is
  /// shared evenly by all replicas.
  double first_alone{0};
  /// The copysets: the only node sets that may hold a key's replicas. Sets with the same first node
  /// are used equally often. Empty if any set is allowed.
  std::vector<ReplicaSet> sets{};
};

/// How a key's replicas are spread over failure domains. Each domain holds `whole` replicas of a
/// key, capped at its node count. `more` of the domains with spare nodes hold one extra replica.
struct ReplicasPerDomain {
  std::size_t whole{};
  std::size_t more{};
};

/// Spreads `replicas` replicas over failure domains whose node counts are `nodes_per_domain`.
/// Requires at least as many nodes as replicas.
ReplicasPerDomain replicas_per_domain(std::span<const std::size_t> nodes_per_domain,
                                      std::size_t replicas);

/// A lower bound on the load imbalance (max/mean of load per unit of weight) of any placement that
/// satisfies `rules`. The number of replicas that a request reads is irrelevant, since it scales
/// all loads equally.
///
/// The bound is the largest of three:
/// - The fractional optimum, in which keys are divisible. A node holds at most one replica of each
///   key, failure domains obey `rules`, and the first replica's extra load stays with that replica.
/// - A pigeonhole argument over the replicas of the m hottest keys, for many m. Some node must hold
///   j of these replicas, so its load is at least that of the j least popular ones.
/// - The same argument over first replicas only.
///
/// The bound never exceeds the true optimum, and equals it if loads divide evenly. With copysets,
/// only the failure domain constraints are taken into account. Returns 1 if the popularity is
/// unknown (no groups). Takes less than 0.1 s for 10,000 nodes.
double imbalance_lower_bound(const Popularity& popularity, std::span<const double> weights,
                             const ReplicaConstraints& rules);

/// The load imbalance that an ideal random hash leaves.
struct RandomHashImbalance {
  /// Max/mean of the load per unit of weight, averaged over the sampled hash functions.
  double mean{};
  double standard_deviation{};  ///< of the load imbalance across hash functions
  std::size_t hashes{};         ///< number of hash functions sampled
  double standard_error() const;
};

/// The expected load imbalance (max/mean) if each key's replicas are on random nodes. Replicas are
/// drawn in sequence from the nodes that `rules` still allows, with probability proportional to
/// `weights`, as in weighted rendezvous hashing. With copysets, the first node is drawn by weight,
/// and then one of the sets that start with it. Loads are divided by `capacities`, which default to
/// `weights`.
///
/// This is a Monte Carlo estimate. The hottest keys are placed individually; the long tail is
/// replaced by fewer, larger keys with the same load variance. Takes about 10 ms for up to
/// 1,000 nodes. Recent results are cached per thread.
RandomHashImbalance random_hash_imbalance(const Popularity& popularity,
                                          std::span<const double> weights,
                                          const ReplicaConstraints& rules, std::uint64_t seed,
                                          std::span<const double> capacities = {});

/// A uniform popularity distribution over `keys` keys.
Popularity uniform_key_popularity(double keys);

}  // namespace shardsim
