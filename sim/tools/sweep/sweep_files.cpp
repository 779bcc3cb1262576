#include "sim/tools/sweep/sweep_files.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <utility>

#include "sim/config/json_text.h"
#include "sim/config/quantities.h"
#include "sim/engine/error.h"
#include "sim/metrics/challenge_metrics.h"
#include "sim/metrics/metric_sink.h"
#include "sim/metrics/utilization_levels.h"
#include "sim/records/csv_text.h"
#include "sim/scenario/version.h"
#include "sim/tools/assessment/assessment_output.h"
#include "sim/tools/assessment/not_modeled.h"
#include "sim/tools/assessment/reason.h"
#include "sim/tools/config/indirect_values.h"
#include "sim/tools/config/resolver.h"
#include "sim/tools/help/setting_quantity.h"
#include "sim/tools/output/metric_text.h"
#include "sim/tools/runs/result_folder.h"
#include "sim/tools/runs/run_document.h"
#include "sim/tools/runs/stored_results.h"
#include "sim/tools/scorecard/wording/scorecard_text.h"
#include "sim/tools/search/design_throughput.h"
#include "sim/tools/stats/slo.h"
#include "sim/tools/stored/migrate.h"
#include "sim/tools/sweep/advisor_hooks.h"
#include "sim/tools/sweep/sweep_document.h"
#include "sim/tools/values/shown_metric.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

/// Writes a number as a cell of a CSV table; the cell is empty if the value is not a number.
std::string csv_number(double value) {
  if (std::isnan(value)) return {};
  return std::isinf(value) ? number_text(value) : fmt::format("{}", value);
}

/// Writes a point's value of a setting as a cell of a CSV table: a number in the base unit, without
/// the unit's name, or words.
std::string csv_setting_value(const ConfigFile& config, const Point& point,
                              const std::string& setting) {
  const std::optional<JsonValue> value = setting_value(point, setting);
  if (!value) return {};
  const std::optional<PlainNumber> number =
      parse_setting_quantity(*value, setting, *config.registries);
  return number ? csv_number(number->value) : value_text(compact_json_text(*value));
}

std::string csv_line(const std::vector<std::string>& cells) {
  std::string line;
  for (std::size_t i = 0; i < cells.size(); ++i)
    line += (i > 0 ? "," : "") + format_csv_cell(cells[i]);
  return line + "\n";
}

/// main_metrics() of a run. A max throughput that was skipped, or not found, keeps its column, with
/// a null.
std::vector<std::string> metrics_listed_in_index_csv(const RunRecord& run) {
  std::vector<std::string> names = main_metrics(run.metrics.numbers());
  const bool has_no_limit = !run.max_throughputs.empty() && std::isnan(run.max_throughputs[0]);
  if (run.max_throughput_skipped || has_no_limit) {
    names.insert(std::ranges::lower_bound(names, std::string{kMaxThroughput}), kMaxThroughput);
  }
  return names;
}

void append_missing_names(std::vector<std::string>& list, const std::vector<std::string>& names) {
  for (const std::string& name : names) append_unique(list, name);
}

/// The metric paths of the operations that a point's workload declares.
std::vector<std::string> declared_operations_of(const ConfigFile& config, const Point& point) {
  std::vector<std::string> paths;
  if (!config.resolution || !config.resolution->operations.contains(point.values)) return paths;
  for (const std::string& name : config.resolution->operations.at(point.values))
    paths.push_back("/metrics/ops/" + escape_pointer_segment(name));
  return paths;
}

/// Appends the main metrics of each point, in alphabetical order. No verdict changes that order:
/// a declared operation counts even if it has completed no request, and a cell that fails or is
/// skipped counts with the metrics of the first that holds in its challenge.
void append_main_metrics(std::vector<std::string>& metrics, const ConfigFile& config,
                         std::span<const RunRecord> runs) {
  const auto holds = [](const RunRecord& run) {
    return run.metrics.challenge() != nullptr && run.metrics.challenge()->verdict.holds();
  };
  std::map<std::string, const RunRecord*> first_that_holds;
  for (std::size_t i = 0; i < runs.size(); ++i) {
    if (holds(runs[i])) first_that_holds.try_emplace(config.points[i].challenge, &runs[i]);
  }
  std::set<std::string> names;
  const auto add = [&](const RunRecord& run) {
    std::ranges::move(metrics_listed_in_index_csv(run), std::inserter(names, names.end()));
  };
  for (std::size_t i = 0; i < runs.size(); ++i) {
    const Point& point = config.points[i];
    add(runs[i]);
    if (!holds(runs[i]) && first_that_holds.contains(point.challenge))
      add(*first_that_holds[point.challenge]);
    if (point.replication + 1 < config.replications) continue;
    for (const std::string& operation : declared_operations_of(config, point)) {
      for (const char* ending : kMainOperationMetrics) names.insert(operation + ending);
    }
    append_missing_names(metrics, {names.begin(), names.end()});
    names.clear();
  }
}

