// The part of Leadership that transfers the groups of a leader that stops as planned (Ongaro's
// thesis, section 3.10).
#include <chrono>

#include "models/store/replication/leadership.h"

namespace shardsim {

MemberMask Leadership::possible_successors(const ReplicaSet& members, MemberMask lagging) const {
  const auto is_running = [this](NodeId node) {
    return cluster_.is_believed_up(node) && !cluster_.condition(node).is_unresponsive();
  };
  const std::size_t needed = config_.commits_on_majority() ? majority_size(members.size()) : 1;
  unsigned successors = 0;
  for (std::size_t m = 0; m < members.size(); ++m) {
    std::size_t reached = 0;
    for (const NodeId node : members)
      reached += is_running(node) && are_connected(members[m], node) ? 1 : 0;
    if ((lagging >> m & 1u) == 0 && is_running(members[m]) && reached >= needed)
      successors |= 1u << m;
  }
  return static_cast<MemberMask>(successors);
}

Process Leadership::hand_over(std::uint32_t replica_group) {
  constexpr Duration kBetweenChecks = std::chrono::microseconds{500};
  const std::uint32_t generation = generation_;
  // Yield once, so that the caller is on the wait list before the handover can finish.
  co_await simulation().delay(Duration{0});
  while (generation == generation_) {
    const ReplicaGroup& g = *groups_[replica_group];
    const MemberMask successors = possible_successors(g.members, g.lagging());
    for (std::size_t m = 0; m < g.members.size(); ++m) {
      if ((successors >> m & 1u) == 0 || g.log.stored_end_index(m) < g.log.end()) continue;
      become_leader(replica_group, m, g.term + 1, simulation().now());
      co_return;
    }
    if (successors == 0 || !is_leader_draining(g)) {
      run_election(replica_group);
      co_return;
    }
    co_await simulation().delay(kBetweenChecks);
  }
}

}  // namespace shardsim
