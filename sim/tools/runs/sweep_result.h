#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/tools/config/config_file.h"
#include "sim/tools/results/run_record.h"
#include "sim/tools/results/verdicts.h"
#include "sim/tools/runs/run_length.h"

namespace shardsim {

/// How many requests execute_sweep_until_settled() may simulate. Every point runs at least once.
inline constexpr double kRequestBudget = 6e6;

struct SweepResult {
  std::vector<RunRecord> runs{};  ///< in the order of ConfigFile::points
  std::vector<Verdict> verdicts{};
  std::string error{};  ///< why the index or the summary could not be written; empty if they were
  /// The significance level. execute_sweep_until_settled() splits 5% across its interim looks.
  double alpha{kDefaultAlpha};
  bool settled{};  ///< more seeds would change nothing; set by execute_sweep_until_settled()
  std::optional<RunLength> run_length{};  ///< the length of the runs, if the sweep chose it
  double budget{kRequestBudget};          ///< what shorter runs had left of SweepOptions::budget
  std::optional<BreakingPoint> breaking_point{};
  std::optional<GrowthLimit> growth_limit{};
  SeedChecks seed_checks{};
  std::optional<HotKeyInOutage> hot_key_in_outage{};
};

}  // namespace shardsim
