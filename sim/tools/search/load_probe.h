#pragma once

#include <cmath>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "sim/config/json_value.h"
#include "sim/engine/rate_steps.h"
#include "sim/scenario/demand.h"
#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/search/trial_changes.h"
#include "sim/tools/values/measured_throughput.h"
#include "sim/tools/values/run_record.h"

namespace shardsim {

inline constexpr const char* kSlotsSetting = "/store/placement/slots";

/// How a run of a search differs from a plain one.
struct LoadTestShape {
  double precision{kDemandPrecision};  ///< of the bottleneck's load, once the budget is spent
  bool measures_tail{};                ///< it needs enough requests for a latency percentile
  bool counts_errors{};                ///< it needs enough events to meet infrequent errors
  bool is_provisional{};               ///< see LoadTest
  bool has_failover{};                 ///< nodes fail at its start
  bool drops_events{};       ///< it has none of the config's events, faults and autoscaling
  const RareClass* burst{};  ///< it tests only the effect of one such request; may be null
};

/// The scenario of a load test, and the limits of the window in which it is judged.
struct LoadTestPlan {
  Scenario scenario;
  double min_s{};       ///< covers the system's time scales; 0 if the run's length is fixed
  double variance_s{};  ///< the relative variance of the load, times the window's length
  Duration ramp{};      ///< the first part of the warm-up, which runs at lower rates
  bool is_partial{};    ///< the budget is cut short; see LoadTest::is_provisional

  double budget_s() const { return seconds(scenario.duration - scenario.warmup); }
};

/// Whether a run of affordable length draws enough rare, expensive requests to confirm a bound.
bool can_run_confirm(const RequestDemand& demand);

/// Whether the largest budget measures the load well enough to tell a bound from kConfirmAbove.
bool can_budget_decide(const RequestDemand& demand);

/// The time to drain the queue that one rare request causes, while other requests keep the
/// bottleneck at `utilization`.
double recovery_time_s(const RareClass& request, double utilization);

/// The config of a single run, without its events and faults.
JsonValue config_without_events(JsonValue config);

/// Which varying rates a probe tests at their peak. Otherwise a constant replaces steps, and a
/// cycle runs as written.
enum class ProbedPeaks : std::uint8_t { none, of_cycles, all };

/// Runs one sweep point of a config at any request rate and cluster size. A trace's rate is changed
/// through its replay speed.
class LoadProbe {
 public:
  /// Throws UsageError if there is no rate to change: in a closed loop, or in a lab study.
  LoadProbe(const ConfigFile& config, std::size_t point);
  /// Probes the config of a single run; `file` and `folder` are as in ConfigFile.
  LoadProbe(const JsonValue& config, const std::string& file, const std::string& folder,
            const Registries& registries, ProbedPeaks peaks = ProbedPeaks::none);

