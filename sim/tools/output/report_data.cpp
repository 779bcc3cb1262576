#include "sim/tools/output/report_data.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <span>

#include "sim/config/json_text.h"
#include "sim/engine/error.h"
#include "sim/metrics/metric_sink.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/output/advisor_hooks.h"
#include "sim/tools/output/chart_choice.h"
#include "sim/tools/output/decision.h"
#include "sim/tools/output/related_results.h"
#include "sim/tools/output/report_placement_sweep.h"
#include "sim/tools/output/report_run.h"
#include "sim/tools/output/report_scorecard.h"
#include "sim/tools/output/report_section.h"
#include "sim/tools/output/run_document.h"
#include "sim/tools/output/scorecard_text.h"
#include "sim/tools/output/sweep_files.h"
#include "sim/tools/results/harm_lines.h"
#include "sim/tools/results/measured_throughput.h"
#include "sim/tools/results/metric_labels.h"
#include "sim/tools/results/migrate.h"
#include "sim/tools/results/shown_metric.h"
#include "sim/tools/runs/assessment.h"
#include "sim/tools/runs/result_folder.h"
#include "sim/tools/runs/stored_results.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

/// The runs of a sweep, or related single results.
struct SectionRuns {
  Json summary{};
  std::vector<RunRecord> runs{};
  std::vector<Json> configs{};  ///< by run, as are `charts` and `answers`
  std::vector<Json> charts{};
  std::vector<std::string> answers{};

  void add(const StoredResults& result, Selection point, Json chart_data) {
    RunRecord& run = runs.emplace_back(result.runs[0]);
    run.point = std::move(point);
    configs.push_back(result.json->at("config"));
    charts.push_back(std::move(chart_data));
  }

  /// Adds the runs of another single result.
  void merge(SectionRuns other) {
    summary.erase("facts");  // the ranking states the harms of all
    summary.erase("findings");
    for (const char* list : {"warnings", "not_modeled"}) {
      for (const Json& entry : other.summary.value(list, Json::array())) {
        if (std::count(summary[list].begin(), summary[list].end(), entry) == 0)
          summary[list].push_back(entry);
      }
    }
    if (summary["question"] != other.summary["question"]) summary["question"] = "";
    runs.push_back(std::move(other.runs[0]));
    configs.push_back(std::move(other.configs[0]));
    charts.push_back(std::move(other.charts[0]));
    answers.push_back(std::move(other.answers[0]));
  }

  /// Adds the named metrics to `compared`, unless it has them under the same label.
  void add_named_metrics(const std::vector<std::string>& names) {
    Json& compared = summary.at("compared");
    std::vector<std::string> metrics;
    for (const std::string& name : names) metrics.push_back(expand_column_spec(name));
    const Json known = compared.empty() ? Json::object() : compared[0].value("metrics", Json{});
    for (const auto& entry : known.items()) {
      std::erase_if(metrics, [&](const std::string& metric) {
        return metric == entry.key() ||
               (metric == kImbalance && metric_label(entry.key()) == metric_label(metric) &&
                displayed_metric(group_by_point(runs), entry.key()) == entry.key());
      });
    }
    if (metrics.empty()) return;
    for (const Json& added : compared_json(runs, metrics, kDefaultAlpha)) {
      for (Json& point : compared) {
        if (point.at("values") == added.at("values")) point["metrics"].update(added.at("metrics"));
      }
    }
  }

  /// Adds the metrics that a summary has only if its ranking cites them, so that their chart files
  /// do not depend on the outcome. Returns those that it added.
  std::vector<std::string> add_uncited_trade_off_metrics() {
    const Json& compared = summary.at("compared");
    std::vector<std::string> added;
    for (const char* metric : {kStaleReads, "/metrics/table/largest_partition_bytes"}) {
      const auto has_it = [&](const RunRecord& run) {
        return run.metrics.find(metric).value_or(0) > 0;
      };
      if (compared.size() > 1 && !compared[0].value("metrics", Json::object()).contains(metric) &&
          std::ranges::any_of(runs, has_it))
        added.emplace_back(metric);
    }
    add_named_metrics(added);
    return added;
  }

