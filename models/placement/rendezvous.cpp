#include <cstdint>
#include <optional>
#include <vector>

#include "models/placement/chosen_hash.h"
#include "models/placement/node_placement.h"
#include "models/placement/registry.h"
#include "models/placement/rendezvous_hash.h"
#include "sim/config/fields.h"

namespace shardsim::placement {

namespace {

struct RendezvousParameters {
  void describe([[maybe_unused]] Fields& settings) {}
};

/// Rendezvous (highest random weight) hashing: each key gives every node a pseudo-random score, and
/// the replicas go to the top-ranked nodes.
///
/// A node's share is exactly weight / sum of all weights. A join or leave moves only what the node
/// gains or loses, and a change of a weight moves keys only to or from that node. A lookup takes
/// O(nodes): about 1 ns for each node, since four nodes are tested per branch. Hierarchical
/// rendezvous would take O(log nodes), but is a different placement, which moves more when the tree
/// changes its shape. Memory: 16 bytes for each node. A partition is the set of keys with the same
/// primary; their secondaries differ. Source: Thaler and Ravishankar, IEEE/ACM ToN 1998; straw2 of
/// Ceph uses the same rule.
class RendezvousPlacement final : public NodePlacement {
 public:
  RendezvousPlacement(const RendezvousParameters&, const PlacementInput& input)
      : RendezvousPlacement(ordered_members(input), input) {}

  Located locate(const Key& key) const override {
    if (rule().replicas_per_key() == 1)
      return key_location_for(rendezvous_hash_.top_ranked_member(key.hash));
    SpreadRule::Choice choice{rule()};
    rendezvous_hash_.choose_remaining_replicas(key.hash, choice);
    return key_location_for(choice);
  }
  /// Only a node that has joined can outrank the previous owner.
  Located locate_after(const Key& key, const ReplicaSet& previous) const override {
    const std::optional<std::uint32_t> owner = joined_ ? member_of(previous[0]) : std::nullopt;
    if (!joined_ || !owner) return locate(key);
    return key_location_for(rendezvous_hash_.top_ranked_of(key.hash, *owner, *joined_));
  }
  Bytes memory() const override { return node_table_memory() + rendezvous_hash_.memory(); }

 private:
  RendezvousPlacement(const std::vector<Member>& members, const PlacementInput& input)
      : NodePlacement(members, input), rendezvous_hash_(members, input.seed) {
    const auto* previous = dynamic_cast<const RendezvousPlacement*>(input.previous);
    if (previous == nullptr || input.replicas > 1 || !rendezvous_hash_.weighs_equally() ||
        !previous->rendezvous_hash_.weighs_equally())
      return;
    std::vector<std::uint32_t>& joined = joined_.emplace();
    for (std::uint32_t i = 0; i < members.size(); ++i) {
      if (!previous->member_of(members[i].node)) joined.push_back(i);
    }
  }

  RendezvousHash rendezvous_hash_;
  /// The members that the previous placement lacks; nullopt if locate_after() saves nothing.
  std::optional<std::vector<std::uint32_t>> joined_;
};

}  // namespace

constinit const PlacementStrategy rendezvous{
    .name = "rendezvous",
    .summary = "highest random weight: each key ranks all nodes; exact weights, minimal movement",
    .theory =
        "Shares are weight / total weight, exactly. n to n+1 moves 1/(n+1) of the keys, all to the "
        "new node; the same holds for secondary replicas. O(n) per lookup.",
    .source = "Thaler and Ravishankar 1998; Schindelhauer and Schomaker 2005 (weights)",
    .make = &make_with_chosen_hash<HashUse::rehashed,
                                   PlacementFactoryOf<RendezvousParameters, RendezvousPlacement>>,
    .compares_all_nodes = true};

}  // namespace shardsim::placement
