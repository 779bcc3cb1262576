#include "sim/tools/search/sequential_trial.h"

#include <algorithm>
#include <cmath>

#include "sim/scenario/certain_overload.h"
#include "sim/tools/stats/slo.h"

namespace shardsim {

Duration SequentialTrial::time_to_next_look(Duration now) const {
  if (plan_.min_s == 0) return plan_.scenario.duration / 200;
  return std::max(now - plan_.scenario.warmup, Duration{std::llround(1e9 * plan_.min_s)}) / 100;
}

bool SequentialTrial::stops(const RunProgress& progress) {
  watch_.observe(progress);
  window_s_ = seconds(progress.simulated - plan_.scenario.warmup);
  certain_overload_ = excess_of_request_memory(*progress.cluster);
  if (certain_overload_) return true;
  if (plan_.min_s == 0 || !watch_.can_judge()) return false;
  const double requests_in_budget =
      static_cast<double>(progress.requests) * plan_.budget_s() / window_s_;
  if (terms_.errors_fail &&
      static_cast<double>(progress.failed) > kUsualFailures * requests_in_budget)
    return true;
  return window_s_ >= plan_.min_s && window_s_ < plan_.budget_s() && terms_.growth_fails &&
         is_load_decided(progress.failed > 0);
}

bool SequentialTrial::is_load_decided(bool has_errors) {
  const double standard_error = std::sqrt(plan_.variance_s / window_s());
  const double half_width = 2 * standard_error;
  const double excess = terms_.load - 1;
  // Above the bound, a queue must rise by two standard errors of the offered work, and by a third
  // of the predicted excess: at 1.3 times the bound, by 10% of the work. Slower growth may stop, as
  // coalescing makes requests cheaper.
  if (excess > half_width &&
      !watch_.what_grows(ResourceKind::cpu, std::max(excess / 3, half_width)).empty())
    return true;
  // The precision is 3% in a bisection of the rate, and 1.5% for a cluster size or to confirm a
  // bound with rare requests. It is 0, which forbids an early pass, under an SLO and where a pass
  // would refute the bound. A load that is clearly below the bound needs no particular precision.
  const bool is_load_known =
      standard_error <= terms_.precision || terms_.load + half_width < kConfirmBelow;
  has_passed_early_ =
      terms_.precision > 0 && is_load_known && !has_errors &&
      (excess > 0 || std::ranges::max(watch_.max_utilizations().values) <= kSaturated) &&
      watch_.what_grows().empty();
  return has_passed_early_;
}

}  // namespace shardsim
