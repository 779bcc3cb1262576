#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "sim/tools/results/run_record.h"

namespace shardsim {

/// The data for the charts of one run: load by node, timeline, heat map, tail latency, rebalancing
/// and events. Its member `missing` lists the charts for which the result lacks data.
nlohmann::ordered_json run_chart_data(const nlohmann::ordered_json& metrics,
                                      const nlohmann::ordered_json& config);

/// The placement strategies that one study compares. The report treats each as a run.
struct StudiedStrategies {
  std::vector<RunRecord> runs;                ///< with only the metrics of placement_metrics()
  std::vector<nlohmann::ordered_json> shown;  ///< the chart data of each run
};

/// The placement strategies of a lab study's result; empty unless it compares at least two.
StudiedStrategies compared_placements(const nlohmann::ordered_json& metrics,
                                      const nlohmann::ordered_json& config);

/// The load by node, as in run_chart_data(), of a lab study with one strategy; otherwise null.
nlohmann::ordered_json node_load_chart_if_single_strategy(const nlohmann::ordered_json& metrics);

/// The data for `report/src/placements.js` of a lab study with one strategy; otherwise an empty
/// object.
nlohmann::ordered_json placement_charts_if_single_strategy(const nlohmann::ordered_json& metrics,
                                                           const nlohmann::ordered_json& config);

/// The further metrics of a sweep with salts.
inline constexpr const char* kSaltedWritesImbalance =
    "/metrics/strategies/salted_load/max_over_mean";
inline constexpr const char* kSaltedReadsLoad = "/metrics/strategies/salted_reads/max_over_mean";

/// The metrics that strategies are compared by, as JSON pointers without the strategy's index.
std::vector<std::string> placement_metrics();
/// Inserts the index 0 into one of placement_metrics(), which makes it a declared metric with a
/// unit. Other metrics are unchanged.
std::string metric_pointer_for_first_strategy(const std::string& metric);
/// The description of one of placement_metrics(), without an article; empty for other metrics.
std::string describe_study_metric(const std::string& metric);

}  // namespace shardsim
