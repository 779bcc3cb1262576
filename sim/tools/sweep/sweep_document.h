#pragma once

#include <string>
#include <vector>

#include "sim/tools/sweep/run_sweep.h"

namespace shardsim {

/// What the summary of a finished sweep shows, whatever the width of the terminal.
struct FinishedSweep {
  std::string name;
  std::string question;
  std::size_t points{};  ///< the number of points that ran
  std::vector<std::string>
      settings{};  ///< the settings in the first columns of the table, by pointer
  std::vector<std::string> metrics{};   ///< the names of what the other columns show
  std::vector<std::string> titles{};    ///< the names of these columns in files
  std::vector<std::string> headings{};  ///< what stands over them on a screen
  /// Show all metrics, because the config has chosen them; otherwise only as many as fit.
  bool shows{};
  std::vector<std::vector<std::string>> rows{};  ///< a row for each point that ran
  std::string certainty{};  ///< how certain the figures are, and how they would become more certain
  /// A replayed trace has times that are rounded to this unit; 0 if they are not.
  double spread_over_s{};
  double bad_rows{};  ///< rows of a replayed trace that could not be read
  std::vector<Verdict> verdicts{};
  std::vector<Doubt> doubts{};
  std::string answer;
  /// Warnings about settings without effect; see ConfigFile.
  std::vector<std::string> without_effect{};
};
FinishedSweep finished_sweep(const ConfigFile& config, const SweepOutcome& sweep,
                             const std::vector<Doubt>& doubts);

}  // namespace shardsim
