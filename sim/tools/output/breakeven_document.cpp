#include "sim/tools/output/breakeven_document.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>

#include "sim/config/readable.h"
#include "sim/tools/output/assessment_output.h"
#include "sim/tools/output/finding.h"
#include "sim/tools/output/run_document.h"
#include "sim/tools/results/harm_lines.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/ranking_metric.h"
#include "sim/tools/results/slo.h"
#include "sim/tools/search/breakeven.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

std::string varied_setting_title(const BreakevenOptions& axis) {
  return setting_titles({&axis.setting, 1}).front();
}

/// Formats a value of the varied setting: 5, 0.65, 12.5k, 20ms.
std::string format_setting_value(const BreakevenOptions& axis, double value) {
  if (axis.time) return readable_us(value * 1e6);
  return value < 10'000 ? plain_number(value, 4) : readable_count(value);
}

std::string format_crossover_value(const BreakevenOptions& axis, const Crossover& crossover) {
  if (crossover.low >= crossover.high) return format_setting_value(axis, crossover.at);
  return fmt::format("{} ({} to {})", format_setting_value(axis, crossover.at),
                     format_setting_value(axis, crossover.low),
                     format_setting_value(axis, crossover.high));
}

/// The first design at a value of the setting.
std::string first_design_name(const Ranking& ranking, const RankedGroup& group) {
  Selection values = ranking.points[group.order.front()].values;
  values.resize(values.size() - group.conditions.size());
  return selection_text(values);
}

std::vector<std::string> describe_crossovers(const BreakevenMap& map, const Breakeven& found) {
  const BreakevenOptions& axis = map.options;
  Ranking row = map.assessment->ranking;
  row.groups.clear();
  for (const std::size_t group : found.groups)
    row.groups.push_back(map.assessment->ranking.groups[group]);
  std::vector<std::string> lines;
  for (const Crossover& c : found.turns) {
    lines.push_back(fmt::format("Crossover at {} {}: {} is ahead up to there, {} above",
                                varied_setting_title(axis), format_crossover_value(axis, c),
                                selection_text(c.before), selection_text(c.after)));
  }
  if (lines.empty()) {
    lines.push_back(fmt::format("No significant crossover for {} {} to {}",
                                varied_setting_title(axis), format_setting_value(axis, axis.from),
                                format_setting_value(axis, axis.to)));
  }
  lines.insert(lines.begin(), finding_of(row, DesignNames{row}, metric_label(axis.metric)).verdict);
  return lines;
}

/// Empty if all designs meet the SLO at all values.
std::string describe_missed_slo(const Ranking& ranking) {
  const std::vector<Expectation>& slo = ranking.criteria.objective;
  std::vector<std::size_t> misses;
  for (std::size_t d = 0; d < ranking.points.size(); ++d) {
    if (!meets_slo(slo, ranking.points[d])) misses.push_back(d);
  }
  const DesignNames names{ranking};
  const auto with_status = [&](std::size_t d) {
    return fmt::format("{} ({})", names.name(d), check_slo(slo, ranking.points[d]).front().text());
  };
  return misses.empty() ? "" : "SLO missed: " + format_design_list(misses, with_status);
}

/// Empty if all designs hold at all values, or there is no challenge.
std::string describe_failed_challenge(const Ranking& ranking) {
  std::vector<std::size_t> failing;
  std::vector<std::string> reasons(ranking.points.size());
  for (const Scorecard& card : ranking.scorecards) {
    for (const ScoredDesign& design : card.designs) {
      const ScorecardCell& cell = design.cells[design.limiting];
      if (design.holds || !cell.point) continue;
      failing.push_back(*cell.point);
      reasons[*cell.point] = cell.brief_reason;
    }
  }
  const DesignNames names{ranking};
  const auto with_reason = [&](std::size_t d) { return names.name(d) + " (" + reasons[d] + ")"; };
  return failing.empty() ? "" : "Does not hold: " + format_design_list(failing, with_reason);
}

/// The harms, and then the verdicts. With two settings, these cover the first and the last value of
/// the second one.
std::vector<std::string> breakeven_summary(const BreakevenMap& map) {
  const Ranking& ranking = map.assessment->ranking;
  std::vector<std::string> lines = harm_lines(ranking, DesignNames{ranking});
  if (std::string missed = describe_missed_slo(ranking); !missed.empty())
    lines.push_back(std::move(missed));
  if (std::string failed = describe_failed_challenge(ranking); !failed.empty())
    lines.push_back(std::move(failed));
  if (!map.omitted_challenges.empty()) lines.push_back(map.omitted_challenges);
  for (const BreakevenMap::Row& row : map.rows) {
    if (&row != &map.rows.front() && &row != &map.rows.back()) continue;
    const std::string prefix = !map.second
                                   ? ""
                                   : fmt::format("[{} {}] ", varied_setting_title(*map.second),
                                                 format_setting_value(*map.second, row.second_at));
    for (const std::string& line : describe_crossovers(map, row.found))
      lines.push_back(prefix + line);
  }
  return lines;
}

