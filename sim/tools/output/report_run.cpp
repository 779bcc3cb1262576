#include "sim/tools/output/report_run.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdlib>
#include <cstring>
#include <functional>
#include <nlohmann/json.hpp>

#include "sim/cluster/cluster_config.h"
#include "sim/config/json_text.h"
#include "sim/config/parse_double.h"
#include "sim/config/readable.h"
#include "sim/scenario/scenario.h"
#include "sim/tools/output/event_markers.h"
#include "sim/tools/results/bottleneck.h"
#include "sim/tools/results/metric_labels.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/metric_values.h"
#include "sim/tools/results/selection.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

/// Each node's failure domain, such as "region0/zone1/rack2". As in Topology, nodes beyond
/// `node_racks` go round-robin to the zones, and within a zone to its racks.
std::vector<std::string> failure_domain_names(const Json& config, std::size_t nodes) {
  const Json topology = config.value("/cluster/topology"_json_pointer, Json::object());
  const auto count = [&](const char* what) { return topology.value(what, 1u); };
  const std::size_t zones = std::size_t{count("regions")} * count("zones");
  // The rack of an autoscaled node does not follow from its number.
  const bool autoscales = config.value("/cluster/autoscaling"_json_pointer, Json{}).is_object();
  if (zones * count("racks") < 2 || autoscales) return {};
  auto all = topology.value("node_racks", std::vector<std::string>{});
  all.resize(std::min(all.size(), nodes));
  const Json replication = config.value("/store/replication"_json_pointer, Json::object());
  const TopologyConfig layout{
      .regions = count("regions"),
      .zones = count("zones"),
      .alternates_regions = all.empty() && replication.value("replica_sets", "") == "dedicated" &&
                            replication.value("replicas", 1) > 1 &&
                            replication.value("spread", "") == "region"};
  for (std::size_t node = all.size(); node < nodes; ++node) {
    const std::uint32_t zone = layout.zone_of_node(node);
    all.push_back(fmt::format("region{}/zone{}/rack{}", zone / layout.zones, zone % layout.zones,
                              node / zones % count("racks")));
  }
  return all;
}

std::size_t nodes_added_by_event(const Json& config, const Json& event) {
  const Json added = event.value("add_nodes", Json(0));
  if (added.is_number()) return added.get<std::size_t>();
  const Json replication = config.value("/store/replication"_json_pointer, Json::object());
  const bool dedicated = replication.value("replica_sets", "") == "dedicated";
  EventConfig join;
  join.add_percent = leading_double(added.get<std::string>()).value_or(0);
  join.resolve_percentages(config.at("cluster").at("nodes").get<std::uint32_t>(),
                           dedicated ? replication.value("replicas", 1u) : 1);
  return join.add_nodes.value_or(0);
}

/// The nodes that have joined before an event. Events of one time happen in the config's order.
std::size_t node_count_at_event(const Json& config, std::size_t index) {
  const Json markers = config_event_markers(config);
  const auto order = [&](std::size_t i) { return std::pair{markers[i].value("at_s", 0.0), i}; };
  const Json& events = config.at("events");
  auto count = config.at("cluster").at("nodes").get<std::size_t>();
  for (std::size_t i = 0; i < events.size(); ++i) {
    if (order(i) < order(index)) count += nodes_added_by_event(config, events[i]);
  }
  return count;
}

/// An outage spares the nodes that join after it begins.
std::vector<std::size_t> nodes_downed_by_events(const Json& config,
                                                const std::vector<std::string>& domains) {
  std::vector<std::size_t> down;
  const Json events = config.value("events", Json::array());
  for (std::size_t i = 0; i < events.size(); ++i) {
    const Json& event = events[i];
    for (const char* what : {"crash", "remove"}) {
      const Json nodes = event.value(what, Json::array());
      down.insert(down.end(), nodes.begin(), nodes.end());
    }
    for (const Json& place : event.value("outage", Json::array())) {
      const auto out = place.get<std::string>();
      const std::size_t present = std::min(domains.size(), node_count_at_event(config, i));
      for (std::size_t node = 0; node < present; ++node) {
        if ((domains[node] + "/").starts_with(out + "/")) down.push_back(node);
      }
    }
  }
  return down;
}

