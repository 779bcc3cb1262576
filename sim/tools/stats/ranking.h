#pragma once

#include <span>
#include <string>
#include <vector>

#include "sim/tools/stats/verdicts.h"

namespace shardsim {

/// The metric that says how many requests a second a design carries.
inline constexpr const char* kCarried = "/metrics/hotspot/carried_per_s";

/// The p99 latency of all requests.
inline constexpr const char* kOverallLatency = "/metrics/requests/latency_us/p99";

/// The share of all requests that failed, or had no answer for too long.
inline constexpr const char* kFailedRequests = "/metrics/requests/latency_us/never_fraction";

/// How many requests a second were answered as asked.
inline constexpr const char* kGoodput = "/metrics/requests/goodput_per_s";

/// What a config wants of its designs, which are the points of its sweep.
struct Demands {
  /// Bounds that a design must keep to; may be empty. See read_objective().
  std::vector<Expectation> objective{};
  /// What the config's columns show, as names of ShownFigure: it is what the user asks about.
  std::vector<std::string> shown{};
  /// Differences below this part of the better figure decide nothing.
  double matters{0.1};
};

struct Recommendation {
  std::string text;  ///< in one or a few sentences; empty if nothing can be compared
  /// More runs would change nothing: each design is surely better, or surely as good.
  bool certain{};
};

/// Recommends a design by what happened in its runs. Those that break the objective are out. Of the
/// others, the best is the one with the fewest failures, among equals the one with the best shown
/// figures, in their order, and then the one that serves the most. If the runs don't tell designs
/// apart, what each would carry decides, and then the p99 latency. A difference decides only if it
/// is certain and matters; a design whose runs vary too much is unknown, and not the best. If
/// designs are equally good, the text names them, and says what else differs.
///
/// Nobody can choose the workload, events and faults. If they are swept together with what one can
/// choose, there is a recommendation for each combination of their values.
Recommendation recommend(std::span<const JudgedRun> runs, const Demands& demands,
                         double false_alarm = kUsualFalseAlarm);

}  // namespace shardsim
