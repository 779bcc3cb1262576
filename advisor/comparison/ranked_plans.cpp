#include "advisor/comparison/ranked_plans.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <sstream>
#include <vector>

#include "sim/tools/output/comparison_tables.h"
#include "sim/tools/output/sweep_document.h"
#include "sim/tools/results/metric_text.h"

namespace shardsim {

namespace {

/// The table of sharding plans: the best first, with its flags.
DataTable ranked_plans_table(const RankedSweep& ranked, const std::vector<std::string>& metrics) {
  const Ranking& ranking = ranked.ranking;
  DataTable table = sweep_points_table(ranked, metrics);
  if (std::ranges::count(ranking.flags, DesignFlag::none) < std::ssize(ranking.flags)) {
    const auto at = static_cast<std::ptrdiff_t>(table.columns.size() - metrics.size());
    table.columns.insert(table.columns.begin() + at, {"flag"});
    for (std::size_t i = 0; i < table.rows.size(); ++i) {
      table.rows[i].emplace(table.rows[i].begin() + at,
                            std::string{disqualification_label(ranking.flags[i])});
    }
  }
  std::vector<std::vector<TableCell>> rows;
  for (const std::size_t d : designs_in_display_order(ranking))
    rows.push_back(std::move(table.rows[d]));
  table.rows = std::move(rows);
  table.fixed_order = rows_in_sweep_order(ranking);
  return table;
}

std::string plan_row_label(const DataTable& table, const std::vector<TableCell>& row,
                           std::size_t label_columns) {
  std::string label;
  for (std::size_t i = 0; i < label_columns; ++i) {
    std::string text = cell_text(row[i], false);
    if (text.empty()) continue;
    std::ranges::replace(text, '\n', ' ');
    const bool is_number = text[0] >= '0' && text[0] <= '9';
    if (is_number) text = table.columns[i].title + " " + text;
    label += label.empty() ? text : i < table.key_columns ? ", " + text : " (" + text + ")";
  }
  return label;
}

}  // namespace

std::string format_plan_comparison(const DataTable& table, std::size_t label_columns,
                                   const Terminal& terminal, bool verbose,
                                   std::span<const double> router_cores) {
  constexpr std::array kTitles{"max ops/s", "p99", "imbalance", "single", "scatter", "distrib."};
  constexpr std::size_t kP99Column = 1;
  constexpr std::size_t kImbalanceColumn = 2;
  constexpr std::size_t kGap = 2;
  const std::string title = table.key_columns == 1 ? table.columns[0].title : "design";
  DataTable numbers{.all_rows_in = table.all_rows_in};
  for (const char* name : kTitles) numbers.columns.push_back({name, Align::right});
  if (!router_cores.empty()) numbers.columns.push_back({"routers", Align::right});
  DataTable further{.columns = {{title}}, .all_rows_in = table.all_rows_in};
  const std::size_t first_further = label_columns + kTitles.size();
  for (const TableColumn& column : std::span{table.columns}.subspan(first_further))
    further.columns.push_back(column);
  std::vector<std::string> labels{title};
  for (const std::vector<TableCell>& row : table.rows) {
    labels.push_back(plan_row_label(table, row, label_columns));
    std::vector<TableCell>& cells = numbers.rows.emplace_back();
    for (const TableCell& cell : std::span{row}.subspan(label_columns, kTitles.size())) {
      // There is room only for the interval of the ranking metric.
      const NumberCell& number = std::get<NumberCell>(cell);
      const std::string text = number.always_interval
                                   ? cell_text(cell, false)
                                   : format_table_value(number.metric, number.value.value);
      cells.emplace_back(text.substr(0, text.find(" ops/s")));
    }
    if (!router_cores.empty()) {
      const double cores = router_cores[numbers.rows.size() - 1];
      cells.emplace_back(std::isnan(cores) ? "-"
                                           : fmt::format("{:.{}f}", cores, cores < 10 ? 1 : 0));
    }
    further.rows.push_back({labels.back()});
    for (const TableCell& cell : std::span{row}.subspan(first_further))
      further.rows.back().push_back(cell);
  }

  Terminal unlimited = terminal;
  unlimited.width = SIZE_MAX / 100;
  std::size_t widest = 0;
  for (const std::string& label : labels)  // a flag may need a line of its own
    widest = std::max(widest, display_width(label.substr(0, label.find(" ("))));
  // Imbalance and then p99 give way to the labels, unless the labels would still not fit.
  DataTable narrower = numbers;
  for (const std::size_t column : {kImbalanceColumn, kP99Column}) {
    const auto fits = [&](const DataTable& t) {
      const std::string text = terminal_table(t, unlimited, 0);
      return 2 * kGap + widest + display_width(text.substr(0, text.find('\n'))) <= terminal.width;
    };
    const auto is_ranked = [&](const std::vector<TableCell>& row) {
      return std::get<NumberCell>(row[label_columns + column]).always_interval;
    };
    if (verbose || fits(numbers) || std::ranges::any_of(table.rows, is_ranked)) continue;
    const auto at = static_cast<std::ptrdiff_t>(column);
    narrower.columns.erase(narrower.columns.begin() + at);
    for (std::vector<TableCell>& row : narrower.rows) row.erase(row.begin() + at);
    if (fits(narrower)) numbers = narrower;
  }
  std::vector<std::string> lines;
  std::istringstream drawn{terminal_table(numbers, unlimited, 0)};
  for (std::string line; std::getline(drawn, line);) lines.push_back(line);
  const std::size_t room =
      terminal.width - std::min(terminal.width, display_width(lines[0]) + kGap);
  std::size_t indent = kGap + display_width(title);
  for (const std::string& label : labels) {
    if (kGap + display_width(label) <= room) indent = std::max(indent, kGap + display_width(label));
  }
  std::string text;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    // The last line says how many rows are left out, if any are.
    const bool is_footer = i + 1 == lines.size() && lines.size() < labels.size();
    const std::string label = i < labels.size() && !is_footer ? labels[i] : "";
    const std::size_t width = kGap + display_width(label);
    const bool fits = width <= indent;
    text += fits ? "  " + with_text_style(terminal, i == 0 ? Ink::dim : Ink::plain, label)
                 : wrap_text(label, terminal.width, kGap) + "\n";
    text += std::string(indent + kGap - (fits ? width : 0), ' ') + lines[i] + "\n";
  }
  text +=
      wrap_text(fmt::format("single, scatter, distrib.: the shares of calls that are single-shard, "
                            "scatter-gather and distributed{}",
                            router_cores.empty() ? "" : "; routers: their cores at that rate"),
                terminal.width, kGap) +
      "\n";
  return further.columns.size() == 1 ? text : text + "\n" + terminal_table(further, terminal);
}