  /// Compares the points by the default metrics and by those with expectations.
  void add_sweep_point_comparison() {
    std::vector<std::string> expected;
    for (const Json& verdict : summary.at("expect")) {
      expected.push_back(verdict.at("metric").get<std::string>());
    }
    const std::vector<PointRuns> points = group_by_point(runs);
    std::vector<std::string> metrics;
    for (const std::string& metric : compared_metrics(expected, runs)) {
      append_unique(metrics, displayed_metric(points, metric));
      append_unique(metrics, metric);  // the name of its chart is released
    }
    summary["compared"] = compared_json(runs, metrics, kDefaultAlpha);
  }

  /// The name of the challenge that all runs have; empty if there is none.
  std::string common_challenge() const {
    std::vector<std::string> names;
    for (const Json& config : configs)
      append_unique(names, config.value("/challenge/name"_json_pointer, ""));
    return names.size() == 1 ? names[0] : "";
  }

  /// Adds the ranking that `run` would print, and the metrics that it cites to `compared`. Returns
  /// its summary as sentences; none, and no ranking, if `compared` has other points.
  std::string rank_and_summarize_designs(RankingCriteria criteria,
                                         const DecisionOptions& options = {}) {
    criteria.closed_loop = std::ranges::all_of(configs, [](const Json& config) {
      return config.value("/workload/arrivals/process"_json_pointer, "") == "closed_loop";
    });
    for (std::size_t i = 0; i < runs.size(); ++i) {
      const auto sets_size = [](const auto& value) { return is_cluster_size(value.first); };
      if (std::ranges::none_of(runs[i].point, sets_size)) continue;
      criteria.cores[runs[i].point] = configs[i].value("/cluster/nodes"_json_pointer, 1.0) *
                                      configs[i].value("/cluster/node/servers"_json_pointer, 1.0);
    }
    criteria.omits_challenges = !summary.value("/scorecards/0/all_challenges"_json_pointer, false);
    criteria.omits_designs = !summary.value("/scorecards/0/all_designs"_json_pointer, false);
    criteria.notes = stored_problem_notes(summary, runs);
    criteria.unswept_challenge = common_challenge();
    const Ranking ranking = rank_designs(runs, criteria);
    const RankingSummary text = summarize_ranking(ranking);
    const Json cited = compared_json(runs, text.metrics, ranking.alpha);
    Json& compared = summary.at("compared");
    const auto same_point = [](auto& a, auto& b) { return a.at("values") == b.at("values"); };
    if (!std::equal(cited.begin(), cited.end(), compared.cbegin(), compared.cend(), same_point))
      return {};
    for (std::size_t i = 0; i < cited.size() && !text.metrics.empty(); ++i) {
      compared[i]["metrics"].update(cited[i].at("metrics"));
    }
    summary["ranking"] = ranking_json(ranking, text.lines);
    summary["decision"] = decision_json(decide(ranking, options));
    if (!ranking.scorecards.empty()) summary["scorecards"] = scorecards_json(ranking);
    return as_sentences(text.lines);
  }

  /// The pointers of those metrics, named by a heading or as in `show`, that some run has.
  std::vector<std::string> resolve_named_metrics(const std::vector<std::string>& names) const {
    const Json shown = report_section(summary, {}, {}).at("metrics");
    const std::vector<PointRuns> points = group_by_point(runs);
    std::vector<std::string> metrics;
    for (const std::string& name : names) {
      std::string metric = expand_column_spec(name);
      for (const Json& column : shown) {
        if (comparable_name(column.value("label", "")) == comparable_name(name))
          metric = displayed_metric(points, column.at("pointer").get<std::string>());
      }
      if (std::ranges::any_of(points,
                              [&](const PointRuns& p) { return !std::isnan(p.mean(metric)); }))
        metrics.push_back(std::move(metric));
    }
    return metrics;
  }