/// Their columns were released before those designs were left out, and end each row.
std::vector<std::string> settings_of_left_out_designs(const ConfigFile& config) {
  return config.resolution ? config.resolution->left_out_columns : std::vector<std::string>{};
}

bool has_any_value(std::span<const RunRecord> runs, const std::string& metric) {
  return std::ranges::any_of(runs, [&](const RunRecord& run) {
    return !std::isnan(run.metrics.find(metric).value_or(NAN));
  });
}

/// The first metrics of points.csv, in their released order: `show`, and then those that every
/// verdict on such a config cites.
std::vector<std::string> leading_metrics_of_points_csv(const RankedSweep& ranked) {
  const ConfigFile& config = ranked.config;
  const RankingCriteria& criteria = ranked.ranking.criteria;
  std::vector<std::string> metrics = with_released_imbalance(config.show);
  const std::string rank_by = with_released_imbalance({config.rank_by})[0];
  const bool is_shown =
      rank_by == kImbalance && std::ranges::contains(metrics, kImbalanceOfAllNodes) &&
      std::ranges::none_of(ranked.sweep.runs, imbalance_omits_idle_nodes, &RunRecord::metrics);
  if (!rank_by.empty() && !is_shown) append_unique(metrics, rank_by);
  if (config.first->study() != nullptr) return metrics;
  const bool is_single = config.points.size() == config.replications;
  const bool has_max_throughput = has_any_value(ranked.sweep.runs, kMaxThroughput) &&
                                  (std::ranges::all_of(config.points, &Point::stationary) ||
                                   throughput_need_of(config) == ThroughputNeed::named);
  if (config.rank_by.empty() || is_single)
    append_unique(metrics, criteria.closed_loop ? kGoodput
                           : has_max_throughput ? kMaxThroughput
                                                : kP99);
  if (is_single) append_missing_names(metrics, {kP99, kErrorRate});
  const bool seeks_size = !ranked.ranking.smallest.empty();
  if (seeks_size && criteria.objective.empty()) append_unique(metrics, kMaxUtilization);
  if ((is_single || seeks_size) && criteria.objective.size() == 1)
    append_missing_names(metrics, with_released_imbalance({slo_metric(criteria.objective[0])}));
  if (has_any_value(ranked.sweep.runs, kRouterCores)) append_unique(metrics, kRouterCores);
  return metrics;
}

/// The columns of demand that `metrics` lacks; a study has none.
std::vector<std::string> demand_columns(const ConfigFile& config,
                                        const std::vector<std::string>& metrics) {
  std::vector<std::string> columns;
  for (const char* metric : {kPeakDemand, kDemandImbalance, kDemandIsCapped, kDemandIsUpperBound}) {
    if (config.first->study() == nullptr && !std::ranges::contains(metrics, metric))
      columns.emplace_back(metric);
  }
  return columns;
}

/// Appends the imbalance of the serving nodes, if it differs from that of all nodes in some run.
void append_displayed_imbalance(std::vector<std::string>& metrics,
                                std::span<const RunRecord> runs) {
  if (std::ranges::any_of(runs, imbalance_omits_idle_nodes, &RunRecord::metrics))
    append_unique(metrics, std::string{kImbalance});
}

/// Removes the settings whose columns end a row, and returns them.
std::vector<std::string> take_last_setting_columns(const ConfigFile& config,
                                                   std::vector<std::string>& settings) {
  if (!config.resolution) return {};
  std::vector<std::string> last;
  for (const std::string& setting : config.resolution->last_columns) {
    if (std::erase(settings, setting) > 0) last.push_back(setting);
  }
  return last;
}

}  // namespace

