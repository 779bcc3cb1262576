#include "sim/scenario/run_pass.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <iterator>
#include <utility>

#include "sim/cluster/autoscaler.h"
#include "sim/cluster/clients.h"
#include "sim/cluster/cluster.h"
#include "sim/cluster/incidents.h"
#include "sim/cluster/node_storage.h"
#include "sim/cluster/partition_names.h"
#include "sim/cluster/row_locks.h"
#include "sim/cluster/run_history.h"
#include "sim/cluster/system.h"
#include "sim/cluster/system_report.h"
#include "sim/cluster/wait_log.h"
#include "sim/engine/process.h"
#include "sim/metrics/describe_metrics.h"
#include "sim/metrics/headline_metrics.h"
#include "sim/metrics/metric_sinks.h"
#include "sim/metrics/metrics_json.h"
#include "sim/metrics/peak_utilization.h"
#include "sim/metrics/recorder.h"
#include "sim/scenario/demand_meter.h"
#include "sim/scenario/rare_requests.h"
#include "sim/scenario/run_observer.h"
#include "sim/scenario/sampler.h"
#include "sim/scenario/stored_space.h"
#include "sim/scenario/window_watch.h"

namespace shardsim {

namespace {

/// Forwards each request to two logs: the metrics recorder, then an observer.
class TeeRequestLog final : public RequestLog {
 public:
  TeeRequestLog(RequestLog& metrics, RequestLog* observer)
      : metrics_(metrics), observer_(observer) {}
  void offered(const Request& request) override {
    metrics_.offered(request);
    observer_->offered(request);
  }
  void finished(const Attempt& last_attempt, const Reply& reply, Time end) override {
    metrics_.finished(last_attempt, reply, end);
    observer_->finished(last_attempt, reply, end);
  }

 private:
  RequestLog& metrics_;
  RequestLog* observer_;
};

/// One simulation pass over a scenario; owns all its components. Member order matters: later
/// members depend on earlier ones.
class RunPass {
 public:
  RunPass(const Scenario& scenario, const RunOptions& options, std::unique_ptr<Workload> workload,
          const SamplePlan& plan)
      : scenario_(scenario),
        options_(options),
        plan_(plan),
        end_(kStart + scenario.duration),
        cluster_(simulation_with_history(), scenario.cluster, scenario.seed),
        workload_(workload.get()),
        requests_(options.rare_requests == nullptr || scenario.challenge.demand_threshold
                      ? std::move(workload)
                      : with_rare_requests(std::move(workload), *options.rare_requests, scenario)),
        recorder_(make_recorder_setup()),
        system_(scenario.system_model().build(
            {simulation_, cluster_, *workload_, scenario.seed,
             scenario.has_static_cluster() && options.observer == nullptr,
             [&scenario] { return build_scenario_workload(scenario); }})),
        tee_(recorder_, options.observer),
        events_(
            EventWatch::of_run(scenario, {cluster_, cluster_.waits(), *system_, measured_log()})),
        watch_(watch_window(scenario, events_ ? events_->request_log() : measured_log(), options)),
        sample_log_(plan.is_sampled() ? std::make_unique<SampleLog>(
                                            watch_->request_log(), measured_log(), cluster_.waits(),
                                            scenario.operations().size())
                                      : nullptr),
        incidents_(cluster_, *system_,
                   {.events = scenario.events,
                    .faults = scenario.faults,
                    .seed = scenario.seed,
                    .joined = [this](NodeId n) { register_node_with_recorder(n); },
                    .resized =
                        [this](NodeId n) {
                          poll_counters();
                          recorder_.resize_node(n, cluster_.core_count(n),
                                                cluster_.placement_member(n).weight);
                        },
                    .nodes_per_shard = scenario.system_properties().nodes_per_shard}),
        autoscaler_(cluster_, incidents_),
        clients_(simulation_, *system_, *requests_, scenario.clients, scenario.seed,
                 sample_log_ ? *sample_log_ : watch_->request_log(),
                 uses_tied_requests(scenario.clients.hedge)
                     ? &cluster_.enable_tied_requests(scenario.seed)
                     : nullptr,
                 scenario.operations()) {
    cluster_.count_requests_of(scenario.operations().size());
    clients_.attach(cluster_.waits());
    recorder_.attach(cluster_.waits());
    if (!plan.is_sampled()) return;
    const auto add_skipped = [this](const SkippedRequests& skipped) {
      watch_->add(skipped);
      if (events_) events_->add(skipped);
    };
    sampler_.emplace(
        plan, Sampler::Parts{simulation_, cluster_, *requests_, *system_, clients_, recorder_,
                             incidents_, *sample_log_, watch_->end_of_load(),
                             [this] { return all_cache_reads(); }, add_skipped});
  }

