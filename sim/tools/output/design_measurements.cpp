#include "sim/tools/output/design_measurements.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <tuple>
#include <utility>

#include "sim/metrics/challenge_metrics.h"
#include "sim/metrics/move_times.h"
#include "sim/tools/output/scorecard_text.h"
#include "sim/tools/output/trade_offs.h"
#include "sim/tools/results/design_names.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/scorecard_metrics.h"

namespace shardsim {

namespace {

/// Reads the metrics of the point's first seed.
auto first_run_of(const PointRuns& point) {
  return [&point](const std::string& metric) { return point.runs[0]->metrics[metric]; };
}

/// The highest value in the first `challenges`.
ScorecardMeasurement highest_measurement(const Ranking& ranking, const Scorecard& card,
                                         const ScoredDesign& design, const std::string& metric,
                                         std::size_t challenges) {
  ScorecardMeasurement highest;
  for (std::size_t c = 0; c < challenges; ++c) {
    if (!design.cells[c].point) continue;
    const PointRuns& point = ranking.points[*design.cells[c].point];
    const double value = point.mean(metric);
    if (std::isnan(value) || value <= highest.value) continue;
    highest = {value, format_table_value(metric, value), card.challenges[c]};
    if (metric == kFullestNodeBytes)
      highest.text = readable_size(value, ranking.criteria.notes.size_units);
    if ((metric == kImbalance || metric == kMeanCpu) && is_imbalance_capped(point.runs[0]->metrics))
      highest.text.insert(0, ">");
    for (const TimedMove& move : kTimedMoves) {
      if (metric != move.time) continue;
      highest.text = move_time_text(move, point);
      highest.throttle = binding_throttle_text(move, first_run_of(point));
      highest.causes.add(move, first_run_of(point));
    }
  }
  return highest;
}

}  // namespace

std::string with_move_time(const std::string& moved, const std::string& time) {
  if (time == "never") return moved + ", never ends";
  return moved + (time == "stalled" ? ", " : " in ") + time;
}

std::string move_time_text(const TimedMove& move, const PointRuns& point) {
  const double time_s = point.mean(move.time);
  if (std::isnan(time_s)) return "-";
  if (std::isinf(time_s)) return is_endless_move(move, first_run_of(point)) ? "never" : "stalled";
  for (const auto& [unit, length, from] :
       {std::tuple{"d", 86400.0, 2.0}, {"h", 3600.0, 1.0}, {"min", 60.0, 1.0}, {"s", 1.0, 1.0}}) {
    if (time_s >= from * length)
      return fmt::format("{:.{}f}{}", time_s / length, time_s < 10 * length ? 1 : 0, unit);
  }
  return format_duration(time_s);
}

std::vector<MeasurementRow> design_measurements(const Ranking& ranking, const Scorecard& card) {
  std::vector<MeasurementRow> rows;
  const auto add = [&](std::string label, const char* metric, std::size_t challenges) {
    MeasurementRow row{std::move(label), metric};
    for (const ScoredDesign& design : card.designs)
      row.designs.push_back(highest_measurement(ranking, card, design, metric, challenges));
    if (std::ranges::any_of(row.designs, [](const auto& m) { return m.value > 0; }))
      rows.push_back(std::move(row));
  };
  const std::size_t normal = card.challenges[0] == kNormalChallenge ? 1 : 0;
  add("p99", kP99, normal);
  add("imbalance", kImbalance, normal);
  add("mean CPU", kMeanCpu, normal);
  add("max storage", kFullestNodeBytes, card.challenges.size());
  add("join moves", kJoinMovedShare, card.challenges.size());
  for (const TimedMove& move : kTimedMoves)
    add(fmt::format("{} time", move.name), move.time, card.challenges.size());
  return rows;
}

std::string measurements_legend(const std::vector<MeasurementRow>& rows) {
  std::vector<std::string> parts;
  MoveCauses causes;
  for (const MeasurementRow& row : rows) {
    if (row.metric == kP99) parts.emplace_back("p99, imbalance and CPU are under normal load");
    if (std::ranges::contains(kTimedMoves, row.metric, &TimedMove::time))
      append_unique(parts, "times of moves are estimates");
    for (const ScorecardMeasurement& m : row.designs) causes.add(m.causes);
  }
  const std::string why = causes.text();
  return fmt::format("{}{}{}", fmt::join(parts, "; "), why.empty() ? "" : ", ", why);
}

std::string move_times_note(const Ranking& ranking, bool is_of_chosen) {
  const Scorecard* const card = is_of_chosen ? &ranking.scorecards.at(0) : nullptr;
  std::vector<std::string> ranges;
  MoveCauses causes;
  for (const TimedMove& move : kTimedMoves) {
    std::vector<const PointRuns*> points;
    for (const PointRuns& point : ranking.points) {
      if (!(point.mean(move.time) > 0) ||
          (card != nullptr &&
           without_challenge(point.values) != card->designs[card->chosen].values))
        continue;
      points.push_back(&point);
      causes.add(move, first_run_of(point));
    }
    if (points.empty()) continue;
    const auto [shortest, longest] =
        std::ranges::minmax(points, {}, [&](const PointRuns* p) { return p->mean(move.time); });
    const std::string from = move_time_text(move, *shortest);
    const std::string to = move_time_text(move, *longest);
    ranges.push_back(fmt::format("{} {}", move.name, from == to ? to : from + " to " + to));
    if (from != to && ranking.criteria.is_timeline) {
      ranges.back() +=
          fmt::format(" ({} with \"{}\")", move_time_text(move, ranking.points[ranking.best]),
                      DesignNames{ranking}.name(ranking.best));
    }
  }
  if (ranges.empty()) return {};
  const bool is_one_of_several = card != nullptr && card->designs.size() > 1;
  std::string why = causes.text();
  if (ranking.criteria.is_timeline &&
      ranking.points[ranking.best].mean(kUnfinishedMigrations) > 0) {
    why +=
        std::string{why.empty() ? "" : "; "} +
        "estimated, since the run ends before; --set store.rebalance.instant=true shows the load "
        "afterwards";
  }
  return fmt::format(
      "Times of moves{}: {}{}{}",
      is_one_of_several ? " of \"" + ScorecardText{ranking, *card}.name(card->chosen) + '"' : "",
      fmt::join(ranges, ", "), why.empty() ? "" : "; ", why);
}

}  // namespace shardsim
