#include "sim/tools/scorecard/runs/breaking_point.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <string>
#include <vector>

#include "sim/cluster/stated_assumptions.h"
#include "sim/engine/error.h"
#include "sim/metrics/challenge_metrics.h"
#include "sim/metrics/utilization_levels.h"
#include "sim/tools/config/node_rate.h"
#include "sim/tools/config/resolver.h"
#include "sim/tools/runs/runner.h"
#include "sim/tools/scorecard/runs/cell_config.h"

namespace shardsim {

namespace {

/// The round values from a hundredth of a strength to four times it, in ascending order.
std::vector<double> round_strengths_near(double value) {
  std::vector<double> all;
  const int magnitude = static_cast<int>(std::floor(std::log10(value)));
  for (int exponent = magnitude - 2; exponent <= magnitude + 1; ++exponent) {
    for (const double digits : {1.0, 1.5, 2.0, 2.5, 3.0, 4.0, 5.0, 6.0, 7.0, 8.0, 9.0}) {
      const double round = digits * std::pow(10, exponent);
      if (round >= value / 100 && round <= 4.001 * value && std::abs(round / value - 1) > 0.01)
        all.push_back(round);
    }
  }
  return all;
}

class BreakingPointSearch {
 public:
  BreakingPointSearch(const ConfigFile& config, const Scorecard& card, const ScoredDesign& design)
      : config_(config), card_(card), design_(design) {}

  struct HighestStrength {
    double value{};  ///< 0 if none holds
    bool is_lower_bound{};
  };

  /// Utilization is about linear in the strength, which aims each run.
  HighestStrength highest_strength(std::size_t challenge) const {
    constexpr int kMaxRuns = 4;
    const ScorecardCell& given = design_.cells[challenge];
    const double max_demand = 1 - given.wanted_headroom;
    const double normal = outcome_of(design_.cells[0]).utilization;
    ChallengeStrength strength = given.strength;
    std::vector<double> untried = round_strengths_near(strength.value);
    Outcome last = outcome_of(given);
    HighestStrength found{.is_lower_bound = true};
    for (int runs = 0;; ++runs) {
      if (last.has_headroom) found.value = strength.value;
      found.is_lower_bound = found.is_lower_bound && (last.has_headroom || last.is_invalid);
      std::erase_if(untried, [&](double v) {
        return last.has_headroom ? v <= strength.value : v >= strength.value;
      });
      if (last.is_invalid) --runs;
      if (untried.empty() || runs >= kMaxRuns) return found;
      double aim =
          strength.value * (max_demand - normal) / std::max(last.utilization - normal, 1e-3);
      const bool is_proportional = last.has_headroom || (last.utilization > max_demand &&
                                                         last.utilization < kUnstableUtilization);
      if (!is_proportional)
        aim = found.value > 0 ? untried[untried.size() / 2] : strength.value / 3;
      if (!found.is_lower_bound && aim > untried.back() && last.has_headroom)
        aim = untried[untried.size() / 2];
      strength.value = *(std::max(std::ranges::upper_bound(untried, aim), untried.begin() + 1) - 1);
      last = run(challenge, {strength.assignment()});
    }
  }

  /// 0 unless up to eight times the cores give headroom in all these challenges.
  std::uint32_t fewest_cores(std::vector<std::size_t> challenges) const {
    if (!config_.first->cluster.classes.empty() ||
        selected_value(design_.values, "/cluster/node/servers") != nullptr ||
        !std::ranges::all_of(challenges,
                             [&](std::size_t c) { return outcome_of(design_.cells[c]).is_of_cpu; }))
      return 0;
    for (const std::uint32_t factor : {2U, 4U, 8U}) {
      const std::uint32_t cores = factor * config_.first->cluster.node.servers;
      Outcome last;
      const auto failed = std::ranges::find_if(challenges, [&](std::size_t c) {
        last = run(c, assignments_for_cores(cores));
        return !last.has_headroom;
      });
      if (failed == challenges.end()) return cores;
      if (!last.is_of_cpu) break;
      std::iter_swap(challenges.begin(), failed);
    }
    return 0;
  }

  /// Runs every challenge, those of `first` first, since batches can also harm: a write waits for
  /// its slowest node, and fails with any record. Sets nothing if the config is invalid with them.
  void try_batches(const UsualBatch& batch, std::vector<std::size_t> first,
                   BreakingPoint& point) const {
    for (std::size_t c = 0; c < design_.cells.size(); ++c) {
      if (design_.cells[c].is_applicable && std::ranges::count(first, c) == 0) first.push_back(c);
    }
    for (const std::size_t c : first) {
      const Outcome outcome = run(c, {fmt::format("{}={}", batch.pointer, batch.records)});
      if (outcome.is_invalid) return;
      if (outcome.has_headroom) continue;
      point.failed_write_batch = batch.records;
      point.failed_with_batches = card_.challenges[c];
      return;
    }
    point.write_batch = batch.records;
  }

 private:
  struct Outcome {
    bool has_headroom{};
    double utilization{};  ///< by requests, not by stored data
    bool is_of_cpu{};
    bool is_invalid{};
  };

