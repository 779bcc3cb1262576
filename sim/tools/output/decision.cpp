#include "sim/tools/output/decision.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <nlohmann/json.hpp>

#include "sim/tools/output/comparison_tables.h"
#include "sim/tools/output/design_measurements.h"
#include "sim/tools/output/finding.h"
#include "sim/tools/output/ranking_summary.h"
#include "sim/tools/output/reason.h"
#include "sim/tools/output/scaling.h"
#include "sim/tools/results/slo.h"

namespace shardsim {

namespace {

/// Why the winner changes, or else the reason under the conditions in which its lead is largest.
std::string reason_of_finding(const Ranking& ranking, const DesignNames& names,
                              const RankingFinding& finding, const DecisionOptions& options) {
  std::vector<const RankedGroup*> groups;
  for (const RankedGroup& g : ranking.groups) groups.push_back(&g);
  const auto lead = [](const RankedGroup* g) {
    const double ratio = g->contest.ratio.value;
    return ratio > 0 ? std::max(ratio, 1 / ratio) : HUGE_VAL;
  };
  std::ranges::stable_sort(groups, std::greater{}, lead);
  constexpr std::size_t kMaxTried = 12;
  groups.resize(std::min(groups.size(), kMaxTried));
  if (finding.change != nullptr) groups = {finding.change};
  for (const RankedGroup* g : groups) {
    const std::string reason =
        reason_for_ranking(ranking, *g, names, options.writes, finding.former_winner);
    if (reason.empty()) continue;
    const std::string conditions = ranking.groups.size() > 1 ? names.conditions_name(*g) : "";
    return fmt::format("Reason{}: {}", conditions.empty() ? "" : " (" + conditions + ")", reason);
  }
  return {};
}

/// Names the designs whose runs were too short to fail, although their rate is not sustainable.
std::string hidden_overload_caveat(const Ranking& ranking, const DesignNames& names) {
  constexpr double kMinOverload = 1.15;
  constexpr std::size_t kMaxNamed = 4;
  std::vector<std::string> overloaded;
  for (std::size_t d = 0; d < ranking.points.size(); ++d) {
    const PointRuns& design = ranking.points[d];
    if (design.runs[0]->throughput && !is_unconfirmed(design, kMaxThroughput) &&
        design.mean(kOfferedRate) > kMinOverload * design.mean(kMaxThroughput) &&
        design.mean(kErrorRate) <= kUsualFailures)
      overloaded.push_back(names.name(d));
  }
  if (overloaded.empty()) return {};
  if (overloaded.size() > kMaxNamed) overloaded = {fmt::format("{} points", overloaded.size())};
  return fmt::format(
      "Overloaded: the configured rate exceeds the max throughput of {}; a longer run would have "
      "errors or higher latencies",
      fmt::join(overloaded, "; "));
}

void add_fan_out_trade_off(Decision& decision, const std::string& text) {
  constexpr std::string_view kLabel = "Trade-off: ";
  if (text.empty()) return;
  if (!decision.trade_offs.empty() && decision.trade_offs[0].starts_with(kLabel)) {
    decision.trade_offs[0].insert(kLabel.size(), text + "; ");
  } else {
    decision.trade_offs.push_back(std::string{kLabel} + text);
  }
}

/// A scorecard replaces the tables; see scorecard_tables.h.
Decision with_scorecard_lines(Decision decision, const RankingLines& written) {
  for (const RankingLine& line : written.lines) {
    (line.kind == RankingLine::Kind::trade_off ? decision.trade_offs : decision.verdicts)
        .push_back(line.text);
  }
  decision.finding = decision.verdicts.front();
  return decision;
}

}  // namespace

Decision decide(const Ranking& ranking, const DecisionOptions& options) {
  if (ranking.points.empty()) return {};
  const DesignNames names{ranking, options.setting};
  const std::string label =
      ranked_metric_heading(ranking.metric, options.show.empty() ? options.expected : options.show);
  const RankingLines written = ranking_lines(
      ranking, names, {.metric_label = label, .below_table = !options.without_tables});
  Decision decision{.factors = names.factors()};
  for (std::size_t d = 0; d < ranking.points.size(); ++d) decision.names.push_back(names.name(d));
  decision.legend = names.legend();
  if (!ranking.scorecards.empty()) return with_scorecard_lines(std::move(decision), written);
  if (!options.without_tables) {
    decision.queries = queries_table(ranking, names, options);
    decision.conditions = conditions_table(ranking, names);
    decision.metrics =
        comparison_metrics(ranking, written.metrics, options, !decision.queries.rows.empty());
    decision.designs =
        designs_table(ranking, names, decision.metrics, options.seeds, options.verbose);
  }
  const bool has_conditions =
      !decision.conditions.rows.empty() && !ranking.criteria.recommends_by_recovery();
  const RankingFinding finding = finding_of(ranking, names, label);
  decision.finding = finding.sentence;
  if (finding.conditions > 1) decision.verdicts.push_back(finding.verdict + ".");
  for (const RankingLine& line : written.lines) {
    using Kind = RankingLine::Kind;
    const bool is_in_table = line.kind != Kind::sizing && line.kind != Kind::harm;
    if (has_conditions && !options.verbose && is_in_table) continue;
    // Lines about several conditions stay together by condition.
    const Kind kind = ranking.groups.size() > 1 && is_in_table ? Kind::verdict : line.kind;
    (kind == Kind::harm || kind == Kind::caveat ? decision.caveats
     : kind == Kind::trade_off                  ? decision.trade_offs
                                                : decision.verdicts)
        .push_back(line.text);
  }
  if (std::string caveat = hidden_overload_caveat(ranking, names); !caveat.empty())
    decision.caveats.push_back(std::move(caveat));
  if (std::ranges::any_of(kTimedMoves, [&](const TimedMove& move) {
        return std::ranges::contains(decision.metrics, move.time);
      }))
    decision.caveats.push_back(move_times_note(ranking, false));
  if (!options.without_tables)
    decision.scaling = scaling_table(ranking, scaling_of(ranking, names));
  if (!ranking.criteria.recommends_by_recovery())
    decision.reason = reason_of_finding(ranking, names, finding, options);
  if (!decision.queries.rows.empty())
    add_fan_out_trade_off(decision,
                          fan_out_trade_off(ranking, ranking.groups[0], names, options.writes));
  return decision;
}

nlohmann::ordered_json decision_json(const Decision& decision) {
  nlohmann::ordered_json factors = nlohmann::ordered_json::array();
  for (const DesignFactor& f : decision.factors)
    factors.push_back(
        {{"setting", f.setting}, {"title", f.title}, {"values", f.values}, {"phrases", f.phrases}});
  return {{"names", decision.names},
          {"factors", std::move(factors)},
          {"metrics", decision.metrics},
          {"designs", data_table_json(decision.designs)},
          {"queries", data_table_json(decision.queries)},
          {"conditions", data_table_json(decision.conditions)},
          {"caveats", decision.caveats},
          {"verdicts", decision.verdicts},
          {"reason", decision.reason},
          {"trade_offs", decision.trade_offs},
          {"main_effects", nlohmann::ordered_json::array()},
          {"scaling", data_table_json(decision.scaling)},
          {"finding", decision.finding},
          {"legend", decision.legend}};
}

}  // namespace shardsim