Document sharding_plans_document(const RankedSweep& ranked, Verbosity level) {
  const std::vector<std::string> metrics = ranked.metrics();
  DataTable plans = ranked_plans_table(ranked, metrics);
  const std::size_t labels = plans.columns.size() - metrics.size();
  Document doc;
  doc.table(plans, TableIn::markup);
  // Further columns need a second table, which only the ranked metric is worth by default.
  for (std::size_t m = metrics.size(); m-- > ranked.config.show.size();) {
    if (level == Verbosity::verbose || metrics[m] == ranked.ranking.metric) continue;
    const auto at = static_cast<std::ptrdiff_t>(labels + m);
    plans.columns.erase(plans.columns.begin() + at);
    for (std::vector<TableCell>& row : plans.rows) row.erase(row.begin() + at);
  }
  std::vector<double> router_cores;
  for (const std::size_t d : designs_in_display_order(ranked.ranking)) {
    const PointRuns& point = ranked.ranking.points[d];
    router_cores.push_back(point.mean(kRouterCores) / point.mean(kOfferedRate) *
                           point.mean(kMaxThroughput));
  }
  if (!std::ranges::contains(metrics, kRouterCores)) router_cores.clear();
  return doc.chart(
      [plans = std::move(plans), labels, level, router_cores](const Terminal& terminal) {
        return format_plan_comparison(plans, labels, terminal, level == Verbosity::verbose,
                                      router_cores);
      });
}

}  // namespace shardsim
