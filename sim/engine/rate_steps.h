#pragma once

#include <string>
#include <vector>

#include "sim/engine/units.h"

namespace shardsim {

/// One step of a piecewise-constant rate: `rate` applies from time `at` of the run.
struct RateStep {
  Duration at{};
  Rate rate{};
  bool operator==(const RateStep&) const = default;
};

/// A piecewise-constant rate schedule, given inline or in a file. The first step starts at 0 and
/// the last never ends. With neither steps nor a file, the rate is constant.
struct RateSteps {
  std::vector<RateStep> steps{};
  std::string file{};
  bool has_schedule() const { return !steps.empty() || !file.empty(); }
};

/// Returns an error message if the steps are invalid, else an empty string.
std::string validate_rate_steps(const std::vector<RateStep>& steps);

/// The mean rate over [0, run_duration). Requires steps that pass validate_rate_steps().
Rate mean_rate(const std::vector<RateStep>& steps, Duration run_duration);

}  // namespace shardsim
