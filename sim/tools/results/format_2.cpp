#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <nlohmann/json.hpp>
#include <numeric>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/config/json_text.h"
#include "sim/engine/error.h"
#include "sim/metrics/metric_path.h"
#include "sim/metrics/metric_sink.h"
#include "sim/records/csv_text.h"
#include "sim/records/whole_file.h"
#include "sim/scenario/version.h"
#include "sim/tools/results/metric_labels.h"
#include "sim/tools/results/migrate.h"
#include "sim/tools/results/migration_steps.h"
#include "sim/tools/results/selection.h"

// Format 2 is that of all releases which stated none, from model 2 to model 22. Its files gained
// members over that time, so each function here checks whether a file needs it.

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

/// `requests` are the metrics of all requests, or of one operation.
void add_error_rate_from_failures(Json& requests) {
  if (!requests.contains("failed") || !requests.contains("latency_us") ||
      requests["latency_us"].contains("never_fraction"))
    return;
  const Json rate = json_of_number(requests.at("failed").at("total").get<double>() /
                                   requests.at("offered").get<double>());
  requests["latency_us"]["never_fraction"] = rate;
}

/// A stored config names its database even if the user relied on the default. Up to model 7 it
/// lacks the settings for product behavior, which must not then default to the product's.
void pin_product_behavior(Json& config) {
  const auto contention = "/cluster/node/contention"_json_pointer;
  if (!config.contains("/cluster/node/database"_json_pointer) || config.contains(contention))
    return;
  config[contention] = "none";
  if (!config.contains("/store/replication/commit"_json_pointer)) return;
  config["store"]["replication"].update(
      {{"failover", "election_timeout"}, {"min_sync_backups", 0}});
}

/// Lets `compare` tell a changed default from a changed workload.
void note_former_defaults(Json& result) {
  const auto exponent = "/workload/keys/distribution/zipf/exponent"_json_pointer;
  const Json& config = result.at("config");
  if (result.at("model") < 6 && config.value("system", "") == "feed" && config.contains(exponent) &&
      config[exponent] == 0.99)
    result["changed_defaults"][exponent.to_string()] = 0.24;
}

/// The overrides take precedence, and the rate over the others, since it scales the rates in them.
void add_origins_from_overrides(Json& given) {
  if (given.contains("origins") || !given.contains("overrides")) return;
  constexpr const char* kRate = "/workload/arrivals/rate";
  auto others = given["overrides"].get<std::vector<std::string>>();
  const bool has_rate = std::erase(others, kRate) > 0;
  Json origins = Json::object();
  if (!others.empty()) origins["precedence"].push_back(others);
  if (has_rate) origins["precedence"].push_back(Json::array({kRate}));
  given["origins"] = std::move(origins);
}

void migrate_result_of_format_2(Json& result) {
  result.emplace("model", kUnnamedModelVersion);
  Json& metrics = result.at("metrics");
  if (metrics.contains("requests")) add_error_rate_from_failures(metrics["requests"]);
  if (metrics.contains("ops")) {
    for (Json& operation : metrics["ops"]) add_error_rate_from_failures(operation);
  }
  pin_product_behavior(result.at("config"));
  if (result.contains("given")) add_origins_from_overrides(result["given"]);
  note_former_defaults(result);
}

/// The settings at `pointer` that the configs agree on. Those in which they differ were swept, or
/// followed from a swept one.
std::optional<Json> settings_in_agreement(const std::vector<Json>& configs,
                                          const Json::json_pointer& pointer) {
  std::vector<const Json*> values;
  for (const Json& config : configs) {
    if (config.contains(pointer)) values.push_back(&config[pointer]);
  }
  const Json& first = *values.front();
  if (std::ranges::all_of(values, [&](const Json* value) { return *value == first; })) return first;
  if (first.is_array()) return first;
  if (!std::ranges::all_of(values, &Json::is_object)) return {};
  Json agreed = Json::object();
  for (const Json* object : values) {
    for (const auto& member : object->items()) {
      if (agreed.contains(member.key())) continue;
      if (auto value = settings_in_agreement(configs, pointer / member.key()))
        agreed[member.key()] = std::move(*value);
    }
  }
  return agreed;
}

/// The config of a sweep, from the first result of each point. Nullopt if one is unreadable.
std::optional<Json> sweep_config_from_results(const Json& summary,
                                              const std::filesystem::path& folder) try {
  std::vector<Json> configs;
  Json points = Json::array();
  for (const Json& run : summary.at("points")) {
    if (run.at("replication") != 0) continue;
    points.push_back(run.at("values"));
    const std::string text = read_stored_json(folder / run.at("file").get<std::string>());
    Json& config = configs.emplace_back(Json::parse(text).at("config"));
    for (const auto& swept : run.at("values").items()) {
      const Json::json_pointer setting{swept.key()};
      if (config.contains(setting) && config[setting.parent_pointer()].is_object())
        config[setting.parent_pointer()].erase(setting.back());
    }
  }
  if (configs.empty()) return {};
  Json config = settings_in_agreement(configs, Json::json_pointer{}).value();
  config["name"] = summary.at("name");
  if (config.contains("cluster")) config.emplace("product", "generic");
  config["replications"] = summary.at("points").size() / points.size();
  config["sweep"]["list"] = std::move(points);
  return config;
} catch (const UsageError&) {
  return {};
} catch (const Json::exception&) {
  return {};
}