  /// The values that all points share which the stored ranking has as a baseline.
  Selection stored_baseline() const {
    const std::vector<PointRuns> points = group_by_point(runs);
    const Json flags = summary.value("/ranking/flags"_json_pointer, Json::array());
    std::optional<Selection> shared;
    for (std::size_t i = 0; i < std::min(points.size(), flags.size()); ++i) {
      if (flags[i].get<std::string>() != disqualification_label(DesignFlag::baseline)) continue;
      if (!shared) shared = points[i].values;
      std::erase_if(*shared,
                    [&](const auto& v) { return !std::ranges::contains(points[i].values, v); });
    }
    return shared.value_or(Selection{});
  }

  /// Ranks the points by the first of the named metrics, and tabulates those. A sharding plan keeps
  /// the ranking that chose it.
  void rank_by_named_metrics(const std::vector<std::string>& names, RankingCriteria criteria) {
    if (names.empty() || !summary.contains("ranking") || summary.contains("sharding")) return;
    if (!can_rank_scorecards_again(summary, runs.size())) return;
    const std::vector<std::string> metrics = resolve_named_metrics(names);
    const Json stored = summary["ranking"];
    if (metrics.empty() || metrics == std::vector{stored.value("metric", "")}) return;
    criteria.rank_by = metrics[0];
    if (stored.at("metric") == metrics[0] && stored.contains("higher_is_better"))
      criteria.higher_is_better = stored["higher_is_better"].get<bool>();
    criteria.baseline = stored_baseline();
    const Json decision = summary.value("decision", Json::object());
    const auto setting = [this, points = group_by_point(runs)](std::size_t design,
                                                               const std::string& pointer) {
      const Json& config = configs[static_cast<std::size_t>(points[design].runs[0] - runs.data())];
      const Json::json_pointer at{pointer};
      return config.contains(at) ? json_text(config[at]) : "";
    };
    const std::string ranked = rank_and_summarize_designs(
        criteria, {.show = metrics,
                   .setting = setting,
                   .writes = summary.value("write_operations", std::vector<std::string>{})});
    if (ranked.empty()) return;
    summary["answer"] = ranked;
    // Charts and their files are named after these.
    for (const char* name : {"names", "factors", "legend"}) {
      if (decision.contains(name)) summary["decision"][name] = decision[name];
    }
  }
};

Result result_of_stored(const StoredResults& stored) {
  const Json& json = *stored.json;
  Result result;
  result.config = json_text(json.at("config"));
  result.metrics = stored.metrics;
  result.max_throughputs = stored.runs[0].max_throughputs;
  result.throughput = stored.runs[0].throughput;
  result.summary = stored.runs[0].summary;
  if (json.contains("given"))
    result.given = std::make_shared<const std::string>(json_text(json["given"]));
  if (json.contains("sampling")) result.sampling = json_text(json["sampling"]);
  for (const Json& v : json.at("expect")) {
    result.expect.push_back({v.at("metric").get<std::string>(), v.at("text").get<std::string>(),
                             v.at("passed").get<bool>()});
  }
  return result;
}

/// The `answer` of a single result, and the `facts` that it lacks: the harms that an authored or
/// earlier answer omits, or the values behind a verdict on placements.
Json answer_and_facts(const StoredResults& stored) {
  const Result result = result_of_stored(stored);
  std::string answer = stored.json->value("answer", "");
  if (answer.empty()) answer = run_summary_text(result);
  const std::string verdict = is_study_result(result) ? placement_verdict(result) : "";
  if (!verdict.empty() && answer.find(verdict) != answer.npos) {
    std::vector<std::string> facts = study_summary(result, Verbosity::normal).summary_lines();
    facts.pop_back();
    return {{"answer", verdict}, {"facts", facts}};
  }
  const Ranking ranking = rank_designs(stored.runs, {});
  std::vector<std::string> facts = harm_lines_of_design(ranking, 0);
  std::erase_if(facts, [&](const std::string& line) {
    return answer.contains(line.substr(line.find(": ") + 2));
  });
  if (facts.empty()) return {{"answer", answer}};
  return {{"answer", answer}, {"facts", facts}};
}