bool has_slow_nodes(const Json& config) {
  const auto any = [&config](const char* pointer, const auto& slows) {
    return std::ranges::any_of(config.value(Json::json_pointer{pointer}, Json::array()), slows);
  };
  return any("/events", [](const Json& e) { return e.contains("slow"); }) ||
         any("/faults", [](const Json& f) { return f.value("what", "") == "slow"; }) ||
         any("/cluster/classes", [](const Json& c) { return c.contains("speed"); });
}

/// Each node's load divided by the mean, in descending order, with its id and failure domain, and
/// the lower bound and random-hash baselines.
Json node_load_chart_data(const Json& metrics, const Json& config) {
  const Json::json_pointer at{"/hotspot/node"};
  if (!metrics.contains(at)) return node_load_chart_if_single_strategy(metrics);
  if (!metrics.at(at).contains("loads")) return {};
  const Json& node = metrics.at(at);
  const double mean = number_of_json(node.at("mean")).value_or(NAN);
  const bool quantiles = node.at("loads_by") == "quantile";
  std::vector<std::pair<double, std::size_t>> nodes;  // load and id
  for (const Json& load : node.at("loads")) {
    const double times = number_of_json(load).value_or(NAN) / mean;
    nodes.emplace_back(std::isfinite(times) ? std::round(times * 1e4) / 1e4 : NAN, nodes.size());
  }
  std::erase_if(nodes, [](const auto& n) { return std::isnan(n.first); });
  if (nodes.size() < 2) return {};
  std::ranges::stable_sort(nodes, std::greater{}, [](const auto& n) { return n.first; });
  Json all{{"loads", Json::array()},
           {"quantiles", quantiles},
           {"best", node.at("lower_bound")},
           {"chance", node.at("random_hash")}};
  for (const auto& [load, number] : nodes) all["loads"].push_back(load);
  if (!quantiles) {
    const std::vector<std::string> domains = failure_domain_names(config, node.at("loads").size());
    for (const auto& [load, number] : nodes) {
      all["ids"].push_back(number);
      if (!domains.empty()) all["places"].push_back(domains[number]);
    }
    all["down"] = nodes_downed_by_events(config, domains);
  }
  if (const Json::json_pointer serving{"/hotspot/serving_nodes"}; metrics.contains(serving)) {
    all["serving"] = {{"count", metrics.at(serving).at("count")},
                      {"imbalance", metrics.at(serving).at("max_over_mean")},
                      {"shards", metrics.contains("/hotspot/shards"_json_pointer)}};
  }
  if (quantiles) all["demand"] = node.at("max_over_mean");
  if (const auto slow = find_slow_node(metrics); slow && has_slow_nodes(config)) {
    all["slow"] = {{"id", slow->id}, {"times", slow->times}};
  }
  return all;
}

Json timeline_chart_data(const Json& metrics) {
  if (!metrics.contains("timeline")) return {};
  Json shown = Json::object();
  for (const char* column : {"interval_s", "start_s", "completed", "failed", "p99_us"}) {
    shown[column] = metrics.at("timeline").at(column);
  }
  for (const char* column : {"max_utilisation", "moved_bytes", "unfinished"}) {
    if (metrics.at("timeline").contains(column)) shown[column] = metrics.at("timeline")[column];
  }
  if (!metrics.value("events", Json{}).empty() && !metrics.contains("challenge")) {
    shown["in_flight"] = metrics["timeline"].at("in_flight");
    shown["end_s"] = metrics.at("window").at("end_s");
  }
  if (const Json& timeline = metrics.at("timeline"); timeline.contains("cache"))
    shown["hit_ratio"] = timeline["cache"].at("hit_ratio");
  return shown;
}

