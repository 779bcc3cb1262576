#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "sim/metrics/event_metrics.h"
#include "sim/scenario/event_intervals.h"
#include "sim/scenario/phase_demand.h"
#include "sim/scenario/phase_judge.h"
#include "sim/scenario/scenario.h"

namespace shardsim {

struct FinishedRun;

/// The events of a finished run.
class MeasuredEvents {
 public:
  /// With their recovery times.
  RunEvents metrics() const;
  bool has_capped_demand() const;
  /// Replaces the demands that saturation has capped; see excess_demand.h. A phase that
  /// needs more than its machines have misses throughout, even if its queues still absorb that.
  void measure_excess_demand(const Scenario& scenario, const FinishedRun& finished);
  const std::vector<PhaseDemand>& demands() const { return demands_; }

  // See RunEvents.
  std::optional<double> shift_at_s;
  SkippedTime skipped;

 private:
  friend class EventWatch;
  bool has_baseline_{};
  bool is_cut_short_{};
  std::vector<EventMetrics> phases_;  ///< without their demands and recovery times
  std::vector<PhaseDemand> demands_;
  std::vector<JudgedInterval> intervals_;
};

/// Measures the effect of each of a run's timed_events_of().
class EventWatch {
 public:
  /// The parts of a run that it reads.
  struct Parts {
    const Cluster& cluster;
    const WaitLog& waits;
    const System& system;
    RequestLog& log;  ///< gets all requests
  };
  /// Null for a run without events or with over 200, and for a short run, whose times are
  /// compressed.
  static std::unique_ptr<EventWatch> of_run(const Scenario& scenario, const Parts& parts);
  EventWatch(const Scenario& scenario, const Parts& parts, std::vector<EventName> events);

  RequestLog& request_log() { return requests_; }
  /// The time since the start at which observe() is due.
  Duration next_look() const;
  struct Look {
    Duration now{};
    CacheReads cache{};  ///< the reads of the front caches since the start
    // Either can be false only in a sampled run.
    bool has_valid_backlogs{true};
    bool can_end_run{true};
  };
  void observe(const Look& look);
  void add(const SkippedRequests& skipped) { requests_.add(skipped); }
  /// Whether the config asks to end once the last event has settled, or certainly will not, and
  /// that is now known.
  bool ends_run() const { return ends_run_; }
  MeasuredEvents measured(Duration now) const;

 private:
  void read_backlogs(Duration now, bool are_valid);
  PhaseJudge phase_judge(Duration now) const;
  bool is_last_event_decided(Duration now) const;
  bool is_overloaded_since_baseline(Duration now) const;
  PhaseDemand demand_of_phase(std::size_t phase, const PhaseDemandMeter::Peak& peak) const;

  const Scenario& scenario_;
  const Cluster& cluster_;
  const System& system_;
  bool has_baseline_;
  std::vector<EventName> phases_;
  EventIntervals requests_;
  Goal goal_;
  std::vector<IntervalLevels> levels_;   ///< by interval; allocated at the first look
  std::size_t ended_{};                  ///< the intervals that have ended
  std::vector<Backlog> usual_backlogs_;  ///< the highest levels of the baseline
  Duration last_unusual_backlog_{};
  PhaseDemandMeter meter_;
  Duration meter_begins_;                                       ///< the next time at which it does
  std::vector<std::optional<PhaseDemandMeter::Peak>> demands_;  ///< of the phases that have ended
  Duration next_decision_;
  std::optional<double> queued_at_first_decision_;  ///< the jobs on all nodes
  bool ends_run_{};
  /// When to test for an overload that began before the events; Duration::max() for never.
  Duration next_overload_test_;
  bool is_cut_short_{};
};

}  // namespace shardsim
