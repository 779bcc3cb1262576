#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <unordered_map>
#include <utility>
#include <vector>

#include "models/placement/movement.h"
#include "models/store/table_view.h"
#include "models/store/versions.h"
#include "sim/cluster/placement.h"
#include "sim/cluster/system_report.h"
#include "sim/cluster/types.h"
#include "sim/engine/alias.h"
#include "sim/engine/join.h"
#include "sim/engine/permits.h"
#include "sim/engine/process.h"
#include "sim/engine/random.h"

namespace shardsim {

/// Migrates a table's records from one placement epoch to the next while the table keeps serving.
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
/// A sender pipelines chunks as fast as its throttle allows. A node processes at most one chunk per
/// core at a time; further chunks wait outside its queue, so that requests do not queue behind
/// them.
///
/// Senders stagger their start times and first destinations. In lockstep, chunks would arrive in
/// bursts and fill one new node at a time.
///
/// A write that reaches the source after its key's chunk was read is forwarded to the destination
/// before it is acknowledged, so the cut-over preserves the write's replica count. A crash of the
/// source or destination pauses a flow. It resumes with the unapplied chunks once both are up,
/// since applied chunks and acknowledged writes are durable. If any other sender is down, the
/// source sends instead.
///
/// A source that is declared dead is not waited for: another replica sends the newest version among
/// the survivors. If no replica survives, the data is lost and the new replica starts empty.
class Rebalancer {
 public:
  /// Max keys sampled to find the (source, destination) data flows of a migration.
  static constexpr std::size_t kKeysCounted = 1u << 18;

  Rebalancer(const TableView& table, Versions& versions, TableWork& work, std::uint64_t seed);
  Rebalancer(const Rebalancer&) = delete;
  Rebalancer& operator=(const Rebalancer&) = delete;
  Simulation& simulation() { return table_.cluster.simulation(); }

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
  void set_node_dead(NodeId node, bool is_declared_dead) {
    if (node.index() >= dead_.size()) dead_.resize(node.index() + 1);
    dead_[node.index()] = is_declared_dead;
  }

  const std::vector<RebalanceOperation>& migration_log() const { return log_; }

  SHARDSIM_ALIAS(bool heir(const Key& key, Versions::Index record, NodeId node, NodeId& to),
                 must_forward_write(key, record, node, to))
  SHARDSIM_ALIAS(bool moving() const, is_migrating())
  SHARDSIM_ALIAS(ReplicaSet holders(const Key& key, const ReplicaSet& before) const,
                 current_replicas(key, before))
  SHARDSIM_ALIAS(void begin(PlannedEpoch planned), begin_migration(std::move(planned)))
  SHARDSIM_ALIAS(Task<Epoch> move(), run_migration())
  SHARDSIM_ALIAS(void interrupt(), interrupt_migration())
  SHARDSIM_ALIAS(void give_up(NodeId node, bool gone), set_node_dead(node, gone))
  SHARDSIM_ALIAS(const std::vector<RebalanceOperation>& log() const, migration_log())

 private:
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
    std::map<std::uint64_t, std::uint64_t> ahead;
    /// Records written before the migration, sorted by rank.
    std::vector<OrderedRecord> written;
    /// Records written since the migration began, sorted by rank.
    std::set<OrderedRecord> late;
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
  void create_node_pair_flows(RebalanceOperation& log, std::span<const Key> keys);
  void add_written_records_to_migration();
  void assign_chunks_to_senders(std::span<const Key> keys);
  std::size_t max_concurrent_senders() const;
  bool is_dead(NodeId node) const { return node.index() < dead_.size() && dead_[node.index()]; }
  bool is_node_up(NodeId node) const { return table_.cluster[node].is_up() && !is_dead(node); }
  /// Whether `sender` can send chunks of the flow now.
  bool can_send_migration_chunks(const Flow& flow, NodeId sender) const {
    const bool source =
        is_dead(flow.source) ? is_node_up(sender) || is_dead(sender) : is_node_up(flow.source);
    return source && is_node_up(flow.destination);
  }
  /// Replaces a down sender with any live replica if the source is dead. Otherwise returns
  /// `sender`, and the caller falls back to the source.
  NodeId choose_migration_chunk_sender(const Flow& flow, NodeId sender,
                                       const ReplicaSet& holders) const;
  /// The record's version at the flow's source or, if the source is dead, the newest version among
  /// the surviving replicas.
  Version record_version_at_migration_source(const Flow& flow, Versions::Index record) const;
  Epoch finish_migration();
  /// The throttle's minimum interval between two chunks of this flow at one sender.
  Duration chunk_send_interval(const Flow& flow) const;
  Process run_sender(Join<char>::Branch done);
  /// Starts the assigned chunks in order; each holds a permit until it is applied. Returns early if
  /// the source or the destination is down.
  Task<char> send_assigned_chunks(Assignment* assigned, Permits* in_flight);
  Process send_chunk(std::size_t flow, Chunk chunk, Permits* in_flight);
  Task<bool> try_send_chunk(std::size_t flow, Chunk chunk);
  /// Sends from the source those records of a chunk for which it has newer versions than the
  /// sender.
  Task<bool> send_newer_versions(std::size_t flow, NodeId source, std::int64_t records,
                                 std::uint64_t chunk);
  Contents read_chunk(Flow& flow, const Chunk& chunk);
  void apply_chunk(Flow& flow, const Chunk& chunk, const std::vector<SentVersion>& sent_versions);
  /// Runs the job that reads or applies a chunk on `node`; false if the job was not served.
  Task<bool> run_migration_chunk_job(NodeId node, Duration cpu_time, Bytes size);

  const TableView table_;
  const RebalanceConfig& config_;
  Versions& versions_;
  TableWork& work_;
  RandomStream random_;
  Epoch next_;  ///< target epoch of the migration; empty if none is running
  /// The data flows of the current migration, sorted by source and destination node.
  std::vector<Flow> flows_;
  /// Index into flows_ by node pair; never iterated (unspecified order).
  std::unordered_map<std::uint64_t, std::size_t> flow_index_;
  std::vector<Assignment> assignments_;    ///< chunks that each node sends; sorted by sender
  std::size_t next_assignment_{};          ///< index in assignments_ for the next sender node
  std::size_t next_sender_{};              ///< number of sender nodes started so far
  std::size_t sending_{};                  ///< number of nodes streaming data now
  std::map<NodeId, Time> next_send_time_;  ///< earliest start of each node's next chunk
  std::map<NodeId, Permits> chunk_slots_;  ///< limits concurrent chunk jobs per node
  std::uint64_t chunks_{};
  bool interrupted_{};
  std::vector<bool> dead_;  ///< whether each node is declared dead
  std::vector<RebalanceOperation> log_;
};

}  // namespace shardsim
