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
#include "sim/metrics/run_metrics.h"
#include "sim/scenario/run.h"
#include "sim/scenario/run_estimate.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/config/point_selection.h"
#include "sim/tools/output/scorecard_text.h"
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

ConfigFile config_of_cell(const PageJson& cell) {
  static const Registries registries{
      .placements = built_in_placements(),
      .systems = {&kv_store, &time_series, &feed, &video_store, &analytics, &orders},
      .workload_parts = built_in_workload_parts(),
      .make_workload = &make_built_in_workload_factory};
  const ProblemFile& file = problem_file_named(cell.at("problem"));
  ConfigOverrides overrides{.set = cell.value("set", std::vector<std::string>{}),
                            .built_in = true,
                            .is_design_problem = true};
  overrides.set.push_back(fmt::format("{}=[{}]", kSelectedDesigns, json_text(cell.at("design"))));
  overrides.set.push_back(
      fmt::format("{}=[{}]", kSelectedChallenges, json_text(cell.at("challenge"))));
  ConfigFile config = config_from_text(std::string{file.text}, fmt::format("{}.json", file.name),
                                       overrides, registries);
  if (config.runs() != 1)
    throw UsageError(fmt::format("these settings make {} runs; the page shows one", config.runs()));
  return config;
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
    replay.observe(now);
    progress(now);
  };
  const RunResult result = run_scenario(scenario, {.progress = observe});
  const RunRecord run{
      .point = cell.config.points[0].values,
      .status = RunStatus::ok,
      .metrics = MetricValues{RunMetrics::with_demand(result.metrics, result.demand), {}}};
  ScorecardCell judged = judge_challenge_run(run);
  judged.point = 0;
  judged.is_applicable = cell.config.notes.inapplicable.empty();
  const Ranking ranking{.points = {{.values = run.point, .runs = {&run}}}};
  std::string verdict = challenge_run_line(run);
  if (!judged.is_applicable)
    verdict += "; the challenge does not apply (n/a), since the design has no cache";
  const Scorecard card;
  const ScorecardText text{ranking, card};
  return json_text(PageJson{{"metrics", result.metrics},
                            {"holds", judged.holds()},
                            {"text", text.cell_text(judged)},
                            {"reason", text.cell_reason(judged)},
                            {"verdict", verdict},
                            {"warnings", warning_texts(cell, run)},
                            {"events", result.events},
                            {"replay", replay.json()}});
}

}  // namespace shardsim