/// `section` is a summary, or a section of a report's data.
void complete_sharding_plans(Json& section) {
  if (!section.contains("/sharding/plans"_json_pointer)) return;
  Json& sharding = section["sharding"];
  if (sharding.contains("/today/notes"_json_pointer))
    sharding["today"].emplace("caveats", Json(sharding["today"]["notes"]));
  for (Json& plan : sharding["plans"]) {
    if (!plan.contains("work")) continue;
    const Json calls = plan.value("calls", Json::array());
    for (Json& item : plan["work"]) {
      Json statements = Json::array();
      for (const Json& call : calls) {
        if (call.at("name") == item.at("subject")) statements.push_back(call);
      }
      item.emplace("statements", std::move(statements));
    }
  }
}

void migrate_summary_of_format_2(Json& summary, const std::filesystem::path& folder) {
  summary.emplace("objective", summary.value("/config/objective"_json_pointer, Json::array()));
  if (!summary.contains("config") || !summary.contains("set")) {
    summary.erase("config");
    if (auto config = sweep_config_from_results(summary, folder))
      summary["config"] = std::move(*config);
    summary["set"] = Json::array();
  }
  if (!summary["objective"].empty() && summary.contains("ranking")) {
    Json meets_slo = Json::array();
    for (const Json& flag : summary["ranking"].at("flags"))
      meets_slo.push_back(flag != "misses SLO");
    summary["ranking"].emplace("meets_slo", std::move(meets_slo));
  }
  complete_sharding_plans(summary);
}

/// A design's cells of points.csv by column, as far as the summary has them: no rank, and bounds
/// only for the compared metrics.
Json design_cells_from_summary(const Json& design, const Json& runs) {
  Selection values;
  Json cells{{"design", ""}};
  for (const auto& setting : design.at("values").items()) {
    values.emplace_back(setting.key(), json_text(setting.value()));
    cells[dotted_name(setting.key())] = format_csv_cell(value_text(values.back().second));
  }
  cells["design"] = format_csv_cell(values.empty() ? "the defaults" : selection_text(values));
  cells.update({{"runs", json_text(design.at("runs"))}, {"rank", ""}, {"flag", ""}});
  const auto add = [&](const std::string& metric, double mean, double half_width) {
    const auto text = [](double x) {
      return std::isnan(x) ? "" : std::isinf(x) ? number_text(x) : fmt::format("{}", x);
    };
    cells.emplace(dotted_name(metric) + ".mean", text(mean));
    cells.emplace(dotted_name(metric) + ".low", text(mean - half_width));
    cells.emplace(dotted_name(metric) + ".high", text(mean + half_width));
  };
  const auto number = [](const Json& value) { return number_of_json(value).value_or(NAN); };
  const Json compared = design.value("metrics", Json::object());
  for (const auto& metric : compared.items())
    add(metric.key(), number(metric.value().at("value")), number(metric.value().at("within")));
  std::map<std::string, std::vector<double>> by_metric;
  for (const Json& run : runs) {
    if (run.at("values") != design.at("values")) continue;
    for (const auto& metric : run.at("metrics").items())
      by_metric[metric.key()].push_back(number(metric.value()));
  }
  for (const auto& [metric, all] : by_metric)
    add(metric, std::accumulate(all.begin(), all.end(), 0.0) / static_cast<double>(all.size()),
        NAN);
  return cells;
}

Json points_table_from_summary(const Json& summary) {
  std::vector<Json> designs;
  Json columns = Json::object();
  for (const Json& design : summary.at("compared"))
    columns.update(designs.emplace_back(design_cells_from_summary(design, summary.at("points"))));
  Json rows(designs.size() + 1, Json::array());
  for (const auto& column : columns.items()) {
    rows[0].push_back(format_csv_cell(column.key()));
    for (std::size_t i = 0; i < designs.size(); ++i)
      rows[i + 1].push_back(designs[i].value(column.key(), ""));
  }
  return rows;
}

}  // namespace

void migrate_from_format_2(const StoredFile& file) {
  const std::filesystem::path folder = file.path.parent_path();
  switch (file.kind) {
    case StoredFile::Kind::result:
      migrate_result_of_format_2(file.json);
      break;
    case StoredFile::Kind::summary:
      migrate_summary_of_format_2(file.json, folder);
      break;
    case StoredFile::Kind::report_data:
      for (Json& section : file.json.at("sections")) complete_sharding_plans(section);
      // A search's file is bit-identical to its export, so any single section may be a search.
      if (file.json["sections"].size() == 1) file.json["search"] = true;
      break;
    case StoredFile::Kind::table:
      if (file.json.empty() && file.path.filename() == "points.csv")
        file.json =
            points_table_from_summary(Json::parse(read_entire_file(folder / "summary.json")));
      break;
    case StoredFile::Kind::capacity:
      break;
  }
  replace_removed_names(file);
}

}  // namespace shardsim
