#include "sim/tools/capacity/challenge_trials.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <iterator>
#include <utility>

#include "sim/engine/error.h"
#include "sim/metrics/challenge_metrics.h"
#include "sim/metrics/utilization_levels.h"
#include "sim/tools/config/challenge_errors.h"
#include "sim/tools/config/workload_shorthands.h"
#include "sim/tools/output/metric_labels.h"
#include "sim/tools/output/metric_text.h"
#include "sim/tools/runs/runner.h"
#include "sim/tools/scorecard/decision/scorecard.h"
#include "sim/tools/scorecard/runs/cell_trial.h"

namespace shardsim {

namespace {

bool may_move_or_lose_data(const Scenario& scenario) {
  return std::ranges::any_of(scenario.events, [](const EventConfig& event) {
    return event.changes_membership() || !event.crash.empty() || event.crash_fullest;
  });
}

}  // namespace

ChallengeTrials::ChallengeTrials(const ConfigFile& config, std::size_t point,
                                 const CapacityOptions& options,
                                 std::function<void(bool is_short)> after_run)
    : config_(config),
      options_(options),
      after_run_(std::move(after_run)),
      design_(without_challenge(config.points[point].values)) {
  std::optional<ScalableRate> rate = scalable_rate_of(config, point);
  if (!rate) {
    throw UsageError(fmt::format(
        "{}: with challenges, capacity varies {}, which a trace or a closed loop does not have",
        config.file, kRateTarget));
  }
  rate_ = std::move(*rate);
  const Scenario first = config.scenario(point);
  configured_nodes_ = first.cluster.nodes;
  challenges_ = {first.challenge.name};
  // Those that can end the search at once come early.
  std::vector<std::string> later;
  for (std::size_t i = 1; i < config.challenges.size(); ++i) {
    const bool is_early = may_move_or_lose_data(config.scenario(point + i * config.replications));
    (is_early ? challenges_ : later).push_back(config.challenges[i]);
  }
  if (options.rate)
    std::ranges::copy(config.notes.impossible_challenges, std::back_inserter(later));
  challenges_.insert(challenges_.end(), later.begin(), later.end());
}

SweepValues ChallengeTrials::settings_at(double load, std::uint32_t caches) const {
  SweepValues values;
  if (!options_.is_configured_rate)
    values.emplace_back(kRateTarget,
                        rate_.value_at(options_.rate ? options_.rate->per_second : load));
  if (options_.rate)
    values.emplace_back("/cluster/nodes", JsonValue::of_number(fmt::format("{}", load)));
  if (caches > 0)
    values.emplace_back(kCacheCountSetting, JsonValue::of_number(std::to_string(caches)));
  return values;
}

ConfigFile ChallengeTrials::config_at(const ChallengeTrial& trial, std::uint32_t caches) const {
  return config_of_cell(config_, {design_, trial.challenge, trial.seed}, {},
                        settings_at(trial.load, caches));
}

bool ChallengeTrials::is_valid_size(double nodes) const {
  try {
    config_at({.challenge = challenges_[0], .load = nodes}, 0);
    return true;
  } catch (const UsageError&) {
    return false;
  }
}

LoadOutcome ChallengeTrials::run(const TrialRequest& request, std::uint32_t caches,
                                 const RunOptions& options) {
  ChallengeTrial trial{challenges_[request.test], request.seed, request.value};
  LoadOutcome outcome{.load = trial.load, .challenge = trial.challenge};
  try {
    outcome = run_cell_as_trial(config_at(trial, caches), request, options);
  } catch (const UsageError& e) {
    if (finished_.empty() && (!options_.rate || trial.load == configured_nodes_)) throw;
    outcome.is_skipped = request.test > 0 &&
                         is_challenge_impossible(config_, {design_, trial.challenge},
                                                 challenges_[0], settings_at(trial.load, caches));
    if (outcome.is_skipped) return outcome;
    outcome.failure =
        fmt::format("the config is invalid ({})", reason_of_first_problem(e.problems()));
    outcome.invalid = true;
    // Too few nodes may lack one that an event names. No further nodes cure too many.
    outcome.is_hopeless = options_.rate && trial.load > configured_nodes_;
    return outcome;
  }
  outcome.is_hopeless = !outcome.passes() && is_hopeless(outcome);
  trial.failure = outcome.failure;
  trial.utilization = outcome.utilization;
  trial.is_screened = outcome.is_short();
  trial.relief = outcome.metrics->challenge()->relief;
  finished_.push_back(std::move(trial));
  harms_.emplace_back(outcome.metrics->numbers()).keep_only(flag_metrics());
  after_run_(outcome.is_short());
  return outcome;
}

bool ChallengeTrials::is_hopeless(const LoadOutcome& failed) const {
  if (!options_.rate) return failed.metrics->challenge()->fails_at_any_load();
  // Without a measured demand, as under a quota, only idle nodes show that more do not help.
  // Further ones would merely dilute the errors of a node that is down.
  constexpr double kIdleUtilization = 0.03;
  const bool has_errors_without_load =
      failed.metrics->challenge()->verdict.failure == DesignCheck::errors &&
      failed.demand() < kLimitingUtilization;
  return (failed.needs.bound == DemandBound::lower || has_errors_without_load) &&
         (*failed.metrics)[kMeanUtilization] < kIdleUtilization && failed.space_usage <= 1;
}

MetricValues ChallengeTrials::harms_at(const LoadOutcome& passed) const {
  MetricValues worst{passed.metrics->numbers()};
  worst.keep_only(flag_metrics());
  const auto counts = [&](std::size_t i) {
    const ChallengeTrial& trial = finished_[i];
    return trial.failure.empty() && !trial.is_screened &&
           (trial.load == passed.load ||
            (options_.rate && harms_[i].needs().has_headroom(config_.notes.headroom)));
  };
  for (const Harm& harm : harms()) {
    for (std::size_t i = 0; i < finished_.size(); ++i) {
      const double value = harms_[i].find(harm.metric).value_or(0);
      if (counts(i) && value > worst.value_or(harm.metric, 0)) worst.set(harm.metric, value);
    }
  }
  worst.erase("/metrics/rebalance/unfinished");  // a migration need only progress
  // Summaries state harms at this rate, which must not include a challenge's extra requests.
  worst.set(kOfferedRate, options_.rate ? options_.rate->per_second : passed.load);
  return worst;
}

}  // namespace shardsim
