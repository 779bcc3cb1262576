#pragma once

#include <cstddef>
#include <span>

#include "sim/engine/units.h"
#include "sim/metrics/metric_sink.h"

namespace shardsim {

/// A span of requests needs this many to be judged: it then has ten beyond its p99, and may have
/// one error.
inline constexpr double kRequestsPerSpan = 1000;
/// A miss after so long a healthy time has another cause than the event.
inline constexpr Duration kHealthyTime{5'000'000'000};

/// An interval of EventIntervals, with the verdict on the span of requests that begins with it.
struct JudgedInterval {
  Duration start{};
  Duration end{};
  std::size_t phase{};
  double requests{};
  bool misses{};
};

struct Recovery {
  double time_s{kUnknown};  ///< infinite if the intervals end before; unknown without any
  double later_miss_s{kUnknown};
};

/// The time from the start of a phase to the end of its last miss. If the phase ends in a miss, the
/// recovery goes on in the next ones. It counts only if enough healthy requests follow: a span, or
/// a fifth of those in the phase of the last miss.
Recovery recovery_of_phase(std::span<const JudgedInterval> intervals, std::size_t phase);

}  // namespace shardsim
