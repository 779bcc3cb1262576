#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <memory>
#include <vector>

#include "models/store/service.h"
#include "models/store/store_factory.h"
#include "models/systems.h"
#include "models/time_series/point_places.h"
#include "models/time_series/time_series_config.h"
#include "models/time_series/upkeep.h"
#include "sim/cluster/system_report.h"
#include "sim/cluster/workload.h"

namespace shardsim {

namespace {

/// Turns requests whose keys are devices into requests for points. A write has all points that its
/// device sends in one message.
class PointStream final : public DerivedWorkload {
 public:
  PointStream(std::unique_ptr<Workload> devices, const WorkloadInput& input,
              const TimeSeriesConfig& config)
      : DerivedWorkload(std::move(devices), input, "device"), config_(config) {}

  /// How many bytes of a device's points a request reads or writes, on average.
  double mean_use() const;

  // Functions that say what a request reads.
  void as_sent(Request&) const {}
  void last(Request& r) const { read(r, 1); }
  void recent(Request& r) const { read(r, config_.points(config_.recent, config_.interval)); }
  void dashboard(Request& r) const {
    read(r,
         double{1} * config_.dashboard_devices * config_.points(config_.recent, config_.interval));
  }
  void history(Request& r) const { read(r, points_in(config_.history)); }
  void across(Request& r) const {
    read(r, key_count() * points_in(config_.across));
    r.value_size = Bytes{0};  // each node adds up the points that it holds, and sends no rows
  }

 protected:
  void shape(Request& request) override { ask(request.operation, request); }

 private:
  void ask(OperationId operation, Request& request) const;
  std::uint32_t points_in(Duration time) const {
    return config_.points(config_.within_retention(time), config_.read_every());
  }
  static void read(Request& request, double points) {
    request.rows = static_cast<std::uint32_t>(std::min(points, 4e9));
    request.value_size = TimeSeriesConfig::kPoint;
  }

  TimeSeriesConfig config_;
};

/// What the time-series system has counted since its measurement began.
struct PointCounts {
  std::uint64_t points{};    ///< points in acknowledged writes
  std::uint64_t refused{};   ///< late points that nodes refused
  std::uint64_t late{};      ///< how many of the written points came late
  std::uint64_t too_late{};  ///< how many of the late points came after their block was sealed
  std::uint64_t windows{};   ///< how often a device wrote for the first time in a window
};

/// The metrics of the `time_series` system.
void describe_counts(const PointCounts& c, const Upkeep::Counts& upkeep, MetricSink& sink) {
  sink.integer("points_written", c.points, "Points whose writes were acknowledged.");
  sink.more_is_better();
  sink.integer("refused_points", c.refused, "Points that nodes refused, since they came late.");
  sink.integer("late_points", c.late, "Of the written points, those that came late.");
  sink.integer("too_late_points", c.too_late,
               "Of these, those whose window's block was sealed when they came.");
  sink.integer("windows_begun", c.windows,
               "First writes of a device in a window, where points are partitioned by windows.");
  Upkeep::describe(upkeep, sink);
}

/// Keeps the points that devices measure in one table, which nodes maintain as well (see Upkeep).
class TimeSeries final : public ServiceByTable<TimeSeries> {
 public:
  static const OperationOf<TimeSeries, void (PointStream::*)(Request&) const> kOperations[];

  TimeSeries(const StoreConfig& store, const TimeSeriesConfig& config, const SystemInput& input)
      : ServiceByTable(input, store, time_series.operations),
        config_(config),
        points_at_start_(input.workload, config_, places_),
        points_(add_table(points_at_start_,
                          PointsAtStart::record_size(config, input.workload.mean_value_size()),
                          places_.scheme())),
        upkeep_(points_, config_, input.workload.mean_value_size(), input.seed),
        lateness_(input.seed, Purpose::event) {
    cluster_.counters().add(counts_);
    // `first_write: n` is charged as n records, each at the full price of a put.
    ServiceConfig& costs = points_.shards().costs();
    costs.multi_put = costs.put;
    // Of its points, each device's last ones are in use.
    const double used = dynamic_cast<const PointStream&>(input.workload).mean_use();
    const double stored = points_at_start_.count() / input.workload.key_count() *
                          static_cast<double>(points_.shards().record_size().count);
    use_part(points_, std::min(used / stored, 1.0));
  }