/// The heat map of requests by key and time, reduced to the chart's resolution.
Json heat_map_chart_data(const Json& metrics) {
  constexpr std::size_t kRows = 50;
  constexpr std::size_t kColumns = 80;
  if (!metrics.contains("heatmap")) return {};
  const Json& map = metrics.at("heatmap");
  const auto cells = map.at("requests").get<std::vector<std::vector<double>>>();
  if (cells.empty() || cells[0].empty()) return {};
  const std::size_t rows_per_cell = (cells.size() + kRows - 1) / kRows;
  const std::size_t columns_per_cell = (cells[0].size() + kColumns - 1) / kColumns;
  std::vector<std::vector<double>> sums((cells.size() - 1) / rows_per_cell + 1);
  for (std::size_t r = 0; r < cells.size(); ++r) {
    std::vector<double>& sum = sums[r / rows_per_cell];
    sum.resize((cells[0].size() - 1) / columns_per_cell + 1);
    for (std::size_t c = 0; c < cells[r].size(); ++c) sum[c / columns_per_cell] += cells[r][c];
  }
  const double column_s = map.at("column_s").get<double>() * static_cast<double>(columns_per_cell);
  return {{"column_s", column_s}, {"requests", sums}};
}

/// The data planned to move and its minimum, as shares of all replicas, and how much of an
/// unfinished plan was sent. Null without rebalancing.
Json data_moved_chart_data(const MetricValues& run, const Json& metrics) {
  if (!(run["/metrics/rebalance/count"] > 0)) return {};
  Json moved{{"over_all", json_of_number(run[kDataMoved])},
             {"least", json_of_number(run["/metrics/rebalance/least_over_all"])}};
  double planned = 0;
  double sent = 0;
  for (const Json& o : metrics.value("/rebalance/operations"_json_pointer, Json::array())) {
    planned += o.value("planned_bytes", 0.0);
    sent += o.value(o.value("finished", true) ? "planned_bytes" : "sent_bytes", 0.0);
  }
  if (sent < planned) {
    moved["unfinished"] = {
        {"sent_fraction", sent / planned},
        {"text", fmt::format("{} of {} ({})", readable_bytes(sent), readable_bytes(planned),
                             format_percent(sent / planned))}};
  }
  return moved;
}

/// Each row of the table of events, with its demand and its backlog over time.
Json event_effects_chart_data(const Json& metrics) {
  Json rows = Json::array();
  const auto add = [&rows](const Json& event) {
    Json& row = rows.emplace_back(Json::object());
    for (const char* name : {"name", "at_s", "demand_fraction", "backlog"}) {
      if (event.contains(name)) row[name] = event[name];
    }
  };
  if (const auto before = "/recovery/before"_json_pointer; metrics.contains(before))
    add(metrics[before]);
  for (const Json& event : metrics.at("events")) add(event);
  return rows;
}

Json rebalancing_markers(const Json& metrics) {
  Json moves = Json::array();
  for (const Json& o : metrics.value("/rebalance/operations"_json_pointer, Json::array())) {
    const bool finished = o.value("finished", true);
    const double until_end = metrics.at("window").value("end_s", 0.0) - o.value("start_s", 0.0);
    moves.push_back({{"at_s", o.at("start_s")},
                     {"for_s", finished ? o.at("duration_s") : Json(until_end)},
                     {"text", o.at("cause")}});
  }
  return moves;
}

Json challenge_markers(const Json& metrics) {
  Json times;
  for (const char* name : {"start_s", "window_start_s", "window_end_s"})
    times[name] = metrics.at("challenge").at(name);
  return times;
}

// Lab studies that compare placement strategies.

/// JSON pointers into an entry of the result's `strategies`.
constexpr std::array<const char*, 4> kStudyMetrics{"/add/keys_moved_fraction",
                                                   "/remove/keys_moved_fraction",
                                                   "/load/max_over_mean", "/memory_bytes"};
/// Only studies that compare placements have this metric.
const Json::json_pointer kKeysMovedOnJoin{"/strategies/0/add/keys_moved_fraction"};
constexpr const char* kStrategiesPath = "/metrics/strategies";

