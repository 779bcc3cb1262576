#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "sim/tools/stats/verdicts.h"

namespace shardsim {

/// The placement strategies that a study compares within one result. The report treats each as a
/// run of its own.
struct StudiedStrategies {
  /// A run for each strategy, with the metrics of study_metrics() alone.
  std::vector<RunRecord> runs;
  /// For each strategy: the load of each node, in the form of shown_of_run(); what
  /// `report/src/placements.js` draws; and the ring.
  std::vector<nlohmann::ordered_json> shown;
};

/// Takes the strategies out of a result's metrics. There are none if the study compares no
/// strategies.
StudiedStrategies studied_strategies(const nlohmann::ordered_json& metrics,
                                     const nlohmann::ordered_json& config);

/// The load of each node, in the form of shown_of_run(), if a study places keys by a single
/// strategy. Otherwise null.
nlohmann::ordered_json load_of_only_strategy(const nlohmann::ordered_json& metrics);

/// What `report/src/placements.js` draws of the single strategy of a study. Otherwise empty.
nlohmann::ordered_json drawn_of_only_strategy(const nlohmann::ordered_json& metrics,
                                              const nlohmann::ordered_json& config);

/// The JSON pointers of the metrics by which strategies are compared.
std::vector<std::string> study_metrics();

/// The name by which the first strategy's value of one of these metrics is known, and with it the
/// unit. Any other metric stays as it is.
std::string metric_of_first_strategy(const std::string& metric);

/// What one of these metrics is called in a sentence; empty for any other metric.
std::string study_phrase(const std::string& metric);

}  // namespace shardsim
