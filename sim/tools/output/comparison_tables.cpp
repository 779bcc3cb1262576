#include "sim/tools/output/comparison_tables.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <numeric>
#include <set>
#include <utility>

#include "sim/metrics/move_times.h"
#include "sim/tools/output/few_samples.h"
#include "sim/tools/output/ranking_summary.h"
#include "sim/tools/output/reason.h"
#include "sim/tools/output/terminal.h"
#include "sim/tools/results/demand_text.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/ranking_metric.h"
#include "sim/tools/results/schema_settings.h"
#include "sim/tools/results/served_cpu.h"
#include "sim/tools/results/shown_metric.h"

namespace shardsim {

namespace {

constexpr const char* kQueryFanOutSuffix = "/partitions_touched";
constexpr const char* kQueryP99Suffix = "/latency_us/p99";

bool is_metric_of_queries_table(const std::string& metric) {
  const std::string operation = "/metrics/ops/" + operation_of_metric(metric);
  return metric == operation + kQueryFanOutSuffix || metric == operation + kQueryP99Suffix;
}

std::vector<double> means_of_designs(const Ranking& ranking, const std::string& metric) {
  std::vector<double> means;
  for (const PointRuns& p : ranking.points) means.push_back(p.mean(metric));
  return means;
}

/// The headline metrics, background work and each operation's p99, unless they are zero throughout.
std::vector<std::string> default_comparison_metrics(const Ranking& ranking) {
  std::vector<std::string> all{ranking.criteria.closed_loop ? kGoodput : kMaxThroughput, kP99,
                               kDataMoved, kErrorRate};
  for (const MetricName& m : background_work_metrics()) all.push_back(m.pointer);
  const auto has_peak = [](const PointRuns& p) {
    return is_distinct_peak(p.mean(kPeakUtilization), p.mean(kMaxServedCpu));
  };
  if (std::ranges::any_of(ranking.points, has_peak)) all.emplace_back(kPeakUtilization);
  const auto is_overloaded = [](const PointRuns& p) { return p.mean(kPeakDemand) > 1; };
  if (std::ranges::any_of(ranking.points, is_overloaded)) all.emplace_back(kPeakDemand);
  all.insert(all.end(), {kMaxLockUtilization, kMaxCoreUtilization, kMaxCpu, kImbalance});
  const std::vector<std::string> operations = operations_by_frequency(ranking);
  for (const std::string& operation : operations) {
    if (operations.size() > 1) all.push_back(operation + kQueryP99Suffix);
  }
  for (const TimedMove& move : kTimedMoves) all.emplace_back(move.time);
  std::erase_if(all, [&](const std::string& metric) {
    return std::ranges::none_of(means_of_designs(ranking, metric), [](double x) { return x > 0; });
  });
  return all;
}

/// A metric's values, to find the columns that would repeat each other.
struct ColumnValues {
  std::string metric;
  std::vector<double> means;

  bool varies() const {
    const auto differ = [](double a, double b) {
      return a != b && !(std::isnan(a) && std::isnan(b));
    };
    return std::ranges::adjacent_find(means, differ) != means.end();
  }

