#include "models/store/records/versions.h"

#include <algorithm>
#include <utility>

#include "sim/engine/check.h"

namespace shardsim {

namespace {
constexpr std::uint32_t kInitialRingSlots = 4096;
}  // namespace

VersionLog::VersionLog(std::size_t copies)
    : copies_(copies), mask_(kInitialRingSlots - 1), newest_(kInitialRingSlots) {}

VersionRecord* VersionLog::find(Index record_index) {
  VersionRecord& newest = newest_[record_index & mask_];
  if (record_index_of(newest.key) == record_index) return &newest;
  const auto at = older_.find(record_index);
  return at == older_.end() ? nullptr : &at->second;
}

const VersionRecord& VersionLog::record_evicted_from_ring(Index record_index) const {
  static const VersionRecord forgotten;
  const auto at = older_.find(record_index);
  return at == older_.end() ? forgotten : at->second;
}

VersionLog::Index VersionLog::add(const Key& key) {
  const Index i = record_index_of(key);
  SHARDSIM_CHECK(i != VersionRecord::kNone, "a log has fewer than 2^32 records");
  end_ = std::max<std::size_t>(end_, i + std::size_t{1});
  if ((i & mask_) == 0 && 4 * std::exchange(displaced_, 0) > newest_.size()) grow_ring();
  VersionRecord& slot = newest_[i & mask_];
  if (is_under_replicated(slot)) {
    older_.insert_or_assign(record_index_of(slot.key), slot);
    ++displaced_;
  }
  slot = {};
  slot.key = key;
  return i;
}

void VersionLog::grow_ring() {
  LargeVector<VersionRecord> wider(2 * newest_.size());
  mask_ = static_cast<Index>(wider.size() - 1);
  for (const VersionRecord& r : newest_) {
    if (r.key != Key{}) wider[record_index_of(r.key) & mask_] = r;
  }
  newest_ = std::move(wider);
}

bool VersionLog::is_under_replicated(const VersionRecord& record) const {
  if (record.key == Key{}) return false;  // empty slot
  const Version newest = record.acknowledged();
  for (std::size_t i = 0; i < copies_; ++i) {
    if (record.node[i] == kNoNode || record.version(i) != newest) return true;
  }
  return newest == Version{};
}

namespace {
constexpr std::size_t kInitialIndexSlots = 1024;
}  // namespace

KeyIndex::KeyIndex() : mask_(kInitialIndexSlots - 1), slots_(kInitialIndexSlots) {}

void KeyIndex::add(std::uint64_t hash, std::uint32_t record_index) {
  while (!try_insert({record_index, hash}, slots_)) grow();
}

bool KeyIndex::try_insert(const Slot& slot, LargeVector<Slot>& slots) {
  for (std::size_t i = 0; i < kMaxProbes; ++i) {
    Slot& s = slots[(slot.hash() + i) & (slots.size() - 1)];
    if (!s.free()) continue;
    s = slot;
    return true;
  }
  return false;
}

void KeyIndex::grow() {
  std::size_t size = slots_.size();
  for (bool all = false; !all;) {
    size *= 2;
    LargeVector<Slot> larger(size);
    all = std::ranges::all_of(slots_,
                              [&](const Slot& s) { return s.free() || try_insert(s, larger); });
    if (all) slots_ = std::move(larger);
  }
  mask_ = size - 1;
}

namespace {
constexpr std::size_t kMaxWrittenKeys = std::size_t{1} << 31;

/// Reserves room for one more record. Growing a vector copies it to fresh pages that the kernel
/// must zero, so medium-sized tables grow 8x at once; untouched pages take no physical memory. They
/// do count against the process's limit, so large tables only double.
template <class Records>
void reserve_for_append(Records& records) {
  constexpr std::size_t kSmall = std::size_t{256} * 1024;
  constexpr std::size_t kLarge = std::size_t{16} * 1024 * 1024;
  if (records.size() < records.capacity()) return;
  const std::size_t bytes = records.size() * sizeof(records[0]);
  if (bytes >= kSmall && bytes <= kLarge) records.reserve(8 * records.size());
}

}  // namespace

Versions::Versions(std::size_t log_copies, std::size_t replicas) : replicas_(replicas) {
  if (log_copies > 0) log_.emplace(log_copies);
}

Versions::Index Versions::find_or_add(const Key& key) {
  if (const Index found = find(key); found != kAbsent) return found;
  if (is_pruning_enabled()) {
    if (log_->would_evict_under_replicated(key)) apply_buffered_updates();
    return log_->add(key);
  }
  SHARDSIM_CHECK(records_.size() < kMaxWrittenKeys, "at most 2^31 keys are written in a run");
  const Index index = static_cast<Index>(records_.size());
  // The log allocates with its first entry, which must not wait for the steady state. No read
  // misses version 0.
  if (index == 0) overwritten_.add({}, [](const OverwriteLog::Entry&) { return false; });
  reserve_for_append(records_);
  records_.emplace_back().key = key;
  prefetch_next_append_slot(records_);
  index_.add(key.hash, index);
  return index;
}

template <class F>
void Versions::for_each_node_version(VersionRecord& record, F&& visit) const {
  for (std::size_t i = 0; i < VersionRecord::kHolders && record.node[i] != kNoNode; ++i) {
    Version version = record.version(i);
    visit(record.node[i], version);
    record.set(i, version);
  }
  for (std::uint32_t i = record.more; i != kAbsent; i = overflow_[i].next) {
    visit(overflow_[i].node, overflow_[i].version);
  }
}

void Versions::apply_pending_updates() const {
  const auto updates = std::span{pending_}.first(std::exchange(pending_count_, 0));
  for (const Update& update : updates) prefetch(update.record);
  for (const Update& update : updates) {
    SHARDSIM_CHECK(update.record < size(), "only written keys have versions");
    VersionRecord* const record =
        is_pruning_enabled() ? log_->find(update.record) : &records_[update.record];
    if (record == nullptr) continue;
    if (update.node != kNoNode) {
      store_version(*record, update.node, update.version);
    } else if (update.version > record->acknowledged()) {
      if (record->acknowledged() != Version{} && !is_pruning_enabled()) {
        overwritten_.add(
            {update.record, record->acknowledged().value, record->last_acknowledgment_time},
            [this](const OverwriteLog::Entry& old) { return is_missing_on_a_replica(old); });
      }
      record->set(VersionRecord::kHolders, update.version);
      record->last_acknowledgment_time = update.last_acknowledgment_time;
    }
    if (is_pruning_enabled()) log_->prune_if_fully_replicated(update.record, *record);
  }
}

bool Versions::is_missing_on_a_replica(const OverwriteLog::Entry& write) const {
  std::size_t holders = 0;
  for_each_node_version(records_[write.key], [&](NodeId, Version held) {
    holders += held.value >= write.version ? 1 : 0;
  });
  return holders < replicas_;
}

Time Versions::time_when_overwritten(Index index, Version version) const {
  const Time last = last_acknowledgment_time(index);
  return std::min(last, overwritten_.first_newer_than(index, version.value));
}

void Versions::store_version(VersionRecord& record, NodeId node, Version version) const {
  SHARDSIM_CHECK(version.value >> kBits == 0, "a version has 48 bits");
  for (std::size_t i = 0; i < VersionRecord::kHolders; ++i) {
    if (record.node[i] == kNoNode) {
      record.node[i] = node;
      record.set(i, version);
      return;
    }
    if (record.node[i] == node) {
      if (version > record.version(i)) record.set(i, version);
      return;
    }
  }
  for (std::uint32_t i = record.more; i != kAbsent; i = overflow_[i].next) {
    if (overflow_[i].node != node) continue;
    overflow_[i].version = std::max(overflow_[i].version, version);
    return;
  }
  overflow_.push_back({.version = version, .node = node, .next = record.more});
  record.more = static_cast<std::uint32_t>(overflow_.size() - 1);
}

Version Versions::version_on_node(Index index, NodeId node) const {
  apply_buffered_updates();
  const VersionRecord& record = this->record(index);
  for (std::size_t i = 0; i < VersionRecord::kHolders; ++i) {
    if (record.node[i] == node) return record.version(i);
  }
  for (std::uint32_t i = record.more; i != kAbsent; i = overflow_[i].next) {
    if (overflow_[i].node == node) return overflow_[i].version;
  }
  return {};
}

void Versions::roll_back_write(Index index, Version version, Version previous) {
  SHARDSIM_CHECK(!is_pruning_enabled(), "a pruned log never loses or rolls back a write");
  SHARDSIM_CHECK(previous < version, "a rollback restores an earlier version");
  apply_buffered_updates();
  withdrawn_.insert(version);
  for_each_node_version(records_[index], [&](NodeId, Version& held) {
    if (held == version) held = previous;
  });
}

void Versions::keep_versions_only_on(Index index, std::span<const NodeId> retained_nodes) {
  SHARDSIM_CHECK(!is_pruning_enabled(), "a pruned log never loses or rolls back a write");
  apply_buffered_updates();
  VersionRecord& record = records_[index];
  std::vector<Holder> kept;
  bool all = true;
  for_each_node_version(record, [&](NodeId node, Version version) {
    if (std::ranges::contains(retained_nodes, node)) {
      kept.push_back({.version = version, .node = node});
    } else {
      all = false;
    }
  });
  if (all) return;
  record.node = VersionRecord{}.node;
  record.more = kAbsent;
  for (const Holder& h : kept) store_version(record, h.node, h.version);
}

void Versions::drop_versions_on_node(NodeId node) {
  apply_buffered_updates();
  std::vector<NodeId> others;
  for (Index i = 0; i < records_.size(); ++i) {
    others.clear();
    bool holds = false;
    for_each_node_version(records_[i], [&](NodeId holder, Version) {
      if (holder == node) {
        holds = true;
      } else {
        others.push_back(holder);
      }
    });
    if (holds) keep_versions_only_on(i, others);
  }
}

Bytes Versions::memory() const {
  return Bytes{static_cast<std::int64_t>(
      index_.memory_bytes() + records_.size() * sizeof(VersionRecord) +
      overflow_.capacity() * sizeof(Holder) + (is_pruning_enabled() ? log_->memory_bytes() : 0))};
}

}  // namespace shardsim
