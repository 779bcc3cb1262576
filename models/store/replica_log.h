#pragma once

#include <algorithm>
#include <array>
#include <coroutine>
#include <cstdint>
#include <utility>
#include <vector>

#include "models/store/versions.h"
#include "sim/cluster/types.h"
#include "sim/engine/units.h"

namespace shardsim {

/// Lets a write wait until its log entry is committed: `const bool committed = co_await wait;`.
/// Gives false where a later leader has dropped the entry. It lives in the frame of the waiting
/// process.
class CommitWait {
 public:
  CommitWait() = default;
  CommitWait(const CommitWait&) = delete;
  CommitWait& operator=(const CommitWait&) = delete;
  bool await_ready() const noexcept { return decided_; }
  void await_suspend(std::coroutine_handle<> process) noexcept { process_ = process; }
  bool await_resume() const noexcept { return committed_; }
  /// Resumes the waiting process at once.
  void decide(bool committed) {
    decided_ = true;
    committed_ = committed;
    if (process_) std::exchange(process_, {}).resume();
  }

 private:
  std::coroutine_handle<> process_{};
  bool decided_{};
  bool committed_{};
};

/// An entry of a group's log: one write.
struct LogEntry {
  Version version{};   ///< ascends along the log: by term, then by the order of writing
  Version previous{};  ///< version of the record before this write
  Versions::Index record{};
  Bytes size{};
  Time committed_at{kNever};
  CommitWait* waiting{};
  std::uint8_t held{};  ///< one bit a member: whether it has the entry on disk
  std::uint8_t owed{};  ///< one bit a member: whether, as the leader, it must still pass the entry
                        ///< to the node that its copy is moving to
};

/// The log of a group. It forgets entries that all members have on disk, that are committed, and of
/// whose commit all members have heard.
///
/// A member's log is the entries before its first gap, since a follower takes an entry only after
/// the one before it (Raft, section 5.3). `stored` counts these entries, and `acknowledged` those
/// of which the leader knows that the member has them. The numbers of entries start at kFirst and
/// include forgotten ones. Appending and looking up allocate nothing once the log has reached its
/// length.
class ReplicaLog {
 public:
  /// The number of the first entry. It leaves room for earlier entries that lose() restores.
  static constexpr std::uint64_t kFirst = std::uint64_t{1} << 40;

  ReplicaLog() { stored_.fill(kFirst); }
  std::uint64_t begin() const { return base_; }
  std::uint64_t end() const { return base_ + entries_.size() - head_; }
  LogEntry& operator[](std::uint64_t i) { return entries_[head_ + (i - base_)]; }
  const LogEntry& operator[](std::uint64_t i) const { return entries_[head_ + (i - base_)]; }
  /// The number of the entry with this version; end() where it was forgotten or dropped. O(log
  /// length).
  std::uint64_t find(Version version) const;

  std::uint64_t stored(std::size_t member) const { return stored_[member]; }
  std::uint64_t acknowledged(std::size_t member) const { return acknowledged_[member]; }
  std::uint64_t committed() const { return committed_; }

  void append(const LogEntry& entry);
  /// Notes that `member` has entry `i` on disk.
  void hold(std::uint64_t i, std::size_t member);
  /// The first entry that `member` still has to pass on to the node that its copy is moving to.
  std::uint64_t forwarded_until(std::size_t member) const;
  /// Notes that the leader has heard that `member` has all entries before `upto`.
  void acknowledge(std::size_t member, std::uint64_t upto) {
    acknowledged_[member] = std::max(acknowledged_[member], upto);
  }
  /// Resets what the leader knows of the members, since there is a new leader.
  void forget_acknowledgements() { acknowledged_.fill(0); }
  /// Commits the first entry that is not committed yet. Returns the write that waits for this
  /// commit, or null.
  CommitWait* commit_next(Time now);
  /// Removes the last entry and returns it.
  LogEntry drop_last();
  /// Notes that `member`, one of `members`, has lost its disk. The others still have entries that
  /// this log has forgotten, so those it needs are restored: `newest` is the last such write to
  /// each record, in ascending order of versions.
  void lose(std::size_t member, std::size_t members, std::vector<LogEntry> newest);
  /// Forgets entries that are on the disks of all `members`, have been passed on, and were
  /// committed before `before`.
  void trim(std::size_t members, Time before);

  /// The newest version of a record that a member may give to a reader. The member has `version` of
  /// the record on disk, has the entries before `upto`, and knows what was committed by `known`.
  Version visible(Version version, std::uint64_t upto, Time known) const;
  /// The time up to which a member's state is complete, if it has the entries before `upto` and has
  /// heard all that happened by `heard`. It is earlier than `heard` where the member lacks a
  /// committed entry.
  Time fresh_until(std::uint64_t upto, Time heard) const;

  // Compatibility aliases.
  std::uint64_t handed_on(std::size_t member) const { return forwarded_until(member); }

 private:
  std::vector<LogEntry> entries_;
  std::size_t head_{};          ///< index of the first entry in entries_ that is not forgotten
  std::uint64_t base_{kFirst};  ///< number of the entry at head_
  std::uint64_t committed_{kFirst};
  std::array<std::uint64_t, kMostReplicas> stored_{};
  std::array<std::uint64_t, kMostReplicas> acknowledged_{};
};

}  // namespace shardsim
