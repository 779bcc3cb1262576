#include "sim/tools/output/report_placement_sweep.h"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "sim/config/json_text.h"
#include "sim/tools/output/placement_sweep.h"
#include "sim/tools/output/report_run.h"
#include "sim/tools/output/report_section.h"
#include "sim/tools/output/sweep_files.h"
#include "sim/tools/results/point_runs.h"
#include "sim/tools/results/selection.h"

namespace shardsim {

namespace {

bool names_own_metrics(const nlohmann::ordered_json& summary) {
  const auto config = summary.value("config", nlohmann::ordered_json::object());
  const auto set = summary.value("set", std::vector<std::string>{});
  return std::ranges::any_of(std::array{"show", "rank_by", "expect"}, [&](const std::string& name) {
    return config.contains(name) || std::ranges::any_of(set, [&](const std::string& assignment) {
             return assignment.starts_with(name + "=") || assignment.starts_with("/" + name + "=");
           });
  });
}

/// "ring, 16 vnodes" becomes "ring".
std::string without_vnodes(std::string label) {
  const std::size_t unit = label.find(" vnode");
  if (unit == std::string::npos) return label;
  const std::size_t from = label.rfind(", ", unit);
  return label.erase(from, std::min(label.find(',', unit), label.size()) - from);
}

/// A record for each strategy in each run. `point` has a run's swept values.
void add_strategies_as_runs(std::vector<RunRecord>& records, const Selection& point,
                            const PlacementResults& results) {
  for (const PlacementResults::Strategy& strategy : results.strategies) {
    RunRecord& run = records.emplace_back(RunRecord{.point = point, .status = RunStatus::ok});
    // With its vnodes in the label, each swept value would be a strategy of its own.
    const std::string name = selected_value(point, "/lab/virtual_nodes") != nullptr
                                 ? without_vnodes(strategy.label)
                                 : strategy.label;
    run.point.emplace_back("/strategy", json_text(nlohmann::ordered_json(name)));
    for (const std::string& metric : placement_metrics()) {
      const std::string own = metric.substr(std::string_view{"/metrics/strategies"}.size());
      run.metrics.set(metric, results.metrics[strategy.path + own]);
    }
    const bool has_salts = results.has_salted_keys();
    const double load = results.metrics[strategy.path + "/load/max_over_mean"];
    run.metrics.set(
        kSaltedWritesImbalance,
        has_salts ? results.metrics[strategy.path + "/salted_load/max_over_mean"] : load);
    run.metrics.set(kSaltedReadsLoad,
                    has_salts ? results.max_load_of_salted_reads(strategy) : load);
  }
}

}  // namespace

nlohmann::ordered_json placement_sweep_section(const nlohmann::ordered_json& summary,
                                               std::span<const RunRecord> runs,
                                               std::span<const Result> results) {
  if (runs.empty() || results.size() != runs.size() || names_own_metrics(summary)) return {};
  PlacementSweep sweep{.runs = {results.begin(), results.end()}};
  for (const auto& [setting, value] : runs[0].point) sweep.settings.push_back(setting);
  const std::vector<PointRuns> points = group_by_point(runs);
  for (const PointRuns& point : points) {
    if (point.runs.size() != points[0].runs.size() ||
        !std::ranges::equal(point.values, sweep.settings, {}, &Selection::value_type::first))
      return {};
    std::vector<std::string>& texts = sweep.values.emplace_back();
    for (const auto& [setting, value] : point.values) texts.push_back(value_text(value));
  }
  std::vector<RunRecord> strategies;
  for (std::size_t i = 0; i < runs.size(); ++i) {
    if (sweep.runs[i].strategies.empty()) return {};
    add_strategies_as_runs(strategies, runs[i].point, sweep.runs[i]);
  }
  std::vector<std::string> metrics = placement_metrics();
  const auto load = std::ranges::find(metrics, "/metrics/strategies/load/max_over_mean");
  std::rotate(metrics.begin(), load, std::next(load));
  if (std::ranges::any_of(sweep.runs, &PlacementResults::has_salted_keys)) {
    metrics[0] = kSaltedReadsLoad;
    metrics.insert(metrics.begin(), kSaltedWritesImbalance);
  }
  nlohmann::ordered_json own{{"answer", placement_verdict_over_points(sweep.points())},
                             {"findings", sweep.table_document().findings_json()},
                             {"compared", compared_json(strategies, metrics, kDefaultAlpha)}};
  for (const char* name : {"name", "question", "warnings"}) {
    if (summary.contains(name)) own[name] = summary[name];
  }
  return report_section(own, {}, {});
}

}  // namespace shardsim
