#pragma once

#include <string>
#include <vector>

#include "sim/engine/units.h"

namespace shardsim {

/// From the time `at` of a run on, events come at this rate.
struct RateStep {
  Duration at{};
  Rate rate{};
  bool operator==(const RateStep&) const = default;
};

/// How a rate changes during a run. The first step begins at 0, and the last one never ends. The
/// steps are in a config, or in a file that it names. Without both, the rate does not change.
struct RateSteps {
  std::vector<RateStep> steps{};
  std::string file{};
  bool any() const { return !steps.empty() || !file.empty(); }
};

/// Says what is wrong with steps; empty if nothing is.
std::string validate_rate_steps(const std::vector<RateStep>& steps);

/// The mean over the first `run` of the time. Requires steps that validate_rate_steps() finds good.
Rate mean_rate(const std::vector<RateStep>& steps, Duration run);

// Compatibility aliases.
inline std::string objection_to(const std::vector<RateStep>& s) { return validate_rate_steps(s); }

}  // namespace shardsim
