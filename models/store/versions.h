#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <unordered_map>

#include "sim/cluster/attempt.h"
#include "sim/cluster/types.h"
#include "sim/engine/memory.h"

namespace shardsim {

/// A write's place in the order of all writes: the greater one wins. 0: as loaded at the start.
using Version = Id<struct VersionTag, std::uint64_t>;

/// Which version of one written key each node holds, in one cache line. Further holders than fit
/// are in a list that begins at `more`; see Versions.
struct alignas(64) VersionRecord {
  static constexpr std::uint32_t kNone = 0xffffffffu;
  static constexpr std::size_t kHolders = 3;

  Key key{};
  Time acknowledged_at{};
  std::array<NodeId, kHolders> node{kNoNode, kNoNode, kNoNode};
  std::uint32_t more{kNone};
  // The versions that these nodes hold, and last the acknowledged one. Each has 48 bits: 32 in
  // `low`, 16 in `high`.
  std::array<std::uint32_t, kHolders + 1> low{};
  std::array<std::uint16_t, kHolders + 1> high{};

  Version version(std::size_t i) const { return Version{std::uint64_t{high[i]} << 32 | low[i]}; }
  Version acknowledged() const { return version(kHolders); }
  void set(std::size_t i, Version v) {
    low[i] = static_cast<std::uint32_t>(v.value);
    high[i] = static_cast<std::uint16_t>(v.value >> 32);
  }
};
static_assert(sizeof(VersionRecord) == 64);

/// The records of a log that forgets. A log's records are numbered by the lower half of their
/// hashes, and their values never change. A record that all its nodes have can be forgotten: it
/// then reads as if it had been there from the start. So memory depends on the writes that are
/// under way or have failed, not on all that ever came.
///
/// The newest records take turns in a few places. When a place is needed and some node still lacks
/// its record, the record moves to a map of older ones.
class VersionLog {
 public:
  using Index = std::uint32_t;

  /// `copies`: on how many nodes each record is, at most VersionRecord::kHolders.
  explicit VersionLog(std::size_t copies);

  static Index number(const Key& key) { return static_cast<Index>(key.hash); }
  /// The record of that number; an empty one where it was forgotten or never came.
  const VersionRecord& operator[](Index i) const {
    const VersionRecord& newest = newest_[i & mask_];
    return number(newest.key) == i ? newest : older(i);
  }
  /// The record of that number, to be changed; null if it was forgotten or never came.
  VersionRecord* find(Index i);
  void prefetch(Index i) const { prefetch_line(&newest_[i & mask_]); }

  /// Whether a new record would take the place of one that some node lacks.
  bool displaces(const Key& key) const { return is_incomplete(newest_[number(key) & mask_]); }
  Index add(const Key& key);
  /// Forgets the record if it is an older one that all nodes have.
  void forget_if_complete(Index i, const VersionRecord& record) {
    if (&record != &newest_[i & mask_] && !is_incomplete(record)) older_.erase(i);
  }

  /// One more than the greatest number of a record.
  std::size_t end() const { return end_; }
  std::size_t bytes() const {
    return newest_.size() * sizeof(VersionRecord) + older_.size() * sizeof(*older_.begin());
  }

 private:
  const VersionRecord& older(Index i) const;
  bool is_incomplete(const VersionRecord& record) const;
  void grow_ring();

  std::size_t copies_;
  Index mask_;  ///< the bits of a record's number that say where in newest_ the record is
  LargeVector<VersionRecord> newest_;
  std::unordered_map<Index, VersionRecord> older_;
  std::size_t end_{};
  /// How many records moved to older_ since the numbers last came round to the first place.
  std::size_t displaced_{};
};

/// Finds the numbers of keys by their hashes. It uses open addressing, with no key far from its
/// place. So the table grows when it is half full if hashes are random, and when it is full if they
/// follow each other. Takes 12 bytes for each slot.
class KeyIndex {
 public:
  static constexpr std::uint32_t kAbsent = 0xffffffffu;

  KeyIndex();

  std::uint32_t find(std::uint64_t hash) const {
    for (std::size_t i = 0; i < kMaxProbes; ++i) {
      const Slot& s = slots_[(hash + i) & mask_];
      if (s.number == kAbsent || s.hash() == hash) return s.number;
    }
    return kAbsent;
  }
  /// Adds a hash that is not in the index yet.
  void add(std::uint64_t hash, std::uint32_t number);
  /// Prefetches the memory that find() will read.
  void prefetch(std::uint64_t hash) const { prefetch_line(&slots_[hash & mask_]); }
  std::size_t bytes() const { return slots_.capacity() * sizeof(Slot); }

 private:
  static constexpr std::size_t kMaxProbes = 64;
  struct Slot {
    std::uint32_t number{kAbsent};
    std::uint32_t low{};  ///< the two halves of the hash
    std::uint32_t high{};

    Slot() = default;
    Slot(std::uint32_t n, std::uint64_t hash)
        : number(n),
          low(static_cast<std::uint32_t>(hash)),
          high(static_cast<std::uint32_t>(hash >> 32)) {}
    bool free() const { return number == kAbsent; }
    std::uint64_t hash() const { return std::uint64_t{high} << 32 | low; }
  };
  /// Returns false if all slots near the place of `slot` are taken.
  static bool put(const Slot& slot, LargeVector<Slot>& slots);
  void grow();

