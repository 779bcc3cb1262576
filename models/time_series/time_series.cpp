#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "models/systems.h"
#include "models/time_series/time_series_model.h"
#include "models/time_series/time_series_service.h"
#include "sim/cluster/system_report.h"

namespace shardsim {

constexpr TimeSeries::Row TimeSeries::kOperations[] = {
    {.name = "write",
     .meaning = "write the points of one or more devices",
     .use = Access::write,
     .share = 0.95,
     .home = &TimeSeries::route_to_record,
     .perform = &TimeSeries::write_points,
     .drawn = &TimeSeriesWorkload::set_write_size,
     .capacity = &capacity_of_point_write},
    {.name = "last",
     .meaning = "read a device's last point",
     .use = Access::read,
     .share = 0.02,
     .home = &TimeSeries::route_to_record,
     .perform = &TimeSeries::read_last_point,
     .drawn = &TimeSeriesWorkload::set_last_point_query_size,
     .page = &TimeSeries::page_of_last_point,
     .capacity = &capacity_of_point_read},
    {.name = "recent",
     .meaning = "read a device's recent points",
     .use = Access::scan,
     .share = 0.02,
     .home = &TimeSeries::route_to_record,
     .perform = &TimeSeries::read_recent_points,
     .drawn = &TimeSeriesWorkload::set_recent_query_size,
     .page = &TimeSeries::page_of_recent_points,
     .capacity = &capacity_of_point_read},
    {.name = "dashboard",
     .meaning = "read the recent points of many devices",
     .use = Access::scan,
     .share = 0.01,
     .home = &TimeSeries::route_to_record,
     .perform = &TimeSeries::read_dashboard,
     .drawn = &TimeSeriesWorkload::set_dashboard_query_size,
     .page = &TimeSeries::page_of_dashboard,
     .capacity = &capacity_of_point_read},
    {.name = "history",
     .meaning = "read a long time range of one device",
     .use = Access::scan,
     .share = 0,
     .home = &TimeSeries::route_to_record,
     .perform = &TimeSeries::read_device_history,
     .drawn = &TimeSeriesWorkload::set_history_query_size,
     .page = &TimeSeries::page_of_history,
     .capacity = &capacity_of_point_read},
    {.name = "across",
     .meaning = "aggregate a time range over all devices",
     .use = RecordUse::batch_scan(),
     .share = 0,
     .home = &TimeSeries::route_to_record,
     .perform = &TimeSeries::aggregate_all_devices,
     .drawn = &TimeSeriesWorkload::set_all_devices_query_size,
     .page = &TimeSeries::page_of_all_devices,
     .capacity = &capacity_of_point_read},
};
constexpr auto kTimeSeriesOperations = operation_descriptors_of(TimeSeries::kOperations);

const SystemKind time_series{
    .name = "time_series",
    .summary = "Time-series database, partitioned by device, by time window, or by both",
    .theory =
        "All writes go to the newest window, so partitioning by time alone creates one hot "
        "partition. Partitioning by device balances writes if devices are equally active, and "
        "keeps a device's history in one partition. With device and window, a history query reads "
        "one partition per window.",
    .source =
        "Pelkonen et al., Gorilla: a fast, scalable, in-memory time series database, VLDB 2015; "
        "the key designs of OpenTSDB, TimescaleDB and Mimir",
    .operations = kTimeSeriesOperations,
    .make = &make_time_series_model,
    .example = R"({
  "name": "my_metrics",
  "system": "time_series",
  "duration": "20s",
  "cluster": { "nodes": 12 },
  "time_series": { "partition_by": "device_and_window", "window": "2h" },
  "workload": { "arrivals": { "rate": "10k/s" }, "keys": { "count": "150k" },
                "value_size": "1600B" }
})",
    .has_settings = true,
    .describe_metrics =
        [](MetricSink& sink) { describe_time_series_metrics(PointCounts{}, {}, sink); },
    .tables = {.keys = "device sensor meter series machine station host",
               .about = "measurement reading metric telemetry temperature humidity voltage",
               .compare =
                   R"({ "/time_series/partition_by": ["device", "window", "device_and_window"] })"},
    .database = "prometheus_server"};

std::span<const Operation> TimeSeries::operations_for(const TimeSeriesConfig& config) {
  static const std::vector<Operation> batched = with_batched_writes(kTimeSeriesOperations);
  return config.devices_per_write() > 1 ? batched : time_series.operations;
}

TimeSeries::TimeSeries(const StoreConfig& store, const TimeSeriesConfig& config,
                       const SystemInput& input)
    : ServiceByRows(input, store, operations_for(config)),
      config_(config),
      devices_(input.workload),
      points_at_start_(input.workload, config_, layout_, store.mitigations),
      points_(add_table(kPointsTable, points_at_start_, points_at_start_.record_size(),
                        layout_.scheme())),
      maintenance_(points_, config_, input.workload.mean_value_size(), input.seed),
      series_(points_, input.workload, config_, layout_, points_at_start_),
      lateness_(input.seed, Purpose::event) {
  cluster_.counters().add(counts_);
  points_.accumulate(input.workload, operation_named("write"),
                     static_cast<double>(input.workload.mean_value_size().count) *
                         config.devices_per_write() / config.compression);
  // `first_write: n` is simulated as n records, each with the full service time of a put.
  // In a write of many devices, an ordinary record costs only multi_put.
  ServiceConfig& costs = points_.shards().service_times();
  if (config.devices_per_write() == 1) costs.multi_put = costs.put;
  const auto read = dynamic_cast<const TimeSeriesWorkload&>(input.workload).bytes_read_per_device();
  const double stored = points_at_start_.count() / input.workload.key_count() *
                        static_cast<double>(points_.shards().record_size().count);
  set_working_set(points_, std::min(read.all / stored, 1.0));
  set_recent_data(points_, std::min(read.recent / stored, 1.0));
}

void TimeSeries::start() {
  Service::start();
  std::vector<NodeId> nodes;
  for (const Member& m : points_.shards().membership().members) nodes.push_back(m.node);
  maintenance_.start_retention_purge(nodes);
  series_.start_background_work(nodes);
}

void TimeSeries::change_membership(std::span<const NodeId> joined,
                                   std::span<const NodeId> leaving) {
  Service::change_membership(joined, leaving);
  maintenance_.start_retention_purge(joined);
  series_.start_background_work(joined);
}

void TimeSeries::report(SystemReport& report) const {
  Service::report(report);
  if (report.wants_storage) report.resident = series_.memory();
  // With windows or salts a device has several partition keys, so key popularity does not predict
  // node load.
  report.diverted = report.diverted || config_.is_partitioned_by_window() || config_.salts > 1;
}

void TimeSeries::describe_metrics(MetricSink& sink) const {
  describe_time_series_metrics(counts_, maintenance_.compaction_and_retention_counts(), sink);
}

std::vector<HeldCopy> TimeSeries::copies_of(const Request& request) const {
  return points_.shards().replica_versions_of(record_key_of(request));
}

std::string TimeSeries::name_of_partition_key(const Table& /*table*/, const Key& record,
                                              const Request& request) const {
  const std::int64_t window = record_window(request.key, data_point_timestamp(request));
  for (std::uint32_t s = 0; s < layout_.partition_keys_per_device(); ++s) {
    const Key own = layout_.key(request.key, window, s);
    if (points_.shards().partition_key(own).hash != points_.shards().partition_key(record).hash)
      continue;
    return layout_.is_partitioned_by_window_only() ? fmt::format("window {}", window)
                                                   : name_of_workload_key(request.key);
  }
  return {};
}

}  // namespace shardsim