  void start() override {
    Service::start();
    std::vector<NodeId> nodes;
    for (const Member& m : points_.shards().membership().members) nodes.push_back(m.node);
    upkeep_.start(nodes);
  }
  void change_membership(std::span<const NodeId> joined, std::span<const NodeId> leaving) override {
    Service::change_membership(joined, leaving);
    upkeep_.start(joined);
  }
  void report(SystemReport& report) const override {
    Service::report(report);
    // With windows or salts a device has several places, so its popularity decides no node's load.
    report.diverted = config_.by_window() || config_.salts > 1;
  }
  void describe_metrics(MetricSink& sink) const override {
    describe_counts(counts_, upkeep_.counts(), sink);
  }
  std::vector<HeldCopy> copies_of(const Request& request) const override {
    return points_.shards().copies_of(record_of(request));
  }

 private:
  Route record(const Request& request) {
    if (config_.new_windows != NewWindows::hashed) create_windows(request);
    return {&points_, record_of(request)};
  }

  /// The name of the block that has a place's points of a window.
  static std::uint64_t block(const Key& place, std::int64_t window) {
    return spread_bits(place.hash + spread_bits(static_cast<std::uint64_t>(window)));
  }

  /// When a request is sent, counted from the start of the run.
  static Duration when(const Request& r) { return r.intended_start - kStart; }
  /// When the points of a write were measured. For a read, when its newest point was.
  Duration measured(const Request& r) const {
    if (config_.late_share == 0 || access_of(r) != Access::write) return when(r);
    const RandomBits chance = lateness_.bits({.request = r.id.value});
    if (unit(chance.a) >= config_.late_share) return when(r);
    return when(r) - config_.late_by.draw(chance.b);
  }
  /// A random number that decides to which of its device's places a write goes.
  static std::uint64_t salt(const Request& r) { return spread_bits(r.id.value); }
  Key record_of(const Request& r) const {
    return places_.key(r.key, config_.by_window() ? places_.window(r.key, measured(r)) : 0,
                       salt(r));
  }

  /// Creates the places of windows that have begun since the last request.
  void create_windows(const Request& r) {
    const std::int64_t now = places_.window(r.key, when(r));
    while (points_at_start_.newest_window() < now) {
      points_.shards().create_partitions(points_at_start_.open_window());
    }
  }

  bool refuses(const Request& r) const { return config_.refuse_late && measured(r) != when(r); }

  Task<Reply> write(CoordinatedRequest coordinated) {
    const Request& r = coordinated.request();
    const Key& there = coordinated.route->key;
    // The client learns that there is nothing to send again, so the request has not failed.
    if (refuses(r)) return points_.get(coordinated, there, Bytes{0});
    // In windows that were open when the run began, each device has written before.
    const bool first = config_.by_window() &&
                       places_.window(r.key, measured(r)) > places_.window(r.key, Duration{0}) &&
                       points_.shards().versions().find(there) == Versions::kAbsent;
    counts_.windows += first ? 1 : 0;
    return points_.put(coordinated, there, r.value_size,
                       static_cast<std::uint16_t>(first ? config_.first_write : 1));
  }
  void performed(const CoordinatedRequest& coordinated, const Reply& written) override {
    const Request& r = coordinated.request();
    if (access_of(r) != Access::write || !written.good()) return;
    const Key& there = coordinated.route->key;
    const auto points =
        static_cast<std::uint64_t>(r.value_size.count / TimeSeriesConfig::kPoint.count);
    if (refuses(r)) {
      counts_.refused += points;
      return;
    }
    counts_.points += points;
    if (!config_.rolled_up_to.empty())
      upkeep_.roll_up(points_.shards().route(there).replicas, points);
    const Duration measured = this->measured(r);
    if (measured == when(r)) return;
    counts_.late += points;
    const std::int64_t window = places_.window(r.key, measured);
    if (config_.sealed() && when(r) >= places_.end(r.key, window) + config_.wait_for_late) {
      counts_.too_late += points;
      upkeep_.merge(there, block(there, window));
    }
  }

