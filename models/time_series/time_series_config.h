#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "models/store/config/auto_count.h"
#include "sim/cluster/cluster_config.h"
#include "sim/cluster/system_kind.h"
#include "sim/config/fields.h"
#include "sim/engine/distribution.h"
#include "sim/engine/units.h"

namespace shardsim {

// Settings of the time-series system. Devices write batches of points, which are partitioned by
// device, by time window or by both, optionally with salts. Queries read the last point, recent or
// long ranges of a device, dashboards of many devices, or aggregates over all devices. Background
// work merges late points into sealed blocks, computes roll-ups and enforces retention.

/// The partition key of the points table.
enum class PointsBy : std::uint8_t { device, window, device_and_window };

/// How the partitions of a new window are assigned to nodes.
enum class NewWindows : std::uint8_t { hashed, fewest_partitions, least_data };

/// The `time_series` section of a config.
struct TimeSeriesConfig {
  std::size_t preset{
      0};  ///< selected database preset; 0: none; n: the n-th of time_series_presets()
  PointsBy partition_by{PointsBy::device};
  Duration window{std::chrono::hours{2}};
  bool staggered{};
  std::uint32_t salts{1};
  bool fixed_salts{};
  NewWindows new_windows{NewWindows::hashed};
  std::uint32_t first_write{1};
  Duration interval{std::chrono::seconds{15}};
  std::vector<std::string> roll_ups{};
  std::vector<Duration> rolled_up_to{};  ///< roll-up resolutions, parsed from `roll_ups`
  Duration resolution{std::chrono::hours{1}};
  Duration recent{std::chrono::minutes{5}};
  std::uint32_t dashboard_devices{100};
  Duration history{std::chrono::hours{24 * 30}};
  Duration across{std::chrono::hours{24 * 7}};
  Duration retention{std::chrono::hours{24 * 30}};
  double compression{10};
  bool blocks{true};
  Duration purge_every{std::chrono::hours{24}};
  double late_share{0};
  Durations late_by{Distribution::exponential(600e9)};
  Duration wait_for_late{0};
  bool refuse_late{};
  Duration merge_after{0};
  std::uint32_t write_devices{1};
  /// When the next window begins. Unless `on`, a run starts in the middle of a window.
  struct RollOver {
    bool on{};
    Duration at{std::chrono::seconds{1}};
  } roll_over{};
  AutoCount auto_salts{};
  std::uint32_t write_batch{1};
  std::optional<Bytes> series_memory{};
  std::optional<std::uint32_t> stated_series_per_core{};
  std::uint32_t series_per_core{0};  ///< no setting: follows from the two above

  /// The size of a data point in a message: a timestamp and a value.
  static constexpr Bytes kPoint{16};
  /// Limit on the partition keys that one query may read.
  static constexpr std::int64_t kMaxPartitionsPerQuery = 100'000;

  /// At most one of the two settings is above 1.
  std::uint32_t devices_per_write() const { return std::max(write_batch, write_devices); }
  /// Each point of a device's write belongs to a series of its own.
  static double series_per_device(Bytes write_size) {
    return static_cast<double>(std::max<std::int64_t>(write_size.count / kPoint.count, 1));
  }
  /// `series_memory`, or else the default of the preset, or else that of the nodes' database.
  Bytes memory_per_series(const NodeConfig& node) const;
  /// Clamps a query range to the retention period.
  Duration clamp_to_retention(Duration query_range) const {
    return std::min(query_range, retention);
  }
  bool is_partitioned_by_window() const { return partition_by != PointsBy::device; }
  /// Whether a salt maps to the same partition key in every window.
  bool is_salt_the_leading_key_part() const {
    return fixed_salts && salts > 1 && partition_by == PointsBy::window;
  }
  /// The number of windows within the retention period.
  std::int64_t retained_window_count() const {
    return std::max<std::int64_t>(retention / window, 1);
  }
  /// Whether points are stored in per-window blocks, which are sealed when the window ends and
  /// dropped whole when they expire.
  bool has_sealed_blocks() const { return is_partitioned_by_window() || blocks; }
  bool merges_late_points() const { return late_share > 0 && has_sealed_blocks() && !refuse_late; }
  /// The disk size of a device's data for `time_span`, given the size of one write; at least one
  /// write.
  Bytes stored_size_per_device(Bytes write_size, Duration time_span) const;
  /// The disk size of a device's block under one partition key.
  Bytes block_size(Bytes write_size) const;
  /// The resolution of the points that `history` and `across` read.
  Duration query_resolution() const;
  /// I/O of downsampling: data points read and written per raw point that is rolled up. Each
  /// roll-up is computed from the next finer one.
  struct RollUp {
    double read{};
    double written{};
  };
  RollUp roll_up_io_per_point() const;
  /// The number of data points in `time_span` at `sampling_interval`; at least one.
  static std::uint64_t point_count(Duration time_span, Duration sampling_interval) {
    return static_cast<std::uint64_t>(std::max<std::int64_t>(time_span / sampling_interval, 1));
  }
  void describe(Fields& settings);
  /// Reports contradictory settings and settings without effect.
  void check(Objections& problems) const;
  /// Warns about settings that make the simulated cost of stored data unrealistic; see
  /// SystemModel::warnings().
  std::vector<Problem> warnings(const Workload& workload, Duration duration,
                                bool run_migrates_data) const;
  /// See SystemAdvice::notes_on_node_failures().
  std::vector<Problem> notes_on_node_failures(const Workload& workload) const;
  /// Candidate mitigations for hot devices and the hot newest window.
  static std::vector<CandidateChange> candidate_mitigations();

 private:
  void describe_partition_settings(Fields& settings);
  void describe_query_settings(Fields& settings);
  void describe_maintenance_settings(Fields& settings);
  void describe_ingestion_settings(Fields& settings);
  void parse_roll_ups(Fields& settings);
  void report_unused_settings(Objections& problems) const;
};

/// The default partitioning of a real time-series database.
struct PointsPreset {
  Option system;
  void (*apply)(TimeSeriesConfig&);   ///< sets the defaults of the database
  bool joins_move_nothing{};          ///< whether /store/rebalance/on_join defaults to "stay"
  std::string_view client_batches{};  ///< how the usual clients batch; empty if unknown
  Bytes series_memory{};              ///< 0 if unknown
  std::uint32_t series_per_core{};    ///< by its sizing guide; 0 if that has no such rule
};
std::span<const PointsPreset> time_series_presets();

/// The values of the setting `preset`: "none", then the names of time_series_presets().
std::span<const Option> time_series_preset_options();

}  // namespace shardsim