  Simulation& simulation() { return simulation_; }

  PassResult execute() {
    const auto begun = std::chrono::steady_clock::now();
    for (std::uint32_t i = 0; i < cluster_.size(); ++i) register_node_with_recorder(NodeId{i});
    peak_.poll(kStart, snapshot_node_counters());
    if (options_.aged_workload) age_workload(scenario_, *workload_);
    system_->start();
    if (const std::optional<RateStep>& step = scenario_.fills_caches)
      system_->fill_caches_at(kStart + step->at, step->rate);
    if (options_.observer != nullptr) options_.observer->begun(components_for_observer());
    incidents_.start();
    autoscaler_.start();
    if (sampler_) {
      sampler_->start();
    } else {
      clients_.start(watch_->end_of_load());
    }
    tick_recorder_periodically();
    demand_.begin();
    if (scenario_.warmup > Duration{0}) end_warmup();
    simulate_until_end();
    record_departures();
    if (sampler_) sampler_->end_last_sample();
    record_moved_data_and_cache_reads();
    recorder_.finish_recording(end_, snapshot_node_counters());
    peak_.poll(end_, counters_);
    RunResult result;
    if (sampler_) sampler_->report_weighted_totals();
    if (has_skipped_in_window()) result.sampling = sampler_->sampling_errors_json();
    write_metrics_to(result);
    result.events = simulation_.executed_event_count();
    result.requests = progress().requests;
    result.wall_s = std::chrono::duration<double>(std::chrono::steady_clock::now() - begun).count();
    if (options_.observer != nullptr)
      options_.observer->ended(components_for_observer(), result.metrics);
    return {std::move(result), std::move(served_), std::move(measured_events_),
            sampler_ ? sampler_->max_relative_error() : 0};
  }

 private:
  Simulation& simulation_with_history() {
    simulation_.set_history(dynamic_cast<RunHistory*>(options_.observer));
    return simulation_;
  }

  bool has_skipped_in_window() const {
    return sampler_ && !plan_.is_of_cell && sampler_->has_skipped();
  }

  RequestLog& measured_log() {
    return options_.observer != nullptr ? static_cast<RequestLog&>(tee_) : recorder_;
  }

  void simulate_until_end() {
    while (simulation_.now() < end_) {
      simulate_until_next_look(end_);
      if (watch_->ends_window() || (events_ && events_->ends_run())) end_ = simulation_.now();
    }
  }

  /// WindowWatch is consulted only at times that it chooses, so progress reports change no result.
  void simulate_until_next_look(Time latest) {
    const Time look =
        has_skipped_in_window() ? latest : std::min(latest, kStart + watch_->next_look());
    do {
      simulate_next_slice(look);
    } while (simulation_.now() < look && !(events_ && events_->ends_run()));
    if (sampler_) sampler_->catch_up();
    // The queues of a sampled run are empty between its samples.
    if (has_skipped_in_window()) return;
    watch_->observe(progress());
    if (watch_->stops_load()) clients_.stop_open_loop();
  }

  /// Between slices the run reports its progress and can be interrupted.
  void simulate_next_slice(Time latest) {
    const Duration slice = std::max(scenario_.duration / options_.progress_calls, Duration{1});
    const Duration event_look = events_ ? events_->next_look() : Duration::max();
    const Time now = simulation_.now();
    simulation_.run_until(
        std::min(latest, now + std::clamp(event_look - (now - kStart), Duration{0}, slice)));
    RunProgress state = progress();
    if (state.simulated >= event_look) observe_events(state.simulated);
    state.duration = std::max(state.duration, state.simulated);
    if (options_.progress) options_.progress(state);
  }

  void observe_events(Duration now) {
    if (!sampler_) return events_->observe({now, all_cache_reads()});
    sampler_->catch_up();
    events_->observe({.now = now,
                      .cache = sampler_->estimated_cache_reads(),
                      .has_valid_backlogs = sampler_->is_measuring(),
                      .can_end_run = sampler_->can_end_run()});
  }

