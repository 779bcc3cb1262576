#include "sim/cluster/row_locks.h"

#include <algorithm>
#include <utility>

#include "sim/cluster/cluster.h"
#include "sim/cluster/run_history.h"
#include "sim/engine/check.h"

namespace shardsim {

void LockHoldTimes::add(std::uint64_t row, Duration hold_time, Duration in_warmup) {
  const std::size_t first = row % (kSlots / kWays) * kWays;
  std::size_t weakest = first;
  for (std::size_t i = first; i < first + kWays; ++i) {
    if (slots_[i].row == row) {
      slots_[i].credit += hold_time;
      ++slots_[i].holds;
      slots_[i].in_warmup += in_warmup;
      totals_[i] += hold_time;
      return;
    }
    if (slots_[i].credit < slots_[weakest].credit) weakest = i;
  }
  slots_[weakest].credit -= hold_time;
  if (slots_[weakest].credit >= 0ns) return;
  slots_[weakest] = {row, hold_time, 1, in_warmup};
  totals_[weakest] = hold_time;
}

void LockHoldTimes::add_hold_of_mean_length(std::uint64_t row) {
  const std::size_t first = row % (kSlots / kWays) * kWays;
  for (std::size_t i = first; i < first + kWays; ++i) {
    if (slots_[i].row == row && slots_[i].holds > 0) return add(row, totals_[i] / slots_[i].holds);
  }
}

void LockHoldTimes::end_warmup() {
  for (std::size_t i = 0; i < kSlots; ++i) slots_[i].in_warmup = totals_[i];
}

Duration LockHoldTimes::hottest_row_hold_time() const { return std::ranges::max(totals_); }

Duration LockHoldTimes::hottest_row_hold_time_after_warmup() const {
  Duration longest{};
  for (std::size_t i = 0; i < kSlots; ++i)
    longest = std::max(longest, totals_[i] - slots_[i].in_warmup);
  return longest;
}

void RowLock::release_held_lock() { locks_->release(*this); }

RowLocks::RowLocks(Cluster& cluster, bool is_exclusive)
    : cluster_(cluster),
      simulation_(cluster.simulation()),
      is_exclusive_(is_exclusive),
      buckets_(1024) {
  cluster.counters().add(counters_);
  cluster.counters().add_without_warmup_reset([this] { return released_.load_counters(); });
  cluster.counters().call_when_warmup_ends([this] {
    warmup_end_ = simulation_.now();
    released_.end_warmup();
  });
}

// The simulation destroys the remaining coroutine frames later, so detach their locks.
RowLocks::~RowLocks() {
  for (RowLock* holder : current_lock_holders()) {
    for (RowLock* lock = holder; lock != nullptr; lock = lock->next_waiter_) lock->locks_ = nullptr;
  }
}

RowLock*& RowLocks::find_holder_slot_in_hash_chain(std::uint64_t row, NodeId lock_node) {
  RowLock** link = &buckets_[(row + lock_node.value) & (buckets_.size() - 1)];
  while (*link != nullptr && ((*link)->row_ != row || (*link)->lock_node_ != lock_node)) {
    link = &(*link)->next_in_bucket_;
  }
  return *link;
}

RowLocks::Acquisition RowLocks::acquire(RowLock& lock, const Request& request) {
  SHARDSIM_CHECK(lock.locks_ == nullptr, "a write holds at most one row lock");
  if (held_ >= buckets_.size()) grow_hash_table();
  report_activity_begin(simulation_, Activity::lock_wait, &lock);
  lock.row_ = request.row;
  lock.lock_node_ = request.lock_node;
  lock.writer_node_ = request.writer_node;
  lock.requested_ = lock.granted_ = simulation_.now();
  lock.deadline_ = request.deadline;
  lock.extra_hold_ = request.extra_hold;
  lock.waits_ = request.waits;
  lock.next_waiter_ = lock.last_waiter_ = lock.next_in_bucket_ = nullptr;
  lock.waiters_ = 0;
  lock.failure_ = Failure::none;
  if (!is_router(request.writer_node) &&
      cluster_.condition(request.writer_node)[NodeFault::crash]) {
    lock.failure_ = Failure::timeout;
    return {lock, false};
  }
  RowLock*& holder = find_holder_slot_in_hash_chain(lock.row_, lock.lock_node_);
  if (holder == nullptr) {
    holder = &lock;
    lock.locks_ = this;
    lock.last_waiter_ = &lock;
    ++held_;
    grant_lock(lock);
    return {lock, lock.extra_hold_ > 0ns};
  }
  if (!is_exclusive_) {
    released_.add_hold_of_mean_length(lock.row_);
    lock.extra_hold_ = 0ns;
    return {lock, false};
  }
  cluster_[lock.node_of_wait()].announce_wait(lock.waits_, WaitCause::lock, lock.requested_);
  if (holder->waiters_ >= cluster_[request.writer_node].setup().queue) {
    ++counters_.rejected;
    lock.failure_ = Failure::rejected;
    return {lock, false};
  }
  lock.locks_ = this;
  holder->last_waiter_->next_waiter_ = &lock;
  holder->last_waiter_ = &lock;
  ++holder->waiters_;
  return {lock, true};
}

void RowLocks::Acquisition::await_suspend(std::coroutine_handle<> process) const {
  lock.process_ = process;
  const bool is_holder = lock.last_waiter_ != nullptr;
  if (is_holder) lock.locks_->simulation_.schedule(lock.granted_ + lock.extra_hold_, process);
}

bool RowLocks::try_acquire(RowLock& lock, Request request) {
  request.extra_hold = 0ns;
  if (is_exclusive_ && find_holder_slot_in_hash_chain(request.row, request.lock_node) != nullptr)
    return false;
  return acquire(lock, request).await_resume() == Failure::none;
}

void RowLocks::grant_lock(RowLock& lock) {
  lock.granted_ = simulation_.now();
  report_activity_end(simulation_, Activity::lock_wait, &lock);
  report_activity_begin(simulation_, Activity::lock_hold, &lock, lock.row_);
  ++counters_.acquired;
  counters_.contended += lock.granted_ > lock.requested_ ? 1 : 0;
  counters_.waited += lock.granted_ - lock.requested_;
  cluster_[lock.node_of_wait()].record_wait(lock.waits_, WaitCause::lock, lock.requested_,
                                            lock.granted_ + lock.extra_hold_);
}

void RowLocks::release(RowLock& holder) {
  RowLock*& link = find_holder_slot_in_hash_chain(holder.row_, holder.lock_node_);
  SHARDSIM_CHECK(link == &holder, "only its holder releases a row lock");
  const Time now = simulation_.now();
  holder.locks_ = nullptr;
  report_activity_end(simulation_, Activity::lock_hold, &holder, holder.row_);
  ++counters_.released;
  counters_.held += now - holder.granted_;
  add_hold_until_now(holder, released_);

  const bool sheds_expired = cluster_.config().node.discipline.shedding == Shedding::deadline;
  RowLock* next = holder.next_waiter_;
  for (; next != nullptr && sheds_expired && now >= next->deadline_; next = next->next_waiter_) {
    --holder.waiters_;
    fail_waiting_lock_request(*next);
  }
  if (next == nullptr) {
    link = holder.next_in_bucket_;
    --held_;
    return;
  }
  link = next;
  next->next_in_bucket_ = holder.next_in_bucket_;
  next->last_waiter_ = holder.last_waiter_;
  next->waiters_ = holder.waiters_ - 1;
  grant_lock(*next);
  simulation_.schedule(now + next->extra_hold_, next->process_);
}

void RowLocks::add_hold_until_now(const RowLock& holder, LockHoldTimes& times) const {
  times.add(holder.row_, simulation_.now() - holder.granted_,
            std::max(warmup_end_, holder.granted_) - holder.granted_);
}

void RowLocks::fail_waiting_lock_request(RowLock& waiter) {
  waiter.locks_ = nullptr;
  waiter.failure_ = Failure::timeout;
  simulation_.schedule(simulation_.now(), waiter.process_);
}

void RowLocks::remove_waiters_on(NodeId node, RowLock& holder) {
  RowLock* last = &holder;
  while (RowLock* const waiter = last->next_waiter_) {
    if (waiter->writer_node_ != node) {
      last = waiter;
      continue;
    }
    last->next_waiter_ = waiter->next_waiter_;
    --holder.waiters_;
    fail_waiting_lock_request(*waiter);
  }
  holder.last_waiter_ = last;
}

void RowLocks::handle_crash(NodeId node) {
  for (RowLock* holder : current_lock_holders()) {
    remove_waiters_on(node, *holder);
    if (holder->writer_node_ != node) continue;
    holder->failure_ = Failure::timeout;  // seen by a holder that has not resumed yet
    release(*holder);
  }
}

bool RowLocks::has_writer_on(NodeId node) const {
  for (const RowLock* holder : current_lock_holders()) {
    for (const RowLock* lock = holder; lock != nullptr; lock = lock->next_waiter_) {
      if (lock->writer_node_ == node) return true;
    }
  }
  return false;
}

const LockHoldTimes& RowLocks::hold_times() const {
  with_open_holds_ = released_;
  for (const RowLock* holder : buckets_) {
    for (; holder != nullptr; holder = holder->next_in_bucket_)
      add_hold_until_now(*holder, with_open_holds_);
  }
  return with_open_holds_;
}

std::vector<RowLock*> RowLocks::current_lock_holders() const {
  std::vector<RowLock*> all;
  for (RowLock* holder : buckets_) {
    for (; holder != nullptr; holder = holder->next_in_bucket_) all.push_back(holder);
  }
  return all;
}

void RowLocks::grow_hash_table() {
  const std::vector<RowLock*> all = current_lock_holders();
  buckets_.assign(2 * buckets_.size(), nullptr);
  for (RowLock* holder : all) {
    holder->next_in_bucket_ = nullptr;
    find_holder_slot_in_hash_chain(holder->row_, holder->lock_node_) = holder;
  }
}

}  // namespace shardsim
