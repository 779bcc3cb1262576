#include <algorithm>
#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "models/analytics/analytics_service.h"

namespace shardsim {

// Request routing.

Route Analytics::route_dashboard(const Request& request) {
  return {&dashboards_, by_client_.key(request.key.hash, request.key.hash)};
}

Route Analytics::route_to_any_node(const Request& request) {
  return route_to_log_partition(log_.log_record_key(random_log_partition(request), 0));
}

// Event ingestion.

Request Analytics::event_of_write(const Request& write, std::uint32_t index) const {
  if (config_.write_batch == 1) return write;
  Request event = write;
  // The upper half of an id numbers a closed-loop client.
  const std::uint64_t number = static_cast<std::uint32_t>(write.id.value);
  event.id = RequestId{write.id.value - number + number * config_.write_batch + index};
  if (index > 0) event.key = clients_.further_key(write, index);
  event.system_payload() = event.key;
  return event;
}

Task<Reply> Analytics::write_event(CoordinatedRequest coordinated) {
  if (config_.write_batch > 1)
    return put_in_one_batch(events_, coordinated, config_.write_batch, this,
                            &Analytics::write_event_of_batch);
  const Request& r = coordinated.request();
  client_slo_.prefetch(r.key);
  return events_.put(coordinated, coordinated.route->key, r.value_size);
}

Task<Reply> Analytics::write_event_of_batch(CoordinatedRequest coordinated, std::uint32_t index) {
  const Request event = event_of_write(coordinated.request(), index);
  const Key log_key = log_key_of(event);
  const Reply written = co_await events_.put(coordinated, log_key, event.value_size);
  if (written.is_success()) record_stored_event(event, log_key);
  co_return written;
}

void Analytics::append_write_of_event(const Request& request, std::vector<Write>& writes) const {
  // Several writes would be admitted together and by these keys, but each event is throttled in
  // its log partition.
  const std::uint32_t events = limits_capacity_ ? 1 : config_.write_batch;
  for (std::uint32_t i = 0; i < events; ++i)
    writes.push_back({&events_, event_of_write(request, i).key, request.value_size});
}

Key Analytics::log_key_of(const Request& request) {
  SentEventsByRequest::Sent& sent = sent_[request.id];
  if (sent.partition == SentEventsByRequest::kNoPartition) {
    PageEvent event = source_.page_event_of(request);
    if (events_.mitigations() != nullptr) [[unlikely]]
      event.salt = suffix_of(event, salts_of(event, {.request = request}).first);
    const std::uint32_t to = partitioner_.assign_partition(event, simulation().now());
    sent = {.partition = to & SentEventsByRequest::kNoPartition, .number = next_event_number_++};
    stored_log_.assign(to);
  }
  return log_.log_record_key(sent.partition, sent.number);
}

SaltRange Analytics::salts_of(const PageEvent& event, const Attempt& attempt) {
  TableMitigations* const mitigations = events_.mitigations();
  if (mitigations == nullptr) return {};
  return mitigations->access_log_key(partitioner_.partition_key_of(event), attempt,
                                     !is_event_write(attempt.request));
}

std::uint32_t Analytics::suffix_of(const PageEvent& event, std::uint32_t salt) const {
  if (salt == 0) return 0;
  return events_.mitigations()->log_suffix(partitioner_.partition_key_of(event), salt);
}

std::uint32_t Analytics::random_log_partition(const Request& request) const {
  return static_cast<std::uint32_t>(hash_integer(request.id.value) % log_.partition_count());
}

const Route& Analytics::route_to_log_partition(const Key& event) {
  Route& route = routes_[LogPartitions::partition_of(event)];
  route.key = event;
  route.refresh_replicas();
  return route;
}

void Analytics::retry_on_next_partition(const Attempt& attempt) {
  PageEvent event = source_.page_event_of(attempt.request);
  SentEventsByRequest::Sent& sent = sent_[attempt.request.id];
  if (sent.stored) return;
  event.salt = suffix_of(event, salts_of(event, attempt).first);
  const std::uint32_t to = partitioner_.assign_retry_partition(event, sent.partition);
  if (to == sent.partition) return;  // the event has only one candidate partition
  sent = {.partition = to & SentEventsByRequest::kNoPartition, .number = next_event_number_++};
}

void Analytics::performed(const CoordinatedRequest& coordinated, const Reply& written) {
  const Request& r = coordinated.request();
  if (is_event_write(r) && written.is_success() && config_.write_batch == 1)
    record_stored_event(r, coordinated.route->key);
}

void Analytics::record_stored_event(const Request& event_request, const Key& log_key) {
  // Deduplicate: after a lost reply the client resends an event that the log already has.
  SentEventsByRequest::Sent& sent = sent_[event_request.id];
  if (sent.stored) return;
  const PageEvent event = source_.page_event_of(event_request);
  const std::uint32_t partition = LogPartitions::partition_of(log_key);
  // The reply may belong to an earlier attempt, which wrote to a different partition than the
  // latest one.
  sent = {.partition = partition & SentEventsByRequest::kNoPartition,
          .stored = 1,
          .number = LogPartitions::record_of(log_key)};
  if (simulation().now() - event_request.intended_start <= config_.prompt)
    client_slo_.count_event_stored_in_time(event.client);
  hand_event_to_consumer(event, partition);
  if (CachedPages* pages = events_.cached_pages()) pages->log_change(event.client.hash);
}

void Analytics::hand_event_to_consumer(const PageEvent& event, std::uint32_t partition) {
  const Time now = simulation().now();
  stored_log_.append(partition);
  ++counts_.events;
  ++counts_.waiting;
  if (config_.complete > 0) consumer_context_.lateness.add(now - event.time);
  if (consumer_context_.log.full()) drop_consumed_log_entries();
  consumers_[partition].append(
      {.client = event.client.hash, .id = event.id, .time = event.time, .stored = now});
}

void Analytics::drop_consumed_log_entries() {
  std::uint64_t needed = consumer_context_.log.end();
  for (const PartitionConsumer& c : consumers_) needed = std::min(needed, c.oldest_needed_offset());
  consumer_context_.log.drop_before(needed);
}

// ConsumerTables interface.

const ReplicaSet& Analytics::replicas(std::uint32_t partition) {
  return route_to_log_partition(log_.log_record_key(partition, 0)).replicas;
}

Task<std::uint32_t> Analytics::write_sum(Attempt* attempt, std::uint64_t client,
                                         std::uint64_t record, Bytes size, Duration retry_delay) {
  Task<std::uint32_t> write =
      put_with_retries(attempt, {&dashboards_, by_client_.key(client, record), size}, retry_delay);
  if (!dashboard_cache_.is_enabled()) return write;
  return log_change_after(std::move(write), client);
}

Task<std::uint32_t> Analytics::log_change_after(Task<std::uint32_t> write, std::uint64_t client) {
  const std::uint32_t tries = co_await write;
  dashboard_cache_.log_change(client, simulation().now());
  co_return tries;
}

// Queries.

void Analytics::page_of_dashboard(const Request& request, CacheablePage& page) {
  page.table = &dashboards_;
  page.id = request.key.hash;
  page.collections.push_back(route_dashboard(request).key);
}

void Analytics::page_of_range(const Request& request, CacheablePage& page) {
  page.set_to_scan(events_, request.key.hash, request.key.hash);
}

void Analytics::page_of_top_clients(const Request& /*request*/, CacheablePage& page) {
  page.set_to_scan(dashboards_, 0, CacheablePage::kAnyWrite);
}

Task<Reply> Analytics::read_dashboard(CoordinatedRequest coordinated) {
  const Key& client = coordinated.route->key;
  const Time now = simulation().now();
  const auto pane = static_cast<std::uint64_t>((now - kStart) / config_.pane);
  std::uint64_t rows = coordinated.request().rows;
  if (const auto cached = dashboard_cache_.look_up(coordinated.coordinator, client.hash, now)) {
    if (cached->version == pane) {
      dashboard_cache_.count_hit(*cached, client.hash, now);
      co_return Reply{.failure = Failure::none, .partitions_touched = 0};
    }
    rows = std::min(rows, pane - cached->version);
  }
  const ReadQuery query{
      .keys = {&client, 1}, .rows = rows, .row_size = consumer_context_.written_sums.mean()};
  const Reply found = co_await dashboards_.read(coordinated, query);
  if (found.is_success()) dashboard_cache_.fill(coordinated.coordinator, client.hash, now, pane);
  co_return found;
}

Task<Reply> Analytics::aggregate_counts_of_all_clients(CoordinatedRequest coordinated) {
  const Request& r = coordinated.request();
  return dashboards_.read(coordinated, {.rows = r.rows, .row_size = r.value_size});
}

Task<Reply> Analytics::run_batch_job(CoordinatedRequest coordinated) {
  const std::uint32_t rows = coordinated.request().rows;
  const ReadQuery query{
      .rows = rows, .row_size = AnalyticsConfig::kCount, .max_groups = config_.batch_groups};
  const Reply found = co_await events_.read(coordinated, query);
  if (found.is_success()) {
    counts_.shuffled += size_of_rows(coordinated.attempt->rows_received, query.row_size);
    coordinated.attempt->request.rows = std::min(rows, config_.batch_groups);
  }
  co_return found;
}

Task<Reply> Analytics::scan_time_range(CoordinatedRequest coordinated) {
  const Request& r = coordinated.request();
  if (config_.partition_by == EventsBy::page)
    return events_.read(coordinated, {.rows = r.rows, .row_size = r.value_size});
  partitions_.clear();
  PageEvent event = source_.page_event_of(r);
  const std::uint32_t salts = salts_of(event, *coordinated.attempt).count;
  for (std::uint32_t salt = 0; salt < salts; ++salt) {
    event.salt = suffix_of(event, salt);
    partitioner_.append_client_partitions(event, r.intended_start - config_.range, r.intended_start,
                                          partitions_);
  }
  scan_keys_.clear();
  for (const std::uint32_t p : partitions_) scan_keys_.push_back(log_.log_record_key(p, 0));
  return events_.read(coordinated, {.keys = scan_keys_, .rows = r.rows, .row_size = r.value_size});
}

}  // namespace shardsim
