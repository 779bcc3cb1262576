#include "sim/tools/output/scorecard_tables.h"

#include <fmt/format.h>

#include <functional>
#include <string>
#include <vector>

#include "sim/metrics/challenge_metrics.h"
#include "sim/tools/output/design_measurements.h"
#include "sim/tools/output/scorecard_screen.h"
#include "sim/tools/output/scorecard_text.h"
#include "sim/tools/results/metric_text.h"

namespace shardsim {

namespace {

class ScorecardTables {
 public:
  ScorecardTables(const Ranking& ranking, const Scorecard& card)
      : r_(ranking), card_(card), text_(ranking, card) {}

  DataTable outcomes() const {
    DataTable table = by_challenge(r_.metric, [&](const ScorecardCell& cell) {
      std::string text = text_.cell_text(cell);
      if (cell.is_overloaded()) text += " (fails)";
      if (cell.state == ScorecardCell::State::undecided) text += " (undecided)";
      if (cell.holds() && cell.errors_before > 0)
        text += fmt::format(" (after {} errors)", format_percent(cell.errors_before));
      return text;
    });
    table.rows.push_back({"overall"});
    for (std::size_t d = 0; d < card_.designs.size(); ++d)
      table.rows.back().emplace_back(outcome(d));
    for (const MeasurementRow& row : design_measurements(r_, card_)) {
      table.rows.push_back({row.label});
      for (const ScorecardMeasurement& m : row.designs) table.rows.back().emplace_back(m.text);
    }
    return table;
  }

  DataTable values_of(const std::string& metric) const {
    return by_challenge(metric, [&](const ScorecardCell& cell) {
      return format_table_value(metric, mean(cell, metric));
    });
  }

 private:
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

  DataTable by_challenge(const std::string& metric,
                         const std::function<std::string(const ScorecardCell&)>& text_of) const {
    DataTable table{{{corner(metric)}}};
    for (std::size_t d = 0; d < card_.designs.size(); ++d) table.columns.push_back({text_.name(d)});
    for (std::size_t c = 0; c < card_.challenges.size(); ++c) {
      table.rows.push_back({card_.challenges[c]});
      for (const ScoredDesign& design : card_.designs)
        table.rows.back().emplace_back(text_of(design.cells[c]));
    }
    return table;
  }

  const Ranking& r_;
  const Scorecard& card_;
  ScorecardText text_;
};

}  // namespace

Document scorecard_tables(const Ranking& ranking, Verbosity level,
                          const std::vector<std::string>& featured) {
  std::vector<std::string> further = ranking.criteria.shown;
  if (level == Verbosity::verbose) {
    for (const char* metric : {kP99, kChallengeErrorsBefore}) append_unique(further, metric);
  }
  std::erase(further, ranking.metric);
  Document doc = scorecard_screen(ranking, level, featured);
  Document details;
  for (const Scorecard& card : ranking.scorecards) {
    const ScorecardTables tables{ranking, card};
    doc.table(tables.outcomes(), TableIn::markup);
    for (const std::string& metric : further)
      details.table(tables.values_of(metric), TableIn::markup);
  }
  return doc.append(details);
}

}  // namespace shardsim
