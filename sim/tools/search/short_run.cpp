#include "sim/tools/search/short_run.h"

#include <algorithm>

#include "sim/scenario/run_estimate.h"

namespace shardsim {

ShortRun::ShortRun(const Scenario& scenario, double takes_s)
    : whole_s_(estimate_run_cost(scenario).reference_s) {
  if (!scenario.has_static_cluster()) return;
  const double min_part = 1 / std::max(seconds(scenario.duration - scenario.warmup), 1e-9);
  part_ = std::min(1.0, std::max(takes_s / whole_s_, min_part));
}

Scenario ShortRun::shorten(Scenario scenario) const {
  if (part_ == 1) return scenario;
  const auto shorter = [this](Duration d) {
    return Duration{static_cast<std::int64_t>(static_cast<double>(d.count()) * part_)};
  };
  scenario.duration = shorter(scenario.duration);
  // Without a longer warm-up, empty queues and cold caches would weigh more in a shorter run.
  scenario.warmup = std::max(shorter(scenario.warmup), scenario.duration / 4);
  return scenario;
}

}  // namespace shardsim
