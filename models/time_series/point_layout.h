#pragma once

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <optional>
#include <vector>

#include "models/store/records/collections.h"
#include "models/store/records/keys.h"
#include "models/store/records/record_history.h"
#include "models/time_series/time_series_config.h"

namespace shardsim {

/// Maps time-series data points to partition keys. The id of a partition key is derived from the
/// device, the time window and the salt.
class PointLayout {
 public:
  explicit PointLayout(const TimeSeriesConfig& config) : config_(config) {}

  /// The index of a device's window at `time` from the start of the run. The run starts within
  /// window 0; earlier windows are negative.
  std::int64_t window_index(const Key& device, Duration time) const {
    const std::int64_t length = config_.window.count();
    const std::int64_t since = (time + window_elapsed_at_run_start(device)).count();
    return since >= 0 ? since / length : -((length - 1 - since) / length);
  }
  /// When a device's window ends, counted from the start of the run.
  Duration window_end_time(const Key& device, std::int64_t window) const {
    return (window + 1) * config_.window - window_elapsed_at_run_start(device);
  }
  /// The partition key id of a device's points. With partitioning by window, the device's hash
  /// selects the salt. Otherwise each write brings its own salt, which precedes the device and the
  /// window in the key.
  std::uint64_t partition_key(const Key& device, std::int64_t window, std::uint64_t salt) const {
    if (is_partitioned_by_window_only()) {
      return window_partition_key(
          window, static_cast<std::uint32_t>(hash_integer(device.hash) % config_.salts));
    }
    const std::uint64_t first =
        collections_.salted_partition_key_index(device.hash, salt % config_.salts, config_.salts);
    return first + (config_.is_partitioned_by_window() ? static_cast<std::uint64_t>(window) : 0);
  }
  /// The key of the record that holds a device's points for one window (or all time) and salt.
  Key key(const Key& device, std::int64_t window, std::uint64_t salt) const {
    const std::uint64_t number = partition_key(device, window, salt);
    const std::uint64_t block = config_.is_salt_the_leading_key_part()
                                    ? number + static_cast<std::uint64_t>(window) * config_.salts
                                    : number;
    return collections_.record_key_under_partition_key(
        number, hash_integer(device.hash ^ hash_integer(block)));
  }
  /// An arbitrary record key with this partition key, for routing.
  Key routing_key(std::uint64_t partition_key_id) const {
    return collections_.record_key_under_partition_key(partition_key_id, partition_key_id);
  }
  /// The partition key id of a window and salt, with partitioning by window.
  std::uint64_t window_partition_key(std::int64_t window, std::uint32_t salt) const {
    if (config_.is_salt_the_leading_key_part())
      return collections_.first_partition_key_of_salt(salt, config_.salts);
    return collections_.time_prefixed_partition_key_at_start() +
           static_cast<std::uint64_t>(window) * config_.salts + salt;
  }
  bool is_partitioned_by_window_only() const { return config_.partition_by == PointsBy::window; }
  /// The number of partition keys per device and window.
  std::uint32_t partition_keys_per_device() const {
    return is_partitioned_by_window_only() ? 1 : config_.salts;
  }
  KeyScheme scheme() const { return collections_.scheme(); }

 private:
  /// The time that has elapsed in a device's current time window when the run starts.
  Duration window_elapsed_at_run_start(const Key& device) const {
    if (config_.roll_over.on && !config_.staggered)
      return (config_.window - config_.roll_over.at % config_.window) % config_.window;
    const auto length = static_cast<std::uint64_t>(config_.window.count());
    return Duration{static_cast<std::int64_t>(config_.staggered ? hash_integer(device.hash) % length
                                                                : length / 2)};
  }

  const TimeSeriesConfig& config_;
  Collections collections_;
};

/// The initial contents of the table: one record per device, or per device and retained window.
/// Under skew, a large device has several of these equal records, and a small one may have none.
class PointsAtStart final : public Keys {
 public:
  PointsAtStart(const Workload& devices, const TimeSeriesConfig& config, const PointLayout& layout,
                const MitigationsConfig& mitigations)
      : devices_(devices),
        history_(devices, mitigations),
        layout_(layout),
        config_(config),
        windows_(config.is_partitioned_by_window()
                     ? static_cast<std::uint64_t>(config.retained_window_count())
                     : 1) {
    // Salts and skew can divide the data of a few devices only if it has many records.
    constexpr double kMinRecords = 10'000;
    if (history_.follows_skew() && bytes_of_history())
      pieces_ = std::ceil(kMinRecords / std::max(count(), 1.0));
  }