/// The tables and values that the terminal prints of a single result. None of a lab study that
/// compares no placements, or if an old result lacks their metrics. A run of a sweep stores none,
/// so they are derived, without the bottleneck.
Json findings_of(const StoredResults& stored, std::span<const Expectation> slo) try {
  if (const auto own = "/run/setup/findings"_json_pointer; stored.json->contains(own))
    return stored.json->at(own);
  const Result result = result_of_stored(stored);
  if (is_study_result(result) && placement_verdict(result).empty()) return Json::array();
  return run_document(result, {.slo = slo}).findings_json();
} catch (const nlohmann::json::exception&) {
  return Json::array();
}

/// The settings in which flattened configs differ. Nullopt if there are more than three, or if only
/// some configs have a setting, such as a cache or a crash.
std::optional<std::vector<std::string>> differing_settings_if_at_most_three(
    const std::vector<Json>& configs) {
  std::vector<std::string> settings;
  for (const Json& config : configs) {
    if (config.size() != configs[0].size()) return std::nullopt;
    for (const auto& [pointer, value] : configs[0].items()) {
      if (!config.contains(pointer)) return std::nullopt;
      if (config[pointer] != value) append_unique(settings, pointer);
    }
  }
  return settings.size() > 3 ? std::nullopt : std::optional{settings};
}

/// Makes single results the points of a sweep; results that differ only in the seed are runs of one
/// point. A point is identified by the few settings that differ, or else by the name of its file.
void group_results_into_sweep_points(SectionRuns& section, const std::vector<std::string>& names,
                                     const RankingCriteria& criteria) {
  std::vector<Json> configs;
  std::vector<Json> conditions;
  for (const Json& config : section.configs) {
    configs.push_back(config.flatten());
    configs.back().erase("/seed");
    Json& condition = conditions.emplace_back();
    for (const auto& [setting, value] : configs.back().items()) {
      if (criteria.is_condition(setting)) condition[setting] = value;
    }
  }
  const auto settings = differing_settings_if_at_most_three(configs);
  const auto first_equal = [&](const std::vector<Json>& all, std::size_t i) {
    return names[static_cast<std::size_t>(std::ranges::find(all, all[i]) - all.begin())];
  };
  for (std::size_t i = 0; i < configs.size(); ++i) {
    Selection& point = section.runs[i].point;
    if (settings) {
      for (const std::string& s : *settings) point.emplace_back(s, json_text(configs[i][s]));
      continue;
    }
    point.emplace_back(kPointName, json_text(Json(first_equal(configs, i))));
    // This placeholder keeps the ranking from comparing designs under different conditions.
    if (std::ranges::count(conditions, conditions[0]) == std::ssize(conditions)) continue;
    point.emplace_back("/workload", json_text(Json("conditions of " + first_equal(conditions, i))));
  }
}

Json side_by_side_section(SectionRuns section, const RankingCriteria& criteria,
                          const std::vector<std::string>& metrics) {
  constexpr std::size_t kMaxAnswers = 4;
  std::vector<std::string> files;
  for (const RunRecord& run : section.runs) files.push_back(run.file);
  const std::vector<std::string> names = unique_file_stems(files);
  for (RunRecord& run : section.runs) {  // a single run only estimates its max throughput
    if (run.max_throughputs.empty()) run.throughput = std::make_shared<const MeasuredThroughput>();
  }
  group_results_into_sweep_points(section, names, criteria);
  section.add_sweep_point_comparison();
  if (files.size() > 1) {
    if (section.summary.contains("setup")) section.summary["setup"]["of"] = names[0];
    std::vector<std::string> answers;
    for (std::size_t i = 0; i < files.size(); ++i) {
      const std::string name = selection_text(section.runs[i].point);
      if (section.answers[i].empty()) continue;
      answers.push_back((name.empty() ? names[i] : name) + ": " + section.answers[i]);
    }
    const std::string ranked = section.rank_and_summarize_designs(criteria);
    section.summary["answer"] = files.size() > kMaxAnswers ? ranked : as_sentences(answers);
  }
  section.add_named_metrics(metrics);
  section.rank_by_named_metrics(metrics, criteria);
  return report_section(section.summary, section.runs, section.charts);
}

