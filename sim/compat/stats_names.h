#pragma once

#include "sim/engine/alias.h"
#include "sim/tools/config/chosen_slo.h"
#include "sim/tools/stats/answer_template.h"
#include "sim/tools/stats/slo.h"
#include "sim/tools/stats/statistics.h"
#include "sim/tools/stats/verdicts.h"
#include "sim/tools/summary/ranking_summary.h"

// Released names of sim/tools/stats; see cmake/moved_headers.cmake.

namespace shardsim {

using Demands SHARDSIM_ALIAS_OF(RankingCriteria);
using Figure SHARDSIM_ALIAS_OF(Estimate);
using Wording SHARDSIM_ALIAS_OF(AnswerTemplate);
inline constexpr auto& objective_text SHARDSIM_ALIAS_OF(describe_slo_met);
inline constexpr auto& breach_text SHARDSIM_ALIAS_OF(describe_slo_breach);
inline constexpr auto& chosen_objective SHARDSIM_ALIAS_OF(slo_from_option_or_config);
inline constexpr auto& unmatched_selections SHARDSIM_ALIAS_OF(unmatched_expectation_errors);

}  // namespace shardsim
