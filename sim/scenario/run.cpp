#include "sim/scenario/run.h"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <functional>
#include <new>
#include <utility>

#include "sim/cluster/cluster.h"
#include "sim/cluster/workload.h"
#include "sim/engine/error.h"
#include "sim/engine/random.h"
#include "sim/metrics/metric_sinks.h"
#include "sim/metrics/metrics_json.h"
#include "sim/metrics/run_metrics.h"
#include "sim/scenario/excess_demand.h"
#include "sim/scenario/pilot.h"
#include "sim/scenario/plausibility.h"
#include "sim/scenario/rare_requests.h"
#include "sim/scenario/run_pass.h"
#include "sim/scenario/study_tables.h"
#include "sim/scenario/window_rare_requests.h"

namespace shardsim {

namespace {

void add_demand_to(RunResult& result, const Scenario& scenario, ServedDemand served,
                   MeasuredEvents events, const SamplePlan& plan, const RunOptions& options) {
  FinishedRun run{static_cast<double>(result.events),
                  static_cast<double>(result.requests),
                  !result.sampling.empty(),
                  served.is_throttled,
                  served.window_s,
                  plan.settling,
                  plan.window};
  if (options.progress) {
    run.poll = [&] {
      options.progress({.simulated = scenario.duration,
                        .duration = scenario.duration,
                        .requests = result.requests});
    };
  }
  // A challenge has one demand, that of its window. Verdicts need the excess demand of events.
  const bool has_phases = served.is_open_loop && !scenario.challenge.on;
  if (has_phases && events.has_capped_demand() && !scenario.cluster.autoscaling.on) {
    events.measure_excess_demand(scenario, run);
    replace_metrics(result.metrics, "/metrics/events", "checks",
                    [&](MetricSink& sink) { describe_events(events.metrics(), sink); });
  }
  if (has_phases) served.phases = events.demands();
  add_demand_to_result(scenario, std::move(served), options.measures_excess_demand ? &run : nullptr,
                       result);
}

RunResult run_lab_study(const Scenario& scenario, const RunOptions& options) {
  const auto begun = std::chrono::steady_clock::now();
  StudyInput input{.seed = scenario.seed,
                   .threads = options.threads,
                   .key_names = scenario.registries().key_names};
  if (options.progress) {
    static constexpr Duration kFullProgress{1'000'000'000};
    input.progress = [&](double part) {
      const auto done =
          static_cast<std::int64_t>(part * static_cast<double>(kFullProgress.count()));
      options.progress({.simulated = Duration{done}, .duration = kFullProgress});
    };
  }
  RunResult result;
  const auto measure = [&](const std::string& name, const std::function<std::size_t()>& work) {
    const auto start = std::chrono::steady_clock::now();
    std::chrono::duration<double, std::nano> took{};
    std::size_t pieces = 0;
    while (took < std::chrono::milliseconds{20}) {
      pieces += work();
      took = std::chrono::steady_clock::now() - start;
    }
    result.measured.emplace_back(name, took.count() / static_cast<double>(pieces));
  };
  if (options.timed) input.measure = measure;
  JsonSink sink;
  scenario.study()->run(input, sink);
  result.metrics = sink.take();
  if (options.tables) result.tables = metric_lists_to_csv_tables(RunMetrics{result.metrics}.json());
  result.wall_s = std::chrono::duration<double>(std::chrono::steady_clock::now() - begun).count();
  return result;
}

}  // namespace

std::unique_ptr<Workload> build_scenario_workload(const Scenario& scenario, bool at_peak) {
  const SystemProperties system = scenario.system_properties();
  const WorkloadInput input{
      .seed = scenario.seed,
      .duration = scenario.duration,
      .operations = scenario.operations(),
      .zones = scenario.cluster.topology.regions * scenario.cluster.topology.zones,
      .hash_of_name = system.key_hash ? system.key_hash->of_name : system.placement->hash_of_name,
      .columns = scenario.system_part<WorkloadMapping>().column_names(),
      .challenge_start = scenario.challenge.at,
      .window_start = scenario.challenge.on ? std::optional{scenario.warmup} : std::nullopt,
      .key_names = scenario.registries().key_names,
      .at_peak = at_peak};
  return scenario.system_part<WorkloadMapping>().map_workload(scenario.workload().build(input),
                                                              input);
}

std::vector<NodeProgress> RunProgress::progress_per_node() const {
  std::vector<NodeProgress> all;
  for (std::uint32_t n = 0; cluster != nullptr && n < cluster->size(); ++n) {
    const NodeId id{n};
    const Node& node = (*cluster)[id];
    all.push_back({.rack = node.setup().rack,
                   .servers = cluster->core_count(id),
                   .busy = Duration{node.counters().busy_ns},
                   .there = node.is_up() && cluster->time_when_node_left(id) == kNever});
  }
  return all;
}

namespace {

/// Whether a run could exceed its event budget, assuming an upper bound on events per request.
bool may_exceed_event_budget(const Scenario& scenario, const Workload& workload) {
  constexpr double kMaxEventsPerRequest = 1e4;
  // The cost of a run that cannot be sampled matters only if /detail sets an explicit budget.
  if (workload.closed_loop_clients() > 0) {
    return scenario.detail != Fields::kAuto && scenario.detail != Fields::kAll;
  }
  if (scenario.detail == Fields::kAuto &&
      sample_rules(scenario, workload).needs_all_in(Stretch::whole_run))
    return false;
  return workload.expected_until(kStart + scenario.duration) * kMaxEventsPerRequest >
         sampling_threshold(scenario);
}

}  // namespace

std::uint64_t replication_seed(std::uint64_t seed, std::uint32_t replication) {
  if (replication == 0) return seed;
  return mix64(seed, replication) >> 11;
}

std::vector<double> predicted_load_imbalances(Scenario& scenario, std::uint32_t replications) {
  std::vector<double> skews;
  if (scenario.study() != nullptr) return skews;
  const std::uint64_t seed = scenario.seed;
  for (std::uint32_t r = 0; r < replications; ++r) {
    scenario.seed = replication_seed(seed, r);
    const std::unique_ptr<Workload> workload = build_scenario_workload(scenario);
    skews.push_back(scenario.system_part<RunEstimates>().predicted_imbalance(
        scenario.cluster, *workload, scenario.seed));
    if (!std::isfinite(skews.back())) break;
  }
  scenario.seed = seed;
  if (!std::isfinite(skews.back())) skews.clear();
  return skews;
}

RunResult run_scenario(const Scenario& scenario, const RunOptions& options) {
  if (scenario.study() != nullptr) return run_lab_study(scenario, options);
  std::unique_ptr<Workload> workload = build_scenario_workload(scenario);
  try {
    FullRunCost whole;
    if (may_exceed_event_budget(scenario, *workload)) {
      whole = full_run_cost(scenario, run_pilot(scenario, *workload, sampling_threshold(scenario)));
      workload = build_scenario_workload(scenario);
    }
    SamplePlan plan = plan_samples(scenario, *workload, whole, kFirstPassSamples);
    double events = 0;
    double wall_s = 0;
    RunOptions pass_options = options;
    const WindowRareRequests of_window = rare_requests_of_window(scenario, *workload);
    const RareRequests rare = of_window.placed();
    if (!rare.classes.empty()) pass_options.rare_requests = &rare;
    double expected_events =
        (plan.is_single_pass ? 1 : 2) * estimated_events_in_samples(*workload, whole, plan);
    double shown = 0;
    std::uint64_t requests = 0;
    if (options.progress && !plan.samples.empty()) {
      pass_options.progress = [&](RunProgress p) {
        shown = std::max(shown, (events + static_cast<double>(p.events)) / expected_events);
        // A stretch that is never steady costs more than was planned.
        p.work = std::min(shown,
                          plan.is_single_pass ? seconds(p.simulated) / seconds(p.duration) : 0.99);
        p.requests += requests;
        options.progress(p);
      };
    }
    for (;;) {
      auto [result, served, measured_events, sampling_error] =
          simulate_pass(scenario, pass_options, std::move(workload), plan);
      const auto pass_events = static_cast<double>(result.events);
      events += pass_events;
      requests += result.requests;
      wall_s += result.wall_s;
      result.wall_s = wall_s;
      result.events = static_cast<std::uint64_t>(events);
      const double left = std::max(0.0, plan.most_events - events);
      const std::size_t more =
          options.observer == nullptr
              ? sample_count_for_rerun(plan, sampling_error, left / pass_events)
              : 0;
      if (more == 0) {
        add_demand_to(result, scenario, std::move(served), std::move(measured_events), plan,
                      options);
        return std::move(result);
      }
      workload = build_scenario_workload(scenario);
      plan = plan_samples(scenario, *workload, whole, more);
      expected_events = events + estimated_events_in_samples(*workload, whole, plan);
    }
  } catch (const std::bad_alloc&) {
    throw RunError(out_of_memory_message(scenario, *build_scenario_workload(scenario)));
  }
}

}  // namespace shardsim
