#pragma once

#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <span>
#include <string>
#include <vector>

#include "sim/tools/config/config_file.h"
#include "sim/tools/config/warnings.h"
#include "sim/tools/results/ranking.h"
#include "sim/tools/runs/not_modeled.h"

namespace shardsim {

/// Everything that a command, report or file says about the designs of a config; see
/// assessment_output.h.
struct Assessment {
  /// The metric, each design's flag, harms and broken limits, and the winners and ties.
  Ranking ranking{};
  /// Settings without effect. The terminal has them before the runs, so that the user can stop.
  std::vector<Problem> without_effect{};
  std::vector<ConfigWarning> warnings{};
  std::vector<AppliedOmission> omissions{};
  /// The runs that `ranking` refers to, unless the caller keeps them.
  std::shared_ptr<const std::vector<RunRecord>> owned_runs{};
};

/// Assesses the designs of a config by their runs, which must outlive the result. `warnings` are
/// from config_warnings().
Assessment assess(const ConfigFile& config, std::span<const RunRecord> runs,
                  const RankingCriteria& criteria, std::vector<ConfigWarning> warnings,
                  double alpha = kDefaultAlpha);

/// assess() for the runs that a search ended with. It leaves out predictions of overload, which the
/// search has measured, and warnings about the `searched` settings.
std::shared_ptr<const Assessment> assess_search(const ConfigFile& config,
                                                std::vector<RunRecord> runs,
                                                const RankingCriteria& criteria,
                                                const std::vector<std::string>& searched = {});

/// The harms of stored runs, with the warnings and omissions that their result or summary lists.
Assessment assess_stored(const nlohmann::ordered_json& stored, std::vector<RunRecord> runs);

/// The warnings of a stored result or summary; see warnings_json().
nlohmann::ordered_json stored_warnings_json(const nlohmann::ordered_json& stored);

/// The metrics that an assessment reads for the flags and harms of a run.
std::vector<std::string> flag_metrics();

/// The last metrics of the summary files of a config with challenges.
std::vector<std::string> challenge_columns();

/// All metrics that a run must keep to be ranked under these criteria.
std::vector<std::string> assessed_metrics(const ConfigFile& config,
                                          const RankingCriteria& criteria);

}  // namespace shardsim