DataTable breakeven_table(const Breakeven& found, const BreakevenOptions& axis) {
  DataTable table{.columns = {{varied_setting_title(axis), Align::right}}};
  for (const Selection& p : found.points) {
    table.columns.push_back({selection_text(p), Align::right});
  }
  for (std::size_t i = 0; i < found.values.size(); ++i) {
    table.rows.push_back({NumberCell{.value = {found.values[i]},
                                     .text = format_setting_value(axis, found.values[i])}});
    for (const Estimate& e : found.figures[i]) {
      table.rows.back().emplace_back(NumberCell{axis.metric, e});
    }
  }
  return table;
}

DataTable best_designs_table(const BreakevenMap& map) {
  DataTable table{
      .columns = {{varied_setting_title(*map.second) + ", by " + varied_setting_title(map.options),
                   Align::right}}};
  for (const double value : map.rows[0].found.values) {
    table.columns.push_back({format_setting_value(map.options, value)});
  }
  table.columns.push_back({"crossover"});
  for (const auto& [second_at, found] : map.rows) {
    std::vector<TableCell>& row =
        table.rows.emplace_back(1, format_setting_value(*map.second, second_at));
    for (const std::size_t index : found.groups) {
      const RankedGroup& group = map.assessment->ranking.groups[index];
      const bool wins = group.comparison_that_decided_winner().result == Contest::Result::winner;
      row.emplace_back(first_design_name(map.assessment->ranking, group) + (wins ? "" : " ~"));
    }
    std::vector<std::string> values;
    for (const Crossover& c : found.turns) values.push_back(format_crossover_value(map.options, c));
    row.emplace_back(values.empty() ? "-" : join_with_commas(values));
  }
  return table;
}

Json crossovers_and_means_json(const BreakevenMap& map, const Breakeven& found) {
  const BreakevenOptions& axis = map.options;
  Json row{{"setting", axis.setting}, {"metric", axis.metric}, {"turns", Json::array()}};
  for (const Crossover& c : found.turns) {
    row["turns"].push_back({{"before", selection_text(c.before)},
                            {"after", selection_text(c.after)},
                            {"at", json_of_number(c.at)},
                            {"low", json_of_number(c.low)},
                            {"high", json_of_number(c.high)}});
  }
  for (std::size_t i = 0; i < found.values.size(); ++i) {
    Json means = Json::array();
    for (std::size_t p = 0; p < found.points.size(); ++p) {
      means.push_back({{"name", selection_text(found.points[p])},
                       {"value", json_of_number(found.figures[i][p].value)},
                       {"within", json_of_number(found.figures[i][p].within)}});
    }
    row["values"].push_back({{"at", json_of_number(found.values[i])}, {"figures", means}});
  }
  row["answer"] = as_sentences(describe_crossovers(map, found));
  return row;
}

}  // namespace

Document breakeven_document(const ConfigFile& config, const BreakevenMap& map) {
  std::vector<std::string> searched{map.options.setting};
  if (map.second) searched.push_back(map.second->setting);
  Document doc = scenario_setup_summary(config, {}, searched);
  doc.blank_line()
      .table(map.second ? best_designs_table(map) : breakeven_table(map.rows[0].found, map.options))
      .note(fmt::format(
          "{}{}, {} seeds; {}", map.second ? "best design by " : "",
          metric_label(map.options.metric) +
              qualifier_of_metric(map.assessment->ranking, map.options.metric),
          map.options.seeds,
          map.second ? "~ marks a first place that is no win" : "± is a 95% confidence interval"))
      .append(legend_document(DesignNames{map.assessment->ranking}.legend()))
      .blank_line()
      .append(warnings_document(map.assessment->warnings));
  for (const std::string& line : breakeven_summary(map)) doc.summary(line);
  return doc;
}

Json breakeven_json(const BreakevenMap& map) {
  Json rows = Json::array();
  for (const auto& [second_at, found] : map.rows) {
    rows.push_back(crossovers_and_means_json(map, found));
    if (map.second) rows.back()["second_at"] = json_of_number(second_at);
  }
  Json all = map.second ? Json{{"second", map.second->setting}, {"rows", rows}} : rows[0];
  all["answer"] = as_sentences(breakeven_summary(map));
  all["assessment"] = assessment_json(*map.assessment);
  return all;
}

Json breakeven_report(const ConfigFile& config, const BreakevenMap& map) {
  Json compared = Json::array();
  for (const auto& [second_at, found] : map.rows) {
    for (std::size_t i = 0; i < found.values.size(); ++i) {
      for (std::size_t p = 0; p < found.points.size(); ++p) {
        Json values{{"/strategy", selection_text(found.points[p])}};
        values[map.options.setting] = Json::parse(fmt::format("{}", found.values[i]));  // not 4.0
        if (map.second) values[map.second->setting] = second_at;
        const Json mean{{"value", json_of_number(found.figures[i][p].value)},
                        {"within", json_of_number(found.figures[i][p].within)},
                        {"letters", ""}};
        compared.push_back({{"values", std::move(values)},
                            {"runs", map.options.seeds},
                            {"metrics", {{map.options.metric, mean}}}});
      }
    }
  }
  return {{"name", config.name},
          {"question", "Where is the crossover between the designs?"},
          {"answer", as_sentences(breakeven_summary(map))},
          {"compared", std::move(compared)},
          {"assessment", caveats_json(*map.assessment)},
          {"turns", breakeven_json(map).value("turns", Json::array())}};
}

}  // namespace shardsim
