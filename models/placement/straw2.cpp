#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <map>
#include <vector>

#include "models/placement/chosen_hash.h"
#include "models/placement/node_placement.h"
#include "models/placement/registry.h"
#include "models/placement/rendezvous_hash.h"
#include "models/placement/spread.h"
#include "sim/config/fields.h"

namespace shardsim::placement {

namespace {

struct Straw2Parameters {
  void describe([[maybe_unused]] Fields& settings) {}
};

/// Ceph's CRUSH with straw2 buckets. The tree has a root, the racks or zones that replicas are
/// spread over, and the nodes in them. If replicas only have to be on distinct nodes, it has a root
/// and the nodes. The rule is `chooseleaf firstn 0 type D`, with D the failure domain and Ceph's
/// default tunables.
///
/// A draw descends from the root: every item of a bucket draws ln(u)/weight, and the largest wins.
/// If the draw ends in a domain that already has a replica, it is retried. CRUSH numbers a
/// replica's draws starting at the replica's index. The lower-numbered draws, made for earlier
/// replicas, only lead to used domains, so here one sequence of draws serves all replicas.
///
/// Primary replicas follow weights exactly. A join increases the weight of its domain, so keys move
/// there from other domains and land on any of its nodes. A changed draw may also take the domain
/// of a later replica, which then moves too. With fewer domains than replicas, or a domain too
/// light to be drawn within the retry limit, CRUSH omits a replica; here rendezvous hashing places
/// it.
///
/// A draw takes O(domains + nodes of one domain), and there are somewhat more draws than replicas.
/// A partition is the set of keys with the same primary; their secondaries differ. Sources: Weil et
/// al. (CRUSH), SC 2006, section 3.2; straw2: Linux commit 958a27658d94.
class Straw2Placement final : public NodePlacement {
 public:
  Straw2Placement(const Straw2Parameters&, const PlacementInput& input)
      : Straw2Placement(with_fixed_point_weights(ordered_members(input)), input) {}
  static std::optional<std::string> objection([[maybe_unused]] const Straw2Parameters& params,
                                              const PlacementInput& input) {
    const double min_weight =
        std::ranges::min(input.membership.members, {}, &Member::weight).weight;
    if (fixed_point_weight(min_weight) > 0) return {};
    return fmt::format(
        "a node of weight {} (/cluster/node/weight, /cluster/classes) would get no data: "
        "\"straw2\" rounds weights down to multiples of 1/65536, as CRUSH does; scale all weights "
        "up, or choose \"rendezvous\" (/store/placement/strategy)",
        min_weight);
  }

  Located locate(const Key& key) const override {
    SpreadRule::Choice choice{rule()};
    choice.take(pick_member(root_.top_ranked_member(key.hash), key.hash));
    const std::size_t draws = rule().replicas_per_key() + kRetries;
    for (std::uint32_t r = 1; r < draws && !choice.complete() && !choice.round_over(); ++r) {
      const std::uint64_t draw = rehash(key.hash, r);
      const std::uint32_t domain = root_.top_ranked_member(draw);
      if (!domain_has_replica(choice, domain)) choice.take(pick_member(domain, draw));
    }
    nodes_.choose_remaining_replicas(key.hash, choice);
    return key_location_for(choice);
  }
  Bytes memory() const override {
    Bytes all = node_table_memory() +
                Bytes{static_cast<std::int64_t>(domains_.capacity() * sizeof(Domain))} +
                nodes_.memory() + root_.memory();
    for (const Domain& d : domains_) {
      all += d.straws.memory() +
             Bytes{static_cast<std::int64_t>(d.members.capacity() * sizeof(std::uint32_t))};
    }
    return all;
  }

 private:
  static constexpr std::size_t kRetries = 50;  ///< the default of Ceph's tunable choose_total_tries

  struct Domain {
    std::vector<std::uint32_t> members;
    RendezvousHash straws;
  };

  Straw2Placement(const std::vector<Member>& members, const PlacementInput& input)
      : NodePlacement(members, input), nodes_(members, input.seed), root_(nodes_) {
    if (input.spread == Spread::node) return;
    std::map<std::uint32_t, std::vector<std::uint32_t>> by_domain;
    for (std::uint32_t i = 0; i < members.size(); ++i) {
      by_domain[spread_domain_of(members[i], input.spread)].push_back(i);
    }
    std::vector<Member> items;  // the failure domains, given as members to RendezvousHash
    for (auto& [number, own] : by_domain) {
      std::vector<Member> nodes;
      double weight = 0;
      for (const std::uint32_t i : own) {
        nodes.push_back(members[i]);
        weight += members[i].weight;
      }
      items.push_back({.node = NodeId{number}, .weight = weight, .rack = {}, .zone = {}});
      domains_.push_back({std::move(own), RendezvousHash{nodes, input.seed}});
    }
    // The inverted seed keeps a domain independent of the node with the same ID.
    root_ = RendezvousHash{items, ~input.seed};
  }

  /// A weight in units of 1/65536, rounded down.
  static double fixed_point_weight(double weight) { return std::floor(weight * 65536); }
  static std::vector<Member> with_fixed_point_weights(std::vector<Member> members) {
    for (Member& m : members) m.weight = fixed_point_weight(m.weight);
    return members;
  }

  bool domain_has_replica(const SpreadRule::Choice& choice, std::uint32_t domain) const {
    for (std::size_t i = 0; i < choice.size(); ++i) {
      if (rule().domain_of(choice[i]) == domain) return true;
    }
    return false;
  }
  /// The member that `random_bits` chooses in a domain.
  std::uint32_t pick_member(std::uint32_t domain, std::uint64_t random_bits) const {
    if (domains_.empty()) return domain;
    return domains_[domain].members[domains_[domain].straws.top_ranked_member(random_bits)];
  }

  RendezvousHash nodes_;  ///< straw2 selection among the nodes of all failure domains
  /// Draws among the failure domains, which are in the order in which rule() numbers them.
  RendezvousHash root_;
  std::vector<Domain> domains_;  ///< the failure domains; empty if each node is its own domain
};

}  // namespace

constinit const PlacementStrategy straw2{
    .name = "straw2",
    .summary =
        "CRUSH with straw2 buckets: each key picks a rack or zone by weight, then a node in it",
    .theory =
        "Primary replicas follow weights exactly. When a rack or zone gains weight, keys also move "
        "to its existing nodes: with 12 nodes in 4 zones and 3 replicas, a 13th node gets 6.8% of "
        "all replicas, but 13.4% move, as in Ceph. Without racks or zones, primaries match "
        "rendezvous hashing.",
    .source = "Weil et al. (CRUSH), SC 2006, section 3.2; straw2: Linux commit 958a27658d94",
    .make = &make_with_chosen_hash<HashUse::rehashed,
                                   PlacementFactoryOf<Straw2Parameters, Straw2Placement>>,
    .compares_all_nodes = true};

}  // namespace shardsim::placement