  std::size_t mask_;
  LargeVector<Slot> slots_;
};

/// Which version of each written key each node holds. Keys that were never written take no space:
/// every node that should have them holds version 0.
///
/// Each written key has one record with the versions of all its holders, since a request touches
/// them together: that is one cache miss for the index, and one for the record. Records keep their
/// numbers for good. In a run in which no node loses or hands over anything, a log's records may be
/// forgotten once all nodes have them: see VersionLog, and prunable_log_replicas() in shards.cpp.
///
/// A write does not wait until its record comes from memory. It is noted first. When 32 notes have
/// gathered, or when somebody reads, the records of all notes are fetched at once and changed.
class Versions {
 public:
  using Index = std::uint32_t;
  static constexpr Index kAbsent = VersionRecord::kNone;
  static constexpr unsigned kBits = 48;
  static constexpr std::size_t kMaxLogReplicas = VersionRecord::kHolders;

  /// `log_copies`: on how many nodes each record of a log is, at most kMaxLogReplicas; 0: this is
  /// no log, or one that forgets nothing.
  explicit Versions(std::size_t log_copies = 0);

  /// The number of a key's record; kAbsent if the key was never written.
  Index find(const Key& key) const {
    if (!forgets()) return index_.find(key.hash);
    const Index i = VersionLog::number(key);
    return (*log_)[i].key == key ? i : kAbsent;
  }
  Index find_or_add(const Key& key);
  /// Prefetches what find() will read.
  void prefetch(const Key& key) const {
    if (forgets()) return log_->prefetch(VersionLog::number(key));
    index_.prefetch(key.hash);
  }
  /// Prefetches what held() will read, or what find() will read if there is no record yet.
  void prefetch(const Key& key, Index record) const {
    if (record == kAbsent) return prefetch(key);
    prefetch(record);
  }
  void prefetch(Index record) const {
    if (forgets()) return log_->prefetch(record);
    prefetch_line(&records_[record]);
  }

  /// The version that `node` holds; 0 if it has taken no write of this key.
  Version held(Index record, NodeId node) const;
  /// Gives the node this version, unless it holds a newer one, or the version was withdrawn.
  /// Versions are below 2^kBits.
  void apply(Index record, NodeId node, Version version) {
    if (withdrawn(version)) [[unlikely]]
      return;
    buffer_update({record, node, version, {}});
  }
  /// Sets nodes that hold `version` back to `previous`, since a later leader does not know of the
  /// write. Messages that are still on their way with the version change nothing any more.
  void withdraw(Index record, Version version, Version previous);
  bool withdrawn(Version version) const {
    return !withdrawn_.empty() && withdrawn_.contains(version);
  }
  /// The newest version that a client was told is stored.
  Version acknowledged(Index record) const {
    flush();
    return this->record(record).acknowledged();
  }
  Time acknowledged_at(Index record) const {
    flush();
    return this->record(record).acknowledged_at;
  }
  void acknowledge(Index record, Version version, Time now) {
    buffer_update({record, kNoNode, version, now});
  }

  /// Whether this is a log that forgets.
  bool forgets() const { return log_.has_value(); }
  /// One more than the greatest number of a record.
  std::size_t size() const { return forgets() ? log_->end() : records_.size(); }
  const Key& key(Index record) const { return this->record(record).key; }
  /// Notes that the node's disk is gone, so that it holds no version of any written key. Version 0
  /// stands both for what was loaded at the start and for nothing. So the loss of records that were
  /// never written is not counted: a node that lost them answers 0, like a node that has them.
  void lose(NodeId node);
  /// Forgets what nodes other than `keep` hold.
  void keep_only(Index record, std::span<const NodeId> keep);
  /// The memory that all records and indexes take.
  Bytes memory() const;

  // Compatibility aliases.
  static constexpr std::size_t kMostLogCopies = kMaxLogReplicas;

 private:
  /// A node that holds a key, but finds no room in the key's record.
  struct Holder {
    Version version{};
    NodeId node{};
    std::uint32_t next{kAbsent};  ///< the next holder of the same record, in overflow_
  };
  /// A version that a node took. With kNoNode, a version that was acknowledged to a client.
  struct Update {
    Index record{};
    NodeId node{};
    Version version{};
    Time acknowledged_at{};
  };
  void buffer_update(const Update& update) {
    pending_[pending_count_++] = update;
    if (pending_count_ == pending_.size()) apply_pending();
  }
  void flush() const {
    if (pending_count_ > 0) apply_pending();
  }
  void apply_pending() const;
  void store_version(VersionRecord& record, NodeId node, Version version) const;
  const VersionRecord& record(Index i) const { return forgets() ? (*log_)[i] : records_[i]; }
  /// Calls f(node, version) for each holder; f may change the version.
  template <class F>
  void each_holder(VersionRecord& record, F&& f) const;

  /// If there is a log, it has the records, and index_ and records_ stay empty.
  mutable std::optional<VersionLog> log_;
  KeyIndex index_;
  mutable LargeVector<VersionRecord> records_;
  mutable LargeVector<Holder> overflow_;
  mutable std::array<Update, 32> pending_{};
  mutable std::size_t pending_count_{};
  std::set<Version> withdrawn_;
};

}  // namespace shardsim
