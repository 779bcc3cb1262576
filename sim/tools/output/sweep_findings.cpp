#include "sim/tools/output/sweep_findings.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "sim/tools/output/end_state.h"
#include "sim/tools/output/event_tables.h"
#include "sim/tools/output/scorecard_screen.h"
#include "sim/tools/results/ranking_metric.h"

namespace shardsim {

namespace {

Document events_document(const Ranking& ranking, Verbosity level) {
  const DesignNames names{ranking};
  const bool verbose = level == Verbosity::verbose;
  const DataTable events = events_by_design_table(ranking, names, verbose);
  Document doc;
  if (!events.rows.empty()) {
    const bool is_timeline = ranking.criteria.is_timeline;
    doc.blank_line().table(events, is_timeline ? TableIn::all_but_csv : TableIn::terminal);
    const DataTable of_best = events_of_best_design_table(ranking, names, verbose);
    if (is_timeline && !of_best.rows.empty()) doc.blank_line().table(of_best, TableIn::terminal);
    doc.note(event_columns_note(ranking.criteria.objective)).note(cut_short_note(ranking, names));
  }
  return doc.note(skipped_time_note(ranking));
}

/// The end state of a timeline's best design, under its first seed.
Document end_state_document(const Ranking& ranking) {
  if (!ranking.criteria.is_timeline || ranking.groups.size() != 1) return {};
  const std::vector<LabeledText> state =
      end_state_of(ranking.points[ranking.best].runs[0]->metrics);
  if (state.empty()) return {};
  Document doc;
  doc.blank_line();
  if (ranking.points.size() > 1)
    doc.text(fmt::format("With \"{}\":", DesignNames{ranking}.name(ranking.best)));
  for (const auto& [label, text] : state) doc.value(label, text);
  return doc;
}

/// Says so if the designs are ranked by an unconfirmed max throughput.
Document estimate_note(const Ranking& ranking) {
  const auto is_estimate = [](const PointRuns& p) { return is_unconfirmed(p, kMaxThroughput); };
  if (ranking.metric != kMaxThroughput || std::ranges::none_of(ranking.points, is_estimate))
    return {};
  return Document{}.note(
      "Max throughput is an estimate, because expensive requests are too rare, or each node gets "
      "too few requests, for a run to confirm it.");
}

}  // namespace

Document sweep_findings(const Ranking& ranking, Verbosity level) {
  if (!ranking.scorecards.empty()) return scorecard_notes(ranking);
  return estimate_note(ranking)
      .append(events_document(ranking, level))
      .append(end_state_document(ranking));
}

}  // namespace shardsim