  static Outcome outcome_of(const ScorecardCell& cell) {
    // Further runs measure no excess demand, so all aim by what is served.
    const ResourceNeed load = cell.needs.highest_load();
    return {cell.has_headroom(), std::min(load.demand, 1.0), load.resource == ResourceKind::cpu};
  }

  /// A `node_rate` is that of the config's cores, which keep their speed.
  std::vector<std::string> assignments_for_cores(std::uint32_t cores) const {
    std::vector<std::string> all{fmt::format("cores={}", cores)};
    if (const JsonValue* rate = config_.resolution
                                    ? value_at(config_.resolution->first.config, kNodeRateSetting)
                                    : nullptr)
      all.push_back("node_rate=" +
                    node_rate_per_core(*rate, config_.first->cluster.node.servers).text);
    return all;
  }

  /// That of the first seed without headroom, or else of the last.
  Outcome run(std::size_t challenge, const std::vector<std::string>& assignments) const {
    Outcome outcome{.has_headroom = true};
    for (std::uint32_t seed = 0; seed < config_.replications && outcome.has_headroom; ++seed) {
      try {
        const RunRecord record =
            simulate(config_of_cell(config_, {design_.values, card_.challenges[challenge], seed},
                                    assignments)
                         .scenario(0),
                     {});
        outcome = outcome_of(judge_challenge_run(record, config_.notes.headroom));
      } catch (const UsageError&) {  // such as a share above 100%
        return {.is_invalid = true};
      }
    }
    return outcome;
  }

  const ConfigFile& config_;
  const Scorecard& card_;
  const ScoredDesign& design_;
};

/// The challenges in which a design lacks headroom, or else those with its first strength of the
/// workload.
std::vector<std::size_t> challenges_to_vary(const ScoredDesign& design) {
  const auto first = std::ranges::find_if(design.cells, [](const auto& c) {
    return c.strength.is_of_workload && c.strength.value > 0;
  });
  std::vector<std::size_t> all;
  for (std::size_t c = 0; c < design.cells.size() && first != design.cells.end(); ++c) {
    const ScorecardCell& cell = design.cells[c];
    if (design.has_headroom()
            ? cell.strength.name == first->strength.name && cell.strength.value > 0
            : !cell.has_headroom())
      all.push_back(c);
  }
  return all;
}

}  // namespace

bool is_whole_scorecard(const ConfigFile& config, const Ranking& ranking) {
  return ranking.scorecards.size() == 1 && !config.notes.is_quick &&
         config.omitted_challenges.empty() && config.omitted_designs.empty() &&
         config.rank_by.empty();
}

std::optional<BreakingPoint> find_breaking_point(const ConfigFile& config, const Ranking& ranking,
                                                 std::uint32_t jobs) {
  if (!is_whole_scorecard(config, ranking)) return {};
  const Scorecard& card = ranking.scorecards[0];
  const std::optional<std::size_t> rival = card.simplest_for_weaker_challenges();
  if (!rival && card.result != Scorecard::Result::recommended) return {};
  const ScoredDesign& design = card.designs[rival.value_or(card.chosen)];
  const std::vector<std::size_t> challenges = challenges_to_vary(design);
  if (challenges.empty()) return {};

  const BreakingPointSearch search{config, card, design};
  BreakingPoint point{design.values};
  std::vector<BreakingPointSearch::HighestStrength> highest(challenges.size());
  std::vector<RunRequest> requests;
  const auto request = [&](const std::function<void()>& task) {
    requests.push_back({.id = std::to_string(requests.size()), .run = [task](const RunOptions&) {
                          task();
                          return RunRecord{.status = RunStatus::ok};
                        }});
  };
  if (rival) request([&] { point.cores = search.fewest_cores(challenges); });
  const UsualBatch batch = config.first->system_part<StatedAssumptions>().usual_batch();
  if (rival && batch.pointer != nullptr &&
      selected_value(design.values, batch.pointer) == nullptr) {
    request([&] { search.try_batches(batch, challenges, point); });
  }
  for (std::size_t i = 0; i < challenges.size(); ++i)
    request([&, i] { highest[i] = search.highest_strength(challenges[i]); });
  Runner{{.jobs = jobs}}.run(requests);

  for (std::size_t i = 0; i < challenges.size(); ++i) {
    const ChallengeStrength& given = design.cells[challenges[i]].strength;
    // Several challenges may share one strength.
    auto own = std::ranges::find(point.strengths, given.name, &ChallengeStrength::name);
    const bool is_new = own == point.strengths.end();
    if (is_new) own = point.strengths.insert(own, given);
    own->value = is_new ? highest[i].value : std::min(own->value, highest[i].value);
    own->text = own->assignment();
  }
  point.is_lower_bound =
      std::ranges::all_of(highest, &BreakingPointSearch::HighestStrength::is_lower_bound);
  if (std::ranges::count(point.strengths, 0.0, &ChallengeStrength::value) > 0)
    point.strengths.clear();
  if (point.strengths.empty() && point.cores == 0 && point.write_batch == 0) return {};
  return point;
}

}  // namespace shardsim
