#pragma once

#include <set>
#include <string>
#include <vector>

#include "sim/tools/config/known_names.h"
#include "sim/tools/config/overridden_values.h"
#include "sim/tools/results/sweep_points.h"
#include "sim/tools/results/top_settings.h"

// Turns `designs` and `design` into values of a sweep. Nothing here reads a file or catches an
// exception.

namespace shardsim {

/// The combinations of a sweep, with the settings of their designs.
struct DesignedSweep {
  std::vector<SweepValues> combinations{};
  /// Settings of designs that apply, but are no part of a point's Selection.
  std::set<std::string> unrecorded{};
  bool compares_all_designs{};
  /// The setting, if any, whose values from the command line are compared instead of the designs.
  std::string replaces_designs{};
  /// The values of the config's one design that every combination replaces.
  OverriddenValues overridden{};
  std::vector<std::string> by_simplicity{};  ///< the names of all designs
};

/// A combination gets the design that its "/design" or else the config's `design` names, and its
/// own values override the design's. If no design is named, each design gets all combinations.
/// `config` has the settings of a run, and `columns` those of `sweep.columns`.
DesignedSweep apply_designs(std::vector<SweepValues> combinations, const TopSettings& top,
                            const JsonValue& config, const std::vector<std::string>& columns,
                            const KnownSettings& known, const ConfigErrors& errors);

}  // namespace shardsim
