#pragma once

#include <cstddef>
#include <functional>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "sim/tools/config/config_file.h"
#include "sim/tools/sweep/run_sweep.h"

namespace shardsim {

/// Adds up the progress of all runs of a sweep, for the user.
class Meter {
 public:
  Meter(const SweepOptions& options, std::size_t total) : options_(options) { plan_runs(total); }
  /// Sets how many runs there will be, as far as that is known.
  void plan_runs(std::size_t total) {
    const std::lock_guard lock{mutex_};
    sum_.share *= static_cast<double>(parts_.size()) / static_cast<double>(total);
    parts_.resize(total);
    sum_.total = total;
  }
  void expect(std::size_t total) { plan_runs(total); }  ///< the earlier name
  void update(std::size_t point, double share, double requests) {
    if (!options_.progress) return;
    const std::lock_guard lock{mutex_};
    sum_.share += (share - parts_[point].share) / static_cast<double>(parts_.size());
    sum_.requests += requests - parts_[point].requests;
    parts_[point] = {share, requests};
    options_.progress(sum_);
  }
  void finished(std::size_t point, bool failed) {
    if (!options_.progress) return;
    const double requests = parts_[point].requests;
    {
      const std::lock_guard lock{mutex_};
      ++(failed ? sum_.failed : sum_.done);
    }
    update(point, 1, requests);
  }

 private:
  struct Part {
    double share{};
    double requests{};
  };
  const SweepOptions& options_;
  std::vector<Part> parts_;
  SweepProgress sum_;
  std::mutex mutex_;
};

/// The name of a point's result file in the sweep's folder.
std::string result_name(const ConfigFile& config, std::size_t point);

/// For each point: whether it is among `which`, and an earlier sweep has left a result in the
/// folder for the same config, seed and version of the model.
std::vector<bool> results_there(const ConfigFile& config, const std::vector<std::size_t>& which,
                                const SweepOptions& options);

/// Picks the numbers of a run that tables and verdicts need: those of main_metrics() and those that
/// `also` names. All numbers of a run would take 130 KiB of memory.
Numbers kept_numbers(const Numbers& all, const std::vector<std::string>& also);

/// A function that writes a result file with this name into the sweep's folder.
using WriteResult = std::function<void(const std::string& name, std::string_view text)>;

/// Runs the points with the numbers `which`, on several threads, and stores the outcome of each in
/// `outcomes`. A point for which `found` is true does not run, since it has an earlier result,
/// which is read instead. `before` says how many runs were finished earlier, for the progress.
void run_points(const ConfigFile& config, const std::vector<std::size_t>& which, std::size_t before,
                const std::vector<bool>& found, const SweepOptions& options,
                const WriteResult& write, Meter& meter, std::vector<PointOutcome>& outcomes);

}  // namespace shardsim
