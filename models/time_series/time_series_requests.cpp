#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>

#include "models/store/write_batches.h"
#include "models/time_series/time_series_service.h"

namespace shardsim {

Route TimeSeries::route_to_record(const Request& request) {
  if (config_.new_windows != NewWindows::hashed) create_partitions_for_new_windows(request);
  return {&points_, record_key_of(request)};
}

std::uint64_t TimeSeries::storage_block_id(const Key& partition_key, std::int64_t window) {
  return hash_integer(partition_key.hash + hash_integer(static_cast<std::uint64_t>(window)));
}

Duration TimeSeries::send_time_since_run_start(const Request& request) {
  return request.intended_start - kStart;
}

Duration TimeSeries::data_point_timestamp(const Request& request) const {
  if (config_.late_share == 0 || access_of(request) != Access::write)
    return send_time_since_run_start(request);
  const RandomBits bits = lateness_.bits({.request = request.id.value});
  if (uniform_unit_interval(bits.a) >= config_.late_share)
    return send_time_since_run_start(request);
  return send_time_since_run_start(request) - config_.late_by.draw(bits.b);
}

std::uint64_t TimeSeries::random_write_salt(const Request& request) {
  return hash_integer(request.id.value);
}

Key TimeSeries::record_key_of(const Request& request, const Key& device) const {
  return layout_.key(device,
                     config_.is_partitioned_by_window()
                         ? layout_.window_index(device, data_point_timestamp(request))
                         : 0,
                     random_write_salt(request));
}

std::int64_t TimeSeries::record_window(const Key& device, Duration time) const {
  return config_.is_partitioned_by_window() ? layout_.window_index(device, time) : 0;
}

Key TimeSeries::device_on_dashboard(const Request& request, std::uint32_t index) {
  return index == 0 ? request.key : Key{hash_integer(request.key.hash + index), 0};
}

void TimeSeries::create_partitions_for_new_windows(const Request& request) {
  const std::int64_t now = layout_.window_index(request.key, send_time_since_run_start(request));
  while (points_at_start_.newest_window() < now) {
    points_.shards().create_partitions(points_at_start_.open_next_time_window());
  }
}

bool TimeSeries::should_reject_as_late(const Request& request) const {
  return config_.refuse_late && data_point_timestamp(request) != send_time_since_run_start(request);
}

TimeSeries::WrittenDevice TimeSeries::written_device(const CoordinatedRequest& coordinated,
                                                     std::uint32_t index) const {
  const Request& r = coordinated.request();
  if (index == 0) return {r.key, coordinated.route->key};
  const Key device = devices_.further_key(r, index);
  return {device, record_key_of(r, device)};
}

Task<Reply> TimeSeries::write_points(CoordinatedRequest coordinated) {
  if (config_.devices_per_write() == 1) return write_points_of_device(coordinated, 0);
  return put_in_one_batch(points_, coordinated, config_.devices_per_write(), this,
                          &TimeSeries::write_points_of_device);
}

Task<Reply> TimeSeries::write_points_of_device(const CoordinatedRequest& coordinated,
                                               std::uint32_t index) {
  const auto [device, record_key] = written_device(coordinated, index);
  const Request& r = coordinated.request();
  // A rejection is a definitive reply that needs no retry, so the request does not count as
  // failed.
  if (should_reject_as_late(r)) return points_.get(coordinated, record_key, Bytes{0});
  // Every device has already written to the windows that were open when the run started.
  const bool first = config_.is_partitioned_by_window() &&
                     layout_.window_index(device, data_point_timestamp(r)) >
                         layout_.window_index(device, Duration{0}) &&
                     points_.shards().versions().find(record_key) == Versions::kAbsent;
  counts_.windows += first ? 1 : 0;
  return points_.put(coordinated, record_key, r.value_size,
                     static_cast<std::uint16_t>(first ? config_.first_write : 1));
}

void TimeSeries::performed(const CoordinatedRequest& coordinated, const Reply& written) {
  const Request& r = coordinated.request();
  if (access_of(r) != Access::write || !written.is_success()) return;
  for (std::uint32_t i = 0; i < config_.devices_per_write(); ++i) {
    const auto [device, record_key] = written_device(coordinated, i);
    record_acknowledged_points(r, device, record_key);
  }
}

void TimeSeries::record_acknowledged_points(const Request& r, const Key& device,
                                            const Key& record_key) {
  const auto points =
      static_cast<std::uint64_t>(r.value_size.count / TimeSeriesConfig::kPoint.count);
  if (should_reject_as_late(r)) {
    counts_.refused += points;
    return;
  }
  counts_.points += points;
  if (!config_.rolled_up_to.empty())
    maintenance_.queue_points_for_roll_up(points_.shards().route(record_key).replicas, points);
  const Duration measured = this->data_point_timestamp(r);
  if (measured == send_time_since_run_start(r)) return;
  counts_.late += points;
  const std::int64_t window = layout_.window_index(device, measured);
  if (config_.has_sealed_blocks() &&
      send_time_since_run_start(r) >=
          layout_.window_end_time(device, window) + config_.wait_for_late) {
    counts_.too_late += points;
    maintenance_.schedule_block_merge(record_key, storage_block_id(record_key, window));
  }
}

void TimeSeries::page_of_last_point(const Request& request, CacheablePage& page) {
  page_of_devices(request, 1, Duration{0}, page);
}

void TimeSeries::page_of_recent_points(const Request& request, CacheablePage& page) {
  page_of_devices(request, 1, config_.recent, page);
}

void TimeSeries::page_of_dashboard(const Request& request, CacheablePage& page) {
  page_of_devices(request, config_.dashboard_devices, config_.recent, page);
}

void TimeSeries::page_of_history(const Request& request, CacheablePage& page) {
  page_of_devices(request, 1, config_.clamp_to_retention(config_.history), page);
}

void TimeSeries::page_of_all_devices(const Request& /*request*/, CacheablePage& page) {
  page.set_to_scan(points_, 0, CacheablePage::kAnyWrite);
}

void TimeSeries::page_of_devices(const Request& request, std::uint32_t devices, Duration time_span,
                                 CacheablePage& page) {
  page.table = &points_;
  page.id = request.key.hash;
  const Duration now = send_time_since_run_start(request);
  // Only late points are written to earlier windows.
  const Duration oldest = config_.late_share > 0 ? now - time_span : now;
  for (std::uint32_t i = 0; i < devices; ++i) {
    const Key device = device_on_dashboard(request, i);
    const std::int64_t last = record_window(device, now);
    for (std::int64_t w = record_window(device, oldest); w <= last; ++w) {
      for (std::uint32_t s = 0; s < layout_.partition_keys_per_device(); ++s)
        page.records.push_back(layout_.key(device, w, s));
    }
  }
}

Task<Reply> TimeSeries::read_last_point(CoordinatedRequest coordinated) {
  coordinated.attempt->context.reads_recent_data = 1;
  const Request& r = coordinated.request();
  const std::int64_t window = record_window(r.key, send_time_since_run_start(r));
  scan_keys_.clear();
  for (std::uint32_t s = 0; s < layout_.partition_keys_per_device(); ++s)
    scan_keys_.push_back(layout_.key(r.key, window, s));
  const ReadQuery query{.keys = scan_keys_,
                        .row_size = r.value_size,
                        .is_point_read = true,
                        .keys_are_records = true};
  return scan_keys_.size() == 1 ? points_.read(coordinated, query)
                                : read_scan_keys(coordinated, query);
}

Task<Reply> TimeSeries::read_recent_points(CoordinatedRequest coordinated) {
  coordinated.attempt->context.reads_recent_data = 1;
  return read_points_of_devices(coordinated, 1, config_.recent);
}

Task<Reply> TimeSeries::read_dashboard(CoordinatedRequest coordinated) {
  coordinated.attempt->context.reads_recent_data = 1;
  return read_points_of_devices(coordinated, config_.dashboard_devices, config_.recent);
}

Task<Reply> TimeSeries::read_device_history(CoordinatedRequest coordinated) {
  return read_points_of_devices(coordinated, 1, config_.clamp_to_retention(config_.history));
}

Task<Reply> TimeSeries::read_points_of_devices(CoordinatedRequest coordinated,
                                               std::uint32_t devices, Duration time_span) {
  const Request& r = coordinated.request();
  scan_keys_.clear();
  const bool by_window =
      config_.is_partitioned_by_window() || maintenance_.has_unmerged_late_points();
  for (std::uint32_t i = 0; i < devices; ++i) {
    const Key device = device_on_dashboard(r, i);
    const std::int64_t last = layout_.window_index(device, send_time_since_run_start(r));
    const std::int64_t first =
        by_window ? layout_.window_index(device, send_time_since_run_start(r) - time_span) : last;
    for (std::int64_t w = first; w <= last; ++w) {
      for (std::uint32_t s = 0; s < layout_.partition_keys_per_device(); ++s) {
        scan_keys_.push_back(layout_.key(device, w, s));
        const bool unmerged =
            maintenance_.has_unmerged_late_points() &&
            maintenance_.block_has_unmerged_points(storage_block_id(layout_.key(device, w, s), w));
        if (unmerged)
          scan_keys_.push_back(scan_keys_.back());  // extra lookup for the unmerged points
      }
    }
  }
  return read_scan_keys(coordinated, {.rows = TimeSeriesWorkload::points_read_by(r),
                                      .row_size = TimeSeriesConfig::kPoint,
                                      .keys_are_records = true});
}

Task<Reply> TimeSeries::aggregate_all_devices(CoordinatedRequest coordinated) {
  const Request& r = coordinated.request();
  const std::int64_t last = layout_.window_index(r.key, send_time_since_run_start(r));
  const std::int64_t first = layout_.window_index(
      r.key, send_time_since_run_start(r) - config_.clamp_to_retention(config_.across));
  ReadQuery query{.rows = TimeSeriesWorkload::points_read_by(r), .row_size = r.value_size};
  if (config_.partition_by != PointsBy::window) {
    if (config_.is_partitioned_by_window())
      query.seeks = static_cast<std::uint64_t>(last - first + 1);
    Reply found = co_await points_.read(coordinated, query);
    if (found.is_success()) {
      found.partitions_touched = static_cast<std::uint32_t>(
          std::min<std::uint64_t>(found.partitions_touched * query.seeks, UINT32_MAX));
    }
    co_return found;
  }
  scan_keys_.clear();
  for (std::int64_t w = first; w <= last; ++w) {
    for (std::uint32_t s = 0; s < config_.salts; ++s)
      scan_keys_.push_back(layout_.routing_key(layout_.window_partition_key(w, s)));
  }
  co_return co_await read_scan_keys(coordinated, query);
}

Task<Reply> TimeSeries::read_scan_keys(CoordinatedRequest coordinated, ReadQuery query) {
  std::ranges::sort(scan_keys_, {},
                    [](const Key& key) { return std::pair{key.position, key.hash}; });
  std::uint32_t distinct_keys = 1;
  for (std::size_t i = 1; i < scan_keys_.size(); ++i)
    distinct_keys +=
        points_.shards().have_same_partition_key(scan_keys_[i - 1], scan_keys_[i]) ? 0 : 1;
  query.keys = scan_keys_;
  Reply found = co_await points_.read(coordinated, query);
  found.partitions_touched = distinct_keys;
  co_return found;
}

}  // namespace shardsim
