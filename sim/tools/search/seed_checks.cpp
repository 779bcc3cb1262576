#include "sim/tools/search/seed_checks.h"

#include <algorithm>

#include "sim/tools/config/cell_config.h"
#include "sim/tools/runs/runner.h"
#include "sim/tools/search/load_outcome.h"
#include "sim/tools/search/search_goal.h"

namespace shardsim {

namespace {

SeedCheck check_cell(const ConfigFile& config, const ScorecardCell& cell, Trials& trials,
                     std::uint32_t jobs) {
  constexpr double kAsConfigured = 1;
  const auto run = [&](std::uint32_t seed) {
    return seed == 0
               ? *cell.run
               : trials.run(scenario_of_point(config, replicated(point_of(config, cell), seed)));
  };
  // Unless a seed fails, the check needs exactly these, so they run in parallel.
  Runner{{.jobs = jobs}}.for_each(kConfirmingSeeds - 2, [&](std::size_t i, const RunOptions&) {
    run(static_cast<std::uint32_t>(i) + 1);
  });
  AxisOutcomes seeds{[&](const TrialRequest& request) {
    return outcome_of_run(run(request.seed).metrics, kAsConfigured);
  }};
  return check_under_further_seeds({.headroom = cell.wanted_headroom}, seeds, 0, kAsConfigured)
      .check;
}

}  // namespace

SeedChecks check_close_recommendations(const ConfigFile& config, const Ranking& ranking,
                                       Trials& trials, std::uint32_t jobs) {
  SeedChecks checks;
  if (!config.notes.confirms_close_answers()) return checks;
  for (const Scorecard& card : ranking.scorecards) {
    const ScoredDesign& design = card.designs[card.chosen];
    if (card.result != Scorecard::Result::recommended || design.seed_check() != nullptr) continue;
    if (const ScorecardCell* cell = design.closest_cell())
      checks[design.values] = check_cell(config, *cell, trials, jobs);
  }
  return checks;
}

}  // namespace shardsim
