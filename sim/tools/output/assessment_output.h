#pragma once

#include <nlohmann/json_fwd.hpp>
#include <span>
#include <string>
#include <vector>

#include "sim/tools/output/document.h"
#include "sim/tools/runs/assessment.h"

// The forms in which commands print and store an Assessment. Its verdicts are in ranking_summary.h
// and decision.h.

namespace shardsim {

/// The first warning about each setting, and how the input files were read. --quiet keeps the
/// warnings that put the verdict itself in question.
Document warnings_document(std::span<const ConfigWarning> warnings);

/// The lines of DesignNames::legend(), under a heading.
Document legend_document(const std::vector<std::string>& legend,
                         Verbosity level = Verbosity::normal);

/// The omissions, warnings, harms and broken limits, where no verdict has stated them.
Document caveats_document(const Assessment& assessment);
/// The same beside an exported scorecard, whose verdict and price have the harms.
Document scorecard_caveats_document(const Assessment& assessment);

/// The member `assessment` of every JSON output, without the ranking; see docs/results.md.
nlohmann::ordered_json caveats_json(const Assessment& assessment);
/// The same with the metric, and each design's value, flag and outcome.
nlohmann::ordered_json assessment_json(const Assessment& assessment);

Document not_modeled_document(const std::vector<AppliedOmission>& omissions);

}  // namespace shardsim