  double rate() const { return rate_; }  ///< the configured mean rate, in requests/s
  /// Runs have this multiple of their nominal rate; 1 unless they are held at a peak.
  double held_peak_factor() const { return held_peak_factor_; }
  /// The demand near saturation. `similar` is an earlier result of this function, whose rate is
  /// used again; may be null.
  RequestDemand demand(std::uint32_t nodes, std::uint32_t replication, const RequestDemand* similar,
                       double precision = kDemandPrecision) const;
  /// The first seed's demand at the configured rate, to about 5%. It is measured once for each
  /// cluster size, from any thread. Throws UsageError if requests need no CPU.
  const RequestDemand& rough_demand(std::uint32_t nodes) const;
  const RequestDemand& rough_demand() const { return rough_demand(nodes_); }
  /// The mean rate whose peak saturates the bottleneck.
  double bound(const RequestDemand& of) const { return of.bound() / peak_to_mean_; }
  /// The estimated rate at 100% mean CPU utilization.
  double saturation_rate_per_s() const {
    return 1 / rough_demand().resources[ResourceKind::cpu].mean_s;
  }
  std::uint32_t nodes() const { return nodes_; }
  /// Cluster sizes are multiples of this; see SystemProperties.
  std::uint32_t nodes_per_shard() const { return nodes_per_shard_; }
  /// The largest cluster in which each shard has a hash slot; infinite without a fixed number of
  /// slots.
  double max_nodes() const { return max_nodes_; }
  const TopologyConfig& topology() const { return topology_; }
  bool is_trace_replay() const { return trace_; }
  bool is_stationary() const { return steady_; }  ///< see Scenario::stationary()
  /// The same design without the config's events and faults. Null if it has none, or if a planner
  /// or the autoscaler changes the cluster anyway.
  const LoadProbe* without_events() const { return without_events_.get(); }
  /// Whether the design must also sustain a rate without its events. It need not if an event in the
  /// warm-up adds or resizes nodes, since the cluster before that is not measured.
  bool is_limited_without_events() const { return without_events_ != nullptr && !grows_in_warmup_; }
  /// Whether a request's cost depends on earlier ones, as with caches, batches and hot keys.
  bool adapts() const { return adapts_; }
  /// 1 / the predicted imbalance of each seed, which is proportional to its max throughput.
  std::vector<double> predicted_inverse_imbalance_per_seed(
      std::uint32_t seeds = kSkewPredictions) const;
  /// How long requests arrive at this rate: as configured, but a faster trace ends sooner.
  double arrival_duration_s(double rate) const { return sending_s_ * (trace_ ? rate_ / rate : 1); }
  /// The estimated CPU time to simulate one request on a reference machine.
  double simulator_cpu_s_per_request() const;
  /// Builds the scenario for this request rate, cluster size and seed. Throws UsageError if the
  /// config is invalid with this number of nodes. `steps`, if any, replace the constant rate.
  Scenario scenario(double rate, std::uint32_t nodes, std::uint32_t replication,
                    std::span<const RateStep> steps = {}) const;
  /// The same with the warm-up and budget of a load test, which follow from `demand`. A config with
  /// events, faults or a planner keeps its length, because they have fixed times.
  LoadTestPlan plan_test(double rate, std::uint32_t nodes, std::uint32_t replication,
                         const RequestDemand& demand, const LoadTestShape& shape) const;
  /// A run with the configured nodes, by default long enough for latency percentiles.
  RunRecord run(double rate, std::uint32_t replication = 0,
                const LoadTestShape& shape = {.measures_tail = true}) const;

 private:
  struct RoughDemands;
  void plan_for_peak(const Scenario& scenario, const VaryingRate& rate, ProbedPeaks peaks,
                     const JsonValue* stated);
  void set_arrival_rate(JsonValue& config, double rate, std::span<const RateStep> steps) const;
  /// scenario() from other `settings` than the resolved ones.
  Scenario scenario_from(JsonValue settings, double rate, std::uint32_t nodes,
                         std::uint32_t replication, std::span<const RateStep> steps) const;
  /// Measures at this rate, or at a lower one if a quota refuses requests.
  RequestDemand unthrottled_demand(double rate, std::uint32_t nodes, std::uint32_t replication,
                                   double precision, const RequestDemand* similar) const;
  void limit_window(LoadTestPlan& plan, double rate, const RequestDemand& demand,
                    const LoadTestShape& shape) const;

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
  std::vector<RatePeriod> rates_;  ///< of a generated workload whose rate varies; otherwise empty
  double peak_to_mean_{1};
  double held_peak_factor_{1};
  std::vector<RateStep>
      kept_steps_;  ///< that run as written, for the whole duration; usually empty
  TrialChanges changes_;
  std::shared_ptr<RoughDemands> rough_;
  std::shared_ptr<const LoadProbe> without_events_;
  bool grows_in_warmup_{};
  bool steady_{};
  bool has_planner_{};
  bool varies_{};  ///< the load or the nodes' speed changes over time, so runs should be long
  bool adapts_{};
  Duration adapts_in_{};   ///< see SampleRules
  bool ramps_{};           ///< the design adapts during a warm-up at lower rates
  bool has_timed_load_{};  ///< a longer warm-up could skip a burst, a flash crowd or a watched post
  bool inserts_{};
  double requests_per_arrival_{1};
};

}  // namespace shardsim