/// Each node's load as a multiple of the mean, the largest first.
Json strategy_load_chart_data(const Json& load) {
  std::vector<double> loads = load.at("shares").get<std::vector<double>>();
  const auto nodes = static_cast<double>(loads.size());
  for (double& share : loads) share = std::round(share * nodes * 1e4) / 1e4;
  std::ranges::sort(loads, std::greater{});
  return {{"loads", loads},
          {"quantiles", false},
          {"best", load.at("best")},
          {"chance", load.at("chance")}};
}

/// A list of shares, rounded for charts. Empty if the result lacks it.
Json rounded_fractions_json(const Json& from, const char* array_pointer) {
  Json numbers = from.value(Json::json_pointer{array_pointer}, Json::array());
  for (Json& n : numbers) n = std::round(n.get<double>() * 1e6) / 1e6;
  return numbers;
}

/// The data moved between nodes, as rows of {from, to, share of all replicas}.
Json rounded_data_movement_json(const Json& change) {
  Json rows = change.value("moves", Json::array());
  for (Json& row : rows) row[2] = std::round(row[2].get<double>() * 1e6) / 1e6;
  return {{"nodes", change.at("nodes")}, {"moves", rows}};
}

/// The study's settings, which the laboratory below the results starts with.
Json laboratory_start_settings(const Json& strategy, const Json& config) {
  const Json lab = config.value("lab", Json::object());
  Json with{{"settings", strategy.at("settings")}};
  for (const char* name : {"keys", "zipf", "replicas", "salt"}) {
    if (lab.contains(name)) with[name] = lab[name];
  }
  with["own_keys"] = !lab.value("key_file", "").empty();
  return with;
}

/// Keys and load by node, and the data moved. `metrics` are those of the whole study.
Json placement_chart_data(const Json& strategy, const Json& metrics, const Json& config) {
  const Json::json_pointer salts{"/hot_keys/0/reads_after_salting"};
  Json placed{{"strategy", strategy.at("strategy")},
              {"nodes", metrics.at("nodes")},  // above 1,000, the shares are quantiles
              {"even", config.value("/lab/weights"_json_pointer, Json{}).empty()},
              {"hot_keys", metrics.value("hot_key_count", Json{})},
              {"keys", rounded_fractions_json(strategy, "/keys/shares")},
              {"load", rounded_fractions_json(strategy, "/load/shares")},
              {"hot", rounded_fractions_json(strategy, "/load/hot_shares")}};
  if (metrics.value("salted_keys", 0) > 0 && metrics.contains(salts)) {
    placed["salts"] = metrics.at(salts);
    placed["reads_per_read"] = metrics.at("reads_per_read");
    placed["salted"] = rounded_fractions_json(strategy, "/salted_load/shares");
    placed["salted_hot"] = rounded_fractions_json(strategy, "/salted_load/hot_shares");
  }
  for (const char* change : {"add", "remove"})
    placed[change] = rounded_data_movement_json(strategy.at(change));
  placed["with"] = laboratory_start_settings(strategy, config);
  return placed;
}

Json strategy_chart_data(const Json& strategy, const Json& metrics, const Json& config) {
  Json ring{{"before", strategy.at("arcs")}, {"after", strategy.at("add").at("arcs")}};
  if (const Json keys = strategy.value("each_key", Json{}); !keys.empty()) ring["keys"] = keys;
  return {{"placed", placement_chart_data(strategy, metrics, config)}, {"ring", std::move(ring)}};
}

}  // namespace

