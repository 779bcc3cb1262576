#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "sim/tools/output/terminal.h"

namespace shardsim {

/// Draws the distribution of latencies as bars, with the percentiles beside them, from the metrics
/// of a result. It covers all operations. Each bar stands for latencies larger by a fixed factor,
/// and is as long as it has requests. Failed requests never got an answer and are counted in the
/// last bar. The text is empty if no request ended.
std::string latency_chart(const nlohmann::ordered_json& metrics, const Terminal& terminal);

/// A picture of how the requests were spread over the keys and over time, from the metrics of a
/// result. Each line is a part of the key space, and time goes from left to right. The shade of a
/// cell shows the load of its hottest place as a multiple of the mean. The text is empty if no
/// place ever had twice the mean load.
std::string heat_strip(const nlohmann::ordered_json& metrics, const Terminal& terminal);

/// Draws what a request waited for as bars over its time, a line for each step. Each step has
/// "words", "begin_us" and "end_us", and begins where the one before it ends. Of many steps, only
/// the longest are drawn.
std::string waterfall(const nlohmann::ordered_json& steps, const Terminal& terminal);

}  // namespace shardsim
