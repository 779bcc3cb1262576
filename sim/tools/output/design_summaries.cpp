#include "sim/tools/output/design_summaries.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

#include "sim/config/json_text.h"
#include "sim/tools/output/ranking_summary.h"
#include "sim/tools/output/setting_quantity.h"
#include "sim/tools/results/design_names.h"
#include "sim/tools/results/metric_labels.h"
#include "sim/tools/results/result_summary.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

struct DesignSummary {
  std::string design;
  std::string challenge;
  std::optional<ResultSummary> values;  ///< empty for a lab study
};

/// The parts of one run say nothing about other seeds, so they give no interval here.
Estimate mean_over_seeds(Series series, double alpha) {
  series.batches.clear();
  return mean_of(series, alpha);
}

Series series_of_field(const PointRuns& point, const SummaryFieldDescription& f) {
  // Tables take these means from the same series, which has their control variates.
  if (f.field == SummaryField::max_throughput || f.field == SummaryField::load_imbalance)
    return point.series(f.metric);
  Series series;
  for (const RunRecord* run : point.runs) series.values.push_back((*run->summary)[f.field]);
  const Numbers& biases = point.runs[0]->short_run_bias;
  if (f.metric != nullptr && biases.contains(f.metric)) series.bias = biases.at(f.metric);
  return series;
}

ResultSummary summary_over_seeds(const PointRuns& point, double alpha) {
  ResultSummary summary;
  for (const SummaryFieldDescription& f : kSummaryFields) {
    if (f.field == SummaryField::headroom) continue;
    const Series series = series_of_field(point, f);
    ValueBound bound{};
    for (const RunRecord* run : point.runs)
      bound = std::max(bound, run->summary->at(f.field).bound);
    if (f.field != SummaryField::busiest_node && f.field != SummaryField::nodes) {
      summary.set(f.field, mean_over_seeds(series, alpha), bound);
    } else if (!series.values.empty() &&
               std::ranges::count(series.values, series.values[0]) == std::ssize(series.values)) {
      summary.set(f.field, {series.values[0]});
    }
  }
  const auto demand = [](const RunRecord* run) { return (*run->summary)[SummaryField::demand]; };
  summary.resource = std::ranges::max(point.runs, {}, demand)->summary->resource;
  return summary;
}

/// A cell is as good as its worst seed.
void take_verdict_of_cell(const ScorecardCell& cell, ResultSummary& summary) {
  const ResultSummary& worst = *cell.run->summary;
  const SummaryValue demand = worst.at(SummaryField::demand);
  summary.set(SummaryField::holds, {cell.holds() ? 1.0 : 0.0});
  summary.set(SummaryField::demand, demand.estimate, demand.bound);
  summary.resource = worst.resource;
}

std::vector<DesignSummary> design_summaries(const ConfigFile& config, const Ranking& ranking) {
  std::vector<DesignSummary> all;
  for (const PointRuns& point : ranking.points) {
    const std::string* challenge = selected_value(point.values, kChallengeName);
    const Selection design = without_challenge(point.values);
    DesignSummary& own = all.emplace_back(
        DesignSummary{design.empty() ? config.name : design_name(design),
                      challenge != nullptr ? value_text(*challenge) : config.first->challenge.name,
                      {}});
    if (point.runs[0]->summary) own.values = summary_over_seeds(point, ranking.alpha);
  }
  for (std::size_t i = 0; i < ranking.judgments.size(); ++i) {
    if (std::optional<ResultSummary>& values = all[i].values)
      values->set(SummaryField::holds, {ranking.judgments[i].holds() ? 1.0 : 0.0});
  }
  for (const Scorecard& card : ranking.scorecards) {
    for (const ScoredDesign& design : card.designs) {
      for (const ScorecardCell& cell : design.cells) {
        if (!cell.point || cell.run == nullptr) continue;
        if (std::optional<ResultSummary>& values = all[*cell.point].values)
          take_verdict_of_cell(cell, *values);
      }
    }
  }
  return all;
}

/// "p99_us=unbounded move_time_s=estimate"
std::string bounds_cell(const ResultSummary& summary) {
  std::vector<std::string> parts;
  for (const Json bounds = summary.bounds_json(); const auto& [name, bound] : bounds.items())
    parts.push_back(name + "=" + bound.get<std::string>());
  return fmt::format("{}", fmt::join(parts, " "));
}

}  // namespace

