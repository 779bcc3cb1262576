#pragma once

#include <algorithm>
#include <array>
#include <coroutine>
#include <cstdint>
#include <utility>
#include <vector>

#include "models/store/records/versions.h"
#include "sim/cluster/types.h"
#include "sim/engine/units.h"

namespace shardsim {

/// Awaits the commit of a log entry: `const bool committed = co_await wait;`. Yields false if a
/// later leader truncates the entry. Lives in the waiting coroutine's frame.
class CommitWait {
 public:
  CommitWait() = default;
  CommitWait(const CommitWait&) = delete;
  CommitWait& operator=(const CommitWait&) = delete;
  bool await_ready() const noexcept { return decided_; }
  void await_suspend(std::coroutine_handle<> process) noexcept { process_ = process; }
  bool await_resume() const noexcept { return committed_; }
  /// Sets whether the log entry committed, and resumes the waiting coroutine immediately.
  void resume_with_outcome(bool committed) {
    decided_ = true;
    committed_ = committed;
    if (process_) std::exchange(process_, {}).resume();
  }

 private:
  std::coroutine_handle<> process_{};
  bool decided_{};
  bool committed_{};
};

/// A set of a group's members, with one bit for each index into its replica set.
using MemberMask = std::uint16_t;
static_assert(kMaxReplicas <= 8 * sizeof(MemberMask));

/// An entry of a group's log: one write.
struct LogEntry {
  Version version{};   ///< version written; ascending by term, then by write order
  Version previous{};  ///< version of the record before this write
  Versions::Index record{};
  Bytes size{};
  Time committed_at{kNever};
  CommitWait* waiting{};
  MemberMask held{};  ///< bitmask of the members that have the entry on disk
  /// Bitmask of the members that, as leader, must still forward the entry to a migration
  /// destination.
  MemberMask owed{};
};

/// The replicated log of a group. An entry is trimmed once it is on every member's disk and all
/// members know that it is committed.
///
/// A member's log ends at its first gap, since followers accept entries only in order (Raft,
/// section 5.3). `stored` is the end of that prefix, and `acknowledged` the end known to the
/// leader. Entry indices start at kFirst and are unaffected by trimming. Appends and lookups
/// allocate nothing in steady state.
class ReplicaLog {
 public:
  /// The index of the first entry. It leaves room for the trimmed entries that
  /// restore_entries_after_disk_loss() restores.
  static constexpr std::uint64_t kFirst = std::uint64_t{1} << 40;

  ReplicaLog() { stored_.fill(kFirst); }
  std::uint64_t begin() const { return base_; }
  std::uint64_t end() const { return base_ + entries_.size() - head_; }
  LogEntry& operator[](std::uint64_t i) { return entries_[head_ + (i - base_)]; }
  const LogEntry& operator[](std::uint64_t i) const { return entries_[head_ + (i - base_)]; }
  /// The index of the entry with this version; end() if it was trimmed or truncated. O(log length).
  std::uint64_t find(Version version) const;

  std::uint64_t stored_end_index(std::size_t member) const { return stored_[member]; }
  std::uint64_t acknowledged_end_index(std::size_t member) const { return acknowledged_[member]; }
  std::uint64_t committed_end_index() const { return committed_; }

  void append(const LogEntry& entry);
  /// Marks entry `log_index` as stored on `member`'s disk.
  void mark_stored(std::uint64_t log_index, std::size_t member);
  /// The index of the first entry that `member` has not yet stored, or not yet forwarded to its
  /// migration's destination.
  std::uint64_t first_unforwarded_log_index(std::size_t member) const;
  /// Records at the leader that `member` has acknowledged all entries before `log_end_index`.
  void acknowledge(std::size_t member, std::uint64_t log_end_index) {
    acknowledged_[member] = std::max(acknowledged_[member], log_end_index);
  }
  /// Clears all acknowledgments after a leader change.
  void clear_acknowledgments() { acknowledged_.fill(0); }
  /// Commits the first entry that is not committed yet. Returns the write that waits for this
  /// commit, or null.
  CommitWait* commit_next(Time now);
  /// Removes the last entry and returns it.
  LogEntry drop_last();
  /// Handles the loss of `member`'s disk by restoring the trimmed entries that it needs for
  /// catch-up. `newest_entries` has the last trimmed write of each record, in ascending version
  /// order; `member_count` is the group size.
  void restore_entries_after_disk_loss(std::size_t member, std::size_t member_count,
                                       std::vector<LogEntry> newest_entries);
  /// Trims entries that are on the disks of all members, have been forwarded, and were
  /// committed before `cutoff_time`.
  void trim_old_committed_entries(std::size_t member_count, Time cutoff_time);

  /// The newest version of a record that a member may return to a reader. The member stores
  /// `version`, has the entries before `log_end_index`, and knows of all commits up to time
  /// `commits_known_until`.
  Version newest_readable_version(Version version, std::uint64_t log_end_index,
                                  Time commits_known_until) const;
  /// The time as of which a member is up to date, given the entries before `log_end_index` and last
  /// leader contact at `last_leader_contact`. Earlier than `last_leader_contact` if the member
  /// lacks a committed entry.
  Time replica_up_to_date_as_of(std::uint64_t log_end_index, Time last_leader_contact) const;

 private:
  std::vector<LogEntry> entries_;
  std::size_t head_{};          ///< offset of the first untrimmed entry in entries_
  std::uint64_t base_{kFirst};  ///< log index of the entry at head_
  std::uint64_t committed_{kFirst};
  std::array<std::uint64_t, kMaxReplicas> stored_{};
  std::array<std::uint64_t, kMaxReplicas> acknowledged_{};
};

}  // namespace shardsim
