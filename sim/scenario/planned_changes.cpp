#include "sim/scenario/planned_changes.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

#include "sim/cluster/incidents.h"
#include "sim/cluster/stated_assumptions.h"
#include "sim/scenario/scenario.h"
#include "sim/scenario/time_scales.h"
#include "sim/scenario/timed_events.h"

namespace shardsim {

namespace {

/// More steps are a curve, which samples follow.
constexpr std::size_t kMaxStepsAsChanges = 25;

bool may_cause_missed_writes(const EventConfig& event) {
  return event.makes_nodes_unreachable() || event.loss;
}

bool has_rate_in_steps(const TimeScales& scales) {
  return scales.has_changing_rate() && !scales.rate->steps.empty() &&
         scales.rate->period == Duration{0} && scales.rate->steps.size() <= kMaxStepsAsChanges;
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

class ChangeList {
 public:
  ChangeList(const Scenario& scenario, const SampleRules& rules)
      : scenario_(scenario), rules_(rules), timers_(rules.failure_timers) {
    const Duration detection = failure_detection_delay(scenario.cluster);
    // Phi accrual counts from a node's last heartbeat.
    const Duration spread = scenario.cluster.detector == DetectorKind::timeout
                                ? Duration{0}
                                : scenario.cluster.heartbeat;
    timers_.push_back({std::max(detection - spread, Duration{0}), detection});
    const auto faults = std::ranges::count_if(scenario.events, &may_cause_missed_writes);
    // Writes that only one node has pile up during a fault, and a second one may drop them.
    const bool may_drop_many_writes =
        rules.acknowledges_before_replicating &&
        (faults > 1 || !scenario.faults.empty() ||
         std::ranges::any_of(scenario.events, [](const EventConfig& e) {
           return e.has_partition || !e.cut_off.empty();
         }));
    needs_whole_faults_ = may_drop_many_writes || rules.needs_all_in(Stretch::faults);
  }

  std::vector<PlannedChange> list() && {
    add_changes_of_load();
    for (const EventConfig& event : scenario_.events) add_event(event);
    const bool loses_disks = std::ranges::contains(
        scenario_.faults, RandomFault::crash_and_lose_disk, &FaultConfig::what);
    for (const TimeSpan& fault :
         random_fault_intervals(scenario_.cluster, scenario_.events, scenario_.faults,
                                scenario_.seed, scenario_.duration))
      add_fault(fault.from - kStart, fault.to - kStart, loses_disks);
    std::ranges::stable_sort(changes_, {}, [](const PlannedChange& c) { return c.span.from; });
    return std::move(changes_);
  }

 private:
  /// From `earliest` to `latest` after the time `at`, as far as that lies in the run.
  void add(Duration at, Duration earliest, Duration latest, bool is_of_load = false) {
    const Duration left = scenario_.duration - at;
    if (earliest < left)
      changes_.push_back(
          {{kStart + at + earliest, kStart + at + std::min(latest, left)}, is_of_load});
  }

  void add_changes_of_load() {
    // A key that gets hot within one window of the detector is found at the end of the next.
    const Duration adapts_in = std::min(rules_.adapts_in, scenario_.duration);
    const Duration adaptation = std::max(2 * adapts_in - 2 * rules_.fills_in, Duration{0});
    const auto add_at = [&](Duration at, Duration ramp = {}) {
      add(at, {}, std::min(ramp, scenario_.duration) + adaptation, true);
    };
    add_at(Duration{0});
    add(scenario_.warmup, {}, {}, true);
    const TimeScales scales = time_scales_of(scenario_);
    for (const TimedChange& change : scales.changes) {
      add_at(change.at, change.ramp);
      if (change.lasts && *change.lasts < scenario_.duration) add_at(change.at + *change.lasts);
    }
    if (has_rate_in_steps(scales)) {
      for (const RateStep& step : scales.rate->steps) add_at(step.at);
    }
    for (const EventName& event : timed_events_of(scenario_)) add(event.at, {}, {}, true);
  }

  void add_event(const EventConfig& event) {
    if (!event.restart.empty()) {
      const Duration downtime = event.lasting.value_or(Duration{0});
      for (std::size_t turn = 0; turn < event.restarted.size(); ++turn) {
        const Duration at = event.time_of_restart(turn);
        add(at, {}, Incidents::drain_time_of_restart(downtime));
        add_fault(at, at + downtime, false);
      }
      return;
    }
    // A `restore` is a change of its own, and may end only a part of the fault.
    const Duration end = event.lasting ? event.at + *event.lasting : scenario_.duration;
    if (may_cause_missed_writes(event)) return add_fault(event.at, end, event.disk == Disk::lost);
    add(event.at, {}, {});
    add(end, {}, {});
  }

  void add_fault(Duration from, Duration to, bool loses_disks) {
    // A lost disk loses writes of any age.
    if (loses_disks) add(Duration{0}, {}, from);
    add(from, {},
        rules_.needs_all_in(Stretch::after_first_fault) ? scenario_.duration
        : needs_whole_faults_                           ? to - from
                                                        : Duration{0});
    add(to, {}, {});
    for (const FailureTimer& timer : rules_.return_timers) add(to, timer.earliest, timer.latest);
    // A leader that has restarted is still replaced by an election.
    for (const FailureTimer& timer : timers_) add(from, timer.earliest, timer.latest);
  }

  const Scenario& scenario_;
  const SampleRules& rules_;
  std::vector<FailureTimer> timers_;
  bool needs_whole_faults_{};
  std::vector<PlannedChange> changes_;
};

}  // namespace

std::vector<PlannedChange> planned_changes_of(const Scenario& scenario, const SampleRules& rules) {
  return ChangeList{scenario, rules}.list();
}

bool is_constant_between_changes(const Scenario& scenario) {
  const TimeScales scales = time_scales_of(scenario);
  return !scenario.cluster.autoscaling.on && !scales.drifts &&
         (!scales.has_changing_rate() || has_rate_in_steps(scales));
}

bool may_miss_writes(const Scenario& scenario) {
  return !scenario.faults.empty() || std::ranges::any_of(scenario.events, &may_cause_missed_writes);
}

Duration end_of_events(const Scenario& scenario) {
  // A fault's effects outlast it by the failure detection and the clients' retries.
  const std::int64_t attempts = std::int64_t{scenario.clients.retries} + 1;
  const Duration recovery = std::max<Duration>(
      5s, 2 * (scenario.cluster.failure_detection + scenario.clients.timeout * attempts));
  Duration end{};
  for (const EventConfig& event : scenario.events) {
    end = std::max(end,
                   std::min(event_end_time(event, scenario.events), scenario.duration) + recovery);
  }
  return end;
}

}  // namespace shardsim
