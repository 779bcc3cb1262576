#include "models/placement/range_assignment.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <queue>
#include <utility>

#include "sim/engine/random.h"

namespace shardsim {

namespace {

// A range's key for rendezvous hashing. It depends on the range's number and the seed alone, so it
// is the same in every epoch.
std::uint64_t rendezvous_key_of_range(std::size_t range, std::uint64_t seed) {
  return RandomStream{seed, Purpose::placement}.bits({.request = range}).b;
}

using Ranges = std::vector<std::uint32_t>;

// The ranges of each node after nodes 0 .. last_node have joined one after the other.
std::vector<Ranges> ranges_after_sequential_joins(Ranges all_ranges, std::uint32_t last_node) {
  struct Load {
    std::size_t ranges;
    std::uint32_t node;
    bool operator<(const Load& o) const {
      return ranges != o.ranges ? ranges < o.ranges : node > o.node;
    }
  };
  std::vector<Ranges> held(std::size_t{last_node} + 1);
  std::priority_queue<Load> most_loaded;
  most_loaded.push({all_ranges.size(), 0});
  held[0] = std::move(all_ranges);
  for (std::uint32_t node = 1; node <= last_node; ++node) {
    while (most_loaded.top().ranges >= held[node].size() + 2) {
      const Load from = most_loaded.top();
      most_loaded.pop();
      held[node].push_back(held[from.node].back());
      held[from.node].pop_back();
      most_loaded.push({from.ranges - 1, from.node});
    }
    most_loaded.push({held[node].size(), node});
  }
  return held;
}

Ranges shuffled_ranges(std::size_t ranges, std::uint64_t seed) {
  std::vector<std::pair<std::uint64_t, std::uint32_t>> shuffled;
  for (std::uint32_t r = 0; r < ranges; ++r)
    shuffled.emplace_back(rendezvous_key_of_range(r, seed), r);
  std::ranges::sort(shuffled);
  Ranges all;
  for (const auto& [draw, range] : shuffled) all.push_back(range);
  return all;
}

// The minimum and maximum range count of each member: its weighted share, rounded down and up.
struct RangeQuotas {
  std::vector<std::size_t> min_ranges;
  std::vector<std::size_t> max_ranges;
};
RangeQuotas compute_range_quotas(std::size_t ranges, const std::vector<Member>& members) {
  double weights = 0;
  for (const Member& m : members) weights += m.weight;
  RangeQuotas shares;
  for (const Member& m : members) {
    const double share = static_cast<double>(ranges) * m.weight / weights;
    shares.min_ranges.push_back(static_cast<std::size_t>(std::floor(share)));
    shares.max_ranges.push_back(static_cast<std::size_t>(std::ceil(share)));
  }
  return shares;
}

// Moves the minimum number of ranges from `ranges_by_member` to `free_ranges` that lets every
// member reach its share.
void release_surplus_ranges(const RangeQuotas& shares, std::vector<Ranges>& ranges_by_member,
                            Ranges& free_ranges) {
  std::size_t missing = 0;  // ranges that members lack to reach their shares rounded down
  for (std::size_t i = 0; i < ranges_by_member.size(); ++i) {
    if (ranges_by_member[i].size() < shares.min_ranges[i])
      missing += shares.min_ranges[i] - ranges_by_member[i].size();
  }
  const auto give = [&](std::size_t member) {
    free_ranges.push_back(ranges_by_member[member].back());
    ranges_by_member[member].pop_back();
  };
  for (std::size_t i = 0; i < ranges_by_member.size(); ++i) {
    while (ranges_by_member[i].size() > shares.max_ranges[i]) give(i);
  }
  for (std::size_t i = 0; i < ranges_by_member.size() && free_ranges.size() < missing; ++i) {
    while (ranges_by_member[i].size() > shares.min_ranges[i] && free_ranges.size() < missing)
      give(i);
  }
}

// Assigns the free ranges in ascending order: first to members below their share rounded down, then
// to those below their share rounded up. Returns the owner of each range.
std::vector<std::uint32_t> assign_free_ranges(const RangeQuotas& shares,
                                              std::vector<Ranges> ranges_by_member,
                                              Ranges free_ranges, std::size_t ranges,
                                              const RendezvousHash& rendezvous_hash,
                                              std::uint64_t seed) {
  std::vector<char> eligible(ranges_by_member.size());
  for (const auto& limit : {shares.min_ranges, shares.max_ranges}) {
    std::size_t open = 0;
    for (std::size_t i = 0; i < ranges_by_member.size(); ++i) {
      eligible[i] = ranges_by_member[i].size() < limit[i] ? 1 : 0;
      open += static_cast<std::size_t>(eligible[i]);
    }
    Ranges rest;
    for (const std::uint32_t range : free_ranges) {
      if (open == 0) {
        rest.push_back(range);
        continue;
      }
      const std::uint32_t to = rendezvous_hash.top_ranked_eligible_member(
          rendezvous_key_of_range(range, seed), eligible);
      ranges_by_member[to].push_back(range);
      if (ranges_by_member[to].size() >= limit[to]) {
        eligible[to] = 0;
        --open;
      }
    }
    free_ranges = std::move(rest);
  }
  SHARDSIM_CHECK(free_ranges.empty(), "shares add up to all ranges");
  std::vector<std::uint32_t> owner(ranges);
  for (std::uint32_t i = 0; i < ranges_by_member.size(); ++i) {
    for (const std::uint32_t range : ranges_by_member[i]) owner[range] = i;
  }
  return owner;
}

}  // namespace

SpreadRule::Choice choose_range_replicas(std::uint32_t owner, std::size_t range,
                                         const SpreadRule& rule,
                                         const RendezvousHash& rendezvous_hash,
                                         std::uint64_t seed) {
  SpreadRule::Choice choice{rule};
  choice.take(owner);
  rendezvous_hash.choose_remaining_replicas(rendezvous_key_of_range(range, seed), choice);
  return choice;
}

std::vector<std::uint32_t> assign_ranges(std::size_t ranges, const std::vector<Member>& members,
                                         const RendezvousHash& rendezvous_hash,
                                         std::uint64_t seed) {
  std::vector<Ranges> joined =
      ranges_after_sequential_joins(shuffled_ranges(ranges, seed), members.back().node.value);
  std::vector<Ranges> held(members.size());
  for (std::size_t i = 0; i < members.size(); ++i) {
    held[i] = std::move(joined[members[i].node.index()]);
  }
  Ranges free;
  for (const Ranges& left_behind : joined) {
    free.insert(free.end(), left_behind.begin(), left_behind.end());
  }
  const RangeQuotas shares = compute_range_quotas(ranges, members);
  release_surplus_ranges(shares, held, free);
  std::ranges::sort(free);
  return assign_free_ranges(shares, std::move(held), std::move(free), ranges, rendezvous_hash,
                            seed);
}

std::vector<std::uint32_t> reassign_ranges(std::size_t ranges, const Placement* previous,
                                           const std::vector<Member>& members,
                                           const RendezvousHash& rendezvous_hash,
                                           std::uint64_t seed) {
  std::vector<NodeId> primaries(ranges, kNoPrimary);
  for (std::uint32_t range = 0; previous != nullptr && range < ranges; ++range)
    primaries[range] = previous->replicas_of(PartitionId{range})[0];
  return reassign_ranges(primaries, members, rendezvous_hash, seed);
}

std::vector<std::uint32_t> reassign_ranges(std::span<const NodeId> primaries,
                                           const std::vector<Member>& members,
                                           const RendezvousHash& rendezvous_hash,
                                           std::uint64_t seed) {
  const std::size_t ranges = primaries.size();
  std::vector<Ranges> held(members.size());
  Ranges free;
  for (const std::uint32_t range : shuffled_ranges(ranges, seed)) {
    const auto owner = std::ranges::lower_bound(members, primaries[range], {}, &Member::node);
    if (owner == members.end() || owner->node != primaries[range]) {
      free.push_back(range);
    } else {
      held[static_cast<std::size_t>(owner - members.begin())].push_back(range);
    }
  }
  const RangeQuotas shares = compute_range_quotas(ranges, members);
  release_surplus_ranges(shares, held, free);
  return assign_free_ranges(shares, std::move(held), std::move(free), ranges, rendezvous_hash,
                            seed);
}

PreviousReplicas::PreviousReplicas(const Placement* previous, const std::vector<Member>& members) {
  if (previous == nullptr) return;
  member_of_node_.assign(members.back().node.index() + 1, kNoMember);
  for (std::uint32_t i = 0; i < members.size(); ++i) member_of_node_[members[i].node.index()] = i;
  is_joining_.assign(members.size(), 1);
  bool has_leaver = false;
  for (std::uint32_t p = 0; p < previous->partitions(); ++p) {
    for (const NodeId node : previous->replicas_of(PartitionId{p})) {
      const std::uint32_t member = member_of(node);
      has_leaver |= member == kNoMember;
      if (member != kNoMember) is_joining_[member] = 0;
    }
  }
  // Otherwise weights have changed, and the secondaries must follow them.
  if (has_leaver || std::ranges::contains(is_joining_, 1)) previous_ = previous;
}

SpreadRule::Choice PreviousReplicas::keep(std::size_t partition,
                                          const SpreadRule::Choice& wanted) const {
  if (previous_ == nullptr || wanted.size() == 1) return wanted;
  const ReplicaSet old = previous_->replicas_of(PartitionId{static_cast<std::uint32_t>(partition)});
  std::array<std::uint32_t, 3 * kMaxReplicas> order{};
  std::size_t size = 0;
  for (std::size_t i = 0; i < wanted.size(); ++i) {
    const auto is_wanted = [&](NodeId node) { return member_of(node) == wanted[i]; };
    if (i == 0 || is_joining_[wanted[i]] != 0 || std::ranges::any_of(old, is_wanted))
      order[size++] = wanted[i];
  }
  for (const NodeId node : old) {
    if (member_of(node) != kNoMember) order[size++] = member_of(node);
  }
  for (std::size_t i = 0; i < wanted.size(); ++i) order[size++] = wanted[i];
  const std::size_t members = is_joining_.size();
  return wanted.rule().choose_replicas_by_preference(size + members, [&](std::size_t i) {
    return i < size ? order[i] : static_cast<std::uint32_t>((partition + i) % members);
  });
}

}  // namespace shardsim
