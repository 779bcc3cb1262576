#include "sim/tools/report/report_run.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "sim/config/json_text.h"
#include "sim/config/quantities.h"
#include "sim/tools/config/expectations.h"
#include "sim/tools/diagnosis/bottleneck.h"
#include "sim/tools/report/report_study.h"
#include "sim/tools/runs/result_file.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

/// Each node's place, such as "region0/zone1/rack2". They are dealt out as in Topology: one node
/// after the other goes to the next zone, and within each zone to the next rack.
std::vector<std::string> places_of(const Json& config, std::size_t nodes) {
  const Json::json_pointer at{"/cluster/topology"};
  if (!config.contains(at)) return {};
  const auto count = [&](const char* what) { return config.at(at).value(what, std::size_t{1}); };
  const std::size_t zones = count("regions") * count("zones");
  if (zones * count("racks") < 2) return {};
  std::vector<std::string> all;
  for (std::size_t node = 0; node < nodes; ++node) {
    all.push_back(fmt::format("region{}/zone{}/rack{}", node % zones / count("zones"),
                              node % zones % count("zones"), node / zones % count("racks")));
  }
  return all;
}

/// The nodes that an event of the config takes away for a while or for good.
std::vector<std::size_t> down_by_events(const Json& config,
                                        const std::vector<std::string>& places) {
  std::vector<std::size_t> down;
  for (const Json& event : config.value("events", Json::array())) {
    for (const char* what : {"crash", "remove"}) {
      const Json nodes = event.value(what, Json::array());
      down.insert(down.end(), nodes.begin(), nodes.end());
    }
    for (const Json& place : event.value("outage", Json::array())) {
      const auto out = place.get<std::string>();
      for (std::size_t node = 0; node < places.size(); ++node) {
        if ((places[node] + "/").starts_with(out + "/")) down.push_back(node);
      }
    }
  }
  return down;
}

/// Whether a config makes any node slow.
bool some_slow(const Json& config) {
  const auto any = [&config](const char* pointer, const auto& slows) {
    const Json::json_pointer at{pointer};
    return config.contains(at) && std::ranges::any_of(config.at(at), slows);
  };
  return any("/events", [](const Json& e) { return e.contains("slow"); }) ||
         any("/faults", [](const Json& f) { return f.value("what", "") == "slow"; }) ||
         any("/cluster/classes", [](const Json& c) { return c.contains("speed"); });
}

/// The load of each node as a multiple of the mean, largest first, with the node's number and
/// place. The best possible load is given for comparison.
Json nodes_of(const Json& metrics, const Json& config) {
  const Json::json_pointer at{"/hotspot/node"};
  if (!metrics.contains(at)) return load_of_only_strategy(metrics);
  if (!metrics.at(at).contains("loads")) return {};
  const Json& node = metrics.at(at);
  const double mean = number_of_json(node.at("mean")).value_or(NAN);
  const bool quantiles = node.at("loads_by") == "quantile";
  // The load of each node, with the node's number.
  std::vector<std::pair<double, std::size_t>> nodes;
  for (const Json& load : node.at("loads")) {
    const double times = number_of_json(load).value_or(NAN) / mean;
    nodes.emplace_back(std::isfinite(times) ? std::round(times * 1e4) / 1e4 : NAN, nodes.size());
  }
  std::erase_if(nodes, [](const auto& n) { return std::isnan(n.first); });
  if (nodes.size() < 2) return {};
  std::ranges::stable_sort(nodes, std::greater{}, [](const auto& n) { return n.first; });
  Json all{{"loads", Json::array()},
           {"quantiles", quantiles},
           {"best", node.at("best")},
           {"chance", node.at("chance")}};
  for (const auto& [load, number] : nodes) all["loads"].push_back(load);
  if (!quantiles) {
    const std::vector<std::string> places = places_of(config, node.at("loads").size());
    for (const auto& [load, number] : nodes) {
      all["ids"].push_back(number);
      if (!places.empty()) all["places"].push_back(places[number]);
    }
    all["down"] = down_by_events(config, places);
  }
  if (const auto slow = slow_node(metrics); slow && some_slow(config)) {
    all["slow"] = {{"id", slow->id}, {"times", slow->times}};
  }
  return all;
}

Json timeline_of(const Json& metrics) {
  if (!metrics.contains("timeline")) return {};
  const Json& timeline = metrics.at("timeline");
  Json shown = Json::object();
  for (const char* column : {"interval_s", "start_s", "completed", "failed", "p99_us"}) {
    shown[column] = timeline.at(column);
  }
  return shown;
}

