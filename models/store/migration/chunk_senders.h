#pragma once

#include <cstddef>
#include <deque>
#include <span>
#include <vector>

#include "models/store/migration/move_pace.h"
#include "models/store/migration/node_streams.h"
#include "models/store/migration/rebalancer.h"
#include "sim/engine/join.h"
#include "sim/engine/permits.h"
#include "sim/engine/process.h"

namespace shardsim {

/// Streams the chunks of one rebalance operation, for all its tables.
///
/// A sender node works through its flows one by one, and pipelines their chunks as fast as the
/// throttles allow. Senders stagger their start times and first destinations. In lockstep, chunks
/// would arrive in bursts and fill one new node at a time. With a receive throttle, a sender
/// alternates between its flows instead, so that it does not wait for a busy node while others
/// idle.
class ChunkSenders {
 public:
  /// Each of `tables` has begun a migration or a rebuild; there is at least one.
  explicit ChunkSenders(std::span<Rebalancer* const> tables);
  ChunkSenders(const ChunkSenders&) = delete;
  ChunkSenders& operator=(const ChunkSenders&) = delete;
  Simulation& simulation() { return streams_.simulation(); }

  /// Ends when all chunks are applied or, after an interruption, when none is in flight.
  Task<char> run();
  /// Extrapolates the rate so far if all senders stream at once, and else sums their turns. It is
  /// never less than the throttles of the node that finishes last allow.
  /// `done` is the share of the bytes that has moved; above 0, unless the senders take turns.
  double estimate_remaining_s(double done) const;
  bool take_turns() const { return planned_.max_senders < sender_count_; }
  /// All that the operation had to send at its start.
  const PlannedStreams& planned() const { return planned_; }
  /// A node that is marked down or behind a network partition, and without which the operation
  /// can't finish; else kNoNode.
  NodeId blocking_node() const;

 private:
  using Assignment = Rebalancer::Assignment;

  bool is_interrupted() const { return tables_.front()->interrupted_; }
  std::size_t max_concurrent_senders() const;
  /// Streams the assignments of one sender node after the other, until none is left.
  Process run_senders(Join<char>::Branch done);
  /// Streams assignments_[first] and the `count` - 1 that follow, which have the same sender.
  Task<char> run_sender(std::size_t first, std::size_t count);
  /// Removes the assignment that goes next. With a receive throttle, that is the one among the
  /// first few whose destination is free first.
  Assignment* take_next(std::deque<Assignment*>& left, bool is_any_blocked);
  /// Starts the assigned chunks in order, or one with a receive throttle. Each holds a permit until
  /// it is applied. Returns false if the flow must wait for a node that is down.
  Task<bool> send_assigned_chunks(Assignment* assigned, Permits* in_flight);
  Process send_chunk(const Assignment* assigned, Rebalancer::Chunk chunk, Permits* in_flight);
  double remaining_s_of_turns() const;
  ChunkTimes chunk_times_of(const Assignment& assigned) const;

  std::vector<Rebalancer*> tables_;
  NodeStreams& streams_;
  const StoreConfig& config_;
  std::vector<Assignment> assignments_;  ///< the unsent chunks of all tables, sorted by sender
  PlannedStreams planned_;               ///< in the order of assignments_
  struct Progress {
    std::uint64_t planned_chunks{};
    std::uint64_t applied_chunks{};
    double expected_s{};  ///< the ChunkTimes::interval_s of those, each at its time
  };
  std::vector<Progress> progress_;  ///< likewise
  std::size_t sender_count_{};
  /// The time of all turns so far, less the present time for each sender that is active, and less
  /// the waits for nodes that were down.
  double turns_s_{};
  std::size_t next_assignment_{};  ///< index in assignments_ for the next sender node
  std::size_t started_senders_{};
  std::size_t active_senders_{};
  Time started_at_{};
};

}  // namespace shardsim
