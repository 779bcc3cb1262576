#include "sim/tools/output/cell_details.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <utility>

#include "sim/config/json_value.h"
#include "sim/config/readable.h"
#include "sim/metrics/challenge_metrics.h"
#include "sim/scenario/scenario.h"
#include "sim/tools/output/design_measurements.h"
#include "sim/tools/output/scorecard_text.h"
#include "sim/tools/output/trade_offs.h"
#include "sim/tools/results/demand_text.h"
#include "sim/tools/results/hot_key_metrics.h"
#include "sim/tools/results/metric_labels.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/scorecard_metrics.h"

namespace shardsim {

namespace {

struct DetailedCell {
  GridCell name;  ///< what sets it apart from the other cells
  GridCell outcome;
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
        cells.push_back({{.text = parts.empty() ? text.name(d) : join_with_commas(parts),
                          .mark = mark_of(cell)},
                         marked_cell(text, cell),
                         &ranking.points[*cell.point]});
        cells.back().outcome.mark = GridMark::none;
      }
    }
  }
  return cells;
}

class CellComparison {
 public:
  explicit CellComparison(const Ranking& ranking)
      : r_(ranking), cells_(cells_with_results(ranking)) {}

  TextGrid outcomes() const {
    TextGrid grid = names();
    grid[0].push_back(
        {r_.criteria.rank_by.empty() ? "demand" : metric_label(r_.metric), Ink::bold});
    for (std::size_t i = 0; i < cells_.size(); ++i) grid[i + 1].push_back(cells_[i].outcome);
    add_metric(grid, "p99", kP99);
    add_metric(grid, "errors", kChallengeErrors);
    add_metric(grid, "load imbalance", kImbalance);
    add_metric(grid, "storage imbalance", kStoredImbalance);
    const auto has_move = [this](const TimedMove& move) { return is_above(move.time, 0); };
    if (is_above(kDataMoved, 0) || std::ranges::any_of(kTimedMoves, has_move))
      add_column(grid, "data moved", &moves_text);
    return grid;
  }

  TextGrid further_metrics(std::vector<std::string> metrics) const {
    const auto add_if_above = [&](const std::string& metric, double floor) {
      if (is_above(metric, floor)) append_unique(metrics, metric);
    };
    constexpr double kHotKeyShare = 0.01;
    add_if_above(kChallengeErrorsBefore, 0);
    add_if_above(kRateLimitedShare, 0);
    if (is_above(kRateLimitedShare, 0)) append_unique(metrics, kOtherErrorShare);
    add_if_above(kServingCpuDemand, 0);
    add_if_above(kHottestKeyShare, kHotKeyShare);
    for (const char* metric : {kMaxStoredBytes, kAddedPerDay, kHistoryDays})
      add_if_above(metric, 0);
    for (const MetricName& metric : background_work_metrics()) {
      if (metric.background == Background::lag) add_if_above(metric.pointer, 0);
    }
    TextGrid grid = names();
    for (std::vector<GridCell>& row : grid) row[0].mark = GridMark::none;
    const std::vector<std::string> headings = column_headings(metrics);
    for (std::size_t m = 0; m < metrics.size(); ++m) add_metric(grid, headings[m], metrics[m]);
    return metrics.empty() ? TextGrid{} : grid;
  }

  /// A row for each operation in each cell or, if those are too many, a column for each operation.
  TextGrid work_by_operation() const {
    constexpr std::size_t kMaxRows = 18;
    const std::vector<std::string> operations = operations_by_frequency(r_);
    if (operations.size() * cells_.size() > kMaxRows) return work_in_brief(operations);
    TextGrid grid{{{"per request", Ink::dim}}};
    for (const char* heading : {"partitions touched", "replica reads", "replica writes", "CPU time",
                                "p99", "errors", "busiest node"})
      grid[0].push_back({heading, Ink::bold});
    for (const std::string& operation : operations) {
      const std::string work = demand_path_of(operation_of_metric(operation));
      for (const DetailedCell& cell : cells_) {
        if (std::isnan(cell.runs->mean(work + "/cpu_us"))) continue;
        grid.push_back({{name_of(operation) + (cells_.size() > 1 ? ": " + cell.name.text : "")}});
        const PointRuns& runs = *cell.runs;
        for (std::string text :
             {value_text_of(work + "/partitions_touched", runs),
              value_text_of(work + "/replica_reads", runs),
              work_text_of(work, "/replica_writes", runs), work_text_of(work, "/cpu_us", runs),
              value_text_of(operation + "/latency_us/p99", runs),
              value_text_of(operation + "/error_fraction", runs),
              value_text_of(busiest_node_share_metric(name_of(operation)), runs)})
          grid.back().push_back({std::move(text)});
      }
    }
    return grid.size() > 1 ? grid : TextGrid{};
  }

 private:
  static std::string name_of(const std::string& operation) {
    return unescape_pointer_segment(operation_of_metric(operation));
  }

