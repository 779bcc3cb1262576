#pragma once

#include <cstddef>
#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "sim/tools/output/text_grid.h"
#include "sim/tools/output/trade_offs.h"
#include "sim/tools/results/ranking.h"
#include "sim/tools/results/ranking_lines.h"

namespace shardsim {

/// A verdict that follows the terminal's tables omits what they show.
enum class VerdictForm : std::uint8_t { standalone, after_tables };

/// The words for a scorecard, which are the same in every output. It refers to its arguments.
class ScorecardText {
 public:
  ScorecardText(const Ranking& ranking, const Scorecard& card);

  /// The name of its conditions, "nodes 24"; empty for a ranking's only scorecard.
  std::string title() const;
  const std::string& name(std::size_t design) const { return names_[design]; }
  /// "34%", the value of `rank_by`, "30% errors" or "-".
  std::string cell_text(const ScorecardCell& cell) const;
  bool shows_demand(const ScorecardCell& cell) const;  ///< in cell_text()
  /// The full reason, with the number of seeds that fail; empty if the design holds.
  std::string cell_reason(const ScorecardCell& cell) const;
  /// "holds", "tight", "fails", "undecided" by --quick, or "unknown" if only results are missing.
  std::string_view standing(std::size_t design) const;
  std::string legend() const;  ///< what the cells show
  std::vector<std::string> verdict(VerdictForm form = VerdictForm::standalone) const;
  /// A line for the recommended design or, under `rank_by`, for each that holds.
  std::vector<std::string> trade_off_lines() const;
  DesignTradeOffs trade_offs(std::size_t design) const;

 private:
  std::string scope() const;
  std::string challenge_list(const std::vector<std::size_t>& challenges) const;
  std::string design_list(const std::vector<std::size_t>& designs) const;
  std::vector<std::size_t> designs_that_hold() const;
  std::string describe_headroom(std::size_t design) const;
  std::string describe_failure(std::size_t design) const;
  std::string recommendation() const;
  std::string other_designs_line() const;
  std::string least_load_line() const;
  bool is_simpler_than_chosen(std::size_t design) const;
  std::string reason_line() const;
  std::string adapting_line() const;
  std::string best_by_metric_line() const;
  std::string missing_results_line() const;

  const Ranking& r_;
  const Scorecard& card_;
  const char* noun_;  ///< for the designs that the verdict covers
  std::vector<std::string> names_;
  std::vector<std::string> quoted_;
};

/// The name of a cell's state in JSON and CSV.
std::string_view cell_state_name(ScorecardCell::State state);

GridMark mark_of(const ScorecardCell& cell);
/// The name of that mark in JSON; "none" if the cell holds in a challenge that does not apply.
std::string_view cell_mark_name(const ScorecardCell& cell);

/// One sentence for several scorecards; empty for one, and under `rank_by`.
std::string changing_recommendation_line(const Ranking& ranking);

/// The verdicts and trade-offs of all scorecards, for ranking_lines().
RankingLines scorecard_lines(const Ranking& ranking, VerdictForm form = VerdictForm::standalone);

/// Whether a single run holds in its challenge; empty if it has none.
std::string challenge_run_line(const RunRecord& run);

nlohmann::ordered_json seed_check_json(const SeedCheck& check);

/// The member `scorecards` of summary.json; see docs/results.md.
nlohmann::ordered_json scorecards_json(const Ranking& ranking);

}  // namespace shardsim