  RunProgress progress() const {
    const bool has_samples = recorder_.setup().sampled;
    RunProgress now{.simulated = simulation_.now() - kStart,
                    .duration = scenario_.duration,
                    .requests = has_samples ? sampler_->samples().unweighted_request_count() : 0,
                    .cluster = &cluster_,
                    .events = simulation_.executed_event_count(),
                    .system = system_.get()};
    for (std::size_t op = 0; !has_samples && op < recorder_.operation_count(); ++op) {
      const OperationRecord& record =
          recorder_.operation(OperationId{static_cast<std::uint8_t>(op)});
      now.requests += record.offered;
      now.failed += record.failed();
    }
    return now;
  }

  RunParts components_for_observer() {
    return {simulation_, cluster_, *system_, clients_, *workload_};
  }
  static bool uses_tied_requests(const HedgeConfig& hedge) { return hedge.on && hedge.cancel; }

  RecorderSetup make_recorder_setup() const {
    RecorderSetup setup;
    for (const Operation& o : scenario_.operations()) {
      setup.operations.emplace_back(o.name);
      setup.records_per_request.push_back(o.records_per_request);
    }
    setup.measure_from = kStart + scenario_.warmup;
    setup.measure_to = end_;
    setup.interval = std::max(scenario_.metrics.interval, plan_.interval);
    setup.sampled = !plan_.samples.empty();
    if (setup.sampled) {
      // Limit the heat map's time columns so that each overlaps a simulated sample.
      const std::int64_t columns = scenario_.duration / plan_.widest - 1;
      setup.heatmap_columns = static_cast<std::size_t>(
          std::clamp<std::int64_t>(columns, 2, static_cast<std::int64_t>(setup.heatmap_columns)));
    }
    // Allocate only the timeline rows that the run fills. Zeroing all 400 would cost as much as a
    // thousand requests.
    const auto filled = static_cast<std::size_t>(scenario_.duration / setup.interval) + 1;
    setup.timeline_rows = std::min(setup.timeline_rows, std::max<std::size_t>(filled, 2));
    setup.key_count = workload_->key_count();
    // Trace keys are strings in which most byte values never occur. Equal ranges of the key space
    // would be mostly empty, so the heat map's rows are chosen from the existing keys.
    if (!workload_->key(0)) setup.heatmap_sample = workload_->sorted_positions();
    return setup;
  }

  void register_node_with_recorder(NodeId id) {
    recorder_.add_node({.servers = cluster_.core_count(id),
                        .weight = cluster_.placement_member(id).weight,
                        .joined = simulation_.now()});
  }

  std::span<const NodeCounters> snapshot_node_counters() {
    counters_.clear();
    for (std::uint32_t i = 0; i < cluster_.size(); ++i) {
      counters_.push_back(cluster_.counters_as_member(NodeId{i}));
    }
    return counters_;
  }

  CacheReads all_cache_reads() {
    const CacheReads& recent = cluster_.unrecorded_cache_reads();
    return {recorded_cache_reads_.reads + recent.reads, recorded_cache_reads_.hits + recent.hits};
  }

  void record_moved_data_and_cache_reads() {
    recorded_cache_reads_ = all_cache_reads();
    const Bytes moved = cluster_.moved_data() - std::exchange(moved_before_, cluster_.moved_data());
    if (moved > Bytes{0}) recorder_.record_moved_data(moved);
    if (CacheReads& reads = cluster_.unrecorded_cache_reads(); reads.reads > 0)
      recorder_.record_cache_reads(std::exchange(reads, {}));
  }

  void record_departures() {
    for (std::uint32_t i = 0; i < cluster_.size(); ++i) {
      const Time left = cluster_.time_when_node_left(NodeId{i});
      if (left != kNever) recorder_.remove_node(NodeId{i}, left);
    }
  }

  void poll_counters() {
    record_departures();
    record_moved_data_and_cache_reads();
    recorder_.poll_node_counters(simulation_.now(), snapshot_node_counters());
    peak_.poll(simulation_.now(), counters_);
  }

  Process tick_recorder_periodically() {
    for (;;) {
      const Time next = recorder_.next_counter_poll_time(simulation_.now());
      if (next >= end_) co_return;
      co_await simulation_.until(next);
      poll_counters();
    }
  }

  Process end_warmup() {
    co_await simulation_.until(kStart + scenario_.warmup);
    watch_->open_window(*system_);
    system_->begin_measurement();
    if (sampler_) sampler_->save_warmup_counters();
    cluster_.counters().end_warmup();
    clients_before_ = clients_.counters();
    demand_.begin();
  }

