#include "models/placement/slots.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <tuple>
#include <vector>

#include "models/placement/chosen_hash.h"
#include "models/placement/equal_partitions.h"
#include "models/placement/range_assignment.h"
#include "models/placement/registry.h"
#include "models/placement/rendezvous_hash.h"
#include "models/placement/spread.h"
#include "sim/config/fields.h"
#include "sim/engine/check.h"

namespace shardsim {

namespace {

std::vector<double> slot_shares_by_weight(std::size_t slots, const std::vector<Member>& members) {
  double all = 0;
  for (const Member& m : members) all += m.weight;
  std::vector<double> shares;
  shares.reserve(members.size());
  for (const Member& m : members) shares.push_back(static_cast<double>(slots) * m.weight / all);
  return shares;
}

// The number of slots of each member: its share rounded down or up, so that all slots are given out
// and members keep as many of their slots as possible.
std::vector<std::size_t> round_shares_to_slot_quotas(
    std::size_t slots, const std::vector<double>& shares,
    const std::vector<std::size_t>& held_slot_counts) {
  struct Rounding {
    bool keeps_extra_slot;
    double remainder;
    std::size_t member;
  };
  std::vector<std::size_t> quota;
  std::vector<Rounding> roundings;
  std::size_t rest = slots;
  for (std::size_t i = 0; i < shares.size(); ++i) {
    quota.push_back(static_cast<std::size_t>(std::floor(shares[i])));
    roundings.push_back({held_slot_counts[i] > quota[i], shares[i] - std::floor(shares[i]), i});
    rest -= quota[i];
  }
  std::ranges::sort(roundings, [](const Rounding& a, const Rounding& b) {
    return std::tuple(!a.keeps_extra_slot, -a.remainder, a.member) <
           std::tuple(!b.keeps_extra_slot, -b.remainder, b.member);
  });
  SHARDSIM_CHECK(rest <= roundings.size(), "rounding down costs each member less than one slot");
  for (std::size_t i = 0; i < rest; ++i) ++quota[roundings[i].member];
  return quota;
}

}  // namespace

std::vector<std::uint32_t> contiguous_slots(std::size_t slots, const std::vector<Member>& members) {
  const std::vector<double> shares = slot_shares_by_weight(slots, members);
  std::vector<std::uint32_t> slot_members;
  double end = 0;
  for (std::uint32_t i = 0; i < members.size(); ++i) {
    end += shares[i];
    const auto up_to = std::min(slots, static_cast<std::size_t>(std::floor(end + 0.5)));
    slot_members.resize(std::max(slot_members.size(), up_to), i);
  }
  slot_members.resize(slots, static_cast<std::uint32_t>(members.size() - 1));
  return slot_members;
}

std::vector<std::uint32_t> rebalanced_slots(std::span<const NodeId> owners,
                                            const std::vector<Member>& members) {
  constexpr std::uint32_t kFree = UINT32_MAX;
  std::vector<std::uint32_t> slot_members;
  std::vector<std::size_t> held(members.size(), 0);
  for (const NodeId owner : owners) {
    const auto at = std::ranges::lower_bound(members, owner, {}, &Member::node);
    const bool stays = at != members.end() && at->node == owner;
    slot_members.push_back(stays ? static_cast<std::uint32_t>(at - members.begin()) : kFree);
    if (stays) ++held[slot_members.back()];
  }
  const auto quota = round_shares_to_slot_quotas(
      owners.size(), slot_shares_by_weight(owners.size(), members), held);
  for (std::uint32_t& member : slot_members) {
    if (member == kFree || held[member] <= quota[member]) continue;
    --held[member];
    member = kFree;
  }
  std::uint32_t to = 0;
  for (std::uint32_t& member : slot_members) {
    if (member != kFree) continue;
    while (held[to] >= quota[to]) ++to;
    member = to;
    ++held[to];
  }
  return slot_members;
}

}  // namespace shardsim

namespace shardsim::placement {

namespace {

struct SlotsParameters {
  std::uint32_t slots{16384};

