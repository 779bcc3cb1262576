#include "sim/engine/rate_steps.h"

#include <algorithm>

namespace shardsim {

std::string validate_rate_steps(const std::vector<RateStep>& steps) {
  if (steps.empty()) return "the list of steps is empty; give at least one, at 0s";
  if (steps.front().at != Duration{0}) return "the first step must be at 0s, when the run begins";
  for (std::size_t i = 1; i < steps.size(); ++i) {
    if (steps[i].at <= steps[i - 1].at) return "each step must be later than the one before it";
  }
  const auto none = [](const RateStep& s) { return !(s.rate.per_second > 0); };
  return std::ranges::all_of(steps, none) ? "no step has a rate above 0" : "";
}

Rate mean_rate(const std::vector<RateStep>& steps, Duration run_duration) {
  if (run_duration <= Duration{0}) return steps.front().rate;
  double events = 0;
  for (std::size_t i = 0; i < steps.size() && steps[i].at < run_duration; ++i) {
    const Duration end =
        i + 1 < steps.size() ? std::min(steps[i + 1].at, run_duration) : run_duration;
    events += steps[i].rate.per_second * static_cast<double>((end - steps[i].at).count());
  }
  return Rate{events / static_cast<double>(run_duration.count())};
}

}  // namespace shardsim
