#include "sim/tools/scorecard/wording/scorecard_tables.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "sim/metrics/challenge_metrics.h"
#include "sim/tools/output/metric_text.h"
#include "sim/tools/output/text_grid.h"
#include "sim/tools/scorecard/wording/cell_details.h"
#include "sim/tools/scorecard/wording/design_measurements.h"
#include "sim/tools/scorecard/wording/scorecard_text.h"

namespace shardsim {

namespace {

constexpr const char* kOverloadMark = "!";

bool holds_after_errors(const ScorecardCell& cell) {
  return cell.holds() && cell.errors_before > 0;
}

/// The common challenges that separate no designs and that the verdict does not name, if there are
/// enough to share a row.
std::vector<std::size_t> challenges_to_fold(const Ranking& ranking, Verbosity level) {
  constexpr std::size_t kMinFolded = 3;
  const RankingCriteria& criteria = ranking.criteria;
  const Scorecard& card = ranking.scorecards[0];
  if (level == Verbosity::verbose || ranking.scorecards.size() > 1 || criteria.omits_challenges ||
      criteria.omits_designs || !criteria.rank_by.empty())
    return {};
  std::vector<std::size_t> folded;
  for (std::size_t c = 0; c < card.challenges.size(); ++c) {
    const auto is_unremarkable = [c](const ScoredDesign& design) {
      const ScorecardCell& cell = design.cells[c];
      return cell.state == ScorecardCell::State::skipped ||
             (cell.has_headroom() && !holds_after_errors(cell));
    };
    if (criteria.notes.common_challenges.contains(card.challenges[c]) &&
        c != card.designs[card.chosen].limiting &&
        std::ranges::all_of(card.designs, is_unremarkable))
      folded.push_back(c);
  }
  if (folded.size() < kMinFolded) folded.clear();
  return folded;
}

class ScorecardTables {
 public:
  ScorecardTables(const Ranking& ranking, const Scorecard& card)
      : r_(ranking), card_(card), text_(ranking, card) {}

  /// Exports always have the whole table.
  Document outcomes(bool shows_cells, const std::vector<std::size_t>& folded) const {
    TextGrid shown = grid(text_.title(), [&](const ScorecardCell& c) { return terminal_cell(c); });
    TextGrid exported = grid(corner(r_.metric), [&](const ScorecardCell& cell) {
      GridCell plain{text_.cell_text(cell) + (cell.is_overloaded() ? " (fails)" : "")};
      if (holds_after_errors(cell))
        plain.text += fmt::format(" (after {} errors)", format_percent(cell.errors_before));
      return plain;
    });
    fold_rows(shown, folded);
    shown.push_back({{"overall", Ink::bold}});
    exported.push_back(shown.back());
    for (std::size_t d = 0; d < card_.designs.size(); ++d) {
      const bool is_recommended = card_.recommends() && d == card_.chosen;
      shown.back().push_back(
          {std::string{text_.standing(d)}, is_recommended ? Ink::green : Ink::bold});
      exported.back().push_back({outcome(d)});
    }
    for (const MeasurementRow& row : design_measurements(r_, card_)) {
      exported.push_back({{row.label}});
      for (const ScorecardMeasurement& m : row.designs) {
        GridCell& cell = exported.back().emplace_back(
            GridCell{m.text, Ink::plain, std::isinf(m.value) ? "inf" : m.text});
        std::erase(cell.narrow_text, ' ');
      }
      shown.push_back(exported.back());
    }
    return document(shows_cells ? std::move(shown) : TextGrid{}, exported);
  }

  /// Adds a row with each design's worst cell, and the columns that `rows` lacks.
  void add_overview_row(TextGrid& rows) const {
    rows.push_back({{text_.title()}});
    for (std::size_t d = 0; d < card_.designs.size(); ++d) {
      const auto column =
          std::ranges::find(rows[0], text_.name(d), &GridCell::text) - rows[0].begin();
      if (column == std::ssize(rows[0])) rows[0].push_back({text_.name(d), Ink::bold});
      for (std::vector<GridCell>& row : rows) row.resize(rows[0].size(), {"-"});
      GridCell& cell = rows.back().begin()[column];
      cell = terminal_cell(card_.designs[d].cells[card_.designs[d].limiting]);
      if (card_.result == Scorecard::Result::recommended && d == card_.chosen)
        cell.ink = Ink::green;
    }
  }

  Document values_of(const std::string& metric) const {
    const TextGrid values = grid(corner(metric), [&](const ScorecardCell& cell) {
      return GridCell{format_table_value(metric, mean(cell, metric))};
    });
    return document(values, values);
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
      if (card_.designs[d].holds)
        doc.note(fmt::format("Price of \"{}\": {}", text_.name(d), text_.price(d).text));
    }
    return doc;
  }