/// Reads results into sections, and lists the unreadable ones.
class ReportReader {
 public:
  ReportReader(const Registries* registries, const std::vector<std::string>& metrics)
      : registries_(registries), metrics_(metrics) {
    if (registries != nullptr) default_criteria_.roles = Scenario::setting_roles(*registries);
  }

  void add(const std::string& path) {
    std::error_code unknown;
    if (!std::filesystem::is_directory(path, unknown)) {
      read_or_record_error(path, [&] { add_file(path); });
    } else if (is_sweep_folder(path)) {
      read_or_record_error(path, [&] { add_sweep(path); });
      for (const std::filesystem::path& inner : visible_entries_in(path)) {
        if (is_sweep_folder(inner)) add(inner.string());
      }
    } else {
      add_folder(path);
    }
  }

  ReportData finish() && {
    if (sections_.empty()) throw UsageError(left_out_);
    add_sections_of_single_results();
    add_distinct_titles(sections_, paths_);
    return {json_text(
                Json{{"format", kStoredFormat}, {"left_out", left_out_}, {"sections", sections_}}),
            left_out_};
  }

 private:
  /// The max results per report; more would make the page slow to build and open.
  static constexpr std::size_t kMaxResults = 2000;

  void add_section(Json section, const std::string& path) {
    sections_.push_back(std::move(section));
    paths_.push_back(path);
  }

  /// Puts each group of related results in the place of its first, and frees the other places.
  void add_sections_of_single_results() {
    std::vector<Json> configs;
    std::vector<std::string> questions;
    for (const auto& [index, single] : singles_) {
      configs.push_back(single.configs[0]);
      questions.push_back(single.summary.value("question", ""));
    }
    for (const std::vector<std::size_t>& group : group_related_results(configs, questions)) {
      auto& [index, first] = singles_[group[0]];
      for (const std::size_t other : std::span{group}.subspan(1))
        first.merge(std::move(singles_[other].second));
      if (group.size() == 1) add_sharding_plan(first, paths_[index]);
      sections_[index] = side_by_side_section(std::move(first), default_criteria_, metrics_);
    }
    for (std::size_t i = sections_.size(); i-- > 0;) {
      if (!sections_[i].is_null()) continue;
      sections_.erase(sections_.begin() + static_cast<std::ptrdiff_t>(i));
      paths_.erase(paths_.begin() + static_cast<std::ptrdiff_t>(i));
    }
  }

  void add_sharding_plan(SectionRuns& single, const std::string& path) {
    const Json tables = single.configs[0].value("/table/tables"_json_pointer, Json{});
    if (registries_ == nullptr || tables.empty()) return;
    read_or_record_error(path, [&] {
      single.summary["sharding"] =
          advisor::plan_summary(*load_config(path, {}, *registries_).first);
    });
  }

  template <class Read>
  void read_or_record_error(const std::string& path, const Read& read) {
    if (results_ == kMaxResults) return;
    try {
      read();
    } catch (const UsageError& e) {
      for (const std::string& m : e.messages()) left_out_.push_back(m);
    } catch (const nlohmann::json::exception&) {
      left_out_.push_back(fmt::format(
          "{0}: is from another version of shardsim and lacks data that a report needs; rerun it "
          "(shardsim run {0} --out NEW)",
          path));
    }
  }

  StoredResults load_result_noting_count_limit(const std::string& path) {
    if (++results_ == kMaxResults) {
      left_out_.push_back(
          fmt::format("all results after {}: a report reads at most {}", path, kMaxResults));
    }
    return load_results(path);
  }

