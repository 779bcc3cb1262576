#pragma once

#include <cmath>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "sim/config/json_value.h"
#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/runs/run_record.h"

namespace shardsim {

inline constexpr const char* kSlotsSetting = "/store/placement/slots";

/// Runs one sweep point of a config at any request rate and cluster size. A trace's rate is changed
/// through its replay speed.
class LoadProbe {
 public:
  /// Throws UsageError if there is no rate to change: in a closed loop, or in a lab study.
  LoadProbe(const ConfigFile& config, std::size_t point);
  /// Probes the config of a single run; `file` and `folder` are as in ConfigFile.
  LoadProbe(const JsonValue& config, const std::string& file, const std::string& folder,
            const Registries& registries);

  double rate() const { return rate_; }  ///< the configured mean rate, in requests/s
  /// The estimated rate at 100% mean CPU utilization. Throws UsageError if requests need no CPU.
  double saturation_rate_per_s() const { return pilot().saturation_rate; }
  /// The estimated rate at which the first resource saturates.
  double estimated_max_throughput() const { return pilot().max_throughput; }
  std::uint32_t nodes() const { return nodes_; }
  /// Cluster sizes are multiples of this; see SystemProperties.
  std::uint32_t nodes_per_shard() const { return nodes_per_shard_; }
  /// The largest cluster in which each shard has a hash slot; infinite for other placements.
  double max_nodes() const { return max_nodes_; }
  const TopologyConfig& topology() const { return topology_; }
  bool is_trace_replay() const { return trace_; }
  bool is_stationary() const { return steady_; }      ///< see Scenario::stationary()
  double load_memory_s() const { return memory_s_; }  ///< see shardsim::load_memory_s()
  /// 1 / the predicted imbalance of each seed, which is proportional to its max throughput.
  std::vector<double> predicted_inverse_imbalance_per_seed(
      std::uint32_t seeds = kSkewPredictions) const;
  /// How long requests arrive at this rate: as configured, but a faster trace ends sooner.
  double arrival_duration_s(double rate) const { return sending_s_ * (trace_ ? rate_ / rate : 1); }
  /// The estimated CPU time to simulate one request on a reference machine.
  double simulator_cpu_s_per_request() const { return pilot().request_cpu_s; }
  double events_per_request() const { return pilot().request_events; }
  /// Builds the scenario for this request rate, cluster size and seed. Throws UsageError if the
  /// config is invalid with this number of nodes.
  Scenario scenario(double rate, std::uint32_t nodes, std::uint32_t replication) const;
  /// A short run with the configured nodes. A config with events, faults or autoscaling runs for
  /// its whole duration, because they have fixed times.
  RunRecord run(double rate, std::uint32_t replication = 0) const;
  /// Limits run() to the config's own warm-up and number of measured requests.
  void shorten_runs_to_config() { is_limited_to_config_ = true; }
  /// Like run(), but a short probe where that is adequate; see short_probe.h.
  RunRecord run_for_utilization(double rate, std::uint32_t replication) const;

 private:
  struct PilotEstimates {
    double saturation_rate{};
    double max_throughput{};
    double request_cpu_s{};
    double request_events{};
  };
  struct LazyPilot;
  /// Runs the pilot on the first call, from any thread. It costs as much as a run at another rate.
  const PilotEstimates& pilot() const;
  Scenario scenario_of_run(double rate, std::uint32_t replication) const;

  std::string file_;
  std::string folder_;
  const Registries* registries_;
  JsonValue resolved_;
  bool trace_{};
  double speed_{};  ///< replay speed of the trace, if there is one
  std::uint64_t seed_{};
  std::uint32_t nodes_{};
  std::uint32_t nodes_per_shard_{1};
  double max_nodes_{HUGE_VAL};
  TopologyConfig topology_{};
  double sending_s_{};  ///< how long requests arrive at the configured rate
  /// Length of the looped trace section at the configured rate; 0 for none.
  double repeat_after_s_{};
  double rate_{};
  double memory_s_{};
  std::shared_ptr<LazyPilot> pilot_;
  bool steady_{};
  bool is_limited_to_config_{};
};

/// Searches for max throughput as `capacity` does, under one seed, in the caller's thread. NaN if
/// requests fail at any rate.
double search_max_throughput(const LoadProbe& probe, std::uint32_t replication = 0);

/// The estimated CPU time of search_max_throughput(), in seconds.
double estimate_throughput_search_cpu_s(const LoadProbe& probe);

/// Extrapolates from the metrics of the point's own run. If its utilization was too low or too
/// high for that, short runs at other rates follow. NaN if requests fail in those too, as
/// under bursty load; then only a search can tell.
double extrapolate_max_throughput(const LoadProbe& probe, const MetricValues& own_run);

/// Extrapolates max throughput under another seed, given its value under the first seed.
double extrapolate_max_throughput(const LoadProbe& probe, std::uint32_t replication,
                                  double first_seed_max_throughput);

/// Extrapolates as from the point's own run, but that run has the seed of `replication`, and any
/// further runs are short probes where those are adequate.
double extrapolate_max_throughput_quickly(const LoadProbe& probe, const MetricValues& own_run,
                                          std::uint32_t replication);

}  // namespace shardsim