  void describe(Fields& settings) {
    settings.field("slots", slots,
                   "Number of hash slots, independent of cluster size; at least one per node.",
                   {1, 1u << 24});
    describe_fixed_hash(
        settings,
        "Redis's CRC-16 is part of the definition of \"slots\"; \"directory\" takes any hash");
  }
};

/// Redis Cluster: the hash space is divided into a fixed number of slots, and slot ownership is
/// cluster state rather than a function of membership.
///
/// So slot locations depend on history. The first epoch has contiguous runs, as `redis-cli
/// --cluster create` makes them. Each later epoch starts from the previous one
/// (PlacementInput::previous) and moves the fewest slots that give every node its weighted share,
/// rounded down or up. So a join followed by a leave may not restore the original layout. Without a
/// previous epoch, the slots are laid out from scratch. Secondary replicas are chosen per slot by
/// rendezvous hashing, so that single slots can move; in Redis, a node's replicas hold all of its
/// slots.
///
/// A named key gets its Redis slot (of 16384), hash tags included. Other slot counts subdivide or
/// merge the Redis slots. A generated key is a number, and its slot is the top bits of its hash,
/// which are spread as evenly as CRC-16 should be. With replication, building takes O(slots *
/// nodes). Source: Redis Cluster specification; src/redis-cli.c (cluster create).
class HashSlotPlacement final : public EqualPartitions {
 public:
  static PlacementSize size(const SlotsParameters& params, const PlacementInput& input) {
    return estimate_size(params.slots, input);
  }
  HashSlotPlacement(const SlotsParameters& p, const PlacementInput& input)
      : HashSlotPlacement(assign_slots(p, input), input) {}
  /// `slot_members` has the primary of each slot, as an index of the ordered members.
  HashSlotPlacement(const std::vector<std::uint32_t>& slot_members, const PlacementInput& input)
      : EqualPartitions(slot_members.size()) {
    const std::vector<Member> members = ordered_members(input);
    const SpreadRule rule{members, input.replicas, input.spread};
    const RendezvousHash rendezvous_hash{members, input.seed};
    const PreviousReplicas before{dynamic_cast<const HashSlotPlacement*>(input.previous), members};
    assign_partition_replicas(members, rule, [&](std::uint32_t slot) {
      return before.keep(
          slot, choose_range_replicas(slot_members[slot], slot, rule, rendezvous_hash, input.seed));
    });
  }
  static std::optional<std::string> objection(const SlotsParameters& params,
                                              const PlacementInput& input) {
    const std::vector<Member>& members = input.membership.members;
    double all = 0;
    for (const Member& m : members) all += m.weight;
    const double min_weight = std::ranges::min(members, {}, &Member::weight).weight;
    if (params.slots * min_weight / all >= 1) return {};
    return fmt::format(
        "{} slots (/store/placement/slots) are too few for {} nodes: a node of weight {} "
        "(/cluster/node/weight, /cluster/classes) would get less than one slot; use at least "
        "{:.0f} slots",
        params.slots, members.size(), min_weight, std::ceil(all / min_weight));
  }

 private:
  static std::vector<std::uint32_t> assign_slots(const SlotsParameters& params,
                                                 const PlacementInput& input) {
    const std::vector<Member> members = ordered_members(input);
    const auto* previous = dynamic_cast<const HashSlotPlacement*>(input.previous);
    if (previous == nullptr) return contiguous_slots(params.slots, members);
    std::vector<NodeId> owners;
    for (std::uint32_t slot = 0; slot < previous->partitions(); ++slot) {
      owners.push_back(previous->replicas_of(PartitionId{slot})[0]);
    }
    SHARDSIM_CHECK(owners.size() == params.slots, "the number of slots never changes");
    return rebalanced_slots(owners, members);
  }
};

std::uint64_t redis_key_hash(std::string_view name) {
  return hash_with_prefix(redis_slot(name), 14, name);
}

}  // namespace

constinit const PlacementStrategy slots{
    .name = "slots",
    .summary = "Redis Cluster hash slots: even shares with minimal slot migration",
    .theory =
        "Nodes hold floor or ceil of their share of S slots. n to n+1 moves floor(S/(n+1)) slots, "
        "all to the new node: 6 to 7 moves 2340 of 16384. Lookup: one read. Keys from a file or "
        "trace get their Redis slots, so keys with the same hash tag share a slot; generated keys "
        "are spread evenly over all slots.",
    .source = "Redis Cluster specification; redis-cli --cluster create",
    .make = &PlacementFactoryOf<SlotsParameters, HashSlotPlacement>::make,
    .hash_of_name = &redis_key_hash,
    .hash_name = "redis_crc16"};

}  // namespace shardsim::placement

namespace shardsim {

std::unique_ptr<Placement> place_slots_on_owners(std::span<const NodeId> owners,
                                                 const PlacementInput& input) {
  const std::vector<Member> members = ordered_members(input);
  std::vector<std::uint32_t> slot_members;
  for (const NodeId owner : owners) {
    const auto at = std::ranges::lower_bound(members, owner, {}, &Member::node);
    SHARDSIM_CHECK(at != members.end() && at->node == owner, "a slot's owner is a member");
    slot_members.push_back(static_cast<std::uint32_t>(at - members.begin()));
  }
  return std::make_unique<placement::HashSlotPlacement>(slot_members, input);
}

}  // namespace shardsim
