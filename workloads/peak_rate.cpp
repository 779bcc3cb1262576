#include "workloads/peak_rate.h"

#include <algorithm>
#include <vector>

namespace shardsim::workloads {

Rate lasting_rate_of(const ArrivalsConfig& arrivals) {
  for (const RateStep& step : arrivals.steps.steps) {
    if (step.rate.per_second > 0) return step.rate;
  }
  return arrivals.rate;
}

namespace {

std::optional<VaryingRate> rate_without_bursts(const ArrivalsConfig& arrivals) {
  if (arrivals.process == ArrivalProcess::diurnal) {
    if (arrivals.amplitude == 0) return {};
    return VaryingRate{.usual = arrivals.rate,
                       .peak = Rate{arrivals.rate.per_second * (1 + arrivals.amplitude)},
                       .peak_lasts = arrivals.period / 2,
                       .period = arrivals.period};
  }
  std::vector<RateStep> steps = arrivals.steps.steps;
  steps.erase(std::ranges::unique(steps, {}, &RateStep::rate).begin(), steps.end());
  if (steps.size() < 2) return {};
  VaryingRate rate{.usual = lasting_rate_of(arrivals),
                   .peak = std::ranges::max(steps, {}, &RateStep::rate).rate,
                   .steps = steps};
  for (std::size_t i = 0; i < steps.size(); ++i) {
    const Duration end = i + 1 < steps.size() ? steps[i + 1].at : Duration::max();
    if (steps[i].rate == rate.peak) rate.peak_lasts = std::max(rate.peak_lasts, end - steps[i].at);
  }
  return rate;
}

}  // namespace

std::optional<VaryingRate> varying_rate_of(const ArrivalsConfig& arrivals) {
  std::optional<VaryingRate> slower = rate_without_bursts(arrivals);
  if (arrivals.process != ArrivalProcess::on_off) return slower;
  const Duration on = arrivals.on.mean();
  const Duration off = arrivals.off.mean();
  const double factor =
      (seconds(on) + seconds(off)) / (seconds(on) + arrivals.off_ratio * seconds(off));
  if (!(factor > 1)) return slower;
  const Rate constant = lasting_rate_of(arrivals);
  VaryingRate rate = slower.value_or(VaryingRate{constant, constant, on, on + off});
  rate.peak.per_second *= factor;
  rate.peak_lasts = std::min(rate.peak_lasts, on);
  return rate;
}

ArrivalsConfig held_at_peak(ArrivalsConfig arrivals) {
  const std::optional<VaryingRate> varying = varying_rate_of(arrivals);
  if (!varying) return arrivals;
  if (arrivals.process != ArrivalProcess::constant) arrivals.process = ArrivalProcess::poisson;
  arrivals.rate = varying->peak;
  arrivals.steps = {};
  return arrivals;
}

}  // namespace shardsim::workloads
