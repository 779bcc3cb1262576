#include "sim/tools/capacity/challenge_trials.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <memory>
#include <utility>

#include "sim/engine/error.h"
#include "sim/metrics/challenge_metrics.h"
#include "sim/metrics/move_times.h"
#include "sim/metrics/utilization_levels.h"
#include "sim/tools/config/challenge_errors.h"
#include "sim/tools/config/workload_shorthands.h"
#include "sim/tools/output/metric_labels.h"
#include "sim/tools/output/metric_text.h"
#include "sim/tools/runs/runner.h"
#include "sim/tools/scorecard/decision/scorecard.h"
#include "sim/tools/scorecard/runs/screening.h"

namespace shardsim {

namespace {

bool may_move_or_lose_data(const Scenario& scenario) {
  return std::ranges::any_of(scenario.events, [](const EventConfig& event) {
    return event.changes_membership() || !event.crash.empty() || event.crash_fullest;
  });
}

/// The highest ratio of the duration of a join, leave or rebuild to its SLO; 0 without such an SLO.
double move_time_usage_in(const LoadOutcome& outcome) {
  double usage = 0;
  if (outcome.metrics == nullptr) return usage;
  for (const MeasuredBound& bound : outcome.metrics->challenge()->bounds) {
    if (bound.is_upper && std::ranges::any_of(kTimedMoves, [&](const TimedMove& move) {
          return bound.metric == move.time;
        }))
      usage = std::fmax(usage, bound.usage());
  }
  return usage;
}

/// The CPU time that scatter-gather queries need for their seeks, as a fraction of the cluster's
/// capacity. It exceeds 1 under overload, and is NaN if unknown.
double scatter_demand_in(const LoadOutcome& outcome) {
  return outcome.metrics == nullptr ? NAN : (*outcome.metrics)[kScatterUtilization];
}

double space_usage_in(const ChallengeOutcome& cell) {
  double usage = std::fmax(cell.space_utilization, 0);
  for (const MeasuredBound& bound : cell.bounds) {
    if (bound.is_upper && is_storage_imbalance_metric(bound.metric) &&
        dimension_of_metric(bound.metric) == Dimension::bytes)
      usage = std::max(usage, bound.usage());
  }
  return usage;
}

}  // namespace

ChallengeTrials::ChallengeTrials(const ConfigFile& config, std::size_t point,
                                 const CapacityOptions& options, std::function<void()> after_run)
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
  challenges_ = {config.scenario(point).challenge.name};
  // Those that can end the search at once come early. A quick search keeps the config's order.
  std::vector<std::string> later;
  for (std::size_t i = 1; i < config.challenges.size(); ++i) {
    const bool is_early =
        is_quick_ || may_move_or_lose_data(config.scenario(point + i * config.replications));
    (is_early ? challenges_ : later).push_back(config.challenges[i]);
  }
  challenges_.insert(challenges_.end(), later.begin(), later.end());
}

void ChallengeTrials::attach_to(LimitSearch& search) {
  const double nodes = search.test.probe->nodes();
  search.max_nodes = std::min(std::max(kMaxSearchedNodes, nodes), search.test.probe->max_nodes());
  // Few nodes move other shares of the data, so the first size is at least the configured one.
  search.next = first_load_ =
      options_.rate ? std::clamp(nodes * search.rate / rate_.per_s, nodes, search.max_nodes)
                    : rate_.per_s;
  search.challenges = {.count = challenges_.size(),
                       .seeds = options_.seeds,
                       .tolerance = options_.tolerance,
                       .run = std::bind_front(&ChallengeTrials::run, this)};
}

ConfigFile ChallengeTrials::config_at(const ChallengeTrial& trial, std::uint32_t caches) const {
  SweepValues load;
  if (!options_.is_configured_rate)
    load.emplace_back(kRateTarget,
                      rate_.value_at(options_.rate ? options_.rate->per_second : trial.load));
  if (options_.rate)
    load.emplace_back("/cluster/nodes", JsonValue::of_number(fmt::format("{}", trial.load)));
  if (caches > 0)
    load.emplace_back(kCacheCountSetting, JsonValue::of_number(std::to_string(caches)));
  return config_of_cell(config_, {design_, trial.challenge, trial.seed}, {}, load);
}

ChallengeTrial ChallengeTrials::trial_of(std::size_t test, double load) const {
  return {.challenge = challenges_[test % challenges_.size()],
          .seed = static_cast<std::uint32_t>(test / challenges_.size()),
          .load = load};
}

