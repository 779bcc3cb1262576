// The part of Leadership that handles the return of a node.
#include <algorithm>
#include <utility>

#include "models/store/replication/leadership.h"
#include "sim/cluster/run_history.h"

namespace shardsim {

bool Leadership::has_leader_restarted(const ReplicaGroup& group) const {
  const Node& leader = cluster_[group.members[group.leader]];
  return leader.is_up() && leader.incarnation() != group.life;
}

Time Leadership::leader_marked_down_at(const ReplicaGroup& group) const {
  return cluster_.failure_detector().time_when_marked_down(group.members[group.leader],
                                                           group.lost_at);
}

Time Leadership::time_when_leader_resumes(const ReplicaGroup& group) const {
  if (group.lost_at == kNever || !has_leader_restarted(group)) return kNever;
  const NodeId leader = group.members[group.leader];
  const bool has_data = (group.empty >> group.leader & 1u) == 0 && !shards_.is_rebuilding(leader);
  const bool is_in_time = config_.leader.keeps_restarted_leader &&
                          config_.leader.failover == Failover::failure_detection &&
                          cluster_.up_since(leader) < leader_marked_down_at(group);
  return group.members.size() == 1 ||
                 (is_in_time && has_data && can_become_leader(group, group.leader))
             ? cluster_.up_since(leader) + config_.leader.restart_delay
             : kNever;
}

void Leadership::end_loss_of_returned_leader(ReplicaGroup& group) {
  if (group.lost_at == kNever) return;
  const Time returned = std::max(group.lost_at, cluster_.up_since(group.members[group.leader]));
  if (RunHistory* history = simulation().history())
    history->activity_ended(Activity::without_leader, ActivitySubject{&group}.id, returned, 1);
  add_leaderless_time(std::exchange(group.lost_at, kNever), returned, counters_);
}

Process Leadership::retry_elections_after_return(NodeId node) {
  // The other nodes of an outage return at the same time.
  co_await simulation().delay(Duration{0});
  refresh_replica_groups_for_epoch();
  vote_valid_until_ = simulation().now();
  for (const std::uint32_t index : std::exchange(hopeless_groups_, {})) {
    ReplicaGroup& group = *groups_[index];
    group.is_hopeless = false;
    if (group.lost_at == kNever || group.electing) continue;
    if (has_active_leader(group)) {
      end_loss_of_returned_leader(group);
      continue;
    }
    if (group.members[group.leader] == node) hold_down(group);
    group.hopeless_at = simulation().now();
    begin_election(index);
  }
}

void Leadership::hold_down(const ReplicaGroup& group) {
  const Time marked_down = leader_marked_down_at(group);
  const Time until = marked_down + config_.leader.hold_down_time(cluster_.config());
  if (simulation().now() < marked_down || simulation().now() >= until) return;
  held_down_until_.resize(cluster_.size());
  held_down_until_[group.members[group.leader].index()] = until;
  end_of_hold_downs_ = std::max(end_of_hold_downs_, until);
}

bool Leadership::sees_another_leader_held_down(const Located& location) const {
  const Time now = cluster_.simulation().now();
  if (now >= end_of_hold_downs_) return false;
  // A node forgets the failures of others when it restarts.
  NodeId leader;
  find_leader(location, leader);
  return leader.index() >= held_down_until_.size() || now >= held_down_until_[leader.index()];
}

}  // namespace shardsim
