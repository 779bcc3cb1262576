#pragma once

#include <nlohmann/json_fwd.hpp>
#include <span>
#include <string>
#include <vector>

#include "sim/tools/results/run_record.h"
#include "sim/tools/results/scorecard.h"

// The scorecards of a report's section, in the form of scorecards_json().

namespace shardsim {

/// Gives each cell its `values` in words, and its point the timeline of the run that decided the
/// cell. Points have no other charts, because a scorecard has dozens and data files must stay
/// small. `charts` has the chart data of each run.
void add_scorecard_timelines(nlohmann::ordered_json& section, std::span<const RunRecord> runs,
                             const std::vector<nlohmann::ordered_json>& charts);

/// False if no design of a summary's scorecards holds, or if fewer `results` were read than it has
/// runs: a missing one might be the only one that fails.
bool can_rank_scorecards_again(const nlohmann::ordered_json& summary, std::size_t results);

/// A table for each scorecard, after its verdict as a comment.
std::string latex_scorecards(const nlohmann::ordered_json& section);

/// What the caption of that table, or of the figure for a paper, must say.
std::string scorecard_caption_facts(const nlohmann::ordered_json& section);

/// The notes that the scorecards of a summary were made with, for ranking its runs again.
ProblemNotes stored_problem_notes(const nlohmann::ordered_json& summary,
                                  std::span<const RunRecord> runs);

/// Gives the cells of an earlier release their `mark`.
void add_missing_marks(nlohmann::ordered_json& scorecards);

}  // namespace shardsim
