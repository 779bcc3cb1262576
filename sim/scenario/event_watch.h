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

  std::optional<double> shift_at_s;  ///< see RunEvents

 private:
  friend class EventWatch;
  bool has_baseline_{};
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
  /// `cache` has the reads of the front caches since the start.
  void observe(Duration now, const CacheReads& cache);
  /// Whether the config asks to end once the last event has settled, or certainly will not, and
  /// that is now known.
  bool ends_run() const { return ends_run_; }
  /// `sampled` is the workload of a sampled run, by which its counts are scaled; otherwise null.
  MeasuredEvents measured(Duration now, const Workload* sampled) const;

 private:
  void read_backlogs(Duration now);
  PhaseJudge phase_judge(Duration now) const;
  bool is_last_event_decided(Duration now) const;
  /// Sets the event's errors, and returns the factor by which its requests were thinned out.
  double scale_sampled_phase(std::size_t phase, const Workload& workload,
                             EventMetrics& event) const;
  PhaseDemand demand_of_phase(std::size_t phase, const PhaseDemandMeter::Peak& peak,
                              double scale) const;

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
};

}  // namespace shardsim
