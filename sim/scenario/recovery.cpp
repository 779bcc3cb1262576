#include "sim/scenario/recovery.h"

#include <algorithm>
#include <optional>

namespace shardsim {

Recovery recovery_of_phase(std::span<const JudgedInterval> intervals, std::size_t phase) {
  constexpr double kConfirmingShare = 0.2;
  const auto first = std::ranges::find(intervals, phase, &JudgedInterval::phase);
  if (first == intervals.end()) return {};
  Duration healthy_since = first->start;
  double healthy_requests = 0;
  std::optional<std::size_t> missing_phase;
  const auto is_confirmed = [&] {
    double requests = 0;
    for (const JudgedInterval& interval : intervals)
      requests += interval.phase == missing_phase ? interval.requests : 0;
    return !missing_phase ||
           (healthy_requests > 0 &&
            healthy_requests >= std::min(kRequestsPerSpan, kConfirmingShare * requests));
  };
  Recovery recovery;
  for (auto interval = first; interval != intervals.end(); ++interval) {
    if (interval != first && interval->phase != interval[-1].phase && is_confirmed()) break;
    if (!interval->misses) {
      healthy_requests += interval->requests;
    } else if (interval->start - healthy_since >= kHealthyTime && is_confirmed()) {
      recovery.later_miss_s = seconds(interval->start);
      break;
    } else {
      healthy_since = interval->end;
      healthy_requests = 0;
      missing_phase = interval->phase;
    }
  }
  recovery.time_s = is_confirmed() ? seconds(healthy_since - first->start) : kInfinite;
  return recovery;
}

}  // namespace shardsim
