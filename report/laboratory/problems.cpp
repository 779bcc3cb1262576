#include "report/laboratory/problems.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>
#include <vector>

#include "models/placement/registry.h"
#include "models/systems.h"
#include "report/laboratory/replay.h"
#include "sim/config/json_text.h"
#include "sim/metrics/headline_metrics.h"
#include "sim/metrics/run_metrics.h"
#include "sim/scenario/run.h"
#include "sim/scenario/run_estimate.h"
#include "sim/tools/config/built_in_problem.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/config/point_selection.h"
#include "sim/tools/output/ranking_summary.h"
#include "sim/tools/output/scorecard_text.h"
#include "sim/tools/output/sweep_findings.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/top_settings.h"
#include "sim/tools/runs/refuted_warnings.h"
#include "workloads/factory.h"

namespace shardsim {

namespace {

using PageJson = nlohmann::ordered_json;

const ProblemFile& problem_file_named(const std::string& name) {
  std::vector<std::string> names;
  for (const ProblemFile& file : problem_files()) {
    if (file.name == name) return file;
    names.emplace_back(file.name);
  }
  throw UsageError(unknown_selection_text("problem", JsonValue::of_string(name), names));
}

/// The config of a request's designs, in its challenge or its timeline.
ConfigFile config_of_request(const PageJson& request, const PageJson& designs) {
  static const Registries registries{
      .placements = built_in_placements(),
      .systems = {&kv_store, &time_series, &feed, &video_store, &analytics, &orders},
      .workload_parts = built_in_workload_parts(),
      .make_workload = &make_built_in_workload_factory};
  const ProblemFile& file = problem_file_named(request.at("problem"));
  ConfigOverrides overrides{.set = request.value("set", std::vector<std::string>{}),
                            .built_in = true,
                            .is_design_problem = true};
  overrides.set.push_back(fmt::format("{}={}", kSelectedDesigns, json_text(designs)));
  overrides.set.push_back(
      request.contains("at")
          ? fmt::format("{}={}", kTimelineSetting, json_text(request["at"]))
          : fmt::format("{}=[{}]", kSelectedChallenges, json_text(request.at("challenge"))));
  ConfigFile config = config_from_text(std::string{file.text}, fmt::format("{}.json", file.name),
                                       overrides, registries);
  if (config.runs() != designs.size()) {
    throw UsageError(fmt::format("these settings make {} runs; the page shows one of each design",
                                 config.runs()));
  }
  return config;
}

ConfigFile config_of_cell(const PageJson& cell) {
  return config_of_request(cell, PageJson::array({cell.at("design")}));
}

RunRecord record_of(const Point& point, const std::string& metrics, const std::string& demand) {
  return {.point = point.values,
          .seed = point.seed,
          .status = RunStatus::ok,
          .metrics = MetricValues{RunMetrics::with_demand(metrics, demand), {}}};
}

Ranking ranking_of(const ConfigFile& config, std::span<const RunRecord> runs) {
  RankingCriteria criteria = config.ranking_criteria();
  criteria.omits_challenges = !config.omitted_challenges.empty();
  criteria.omits_designs = !config.omitted_designs.empty();
  criteria.notes = config.notes;
  return rank_designs(runs, criteria);
}

struct CheckedCell {
  explicit CheckedCell(std::string_view text)
      : request(text),
        config(config_of_cell(PageJson::parse(text))),
        warnings(config_warnings(config, estimates, PilotGoal::detect_saturation)) {}

