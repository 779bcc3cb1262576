#include "sim/tools/output/scorecard_text.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <utility>

#include "sim/metrics/challenge_metrics.h"
#include "sim/tools/output/verdict_limits.h"
#include "sim/tools/results/demand_text.h"
#include "sim/tools/results/design_names.h"
#include "sim/tools/results/failure_cause.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/slo.h"

namespace shardsim {

namespace {

double whole_percent_used(const ScorecardCell& cell) { return whole_percent_of(cell.demand()); }

/// "62% headroom"
std::string headroom_text(const ScorecardCell& cell) {
  const double percent = 100 - whole_percent_used(cell);
  return percent > 0 ? fmt::format("{}% headroom", percent) : "no headroom";
}

/// Has no leaders if no designs compete.
Contest contest_of_point(const Ranking& ranking, std::size_t point) {
  for (const RankedGroup& group : ranking.groups) {
    if (!ranking.conditions_only && std::ranges::contains(group.order, point))
      return group.comparison_that_decided_winner();
  }
  return {};
}

/// The failures of a cell, after the overload that causes them.
std::string reason_with_demand(const ScorecardCell& cell) {
  return cell.is_overloaded() ? excess_demand_clause(cell.needs) + ": " + cell.reason : cell.reason;
}

std::vector<std::size_t> challenges_in_state(const ScoredDesign& design,
                                             ScorecardCell::State state) {
  std::vector<std::size_t> found;
  for (std::size_t c = 0; c < design.cells.size(); ++c) {
    if (design.cells[c].state == state) found.push_back(c);
  }
  return found;
}

/// A caution if the recommended design comes within kWantedHeadroom of an upper SLO bound, such as
/// a p99 of 97 ms under 100 ms; otherwise empty. It names the closest bound. A short burst can
/// raise p99 that far while the window's mean utilization stays low.
std::string close_bound_caution(const Ranking& ranking, const Scorecard& card) {
  std::string caution;
  double highest_share = 1 - kWantedHeadroom;
  for (std::size_t c = 0; c < card.challenges.size(); ++c) {
    const ScorecardCell& cell = card.designs[card.chosen].cells[c];
    if (!cell.point) continue;
    for (const RunRecord* run : ranking.points[*cell.point].runs) {
      if (run->metrics.challenge() == nullptr) continue;
      for (const MeasuredBound& bound : run->metrics.challenge()->bounds) {
        if (!bound.is_upper || bound.limit <= 0 || bound.value <= highest_share * bound.limit)
          continue;
        highest_share = bound.value / bound.limit;
        caution = fmt::format(
            "Caution: {} is {} in \"{}\", close to the bound of {}; another seed or slightly more "
            "load may exceed it",
            metric_label(bound.metric), format_table_value(bound.metric, bound.value),
            card.challenges[c], format_table_value(bound.metric, bound.limit));
      }
    }
  }
  return caution;
}

/// Names the designs that might be closer than the closest, had all of their cells run.
std::string unranked_rivals_line(const Scorecard& card, const std::vector<std::string>& names) {
  const auto known_demand = [&](std::size_t d) {
    return std::ranges::max(card.designs[d].cells, {}, &ScorecardCell::demand).demand();
  };
  const auto is_skipped = [](const ScorecardCell& c) {
    return c.state == ScorecardCell::State::skipped;
  };
  std::vector<std::string> rivals;
  for (const std::size_t d : card.order) {
    const ScoredDesign& design = card.designs[d];
    if (std::ranges::any_of(design.cells, is_skipped) && !design.is_baseline &&
        design.cells[design.limiting].lacks_only_hardware() &&
        known_demand(d) < known_demand(card.chosen))
      rivals.push_back(names[d]);
  }
  if (rivals.empty()) return {};
  return fmt::format("Not compared: {} may need less hardware, but did not run in every challenge",
                     join_with_and(rivals));
}

/// Says so if the problem's default rate leaves no design its headroom, however even the load.
std::string assumed_load_line(const ProblemNotes& notes, const Scorecard& card) {
  if (!notes.is_rate_assumed) return {};
  double mean_demand = HUGE_VAL;
  for (const ScoredDesign& design : card.designs) {
    const ScorecardCell& first = design.cells[0];
    if (first.run == nullptr || first.has_headroom()) return {};
    mean_demand = std::fmin(mean_demand, first.run->metrics[kMeanCpuDemand]);
  }
  if (!(mean_demand > 1 - notes.headroom && std::isfinite(mean_demand))) return {};
  return fmt::format(
      "Assumed load: the system's default rate needs at least {:.0f}% of this cluster's CPU; --set "
      "rate=N states yours",
      100 * mean_demand);
}

}  // namespace

ScorecardText::ScorecardText(const Ranking& ranking, const Scorecard& card)
    : r_(ranking),
      card_(card),
      noun_(ranking.criteria.omits_designs ? "selected design" : "design") {
  const DesignNames names{ranking};
  Selection conditions = card.conditions;
  conditions.emplace_back(kChallengeName, "");
  for (const ScoredDesign& design : card.designs) {
    const std::optional<std::size_t> point = design.cells[0].point;
    const bool is_unnamed = card.designs.size() == 1 && design.values == card.conditions;
    names_.push_back(is_unnamed ? "this design"
                     : point    ? names.name(*point, conditions)
                                : design_name(design.values, conditions));
    quoted_.push_back(is_unnamed ? names_.back() : '"' + names_.back() + '"');
  }
}

std::string ScorecardText::title() const {
  if (r_.scorecards.size() < 2) return {};
  return card_.conditions.empty() ? "the config's values" : conditions_name(card_.conditions);
}

std::string ScorecardText::cell_text(const ScorecardCell& cell) const {
  if (cell.state == ScorecardCell::State::skipped) return "-";
  const bool has_bound = cell.needs.bound != DemandBound::none;
  const std::string mark = cell.is_screened && shows_demand(cell) && !has_bound ? "~" : "";
  if (cell.state == ScorecardCell::State::undecided && cell.is_screened)
    return mark + demand_text(cell.demand(), cell.needs.bound);
  if (cell.is_overloaded()) return mark + load_demand_text(cell.needs);
  if (!cell.holds() || !cell.point) return cell.brief_reason;
  if (!cell.is_applicable) return "n/a";
  if (r_.criteria.rank_by.empty()) return fmt::format("{}{}%", mark, whole_percent_used(cell));
  const double value = r_.points[*cell.point].mean(r_.metric);
  return std::isnan(value) ? "holds" : format_table_value(r_.metric, value);
}

bool ScorecardText::shows_demand(const ScorecardCell& cell) const {
  return cell.is_overloaded() ||
         (cell.state == ScorecardCell::State::undecided && cell.is_screened) ||
         (cell.holds() && cell.point && cell.is_applicable && r_.criteria.rank_by.empty());
}

std::string ScorecardText::cell_reason(const ScorecardCell& cell) const {
  if (cell.state == ScorecardCell::State::skipped)
    return "not run, because the design fails under normal load";
  const std::size_t seeds = cell.point ? r_.points[*cell.point].runs.size() : 0;
  if (seeds < 2 || cell.failed_seeds == 0) return reason_with_demand(cell);
  return fmt::format("{} ({} of {} seeds fail)", reason_with_demand(cell), cell.failed_seeds,
                     seeds);
}

std::string_view ScorecardText::standing(std::size_t design) const {
  const ScoredDesign& d = card_.designs[design];
  if (d.cells[d.limiting].holds()) return d.has_headroom() ? "holds" : "tight";
  if (!challenges_in_state(d, ScorecardCell::State::fails).empty()) return "fails";
  return d.cells[d.limiting].state == ScorecardCell::State::undecided ? "undecided" : "unknown";
}

std::string ScorecardText::legend() const {
  const bool by_metric = !r_.criteria.rank_by.empty();
  std::string text =
      fmt::format("Cells: {}, or why the design fails",
                  by_metric ? metric_label(r_.metric) : "demand on the busiest resource");
  std::size_t seeds = 0;
  for (const PointRuns& point : r_.points) seeds = std::max(seeds, point.runs.size());
  const auto has_inapplicable_cell = [](const ScoredDesign& design) {
    return !std::ranges::all_of(design.cells, &ScorecardCell::is_applicable);
  };
  if (std::ranges::any_of(card_.designs, has_inapplicable_cell)) text += "; n/a: it has no cache";
  const auto has_screened_cell = [](const ScoredDesign& design) {
    return std::ranges::any_of(design.cells, &ScorecardCell::is_screened);
  };
  if (std::ranges::any_of(card_.designs, has_screened_cell)) text += "; ~ an estimate";
  std::vector<std::string> wanted;
  if (!r_.criteria.objective.empty()) wanted.push_back(slo_list_text(r_.criteria.objective));
  if (!by_metric) wanted.push_back(fmt::format("{:g}% headroom", 100 * r_.criteria.notes.headroom));
  if (!wanted.empty()) text += "; wanted: " + join_with_and(wanted);
  if (seeds == 1) return text + "; 1 seed";
  return text + fmt::format("; {} of {} seeds, and a design must hold under each",
                            by_metric ? "the mean" : "the worst", seeds);
}

/// "all 7 challenges"
std::string ScorecardText::scope() const {
  const std::size_t count = card_.challenges.size();
  const auto applicable =
      std::ranges::count_if(card_.designs[card_.chosen].cells, &ScorecardCell::is_applicable);
  if (count == 1)
    return challenge_list({0}) + (applicable == 0 ? " (not applicable without a cache)" : "");
  if (card_.recommends() && std::cmp_less(applicable, count)) {
    return "the " + format_counted_noun(static_cast<double>(applicable),
                                        r_.criteria.omits_challenges
                                            ? "selected, applicable challenge"
                                            : "applicable challenge");
  }
  if (r_.criteria.omits_challenges) return fmt::format("the {} selected challenges", count);
  if (!r_.criteria.notes.impossible_challenges.empty())
    return fmt::format("the {} possible challenges", count);
  return count == 2 ? "both challenges" : fmt::format("all {} challenges", count);
}

std::string ScorecardText::challenge_list(const std::vector<std::size_t>& challenges) const {
  std::vector<std::string> all;
  for (const std::size_t c : challenges) all.push_back('"' + card_.challenges[c] + '"');
  return join_with_and(all);
}

std::string ScorecardText::design_list(const std::vector<std::size_t>& designs) const {
  std::vector<std::string> all;
  for (const std::size_t d : designs) all.push_back(quoted_[d]);
  return join_with_and(all);
}

std::vector<std::size_t> ScorecardText::designs_that_hold() const {
  std::vector<std::size_t> all;
  for (std::size_t d = 0; d < card_.designs.size(); ++d) {
    if (card_.designs[d].holds) all.push_back(d);
  }
  return all;
}

/// "62% headroom (CPU at 38% in "join")"
std::string ScorecardText::describe_headroom(std::size_t design) const {
  const ScoredDesign& d = card_.designs[design];
  const ScorecardCell& cell = d.cells[d.limiting];
  const bool is_tight = !d.has_headroom() && whole_percent_used(cell) < 100;
  if (const ResourceNeed need = cell.needs.tightest(cell.wanted_headroom);
      is_tight && need.resource == ResourceKind::disk_space &&
      cell.needs.disk_reserve > cell.wanted_headroom && need.demand > 1 - cell.needs.disk_reserve)
    return fmt::format("too little disk space for compaction ({:.0f}% used, of at most {:.0f}%)",
                       std::ceil(100 * need.demand), 100 * (1 - cell.needs.disk_reserve));
  return fmt::format("{} ({}{})",
                     cell.check.is_refuted() ? headroom_text(cell) + " only under some seeds"
                                             : (is_tight ? "only " : "") + headroom_text(cell),
                     peak_resource_text(cell.needs),
                     d.cells.size() > 1 ? " in " + challenge_list({d.limiting}) : "");
}

/// "fails in "join", where 91% of the data moves; it also fails in "leave""
std::string ScorecardText::describe_failure(std::size_t design) const {
  const ScoredDesign& d = card_.designs[design];
  std::vector<std::size_t> failed = challenges_in_state(d, ScorecardCell::State::fails);
  if (failed.empty()) return "has no result in " + challenge_list({d.limiting});
  const std::string first = fmt::format("fails in {}, where {}", challenge_list({failed[0]}),
                                        cell_reason(with_cause_as_reason(d.cells[failed[0]])));
  failed.erase(failed.begin());
  return first + (failed.empty() ? "" : "; it also fails in " + challenge_list(failed));
}

std::string ScorecardText::recommendation() const {
  const std::string& chosen = quoted_[card_.chosen];
  const ScoredDesign& design = card_.designs[card_.chosen];
  const ScorecardCell& worst = design.cells[design.limiting];
  const bool is_tight = card_.result == Scorecard::Result::tight;
  const std::string headroom = is_tight || worst.needs.highest().resource != ResourceKind::cpu
                                   ? describe_headroom(card_.chosen)
                                   : headroom_text(worst);
  if (card_.designs.size() == 1) {
    return fmt::format("{} holds in {}, {}with {}", capitalized(chosen), scope(),
                       is_tight ? "but is tight, " : "", headroom);
  }
  const bool is_partial = r_.criteria.omits_challenges || card_.challenges.size() == 1 ||
                          !r_.criteria.notes.impossible_challenges.empty();
  const std::string holds = is_partial ? "holds in " + scope() : "holds";
  const std::vector<std::size_t> holding = designs_that_hold();
  const char* const which = holding.size() == 1 && !r_.criteria.notes.is_quick ? "only"
                            : is_tight                                         ? "least loaded"
                                                                               : "simplest";
  if (std::ranges::any_of(holding, [&](std::size_t d) {
        return is_simpler_than_chosen(d) && card_.designs[d].has_headroom() &&
               card_.designs[d].leaves_new_nodes_idle();
      })) {
    return fmt::format("Recommended: {}, the simplest {} that {} and uses new nodes, with {}",
                       chosen, noun_, holds, headroom);
  }
  const bool follows_tight = !is_tight && std::ranges::any_of(card_.order, [&](std::size_t d) {
    return is_simpler_than_chosen(d) && standing(d) != "fails" && standing(d) != "unknown";
  });
  return fmt::format(
      "Recommended{}: {}, the {} {} that {}{} {}", is_tight ? ", but tight" : "", chosen, which,
      noun_, holds,
      follows_tight ? fmt::format(" with {:g}% headroom; it has", 100 * r_.criteria.notes.headroom)
                    : ", with",
      follows_tight && headroom == headroom_text(worst)
          ? fmt::format("{}%", 100 - whole_percent_used(worst))
          : headroom);
}

/// In a single challenge, the simplest design that holds says little about the others.
std::string ScorecardText::least_load_line() const {
  const std::vector<std::size_t> holding = designs_that_hold();
  if (card_.challenges.size() > 1 || holding.size() < 2) return {};
  const auto cell = [this](std::size_t d) -> const auto& { return card_.designs[d].cells[0]; };
  const std::size_t least =
      std::ranges::min(holding, {}, [&](std::size_t d) { return cell(d).demand(); });
  if (whole_percent_used(cell(least)) == whole_percent_used(cell(card_.chosen)))
    return fmt::format("Least load: no {} needs less", noun_);
  return fmt::format("Least load: {}, with {} against {}%", quoted_[least],
                     peak_resource_text(cell(least).needs), whole_percent_used(cell(card_.chosen)));
}

std::string ScorecardText::other_designs_line() const {
  std::vector<std::string> others;
  for (const std::size_t d : designs_that_hold()) {
    const ScoredDesign& design = card_.designs[d];
    const bool is_dominated = !design.has_headroom() && !is_simpler_than_chosen(d) &&
                              card_.result == Scorecard::Result::recommended;
    if (d == card_.chosen || is_dominated) continue;
    const ScorecardCell& cell = design.cells[design.limiting];
    others.push_back(fmt::format("{}{} ({}{})", design.is_baseline ? "the baseline " : "",
                                 quoted_[d], headroom_text(cell),
                                 cell.check.is_refuted() ? " under this seed" : ""));
  }
  if (others.empty()) return {};
  return fmt::format("Also {}: {}", others.size() == 1 ? "holds" : "hold", join_with_and(others));
}

bool ScorecardText::is_simpler_than_chosen(std::size_t design) const {
  return card_.designs[design].complexity < card_.designs[card_.chosen].complexity;
}

/// One cause for the simplest rival that weaker challenges would save, or else for the best of the
/// simpler ones.
std::string ScorecardText::reason_line() const {
  const auto best =
      std::ranges::find_if(card_.order, [&](std::size_t d) { return is_simpler_than_chosen(d); });
  if (best == card_.order.end()) return {};
  if (const ScoredDesign& d = card_.designs[*best]; d.has_headroom()) {
    return d.holds && d.leaves_new_nodes_idle() && !d.is_baseline
               ? "Reason: " + quoted_[*best] + " gives the nodes of a join nothing"
               : "";
  }
  std::size_t rival = card_.simplest_for_weaker_challenges().value_or(*best);
  if (!is_simpler_than_chosen(rival)) rival = *best;
  const ScoredDesign& design = card_.designs[rival];
  const std::string subject = "Reason: " + quoted_[rival] + " ";
  if (design.cells[design.limiting].check.is_refuted())
    return subject + "lacks headroom in " + challenge_list({design.limiting}) +
           " under other seeds";
  if (design.cells[design.limiting].holds()) return subject + "has " + describe_headroom(rival);
  ScorecardCell cell = design.cells[design.limiting];
  if (cell.state == ScorecardCell::State::undecided && cell.is_screened)
    return fmt::format("{}lacks headroom in {} ({}, estimated)", subject,
                       challenge_list({design.limiting}), peak_resource_text(cell.needs));
  if (cell.state != ScorecardCell::State::fails) return subject + describe_failure(rival);
  cell.reason = cell.reason.substr(0, cell.reason.find(", and "));
  const bool has_meaning = cell.strength.is_of_workload && !cell.strength.meaning.empty();
  return fmt::format("{}fails in {}, where {}{}", subject, challenge_list({design.limiting}),
                     has_meaning ? cell.strength.clause() + ", and " : "",
                     cell_reason(with_cause_as_reason(cell)));
}

std::string ScorecardText::adapting_line() const {
  const std::vector<ScorecardCell>& cells = card_.designs[card_.chosen].cells;
  std::vector<std::string> parts;
  for (std::size_t c = 0; c < cells.size(); ++c) {
    if (cells[c].errors_before > 0)
      parts.push_back(format_percent(cells[c].errors_before) + " in " + challenge_list({c}));
  }
  return parts.empty() ? "" : "Errors while it adapts: " + join_with_commas(parts);
}

/// "Best by p99: "ring" in "normal" and "join"; a tie of "ring" and "jump" in "leave""
std::string ScorecardText::best_by_metric_line() const {
  if (card_.designs.size() == 1) return capitalized(quoted_[0]) + " holds in " + scope();
  std::vector<std::pair<std::string, std::vector<std::size_t>>> outcomes;

  for (std::size_t c = 0; c < card_.challenges.size(); ++c) {
    std::vector<std::size_t> leaders;
    bool is_tie = false;
    for (const std::size_t d : designs_that_hold()) {
      const std::optional<std::size_t> point = card_.designs[d].cells[c].point;
      if (!point || r_.flags[*point] != DesignFlag::none) continue;
      const Contest contest = contest_of_point(r_, *point);
      if (!contest.leaders.empty() && !std::ranges::contains(contest.leaders, *point)) continue;
      leaders.push_back(d);
      is_tie = !contest.leaders.empty() && contest.result == Contest::Result::tie;
    }
    const std::string subject = leaders.empty()       ? "no value"
                                : leaders.size() == 1 ? design_list(leaders)
                                : is_tie ? "a tie of " + design_list(leaders)
                                         : "inconclusive between " + design_list(leaders);
    auto same = std::ranges::find(outcomes, subject, [](const auto& o) { return o.first; });
    if (same == outcomes.end()) same = outcomes.insert(same, {subject, {}});
    same->second.push_back(c);
  }
  std::vector<std::string> parts;
  for (const auto& [subject, challenges] : outcomes)
    parts.push_back(outcomes.size() == 1 ? subject : subject + " in " + challenge_list(challenges));
  const bool has_tie_break =
      std::ranges::any_of(r_.groups, [](const RankedGroup& g) { return g.tie_break.has_value(); });
  return fmt::format("Best by {}{}, of the {}s that hold in {}: {}", metric_label(r_.metric),
                     has_tie_break ? " (p99 breaks ties)" : "", noun_, scope(),
                     fmt::join(parts, "; "));
}

std::string ScorecardText::missing_results_line() const {
  std::vector<std::size_t> unknown;
  for (std::size_t d = 0; d < card_.designs.size(); ++d) {
    if (standing(d) == "unknown") unknown.push_back(d);
  }
  return unknown.empty() ? "" : "Not judged, because a run has no result: " + design_list(unknown);
}

std::vector<std::string> ScorecardText::verdict(VerdictForm form) const {
  const bool is_standalone = form == VerdictForm::standalone;
  std::vector<std::string> lines;
  const std::string& chosen = quoted_[card_.chosen];
  if (card_.result == Scorecard::Result::by_metric) {
    std::vector<std::size_t> failing = card_.order;
    std::erase_if(failing, [&](std::size_t d) { return standing(d) != "fails"; });
    lines = {best_by_metric_line(),
             failing.empty() ? "" : "Fails a challenge, so ranked last: " + design_list(failing)};
  } else if (card_.result != Scorecard::Result::none_holds) {
    lines = {recommendation(),
             is_standalone ? other_designs_line() : "",
             reason_line(),
             breaking_point_line(r_.criteria.notes, card_, quoted_),
             least_load_line(),
             adapting_line(),
             seed_checks_line(card_, quoted_),
             hot_key_in_outage_line(r_.criteria.notes, quoted_[card_.chosen]),
             join_relief_line(card_.designs[card_.chosen].relief()),
             close_rivals_line(r_, card_, quoted_),
             growth_line(r_.criteria.notes, card_)};
    const ScoredDesign& design = card_.designs[card_.chosen];
    if (!design.has_headroom() && whole_percent_used(design.cells[design.limiting]) >= 100)
      lines.emplace_back(
          "Caution: at 100%, an overload of a few percent may grow too slowly to show; a longer "
          "challenge.window narrows that margin");
    lines.push_back(unconfirmed_headroom_caution(r_, card_, quoted_));
    lines.push_back(close_bound_caution(r_, card_));
  } else if (card_.designs.size() == 1) {
    lines = {capitalized(chosen) + " " + describe_failure(card_.chosen)};
  } else {
    lines = {fmt::format("No {}{} holds in {}", noun_,
                         designs_that_hold().empty() ? "" : " but the baseline", scope()),
             fmt::format("Closest: {} {}", chosen, describe_failure(card_.chosen)),
             unranked_rivals_line(card_, quoted_)};
  }
  if (!card_.recommends()) lines.push_back(breaking_point_line(r_.criteria.notes, card_, quoted_));
  lines.insert(lines.end(), {assumed_load_line(r_.criteria.notes, card_), cache_count_line(card_),
                             strengths_line(card_, is_standalone)});
  for (const ScorecardCell& cell : card_.designs[card_.chosen].cells) lines.push_back(cell.cause);
  lines.push_back(missing_results_line());
  // Each scorecard is also exported alone.
  lines.insert(lines.end(), r_.criteria.notes.lines.begin(), r_.criteria.notes.lines.end());
  std::erase(lines, "");
  return lines;
}

DesignTradeOffs ScorecardText::trade_offs(std::size_t design) const {
  return trade_offs_of_design(r_, card_, design, quoted_);
}

std::vector<std::string> ScorecardText::trade_off_lines() const {
  if (card_.result == Scorecard::Result::none_holds) return {};
  const bool is_of_each = card_.result == Scorecard::Result::by_metric;
  std::vector<std::string> lines;
  for (const std::size_t d : is_of_each ? designs_that_hold() : std::vector{card_.chosen}) {
    if (const std::string text = trade_offs(d).text; !text.empty())
      lines.push_back(fmt::format("Trade-offs{}: {}", is_of_each ? " of " + quoted_[d] : "", text));
  }
  return lines;
}

std::string_view cell_state_name(ScorecardCell::State state) {
  constexpr std::array kStates{"skipped", "holds", "undecided", "no_result", "fails"};
  return kStates[static_cast<std::size_t>(state)];
}

GridMark mark_of(const ScorecardCell& cell) {
  if (cell.state == ScorecardCell::State::fails) return GridMark::fails;
  if (cell.state == ScorecardCell::State::undecided) return GridMark::undecided;
  if (!cell.holds()) return GridMark::none;
  return cell.has_headroom() ? GridMark::holds : GridMark::tight;
}

std::string_view cell_mark_name(const ScorecardCell& cell) {
  constexpr std::array kMarks{"none", "holds", "tight", "fails", "undecided"};
  return kMarks[static_cast<std::size_t>(cell.holds() && !cell.is_applicable ? GridMark::none
                                                                             : mark_of(cell))];
}

std::string changing_recommendation_line(const Ranking& ranking) {
  if (ranking.scorecards.size() < 2 || !ranking.criteria.rank_by.empty()) return {};
  std::vector<std::pair<std::string, std::vector<std::string>>> choices;
  for (const Scorecard& card : ranking.scorecards) {
    const ScorecardText text{ranking, card};
    const std::string choice =
        !card.recommends() ? "no design"
                           : fmt::format("\"{}\"{}", text.name(card.chosen),
                                         card.result == Scorecard::Result::tight ? " (tight)" : "");
    if (choices.empty() || choices.back().first != choice) choices.push_back({choice, {}});
    choices.back().second.push_back(text.title());
  }
  std::vector<std::string> parts;
  for (const auto& [choice, titles] : choices) {
    // "from nodes 12 to 24"
    const std::string setting = titles[0].substr(0, titles[0].rfind(' ') + 1);
    const std::size_t shared = titles.back().starts_with(setting) ? setting.size() : 0;
    parts.push_back(choice + (choices.size() == 1  ? " at every swept value"
                              : titles.size() == 1 ? " at " + titles[0]
                                                   : " from " + titles.front() + " to " +
                                                         titles.back().substr(shared)));
  }
  const bool is_partial = ranking.criteria.omits_challenges;
  return fmt::format("Recommended{}: {}", is_partial ? " in the selected challenges" : "",
                     fmt::join(parts, "; "));
}

RankingLines scorecard_lines(const Ranking& ranking, VerdictForm form) {
  RankingLines written{{}, {ranking.metric}};
  for (const Scorecard& card : ranking.scorecards) {
    const ScorecardText text{ranking, card};
    const std::string prefix = text.title().empty() ? "" : "[" + text.title() + "] ";
    std::vector<RankingLine> lines;
    for (const std::string& line : text.verdict(form)) {
      if (!std::ranges::contains(ranking.criteria.notes.lines, line))
        lines.push_back({RankingLine::Kind::verdict, line});
    }
    // The trade-offs follow the line that names their design, or the reasons for that choice.
    auto at = std::find_if(lines.begin() + 1, lines.end(), [&](const RankingLine& line) {
      return form == VerdictForm::standalone ||
             !(line.text.starts_with("Reason: ") || line.text.starts_with("Simpler: "));
    });
    for (const std::string& line : text.trade_off_lines())
      at = std::next(lines.insert(at, {RankingLine::Kind::trade_off, line}));
    for (const RankingLine& line : lines) written.lines.push_back({line.kind, prefix + line.text});
  }
  for (const std::string& line : ranking.criteria.notes.lines)
    written.lines.push_back({RankingLine::Kind::verdict, line});
  return written;
}

std::string challenge_run_line(const RunRecord& run) {
  const ChallengeOutcome* outcome = run.metrics.challenge();
  if (outcome == nullptr) return {};
  const ScorecardCell cell = judge_challenge_run(run);
  std::string line =
      cell.holds() ? fmt::format("Holds in \"{}\", with {} ({})", outcome->name,
                                 headroom_text(cell), peak_resource_text(cell.needs))
                   : fmt::format("Fails in \"{}\": {}", outcome->name, reason_with_demand(cell));
  if (cell.errors_before > 0)
    line += fmt::format("; {} errors while it adapts", format_percent(cell.errors_before));
  return line;
}

}  // namespace shardsim
