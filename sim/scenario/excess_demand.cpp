#include "sim/scenario/excess_demand.h"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "sim/cluster/system_report.h"
#include "sim/scenario/certain_overload.h"
#include "sim/scenario/demand.h"
#include "sim/scenario/demand_estimator.h"
#include "sim/scenario/demand_meter.h"
#include "sim/scenario/demand_run.h"
#include "sim/scenario/run.h"
#include "sim/scenario/sample_plan.h"
#include "sim/scenario/scenario.h"
#include "sim/scenario/short_run_watch.h"
#include "sim/scenario/time_scales.h"

namespace shardsim {

namespace {

/// The times of an ample run.
struct AmpleTimes {
  Duration warmup{};
  Duration duration{};
  std::vector<EventConfig> events{};
  ClusterConfig cluster{};
  double time_factor{1};

  bool is_compressed() const { return time_factor < 1; }
  Duration compressed(Duration time) const {
    return is_compressed() ? Duration{std::llround(time_factor * static_cast<double>(time.count()))}
                           : time;
  }
};

/// A sampled run stands for more requests than an ample one can afford. Nothing queues there, so
/// its times shrink until it reaches every event, and each stretch keeps its share of the run.
AmpleTimes timeline_of(const Scenario& scenario, const Workload& workload,
                       const FinishedRun& finished) {
  AmpleTimes timeline{scenario.warmup, scenario.duration, scenario.events,
                      ample_cluster_config(scenario.cluster)};
  if (!finished.is_sampled || scenario.events.empty()) return timeline;
  const double factor = finished.requests / workload.expected_until(kStart + scenario.duration);
  if (!(factor < 1)) return timeline;
  timeline.time_factor = factor;
  for (Duration* time : {&timeline.warmup, &timeline.duration, &timeline.cluster.failure_detection})
    *time = timeline.compressed(*time);
  for (EventConfig& event : timeline.events) {
    event.at = timeline.compressed(event.at);
    if (event.lasting) event.lasting = timeline.compressed(*event.lasting);
    if (event.restart_wait) event.restart_wait = timeline.compressed(*event.restart_wait);
  }
  return timeline;
}

/// The time from which neither the load nor the cluster changes during the run.
Duration time_of_last_change(const Scenario& scenario, const AmpleTimes& timeline,
                             const TimeScales& scales, const Workload& workload) {
  if (!scenario.faults.empty() || workload.length()) return Duration::max();
  Duration last{};
  const auto add = [&](Duration at, Duration later) {
    if (at >= timeline.duration) return;
    last = std::max(last, later < timeline.duration - at ? at + later : at);
  };
  for (const TimedChange& change : scales.changes) {
    add(change.at, change.lasts.value_or(Duration{0}));
    add(change.at, std::min(change.ramp, timeline.duration - change.at - Duration{1}));
  }
  for (const EventConfig& event : timeline.events)
    add(event.at, event.length().value_or(Duration{0}));
  // Extra requests begin with the challenge, or else within the warm-up.
  if (!workload.needs_every_request().empty())
    add(std::min(scenario.challenge.at, timeline.warmup), {});
  return last;
}

/// Retries of throttled requests would count against the quota again.
ClientConfig clients_of_ample_run(ClientConfig clients, const FinishedRun& finished) {
  if (finished.is_throttled) clients.retries = 0;
  return clients;
}

class AmpleRun {
 public:
  AmpleRun(const Scenario& scenario, const FinishedRun& finished)
      : scenario_(scenario),
        finished_(finished),
        workload_(build_scenario_workload(scenario, true)),
        timeline_(timeline_of(scenario, *workload_, finished)),
        run_(scenario, *workload_, timeline_.cluster,
             clients_of_ample_run(scenario.clients, finished), &timeline_.events) {}

  std::optional<Demand> measure(bool has_kept_up) {
    const TimeScales scales = time_scales_of(scenario_);
    const Duration steady_from = time_of_last_change(scenario_, timeline_, scales, *workload_);
    if (finished_.is_sampled && steady_from == Duration::max()) return {};
    const double precise_events = max_events_for_queues(scenario_.cluster.nodes);
    // An overloaded cell may end after little more than half of its time.
    const double full_events = std::max(precise_events, 2 * finished_.events);
    run_.start_mix({});
    if (!advance(timeline_.warmup, full_events) && run_.elapsed() < steady_from) return {};
    begin_window();
    if (scenario_.challenge.demand_threshold) return estimate_in_short_run();
    const bool is_stationary = is_time_invariant(scenario_, *workload_) && !scales.has_stalls &&
                               scales.rhythm == Duration{0} && steady_from <= from_;
    const bool is_complete = advance(from_ + timeline_.duration - timeline_.warmup,
                                     is_stationary ? precise_events : full_events);
    if (is_out_of_memory_ || (!is_complete && steady_from > from_)) return {};
    Demand demand = demand_in_window();
    const bool has_not_adapted = from_ < timeline_.warmup && scales.adapts_in > from_ - steady_from;
    const DemandOnResource& cpu = demand.resources[ResourceKind::cpu];
    const bool may_spread_peak = has_kept_up && avoids_queues() && cpu.mean < 1 && cpu.max > 1;
    if (demand.bound == DemandBound::none &&
        (has_not_adapted || may_spread_peak || may_prefer_stronger_replicas()))
      demand.bound = DemandBound::upper;
    // Errors before the end of the warm-up may belong to a failover.
    if (from_ < timeline_.warmup || timeline_.is_compressed()) demand.remaining_errors = kUnknown;
    return demand;
  }

