#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <map>
#include <nlohmann/json.hpp>
#include <set>

#include "sim/config/readable.h"
#include "sim/tools/fit/compare_measured.h"
#include "sim/tools/output/report_data.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/metric_values.h"
#include "sim/tools/results/selection.h"
#include "sim/tools/results/shell_quoting.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

/// Lines for the predictions and points for the measurements, on a logarithmic latency axis. Empty
/// if fewer than two loads were simulated, or no latency was measured.
std::string latency_curves_chart(const LatencyCurves& curves, const Terminal& terminal) {
  using Load = LatencyCurves::Load;
  struct Percentile {
    double Load::* us;
    char line;
    char point;
  };
  constexpr std::array<Percentile, 2> kPercentiles{
      {{&Load::p50_us, '.', 'o'}, {&Load::p99_us, '-', 'x'}}};
  const auto known = [](double us) { return us > 0 && std::isfinite(us); };
  double max_rate = 0;
  std::vector<double> all_us;
  for (const auto* loads : {&curves.measured, &curves.predicted}) {
    for (const Load& at : *loads) {
      max_rate = std::max(max_rate, at.rate_per_s);
      for (const Percentile& p : kPercentiles) {
        if (known(at.*p.us)) all_us.push_back(at.*p.us);
      }
    }
    if (all_us.empty()) return {};
  }
  const auto& curve = curves.predicted;
  if (curve.size() < 2 || curve.front().rate_per_s == curve.back().rate_per_s) return {};

  constexpr std::size_t kRows = 13;
  const std::size_t columns = std::clamp<std::size_t>(terminal.width, 40, 80) - 12;
  const double top = std::log(std::ranges::max(all_us));
  const double row_height = std::max(top - std::log(std::ranges::min(all_us)), 0.1) / (kRows - 1);
  const auto column_of = [&](double rate) {
    return static_cast<std::size_t>(
        std::lround(rate / max_rate * static_cast<double>(columns - 1)));
  };
  std::vector<std::string> rows(kRows, std::string(columns, ' '));
  const auto put = [&](std::size_t column, double us, char symbol) {
    if (!known(us)) return;
    rows[static_cast<std::size_t>(std::lround((top - std::log(us)) / row_height))][column] = symbol;
  };
  for (const Percentile& p : kPercentiles) {
    for (std::size_t i = 1; i < curve.size(); ++i) {
      const std::size_t from = column_of(curve[i - 1].rate_per_s);
      const std::size_t to = column_of(curve[i].rate_per_s);
      for (std::size_t c = from; c <= to && from < to; ++c) {
        const double share = static_cast<double>(c - from) / static_cast<double>(to - from);
        put(c, std::pow(curve[i - 1].*p.us, 1 - share) * std::pow(curve[i].*p.us, share), p.line);
      }
    }
  }
  for (const Percentile& p : kPercentiles) {
    for (const Load& at : curves.measured) put(column_of(at.rate_per_s), at.*p.us, p.point);
  }

  std::string text = format_heading(terminal, "Latency over load: " + curves.operation);
  for (std::size_t r = 0; r < kRows; ++r) {
    const double us = std::exp(top - row_height * static_cast<double>(r));
    rows[r].erase(rows[r].find_last_not_of(' ') + 1);
    text += fmt::format("{:>9} |{}\n", r % 3 == 0 ? readable_us(us) : "", rows[r]);
  }
  return text + fmt::format("{:>11}{:>{}}\n", 0, readable_count(max_rate) + "/s", columns) +
         "  Predicted: - p99, . p50\n  Measured:  x p99, o p50\n";
}

std::string measured_operation_name(const MeasuredPoint& p) {
  return p.operation.empty() ? "all" : p.operation;
}

/// A measurement's label: "get at 9.00k ops/s", "get from 12s"
std::string measurement_label(const MeasuredPoint& p) {
  if (!std::isnan(p.time_s))
    return measured_operation_name(p) + " from " + readable_seconds(p.time_s);
  return measured_operation_name(p) + (std::isnan(p.rate) ? "" : " at " + format_rate(p.rate));
}

TableCell prediction_error_cell(const MeasuredStatistic& s) {
  if (!std::isfinite(s.predicted)) return "";
  const double error = s.predicted / s.median - 1;
  return NumberCell{.value = {error}, .text = fmt::format("{:+.0f}%", 100 * error)};
}

DataTable predictions_table(const std::vector<MeasuredPoint>& points) {
  const bool by_time = !std::isnan(points[0].time_s);
  DataTable table{{{"operation"},
                   {by_time ? "from" : "ops/s", Align::right, by_time ? "from_s" : "offered_per_s"},
                   {"", Align::left, "statistic"},
                   {"measured", Align::right},
                   {"predicted", Align::right},
                   {"difference", Align::right, "difference_fraction"}}};
  bool repeated = false;
  for (const MeasuredPoint& p : points) {
    TableCell load = "";
    if (!std::isnan(p.rate)) load = NumberCell{.value = {p.rate}, .text = readable_count(p.rate)};
    if (by_time) load = NumberCell{.value = {p.time_s}, .text = readable_seconds(p.time_s)};
    for (const MeasuredStatistic& s : p.statistics) {
      const char* unit = s.name == "throughput" ? kGoodput : kP99;
      table.rows.push_back({measured_operation_name(p), load, s.name, NumberCell{unit, {s.median}},
                            NumberCell{unit, {s.predicted}}, prediction_error_cell(s)});
      if (s.spread > 0) {
        table.rows.back().emplace_back(
            NumberCell{.value = {s.spread}, .text = readable_percent(s.spread)});
      }
      repeated = repeated || s.spread > 0;
    }
  }
  if (repeated) table.columns.push_back({"spread", Align::right, "spread_fraction"});
  return table;
}