/// How requests are spread over keys and time, in only as many cells as a figure can show.
Json heat_of(const Json& metrics) {
  constexpr std::size_t kRows = 50;
  constexpr std::size_t kColumns = 80;
  if (!metrics.contains("heatmap")) return {};
  const Json& map = metrics.at("heatmap");
  const auto cells = map.at("requests").get<std::vector<std::vector<double>>>();
  if (cells.empty() || cells[0].empty()) return {};
  const std::size_t rows_in_one = (cells.size() + kRows - 1) / kRows;
  const std::size_t columns_in_one = (cells[0].size() + kColumns - 1) / kColumns;
  std::vector<std::vector<double>> sums((cells.size() - 1) / rows_in_one + 1);
  for (std::size_t r = 0; r < cells.size(); ++r) {
    std::vector<double>& sum = sums[r / rows_in_one];
    sum.resize((cells[0].size() - 1) / columns_in_one + 1);
    for (std::size_t c = 0; c < cells[r].size(); ++c) sum[c / columns_in_one] += cells[r][c];
  }
  const double column_s = map.at("column_s").get<double>() * static_cast<double>(columns_in_one);
  return {{"column_s", column_s}, {"requests", sums}};
}

double seconds_of(const Json& entry, const char* member) {
  if (!entry.contains(member) || !entry.at(member).is_string()) return 0;
  const auto lasting = parse_duration(JsonValue::of_string(entry.at(member)));
  return lasting.value ? seconds(*lasting.value) : 0;
}

/// The events of the config, in the form { "at_s": 5, "for_s": 2, "text": "crash 3" }.
Json events_of(const Json& config) {
  constexpr std::size_t kListed = 4;
  Json events = Json::array();
  for (const Json& entry : config.value("events", Json::array())) {
    std::string text;
    for (const auto& [what, value] : entry.items()) {
      if (what == "at" || what == "for" || value == "kept") continue;
      const bool nodes = value.is_array() && value[0].is_number();
      text += (text.empty() ? "" : ", ") + what;
      text += nodes && value.size() > kListed
                  ? fmt::format(" {} nodes", value.size())
                  : (nodes ? " node " : ": ") + value_text(json_text(value));
    }
    std::ranges::replace(text, '_', ' ');
    events.push_back({{"at_s", seconds_of(entry, "at")},
                      {"for_s", seconds_of(entry, "for")},
                      {"text", std::move(text)}});
  }
  return events;
}

/// How long the slowest completed requests spent on each part of their latency, on average.
Json slowest_of(const Json& metrics) {
  const Json::json_pointer at{"/requests/latency_parts_us/slowest_1_percent"};
  return metrics.contains(at) ? metrics.at(at) : Json{};
}

/// The part of the requests that never came back. Results of earlier versions have the failed
/// requests alone.
Json never_of(const Json& metrics) {
  const Json::json_pointer at{"/requests/latency_us/never_fraction"};
  if (metrics.contains(at)) return metrics.at(at);
  const Json requests = metrics.value("requests", Json::object());
  const double offered = requests.value("offered", 0.0);
  return offered > 0 ? Json(requests.at("failed").value("total", 0.0) / offered) : Json{};
}

/// How many copies of keys moved, and how many had to move at least. Both are shares of all copies.
/// Null if nothing moved.
Json moved_of(const Json& metrics) {
  const Json::json_pointer at{"/rebalance"};
  if (!metrics.contains(at) || metrics.at(at).value("count", 0) == 0) return {};
  const Json& moved = metrics.at(at);
  if (!moved.contains("keys_moved_over_all")) {  // an earlier version of shardsim had other names
    return {{"over_all", moved.at("keys_moved_fraction")}, {"least", moved.at("least_fraction")}};
  }
  return {{"over_all", moved.at("keys_moved_over_all")}, {"least", moved.at("least_over_all")}};
}

/// All rebalance operations: when each began, how long it took, and why.
Json rebalances_of(const Json& metrics) {
  Json moves = Json::array();
  const Json::json_pointer at{"/rebalance/operations"};
  if (!metrics.contains(at)) return moves;
  for (const Json& o : metrics.at(at)) {
    const bool finished = o.value("finished", true);
    const double until_end = metrics.at("window").value("end_s", 0.0) - o.value("start_s", 0.0);
    moves.push_back({{"at_s", o.at("start_s")},
                     {"for_s", finished ? o.at("duration_s") : Json(until_end)},
                     {"text", o.at("cause")}});
  }
  return moves;
}

}  // namespace

Json shown_of_run(const Json& metrics, const Json& config) {
  Json shown = Json::object();
  Json missing = Json::array();
  // A result may be of an earlier version, or cut by hand: then the other figures are shown.
  const auto add = [&](const char* name, const char* what, const auto& part, Json otherwise = {}) {
    try {
      shown[name] = part();
    } catch (const nlohmann::json::exception&) {
      shown[name] = std::move(otherwise);
      missing.push_back(what);
    }
  };
  add("nodes", "the load of nodes", [&] { return nodes_of(metrics, config); });
  add("timeline", "the run over time", [&] { return timeline_of(metrics); });
  add("heat", "requests by key", [&] { return heat_of(metrics); });
  add("slowest", "what the slowest waited for", [&] { return slowest_of(metrics); });
  add("never", "the part that never came back", [&] { return never_of(metrics); });
  add("moved", "what moved", [&] { return moved_of(metrics); });
  add(
      "events", "events", [&] { return events_of(config); }, Json::array());
  add(
      "moves", "when data moved", [&] { return rebalances_of(metrics); }, Json::array());
  if (!missing.empty()) shown["missing"] = std::move(missing);
  return shown;
}

}  // namespace shardsim
