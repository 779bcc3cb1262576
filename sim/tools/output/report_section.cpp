#include "sim/tools/output/report_section.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "sim/config/json_text.h"
#include "sim/config/json_value.h"
#include "sim/tools/output/report_run.h"
#include "sim/tools/output/report_scorecard.h"
#include "sim/tools/results/design_names.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/slo.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

double json_number_member(const Json& object, const char* name) {
  return number_of_json(object.value(name, Json{})).value_or(NAN);
}

/// A sweep point's latencies by operation and percentile, averaged over its runs.
Json mean_latency_percentiles_json(const PointRuns& point) {
  Json operations = Json::object();
  for (const auto& [metric, number] : point.runs[0]->metrics.numbers()) {
    const std::vector<std::string> steps = split_json_pointer(metric);
    const bool latency = steps.size() == 5 && steps[1] == "ops" && steps[3] == "latency_us";
    if (!latency || !steps[4].starts_with('p')) continue;
    const double mean = point.mean(metric);
    if (!std::isnan(mean))
      operations[unescape_pointer_segment(steps[2])][steps[4]] = json_of_number(mean);
  }
  return operations;
}

/// The distinguishing settings, or only the point's label if some points lack one of them.
std::vector<std::string> swept_settings_of_section(const Json& points) {
  std::vector<Selection> selections;
  for (const Json& point : points) {
    Selection& values = selections.emplace_back();
    for (const auto& [setting, value] : point.at("values").items())
      values.emplace_back(setting, json_text(value));
  }
  std::vector<std::string> settings = distinguishing_settings(selections);
  const bool is_grid = std::ranges::all_of(selections, [&](const Selection& values) {
    return std::ranges::all_of(settings, [&](auto& s) { return selected_value(values, s); });
  });
  return is_grid ? settings : std::vector<std::string>{std::string{kPointName}};
}

/// Adds to each entry of `compared` its label, the texts of its settings and metrics, and its chart
/// data.
Json annotated_sweep_points_json(Json points, const std::vector<std::string>& settings,
                                 std::span<const RunRecord> runs, const std::vector<Json>& charts) {
  const std::vector<PointRuns> grouped = group_by_point(runs);
  for (Json& point : points) {
    Selection values;
    for (const auto& [setting, value] : point.at("values").items()) {
      values.emplace_back(to_json_pointer(setting), json_text(value));
    }
    if (!point.contains("metrics")) point["metrics"] = Json::object();
    for (auto& [metric, e] : point["metrics"].items()) {
      const Estimate estimate{json_number_member(e, "value"), json_number_member(e, "within"),
                              json_number_member(e, "low"), json_number_member(e, "high")};
      e.emplace("text", format_table_estimate(metric_pointer_for_first_strategy(metric), estimate));
    }
    const std::string label = values.empty() ? "" : design_name(values);
    Selection beside_name;
    point["label"] = label;
    point["names"] = Json::array();
    for (const std::string& stored_name : settings) {
      const std::string setting = to_json_pointer(stored_name);
      point["names"].push_back(
          setting == kPointName ? label
                                : setting_value_label(setting, *selected_value(values, setting)));
      if (setting != kPointName && settings[0] == kPointName)
        beside_name.emplace_back(setting, *selected_value(values, setting));
    }
    if (!beside_name.empty()) point["label"] = label + ", " + design_name(beside_name);
    const auto found = std::ranges::find(grouped, values, &PointRuns::values);
    if (found == grouped.end()) continue;
    const Json latencies = point["latency_us"] = mean_latency_percentiles_json(*found);
    for (const auto& operation : latencies.items()) {
      point["requests"][operation.key()] = json_of_number(
          found->mean("/metrics/ops/" + escape_pointer_segment(operation.key()) + "/offered"));
    }
    point.update(charts[static_cast<std::size_t>(found->runs[0] - runs.data())]);
    // The heat map is large and nearly the same for all points, so only the first has it.
    if (&point != &points.front()) point.erase("heat");
  }
  return points;
}

