#include "sim/tools/search/breaking_point.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "sim/cluster/stated_assumptions.h"
#include "sim/engine/error.h"
#include "sim/scenario/demand_estimator.h"
#include "sim/tools/config/cell_config.h"
#include "sim/tools/config/node_rate.h"
#include "sim/tools/config/resolver.h"
#include "sim/tools/config/short_runs.h"
#include "sim/tools/runs/runner.h"
#include "sim/tools/search/find_limit.h"
#include "sim/tools/search/load_outcome.h"

namespace shardsim {

namespace {

class BreakingPointSearch {
 public:
  BreakingPointSearch(const ConfigFile& config, const Scorecard& card, const ScoredDesign& design,
                      Trials& trials)
      : config_(config), card_(card), design_(design), trials_(trials) {}

  struct HighestStrength {
    double value{};  ///< 0 if none holds
    bool is_lower_bound{};
  };

  HighestStrength highest_strength(std::size_t challenge) const {
    const ChallengeStrength& given = design_.cells[challenge].strength;
    AxisOutcomes trials = trials_with([&given](double value) {
      ChallengeStrength strength = given;
      strength.value = value;
      return std::vector{strength.assignment()};
    });
    // Normal load stands for a strength near 0, which aims the first run.
    constexpr double kNegligible = 1e-6;
    trials.add(challenge, 0, stored_trial(0, kNegligible * given.value));
    trials.add(challenge, 0, stored_trial(challenge, given.value));
    const Bracket found = find_limit(strength_axis(given.value), goal_, {challenge}, trials);
    return {found.passed ? found.passed->load : 0, found.stop == SearchStop::hardest_passes};
  }

  /// 0 unless up to eight times the cores give headroom in all these challenges.
  std::uint32_t fewest_cores(const std::vector<std::size_t>& challenges) const {
    if (!config_.first->cluster.classes.empty() ||
        selected_value(design_.values, "/cluster/node/servers") != nullptr ||
        !std::ranges::all_of(challenges,
                             [&](std::size_t c) { return is_of_cpu(design_.cells[c].needs); }))
      return 0;
    const double now = config_.first->cluster.node.servers;
    AxisOutcomes trials =
        trials_with([this](double cores) { return assignments_for_cores(cores); });
    for (const std::size_t c : challenges) trials.add(c, 0, stored_trial(c, now));
    SearchGoal goal = goal_;
    goal.ends_search = [](const LoadOutcome& failed) { return !is_of_cpu(failed.needs); };
    const Bracket found =
        find_limit({{2 * now, 4 * now, 8 * now}, true, 2 * now}, goal, challenges, trials);
    return found.passed ? static_cast<std::uint32_t>(found.passed->load) : 0;
  }

  /// Runs every challenge, those of `first` first, since batches can also harm: a write waits for
  /// its slowest node, and fails with any record. Sets nothing if the config is invalid with them.
  void try_batches(const UsualBatch& batch, std::vector<std::size_t> first,
                   BreakingPoint& point) const {
    for (std::size_t c = 0; c < design_.cells.size(); ++c) {
      if (design_.cells[c].is_applicable && !std::ranges::contains(first, c)) first.push_back(c);
    }
    AxisOutcomes trials = trials_with([&batch](double records) {
      return std::vector{fmt::format("{}={}", batch.pointer, records)};
    });
    const double records = batch.records;
    const Bracket found = find_limit({{records}, true, records}, goal_, first, trials);
    if (found.passed) {
      point.write_batch = batch.records;
    } else if (found.failed && !found.failed->invalid) {
      point.failed_write_batch = batch.records;
      point.failed_with_batches = card_.challenges[found.failed_test];
    }
  }

 private:
  using Assignments = std::function<std::vector<std::string>(double value)>;

  static bool is_of_cpu(const ResourceNeeds& needs) {
    return needs.highest_load().resource == ResourceKind::cpu;
  }

