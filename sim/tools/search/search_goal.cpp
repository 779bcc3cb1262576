#include "sim/tools/search/search_goal.h"

#include <algorithm>

namespace shardsim {

namespace {

/// The highest demand that counts, relative to that which the goal allows.
double relative_demand(const SearchGoal& goal, const LoadOutcome& trial) {
  const double headroom = goal.headroom.value_or(0);
  const auto relative = [&](ResourceKind kind) {
    return trial.needs.demand[kind] / trial.needs.allowed_demand(kind, headroom);
  };
  double highest = goal.only.empty() ? relative(trial.needs.tightest(headroom).resource) : 0;
  for (const ResourceKind kind : goal.only) highest = std::max(highest, relative(kind));
  return highest;
}

}  // namespace

bool SearchGoal::is_met_by(const LoadOutcome& trial) const {
  if (only.empty() ? !trial.passes() : trial.invalid) return false;
  return !headroom || relative_demand(*this, trial) <= 1;
}

bool SearchGoal::is_decided_by(const LoadOutcome& trial) const {
  // Only a short run that starts inside its challenge has blind spots. Its confidence interval is
  // that of all resources together.
  const std::optional<ChallengeOutcome>& cell = trial.short_cell;
  return !cell || (cell->decides(1 - headroom.value_or(0)) && (only.empty() || trial.passes()));
}

double SearchGoal::usage_of(const LoadOutcome& trial) const {
  const double usage = relative_demand(*this, trial);
  return only.empty() ? std::max(usage, trial.space_usage) : usage;
}

bool SearchGoal::needs_confirmation(const LoadOutcome& passed) const {
  return confirms && seeds == 1 && headroom &&
         is_close_to_threshold(passed.demand(), *headroom, passed.top_10_share);
}

CheckedTrial check_under_further_seeds(const SearchGoal& goal, AxisOutcomes& trials,
                                       std::size_t test, double value) {
  const LoadOutcome& own = trials.at({test, value});
  SeedCheck check{own.challenge, 0, 0, own.demand(), own.demand(), own.top_10_share};
  std::vector<const LoadOutcome*> met;
  std::vector<const LoadOutcome*> missed;
  while (check.passes < kConfirmingSeeds - 1 && !check.is_refuted()) {
    const LoadOutcome& trial = trials.at({test, value, check.seeds++});
    (goal.is_met_by(trial) ? met : missed).push_back(&trial);
    check.passes = static_cast<std::uint32_t>(met.size());
    check.min_demand = std::min(check.min_demand, trial.demand());
    check.max_demand = std::max(check.max_demand, trial.demand());
  }
  const auto usage = [&](const LoadOutcome* trial) { return goal.usage_of(*trial); };
  return {check, check.is_refuted() ? *std::ranges::min(missed, {}, usage)
                                    : *std::ranges::max(met, {}, usage)};
}

}  // namespace shardsim