 private:
  std::optional<Demand> estimate_in_short_run() {
    constexpr double kRelativePrecision = 0.03;
    DemandEstimator estimator{scenario_.cluster, timeline_.duration - timeline_.warmup};
    estimator.observe(run_.cluster(), run_.system(), from_);
    std::optional<DemandEstimate> estimate;
    const auto is_over = [&] {
      return estimate &&
             (run_.events() > short_run_event_budget(scenario_.cluster) ||
              estimate->busiest().standard_error <= kRelativePrecision * estimate->busiest().peak);
    };
    while (!is_over() && run_.elapsed() < timeline_.duration) {
      if (excess_of_request_memory(run_.cluster())) return {};
      send_until(run_.elapsed() + estimator.time_to_next_look());
      estimator.observe(run_.cluster(), run_.system(), run_.elapsed());
      estimate = estimator.estimate();
    }
    Demand demand = demand_in_window();
    if (estimate) estimate->apply_to(demand);
    const BlindSpots blind = blind_spots_of(scenario_);
    if (demand.bound == DemandBound::none && (blind.may_need_less || blind.may_spread))
      demand.bound = DemandBound::upper;
    demand.remaining_errors = kUnknown;
    return demand;
  }

  /// False if the run has spent these events or its memory before it reaches `time`.
  bool advance(Duration time, double max_events) {
    constexpr double kLooks = 32;
    const double last_event = run_.events() + max_events;
    for (Duration step = std::chrono::microseconds{100}; run_.elapsed() < time;) {
      is_out_of_memory_ = excess_of_request_memory(run_.cluster()).has_value();
      if (is_out_of_memory_ || run_.events() > last_event) return false;
      const double before = run_.events();
      send_until(std::min(time, run_.elapsed() + step));
      if (run_.events() - before < max_events / kLooks) step *= 2;
      if (finished_.poll) finished_.poll();
    }
    return true;
  }

  /// Stops sooner at a resize, whose time the capacity depends on.
  void send_until(Duration time) {
    for (const EventConfig& event : timeline_.events) {
      if (!event.resize.empty() && event.at >= run_.elapsed())
        time = std::min(time, event.at + Duration{1});
    }
    run_.send_mix_until(time);
    const Cluster& cluster = run_.cluster();
    for (std::uint32_t i = 0; i < cluster.size(); ++i) {
      const double cores = static_cast<double>(cluster.core_count(NodeId{i})) /
                           cluster.config().node.contention.overprovisioning;
      if (i == capacities_.size()) capacities_.push_back({cores});
      capacities_[i].missing_s += (cores - capacities_[i].cores) * member_s(NodeId{i});
      capacities_[i].cores = cores;
    }
  }

  /// The time for which the node has been a member in the window.
  double member_s(NodeId node) const {
    const Time to = std::min(kStart + run_.elapsed(), run_.cluster().time_when_node_left(node));
    return std::max(seconds(to - std::max(kStart + from_, run_.join_times()[node.index()])), 0.0);
  }

  /// Load-aware routing avoids replicas with queues, but ample nodes have none.
  bool avoids_queues() const {
    return run_.has_load_aware_routing() && scenario_.system_properties().replicas > 1;
  }

  bool may_prefer_stronger_replicas() const {
    if (!avoids_queues()) return false;
    const auto strength = [this](std::uint32_t i) {
      const Node::Setup& setup = run_.cluster()[NodeId{i}].setup();
      return setup.servers * setup.speed;
    };
    for (std::uint32_t i = 1; i < run_.cluster().size(); ++i) {
      if (strength(i) != strength(0)) return true;
    }
    return std::ranges::any_of(timeline_.events, [](const auto& e) { return !e.slow.empty(); });
  }

  void begin_window() {
    from_ = run_.elapsed();
    for (NodeCapacity& capacity : capacities_) capacity.missing_s = 0;
    run_.end_warmup();
    meter_.begin();
    outcomes_before_.assign(run_.outcomes().begin(), run_.outcomes().end());
    for (std::uint32_t i = 0; i < run_.cluster().size(); ++i)
      counters_before_.push_back(run_.cluster().counters_as_member(NodeId{i}));
  }

