#include <algorithm>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>

#include "sim/metrics/headline_metrics.h"
#include "sim/tools/output/metric_labels.h"
#include "sim/tools/stored/steps.h"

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
      for (const char* list : {"points", "compared"}) {
        if (!json.contains(list)) continue;
        for (Json& entry : json[list]) {
          if (entry.contains("metrics")) migrate_listed_imbalance(entry["metrics"]);
        }
      }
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
