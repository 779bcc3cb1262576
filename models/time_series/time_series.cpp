#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <memory>
#include <string>
#include <vector>

#include "models/store/access/parallel_accesses.h"
#include "models/store/operation_rows.h"
#include "models/systems.h"
#include "models/time_series/maintenance.h"
#include "models/time_series/point_layout.h"
#include "models/time_series/time_series_config.h"
#include "sim/cluster/system_report.h"
#include "sim/cluster/workload.h"

namespace shardsim {

namespace {

/// Turns requests whose keys are devices into time-series requests. A write carries a batch of
/// points from each of its `rows` devices.
class TimeSeriesWorkload final : public DerivedWorkload {
 public:
  TimeSeriesWorkload(std::unique_ptr<Workload> devices, const WorkloadInput& input,
                     const TimeSeriesConfig& config)
      : DerivedWorkload(std::move(devices), input, "device"), config_(config) {}

  Key further_key(const Request& request, std::uint32_t index) const override {
    return base_workload().further_key(request, index);
  }

  /// How many bytes of a device's points a request reads or writes, on average.
  double mean_bytes_accessed() const;

  // Request sizes: the rows that each operation reads. Each function returns the number of devices
  // whose points then stay in memory.
  std::uint32_t set_write_size(Request& request) const {
    if (config_.write_devices == 1) return 1;
    request.rows = config_.write_devices;
    // further_key() needs the index of the newest device.
    request.system_payload().hash = static_cast<std::uint64_t>(key_count()) - 1;
    return request.rows;
  }
  std::uint32_t set_last_point_query_size(Request& request) const {
    return set_points_of_devices(request, 1, 1);
  }
  std::uint32_t set_recent_query_size(Request& request) const {
    return set_points_of_devices(request, 1, config_.point_count(config_.recent, config_.interval));
  }
  std::uint32_t set_dashboard_query_size(Request& request) const {
    return set_points_of_devices(request, config_.dashboard_devices,
                                 config_.point_count(config_.recent, config_.interval));
  }
  std::uint32_t set_history_query_size(Request& request) const {
    return set_points_of_devices(request, 1, points_per_device_in(config_.history));
  }
  std::uint32_t set_all_devices_query_size(Request& request) const {
    set_points_of_devices(request, 1, key_count() * points_per_device_in(config_.across));
    request.value_size = Bytes{0};  // nodes aggregate locally and return no rows
    return 0;
  }

 protected:
  void shape(Request& request) override { set_request_size(request.operation, request); }

 private:
  void set_request_size(OperationId operation, Request& request) const;
  std::uint32_t points_per_device_in(Duration time_span) const {
    return config_.point_count(config_.clamp_to_retention(time_span), config_.query_resolution());
  }
  static std::uint32_t set_points_of_devices(Request& request, std::uint32_t devices,
                                             double points_each) {
    request.rows = static_cast<std::uint32_t>(std::min(devices * points_each, 4e9));
    request.value_size = TimeSeriesConfig::kPoint;
    return devices;
  }

  TimeSeriesConfig config_;
};

/// Counters of the time-series system since the end of the warm-up.
struct PointCounts {
  std::uint64_t points{};    ///< data points in acknowledged writes
  std::uint64_t refused{};   ///< late points that were rejected
  std::uint64_t late{};      ///< written points that arrived late
  std::uint64_t too_late{};  ///< late points that arrived after their block was sealed
  std::uint64_t windows{};   ///< writes that were a device's first in a time window
};

/// Writes the metrics of the `time_series` system, with their descriptions, to `sink`.
void describe_time_series_metrics(const PointCounts& counts,
                                  const PointMaintenance::Counts& maintenance, MetricSink& sink) {
  sink.integer("points_written", counts.points, "Points whose writes were acknowledged.");
  sink.more_is_better();
  sink.integer("refused_points", counts.refused, "Points rejected because they arrived late.");
  sink.mark_as_harm({HarmKind::data_loss, "late points rejected"});
  sink.integer("late_points", counts.late, "Written points that arrived late.");
  sink.integer("too_late_points", counts.too_late,
               "Late points that arrived after their block was sealed.");
  sink.integer("windows_begun", counts.windows,
               "First writes of a device in a window, if points are partitioned by window.");
  PointMaintenance::describe_metrics(maintenance, sink);
}

constexpr const char* kPointsTable = "points";

/// The time-series system: one table of points, with background work by PointMaintenance.
class TimeSeries final : public ServiceByRows<TimeSeries> {
 public:
  using Row = OperationRow<TimeSeries, TimeSeriesConfig,
                           std::uint32_t (TimeSeriesWorkload::*)(Request&) const>;
  static const Row kOperations[];
  static std::span<const Operation> operations_for(const TimeSeriesConfig& config);

