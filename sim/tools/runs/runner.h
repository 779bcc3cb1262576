#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "sim/scenario/run.h"
#include "sim/scenario/scenario.h"
#include "sim/tools/results/run_record.h"
#include "sim/tools/runs/result_file.h"

// The Runner executes single runs, sweeps and searches. It owns the threads, the request budget,
// the progress and the result files. Results never depend on the number of threads.

namespace shardsim {

struct ConfigFile;
class KeptResults;
class ResultFolder;
class Trials;

struct RunnerProgress {
  std::size_t done{};
  std::size_t failed{};
  std::size_t total{};
  double share{};     ///< the fraction of the work that is done, from 0 to 1
  double requests{};  ///< requests simulated so far
};

struct RunnerOptions {
  std::uint32_t jobs{0};  ///< threads; 0 for one per core
  double budget{0};       ///< the requests that all runs may simulate together; 0 for no limit
  /// The progress callback, called from any thread; may be empty.
  std::function<void(const RunnerProgress&)> progress{};
  /// The cancellation check, polled from any thread; true aborts all runs. May be empty.
  std::function<bool()> stop{};
  /// Also report progress within the tasks of a search; for a few long runs.
  bool progress_within_runs{};
};

/// Adapts a progress callback that takes only the completed fraction; empty stays empty.
std::function<void(const RunnerProgress&)> adapt_fraction_done_callback(
    std::function<void(double)> callback);

/// The predicted CPU time of one run of a sweep's point.
struct PointCost {
  double run_s{};
  double search_s{};  ///< for its max throughput
  double total_s() const { return run_s + search_s; }
};

/// Where and how the runs of a config are stored.
struct ResultStore {
  std::filesystem::path folder;
  /// Writes the results; may be null only if nothing runs.
  ResultFolder* owner{};
  std::filesystem::path csv{};  ///< output folder for each run's CSV tables; empty for none
  bool fresh{};                 ///< ignore the results of earlier sweeps
  bool read_only{};             ///< run nothing; a run without a result file fails
  /// Completes the record of the config's run with this index before it is saved; may be empty.
  std::function<void(std::size_t run, RunRecord&)> complete{};
  /// The metrics to keep in memory besides main_metrics(). The first run keeps all.
  std::vector<std::string> keep{};
  /// Those of `keep` that only the first `explaining_seeds` runs of a point keep.
  std::vector<std::string> explaining{};
  std::uint32_t explaining_seeds{};
  /// Receives the progress of the config's first run; may be empty.
  std::function<void(const RunProgress&)> first_run{};
  /// Read stored runs that used a plug-in. Its program may change between sweeps, so this is safe
  /// only when combining the parts of one sweep.
  bool reuse_plugin_runs{};
  /// One per point, for the order of the runs and the progress; empty if unknown.
  std::vector<PointCost> point_costs{};
  const KeptResults* kept{};       ///< the results to reuse; may be null
  Trials* trials{};                ///< internal; may be null
  std::vector<Expectation> slo{};  ///< for the verdict in each run's summary
  bool is_provisional{};           ///< internal: neither read nor write any result
};

/// The indices into `runs` in the order in which they start: the most expensive first, so that the
/// threads finish together. A single thread keeps the order of the config.
std::vector<std::size_t> starting_order(const ConfigFile& config, std::span<const std::size_t> runs,
                                        const ResultStore& store, std::size_t threads);

/// Whether a sweep would read this run's result from the store instead of executing it.
bool has_stored_result(const ConfigFile& config, std::size_t run, const ResultStore& store);

/// Where and how the run of a config without a sweep is stored.
struct SingleRunStore {
  std::filesystem::path file{};  ///< the result file; empty for none
  std::filesystem::path csv{};   ///< output folder for the CSV tables; empty for none
  RunObserver* observer{};       ///< watches the run; may be null
  std::function<void(const RunProgress&)> progress{};  ///< may be empty
  /// Adds verdicts, warnings and the answer to the result before it is saved; may be empty.
  std::function<void(Result&)> complete{};
  OutputRules rules{};
};

struct SingleRun {
  Result result{};
  /// Why the result or its tables were not written. The caller can still print the result.
  std::optional<RunError> write_error{};
};

class Runner {
 public:
  explicit Runner(RunnerOptions options) : options_(std::move(options)) {}

  /// Executes the tasks of a search in parallel. Each gets its index, and the options to pass on to
  /// simulate(). The record of a task that throws has the error, and that of a stopped one the
  /// status not_run.
  std::vector<RunRecord> run(std::size_t count,
                             const std::function<RunRecord(std::size_t, const RunOptions&)>& task);
  /// The same for tasks that keep their own results. Throws the error of the first that has one.
  void for_each(std::size_t count, const std::function<void(std::size_t, const RunOptions&)>& task);

  /// Executes the runs of a config that have these indices, and saves each result at once. A run
  /// whose result is in the folder, from the same config, seed and model version, is read instead.
  /// A run that fails does not stop the others. Runs begin in starting_order().
  std::vector<RunRecord> run(const ConfigFile& config, std::span<const std::size_t> runs,
                             const ResultStore& store);

  /// Executes the first run of a config and saves its result. Throws UsageError or RunError if the
  /// run fails, and before it starts if a path must not or cannot be written.
  SingleRun run(const ConfigFile& config, const SingleRunStore& store);

  /// Sets the expected total number of runs, for the progress where there is no budget.
  void plan_runs(double expected_total_runs) { planned_ = expected_total_runs; }
  /// How many more runs of the mean size so far fit into this fraction of the request budget.
  std::size_t runs_left_in_budget(double budget_fraction = 1) const;
  double requests() const { return requests_; }
  double events() const { return events_; }
  std::size_t runs() const { return runs_; }
  bool stopped() const { return stopped_; }

 private:
  using ProgressCallback = std::function<void(const RunProgress&)>;
  using Task = std::function<void(std::size_t, RunRecord&, const ProgressCallback&)>;
  /// Runs tasks in parallel. With `report_within_tasks`, progress within each simulation is
  /// reported too. `weights` are the tasks' parts of the progress, with a mean of 1; may be empty.
  std::vector<RunRecord> run_tasks_with_progress(std::size_t tasks, bool report_within_tasks,
                                                 const Task& task,
                                                 std::span<const double> weights = {});
  void report_progress() const;

  RunnerOptions options_;
  std::mutex mutex_;  ///< guards the counters below while tasks run
  double planned_{1};
  std::size_t runs_{};
  std::size_t failed_{};
  double requests_{};
  double events_{};
  double work_done_{};  ///< the weighted sum of the completed fractions of all runs
  double running_requests_{};
  bool stopped_{};
};

/// Throws the error of a failed run, as UsageError or RunError.
[[noreturn]] void throw_error(const RunRecord& run);

}  // namespace shardsim