std::vector<std::string> compared_metrics(std::span<const std::string> metrics_with_expectations,
                                          std::span<const RunRecord> runs,
                                          std::size_t max_metrics) {
  std::vector<std::string> metrics;
  const auto add = [&](const std::string& metric) {
    if (metrics.size() < max_metrics) append_unique(metrics, metric);
  };
  const auto has_max_throughput = [](const RunRecord& run) {
    return run.max_throughput_skipped ||
           !std::isnan(run.metrics.find(kMaxThroughput).value_or(NAN));
  };
  if (std::ranges::any_of(runs, has_max_throughput)) add(kMaxThroughput);
  for (const std::string& metric : metrics_with_expectations) add(metric);
  for (const RunRecord& run : runs) {
    for (const std::string& m : main_metrics(run.metrics.numbers())) {
      if (m.ends_with("/latency_us/p99") || m.ends_with("/node/max_over_mean")) add(m);
    }
  }
  return metrics;
}

std::vector<std::string> shown_metrics(const ConfigFile& config, std::span<const RunRecord> runs) {
  return config.show.empty() ? compared_metrics(config.expected_metrics, runs) : config.show;
}

Json compared_json(std::span<const RunRecord> runs, const std::vector<std::string>& metrics,
                   double alpha) {
  const std::vector<PointRuns> points = group_by_point(runs);
  Json all = Json::array();
  for (const PointRuns& p : points) {
    all.push_back({{"values", selection_json(p.values)}, {"runs", p.runs.size()}});
  }
  for (const std::string& metric : metrics) {
    std::vector<Series> series;
    for (const PointRuns& p : points) series.push_back(p.series(metric));
    const std::vector<std::string> letters = significance_letters(series, alpha);
    for (std::size_t i = 0; i < points.size(); ++i) {
      const Estimate f = mean_of(series[i], alpha);
      all[i]["metrics"][metric] = {{"value", json_of_number(f.value)},
                                   {"within", json_of_number(f.within)},
                                   {"letters", letters[i]}};
      if (series[i].values.size() > points[i].runs.size())
        all[i]["metrics"][metric]["seeds"] = series[i].values.size();
      if (std::isnan(f.low)) continue;
      all[i]["metrics"][metric]["low"] = json_of_number(f.low);
      all[i]["metrics"][metric]["high"] = json_of_number(f.high);
    }
  }
  return all;
}

std::string index_csv(const ConfigFile& config, const SweepResult& sweep,
                      const std::vector<std::string>& further_metrics) {
  std::vector<std::string> metrics;
  for (const std::string& column : with_released_imbalance(config.show))
    append_unique(metrics, column_metric(column));
  append_missing_names(metrics, with_released_imbalance(config.expected_metrics));
  append_main_metrics(metrics, config, sweep.runs);
  append_displayed_imbalance(metrics, sweep.runs);
  std::vector<std::string> last;
  for (const std::string& column : further_metrics) {
    if (!std::ranges::contains(metrics, column_metric(column)))
      append_unique(last, column_metric(column));
  }
  std::vector<std::string> settings = config.swept_settings();
  std::erase(settings, "/seed");  // each run has its own seed, which is in another column
  const std::vector<std::string> last_settings = take_last_setting_columns(config, settings);
  // With replications, all runs of a point have its means and their confidence half-widths.
  std::vector<std::string> averaged;
  if (config.replications > 1)
    averaged = with_released_imbalance(shown_metrics(config, sweep.runs));
  std::map<Selection, std::vector<std::string>> means;
  for (const PointRuns& p : group_by_point(sweep.runs)) {
    for (const std::string& m : averaged) {
      const Estimate mean = mean_of(p.series(m), sweep.alpha);
      for (const double x : {mean.value, mean.within}) means[p.values].push_back(csv_number(x));
    }
  }

  std::vector<std::string> row{"file"};
  for (const std::string& s : settings) row.push_back(dotted_name(s));
  row.insert(row.end(), {"replication", "seed", "config_hash", "error"});
  for (const std::string& m : metrics) row.push_back(dotted_name(m));
  for (const std::string& m : averaged) {
    row.push_back(dotted_name(m) + (needs_many_runs(m) ? "" : ".mean"));
    row.push_back(dotted_name(m) + ".within");
  }
  for (const std::string& m : last) row.push_back(dotted_name(m));
  for (const std::string& s : last_settings) row.push_back(dotted_name(s));
  if (config.notes.is_quick) row.emplace_back("screened");
  const std::vector<std::string> demands = demand_columns(config, metrics);
  for (const std::string& m : demands) row.push_back(dotted_name(m));
  const std::vector<std::string> left_out = settings_of_left_out_designs(config);
  for (const std::string& s : left_out) row.push_back(dotted_name(s));
  std::string text = csv_line(row);
  for (std::size_t i = 0; i < sweep.runs.size(); ++i) {
    const Point& p = config.points[i];
    const RunRecord& run = sweep.runs[i];
    if (run.status == RunStatus::not_run) continue;
    row = {run.file};
    for (const std::string& setting : settings)
      row.push_back(csv_setting_value(config, p, setting));
    row.insert(row.end(), {fmt::format("{}", p.replication), fmt::format("{}", p.seed),
                           run.config_hash, run.error});
    for (const std::string& m : metrics)
      row.push_back(csv_number(run.metrics.find(m).value_or(NAN)));
    means[p.values].resize(2 * averaged.size());  // all runs of the point may have failed
    std::ranges::copy(means[p.values], std::back_inserter(row));
    for (const std::string& m : last) row.push_back(csv_number(run.metrics.find(m).value_or(NAN)));
    for (const std::string& s : last_settings) row.push_back(csv_setting_value(config, p, s));
    if (config.notes.is_quick) row.emplace_back(run.is_screened ? "true" : "false");
    for (const std::string& m : demands)
      row.push_back(csv_number(run.metrics.find(m).value_or(NAN)));
    for (const std::string& s : left_out) row.push_back(csv_setting_value(config, p, s));
    text += csv_line(row);
  }
  return text;
}

