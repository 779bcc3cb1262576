#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/metrics/metric_names.h"
#include "sim/scenario/scenario.h"

namespace shardsim {

class Cluster;
class System;

/// A node's state and cumulative CPU time, for progress displays.
struct NodeProgress {
  RackId rack{};
  std::uint32_t servers{};
  Duration busy{};  ///< busy time, summed over the cores
  bool there{};     ///< whether the node is up and a cluster member
};

/// The progress of a run.
struct RunProgress {
  Duration simulated{};
  Duration duration{};
  std::uint64_t requests{};
  const Cluster* cluster{};  ///< null in a study, and in the run with ample capacity
  std::vector<NodeProgress> progress_per_node() const;
  std::uint64_t events{};
  /// The completed fraction of the work, set where it differs from the fraction of simulated time:
  /// a sampled run skips time and may restart with more samples.
  std::optional<double> work{};
  const System* system{};  ///< null in a study
  std::uint64_t failed{};  ///< of `requests`; 0 in a sampled run
  /// The completed fraction of the run, from 0 to 1.
  double completed_fraction() const {
    if (work) return *work;
    return duration > Duration{0} ? seconds(simulated) / seconds(duration) : 0;
  }
};

struct EarlyFailure;
class RunObserver;
struct RareRequests;

struct RunOptions {
  /// Called periodically on the run's thread. It may throw to stop the run. May be empty.
  std::function<void(const RunProgress&)> progress{};
  bool tables{false};      ///< whether to produce the CSV tables in RunResult::tables
  std::size_t threads{1};  ///< how many threads a study may use
  /// Whether a lab study may measure wall-clock times; false if concurrent runs would distort them.
  bool timed{true};
  RunObserver* observer{};  ///< watches the run of a system; may be null
  /// Whether to compute the random-hash baselines of load imbalance. They take up to 40 ms, as long
  /// as a short run. If false, every `random_hash` metric is null.
  bool chance{true};
  /// Whether to compute the stored data per node, which takes up to half a second.
  bool stored{true};
  /// Whether the workload starts as if it had run for a while, so that a short run resembles the
  /// end of a long one.
  bool aged_workload{false};
  const RareRequests* rare_requests{};  ///< internal, for the trials of searches; may be null
  /// How often a run calls `progress`, at least.
  std::int64_t progress_calls{200};
  /// Whether a run that is overloaded, or whose rate varies, is repeated with ample capacity at its
  /// peak. If not, its demand and its imbalance are lower bounds. The demand during a timed event
  /// that saturates a node is always measured by such a second run.
  bool measures_excess_demand{true};
  const EarlyFailure* early_failure{};  ///< internal, for the trials of searches; may be null
};

/// Whether a run computes this metric (a JSON pointer) only if RunOptions::chance is set.
inline bool is_random_baseline_metric(std::string_view metric) {
  return metric.ends_with("/random_hash") || metric.ends_with("/chance");
}

/// Whether saturation caps this metric unless RunOptions::measures_excess_demand is set.
inline bool is_excess_demand_metric(std::string_view metric) {
  return metric.starts_with("/metrics/demand/") || metric.starts_with("/metrics/hotspot/node") ||
         metric.starts_with("/metrics/hotspot/serving_nodes/");
}

/// Whether a run computes this metric only if RunOptions::stored is set.
inline bool is_storage_imbalance_metric(std::string_view metric) {
  return metric.starts_with("/metrics/hotspot/storage") || metric.ends_with("/fullest_node_bytes");
}

/// The metrics and cost of a finished run.
struct RunResult {
  std::string metrics;  ///< JSON text, bit-identical on every machine for the same scenario
  std::uint64_t events{};
  std::uint64_t requests{};
  double wall_s{};
  /// A lab study's named wall-clock measurements, in nanoseconds per item.
  std::vector<std::pair<std::string, double>> measured{};
  std::vector<CsvTable> tables{};
  /// For a sampled run, as JSON: the number of samples and, per metric, the relative half-width of
  /// its 95% confidence interval (null if it can't be estimated). Empty for other runs.
  std::string sampling{};
  /// What the load needs of each resource, as JSON; empty for a study. It may rest on a second run.
  std::string demand{};
};

/// Builds the workload of a scenario that simulates a system. `at_peak` holds a varying rate at its
/// highest, whatever the config says.
std::unique_ptr<Workload> build_scenario_workload(const Scenario& scenario, bool at_peak = false);

/// The number of seeds for which predicted_load_imbalances() is asked to predict the load
/// imbalance. All predictions together cost as much as one or two runs.
inline constexpr std::uint32_t kSkewPredictions = 200;

/// Predicted load imbalance (max/mean) for the seeds of the first `replications` replications, from
/// RunEstimates::predicted_imbalance(). Empty if the system can't predict it.
std::vector<double> predicted_load_imbalances(Scenario& scenario, std::uint32_t replications);

/// The seed of a replication. The first replication has the config's own seed. The seeds of the
/// others are hashes of that seed and the replication's number. Seeds are below 2^53, so that every
/// JSON library reads them exactly.
std::uint64_t replication_seed(std::uint64_t seed, std::uint32_t replication);

/// Runs a scenario. Throws UsageError if it can't be built, and RunError if the run fails, for
/// example because of a bad row in a trace or too little memory.
RunResult run_scenario(const Scenario& scenario, const RunOptions& options = {});

}  // namespace shardsim
