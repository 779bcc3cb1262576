#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "models/placement/movement.h"
#include "models/store/migration/senders.h"
#include "models/store/records/table_view.h"
#include "models/store/records/versions.h"
#include "sim/cluster/placement.h"
#include "sim/cluster/system_report.h"
#include "sim/cluster/types.h"
#include "sim/engine/join.h"
#include "sim/engine/permits.h"
#include "sim/engine/process.h"
#include "sim/engine/random.h"

namespace shardsim {

class NodeStreams;

/// Migrates a table's records from one placement epoch to the next while the table keeps serving.
/// Migrations starts this for all tables together, and ChunkSenders paces their chunks.
///
/// A migration is a set of flows: (source, destination, fraction of the keys). A flow streams its
/// keys in chunks, in ascending rank, where a key's rank is its migration_order_of_key(). The
/// sender reads a chunk (a CPU job) and sends it through both network interfaces. The destination
/// applies it in another job, after which requests for the chunk's keys go there (the cut-over).
/// Ownership thus needs no per-key state: a key has moved when its rank is below its flow's
/// progress.
///
/// The source is the node that loses its replica, but any replica may be the sender; see
/// choose_senders(). Writes that only the source has must also reach the destination, or a quorum
/// could miss them. So the source compares versions with the sender and sends its newer records
/// itself.
///
/// A write that reaches the source after its key's chunk was read is forwarded to the destination
/// before it is acknowledged, so the cut-over preserves the write's replica count. A crash of the
/// source or destination pauses a flow. It resumes with the unapplied chunks once both are up,
/// since applied chunks and acknowledged writes are durable. If any other sender is down, the
/// source sends instead. A planner's round drops the flows of a node that is marked down.
///
/// Once the source is marked down, another live replica sends. If it is declared dead, that replica
/// sends the newest version among the survivors. If no replica survives, the data is lost and the
/// new replica starts empty.
///
/// A rebuild is a migration in which a node that lost its disk is both source and destination. It
/// has a Rebalancer of its own, which no route consults.
class Rebalancer {
 public:
  /// Max keys sampled to find the (source, destination) data flows of a migration; see
  /// keys_for_plan().
  static constexpr std::size_t kKeysCounted = 1u << 18;

  Rebalancer(const TableView& table, Versions& versions, TableWork& work, std::uint64_t seed);
  Rebalancer(const Rebalancer&) = delete;
  Rebalancer& operator=(const Rebalancer&) = delete;
  Simulation& simulation() { return table_.cluster.simulation(); }

  const Epoch& next_epoch() const { return next_; }
  bool is_migrating() const { return next_.placement != nullptr; }

  /// The nodes that hold `key` during a migration: `old_replicas`, with the
  /// destination replacing the source once the key is cut over.
  ReplicaSet current_replicas(const Key& key, const ReplicaSet& old_replicas) const;

  /// Call after `node` has applied a write of `key` during a migration. Returns true if the write
  /// must be forwarded to `new_owner` before it is acknowledged.
  bool must_forward_write(const Key& key, Versions::Index record, NodeId node, NodeId& new_owner);

  /// Computes the flows to the next epoch. Afterwards is_migrating() is true.
  void begin_migration(PlannedEpoch planned);
  /// Runs the migration and returns the resulting epoch. After interrupt_migration(), that epoch
  /// has a partly migrated placement, and the target placement as its `goal`.
  Task<Epoch> run_migration();
  /// Stops the migration once the chunks in flight have finished.
  void interrupt_migration() { interrupted_ = true; }
  /// Declares a node dead (`is_declared_dead`) or alive again. Flows do not wait for a dead source.
  void set_node_dead(NodeId node, bool is_declared_dead);

  /// This table's part of each membership change and planner's round.
  const std::vector<RebalanceOperation>& migration_log() const { return log_; }

 private:
  friend class ChunkSenders;
  friend class Migrations;

  /// A record's rank in migration_order_of_key(), and its index.
  using OrderedRecord = std::pair<std::uint64_t, Versions::Index>;
  /// A record and its version in a chunk.
  using SentVersion = std::pair<Versions::Index, Version>;
  struct Flow {
    NodeId source{};
    NodeId destination{};
    double share{};  ///< fraction of all keys that the flow moves
    Bytes chunk{};
    std::uint64_t chunks{};
    std::uint64_t begun{};  ///< number of chunks whose transfer has started
    std::uint64_t read{};   ///< read progress: the source has read all keys of lower rank
    std::uint64_t moved{};  ///< cut-over point: the destination serves all keys of lower rank
    /// Key-rank ranges (start to end) of the chunks that the destination applied out of order.
    std::map<std::uint64_t, std::uint64_t> ahead{};
    /// Records written before the migration, sorted by rank.
    std::vector<OrderedRecord> written{};
    /// Records written since the migration began, sorted by rank.
    std::set<OrderedRecord> late{};
    std::uint32_t rebuild_number{};          ///< of the destination when the rebuild began
    std::vector<ReplicaSet> replica_sets{};  ///< of its sampled keys, before a migration

