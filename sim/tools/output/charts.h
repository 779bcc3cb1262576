#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "sim/tools/output/terminal.h"
#include "sim/tools/results/metric_values.h"

namespace shardsim {

/// A histogram of the latencies of all operations on a log scale, with percentile marks. Failed
/// requests form the last bar. Empty if no request ended.
std::string latency_chart(const nlohmann::ordered_json& metrics, const Terminal& terminal);

/// A heat map with a line per key range, and time from left to right. A cell's shade is the load of
/// its hottest sub-range as a multiple of the mean. Empty if that never exceeds 2.
std::string format_key_heat_map(const nlohmann::ordered_json& metrics, const Terminal& terminal);

/// A waterfall chart of a request's critical path. Each step has "words", "begin_us" and "end_us",
/// and begins where the previous one ends. Of many steps, only the longest are drawn.
std::string format_waterfall_chart(const nlohmann::ordered_json& steps, const Terminal& terminal);

/// The character for a utilization from 0 to 1: a block of that height, or a digit without UTF-8.
std::string_view utilization_character(double utilization, bool utf8);

/// A sparkline of CPU utilization by node. Above 24 nodes, a character is the max of several.
std::string utilization_sparkline(const MetricValues& metrics);

struct LoadBar {
  std::string label;
  double load{};
};
/// A bar per node if `loads` are `by_node_id` and there are at most 20; otherwise bars for
/// quantiles.
std::vector<LoadBar> node_load_bars(std::vector<double> loads, bool by_node_id = true);

/// A bar chart of CPU utilization by node, or by quantile if there are more than 20 nodes.
std::string utilization_chart(const MetricValues& metrics, const Terminal& terminal);

}  // namespace shardsim
