#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "sim/cluster/counters.h"
#include "sim/cluster/workload.h"
#include "sim/metrics/design_checks.h"
#include "sim/metrics/event_metrics.h"
#include "sim/scenario/backlogs.h"
#include "sim/scenario/event_intervals.h"
#include "sim/scenario/recovery.h"

namespace shardsim {

/// The state of a run at the end of an interval.
struct IntervalLevels {
  std::vector<Backlog> backlogs{};
  CacheReads cache{};  ///< since the start of the run
};

/// Whether a backlog has left its `usual` level. It may always hold the requests of 50 ms at this
/// rate, or lag by that time.
bool is_backlog_above(const Backlog& backlog, double usual, double rate);

/// Applies judge() to the spans of requests in a run's phases, and compares their backlogs and hit
/// ratios with those before the first event.
class PhaseJudge {
 public:
  /// `levels` has an entry for each interval that has ended at `now`. With `has_baseline`, the
  /// first phase is the time before the events. If the goal bounds no latency, p99 may be twice
  /// that of the baseline, or a quarter above its p99.9.
  PhaseJudge(const EventIntervals& requests, std::span<const IntervalLevels> levels,
             std::span<const Operation> operations, Goal goal, bool has_baseline, Duration now);

  /// Appends the phase's intervals, and returns its worst p99, backlog and hit ratio.
  EventMetrics judge_phase(std::size_t phase, std::vector<JudgedInterval>& judged) const;
  /// Sets the values by which the SLO judges an event. Its interval ends five seconds after the
  /// recovery, or when it has enough requests for the SLO's percentiles, or at the next event.
  void measure_interval_of_event(std::size_t phase, double recovery_s, EventMetrics& event) const;

 private:
  /// Consecutive intervals.
  struct Span {
    std::size_t first{};
    std::size_t end{};
    std::vector<RequestTally> by_operation{};
    RequestTally all{};
    double open{};  ///< in flight, and so counted with their age
  };
  /// From `first` until it has `requests` and has lasted `min_length_s`, or its phase ends.
  Span span_from(std::size_t first, double requests, double min_length_s = 0) const;
  std::size_t first_interval_of(std::size_t phase) const;
  /// Lists the levels of the event's backlog in `whole`, until it is back.
  void list_backlog_levels(const Span& whole, std::size_t last_above, EventMetrics& event) const;
  Measurement measured(const Span& span) const;
  CacheReads cache_reads_in(const Span& span) const;
  double rate_in(const Span& span) const;
  bool has_lost_hits(const Span& span) const;
  /// Whether a backlog is above its earlier level after the interval; the highest goes into
  /// `event`.
  bool has_backlog(std::size_t interval, double rate, EventMetrics& event) const;
  /// Whether it is above for less than a second, and not since the first second of the phase
  /// `whole`. One large request does that at any time.
  bool is_passing_backlog(std::size_t interval, const Span& whole) const;
  void raise_worst_p99(const Span& span, double min_requests, EventMetrics& event) const;

  const EventIntervals& requests_;
  std::span<const IntervalLevels> levels_;
  std::span<const Operation> operations_;
  Goal goal_;
  std::size_t stated_bounds_{goal_.slo.size()};
  Duration now_;
  Span baseline_;  ///< empty if there is none
};

}  // namespace shardsim
