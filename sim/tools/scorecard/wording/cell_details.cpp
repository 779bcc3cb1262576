#include "sim/tools/scorecard/wording/cell_details.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "sim/config/json_value.h"
#include "sim/config/readable.h"
#include "sim/metrics/challenge_metrics.h"
#include "sim/scenario/scenario.h"
#include "sim/tools/output/demand_text.h"
#include "sim/tools/output/metric_labels.h"
#include "sim/tools/output/metric_text.h"
#include "sim/tools/scorecard/wording/design_measurements.h"
#include "sim/tools/scorecard/wording/design_price.h"
#include "sim/tools/scorecard/wording/scorecard_text.h"
#include "sim/tools/values/hot_key_metrics.h"

namespace shardsim {

namespace {

constexpr const char* kAddedPerDay = "/metrics/demand/growth/daily_bytes";
constexpr const char* kHistoryDays = "/metrics/demand/growth/history_days";

std::string demand_path_of(const std::string& escaped_operation) {
  return std::string{kDemandMetrics} + "ops/" + escaped_operation;
}

struct DetailedCell {
  std::string name;  ///< what sets it apart from the other cells
  std::string result;
  const PointRuns* runs;
};

std::vector<DetailedCell> cells_with_results(const Ranking& ranking) {
  std::vector<DetailedCell> cells;
  for (const Scorecard& card : ranking.scorecards) {
    const ScorecardText text{ranking, card};
    for (std::size_t d = 0; d < card.designs.size(); ++d) {
      for (std::size_t c = 0; c < card.challenges.size(); ++c) {
        const ScorecardCell& cell = card.designs[d].cells[c];
        if (!cell.point) continue;
        std::vector<std::string> parts{text.title(), card.designs.size() > 1 ? text.name(d) : "",
                                       card.challenges.size() > 1 ? card.challenges[c] : ""};
        std::erase(parts, "");
        cells.push_back({parts.empty() ? text.name(d) : join_with_commas(parts),
                         std::string{cell_state_name(cell.state)}, &ranking.points[*cell.point]});
      }
    }
  }
  return cells;
}

/// Adds the metrics that say something about some cell.
void add_detail_metrics(const Ranking& ranking, std::vector<std::string>& metrics) {
  const auto add_if_above = [&](const std::string& metric, double floor) {
    const auto is_above = [&](const PointRuns& p) { return p.mean(metric) > floor; };
    if (std::ranges::any_of(ranking.points, is_above)) append_unique(metrics, metric);
  };
  add_if_above(kChallengeErrorsBefore, 0);
  append_unique(metrics, kChallengeErrors);
  add_if_above(kRateLimitedShare, 0);
  if (metrics.back() == kRateLimitedShare) append_unique(metrics, kOtherErrorShare);
  append_unique(metrics, kP99);
  add_if_above(kPeakDemand, 1);
  add_if_above(kMeanCpuDemand, 1);
  for (const char* metric : {kMaxUtilization, kMeanUtilization, kDemandImbalance, kHottestKeyShare,
                             kDataMoved, kMaxStoredBytes, kAddedPerDay, kHistoryDays})
    add_if_above(metric, 0);
  // A single scorecard has the times below its cells.
  for (const TimedMove& move : kTimedMoves) {
    if (ranking.scorecards.size() > 1) add_if_above(move.time, 0);
  }
  for (const MetricName& metric : background_work_metrics()) {
    if (metric.background == Background::lag) add_if_above(metric.pointer, 0);
  }
  const bool is_any_overloaded = std::ranges::count(metrics, kPeakDemand) > 0;
  const std::vector<std::string> operations = operations_by_frequency(ranking);
  for (const std::string& operation : operations) {
    if (operations.size() > 1) {
      add_if_above(operation + "/latency_us/p99", 0);
      add_if_above(operation + "/latency_us/never_fraction", 0);
    }
    // An overloaded cell may complete no request.
    const std::string demand = demand_path_of(operation_of_metric(operation));
    add_if_above(demand + "/partitions_touched", 1);
    if (!is_any_overloaded) continue;
    for (const char* work : {"/replica_reads", "/replica_writes", "/cpu_us"})
      add_if_above(demand + work, 0);
  }
}

}  // namespace

std::vector<std::string> demand_detail_metrics(const Scenario& scenario) {
  std::vector<std::string> all{kMeanCpuDemand, kAddedPerDay, kHistoryDays};
  for (const Operation& operation : scenario.operations()) {
    for (const char* work : {"/partitions_touched", "/replica_reads", "/replica_writes", "/cpu_us"})
      all.push_back(demand_path_of(escape_pointer_segment(operation.name)) + work);
  }
  return all;
}

TextGrid selected_cell_details(const Ranking& ranking, std::vector<std::string> first_metrics) {
  constexpr std::size_t kMaxCells = 12;
  const bool is_selection = ranking.criteria.omits_designs || ranking.criteria.omits_challenges;
  if (!is_selection || ranking.points.empty() || ranking.points.size() > kMaxCells) return {};
  std::vector<std::string> metrics = std::move(first_metrics);
  add_detail_metrics(ranking, metrics);
  TextGrid grid{{GridCell{}}, {GridCell{"result"}}};
  for (const std::string& heading : column_headings(metrics)) grid.push_back({GridCell{heading}});
  for (const DetailedCell& cell : cells_with_results(ranking)) {
    grid[0].push_back({cell.name, Ink::bold});
    grid[1].push_back({cell.result});
    for (std::size_t m = 0; m < metrics.size(); ++m) {
      const double value = cell.runs->mean(metrics[m]);
      grid[2 + m].push_back({metrics[m] == kMaxStoredBytes || metrics[m] == kAddedPerDay
                                 ? readable_bytes(value)
                                 : format_table_value(metrics[m], value)});
      if (metrics[m] == kPeakDemand && std::isfinite(value))
        grid[2 + m].back().text = demand_text(value, bound_of_demand(*cell.runs, kPeakDemand));
      const auto move = std::ranges::find(kTimedMoves, metrics[m], &TimedMove::time);
      if (move != kTimedMoves.end()) grid[2 + m].back().text = move_time_text(*move, *cell.runs);
      if (cell.runs->mean(estimate_marker_of(metrics[m])) > 0 && !std::isinf(value))
        grid[2 + m].back().text += " (estimate)";
      if (metrics[m] == kDemandImbalance && is_imbalance_capped(cell.runs->runs[0]->metrics))
        grid[2 + m].back().text += " (capped)";
    }
  }
  return grid;
}

}  // namespace shardsim