  /// Its subfolders and JSON files, sorted.
  static std::vector<std::filesystem::path> visible_entries_in(const std::string& folder) {
    std::vector<std::filesystem::path> paths;
    std::error_code error;
    for (const auto& entry : std::filesystem::directory_iterator{folder, error}) {
      if (entry.path().filename().string().starts_with('.')) continue;
      if (entry.is_directory(error) || entry.path().extension() == ".json") paths.push_back(entry);
    }
    std::ranges::sort(paths);
    return paths;
  }

  void add_folder(const std::string& folder) {
    const std::vector<std::filesystem::path> paths = visible_entries_in(folder);
    for (const std::filesystem::path& path : paths) add(path.string());
    if (has_unfinished_sweep(folder))
      left_out_.push_back(folder + ": the rest of an unfinished sweep; rerun it to complete it");
    if (!paths.empty()) return;
    left_out_.push_back(folder +
                        ": has no results; \"shardsim run CONFIG --out PATH\" writes some");
  }

  void add_sweep(const std::string& folder) {
    const StoredResults sweep = load_results(folder);
    Json config = Json::object();
    config.merge_patch(sweep.json->value("config", config));  // without the nulls of `extends`
    RankingCriteria criteria = default_criteria_;
    criteria.matters = config.value("matters", criteria.matters);
    const auto slo = sweep.json->value("objective", std::vector<std::string>{});
    if (registries_ != nullptr && !slo.empty()) {
      read_or_record_error(folder,
                           [&] { criteria.objective = read_objective(slo, folder, *registries_); });
    }
    SectionRuns section{*sweep.json};
    std::vector<Result> studies;
    for (const RunRecord& run : sweep.runs) {
      if (!std::filesystem::path{run.file}.has_filename()) continue;  // the run failed
      read_or_record_error(run.file, [&] {
        const StoredResults one = load_result_noting_count_limit(run.file);
        const bool is_drawn = sweep.json->contains("scorecards") ||
                              !std::ranges::contains(section.runs, run.point, &RunRecord::point);
        section.add(one, run.point,
                    is_drawn ? run_chart_data(one.metrics.json(), one.json->at("config")) : Json{});
        if (metrics_.empty() && one.metrics.json().contains("strategies"))
          studies.push_back(result_of_stored(one));
      });
    }
    if (Json placements = placement_sweep_section(section.summary, section.runs, studies);
        !placements.is_null())
      return add_section(std::move(placements), folder);
    // A generated answer gives way to the ranking.
    if (!section.summary.contains("ranking")) {
      const std::string ranked = section.rank_and_summarize_designs(criteria);
      const bool authored = config.contains("answer") || !section.summary.at("expect").empty();
      if (!authored && !ranked.empty()) section.summary["answer"] = ranked;
    }
    section.add_named_metrics(metrics_);
    const std::vector<std::string> uncited = section.add_uncited_trade_off_metrics();
    section.rank_by_named_metrics(metrics_, criteria);
    Json json = report_section(section.summary, section.runs, section.charts, criteria.objective);
    for (Json& metric : json.at("metrics")) {
      if (std::ranges::contains(uncited, metric.at("pointer").get<std::string>()))
        metric["only_in_files"] = true;
    }
    add_section(std::move(json), folder);
  }

  void add_file(const std::string& path) {
    const std::string text = read_stored_json(path);
    if (const auto sections = member_text(text, "sections")) {
      for (Json& section : Json::parse(*sections)) add_section(std::move(section), path);
    } else if (member_text(text, "strategies") && member_text(text, "objective")) {
      add_section(capacity_report_section(Json::parse(text)), path);
    } else {
      add_result(load_result_noting_count_limit(path));
    }
  }

