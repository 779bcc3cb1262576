#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "sim/cluster/cluster.h"
#include "sim/cluster/fault_config.h"
#include "sim/engine/process.h"
#include "sim/engine/random.h"

namespace shardsim {

class System;

/// How often something happened, and how long it lasted, summed over occurrences that overlapped.
struct OpenTally {
  std::uint64_t begun{};
  Duration lasted{};
  std::uint32_t open{};
  Time since{};
  void account(Time now) {
    lasted += (now - since) * std::int64_t{open};
    since = now;
  }
};

/// What happened to the network, to places and to disks in a run.
struct IncidentTally {
  OpenTally partitions{};
  OpenTally losses{};
  std::uint64_t outages{};     ///< outages of places
  std::uint64_t disks_lost{};  ///< disks that were lost in a crash
};

/// Some time of a run.
struct TimeSpan {
  Time from{};
  Time to{};
};

/// When something has failed at random, by the same draws as in the run. Of an autoscaled cluster,
/// only the nodes at the start are known.
std::vector<TimeSpan> random_faults(const ClusterConfig& cluster,
                                    const std::vector<EventConfig>& events,
                                    const std::vector<FaultConfig>& faults, std::uint64_t seed,
                                    Duration run);

/// Lets faults and changes happen to a cluster: the events that a config lists, and faults at
/// random.
///
/// A random fault costs two events, for its beginning and its end. Its times depend only on the
/// entry, the unit and the number of the occurrence, so all strategies under one seed meet the same
/// faults.
class Incidents {
 public:
  struct Setup {
    const std::vector<EventConfig>& events;
    const std::vector<FaultConfig>& faults;
    std::uint64_t seed{};
    std::function<void(NodeId)> joined{};   ///< called with each node that joins
    std::function<void(NodeId)> resized{};  ///< called with each node that has become larger
  };
  Incidents(Cluster& cluster, System& system, Setup setup);
  Incidents(const Incidents&) = delete;
  Incidents& operator=(const Incidents&) = delete;

  Simulation& simulation() { return cluster_.simulation(); }
  void start();
  /// Adds nodes, numbered on from the last one. They may fail at random from now on.
  std::vector<NodeId> join(std::uint32_t nodes);
  /// Lets these nodes hand over their data and then leave.
  void leave(const std::vector<NodeId>& nodes);
  /// When nodes joined, began to leave or became larger last; the start of the run where none did.
  Time last_change() const { return last_change_; }
  /// The autoscaler calls this when it starts nodes; they join at this time.
  void expect_change(Time at) { expected_.push_back(at); }
  /// When nodes that are starting join next, after `now`; kNever where none is starting.
  Time next_change(Time now) const {
    const auto next = std::ranges::upper_bound(expected_, now);
    return next == expected_.end() ? kNever : *next;
  }
  /// What has happened up to now.
  IncidentTally tally() const;

 private:
  Process run_event(const EventConfig* event);
  void begin_event(const EventConfig& e, FaultId fault);
  void end_event(const EventConfig& e, FaultId fault, const std::vector<NodeId>& affected);
  void resize(const EventConfig& e);
  std::vector<NodeId> affected_nodes(const EventConfig& e) const;

  Process run_random_faults(std::uint16_t entry, std::uint32_t unit);
  std::uint32_t unit_count(FaultScope scope) const;
  std::vector<NodeId> nodes_of(FaultScope scope, std::uint32_t unit) const;

  void inject_fault(const std::vector<NodeId>& nodes, NodeFault what, FaultId fault, double factor,
                    Disk disk);
  FaultId next_fault_id() { return FaultId{faults_begun_++}; }

  Cluster& cluster_;
  System& system_;
  Setup setup_;
  RandomStream random_;
  std::uint32_t faults_begun_{};
  Time last_change_{kStart};
  std::vector<Time> expected_;  ///< when nodes that were started join, in order
  IncidentTally tally_{};
};

}  // namespace shardsim
