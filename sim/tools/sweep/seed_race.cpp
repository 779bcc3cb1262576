#include "sim/tools/sweep/seed_race.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>

#include "sim/config/quantities.h"
#include "sim/engine/threads.h"
#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/shown_metric.h"
#include "sim/tools/results/slo.h"
#include "sim/tools/results/verdicts.h"

namespace shardsim {

namespace {

std::size_t point_of_design(const ConfigFile& config, std::span<const RunRecord> runs,
                            const PointRuns& design) {
  return static_cast<std::size_t>(design.runs.front() - runs.data()) / config.replications;
}

bool selects_point(const Expectation& expectation, const Selection& point) {
  return selection_matches_sweep_point(expectation.of, point) ||
         (!expectation.than.empty() && selection_matches_sweep_point(expectation.than, point));
}

double variance_between_runs(std::span<const double> values) {
  const double mean = mean_of({.values = {values.begin(), values.end()}}, 1).value;
  double squares = 0;
  for (const double value : values) squares += (value - mean) * (value - mean);
  return squares / static_cast<double>(values.size() - 1);
}

}  // namespace

std::vector<bool> undecided_points(const ConfigFile& config, std::span<const RunRecord> runs,
                                   double alpha) {
  // A share of the runs and the worst run keep improving with every seed, and compare only at equal
  // numbers of seeds.
  std::vector<bool> undecided(runs.size() / config.replications,
                              std::ranges::any_of(config.show, needs_many_runs));
  Ranking ranking = rank_designs(runs, config.ranking_criteria(), alpha);
  // If the config has `expect` or `answer`, any tie ends the race, even one whose confidence
  // interval extends beyond the tie threshold.
  for (RankedGroup& group : ranking.groups) {
    if (!config.is_seed_count_set_by_ranking() && group.contest.result == Contest::Result::tie)
      group.contest.settled = true;
  }
  for (const std::size_t design : ranking.undecided_designs())
    undecided[point_of_design(config, runs, ranking.points[design])] = true;
  const std::vector<Verdict> verdicts = check_expectations(config.expectations, runs, alpha);
  for (std::size_t i = 0; i < verdicts.size(); ++i) {
    if (!(std::abs(verdicts[i].measured - verdicts[i].bound) < verdicts[i].within)) continue;
    for (const PointRuns& design : ranking.points) {
      if (selects_point(config.expectations[i], design.values))
        undecided[point_of_design(config, runs, design)] = true;
    }
  }
  if (needs_many_runs(config.rank_by) && std::ranges::contains(undecided, true))
    undecided.assign(undecided.size(), true);
  return undecided;
}

bool needs_longer_runs(const ConfigFile& config, std::span<const RunRecord> runs, double alpha,
                       std::span<const ShortRunError> errors, bool can_add_seeds) {
  const Ranking ranking = rank_designs(runs, config.ranking_criteria(), alpha);
  std::vector<std::string> metrics{ranking.metric};
  for (const Expectation& part : ranking.criteria.objective) metrics.push_back(slo_metric(part));
  return std::ranges::any_of(metrics, [&](const std::string& metric) {
    double bias = 0;
    double half_width = 0;
    double within_variance = 0;
    double variance = 0;
    for (const std::size_t design : ranking.undecided_designs()) {
      const Series series = ranking.points[design].series(metric);
      const Numbers& variances =
          errors[point_of_design(config, runs, ranking.points[design])].within_variance;
      const auto within = variances.find(metric);
      if (within == variances.end()) continue;
      bias += std::abs(series.bias);
      half_width += mean_of(series, alpha).within;
      within_variance += within->second;
      variance += variance_between_runs(series.values);
    }
    return 2 * bias > half_width || (!can_add_seeds && 2 * within_variance > variance);
  });
}

std::vector<std::vector<double>> predict_imbalances_of_points(const ConfigFile& config,
                                                              std::uint32_t jobs) {
  constexpr std::uint32_t kComparedSeeds = 8;
  std::vector<std::vector<double>> predictions(config.points.size() / config.replications);
  const auto predict = [&](std::size_t point, std::uint32_t seeds) {
    Scenario scenario = config.scenario(point * config.replications);
    predictions[point] = predicted_load_imbalances(scenario, seeds);
  };
  run_tasks_in_parallel(predictions.size(), jobs,
                        [&](std::size_t point) { predict(point, kComparedSeeds); });
  std::map<std::vector<double>, std::size_t> first_with;
  std::vector<std::size_t> source;
  for (const std::vector<double>& start : predictions)
    source.push_back(first_with.try_emplace(start, source.size()).first->second);
  run_tasks_in_parallel(predictions.size(), jobs, [&](std::size_t point) {
    if (source[point] == point && !predictions[point].empty()) predict(point, kSkewPredictions);
  });
  for (std::size_t point = 0; point < source.size(); ++point)
    predictions[point] = predictions[source[point]];
  return predictions;
}

}  // namespace shardsim
