#include "sim/scenario/sample_plan.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <optional>
#include <utility>

#include "sim/cluster/incidents.h"
#include "sim/config/readable.h"
#include "sim/engine/error.h"
#include "sim/metrics/recorder.h"
#include "sim/scenario/load_curve.h"
#include "sim/scenario/scenario.h"

namespace shardsim {

namespace {

// Lead-in length in service times: queues reach steady state by then, unless nodes are overloaded.
constexpr std::int64_t kLeadServiceTimes = 400;
constexpr Duration kMinSampleLead = 50ms;
constexpr double kRequestsPerSample = 1000;
// An autoscaler reacts to the utilization in a sample, so it needs larger, less noisy samples.
constexpr double kRequestsPerAutoscaledSample = 5000;
// Share of the event budget that cluster events and faults may use; regular samples need the rest.
constexpr double kMaxIncidentBudgetShare = 0.5;
// Samples may cost at most this share of the full run. If too few fit, the run is not sampled.
constexpr double kMaxSampledShare = 0.7;
constexpr double kTargetSamplingError = 0.03;
// Another pass is worthwhile only if it multiplies the number of samples by at least this factor.
constexpr double kMinPassGrowth = 1.3;
constexpr const char* kSamplesSaveLittle =
    "samples and their lead-ins would cost nearly as much as the full run";

Duration longest_mean_service_time(const Scenario& scenario) {
  const ServiceConfig& s = scenario.cluster.node.service;
  return std::max({s.coordinate.mean(), s.get.mean(), s.put.mean()});
}

Duration planned_sample_length(const Scenario& scenario, const Workload& workload,
                               const SampleRules& rules) {
  const double rate =
      workload.expected_until(kStart + scenario.duration) / seconds(scenario.duration);
  const double min_requests =
      scenario.cluster.autoscaling.on ? kRequestsPerAutoscaledSample : kRequestsPerSample;
  const double needed = rate > 0 ? min_requests / rate : 0;
  const Duration length = std::max(relaxation_time(scenario, rules) * 5 / 2,
                                   Duration{static_cast<std::int64_t>(needed * 1e9)});
  if (rules.rhythm == Duration{0}) return length;
  return (length + rules.rhythm - Duration{1}) / rules.rhythm * rules.rhythm;
}

/// How long a fault's effects last after it ends: failure detection plus client retries. If this is
/// too short, the sampler extends the sample.
Duration fault_recovery_time(const Scenario& scenario) {
  const std::int64_t attempts = std::int64_t{scenario.clients.retries} + 1;
  return std::max<Duration>(
      5s, 2 * (scenario.cluster.failure_detection + scenario.clients.timeout * attempts));
}

/// Whether nodes may miss writes in this event.
bool may_cause_missed_writes(const EventConfig& event_config) {
  return event_config.makes_nodes_unreachable() || event_config.loss;
}

/// When an event's fault ends; the event's own time for membership changes and permanent faults.
Duration event_end_time(const EventConfig& event, const std::vector<EventConfig>& all) {
  if (const std::optional<Duration> length = event.length()) return event.at + *length;
  Duration end = event.at;
  // The leader and the fullest node are not known in advance, so any restore may end their crash.
  for (const EventConfig& e : all) {
    if ((event.crash_leader || event.crash_fullest) && !e.restore.empty())
      end = std::max(end, e.at);
  }
  for (const std::vector<std::uint32_t>* affected :
       {&event.crash, &event.pause, &event.slow, &event.cut_off}) {
    for (const std::uint32_t node : *affected) {
      Duration restored = Duration::max();
      for (const EventConfig& e : all) {
        if (e.at >= event.at && std::ranges::contains(e.restore, node)) {
          restored = std::min(restored, e.at);
        }
      }
      if (restored != Duration::max()) end = std::max(end, restored);
    }
  }
  return end;
}

/// The sorted, disjoint time spans that cover all cluster events and faults, with lead-in and
/// recovery.
std::vector<TimeSpan> fault_and_event_time_spans(const Scenario& scenario, Duration lead_in,
                                                 Duration sample_length, Duration replaces_after) {
  std::vector<TimeSpan> all;
  for (const EventConfig& event : scenario.events) {
    all.push_back({kStart + event.at, kStart + event_end_time(event, scenario.events)});
    if (replaces_after > 0s && !event.lasting && may_cause_missed_writes(event) &&
        replaces_after < scenario.duration - event.at)
      all.push_back({kStart + event.at + replaces_after, kStart + event.at + replaces_after});
  }
  for (const TimeSpan& fault : random_fault_intervals(
           scenario.cluster, scenario.events, scenario.faults, scenario.seed, scenario.duration)) {
    all.push_back(fault);
  }
  std::ranges::sort(all, {}, &TimeSpan::from);
  const Time end = kStart + scenario.duration;
  const Duration tail = fault_recovery_time(scenario);
  std::vector<TimeSpan> merged;
  for (const TimeSpan& s : all) {
    const Time from = std::max(kStart, s.from - lead_in);
    const Time to = s.to >= end - tail ? end : s.to + tail;
    // Merge spans that leave no room for a sample between them.
    if (!merged.empty() && from < merged.back().to + 4 * (lead_in + sample_length)) {
      merged.back().to = std::max(merged.back().to, to);
    } else {
      merged.push_back({from, to});
    }
  }
  return merged;
}

double expected_requests_in(const Workload& workload, Time from, Time to) {
  return workload.expected_until(to) - workload.expected_until(from);
}

double expected_requests_in(const Workload& workload, const std::vector<TimeSpan>& spans) {
  double all = 0;
  for (const TimeSpan& s : spans) all += expected_requests_in(workload, s.from, s.to);
  return all;
}

/// Cumulative distribution by which samples are spread over a run: half uniform in time, half
/// proportional to the change of the request rate (all uniform for a constant rate).
class SampleDensity {
 public:
  SampleDensity(const Workload& workload, Duration run) : run_(run), until_(kBins + 1) {
    std::vector<double> rates;
    double before = 0;
    for (std::size_t i = 1; i <= kBins; ++i) {
      const double now = workload.expected_until(bin_end(i));
      rates.push_back(now - before);
      before = now;
    }
    double changes = 0;
    for (std::size_t i = 1; i < kBins; ++i) changes += std::abs(rates[i] - rates[i - 1]);
    const double mean = before / static_cast<double>(kBins);
    const bool changing = changes > 0.01 * mean;
    for (std::size_t i = 0; i < kBins; ++i) {
      const double here = i == 0 ? 0 : std::abs(rates[i] - rates[i - 1]);
      const double even = 1 / static_cast<double>(kBins);
      until_[i + 1] = until_[i] + (changing ? (even + here / changes) / 2 : even);
    }
  }
  double cumulative_density_at(Time t) const {
    const double position = static_cast<double>((t - kStart).count()) /
                            static_cast<double>(run_.count()) * static_cast<double>(kBins);
    const std::size_t part = std::min(kBins - 1, static_cast<std::size_t>(position));
    const double rest = position - static_cast<double>(part);
    return until_[part] + rest * (until_[part + 1] - until_[part]);
  }
  Time time_at_cumulative_density(double density) const {
    const auto next = std::ranges::upper_bound(until_, density);
    if (next == until_.end()) return kStart + run_;
    if (next == until_.begin()) return kStart;
    const auto part = static_cast<std::size_t>(next - until_.begin()) - 1;
    const double rest = (density - until_[part]) / (until_[part + 1] - until_[part]);
    const double share = (static_cast<double>(part) + rest) / static_cast<double>(kBins);
    return kStart + Duration{static_cast<std::int64_t>(share * static_cast<double>(run_.count()))};
  }

