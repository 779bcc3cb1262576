#include "tests/random/swarm/survival_bounds.h"

#include <algorithm>
#include <cmath>

namespace shardsim::swarm {

SurvivalBounds::SurvivalBounds(const std::vector<Period>& durations, std::size_t failed,
                               Nanos end_of_run) {
  const Nanos age_resolution = std::max<Nanos>(end_of_run / 1000, 65'536);
  std::vector<Nanos> ended;
  std::vector<Nanos> ages;
  for (const Period& d : durations)
    (d.to == kNotEnded ? ages : ended).push_back(std::min(d.to, end_of_run) - d.from);
  std::ranges::sort(ended);
  std::ranges::sort(ages);
  const auto at_risk = [&](std::size_t already_ended, Nanos min_age) {
    return static_cast<double>(failed + ended.size() - already_ended) +
           static_cast<double>(ages.end() - std::lower_bound(ages.begin(), ages.end(), min_age));
  };
  const double all = at_risk(0, 0);
  initial_ = {at_risk(0, age_resolution) > 0 ? 1 : NAN, all > 0 ? 1 : NAN};
  AllowedValues survival = initial_;
  bool is_cut = false;
  for (std::size_t i = 0; i < ended.size(); ++i) {
    const double fewest = at_risk(i, ended[i] + age_resolution);
    const double most = at_risk(i, ended[i] - ended[i] / 128);
    // Unfinished work passes its weight to the longer durations. Once their weight exceeds 4, the
    // estimate is unreliable, and they count as infinite.
    is_cut =
        is_cut || (survival.high * all > 4 * fewest && at_risk(i, i == 0 ? 0 : ended[i - 1]) >= 10);
    survival.low *= 1 - 1 / fewest;
    if (!is_cut) survival.high *= 1 - 1 / most;
    steps_.push_back({ended[i], survival});
  }
}

AllowedValues SurvivalBounds::percentile_us(double quantile) const {
  constexpr double kResolution = 0.004;
  const auto percentile = [&](double AllowedValues::* bound) -> double {
    for (const Step& step : steps_) {
      if (step.survival.*bound <= 1 - quantile + 1e-11) return in_us(step.duration);
    }
    return std::isnan(initial_.*bound) ? NAN : INFINITY;
  };
  return {percentile(&AllowedValues::low) * (1 - kResolution),
          percentile(&AllowedValues::high) * (1 + kResolution)};
}

AllowedValues SurvivalBounds::never_fraction() const {
  return steps_.empty() ? initial_ : steps_.back().survival;
}

}  // namespace shardsim::swarm
