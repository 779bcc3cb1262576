#pragma once

#include <cmath>
#include <filesystem>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/compat/tools.h"
#include "sim/engine/alias.h"
#include "sim/metrics/metric_path.h"
#include "sim/metrics/run_metrics.h"
#include "sim/scenario/load_curve.h"
#include "sim/scenario/run.h"
#include "sim/scenario/run_estimate.h"
#include "sim/scenario/version.h"
#include "sim/tools/breakeven/breakeven.h"
#include "sim/tools/config/chosen_slo.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/diagnosis/bottleneck.h"
#include "sim/tools/output/metric_text.h"
#include "sim/tools/runs/result_file.h"
#include "sim/tools/runs/result_folder.h"
#include "sim/tools/runs/stored_results.h"
#include "sim/tools/search/load_probe.h"
#include "sim/tools/settings/expectations.h"
#include "sim/tools/settings/sweep_points.h"
#include "sim/tools/stats/answer_template.h"
#include "sim/tools/stats/slo.h"
#include "sim/tools/sweep/sweep_files.h"
#include "sim/tools/values/selection.h"

namespace shardsim {

// Names of the first release. The forwarding headers at its paths include this one; see
// cmake/moved_headers.cmake.

using Experiment SHARDSIM_ALIAS_OF(Scenario);
inline RunResult run_experiment(const Experiment& experiment, const RunOptions& options = {}) {
  return run_scenario(experiment, options);
}
inline Result run_point(const ConfigFile& config, std::size_t point, const RunOptions& options) {
  Scenario scenario = config.scenario(point);
  return run_point(scenario, options);
}

struct ReadExperiment {
  Experiment experiment;
  ReadReport report;
};
inline ReadExperiment read_experiment(const JsonValue& config, const std::string& file,
                                      const std::string& folder, const Registries& registries,
                                      const Signposts* signposts = nullptr) {
  auto [scenario, report] = read_scenario(config, file, folder, registries, signposts);
  return {std::move(scenario), std::move(report)};
}
inline std::string folder_experiment(const std::filesystem::path& folder,
                                     std::set<std::string> results) {
  return folder_scenario(folder, std::move(results));
}
inline std::string experiment_in(const std::filesystem::path& folder,
                                 std::set<std::string> results) {
  return folder_scenario(folder, std::move(results));
}
inline std::string hash_of_result(const std::filesystem::path& file) {
  return result_model(file) == kModelVersion ? result_config_hash(file) : "";
}
inline bool is_there(const ConfigFile& config, std::size_t point, const SweepOptions& options) {
  Scenario scenario = config.scenario(point);
  return !options.fresh && options.csv.empty() &&
         result_config_hash(options.folder / result_name(config, point)) ==
             config_hash(resolved_config(scenario), scenario.content_hash());
}
inline std::string percentile_words(const std::string& step) {
  return step.starts_with("p999") ? "p99." + step.substr(3) : step;
}
inline RunEstimate estimate(const Experiment& experiment, const Workload& /*workload*/) {
  return estimate(experiment);
}

/// Calls a reader that collects problems, for callers that collect their texts.
template <class Read>
auto with_error_texts(std::vector<std::string>& errors, const Read& read) {
  std::vector<Problem> problems;
  auto value = read(problems);
  for (const Problem& problem : problems) errors.push_back(problem.text());
  return value;
}
inline std::vector<Expectation> read_expectations(const JsonValue& list, const std::string& file,
                                                  const Registries& registries,
                                                  std::vector<std::string>& errors) {
  return with_error_texts(
      errors, [&](auto& found) { return read_expectations(list, file, registries, found); });
}
inline std::vector<std::string> read_metrics(const JsonValue& list, const std::string& at,
                                             const std::string& file, const Registries& registries,
                                             std::vector<std::string>& errors) {
  return with_error_texts(
      errors, [&](auto& found) { return read_metrics(list, at, file, registries, found); });
}
inline std::vector<SweepValues> sweep_points(const JsonValue* sweep, const std::string& file,
                                             std::vector<std::string>& errors) {
  return with_error_texts(errors, [&](auto& found) { return sweep_points(sweep, file, found); });
}

inline std::string value_in(const Point& point, const std::string& setting) {
  return setting_text(point, setting);
}
inline JsonValue value_of_option(const std::string& text, const std::string& option) {
  return option_value(text, option);
}
inline void name_after(const std::string& file, JsonValue& config) {
  give_default_name(file, config);
}
inline std::string located_message(const JsonValue& config, const std::string& file,
                                   const std::string& message) {
  return with_source_location(problem_of_objection(message), config, file).text();
}
inline std::string with_place(const JsonValue& config, const std::string& file,
                              const std::string& message) {
  return located_message(config, file, message);
}
inline std::vector<Finding> plausibility(const Experiment& experiment) {
  std::vector<Finding> all;
  for (const Problem& p : doubts_about(experiment))
    all.push_back({p.kind, p.setting, p.sentence()});
  return all;
}
inline std::string overload_text(const Overload& overload, const OverloadedCluster& cluster) {
  return overload_problem(overload, cluster).text();
}
inline std::string named(const Selection& selection) { return selection_text(selection); }
inline std::string words_of(const Selection& point) { return full_selection_text(point); }
inline std::string spoken(std::string_view json) { return value_text(json); }

inline std::string answer_of(std::span<const Verdict> verdicts, std::span<const JudgedRun> runs) {
  return verdict_sentence(verdicts, runs);
}
inline std::string answer_in(const Wording& wording, std::span<const Verdict> verdicts,
                             std::span<const JudgedRun> runs,
                             double false_alarm = kUsualFalseAlarm) {
  return config_answer(wording, verdicts, runs, false_alarm);
}
inline std::string fitting(std::string answer, std::string_view question) {
  return answer_matching_question(std::move(answer), question);
}
inline std::string answer_to(const ConfigFile& config, const SweepOutcome& sweep) {
  return sweep_answer(config, sweep);
}
inline std::string demand_of(const Expectation& part) { return describe_slo_met(part); }
inline std::string breach_of(const Expectation& part) { return describe_slo_breach(part); }
inline std::vector<Expectation> objective_meant(const std::vector<std::string>& given,
                                                const ConfigFile& config) {
  return slo_from_option_or_config(given, config);
}
/// An objective for a config that names none: fewer than 0.1% of the requests fail, and the p99 of
/// each operation is below ten times that of an idle cluster, which runs once for this.
inline std::vector<Expectation> usual_objective(const ConfigFile& config) {
  const LoadDial dial{config, 0};
  std::vector<Expectation> all(1);
  all[0].metric = kFailedShare;
  all[0].at_most = kUsualFailures;
  constexpr double kIdle = 0.02;
  const Numbers idle = dial.run(kIdle * dial.full()).metrics.numbers();
  for (const auto& [name, value] : idle) {
    if (!name.starts_with("/metrics/ops/") || !name.ends_with("/latency_us/p99")) continue;
    if (!std::isfinite(value)) continue;
    all.emplace_back();
    all.back().metric = name;
    all.back().at_most = 10 * value;
  }
  return all;
}

inline std::string set_to(const BreakevenOptions& options, double value) {
  return setting_option(options, value);
}

inline Diagnosis bottleneck_of(std::string_view metrics, const Experiment& experiment) {
  return bottleneck_of(RunMetrics{std::string{metrics}}, experiment);
}
inline Batches batches_of(std::string_view metrics) {
  return RunMetrics{std::string{metrics}}.batches();
}
inline std::string config_in(const std::filesystem::path& result) {
  return std::string{member_text(read_results(result.string()).told, "config").value_or("")};
}
inline std::string version_in(const std::filesystem::path& result) {
  return value_text(member_text(read_results(result.string()).told, "shardsim").value_or(""));
}

}  // namespace shardsim
