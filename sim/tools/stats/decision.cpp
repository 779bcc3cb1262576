#include "sim/tools/stats/decision.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <nlohmann/json.hpp>

#include "sim/config/renamed.h"
#include "sim/tools/stats/comparison_tables.h"
#include "sim/tools/stats/main_effect.h"
#include "sim/tools/stats/ranking_summary.h"
#include "sim/tools/stats/reason.h"
#include "sim/tools/stats/scaling.h"
#include "sim/tools/stats/slo.h"

namespace shardsim {

namespace {

/// The reason under the conditions in which the winner's lead is largest.
std::string reason_of_clearest_group(const Ranking& ranking, const DesignNames& names) {
  std::vector<const RankedGroup*> groups;
  for (const RankedGroup& g : ranking.groups) groups.push_back(&g);
  const auto lead = [](const RankedGroup* g) {
    const double ratio = g->contest.ratio.value;
    return ratio > 0 ? std::max(ratio, 1 / ratio) : HUGE_VAL;
  };
  std::ranges::stable_sort(groups, std::greater{}, lead);
  constexpr std::size_t kMaxTried = 12;
  groups.resize(std::min(groups.size(), kMaxTried));
  for (const RankedGroup* g : groups) {
    const std::string reason = reason_for_ranking(ranking, *g, names);
    if (reason.empty()) continue;
    const std::string conditions = groups.size() > 1 ? names.conditions_name(*g) : "";
    return fmt::format("Reason{}: {}", conditions.empty() ? "" : " (" + conditions + ")", reason);
  }
  return {};
}

std::string conditions_caption(const Ranking& ranking, const std::string& label) {
  const auto is_inconclusive = [](const RankedGroup& g) {
    return g.contest.result == Contest::Result::inconclusive;
  };
  const auto is_flagged = [](DesignFlag flag) { return flag != DesignFlag::none; };
  return fmt::format(
      "Best by {} under each condition{}{}:", label,
      std::ranges::any_of(ranking.flags, is_flagged) ? "; flagged designs in parentheses" : "",
      std::ranges::any_of(ranking.groups, is_inconclusive)
          ? "; inconclusive gaps are within the noise (--set replications=N adds seeds)"
          : "");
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
  if (!options.without_tables) {
    decision.queries = queries_table(ranking, names, options);
    decision.conditions = conditions_table(ranking, names);
    decision.metrics =
        comparison_metrics(ranking, written.metrics, options, !decision.queries.rows.empty());
    decision.designs =
        designs_table(ranking, names, decision.metrics, options.seeds, options.verbose);
  }
  const bool has_conditions = !decision.conditions.rows.empty();
  if (has_conditions) decision.verdicts.push_back(conditions_caption(ranking, label));
  for (const RankingLine& line : written.lines) {
    using Kind = RankingLine::Kind;
    if (has_conditions && !options.verbose && line.kind != Kind::sizing) continue;
    // Lines about several conditions stay together by condition.
    const bool in_order = ranking.groups.size() > 1 || ranking.points.size() == 1;
    (in_order || line.kind == Kind::verdict || line.kind == Kind::sizing ? decision.verdicts
     : line.kind == Kind::caveat                                         ? decision.caveats
                                                                         : decision.trade_offs)
        .push_back(line.text);
  }
  if (std::string caveat = hidden_overload_caveat(ranking, names); !caveat.empty())
    decision.caveats.push_back(std::move(caveat));
  if (!options.without_tables)
    decision.scaling = scaling_table(ranking, scaling_of(ranking, names));
  if (decision.scaling.rows.empty())
    decision.main_effects = main_effect_lines(ranking, names, label);
  decision.reason = reason_of_clearest_group(ranking, names);
  if (!decision.queries.rows.empty())
    add_fan_out_trade_off(decision, fan_out_trade_off(ranking, ranking.groups[0], names));
  return decision;
}

nlohmann::ordered_json decision_json(const Decision& decision) {
  nlohmann::ordered_json factors = nlohmann::ordered_json::array();
  for (const DesignFactor& f : decision.factors)
    factors.push_back({{"setting", stored_setting_name(f.setting)},
                       {"title", f.title},
                       {"values", f.values},
                       {"phrases", f.phrases}});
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
          {"main_effects", decision.main_effects},
          {"scaling", data_table_json(decision.scaling)}};
}

}  // namespace shardsim
