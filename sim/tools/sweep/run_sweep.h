#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "sim/tools/config/config_file.h"
#include "sim/tools/runs/result_file.h"

namespace shardsim {

struct SweepProgress {
  std::size_t done{};
  std::size_t failed{};
  std::size_t total{};
  double share{};     ///< how much of the simulated time of all points is done, from 0 to 1
  double requests{};  ///< how many requests were simulated so far
};

/// How many requests run_until_decided() may simulate. All points run at least once, even if that
/// takes more.
inline constexpr double kRequestBudget = 6e6;

/// How often run_until_decided() runs each point at most, if to run all `points` once simulates
/// `requests` requests.
std::uint32_t most_runs(std::size_t points, double requests, double budget = kRequestBudget);

struct SweepOptions {
  std::filesystem::path folder;
  /// A folder for tables, in which each point gets its own folder; empty for no tables.
  std::filesystem::path csv{};
  std::uint32_t jobs{0};          ///< how many threads to use; 0 for one per core
  double budget{kRequestBudget};  ///< how many requests run_until_decided() may simulate
  bool fresh{};                   ///< run all points, even if their results are in the folder
  /// Run no point, but put the results of all parts together; see run_part().
  bool merge{};
  /// Receives the progress, from any thread; may be empty.
  std::function<void(const SweepProgress&)> progress{};
  /// Receives the progress of the first run alone, from any thread; may be empty.
  std::function<void(const RunProgress&)> first_run{};
  /// Doubtful settings, which are written into `summary.json`.
  std::vector<Doubt> doubts{};
  /// Under how many seeds a recommendation measures how much load each point carries, if the point
  /// runs only once.
  std::uint32_t carried_seeds{1};
  /// Receives the recommendation after one run of each point, if more runs follow; may be empty.
  std::function<void(const std::string&)> so_far{};
};

struct PointOutcome {
  std::string file;  ///< the name of the result file in the folder
  /// Why the point did not run or has no result in the folder; empty if all went well.
  std::string error;
  bool usage{};  ///< the error lies in the config (exit status 2), not in the run
  /// The run has finished and there are metrics, even if the result file could not be written.
  bool ran{};
  bool earlier{};   ///< the result comes from an earlier sweep
  bool replaced{};  ///< the result of an earlier sweep was cut or edited, so the point ran again
  std::string config_hash{};
  Numbers numbers{};  ///< the metrics that tables and verdicts need; for the first point, all
  std::vector<double> carried{};  ///< see Result::carried_per_s
  double wall_s{};
  double requests{};
  std::vector<double> foreseen{};  ///< predictions of the nodes' imbalance; see JudgedRun
};

struct SweepOutcome {
  std::vector<PointOutcome> points;
  std::vector<Verdict> verdicts;
  std::string error;  ///< why index.csv or summary.json could not be written; empty if both were
  /// The probability of a false alarm that each confidence interval may have. It is smaller than
  /// usual if run_until_decided() has compared the points several times.
  double false_alarm{kUsualFalseAlarm};
  bool decided{};  ///< the points could be compared within the budget; see run_until_decided()
};

/// Runs all points of a config on several threads. Each result is written into the
/// folder as soon as it exists, and index.csv and summary.json at the end. If one point fails or
/// the disk is full, the other points still run. A point does not run again if an earlier sweep by
/// the same version of the model has left its result in the folder. So a sweep that was interrupted
/// continues where it stopped. The files do not depend on the number of threads.
SweepOutcome run_sweep(const ConfigFile& config, const SweepOptions& options);

/// A part of the points of a sweep. Number 2 of 8 is the second eighth.
struct SweepPart {
  std::size_t number{1};
  std::size_t of{1};
};

/// Runs one part of the points, so that several machines can share a sweep. They may write into the
/// same folder at the same time. No part writes an index. When all parts have finished, run_sweep()
/// reads their results and writes the index. If results are missing, it runs those points, or with
/// `merge` throws a RunError that names them. Returns the outcomes of this part's points.
std::vector<PointOutcome> run_part(const ConfigFile& config, const SweepPart& part,
                                   const SweepOptions& options);

/// Runs this task's share of the points under `mpirun` or `srun`. The first task then waits for the
/// others, so that run_sweep() finds their results in the folder. See SharedSweep.
void run_part_of_rank(const ConfigFile& config, const SweepOptions& options);

/// Runs a config that does not say how often its points run. The points are repeated under further
/// seeds until more runs would change nothing that matters: the recommendation, or, if the config
/// has expectations or an answer of its own, which points differ by more than 5% in
/// compared_metrics(). It also stops when the budget is used up. In the end `config` has as many
/// replications as there were.
///
/// The points are compared at most four times, each time after twice as many runs. With every
/// comparison, chance gets another opportunity to look like an effect. So the allowed probability
/// of a false alarm is divided among the comparisons.
SweepOutcome run_until_decided(ConfigFile& config, const SweepOptions& options);

/// A short file name for a point, from its swept values: "ring_r2".
std::string point_name(const ConfigFile& config, std::size_t point);

/// How many processes a launcher has started together, all with the same command. This comes from
/// environment variables that `mpirun` and `srun` set.
std::size_t ranks_started();
/// The number of this process among those that were started together, from 0.
std::size_t this_rank();

}  // namespace shardsim