/// The metrics to display, without those that no point has, and without a second column of the same
/// imbalance or error rate. `title` names chart files, and `label` is the terminal's column
/// heading.
Json displayed_metrics_json(const Json& points) {
  if (points.empty()) return Json::array();
  std::vector<std::string> metrics;
  std::vector<std::pair<std::string, std::vector<Json>>> columns;
  for (const auto& [metric, unused] : points[0].at("metrics").items()) {
    if (metric == kDemandIsCapped) continue;  // it only qualifies the imbalance
    std::pair column{metric_label(metric), std::vector<Json>{}};
    for (const Json& point : points) {
      column.second.push_back(
          point.at("metrics").value(metric, Json::object()).value("value", Json{}));
    }
    const bool repeated =
        (metric == kImbalance || metric == kDemandImbalance || metric == kErrorRate) &&
        std::ranges::contains(columns, column);
    if (repeated || std::ranges::all_of(column.second, &Json::is_null)) continue;
    columns.push_back(std::move(column));
    metrics.push_back(metric);
  }
  const auto runs = points[0].value("runs", std::size_t{0});
  const std::vector<std::string> titles = column_titles(metrics, runs);
  const std::vector<std::string> labels = column_headings(metrics, runs);
  Json all = Json::array();
  for (std::size_t i = 0; i < metrics.size(); ++i) {
    const std::string of_study = describe_study_metric(metrics[i]);
    all.push_back({{"pointer", metrics[i]},
                   {"title", of_study.empty() ? titles[i] : of_study},
                   {"phrase", of_study.empty() ? metric_prose_name(metrics[i]) : of_study},
                   {"more_is_better", more_is_better(metrics[i])}});
    // An ambiguous short label is replaced by the metric's longer prose name.
    if (of_study.empty() && labels[i] != dotted_name(metrics[i])) all.back()["label"] = labels[i];
  }
  return all;
}

/// A design's entry in `compared`. `metric` is max throughput, or the key "nodes".
Json design_capacity_estimates_json(const Json& design, const std::string& metric) {
  const Json& limit = design.at(metric == "nodes"                    ? "nodes"
                                : design.contains("mean_rate_per_s") ? "mean_rate_per_s"
                                                                     : "rate_per_s");
  const double low = json_number_member(limit, "low");
  const double high = json_number_member(limit, "high");
  const auto estimate = [](const Json& value, double within = NAN) {
    return Json{{"value", value}, {"within", json_of_number(within)}, {"letters", ""}};
  };
  Json metrics{
      {metric,
       estimate(limit.at("value"), low < json_number_member(limit, "value") && metric != "nodes"
                                       ? (high - low) / 2
                                       : NAN)},
      {kMaxCpu, estimate(design.value("hottest_utilisation", Json{}))},
      {kMeanCpu,
       estimate(design.value("live_utilisation", design.value("mean_utilisation", Json{})))}};
  for (const auto& [member, name] :
       {std::pair{"load_margin", "load margin"}, {"headroom", "headroom"}}) {
    const double share = json_number_member(design, member);
    if (!std::isfinite(share)) continue;
    metrics[name] = estimate(share);
    metrics[name]["text"] = format_percent(share);
  }
  // For nodes, `low` and `high` are the range over the seeds, not a confidence interval.
  if (metric == "nodes" && std::isfinite(high)) {
    metrics[metric]["text"] =
        fmt::format("{:.0f}{}", high, low < high ? fmt::format(" (best seed: {:.0f})", low) : "");
  }
  return {{"values", {{kPointName, design.at("name")}}}, {"metrics", std::move(metrics)}};
}

/// What fails beyond the limit of the best design; empty if it is unknown.
std::string capacity_reason_line(const Json& capacity, bool nodes) {
  const Json& designs = capacity.at("strategies");
  // Before `best` existed, only the repeated load margin identified that design.
  const auto has_load_margin = [&](const Json& design) {
    return design.value("load_margin", Json{}) == capacity.value("load_margin", Json{});
  };
  const Json index = capacity.value(
      "best", Json(std::ranges::find_if(designs, has_load_margin) - designs.begin()));
  if (!index.is_number() || index.get<std::size_t>() >= designs.size()) return {};
  const Json& best = designs[index.get<std::size_t>()];
  const std::string failure = best.value("breaks_first", "");
  if (failure.empty() || best.contains("error")) return {};
  return fmt::format("Limit{}: {}, {}", designs.size() > 1 ? " of " + best.value("name", "") : "",
                     nodes ? "in a smaller cluster" : "at a higher rate", failure);
}

}  // namespace

