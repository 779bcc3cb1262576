#include "sim/tools/scorecard/runs/seed_checks.h"

#include <algorithm>
#include <array>
#include <memory>
#include <string>
#include <vector>

#include "sim/tools/runs/runner.h"
#include "sim/tools/scorecard/runs/cell_config.h"
#include "sim/tools/scorecard/runs/cell_trial.h"
#include "sim/tools/search/search_goal.h"

namespace shardsim {

namespace {

SeedCheck check_cell(const ConfigFile& config, const ScorecardCell& cell, std::uint32_t jobs) {
  constexpr double kAsConfigured = 1;
  const auto run = [&](std::uint32_t seed, const RunOptions& options) {
    return run_cell_as_trial(scenario_of_point(config, replicated(point_of(config, cell), seed)),
                             kAsConfigured, options);
  };
  // Unless a seed fails, the check needs exactly these, so they run in parallel.
  std::array<LoadOutcome, kConfirmingSeeds - 1> first{
      trial_of_cell(std::make_shared<const MetricValues>(cell.run->metrics), kAsConfigured)};
  std::vector<RunRequest> requests;
  for (std::uint32_t seed = 1; seed < first.size(); ++seed) {
    requests.push_back({.id = std::to_string(seed), .run = [&, seed](const RunOptions& options) {
                          first[seed] = run(seed, options);
                          return RunRecord{.status = RunStatus::ok};
                        }});
  }
  Runner runner{{.jobs = jobs}};
  for (const RunRecord* record : runner.run(requests)) {
    if (!record->error.empty()) throw_error(*record);
  }
  TrialStore trials{[&](const TrialRequest& request) {
    return request.seed < first.size() ? first[request.seed] : run(request.seed, {});
  }};
  return check_under_further_seeds({.headroom = cell.wanted_headroom}, trials, 0, kAsConfigured)
      .check;
}

}  // namespace

SeedChecks check_close_recommendations(const ConfigFile& config, const Ranking& ranking,
                                       std::uint32_t jobs) {
  SeedChecks checks;
  if (!config.notes.confirms_close_answers()) return checks;
  for (const Scorecard& card : ranking.scorecards) {
    const ScoredDesign& design = card.designs[card.chosen];
    if (card.result != Scorecard::Result::recommended || design.seed_check() != nullptr) continue;
    if (const ScorecardCell* cell = design.closest_cell())
      checks[design.values] = check_cell(config, *cell, jobs);
  }
  return checks;
}

}  // namespace shardsim