  void write_metrics_to(RunResult& result) {
    const WindowTraits window = watch_->traits();
    MetricsInput input;
    input.recorder = &recorder_;
    for (std::uint32_t i = 0; i < cluster_.size(); ++i) {
      input.node_places.push_back(cluster_.topology().rack_path(cluster_[NodeId{i}].setup().rack));
      input.nodes.push_back(cluster_.placement_member(NodeId{i}));
    }
    input.peak = peak_.peak();
    input.faults = fault_metrics_input();
    if (cluster_.shared_storage_state() != nullptr) input.storage = storage_metrics_input();
    input.contention = contention_metrics_input();
    input.autoscaling = autoscaler_.scaling_statistics();
    input.network = cluster_.network().counters();
    input.bandwidth = scenario_.cluster.network.bandwidth;
    // Jobs that wait in a pause count as utilization, which is then no measure of the work.
    input.steady =
        scenario_.has_steady_state() && !window.has_phases && !scenario_.cluster.node.pauses.on;
    input.has_rate = workload_->closed_loop_clients() == 0;
    input.clients = clients_.counters().since(clients_before_);
    input.system.wants_storage = options_.stored || has_limited_space(scenario_.cluster) ||
                                 scenario_.cluster.node.storage.memory.count > 0 ||
                                 window.needs_storage;
    input.system.wants_planned_storage =
        window.needs_planned_storage || has_limited_space(scenario_.cluster);
    system_->report(input.system);
    // A multi-key request contacts each node once, however many of its keys the node owns, so key
    // popularity does not predict node load.
    for (std::size_t i = 0; i < recorder_.operation_count(); ++i) {
      const bool sent = recorder_.operation(OperationId{static_cast<std::uint8_t>(i)}).offered > 0;
      input.system.diverted |= sent && scenario_.operations()[i].several;
    }
    input.bytes_written = static_cast<double>(input.system.bytes_written.count);
    input.bytes_stored = static_cast<double>(input.system.bytes_stored.count);
    input.bytes_read = static_cast<double>(input.system.bytes_read.count);
    input.bytes_fetched = static_cast<double>(input.system.bytes_fetched.count);
    // The workload's key distribution omits the hot keys that a challenge's extra requests add.
    if (!window.has_phases || workload_->needs_every_request().empty())
      input.popularity = &workload_->popularity();
    input.key_count = workload_->key_count();
    input.bad_rows = workload_->bad_rows();
    input.spread_over = workload_->spread_over();
    input.key_name = [this](const Key& key) { return workload_->name_of(key); };
    const std::optional<KeyHash> key_hash = scenario_.system_properties().key_hash;
    input.is_key_hash_reversible = key_hash && key_hash->is_reversible;
    if (auto* names = dynamic_cast<PartitionNames*>(system_.get())) {
      input.partition_name = std::bind_front(&PartitionNames::partition_name, names);
      input.stores_partition = std::bind_front(&PartitionNames::stores_partition, names);
      input.stores_record_of = std::bind_front(&PartitionNames::stores_record_of, names);
    }
    input.limits = scenario_.system_part<RunEstimates>().limit_usage(*workload_);
    correct_key_rates(input.limits, input.system.hottest_key_reads, input.system.hottest_key_writes,
                      seconds(recorder_.measurement_duration()));
    std::ranges::copy(space_usage(scenario_.cluster, input.system),
                      std::back_inserter(input.limits));
    input.seed = scenario_.seed;
    input.chance = options_.chance || window.needs_random_baselines;
    if (scenario_.system().describe_metrics != nullptr) {
      input.system_name = scenario_.system().name;
      input.describe_own = [this](MetricSink& sink) { system_->describe_metrics(sink); };
    }
    served_ = served_demand(scenario_, input, demand_);
    input.node_hotspots = served_.hotspots;
    JsonSink metrics;
    describe_metrics(input, metrics);
    if (has_skipped_in_window() && may_miss_writes(scenario_) &&
        sample_rules(scenario_, *workload_).shows_missed_writes) {
      for (const char* unknown : {kStaleReads, "/metrics/replication/staleness_mean_us"})
        metrics.replace_number(unknown, kUnknown);
    }
    // The log lacks the skipped writes, unlike the hints.
    if (has_skipped_in_window() && input.system.leaders && input.system.repair.catch_up_s)
      metrics.replace_number(kCatchUpTime, kUnknown);
    if (options_.tables) result.tables = metric_tables(input);
    watch_->close_window(*system_, input.system, metrics);
    while (watch_->needs_extra_time()) simulate_until_next_look(kNever);
    if (events_) measured_events_ = events_->measured(simulation_.now() - kStart);
    if (sampler_) measured_events_.skipped = sampler_->skipped_time();
    if (const std::optional<Time> shift = input.system.load_shift)
      measured_events_.shift_at_s = seconds(*shift - kStart);
    describe_events(measured_events_.metrics(), metrics);
    watch_->report(metrics, served_);
    result.metrics = metrics.take();
    if (simulation_.now() > end_) add_followed_requests_to_timeline(result);
  }

