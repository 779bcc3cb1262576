#include "sim/tools/search/change_trials.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "sim/tools/search/limit_search.h"
#include "sim/tools/search/load_probe.h"
#include "sim/tools/stats/slo.h"

namespace shardsim {

double log_slo_usage(double usage) { return std::log(std::max(usage, 1e-4)); }

void probe_max_throughput(const ConfigFile& config, RunRecord& run) {
  constexpr double kProbeRequests = 100'000;
  if (!std::isnan(run.metrics[kMaxThroughput]) || !config.first->has_static_cluster_and_placement())
    return;
  const LoadProbe probe{config, 0};
  const bool steady = config.first->has_steady_state();
  run.requests += kProbeRequests * (steady ? 1 : kRunsPerSearch);
  const double rate = steady ? extrapolate_max_throughput(probe, run.metrics) : NAN;
  run.metrics.set(kMaxThroughput, std::isnan(rate) ? search_max_throughput(probe) : rate);
}

void ChangeTrials::run_untried_sets(std::span<const ChangeSet> sets) {
  constexpr double kSearchShare = 0.7;  // the rest of the budget is for the final comparison
  const std::size_t max_runs = runner.runs_left(kSearchShare);
  std::vector<ChangeSet> fresh;
  for (const ChangeSet& set : sets) {
    if (tried.contains(set)) continue;
    // The unchanged config ran before the search began, so it costs no budget.
    if (!set.empty() && fresh.size() >= max_runs) {
      budget_spent = true;
      break;
    }
    if (changes.config_with_changes(set)) fresh.push_back(set);
    tried.insert(set);
  }
  run_seeds(fresh, 0, 0);
  for (const ChangeSet& set : fresh) {
    if (!options.tried || !runs.contains(set)) continue;
    const bool best = first_run_slo_usage(set) < (1 - kMinChangeGain) * min_first_usage;
    if (best) min_first_usage = first_run_slo_usage(set);
    options.tried(advice, summarize_trial(set), best);
  }
}

bool ChangeTrials::run_with_more_seeds(const std::vector<ChangeSet>& sets, std::uint32_t seeds) {
  const std::size_t needed = std::size_t{seeds} + 1;
  std::size_t missing = 0;
  for (const ChangeSet& set : sets) missing += needed - std::min(needed, runs.at(set).size());
  if (runner.stopped() || missing > runner.runs_left()) return false;
  run_seeds(sets, 1, seeds);
  return !runner.stopped();
}

void ChangeTrials::run_seeds(const std::vector<ChangeSet>& sets, std::uint32_t first,
                             std::uint32_t last) {
  std::vector<std::string> metrics;
  for (const Expectation& part : advice.objective) metrics.push_back(part.metric);
  std::vector<RunRequest> requests;
  std::vector<const ChangeSet*> set_of_request;
  for (const ChangeSet& set : sets) {
    const auto known = static_cast<std::uint32_t>(runs.contains(set) ? runs.at(set).size() : 0);
    for (std::uint32_t seed = std::max(first, known); seed <= last; ++seed) {
      const auto run = [&, seed](const RunOptions& run_options) {
        const ConfigFile config = *changes.config_with_changes(set);
        Scenario scenario = length.shorten(config.scenario(0));
        scenario.seed = replication_seed(scenario.seed, seed);
        RunRecord record = simulate(scenario, run_options, metrics);
        if (advice.goal == AdviceGoal::max_throughput) probe_max_throughput(config, record);
        return record;
      };
      requests.push_back({fmt::format("{}", fmt::join(set, "+")), seed, run});
      set_of_request.push_back(&set);
    }
  }
  const std::vector<const RunRecord*> records = runner.run(requests);
  for (std::size_t i = 0; i < records.size(); ++i) {
    // Some changes do not suit the config, or need more memory than there is.
    if (records[i] == nullptr || !records[i]->error.empty()) continue;
    Run& run = runs[*set_of_request[i]].emplace_back(Run{&records[i]->metrics});
    for (std::size_t part = 0; part < advice.objective.size(); ++part) {
      const double part_usage = slo_value_to_bound_ratio(advice.objective[part], *run.metrics);
      if (part_usage > run.usage) run = {run.metrics, part_usage, part};
    }
  }
}

std::span<const ChangeTrials::Run> ChangeTrials::unbiased_runs(const ChangeSet& set) const {
  const std::span<const Run> all{runs.at(set)};
  return all.size() > 1 ? all.subspan(1) : all;
}

double ChangeTrials::typical_slo_usage(const ChangeSet& set) const {
  Series s;
  for (const Run& run : unbiased_runs(set)) s.values.push_back(run.usage);
  if (advice.goal == AdviceGoal::slo) return mean_of(s, 1).value;
  std::ranges::sort(s.values);
  return s.values[s.values.size() / 2];
}

Estimate ChangeTrials::mean_metric(const ChangeSet& set, std::string_view metric) const {
  Series s;
  for (const Run& run : unbiased_runs(set)) s.values.push_back(run.metrics->value_or(metric, 0));
  return mean_of(s, kDefaultAlpha);
}

std::vector<ChangeSet> ChangeTrials::rank_best_first(std::vector<ChangeSet> sets) const {
  constexpr double kTieFactor = 1.1;
  std::vector<ChangeSet> order;
  while (!sets.empty()) {
    std::vector<ChangeSet> tied = sets;
    const auto keep_lowest = [&tied](const auto& value, double factor) {
      const double limit = factor * value(std::ranges::min(tied, {}, value));
      std::erase_if(tied, [&](const ChangeSet& s) { return value(s) > limit; });
    };
    if (advice.goal != AdviceGoal::slo) {
      keep_lowest([this](const auto& s) { return typical_slo_usage(s); }, kTieFactor);
      keep_lowest([this](const auto& s) { return mean_metric(s, kP99).value; }, kTieFactor);
      keep_lowest([](const auto& s) { return static_cast<double>(s.size()); }, 1);
    }
    // Each config change incurs a penalty, so that a trial with more changes must be measurably
    // better.
    order.push_back(std::ranges::min(tied, {}, [this](const ChangeSet& s) {
      return log_slo_usage(typical_slo_usage(s)) + kMinChangeGain * static_cast<double>(s.size());
    }));
    std::erase(sets, order.back());
  }
  return order;
}

RemedyTrial ChangeTrials::summarize_trial(const ChangeSet& set) const {
  const std::span<const Run> counted = unbiased_runs(set);
  RemedyTrial t;
  for (const std::size_t change : set) t.remedies.push_back(changes.all()[change].name);
  t.prices = changes.drawbacks_of(set);
  for (const Expectation& part : advice.objective) {
    // Max throughput is unknown for a run that fails at any rate.
    Series known;
    for (const Run& run : counted) known.values.push_back(slo_value(part, *run.metrics));
    std::erase_if(known.values, [](double value) { return std::isnan(value); });
    t.parts.push_back(2 * known.values.size() > counted.size() ? mean_of(known, kDefaultAlpha)
                                                               : Estimate{});
  }
  Series usages;
  for (const Run& run : counted) usages.values.push_back(run.usage);
  t.used = mean_of(usages, kDefaultAlpha);
  t.used.value = typical_slo_usage(set);
  t.nearest = std::ranges::max(counted, {}, &Run::usage).worst_part;
  for (const Run& run : counted) t.kept += run.usage <= 1 ? 1 : 0;
  t.seeds = static_cast<std::uint32_t>(counted.size());
  t.cost = {.node_hours = mean_metric(set, "/metrics/cost/node_hours").value,
            .messages = mean_metric(set, "/metrics/network/messages").value,
            .bytes = mean_metric(set, "/metrics/network/bytes").value,
            .stale_reads = mean_metric(set, kStaleReads).value};
  t.failed = mean_metric(set, kErrorRate);
  t.p99_us = mean_metric(set, kP99);
  return t;
}

}  // namespace shardsim
