#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>
#include <numeric>

#include "sim/config/readable.h"
#include "sim/tools/output/metric_text.h"
#include "sim/tools/runs/run_document.h"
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
  return value < 10'000 ? fmt::format("{:.4g}", value) : readable_count(value);
}

std::string format_crossover_value(const BreakevenOptions& axis, const Crossover& crossover) {
  if (crossover.low >= crossover.high) return format_setting_value(axis, crossover.at);
  return fmt::format("{} ({} to {})", format_setting_value(axis, crossover.at),
                     format_setting_value(axis, crossover.low),
                     format_setting_value(axis, crossover.high));
}

struct GridLeader {
  std::string name;
  bool significant{};  ///< the best design's confidence interval excludes the runner-up's
  bool operator==(const GridLeader&) const = default;
};

/// The best design at each value of the setting.
std::vector<GridLeader> best_design_per_setting_value(const Breakeven& found) {
  const double sign = found.more_is_better ? -1 : 1;
  std::vector<GridLeader> leaders;
  for (const std::vector<Estimate>& means : found.figures) {
    std::vector<std::size_t> order(means.size());
    std::iota(order.begin(), order.end(), 0U);
    std::ranges::stable_sort(order, {}, [&](std::size_t p) { return sign * means[p].value; });
    const Estimate& best = means[order[0]];
    const Estimate& next = means[order[1]];
    leaders.push_back({selection_text(found.points[order[0]]),
                       std::abs(best.value - next.value) > best.within + next.within});
  }
  return leaders;
}

std::vector<std::string> describe_crossovers(const Breakeven& found, const BreakevenOptions& axis) {
  const std::string best =
      (found.more_is_better ? "highest " : "lowest ") + metric_label(axis.metric);
  std::vector<std::string> lines;
  for (const Crossover& c : found.turns) {
    lines.push_back(fmt::format("Crossover at {} {}: {} has the {} up to there, {} above",
                                varied_setting_title(axis), format_crossover_value(axis, c),
                                selection_text(c.before), best, selection_text(c.after)));
  }
  if (!lines.empty()) return lines;
  const std::vector<GridLeader> leaders = best_design_per_setting_value(found);
  const GridLeader& last = leaders.back();
  const bool always = last.significant && std::ranges::count(leaders, last) == std::ssize(leaders);
  const std::string to = format_setting_value(axis, axis.to);
  return {fmt::format("No {}crossover for {} {} to {}: {} has the {} {}",
                      always ? "" : "significant ", varied_setting_title(axis),
                      format_setting_value(axis, axis.from), to, last.name, best,
                      always ? "throughout" : "at " + to)};
}

/// With two settings, the summary covers the first and the last value of the second one.
std::vector<std::string> breakeven_summary(const BreakevenMap& map) {
  if (!map.second) return describe_crossovers(map.rows[0].found, map.options);
  std::vector<std::string> lines;
  for (const BreakevenMap::Row* row : {&map.rows.front(), &map.rows.back()}) {
    for (const std::string& line : describe_crossovers(row->found, map.options)) {
      lines.push_back(fmt::format("[{} {}] {}", varied_setting_title(*map.second),
                                  format_setting_value(*map.second, row->second_at), line));
    }
  }
  return lines;
}

DataTable breakeven_table(const Breakeven& found, const BreakevenOptions& axis) {
  DataTable table{.columns = {{varied_setting_title(axis), Align::right}}};
  for (const Selection& p : found.points) {
    table.columns.push_back({selection_text(p), Align::right});
  }
  for (std::size_t i = 0; i < found.values.size(); ++i) {
    table.rows.push_back({format_setting_value(axis, found.values[i])});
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
  table.columns.push_back({"crossover", Align::left, "turns at"});
  for (const auto& [second_at, found] : map.rows) {
    std::vector<TableCell>& row =
        table.rows.emplace_back(1, format_setting_value(*map.second, second_at));
    for (const GridLeader& leader : best_design_per_setting_value(found)) {
      row.emplace_back(leader.name + (leader.significant ? "" : " ~"));
    }
    std::vector<std::string> values;
    for (const Crossover& c : found.turns) values.push_back(format_crossover_value(map.options, c));
    row.emplace_back(values.empty() ? "-" : join_with_commas(values));
  }
  return table;
}

Json crossovers_and_means_json(const Breakeven& found, const BreakevenOptions& axis) {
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
  row["answer"] = as_sentences(describe_crossovers(found, axis));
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
          metric_label(map.options.metric), map.options.seeds,
          map.second ? "~ marks a lead that is not significant" : "± is a 95% confidence interval"))
      .blank_line();
  for (const std::string& line : breakeven_summary(map)) doc.summary(line);
  return doc;
}

Json breakeven_json(const BreakevenMap& map) {
  if (!map.second) return crossovers_and_means_json(map.rows[0].found, map.options);
  Json rows = Json::array();
  for (const auto& [second_at, found] : map.rows) {
    rows.push_back(crossovers_and_means_json(found, map.options));
    rows.back()["second_at"] = json_of_number(second_at);
  }
  return {{"second", map.second->setting},
          {"rows", std::move(rows)},
          {"answer", as_sentences(breakeven_summary(map))}};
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
          {"turns", breakeven_json(map).value("turns", Json::array())}};
}

}  // namespace shardsim