  Task<Reply> last(CoordinatedRequest coordinated) {
    if (places_.places_of_device() > 1) return read(coordinated, 1, Duration{0});
    const Request& r = coordinated.request();
    return points_.get(coordinated, record_of(r), r.value_size);
  }
  Task<Reply> recent(CoordinatedRequest coordinated) {
    return read(coordinated, 1, config_.recent);
  }
  Task<Reply> dashboard(CoordinatedRequest coordinated) {
    return read(coordinated, config_.dashboard_devices, config_.recent);
  }
  Task<Reply> history(CoordinatedRequest coordinated) {
    return read(coordinated, 1, config_.within_retention(config_.history));
  }
  /// Reads the points of the last `time` of several devices: the request's own, and others that are
  /// on the same dashboard.
  Task<Reply> read(CoordinatedRequest coordinated, std::uint32_t devices, Duration time) {
    const Request& r = coordinated.request();
    asked_.clear();
    const bool by_window = config_.by_window() || upkeep_.any_beside();
    for (std::uint32_t i = 0; i < devices; ++i) {
      const Key device = i == 0 ? r.key : Key{spread_bits(r.key.hash + i), 0};
      const std::int64_t last = places_.window(device, when(r));
      const std::int64_t first = by_window ? places_.window(device, when(r) - time) : last;
      for (std::int64_t w = first; w <= last; ++w) {
        for (std::uint32_t s = 0; s < places_.places_of_device(); ++s) {
          asked_.push_back(places_.place(device, w, s));
          const bool beside =
              upkeep_.any_beside() && upkeep_.beside(block(places_.key(device, w, s), w));
          if (beside) asked_.push_back(asked_.back());  // the node looks up the late points too
        }
      }
    }
    return ask(coordinated);
  }
  /// Reads the points of all devices.
  Task<Reply> across(CoordinatedRequest coordinated) {
    const Request& r = coordinated.request();
    if (config_.partition_by != PointsBy::window) {
      return points_.scan_all(coordinated, r.rows, r.value_size);
    }
    asked_.clear();
    const std::int64_t last = places_.window(r.key, when(r));
    for (std::int64_t w = places_.window(r.key, when(r) - config_.within_retention(config_.across));
         w <= last; ++w) {
      for (std::uint32_t s = 0; s < config_.salts; ++s)
        asked_.push_back(places_.place_in_window(w, s));
    }
    return ask(coordinated);
  }
  /// Looks up points once for each entry of asked_. Several devices may be in one place.
  Task<Reply> ask(CoordinatedRequest coordinated) {
    std::ranges::sort(asked_);
    asked_keys_.clear();
    for (const std::uint64_t place : asked_) asked_keys_.push_back(places_.any_record(place));
    const auto again = std::ranges::unique(asked_);
    const auto places = static_cast<std::uint32_t>(again.begin() - asked_.begin());
    Reply found = co_await points_.scan_each(coordinated, asked_keys_, coordinated.request().rows,
                                             coordinated.request().value_size);
    found.partitions_touched = places;
    co_return found;
  }

  const TimeSeriesConfig& config_;
  PointPlaces places_{config_};
  PointsAtStart points_at_start_;
  Table& points_;
  Upkeep upkeep_;
  RandomStream lateness_;
  PointCounts counts_;
  // These vectors are members so that a read allocates nothing.
  std::vector<std::uint64_t> asked_;  ///< the place of each look-up of a read
  std::vector<Key> asked_keys_;
};

constexpr OperationOf<TimeSeries, void (PointStream::*)(Request&) const> TimeSeries::kOperations[] =
    {
        {"write", "write the points that a device has measured", Access::write, 0.95,
         &TimeSeries::record, &TimeSeries::write, &PointStream::as_sent},
        {"last", "read a device's last point", Access::read, 0.02, &TimeSeries::record,
         &TimeSeries::last, &PointStream::last},
        {"recent", "read a device's last minutes", Access::scan, 0.02, &TimeSeries::record,
         &TimeSeries::recent, &PointStream::recent},
        {"dashboard", "read the last minutes of many devices", Access::scan, 0.01,
         &TimeSeries::record, &TimeSeries::dashboard, &PointStream::dashboard},
        {"history", "read a device's last weeks", Access::scan, 0, &TimeSeries::record,
         &TimeSeries::history, &PointStream::history},
        {"across", "add up the last days of all devices", Access::scan, 0, &TimeSeries::record,
         &TimeSeries::across, &PointStream::across},
};
constexpr auto kKnownOfPoints = known_of(TimeSeries::kOperations);

double PointStream::mean_use() const {
  const std::vector<double> shares = operation_shares();
  double bytes = 0;
  double devices = 0;
  for (std::size_t i = 0; i < shares.size(); ++i) {
    Request r{.value_size = mean_value_size()};
    const auto drawn = TimeSeries::kOperations[i].drawn;
    (this->*drawn)(r);
    if (drawn == &PointStream::across) continue;  // reads so much that nothing of it stays
    bytes += shares[i] * r.rows * static_cast<double>(r.value_size.count);
    devices += shares[i] * (drawn == &PointStream::dashboard ? config_.dashboard_devices : 1);
  }
  return devices > 0 ? bytes / devices : 0;
}

void PointStream::ask(OperationId operation, Request& request) const {
  (this->*TimeSeries::kOperations[operation.index()].drawn)(request);
}

class TimeSeriesFactory final : public StoreFactory {
 public:
  using StoreFactory::StoreFactory;