  void add_csv_rows(DataTable& table, const std::vector<std::string>& metrics) const {
    for (std::size_t d = 0; d < card_.designs.size(); ++d) {
      for (std::size_t c = 0; c < card_.challenges.size(); ++c) {
        const ScorecardCell& cell = card_.designs[d].cells[c];
        const auto number = [&](double value) {
          return cell.run == nullptr || std::isnan(value) ? "" : fmt::format("{}", value);
        };
        table.rows.push_back({text_.name(d), card_.challenges[c],
                              std::string{cell_state_name(cell.state)}, number(cell.utilization),
                              cell.resource, number(cell.errors), number(cell.errors_before),
                              text_.cell_reason(cell), outcome(d), text_.title()});
        for (const std::string& metric : metrics)
          table.rows.back().emplace_back(number(mean(cell, metric)));
        table.rows.back().emplace_back(cell.strength.text);
        table.rows.back().emplace_back(cell.is_screened ? "true" : "false");
        table.rows.back().emplace_back(number(cell.demand()));
      }
    }
  }

 private:
  /// Replaces the rows of these challenges by one with each design's highest utilization.
  void fold_rows(TextGrid& rows, const std::vector<std::size_t>& challenges) const {
    if (challenges.empty()) return;
    for (auto c = challenges.rbegin(); c != challenges.rend(); ++c)
      rows.erase(rows.begin() + 1 + static_cast<std::ptrdiff_t>(*c));
    rows.push_back({{fmt::format("{} others", challenges.size())}});
    for (const ScoredDesign& design : card_.designs) {
      const auto load = [&](std::size_t c) {
        const ScorecardCell& cell = design.cells[c];
        return !cell.holds() ? HUGE_VAL : cell.is_applicable ? cell.demand() : 0;
      };
      rows.back().push_back(terminal_cell(design.cells[std::ranges::max(challenges, {}, load)]));
    }
  }

  double mean(const ScorecardCell& cell, const std::string& metric) const {
    return cell.point ? r_.points[*cell.point].mean(metric) : kUnknown;
  }

  std::string corner(const std::string& metric) const {
    return metric_label(metric) + (text_.title().empty() ? "" : ", " + text_.title());
  }

  /// An exported table stands without the verdict.
  std::string outcome(std::size_t design) const {
    if (!card_.recommends() || design != card_.chosen) return std::string{text_.standing(design)};
    return card_.result == Scorecard::Result::tight ? "recommended but tight" : "recommended";
  }

  GridCell terminal_cell(const ScorecardCell& cell) const {
    GridCell shown{text_.cell_text(cell) + (holds_after_errors(cell) ? "*" : "")};
    if (cell.state == ScorecardCell::State::fails) shown.ink = Ink::red;
    if (cell.holds() && !cell.has_headroom()) shown.ink = Ink::yellow;
    if (cell.is_overloaded()) {
      shown.text += kOverloadMark;
    } else if (cell.state == ScorecardCell::State::fails &&
               cell.run->metrics.challenge()->verdict.failure == DesignCheck::errors &&
               cell.errors > kUsualFailures) {
      shown.narrow_text =
          cell.errors >= 0.01 ? fmt::format("{:.0f}% err", 100 * cell.errors) : "<1% err";
    }
    return shown;
  }

  TextGrid grid(const std::string& corner_text,
                const std::function<GridCell(const ScorecardCell&)>& cell_of) const {
    TextGrid rows(1 + card_.challenges.size());
    rows[0].push_back({corner_text, Ink::dim});
    for (std::size_t d = 0; d < card_.designs.size(); ++d)
      rows[0].push_back({text_.name(d), Ink::bold});
    for (std::size_t c = 0; c < card_.challenges.size(); ++c) {
      rows[c + 1].push_back({card_.challenges[c]});
      for (const ScoredDesign& design : card_.designs)
        rows[c + 1].push_back(cell_of(design.cells[c]));
    }
    return rows;
  }

  static Document document(TextGrid shown, const TextGrid& exported) {
    DataTable table;
    for (const GridCell& heading : exported[0]) table.columns.push_back({heading.text});
    for (const std::vector<GridCell>& row : std::span{exported}.subspan(1)) {
      table.rows.emplace_back();
      for (const GridCell& cell : row) table.rows.back().emplace_back(cell.text);
    }
    if (shown.empty()) return Document{}.table(std::move(table), TableIn::markup);
    return Document{}
        .blank_line()
        .chart([rows = std::move(shown)](const Terminal& t) { return terminal_grid(rows, t); })
        .table(std::move(table), TableIn::markup);
  }

