#include "sim/tools/sweep/config_check.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <functional>
#include <nlohmann/json.hpp>
#include <numeric>
#include <set>

#include "sim/config/readable.h"
#include "sim/tools/config/schema_cost.h"
#include "sim/tools/output/assessment_output.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/sweep/command_cost.h"
#include "sim/tools/sweep/run_sweep.h"

namespace shardsim {

namespace {

void estimate_events_and_memory(const ConfigFile& config, const std::vector<RunEstimate>& points,
                                ConfigCheck& check) {
  ConfigCost& cost = *check.cost;
  const SchemaCost schema = schema_cost(config);
  std::vector<double> bytes;
  for (const RunEstimate& point : points) {
    bytes.insert(bytes.end(), config.replications, point.memory_bytes + schema.bytes_per_thread);
    cost.events += config.replications * point.events;
  }
  std::ranges::sort(bytes, std::greater{});
  bytes.resize(cost.cores);
  cost.memory_bytes =
      std::accumulate(bytes.begin(), bytes.end(),
                      static_cast<double>(check.runs * check.max_passes) * schema.bytes_per_run);
}

/// Adds the events that a pilot run does not simulate.
void list_events_skipped_by_check(const Scenario& scenario, std::vector<std::string>& events) {
  for (const EventConfig& e : scenario.events) {
    if (e.crashes_nodes()) append_unique(events, "crashes");
    if (!e.restart.empty()) append_unique(events, "restarts");
    if (!e.caches().empty()) append_unique(events, "the loss of caches");
    if (!e.pause.empty()) append_unique(events, "pauses");
    if (e.has_partition || !e.cut_off.empty()) append_unique(events, "network partitions");
    if (e.loss) append_unique(events, "packet loss");
    if (!e.resize.empty()) append_unique(events, "resizing");
    if (e.changes_membership()) append_unique(events, "rebalancing");
  }
  if (!scenario.faults.empty()) append_unique(events, "random faults");
  if (scenario.cluster.autoscaling.on) append_unique(events, "autoscaling");
  if (scenario.system_properties().has_planner) append_unique(events, "planners");
}

std::vector<std::string> describe_what_check_skips(const ConfigFile& config) {
  std::vector<std::string> events;
  std::set<const SystemKind*> systems;
  for (std::size_t run = 0; run < config.runs(); run += config.replications) {
    const std::shared_ptr<const Scenario> scenario = config.known_scenario(run);
    if (scenario->study() != nullptr) continue;
    list_events_skipped_by_check(*scenario, events);
    systems.insert(&scenario->system());
  }
  std::vector<std::string> parts;
  if (!events.empty()) {
    parts.push_back(fmt::format("the effect of {}{}{}",
                                fmt::join(events.begin(), events.end() - 1, ", "),
                                events.size() > 1 ? " and " : "", events.back()));
  }
  if (std::ranges::any_of(config.points, &Point::closed_loop)) {
    parts.emplace_back("utilization in a closed loop");
  }
  for (const SystemKind* system : systems) {
    for (const MetricName& metric : system_specific_metric_names(*system)) {
      if (metric.background != Background::none) append_unique(parts, "background backlog");
    }
  }
  if (!config.expectations.empty()) parts.emplace_back("the expectations");
  if (!config.objective.empty()) parts.emplace_back("the SLO");
  return parts;
}

std::string format_range_or_value(const std::string& low, const std::string& high) {
  return low == high ? low : low + " to " + high;
}

std::string format_estimated_time_and_memory(const ConfigCheck& check) {
  if (!check.cost) return "no estimate of a study's time and memory";
  const ConfigCost& cost = *check.cost;
  const ExpectedTime time{.wall_s = cost.wall_s * check.min_passes,
                          .max_wall_s = cost.wall_s * check.max_passes,
                          .cores = cost.cores};
  return fmt::format("{} and {}", time.text(), readable_bytes(cost.memory_bytes));
}

}  // namespace

std::size_t ConfigCheck::count(Problem::Kind kind) const {
  return static_cast<std::size_t>(
      std::ranges::count(findings, severity_name({.kind = kind}), severity_name));
}

void check_config(ConfigFile& config, ConfigCheck& check) {
  check.runs = config.runs();
  for (const Problem& p : config.without_effect) check.findings.push_back({p});
  std::vector<RunEstimate> points;
  std::vector<ConfigWarning> warnings =
      choose_sampling_and_warn(config, points, PilotGoal::predict_load);
  const std::optional<RunLength> length = shortest_run_length(config, points);
  if (length) convert_estimates_to_length(*length, points, warnings);
  check.assessment = assess(config, {}, {}, std::move(warnings));
  std::ranges::copy(check.assessment.warnings, std::back_inserter(check.findings));
  check.not_checked = describe_what_check_skips(config);
  SweepShape shape{.adds_seeds = !config.replications_given};
  shape.options.run_length = length;
  const SweepCost cost = sweep_cost(config, points, shape);
  check.min_passes = cost.min_passes;
  check.max_passes = cost.max_passes;
  if (config.first->study() != nullptr) return check.cost.reset();
  check.cost = {.wall_s = cost.time.wall_s / cost.min_passes, .cores = cost.time.cores};
  estimate_events_and_memory(config, points, check);
}

std::string_view severity_name(const Problem& problem) {
  if (problem.kind == Problem::Kind::error) return "error";
  return problem.kind == Problem::Kind::warning ? "warning" : "note";
}

std::string format_warning_with_sweep_point(const ConfigWarning& finding) {
  const std::string point = full_selection_text(finding.point);
  return point.empty() ? finding.text() : fmt::format("{} ({})", finding.text(), point);
}

Document check_document(const ConfigCheck& check) {
  const auto warnings = static_cast<double>(check.count(Problem::Kind::warning));
  const std::size_t max_runs = check.runs * check.max_passes;
  Document doc;
  doc.verbatim(fmt::format(
      "{}: {}, {}; {} {}, {}", check.file,
      warnings == 0 ? "no warning" : format_counted_noun(warnings, "warning"),
      format_counted_noun(static_cast<double>(check.count(Problem::Kind::note)), "note"),
      format_range_or_value(std::to_string(check.runs * check.min_passes),
                            std::to_string(max_runs)),
      max_runs == 1 ? "run" : "runs", format_estimated_time_and_memory(check)));
  doc.append(not_modeled_document(check.assessment.omissions));
  if (check.not_checked.empty()) return doc;
  return doc.verbatim(
      fmt::format("Not checked: {} (run the config)", fmt::join(check.not_checked, "; ")));
}

nlohmann::ordered_json check_json(const ConfigCheck& check) {
  nlohmann::ordered_json findings = nlohmann::ordered_json::array();
  for (const ConfigWarning& f : check.findings) {
    findings.push_back({{"kind", severity_name(f)}, {"text", format_warning_with_sweep_point(f)}});
  }
  nlohmann::ordered_json estimate;
  if (check.cost) {
    estimate = {{"wall_s", check.cost->wall_s * check.min_passes},
                {"most_wall_s", check.cost->wall_s * check.max_passes},
                {"cores", check.cost->cores},
                {"memory_bytes", check.cost->memory_bytes},
                {"events", check.cost->events}};
  }
  return {{"config", check.file},
          {"findings", findings},
          {"runs", check.runs},
          {"estimate", estimate},
          {"not_checked", check.not_checked},
          {"assessment", caveats_json(check.assessment)}};
}

}  // namespace shardsim
