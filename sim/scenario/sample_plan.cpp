#include "sim/scenario/sample_plan.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <optional>
#include <ranges>
#include <utility>

#include "sim/cluster/clients.h"
#include "sim/cluster/incidents.h"
#include "sim/config/readable.h"
#include "sim/engine/error.h"
#include "sim/metrics/recorder.h"
#include "sim/scenario/load_curve.h"
#include "sim/scenario/recovery.h"
#include "sim/scenario/scenario.h"
#include "sim/scenario/timed_events.h"

namespace shardsim {

namespace {

// Lead-in length in service times: queues reach steady state by then, unless nodes are overloaded.
constexpr std::int64_t kLeadServiceTimes = 400;
constexpr Duration kMinSampleLead = 50ms;
constexpr double kRequestsPerSample = 1000;
// Queues and retries react to a change within this time.
constexpr Duration kMinSteadyWindow = 300ms;
constexpr double kRequestsPerSteadyWindow = 2000;
// An autoscaler reacts to the utilization in a sample, so it needs larger, less noisy samples.
constexpr double kRequestsPerAutoscaledSample = 5000;
// Share of the event budget that the changes may use; regular samples need the rest.
constexpr double kMaxIncidentBudgetShare = 0.5;
// Samples may cost at most this share of the full run. If too few fit, the run is not sampled.
constexpr double kMaxSampledShare = 0.7;
// A plan for /sample_above aims at no more than this share.
constexpr double kMaxSinglePassShare = 0.5;
constexpr double kTargetSamplingError = 0.03;
// Another pass is worthwhile only if it multiplies the number of samples by at least this factor.
constexpr double kMinPassGrowth = 1.3;
constexpr const char* kSamplesSaveLittle =
    "samples and their lead-ins would cost nearly as much as the full run";

Duration longest_mean_service_time(const Scenario& scenario) {
  const ServiceConfig& s = scenario.cluster.node.service;
  return std::max({s.coordinate.mean(), s.get.mean(), s.put.mean()});
}

/// A plan with the lengths and the changes, but no samples yet.
SamplePlan plan_changes(const Scenario& scenario, const Workload& workload, SampleRules rules) {
  rules.fills_in = std::min(rules.fills_in, scenario.duration);
  rules.effects_last = std::clamp(rules.effects_last, rules.fills_in, scenario.duration);
  const double rate =
      workload.expected_until(kStart + scenario.duration) / seconds(scenario.duration);
  const auto time_for = [&](double requests) {
    const double time_s = rate > 0 ? std::min(requests / rate, seconds(scenario.duration)) : 0;
    return Duration{static_cast<std::int64_t>(time_s * 1e9)};
  };
  const ClientConfig& clients = scenario.clients;
  SamplePlan plan{
      .changes = planned_changes_of(scenario, rules),
      .end = kStart + scenario.duration,
      .lead = relaxation_time(scenario, rules),
      .rhythm = rules.rhythm,
      .service = longest_mean_service_time(scenario),
      .most_events = scenario.simulation_event_budget(),
      .is_constant_between_changes = is_constant_between_changes(scenario),
      .may_skip_failures = !rules.needs_all_in(Stretch::failures) && !clients.circuit_breaker.on};
  plan.lead_of_change =
      std::max({plan.lead, clients.retry_budget.on ? clients.retry_budget.window : 0s,
                clients.hedge.on ? Hedges::kBudgetWindow : 0s});
  plan.length = plan.whole_periods(std::max(
      plan.lead * 5 / 2, time_for(scenario.cluster.autoscaling.on ? kRequestsPerAutoscaledSample
                                                                  : kRequestsPerSample)));
  plan.window = plan.whole_periods(
      std::max({kMinSteadyWindow, rules.effects_last, rules.backlog_delay,
                time_for(scenario.cluster.autoscaling.on ? kRequestsPerAutoscaledSample
                                                         : kRequestsPerSteadyWindow)}));
  plan.settling = std::max(plan.window, plan.lead);
  return plan;
}

/// The sorted, disjoint spans that a plan's changes take if the cluster is steady at once.
std::vector<TimeSpan> spans_of_changes(const SamplePlan& plan) {
  std::vector<TimeSpan> merged;
  for (const PlannedChange& change : plan.changes) {
    const Time from = std::max(kStart, change.span.from - plan.lead_of_change);
    const Time to = std::min(plan.end, change.span.to + plan.settling + plan.window);
    if (!merged.empty() && from < merged.back().to + plan.lead) {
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
    const Time begins = from + ((to - from) - plan.length) / 2;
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

/// Makes the last sample end the run, whose backlog is otherwise unknown, and sets `widest`.
void finish_sample_plan(SamplePlan& plan) {
  std::vector<TimeSpan> simulated = spans_of_changes(plan);
  if (plan.samples.empty() || plan.samples.back().from < simulated.back().from)
    plan.samples.emplace_back();
  plan.samples.back() = {plan.end - plan.length, plan.end, plan.end};
  for (const PlannedSample& s : plan.samples) simulated.push_back({s.from, s.from});
  std::ranges::sort(simulated, {}, &TimeSpan::from);
  plan.widest = plan.length;
  Time before = kStart;
  for (const TimeSpan& s : simulated) {
    plan.widest = std::max(plan.widest, s.from - before);
    before = std::max(before, s.to);
  }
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
/// if the shortest samples need more.
void spread_samples_over_intervals(const Scenario& scenario, const Workload& workload,
                                   const FullRunCost& full_cost, SamplePlan& plan) {
  const double share =
      std::min(kMaxSinglePassShare, 0.9 * sampling_threshold(scenario) / full_cost.events);
  plan.interval =
      interval_between_samples(scenario, workload, seconds(plan.lead + plan.length) / share);
  const Duration unit = std::max<Duration>(plan.rhythm, 1ms);
  const Duration affordable{std::llround(1e9 * share * seconds(plan.interval))};
  plan.length = std::max(plan.length, (affordable - plan.lead) / unit * unit);
  const Time end = kStart + scenario.duration;
  for (Time from = kStart; from < end; from += plan.interval) {
    const Time to = std::min(from + plan.interval, end);
    const Time begins = std::max(from, from + (plan.lead + (to - from) - plan.length) / 2);
    plan.samples.push_back({begins, std::min(begins + plan.length, to), to});
  }
}

/// Spreads about `sample_count` samples over the time between the changes.
void spread_samples_between_changes(const Scenario& scenario, const Workload& workload,
                                    std::size_t sample_count, SamplePlan& plan) {
  const SampleDensity density{workload, scenario.duration};
  const Time end = kStart + scenario.duration;
  std::vector<TimeSpan> changes = spans_of_changes(plan);
  changes.push_back({end, end});
  for (const auto& [before, after] : std::views::pairwise(changes)) {
    if (after.from - before.to < 2 * (plan.lead + plan.length)) continue;
    const double share =
        density.cumulative_density_at(after.from) - density.cumulative_density_at(before.to);
    const auto count = static_cast<std::size_t>(share * static_cast<double>(sample_count) + 0.5);
    if (count > 0 || !plan.is_constant_between_changes)
      spread_samples_over_span({before.to, after.from}, count, density, plan);
  }
}

/// The plan for /sample_above.
SamplePlan plan_single_pass(const Scenario& scenario, const Workload& workload,
                            FullRunCost full_cost, const SampleRules& rules) {
  SamplePlan plan = plan_changes(scenario, workload, rules);
  const Time end = kStart + scenario.duration;
  plan.is_single_pass = true;
  plan.may_skip_overload = plan.is_constant_between_changes && rules.adapts_in == Duration{0};
  // A run that ends once its last event has settled costs only that much.
  const Time expected_end =
      scenario.recovery.ends_run ? std::min(end, plan.changes.back().span.to + kHealthyTime) : end;
  const double share_of_run = workload.expected_until(expected_end) / workload.expected_until(end);
  if (share_of_run * full_cost.events <= sampling_threshold(scenario)) return {};
  if (timed_events_of(scenario).empty() && scenario.events.empty() && scenario.faults.empty()) {
    spread_samples_over_intervals(scenario, workload, full_cost, plan);
    if (plan.samples.size() < kMinPlannedSamples / 2)
      return {.why_whole = "the timeline has too few intervals for samples (/metrics/interval)"};
  } else {
    plan.most_events = std::min(0.9 * sampling_threshold(scenario),
                                kMaxSinglePassShare * share_of_run * full_cost.events);
    const double spare_share =
        (plan.most_events - estimated_events_in_samples(workload, full_cost, plan)) /
        (share_of_run * full_cost.events);
    const double count = std::clamp<double>(
        spare_share * seconds(scenario.duration) / seconds(plan.lead + plan.length),
        plan.is_constant_between_changes ? 0 : kMinPlannedSamples,
        static_cast<double>(RecorderSetup{}.timeline_rows));
    spread_samples_between_changes(scenario, workload, static_cast<std::size_t>(count), plan);
  }
  finish_sample_plan(plan);
  SamplePlan expected = plan;
  std::erase_if(expected.samples, [&](const PlannedSample& s) { return s.from > expected_end; });
  if (estimated_events_in_samples(workload, full_cost, expected) >
      kMaxSampledShare * share_of_run * full_cost.events)
    return {.why_whole = kSamplesSaveLittle};
  return plan;
}

/// A long time to adapt is a cell's wait for a failover, of which it skips a part. No node may
/// return, since it would have missed too few writes.
SamplePlan plan_wait_of_cell(const Scenario& scenario, const Workload& workload) {
  constexpr Duration kMinSkippedWait = 1s;
  const auto ends = [](const EventConfig& e) { return e.length() || !e.restore.empty(); };
  if (scenario.detail == Fields::kAll || scenario.challenge.demand_threshold ||
      scenario.challenge.adapt <= kMinSkippedWait || !may_miss_writes(scenario) ||
      !scenario.faults.empty() || std::ranges::any_of(scenario.events, ends) ||
      !is_constant_between_changes(scenario))
    return {};
  const SampleRules rules = sample_rules(scenario, workload);
  if (rules.needs_all_in(Stretch::faults)) return {};
  SamplePlan plan = plan_changes(scenario, workload, rules);
  plan.is_of_cell = plan.is_single_pass = true;
  const Time window_start = kStart + scenario.warmup;
  const Time end = kStart + scenario.duration;
  std::erase_if(plan.changes, [&](const PlannedChange& c) { return c.span.from >= window_start; });
  plan.changes.front().span.to =
      std::max(plan.changes.front().span.to, kStart + scenario.challenge.at);
  plan.changes.push_back({{window_start, end}});
  Duration skipped = scenario.duration;
  for (const TimeSpan& span : spans_of_changes(plan)) skipped -= span.to - span.from;
  return skipped > kMinSkippedWait ? plan : SamplePlan{};
}

}  // namespace

double sampling_threshold(const Scenario& scenario) {
  const double budget = scenario.simulation_event_budget();
  const bool has_lower_threshold =
      scenario.sample_above && scenario.detail == Fields::kAuto && std::isfinite(budget);
  return has_lower_threshold ? *scenario.sample_above : budget;
}

SampleRules sample_rules(const Scenario& scenario, const Workload& workload) {
  const bool faults = may_miss_writes(scenario);
  SampleRules rules = scenario.system_part<RunEstimates>().sample_rules(faults);
  const auto need = [&rules](bool applies, Stretch stretch, std::string_view why) {
    if (applies) rules.need_all_requests(stretch, why);
  };
  const bool has_record_cache = scenario.cluster.node.storage.reads_from_disk();
  need(has_record_cache && faults, Stretch::after_first_fault,
       "a crashed node restarts with a cold cache, which warms up slowly (/cluster/node/memory)");
  need(has_record_cache && workload.popularity().groups.empty(), Stretch::whole_run,
       "the cache contents follow changing key popularity (/cluster/node/memory)");
  need(scenario.clients.hedge.on && scenario.clients.hedge.cancel, Stretch::whole_run,
       "hedged requests cancel each other (/clients/hedge)");
  rules.need_all_requests(workload.can_skip_requests() ? Stretch::adaptation : Stretch::whole_run,
                          workload.needs_every_request());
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
  double requests = expected_requests_in(workload, spans_of_changes(plan));
  for (const PlannedSample& s : plan.samples) {
    requests += expected_requests_in(workload, std::max(kStart, s.from - plan.lead), s.to);
  }
  return full_cost.requests > 0 ? requests / full_cost.requests * full_cost.events : 0;
}

double simulated_fraction_of_full_run(const Workload& workload, const FullRunCost& full_cost,
                                      const SamplePlan& plan, double overload_requests) {
  if (!plan.is_sampled()) return 1;
  const double once = estimated_events_in_samples(workload, full_cost, plan) +
                      overload_requests / full_cost.requests * full_cost.events;
  // A second pass is often needed, unless the first has used up the event budget. With the default
  // budget, an overload may exceed it.
  const double passes = plan.is_single_pass ? once : std::min(2 * once, plan.most_events);
  return std::min(1.0, (plan.may_fail ? passes : std::max(once, passes)) / full_cost.events);
}

SamplePlan plan_samples(const Scenario& scenario, const Workload& workload,
                        const FullRunCost& full_cost, std::size_t sample_count) {
  if (full_cost.events <= sampling_threshold(scenario))
    return plan_wait_of_cell(scenario, workload);
  const auto refusal = [&](const std::string& why) {
    if (scenario.detail != Fields::kAuto) {
      throw UsageError("/detail",
                       fmt::format("a run of {} events cannot be sampled, since {}",
                                   readable_count(full_cost.events), why),
                       "\"all\", or a shorter /duration");
    }
    return SamplePlan{.why_whole = why};
  };
  const SampleRules rules = sample_rules(scenario, workload);
  if (rules.needs_all_in(Stretch::whole_run)) return refusal(rules.needs_all);
  // The peaks of a long run with a varying load need the precision of the larger budget.
  constexpr Duration kLongRun = 10min;
  const bool is_within_budget = full_cost.events <= scenario.simulation_event_budget();
  if (sampling_threshold(scenario) < scenario.simulation_event_budget() &&
      (is_within_budget || scenario.duration <= kLongRun ||
       is_constant_between_changes(scenario))) {
    SamplePlan single = plan_single_pass(scenario, workload, full_cost, rules);
    if (single.why_whole == kSamplesSaveLittle && rules.needs_all_in(Stretch::faults))
      single.why_whole = rules.needs_all;
    if (single.is_sampled() || single.why_whole.empty() || is_within_budget) return single;
  }
  SamplePlan plan = plan_changes(scenario, workload, rules);
  plan.may_fail = scenario.detail != Fields::kAuto;
  const double each = full_cost.events / full_cost.requests;
  const double incident_events = estimated_events_in_samples(workload, full_cost, plan);
  // The default event budget is raised to cover the samples for faults.
  plan.most_events =
      std::max(scenario.simulation_event_budget(),
               plan.may_fail ? 0 : std::ceil(incident_events / kMaxIncidentBudgetShare));
  const bool are_changes_too_long = incident_events > kMaxIncidentBudgetShare * plan.most_events;
  if (are_changes_too_long && rules.needs_all_in(Stretch::faults)) return refusal(rules.needs_all);
  // The predicted overload is uncertain (cache hit rates, for example, show only in the run), so it
  // rejects the run only if the user set an explicit budget.
  if (scenario.detail != Fields::kAuto)
    reject_overload_beyond_budget(scenario, workload, full_cost);
  const double rate =
      workload.expected_until(kStart + scenario.duration) / seconds(scenario.duration);
  const double events_per_sample = rate * seconds(plan.lead + plan.length) * each;
  const double max_samples =
      are_changes_too_long ? 0 : (0.9 * plan.most_events - incident_events) / events_per_sample;
  if (max_samples < kMinPlannedSamples && scenario.detail == Fields::kAuto) {
    return refusal(fmt::format("{} events are too few for samples of {}",
                               readable_count(plan.most_events),
                               readable_us(seconds(plan.length) * 1e6)));
  }
  if (max_samples < kMinPlannedSamples) {
    const double min_events =
        std::max((incident_events + kMinPlannedSamples * events_per_sample) / 0.9,
                 incident_events / kMaxIncidentBudgetShare);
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
  if (sample_count < kMinPlannedSamples / 2) return {.why_whole = kSamplesSaveLittle};
  spread_samples_between_changes(scenario, workload, sample_count, plan);
  finish_sample_plan(plan);
  return plan;
}

std::size_t sample_count_for_rerun(const SamplePlan& plan, double max_relative_error,
                                   double budget_in_passes) {
  if (!plan.is_sampled() || plan.is_single_pass || max_relative_error <= kTargetSamplingError)
    return 0;
  // The error shrinks with the square root of the number of samples. 20% extra is a safety margin.
  const double needed = 1.2 * (max_relative_error / kTargetSamplingError) *
                        (max_relative_error / kTargetSamplingError);
  const double times = std::min(needed, 0.9 * budget_in_passes);
  if (times < kMinPassGrowth) return 0;
  return static_cast<std::size_t>(times * static_cast<double>(plan.samples.size()));
}

}  // namespace shardsim
