#include "sim/tools/sweep/short_run_error.h"

#include <cmath>

#include "sim/tools/config/config_file.h"
#include "sim/tools/runs/trials.h"

namespace shardsim {

namespace {

std::vector<std::string> metrics_with_short_run_error(const RunRecord& run) {
  std::vector<std::string> metrics;
  for (const auto& [metric, value] : run.metrics.numbers()) {
    // Max throughput has its own runs.
    if (is_independent_of_run_length(metric) && metric != kMaxThroughput) metrics.push_back(metric);
  }
  return metrics;
}

ShortRunError compare_with_shorter_runs(std::span<const RunRecord> runs,
                                        std::span<const RunRecord> shorter_runs) {
  ShortRunError error;
  for (const std::string& metric : metrics_with_short_run_error(runs.front())) {
    double pairs = 0;
    double sum = 0;
    double squares = 0;
    for (std::size_t i = 0; i < runs.size(); ++i) {
      const double change = shorter_runs[i].metrics.find(metric).value_or(NAN) -
                            runs[i].metrics.find(metric).value_or(NAN);
      if (!std::isfinite(change)) continue;
      pairs += 1;
      sum += change;
      squares += change * change;
    }
    if (pairs == 0) continue;
    error.bias[metric] = sum / pairs;
    // The shorter run is the start of the longer one, so the variance of their difference is the
    // difference of their variances.
    error.within_variance[metric] = squares / pairs / (RunLength::kStep - 1);
  }
  return error;
}

}  // namespace

std::vector<ShortRunError> measure_short_run_errors(const ConfigFile& config, RunLength length,
                                                    std::span<const RunRecord> runs,
                                                    std::uint32_t seeds, Trials& trials,
                                                    std::uint32_t jobs) {
  const std::vector<RunRecord> shorter_runs = Runner{{.jobs = jobs}}.run(
      runs.size() / config.replications * seeds, [&](std::size_t i, const RunOptions& options) {
        Scenario scenario = config.scenario(i / seeds * config.replications + i % seeds);
        scenario.duration = length.shorter().duration();
        const auto metrics = metrics_with_short_run_error(runs[i / seeds * config.replications]);
        return RunRecord{
            .status = RunStatus::ok,
            .metrics = MetricValues{trials.measure(std::move(scenario), options, metrics)}};
      });
  std::vector<ShortRunError> errors;
  for (std::size_t point = 0; point * config.replications < runs.size(); ++point) {
    errors.push_back(
        compare_with_shorter_runs(runs.subspan(point * config.replications, seeds),
                                  std::span{shorter_runs}.subspan(point * seeds, seeds)));
  }
  return errors;
}

}  // namespace shardsim
