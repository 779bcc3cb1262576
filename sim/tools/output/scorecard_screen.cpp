#include "sim/tools/output/scorecard_screen.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <numeric>
#include <tuple>
#include <utility>

#include "sim/metrics/challenge_metrics.h"
#include "sim/metrics/headline_metrics.h"
#include "sim/tools/output/cell_details.h"
#include "sim/tools/output/design_measurements.h"
#include "sim/tools/output/scorecard_text.h"
#include "sim/tools/output/text_grid.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/slo.h"

namespace shardsim {

namespace {

constexpr const char* kDemandHeading = "demand on the busiest resource";

std::vector<std::size_t> designs_by_simplicity(const Scorecard& card) {
  std::vector<std::size_t> order = card.order;
  std::ranges::sort(order, {}, [&](std::size_t d) { return card.designs[d].complexity; });
  return order;
}

/// The common challenges that are the limit neither of the chosen design nor of one that lacks
/// headroom, if there are enough to share a column.
std::vector<std::size_t> challenges_to_fold(const Ranking& ranking, Verbosity level) {
  constexpr std::size_t kMinFolded = 3;
  const RankingCriteria& criteria = ranking.criteria;
  const Scorecard& card = ranking.scorecards[0];
  if (level == Verbosity::verbose || ranking.scorecards.size() > 1 || criteria.omits_challenges ||
      !criteria.rank_by.empty())
    return {};
  std::vector<std::size_t> folded;
  for (std::size_t c = 0; c < card.challenges.size(); ++c) {
    const auto is_limited = [c](const ScoredDesign& design) {
      const ScorecardCell& cell = design.cells[c];
      const bool seems_fine = cell.state == ScorecardCell::State::undecided &&
                              cell.needs.has_headroom(cell.wanted_headroom);
      return design.limiting == c && !cell.has_headroom() && !seems_fine;
    };
    if (criteria.notes.common_challenges.contains(card.challenges[c]) &&
        c != card.designs[card.chosen].limiting && std::ranges::none_of(card.designs, is_limited))
      folded.push_back(c);
  }
  if (folded.size() < kMinFolded) folded.clear();
  return folded;
}

class ScorecardGrids {
 public:
  ScorecardGrids(const Ranking& ranking, const Scorecard& card)
      : r_(ranking), card_(card), text_(ranking, card) {}

  TextGrid outcomes(const std::vector<std::size_t>& folded) const {
    TextGrid rows = grid(r_.criteria.rank_by.empty() ? kDemandHeading : metric_label(r_.metric),
                         folded, [this](const auto& cell) { return marked_cell(text_, cell); });
    auto row = rows.begin();
    if (!folded.empty()) row->push_back({fmt::format("{} others", folded.size()), Ink::bold});
    for (const std::size_t d : designs_by_simplicity(card_)) {
      const ScoredDesign& design = card_.designs[d];
      (++row)->front().mark = mark_of(design.cells[design.limiting]);
      if (!folded.empty()) row->push_back(worst_of(design, folded));
    }
    return rows;
  }

  TextGrid values_of(const std::string& metric) const {
    return grid(metric_label(metric), {}, [&](const ScorecardCell& cell) {
      return GridCell{
          format_table_value(metric, cell.point ? r_.points[*cell.point].mean(metric) : kUnknown)};
    });
  }

  /// A join's share and time have one column, and then only --verbose has the other moves.
  TextGrid measurements(const std::vector<std::size_t>& designs, Verbosity level) const {
    std::vector<MeasurementRow> columns = design_measurements(r_, card_);
    const auto moved = std::ranges::find(columns, kJoinMovedShare, &MeasurementRow::metric);
    const auto time = std::ranges::find(columns, kTimedMoves[0].time, &MeasurementRow::metric);
    if (moved != columns.end() && time != columns.end()) {
      for (const std::size_t d : designs) {
        ScorecardMeasurement& own = moved->designs[d];
        if (own.value >= 0.01) own.text = fmt::format("{:.0f}%", 100 * own.value);
        if (time->designs[d].value > 0) own.text = with_move_time(own.text, time->designs[d].text);
      }
      columns.erase(time, level == Verbosity::verbose ? std::next(time) : columns.end());
    }
    if (columns.empty()) return {};
    TextGrid rows{{{columns[0].metric == kP99 ? "under normal load" : "", Ink::dim}}};
    for (const MeasurementRow& column : columns) rows[0].push_back({column.label, Ink::bold});
    for (const std::size_t d : designs) {
      rows.push_back({{text_.name(d)}});
      for (const MeasurementRow& column : columns) rows.back().push_back({column.designs[d].text});
    }
    return rows;
  }

