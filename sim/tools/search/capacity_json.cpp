#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "sim/tools/search/capacity.h"
#include "sim/tools/search/load_curve.h"
#include "sim/tools/search/load_probe.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

/// A design's name, and its error if it has no limit.
Json capacity_design_json(const SustainedLoad& limit) {
  Json design{{"name", limit.values.empty() ? "the cluster" : selection_text(limit.values)}};
  if (!limit.error.empty()) design["error"] = limit.error;
  return design;
}

/// A design's max throughput with its confidence interval, or its minimum node count, where `low`
/// suffices under one seed and `high` under all.
Json capacity_limit_json(const SustainedLoad& limit) {
  const bool nodes = limit.nodes > 0;
  const double value = nodes ? limit.nodes : limit.limit.value;
  const double low = nodes ? std::ranges::min(limit.limits.values) : value - limit.limit.within;
  return {{"value", json_of_number(value)},
          {"low", json_of_number(low)},
          {"high", json_of_number(nodes ? value : value + limit.limit.within)}};
}

}  // namespace

Json capacity_json(const ConfigFile& config, const Capacities& found,
                   const CapacityOptions& options, const std::vector<std::string>& summary) {
  Json all{{"name", config.name}, {"objective", found.objective}};
  for (const SustainedLoad& c : found.points) {
    Json& design = all["strategies"].emplace_back(capacity_design_json(c));
    design[options.rate ? "nodes" : "rate_per_s"] = capacity_limit_json(c);
    design["letters"] = c.letters;
    design["breaks_first"] = c.breaks_first;
    design["hottest_utilisation"] = json_of_number(c.hottest_utilisation);
    design["mean_utilisation"] = json_of_number(c.mean_utilisation);
    design["live_utilisation"] = json_of_number(c.live_utilization);
    design["even_load_nodes"] = c.error.empty() ? Json(c.even_load_nodes) : Json();
    design["headroom"] = json_of_number(c.headroom);
  }
  for (const char* key : {"even_load_nodes", "headroom"}) {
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
    design["limit"] = capacity_limit_json(c);
    limits.push_back({i * config.replications, c.limit.value, c.limits.values});
  }
  const auto curves = load_curves(
      config, limits,
      {.events = !options.objective.empty(), .jobs = options.jobs, .progress = options.progress});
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
  return {{"today", json_of_number(LoadProbe{config, 0}.rate())},
          {"bounds", std::move(bounds)},
          {"designs", std::move(designs)}};
}

}  // namespace shardsim
