#include "sim/tools/search/sequential_trial.h"

#include <algorithm>
#include <cmath>

#include "sim/tools/stats/slo.h"

namespace shardsim {

SequentialTrial::SequentialTrial(LoadTestPlan& plan, const Terms& terms)
    : plan_(plan), terms_(terms), budget_s_(plan.budget_s()), watch_(plan.scenario) {
  if (has_cold_start()) plan.scenario.duration += plan.scenario.duration - plan.scenario.warmup;
}

Duration SequentialTrial::time_to_next_look(Duration now) const {
  if (plan_.min_s == 0) return plan_.scenario.duration / 200;
  return std::max(now - plan_.scenario.warmup, Duration{std::llround(1e9 * plan_.min_s)}) / 100;
}

SequentialTrial::Tally SequentialTrial::tally_since(double at_s) const {
  const Tally& from = *std::ranges::lower_bound(tallies_, at_s, {}, &Tally::at_s);
  return {from.at_s, tallies_.back().requests - from.requests,
          tallies_.back().errors - from.errors};
}

double SequentialTrial::error_rate() const {
  const Tally counted = tally_since(has_cold_start() ? window_s() / 2 : 0);
  return counted.errors / std::max(counted.requests, 1.0);
}

bool SequentialTrial::stops(const RunProgress& progress) {
  watch_.observe(progress);
  if (progress.simulated <= plan_.scenario.warmup) return false;
  tallies_.push_back({seconds(progress.simulated - plan_.scenario.warmup),
                      static_cast<double>(progress.requests),
                      static_cast<double>(progress.failed)});
  if (plan_.min_s == 0 || !watch_.can_judge()) return false;
  if (terms_.errors_fail && has_too_many_errors()) return true;
  if (window_s() >= budget_s_) return error_rate() <= kUsualFailures;
  return window_s() >= plan_.min_s && terms_.growth_fails && is_load_decided();
}

/// Whether there are more errors than a whole budget allows. Those of a cold start may end, as a
/// backlog drains or throttled partitions split, so only the second budget's are final.
bool SequentialTrial::has_too_many_errors() const {
  const double allowed = kUsualFailures * tallies_.back().requests * budget_s_ / window_s();
  return tally_since(has_cold_start() ? std::min(budget_s_, window_s()) : 0).errors > allowed;
}

bool SequentialTrial::is_load_decided() {
  const double standard_error = std::sqrt(plan_.variance_s / window_s());
  const double half_width = 2 * standard_error;
  const double excess = terms_.load - 1;
  // Slow queue growth may stop, as coalescing makes requests cheaper. Before hot keys are detected,
  // queues grow even at a sustainable rate.
  if (excess > half_width && !has_cold_start() &&
      !watch_.what_grows("node", std::max(excess / 3, half_width)).empty())
    return true;
  const bool is_load_known =
      standard_error <= terms_.precision || terms_.load + half_width < kConfirmBelow;
  has_passed_early_ =
      terms_.precision > 0 && is_load_known && error_rate() == 0 &&
      (excess > 0 || std::ranges::max(watch_.max_utilizations().values) <= kSaturated) &&
      watch_.what_grows().empty();
  return has_passed_early_;
}

}  // namespace shardsim