  /// Adds a column with each design's worst cell, and the rows that `rows` lacks.
  void add_overview_column(TextGrid& rows) const {
    rows[0].push_back({text_.title(), Ink::bold});
    for (const std::size_t d : designs_by_simplicity(card_)) {
      auto own = std::find_if(rows.begin() + 1, rows.end(),
                              [&](const auto& row) { return row[0].text == text_.name(d); });
      if (own == rows.end()) own = rows.insert(own, {{text_.name(d)}});
      own->resize(rows[0].size(), {"-"});
      const ScoredDesign& design = card_.designs[d];
      own->back() = marked_cell(text_, design.cells[design.limiting]);
      if (own->back().mark == GridMark::undecided) {
        own->back() =
            marked_cell(text_, std::ranges::max(design.cells, {}, &ScorecardCell::demand));
        own->back().mark = GridMark::undecided;
      }
      if (card_.result == Scorecard::Result::recommended && d == card_.chosen)
        own->back().mark = GridMark::holds;
    }
    for (std::vector<GridCell>& row : rows) row.resize(rows[0].size(), {"-"});
  }

  /// Adds the row of the chosen design, if it has the same columns as the earlier ones.
  void add_measurements_of_chosen(TextGrid& rows) const {
    TextGrid own = measurements({card_.chosen}, Verbosity::normal);
    if (own.empty()) return;
    own[1][0].text = text_.title() + (card_.designs.size() > 1 ? ": " + own[1][0].text : "");
    if (rows.empty()) rows.push_back(own[0]);
    if (std::ranges::equal(rows[0], own[0], {}, &GridCell::text, &GridCell::text))
      rows.push_back(own[1]);
  }

  Document reasons() const {
    Document doc;
    for (std::size_t d = 0; d < card_.designs.size(); ++d) {
      for (std::size_t c = 0; c < card_.challenges.size(); ++c) {
        const ScorecardCell& cell = card_.designs[d].cells[c];
        if (cell.state != ScorecardCell::State::fails) continue;
        doc.note(fmt::format(R"("{}" in "{}": {})", text_.name(d), card_.challenges[c],
                             text_.cell_reason(cell)));
      }
      if (const std::string price = text_.trade_offs(d).text;
          card_.designs[d].holds && !price.empty())
        doc.note(fmt::format("Trade-offs of \"{}\": {}", text_.name(d), price));
    }
    return doc;
  }

 private:
  /// A failure, or else the highest demand; undecided, or after errors, if any of these cells is.
  GridCell worst_of(const ScoredDesign& design, const std::vector<std::size_t>& challenges) const {
    using enum ScorecardCell::State;
    const auto is_undecided = [&](std::size_t c) { return design.cells[c].state == undecided; };
    const ScorecardCell& worst = design.cells[std::ranges::max(challenges, {}, [&](std::size_t c) {
      const ScorecardCell& cell = design.cells[c];
      return std::tuple{cell.state == undecided ? holds : cell.state, cell.is_applicable,
                        cell.demand()};
    })];
    ScorecardCell all = worst;
    for (const std::size_t c : challenges)
      all.errors_before = std::fmax(all.errors_before, design.cells[c].errors_before);
    GridCell shown = marked_cell(text_, all);
    if (worst.holds() && std::ranges::any_of(challenges, is_undecided))
      shown.mark = GridMark::undecided;
    return shown;
  }

