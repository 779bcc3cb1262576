#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "sim/cluster/types.h"
#include "sim/cluster/workload.h"

namespace shardsim {

/// What a config demands of the copies of a key, and how the copies share its load. Every placement
/// has to obey these rules. The bounds with which loads are compared are computed under the same
/// rules.
struct ReplicaConstraints {
  /// How many copies a key has, each on a node of its own; fewer if there are fewer nodes.
  std::size_t copies{1};
  /// For each node, the number of its rack or zone, if copies must be spread over racks or zones.
  /// The numbers of copies in two of them then differ by one at most, unless one has too few nodes.
  /// Empty if any distinct nodes will do.
  std::vector<std::uint32_t> places{};
  /// The part of a key's load that falls on its first copy alone, because that copy is the leader,
  /// for example. All copies share the rest evenly.
  double first_alone{0};
  /// The copysets: the only sets of nodes that may hold the copies of a key. Sets with the same
  /// first node are used equally often. Empty if any set is allowed.
  std::vector<ReplicaSet> sets{};
};

/// How many copies of a key each rack or zone holds: `whole`, or all its nodes if it has fewer. In
/// addition, `more` of those that have further nodes hold one copy more.
struct ReplicasPerDomain {
  std::size_t whole{};
  std::size_t more{};
};

/// Spreads `copies` over racks or zones, whose numbers of nodes are `nodes`. Precondition: there
/// are at most as many copies as nodes.
ReplicasPerDomain replicas_per_domain(std::span<const std::size_t> nodes, std::size_t copies);

/// A lower bound for the largest load of a node over the mean load, each load over the node's
/// weight: no placement that obeys the rules can be below it. (How many copies a request reads does
/// not matter: it scales all loads alike.)
///
/// The bound is the largest of three:
/// - The optimum if keys could be divided. A node takes at most one copy of each key, a rack or
/// zone
///   takes as many copies as the rules say, and the load of a first copy goes where that copy is.
/// - A pigeonhole argument over the copies of the m hottest keys, for many m. Some node must hold
///   some number j of these copies, and its load is at least that of the j least popular ones.
/// - The same argument over first copies alone.
///
/// The bound is never above the true optimum, and equal to it if loads divide evenly. If copies may
/// only be on certain sets of nodes (copysets), the bound takes into account only the racks or
/// zones that the sets are spread over. It is 1 if the popularity is unknown (no groups). Takes
/// less than 0.1 s for 10,000 nodes.
double imbalance_lower_bound(const Popularity& popularity, std::span<const double> weights,
                             const ReplicaConstraints& rules);

/// The imbalance that remains by chance even if an ideal hash function places the keys.
struct RandomHashImbalance {
  /// The largest load over the mean load, each divided by the node's weight, on average over the
  /// hashes.
  double mean{};
  double standard_deviation{};  ///< how much the ratio `mean` varies from hash to hash
  std::size_t hashes{};         ///< how many hashes were drawn
  double standard_error() const;
};

/// The expected ratio of the largest load to the mean load if each key's copies are on random
/// nodes. The copies are drawn one after the other from the nodes that the rules still allow, each
/// node with a probability in proportion to its weight, as weighted rendezvous hashing does. With
/// copysets, the first node is drawn by weight, and then one of the sets that begin with it.
///
/// This is a Monte Carlo estimate. The hottest keys are placed one by one. The others, none of
/// which matters by itself, are replaced by fewer and larger keys whose loads vary as much. Takes
/// some 10 ms, or 50 ms for 1,000 nodes. Each thread remembers its last answers.
///
/// Nodes are drawn by `weights`. Loads are divided by `capacities` if these are given, else by the
/// weights.
RandomHashImbalance random_hash_imbalance(const Popularity& popularity,
                                          std::span<const double> weights,
                                          const ReplicaConstraints& rules, std::uint64_t seed,
                                          std::span<const double> capacities = {});

/// The popularity of `keys` keys that are all asked for equally often.
Popularity uniform_key_popularity(double keys);

// Compatibility aliases.
using CopyRules = ReplicaConstraints;
using CopiesInPlaces = ReplicasPerDomain;
inline constexpr auto& copies_in_places = replicas_per_domain;
inline constexpr auto& best_max_over_mean = imbalance_lower_bound;
inline RandomHashImbalance chance_max_over_mean(const Popularity& popularity,
                                                std::span<const double> weights,
                                                const ReplicaConstraints& rules, std::uint64_t seed,
                                                std::span<const double> capacities = {}) {
  return random_hash_imbalance(popularity, weights, rules, seed, capacities);
}
inline constexpr auto& even_popularity = uniform_key_popularity;
using Chance = RandomHashImbalance;

}  // namespace shardsim
