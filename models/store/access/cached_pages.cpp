#include "models/store/access/cached_pages.h"

#include <algorithm>
#include <utility>

#include "models/store/access/table.h"
#include "sim/cluster/run_history.h"

namespace shardsim {

namespace {

Key key_in_scope(const Key& key, std::uint32_t scope) {
  return {.hash = mix64(key.hash, scope + 1), .position = 0};
}

/// `kind` is 0 for a record, which all operations share.
Key key_of_page(std::uint64_t id, std::uint64_t kind = 0) {
  return {.hash = mix64(id, kind), .position = 0};
}

Key key_of_topic(std::uint64_t topic) { return {.hash = mix64(topic, 0), .position = 0}; }

}  // namespace

void CacheablePage::clear() {
  table = nullptr;
  records.clear();
  collections.clear();
  topics.clear();
  is_record = false;
}

CachedPages::CachedPages(Table& table, const Mitigations::OfTable& mitigations)
    : table_(table),
      simulation_(table.shards().simulation()),
      mitigations_(mitigations),
      max_page_age_(table.shards().config().mitigations.max_adaptation_time()) {}

RouterStep& CachedPages::begin_read(const Request& request, const CacheablePage& page) {
  const Key page_key = key_of_page(page.id, page.is_record ? 0 : request.operation.index() + 1);
  const std::uint32_t cache = mitigations_.caches->cache_of(request, page_key);
  mitigations_.first_router_step->prefetch_page(page_key, cache);
  LastWrites last{.log = this, .read_began = simulation_.now()};
  keys_of_page_.clear();
  const auto add = [&](const Key& key, bool invalidates) {
    keys_of_page_.push_back(key);
    if (const Acknowledged* write = acknowledged_.find(key)) {
      last.acknowledged = std::max(last.acknowledged, write->at);
      if (page.records.size() == 1 && page.collections.empty()) {
        last.version = write->version;
        last.record = key;
      }
    }
    if (!invalidates) return;
    if (const Time* at = invalidated_.find(key_in_scope(key, scope_of(cache))))
      last.invalidated = std::max(last.invalidated, *at);
  };
  const bool invalidates = mitigations_.invalidation != Invalidation::ttl;
  for (const Key& record : page.records) add(record, invalidates);
  for (const Key& record : page.collections)
    add(table_.shards().partition_key(record), invalidates);
  for (const std::uint64_t topic : page.topics) {
    if (topic == CacheablePage::kAnyWrite) tracks_any_write_ = true;
    add(key_of_topic(topic), false);
  }
  if (RunHistory* history = simulation_.history())
    last.read_number = history->page_requested(this, keys_of_page_);
  *mitigations_.page = {.table = table_.number(), .key = page_key, .writes = last, .cache = cache};
  return *mitigations_.first_router_step;
}

RouterStep& CachedPages::begin_read_of_record(const Request& request, const Key& record) {
  part_.clear();
  part_.set_to_record(table_, record);
  return begin_read(request, part_);
}

std::optional<Join<Reply>::Branch> CachedPages::read_part(const Attempt& attempt, const Key& record,
                                                          std::uint32_t rows,
                                                          Join<Reply>::Branch done) {
  Attempt part = attempt;
  part.request.rows = rows;
  std::optional<Join<Reply>::Branch> missed;
  RouterStep& first = begin_read_of_record(part.request, record);
  mitigations_.page->missed_part = &missed;
  first.serve(part, std::move(done));
  mitigations_.page->missed_part = nullptr;
  return missed;
}

void CachedPages::log_write(const Key& record, const Request& writer, bool is_acknowledged,
                            std::uint64_t version) {
  if (mitigations_.invalidation != Invalidation::ttl)
    send_invalidations(record, writer, invalidate(record, writer, simulation_.now()));
  if (!is_acknowledged) return;
  log_acknowledgment(record, version);
  if (table_.key_scheme().is_composite_key())
    log_acknowledgment(table_.shards().partition_key(record), 0);
  log_change(positions_per_key_ > 0 ? record.position / positions_per_key_
                                    : CacheablePage::kAnyWrite);
}

std::uint32_t CachedPages::invalidate(const Key& record, const Request& writer, Time time) {
  const std::uint32_t cache = mitigations_.caches->cache_of(writer, key_of_page(record.hash));
  invalidated_.add(key_in_scope(record, scope_of(cache))) = time;
  if (table_.key_scheme().is_composite_key())
    invalidated_.add(key_in_scope(table_.shards().partition_key(record), scope_of(cache))) = time;
  return cache;
}

void CachedPages::send_invalidations(const Key& record, const Request& writer,
                                     std::uint32_t writers_cache) {
  CacheTraffic* const traffic = mitigations_.cache_traffic.get();
  if (traffic == nullptr) return;
  if (mitigations_.invalidation == Invalidation::write)
    return traffic->invalidate(writers_cache, writer);
  for (const std::uint32_t cache :
       mitigations_.caches->caches_that_may_hold(key_of_page(record.hash)))
    traffic->invalidate(cache, writer);
}

void CachedPages::log_acknowledgment(const Key& key, std::uint64_t version) {
  // A page's data is older than its entry by the latency of its read and the lag of its replica.
  constexpr Duration kMaxAgeAtFill = 1s;
  const Time now = simulation_.now();
  if (RunHistory* history = simulation_.history()) history->write_acknowledged(this, key, version);
  Acknowledged& last = acknowledged_.add(key);
  if (version != 0 && version < last.version) return;  // a newer write has overtaken this one
  if (last.at > kStart) {
    overwritten_.add({key.hash, last.version, last.at}, [&](const OverwriteLog::Entry& old) {
      return now - old.acknowledged - kMaxAgeAtFill <= max_page_age_;
    });
  }
  last = {std::max(last.version, version), now};
}

Time CachedPages::first_write_after(Time time) {
  Time first = kNever;
  for (const Key& key : keys_of_page_) {
    if (const Acknowledged* last = acknowledged_.find(key); last != nullptr && last->at > time)
      first = std::min({first, last->at, overwritten_.first_after(key.hash, time)});
  }
  return first;
}

Time CachedPages::first_write_newer_than(const Key& record, std::uint64_t version) {
  const Acknowledged* last = acknowledged_.find(record);
  if (last == nullptr || last->version <= version) return kNever;
  return std::min(last->at, overwritten_.first_newer_than(record.hash, version));
}

void CachedPages::log_write_before_run(const Key& record, const Request& writer) {
  if (mitigations_.invalidation != Invalidation::ttl) invalidate(record, writer, kNever);
}

void CachedPages::log_change(std::uint64_t topic) {
  if (topic != CacheablePage::kAnyWrite) log_acknowledgment(key_of_topic(topic), 0);
  if (tracks_any_write_) log_acknowledgment(key_of_topic(CacheablePage::kAnyWrite), 0);
}

void CachedPages::mark_lists_stale(const Key& partition_key) {
  if (table_.key_scheme().is_composite_key()) log_acknowledgment(partition_key, 0);
}

void CachedPages::track_key_ranges(double keys) {
  positions_per_key_ = UINT64_MAX / static_cast<std::uint64_t>(std::max(keys, 1.0));
}

void CachedPages::describe_key_range(const Request& scan, CacheablePage& page) const {
  // Looking up more topics would cost more than the scan, and so long a range is rarely unchanged.
  constexpr std::uint64_t kMaxTopics = 1000;
  if (positions_per_key_ == 0) return;
  const std::uint64_t first = scan.key.position / positions_per_key_;
  const std::uint64_t more = scan.last_key.position / positions_per_key_ - first;
  page.set_to_scan(table_, mix64(scan.key.hash, scan.rows),
                   more < kMaxTopics ? first : CacheablePage::kAnyWrite);
  for (std::uint64_t i = 1; more < kMaxTopics && i <= more; ++i) page.topics.push_back(first + i);
}

}  // namespace shardsim
