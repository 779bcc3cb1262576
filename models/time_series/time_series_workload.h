#pragma once

#include <cstdint>
#include <memory>
#include <utility>

#include "models/store/access/read_query.h"
#include "models/store/write_batches.h"
#include "models/time_series/time_series_config.h"
#include "sim/cluster/workload.h"

namespace shardsim {

/// Turns requests whose keys are devices into time-series requests. A write carries a batch of
/// points from each of its `rows` devices.
class TimeSeriesWorkload final : public BatchedWorkload {
 public:
  TimeSeriesWorkload(std::unique_ptr<Workload> devices, const WorkloadInput& input,
                     const TimeSeriesConfig& config)
      : BatchedWorkload(std::move(devices), input, "device", config.devices_per_write()),
        config_(config) {}

  /// The bytes of a device's points that the reads touch.
  struct BytesRead {
    double recent{};  ///< by `last`, `recent` and `dashboard`, but at least one write
    double all{};     ///< also by `history` and `across`
  };
  BytesRead bytes_read_per_device() const;

  /// The points that a query reads, which may be too many for Request::rows.
  static std::uint64_t points_read_by(const Request& query) {
    return query.system_payload().position;
  }

  // Request sizes: the rows that each operation reads.
  void set_write_size(Request& request) const { set_records_of_write(request); }
  void set_last_point_query_size(Request& request) const { set_points_of_devices(request, 1, 1); }
  void set_recent_query_size(Request& request) const {
    set_points_of_devices(request, 1, recent_points_per_device());
  }
  void set_dashboard_query_size(Request& request) const {
    set_points_of_devices(request, config_.dashboard_devices, recent_points_per_device());
  }
  void set_history_query_size(Request& request) const {
    set_points_of_devices(request, 1, points_per_device_in(config_.history));
  }
  void set_all_devices_query_size(Request& request) const {
    set_point_count(request,
                    key_count() * static_cast<double>(points_per_device_in(config_.across)));
    request.value_size = Bytes{0};  // nodes aggregate locally and return no rows
  }

 protected:
  void shape(Request& request) override { set_request_size(request.operation, request); }

 private:
  void set_request_size(OperationId operation, Request& request) const;
  std::uint64_t points_per_device_in(Duration time_span) const {
    return config_.point_count(config_.clamp_to_retention(time_span), config_.query_resolution());
  }
  std::uint64_t recent_points_per_device() const {
    return config_.point_count(config_.recent, config_.interval);
  }
  static void set_points_of_devices(Request& request, std::uint32_t devices,
                                    std::uint64_t points_each) {
    set_point_count(request, devices * static_cast<double>(points_each));
  }
  static void set_point_count(Request& request, double count) {
    const std::uint64_t points = ReadQuery::row_count_of(count);
    request.system_payload().position = points;
    // The product of these two is the size of the reply.
    request.rows = points <= UINT32_MAX ? static_cast<std::uint32_t>(points) : 1;
    request.value_size = size_of_rows(points <= UINT32_MAX ? 1 : points, TimeSeriesConfig::kPoint);
  }

  TimeSeriesConfig config_;
};

}  // namespace shardsim