  const Ranking& r_;
  const Scorecard& card_;
  ScorecardText text_;
};

/// Names the challenges whose cells show a cluster that is still rebalancing.
std::string streaming_note(const Ranking& ranking) {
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
  return fmt::format("Data still moves in {}, whose cells omit the work of streaming{}",
                     join_with_and(challenges),
                     shows_finished_move ? ""
                                         : "; --set store.rebalance.instant=true --set "
                                           "challenge.adapt=500ms shows the load after that");
}

/// Explains the cells, and the marks that occur in them.
Document scorecard_legend(const Ranking& ranking, const std::vector<std::size_t>& folded) {
  bool has_skipped = false;
  bool has_overloaded = false;
  double most_errors = 0;
  for (const Scorecard& card : ranking.scorecards) {
    for (const ScoredDesign& design : card.designs) {
      for (const ScorecardCell& cell : design.cells) {
        has_skipped = has_skipped || cell.state == ScorecardCell::State::skipped;
        has_overloaded = has_overloaded || cell.is_overloaded();
        if (cell.holds()) most_errors = std::max(most_errors, cell.errors_before);
      }
    }
  }
  Document doc;
  doc.blank_line().note(ScorecardText{ranking, ranking.scorecards[0]}.legend());
  std::vector<std::string> others;
  for (const std::size_t c : folded) others.push_back(ranking.scorecards[0].challenges[c]);
  if (!others.empty())
    doc.note("Others: the worst of " + join_with_commas(others) + " (see --verbose)");
  if (has_overloaded)
    doc.note(std::string{kOverloadMark} + " fails, since it needs more than the cluster has");
  doc.note(streaming_note(ranking));
  if (most_errors > 0) {
    doc.note(fmt::format("* after up to {} errors while the design adapts (--verbose has each)",
                         format_percent(most_errors)));
  }
  return doc.note(has_skipped ? "- " + ScorecardText{ranking, ranking.scorecards[0]}.cell_reason({})
                              : "");
}

}  // namespace

Document scorecard_tables(const Ranking& ranking, Verbosity level,
                          const std::vector<std::string>& featured) {
  std::vector<std::string> metrics = ranking.criteria.shown;
  if (!ranking.criteria.rank_by.empty()) append_unique(metrics, ranking.metric);
  DataTable csv{.key_columns = 2};
  for (const char* title : {"design", "challenge", "state", "utilization", "resource", "errors",
                            "errors_before", "reason", "overall", "conditions"})
    csv.columns.push_back({title});
  for (const std::string& metric : metrics) csv.columns.push_back({dotted_name(metric)});
  csv.columns.push_back({"strength"});
  csv.columns.push_back({"screened"});
  csv.columns.push_back({"demand"});

  std::vector<std::string> further = metrics;
  if (level == Verbosity::verbose) {
    for (const char* metric : {kP99, kChallengeErrorsBefore}) append_unique(further, metric);
  }
  std::erase(further, ranking.metric);
  Document doc;
  Document details;
  std::vector<std::string> first_details = featured;
  if (!ranking.criteria.rank_by.empty()) append_unique(first_details, ranking.metric);
  const bool is_overview =
      level != Verbosity::verbose && !changing_recommendation_line(ranking).empty();
  const std::vector<std::size_t> folded = challenges_to_fold(ranking, level);
  TextGrid overview(1, {GridCell{}});
  if (TextGrid grid = selected_cell_details(ranking, first_details);
      !grid.empty() && (!is_overview || ranking.scorecards[0].designs.size() == 1 ||
                        ranking.scorecards[0].challenges.size() == 1)) {
    details.blank_line().chart(
        [rows = std::move(grid)](const Terminal& t) { return terminal_grid(rows, t); });
  }
  for (const Scorecard& card : ranking.scorecards) {
    const ScorecardTables tables{ranking, card};
    doc.append(tables.outcomes(!is_overview, folded));
    tables.add_overview_row(overview);
    tables.add_csv_rows(csv, metrics);
    for (const std::string& metric : further) details.append(tables.values_of(metric));
    if (level == Verbosity::verbose) details.blank_line().append(tables.reasons());
  }
  if (is_overview) {
    doc.blank_line().chart(
        [rows = std::move(overview)](const Terminal& t) { return terminal_grid(rows, t); });
    doc.blank_line().note(
        "Cells: demand on the busiest resource in the design's worst challenge, or why it "
        "fails; --verbose has each scorecard and verdict");
    doc.note(move_times_note(ranking));
  } else {
    doc.append(scorecard_legend(ranking, folded))
        .note(measurements_legend(design_measurements(ranking, ranking.scorecards[0])));
  }
  return doc.append(details).table(std::move(csv), TableIn::csv);
}

}  // namespace shardsim
