#include <algorithm>
#include <cmath>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "sim/config/json_value.h"
#include "sim/config/quantities.h"
#include "sim/config/removed_names.h"
#include "sim/metrics/load.h"
#include "sim/metrics/metric_path.h"
#include "sim/metrics/metric_sink.h"
#include "sim/metrics/utilization_levels.h"
#include "sim/tools/results/migration_steps.h"

// Gives the `metrics` of a result of format 5 their current names and meanings.

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

double stored_number_at(const Json& json, const std::string& pointer) {
  const Json::json_pointer at{pointer};
  return json.contains(at) ? number_of_json(json[at]).value_or(NAN) : NAN;
}

/// With the digits of a result.
Json rounded_metric(double value) {
  return std::isfinite(value) ? Json::parse(number_text(value)) : json_of_number(value);
}

/// `requests` are the metrics of all requests, or of one operation.
void migrate_request_metrics(Json& requests) {
  if (requests.contains("/latency_us/never_fraction"_json_pointer)) {
    requests["error_fraction"] = Json(requests["latency_us"]["never_fraction"]);
    requests["latency_us"].erase("never_fraction");
  }
  if (requests.contains("goodput_per_s"))
    requests["throughput_per_s"] = Json(requests["goodput_per_s"]);
}

void scale_stored_rate(Json& json, const std::string& pointer, double factor) {
  if (const double rate = stored_number_at(json, pointer); rate > 0)
    json[Json::json_pointer{pointer}] = rounded_metric(rate * factor);
}

/// These rates counted a write batch as one request. A system's first operation is its write.
void count_records_of_batches(Json& result) {
  const std::string system = result.at("config").value("system", "");
  const double batch =
      stored_number_at(result, "/config/" + escape_pointer_segment(system) + "/write_batch");
  Json& metrics = result["metrics"];
  const double offered_before = stored_number_at(metrics, "/requests/offered_per_s");
  if (!(batch > 1 && offered_before > 0)) return;
  Json& write = metrics.at("ops").front();
  Json& all = metrics["requests"];
  for (const char* name : {"offered_per_s", "throughput_per_s", "goodput_per_s"}) {
    const double requests = write.at(name).get<double>();
    write[name] = rounded_metric(batch * requests);
    all[name] = rounded_metric(all.at(name).get<double>() + (batch - 1) * requests);
  }
  const double factor = all["offered_per_s"].get<double>() / offered_before;
  scale_stored_rate(metrics, "/hotspot/carried_per_s", factor);
  scale_stored_rate(result, "/max_throughput/rate_per_s", factor);
  if (result.contains("max_throughput")) result["max_throughput"]["requests_per_op"] = 1 / factor;
  for (std::size_t i = 0; i < result.value("max_throughput_per_s", Json::array()).size(); ++i)
    scale_stored_rate(result, "/max_throughput_per_s/" + std::to_string(i), factor);
  for (const char* outdated : {"summary", "bounds"}) result.erase(outdated);
}

/// Replaces the served load in `node` with `scale` times the stored loads of the demand. The file
/// has no weights, so statistics that need them are null.
void use_demand_of_nodes(Json& node, const Json& demand, double scale) {
  const bool is_by_id = demand.at("node").at("loads_by") == "id";
  const double mean = scale * stored_number_at(demand, "/resources/cpu/mean");
  const double max = scale * stored_number_at(demand, "/resources/cpu/max");
  std::vector<double> loads;
  node["loads"] = Json::array();
  for (const Json& load : demand["node"].at("loads")) {
    const double own = scale * number_of_json(load).value_or(NAN);
    node["loads"].push_back(rounded_metric(own));
    loads.push_back(std::fmax(own, 0));
  }
  node.update({{"max_over_mean", rounded_metric(max / mean)},
               {"lower_bound", demand.value("lower_bound", Json{})},
               {"mean", rounded_metric(mean)},
               {"max", rounded_metric(max)},
               {"loads_by", demand["node"]["loads_by"]}});
  for (const char* name : {"cv", "gini", "jain", "p99_over_p50"}) node[name] = nullptr;
  const Json served = std::exchange(node["hottest"], Json::array());
  if (!is_by_id) return;
  for (const Imbalance::Hot& hot : imbalance(loads).hottest) {
    const auto known = std::find_if(served.begin(), served.end(),
                                    [&](const Json& entry) { return entry.at("id") == hot.index; });
    node["hottest"].push_back({{"id", hot.index},
                               {"name", known != served.end() ? known->value("name", "") : ""},
                               {"load", rounded_metric(hot.x)},
                               {"share", rounded_metric(hot.share)}});
  }
}

/// Without a demand of their own, the nodes keep the served load, which is a lower bound.
void migrate_hotspots(Json& metrics, const Json& demand) {
  Json& hotspot = metrics["hotspot"];
  rename_member(hotspot, "carried_per_s", "max_throughput_per_s");
  for (Json& load : hotspot) {
    rename_member(load, "best", "lower_bound");
    rename_member(load, "chance", "random_hash");
  }
  if (!hotspot.contains("node")) return;
  Json served = hotspot["node"];
  for (const char* part : {"serving_nodes", "node_requests"}) {
    if (hotspot.contains(part)) served[part] = hotspot[part];
  }
  const double peak_per_s = stored_number_at(demand, "/peak_load/rate_per_s");
  const bool has_kept_up = peak_per_s > 0 && stored_number_at(served, "/max") <= kSaturated;
  hotspot["served"] = std::move(served);
  if (!demand.contains("node") || has_kept_up) return;
  const double scale =
      std::fmin(stored_number_at(metrics, "/requests/offered_per_s") / peak_per_s, 1);
  use_demand_of_nodes(hotspot["node"], demand, scale);
  if (hotspot.contains("serving_nodes")) {
    hotspot["serving_nodes"]["mean"] = rounded_metric(stored_number_at(hotspot, "/node/max") /
                                                      stored_number_at(demand, "/max_over_mean"));
  }
  hotspot[hotspot.contains("serving_nodes") ? "serving_nodes" : "node"]["max_over_mean"] =
      demand.at("max_over_mean");
  Json& requests = hotspot.at("node_requests");
  for (Json& value : requests) {
    if (!value.is_string()) value = value.is_array() ? Json::array() : Json{};
  }
  if (!hotspot.contains("serving_nodes"))
    requests["max_over_mean"] = demand.value("requests_max_over_mean", Json{});
}

