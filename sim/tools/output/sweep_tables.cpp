#include "sim/tools/output/sweep_tables.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <set>
#include <span>

#include "sim/tools/config/indirect_values.h"
#include "sim/tools/output/data_table.h"
#include "sim/tools/output/design_summaries.h"
#include "sim/tools/output/reason.h"
#include "sim/tools/output/sweep_document.h"
#include "sim/tools/output/sweep_files.h"
#include "sim/tools/results/metric_labels.h"
#include "sim/tools/results/shown_metric.h"
#include "sim/tools/results/slo.h"

namespace shardsim {

namespace {

/// The metrics that a verdict or a table of this sweep may cite, besides main_metrics().
std::vector<std::string> citable_metrics(const RankedSweep& ranked) {
  std::vector<std::string> all = ranked.featured_metrics();
  if (ranked.config.first->study() != nullptr) return all;
  all.append_range(ranking_metrics());
  all.append_range(challenge_columns());
  all.insert(all.end(), {kMaxLockUtilization, kMaxCoreUtilization, kPeakUtilization, kPeakDemand,
                         kDemandImbalance, kDemandIsCapped, kDemandIsUpperBound});
  for (const MetricName& m : background_work_metrics()) all.push_back(m.pointer);
  for (const Harm& harm : harms()) all.push_back(harm.metric);
  for (const std::string& operation : operations_by_frequency(ranked.ranking)) {
    const std::string name = operation_of_metric(operation);
    all.push_back(busiest_node_share_metric(unescape_pointer_segment(name)));
    if (ranked.ranking.error_metric != kErrorRate) all.push_back(operation_error_rate(name));
  }
  return all;
}

/// Those that the config names, and then the others in alphabetical order. No verdict changes them.
std::vector<std::string> metrics_of_tables(const RankedSweep& ranked) {
  const ConfigFile& config = ranked.config;
  const std::vector<RunRecord>& runs = ranked.sweep.runs;
  std::vector<std::string> metrics = config.show;
  if (!config.rank_by.empty()) append_unique(metrics, config.rank_by);
  for (const std::string& metric : config.expected_metrics) append_unique(metrics, metric);
  for (const Expectation& part : ranked.ranking.criteria.objective)
    append_unique(metrics, slo_metric(part));
  std::set<std::string> others;
  for (const RunRecord& run : runs) others.insert_range(listed_metrics_of(run));
  // An operation has its columns even if an overload lets none of its requests complete.
  for (const std::string& operation : operations_by_frequency(ranked.ranking)) {
    for (const char* ending : kMainOperationMetrics) others.insert(operation + ending);
    others.insert(operation + "/partitions_touched");
  }
  for (const std::string& metric : citable_metrics(ranked)) {
    const auto has_it = [&](const RunRecord& run) {
      return !std::isnan(run.metrics.find(metric).value_or(NAN));
    };
    if (std::ranges::any_of(runs, has_it)) others.insert(metric);
  }
  for (const std::string& metric : others) append_unique(metrics, metric);
  return metrics;
}

}  // namespace

std::vector<std::string> listed_metrics_of(const RunRecord& run) {
  std::vector<std::string> names = main_metrics(run.metrics.numbers());
  const bool has_no_limit = !run.max_throughputs.empty() && std::isnan(run.max_throughputs[0]);
  if (run.max_throughput_skipped || has_no_limit)
    names.insert(std::ranges::lower_bound(names, std::string{kMaxThroughput}), kMaxThroughput);
  return names;
}

std::string index_csv(const RankedSweep& ranked) {
  const ConfigFile& config = ranked.config;
  const std::vector<RunRecord>& runs = ranked.sweep.runs;
  std::vector<std::size_t> listed;
  for (std::size_t i = 0; i < runs.size(); ++i) {
    if (runs[i].status != RunStatus::not_run) listed.push_back(i);
  }
  DataTable table{.rows = std::vector<std::vector<TableCell>>(listed.size())};
  const auto add = [&](std::string title, const auto& cell_of) {
    table.columns.push_back({std::move(title)});
    for (std::size_t row = 0; row < listed.size(); ++row)
      table.rows[row].emplace_back(cell_of(config.points[listed[row]], runs[listed[row]]));
  };

  add("file", [](auto&, auto& run) { return run.file; });
  for (const std::string& setting : config.swept_settings()) {
    if (setting == "/seed") continue;  // each run's own seed follows
    add(dotted_name(setting),
        [&](auto& point, auto&) { return csv_setting_value(config, point, setting); });
  }
  add("replication", [](auto& point, auto&) { return std::to_string(point.replication); });
  add("seed", [](auto& point, auto&) { return std::to_string(point.seed); });
  add("config_hash", [](auto&, auto& run) { return run.config_hash; });
  add("error", [](auto&, auto& run) { return run.error; });
  std::vector<std::string> metrics;
  for (const std::string& column : metrics_of_tables(ranked))
    append_unique(metrics, column_metric(column));
  for (const std::string& metric : metrics) {
    add(dotted_name(metric),
        [&](auto&, auto& run) { return csv_number(run.metrics.find(metric).value_or(NAN)); });
  }
  for (const std::string& metric : shown_metrics(config, runs)) {
    if (config.replications == 1) break;
    std::map<Selection, Estimate> means;
    for (const PointRuns& point : ranked.ranking.points)
      means[point.values] = mean_of(point.series(metric), ranked.sweep.alpha);
    add(dotted_name(metric) + (needs_many_runs(metric) ? "" : ".mean"),
        [&](auto& point, auto&) { return csv_number(means[point.values].value); });
    add(dotted_name(metric) + ".within",
        [&](auto& point, auto&) { return csv_number(means[point.values].within); });
  }
  if (config.notes.is_quick)
    add("screened", [](auto&, auto& run) { return run.is_screened ? "true" : "false"; });
  return csv_table(table);
}

std::string points_csv(const RankedSweep& ranked) {
  const ConfigFile& config = ranked.config;
  const Ranking& ranking = ranked.ranking;
  const std::vector<const Point*> points = config_points_of(config, ranked.sweep.runs, ranking);
  DataTable table =
      design_summaries_table(config, ranked.sweep.runs, ranking, ranked.csv_metrics());
  const auto add = [&](std::string title, const auto& cell_of_row) {
    table.columns.push_back({std::move(title)});
    for (std::size_t i = 0; i < points.size(); ++i) table.rows[i].emplace_back(cell_of_row(i));
  };

  for (const std::string& setting : config.swept_settings()) {
    if (setting != kPointName && setting != kChallengeName) continue;
    add(dotted_name(setting),
        [&](std::size_t i) { return csv_setting_value(config, *points[i], setting); });
  }
  for (const IndirectValue& column : indirect_values(config, points)) {
    add(dotted_name(std::string{column.setting}),
        [&](std::size_t i) { return csv_number(column.values[i]); });
  }
  add("runs", [&](std::size_t i) { return std::to_string(ranking.points[i].runs.size()); });
  if (config.notes.is_quick) {
    add("screened", [&](std::size_t i) {
      return std::ranges::any_of(ranking.points[i].runs, &RunRecord::is_screened) ? "true"
                                                                                  : "false";
    });
  }
  for (const std::string& metric : metrics_of_tables(ranked)) {
    std::vector<Estimate> means;
    for (const PointRuns& point : ranking.points)
      means.push_back(mean_of(point.series(metric), ranking.alpha));
    const std::string name = dotted_name(metric);
    add(name + ".mean", [&](std::size_t i) { return csv_number(means[i].value); });
    // Several seeds always give these columns, so that a script need not test for them.
    if (config.replications == 1 && std::ranges::none_of(means, &Estimate::has_interval)) continue;
    add(name + ".low", [&](std::size_t i) { return csv_number(means[i].lower_end()); });
    add(name + ".high", [&](std::size_t i) { return csv_number(means[i].upper_end()); });
  }
  return csv_table(table);
}

}  // namespace shardsim