std::vector<std::string> assessed_csv_metrics(const RankedSweep& ranked) {
  const ConfigFile& config = ranked.config;
  const std::vector<RunRecord>& runs = ranked.sweep.runs;
  std::vector<std::string> metrics = leading_metrics_of_points_csv(ranked);
  append_missing_names(metrics, with_released_imbalance(config.expected_metrics));
  if (config.first->study() != nullptr) {
    append_missing_names(metrics, ranked.featured_metrics());
    return metrics;
  }
  std::vector<std::string> others{kMaxThroughput, kP99};
  // The first are those that a sweep without harms has, in their released order.
  std::vector<std::string> background;
  for (const MetricName& m : background_work_metrics())
    (m.pointer.ends_with("p99") ? others : background).push_back(m.pointer);
  others.insert(others.end(), {kMaxLockUtilization, kMaxCoreUtilization, kImbalance, kStaleReads});
  append_missing_names(others, background);
  for (const Expectation& part : ranked.ranking.criteria.objective)
    others.push_back(with_released_imbalance({slo_metric(part)})[0]);
  append_missing_names(others, ranking_metrics());
  for (const Harm& harm : harms()) others.push_back(harm.metric);
  const auto has_no_value = [&](const std::string& metric) { return !has_any_value(runs, metric); };
  std::erase_if(others, has_no_value);
  append_missing_names(metrics, std::exchange(others, {}));
  std::vector<std::string> operations = operations_by_frequency(ranked.ranking);
  for (const Point& point : config.points)
    append_missing_names(operations, declared_operations_of(config, point));
  std::ranges::sort(operations);
  for (const std::string& operation : operations) {
    append_unique(metrics, operation + "/partitions_touched");
    if (ranked.ranking.error_metric != kErrorRate)
      append_unique(metrics, operation + "/latency_us/never_fraction");
  }
  others.emplace_back(kPeakUtilization);
  append_missing_names(others, challenge_columns());
  std::erase_if(others, has_no_value);
  append_missing_names(metrics, others);
  return metrics;
}