void migrate_rebalances(Json& rebalance, double end_s) {
  const auto rename = [](Json& moves) {
    rename_member(moves, "keys_moved", "planned_replicas");
    rename_member(moves, "moved_bytes", "sent_bytes");
  };
  rename(rebalance);
  if (!rebalance.contains("operations")) return;
  double total_s = 0;
  for (Json& operation : rebalance["operations"]) {
    rename(operation);
    const double whole_s = end_s - stored_number_at(operation, "/start_s") +
                           stored_number_at(operation, "/remaining_s");
    if (!operation.value("finished", true) && std::isfinite(whole_s))
      operation["duration_s"] = rounded_metric(whole_s);
    total_s += stored_number_at(operation, "/duration_s");
  }
  if (stored_number_at(rebalance, "/unfinished") > 0 && std::isfinite(total_s) &&
      rebalance.at("count") == rebalance["operations"].size())
    rebalance["duration_s"] = rounded_metric(total_s);
}

/// These timelines counted a request where it ended. `failed` and `p99_us` move to the last
/// interval in which their requests can have started, and `by_end` keeps the stored columns.
/// `timeout_rows` is the least number of intervals that a failure took.
void count_requests_by_start(Json& columns, double interval_s, std::size_t timeout_rows) {
  const Json by_end{{"failed", columns.at("failed")}, {"p99_us", columns.at("p99_us")}};
  const std::size_t rows = by_end["failed"].size();
  const auto at = [&](const char* column, std::size_t row) {
    return number_of_json(columns.at(column).at(row)).value_or(NAN);
  };
  std::vector<std::uint64_t> failed(rows);
  std::vector<double> p99_us(rows, NAN);
  for (std::size_t row = 0; row < rows; ++row) {
    failed[row - std::min(row, timeout_rows)] += by_end["failed"][row].get<std::uint64_t>();
    const double p99 = at("p99_us", row);
    if (std::isinf(p99) && 99 * at("failed", row) > at("completed", row)) continue;
    const auto waited = std::isfinite(p99) ? static_cast<std::size_t>(p99 / 1e6 / interval_s) : 0;
    double& at_start = p99_us[row - std::min(row, waited)];
    at_start = std::fmax(at_start, p99);
  }
  columns["failed"] = columns.value("failed_by_start", Json(failed));
  columns.erase("failed_by_start");
  for (std::size_t row = 0; row < rows; ++row) {
    if (100 * at("failed", row) > at("offered", row)) p99_us[row] = INFINITY;
    if (p99_us[row] != at("p99_us", row)) columns["p99_us"][row] = json_of_number(p99_us[row]);
  }
  if (columns["failed"] != by_end["failed"] || columns["p99_us"] != by_end["p99_us"])
    columns["by_end"] = by_end;
}

void migrate_timeline(Json& metrics, const Json& config) {
  Json& timeline = metrics["timeline"];
  const double interval_s = stored_number_at(timeline, "/interval_s");
  if (!(interval_s > 0)) return;
  const Json& failed = metrics.at("requests").at("failed");
  const auto timeout =
      parse_duration(JsonValue::of_string(config.value("/clients/timeout"_json_pointer, "0s")));
  const auto timeout_rows = failed.at("timeout") == failed.at("total") && timeout.value
                                ? static_cast<std::size_t>(seconds(*timeout.value) / interval_s)
                                : 0;
  count_requests_by_start(timeline, interval_s, timeout_rows);
  if (!timeline.contains("ops")) return;
  for (Json& columns : timeline["ops"]) count_requests_by_start(columns, interval_s, timeout_rows);
}

}  // namespace

void migrate_metrics_of_format_5(Json& result) {
  if (!result.at("metrics").contains("requests")) return;  // a lab study
  count_records_of_batches(result);
  Json& metrics = result["metrics"];
  migrate_request_metrics(metrics["requests"]);
  if (metrics.contains("ops")) {
    for (Json& operation : metrics["ops"]) migrate_request_metrics(operation);
  }
  if (metrics.contains("hotspot"))
    migrate_hotspots(metrics, result.value("demand", Json::object()));
  if (result.contains("demand")) {
    for (const char* moved : {"lower_bound", "busiest_node"}) result["demand"].erase(moved);
  }
  if (metrics.contains("rebalance"))
    migrate_rebalances(metrics["rebalance"], stored_number_at(metrics, "/window/end_s"));
  if (metrics.contains("timeline")) migrate_timeline(metrics, result.at("config"));
  if (!metrics.contains("challenge")) return;
  Json& challenge = metrics["challenge"];
  rename_member(challenge, "cell", "brief_reason");
  if (challenge.value("failure", "") == "none") challenge["brief_reason"] = "";
  if (challenge.contains("bounds")) {
    for (Json& bound : challenge["bounds"])
      bound["metric"] = replace_deprecated_name(bound.at("metric"), removed_metrics());
  }
  if (const double errors = stored_number_at(metrics, "/requests/error_fraction"); errors >= 0)
    metrics["replication"]["availability"] = rounded_metric(1 - errors);
}

}  // namespace shardsim