  TextGrid work_in_brief(const std::vector<std::string>& operations) const {
    TextGrid grid = names();
    for (std::vector<GridCell>& row : grid) row[0].mark = GridMark::none;
    grid[0][0] = {"partitions touched, CPU time", Ink::dim};
    for (const std::string& operation : operations) {
      const std::string work = demand_path_of(operation_of_metric(operation));
      add_column(grid, name_of(operation), [&](const PointRuns& runs) {
        if (std::isnan(runs.mean(work + "/cpu_us"))) return std::string{"-"};
        return fmt::format(
            "{}, {}", brief_count(std::round(10 * runs.mean(work + "/partitions_touched")) / 10),
            work_text_of(work, "/cpu_us", runs));
      });
    }
    return grid;
  }

  bool is_above(const std::string& metric, double floor) const {
    return std::ranges::any_of(r_.points,
                               [&](const PointRuns& p) { return p.mean(metric) > floor; });
  }

  TextGrid names() const {
    TextGrid grid(1, {GridCell{}});
    for (const DetailedCell& cell : cells_) grid.push_back({cell.name});
    return grid;
  }

  void add_column(TextGrid& grid, const std::string& heading,
                  const std::function<std::string(const PointRuns&)>& text_of) const {
    grid[0].push_back({heading, Ink::bold});
    for (std::size_t i = 0; i < cells_.size(); ++i)
      grid[i + 1].push_back({text_of(*cells_[i].runs)});
  }

  void add_metric(TextGrid& grid, const std::string& heading, const std::string& metric) const {
    add_column(grid, heading, [&](const PointRuns& runs) { return value_text_of(metric, runs); });
  }

  std::string value_text_of(const std::string& metric, const PointRuns& runs) const {
    const double value = runs.mean(metric);
    if (std::isnan(value)) return "-";
    if (dimension_of_metric(metric) == Dimension::bytes)
      return readable_size(value, r_.criteria.notes.size_units);
    const bool is_capped = metric == kImbalance && is_imbalance_capped(runs.runs[0]->metrics);
    const bool is_estimate = runs.mean(estimate_marker_of(metric)) > 0 && !std::isinf(value);
    return (is_capped ? ">" : "") + format_table_value(metric, value) +
           (is_estimate ? " (estimate)" : "");
  }

  /// With its confidence interval, if heavy draws make that wide.
  std::string work_text_of(const std::string& work, const char* metric,
                           const PointRuns& runs) const {
    constexpr double kMinShownError = 0.1;
    const double error = runs.mean(work + "/half_width_over_mean") /
                         std::sqrt(static_cast<double>(runs.runs.size()));
    const std::string text = value_text_of(work + metric, runs);
    return error >= kMinShownError ? fmt::format("{} ± {:.0f}%", text, 100 * error) : text;
  }

  /// "9.09% in 2.9h", or "rebuild in 3.5h".
  static std::string moves_text(const PointRuns& runs) {
    const double moved = runs.mean(kDataMoved);
    std::string text = moved > 0 ? format_table_value(kDataMoved, moved) : "";
    std::vector<std::string> times;
    for (const TimedMove& move : kTimedMoves) {
      if (!(runs.mean(move.time) > 0)) continue;
      times.push_back(move_time_text(move, runs));
      if (text.empty()) text = move.name;
    }
    if (times.empty()) return text.empty() ? "0%" : text;
    return with_move_time(text, join_with_and(times));
  }

  const Ranking& r_;
  std::vector<DetailedCell> cells_;
};

}  // namespace

GridCell marked_cell(const ScorecardText& text, const ScorecardCell& cell) {
  GridCell shown{.text = text.cell_text(cell),
                 .mark = cell.has_headroom() ? GridMark::none : mark_of(cell)};
  const std::string after_errors = cell.holds() && cell.errors_before > 0 ? "*" : "";
  const ResourceKind resource =
      (cell.is_overloaded() ? cell.needs.highest_load() : cell.needs.highest()).resource;
  if (text.shows_demand(cell) && resource != ResourceKind::cpu) {
    shown.narrow_text = shown.text + after_errors;
    shown.footnote = description_of(resource).label();
    shown.text += " " + shown.footnote;
  } else if (shown.text.ends_with(" errors") && cell.errors > kUsualFailures) {
    shown.narrow_text =
        cell.errors >= 0.01 ? fmt::format("{:.0f}% err", 100 * cell.errors) : "<1% err";
  }
  shown.text += after_errors;
  return shown;
}

std::vector<TextGrid> comparison_of_cells(const Ranking& ranking,
                                          const std::vector<std::string>& featured) {
  constexpr std::size_t kMaxCells = 12;
  const bool is_comparison = ranking.criteria.omits_designs || ranking.criteria.omits_challenges ||
                             ranking.scorecards.size() > 1;
  if (!is_comparison || ranking.points.empty() || ranking.points.size() > kMaxCells) return {};
  const CellComparison cells{ranking};
  return {cells.outcomes(), cells.further_metrics(featured), cells.work_by_operation()};
}

}  // namespace shardsim
