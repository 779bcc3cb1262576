#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "sim/tools/output/data_table.h"

// Lays a sweep out as the user chooses: as charts for `report/src/sweep_chart.js`, or as a table.
//
// What the user leaves open follows one rule. The x axis is the number with the most values (the
// last one in a tie), or else the last setting. The series are the first other setting that is not
// a number, or else the first other number. The panels are all remaining settings.

namespace shardsim {

/// Metrics and settings as the user names them.
struct ChartChoice {
  std::vector<std::string> metrics{};  ///< empty for the ranked metric
  std::string x{};
  std::vector<std::string> series{};
  std::vector<std::string> panels{};
  std::vector<std::string> only{};  ///< "SETTING=VALUE,VALUE": the points to show

  bool empty() const {
    return metrics.empty() && x.empty() && series.empty() && panels.empty() && only.empty();
  }
};

/// A heading or a user's name for it in lower case, with spaces for underscores and hyphens.
std::string comparable_name(std::string name);

/// A chart for each metric of a report's section. Throws UsageError if the section has fewer than
/// two points or lacks a chosen metric, setting or value, or if two points would coincide.
nlohmann::ordered_json chosen_charts_json(const nlohmann::ordered_json& section,
                                          const ChartChoice& choice);

/// The values of these charts, in the order of the sweep. One metric of a grid has a column for
/// each x value; otherwise each point has a row and each metric a column.
DataTable chosen_table(const nlohmann::ordered_json& section, const ChartChoice& choice);

/// What a caption must say of the chosen points: their seeds, intervals and flags.
std::string caption_facts(const nlohmann::ordered_json& section, const ChartChoice& choice);

}  // namespace shardsim
