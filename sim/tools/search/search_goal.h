#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "sim/tools/results/seed_check.h"
#include "sim/tools/search/axis_outcomes.h"

namespace shardsim {

/// What a value must achieve in every test.
struct SearchGoal {
  std::optional<double> headroom{};  ///< without it, a trial only has to pass
  /// If not empty, the goal is the headroom of these resources alone, even in a failing trial.
  std::vector<ResourceKind> only{};
  std::uint32_t seeds{1};  ///< it must do so under each
  /// With one seed and a headroom, a close answer gets a SeedCheck in its deciding test.
  bool confirms{};
  /// Every test runs in full at the answer. Otherwise only those do that are undecided or decide.
  bool runs_all_in_full{true};
  /// A test that has passed at a harder value need not run at the answer, unless it moves data.
  bool trusts_harder_values{};
  /// Returns true for a failure that no value of this axis can fix; may be empty.
  std::function<bool(const LoadOutcome&)> ends_search{};

  bool is_met_by(const LoadOutcome& trial) const;
  /// False if a full run might contradict is_met_by() for a short one.
  bool is_decided_by(const LoadOutcome& trial) const;
  /// The trial's demand or stored data, relative to what the goal allows.
  double usage_of(const LoadOutcome& trial) const;
  bool needs_confirmation(const LoadOutcome& passed) const;
};

struct CheckedTrial {
  SeedCheck check{};
  /// The worst trial that meets the goal or, if the check is refuted, the best that does not.
  LoadOutcome outcome{};
};

/// Repeats a trial that meets the goal under further seeds.
CheckedTrial check_under_further_seeds(const SearchGoal& goal, AxisOutcomes& trials,
                                       std::size_t test, double value);

}  // namespace shardsim
