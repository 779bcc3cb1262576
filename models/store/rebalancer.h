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
#include "sim/engine/join.h"
#include "sim/engine/permits.h"
#include "sim/engine/process.h"
#include "sim/engine/random.h"

namespace shardsim {

/// Moves a table's records from one epoch to the next while the table serves.
///
/// What moves is a set of flows: (source, destination, share of the keys). A flow goes through its
/// keys in the order of move_order(), chunk by chunk. A sender reads a chunk, which is a job on its
/// servers, and sends it through both interfaces. The destination applies it in a job of its own,
/// and from that moment on, requests for the chunk's keys go there (the cut-over). So no list of a
/// billion keys is needed to know who holds one: a key has moved when its place in the order is
/// below its flow's progress.
///
/// The source gives up its copy, but any node with a copy may be the sender; see choose_senders().
/// What the source alone has must reach the destination too, or a quorum could miss it. So the
/// source compares versions with the sender, and sends the records of which it has newer ones.
///
/// A sender begins a chunk whenever its throttle allows, while earlier ones are still under way. A
/// node works on as many chunks at once as it has servers; further ones wait outside its queue, so
/// that requests need not wait behind all of them.
///
/// Each sender starts at a time of its own and with a target of its own. If they kept step, their
/// chunks would come in bursts, and all would fill one new node before the next.
///
/// A write that reaches the source after the key's chunk was read is passed on to the destination
/// before it is acknowledged. So an acknowledged write is on as many replicas after the cut-over as
/// before. A crash of the source or the destination stops a flow. It goes on when both nodes are
/// up, with the chunks that were not applied, since what was applied or acknowledged is on disk.
/// For any other sender that is down, the source sends.
///
/// A node that is given up is not waited for. Another node with a copy sends in its place, the
/// newest version that any of them has. If no node has a copy any more, the data is lost, and the
/// new copy begins empty.
class Rebalancer {
 public:
  /// At most so many keys are looked up to find the flows of a move.
  static constexpr std::size_t kKeysCounted = 1u << 18;

  Rebalancer(const TableView& table, Versions& versions, TableWork& work, std::uint64_t seed);
  Rebalancer(const Rebalancer&) = delete;
  Rebalancer& operator=(const Rebalancer&) = delete;
  Simulation& simulation() { return table_.cluster.simulation(); }

  bool moving() const { return next_.placement != nullptr; }

  /// The nodes that hold `key` while records move: the replicas `before` the move, with the
  /// destination in the place of the source if the key has been cut over.
  ReplicaSet holders(const Key& key, const ReplicaSet& before) const;

  /// Call this when `node` has just applied a write of `key` while records move. It returns true if
  /// the write must reach another node, `heir`, before it is acknowledged.
  bool must_forward(const Key& key, Versions::Index record, NodeId node, NodeId& new_owner);

  /// Works out what must move to reach the next epoch. From then on, moving() is true.
  void begin(PlannedEpoch planned);
  /// Moves the records, and returns the epoch that all of them have reached. After interrupt() some
  /// keys lie where they were: the epoch that is returned says so, and has a goal.
  Task<Epoch> move();
  /// Ends the moves as soon as what is under way has arrived.
  void interrupt() { interrupted_ = true; }
  /// Says whether the node is given up: not to be waited for.
  void give_up(NodeId node, bool gone) {
    if (node.index() >= dead_.size()) dead_.resize(node.index() + 1);
    dead_[node.index()] = gone;
  }

  const std::vector<RebalanceOperation>& log() const { return log_; }

  // Compatibility aliases.
  bool heir(const Key& key, Versions::Index record, NodeId node, NodeId& to) {
    return must_forward(key, record, node, to);
  }

