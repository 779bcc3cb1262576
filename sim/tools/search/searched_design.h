#pragma once

#include <cmath>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "sim/config/json_value.h"
#include "sim/scenario/demand.h"
#include "sim/scenario/run.h"
#include "sim/tools/config/cell_config.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/search/trial_changes.h"

namespace shardsim {

inline constexpr const char* kSlotsSetting = "/store/placement/slots";
inline constexpr const char* kCacheCountSetting = "/store/caches/count";

/// The time allowed for leader elections after the node failures of `--spare`.
inline constexpr Duration kFailoverTime{1'000'000'000};

/// What a search varies. A rate or count of 0 stays as configured.
struct TrialPoint {
  std::size_t challenge{};  ///< an index into SearchedDesign::challenges()
  double rate{};            ///< in the unit of `--set rate`
  std::uint32_t nodes{};
  std::uint32_t caches{};
  std::uint32_t seed{};      ///< the replication number
  bool has_spare_failure{};  ///< nodes fail at its start, and their elections must end in the
                             ///< warm-up
};

/// How a design's load behaves over time, which decides how short its trials may be.
struct LoadCourse {
  /// Neither the cluster nor the rate changes at a stated time, so a trial may have any length.
  bool is_steady{};
  /// Events, steps or the phases of a challenge have stated times, which a trial keeps.
  bool has_stated_times{};
  bool is_trace{};
  bool ramps{};   ///< the design adapts during a warm-up at lower rates
  bool varies{};  ///< the load or the nodes' speed changes over time, so trials should be long
  bool has_brief_peaks{};  ///< too brief to be held, so they run as written
  bool has_changes{};      ///< such as a flash crowd, which a long warm-up could skip
  bool inserts{};
  bool cancels_hedges{};
  Duration adapts_in{};  ///< see SampleRules
  TrialChanges changes{};
};

/// One design of a config at any request rate and cluster size. A trace's rate is changed through
/// its replay speed, and a varying rate is held at its peak.
class SearchedDesign {
 public:
  /// One run of a config. Throws UsageError if there is no rate to change: in a closed loop, or in
  /// a lab study.
  SearchedDesign(const ConfigFile& config, std::size_t point);
  /// The same for a changed copy of such a run's config.
  SearchedDesign(const ConfigFile& origin, JsonValue run);
  /// A design in all its challenges, with open-loop arrivals in place of closed-loop clients.
  /// `point` is its first, and `config` must outlive it. With `any_size`, that includes the
  /// challenges for which the configured cluster is too small. A steady load in an empty
  /// challenge `normal` is the same design as without it.
  static SearchedDesign in_challenges(const ConfigFile& config, std::size_t point, bool any_size);

  /// In the order of their first runs. The one challenge of a config that names none has no name.
  const std::vector<std::string>& challenges() const { return challenges_; }
  /// Whether its trials are the cells of a scorecard, which have short runs.
  bool has_cells() const { return cells_ != nullptr; }
  /// Whether a scorecard leaves out this challenge, since the cluster cannot face it.
  bool is_impossible(const TrialPoint& point) const;

  const JsonValue& config() const { return run_; }
  /// The first challenge's run as written, from `settings` in place of config(). `ramp`, if it has
  /// several steps, replaces the rate. Throws UsageError if the config is invalid at this point.
  Scenario scenario(const TrialPoint& point, JsonValue settings,
                    std::span<const RateStep> ramp = {}) const;
  /// The point's challenge with the times that the config states; a short run of it if it has one
  /// and `may_be_short`. Throws UsageError if the config is invalid at this point.
  Scenario scenario(const TrialPoint& point, bool may_be_short = false) const;

  double rate() const { return rate_.per_s; }  ///< as configured, without what a challenge adds
  /// The requests per second at the peak of a point's load.
  double request_rate(const TrialPoint& point) const;
  double requests_per_arrival() const { return requests_per_arrival_; }
  /// How long requests arrive: as configured, but a faster trace ends sooner.
  double arrival_duration_s(const TrialPoint& point) const;
  const LoadCourse& course() const { return course_; }
  std::uint32_t nodes() const { return nodes_; }
  /// Cluster sizes are multiples of this; see SystemProperties.
  std::uint32_t nodes_per_shard() const { return nodes_per_shard_; }
  std::uint32_t replicas() const { return replicas_; }
  /// The largest cluster in which each shard has a hash slot; infinite without a fixed number of
  /// slots.
  double max_nodes() const { return max_nodes_; }
  const TopologyConfig& topology() const { return topology_; }

  /// The demand near saturation. `similar` is an earlier result of this function, whose rate is
  /// used again; may be null.
  RequestDemand demand(std::uint32_t nodes, std::uint32_t seed, const RequestDemand* similar,
                       double precision = kDemandPrecision) const;
  /// The first seed's demand at the configured rate, to about 5%. It is measured once for each
  /// cluster size, from any thread. Throws UsageError if requests need no CPU.
  const RequestDemand& rough_demand(std::uint32_t nodes = 0) const;
  /// The rate whose peak saturates the bottleneck.
  double bound(const RequestDemand& of) const { return of.bound() / peak_requests_per_unit_; }
  /// 1 / the predicted imbalance of each seed, which is proportional to its max throughput.
  std::vector<double> predicted_inverse_imbalance_per_seed(
      std::uint32_t seeds = kSkewPredictions) const;

 private:
  struct RoughDemands;

  Scenario read(const JsonValue& settings) const;
  void read_rate(const Scenario& scenario, const Workload& workload);
  void read_course(const Scenario& scenario, const Workload& workload);
  SweepValues settings_at(const TrialPoint& point) const;
  /// Measures at the point's rate, or at a lower one if a quota refuses requests.
  RequestDemand unthrottled_demand(TrialPoint point, double precision,
                                   const RequestDemand* similar) const;

  std::string file_;
  std::string folder_;
  const Registries* registries_;
  JsonValue run_;
  const ConfigFile* cells_{};  ///< resolves the challenges at each point; null if `run_` is all
  Selection design_;
  std::vector<std::string> challenges_{""};
  bool replaces_closed_loop_{};
  ScalableRate rate_;
  SweepValues quick_failover_;  ///< empty if the run has failures of its own, or no leaders
  double requests_per_arrival_{1};
  double peak_requests_per_unit_{1};
  double configured_peak_requests_{};
  double speed_{};      ///< of a trace
  double sending_s_{};  ///< how long requests arrive at the configured rate
  /// Length of the looped trace section at the configured rate; 0 for none.
  double repeat_after_s_{};
  std::uint64_t seed_{};
  std::uint32_t nodes_{};
  std::uint32_t nodes_per_shard_{1};
  std::uint32_t replicas_{1};
  double max_nodes_{HUGE_VAL};
  TopologyConfig topology_{};
  LoadCourse course_;
  std::shared_ptr<RoughDemands> rough_;
};

/// The config of a single run, without its events and faults.
JsonValue config_without_events(JsonValue config);

}  // namespace shardsim
