#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "models/mitigations/mitigations.h"
#include "models/mitigations/salted.h"
#include "models/store/access/access_work.h"
#include "models/store/access/cached_pages.h"
#include "models/store/access/hottest_key_meter.h"
#include "models/store/access/key_rate_limiter.h"
#include "models/store/access/read_query.h"
#include "models/store/config/limits_config.h"
#include "models/store/records/coordinated_request.h"
#include "sim/engine/frame_allocator.h"
#include "sim/engine/join.h"
#include "sim/engine/process.h"

namespace shardsim {

/// Applies mitigations and limits to the accesses of one table, whichever operation or background
/// work makes them: maps records to their salted keys, charges provisioned capacity, counts toward
/// the limits per key, and logs the writes that invalidate cached pages. All records of a partition
/// key are salted or copied together.
class TableMitigations {
 public:
  /// Whether anything is to be applied to such a table.
  static bool is_needed(const Mitigations::OfTable& mitigations, const LimitsConfig& limits);

  TableMitigations(Table& table, const Mitigations::OfTable& mitigations);
  TableMitigations(const TableMitigations&) = delete;
  TableMitigations& operator=(const TableMitigations&) = delete;
  Simulation& simulation() { return simulation_; }

  /// A get or put.
  struct RecordAccess {
    Key key{};
    Bytes size{};
    std::uint16_t records{1};
    bool is_read{};
  };
  // The operations of Table.
  Task<Reply> access(const CoordinatedRequest& coordinated, const RecordAccess& record) {
    if (load_ != nullptr) record_work(record);
    if (salted_ != nullptr || (logs_puts_ && !record.is_read))
      return access_and_track(coordinated, record);
    return admit(*coordinated.attempt, record, {}) ? access_salt(coordinated, record, 0)
                                                   : throttled_reply();
  }
  /// Replaces each key of a scan by its salts, which share its rows, or by one of its copies. Scans
  /// of key ranges find only unsalted keys.
  void apply_salts(const CoordinatedRequest& coordinated, const ReadQuery& query,
                   FrameVector<KeyRead>& keys);
  /// Charges all accesses of a scan, or none if any is throttled.
  bool admit_scan(const Attempt& attempt, std::span<const ReadAccess> accesses, Bytes row_size);
  Task<Reply> throttled_reply();

  /// Whether the write would be admitted now, under every salt that it may get. Counts a throttled
  /// request if not.
  bool has_capacity_for(const Attempt& attempt, const Write& write);
  /// The table's bit in Attempt::admitted_tables.
  std::uint16_t admission_bit() const;

  /// Declares an operation that scans a range of keys, and is thus coordinated at the unsalted key.
  void set_range_scan(OperationId operation) { range_scan_ = operation; }
  /// The route by which the attempt's next access of this record chooses its coordinator.
  Route route_to_coordinator(const Attempt& attempt, const Route& route, bool is_read) const;
  /// The salts that the attempt's next access of this record will use.
  SaltRange next_salts(const Key& record, const Attempt& attempt, bool is_read) const;
  /// Counts an access of a log's partition key, and returns its salts. A log's records are numbered
  /// by partition, so its producer applies the salt.
  SaltRange access_log_key(const Key& key, const Attempt& attempt, bool is_read);
  /// The number that the producer mixes into a log's partition key for one of its salts.
  std::uint32_t log_suffix(const Key& key, std::uint32_t salt) const {
    return log_salts_->suffix_of(key, salt);
  }
  /// Sets how a log's producer maps a partition key and its log_suffix() to a record's key.
  void set_log_partitioner(std::function<Key(const Key&, std::uint32_t)> record_of) {
    log_record_of_ = std::move(record_of);
  }
  /// The key of a record under a salt; salt 0 gives the record's own key.
  Key salted_record(const Key& record, std::uint32_t salt) const;
  /// The number of salts under which a record may be stored.
  std::uint32_t salt_count(const Key& record) const {
    return salted_ == nullptr ? 1 : salted_->salt_count(collection_of(record));
  }

  /// Null unless routers cache or coalesce the table's reads.
  CachedPages* cached_pages() { return cached_pages_ ? &*cached_pages_ : nullptr; }

  /// Whether any request has accessed the table by key.
  bool is_accessed() const { return is_accessed_; }
  /// Adds the hottest key's units, and makes all salts of a record count as one read or write.
  void report(SystemReport& report) const;

 private:
  Task<Reply> access_and_track(CoordinatedRequest coordinated, RecordAccess record);
  /// Whether all of these salts may be accessed. They are admitted together, since otherwise the
  /// first could use up the capacity that the others need, in every retry.
  bool admit(const Attempt& attempt, RecordAccess record, SaltRange salts);
  Task<Reply> access_salt(const CoordinatedRequest& coordinated, RecordAccess record,
                          std::uint32_t salt);
  /// Counts a scan of one partition key toward its load, and returns the salts to read.
  SaltRange begin_scan_of_key(const CoordinatedRequest& coordinated, const ReadQuery& query,
                              std::span<const KeyRead> seeks, std::size_t key_index);
  Reply merge_salts(const RecordAccess& record, std::span<const Reply> replies);
  /// Writes what a read has returned to the copies of a hot key, in the background.
  Process fill_copies(Attempt attempt, NodeId coordinator, RecordAccess record,
                      std::uint64_t promotion);
  Key collection_of(const Key& record) const;
  Key record_with_suffix(const Key& record, std::uint32_t suffix) const;

  ProportionalSalts::Layout layout_of_salts();
  /// Count an access toward the cluster's load, and toward its key's if that decides its salts.
  void record_work(const RecordAccess& record);
  void record_work(const Key& record, bool is_read, const AccessWork& work);
  void add_to_load(Salted* salted, const Key& key, const Key& record, bool is_read,
                   const AccessWork& work);

  CapacityUnits capacity_units_of(const RecordAccess& record) const;
  /// Both count a throttled access if they return false.
  bool has_capacity_for(const RecordAccess& record);
  bool is_within_rate_limit(const RecordAccess& record);
  void charge_capacity(const RecordAccess& record);
  /// Returns false if the access is throttled.
  bool count_toward_key_limits(const Attempt& attempt, const RecordAccess& record,
                               bool by_sort_key);

  Table& table_;
  Simulation& simulation_;
  const LimitsConfig& limits_;
  Salted* salted_;      ///< salts or copies the records; null for a log
  Salted* log_salts_;   ///< salts the partition keys of a log
  Capacity* capacity_;  ///< null if unlimited
  ClusterLoad* load_;   ///< null unless some table has proportional salts
  std::function<Key(const Key&, std::uint32_t)> log_record_of_;
  /// Whether puts invalidate cached pages. For a log and for batched writes, the system logs what
  /// they change instead.
  bool logs_puts_;
  /// Whether a put stands for the records of many keys.
  bool has_batched_writes_;
  bool is_accessed_{};
  std::optional<OperationId> range_scan_;
  // Each is empty without its limit.
  std::optional<KeyRateLimiter> rate_limiter_;
  std::optional<KeyRateLimiter> read_limiter_;
  std::optional<KeyRateLimiter> write_limiter_;
  std::optional<HottestKeyMeter> hottest_reads_;
  std::optional<HottestKeyMeter> hottest_writes_;
  std::optional<HottestKeyMeter> hottest_limited_;  ///< counts what rate_limiter_ is asked for
  std::optional<CachedPages> cached_pages_;
  std::vector<KeyRead> unsalted_keys_;  ///< scratch buffer of apply_salts()
  ClientView corrections_{};
};

}  // namespace shardsim