Json report_section(const Json& summary, std::span<const RunRecord> runs,
                    const std::vector<Json>& charts, std::span<const Expectation> slo) {
  Json section = Json::object();
  for (const char* name : {"name", "question", "answer"}) section[name] = summary.at(name);
  for (const char* name : {"expect", "warnings"})
    section[name] = summary.value(name, Json::array());
  for (const char* name : {"setup", "ranking", "decision", "sharding", "not_modeled", "facts",
                           "findings", "scorecards"}) {
    if (summary.contains(name)) section[name] = summary[name];
  }
  if (summary.contains("assessment")) {
    section["warnings"] = summary["assessment"].at("warnings");
    if (const Json& omissions = summary["assessment"].at("not_modeled"); !omissions.empty())
      section["not_modeled"] = omissions;
  }
  const auto is_capped_without_demand = [](const RunRecord& run) {
    return is_imbalance_capped(run.metrics) && !run.metrics.find(kPeakDemand);
  };
  if (std::ranges::any_of(runs, is_capped_without_demand)) {
    section["warnings"].push_back(
        {{"setting", "imbalance"},
         {"text",
          "it is capped where nodes are saturated, since these results have no demand; "
          "run them again to measure it"},
         {"point", Json::object()}});
  }
  const Json compared = summary.value("compared", Json::array());
  const std::vector<std::string> settings = swept_settings_of_section(compared);
  if (section.contains("scorecards")) {
    section["points"] = annotated_sweep_points_json(compared, settings, {}, {});
    add_scorecard_timelines(section, runs, charts);
  } else {
    section["points"] = annotated_sweep_points_json(compared, settings, runs, charts);
  }
  for (const Expectation& part : slo) {
    section["objective"].push_back({{"text", slo_text(part)},
                                    {"metric", part.metric},
                                    {"at_most", json_of_number(part.at_most.value_or(NAN))}});
  }
  const Json judged = summary.value("/assessment/designs"_json_pointer, Json::array());
  for (std::size_t i = 0; i < compared.size() && section.contains("ranking"); ++i) {
    if (!slo.empty()) {
      section["points"][i]["holds"] = summary["ranking"].at("meets_slo").at(i).get<bool>();
    } else if (section.contains("decision") && judged.size() == compared.size() &&
               judged[i].contains("holds")) {
      section["points"][i]["holds"] = judged[i]["holds"];
    }
  }
  section["settings"] = Json::array();
  const std::vector<std::string> titles = setting_titles(settings);
  for (std::size_t i = 0; i < settings.size(); ++i) {
    section["settings"].push_back({{"pointer", settings[i]}, {"title", titles[i]}});
  }
  section["metrics"] = displayed_metrics_json(section["points"]);
  return section;
}

Json capacity_report_section(const Json& capacity) {
  const bool nodes = capacity.at("strategies").at(0).contains("nodes");
  const std::string metric = nodes ? "nodes" : kMaxThroughput;
  Json summary{
      {"name", capacity.at("name")},
      {"question", nodes ? "How many nodes are needed?" : "What is the max throughput?"},
      {"answer", capacity.value("answer", "")},

      {"ranking", {{"metric", metric}, {"summary", capacity.value("summary", Json::array())}}}};
  for (const Json& design : capacity.at("strategies")) {
    summary["compared"].push_back(design_capacity_estimates_json(design, metric));
  }
  if (capacity.contains("assessment")) summary["assessment"] = capacity["assessment"];
  Json& lines = summary["ranking"]["summary"];
  // With challenges, the summary of a single design has its limit already.
  const Json& designs = capacity.at("strategies");
  const bool has_reason =
      designs.size() == 1 && designs[0].value("limiting_challenge", Json{}).is_string();
  const std::string reason = capacity_reason_line(capacity, nodes);
  if (!has_reason && !reason.empty()) lines.push_back(reason);
  Json section = report_section(summary, {}, {});
  for (std::size_t i = 0; i < capacity.at("strategies").size(); ++i) {
    const Json& design = capacity["strategies"][i];
    if (design.contains("sized")) section["points"][i]["sized"] = design["sized"];
    if (design.contains("error"))
      section["warnings"].push_back({{"setting", design.at("name")}, {"text", design["error"]}});
  }
  const auto slo = capacity.at("objective").get<std::vector<std::string>>();
  section["source"] = slo.empty() ? "No SLO: the limit is the saturation point."
                                  : fmt::format("SLO: {}.", fmt::join(slo, ", "));
  for (Json& shown : section["metrics"]) shown["always_drawn"] = shown["pointer"] == metric;
  return section;
}

std::vector<std::string> unique_file_stems(const std::vector<std::string>& paths) {
  std::vector<std::string> names;
  for (const std::string& path : paths) append_unique(names, std::filesystem::path{path}.stem());
  return names.size() == paths.size() ? names : paths;
}

}  // namespace shardsim