std::string per_design_csv(const RankedSweep& ranked) {
  const Ranking& ranking = ranked.ranking;
  std::vector<std::string> metrics = leading_metrics_of_points_csv(ranked);
  append_main_metrics(metrics, ranked.config, ranked.sweep.runs);
  append_displayed_imbalance(metrics, ranked.sweep.runs);
  // A study's main metric, peak CPU and challenges follow `outcome`, which was released as the last
  // column.
  std::vector<std::string> last;
  if (ranked.config.first->study() != nullptr) last = ranked.featured_metrics();
  if (has_any_value(ranked.sweep.runs, kPeakUtilization)) last.emplace_back(kPeakUtilization);
  if (!ranking.scorecards.empty()) append_missing_names(last, challenge_columns());
  std::erase_if(last, [&](const std::string& m) { return std::ranges::contains(metrics, m); });
  for (const std::string& m : assessed_csv_metrics(ranked)) {
    if (!std::ranges::contains(last, m)) append_unique(metrics, m);
  }
  append_missing_names(metrics, last);
  std::vector<std::string> settings = ranked.config.swept_settings();
  const std::vector<std::string> last_settings = take_last_setting_columns(ranked.config, settings);
  std::vector<std::string> ranks(ranking.points.size());
  for (const RankedGroup& g : ranking.groups) {
    if (ranking.metric.empty() || ranking.conditions_only) break;
    for (std::size_t i = 0; i < g.order.size(); ++i) ranks[g.order[i]] = fmt::format("{}", i + 1);
  }

  std::vector<std::string> row{"design"};
  for (const std::string& s : settings) row.push_back(dotted_name(s));
  row.insert(row.end(), {"runs", "rank", "flag"});
  for (const std::string& m : metrics) {
    for (const char* part : {".mean", ".low", ".high"}) row.push_back(dotted_name(m) + part);
  }
  row.emplace(row.end() - 3 * std::ssize(last), "outcome");
  std::vector<const Point*> points;
  for (std::size_t i = 0; i < ranking.points.size(); ++i)
    points.push_back(&ranked.sweep_point_of_design(i));
  const std::vector<IndirectValue> indirect = indirect_values(ranked.config, points);
  for (const IndirectValue& column : indirect)
    row.push_back(dotted_name(std::string{column.setting}));
  for (const std::string& s : last_settings) row.push_back(dotted_name(s));
  if (ranked.config.notes.is_quick) row.emplace_back("screened");
  const std::vector<std::string> demands = demand_columns(ranked.config, metrics);
  for (const std::string& m : demands) {
    for (const char* part : {".mean", ".low", ".high"}) row.push_back(dotted_name(m) + part);
  }
  const std::vector<std::string> left_out = settings_of_left_out_designs(ranked.config);
  for (const std::string& s : left_out) row.push_back(dotted_name(s));
  const std::vector<std::string> outcomes = design_outcomes(ranking);
  std::string text = csv_line(row);
  for (std::size_t i = 0; i < ranking.points.size(); ++i) {
    const PointRuns& p = ranking.points[i];
    row = {design_name(p.values)};
    for (const std::string& setting : settings)
      row.push_back(csv_setting_value(ranked.config, ranked.sweep_point_of_design(i), setting));
    row.insert(row.end(), {fmt::format("{}", p.runs.size()), ranks[i],
                           std::string{disqualification_label(ranking.flags[i])}});
    const auto add_estimate = [&](const std::string& m) {
      const Estimate e = mean_of(p.series(m), ranking.alpha);
      row.insert(row.end(),
                 {csv_number(e.value), csv_number(std::isnan(e.low) ? e.value - e.within : e.low),
                  csv_number(std::isnan(e.high) ? e.value + e.within : e.high)});
    };
    std::ranges::for_each(metrics, add_estimate);
    row.insert(row.end() - 3 * std::ssize(last), outcomes[i]);
    for (const IndirectValue& column : indirect) row.push_back(csv_number(column.values[i]));
    for (const std::string& s : last_settings)
      row.push_back(csv_setting_value(ranked.config, *points[i], s));
    if (ranked.config.notes.is_quick)
      row.emplace_back(std::ranges::any_of(p.runs, &RunRecord::is_screened) ? "true" : "false");
    std::ranges::for_each(demands, add_estimate);
    for (const std::string& s : left_out)
      row.push_back(csv_setting_value(ranked.config, *points[i], s));
    text += csv_line(row);
  }
  return text;
}