  /// The requests are those of a window as long as that of the finished run.
  NodeLoads node_loads() const {
    const double length_s = seconds(run_.elapsed() - from_);
    const Cluster& cluster = run_.cluster();
    NodeLoads loads{.joined = run_.join_times()};
    for (std::uint32_t i = 0; i < cluster.size(); ++i) {
      const NodeId node{i};
      const NodeCounters before =
          i < counters_before_.size() ? counters_before_[i] : NodeCounters{};
      const NodeCounters after = cluster.counters_as_member(node);
      loads.member_s.push_back(member_s(node));
      loads.busy_s.push_back(1e-9 * (cpu_demand_ns(after, cluster.config(), scenario_.cluster) -
                                     cpu_demand_ns(before, cluster.config(), scenario_.cluster)));
      loads.capacity_s.push_back(member_s(node) * capacities_[i].cores - capacities_[i].missing_s);
      loads.requests.push_back(static_cast<double>(after.requests - before.requests) *
                               finished_.window_s / length_s);
      loads.weights.push_back(cluster.placement_member(node).weight * member_s(node) / length_s);
    }
    return loads;
  }

  Demand demand_in_window() const {
    const SystemReport report = run_.system_report();
    DemandWindow window{
        .length_s = seconds(run_.elapsed() - from_), .nodes = node_loads(), .report = report};
    double offered = 0;
    double errors = 0;
    for (std::size_t i = 0; i < outcomes_before_.size(); ++i) {
      const DemandRun::Outcomes& before = outcomes_before_[i];
      const DemandRun::Outcomes& after = run_.outcomes()[i];
      offered += after.offered - before.offered;
      errors += after.errors - before.errors;
      window.operations.push_back({std::string{scenario_.operations()[i].name},
                                   after.offered - before.offered,
                                   ratio(after.partitions_touched - before.partitions_touched,
                                         after.successes - before.successes)});
    }
    Demand demand = meter_.measure(window);
    demand.is_of_ample_run = true;
    demand.remaining_errors = ratio(errors, offered);
    if (is_throttled(report)) demand.bound = DemandBound::lower;
    return demand;
  }

  struct NodeCapacity {
    double cores{};      ///< of the real machine, now
    double missing_s{};  ///< the core-seconds that it lacked in the window, before it was resized
  };

  const Scenario& scenario_;
  const FinishedRun& finished_;
  std::unique_ptr<Workload> workload_;
  AmpleTimes timeline_;
  DemandRun run_;
  DemandMeter meter_{run_.cluster(), run_.system(), scenario_.cluster};
  Duration from_{};
  std::vector<NodeCapacity> capacities_;
  std::vector<NodeCounters> counters_before_;
  std::vector<DemandRun::Outcomes> outcomes_before_;
  bool is_out_of_memory_{};
};

}  // namespace

std::optional<Demand> measure_excess_demand(const Scenario& scenario, const FinishedRun& finished,
                                            bool has_kept_up) {
  return AmpleRun{scenario, finished}.measure(has_kept_up);
}

void measure_excess_demand_of_phases(const Scenario& scenario, const FinishedRun& finished,
                                     std::span<PhaseDemand> phases) {
  const std::unique_ptr<Workload> workload = build_scenario_workload(scenario);
  const ClusterConfig ample = ample_cluster_config(scenario.cluster);
  DemandRun run{scenario, *workload, ample, scenario.clients, &scenario.events};
  const double max_events = 2 * finished.events + max_events_for_queues(scenario.cluster.nodes);
  const auto reaches = [&](Duration time) {
    constexpr Duration kMinStep = std::chrono::milliseconds{20} + Duration{1};
    while (run.elapsed() < time) {
      if (run.events() > max_events || excess_of_request_memory(run.cluster())) return false;
      run.send_mix_until(std::min(time, run.elapsed() + std::max(kMinStep, run.elapsed() / 100)));
      if (finished.poll) finished.poll();
    }
    return true;
  };
  run.start_mix({});
  PhaseDemandMeter meter{run.cluster(), run.system(), scenario.cluster};
  const Duration lead_in = finished.settling + 2 * time_scales_of(scenario).adapts_in;
  for (PhaseDemand& phase : phases) {
    if (!phase.is_capped) continue;
    // Like the finished run, it skips all but a steady window.
    const Duration start = finished.is_sampled
                               ? std::max(phase.start, phase.end - finished.steady_window)
                               : phase.start;
    if (finished.is_sampled && start - lead_in > run.elapsed()) run.skip_mix_until(start - lead_in);
    if (!reaches(start + Duration{1})) return;
    meter.begin(run.elapsed());
    if (!reaches(phase.end - Duration{1})) return;
    phase.peak = meter.peak(run.elapsed()).of_machines;
    phase.is_capped = false;
  }
}

}  // namespace shardsim