  /// With stated seeds, that of the worst.
  LoadOutcome stored_trial(std::size_t challenge, double value) const {
    return outcome_of_run(design_.cells[challenge].run->metrics, value);
  }

  /// A `node_rate` is that of the config's cores, which keep their speed.
  std::vector<std::string> assignments_for_cores(double cores) const {
    std::vector<std::string> all{fmt::format("cores={}", cores)};
    if (const JsonValue* rate = config_.resolution
                                    ? value_at(config_.resolution->first.config, kNodeRateSetting)
                                    : nullptr)
      all.push_back("node_rate=" +
                    node_rate_per_core(*rate, config_.first->cluster.node.servers).text);
    return all;
  }

  /// These searches take only a few runs, so a short one must be far cheaper to pay.
  bool is_worth_a_short_run(std::size_t challenge) const {
    constexpr double kMinSaving = 8;
    return design_.cells[challenge].run->events >
           kMinSaving * short_run_event_budget(config_.first->cluster);
  }

  /// In the returned store, a test's index is that of a challenge in the scorecard.
  AxisOutcomes trials_with(const Assignments& assignments) const {
    return AxisOutcomes{[this, assignments](const TrialRequest& request) -> LoadOutcome {
      try {
        const CellOfConfig cell{design_.values, card_.challenges[request.test], request.seed};
        ConfigFile changed = config_of_cell(config_, cell, assignments(request.value));
        if (request.may_be_short && is_worth_a_short_run(request.test)) make_short_run(changed, 0);
        return outcome_of_run(trials_.run(changed.scenario(0)).metrics, request.value);
      } catch (const UsageError& e) {  // such as a share above 100%
        return {.load = request.value, .failure = e.what(), .invalid = true};
      }
    }};
  }

  const ConfigFile& config_;
  const Scorecard& card_;
  const ScoredDesign& design_;
  Trials& trials_;
  const SearchGoal goal_{.headroom = config_.notes.headroom,
                         .seeds = config_.replications,
                         .confirms = config_.notes.confirms_close_answers()};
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
                                                 Trials& trials, std::uint32_t jobs) {
  if (!is_whole_scorecard(config, ranking)) return {};
  const Scorecard& card = ranking.scorecards[0];
  const std::optional<std::size_t> rival = card.simplest_for_weaker_challenges();
  if (!rival && card.result != Scorecard::Result::recommended) return {};
  const ScoredDesign& design = card.designs[rival.value_or(card.chosen)];
  const std::vector<std::size_t> challenges = challenges_to_vary(design);
  if (challenges.empty()) return {};

  const BreakingPointSearch search{config, card, design, trials};
  BreakingPoint point{design.values};
  std::vector<BreakingPointSearch::HighestStrength> highest(challenges.size());
  std::vector<std::function<void()>> searches;
  if (rival) searches.emplace_back([&] { point.cores = search.fewest_cores(challenges); });
  const UsualBatch batch = config.first->system_part<StatedAssumptions>().usual_batch();
  if (rival && batch.pointer != nullptr && selected_value(design.values, batch.pointer) == nullptr)
    searches.emplace_back([&] { search.try_batches(batch, challenges, point); });
  for (std::size_t i = 0; i < challenges.size(); ++i)
    searches.emplace_back([&, i] { highest[i] = search.highest_strength(challenges[i]); });
  // If a search throws, the scorecard omits its value and still reports the others.
  Runner{{.jobs = jobs}}.run(searches.size(), [&](std::size_t i, const RunOptions& /*options*/) {
    searches[i]();
    return RunRecord{.status = RunStatus::ok};
  });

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
  if (std::ranges::contains(point.strengths, 0.0, &ChallengeStrength::value))
    point.strengths.clear();
  if (point.strengths.empty() && point.cores == 0 && point.write_batch == 0) return {};
  return point;
}

}  // namespace shardsim