  /// Whether both are in the same unit and within `tolerance`, a fraction, for every design.
  /// Columns with a single value, such as zero, agree by chance unless they have the same label.
  bool repeats(const ColumnValues& other, double tolerance) const {
    const bool same_label = metric_label(metric) == metric_label(other.metric);
    if (same_label && metric_label(metric) == "imbalance") return true;
    const auto agree = [&](double a, double b) {
      return a == b || (std::isnan(a) && std::isnan(b)) ||
             std::abs(a - b) <= tolerance * std::abs(a);
    };
    return (varies() || same_label) && std::ranges::equal(means, other.means, agree) &&
           format_table_value(metric, 1.5) == format_table_value(other.metric, 1.5);
  }
};

/// The winner of a group, or why it has none.
std::string best_design_cell(const Ranking& ranking, const RankedGroup& group,
                             const DesignNames& names) {
  const Contest& c = group.comparison_that_decided_winner();
  const auto competes = [&](std::size_t d) { return ranking.flags[d] == DesignFlag::none; };
  if (c.leaders.empty()) return std::ranges::none_of(group.order, competes) ? "none passes" : "-";
  const std::string first = names.name_in(group, c.leaders[0]);
  if (c.result == Contest::Result::winner)
    return c.metric != ranking.metric ? first + ", by " + metric_label(c.metric) : first;
  return c.result == Contest::Result::tie ? "tie" : "inconclusive";
}

bool rests_on_few_samples(const PointRuns& design, const std::string& metric) {
  const std::string requests = request_count_metric(metric);
  return !requests.empty() && has_few_samples(metric, design.mean(requests));
}

/// Each design's flag. Under several conditions, the leaders of each have their outcome instead.
std::vector<std::string> standing_cells(const Ranking& ranking) {
  std::vector<std::string> cells;
  for (const DesignFlag flag : ranking.flags) cells.emplace_back(disqualification_label(flag));
  if (ranking.groups.size() < 2) return cells;
  for (const RankedGroup& g : ranking.groups) {
    if (g.order.size() < 2 || is_answered_by_smallest_cluster(ranking, g)) continue;
    const Contest& c = g.comparison_that_decided_winner();
    for (const std::size_t d : c.leaders) {
      cells[d] = c.result == Contest::Result::tie      ? "tie"
                 : c.result != Contest::Result::winner ? "inconclusive"
                 : c.metric == ranking.metric          ? "best"
                                                       : "best " + metric_label(c.metric);
    }
  }
  return cells;
}

/// The ranked metric of a design, in parentheses if the design is flagged.
NumberCell ranked_value_cell(const Ranking& ranking, std::size_t design) {
  return {.metric = ranking.metric,
          .value = mean_of(ranking.points[design].series(ranking.metric), ranking.alpha),
          .in_parentheses = ranking.flags[design] != DesignFlag::none,
          .few_samples = rests_on_few_samples(ranking.points[design], ranking.metric)};
}

/// The width that a table's first columns take in the terminal.
std::size_t width_of_columns(const DataTable& table, std::size_t count) {
  std::size_t total = 0;
  for (std::size_t c = 0; c < count; ++c) {
    std::size_t width = display_width(table.columns[c].title);
    for (const std::vector<TableCell>& row : table.rows)
      width = std::max(width, display_width(cell_text(row[c], false)));
    total += 2 + width;
  }
  return total;
}

}  // namespace

std::vector<std::size_t> designs_in_display_order(const Ranking& ranking) {
  std::vector<std::size_t> all;
  for (const RankedGroup& g : ranking.groups) {
    std::vector<std::size_t> order = g.order;
    if (ranking.conditions_only) {
      std::ranges::sort(order);
    } else if (g.sizes_only && ranking.criteria.rank_by.empty()) {
      std::ranges::sort(order, {}, [&](std::size_t d) {
        return std::pair{disqualification_order(ranking.flags[d]), d};
      });
    }
    all.insert(all.end(), order.begin(), order.end());
  }
  return all;
}

std::vector<std::size_t> rows_in_sweep_order(const Ranking& ranking) {
  const std::vector<std::size_t> designs = designs_in_display_order(ranking);
  std::vector<std::size_t> rows(designs.size());
  std::iota(rows.begin(), rows.end(), std::size_t{0});
  std::ranges::sort(rows, {}, [&](std::size_t row) { return designs[row]; });
  return rows;
}

std::string ranked_metric_heading(const std::string& metric,
                                  const std::vector<std::string>& columns) {
  if (metric.empty()) return {};
  if (array_index_as_ordinal_word(column_metric(metric)).empty()) return metric_label(metric);
  std::vector<std::string> all{metric};
  for (const std::string& column : columns) append_unique(all, column);
  return column_headings(all)[0];
}

std::vector<TableCell> metric_column_cells(const Ranking& ranking, const std::string& metric) {
  std::vector<Series> series;
  for (const PointRuns& p : ranking.points) series.push_back(p.series(metric));
  std::vector<std::string> letters = significance_letters(series, ranking.alpha);
  if (std::ranges::all_of(series, [&](const Series& s) { return s.values == series[0].values; })) {
    std::ranges::fill(letters, "");
  }
  std::vector<TableCell> cells;
  for (std::size_t i = 0; i < series.size(); ++i) {
    const DemandBound bound = bound_of_demand(ranking.points[i], metric);
    cells.emplace_back(
        NumberCell{metric, mean_of(series[i], ranking.alpha), letters[i], metric == ranking.metric,
                   false, rests_on_few_samples(ranking.points[i], metric), sign_of_bound(bound)});
  }
  return cells;
}

std::vector<std::string> comparison_metrics(const Ranking& ranking,
                                            const std::vector<std::string>& cited,
                                            const DecisionOptions& options,
                                            bool has_queries_table) {
  constexpr double kRepeatTolerance = 0.02;
  std::vector<std::string> wanted;
  const auto want = [&](const std::vector<std::string>& metrics) {
    for (const std::string& metric : metrics)
      append_unique(wanted, displayed_metric(ranking.points, metric));
  };
  if (!ranking.metric.empty()) wanted.push_back(ranking.metric);
  if (options.show.empty() && varies_offered_load(ranking.points)) want({kP99, kErrorRate});
  want(options.show);
  want(options.featured);
  const std::size_t chosen = wanted.size();
  want(cited);
  if (!std::isnan(ranking.points[0].mean(kRouterCores)) ||
      !std::isnan(ranking.points.back().mean(kRouterCores)))
    want({kRouterCores});
  if (options.show.empty()) {
    want(options.expected);
    want(default_comparison_metrics(ranking));
  }
  const auto varies = [&](const std::string& metric) {
    return ColumnValues{metric, means_of_designs(ranking, metric)}.varies();
  };
  std::stable_partition(wanted.begin() + static_cast<std::ptrdiff_t>(chosen), wanted.end(), varies);
  std::vector<ColumnValues> kept;
  std::vector<std::string> metrics;
  for (std::size_t i = 0; i < wanted.size(); ++i) {
    ColumnValues column{wanted[i], means_of_designs(ranking, wanted[i])};
    const auto is_repeated = [&](const ColumnValues& earlier) {
      return column.repeats(earlier, i < chosen || options.verbose ? 0 : kRepeatTolerance);
    };
    const bool is_elsewhere = has_queries_table && is_metric_of_queries_table(column.metric);
    const bool must_stay = column.metric == ranking.metric || (i < chosen && options.verbose);
    if (!must_stay && (is_elsewhere || std::ranges::any_of(kept, is_repeated))) continue;
    metrics.push_back(column.metric);
    kept.push_back(std::move(column));
  }
  return metrics;
}

DataTable designs_table(const Ranking& ranking, const DesignNames& names,
                        const std::vector<std::string>& metrics, std::size_t seeds, bool verbose) {
  const std::vector<std::size_t> order = designs_in_display_order(ranking);
  DataTable table{.all_rows_in = "points.csv", .fixed_order = rows_in_sweep_order(ranking)};
  table.rows.resize(order.size());
  const auto add_column = [&](TableColumn column, const auto& cells) {
    table.columns.push_back(std::move(column));
    for (std::size_t i = 0; i < order.size(); ++i) table.rows[i].emplace_back(cells[order[i]]);
  };
  for (const DesignFactor& factor : names.factors()) add_column({factor.title}, factor.values);
  for (const DesignFactor& factor : names.implied_factors()) {
    if (verbose) add_column({factor.title}, factor.values);
  }
  if (const auto cells = standing_cells(ranking); !std::ranges::all_of(cells, &std::string::empty))
    add_column({ranking.groups.size() > 1 ? "outcome" : "flag"}, cells);
  table.key_columns = std::max<std::size_t>(table.columns.size(), 1);
  std::vector<std::string> headings = column_headings(metrics, seeds);
  for (std::size_t m = 0; m < metrics.size(); ++m) {
    const auto is_estimate = [&](const PointRuns& p) { return is_unconfirmed(p, metrics[m]); };
    if (std::ranges::any_of(ranking.points, is_estimate)) headings[m].insert(0, "est. ");
    std::vector<TableCell> cells = metric_column_cells(ranking, metrics[m]);
    for (std::size_t d = 0; d < cells.size(); ++d) {
      if (metrics[m] == kMaxThroughput && is_estimate_refuted(ranking.points[d]))
        cells[d] = "<" + format_rate(ranking.points[d].mean(kOfferedRate));
    }
    add_column({headings[m], Align::right, "", m > 0}, cells);
  }
  return table;
}

DataTable queries_table(const Ranking& ranking, const DesignNames& names,
                        const DecisionOptions& options) {
  const std::vector<std::string> operations = operations_by_frequency(ranking);
  if (operations.size() < 2 || ranking.groups.size() != 1 || ranking.points.size() < 2 ||
      ranking.conditions_only || is_metric_of_queries_table(ranking.metric))
    return {};
  std::set<std::string> shown;
  for (const std::string& metric : options.show) {
    if (is_metric_of_queries_table(metric)) shown.insert(operation_of_metric(metric));
  }
  const auto differs_in_fan_out = [&](const std::string& operation) {
    const auto [min, max] =
        std::ranges::minmax(means_of_designs(ranking, operation + kQueryFanOutSuffix));
    return min > 0 && max >= 2 * min;
  };
  if (shown.size() < 2 &&
      (!options.show.empty() || std::ranges::none_of(operations, differs_in_fan_out)) &&
      std::ranges::none_of(names.factors(), is_key_setting, &DesignFactor::setting))
    return {};
  // A matrix is useless unless 80 columns have room for the two best designs.
  constexpr std::size_t kMaxWidthOfTwoNames = 46;
  const std::vector<std::size_t> order = designs_in_display_order(ranking);
  if (display_width(names.name(order[0]) + names.name(order[1])) > kMaxWidthOfTwoNames) return {};
  constexpr const char* kQueriesTitle = "fan-out, p99";
  constexpr const char* kShareTitle = "share";
  DataTable table{{{kQueriesTitle}, {kShareTitle, Align::right}}};
  for (const std::string& operation : operations) {
    table.rows.push_back({operation_display_name(operation),
                          format_request_share(share_of_requests(ranking.points[0], operation))});
  }
  for (const std::size_t d : order) {
    table.columns.push_back({names.name(d), Align::right, "", table.columns.size() > 2});
    const PointRuns& design = ranking.points[d];
    std::vector<std::string> latencies;
    std::size_t width = 0;
    for (const std::string& operation : operations) {
      const std::string p99 = operation + kQueryP99Suffix;
      latencies.push_back(cell_text(NumberCell{.metric = kP99,
                                               .value = {.value = design.mean(p99)},
                                               .few_samples = rests_on_few_samples(design, p99)},
                                    false));
      width = std::max(width, display_width(latencies.back()));
    }
    for (std::size_t i = 0; i < operations.size(); ++i) {
      table.rows[i].emplace_back(
          fmt::format("{} {:>{}}", format_fan_out(design.mean(operations[i] + kQueryFanOutSuffix)),
                      latencies[i], width + 1));
    }
  }
  return table;
}

DataTable conditions_table(const Ranking& ranking, const DesignNames& names) {
  std::vector<RankedGroup> groups = ranking.groups;
  std::erase_if(groups, [&](const RankedGroup& g) {
    return g.order.size() < 2 || is_answered_by_smallest_cluster(ranking, g);
  });
  if (groups.size() < 2 || ranking.metric.empty()) return {};
  // The designs that rank best come first, since a narrow terminal drops the last columns.
  std::vector<std::string> designs;
  std::size_t leading_designs = 2;  // the first of each group, and at least one other
  for (std::size_t rank = 0, found = 1; found > 0; ++rank) {
    found = 0;
    for (const RankedGroup& g : groups) {
      if (rank >= g.order.size()) continue;
      append_unique(designs, names.name_in(g, g.order[rank]));
      ++found;
    }
    if (rank == 0) leading_designs = std::max(leading_designs, designs.size());
  }
  constexpr const char* kConditionTitle = "condition";
  DataTable table{{{kConditionTitle}, {"best"}}, {}, "points.csv", 2};
  const std::string label = metric_label(ranking.metric);
  for (const std::string& name : designs)
    table.columns.push_back({name, Align::right, "", true, label});
  for (const RankedGroup& g : groups) {
    const std::string conditions = names.conditions_name(g);
    std::vector<TableCell>& row = table.rows.emplace_back(table.columns.size(), std::string{"-"});
    row[0] = conditions.empty() ? "the defaults" : conditions;
    row[1] = best_design_cell(ranking, g, names);
    for (const std::size_t d : g.order) {
      const auto column = std::ranges::find(designs, names.name_in(g, d)) - designs.begin();
      row[2 + static_cast<std::size_t>(column)] = ranked_value_cell(ranking, d);
    }
  }
  constexpr std::size_t kTerminalColumns = 80;
  if (width_of_columns(table, 2 + std::min(leading_designs, designs.size())) <= kTerminalColumns)
    return table;
  // The names are too long for headings, and the table of designs has the other values.
  table.columns.resize(2);
  for (const char* title : {"value", "runner-up"})
    table.columns.push_back({title, Align::right, "", true, label});
  for (std::size_t i = 0; i < groups.size(); ++i) {
    table.rows[i].resize(2, std::string{});
    for (const std::size_t design : std::span{groups[i].order}.first(2))
      table.rows[i].emplace_back(ranked_value_cell(ranking, design));
  }
  return table;
}

}  // namespace shardsim
