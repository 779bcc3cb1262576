#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/config/fields.h"

namespace shardsim {

/// The `challenge` section of a config. It sets Scenario::warmup to `at + adapt` and
/// Scenario::duration to the end of the window, so that the run's metrics cover the window.
struct ChallengeConfig {
  bool on{};  ///< whether the config has the section
  std::string name{"normal"};
  Duration at{500'000'000};
  Duration adapt{500'000'000};
  Duration window{1'000'000'000};
  std::uint32_t min_requests{5000};
  std::vector<std::string> slo{};
  std::optional<double> demand_threshold{};  ///< makes this a short run; see ShortRunWatch
  void describe(Fields& f);
  /// The window for a workload of this rate, which is 0 for a trace or a closed loop.
  Duration window_at(Rate rate) const;

  static constexpr Duration kMaxPhase{3'600'000'000'000};
};

}  // namespace shardsim
