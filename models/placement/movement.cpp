#include "models/placement/movement.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "sim/engine/check.h"

namespace shardsim {

namespace {

double ratio_or_zero(Amount part, Amount whole) {
  return whole == 0 ? 0 : static_cast<double>(part) / static_cast<double>(whole);
}

class MovementTally {
 public:
  void add(const MovedPart& part) {
    const Amount amount = part.amount;
    keys_ += amount;
    copies_ += amount * part.after.size();
    mark_replica_holders(held_before_, part.before);
    mark_replica_holders(held_after_, part.after);
    for (const ReplicaMove& m : pair_replicas(part.before, part.after)) {
      if (!moves_.empty() && moves_.back().from == m.from && moves_.back().to == m.to) {
        moves_.back().amount += amount;
      } else {
        moves_.push_back({m.from, m.to, amount});
      }
    }
  }

  Movement build_movement_summary(bool exact) {
    std::ranges::sort(moves_, {}, [](const Moved& m) { return std::pair{m.from, m.to}; });
    Movement result;
    result.exact = exact;
    if (keys_ > 0) result.copies = ratio_or_zero(copies_, keys_);
    Amount moved = 0;
    Amount between_survivors = 0;
    for (std::size_t i = 0; i < moves_.size();) {
      const Moved first = moves_[i];
      Amount amount = 0;
      for (; i < moves_.size() && moves_[i].from == first.from && moves_[i].to == first.to; ++i) {
        amount += moves_[i].amount;
      }
      result.flows.push_back({first.from, first.to, ratio_or_zero(amount, copies_)});
      moved += amount;
      if (holds_data_before_and_after(first.from) && holds_data_before_and_after(first.to))
        between_survivors += amount;
    }
    result.keys_moved_fraction = ratio_or_zero(moved, copies_);
    result.moved_between_survivors = ratio_or_zero(between_survivors, copies_);
    return result;
  }

 private:
  struct Moved {
    NodeId from{};
    NodeId to{};
    Amount amount{};
  };
  static void mark_replica_holders(std::vector<bool>& held, const ReplicaSet& nodes) {
    for (const NodeId node : nodes) {
      if (node.index() >= held.size()) held.resize(node.index() + 1);
      held[node.index()] = true;
    }
  }
  bool holds_data_before_and_after(NodeId node) const {
    const std::size_t i = node.index();
    return i < held_before_.size() && held_before_[i] && i < held_after_.size() && held_after_[i];
  }

  std::vector<Moved> moves_;
  std::vector<bool> held_before_;
  std::vector<bool> held_after_;
  Amount keys_{};
  Amount copies_{};
};

using Pieces = std::vector<Placement::Piece>;

/// `amount(first, last)` measures the keys in an interval.
template <class Measure>
void for_each_common_key_range(const Pieces& before, const Pieces& after, const Measure& amount,
                               const std::function<void(const MovedPart&)>& visit) {
  std::uint64_t first = 0;
  for (std::size_t b = 0, a = 0; b < before.size() && a < after.size();) {
    const std::uint64_t last = std::min(before[b].last, after[a].last);
    const Amount measured = amount(first, last);
    if (measured > 0) visit({before[b].located.replicas, after[a].located.replicas, measured});
    if (before[b].last == last) ++b;
    if (after[a].last == last) ++a;
    first = last + 1;
  }
}

// The expected number of replicas of a key on each node: min(1, level * weight), where `level` is
// such that they add up to `copies`.
std::vector<double> expected_replicas_per_node(const std::vector<Member>& members, double copies) {
  std::vector<double> held(members.size(), 0);
  double weight = 0;
  for (const Member& m : members) weight += m.weight;
  for (bool capped = true; capped && weight > 0;) {
    capped = false;
    const double level = copies / weight;
    for (std::size_t i = 0; i < members.size(); ++i) {
      if (held[i] > 0 || level * members[i].weight < 1) continue;
      held[i] = 1;
      copies -= 1;
      weight -= members[i].weight;
      capped = true;
    }
  }
  for (std::size_t i = 0; i < members.size(); ++i) {
    if (held[i] == 0) held[i] = copies / weight * members[i].weight;
  }
  return held;
}

}  // namespace

bool for_each_moved_key_range(const Placement& before, const Placement& after,
                              std::span<const Key> keys,
                              const std::function<void(const MovedPart&)>& visit) {
  Pieces pieces_before;
  Pieces pieces_after;
  if (before.keeps_order() == after.keeps_order()) {
    pieces_before = before.pieces();
    if (!pieces_before.empty()) pieces_after = after.pieces();
  }
  if (!pieces_after.empty() && (!before.keeps_order() || keys.empty())) {
    for_each_common_key_range(
        pieces_before, pieces_after,
        [](std::uint64_t first, std::uint64_t last) { return Amount{last - first} + 1; }, visit);
    return true;
  }
  SHARDSIM_CHECK(!keys.empty(), "placements without pieces are compared over keys");
  if (pieces_after.empty()) {
    for (const Key& key : keys) visit({before.locate(key).replicas, after.locate(key).replicas, 1});
    return false;
  }
  std::vector<std::uint64_t> positions;
  positions.reserve(keys.size());
  for (const Key& key : keys) positions.push_back(key.position);
  std::ranges::sort(positions);
  auto counted = positions.begin();
  for_each_common_key_range(
      pieces_before, pieces_after,
      [&](std::uint64_t, std::uint64_t last) {
        const auto from = std::exchange(counted, std::upper_bound(counted, positions.end(), last));
        return static_cast<Amount>(counted - from);
      },
      visit);
  return false;
}

Movement movement(const Placement& before, const Placement& after, std::span<const Key> keys) {
  MovementTally tally;
  const bool exact = for_each_moved_key_range(before, after, keys,
                                              [&](const MovedPart& part) { tally.add(part); });
  return tally.build_movement_summary(exact);
}

double min_moved_fraction(const Membership& before, const Membership& after, std::size_t replicas) {
  const auto copies = [&](const Membership& m) {
    return static_cast<double>(std::min(replicas, m.members.size()));
  };
  const std::vector<double> had = expected_replicas_per_node(before.members, copies(before));
  const std::vector<double> has = expected_replicas_per_node(after.members, copies(after));
  double gained = 0;
  for (std::size_t i = 0; i < after.members.size(); ++i) {
    const NodeId node = after.members[i].node;
    const auto old = std::ranges::lower_bound(before.members, node, {}, &Member::node);
    const bool there = old != before.members.end() && old->node == node;
    const double held = there ? had[static_cast<std::size_t>(old - before.members.begin())] : 0;
    gained += std::max(0.0, has[i] - held);
  }
  return gained / copies(after);
}

}  // namespace shardsim
