#include "sim/tools/report/report_study.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <functional>
#include <nlohmann/json.hpp>

#include "sim/config/json_text.h"
#include "sim/tools/output/metric_text.h"
#include "sim/tools/runs/result_file.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

/// The metrics by which strategies are compared, as pointers into an entry of the result's
/// `strategies`.
constexpr std::array<const char*, 4> kStudyMetrics{"/add/keys_moved_fraction",
                                                   "/remove/keys_moved_fraction",
                                                   "/load/max_over_mean", "/memory_bytes"};
/// Only studies that compare placements have this metric.
const Json::json_pointer kAddMoves{"/strategies/0/add/keys_moved_fraction"};
constexpr const char* kOfStrategies = "/metrics/strategies";
constexpr std::string_view kThe = "the ";  ///< titles leave out this word at the beginning

/// Each node's load as a multiple of the mean, the largest first.
Json load_by_node(const Json& load) {
  std::vector<double> loads = load.at("shares").get<std::vector<double>>();
  const auto nodes = static_cast<double>(loads.size());
  for (double& share : loads) share = std::round(share * nodes * 1e4) / 1e4;
  std::ranges::sort(loads, std::greater{});
  return {{"loads", loads},
          {"quantiles", false},
          {"best", load.at("best")},
          {"chance", load.at("chance")}};
}

/// Numbers with four digits, which are enough for a drawing. None where a result of an earlier
/// version has none.
Json drawn(const Json& from, const char* pointer) {
  const Json::json_pointer at{pointer};
  Json numbers = from.contains(at) ? from.at(at) : Json::array();
  for (Json& n : numbers) n = std::round(n.get<double>() * 1e6) / 1e6;
  return numbers;
}

/// What moves between which nodes: rows of { from, to, part of all copies }.
Json drawn_moves(const Json& change) {
  Json rows = change.value("moves", Json::array());
  for (Json& row : rows) row[2] = std::round(row[2].get<double>() * 1e6) / 1e6;
  return {{"nodes", change.at("nodes")}, {"moves", rows}};
}

/// The settings of the study with which the page's laboratory begins, below the results. `settings`
/// are those of the strategy, as "virtual_nodes=16 tokens=random".
Json studied_with(const Json& strategy, const Json& config) {
  const Json lab = config.value("lab", Json::object());
  Json with{{"settings", strategy.at("settings")}};
  for (const char* name : {"keys", "zipf", "replicas", "salt"}) {
    if (lab.contains(name)) with[name] = lab[name];
  }
  with["own_keys"] = !lab.value("key_file", "").empty();
  return with;
}

/// What each node has of the keys and of the load, and which keys move. `metrics` are those of the
/// whole study.
Json placed_by(const Json& strategy, const Json& metrics, const Json& config) {
  const Json::json_pointer weights{"/lab/weights"};
  const Json::json_pointer salts{"/hot_keys/0/reads_after_salting"};
  Json placed{{"strategy", strategy.at("strategy")},
              {"nodes", metrics.at("nodes")},  // of more than 1,000, the others are quantiles
              {"even", !config.contains(weights) || config.at(weights).empty()},
              {"hot_keys", metrics.value("hot_key_count", Json{})},
              {"keys", drawn(strategy, "/keys/shares")},
              {"load", drawn(strategy, "/load/shares")},
              {"hot", drawn(strategy, "/load/hot_shares")}};
  if (metrics.value("salted_keys", 0) > 0 && metrics.contains(salts)) {
    placed["salts"] = metrics.at(salts);
    placed["reads_per_read"] = metrics.at("reads_per_read");
    placed["salted"] = drawn(strategy, "/salted_load/shares");
    placed["salted_hot"] = drawn(strategy, "/salted_load/hot_shares");
  }
  for (const char* change : {"add", "remove"}) placed[change] = drawn_moves(strategy.at(change));
  placed["with"] = studied_with(strategy, config);
  return placed;
}

/// What the report draws of a strategy: where keys are, what moves, and the ring.
Json drawn_of(const Json& strategy, const Json& metrics, const Json& config) {
  Json ring{{"before", strategy.at("arcs")}, {"after", strategy.at("add").at("arcs")}};
  if (const Json keys = strategy.value("each_key", Json{}); !keys.empty()) ring["keys"] = keys;
  return {{"placed", placed_by(strategy, metrics, config)}, {"ring", std::move(ring)}};
}

}  // namespace

Json load_of_only_strategy(const Json& metrics) {
  const Json::json_pointer load{"/strategies/0/salted_load"};
  if (!metrics.contains(load) || metrics.at("strategies").size() > 1) return {};
  return load_by_node(metrics.at(load));
}

Json drawn_of_only_strategy(const Json& metrics, const Json& config) {
  const bool one = !load_of_only_strategy(metrics).is_null() && metrics.contains(kAddMoves);
  return one ? drawn_of(metrics.at("strategies")[0], metrics, config) : Json::object();
}

StudiedStrategies studied_strategies(const Json& metrics, const Json& config) {
  StudiedStrategies all;
  if (!metrics.contains(kAddMoves) || metrics.at("strategies").size() < 2) return all;
  for (const Json& strategy : metrics.at("strategies")) {
    const auto settings = strategy.at("settings").get<std::string>();
    const std::string name =
        strategy.at("strategy").get<std::string>() + (settings.empty() ? "" : ", ") + settings;
    RunRecord& run = all.runs.emplace_back();
    run.values = {{"/strategy", json_text(Json(name))}};
    for (const char* metric : kStudyMetrics) {
      const auto number = number_of_json(strategy.at(Json::json_pointer{metric}));
      run.numbers.emplace(std::string{kOfStrategies} + metric, number.value_or(NAN));
    }
    Json& shown = all.shown.emplace_back(drawn_of(strategy, metrics, config));
    shown["nodes"] = load_by_node(strategy.at("load"));
  }
  return all;
}

std::vector<std::string> study_metrics() {
  std::vector<std::string> metrics;
  for (const char* metric : kStudyMetrics) metrics.push_back(std::string{kOfStrategies} + metric);
  return metrics;
}

std::string metric_of_first_strategy(const std::string& metric) {
  for (const char* name : kStudyMetrics) {
    if (metric == std::string{kOfStrategies} + name) {
      return std::string{kOfStrategies} + "/0" + name;
    }
  }
  return metric;
}

std::string study_phrase(const std::string& metric) {
  const std::string first = metric_of_first_strategy(metric);
  return first == metric ? std::string{} : phrase_of_any_entry(first).substr(kThe.size());
}

}  // namespace shardsim