  std::string request;
  ConfigFile config;
  std::vector<RunEstimate> estimates;
  std::vector<ConfigWarning> warnings;
};

/// Keeps the last cell, so that its plan and its run share one pilot run.
const CheckedCell& checked_cell(std::string_view request) {
  static std::optional<CheckedCell> last;
  if (!last || last->request != request) last.emplace(request);
  return *last;
}

/// Empty without a join or a node removal.
std::string moves_line(const MetricValues& run) {
  const double ideal = run["/metrics/challenge/ideal_over_all"];
  if (!(ideal > 0)) return {};
  return fmt::format("{} of the data moves; the ideal is {}", format_percent(run[kChallengeMoved]),
                     format_percent(ideal));
}

std::vector<std::string> warning_texts(const CheckedCell& cell, const RunRecord& run) {
  std::vector<Problem> all = cell.config.without_effect;
  for (const Problem& p : warnings_after_runs(cell.config, cell.warnings, {&run, 1}))
    all.push_back(p);
  std::vector<std::string> texts;
  for (Problem& p : all) {
    p.place.clear();
    if (p.kind == Problem::Kind::warning) texts.push_back(p.text());
  }
  return texts;
}

}  // namespace

JsonValue built_in_config_of_system(std::string_view system) {
  const std::string name{system};
  return parse_json(problem_file_named(name).text, name);
}

std::string problems_json() {
  PageJson all = PageJson::array();
  for (const ProblemFile& problem : problem_files()) {
    const std::string name{problem.name};
    const PageJson file = PageJson::parse(compact_json_text(parse_json(problem.text, name)));
    PageJson entry{{"name", name}, {"question", file.at("question")}, {"file", file}};
    for (const char* list : {"designs", "challenges"}) {
      for (const auto& member : file.at(list).items()) entry[list].push_back(member.key());
    }
    all.push_back(std::move(entry));
  }
  return json_text(all);
}

std::string plan_cell(std::string_view request) {
  const CheckedCell& cell = checked_cell(request);
  const Scenario& scenario = *cell.config.first;
  return json_text(
      PageJson{{"config", PageJson::parse(compact_json_text(cell.config.points[0].config))},
               {"nodes", scenario.cluster.nodes},
               {"duration_s", seconds(scenario.duration)},
               {"requests", cell.estimates[0].requests},
               {"events", cell.estimates[0].events}});
}

std::string run_cell(std::string_view request,
                     const std::function<void(const RunProgress&)>& progress) {
  const CheckedCell& cell = checked_cell(request);
  const Scenario& scenario = *cell.config.first;
  NodeReplay replay{scenario.duration};
  const auto observe = [&](const RunProgress& now) {
    if (now.cluster == nullptr) return;  // the run has ended, and its demand is measured
    if (scenario.challenge.on) replay.observe(now);
    progress(now);
  };
  const RunResult result = run_scenario(scenario, {.progress = observe});
  const RunRecord run = record_of(cell.config.points[0], result.metrics, result.demand);
  PageJson answer{{"metrics", result.metrics},
                  {"demand", result.demand},
                  {"warnings", warning_texts(cell, run)},
                  {"events", result.events}};
  if (scenario.challenge.on) answer["replay"] = replay.json();
  return json_text(answer);
}

std::string compare_cells(std::string_view text) {
  const PageJson request = PageJson::parse(text);
  PageJson designs = PageJson::array();
  for (const auto& result : request.at("results").items()) designs.push_back(result.key());
  const ConfigFile config = config_of_request(request, designs);
  std::vector<RunRecord> runs;
  for (const Point& point : config.points) {
    const PageJson& result =
        request["results"].at(value_text(*selected_value(point.values, kPointName)));
    runs.push_back(record_of(point, result.at("metrics"), result.at("demand")));
  }
  const Ranking ranking = ranking_of(config, runs);
  PageJson all{{"findings", sweep_findings(ranking).findings_json()}};
  if (ranking.scorecards.empty()) {
    std::vector<RankingLine> lines =
        ranking_lines(ranking, DesignNames{ranking}, {.below_table = true}).lines;
    std::ranges::stable_partition(
        lines, [](const RankingLine& line) { return line.kind == RankingLine::Kind::verdict; });
    for (const RankingLine& line : lines) all["verdict"].push_back(line.text);
    return json_text(all);
  }
  const Scorecard& card = ranking.scorecards[0];
  const ScorecardText words{ranking, card};
  all["verdict"] = words.verdict();
  for (std::size_t d = 0; d < card.designs.size(); ++d) {
    const ScorecardCell& cell = card.designs[d].cells[0];
    all["cells"][value_text(*selected_value(card.designs[d].values, kPointName))] = {
        {"state", cell_state_name(cell.state)},
        {"mark", cell_mark_name(cell)},
        {"text", words.cell_text(cell)},
        {"reason", cell.holds() ? challenge_run_line(*cell.run) : words.cell_reason(cell)},
        {"moves", moves_line(cell.run->metrics)},
        {"trade_offs", cell.holds() ? words.trade_offs(d).text : ""}};
  }
  return json_text(all);
}

}  // namespace shardsim
