#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>

#include "sim/config/json_value.h"
#include "sim/tools/config/node_rate.h"
#include "sim/tools/output/assessment_output.h"
#include "sim/tools/output/capacity_document.h"
#include "sim/tools/output/sizing_output.h"
#include "sim/tools/results/migrate.h"
#include "sim/tools/search/capacity.h"
#include "sim/tools/search/load_curves.h"
#include "sim/tools/search/searched_design.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

/// A design's name, and its error if it has no limit.
Json capacity_design_json(const SustainedLoad& result) {
  Json design{{"name", result.values.empty() ? "the cluster" : selection_text(result.values)}};
  if (!result.error.empty()) design["error"] = result.error;
  return design;
}

Json range_json(double value, double low, double high) {
  return {{"value", json_of_number(value)},
          {"low", json_of_number(low)},
          {"high", json_of_number(high)}};
}

Json mean_rate_json(const SustainedLoad& result) {
  const Estimate& mean = result.limit;
  return range_json(mean.value, mean.value - mean.within, mean.value + mean.within);
}

/// The limit, and the trials that have found it. A rate ranges from the passing to the failing one.
void add_limit_to_design_json(const SustainedLoad& result, bool varies_nodes, Json& design) {
  const char* load = varies_nodes ? "nodes" : "rate_per_s";
  const double value = !result.error.empty() ? NAN : varies_nodes ? result.nodes : result.max_rate;
  design[load] =
      range_json(value, value, varies_nodes || std::isnan(value) ? value : result.failing_load);
  if (result.limits.values.size() > 1) design["mean_rate_per_s"] = mean_rate_json(result);
  design["limiting_challenge"] =
      result.limiting_challenge.empty() ? Json() : Json(result.limiting_challenge);
  design["fails_at"] = json_of_number(result.failing_load);
  if (!varies_nodes) design["rate_with_headroom_per_s"] = json_of_number(result.rate_with_headroom);
  if (!std::isnan(result.limit_of_other_checks))
    design[varies_nodes ? "nodes_of_other_checks" : "rate_of_other_checks_per_s"] =
        result.limit_of_other_checks;
  for (const ListedTrial& trial : result.trials) {
    design["trials"].push_back(
        {{"challenge", trial.challenge.empty() ? std::string{kNormalChallenge} : trial.challenge},
         {"replication", trial.seed},
         {load, json_of_number(trial.load)},
         {"holds", trial.failure.empty()},
         {"utilization", json_of_number(trial.utilization)},
         {"reason", trial.failure},
         {"screened", trial.is_screened}});
  }
}

}  // namespace

Json capacity_json(const ConfigFile& config, const Capacities& found,
                   const CapacityOptions& options, const std::vector<std::string>& summary) {
  Json all{{"format", kStoredFormat}, {"name", config.name}, {"objective", found.objective}};
  const SizingOutput sizing{config, found, options};
  for (const SustainedLoad& c : found.points) {
    Json& design = all["strategies"].emplace_back(capacity_design_json(c));
    add_limit_to_design_json(c, options.rate.has_value(), design);
    design["letters"] = c.letters;
    design["breaks_first"] = c.breaks_first;
    design["hottest_utilisation"] = json_of_number(c.hottest_utilisation);
    design["mean_utilisation"] = json_of_number(c.mean_utilisation);
    design["live_utilisation"] = json_of_number(c.live_utilization);
    design["even_load_nodes"] = c.even_load_nodes > 0 ? Json(c.even_load_nodes) : Json();
    design["headroom"] = json_of_number(c.headroom());
    design["load_margin"] = json_of_number(c.load_margin);
    if (c.is_estimate) design["estimate"] = true;
    if (c.nodes_per_shard > 1) design["nodes_per_shard"] = c.nodes_per_shard;
    if (const auto cores = c.metrics.find(kRouterCores))
      design["router_cores"] = json_of_number(*cores);
    if (!c.broken_limits.empty()) design["broken_limits"] = c.broken_limits;
    if (options.rate) design["sized"] = sizing.json_of(c);
  }
  if (!config.text.empty()) all["config"] = Json::parse(config.text, nullptr, false);
  all["set"] = config.set;
  all["challenges"] = config.challenges;
  all["omitted_challenges"] = config.omitted_challenges;
  all["impossible_challenges"] = config.notes.impossible_challenges;
  all["notes"] = config.notes.lines;
  all["tolerance"] = options.tolerance;
  for (const char* key : {"even_load_nodes", "headroom", "load_margin"}) {
    all[key] = found.best < found.points.size() ? all["strategies"][found.best][key] : Json();
  }
  if (!options.spare.any()) {
    Json& down = all["with_one_node_down"];  // null if it is unknown
    if (found.one_down) down = {{"nodes", found.one_down->nodes}, {"more", found.one_down->more}};
  }
  all["costs"] = Json::array();
  for (const CostEffect& c : found.costs) {
    all["costs"].push_back({{"setting", fmt::format("{}/{}", kServiceTimesSetting, c.name)},
                            {"cost_s", json_of_number(seconds(c.cost))},
                            {"rate_if_twice", json_of_number(c.if_twice)}});
  }
  all["summary"] = summary;
  all["answer"] = as_sentences(summary);
  all["best"] = found.best < found.points.size() ? Json(found.best) : Json();
  all["assessment"] = assessment_json(*found.assessment);
  return all;
}

Json load_curves_json(const ConfigFile& config, const Capacities& found,
                      const CapacityOptions& options) {
  Json bounds = Json::array();
  for (const Expectation& e : options.objective) {
    const std::vector<std::string> steps = split_json_pointer(e.metric);
    const bool latency = steps.size() == 5 && steps[1] == "ops" && steps[3] == "latency_us";
    if (!latency || !e.at_most) continue;
    bounds.push_back({{"operation", unescape_pointer_segment(steps[2])},
                      {"percentile", steps[4]},
                      {"at_most", *e.at_most}});
  }
  Json designs = Json::array();
  std::vector<LoadLimit> limits;
  for (std::size_t i = 0; i < found.points.size(); ++i) {
    const SustainedLoad& c = found.points[i];
    Json& design = designs.emplace_back(capacity_design_json(c));
    design["curve"] = Json::array();
    if (!c.error.empty()) continue;
    design["limit"] = mean_rate_json(c);
    limits.push_back({i * config.replications, c.limit.value, c.limits.values});
  }
  const bool events = !options.objective.empty();
  const auto curves = load_curves(config, limits, {events, options.jobs, options.progress});
  for (std::size_t i = 0; i < curves.size(); ++i) {
    for (const LoadPoint& at : curves[i]) {
      Json latencies = Json::object();
      for (const auto& [metric, us] : at.latencies) {
        const std::vector<std::string> steps = split_json_pointer(metric);
        latencies[steps[2]][steps[4]] = json_of_number(us);
      }
      designs[limits[i].point / config.replications]["curve"].push_back(
          {{"rate_per_s", json_of_number(at.rate_per_s)}, {"latency_us", std::move(latencies)}});
    }
  }
  return {{"today", json_of_number(SearchedDesign{config, 0}.rate())},
          {"bounds", std::move(bounds)},
          {"designs", std::move(designs)}};
}

}  // namespace shardsim