/// For each operation, the command that simulates the measured loads which the result lacks.
Document suggest_runs_for_missing_loads(const MeasuredComparison& comparison) {
  std::map<std::string, std::set<double>> missing;
  for (const MeasuredPoint& p : comparison.points) {
    if (!p.unmatched.empty() && p.metrics && p.rate > 0) missing[*p.metrics].insert(p.rate);
  }
  Document doc;
  if (!comparison.can_sweep_rate || missing.empty()) return doc;
  doc.text("To simulate these loads, then compare with the new folder:");
  for (const auto& [metrics, rates] : missing) {
    const std::string op = metrics.substr(metrics.rfind('/') + 1);
    std::vector<std::string> loads;
    for (const double rate : rates) loads.push_back(fmt::format("\"{}/s\"", readable_count(rate)));
    doc.verbatim(fmt::format("  shardsim run {} --out {} \\", quote_for_shell(comparison.result),
                             quote_for_shell("results/" + op)));
    if (metrics.starts_with("/metrics/ops/")) {
      doc.verbatim("    --set " + quote_for_shell("workload.mix={\"" + op + "\": 1}") + " \\");
    }
    doc.verbatim("    --set " + quote_for_shell(fmt::format(
                                    R"(sweep={{"grid": {{"/workload/arrivals/rate": [{}]}}}})",
                                    fmt::join(loads, ", "))));
  }
  return doc;
}

}  // namespace

Document measured_document(const MeasuredComparison& comparison, const std::string& data_file) {
  Document doc;
  doc.table(predictions_table(comparison.points));
  for (const LatencyCurves& curves : comparison.curves) {
    doc.chart([curves](const Terminal& t) { return latency_curves_chart(curves, t); });
  }
  std::vector<std::string> unmatched;
  std::string summary = "No measurement matches a simulated load";
  double max_error = -1;
  for (const MeasuredPoint& p : comparison.points) {
    const std::string entry = fmt::format("{} ({})", measurement_label(p), p.unmatched);
    if (!p.unmatched.empty()) append_unique(unmatched, entry);
    for (const MeasuredStatistic& s : p.statistics) {
      const double error = std::abs(s.predicted / s.median - 1);
      if (!(error > max_error)) continue;
      max_error = error;
      summary =
          fmt::format("Largest prediction error: {} in {} of {}",
                      std::isinf(error) ? "unbounded" : cell_text(prediction_error_cell(s), false),
                      s.name, measurement_label(p));
    }
  }
  doc.blank_line();
  for (const std::string& note : comparison.notes) doc.text(note);
  if (!comparison.unmeasured.empty()) {
    doc.text("Simulated but not measured: " + join_with_commas(comparison.unmeasured));
  }
  if (!unmatched.empty()) {
    doc.text(fmt::format("Measured but not simulated: {}", fmt::join(unmatched, "; ")));
  }
  doc.append(suggest_runs_for_missing_loads(comparison));
  if (!data_file.empty()) doc.verbatim("Chart: shardsim report " + quote_for_shell(data_file));
  return doc.summary(summary);
}

Json measured_json(const MeasuredComparison& comparison) {
  Json all = Json::array();
  for (const MeasuredPoint& p : comparison.points) {
    for (const MeasuredStatistic& s : p.statistics) {
      Json row{{"operation", p.operation}};
      if (!std::isnan(p.rate)) row["rate_per_s"] = p.rate;
      if (!std::isnan(p.time_s)) row["time_s"] = p.time_s;
      row["figure"] = s.name + (s.name == "throughput" ? "_per_s" : "_us");
      row["measured"] = s.median;
      row["measured_apart"] = s.spread;
      row["predicted"] = json_of_number(s.predicted);
      if (!p.unmatched.empty()) row["lacks"] = p.unmatched;
      all.push_back(std::move(row));
    }
  }
  return all;
}

std::string measured_report_file(const std::vector<LatencyCurves>& curves,
                                 const std::string& name) {
  const auto loads_json = [](const std::vector<LatencyCurves::Load>& loads) {
    Json all = Json::array();
    for (const LatencyCurves::Load& at : loads) {
      Json one{{"rate_per_s", at.rate_per_s}};
      one["latency_us"]["request"] = {{"p50", json_of_number(at.p50_us)},
                                      {"p99", json_of_number(at.p99_us)}};
      all.push_back(std::move(one));
    }
    return all;
  };
  Json designs = Json::array();
  for (const LatencyCurves& c : curves) {
    designs.push_back({{"name", c.operation},
                       {"curve", loads_json(c.predicted)},
                       {"measured", loads_json(c.measured)}});
  }
  return format_search_report_file(
      {{"name", name},
       {"question", "How close are the predicted latencies to the measured ones?"},
       {"answer", ""},
       {"load", {{"bounds", Json::array()}, {"designs", std::move(designs)}}}});
}

}  // namespace shardsim
