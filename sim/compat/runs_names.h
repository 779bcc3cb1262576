#pragma once

#include "sim/engine/alias.h"
#include "sim/tools/runs/result_file.h"
#include "sim/tools/runs/run_document.h"
#include "sim/tools/runs/stored_results.h"

// Released names of sim/tools/runs; see cmake/moved_headers.cmake.

namespace shardsim {

inline constexpr auto& compare_with_earlier SHARDSIM_ALIAS_OF(compare_with_stored_result);
inline constexpr auto& is_of_study SHARDSIM_ALIAS_OF(is_study_result);
inline constexpr auto& host_facts SHARDSIM_ALIAS_OF(host_machine_json);
inline constexpr auto& is_result SHARDSIM_ALIAS_OF(is_result_json);

}  // namespace shardsim