  void add_followed_requests_to_timeline(RunResult& result) {
    recorder_.record_unfinished_requests(simulation_.now());
    replace_metrics(result.metrics, "/metrics/timeline", "heatmap",
                    [&](MetricSink& sink) { describe_timeline(recorder_, sink); });
    for (CsvTable& table : result.tables) {
      if (table.name == "timeline") table = timeline_csv(recorder_);
    }
  }

  StorageInput storage_metrics_input() const {
    const StorageShared& all = *cluster_.shared_storage_state();
    StorageInput input{.counters = all.counters};
    const double offered =
        seconds(recorder_.measurement_duration()) * scenario_.cluster.node.storage.places;
    for (const Duration busy : all.disk_busy) {
      if (offered > 0) input.busiest_disk = std::max(input.busiest_disk, seconds(busy) / offered);
    }
    const double writable =
        seconds(recorder_.measurement_duration()) *
        static_cast<double>(scenario_.cluster.node.storage.write_bandwidth.count);
    for (std::uint32_t i = 0; i < cluster_.size(); ++i) {
      input.server_s += recorder_.available_core_seconds(NodeId{i});
      const auto written = static_cast<double>(recorder_.counters(NodeId{i}).written);
      if (writable > 0)
        input.max_write_utilization = std::max(input.max_write_utilization, written / writable);
    }
    return input;
  }

  ContentionInput contention_metrics_input() const {
    if (const RowLocks* locks = cluster_.row_locks()) {
      return {.locks = locks->counters(), .hottest_lock_time = locks->hottest_lock_hold_time()};
    }
    if (!cluster_.has_shard_per_core()) return {};
    double utilization = 0;
    for (std::uint32_t i = 0; i < cluster_.size(); ++i) {
      const double member_s = recorder_.node_membership_s(NodeId{i});
      for (const Duration busy : cluster_.measured_core_busy_times(NodeId{i})) {
        if (member_s > 0) utilization = std::max(utilization, seconds(busy) / member_s);
      }
    }
    // A job's whole service time counts from its start, so the sum can exceed the window.
    return {.max_core_utilization = std::min(utilization, 1.0)};
  }

  FaultsInput fault_metrics_input() const {
    FaultsInput input{.nodes = cluster_.node_faults().statistics_by_fault_kind(end_),
                      .incidents = incidents_.incident_statistics(),
                      .detection = cluster_.failure_detection_tally(),
                      .spans = cluster_.waits().faults()};
    for (std::uint32_t i = 0; i < cluster_.size(); ++i) {
      const bool member = cluster_.time_when_node_left(NodeId{i}) == kNever;
      if (member && !cluster_[NodeId{i}].is_up()) input.down_at_end.push_back(NodeId{i});
    }
    input.nodes_down_at_end = input.down_at_end.size();
    return input;
  }

  const Scenario& scenario_;
  const RunOptions& options_;
  const SamplePlan& plan_;
  Time end_;
  std::vector<NodeCounters> counters_;
  ClientCounters clients_before_{};
  Bytes moved_before_{};  ///< Cluster::moved_data() at the last poll
  CacheReads recorded_cache_reads_{};
  Simulation simulation_;
  Cluster cluster_;
  Workload* workload_;                  ///< owned by requests_
  std::unique_ptr<Workload> requests_;  ///< the workload as the clients see it
  Recorder recorder_;
  PeakUtilization peak_{recorder_};
  std::unique_ptr<System> system_;
  TeeRequestLog tee_;
  std::unique_ptr<EventWatch> events_;  ///< null without events
  MeasuredEvents measured_events_;
  std::unique_ptr<WindowWatch> watch_;
  std::unique_ptr<SampleLog> sample_log_;  ///< null unless the run is sampled
  Incidents incidents_;
  Autoscaler autoscaler_;
  Clients clients_;
  DemandMeter demand_{cluster_, *system_, scenario_.cluster};
  ServedDemand served_;
  std::optional<Sampler> sampler_{};  ///< set only for a sampled run
};

}  // namespace

PassResult simulate_pass(const Scenario& scenario, const RunOptions& options,
                         std::unique_ptr<Workload> workload, const SamplePlan& plan) {
  return std::make_unique<RunPass>(scenario, options, std::move(workload), plan)->execute();
}

}  // namespace shardsim
