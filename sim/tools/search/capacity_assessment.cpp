#include <algorithm>
#include <map>
#include <memory>
#include <tuple>

#include "sim/tools/results/measured_throughput.h"
#include "sim/tools/search/capacity.h"

namespace shardsim {

namespace {

/// A record for each seed, with its limit as `metric`.
std::vector<RunRecord> runs_at_limit(const SustainedLoad& design, const char* metric) {
  std::vector<RunRecord> runs(design.error.empty() ? design.limits.values.size() : 1,
                              design.runs.empty() ? RunRecord{} : design.runs[0]);
  for (std::size_t seed = 0; seed < runs.size(); ++seed) {
    RunRecord& run = runs[seed];
    run.point = design.values;
    run.seed = seed;
    run.status = RunStatus::ok;
    run.is_at_limit = true;
    if (design.error.empty()) run.metrics.set(metric, design.limits.values[seed]);
    if (design.is_estimate) run.throughput = std::make_shared<const MeasuredThroughput>();
  }
  for (const double evenness : design.limits.predictions)
    runs[0].predicted_imbalance.push_back(1 / evenness);
  return runs;
}

}  // namespace

JoinRelief SustainedLoad::relief() const {
  JoinRelief last{};
  for (const ListedTrial& trial : trials) {
    if (trial.relief != JoinRelief::no_join) last = trial.relief;
  }
  return last;
}

std::vector<std::string> settings_searched_by_capacity(const CapacityOptions& options) {
  std::vector<std::string> searched{"/workload/arrivals/rate", "/duration"};
  if (options.rate) searched.emplace_back("/cluster/nodes");
  return searched;
}

void assess_capacities(const ConfigFile& config, const CapacityOptions& options,
                       Capacities& found) {
  const char* metric = options.rate ? kServingNodes : kMaxThroughput;
  std::vector<RunRecord> runs;
  std::vector<Series> limits;
  for (const SustainedLoad& design : found.points) {
    std::ranges::move(runs_at_limit(design, metric), std::back_inserter(runs));
    if (design.error.empty()) limits.push_back(design.limits);
  }
  // Limits that are within the search's tolerance of each other tie.
  const double unresolved = options.tolerance / (1 + options.tolerance);
  // Each design meets the SLO at its limit, so the criteria have none.
  found.assessment = assess_search(config, std::move(runs),
                                   {.matters = std::max(config.matters, unresolved),
                                    .rank_by = metric,
                                    .higher_is_better = !options.rate,
                                    .baseline = config.baseline,
                                    .roles = Scenario::setting_roles(*config.registries)},
                                   settings_searched_by_capacity(options));
  const Ranking& ranking = found.assessment->ranking;
  const std::vector<std::string> letters = significance_letters(limits, kDefaultAlpha);
  auto letter = letters.begin();
  for (SustainedLoad& design : found.points) {
    design.broken_limits = ranking.broken_limits[ranking.index_of(design.values)];
    if (design.error.empty()) design.letters = *letter++;
  }
  const auto best = std::ranges::find_if(found.points, [&](const SustainedLoad& design) {
    return design.error.empty() && design.values == ranking.points[ranking.best].values;
  });
  found.best = static_cast<std::size_t>(best - found.points.begin());
}

void recommend_sized_designs(const ConfigFile& config, Capacities& found) {
  const Ranking& ranking = found.assessment->ranking;
  std::map<Selection, std::vector<SustainedLoad*>> by_workload;
  bool has_prices = true;
  for (SustainedLoad& design : found.points) {
    const DesignFlag flag = ranking.flags[ranking.index_of(design.values)];
    if (design.sized.nodes == 0 || (flag != DesignFlag::none && flag != DesignFlag::no_value))
      continue;
    Selection workload = design.values;
    std::erase_if(workload, [&](const auto& v) { return !ranking.criteria.is_condition(v.first); });
    by_workload[workload].push_back(&design);
    has_prices = has_prices && !std::isnan(design.sized.price);
  }
  const auto cost = [&](const SustainedLoad* d) {
    return has_prices ? d->sized.price : d->sized.cores;
  };
  for (const auto& [workload, designs] : by_workload) {
    const double limit = (1 + config.matters) * cost(std::ranges::min(designs, {}, cost));
    const auto rank = [&](const SustainedLoad* d) {
      return std::tuple{cost(d) > limit, d->relief() == JoinRelief::nothing,
                        config.notes.complexity_of(d->values), cost(d)};
    };
    std::ranges::min(designs, {}, rank)->sized.is_recommended = true;
  }
}

}  // namespace shardsim