std::vector<const Point*> config_points_of(const ConfigFile& config,
                                           std::span<const RunRecord> runs,
                                           const Ranking& ranking) {
  std::vector<const Point*> points;
  for (const PointRuns& point : ranking.points)
    points.push_back(&config.points[static_cast<std::size_t>(point.runs[0] - runs.data())]);
  return points;
}

std::string csv_setting_value(const ConfigFile& config, const Point& point,
                              const std::string& setting) {
  const std::optional<JsonValue> value = setting_value(point, setting);
  if (!value) return {};
  const std::optional<PlainNumber> number =
      parse_setting_quantity(*value, setting, *config.registries);
  return number ? csv_number(number->value) : value_text(compact_json_text(*value));
}

Json design_summaries_json(const ConfigFile& config, const Ranking& ranking) {
  Json rows = Json::array();
  for (const DesignSummary& summary : design_summaries(config, ranking)) {
    const std::size_t i = rows.size();
    Json row{{"design", summary.design},
             {"challenge", summary.challenge},
             {"values", selection_json(ranking.points[i].values)},
             {"seeds", ranking.points[i].runs.size()},
             {"rank", ranking.ranks[i] > 0 ? Json(ranking.ranks[i]) : Json()}};
    if (summary.values) {
      row["resource"] = summary.values->resource;
      row.update(summary.values->json());
      row["bounds"] = summary.values->bounds_json();
    }
    rows.push_back(std::move(row));
  }
  return rows;
}

DataTable design_summaries_table(const ConfigFile& config, std::span<const RunRecord> runs,
                                 const Ranking& ranking, std::span<const std::string> further) {
  const std::vector<DesignSummary> summaries = design_summaries(config, ranking);
  const std::vector<const Point*> points = config_points_of(config, runs, ranking);
  DataTable table{.rows = std::vector<std::vector<TableCell>>(summaries.size())};
  const auto add = [&](std::string title, const auto& cell_of_row) {
    table.columns.push_back({std::move(title)});
    for (std::size_t i = 0; i < summaries.size(); ++i) table.rows[i].emplace_back(cell_of_row(i));
  };
  const auto values = [&](std::size_t i) { return summaries[i].values.value_or(ResultSummary{}); };
  const bool has_values = config.first->study() == nullptr;

  add("design", [&](std::size_t i) { return summaries[i].design; });
  add("challenge", [&](std::size_t i) { return summaries[i].challenge; });
  for (const std::string& setting : config.swept_settings()) {
    if (setting == kPointName || setting == kChallengeName) continue;
    add(dotted_name(setting),
        [&](std::size_t i) { return csv_setting_value(config, *points[i], setting); });
  }
  add("seeds", [&](std::size_t i) { return std::to_string(ranking.points[i].runs.size()); });
  add("rank",
      [&](std::size_t i) { return ranking.ranks[i] > 0 ? std::to_string(ranking.ranks[i]) : ""; });
  if (has_values) {
    add("resource", [&](std::size_t i) { return std::string{values(i).resource}; });
    for (const SummaryFieldDescription& f : kSummaryFields) {
      add(f.name, [&](std::size_t i) {
        const Estimate estimate = values(i).at(f.field).estimate;
        return NumberCell{.value = std::isfinite(estimate.value) ? estimate : Estimate{}};
      });
    }
  }
  std::vector<std::string> shown;
  for (const std::string& metric : further)
    append_unique(shown, displayed_metric(ranking.points, metric));
  for (const std::string& metric : shown) {
    add(dotted_name(metric), [&](std::size_t i) {
      return NumberCell{.value = mean_over_seeds(ranking.points[i].series(metric), ranking.alpha)};
    });
  }
  if (has_values) add("bounds", [&](std::size_t i) { return bounds_cell(values(i)); });
  add("flag", [&](std::size_t i) { return std::string{disqualification_label(ranking.flags[i])}; });
  const std::vector<std::string> outcomes = design_outcomes(ranking);
  add("outcome", [&](std::size_t i) { return outcomes[i]; });
  return with_plain_numbers(table);
}

}  // namespace shardsim
