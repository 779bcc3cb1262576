#pragma once

#include <coroutine>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "sim/cluster/attempt.h"
#include "sim/cluster/counters.h"
#include "sim/engine/simulation.h"

namespace shardsim {

class Cluster;
class RowLocks;

/// The total hold times of the most contended row locks, in constant memory: a four-way
/// set-associative table of 4,096 rows. A row that is not in the table takes its hold time from the
/// credit of its set's weakest row, and replaces that row once the credit is used up, as in the
/// Misra-Gries algorithm. A hot row thus stays, and its total is exact from its admission.
class LockHoldTimes {
 public:
  /// `in_warmup` is the part of `hold_time` that preceded end_warmup().
  void add(std::uint64_t row, Duration hold_time, Duration in_warmup = {});
  /// Adds one more hold of the row's mean length so far. Ignores a row that is not in the table.
  void add_hold_of_mean_length(std::uint64_t row);
  void end_warmup();
  Duration hottest_row_hold_time() const;
  Duration hottest_row_hold_time_after_warmup() const;
  LoadCounters load_counters() { return std::as_writable_bytes(std::span{totals_}); }

 private:
  static constexpr std::size_t kWays = 4;
  static constexpr std::size_t kSlots = 4096;
  struct Slot {
    std::uint64_t row{};
    Duration credit{};
    std::int64_t holds{};  ///< the number of holds in the row's total
    Duration in_warmup{};  ///< the part of the row's total that preceded end_warmup()
  };
  std::vector<Slot> slots_ = std::vector<Slot>(kSlots);
  std::vector<Duration> totals_ = std::vector<Duration>(kSlots);  ///< by slot
};

/// One write's claim on a row lock. It lives in the writer's coroutine frame, and releases the lock
/// when it goes out of scope:
///
///   RowLock lock;
///   const Failure failure = co_await locks.acquire(lock, request);
class RowLock {
 public:
  RowLock() = default;
  RowLock(const RowLock&) = delete;
  RowLock& operator=(const RowLock&) = delete;
  ~RowLock() { release(); }

  /// Passes the lock to the next waiter. Does nothing unless the lock is held.
  void release() {
    if (locks_ != nullptr) [[unlikely]]
      release_held_lock();
  }
  /// The time from the request until the write could begin: the queue wait plus `lock_hold`.
  Duration acquisition_delay() const { return granted_ + extra_hold_ - requested_; }

 private:
  friend class RowLocks;
  void release_held_lock();
  NodeId node_of_wait() const { return lock_node_ == kNoNode ? writer_node_ : lock_node_; }

  RowLocks* locks_{};  ///< null unless the lock is held or awaited
  // RowLocks::acquire() initializes the rest, so a write without row locks pays nothing for it.
  std::uint64_t row_;
  NodeId lock_node_;
  NodeId writer_node_;
  Time requested_;
  Time granted_;
  Time deadline_;
  Duration extra_hold_;
  WaitTicket waits_;
  std::coroutine_handle<> process_;
  RowLock* next_waiter_;
  RowLock* last_waiter_;     ///< set only in a holder
  RowLock* next_in_bucket_;  ///< set only in a holder
  std::uint32_t waiters_;    ///< set only in a holder
  Failure failure_;
};

/// The row locks of a cluster. Writes to one row take turns in FIFO order, so a hot row is an M/G/1
/// queue whose service time is the hold time. A waiting write occupies no core.
///
/// Holders form an intrusive hash table and waiters an intrusive list behind their holder, so state
/// exists only for rows that are being written, and the steady state allocates nothing. A write
/// holds at most one lock, which rules out deadlock.
class RowLocks {
 public:
  /// With `is_exclusive` false, as in a pilot run, a write to a locked row proceeds without the
  /// lock and counts as one hold of the row's mean length. Hold times then measure the offered
  /// load.
  RowLocks(Cluster& cluster, bool is_exclusive);
  RowLocks(const RowLocks&) = delete;
  RowLocks& operator=(const RowLocks&) = delete;
  ~RowLocks();

  struct Request {
    std::uint64_t row{};  ///< a well-mixed hash of the table and the record's key
    /// The leader that keeps the lock, so that a deposed leader's locks do not block its successor;
    /// kNoNode for one cluster-wide lock.
    NodeId lock_node{kNoNode};
    NodeId writer_node{};  ///< a crash of this node releases the lock or ends the wait
    Time deadline{kNever};
    Duration extra_hold{};  ///< how long the write holds the lock before it starts its work
    WaitTicket waits{};
  };
  /// Yields Failure::none if the lock is held, `rejected` if its queue is full, and `timeout` if
  /// the writer's node crashed or deadline shedding dropped the write.
  struct [[nodiscard]] Acquisition {
    RowLock& lock;
    bool must_wait;
    bool await_ready() const noexcept { return !must_wait; }
    void await_suspend(std::coroutine_handle<> process) const;
    Failure await_resume() const noexcept { return lock.failure_; }
  };
  Acquisition acquire(RowLock& lock, const Request& request);
  /// Takes the lock if it is free, ignoring `extra_hold`; otherwise changes nothing and returns
  /// false.
  bool try_acquire(RowLock& lock, Request request);

  /// Releases the locks of the node's writes, and fails those of its writes that wait.
  void handle_crash(NodeId node);

  std::size_t held_lock_count() const { return held_; }
  /// Whether a write on this node holds or awaits a lock.
  bool has_writer_on(NodeId node) const;
  const LockCounters& counters() const { return counters_; }
  /// Hold times since the start of the run, including the locks that are still held. The next
  /// call overwrites them.
  const LockHoldTimes& hold_times() const;
  /// The total hold time of the most contended lock since the end of the warm-up.
  Duration hottest_lock_hold_time() const {
    return hold_times().hottest_row_hold_time_after_warmup();
  }

 private:
  friend class RowLock;
  /// The link that points to the lock's holder, or the null link at the end of its bucket.
  RowLock*& find_holder_slot_in_hash_chain(std::uint64_t row, NodeId lock_node);
  void grant_lock(RowLock& lock);
  void release(RowLock& holder);
  void add_hold_until_now(const RowLock& holder, LockHoldTimes& times) const;
  void fail_waiting_lock_request(RowLock& waiter);
  void remove_waiters_on(NodeId node, RowLock& holder);
  std::vector<RowLock*> current_lock_holders() const;
  void grow_hash_table();

  Cluster& cluster_;
  Simulation& simulation_;
  bool is_exclusive_;
  std::vector<RowLock*> buckets_;
  std::size_t held_{};
  LockCounters counters_{};
  LockHoldTimes released_{};
  mutable LockHoldTimes with_open_holds_{};  ///< a member, so that hold_times() allocates nothing
  Time warmup_end_{kStart};
};

}  // namespace shardsim