const LoadOutcome& ChallengeTrials::outcome_of(std::size_t test, double load, std::uint32_t caches,
                                               const RunOptions& options, bool may_screen) {
  const auto [entry, is_new] = outcomes_.try_emplace({test, load, caches});
  LoadOutcome& outcome = entry->second;
  if (!is_new && !outcome.is_screened) return outcome;
  const ChallengeTrial trial = trial_of(test, load);
  outcome = {.load = load, .challenge = trial.challenge};
  const auto measure = [&](const Scenario& scenario) {
    outcome.metrics = std::make_shared<const MetricValues>(simulate(scenario, options).metrics);
  };
  try {
    ConfigFile config = config_at(trial, caches);
    const Scenario full = config.scenario(0);
    if (may_screen && shorten_for_screening(config, 0)) {
      measure(config.scenario(0));
      outcome.is_screened =
          is_quick_ ? does_screening_give_estimate(full, *outcome.metrics, config_.notes.headroom)
                    : is_screening_conclusive(full, *outcome.metrics, 0);
    }
    if (!outcome.is_screened) measure(full);
  } catch (const UsageError& e) {
    if (finished_.empty()) throw;
    outcome.failure =
        fmt::format("the config is invalid ({})", reason_of_first_problem(e.problems()));
    outcome.invalid = true;
    outcome.is_hopeless = options_.rate && load > first_load_;
    return outcome;
  }
  const ChallengeOutcome& cell = *outcome.metrics->challenge();
  outcome.failure = cell.verdict.reason;
  if (options_.rate) outcome.space_usage = space_usage_in(cell);
  // A run that was stopped before its window has no utilization.
  outcome.utilization =
      std::max(std::isnan(cell.peak_utilization) ? 1 : cell.peak_utilization, outcome.space_usage);
  outcome.is_hopeless = !outcome.passes() && is_lighter_load_useless(outcome);
  after_run_();
  return outcome;
}

LoadOutcome ChallengeTrials::run(std::size_t test, double load, const RunOptions& options) {
  // Until a challenge has passed once, its runs only have to predict its limit.
  const bool may_screen =
      test < challenges_.size() && std::ranges::none_of(outcomes_, [test](const auto& known) {
        return std::get<0>(known.first) == test && known.second.passes();
      });
  return record(test, outcome_of(test, load, 0, options, may_screen));
}

LoadOutcome ChallengeTrials::run_for_sizing(std::size_t test, double nodes, std::uint32_t caches,
                                            const RunOptions& options) {
  const LoadOutcome& outcome = outcome_of(test, nodes, caches, options, is_quick_);
  return is_quick_ ? record(test, outcome) : outcome;
}

const LoadOutcome& ChallengeTrials::record(std::size_t test, const LoadOutcome& outcome) {
  if (outcome.invalid) return outcome;
  ChallengeTrial& trial = finished_.emplace_back(trial_of(test, outcome.load));
  trial.failure = outcome.failure;
  trial.utilization = outcome.utilization;
  trial.is_screened = outcome.is_screened;
  trial.relief = outcome.metrics->challenge()->relief;
  harms_.emplace_back(outcome.metrics->numbers()).keep_only(flag_metrics());
  return outcome;
}

bool ChallengeTrials::is_lighter_load_useless(const LoadOutcome& failed) const {
  const MetricValues& metrics = *failed.metrics;
  if (!options_.rate)
    return metrics.challenge()->fails_at_any_load() || failed.utilization < kIdleUtilization;
  if (failed.space_usage > 1) {
    return std::ranges::any_of(outcomes_, [&](const auto& other) {
      return other.second.challenge == failed.challenge &&
             does_data_stay_on_one_node(failed, other.second);
    });
  }
  if (failed.load >= first_load_ && metrics.challenge()->fails_at_any_load()) return true;
  const auto has_stopped_falling = [&](double (*usage_in)(const LoadOutcome&)) {
    return std::ranges::any_of(outcomes_, [&](const auto& entry) {
      const LoadOutcome& smaller = entry.second;
      return smaller.challenge == failed.challenge && is_much_larger(failed, smaller) &&
             !smaller.invalid && usage_in(failed) >= kRelievedShare * usage_in(smaller);
    });
  };
  if (failed.load >= 2 * first_load_ && scatter_demand_in(failed) > 1 &&
      has_stopped_falling(scatter_demand_in))
    return true;
  // More nodes speed up a rebalance or rebuild even at low CPU utilization.
  const bool may_move_faster =
      move_time_usage_in(failed) > 1 && !has_stopped_falling(move_time_usage_in);
  return !may_move_faster && failed.load >= 2 * first_load_ &&
         metrics[kMeanUtilization] < kIdleUtilization;
}

MetricValues ChallengeTrials::harms_at(const LoadOutcome& passed) const {
  MetricValues worst{passed.metrics->numbers()};
  worst.keep_only(flag_metrics());
  const auto counts = [&](std::size_t i) {
    const ChallengeTrial& trial = finished_[i];
    if (!is_quick_) return trial.load == passed.load && !trial.is_screened;
    return trial.failure.empty() &&
           (trial.load == passed.load || harms_[i].needs().has_headroom(config_.notes.headroom));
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
