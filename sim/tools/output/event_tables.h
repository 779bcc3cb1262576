#pragma once

#include <span>
#include <string>
#include <string_view>

#include "sim/metrics/event_metrics.h"
#include "sim/tools/output/data_table.h"
#include "sim/tools/results/design_names.h"
#include "sim/tools/results/expectations.h"

namespace shardsim {

/// A row for the time before the events, and one for each. No rows if `run` is null.
DataTable event_table(const RunEvents* run);

/// The events by designs, each under its worst seed. With more than three designs, these are the
/// rows, and the columns are the events that take time to recover from. No rows without events, or
/// for a large sweep.
DataTable events_by_design_table(const Ranking& ranking, const DesignNames& names, bool verbose);

/// The slowest events of the best design in full, if events_by_design_table() has only recoveries.
DataTable events_of_best_design_table(const Ranking& ranking, const DesignNames& names,
                                      bool verbose);

std::string event_columns_note(std::span<const Expectation> slo);

/// That this subject was overloaded from the start; see RunEvents::is_cut_short.
std::string cut_short_note(std::string_view subject);
/// That note for the designs whose runs ended early; empty if there are none.
std::string cut_short_note(const Ranking& ranking, const DesignNames& names);

bool is_saturated_before_events(const PointRuns& design);

/// How much of the designs' runs was simulated; empty if none has skipped any time.
std::string skipped_time_note(const Ranking& ranking);

/// The event from which a design recovers slowest under any seed; null without events.
const EventMetrics* worst_event_of(const PointRuns& design);

/// "350ms", "never"
std::string recovery_text(const EventMetrics& event);

}  // namespace shardsim
