#pragma once

#include <coroutine>
#include <cstdint>
#include <span>
#include <vector>

#include "models/store/index_writes.h"
#include "models/store/service.h"
#include "sim/cluster/counters.h"
#include "sim/engine/join.h"
#include "sim/engine/process.h"
#include "sim/metrics/open_times.h"

namespace shardsim {

/// A transactional outbox for asynchronous writes to other tables, such as index entries. The
/// writes are stored with their source record, so they survive crashes. Each node polls its outbox
/// once per interval and retries the writes until they succeed.
///
/// With batching, a poll sends its writes like the keys of a multi-key put: those for one shard
/// share a message and a job; see SharedMessages. Each write remains a put of its own record, with
/// its own version, salts, capacity and retries.
class Outbox {
 public:
  Outbox(Service& service, Duration interval, bool is_batching = false);
  Simulation& simulation() const { return service_.simulation(); }

  /// Delivers `writes` for a record that `attempt` has just written on `node`: sequentially, or in
  /// the node's batches. Returns the delivery lag. Modifies the attempt; `writes` must outlive the
  /// task. If the client has seen the record acknowledged, reads that lack these writes are stale.
  Task<Duration> deliver_writes_with_retries(Attempt* attempt, NodeId node,
                                             std::span<const Write> writes,
                                             bool is_acknowledged = true);

  /// Runs deliver_writes_with_retries() in the background, then notifies `maintainer`, which may be
  /// null.
  template <class Writes>
  Process deliver_in_background(Attempt attempt, NodeId node, Writes writes,
                                IndexMaintainer<Writes>* maintainer = nullptr,
                                bool is_acknowledged = true) {
    co_await deliver_writes_with_retries(&attempt, node, writes.pending_writes(), is_acknowledged);
    if (maintainer != nullptr) maintainer->on_index_writes_completed(writes);
  }

  /// Writes a record, then its synchronous index entries in parallel. The outbox delivers the
  /// asynchronous entries, and the synchronous ones if a crash or failure left them unwritten.
  template <class Writes>
  Task<Reply> write_with_indexes(CoordinatedRequest coordinated, Write record,
                                 IndexMaintainer<Writes>* maintainer) {
    const std::uint32_t incarnation = incarnation_of(coordinated.coordinator);
    Reply done = co_await record.table->put(coordinated, record.key, record.size, record.records);
    if (!done.is_success()) co_return done;
    const DueIndexWrites<Writes> due =
        maintainer->index_writes_after(coordinated.request(), record, done);
    if (due.now.n > 0) {
      const Reply indexed = co_await service_.put_all(coordinated, due.now.pending_writes());
      if (indexed.is_success() && incarnation_of(coordinated.coordinator) == incarnation) {
        maintainer->on_index_writes_completed(due.now);
      } else {
        deliver_in_background(*coordinated.attempt, coordinated.coordinator, due.now, maintainer,
                              false);
      }
      done = indexed.plus_latency_of(done);
      done.partitions_touched = due.now.n + 1;
    }
    if (due.later.n > 0) {
      deliver_in_background(*coordinated.attempt, coordinated.coordinator, due.later, maintainer,
                            done.is_success());
    }
    co_return done;
  }

  /// The number of records with undelivered writes.
  std::uint64_t pending_record_count() const { return pending_; }
  /// The delay from a source write to the completion of its derived writes, for finished
  /// deliveries.
  const Histogram& delivery_lag_histogram() const { return lag_.completed_lag_histogram(); }
  /// The lag of all deliveries, with pending ones as censored observations.
  KaplanMeier lag_including_pending() const { return lag_.distribution_at(simulation().now()); }

 private:
  /// A write that awaits its node's next poll. Yields the node that sends the batch, which is open
  /// until the write suspends again; kNoNode if all nodes are down.
  struct QueuedWrite {
    Outbox* outbox{};
    NodeId node{};
    Attempt* attempt{};
    std::uint16_t records{};
    NodeId sender{kNoNode};
    std::coroutine_handle<> process{};
    QueuedWrite* next{};

    bool await_ready() const noexcept { return false; }
    void await_suspend(std::coroutine_handle<> suspended);
    NodeId await_resume() const noexcept { return sender; }
  };
  /// A node's queued writes, oldest first. They live in their coroutine frames.
  struct Queue {
    QueuedWrite* first{};
    QueuedWrite* last{};
  };

  /// Adds `write` to the node's batches until one has stored it, then answers `done`. `pending` may
  /// be null.
  Process write_in_batches(Attempt* attempt, NodeId node, const Write* write,
                           const PendingWrites::Entry* pending, Join<bool>::Branch done);
  Process send_queue_at_next_poll(NodeId node);
  /// Sends the writes from `first` on that fit in one batch; returns the rest.
  QueuedWrite* send_batch(QueuedWrite* first, NodeId sender);
  /// The node itself, or the next live one, which stands for a replica that takes over its outbox.
  NodeId choose_sender(NodeId node, ZoneId observer) const;
  /// A replica of the request's record; a router has no outbox of its own.
  NodeId node_behind_router(const Request& request) const;
  Time next_poll_time(NodeId node) const;
  std::uint32_t incarnation_of(NodeId node) const { return service_.cluster_[node].incarnation(); }

  Service& service_;
  Duration interval_;
  bool is_batching_;
  std::vector<Queue> queues_;  ///< by node
  std::uint64_t pending_{};
  Lag lag_;
};

}  // namespace shardsim