Json run_chart_data(const Json& metrics, const Json& config) {
  const MetricValues run{numeric_metrics_by_pointer(metrics)};
  Json shown = Json::object();
  Json missing = Json::array();
  // An old or edited result may lack the data of a chart; the other charts are still shown.
  const auto add = [&](const char* name, const char* what, Json fallback, const auto& part) {
    try {
      shown[name] = part();
    } catch (const nlohmann::json::exception&) {
      shown[name] = std::move(fallback);
      missing.push_back(what);
    }
  };
  add("nodes", "load by node", nullptr, [&] { return node_load_chart_data(metrics, config); });
  add("timeline", "timeline", nullptr, [&] { return timeline_chart_data(metrics); });
  add("heat", "heat map", nullptr, [&] { return heat_map_chart_data(metrics); });
  const auto tail = "/requests/latency_parts_us/slowest_1_percent"_json_pointer;
  shown["slowest"] = metrics.contains(tail) ? metrics[tail] : Json{};
  // Only runs that wait for row locks show that component.
  if (Json& parts = shown["slowest"]; parts.contains("lock") && parts["lock"] == 0)
    parts.erase("lock");
  shown["never"] = json_of_number(run[kErrorRate]);
  add("moved", "data moved", nullptr, [&] { return data_moved_chart_data(run, metrics); });
  add("events", "events", Json::array(), [&] { return config_event_markers(config); });
  add("moves", "rebalancing", Json::array(), [&] { return rebalancing_markers(metrics); });
  if (metrics.contains("challenge")) {
    add("challenge", "challenge", nullptr, [&] { return challenge_markers(metrics); });
  } else if (!metrics.value("events", Json{}).empty()) {
    add("effects", "events", nullptr, [&] { return event_effects_chart_data(metrics); });
  }
  if (const auto skipped = "/recovery/skipped"_json_pointer; metrics.contains(skipped))
    shown["skipped"] = metrics[skipped];
  if (!missing.empty()) shown["missing"] = std::move(missing);
  return shown;
}

Json node_load_chart_if_single_strategy(const Json& metrics) {
  const Json::json_pointer load{"/strategies/0/salted_load"};
  if (!metrics.contains(load) || metrics.at("strategies").size() > 1) return {};
  return strategy_load_chart_data(metrics.at(load));
}

Json placement_charts_if_single_strategy(const Json& metrics, const Json& config) {
  const bool one =
      !node_load_chart_if_single_strategy(metrics).is_null() && metrics.contains(kKeysMovedOnJoin);
  return one ? strategy_chart_data(metrics.at("strategies")[0], metrics, config) : Json::object();
}

StudiedStrategies compared_placements(const Json& metrics, const Json& config) {
  StudiedStrategies all;
  if (!metrics.contains(kKeysMovedOnJoin) || metrics.at("strategies").size() < 2) return all;
  for (const Json& strategy : metrics.at("strategies")) {
    const auto settings = strategy.at("settings").get<std::string>();
    const std::string name =
        strategy.at("strategy").get<std::string>() + (settings.empty() ? "" : ", ") + settings;
    RunRecord& run = all.runs.emplace_back(
        RunRecord{.point = {{"/strategy", json_text(Json(name))}}, .status = RunStatus::ok});
    for (const char* metric : kStudyMetrics) {
      const auto number = number_of_json(strategy.at(Json::json_pointer{metric}));
      run.metrics.set(std::string{kStrategiesPath} + metric, number.value_or(NAN));
    }
    Json& shown = all.shown.emplace_back(strategy_chart_data(strategy, metrics, config));
    shown["nodes"] = strategy_load_chart_data(strategy.at("load"));
  }
  return all;
}

std::vector<std::string> placement_metrics() {
  std::vector<std::string> metrics;
  for (const char* metric : kStudyMetrics) metrics.push_back(std::string{kStrategiesPath} + metric);
  return metrics;
}

std::string metric_pointer_for_first_strategy(const std::string& metric) {
  for (const std::string name : kStudyMetrics) {
    if (metric == kStrategiesPath + name) return kStrategiesPath + ("/0" + name);
  }
  const bool is_salted = metric == kSaltedWritesImbalance || metric == kSaltedReadsLoad;
  return is_salted ? kStrategiesPath + std::string{"/0/salted_load/max_over_mean"} : metric;
}

std::string describe_study_metric(const std::string& metric) {
  if (metric == kSaltedWritesImbalance) return "imbalance of salted writes";
  if (metric == kSaltedReadsLoad) return "max load of salted reads over the unsalted mean";
  const std::string first = metric_pointer_for_first_strategy(metric);
  return first == metric ? "" : metric_name_without_array_index(first).substr(std::strlen("the "));
}

}  // namespace shardsim
