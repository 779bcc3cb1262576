#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <unordered_map>

#include "models/store/records/overwrite_log.h"
#include "sim/cluster/attempt.h"
#include "sim/cluster/types.h"
#include "sim/engine/memory.h"

namespace shardsim {

/// A write's position in the total order of writes; the highest wins. 0 is the initial data.
using Version = Id<struct VersionTag, std::uint64_t>;

/// The version of one written key on each of its holders, in one cache line. Holders that don't fit
/// are in an overflow list that starts at `more`; see Versions.
struct alignas(64) VersionRecord {
  static constexpr std::uint32_t kNone = 0xffffffffu;
  static constexpr std::size_t kHolders = 3;

  Key key{};
  Time last_acknowledgment_time{};
  std::array<NodeId, kHolders> node{kNoNode, kNoNode, kNoNode};
  std::uint32_t more{kNone};
  // The versions that these nodes hold, and last the acknowledged one. Each has 48 bits: 32 in
  // `low`, 16 in `high`.
  std::array<std::uint32_t, kHolders + 1> low{};
  std::array<std::uint16_t, kHolders + 1> high{};

  Version version(std::size_t holder_slot) const {
    return Version{std::uint64_t{high[holder_slot]} << 32 | low[holder_slot]};
  }
  Version acknowledged() const { return version(kHolders); }
  void set(std::size_t holder_slot, Version new_version) {
    low[holder_slot] = static_cast<std::uint32_t>(new_version.value);
    high[holder_slot] = static_cast<std::uint16_t>(new_version.value >> 32);
  }
};
static_assert(sizeof(VersionRecord) == 64);

/// Version records of an append-only table, with pruning. Records are immutable and indexed by the
/// lower 32 bits of their hash. A record that all its replicas store can be pruned, and then reads
/// as initial data. So memory scales with the in-flight and failed writes, not with all writes.
///
/// The newest records live in a ring buffer. A record that is not fully replicated when its slot is
/// reused moves to an overflow map.
class VersionLog {
 public:
  using Index = std::uint32_t;

  /// Creates an empty log. `copies` is the replication factor, at most VersionRecord::kHolders.
  explicit VersionLog(std::size_t copies);

  static Index record_index_of(const Key& key) { return static_cast<Index>(key.hash); }
  /// The version record with index `i`; an empty record if it was pruned or never written.
  const VersionRecord& operator[](Index i) const {
    const VersionRecord& newest = newest_[i & mask_];
    return record_index_of(newest.key) == i ? newest : record_evicted_from_ring(i);
  }
  /// Mutable access to record `record_index`; null if it was pruned or never written.
  VersionRecord* find(Index record_index);
  void prefetch(Index record_index) const { prefetch_line(&newest_[record_index & mask_]); }

  /// Whether adding `key` would evict a record that is not fully replicated.
  bool would_evict_under_replicated(const Key& key) const {
    return is_under_replicated(newest_[record_index_of(key) & mask_]);
  }
  Index add(const Key& key);
  /// Prunes the record if it is in the overflow map and fully replicated.
  void prune_if_fully_replicated(Index record_index, const VersionRecord& record) {
    if (&record != &newest_[record_index & mask_] && !is_under_replicated(record))
      older_.erase(record_index);
  }

  /// One past the highest record index.
  std::size_t end() const { return end_; }
  std::size_t memory_bytes() const {
    return newest_.size() * sizeof(VersionRecord) + older_.size() * sizeof(*older_.begin());
  }

 private:
  const VersionRecord& record_evicted_from_ring(Index record_index) const;
  bool is_under_replicated(const VersionRecord& record) const;
  void grow_ring();

  std::size_t copies_;
  Index mask_;  ///< maps a record index to its slot in newest_
  LargeVector<VersionRecord> newest_;
  std::unordered_map<Index, VersionRecord> older_;
  std::size_t end_{};
  /// The number of records evicted to the overflow map since the ring buffer last wrapped around.
  std::size_t displaced_{};
};

/// Maps key hashes to record indices, by open addressing with bounded linear probing. The table
/// grows at about half load for random hashes, and at full load for sequential ones. 12 bytes per
/// slot.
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
  void add(std::uint64_t hash, std::uint32_t record_index);
  /// Prefetches the memory that find() will read.
  void prefetch(std::uint64_t hash) const { prefetch_line(&slots_[hash & mask_]); }
  std::size_t memory_bytes() const { return slots_.capacity() * sizeof(Slot); }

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
  /// Inserts an entry into the hash table. Returns false if no slot is free within kMaxProbes.
  static bool try_insert(const Slot& slot, LargeVector<Slot>& slots);
  void grow();

  std::size_t mask_;
  LargeVector<Slot> slots_;
};

/// Tracks which version of each written key each node holds. Unwritten keys take no space: all
/// their replicas hold version 0.
///
/// Each written key has one record with the versions on all its holders, since a request accesses
/// them together: one cache miss for the index and one for the record. Record indices are stable.
/// In a run without data loss or migration, a log's records may be pruned once fully replicated;
/// see VersionLog, and replica_count_if_log_prunable() in shards.cpp.
///
/// Updates are buffered to hide cache misses. After 32 updates, or before a read, their records are
/// prefetched together and the updates applied.
class Versions {
 public:
  using Index = std::uint32_t;
  static constexpr Index kAbsent = VersionRecord::kNone;
  static constexpr unsigned kBits = 48;
  static constexpr std::size_t kMaxLogReplicas = VersionRecord::kHolders;

