#include "sim/tools/search/sequential_trial.h"

#include <algorithm>
#include <cmath>

#include "sim/tools/stats/slo.h"

namespace shardsim {

SequentialTrial::SequentialTrial(LoadTestPlan& plan, const Terms& terms)
    : plan_(plan),
      terms_(terms),
      watch_(plan.scenario),
      opened_{.simulated = plan.scenario.warmup} {
  if (plan.max_s > plan.full_s && terms.errors_fail)
    plan.scenario.duration = plan.scenario.warmup + Duration{std::llround(1e9 * plan.max_s)};
}

Duration SequentialTrial::time_to_next_look(Duration now) const {
  if (plan_.min_s == 0) return plan_.scenario.duration / 200;
  return std::max(now - opened_.simulated, Duration{std::llround(1e9 * plan_.min_s)}) / 100;
}

bool SequentialTrial::stops(const RunProgress& progress) {
  watch_.observe(progress);
  requests_ = static_cast<double>(progress.requests - opened_.requests);
  errors_ = static_cast<double>(progress.failed - opened_.failed);
  if (plan_.min_s == 0 || !watch_.can_judge()) return false;
  const double window_s = seconds(progress.simulated - opened_.simulated);
  // No further request can undo these errors before the window is full.
  if (terms_.errors_fail && error_rate() > kUsualFailures * std::max(1.0, plan_.full_s / window_s))
    return stops_after_errors(progress, window_s);
  return window_s >= plan_.min_s && is_load_decided(window_s);
}

/// Errors from a cold start do not limit the steady state: the backlog from before hot keys were
/// detected may still be draining, or throttled partitions splitting.
bool SequentialTrial::stops_after_errors(const RunProgress& progress, double window_s) {
  if (plan_.max_s <= plan_.full_s) return true;
  const bool is_full = window_s >= plan_.full_s;
  const bool is_recovering =
      window_s >= plan_.min_s && (watch_.shows_cold_start() || (terms_.by_quota && is_full));
  if (!is_recovering || seconds(progress.duration - progress.simulated) < plan_.full_s)
    return is_full;
  opened_ = progress;
  watch_ = GrowthWatch{plan_.scenario};
  return false;
}

bool SequentialTrial::is_load_decided(double window_s) {
  if (window_s >= plan_.full_s) return true;
  if (!terms_.growth_fails) return false;
  const double excess = terms_.load - 1;
  const double half_width = 2 * kDemandPrecision * std::sqrt(plan_.precise_s / window_s);
  // A queue that rises far slower than predicted may level off, as requests get cheaper.
  if (excess > half_width && !watch_.what_grows("node", std::max(excess / 3, half_width)).empty())
    return true;
  has_passed_early_ =
      terms_.may_pass_early && errors_ == 0 &&
      half_width <= std::max(-excess, 2 * kCoarsePrecision) &&
      (excess > 0 || std::ranges::max(watch_.max_utilizations().values) <= kSaturated) &&
      watch_.what_grows().empty();
  return has_passed_early_;
}

}  // namespace shardsim