  TimeSeries(const StoreConfig& store, const TimeSeriesConfig& config, const SystemInput& input)
      : ServiceByRows(input, store, operations_for(config)),
        config_(config),
        devices_(input.workload),
        points_at_start_(input.workload, config_, layout_),
        points_(add_table(kPointsTable, points_at_start_,
                          PointsAtStart::record_size(config, input.workload.mean_value_size()),
                          layout_.scheme())),
        maintenance_(points_, config_, input.workload.mean_value_size(), input.seed),
        lateness_(input.seed, Purpose::event) {
    cluster_.counters().add(counts_);
    // `first_write: n` is simulated as n records, each with the full service time of a put.
    // In a write of many devices, an ordinary record costs only multi_put.
    ServiceConfig& costs = points_.shards().service_times();
    if (config.write_devices == 1) costs.multi_put = costs.put;
    // The working set is each device's most recent points.
    const double used =
        dynamic_cast<const TimeSeriesWorkload&>(input.workload).mean_bytes_accessed();
    const double stored = points_at_start_.count() / input.workload.key_count() *
                          static_cast<double>(points_.shards().record_size().count);
    set_working_set(points_, std::min(used / stored, 1.0));
  }

  void start() override {
    Service::start();
    std::vector<NodeId> nodes;
    for (const Member& m : points_.shards().membership().members) nodes.push_back(m.node);
    maintenance_.start_retention_purge(nodes);
  }
  void change_membership(std::span<const NodeId> joined, std::span<const NodeId> leaving) override {
    Service::change_membership(joined, leaving);
    maintenance_.start_retention_purge(joined);
  }
  void report(SystemReport& report) const override {
    Service::report(report);
    // With windows or salts a device has several partition keys, so key popularity does not predict
    // node load.
    report.diverted = report.diverted || config_.is_partitioned_by_window() || config_.salts > 1;
  }
  void describe_metrics(MetricSink& sink) const override {
    describe_time_series_metrics(counts_, maintenance_.compaction_and_retention_counts(), sink);
  }
  std::vector<HeldCopy> copies_of(const Request& request) const override {
    return points_.shards().replica_versions_of(record_key_of(request));
  }

