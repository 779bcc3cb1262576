#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "sim/cluster/cluster.h"
#include "sim/cluster/fault_config.h"
#include "sim/engine/process.h"
#include "sim/engine/random.h"
#include "sim/engine/time_span.h"

namespace shardsim {

class System;

/// Count and total duration of a kind of incident; overlapping incidents each count in full.
struct OpenTally {
  std::uint64_t begun{};
  Duration lasted{};
  std::uint32_t open{};
  Time since{};
  void accrue_fault_duration(Time now) {
    lasted += (now - since) * std::int64_t{open};
    since = now;
  }
};

/// Counts of network partitions, message-loss periods, outages and lost disks in a run.
struct IncidentTally {
  OpenTally partitions{};
  OpenTally losses{};
  std::uint64_t outages{};     ///< rack, zone and region outages
  std::uint64_t disks_lost{};  ///< disks that were lost in a crash
};

/// Precomputes the intervals of a run's random faults from the same draws that the run uses. For an
/// autoscaled cluster, covers only the initial nodes.
std::vector<TimeSpan> random_fault_intervals(const ClusterConfig& cluster,
                                             const std::vector<EventConfig>& events,
                                             const std::vector<FaultConfig>& faults,
                                             std::uint64_t seed, Duration run_duration);

/// Injects faults and membership changes into a cluster: the config's scheduled `events` and random
/// `faults`.
///
/// A random fault costs two events, one each for its start and end. Its times depend only on the
/// seed, the config entry, the unit and the occurrence number, so all strategies see the same
/// faults under one seed.
class Incidents {
 public:
  struct Setup {
    const std::vector<EventConfig>& events;
    const std::vector<FaultConfig>& faults;
    std::uint64_t seed{};
    std::function<void(NodeId)> joined{};   ///< called with each node that joins
    std::function<void(NodeId)> resized{};  ///< called with each node that was scaled up
    std::uint32_t nodes_per_shard{1};       ///< see SystemProperties
  };
  Incidents(Cluster& cluster, System& system, Setup setup);
  Incidents(const Incidents&) = delete;
  Incidents& operator=(const Incidents&) = delete;

  Simulation& simulation() { return cluster_.simulation(); }
  void start();
  /// From the start of a planned restart until the node stops.
  static Duration drain_time_of_restart(Duration downtime) {
    return std::min<Duration>(std::chrono::seconds{1}, downtime / 2);
  }
  /// Adds nodes to the cluster with the next unused ids. Random faults apply to them from now on.
  std::vector<NodeId> add_nodes(std::uint32_t node_count, std::uint32_t vacated = 0);
  /// Starts decommissioning: the nodes migrate their data away and then leave the cluster.
  void decommission_nodes(const std::vector<NodeId>& nodes);
  /// The last time that nodes joined, began to leave or were resized; the start of the run if none
  /// did.
  Time last_membership_change() const { return last_change_; }
  /// Announces that nodes which the autoscaler is booting will join at `at`.
  void expect_node_join_at(Time at) { expected_.push_back(at); }
  /// The next time after `now` at which booting nodes join; kNever if none are booting.
  Time next_join_time(Time now) const {
    const auto next = std::ranges::upper_bound(expected_, now);
    return next == expected_.end() ? kNever : *next;
  }
  /// Incident counts and durations up to now.
  IncidentTally incident_statistics() const;

 private:
  Process run_scheduled_event(const EventConfig* event);
  Process restart_in_turn(const EventConfig* event);
  void begin_event_faults(const EventConfig& event_config, FaultId fault);
  void end_event_faults(const EventConfig& event_config, FaultId fault,
                        const std::vector<NodeId>& affected);
  /// Draws whole shards, each from a zone with the most of them. Spares the nodes that events name
  /// for removal, and if possible the newest shard, which some placements alone can remove cheaply.
  std::vector<NodeId> draw_leaving_nodes(std::uint32_t node_count);
  void resize_nodes(const EventConfig& event_config);
  /// Applies `crash_caches` and `flush_caches`, and an outage's crash of caches.
  void begin_cache_faults(const EventConfig& event_config, FaultId fault);
  void inject_cache_fault(const NodeGroup& domains, NodeFault fault_kind, FaultId fault,
                          double slowdown_factor);
  std::vector<NodeId> affected_nodes(const EventConfig& event_config) const;

  Process run_random_faults(std::uint16_t fault_index, std::uint32_t domain_index);
  std::uint32_t failure_domain_count(FaultScope scope) const;
  std::vector<NodeId> nodes_in_failure_domain(FaultScope scope, std::uint32_t domain_index) const;

  void inject_fault(const std::vector<NodeId>& nodes, NodeFault fault_kind, FaultId fault,
                    double slowdown_factor, Disk disk);
  FaultId next_fault_id() { return FaultId{faults_begun_++}; }

  Cluster& cluster_;
  System& system_;
  Setup setup_;
  RandomStream random_;
  std::uint32_t faults_begun_{};
  Time last_change_{kStart};
  std::vector<Time> expected_;  ///< announced join times, ascending
  IncidentTally tally_{};
  std::vector<NodeId> drawn_to_leave_;
};

}  // namespace shardsim
