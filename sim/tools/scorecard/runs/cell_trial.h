#pragma once

#include <memory>

#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/search/trial_store.h"

// The cell of a scorecard as a trial of a search.

namespace shardsim {

/// `metrics` are those of a run in a challenge, at this `value` of the search's axis.
LoadOutcome trial_of_cell(std::shared_ptr<const MetricValues> metrics, double value);

/// Runs a cell, and measures its demand even if it is overloaded.
LoadOutcome run_cell_as_trial(const Scenario& cell, double value, const RunOptions& options = {});
/// The same for the only point of a config, as a short run if the request allows that.
LoadOutcome run_cell_as_trial(ConfigFile cell, const TrialRequest& request,
                              const RunOptions& options = {});

}  // namespace shardsim