 private:
  static constexpr std::size_t kBins = 4096;
  Time bin_end(std::size_t bin_index) const {
    const double share = static_cast<double>(bin_index) / static_cast<double>(kBins);
    return kStart + Duration{static_cast<std::int64_t>(share * static_cast<double>(run_.count()))};
  }
  Duration run_;
  std::vector<double> until_;
};

/// Spreads samples over a time span without cluster events or faults.
void spread_samples_over_span(TimeSpan time_span, std::size_t sample_count,
                              const SampleDensity& density, SamplePlan& plan) {
  const Duration min_spacing = (plan.lead + plan.length) * 3 / 2;
  const auto room = static_cast<std::size_t>((time_span.to - time_span.from) / min_spacing);
  const auto n = static_cast<std::int64_t>(
      std::clamp<std::size_t>(sample_count, 1, std::max<std::size_t>(room, 1)));
  const double first = density.cumulative_density_at(time_span.from);
  const double all = density.cumulative_density_at(time_span.to) - first;
  Time from = time_span.from;
  for (std::int64_t i = 1; i <= n; ++i) {
    const double share = static_cast<double>(i) / static_cast<double>(n);
    const Time wanted =
        i == n ? time_span.to : density.time_at_cumulative_density(first + share * all);
    const Time to =
        i == n ? time_span.to
               : std::clamp(wanted, from + min_spacing, time_span.to - (n - i) * min_spacing);
    // The first sample starts immediately, because the balancer and autoscaler observe the load
    // from the start.
    const Time begins = from == kStart ? from + plan.lead : from + ((to - from) - plan.length) / 2;
    plan.samples.push_back({begins, std::min(begins + plan.length, to), to});
    from = to;
  }
}

/// Throws UsageError for an overload that takes more events than /detail allows.
void reject_overload_beyond_budget(const Scenario& scenario, const Workload& workload,
                                   const FullRunCost& full_cost) {
  const bool nodes_differ = scenario.cluster.autoscaling.on || !scenario.cluster.classes.empty() ||
                            std::ranges::any_of(scenario.events, [](const EventConfig& c) {
                              return c.add_nodes || !c.resize.empty();
                            });
  if (nodes_differ) return;
  const OverloadedCluster cluster{.carried_per_s = full_cost.carried_per_s,
                                  .events_of_request = full_cost.events / full_cost.requests,
                                  .most_events = scenario.simulation_event_budget()};
  const LoadCurve curve{workload, scenario.duration};
  const std::optional<Overload> first = curve.next_period_above_rate(cluster.carried_per_s, kStart);
  const bool lasts = first && first->requests * cluster.events_of_request > cluster.most_events;
  if (lasts) throw UsageError(overload_exceeds_budget_error(*first, cluster));
}

/// Moves the last sample to the end of the run, whose backlog is otherwise unknown, and sets
/// `widest`.
void finish_sample_plan(SamplePlan& plan, Time end) {
  PlannedSample& last = plan.samples.back();
  if (last.to - last.from <= plan.length) last.from += end - last.to;
  last.to = last.stands_until = end;
  Time before = kStart;
  for (const PlannedSample& s : plan.samples) {
    plan.widest = std::max(plan.widest, s.from - before);
    before = s.from;
  }
  plan.widest = std::max(plan.widest, end - before);
}

/// The length of the timeline's intervals. If nothing changes over time, they are lengthened toward
/// `wanted_s`, as long as kMinPlannedSamples of them fit into the measured time.
Duration interval_between_samples(const Scenario& scenario, const Workload& workload,
                                  double wanted_s) {
  Duration interval = scenario.metrics.interval;
  while (std::cmp_greater(scenario.duration / interval, RecorderSetup{}.timeline_rows))
    interval *= 2;
  if (!is_time_invariant(scenario, workload)) return interval;
  const double longest_s = seconds(scenario.duration - scenario.warmup) / kMinPlannedSamples;
  const double factor =
      std::min(std::ceil(wanted_s / seconds(interval)), std::floor(longest_s / seconds(interval)));
  return interval * static_cast<std::int64_t>(std::max(factor, 1.0));
}

/// Plans one sample in each interval of the timeline. They take about /sample_above events, or more
/// if the shortest samples and the cluster events need more.
SamplePlan plan_sample_per_interval(const Scenario& scenario, const Workload& workload,
                                    const FullRunCost& full_cost) {
  const SampleRules rules = sample_rules(scenario, workload);
  if (!rules.needs_all.empty()) return {.why_whole = rules.needs_all};
  SamplePlan plan{.lead = relaxation_time(scenario, rules),
                  .length = planned_sample_length(scenario, workload, rules),
                  .service = longest_mean_service_time(scenario),
                  .most_events = scenario.simulation_event_budget()};
  const std::vector<TimeSpan> events =
      fault_and_event_time_spans(scenario, plan.lead, plan.length, rules.replaces_after);
  const double share = std::min(0.5, 0.9 * sampling_threshold(scenario) / full_cost.events);
  plan.interval =
      interval_between_samples(scenario, workload, seconds(plan.lead + plan.length) / share);
  if (events.empty()) {
    const Duration unit = std::max<Duration>(rules.rhythm, 1ms);
    const Duration affordable{std::llround(1e9 * share * seconds(plan.interval))};
    plan.length = std::max(plan.length, (affordable - plan.lead) / unit * unit);
  }
  const Time measured = kStart + scenario.warmup;
  const Time end = kStart + scenario.duration;
  bool was_whole = false;
  for (Time from = kStart; from < end; from += plan.interval) {
    const Time to = std::min(from + plan.interval, end);
    const Duration skipped = (to - from) - (plan.lead + plan.length);
    const bool is_whole =
        skipped <= Duration{0} || (from < measured && measured < to) ||
        std::ranges::any_of(events, [&](const TimeSpan& e) { return e.from < to && from < e.to; });
    if (!is_whole) {
      // The balancer and the autoscaler observe the load from the start.
      const Time begins = from + plan.lead + (from == kStart ? Duration{0} : skipped / 2);
      plan.samples.push_back({begins, begins + plan.length, to});
    } else if (was_whole) {
      plan.samples.back().to = plan.samples.back().stands_until = to;
    } else {
      plan.samples.push_back({from, to, to});
    }
    was_whole = is_whole;
  }
  finish_sample_plan(plan, end);
  if (estimated_events_in_samples(workload, full_cost, plan) > kMaxSampledShare * full_cost.events)
    return {.why_whole = kSamplesSaveLittle};
  if (plan.samples.size() < kMinPlannedSamples / 2)
    return {.why_whole = "the timeline has too few intervals for samples (/metrics/interval)"};
  return plan;
}

}  // namespace

double sampling_threshold(const Scenario& scenario) {
  const double budget = scenario.simulation_event_budget();
  const bool has_lower_threshold =
      scenario.sample_above && scenario.detail == Fields::kAuto && std::isfinite(budget);
  return has_lower_threshold ? *scenario.sample_above : budget;
}

Duration end_of_events(const Scenario& scenario) {
  Duration end{};
  for (const EventConfig& event : scenario.events) {
    end = std::max(end, std::min(event_end_time(event, scenario.events), scenario.duration) +
                            fault_recovery_time(scenario));
  }
  return end;
}

SampleRules sample_rules(const Scenario& scenario, const Workload& workload) {
  const bool faults =
      !scenario.faults.empty() || std::ranges::any_of(scenario.events, &may_cause_missed_writes);
  SampleRules rules = scenario.system_part<RunEstimates>().sample_rules(faults);
  const auto also = [&](bool needs_all, std::string_view why) {
    if (needs_all && rules.needs_all.empty()) rules.needs_all = why;
  };
  also(true, workload.needs_every_request());
  also(scenario.cluster.node.storage.reads_from_disk() && faults,
       "a crashed node restarts with a cold cache, which warms up slowly (/cluster/node/memory)");
  also(scenario.cluster.node.storage.reads_from_disk() && workload.popularity().groups.empty(),
       "the cache contents follow changing key popularity (/cluster/node/memory)");
  also(scenario.clients.hedge.on && scenario.clients.hedge.cancel,
       "hedged requests cancel each other (/clients/hedge)");
  return rules;
}

bool is_time_invariant(const Scenario& scenario, const Workload& workload) {
  return scenario.has_steady_state() && !workload.length() &&
         sample_rules(scenario, workload).needs_all.empty() &&
         has_constant_rate(scenario, workload);
}

bool has_constant_rate(const Scenario& scenario, const Workload& workload) {
  constexpr double kRounding = 1e-6;
  const std::vector<RatePeriod> rates = offered_rates(workload, scenario.duration);
  const auto [lowest, highest] = std::ranges::minmax(rates, {}, &RatePeriod::per_s);
  return lowest.per_s > 0 && highest.per_s <= (1 + kRounding) * lowest.per_s;
}

Duration relaxation_time(const Scenario& scenario, const SampleRules& rules) {
  return std::max(std::clamp(longest_mean_service_time(scenario) * kLeadServiceTimes,
                             kMinSampleLead, SamplePlan::kMaxLead),
                  rules.effects_last * 3 / 2);
}

Duration time_to_adapt(const Scenario& scenario, const SampleRules& rules) {
  const bool adapts = rules.adapts_in < std::max<Duration>(scenario.duration, 2s);
  return adapts ? rules.adapts_in * 11 / 10 : Duration{0};
}

void age_workload(const Scenario& scenario, Workload& workload) {
  constexpr std::uint64_t kRequests = 100'000;
  constexpr std::uint64_t kFirstUnusedId = std::uint64_t{1} << 40;
  const std::vector<RequestClass> classes = workload.request_classes();
  const auto inserts = [&](const RequestClass& c) {
    return c.share > 0 && scenario.operations()[c.operation.index()].new_key;
  };
  if (classes.empty() || std::ranges::any_of(classes, inserts) ||
      sample_rules(scenario, workload).needs_all.empty())
    return;
  for (std::uint64_t i = 0; i < kRequests; ++i) {
    Request request{.id = RequestId{kFirstUnusedId + i}, .intended_start = kStart};
    workload.draw(request);
  }
}

double estimated_events_in_samples(const Workload& workload, const FullRunCost& full_cost,
                                   const SamplePlan& plan) {
  double requests = 0;
  for (const PlannedSample& s : plan.samples) {
    requests += expected_requests_in(workload, std::max(kStart, s.from - plan.lead), s.to);
  }
  return full_cost.requests > 0 ? requests / full_cost.requests * full_cost.events : 0;
}

double simulated_fraction_of_full_run(const Workload& workload, const FullRunCost& full_cost,
                                      const SamplePlan& plan, double overload_requests) {
  if (plan.samples.empty()) return 1;
  const double once = estimated_events_in_samples(workload, full_cost, plan) +
                      overload_requests / full_cost.requests * full_cost.events;
  // A second pass is often needed, unless the first has used up the event budget. With the default
  // budget, an overload may exceed it.
  const double passes = plan.interval > Duration{0} ? once : std::min(2 * once, plan.most_events);
  return std::min(1.0, (plan.may_fail ? passes : std::max(once, passes)) / full_cost.events);
}

SamplePlan plan_samples(const Scenario& scenario, const Workload& workload,
                        const FullRunCost& full_cost, std::size_t sample_count) {
  SamplePlan plan;
  if (full_cost.events <= sampling_threshold(scenario)) return plan;
  if (sampling_threshold(scenario) < scenario.simulation_event_budget()) {
    SamplePlan per_interval = plan_sample_per_interval(scenario, workload, full_cost);
    if (!per_interval.samples.empty() || full_cost.events <= scenario.simulation_event_budget())
      return per_interval;
  }
  const auto refuse = [&](const std::string& why) {
    if (scenario.detail != Fields::kAuto) {
      throw UsageError("/detail",
                       fmt::format("a run of {} events cannot be sampled, since {}",
                                   readable_count(full_cost.events), why),
                       "\"all\", or a shorter /duration");
    }
    plan.why_whole = why;
  };
  const SampleRules rules = sample_rules(scenario, workload);
  if (!rules.needs_all.empty()) {
    refuse(rules.needs_all);
    return plan;
  }
  plan.lead = relaxation_time(scenario, rules);
  plan.length = planned_sample_length(scenario, workload, rules);
  plan.service = longest_mean_service_time(scenario);
  plan.may_fail = scenario.detail != Fields::kAuto;
  const double each = full_cost.events / full_cost.requests;
  const std::vector<TimeSpan> events =
      fault_and_event_time_spans(scenario, plan.lead, plan.length, rules.replaces_after);
  const double incident_events = expected_requests_in(workload, events) * each;
  // The default event budget is raised to cover the samples for faults.
  plan.most_events =
      std::max(scenario.simulation_event_budget(),
               plan.may_fail ? 0 : std::ceil(incident_events / kMaxIncidentBudgetShare));
  if (incident_events > kMaxIncidentBudgetShare * plan.most_events) {
    refuse(fmt::format("events and faults alone take {}", readable_count(incident_events)));
    return plan;
  }
  // The predicted overload is uncertain (cache hit rates, for example, show only in the run), so it
  // rejects the run only if the user set an explicit budget.
  if (scenario.detail != Fields::kAuto)
    reject_overload_beyond_budget(scenario, workload, full_cost);
  const double rate =
      workload.expected_until(kStart + scenario.duration) / seconds(scenario.duration);
  const double events_per_sample = rate * seconds(plan.lead + plan.length) * each;
  const double max_samples = (0.9 * plan.most_events - incident_events) / events_per_sample;
  if (max_samples < kMinPlannedSamples && scenario.detail == Fields::kAuto) {
    refuse(fmt::format("{} events are too few for samples of {}", readable_count(plan.most_events),
                       readable_us(seconds(plan.length) * 1e6)));
    return plan;
  }
  if (max_samples < kMinPlannedSamples) {
    const double min_events = (incident_events + kMinPlannedSamples * events_per_sample) / 0.9;
    throw UsageError(
        "/detail",
        fmt::format("{} events leave {:.0f} samples of {}, too few for a reliable estimate",
                    readable_count(plan.most_events), std::max(0.0, std::floor(max_samples)),
                    readable_us(seconds(plan.length) * 1e6)),
        fmt::format("at least {}, or \"all\"", readable_count(min_events * 1.1)));
  }
  sample_count = std::min(sample_count, static_cast<std::size_t>(max_samples));
  if (static_cast<double>(sample_count) * events_per_sample + incident_events >
      kMaxSampledShare * full_cost.events) {
    sample_count = static_cast<std::size_t>(
        std::max(kMaxSampledShare * full_cost.events - incident_events, 0.0) / events_per_sample);
  }
  if (sample_count < kMinPlannedSamples / 2) {
    plan.why_whole = kSamplesSaveLittle;
    return plan;
  }

  const SampleDensity density{workload, scenario.duration};
  const Time end = kStart + scenario.duration;
  // A warm-up too short for its own sample is covered by the run's first sample.
  const Time measured =
      scenario.warmup < plan.lead + plan.length ? kStart : kStart + scenario.warmup;
  const auto add_quiet_span = [&](Time from, Time to) {
    // Split at the end of the warm-up, so that no sample represents both warm-up and measured time.
    for (const TimeSpan part :
         {TimeSpan{from, std::min(to, measured)}, TimeSpan{std::max(from, measured), to}}) {
      if (part.to - part.from < plan.lead + plan.length) continue;
      const double share =
          density.cumulative_density_at(part.to) - density.cumulative_density_at(part.from);
      spread_samples_over_span(
          part, static_cast<std::size_t>(share * static_cast<double>(sample_count) + 0.5), density,
          plan);
    }
  };
  Time from = kStart;
  for (const TimeSpan& event : events) {
    add_quiet_span(from, event.from);
    plan.samples.push_back({event.from, event.to, event.to});
    from = event.to;
  }
  add_quiet_span(from, end);
  finish_sample_plan(plan, end);
  return plan;
}

std::size_t sample_count_for_rerun(const SamplePlan& plan, double max_relative_error,
                                   double budget_in_passes) {
  if (plan.samples.empty() || plan.interval > Duration{0} ||
      max_relative_error <= kTargetSamplingError)
    return 0;
  // The error shrinks with the square root of the number of samples. 20% extra is a safety margin.
  const double needed = 1.2 * (max_relative_error / kTargetSamplingError) *
                        (max_relative_error / kTargetSamplingError);
  const double times = std::min(needed, 0.9 * budget_in_passes);
  if (times < kMinPassGrowth) return 0;
  return static_cast<std::size_t>(times * static_cast<double>(plan.samples.size()));
}

}  // namespace shardsim
