#pragma once

#include <cstdint>
#include <exception>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/tools/results/metric_values.h"
#include "sim/tools/results/selection.h"

namespace shardsim {

struct MeasuredThroughput;
class ResultSummary;

enum class RunStatus : std::uint8_t {
  not_run,
  ok,
  not_saved,       ///< the run has metrics, but its result file could not be written
  failed,          ///< the simulation failed (exit status 1)
  invalid_config,  ///< the config was rejected (exit status 2)
};

/// One run of one point under one seed. Sweeps, searches, rankings, comparisons and reports all use
/// this form.
struct RunRecord {
  Selection point{};  ///< the values of the swept settings
  std::uint64_t seed{};
  RunStatus status{RunStatus::not_run};
  std::string error{};  ///< the error message; empty if the status is ok
  MetricValues metrics{};

  /// Latencies in parts of the run. They give a single run its confidence intervals.
  Batches batches{};
  /// The imbalance that RunEstimates::predicted_imbalance() predicts for the seeds of the point's
  /// runs, then for further seeds. It is a control variate, and only the point's first run has it.
  std::vector<double> predicted_imbalance{};
  /// Max throughput where further runs measured it: under the run's own seed, then under others.
  std::vector<double> max_throughputs{};
  /// Whether the search for max throughput was skipped because nothing requested the metric.
  bool max_throughput_skipped{};

  double requests{};  ///< simulated requests
  double events{};    ///< simulated events; about three million take a second
  double wall_s{};

  std::string file{};  ///< the result file; empty for the runs of a search
  std::string config_hash{};
  bool cached{};    ///< read from the result file of an earlier sweep
  bool replaced{};  ///< the earlier result file was truncated or edited, so the point ran again

  std::exception_ptr exception{};  ///< the UsageError or RunError behind `error`, if any
  /// By metric: the Series::bias of runs whose length was chosen. Only a point's first run has it.
  Numbers short_run_bias{};
  /// What the first of `max_throughputs` rests on; may be null.
  std::shared_ptr<const MeasuredThroughput> throughput{};
  bool is_at_limit{};  ///< it stands for the limit that a search has found, or for none
  bool is_screened{};  ///< a short run stands for the cell; see make_short_run()
  /// That of its result file; null for a lab study and for the runs of a search.
  std::shared_ptr<const ResultSummary> summary{};

  bool has_metrics() const { return status == RunStatus::ok || status == RunStatus::not_saved; }
  bool measured_no_request() const { return metrics.find(kOfferedRequests) == 0.0; }
};

}  // namespace shardsim