 private:
  /// A record and its place in the order.
  using OrderedRecord = std::pair<std::uint64_t, Versions::Index>;
  /// A record and the version that a chunk has of it.
  using SentVersion = std::pair<Versions::Index, Version>;
  struct Flow {
    NodeId source{};
    NodeId destination{};
    double share{};  ///< the share of all keys that the flow moves
    Bytes chunk{};   ///< the size of a chunk
    std::uint64_t chunks{};
    std::uint64_t begun{};  ///< chunks that a sender has begun
    std::uint64_t read{};   ///< keys before this place in the order have been read at the source
    std::uint64_t moved{};  ///< keys before this place have been applied at the destination
    /// Chunks that were applied before an earlier one: where each begins and ends.
    std::map<std::uint64_t, std::uint64_t> ahead;
    /// Records that were written before the move, in their order.
    std::vector<OrderedRecord> written;
    /// Records that were written since the move began, in their order.
    std::set<OrderedRecord> late;
  };
  /// The keys of a flow from one place in the order up to, and without, another.
  struct Chunk {
    NodeId sender{};
    std::uint64_t from{};
    std::uint64_t until{};
    ReplicaSet holders{};  ///< nodes that can take over from the sender
  };
  /// What a chunk has of records that were written.
  struct Contents {
    std::vector<SentVersion> records;
    std::int64_t newer_at_source{};  ///< records of which the source has newer versions
  };
  /// The number of chunks of a flow that a node sends.
  struct Assignment {
    NodeId sender{};
    std::size_t flow{};
    std::uint64_t chunks{};
    ReplicaSet holders{};  ///< nodes that can take over from the sender
  };
  /// As the end of a chunk: after the last place.
  static constexpr std::uint64_t kEnd = UINT64_MAX;
  static bool precedes(std::uint64_t rank, std::uint64_t end) { return rank < end || end == kEnd; }
  static std::uint64_t pair_of(NodeId source, NodeId destination) {
    return (static_cast<std::uint64_t>(source.value) << 32) | destination.value;
  }
  const Flow* flow_of(NodeId source, NodeId destination) const;
  Flow* flow_of(NodeId source, NodeId destination) {
    return const_cast<Flow*>(std::as_const(*this).flow_of(source, destination));
  }

  bool planned_by_strategy() const { return config_.planner_kind().plan == nullptr; }
  void begin_flows(RebalanceOperation& log, std::span<const Key> keys);
  void collect_written();
  void assign_chunks(std::span<const Key> keys);
  std::size_t concurrent_senders() const;
  bool is_dead(NodeId node) const { return node.index() < dead_.size() && dead_[node.index()]; }
  bool up(NodeId node) const { return table_.cluster[node].up() && !is_dead(node); }
  /// Whether chunks of the flow can go now, if `sender` sends them.
  bool can_send(const Flow& flow, NodeId sender) const {
    const bool source = is_dead(flow.source) ? up(sender) || is_dead(sender) : up(flow.source);
    return source && up(flow.destination);
  }
  /// The node that sends now. If the source is given up, any holder that is up takes over from a
  /// sender that is down; else the source does, later.
  NodeId current_sender(const Flow& flow, NodeId sender, const ReplicaSet& holders) const;
  /// The version that counts as that of the flow's source. For a source that is given up, it is the
  /// newest one that another node has.
  Version source_version(const Flow& flow, Versions::Index record) const;
  Epoch finish_epoch();
  /// The time between the beginnings of two chunks of this flow at one sender.
  Duration chunk_interval(const Flow& flow) const;
  Process run_sender(Join<char>::Branch done);
  /// Begins to send the assigned chunks, one after the other; each has a permit until it is
  /// applied. Leaves chunks over if the source or the destination is down.
  Task<char> send(Assignment* assigned, Permits* in_flight);
  Process send_chunk(std::size_t flow, Chunk chunk, Permits* in_flight);
  Task<bool> try_chunk(std::size_t flow, Chunk chunk);
  /// Lets the source send the records of a chunk of which it has newer versions than the sender.
  Task<bool> send_newer_versions(std::size_t flow, NodeId source, std::int64_t records,
                                 std::uint64_t chunk);
  Contents read_chunk(Flow& flow, const Chunk& chunk);
  void apply(Flow& flow, const Chunk& chunk, const std::vector<SentVersion>& sent);
  /// Lets a server of the node work on a chunk; false where it did not.
  Task<bool> run_chunk_job(NodeId node, Duration demand, Bytes size);

  const TableView table_;
  const RebalanceConfig& config_;
  Versions& versions_;
  TableWork& work_;
  RandomStream random_;
  Epoch next_;  ///< empty while nothing moves
  /// Sorted by source and destination.
  std::vector<Flow> flows_;
  /// Where in flows_ the flow of a pair of nodes is; never iterated, since its order is arbitrary.
  std::unordered_map<std::uint64_t, std::size_t> flow_index_;
  std::vector<Assignment> assignments_;    ///< sorted by sender
  std::size_t next_assignment_{};          ///< the first one of the next sender
  std::size_t next_sender_{};              ///< how many senders have begun
  std::size_t sending_{};                  ///< how many senders are sending
  std::map<NodeId, Time> next_send_time_;  ///< when a node's throttle lets it begin another chunk
  std::map<NodeId, Permits> chunk_slots_;  ///< for the chunks that a node works on
  std::uint64_t chunks_{};
  bool interrupted_{};
  std::vector<bool> dead_;  ///< by node
  std::vector<RebalanceOperation> log_;
};

}  // namespace shardsim
