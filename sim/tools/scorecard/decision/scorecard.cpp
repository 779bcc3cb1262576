#include "sim/tools/scorecard/decision/scorecard.h"

#include <algorithm>
#include <numeric>
#include <tuple>
#include <utility>

#include "sim/config/json_value.h"
#include "sim/metrics/challenge_metrics.h"
#include "sim/scenario/resources.h"
#include "sim/tools/output/metric_text.h"

namespace shardsim {

namespace {

using CellState = ScorecardCell::State;

void show_space_in_cell(ScorecardCell& cell, const ChallengeOutcome& outcome) {
  cell.utilization = outcome.space_utilization;
  cell.resource = outcome.space + "_space";
}

ScorecardCell with_problem_notes(ScorecardCell cell, const ProblemNotes& notes) {
  if (cell.run == nullptr) return cell;
  cell.is_applicable = !notes.inapplicable.contains(cell.run->point);
  cell.guarantees_fresh_reads = notes.with_fresh_reads.contains(cell.run->point);
  if (!(cell.utilization <= cell.max_utilization)) return cell;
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
                      c.utilization};
  };
  seed.failed_seeds = cell.failed_seeds += seed.failed_seeds;
  seed.errors_before = cell.errors_before = std::max(cell.errors_before, seed.errors_before);
  seed.is_screened = cell.is_screened = cell.is_screened || seed.is_screened;
  if (severity(seed) > severity(cell)) cell = std::move(seed);
}

/// The element with this key, which is appended if there is none.
template <class Element>
Element& element_with(std::vector<Element>& all, Selection Element::*key, Selection value) {
  const auto found = std::ranges::find(all, value, key);
  if (found != all.end()) return *found;
  all.emplace_back().*key = std::move(value);
  return all.back();
}

void find_limiting_challenge(ScoredDesign& design) {
  const std::vector<ScorecardCell>& cells = design.cells;
  auto limiting = std::ranges::find_if_not(cells, &ScorecardCell::holds);
  design.holds = limiting == cells.end();
  // --quick drops a design at such a cell.
  const auto tight =
      std::ranges::find_if(cells, [](const auto& c) { return c.holds() && !c.has_headroom(); });
  if (!design.holds && limiting->state == CellState::skipped && tight != cells.end())
    limiting = tight;
  if (const auto failed = std::ranges::find(cells, CellState::fails, &ScorecardCell::state);
      failed != cells.end())
    limiting = failed;
  const auto load = [](const ScorecardCell& cell) {
    const ScorecardCell c = cell.for_headroom();
    return std::tuple{!c.is_streaming, c.is_applicable, c.utilization};
  };
  if (design.holds) limiting = std::ranges::max_element(cells, {}, load);
  design.limiting = static_cast<std::size_t>(limiting - cells.begin());
}

/// Lower is better, and designs with equal keys stay in the order of simplicity.
auto scorecard_sort_key(const ScoredDesign& design) {
  double shortfall = design.holds && !design.has_headroom() ? 1 - design.headroom() : 0;
  for (const ScorecardCell& cell : design.cells) shortfall += cell.holds() ? 0 : cell.errors;
  return std::tuple{design.is_baseline, -std::ranges::count_if(design.cells, &ScorecardCell::holds),
                    std::ranges::any_of(design.cells, &ScorecardCell::loses_data), shortfall};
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

ScorecardCell ScorecardCell::for_headroom() const {
  ScorecardCell cell = *this;
  if (!is_streaming || run == nullptr || run->metrics.challenge()->space.empty()) return cell;
  show_space_in_cell(cell, *run->metrics.challenge());
  cell.is_streaming = false;
  return cell;
}

bool ScorecardCell::has_headroom() const {
  const ScorecardCell judged = for_headroom();
  return holds() && (judged.is_streaming || judged.utilization <= max_utilization);
}

std::string ScorecardCell::resource_noun() const {
  for (const ResourceDescription& r : kResourceKinds) {
    if (r.name == resource && r.kind != ResourceKind::cpu) return std::string{r.noun};
  }
  return resource == "disk_space" ? "disk space" : resource == "memory_space" ? "memory" : "CPU";
}

std::optional<std::size_t> Scorecard::simplest_for_weaker_challenges() const {
  std::vector<std::size_t> candidates = order;
  std::ranges::sort(candidates, {}, [this](std::size_t d) { return designs[d].complexity; });
  const auto may_hold = [](const ScorecardCell& c) {
    return c.has_headroom() ||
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
  if (!run.has_metrics() || outcome == nullptr) {
    return {.state = CellState::no_result,
            .brief_reason = "no result",
            .reason = "its run has no result"};
  }
  const ChallengeVerdict& verdict = outcome->verdict;
  ScorecardCell cell{.state = verdict.holds() ? CellState::holds : CellState::fails,
                     .run = &run,
                     .utilization = outcome->peak_utilization,
                     .resource = outcome->peak_resource,
                     .errors = outcome->errors,
                     .errors_before = outcome->errors_before,
                     .loses_data = verdict.failure == DesignCheck::data_loss,
                     .brief_reason = verdict.holds() ? "" : verdict.cell,
                     .reason = verdict.reason,
                     .is_streaming = outcome->is_streaming,
                     .max_utilization = 1 - headroom,
                     .is_screened = run.is_screened};
  if (!outcome->space.empty() && outcome->space_utilization > cell.utilization)
    show_space_in_cell(cell, *outcome);
  cell.failed_seeds = cell.holds() ? 0 : 1;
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
    std::erase_if(conditions, [&](auto& v) { return std::ranges::count(settings, v.first) == 0; });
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