  void add_result(const StoredResults& result) {
    const Json& metrics = result.metrics.json();
    const Json& config = result.json->at("config");
    Json summary = answer_and_facts(result);
    const std::string answer = summary["answer"];
    summary["warnings"] = stored_warnings_json(*result.json);
    const auto bounds = config.value("/recovery/slo"_json_pointer, std::vector<std::string>{});
    const std::vector<Expectation> slo = registries_ == nullptr
                                             ? std::vector<Expectation>{}
                                             : read_objective(bounds, result.path, *registries_);
    if (Json findings = findings_of(result, slo); !findings.empty())
      summary["findings"] = std::move(findings);
    for (const char* name : {"name", "question", "expect"}) summary[name] = result.json->at(name);
    if (const auto setup = "/run/setup"_json_pointer; result.json->contains(setup)) {
      summary["setup"] = result.json->at(setup);
      if (summary["setup"].is_object()) summary["setup"].erase("findings");
    }
    if (const StudiedStrategies study = compared_placements(metrics, config); !study.runs.empty()) {
      summary["compared"] = compared_json(study.runs, placement_metrics(), kDefaultAlpha);
      return add_section(report_section(summary, study.runs, study.shown), result.path);
    }
    if (result.json->contains("not_modeled"))
      summary["not_modeled"] = result.json->at("not_modeled");
    Json charts = run_chart_data(metrics, config);
    charts.update(placement_charts_if_single_strategy(metrics, config));
    SectionRuns single{.summary = std::move(summary), .answers = {answer}};
    single.add(result, {}, std::move(charts));
    singles_.emplace_back(sections_.size(), std::move(single));
    add_section({}, result.path);
  }

  const Registries* registries_;
  const std::vector<std::string>& metrics_;
  RankingCriteria default_criteria_;
  std::vector<Json> sections_;
  std::vector<std::string> paths_;  ///< of each section's results
  /// Single results, each with the index of an empty section that finish() may fill in.
  std::vector<std::pair<std::size_t, SectionRuns>> singles_;
  std::vector<std::string> left_out_;
  std::size_t results_{};
};

/// Appends JSON with numbers rounded as in results. In the outermost `expanded_depth` levels, each
/// member has its own line.
void append_multiline_json(std::string& text, const Json& json, int expanded_depth) {
  if (!json.is_structured() || json.empty()) {
    text += json.is_number_float() ? number_text(json.get<double>()) : json_text(json);
    return;
  }
  const std::string line = expanded_depth > 0 ? "\n" : "";
  const char* separator = json.is_array() ? "[" : "{";
  for (const auto& [key, value] : json.items()) {
    text += separator + line + (json.is_object() ? json_text(Json(key)) + ":" : "");
    append_multiline_json(text, value, expanded_depth - 1);
    separator = ",";
  }
  text += line + (json.is_array() ? "]" : "}");
}

/// `search` tells this result from an export, which `report --data` may replace.
std::string single_section_data_file(Json section) {
  const Json all{{"format", kStoredFormat},
                 {"search", true},
                 {"left_out", Json::array()},
                 {"sections", Json::array({std::move(section)})}};
  return report_json({.json = json_text(all), .left_out = {}});
}

}  // namespace

ReportData load_report_data(const std::vector<std::string>& paths, const Registries* registries,
                            const std::vector<std::string>& metrics) {
  ReportReader reader{registries, metrics};
  for (const std::string& path : paths) reader.add(path);
  return std::move(reader).finish();
}

std::string format_search_report_file(Json summary) {
  Json section = report_section(summary, {}, {});
  for (const char* chart : {"load", "turns", "slowest_requests"}) {
    if (summary.contains(chart)) section[chart] = std::move(summary[chart]);
  }
  return single_section_data_file(std::move(section));
}

std::string format_capacity_report_file(const Json& capacity, const Json& members) {
  Json section = capacity_report_section(capacity);
  section.update(members);
  return single_section_data_file(std::move(section));
}

std::string report_json(const ReportData& data) {
  std::string text;
  append_multiline_json(text, Json::parse(data.json), 4);  // down to the members of each point
  return text + "\n";
}

}  // namespace shardsim
