#pragma once

#include <cstddef>
#include <filesystem>
#include <functional>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "sim/scenario/run.h"
#include "sim/tools/results/run_record.h"

// The commands simulate only through this file, and through run_point() for a whole result.

namespace shardsim {

/// Runs a trial that has no result file. Costly metrics are computed only if `extra_metrics` names
/// them.
RunRecord simulate(const Scenario& scenario, const RunOptions& options,
                   const std::vector<std::string>& extra_metrics = {});

/// The cells that a scorecard simulates, each once. The metrics are bit-identical to those of own
/// runs. Thread-safe.
class Trials {
 public:
  /// Further trials have no result files, and are kept in this file of the folder.
  static constexpr const char* kFileName = ".shardsim-trials";

  /// Like run_scenario(), without tables. Cells are equal if a swept strength does not change them,
  /// or if their events are not applicable; see ProblemNotes::inapplicable.
  RunResult run_cell(Scenario& scenario, bool is_applicable, const RunOptions& options);
  /// A further trial. Its demand is measured even if it is overloaded, if `measures_overload`.
  RunRecord run(Scenario scenario, bool measures_overload = true);
  /// The finite values of these metrics in a further trial, of which nothing else is kept.
  Numbers measure(Scenario scenario, const RunOptions& options,
                  const std::vector<std::string>& metrics);

  /// Reads the further trials of an earlier command. A missing or damaged file has none.
  void load(const std::filesystem::path& folder);
  /// Keeps those that this command has used, if it has simulated any. Throws RunError if the file
  /// can't be written.
  void save(const std::filesystem::path& folder) const;

 private:
  struct Simulated {
    std::string challenge;
    RunResult run;
  };
  /// The further trial with this hash; `simulate_once` is called unless it is known.
  RunResult further_trial(const std::string& hash, const std::function<RunResult()>& simulate_once);

  std::mutex mutex_;
  std::map<std::string, Simulated> by_hash_;
  std::size_t bytes_{};
  std::set<std::string> further_;  ///< the hashes of the further trials that were used
  bool has_new_further_{};
};

}  // namespace shardsim
