#include "sim/scenario/run_demand.h"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <utility>

#include "sim/metrics/describe_metrics.h"
#include "sim/metrics/design_checks.h"
#include "sim/metrics/limit_usage.h"
#include "sim/metrics/metric_sinks.h"
#include "sim/metrics/metrics.h"
#include "sim/metrics/utilization_levels.h"
#include "sim/scenario/demand_meter.h"
#include "sim/scenario/excess_demand.h"
#include "sim/scenario/run.h"
#include "sim/scenario/scenario.h"
#include "sim/scenario/stored_space.h"
#include "sim/scenario/time_scales.h"

namespace shardsim {

namespace {

/// Whether requests alone saturate a machine, or fail while one is saturated. Streaming may
/// saturate it without harm.
bool has_saturated_machine(const MetricsInput& input, const Demand& demand, bool has_errors) {
  double with_streaming = input.peak.utilization;
  for (const ResourceDescription& r : kResourceKinds) {
    if (!is_capped_by_capacity(r)) continue;
    if (demand.resources[r.kind].without_streaming > kSaturated) return true;
    with_streaming = std::fmax(with_streaming, demand.resources[r.kind].max);
  }
  return with_streaming > kSaturated && has_errors;
}

bool turns_jobs_away(const Recorder& recorder) {
  std::uint64_t jobs = 0;
  std::uint64_t turned_away = 0;
  for (std::uint32_t i = 0; i < recorder.node_count(); ++i) {
    const NodeCounters counters = recorder.counters(NodeId{i});
    jobs += counters.jobs;
    turned_away += counters.rejected + counters.shed;
  }
  return ratio(turned_away, jobs) > kUsualFailures;
}

/// What an ample run does not measure stays that of the served one.
void complete_from_served(Demand& ample, const ServedDemand& run) {
  const Demand& served = run.demand;
  for (const ResourceDescription& r : kResourceKinds) {
    DemandOnResource& own = ample.resources[r.kind];
    const DemandOnResource& known = served.resources[r.kind];
    if (is_capped_by_capacity(r) || std::isnan(known.max)) continue;
    const bool counts_retries = r.is_quota() && run.is_throttled;
    if (std::isnan(own.max) || (own.max < known.max && !counts_retries)) own = known;
  }
  if (run.is_throttled) ample.bound = DemandBound::lower;
  ample.nodes.error_rate = std::fmax(ample.remaining_errors, 0);
  ample.added_bytes_per_day = served.added_bytes_per_day;
  ample.history_days = served.history_days;
  ample.written_bytes_per_s = served.written_bytes_per_s;
  ample.disk_reserve = served.disk_reserve;
  ample.resident_bytes = served.resident_bytes;
}

}  // namespace

bool is_capped_by_capacity(const ResourceDescription& r) {
  return !r.is_quota() && !r.is_space() && r.kind != ResourceKind::consumer;
}

void cap_at_capacity(Demand& demand) {
  for (const ResourceDescription& r : kResourceKinds) {
    DemandOnResource& own = demand.resources[r.kind];
    if (!is_capped_by_capacity(r)) continue;
    for (double* share : {&own.max, &own.mean, &own.without_streaming}) {
      if (*share > 1) *share = 1;
    }
  }
  if (demand.serving_cpu_mean > 1) demand.serving_cpu_mean = 1;
}

ServedDemand served_demand(const Scenario& scenario, const MetricsInput& input,
                           const DemandMeter& meter) {
  const Recorder& recorder = *input.recorder;
  DemandWindow window{.length_s = seconds(recorder.measurement_duration()),
                      .nodes = collect_node_loads(recorder, input.bandwidth),
                      .report = input.system};
  for (std::uint32_t i = 0; i < recorder.node_count(); ++i)
    window.nodes.busy_s[i] =
        1e-9 * cpu_demand_ns(recorder.counters(NodeId{i}), scenario.cluster, scenario.cluster);
  for (std::size_t i = 0; i < recorder.operation_count(); ++i) {
    const OperationRecord& record = recorder.operation(OperationId{static_cast<std::uint8_t>(i)});
    window.operations.push_back({recorder.setup().operations[i],
                                 static_cast<double>(record.offered),
                                 ratio(record.partitions_touched, record.completed())});
  }
  ServedDemand served{.demand = meter.measure(window),
                      .is_open_loop = input.has_rate,
                      .window_s = window.length_s,
                      .offered_per_s = rates_of_all_operations(recorder).offered_per_s,
                      .hotspots = node_hotspots_of(input)};
  Demand& demand = served.demand;
  cap_at_capacity(demand);
  if (const double used = key_quota_utilization(input.limits); std::isfinite(used))
    demand.resources[ResourceKind::key_rate] = {used, used, used};
  for (std::uint32_t i = 0; i < recorder.node_count(); ++i) {
    const auto written = static_cast<double>(recorder.counters(NodeId{i}).written);
    demand.written_bytes_per_s =
        std::fmax(demand.written_bytes_per_s, ratio(written, window.length_s));
  }
  add_space_demand(scenario.cluster, input.system, demand);
  served.is_throttled = is_throttled(input.system);
  demand.nodes.error_rate = served.hotspots.served.error_rate;
  if (window.length_s > 0) served.hotspots.demand = demand.nodes;
  const bool has_errors = demand.nodes.error_rate > kUsualFailures;
  const bool turns_away = turns_jobs_away(recorder);
  served.leaves_work_undone = has_errors || turns_away;
  served.is_overloaded = turns_away || has_saturated_machine(input, demand, has_errors);
  served.coalesces = std::ranges::any_of(
      input.system.mitigations, [](const MitigationCounters& m) { return m.coalesced > 0; });
  return served;
}

namespace {

bool is_window_at_peak(const VaryingRate& rate, Duration warmup) {
  return rate.is_held_at_peak || (!rate.steps.empty() && rate.steps.back().at <= warmup &&
                                  rate.steps.back().rate == rate.peak);
}

/// The load of the nodes at `share` of the rate of `peak`. Streaming is the same at any rate.
LoadByNode load_below_peak(const Demand& peak, double share) {
  const double streaming = std::fmax(peak.streaming / peak.resources[ResourceKind::cpu].mean, 0);
  LoadByNode nodes = peak.nodes;
  for (WeightedLoads* cpu : {&nodes.cpu, &nodes.serving_cpu}) {
    for (double& busy_s : cpu->loads) busy_s *= std::lerp(share, 1.0, streaming);
  }
  for (double& requests : nodes.requests.loads) requests *= share;
  return nodes;
}

/// A short phase has few requests on each node, so its demand must exceed that of the run by more
/// than chance. A phase that is not overloaded must also last as long as a judged peak.
bool raises_demand(const PhaseDemand& phase, const Demand& demand, const Scenario& scenario) {
  constexpr double kMinExcess = 0.1;
  constexpr double kStandardErrors = 5;
  const Duration length = phase.end - std::max(phase.start, scenario.warmup);
  const double requests_per_node = phase.rate_per_s * seconds(length) / scenario.cluster.nodes;
  const double excess = std::max(kMinExcess, kStandardErrors / std::sqrt(requests_per_node));
  return (length >= kMinJudgedPeak || (phase.start >= scenario.warmup && phase.peak.demand > 1)) &&
         phase.peak.demand > (1 + excess) * demand.resources[phase.peak.resource].without_streaming;
}

/// Where events change the load, the demand is that of their worst phase. Returns whether it is.
bool raise_to_worst_phase(const Scenario& scenario, std::span<const PhaseDemand> phases,
                          Demand& demand) {
  const PhaseDemand* worst = nullptr;
  for (const PhaseDemand& phase : phases) {
    if (raises_demand(phase, demand, scenario) &&
        (worst == nullptr || phase.peak.demand > worst->peak.demand))
      worst = &phase;
  }
  if (worst == nullptr) return false;
  DemandOnResource& own = demand.resources[worst->peak.resource];
  own.without_streaming = worst->peak.demand;
  own.max = std::max(own.max, worst->peak.demand);
  demand.peak_load = {worst->rate_per_s, seconds(worst->end - worst->start)};
  if (worst->is_capped) demand.bound = DemandBound::lower;
  return true;
}

}  // namespace

void add_demand_to_result(const Scenario& scenario, ServedDemand served, const FinishedRun* run,
                          RunResult& result) {
  Demand& demand = served.demand;
  const std::optional<VaryingRate> rate = time_scales_of(scenario).rate;
  bool is_at_peak = rate && is_window_at_peak(*rate, scenario.warmup);
  // An autoscaler would see no load on ample machines.
  const bool can_measure = run != nullptr && !scenario.cluster.autoscaling.on;
  const bool is_capped = (served.is_overloaded || served.is_throttled) && served.is_open_loop;
  if (is_capped) demand.bound = DemandBound::lower;
  std::optional<Demand> ample;
  // No ample run can afford the mean of a sampled run whose load has such changes.
  const bool has_only_phases = can_measure && run->is_sampled && !rate && !served.phases.empty() &&
                               !time_scales_of(scenario).changes.empty();
  if (can_measure && !has_only_phases && (is_capped || (rate && !is_at_peak)))
    ample = measure_excess_demand(scenario, *run, !is_capped);
  LoadByNode& mean_demand = served.hotspots.demand;
  if (served.window_s > 0) mean_demand = demand.nodes;
  if (ample) {
    complete_from_served(*ample, served);
    if (!is_capped) {
      // The run itself has measured its mean demand, whose imbalance is the one that users see.
      ample->imbalance = demand.imbalance;
      ample->request_imbalance = demand.request_imbalance;
    } else if (rate && !is_at_peak) {
      mean_demand =
          load_below_peak(*ample, std::fmin(served.offered_per_s / rate->peak.per_second, 1));
    } else {
      mean_demand = ample->nodes;
    }
    if (served.coalesces && ample->bound == DemandBound::none) ample->bound = DemandBound::upper;
    demand = std::move(*ample);
    is_at_peak = rate.has_value();
  }
  if (is_at_peak)
    demand.peak_load = {rate->peak.per_second, rate->peak_lasts == Duration::max()
                                                   ? kInfinite
                                                   : seconds(rate->peak_lasts)};
  if (raise_to_worst_phase(scenario, served.phases, demand) && has_only_phases &&
      std::ranges::none_of(served.phases, &PhaseDemand::is_capped))
    demand.bound = DemandBound::none;
  JsonSink sink;
  describe_demand(demand, sink);
  result.demand = sink.take();
  replace_metrics(result.metrics, "/metrics/hotspot/node", "served",
                  [&](MetricSink& members) { describe_node_demand(served.hotspots, members); });
}

}  // namespace shardsim