    bool is_rebuild() const { return source == destination; }
    bool is_complete() const { return moved == kEnd; }
  };
  /// A unit of migrated data: the keys of a flow with a migration-order rank in [from, until).
  struct Chunk {
    NodeId sender{};
    std::uint64_t from{};
    std::uint64_t until{};
    ReplicaSet holders{};  ///< replicas that can send instead if the sender fails
  };
  /// The versions of the written records in a chunk.
  struct Contents {
    std::vector<SentVersion> records;
    std::int64_t newer_at_source{};  ///< records of which the source has newer versions
  };
  /// A sender node's part of a migration flow, as a number of data chunks.
  struct Assignment {
    NodeId sender{};
    Rebalancer* table{};
    std::size_t flow{};
    std::uint64_t chunks{};
    ReplicaSet holders{};  ///< replicas that can send instead if the sender fails
  };
  /// Sentinel end of the last chunk, past the rank of every key.
  static constexpr std::uint64_t kEnd = UINT64_MAX;
  static bool precedes_in_migration_order(std::uint64_t move_rank, std::uint64_t end_rank) {
    return move_rank < end_rank || end_rank == kEnd;
  }
  static std::uint64_t node_pair_key(NodeId source, NodeId destination) {
    return (static_cast<std::uint64_t>(source.value) << 32) | destination.value;
  }
  const Flow* migration_flow_between(NodeId source, NodeId destination) const;
  Flow* migration_flow_between(NodeId source, NodeId destination) {
    return const_cast<Flow*>(std::as_const(*this).migration_flow_between(source, destination));
  }

  bool placement_strategy_plans_moves() const { return config_.planner_kind().plan == nullptr; }
  /// A sample with 4,096 replicas per node, so that a node's data has a standard error of 1.6%.
  std::vector<Key> keys_for_plan() const;
  void create_node_pair_flows(RebalanceOperation& log, std::span<const Key> keys);
  void add_written_records_to_migration();
  Flow& find_or_add_flow(NodeId source, NodeId destination);
  void sort_flows();
  void assign_chunks_to_senders(std::span<const SenderShare> shares);

  /// Returns a rebalancer that copies this table's replicas back to `nodes`, which are in ascending
  /// order; null if no other replica has any of their data.
  std::unique_ptr<Rebalancer> begin_rebuild(std::span<const NodeId> nodes,
                                            const std::string& cause) const;
  /// Calls `visit` for each of `nodes` that must get back the keys with these replicas.
  template <class Visit>
  void for_each_replica_to_rebuild(std::span<const NodeId> nodes, const ReplicaSet& before,
                                   const ReplicaSet& after, const Visit& visit) const;
  /// Whether the flow belongs to a rebuild whose node has left, died or lost its disk again, or
  /// to a planner's round while one of its nodes is marked down or unreachable.
  bool is_canceled(const Flow& flow) const;

  /// Whether the source's data is gone: a dead source, or that of a rebuild.
  bool bypasses_source(const Flow& flow) const;
  /// Whether the source takes part in each chunk, by comparing its versions with the sender's. One
  /// that is marked down does not, if all keys of the flow have another live replica.
  bool needs_source(const Flow& flow) const;
  /// The node that sends the flow's next chunk: `assigned` if it can, else the source or another
  /// replica. If no replica has the data, the result has none either.
  NodeId choose_sender(const Flow& flow, NodeId assigned, const ReplicaSet& holders) const;
  /// Whether a chunk of the flow can be sent now by the result of choose_sender().
  bool can_send(const Flow& flow, NodeId sender) const;
  /// The record's version at the flow's source or, if the source has lost its data or is marked
  /// down, the newest version among the surviving replicas.
  Version record_version_at_migration_source(const Flow& flow, Versions::Index record) const;
  /// Logs the end of the migration or rebuild, and drops its flows.
  void finish_operation();
  /// Takes the partitions with an unfinished move out of the plan: they keep their old replicas.
  void drop_unfinished_moves();
  Epoch finish_migration();
  /// The throttle's minimum interval between two chunks of this flow at one sender.
  Duration chunk_send_interval(const Flow& flow) const;
  /// A random part of the interval between the assigned chunks.
  Duration draw_start_delay(const Assignment& assigned) const;
  static Chunk begin_chunk(Flow& flow, NodeId sender, const ReplicaSet& holders);
  Task<bool> try_send_chunk(std::size_t flow, Chunk chunk);
  /// Sends from the source those records of a chunk for which it has newer versions than the
  /// sender.
  Task<bool> send_newer_versions(std::size_t flow, NodeId source, std::int64_t records,
                                 std::uint64_t chunk);
  Contents read_chunk(Flow& flow, const Chunk& chunk);
  void apply_chunk(Flow& flow, const Chunk& chunk, const std::vector<SentVersion>& sent_versions);

  const TableView table_;
  const RebalanceConfig& config_;
  Versions& versions_;
  TableWork& work_;
  std::shared_ptr<NodeStreams> streams_;
  std::uint64_t seed_;
  RandomStream random_;
  Epoch next_;  ///< target epoch of the migration; empty if none is running
  /// The data flows of the current migration, sorted by source and destination node.
  std::vector<Flow> flows_;
  /// Index into flows_ by node pair; never iterated (unspecified order).
  std::unordered_map<std::uint64_t, std::size_t> flow_index_;
  std::vector<Assignment> assignments_;  ///< chunks that each node sends, for ChunkSenders
  /// In a rebuild, the rebalancer that routes the table's requests; else null.
  const Rebalancer* routing_{};
  std::uint64_t chunks_{};
  bool interrupted_{};
  bool may_drop_moves_{};  ///< a planner's later rounds can make up for dropped moves
  std::vector<RebalanceOperation> log_;
};

}  // namespace shardsim