  double count() const override {
    return devices_.key_count() * static_cast<double>(windows_) * pieces_;
  }
  std::optional<Key> key(std::uint64_t key_index) const override {
    const RecordHistory::Owner owner = history_.owner_of(key_index, count());
    const std::optional<Key> device = devices_.key(owner.rank);
    if (!device) return {};
    // The stride of a sample would miss some windows and salts of a large device.
    const bool is_skewed = history_.is_skewed() || pieces_ > 1;
    const std::uint64_t bits = is_skewed ? hash_integer(key_index) : key_index;
    const Key record = layout_.key(*device, newest_ - static_cast<std::int64_t>(bits % windows_),
                                   is_skewed ? bits >> 32 : bits);
    if (layout_.is_partitioned_by_window_only()) return record;
    return history_.salted_record(record, layout_.scheme(), 0, owner.share / config_.salts,
                                  key_index);
  }
  double skewed_share() const override { return history_.share_of_large_owners(); }
  // If keys start with the time, all windows are adjacent in the middle of the key order.
  std::vector<std::uint64_t> sorted_positions() const override {
    if (!layout_.is_partitioned_by_window_only() || config_.is_salt_the_leading_key_part())
      return {};
    constexpr std::uint64_t kMaxSamples = 65'536;
    const std::uint64_t all = windows_ * config_.salts;
    const std::uint64_t step = (all + kMaxSamples - 1) / kMaxSamples;
    std::vector<std::uint64_t> positions;
    for (std::uint64_t i = 0; i < all; i += step) {
      const auto window = static_cast<std::int64_t>(i / config_.salts + 1 - windows_);
      const auto salt = static_cast<std::uint32_t>(i % config_.salts);
      positions.push_back(layout_.routing_key(layout_.window_partition_key(window, salt)).position);
    }
    return positions;
  }
  std::optional<CreationRule> creation() const override {
    if (config_.new_windows == NewWindows::hashed) return {};
    CreationRule rule{.by_weight = config_.new_windows == NewWindows::least_data,
                      .kept = windows_ * config_.salts,
                      .at_once = config_.salts};
    for (std::int64_t w = 1 - static_cast<std::int64_t>(windows_); w <= 0; ++w) {
      const std::vector<Key> records = routing_keys_of_window(w);
      rule.at_start.insert(rule.at_start.end(), records.begin(), records.end());
    }
    return rule;
  }
  Time start_of_new_data(Time now) const override {
    // Without windows, every point is new data. Staggered windows begin all the time.
    if (!config_.is_partitioned_by_window() || config_.staggered) return now;
    return kStart + layout_.window_end_time({}, layout_.window_index({}, now - kStart));
  }
  std::int64_t newest_window() const { return newest_; }
  /// Opens the next window and drops the oldest. Returns one record key per new partition key.
  std::vector<Key> open_next_time_window() { return routing_keys_of_window(++newest_); }
  double partition_keys() const override {
    return layout_.is_partitioned_by_window_only() ? 0 : count() / pieces_;
  }
  /// The mean size of a record on disk.
  Bytes record_size() const {
    if (const std::optional<double> bytes = bytes_of_history())
      return Bytes{std::max<std::int64_t>(std::llround(*bytes / count()), 1)};
    return config_.stored_size_per_device(devices_.mean_value_size(),
                                          config_.is_partitioned_by_window()
                                              ? std::min(config_.window, config_.retention)
                                              : config_.retention);
  }
  double table_bytes() const {
    const Bytes per_device =
        config_.stored_size_per_device(devices_.mean_value_size(), config_.retention);
    return bytes_of_history().value_or(devices_.key_count() *
                                       static_cast<double>(per_device.count));
  }
  double largest_partition_bytes() const {
    const double share =
        layout_.is_partitioned_by_window_only()
            ? std::max(1.0 / config_.salts, history_.is_skewed() ? history_.share_of_rank(0) : 0)
            : history_.largest_share(0, UINT64_MAX, config_.salts);
    return share * devices_.key_count() * pieces_ * static_cast<double>(record_size().count);
  }

 private:
  /// Nullopt if each device has written once per `interval`, whatever the workload's rate.
  std::optional<double> bytes_of_history() const {
    const std::optional<double> writes = history_.record_count(config_.retention);
    if (!writes || !(history_.has_stated_size() || history_.follows_skew())) return {};
    const double bytes = *writes * static_cast<double>(devices_.mean_value_size().count);
    return history_.has_stated_size() ? bytes
                                      : bytes * config_.devices_per_write() / config_.compression;
  }
  std::vector<Key> routing_keys_of_window(std::int64_t window) const {
    std::vector<Key> records;
    for (std::uint32_t s = 0; s < config_.salts; ++s) {
      records.push_back(layout_.routing_key(layout_.window_partition_key(window, s)));
    }
    return records;
  }

  const Workload& devices_;
  RecordHistory history_;
  const PointLayout& layout_;
  const TimeSeriesConfig& config_;
  std::uint64_t windows_;
  double pieces_{1};  ///< records per device and window
  /// Index of the newest time window; stays 0 unless windows are created during the run.
  std::int64_t newest_{};
};

}  // namespace shardsim
