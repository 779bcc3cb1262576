#pragma once

#include <cstdint>
#include <memory>
#include <utility>

#include "models/analytics/analytics_config.h"
#include "models/store/write_batches.h"
#include "sim/cluster/workload.h"

namespace shardsim {

/// Turns requests whose keys are clients (the websites that send events) into events and queries.
class AnalyticsWorkload final : public BatchedWorkload {
 public:
  AnalyticsWorkload(std::unique_ptr<Workload> clients, const WorkloadInput& input,
                    const AnalyticsConfig& config)
      : BatchedWorkload(std::move(clients), input, "client", config.write_batch), config_(config) {}

  // Request sizes: the rows that each operation reads or writes.
  void set_event_write_size(Request& request) const { set_records_of_write(request); }
  void set_dashboard_query_size(Request& request) const {
    set_row_count_and_size(request, config_.dashboard_rows, AnalyticsConfig::kCount);
  }
  void set_range_query_size(Request& request) const {
    set_row_count_and_size(request, config_.range_events, request.value_size);
  }
  /// A `top` query has zero-size rows: nodes aggregate their own counts and return no rows.
  void set_top_clients_query_size(Request& request) const {
    set_row_count_and_size(request, config_.top_rows, Bytes{0});
  }
  void set_batch_query_size(Request& request) const {
    set_row_count_and_size(request, config_.batch_events, AnalyticsConfig::kCount);
  }

 protected:
  void shape(Request& request) override { set_request_size(request.operation, request); }

 private:
  void set_request_size(OperationId operation, Request& request) const;
  static void set_row_count_and_size(Request& request, std::uint32_t rows, Bytes row_size) {
    request.rows = rows;
    request.value_size = row_size;
  }

  AnalyticsConfig config_;
};

}  // namespace shardsim
