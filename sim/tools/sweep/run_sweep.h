#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "sim/tools/config/config_file.h"
#include "sim/tools/runs/result_file.h"
#include "sim/tools/runs/runner.h"
#include "sim/tools/runs/sweep_result.h"

namespace shardsim {

/// The max replications of execute_sweep_until_settled(), if one run of all `points` simulates
/// `requests` requests.
std::uint32_t max_replications(std::size_t points, double requests, double budget = kRequestBudget);

/// The numbers of seeds at its interim looks. A sweep that chooses the length of its runs has three
/// seeds whatever the budget.
std::vector<std::uint32_t> planned_seeds(std::size_t points, double requests, bool chooses_length,
                                         double budget = kRequestBudget);

struct SweepOptions {
  std::filesystem::path folder;
  std::filesystem::path csv{};    ///< output folder for each run's CSV tables; empty for none
  std::uint32_t jobs{0};          ///< threads; 0 for one per core
  double budget{kRequestBudget};  ///< max simulated requests when adding seeds
  bool fresh{};                   ///< run all points, even if their results are in the folder
  bool merge{};                   ///< run nothing, but combine the results of execute_sweep_shard()
  /// The progress callback, called from any thread; may be empty.
  std::function<void(const RunnerProgress&)> progress{};
  /// The progress of the first run alone, from any thread; may be empty.
  std::function<void(const RunProgress&)> first_run{};
  std::vector<ConfigWarning> warnings{};  ///< of the config, for `summary.json`
  /// Under how many seeds max throughput is measured if each point runs only once.
  std::uint32_t carried_seeds{1};
  /// Receives the summary after one run of each point, or a scorecard's recommendation, if more
  /// runs follow; may be empty.
  std::function<void(const std::string&)> so_far{};
  bool reuse_plugin_runs{};  ///< see ResultStore
  /// Add seeds only to the points that need them; the others' runs keep the status not_run.
  bool race{};
  /// The length of the runs to start with, in place of the config's; see shortest_run_length().
  std::optional<RunLength> run_length{};
  std::vector<PointCost> point_costs{};  ///< see ResultStore
  OutputRules outputs{};                 ///< for `folder` and `csv`
};

/// Runs all points of a config. Each result is written into the folder at once, and `index.csv`,
/// `points.csv` and `summary.json` at the end. A failed run or a full disk does not stop the other
/// runs. Results that are already in the folder are reused, so an interrupted sweep resumes.
SweepResult execute_sweep(const ConfigFile& config, const SweepOptions& options);

/// Runs a config that does not set `replications`. It adds seeds until the budget is used up or no
/// point is among the undecided_points(). It looks at most five times, each time after about twice
/// as many seeds. With SweepOptions::run_length, it starts over with longer runs whenever
/// needs_longer_runs(). In the end `config` has the length and the replications that ran.
SweepResult execute_sweep_until_settled(ConfigFile& config, const SweepOptions& options);

/// A part of the runs of a sweep. Number 2 of 8 is the second eighth.
struct SweepPart {
  std::size_t number{1};
  std::size_t of{1};
};

/// Runs one part, so that several machines can share a sweep and its folder. No part writes an
/// index. Afterwards execute_sweep() reads their results and runs what is missing, or with `merge`
/// throws a RunError that names it.
std::vector<RunRecord> execute_sweep_shard(const ConfigFile& config, const SweepPart& part,
                                           const SweepOptions& options);

/// Measures the max throughput of a single run if the config names that metric. Otherwise it only
/// replaces or withdraws an estimate of the run that may lack rare requests.
void measure_max_throughput_if_requested(const ConfigFile& config, std::size_t run,
                                         RunRecord& record);

/// The estimated CPU time of a run's max throughput search; 0 if it needs none.
double estimate_throughput_search_cpu_s(const ConfigFile& config, std::size_t run);

}  // namespace shardsim
