#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "sim/tools/results/design_names.h"
#include "sim/tools/results/ranking.h"
#include "sim/tools/results/ranking_lines.h"

namespace shardsim {

/// A ranking in words. Every value in it is the mean of one design in one of `metrics`, so a table
/// with these columns has all of them.
struct RankingSummary {
  std::vector<std::string> lines;
  std::vector<std::string> metrics;  ///< the cited metrics, the ranking metric first
};
/// Summarizes a ranking. `label` renames its metric; `seeds_option` is the flag for more seeds.
RankingSummary summarize_ranking(const Ranking& ranking, const std::string& label = {},
                                 std::string_view seeds_option = "--seeds ");

/// Each design's outcome in its group: "winner", "tie", "inconclusive", "closest" if all are
/// flagged, or "behind". Empty where no designs compete.
std::vector<std::string> design_outcomes(const Ranking& ranking);

/// The member `ranking` of summary.json and of a report's section.
nlohmann::ordered_json ranking_json(const Ranking& ranking, const std::vector<std::string>& lines);

struct RankingWording {
  std::string metric_label{};  ///< of the ranked metric; empty for its usual label
  std::string_view seeds_option{"--seeds "};
  bool below_table{};  ///< a table has the values, so a verdict needs only their ratio
};

RankingLines ranking_lines(const Ranking& ranking, const DesignNames& names,
                           const RankingWording& wording);

/// Whether the group has no winner because Ranking::smallest answers which size is enough.
bool is_answered_by_smallest_cluster(const Ranking& ranking, const RankedGroup& group);

/// The design that a timeline recommends for its simplicity, and why; empty if a metric decides.
std::string recovery_verdict(const Ranking& ranking, const DesignNames& names,
                             const RankedGroup& group);

}  // namespace shardsim