 protected:
  std::string name_of_partition_key(const Table& /*table*/, const Key& record,
                                    const Request& request) const override {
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

 private:
  Route route_to_record(const Request& request) {
    if (config_.new_windows != NewWindows::hashed) create_partitions_for_new_windows(request);
    return {&points_, record_key_of(request)};
  }

  /// The id of the block that holds a record's points of one window.
  static std::uint64_t storage_block_id(const Key& partition_key, std::int64_t window) {
    return hash_integer(partition_key.hash + hash_integer(static_cast<std::uint64_t>(window)));
  }

  /// When a request is sent, counted from the start of the run.
  static Duration send_time_since_run_start(const Request& request) {
    return request.intended_start - kStart;
  }
  /// The timestamp of a write's points, or of the newest point that a read requests.
  Duration data_point_timestamp(const Request& request) const {
    if (config_.late_share == 0 || access_of(request) != Access::write)
      return send_time_since_run_start(request);
    const RandomBits bits = lateness_.bits({.request = request.id.value});
    if (uniform_unit_interval(bits.a) >= config_.late_share)
      return send_time_since_run_start(request);
    return send_time_since_run_start(request) - config_.late_by.draw(bits.b);
  }
  /// A random salt that selects one of the device's partition keys for a write.
  static std::uint64_t random_write_salt(const Request& request) {
    return hash_integer(request.id.value);
  }
  Key record_key_of(const Request& request) const { return record_key_of(request, request.key); }
  Key record_key_of(const Request& request, const Key& device) const {
    return layout_.key(device,
                       config_.is_partitioned_by_window()
                           ? layout_.window_index(device, data_point_timestamp(request))
                           : 0,
                       random_write_salt(request));
  }
  /// The window in the key of the record that holds a device's points of this time.
  std::int64_t record_window(const Key& device, Duration time) const {
    return config_.is_partitioned_by_window() ? layout_.window_index(device, time) : 0;
  }
  /// The request's own device comes first.
  static Key device_on_dashboard(const Request& request, std::uint32_t index) {
    return index == 0 ? request.key : Key{hash_integer(request.key.hash + index), 0};
  }

  /// Creates the partitions of the windows that have opened since the last request.
  void create_partitions_for_new_windows(const Request& request) {
    const std::int64_t now = layout_.window_index(request.key, send_time_since_run_start(request));
    while (points_at_start_.newest_window() < now) {
      points_.shards().create_partitions(points_at_start_.open_next_time_window());
    }
  }

  bool should_reject_as_late(const Request& request) const {
    return config_.refuse_late &&
           data_point_timestamp(request) != send_time_since_run_start(request);
  }

  /// Calls `visit(device, record_key)` for each device of a write; the same in every attempt.
  template <class Visit>
  void for_each_written_device(const CoordinatedRequest& coordinated, const Visit& visit) const {
    const Request& r = coordinated.request();
    visit(r.key, coordinated.route->key);
    for (std::uint32_t i = 1; i < config_.write_devices; ++i) {
      const Key device = devices_.further_key(r, i);
      visit(device, record_key_of(r, device));
    }
  }

  Task<Reply> write_points(CoordinatedRequest coordinated) {
    if (config_.write_devices > 1) return write_points_of_many_devices(coordinated);
    return write_points_of_device(coordinated, coordinated.request().key, coordinated.route->key);
  }
  /// Sends each node one message, and fails if the write of any device fails.
  Task<Reply> write_points_of_many_devices(CoordinatedRequest coordinated) {
    Join<Reply> all{simulation(), config_.write_devices};
    points_.begin_batch();
    for_each_written_device(coordinated, [&](const Key& device, const Key& record_key) {
      start_in_parallel<Service>(*this, write_points_of_device(coordinated, device, record_key),
                                 all.branch());
    });
    const std::uint32_t partitions = points_.send_batches();
    co_await all.first();
    Reply reply = merge_parallel_replies(all.answers());
    reply.partitions_touched = partitions;
    co_return reply;
  }
  Task<Reply> write_points_of_device(const CoordinatedRequest& coordinated, const Key& device,
                                     const Key& record_key) {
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
  void performed(const CoordinatedRequest& coordinated, const Reply& written) override {
    const Request& r = coordinated.request();
    if (access_of(r) != Access::write || !written.is_success()) return;
    for_each_written_device(coordinated, [&](const Key& device, const Key& record_key) {
      record_acknowledged_points(r, device, record_key);
    });
  }
  void record_acknowledged_points(const Request& r, const Key& device, const Key& record_key) {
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

  void page_of_last_point(const Request& request, CacheablePage& page) {
    page_of_devices(request, 1, Duration{0}, page);
  }
  void page_of_recent_points(const Request& request, CacheablePage& page) {
    page_of_devices(request, 1, config_.recent, page);
  }
  void page_of_dashboard(const Request& request, CacheablePage& page) {
    page_of_devices(request, config_.dashboard_devices, config_.recent, page);
  }
  void page_of_history(const Request& request, CacheablePage& page) {
    page_of_devices(request, 1, config_.clamp_to_retention(config_.history), page);
  }
  void page_of_all_devices(const Request& /*request*/, CacheablePage& page) {
    page.set_to_scan(points_, 0, CacheablePage::kAnyWrite);
  }
  void page_of_devices(const Request& request, std::uint32_t devices, Duration time_span,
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

  Task<Reply> read_last_point(CoordinatedRequest coordinated) {
    if (layout_.partition_keys_per_device() > 1)
      return read_points_of_devices(coordinated, 1, Duration{0});
    const Request& r = coordinated.request();
    return points_.get(coordinated, record_key_of(r), r.value_size);
  }
  Task<Reply> read_recent_points(CoordinatedRequest coordinated) {
    return read_points_of_devices(coordinated, 1, config_.recent);
  }
  Task<Reply> read_dashboard(CoordinatedRequest coordinated) {
    return read_points_of_devices(coordinated, config_.dashboard_devices, config_.recent);
  }
  Task<Reply> read_device_history(CoordinatedRequest coordinated) {
    return read_points_of_devices(coordinated, 1, config_.clamp_to_retention(config_.history));
  }
  /// Reads the data points of the last `time_span` for `devices` devices: the request's own, and
  /// the others on its dashboard.
  Task<Reply> read_points_of_devices(CoordinatedRequest coordinated, std::uint32_t devices,
                                     Duration time_span) {
    const Request& r = coordinated.request();
    scan_partition_keys_.clear();
    const bool by_window =
        config_.is_partitioned_by_window() || maintenance_.has_unmerged_late_points();
    for (std::uint32_t i = 0; i < devices; ++i) {
      const Key device = device_on_dashboard(r, i);
      const std::int64_t last = layout_.window_index(device, send_time_since_run_start(r));
      const std::int64_t first =
          by_window ? layout_.window_index(device, send_time_since_run_start(r) - time_span) : last;
      for (std::int64_t w = first; w <= last; ++w) {
        for (std::uint32_t s = 0; s < layout_.partition_keys_per_device(); ++s) {
          scan_partition_keys_.push_back(layout_.partition_key(device, w, s));
          const bool unmerged = maintenance_.has_unmerged_late_points() &&
                                maintenance_.block_has_unmerged_points(
                                    storage_block_id(layout_.key(device, w, s), w));
          if (unmerged)
            scan_partition_keys_.push_back(
                scan_partition_keys_.back());  // extra lookup for the unmerged points
        }
      }
    }
    return scan_partition_keys(coordinated);
  }
  /// Reads the points of all devices.
  Task<Reply> aggregate_all_devices(CoordinatedRequest coordinated) {
    const Request& r = coordinated.request();
    const std::int64_t last = layout_.window_index(r.key, send_time_since_run_start(r));
    const std::int64_t first = layout_.window_index(
        r.key, send_time_since_run_start(r) - config_.clamp_to_retention(config_.across));
    if (config_.partition_by != PointsBy::window) {
      const auto windows = static_cast<std::uint32_t>(std::min<std::int64_t>(
          config_.is_partitioned_by_window() ? last - first + 1 : 1, UINT16_MAX));
      const ScanLimits limits{.seeks = windows};
      Reply found = co_await points_.scan_all(coordinated, r.rows, r.value_size, limits);
      if (found.is_success()) found.partitions_touched *= windows;
      co_return found;
    }
    scan_partition_keys_.clear();
    for (std::int64_t w = first; w <= last; ++w) {
      for (std::uint32_t s = 0; s < config_.salts; ++s)
        scan_partition_keys_.push_back(layout_.window_partition_key(w, s));
    }
    co_return co_await scan_partition_keys(coordinated);
  }
  /// Performs one lookup per entry of scan_partition_keys_, which may contain duplicates.
  Task<Reply> scan_partition_keys(CoordinatedRequest coordinated) {
    std::ranges::sort(scan_partition_keys_);
    scan_keys_.clear();
    for (const std::uint64_t partition_key : scan_partition_keys_)
      scan_keys_.push_back(layout_.routing_key(partition_key));
    const auto duplicates = std::ranges::unique(scan_partition_keys_);
    const auto distinct_keys =
        static_cast<std::uint32_t>(duplicates.begin() - scan_partition_keys_.begin());
    Reply found = co_await points_.scan_partitions_of_keys(
        coordinated, scan_keys_, coordinated.request().rows, coordinated.request().value_size);
    found.partitions_touched = distinct_keys;
    co_return found;
  }

  const TimeSeriesConfig& config_;
  const Workload& devices_;
  PointLayout layout_{config_};
  PointsAtStart points_at_start_;
  Table& points_;
  PointMaintenance maintenance_;
  RandomStream lateness_;
  PointCounts counts_;
  // Scratch buffers, reused so that reads do not allocate.
  /// Partition key ids of the current read, one per lookup.
  std::vector<std::uint64_t> scan_partition_keys_;
  std::vector<Key> scan_keys_;
};

CapacityUse capacity_of_point_access(const TimeSeriesConfig& config, CapacityUse use) {
  use.by_workload_key = config.partition_by != PointsBy::window && config.salts == 1;
  return use;
}
CapacityUse capacity_of_point_write(const TimeSeriesConfig& config, CapacityUse use) {
  use.accesses = config.write_devices;
  return capacity_of_point_access(config, use);
}
CapacityUse capacity_of_point_read(const TimeSeriesConfig& config, CapacityUse use) {
  use.size = TimeSeriesConfig::kPoint;
  return capacity_of_point_access(config, use);
}

constexpr TimeSeries::Row TimeSeries::kOperations[] = {
    {"write", "write the points of one or more devices", Access::write, 0.95,
     &TimeSeries::route_to_record, &TimeSeries::write_points, &TimeSeriesWorkload::set_write_size,
     nullptr, &capacity_of_point_write},
    {"last", "read a device's last point", Access::read, 0.02, &TimeSeries::route_to_record,
     &TimeSeries::read_last_point, &TimeSeriesWorkload::set_last_point_query_size,
     &TimeSeries::page_of_last_point, &capacity_of_point_read},
    {"recent", "read a device's recent points", Access::scan, 0.02, &TimeSeries::route_to_record,
     &TimeSeries::read_recent_points, &TimeSeriesWorkload::set_recent_query_size,
     &TimeSeries::page_of_recent_points, &capacity_of_point_read},
    {"dashboard", "read the recent points of many devices", Access::scan, 0.01,
     &TimeSeries::route_to_record, &TimeSeries::read_dashboard,
     &TimeSeriesWorkload::set_dashboard_query_size, &TimeSeries::page_of_dashboard,
     &capacity_of_point_read},
    {"history", "read a long time range of one device", Access::scan, 0,
     &TimeSeries::route_to_record, &TimeSeries::read_device_history,
     &TimeSeriesWorkload::set_history_query_size, &TimeSeries::page_of_history,
     &capacity_of_point_read},
    {"across", "aggregate a time range over all devices", Access::scan, 0,
     &TimeSeries::route_to_record, &TimeSeries::aggregate_all_devices,
     &TimeSeriesWorkload::set_all_devices_query_size, &TimeSeries::page_of_all_devices,
     &capacity_of_point_read},
};
constexpr auto kTimeSeriesOperations = operation_descriptors_of(TimeSeries::kOperations);

std::span<const Operation> TimeSeries::operations_for(const TimeSeriesConfig& config) {
  static constexpr auto kWithMultiKeyWrite = [] {
    auto operations = kTimeSeriesOperations;
    operations.front().several = true;
    return operations;
  }();
  return config.write_devices > 1 ? kWithMultiKeyWrite : kTimeSeriesOperations;
}

double TimeSeriesWorkload::mean_bytes_accessed() const {
  const std::vector<double> shares = operation_shares();
  double bytes = 0;
  double devices = 0;
  for (std::size_t i = 0; i < shares.size(); ++i) {
    Request r{.value_size = mean_value_size()};
    devices += shares[i] * (this->*TimeSeries::kOperations[i].drawn)(r);
    bytes += shares[i] * r.rows * static_cast<double>(r.value_size.count);
  }
  return devices > 0 ? bytes / devices : 0;
}

void TimeSeriesWorkload::set_request_size(OperationId operation, Request& request) const {
  (this->*TimeSeries::kOperations[operation.index()].drawn)(request);
}

class TimeSeriesModel final : public ModelByRows<TimeSeries, TimeSeriesConfig> {
 public:
  using ModelByRows::ModelByRows;

  void describe_store(Fields& settings, const ClusterConfig& cluster) override {
    store_.rebalance.stays_by_default =
        config_.preset != 0 && time_series_presets()[config_.preset - 1].joins_move_nothing;
    StoreModel::describe_store(settings, cluster);
    reject_key_layout_settings(settings, "time_series", "points");
    if (config_.new_windows == NewWindows::hashed) return;
    static constexpr const char* kWhy =
        "new windows are placed on the emptiest nodes (/time_series/new_windows)";
    if (store_.rebalance.split.on || store_.rebalance.merge.on) {
      settings.objection(
          store_.rebalance.split.on ? "rebalance/split" : "rebalance/merge",
          fmt::format("{}, with a fixed number of partitions (/time_series/salts); leave it out",
                      kWhy));
    }
    if (store_.replication.uses_copysets() || store_.replication.nodes_per_shard() > 1) {
      settings.objection("replication/replica_sets", fmt::format("{}; \"any\"", kWhy));
    }
  }
  std::vector<CandidateChange> section_changes(const ClusterConfig& /*cluster*/) const override {
    return TimeSeriesConfig::candidate_mitigations();
  }
  std::span<const Operation> configured_operations() const override {
    return TimeSeries::operations_for(config_);
  }
  std::vector<Problem> notes_on_node_failures(const Workload& workload) const override {
    return config_.notes_on_node_failures(workload);
  }
  std::unique_ptr<Workload> map_workload(std::unique_ptr<Workload> base_workload,
                                         const WorkloadInput& input) const override {
    return std::make_unique<TimeSeriesWorkload>(std::move(base_workload), input, config_);
  }

  SampleRules sample_rules(bool has_faults) const override {
    SampleRules rules = store_time_sampling_rules(has_faults);
    if (!config_.has_sealed_blocks()) {
      rules.needs_all = "expired points are purged continuously (/time_series/blocks)";
      // Long enough for a growing lag of the purge to show.
      rules.effects_last = std::max<Duration>(rules.effects_last, 1s);
    }
    if (config_.late_share > 0) {
      rules.needs_all = "late points are merged later (/time_series/late_share)";
    }
    if (config_.is_partitioned_by_window()) {
      rules.needs_all = "each device's first write in a window counts (/time_series/partition_by)";
    }
    return rules;
  }
  std::vector<Problem> warnings(const Workload& workload, Duration duration,
                                bool migrates_data) const override {
    std::vector<Problem> all = StoreModel::warnings(workload, duration, migrates_data);
    for (Problem& p : config_.warnings(workload, duration, migrates_data))
      all.push_back(std::move(p));
    return all;
  }

 protected:
  bool has_time_ordered_key() const override {
    return config_.partition_by == PointsBy::window && (!config_.fixed_salts || config_.salts == 1);
  }
  std::vector<DeclaredTable> declared_tables() const override { return {{kPointsTable}}; }
  /// Sizes only: all devices are assumed to store the same.
  std::optional<PartitionKeyExtremes> partition_key_extremes(
      const Workload& workload) const override {
    const Bytes write = workload.mean_value_size();
    const double devices = workload.key_count();
    const double devices_per_key = config_.partition_by == PointsBy::window ? devices : 1;
    const auto per_device = static_cast<double>(PointsAtStart::record_size(config_, write).count);
    return PartitionKeyExtremes{
        .largest_bytes = devices_per_key * per_device / config_.salts,
        .table_bytes =
            devices *
            static_cast<double>(config_.stored_size_per_device(write, config_.retention).count)};
  }
};

}  // namespace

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
    .make = &make_system_model<TimeSeriesModel>,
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
    .database = "prometheus"};

}  // namespace shardsim
