#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "models/store/config/store_config.h"
#include "models/store/migration/balancer.h"
#include "models/store/migration/node_streams.h"
#include "models/store/migration/rebalancer.h"
#include "models/store/migration/replacements.h"
#include "models/store/records/table_view.h"
#include "sim/cluster/cluster.h"
#include "sim/cluster/system_report.h"
#include "sim/engine/process.h"

namespace shardsim {

class ChunkSenders;
class Shards;

/// Moves the data of all tables of a cluster. A membership change, a planner's round and a rebuild
/// are each one rebalance operation over all tables.
///
/// Membership changes and rounds run one at a time, and end in a new epoch. A rebuild refills nodes
/// that lost their disks. It changes no placement, so it runs beside other operations, under the
/// same throttles.
class Migrations {
 public:
  Migrations(Cluster& cluster, const StoreConfig& config);
  Migrations(const Migrations&) = delete;
  Migrations& operator=(const Migrations&) = delete;
  Simulation& simulation() { return cluster_.simulation(); }

  /// Call before start(). The table must live as long as the run.
  void add_table(Shards& table) { tables_.push_back(&table); }
  bool is_first_table(const Shards& table) const { return tables_.front() == &table; }
  /// Starts the planner's rounds, and watches for nodes that fail or recover.
  void start();

  /// Starts the migration to a new membership. Concurrent changes are queued and run in order.
  void change_membership(std::span<const NodeId> joined, std::span<const NodeId> leaving);
  /// Rebuilds the node as soon as it is up.
  void handle_disk_loss(NodeId node);

  /// Whether neither a membership change nor a planner's round is in progress.
  bool is_idle() const { return migrating_.empty(); }
  bool is_rebuilding() const { return running_rebuilds_ > 0; }
  const std::shared_ptr<NodeStreams>& streams() const { return streams_; }
  const Replacements& replacements() const { return replacements_; }
  /// Adds the operations and the time for which data was under-replicated.
  void report(SystemReport& report) const;

 private:
  struct MemberChange {
    std::vector<NodeId> joined;
    std::vector<NodeId> leaving;
    bool replaces{};  ///< the leaving nodes are dead and can't stream their data
    Time requested_at{};
  };
  struct Plan {
    std::vector<std::optional<PlannedEpoch>> epochs;  ///< by table; empty if it does not change
    bool keeps_data_in_place{};                       ///< a join under OnJoin::stay
    bool may_drop_moves{};  ///< a planner's later rounds can make up for them
    Duration queued{};
    bool is_join_or_leave{};
    MoveKind kind{};
    std::vector<NodeId> joined{};
    std::vector<NodeId> leaving{};
  };
  /// A table's part of an operation: an entry of a rebalancer's log.
  struct LoggedPart {
    std::size_t table{};
    const Rebalancer* rebalancer{};
    std::size_t entry{};
    double byte_share{};  ///< the table's share of the bytes of all tables at the start
  };
  struct LoggedOperation {
    std::vector<LoggedPart> parts{};
    bool keeps_data_in_place{};
    Duration queued{};
    bool is_join_or_leave{};
    MoveKind kind{};
    std::shared_ptr<ChunkSenders> senders{};  ///< null once the operation has ended
    ThrottledTime throttled{};
    std::vector<NodeId> joined{};
    std::vector<NodeId> leaving{};
    std::size_t members_before{};
    std::vector<Bytes> written_before{};  ///< by table
    MovePace pace{};                      ///< set when the operation ends
  };

  /// Whether a node is leaving now or in a queued change.
  bool is_leaving(NodeId node) const;
  /// Whether any member remains after the change. If not (the others may have been declared dead),
  /// the change waits for a node to join.
  static bool has_members_after_change(const Membership& before, const MemberChange& change);
  /// Dequeues and plans the first queued membership change that can start.
  std::optional<Plan> plan_next_queued_change();
  Membership membership_after(const MemberChange& change) const;
  Plan plan_membership_change(const MemberChange& change);
  std::vector<Balancer*> balancers() const;
  /// Runs the planner once per interval and starts the planned migration immediately.
  Process run_planner_rounds();
  /// Carries out `plan`, then any membership changes queued meanwhile.
  Process migrate(Plan plan);
  /// Interrupts the operation if a node that is marked down stops it while a change is queued. The
  /// migration of that change includes the remaining moves.
  Process yield_when_stopped(std::size_t operation);
  bool blocks_queued_change(const ChunkSenders& senders) const;
  void install_epochs(const LoggedOperation& operation);
  /// After a join that moved nothing, sends the table's new data to all members from `start` on.
  Process reroute_new_data(Shards* table, Time start);
  /// Re-replicates the data of these dead nodes, ahead of any other migration.
  void replace_dead_nodes(std::span<const NodeId> nodes);
  /// Re-adds a replaced node that has recovered; it receives its share of the records.
  void rejoin_recovered_node(NodeId node);
  /// Marks the keys of which no replica has data now.
  void record_lost_keys();

  /// Cancels the node's rebuild, if it has one, and queues a new one.
  void queue_rebuild(NodeId node);
  /// Rebuilds the queued nodes that are up, in one operation.
  Process rebuild_recovered_nodes();
  void restart_empty_node(NodeId node);
  void mark_rebuilt(NodeId node);

  /// Logs the newest entry of `rebalancer` as a part of the newest operation.
  void log_part(std::size_t table, const Rebalancer& rebalancer);
  /// Logs the start of the newest operation's streams, and returns their senders.
  std::shared_ptr<ChunkSenders> log_senders(std::span<Rebalancer* const> tables);
  void log_end_of_streams(LoggedOperation& operation) const;
  /// The share of the stored data that clients have written per second during the operation.
  double write_share_per_s(const LoggedOperation& operation, Duration elapsed) const;
  /// `remaining_s` is the time that the running operation's streams still need.
  MovePace pace_of(const LoggedOperation& operation, double remaining_s) const;
  bool places_later_data_on_new_nodes() const;
  RebalanceOperation total_of(const LoggedOperation& operation) const;

  Cluster& cluster_;
  const StoreConfig& config_;
  std::vector<Shards*> tables_;
  std::shared_ptr<NodeStreams> streams_;
  Replacements replacements_;
  std::vector<bool> is_sampled_key_lost_;     ///< by key of the first table's sample
  std::vector<Rebalancer*> migrating_;        ///< the tables of the running migration
  std::vector<MemberChange> queued_changes_;  ///< membership changes waiting for the migration
  std::vector<NodeId> leavers_;               ///< nodes that leave when the migration completes
  std::vector<NodeId> queued_rebuilds_;       ///< nodes without data that wait for their restart
  std::vector<std::unique_ptr<Rebalancer>> rebuilders_;  ///< one per table and rebuild
  std::size_t running_rebuilds_{};
  std::vector<LoggedOperation> log_;
};

}  // namespace shardsim
