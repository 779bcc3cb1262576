#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/cluster/counters.h"
#include "sim/cluster/placement.h"
#include "sim/cluster/replication_report.h"
#include "sim/engine/time.h"

namespace shardsim {

/// Why data moved from one node to another.
struct MoveReason {
  NodeId source{};
  NodeId destination{};
  double fraction{};      ///< which share of all copies of keys moved for this reason
  std::string reason{};   ///< why it moved, with the candidates where there was a choice
  std::string refused{};  ///< candidates that a planner passed over, and why
  std::optional<PartitionId> partition{};  ///< the partition that moved, if a planner chose one
  bool repeated{};  ///< whether the copy had arrived at its source within repeat_window
  /// Whether the destination had given away a copy of the partition within repeat_window.
  bool returned{};
};

/// A rebalance: a change of the members, or of the load that a planner noticed, with the moves that
/// it caused.
struct RebalanceOperation {
  std::string cause;
  std::string planner{};
  Time start{};
  Time end{};
  bool finished{};
  double keys_moved_fraction{};  ///< share of all copies of keys that change their node
  double least_fraction{};       ///< the least share that any placement would have to move
  double keys{};                 ///< number of copies of keys that move
  Bytes bytes_planned{};
  Bytes bytes_moved{};
  std::uint64_t chunks{};
  std::uint64_t retries{};     ///< chunks that were sent again after a crash
  std::size_t flows{};         ///< pairs of nodes between which data moves
  std::size_t most_at_once{};  ///< the largest number of flows that ran at the same time
  std::size_t moves{};         ///< copies of partitions that a planner moved
  std::size_t repeated{};      ///< how many of these moves have MoveReason::repeated
  std::size_t returned{};      ///< how many of these moves have MoveReason::returned
  std::size_t splits{};        ///< partitions cut in two
  std::size_t merges{};        ///< partitions joined to their neighbour
  /// Why data moved, by flow; results show the 100 largest flows.
  std::vector<MoveReason> reasons{};
};

/// What the leaders of replica groups did, in systems that have leaders. Times are summed over
/// groups.
struct LeaderReport {
  std::uint64_t elections{};
  Duration without_leader{};
  std::uint64_t redirects{};       ///< requests that arrived at another node than the leader
  std::uint64_t dropped_writes{};  ///< acknowledged writes that a later leader does not have
  double max_over_mean{};          ///< the largest number of keys that a node leads, over the mean
};

/// How nodes that stayed away were replaced, in the whole run.
struct ReplacementReport {
  std::uint64_t nodes{};     ///< nodes that were replaced
  Duration at_risk{};        ///< how long some node's copies were missing
  Duration longest{};        ///< the longest time for which those of one node were
  std::uint64_t returned{};  ///< replaced nodes that came back
};

/// What a system has counted since begin_measurement().
struct SystemReport {
  std::uint64_t reads{};
  std::uint64_t stale_reads{};
  Duration staleness{};  ///< how long a newer value had been acknowledged, summed over stale reads
  std::uint64_t acknowledged_writes{};
  std::uint64_t acknowledged_writes_lost{};
  Visibility visibility{};
  std::uint64_t session_reads{};         ///< reads of keys that their session had read before
  std::uint64_t monotonic_violations{};  ///< session reads that gave an older version than before
  RepairReport repair{};
  Bytes bytes_written{};     ///< values that clients wrote
  Bytes bytes_stored{};      ///< values that nodes stored: all copies, and what moved
  Bytes bytes_read{};        ///< values that clients received
  Bytes bytes_fetched{};     ///< values that nodes read to answer clients
  Duration unplaced_work{};  ///< server time for work that does not depend on where a key lies:
                             ///< moves, scans of all nodes
  std::uint64_t unplaced_requests{};  ///< requests that nodes served as part of unplaced_work
  Duration leaders_work{};  ///< server time for work that only the first copies of keys get
  std::uint64_t leaders_requests{};  ///< requests that nodes served as part of leaders_work
  /// The work of the busiest consumer of a log, which does one thing at a time. None: no log.
  std::optional<Duration> busiest_consumer{};
  std::vector<double> storage_bytes{};              ///< by node: bytes that it stores
  std::vector<std::uint64_t> partition_requests{};  ///< by partition: requests for its keys
  std::vector<RebalanceOperation> rebalances{};
  /// Present if the config replaces nodes.
  std::optional<ReplacementReport> replacement{};
  double thrash{};  ///< share of all moved data whose move was undone by the end
  std::optional<LeaderReport> leaders{};
  /// The share of keys that have no replica on a node that is up at the end.
  double keys_without_replica_fraction{};
  std::size_t replicas{1};
  Spread spread{Spread::node};
  /// The sets of nodes that hold copies at the end of the run; see Placement::copysets().
  std::vector<ReplicaSet> copysets{};
  Membership members{};  ///< the members at the end of the run
  /// Whether the popularity of keys does not decide where requests go, since there are caches or
  /// copies.
  bool diverted{};
  /// One for each mitigation, in the order of the config.
  std::vector<MitigationCounters> mitigations{};
  CapacityCounters capacity{};
  /// The run sets this before it asks the system: without it, storage_bytes may stay empty.
  bool wants_storage{true};
};

}  // namespace shardsim
