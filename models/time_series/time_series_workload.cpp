#include "models/time_series/time_series_workload.h"

#include <algorithm>
#include <string_view>

#include "models/systems.h"
#include "models/time_series/time_series_service.h"

namespace shardsim {

TimeSeriesWorkload::BytesRead TimeSeriesWorkload::bytes_read_per_device() const {
  const auto bytes_of = [this](std::string_view operation, std::uint64_t points) {
    const double share = request_share_of_operation(*this, time_series.operations, operation);
    return share > 0 ? static_cast<double>(points) * TimeSeriesConfig::kPoint.count : 0;
  };
  const double recent = std::max({static_cast<double>(mean_value_size().count),
                                  bytes_of("recent", recent_points_per_device()),
                                  bytes_of("dashboard", recent_points_per_device())});
  return {recent, std::max({recent, bytes_of("history", points_per_device_in(config_.history)),
                            bytes_of("across", points_per_device_in(config_.across))})};
}

void TimeSeriesWorkload::set_request_size(OperationId operation, Request& request) const {
  (this->*TimeSeries::kOperations[operation.index()].drawn)(request);
}

}  // namespace shardsim
