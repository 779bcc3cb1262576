#include "sim/scenario/event_watch.h"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <utility>

#include "sim/cluster/cluster.h"
#include "sim/metrics/utilization_levels.h"
#include "sim/scenario/challenge_bounds.h"
#include "sim/scenario/excess_demand.h"
#include "sim/scenario/time_scales.h"
#include "sim/scenario/timed_events.h"

namespace shardsim {

namespace {

/// Looks keep this distance from events, so that it is clear which side they see.
constexpr Duration kBesideEvent{1};
constexpr Duration kBetweenDecisions = std::chrono::seconds{1};

/// A challenge's warm-up includes its event, so its baseline is the second half of the time before.
Duration start_of_baseline(const Scenario& scenario, Duration first_event) {
  return scenario.warmup < first_event ? scenario.warmup : first_event / 2;
}

std::vector<EventName> with_baseline(const Scenario& scenario, std::vector<EventName> events) {
  if (events[0].at > kBesideEvent)
    events.insert(events.begin(), {start_of_baseline(scenario, events[0].at), ""});
  return events;
}

std::vector<Duration> starts_of_phases(const std::vector<EventName>& phases) {
  std::vector<Duration> starts;
  for (const EventName& phase : phases) starts.push_back(phase.at);
  return starts;
}

double queued_jobs_of(const Cluster& cluster) {
  double jobs = 0;
  for (std::uint32_t i = 0; i < cluster.size(); ++i) jobs += cluster[NodeId{i}].queue_length();
  return jobs;
}

/// Whether a cluster that is overloaded at this time might not be later.
bool may_be_relieved_after(const Scenario& scenario, Duration time) {
  const TimeScales scales = time_scales_of(scenario);
  const auto adds_capacity = [](const EventConfig& e) { return e.add_nodes || !e.resize.empty(); };
  const auto lowers_rate = [&](const RateStep& s) { return s.rate < scales.rate->usual; };
  return scenario.cluster.autoscaling.on || scenario.system_properties().has_planner ||
         std::max(scales.adapts_in, scales.fills_in) > time / 2 || scales.drifts ||
         std::ranges::any_of(scenario.events, adds_capacity) ||
         (scales.has_changing_rate() &&
          (scales.rate->steps.empty() || std::ranges::any_of(scales.rate->steps, lowers_rate)));
}

}  // namespace

RunEvents MeasuredEvents::metrics() const {
  RunEvents run{.shift_at_s = shift_at_s, .skipped = skipped, .is_cut_short = is_cut_short_};
  for (std::size_t phase = 0; phase < phases_.size(); ++phase) {
    EventMetrics event = phases_[phase];
    event.demand = demands_[phase].peak.demand;
    event.resource = demands_[phase].peak.resource;
    event.is_demand_capped = demands_[phase].is_capped;
    if (phase == 0 && has_baseline_) {
      if (!std::isnan(event.worst_p99_us)) run.before = event;
      continue;
    }
    const Recovery recovery = recovery_of_phase(intervals_, phase);
    event.recovery_s = recovery.time_s;
    event.later_miss_s = recovery.later_miss_s;
    run.events.push_back(std::move(event));
  }
  return run;
}

bool MeasuredEvents::has_capped_demand() const {
  return std::ranges::any_of(demands_, &PhaseDemand::is_capped);
}

void MeasuredEvents::measure_excess_demand(const Scenario& scenario, const FinishedRun& finished) {
  measure_excess_demand_of_phases(scenario, finished, demands_);
  for (JudgedInterval& interval : intervals_)
    interval.misses |= demands_[interval.phase].peak.demand > 1;
}

std::unique_ptr<EventWatch> EventWatch::of_run(const Scenario& scenario, const Parts& parts) {
  if (scenario.challenge.demand_threshold) return nullptr;
  std::vector<EventName> events = timed_events_of(scenario);
  if (events.empty() || events.size() > kMaxMeasuredEvents) return nullptr;
  return std::make_unique<EventWatch>(scenario, parts, std::move(events));
}

EventWatch::EventWatch(const Scenario& scenario, const Parts& parts, std::vector<EventName> events)
    : scenario_(scenario),
      cluster_(parts.cluster),
      system_(parts.system),
      has_baseline_(events[0].at > kBesideEvent),
      phases_(with_baseline(scenario, std::move(events))),
      requests_(parts.log, parts.waits, scenario.operations().size(), starts_of_phases(phases_),
                scenario.duration),
      goal_{read_request_bounds(scenario)},
      meter_(parts.cluster, parts.system, scenario.cluster),
      meter_begins_(phases_[0].at + kBesideEvent),
      demands_(phases_.size()),
      next_decision_(phases_.back().at + kHealthyTime),
      next_overload_test_(has_baseline_ && !may_be_relieved_after(scenario, phases_[1].at)
                              ? phases_[1].at + kBetweenDecisions
                              : Duration::max()) {}

Duration EventWatch::next_look() const {
  if (ended_ == requests_.intervals().size()) return Duration::max();
  return std::min(meter_begins_, requests_.intervals()[ended_].end - kBesideEvent);
}

void EventWatch::observe(const Look& look) {
  const Duration now = look.now;
  const std::vector<EventIntervals::Interval>& intervals = requests_.intervals();
  const EventIntervals::Interval& interval = intervals[ended_];
  if (now >= meter_begins_) {
    meter_.begin(now);
    // The end of the warm-up resets the counters.
    meter_begins_ = now <= scenario_.warmup ? scenario_.warmup + kBesideEvent : Duration::max();
  }
  if (now < interval.end - kBesideEvent) return;
  read_backlogs(now, look.has_valid_backlogs);
  levels_[ended_++].cache = look.cache;
  if (ended_ < intervals.size() && intervals[ended_].phase != interval.phase) {
    demands_[interval.phase] = meter_.peak(now);
    meter_begins_ = interval.end + kBesideEvent;
  }
  if (!scenario_.recovery.ends_run || !look.can_end_run) return;
  if (now >= next_overload_test_ && meter_begins_ == Duration::max()) {
    next_overload_test_ = Duration::max();
    ends_run_ = is_cut_short_ = is_overloaded_since_baseline(now);
  }
  if (ends_run_ || now < next_decision_) return;
  next_decision_ = now + kBetweenDecisions;
  if (!queued_at_first_decision_) queued_at_first_decision_ = queued_jobs_of(cluster_);
  ends_run_ = is_last_event_decided(now);
}

/// Systems allocate memory when they describe their backlogs, which a steady state must not. So the
/// levels of an event are read only until they have been usual for five seconds.
void EventWatch::read_backlogs(Duration now, bool are_valid) {
  if (levels_.empty()) {
    if (has_baseline_) usual_backlogs_ = backlogs_of(system_);
    levels_.assign(requests_.intervals().size(), {usual_backlogs_});
  }
  const std::size_t phase = requests_.intervals()[ended_].phase;
  if (!are_valid || now - std::max(last_unusual_backlog_, phases_[phase].at) > kHealthyTime) return;
  std::vector<Backlog>& backlogs = levels_[ended_].backlogs;
  update_backlogs(system_, backlogs);
  for (std::size_t i = 0; i < backlogs.size(); ++i) {
    double& usual = usual_backlogs_[i].value;
    if (phase == 0 && backlogs[i].value > usual) {
      usual = backlogs[i].value;
      last_unusual_backlog_ = now;
    }
    if (is_backlog_above(backlogs[i], usual, 0)) last_unusual_backlog_ = now;
  }
}

PhaseJudge EventWatch::phase_judge(Duration now) const {
  return {requests_, std::span{levels_}.first(ended_), scenario_.operations(), goal_, has_baseline_,
          now};
}

/// It has settled after five healthy seconds. It will not if it still misses on saturated machines
/// after twice that time, and after any time that the design needs to adapt, unless queues drain.
bool EventWatch::is_last_event_decided(Duration now) const {
  const std::size_t last = phases_.size() - 1;
  std::vector<JudgedInterval> judged;
  phase_judge(now).judge_phase(last, judged);
  const double elapsed_s = seconds(now - phases_[last].at);
  const double recovery_s = recovery_of_phase(judged, last).time_s;
  if (std::isfinite(recovery_s)) return elapsed_s >= recovery_s + seconds(kHealthyTime);
  const double adapts_s =
      seconds(scenario_.system_part<RunEstimates>().sample_rules(false).adapts_in +
              scenario_.system_properties().failover_time);
  constexpr double kDrained = 0.9;
  const bool drains = queued_jobs_of(cluster_) < kDrained * queued_at_first_decision_.value_or(0);
  return !drains && meter_.peak(now).of_machines.demand > kSaturated &&
         elapsed_s >= 2 * seconds(kHealthyTime) + adapts_s;
}

/// Such a design cannot recover, and an overload is the slowest thing to simulate.
bool EventWatch::is_overloaded_since_baseline(Duration now) const {
  if (!demands_[0] || demands_[0]->of_machines.demand <= kSaturated ||
      meter_.peak(now).of_machines.demand <= kSaturated)
    return false;
  std::vector<JudgedInterval> judged;
  phase_judge(now).judge_phase(0, judged);
  if (judged.empty() || !judged.back().misses) return false;
  phase_judge(now).judge_phase(requests_.intervals()[ended_ - 1].phase, judged);
  return judged.back().misses;
}

PhaseDemand EventWatch::demand_of_phase(std::size_t phase,
                                        const PhaseDemandMeter::Peak& peak) const {
  PhaseDemand demand{.start = phases_[phase].at, .peak = peak.of_machines};
  double started = 0;
  for (std::size_t i = 0; i < ended_; ++i) {
    if (requests_.intervals()[i].phase != phase) continue;
    demand.end = requests_.intervals()[i].end;
    for (const RequestTally& tally : requests_.requests_in(i)) started += tally.started();
  }
  demand.rate_per_s = ratio(started, seconds(demand.end - demand.start));
  demand.is_capped = demand.peak.demand > kSaturated;
  // Some work counts when it is queued.
  if (demand.peak.demand > 1) demand.peak.demand = 1;
  if (peak.of_consumers.demand > demand.peak.demand) demand.peak = peak.of_consumers;
  return demand;
}

MeasuredEvents EventWatch::measured(Duration now) const {
  MeasuredEvents run;
  run.has_baseline_ = has_baseline_;
  run.is_cut_short_ = is_cut_short_;
  const PhaseJudge judge = phase_judge(now);
  for (std::size_t phase = 0; ended_ > 0 && phase <= requests_.intervals()[ended_ - 1].phase;
       ++phase) {
    EventMetrics& event = run.phases_.emplace_back(judge.judge_phase(phase, run.intervals_));
    event.name = phases_[phase].name;
    event.at_s = seconds(phases_[phase].at);
    event.errors = std::round(requests_.errors_caused_in(phase));
    run.demands_.push_back(
        demand_of_phase(phase, demands_[phase] ? *demands_[phase] : meter_.peak(now)));
  }
  for (JudgedInterval& interval : run.intervals_)
    interval.misses |= run.demands_[interval.phase].peak.demand > 1;
  for (std::size_t phase = has_baseline_ ? 1 : 0; phase < run.phases_.size(); ++phase) {
    if (phases_[phase].at < scenario_.warmup) continue;
    judge.measure_interval_of_event(phase, recovery_of_phase(run.intervals_, phase).time_s,
                                    run.phases_[phase]);
  }
  return run;
}

}  // namespace shardsim
