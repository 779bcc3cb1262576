#include <algorithm>
#include <cmath>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/engine/error.h"
#include "sim/metrics/headline_metrics.h"
#include "sim/tools/results/metric_labels.h"
#include "sim/tools/results/migrate.h"
#include "sim/tools/results/migration_steps.h"

// Up to format 5, `hotspot.node` had the served load, and several metrics had misleading names.

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

constexpr const char* kServedImbalance = "/metrics/hotspot/served/max_over_mean";

/// `serving` is null where the file lacks it, since all nodes serve.
void use_imbalance_of_demand(Json& of_all, Json* serving, const Json& of_demand) {
  if (serving == nullptr || *serving == of_all) of_all = of_demand;
  if (serving != nullptr) *serving = of_demand;
}

/// `metrics` has a sweep's values of one run or design, by JSON pointer.
void migrate_listed_imbalance(Json& metrics) {
  if (!metrics.contains(kDemandImbalance) || !metrics.contains(kImbalanceOfAllNodes)) return;
  metrics[kServedImbalance] = Json(metrics[kImbalanceOfAllNodes]);
  use_imbalance_of_demand(metrics[kImbalanceOfAllNodes],
                          metrics.contains(kImbalance) ? &metrics[kImbalance] : nullptr,
                          metrics[kDemandImbalance]);
}

/// The migrated result of a sweep's run; null if it is gone or unreadable.
Json stored_run_of(const Json& point, const std::filesystem::path& folder) try {
  return Json::parse(read_stored_json(folder / point.at("file").get<std::string>()));
} catch (const UsageError&) {
  return {};
} catch (const Json::exception&) {
  return {};
}

/// Takes the metrics whose meaning has changed from the run's result, which knows more than the
/// sweep's list of them. Returns those that now have another value.
std::vector<std::string> update_listed_metrics(Json& listed, const Json& result) {
  constexpr std::string_view kNode = "/metrics/hotspot/node/";
  std::vector<std::string> changed;
  for (const Json before = listed; const auto& [metric, value] : before.items()) {
    const bool is_of_nodes = metric.starts_with(kNode);
    const Json::json_pointer at{metric == kMaxThroughput && result.contains("max_throughput_per_s")
                                    ? "/max_throughput_per_s/0"
                                    : metric};
    if (!(is_of_nodes || metric.ends_with("_per_s")) || !value.is_number() ||
        !result.contains(at) || result[at] == value)
      continue;
    if (is_of_nodes) listed["/metrics/hotspot/served/" + metric.substr(kNode.size())] = value;
    listed[metric] = result[at];
    changed.push_back(metric);
  }
  if (const Json::json_pointer serving{kImbalance}; result.contains(serving))
    listed[kImbalance] = result[serving];
  return changed;
}

/// The interval of a design's former mean says nothing about the new one.
void update_compared_mean(Json& sweep, const Json& values, const std::string& metric) {
  double sum = 0;
  double count = 0;
  for (const Json& point : sweep["points"]) {
    if (point.at("values") != values || !point.at("metrics").contains(metric)) continue;
    sum += number_of_json(point["metrics"][metric]).value_or(NAN);
    ++count;
  }
  for (Json& design : sweep["compared"]) {
    if (design.at("values") != values || !design.value("metrics", Json::object()).contains(metric))
      continue;
    design["metrics"][metric] = {
        {"value", json_of_number(sum / count)}, {"within", nullptr}, {"letters", ""}};
  }
}

void migrate_metrics_of_sweep(Json& sweep, const std::filesystem::path& folder) {
  for (const char* list : {"points", "compared"}) {
    if (!sweep.contains(list)) return;
    for (Json& entry : sweep[list]) {
      if (entry.contains("metrics")) migrate_listed_imbalance(entry["metrics"]);
    }
  }
  for (Json& point : sweep["points"]) {
    const Json result = stored_run_of(point, folder);
    if (!result.is_object() || result.value("config_hash", "") != point.value("config_hash", ""))
      continue;
    for (const std::string& metric : update_listed_metrics(point.at("metrics"), result))
      update_compared_mean(sweep, point.at("values"), metric);
  }
}

void migrate_imbalance_columns(Json& rows) {
  for (const char* ending : {"", ".mean", ".low", ".high"}) {
    const auto column = [&](const char* metric) {
      const auto found = std::find(rows[0].begin(), rows[0].end(), dotted_name(metric) + ending);
      return static_cast<std::size_t>(found - rows[0].begin());
    };
    const std::size_t columns = rows[0].size();
    const std::size_t of_all = column(kImbalanceOfAllNodes);
    const std::size_t serving = column(kImbalance);
    const std::size_t demand = column(kDemandImbalance);
    if (of_all == columns || demand == columns) continue;
    rows[0].push_back(dotted_name(kServedImbalance) + ending);
    for (std::size_t i = 1; i < rows.size(); ++i) {
      Json& row = rows[i];
      if (row.size() != columns) continue;
      row.push_back(Json(row[of_all]));
      use_imbalance_of_demand(row[of_all], serving < columns ? &row[serving] : nullptr,
                              row[demand]);
    }
  }
}

/// `section` is a sweep's summary, or a section of a report's data.
void migrate_section(Json& section) {
  rename_member(section, "doubts", "warnings");
  if (!section.contains("scorecards")) return;
  for (Json& card : section["scorecards"]) {
    for (Json& design : card.at("designs")) {
      if (!design.contains("measurements")) continue;
      for (Json& measurement : design["measurements"]) {
        if (measurement.value("demand", Json{}).is_number())
          measurement["value"] = Json(measurement["demand"]);
        measurement.erase("demand");
      }
    }
  }
}

}  // namespace

void migrate_from_format_5(const StoredFile& file) {
  Json& json = file.json;
  replace_removed_metrics(file);
  switch (file.kind) {
    case StoredFile::Kind::result:
      rename_member(json, "doubts", "warnings");
      rename_member(json, "carried_per_s", "max_throughput_per_s");
      migrate_metrics_of_format_5(json);
      add_missing_summary(file);
      break;
    case StoredFile::Kind::summary:
      migrate_section(json);
      migrate_metrics_of_sweep(json, file.path.parent_path());
      add_missing_summary(file);
      break;
    case StoredFile::Kind::report_data:
      for (Json& section : json.at("sections")) migrate_section(section);
      break;
    case StoredFile::Kind::table:
      if (!json.empty()) migrate_imbalance_columns(json);
      break;
    case StoredFile::Kind::capacity:
      break;
  }
}

}  // namespace shardsim
