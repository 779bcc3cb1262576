#pragma once

#include <span>
#include <string>
#include <vector>

#include "sim/scenario/plausibility.h"
#include "sim/tools/results/selection.h"

namespace shardsim {

struct ConfigFile;

/// A warning or note about a valid config, such as overloaded nodes. If several points of a sweep
/// have it, it is reported once, for the first one.
struct ConfigWarning : Problem {
  Selection point{};  ///< the values of the swept settings at that point
};

/// The warnings and notes of a config in the order of its points, except those about settings that
/// `accept` names. It builds each point's workload as a run would and throws UsageError with all
/// errors, so `check` and `run` refuse the same configs. It samples 100 points of a larger sweep.
/// A plug-in that fails at a point of a sweep gives an entry of the kind `error`.
std::vector<ConfigWarning> config_warnings(const ConfigFile& config);
/// Also appends the estimated cost of each point's run to `runs`.
std::vector<ConfigWarning> config_warnings(const ConfigFile& config, std::vector<RunEstimate>& runs,
                                           PilotGoal goal = PilotGoal::predict_load);

/// The warnings, without the notes, as a JSON list of { "setting", "text", "point" }.
std::string warnings_json(std::span<const ConfigWarning> warnings);

}  // namespace shardsim