  void describe(Fields& f, const ClusterConfig& cluster) override {
    StoreFactory::describe(f, cluster);
    refuse_what_knows_keys(f, "time_series", "points", {.planners = true});
    if (config_.new_windows == NewWindows::hashed) return;
    static constexpr const char* kWhy =
        "new windows are created where there is room (/time_series/new_windows)";
    if (store_.rebalance.split.on || store_.rebalance.merge.on) {
      f.objection(store_.rebalance.split.on ? "rebalance/split" : "rebalance/merge",
                  fmt::format("{}, as many as /time_series/salts says; leave it out", kWhy));
    }
    if (store_.replication.in_copysets()) {
      f.objection("replication/replica_sets", fmt::format("{}; \"any\"", kWhy));
    }
  }
  void describe_own(Fields& f) override { f.add(config_); }
  std::vector<Remedy> own_remedies(const ClusterConfig&) const override {
    return TimeSeriesConfig::remedies();
  }
  std::unique_ptr<Workload> workload(std::unique_ptr<Workload> drawn,
                                     const WorkloadInput& input) const override {
    return std::make_unique<PointStream>(std::move(drawn), input, config_);
  }
  std::unique_ptr<System> build(const SystemInput& input) const override {
    return std::make_unique<TimeSeries>(store_, config_, input);
  }

  SampleRules sample_rules(bool faults) const override {
    SampleRules rules = store_rules(faults);
    if (!config_.sealed()) {
      rules.needs_all = "old points are deleted all the time (/time_series/blocks)";
    }
    if (config_.late_share > 0) {
      rules.needs_all = "late points are merged later (/time_series/late_share)";
    }
    if (config_.by_window()) {
      rules.needs_all = "each device's first write in a window counts (/time_series/partition_by)";
    }
    return rules;
  }
  std::vector<Problem> warnings(const Workload& workload, Duration duration,
                                bool data_moves) const override {
    return config_.warnings(workload, duration, data_moves);
  }

 private:
  TimeSeriesConfig config_;
};

}  // namespace

const SystemKind time_series{
    .name = "time_series",
    .summary = "Time-series database: points by device, by window of time, or by both",
    .theory =
        "Everyone writes to the newest window: kept by time alone, it is one place. By device, "
        "writes are even as long as devices are; a long history is in one place then, and in as "
        "many as it has windows where these count too.",
    .source =
        "Pelkonen et al., Gorilla: a fast, scalable, in-memory time series database, VLDB 2015; "
        "the key designs of OpenTSDB, TimescaleDB and Mimir",
    .operations = kKnownOfPoints,
    .make = &StoreFactory::make<TimeSeriesFactory>,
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
    .describe_metrics = [](MetricSink& sink) { describe_counts(PointCounts{}, {}, sink); },
    .tables = {.keys = "device sensor meter series machine station host",
               .about = "measurement reading metric telemetry temperature humidity voltage",
               .compare =
                   R"({ "/time_series/partition_by": ["device", "window", "device_and_window"] })"},
    .database = "prometheus",
};

}  // namespace shardsim
