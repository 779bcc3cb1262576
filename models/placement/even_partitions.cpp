#include "models/placement/even_partitions.h"

#include "models/placement/range_assignment.h"
#include "models/placement/rendezvous_hash.h"
#include "models/placement/spread.h"
#include "sim/engine/random.h"

namespace shardsim {

EvenPartitions::EvenPartitions(std::uint32_t partitions, const PlacementInput& input)
    : count_(partitions) {
  const std::vector<Member> members = ordered_members(input);
  const SpreadRule rule{members, input.replicas, input.spread};
  const RendezvousHash rendezvous_hash{members, input.seed};
  copies_ = rule.replicas_per_key();

  std::vector<SpreadRule::Choice> copies(count_, SpreadRule::Choice{rule});
  std::vector<std::size_t> held(members.size());
  const auto* previous = dynamic_cast<const EvenPartitions*>(input.previous);
  const std::vector<std::uint32_t> first =
      previous == nullptr ? assign_ranges(count_, members, rendezvous_hash, input.seed)
                          : reassign_ranges(count_, previous, members, rendezvous_hash, input.seed);
  for (std::size_t p = 0; p < count_; ++p) {
    copies[p].take(first[p]);
    ++held[first[p]];
  }

  double weights = 0;
  for (const Member& m : members) weights += m.weight;
  std::vector<double> shares;
  for (const Member& m : members)
    shares.push_back(static_cast<double>(count_ * copies_) * m.weight / weights);
  std::vector<char> eligible(members.size());
  // Marks the members eligible for the next replica. Members that have reached their share are
  // eligible only if no other member is.
  const auto find_eligible = [&](const SpreadRule::Choice& so_far) {
    bool any = false;
    for (const bool beyond_share : {false, true}) {
      for (std::uint32_t i = 0; i < members.size(); ++i) {
        const bool room = beyond_share || static_cast<double>(held[i]) < shares[i];
        eligible[i] = room && so_far.may_take(i) ? 1 : 0;
        any = any || eligible[i] != 0;
      }
      if (any) return;
    }
  };
  for (std::size_t copy = 1; copy < copies_; ++copy) {
    for (std::size_t p = 0; p < count_; ++p) {
      if (copies[p].round_over()) copies[p].begin_round();
      find_eligible(copies[p]);
      const std::uint32_t member =
          rendezvous_hash.top_ranked_eligible_member(mix64(p, HashStream::copy), eligible);
      copies[p].take(member);
      ++held[member];
    }
  }

  nodes_.reserve(count_ * copies_);
  const PreviousReplicas before{previous, members};
  for (std::size_t p = 0; p < count_; ++p) {
    const SpreadRule::Choice choice = before.keep(p, copies[p]);
    for (std::size_t i = 0; i < copies_; ++i) nodes_.push_back(members[choice[i]].node);
  }
}

ReplicaSet EvenPartitions::replicas_of(PartitionId partition) const {
  ReplicaSet replicas;
  for (std::size_t i = 0; i < copies_; ++i) {
    replicas.push_back(nodes_[partition.index() * copies_ + i]);
  }
  return replicas;
}

Bytes EvenPartitions::memory() const {
  return Bytes{static_cast<std::int64_t>(nodes_.size() * sizeof(NodeId))};
}

}  // namespace shardsim
