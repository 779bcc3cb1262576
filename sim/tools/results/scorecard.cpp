#include "sim/tools/results/scorecard.h"

#include <algorithm>
#include <numeric>
#include <tuple>
#include <utility>

#include "sim/config/json_value.h"
#include "sim/metrics/challenge_metrics.h"
#include "sim/metrics/utilization_levels.h"
#include "sim/tools/results/metric_text.h"

namespace shardsim {

namespace {

using CellState = ScorecardCell::State;

ScorecardCell with_problem_notes(ScorecardCell cell, const ProblemNotes& notes) {
  if (cell.run == nullptr) return cell;
  cell.is_applicable = !notes.inapplicable.contains(cell.run->point);
  cell.guarantees_fresh_reads = notes.with_fresh_reads.contains(cell.run->point);
  if (const auto check = notes.seed_checks.find(without_challenge(cell.run->point));
      check != notes.seed_checks.end() &&
      check->second.challenge == cell.run->metrics.challenge()->name)
    cell.check = check->second;
  if (!cell.needs.has_headroom(cell.wanted_headroom)) return cell;
  const DesignCheck failure = cell.run->metrics.challenge()->verdict.failure;
  const auto slow = notes.slow_failovers.find(cell.run->point);
  if (slow != notes.slow_failovers.end() &&
      (failure == DesignCheck::errors || failure == DesignCheck::bound ||
       failure == DesignCheck::backlog))
    cell.cause = slow->second;
  return cell;
}

/// Adds the cell of one seed to that of the earlier seeds.
void keep_worst_seed(ScorecardCell& cell, ScorecardCell seed) {
  const auto severity = [](const ScorecardCell& c) {
    return std::tuple{c.state, c.loses_data, c.holds() ? 0 : c.errors, !c.has_headroom(),
                      c.demand()};
  };
  seed.failed_seeds = cell.failed_seeds += seed.failed_seeds;
  seed.errors_before = cell.errors_before = std::max(cell.errors_before, seed.errors_before);
  seed.is_screened = cell.is_screened = cell.is_screened || seed.is_screened;
  if (severity(seed) > severity(cell)) cell = std::move(seed);
}

/// The element with this key, which is appended if there is none.
template <class Element>
Element& element_with(std::vector<Element>& all, Selection Element::* key, Selection value) {
  const auto found = std::ranges::find(all, value, key);
  if (found != all.end()) return *found;
  all.emplace_back().*key = std::move(value);
  return all.back();
}

void find_limiting_challenge(ScoredDesign& design) {
  const std::vector<ScorecardCell>& cells = design.cells;
  auto limiting = std::ranges::find_if_not(cells, &ScorecardCell::holds);
  design.holds = limiting == cells.end();
  if (!design.holds && limiting->state == CellState::undecided) {
    limiting = std::ranges::max_element(cells, {}, [](const ScorecardCell& c) {
      return std::tuple{!c.has_headroom() && c.is_headroom_decided(), !c.holds(), c.demand()};
    });
  }
  if (const auto failed = std::ranges::find(cells, CellState::fails, &ScorecardCell::state);
      failed != cells.end())
    limiting = failed;
  const auto load = [](const ScorecardCell& c) {
    return std::tuple{c.is_applicable, !c.has_headroom(), c.demand()};
  };
  if (design.holds) limiting = std::ranges::max_element(cells, {}, load);
  design.limiting = static_cast<std::size_t>(limiting - cells.begin());
}

/// Lower is better, and designs with equal keys stay in the order of simplicity.
auto scorecard_sort_key(const ScoredDesign& design) {
  std::size_t beyond_hardware = 0;
  std::size_t unknown = 0;
  double demand = 0;
  double load = 0;  // differs from `demand` if space is the limit
  double errors = 0;
  for (const ScorecardCell& cell : design.cells) {
    const bool fails = cell.state == CellState::fails;
    beyond_hardware += fails && !cell.lacks_only_hardware() ? 1 : 0;
    unknown += fails || cell.holds() ? 0 : 1;
    errors += fails ? cell.errors : 0;
    if (!cell.lacks_only_hardware() && !cell.is_overloaded()) continue;
    demand = std::max(demand, cell.demand());
    load = std::max(load, cell.needs.highest_load().demand);
  }
  if (design.holds && !design.has_headroom()) demand = 1 - design.headroom();
  return std::tuple{design.is_baseline,
                    !design.holds,
                    design.holds && !design.has_headroom(),
                    design.holds && design.leaves_new_nodes_idle(),
                    beyond_hardware,
                    unknown,
                    std::ranges::any_of(design.cells, &ScorecardCell::loses_data),
                    demand,
                    load,
                    errors,
                    design.leaves_new_nodes_idle()};
}

void choose_scored_design(Scorecard& card, const ScorecardCriteria& criteria) {
  for (ScoredDesign& design : card.designs) {
    design.cells.resize(card.challenges.size());
    design.is_baseline = !criteria.baseline.empty() &&
                         selection_matches_sweep_point(criteria.baseline, design.values);
    find_limiting_challenge(design);
  }
  card.order.resize(card.designs.size());
  std::iota(card.order.begin(), card.order.end(), std::size_t{0});
  std::ranges::stable_sort(card.order, {}, [&](std::size_t d) {
    return criteria.notes.complexity_of(card.designs[d].values);
  });
  for (std::size_t place = 0; place < card.order.size(); ++place)
    card.designs[card.order[place]].complexity = place;
  std::ranges::stable_sort(card.order, {},
                           [&](std::size_t d) { return scorecard_sort_key(card.designs[d]); });
  card.chosen = card.order.front();
  const ScoredDesign& chosen = card.designs[card.chosen];
  card.result = !chosen.holds              ? Scorecard::Result::none_holds
                : criteria.ranks_by_metric ? Scorecard::Result::by_metric
                : chosen.has_headroom()    ? Scorecard::Result::recommended
                                           : Scorecard::Result::tight;
}

}  // namespace

std::size_t ProblemNotes::complexity_of(const Selection& point) const {
  const std::string* name = selected_value(point, kPointName);
  const auto is_own = [&](const std::string& design) {
    return name != nullptr && *name == compact_json_text(JsonValue::of_string(design));
  };
  return static_cast<std::size_t>(std::ranges::find_if(by_simplicity, is_own) -
                                  by_simplicity.begin());
}

bool ScorecardCell::is_headroom_decided() const {
  return run == nullptr || run->metrics.challenge()->decides(1 - wanted_headroom);
}

bool ScorecardCell::is_close() const {
  return is_applicable && has_headroom() &&
         is_close_to_threshold(demand(), wanted_headroom, top_10_share_of(run->metrics));
}

bool ScorecardCell::is_overloaded() const {
  if (state != State::fails) return false;
  const DesignCheck failure = run->metrics.challenge()->verdict.failure;
  const bool is_symptom = failure == DesignCheck::errors || failure == DesignCheck::overload ||
                          failure == DesignCheck::backlog || failure == DesignCheck::bound;
  return is_symptom &&
         needs.highest_load().demand > (needs.bound == DemandBound::lower ? kSaturated : 1);
}

bool ScorecardCell::has_errors_on_any_hardware() const {
  if (state != State::fails || needs.is_independent_of_hardware(needs.highest().resource))
    return false;
  return needs.remaining_errors > Goal{run->metrics.challenge()->bounds}.allowed_error_rate();
}

bool ScorecardCell::lacks_only_hardware() const {
  return state == State::fails && !run->metrics.challenge()->fails_at_any_load() &&
         demand() > kLimitingUtilization &&
         !needs.is_independent_of_hardware(needs.highest().resource) &&
         !has_errors_on_any_hardware();
}

JoinRelief ScoredDesign::relief() const {
  return std::ranges::max(cells, {}, &ScorecardCell::relief).relief;
}

const ScorecardCell* ScoredDesign::closest_cell() const {
  const auto closest = std::ranges::max_element(
      cells, {}, [](const ScorecardCell& c) { return std::pair{c.is_close(), c.demand()}; });
  return closest->is_close() ? &*closest : nullptr;
}

const SeedCheck* ScoredDesign::seed_check() const {
  const auto checked = std::ranges::find_if(cells, [](const auto& c) { return c.check.seeds > 0; });
  return checked == cells.end() ? nullptr : &checked->check;
}

std::optional<std::size_t> Scorecard::simplest_for_weaker_challenges() const {
  std::vector<std::size_t> candidates = order;
  std::ranges::sort(candidates, {}, [this](std::size_t d) { return designs[d].complexity; });
  const auto may_hold = [](const ScorecardCell& c) {
    return c.has_headroom() ||
           (c.state == CellState::undecided && c.needs.has_headroom(c.wanted_headroom)) ||
           (c.run != nullptr && c.strength.is_of_workload && c.strength.value > 0);
  };
  for (const std::size_t d : candidates) {
    if (designs[d].is_baseline) continue;
    if (designs[d].has_headroom()) break;
    if (std::ranges::all_of(designs[d].cells, may_hold)) return d;
  }
  return {};
}

ScorecardCell judge_challenge_run(const RunRecord& run, double headroom) {
  if (run.status == RunStatus::not_run) return {};
  const ChallengeOutcome* outcome = run.metrics.challenge();
  if (!run.has_metrics() || outcome == nullptr || run.measured_no_request()) {
    return {.state = CellState::no_result,
            .brief_reason = "no result",
            .reason = run.measured_no_request() ? "its run measured no request"
                                                : "its run has no result"};
  }
  const ChallengeVerdict& verdict = outcome->verdict;
  ScorecardCell cell{.state = verdict.holds()           ? CellState::holds
                              : outcome->is_undecided() ? CellState::undecided
                                                        : CellState::fails,
                     .run = &run,
                     .utilization = outcome->peak_utilization,
                     .resource = outcome->peak_resource,
                     .errors = outcome->errors,
                     .errors_before = outcome->short_run ? 0 : outcome->errors_before,
                     .loses_data = verdict.failure == DesignCheck::data_loss,
                     .brief_reason = verdict.brief_reason,
                     .reason = verdict.reason,
                     .is_streaming = outcome->is_streaming,
                     .needs = run.metrics.needs(),
                     .wanted_headroom = headroom,
                     .is_screened = outcome->short_run.has_value(),
                     .relief = outcome->relief};
  if (!outcome->space.empty() && outcome->space_utilization > cell.utilization) {
    cell.utilization = outcome->space_utilization;
    cell.resource = outcome->space + "_space";
  }
  cell.failed_seeds = cell.state == CellState::fails ? 1 : 0;
  return cell;
}

std::vector<Scorecard> scorecards_of(std::span<const RunRecord> runs,
                                     std::span<const PointRuns> points,
                                     const ScorecardCriteria& criteria) {
  const auto challenge_of = [&](const RunRecord& run) {
    const std::string* json = selected_value(run.point, kChallengeName);
    return json == nullptr ? criteria.unswept_challenge : value_text(*json);
  };
  if (std::ranges::any_of(runs, [&](const auto& r) { return challenge_of(r).empty(); })) return {};
  const ProblemNotes& notes = criteria.notes;
  const std::vector<std::string>& settings = criteria.condition_settings;
  std::vector<Scorecard> cards;
  for (const RunRecord& run : runs) {
    Selection conditions = run.point;
    std::erase_if(conditions, [&](auto& v) { return !std::ranges::contains(settings, v.first); });
    Scorecard& card = element_with(cards, &Scorecard::conditions, std::move(conditions));
    const std::string challenge = challenge_of(run);
    append_unique(card.challenges, challenge);
    std::vector<ScorecardCell>& cells =
        element_with(card.designs, &ScoredDesign::values, without_challenge(run.point)).cells;
    cells.resize(card.challenges.size());
    ScorecardCell& cell =
        cells.begin()[std::ranges::find(card.challenges, challenge) - card.challenges.begin()];
    keep_worst_seed(cell, with_problem_notes(judge_challenge_run(run, notes.headroom), notes));
    if (notes.strengths.contains(run.point)) cell.strength = notes.strengths.at(run.point);
    if (const auto point = std::ranges::find(points, run.point, &PointRuns::values);
        point != points.end())
      cell.point = static_cast<std::size_t>(point - points.begin());
  }
  for (Scorecard& card : cards) choose_scored_design(card, criteria);
  return cards;
}

}  // namespace shardsim
