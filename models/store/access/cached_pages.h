#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "models/mitigations/mitigations.h"
#include "models/store/records/coordinated_request.h"
#include "models/store/records/overwrite_log.h"
#include "sim/cluster/key_map.h"
#include "sim/engine/join.h"

namespace shardsim {

/// The result of a read that a cache may keep: one record, a page of the records under a partition
/// key, or the result of a scatter-gather. Reads of one operation with the same `id` return the
/// same data.
struct CacheablePage {
  static constexpr std::uint64_t kAnyWrite = UINT64_MAX;

  Table* table{};  ///< null if the request reads no such result
  std::uint64_t id{};
  std::vector<Key> records{};  ///< a write of one of these records invalidates the page
  /// A write of any record with the same partition key as one of these invalidates the page.
  std::vector<Key> collections{};
  /// A change of one of these makes the page stale, but does not invalidate it: a writer can't know
  /// which results of scans it affects. See CachedPages::log_change().
  std::vector<std::uint64_t> topics{};
  bool is_record{};  ///< whether `id` means the same for all operations

  void set_to_record(Table& of, const Key& record) {
    table = &of;
    id = record.hash;
    records.push_back(record);
    is_record = true;
  }
  void set_to_scan(Table& of, std::uint64_t scan_id, std::uint64_t topic) {
    table = &of;
    id = scan_id;
    topics.push_back(topic);
  }
  void clear();
};

/// Connects a table to its caches and coalescing: passes reads to them, and logs the writes that
/// invalidate their pages or make them stale.
class CachedPages final : public PageWrites {
 public:
  CachedPages(Table& table, const Mitigations::OfTable& mitigations);

  /// Makes `page` the routers' current one, and returns the first stage that may answer its read.
  RouterStep& begin_read(const Request& request, const CacheablePage& page);
  RouterStep& begin_read_of_record(const Request& request, const Key& record);
  /// Passes a read inside a request through the caches and coalescing, which answer `done`. If it
  /// misses, the caller reads the `rows` of `record` itself, and answers the returned branch.
  std::optional<Join<Reply>::Branch> read_part(const Attempt& attempt, const Key& record,
                                               std::uint32_t rows, Join<Reply>::Branch done);

  /// Logs a finished write. A failed write invalidates too, since it may be stored.
  void log_write(const Key& record, const Request& writer, bool is_acknowledged,
                 std::uint64_t version = 0);
  /// While caches are prefilled from the newest request to the oldest, keeps the older reads of
  /// `record` out of the writer's cache.
  void log_write_before_run(const Key& record, const Request& writer);
  void end_prefill() { invalidated_ = KeyMap<Time>{}; }
  /// Logs an acknowledged change of one of CacheablePage::topics.
  void log_change(std::uint64_t topic);
  /// The lists of this partition key that have been read so far lack a write, but stay cached.
  void mark_lists_stale(const Key& partition_key);
  /// From now on, each write changes the topic of its position, to within one of `keys` keys.
  void track_key_ranges(double keys);
  /// Sets `page` to the key range that `scan` reads; does nothing before track_key_ranges().
  void describe_key_range(const Request& scan, CacheablePage& page) const;

  Time first_write_after(Time time) override;
  Time first_write_newer_than(const Key& record, std::uint64_t version) override;

 private:
  /// See CacheTier::invalidation_scope().
  std::uint32_t scope_of(std::uint32_t cache) const {
    return mitigations_.caches->invalidation_scope(cache, mitigations_.invalidation);
  }
  /// Invalidates the pages of `record` as of `time`, and returns the writer's cache.
  std::uint32_t invalidate(const Key& record, const Request& writer, Time time);
  void send_invalidations(const Key& record, const Request& writer, std::uint32_t writers_cache);
  void log_acknowledgment(const Key& key, std::uint64_t version);

  Table& table_;
  Simulation& simulation_;
  const Mitigations::OfTable& mitigations_;
  std::uint64_t positions_per_key_{};  ///< 0 unless key ranges are tracked
  bool tracks_any_write_{};            ///< whether a page has had the topic kAnyWrite
  Duration max_page_age_;
  OverwriteLog overwritten_;           ///< the earlier writes that a cached page may lack
  std::vector<Key> keys_of_page_;      ///< the current page's records, collections and topics
  KeyMap<Acknowledged> acknowledged_;  ///< the last write by record, collection and topic
  KeyMap<Time> invalidated_;           ///< the last write by record or collection, and scope
  CacheablePage part_;                 ///< reused to avoid allocation
};

}  // namespace shardsim