std::string summary_json(const RankedSweep& ranked) {
  const ConfigFile& config = ranked.config;
  const SweepResult& sweep = ranked.sweep;
  std::vector<std::string> imbalance;
  append_displayed_imbalance(imbalance, sweep.runs);
  // Readers of the summary take the demand of all other runs from their utilization.
  const auto has_own_demand = [](const RunRecord& run) {
    return std::abs(run.metrics.find(kDemandImbalance).value_or(0) -
                    run.metrics.find(kImbalance).value_or(0)) > 0 ||
           run.metrics.find(kMaxUtilization).value_or(0) > kSaturated;
  };
  if (std::ranges::any_of(sweep.runs, has_own_demand))
    imbalance.insert(imbalance.end(), {kDemandImbalance, kDemandIsCapped});
  Json points = Json::array();
  for (std::size_t i = 0; i < sweep.runs.size(); ++i) {
    const RunRecord& run = sweep.runs[i];
    if (run.status == RunStatus::not_run) continue;
    Json point{{"file", run.file},
               {"values", selection_json(config.points[i].values)},
               {"replication", config.points[i].replication},
               {"seed", config.points[i].seed},
               {"config_hash", run.config_hash}};
    if (!run.error.empty()) point["error"] = run.error;
    Json& metrics = point["metrics"] = Json::object();
    std::vector<std::string> listed = metrics_listed_in_index_csv(run);
    if (run.has_metrics()) append_missing_names(listed, imbalance);
    for (const std::string& m : listed) metrics[m] = json_of_number(run.metrics[m]);
    points.push_back(std::move(point));
  }
  Json judged = Json::array();
  for (const Verdict& v : sweep.verdicts) {
    judged.push_back(verdict_json(v));
    judged.back()["within"] = json_of_number(v.within);
  }
  Json all{{"format", kStoredFormat}, {"name", config.name}, {"question", config.question}};
  if (!config.text.empty()) all["config"] = Json::parse(config.text, nullptr, false);
  all["set"] = config.set;
  all["objective"] = config.objective;
  if (sweep.run_length) {
    all["run_length"] = {
        {"warmup_ns", sweep.run_length->warmup.count()},
        {"measured_ns", sweep.run_length->measured.count()},
        {"budget", static_cast<std::uint64_t>(std::clamp(sweep.budget, 0.0, 1e18))}};
  }
  all["points"] = std::move(points);
  std::vector<std::string> compared = shown_metrics(config, sweep.runs);
  append_missing_names(compared, ranked.metrics());
  append_missing_names(compared, imbalance);
  all["compared"] = compared_json(sweep.runs, compared, sweep.alpha);
  all["ranking"] = ranking_json(ranked.ranking, ranked.summary.lines);
  if (Json sharding = advisor::plan_summary(ranked); !sharding.is_null())
    all["sharding"] = std::move(sharding);
  all["expect"] = std::move(judged);
  all["doubts"] = Json::parse(warnings_json(ranked.warnings));
  all["answer"] = ranked.answer();
  // The report data of lab studies is compared byte for byte, and this wording may change.
  if (config.first->study() == nullptr) {
    all["setup"] = setup_json(config, sweep.runs.front().metrics, {}, ranked.deciding_run());
    if (Json list = take_not_modeled(all["setup"]); !list.is_null())
      all["not_modeled"] = std::move(list);
    all["decision"] = decision_json(ranked.decision());
    all["write_operations"] = write_operations_of(config);
  }
  all["assessment"] = assessment_json(ranked);
  if (!ranked.ranking.scorecards.empty()) all["scorecards"] = scorecards_json(ranked.ranking);
  return json_text(all, 1) + "\n";
}

std::string summary_json(RankedSweep ranked, const std::vector<ConfigWarning>& warnings) {
  ranked.warnings = warnings;
  return summary_json(ranked);
}

ConfigFile load_config_of_stored_sweep(const std::string& folder, ConfigOverrides overrides,
                                       const Registries& registries) {
  const StoredResults stored = load_results(folder);
  const nlohmann::ordered_json& summary = *stored.json;
  if (!summary.contains("config") || !summary.contains("set")) {
    throw UsageError(folder + ": its summary.json has no config; name the config itself");
  }
  const auto set = summary["set"].get<std::vector<std::string>>();
  overrides.set.insert(overrides.set.begin(), set.begin(), set.end());
  // The config's file paths are relative to its original folder, which each result records.
  const std::filesystem::path from =
      result_json(stored.runs.front().file).at("run").value("config_folder", "");
  const std::filesystem::path file = std::filesystem::path{folder} / from / "summary.json";
  return config_from_text(json_text(summary["config"]), file.lexically_normal().string(), overrides,
                          registries);
}

std::optional<StoredRunLength> run_length_of_stored_sweep(const std::string& folder) {
  const Json stored = load_results(folder).json->value("run_length", Json{});
  if (stored.is_null()) return {};
  return StoredRunLength{{Duration{stored.at("warmup_ns").get<std::int64_t>()},
                          Duration{stored.at("measured_ns").get<std::int64_t>()}},
                         stored.at("budget").get<double>()};
}

}  // namespace shardsim