  /// `log_copies` is the replication factor of a prunable log, at most kMaxLogReplicas; 0 disables
  /// pruning. `replicas` is the number of nodes that should hold each key.
  explicit Versions(std::size_t log_copies = 0, std::size_t replicas = 1);

  /// The index of a key's record; kAbsent if the key was never written.
  Index find(const Key& key) const {
    if (!is_pruning_enabled()) return index_.find(key.hash);
    const Index i = VersionLog::record_index_of(key);
    return (*log_)[i].key == key ? i : kAbsent;
  }
  Index find_or_add(const Key& key);
  /// Prefetches the cache line that find() will read for this key.
  void prefetch(const Key& key) const {
    if (is_pruning_enabled()) return log_->prefetch(VersionLog::record_index_of(key));
    index_.prefetch(key.hash);
  }
  /// Prefetches what version_on_node() will read, or what find() will read if there is no record
  /// yet.
  void prefetch(const Key& key, Index record) const {
    if (record == kAbsent) return prefetch(key);
    prefetch(record);
  }
  void prefetch(Index record) const {
    if (is_pruning_enabled()) return log_->prefetch(record);
    prefetch_line(&records_[record]);
  }

  /// The version that `node` holds; 0 if it has applied no write of this key.
  Version version_on_node(Index record, NodeId node) const;
  /// Stores this version of the record on `node`, unless the node has a newer one or the write was
  /// rolled back. Versions are below 2^kBits.
  void apply(Index record, NodeId node, Version version) {
    if (is_rolled_back(version)) [[unlikely]]
      return;
    buffer_update({record, node, version, {}});
  }
  /// Rolls back a write that a later leader lacks: holders of `version` revert to `previous`, and
  /// in-flight messages with that version are ignored.
  void roll_back_write(Index record, Version version, Version previous);
  bool is_rolled_back(Version version) const {
    return !withdrawn_.empty() && withdrawn_.contains(version);
  }
  /// The newest version acknowledged to a client.
  Version newest_acknowledged_version(Index record) const {
    apply_buffered_updates();
    return this->record(record).acknowledged();
  }
  Time last_acknowledgment_time(Index record) const {
    apply_buffered_updates();
    return this->record(record).last_acknowledgment_time;
  }
  /// When the first write above `version` was acknowledged; there must be one. Old writes that all
  /// replicas have stored are forgotten, so this may be too late for a node that has lost data.
  Time time_when_overwritten(Index record, Version version) const;
  void acknowledge(Index record, Version version, Time now) {
    buffer_update({record, kNoNode, version, now});
  }

  /// Whether this is a log that prunes fully replicated records.
  bool is_pruning_enabled() const { return log_.has_value(); }
  /// One past the highest record index.
  std::size_t size() const { return is_pruning_enabled() ? log_->end() : records_.size(); }
  const Key& key(Index record) const { return this->record(record).key; }
  /// Drops all versions on a node that has lost its disk. Version 0 means both initial data and no
  /// data, so the loss of never-written records is not counted.
  void drop_versions_on_node(NodeId node);
  /// Drops the record's versions on all nodes except `retained_nodes`.
  void keep_versions_only_on(Index record, std::span<const NodeId> retained_nodes);
  /// The memory that all records and indexes take.
  Bytes memory() const;

 private:
  /// An overflow entry for a holder that does not fit in the VersionRecord.
  struct Holder {
    Version version{};
    NodeId node{};
    std::uint32_t next{kAbsent};  ///< the next holder of the same record, in overflow_
  };
  /// A buffered update: a version applied on `node` or, with kNoNode, acknowledged to a client.
  struct Update {
    Index record{};
    NodeId node{};
    Version version{};
    Time last_acknowledgment_time{};
  };
  void buffer_update(const Update& update) {
    pending_[pending_count_++] = update;
    if (pending_count_ == pending_.size()) apply_pending_updates();
  }
  void apply_buffered_updates() const {
    if (pending_count_ > 0) apply_pending_updates();
  }
  void apply_pending_updates() const;
  bool is_missing_on_a_replica(const OverwriteLog::Entry& write) const;
  void store_version(VersionRecord& record, NodeId node, Version version) const;
  const VersionRecord& record(Index record_index) const {
    return is_pruning_enabled() ? (*log_)[record_index] : records_[record_index];
  }
  /// Calls visit(node, version) for each holder; it may change the version.
  template <class F>
  void for_each_node_version(VersionRecord& record, F&& visit) const;

  /// Record storage of an append-only table with pruning. If set, index_ and records_ stay empty.
  mutable std::optional<VersionLog> log_;
  KeyIndex index_;
  mutable LargeVector<VersionRecord> records_;
  mutable LargeVector<Holder> overflow_;
  mutable std::array<Update, 32> pending_{};
  mutable std::size_t pending_count_{};
  std::set<Version> withdrawn_;
  std::size_t replicas_;
  mutable OverwriteLog overwritten_;  ///< by record index
};

}  // namespace shardsim