  TextGrid grid(const std::string& corner, const std::vector<std::size_t>& omitted,
                const std::function<GridCell(const ScorecardCell&)>& cell_of) const {
    std::vector<std::size_t> challenges(card_.challenges.size());
    std::iota(challenges.begin(), challenges.end(), std::size_t{0});
    std::erase_if(challenges, [&](std::size_t c) { return std::ranges::contains(omitted, c); });
    TextGrid rows{{{corner + (text_.title().empty() ? "" : ", " + text_.title()), Ink::dim}}};
    for (const std::size_t c : challenges) rows[0].push_back({card_.challenges[c], Ink::bold});
    for (const std::size_t d : designs_by_simplicity(card_)) {
      rows.push_back({{text_.name(d)}});
      for (const std::size_t c : challenges)
        rows.back().push_back(cell_of(card_.designs[d].cells[c]));
    }
    return rows;
  }

  const Ranking& r_;
  const Scorecard& card_;
  ScorecardText text_;
};

/// Explains the marks that occur in these grids, and no others.
std::string legend_of_marks(const std::vector<TextGrid>& grids, const RankingCriteria& criteria,
                            bool is_overview, const Terminal& terminal) {
  std::vector<std::string> parts;
  const auto add_if_any = [&](const auto& applies, const std::string& text) {
    for (const TextGrid& grid : grids) {
      for (const std::vector<GridCell>& row : grid) {
        if (std::ranges::any_of(row, applies)) append_unique(parts, text);
      }
    }
  };
  const auto add = [&](GridMark mark, const std::string& meaning) {
    add_if_any([mark](const GridCell& cell) { return cell.mark == mark; },
               fmt::format("{} {}", symbol_of(mark, terminal), meaning));
  };
  std::vector<std::string> wanted{fmt::format("{:g}% headroom", 100 * criteria.notes.headroom)};
  if (!criteria.objective.empty()) wanted.insert(wanted.begin(), slo_list_text(criteria.objective));
  add(GridMark::holds,
      (is_overview ? "the simplest that holds with " : "holds with ") + join_with_and(wanted));
  add(GridMark::tight, parts.empty() ? "holds without " + wanted.back() : "with less");
  add(GridMark::fails, "fails");
  add(GridMark::undecided, "undecided");
  add_if_any([](const GridCell& cell) { return cell.text.starts_with('~'); }, "~ an estimate");
  add_if_any([](const GridCell& cell) { return cell.text.starts_with('<'); }, "< at most");
  add_if_any([](const GridCell& cell) { return cell.text.ends_with('*'); },
             "* after errors while it adapts");
  add_if_any([](const GridCell& cell) { return cell.text == "n/a"; }, "n/a it has no cache");
  if (!is_overview) add_if_any([](const GridCell& cell) { return cell.text == "-"; }, "- not run");
  if (parts.empty()) return {};
  return wrap_text(fmt::format("{}", fmt::join(parts, "; ")), terminal.width, 2) + "\n";
}

/// Names the challenges whose cells show a cluster that is still rebalancing. Only --verbose does
/// if another cell shows the cluster after a move.
Document streaming_note(const Ranking& ranking) {
  std::vector<std::string> challenges;
  bool shows_finished_move = false;
  for (const Scorecard& card : ranking.scorecards) {
    for (std::size_t c = 0; c < card.challenges.size(); ++c) {
      for (const ScoredDesign& design : card.designs) {
        const ScorecardCell& cell = design.cells[c];
        if (cell.is_streaming) append_unique(challenges, '"' + card.challenges[c] + '"');
        shows_finished_move |=
            cell.run != nullptr && !cell.is_streaming && cell.run->metrics[kChallengeMoved] > 0;
      }
    }
  }
  if (challenges.empty()) return {};
  const std::string text = fmt::format(
      "Data still moves in {}, whose cells omit the work of streaming", join_with_and(challenges));
  if (shows_finished_move) return Document{}.note(text, Verbosity::verbose);
  return Document{}.note(text +
                         "; --set store.rebalance.instant=true --set challenge.adapt=500ms shows "
                         "the load after that");
}

std::string seeds_note(const Ranking& ranking, bool is_comparison) {
  std::size_t seeds = 0;
  for (const PointRuns& point : ranking.points) seeds = std::max(seeds, point.runs.size());
  if (seeds > 1) {
    return fmt::format("{} of {} seeds; a design must hold under each",
                       ranking.criteria.rank_by.empty() ? "the worst" : "the mean", seeds);
  }
  if (!is_comparison || ranking.points.size() < 2) return {};
  return "1 seed: small differences may be luck of the placement; --seeds 5 adds more";
}

Document notes_on_cells(const Ranking& ranking, const std::vector<std::size_t>& folded,
                        bool is_comparison) {
  std::vector<std::string> others;
  for (const std::size_t c : folded) others.push_back(ranking.scorecards[0].challenges[c]);
  return Document{}
      .note(others.empty() ? "" : "others: " + join_with_commas(others))
      .note(seeds_note(ranking, is_comparison));
}

void add_grids(Document& doc, const std::vector<TextGrid>& grids) {
  for (const TextGrid& grid : grids) {
    if (!grid.empty())
      doc.blank_line().chart([grid](const Terminal& t) { return terminal_grid(grid, t); });
  }
}

}  // namespace

Document scorecard_notes(const Ranking& ranking) {
  return streaming_note(ranking).note(move_times_note(ranking, false));
}

Document scorecard_screen(const Ranking& ranking, Verbosity level,
                          const std::vector<std::string>& featured) {
  const bool is_verbose = level == Verbosity::verbose;
  const std::vector<std::size_t> folded = challenges_to_fold(ranking, level);
  std::vector<TextGrid> details = comparison_of_cells(ranking, featured);
  const bool is_comparison = !details.empty();
  const bool is_overview =
      !is_verbose && !is_comparison && !changing_recommendation_line(ranking).empty();
  std::vector<TextGrid> outcomes;
  if (is_comparison && !is_verbose) {
    outcomes.push_back(std::move(details.front()));
    details.erase(details.begin());
  } else if (is_overview) {
    outcomes.push_back({{{"demand in the worst challenge", Ink::dim}}});
    details.emplace_back();
    for (const Scorecard& card : ranking.scorecards) {
      ScorecardGrids{ranking, card}.add_overview_column(outcomes[0]);
      ScorecardGrids{ranking, card}.add_measurements_of_chosen(details[0]);
    }
  } else {
    for (const Scorecard& card : ranking.scorecards) {
      const ScorecardGrids grids{ranking, card};
      outcomes.push_back(grids.outcomes(folded));
      if (is_comparison) continue;
      TextGrid& own = details.emplace_back(grids.measurements(designs_by_simplicity(card), level));
      if (!own.empty() && ranking.scorecards.size() > 1)
        own[0][0].text = ScorecardText{ranking, card}.title();
    }
  }
  Document doc;
  add_grids(doc, outcomes);
  doc.chart([outcomes, criteria = ranking.criteria, is_overview](const Terminal& t) {
    return legend_of_marks(outcomes, criteria, is_overview, t);
  });
  doc.append(notes_on_cells(ranking, folded, is_comparison)).append(streaming_note(ranking));
  add_grids(doc, details);
  doc.note(move_times_note(ranking, ranking.scorecards.size() == 1 && !is_verbose));

  std::vector<std::string> further = ranking.criteria.shown;
  if (is_verbose) {
    for (const char* metric : {kP99, kChallengeErrorsBefore}) append_unique(further, metric);
  }
  std::erase(further, ranking.metric);
  for (const Scorecard& card : ranking.scorecards) {
    const ScorecardGrids grids{ranking, card};
    for (const std::string& metric : further) add_grids(doc, {grids.values_of(metric)});
    if (is_verbose) doc.blank_line().append(grids.reasons());
  }
  return doc;
}

}  // namespace shardsim
