#include "models/store/access/table_mitigations.h"

#include <algorithm>

#include "models/store/access/parallel_accesses.h"
#include "models/store/access/table.h"
#include "sim/cluster/run_history.h"
#include "sim/cluster/system_report.h"

namespace shardsim {

namespace {

/// A partial update is charged for the whole record.
Bytes charged_write_size(const Request& request, Bytes size) {
  return size == request.written_size() ? request.value_size : size;
}

}  // namespace

bool TableMitigations::is_needed(const Mitigations::OfTable& mitigations,
                                 const LimitsConfig& limits) {
  return mitigations.salted != nullptr || mitigations.load != nullptr ||
         mitigations.has_page_readers || mitigations.capacity != nullptr ||
         limits.key_rate_limit.per_second > 0 || limits.key_reads.per_second > 0 ||
         limits.key_writes.per_second > 0;
}

TableMitigations::TableMitigations(Table& table, const Mitigations::OfTable& mitigations)
    : table_(table),
      simulation_(table.shards().simulation()),
      limits_(table.shards().config().limits),
      salted_(mitigations.use == TableUse::log ? nullptr : mitigations.salted),
      log_salts_(mitigations.use == TableUse::log ? mitigations.salted : nullptr),
      capacity_(mitigations.capacity.get()),
      load_(mitigations.load),
      logs_puts_(mitigations.has_page_readers && mitigations.use != TableUse::log &&
                 mitigations.use != TableUse::fan_out),
      has_batched_writes_(mitigations.use == TableUse::fan_out) {
  RunCounters& counters = table.shards().cluster().counters();
  counters.add(corrections_);
  if (mitigations.has_page_readers) cached_pages_.emplace(table, mitigations);
  if (limits_.key_rate_limit.per_second > 0) rate_limiter_.emplace(limits_.key_rate_limit);
  if (rate_limiter_) hottest_limited_.emplace(counters);
  if (limits_.key_reads.per_second > 0) hottest_reads_.emplace(counters);
  if (limits_.key_writes.per_second > 0) hottest_writes_.emplace(counters);
  if (limits_.throttles && limits_.enforced) {
    if (hottest_reads_) read_limiter_.emplace(limits_.key_reads, LimitsConfig::kThrottleBurst);
    if (hottest_writes_) write_limiter_.emplace(limits_.key_writes, LimitsConfig::kThrottleBurst);
  }
  if (mitigations.salted != nullptr && mitigations.salted->is_proportional())
    mitigations.salted->set_layout(*load_, layout_of_salts());
}

void TableMitigations::report(SystemReport& report) const {
  if (hottest_reads_) hottest_reads_->report(report.hottest_key_reads);
  if (hottest_writes_) hottest_writes_->report(report.hottest_key_writes);
  if (HottestKeyUnits limited; hottest_limited_) {
    hottest_limited_->report(limited);
    report.has_key_rate_limit = true;
    report.rate_limited_s =
        std::max(report.rate_limited_s, limited.units / limits_.key_rate_limit.per_second);
  }
  Mitigations::apply_client_view_corrections(report, corrections_);
}

// Salted keys.

Key TableMitigations::collection_of(const Key& record) const {
  return table_.shards().partition_key(record);
}

Key TableMitigations::salted_record(const Key& record, std::uint32_t salt) const {
  if (salt == 0) return record;
  return record_with_suffix(record, salted_->suffix_of(collection_of(record), salt));
}

Key TableMitigations::record_with_suffix(const Key& record, std::uint32_t suffix) const {
  return table_.key_scheme().salted_record(record, suffix, salted_->suffix_count());
}

SaltRange TableMitigations::next_salts(const Key& record, const Attempt& attempt,
                                       bool is_read) const {
  if (salted_ == nullptr) return {};
  return salted_->salts_of(collection_of(record), attempt, attempt.steps, is_read);
}

SaltRange TableMitigations::access_log_key(const Key& key, const Attempt& attempt, bool is_read) {
  if (log_salts_ == nullptr) return {};
  if (log_salts_->is_proportional()) {
    Shards& log = table_.shards();
    add_to_load(log_salts_, key, key, is_read,
                is_read ? work_of_scan(log, 0, Bytes{}) : work_of_put(log, log.record_size(), 1));
  }
  log_salts_->record_access(key, is_read);
  return log_salts_->salts_of(key, attempt, 0, is_read);
}

Route TableMitigations::route_to_coordinator(const Attempt& attempt, const Route& route,
                                             bool is_read) const {
  if (attempt.request.operation == range_scan_) return route;
  const SaltRange salts = next_salts(route.key, attempt, is_read);
  const std::uint32_t salt =
      salts.count == 1 ? salts.first : salted_->random_salt(attempt, attempt.steps, salts.count);
  return salt == 0 ? route : table_.route(salted_record(route.key, salt));
}

// The load that proportional salts follow.

ProportionalSalts::Layout TableMitigations::layout_of_salts() {
  Shards& shards = table_.shards();
  const AccessWork seek = work_of_scan(shards, 0, Bytes{});
  return {.replicas_of =
              [this, &shards](const Key& record, std::uint32_t suffix) {
                const Key salted = log_salts_ != nullptr ? log_record_of_(record, suffix)
                                                         : record_with_suffix(record, suffix);
                return shards.route(salted).replicas;
              },
          .node_count =
              [&shards] { return static_cast<std::uint32_t>(shards.membership().members.size()); },
          .serving_replicas = serving_replica_count(shards),
          .seek_ns = seek.access_ns * seek.replicas / serving_replica_count(shards)};
}

void TableMitigations::record_work(const RecordAccess& record) {
  record_work(record.key, record.is_read,
              record.is_read ? work_of_get(table_.shards(), record.size, record.records)
                             : work_of_put(table_.shards(), record.size, record.records));
}

void TableMitigations::record_work(const Key& record, bool is_read, const AccessWork& work) {
  // access_log_key() has counted such a log's access, once for all its salts.
  if (log_salts_ != nullptr && log_salts_->is_proportional()) return;
  add_to_load(salted_, collection_of(record), record, is_read, work);
}

void TableMitigations::add_to_load(Salted* salted, const Key& key, const Key& record, bool is_read,
                                   const AccessWork& work) {
  ++load_->accesses;
  load_->work_ns += (work.access_ns + work.rows_ns) * work.replicas;
  if (salted == nullptr || !salted->is_proportional()) return;
  // Salts share the rows of a scan, so only its seek is repeated on each.
  const double repeated_ns = work.access_ns + (salted->stores_copies() ? work.rows_ns : 0);
  const double share = is_read ? 1.0 * work.replicas / serving_replica_count(table_.shards()) : 1;
  salted->record_work({key, record, is_read, repeated_ns * share});
}

// Gets and puts.

Task<Reply> TableMitigations::access_and_track(CoordinatedRequest coordinated,
                                               RecordAccess record) {
  const std::uint64_t promotion =
      salted_ == nullptr ? 0 : salted_->record_access(collection_of(record.key), record.is_read);
  const SaltRange salts = next_salts(record.key, *coordinated.attempt, record.is_read);
  Reply reply;
  if (!admit(*coordinated.attempt, record, salts)) {
    reply.failure = Failure::throttled;
  } else if (salts.count == 1) {
    reply = co_await access_salt(coordinated, record, salts.first);
  } else {
    Join<Reply> all{simulation_, salts.count};
    // As for a multi-key read, each node gets one message.
    if (record.is_read) table_.begin_batch();
    for (std::uint32_t salt = 0; salt < salts.count; ++salt)
      start_in_parallel(*this, access_salt(coordinated, record, salt), all.branch());
    const std::uint32_t partitions = record.is_read ? table_.send_batches() : salts.count;
    co_await all.first();
    reply = merge_salts(record, all.answers());
    reply.partitions_touched = partitions;
  }
  if (CachedPages* pages = cached_pages(); pages != nullptr && logs_puts_ && !record.is_read)
    pages->log_write(record.key, coordinated.request(), reply.is_success(), reply.version);
  if (promotion != 0 && reply.is_success()) {
    fill_copies(*coordinated.attempt, coordinated.coordinator, record, promotion);
  } else if (promotion != 0) {
    salted_->end_copying(collection_of(record.key), promotion, false);
  }
  co_return reply;
}

bool TableMitigations::admit(const Attempt& attempt, RecordAccess record, SaltRange salts) {
  is_accessed_ = true;
  const bool is_admitted = !record.is_read && (attempt.admitted_tables & admission_bit()) != 0;
  if (capacity_ != nullptr && record.is_read)
    capacity_->count_offered_read(salts.count * capacity_units_of(record).reads);
  const Key unsalted = record.key;
  for (std::uint32_t i = 0; i < salts.count; ++i) {
    record.key = salted_record(unsalted, salts.first + i);
    if (!is_within_rate_limit(record) || !(is_admitted || has_capacity_for(record))) return false;
  }
  return true;
}

Task<Reply> TableMitigations::access_salt(const CoordinatedRequest& coordinated,
                                          RecordAccess record, std::uint32_t salt) {
  record.key = salted_record(record.key, salt);
  RecordAccess charged = record;
  if (!record.is_read) charged.size = charged_write_size(coordinated.request(), record.size);
  if (!count_toward_key_limits(*coordinated.attempt, charged, limits_.after_splits))
    return throttled_reply();
  charge_capacity(charged);
  if (record.is_read)
    return table_.get_record(coordinated, record.key, record.size, record.records);
  table_.count_new_record(coordinated, record.key, salt > 0 && salted_->stores_copies());
  return table_.put_record(coordinated, record.key, record.size, record.records);
}

Reply TableMitigations::merge_salts(const RecordAccess& record, std::span<const Reply> replies) {
  if (simulation_.history() != nullptr && record.is_read)
    simulation_.history()->reads_merged(replies);
  const Reply reply = merge_into_one_access(replies, record.is_read, record.size, corrections_);
  if (!record.is_read && !reply.is_success() && std::ranges::any_of(replies, &Reply::is_success))
    salted_->count_partial_write();
  return reply;
}

Process TableMitigations::fill_copies(Attempt attempt, NodeId coordinator, RecordAccess record,
                                      std::uint64_t promotion) {
  attempt = background_attempt_of(attempt);
  const Route route = table_.route(record.key);
  const CoordinatedRequest coordinated{
      .attempt = &attempt, .route = &route, .coordinator = coordinator};
  const SaltRange copies = salted_->salts_to_fill(collection_of(record.key));
  record = {.key = record.key, .size = record.size};
  if (copies.count == 0 || !admit(attempt, record, copies))
    co_return salted_->end_copying(collection_of(record.key), promotion, false);
  Join<Reply> all{simulation_, copies.count};
  for (std::uint32_t salt = copies.first; salt < copies.first + copies.count; ++salt)
    start_in_parallel(*this, access_salt(coordinated, record, salt), all.branch());
  co_await all.first();
  const std::int64_t stored = std::ranges::count_if(all.answers(), &Reply::is_success);
  corrections_.writes -= stored;
  corrections_.bytes_written -= stored * record.size.count;
  salted_->end_copying(collection_of(record.key), promotion, stored == std::int64_t{copies.count});
}

// Scans.

void TableMitigations::apply_salts(const CoordinatedRequest& coordinated, const ReadQuery& query,
                                   FrameVector<KeyRead>& keys) {
  is_accessed_ = true;
  if (salted_ == nullptr && load_ == nullptr) return;
  unsalted_keys_.assign(keys.begin(), keys.end());
  keys.clear();
  const std::span<const KeyRead> all = unsalted_keys_;
  for (std::size_t first = 0, end = 0; first < all.size(); first = end) {
    while (end < all.size() &&
           table_.shards().have_same_partition_key(all[first].key, all[end].key))
      ++end;
    const std::span<const KeyRead> seeks = all.subspan(first, end - first);
    const SaltRange salts = begin_scan_of_key(coordinated, query, seeks, first);
    for (std::uint32_t i = 0; i < salts.count; ++i) {
      for (const KeyRead& seek : seeks) {
        keys.push_back({salted_record(seek.key, salts.first + i),
                        rows_in_share(seek.rows, i, salts.count), seek.result});
      }
    }
  }
}

SaltRange TableMitigations::begin_scan_of_key(const CoordinatedRequest& coordinated,
                                              const ReadQuery& query,
                                              std::span<const KeyRead> seeks,
                                              std::size_t key_index) {
  const Attempt& attempt = *coordinated.attempt;
  const Key key = seeks.front().key;
  std::uint64_t rows = 0;
  for (const KeyRead& seek : seeks) rows += std::min(seek.rows, query.limit);
  if (load_ != nullptr) {
    AccessWork work = work_of_scan(table_.shards(), rows, query.row_size);
    // One more salt of a long list reads the whole limit again.
    if (seeks.front().rows / (salt_count(key) + 1) >= query.limit)
      work.access_ns += std::exchange(work.rows_ns, 0);
    record_work(key, true, work);
  }
  if (salted_ == nullptr) return {};
  if (const std::uint64_t promotion = salted_->record_access(collection_of(key), true)) {
    // A hash identifies a record, but the seek keys of two partition keys may share theirs.
    Key page = key;
    if (table_.key_scheme().is_composite_key()) page.hash = mix64(key.hash, key.position);
    fill_copies(attempt, coordinated.coordinator,
                {.key = page, .size = size_of_rows(rows, query.row_size)}, promotion);
  }
  return salted_->salts_of(collection_of(key), attempt, attempt.steps + key_index, true);
}

bool TableMitigations::admit_scan(const Attempt& attempt, std::span<const ReadAccess> accesses,
                                  Bytes row_size) {
  const auto read_of = [row_size](const ReadAccess& access) {
    return RecordAccess{access.key, size_of_rows(access.rows, row_size), 1, true};
  };
  if (capacity_ != nullptr) {
    for (const ReadAccess& access : accesses)
      capacity_->count_offered_read(capacity_units_of(read_of(access)).reads);
  }
  for (const ReadAccess& access : accesses) {
    if (access.is_keyed && !is_within_rate_limit(read_of(access))) return false;
    if (!has_capacity_for(read_of(access))) return false;
  }
  for (const ReadAccess& access : accesses) {
    if (access.is_keyed && !count_toward_key_limits(attempt, read_of(access), false)) return false;
    charge_capacity(read_of(access));
  }
  return true;
}

Task<Reply> TableMitigations::throttled_reply() { co_return Reply{.failure = Failure::throttled}; }

// Provisioned capacity and limits per key.

CapacityUnits TableMitigations::capacity_units_of(const RecordAccess& record) const {
  if (record.is_read)
    return {.reads = Capacity::read_units(record.size, capacity_->config().consistent_reads)};
  return {.writes =
              record.records * Capacity::write_units(Bytes{record.size.count / record.records})};
}

bool TableMitigations::has_capacity_for(const RecordAccess& record) {
  if (capacity_ == nullptr) return true;
  const Key key = collection_of(record.key);
  const CapacityUnits cost = capacity_units_of(record);
  return capacity_->would_admit(key, cost, simulation_.now()) ||
         capacity_->try_consume_capacity_units(key, cost, simulation_.now());
}

bool TableMitigations::has_capacity_for(const Attempt& attempt, const Write& write) {
  const bool is_salted = salted_ != nullptr && (next_salts(write.key, attempt, false).count > 1 ||
                                                next_salts(write.key, attempt, true).count > 1);
  for (std::uint32_t salt = 0; salt < (is_salted ? salt_count(write.key) : 1); ++salt) {
    if (!has_capacity_for({salted_record(write.key, salt), write.size, write.records, false}))
      return false;
  }
  return true;
}

std::uint16_t TableMitigations::admission_bit() const {
  return static_cast<std::uint16_t>(1u << table_.number() % 16);
}

bool TableMitigations::is_within_rate_limit(const RecordAccess& record) {
  if (!rate_limiter_ || (has_batched_writes_ && !record.is_read)) return true;
  const std::uint64_t key = collection_of(record.key).hash;
  hottest_limited_->add(key, 1);
  return rate_limiter_->try_admit(key, simulation_.now());
}

void TableMitigations::charge_capacity(const RecordAccess& record) {
  if (capacity_ == nullptr) return;
  capacity_->consume_units(collection_of(record.key), capacity_units_of(record), simulation_.now());
}

bool TableMitigations::count_toward_key_limits(const Attempt& attempt, const RecordAccess& record,
                                               bool by_sort_key) {
  std::optional<HottestKeyMeter>& meter = record.is_read ? hottest_reads_ : hottest_writes_;
  if (!meter || (has_batched_writes_ && !record.is_read)) return true;
  const auto bytes = static_cast<double>(record.size.count);
  const std::uint64_t key = by_sort_key && table_.key_scheme().is_composite_key()
                                ? record.key.position
                                : collection_of(record.key).hash;
  const double units = record.is_read ? limits_.reads_of(bytes)
                                      : record.records * limits_.writes_of(bytes / record.records);
  std::optional<KeyRateLimiter>& limiter = record.is_read ? read_limiter_ : write_limiter_;
  // The retries of throttled requests are no demand of the workload.
  if (!limiter || attempt.number == 0) meter->add(key, units);
  return !limiter || limiter->try_admit(key, simulation_.now(), static_cast<std::int64_t>(units));
}

}  // namespace shardsim
