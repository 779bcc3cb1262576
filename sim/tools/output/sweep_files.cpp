#include "sim/tools/output/sweep_files.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

#include "sim/config/json_text.h"
#include "sim/engine/error.h"
#include "sim/metrics/utilization_levels.h"
#include "sim/tools/output/advisor_hooks.h"
#include "sim/tools/output/assessment_output.h"
#include "sim/tools/output/design_summaries.h"
#include "sim/tools/output/run_document.h"
#include "sim/tools/output/scorecard_text.h"
#include "sim/tools/output/sweep_document.h"
#include "sim/tools/output/sweep_findings.h"
#include "sim/tools/output/sweep_tables.h"
#include "sim/tools/results/migrate.h"
#include "sim/tools/runs/not_modeled.h"
#include "sim/tools/runs/result_folder.h"
#include "sim/tools/runs/stored_results.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

void append_missing_names(std::vector<std::string>& list, const std::vector<std::string>& names) {
  for (const std::string& name : names) append_unique(list, name);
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

std::string summary_json(const RankedSweep& ranked) {
  const ConfigFile& config = ranked.config;
  const SweepResult& sweep = ranked.sweep;
  std::vector<std::string> imbalance;
  if (std::ranges::any_of(sweep.runs, imbalance_omits_idle_nodes, &RunRecord::metrics))
    imbalance.emplace_back(kImbalance);
  // Without this flag, readers of the summary take the imbalance of a saturated run to be capped.
  const auto is_saturated = [](const RunRecord& run) {
    return run.metrics.find(kMaxCpu).value_or(0) > kSaturated;
  };
  if (std::ranges::any_of(sweep.runs, is_saturated)) imbalance.emplace_back(kDemandIsCapped);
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
    std::vector<std::string> listed = listed_metrics_of(run);
    if (run.has_metrics()) append_missing_names(listed, imbalance);
    for (const std::string& m : listed) metrics[m] = json_of_number(run.metrics[m]);
    points.push_back(std::move(point));
  }
  Json judged = Json::array();
  for (const Verdict& v : sweep.verdicts) {
    judged.push_back(verdict_json(v));
    judged.back()["within"] = json_of_number(v.within);
  }
  Json all{{"format", kStoredFormat},
           {"summary", design_summaries_json(config, ranked.ranking)},
           {"name", config.name},
           {"question", config.question}};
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
  all["warnings"] = Json::parse(warnings_json(ranked.warnings));
  all["answer"] = ranked.answer();
  // The report data of lab studies is compared byte for byte, and this wording may change.
  if (config.first->study() == nullptr) {
    all["setup"] = setup_json(config, sweep.runs.front().metrics, {}, ranked.deciding_run());
    if (Json list = take_not_modeled(all["setup"]); !list.is_null())
      all["not_modeled"] = std::move(list);
    all["decision"] = decision_json(ranked.decision());
    if (Json findings = sweep_findings(ranked.ranking).findings_json(); !findings.empty())
      all["findings"] = std::move(findings);
    all["write_operations"] = write_operations_of(config);
  }
  all["assessment"] = assessment_json(ranked);
  if (!ranked.ranking.scorecards.empty()) all["scorecards"] = scorecards_json(ranked.ranking);
  return json_text(all, 1) + "\n";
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
