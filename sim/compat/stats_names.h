#pragma once

#include "sim/tools/stats/answer_template.h"
#include "sim/tools/stats/ranking.h"
#include "sim/tools/stats/slo.h"
#include "sim/tools/stats/statistics.h"
#include "sim/tools/stats/verdicts.h"

// Released names of sim/tools/stats; see cmake/moved_headers.cmake.

namespace shardsim {

using Demands = RankingCriteria;
using Figure = Estimate;
using Wording = AnswerTemplate;
inline constexpr auto& objective_text = describe_slo_met;
inline constexpr auto& breach_text = describe_slo_breach;
inline constexpr auto& chosen_objective = slo_from_option_or_config;
inline constexpr auto& unmatched_selections = unmatched_expectation_errors;

}  // namespace shardsim
