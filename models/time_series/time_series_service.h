#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "models/store/operation_rows.h"
#include "models/time_series/active_series.h"
#include "models/time_series/maintenance.h"
#include "models/time_series/point_layout.h"
#include "models/time_series/time_series_config.h"
#include "models/time_series/time_series_metrics.h"
#include "models/time_series/time_series_workload.h"
#include "sim/cluster/workload.h"
#include "sim/engine/random.h"

namespace shardsim {

inline constexpr const char* kPointsTable = "points";

/// The time-series system: one table of points, with background work by PointMaintenance.
class TimeSeries final : public ServiceByRows<TimeSeries> {
 public:
  using Row =
      OperationRow<TimeSeries, TimeSeriesConfig, void (TimeSeriesWorkload::*)(Request&) const>;
  static const Row kOperations[];
  /// Without Operation::records_per_request, which only the workload needs.
  static std::span<const Operation> operations_for(const TimeSeriesConfig& config);

  TimeSeries(const StoreConfig& store, const TimeSeriesConfig& config, const SystemInput& input);

  void start() override;
  void change_membership(std::span<const NodeId> joined, std::span<const NodeId> leaving) override;
  void report(SystemReport& report) const override;
  void describe_metrics(MetricSink& sink) const override;
  std::vector<HeldCopy> copies_of(const Request& request) const override;

 protected:
  std::string name_of_partition_key(const Table& table, const Key& record,
                                    const Request& request) const override;

 private:
  Route route_to_record(const Request& request);

  /// The id of the block that holds a record's points of one window.
  static std::uint64_t storage_block_id(const Key& partition_key, std::int64_t window);

  /// When a request is sent, counted from the start of the run.
  static Duration send_time_since_run_start(const Request& request);
  /// The timestamp of a write's points, or of the newest point that a read requests.
  Duration data_point_timestamp(const Request& request) const;
  /// A random salt that selects one of the device's partition keys for a write.
  static std::uint64_t random_write_salt(const Request& request);
  Key record_key_of(const Request& request) const { return record_key_of(request, request.key); }
  Key record_key_of(const Request& request, const Key& device) const;
  /// The window in the key of the record that holds a device's points of this time.
  std::int64_t record_window(const Key& device, Duration time) const;
  /// The request's own device comes first.
  static Key device_on_dashboard(const Request& request, std::uint32_t index);

  /// Creates the partitions of the windows that have opened since the last request.
  void create_partitions_for_new_windows(const Request& request);
  bool should_reject_as_late(const Request& request) const;

  struct WrittenDevice {
    Key device{};
    Key record_key{};
  };
  /// The same in every attempt of a write.
  WrittenDevice written_device(const CoordinatedRequest& coordinated, std::uint32_t index) const;
  Task<Reply> write_points(CoordinatedRequest coordinated);
  Task<Reply> write_points_of_device(const CoordinatedRequest& coordinated, std::uint32_t index);
  void performed(const CoordinatedRequest& coordinated, const Reply& written) override;
  void record_acknowledged_points(const Request& r, const Key& device, const Key& record_key);
  void page_of_last_point(const Request& request, CacheablePage& page);
  void page_of_recent_points(const Request& request, CacheablePage& page);
  void page_of_dashboard(const Request& request, CacheablePage& page);
  void page_of_history(const Request& request, CacheablePage& page);
  void page_of_all_devices(const Request& request, CacheablePage& page);
  void page_of_devices(const Request& request, std::uint32_t devices, Duration time_span,
                       CacheablePage& page);
  Task<Reply> read_last_point(CoordinatedRequest coordinated);
  Task<Reply> read_recent_points(CoordinatedRequest coordinated);
  Task<Reply> read_dashboard(CoordinatedRequest coordinated);
  Task<Reply> read_device_history(CoordinatedRequest coordinated);
  /// Reads the data points of the last `time_span` for `devices` devices: the request's own, and
  /// the others on its dashboard.
  Task<Reply> read_points_of_devices(CoordinatedRequest coordinated, std::uint32_t devices,
                                     Duration time_span);
  /// Reads the points of all devices.
  Task<Reply> aggregate_all_devices(CoordinatedRequest coordinated);
  /// Reads `query` with one seek per entry of scan_keys_, which may contain duplicates.
  Task<Reply> read_scan_keys(CoordinatedRequest coordinated, ReadQuery query);

  const TimeSeriesConfig& config_;
  const Workload& devices_;
  PointLayout layout_{config_};
  PointsAtStart points_at_start_;
  Table& points_;
  PointMaintenance maintenance_;
  ActiveSeries series_;
  RandomStream lateness_;
  PointCounts counts_;
  std::vector<Key> scan_keys_;  ///< scratch buffer, reused so that reads do not allocate
};

}  // namespace shardsim
