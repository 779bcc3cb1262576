#pragma once

#include "sim/tools/cli/options.h"
#include "sim/tools/diagnosis/culprit.h"
#include "sim/tools/diagnosis/trace_file.h"

// Released names of sim/tools/diagnosis; see cmake/moved_headers.cmake.

namespace shardsim {

inline constexpr auto& culprit_of = find_culprit_setting;
inline constexpr auto& slow_node = find_slow_node;
using Trouble = Symptoms;
inline constexpr auto& check_trace = validate_trace_output;
inline constexpr auto& check_one_run = require_single_run_config;
inline constexpr auto& trace_text = format_chrome_trace;

}  // namespace shardsim
