#pragma once

#include <cmath>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/cluster/join_relief.h"
#include "sim/engine/units.h"
#include "sim/metrics/metric_path.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/results/metric_values.h"
#include "sim/tools/results/statistics.h"
#include "sim/tools/runs/assessment.h"
#include "sim/tools/search/max_rate.h"
#include "sim/tools/search/sized_cluster.h"

// The searches of `shardsim capacity`. A design's limit is its max throughput, or the fewest nodes
// that sustain a given rate.

namespace shardsim {

struct Capacities;

struct CapacityOptions {
  std::vector<Expectation> objective{};  ///< the SLO; may be empty
  std::optional<Rate> rate{};  ///< if set, search for the fewest nodes that sustain this rate
  std::uint32_t seeds{1};      ///< a limit holds under each
  /// The seeds whose mean max throughput ranks the designs, unless they face several challenges.
  std::uint32_t ranking_seeds{5};
  std::uint32_t jobs{0};                         ///< number of worker threads; 0 for one per core
  std::function<void(double share)> progress{};  ///< optional progress callback, from any thread
  Spare spare{};
  bool explain{true};  ///< also search for `one_down`, `sizes` and `costs` of Capacities
  std::function<void(const std::string& line)> tell{};  ///< optional; gets each design's result
  /// Optional; gets the answer before the further searches of `explain` start.
  std::function<void(const Capacities&)> answered{};
  /// A search ends once a passing and a failing load are within this fraction.
  double tolerance{kDefaultTolerance};
  bool is_configured_rate{};  ///< `rate` is the config's own, so trials keep its load as it is
                              ///< stated
  std::string run_command{};  ///< "shardsim run orders", with the user's options; may be empty
  bool confirms{};            ///< with one seed, a close answer gets a SeedCheck
};

/// One trial of a search.
struct ListedTrial {
  std::string challenge{};
  std::uint32_t seed{};   ///< the replication number
  double load{};          ///< requests/s, or nodes with CapacityOptions::rate
  double utilization{};   ///< of the most loaded resource
  std::string failure{};  ///< empty if the design holds
  bool is_screened{};     ///< see RunRecord
  JoinRelief relief{};
};

/// The max throughput or minimum cluster size (the limit) of one design. Utilizations are those
/// at the limit, in the challenge that sets it.
struct SustainedLoad {
  Selection values;              ///< the values of the swept settings
  Series limits;                 ///< the max throughput of each ranking seed, or else the one limit
  Estimate limit;                ///< mean of `limits`, with a 95% confidence interval
  double max_rate{NAN};          ///< without CapacityOptions::rate: the highest that holds
  std::string letters;           ///< significance group of the design; see significance_letters()
  std::string breaks_first;      ///< what happens beyond the limit: "the p99 latency … reaches …"
  double hottest_utilisation{};  ///< CPU utilization of the most loaded node
  double mean_utilisation{};     ///< mean CPU utilization of all nodes, including dead ones
  std::string error;             ///< why no limit was found; empty otherwise
  std::uint32_t nodes{};         ///< with a rate: the fewest nodes that suffice under every seed
  bool limited_by_config{};      ///< the config is invalid with fewer nodes; see `breaks_first`
  double live_utilization{};     ///< mean CPU utilization of the serving nodes
  /// The relative load increase from the given rate to saturation, or else from the configured rate
  /// to the limit. NaN where a closed loop has no configured rate.
  double load_margin{NAN};
  ResourceNeeds needs{};  ///< at the configured rate, or on the fewest nodes
  /// The cluster size that would have the same max CPU utilization if the load were even.
  std::uint32_t even_load_nodes{};
  double hot_key_share{};   ///< the hottest key's share of the requests
  double hot_key_excess{};  ///< load imbalance due to the hottest key, spread over its replicas
  MetricValues metrics{};   ///< of the trial at the limit
  std::uint32_t nodes_per_shard{1};          ///< see SystemProperties
  std::vector<std::string> broken_limits{};  ///< see describe_broken_limits()
  bool is_estimate{};                        ///< no affordable run can confirm the limit
  std::vector<RunRecord> runs{};  ///< the flag_metrics() at the limit, or of the last failed run
  /// The challenge that fails at `failing_load`, as `breaks_first` says; empty if none does, or if
  /// the config names none.
  std::string limiting_challenge{};
  double failing_load{NAN};
  std::vector<ListedTrial> trials{};  ///< in the order in which they ran
  SizedCluster sized{};               ///< only with CapacityOptions::rate
  /// The highest rate that keeps the headroom in every challenge; NaN if none was found or sought.
  double rate_with_headroom{NAN};
  /// Where no rate or size holds: the limit that the other checks would allow; NaN if there is
  /// none.
  double limit_of_other_checks{NAN};

  /// What joining nodes get in the last trial with a join.
  JoinRelief relief() const;
  /// 1 minus the demand of `needs`; NaN where a closed loop has no configured rate.
  double headroom() const { return std::isnan(load_margin) ? NAN : 1 - needs.highest().demand; }
  double imbalance() const { return hottest_utilisation / live_utilization; }
};

/// The cluster size that sustains the same load with any one node down.
struct OneDown {
  std::uint32_t nodes{};
  std::uint32_t more{};  ///< number of nodes added to tolerate the failure
};

/// The max throughput of a cluster of another size.
struct OtherSize {
  std::uint32_t nodes{};
  double rate_per_s{};
  bool helps{};  ///< the added nodes achieve at least a third of linear scaling
};

/// The sensitivity of max throughput to one service time.
struct CostEffect {
  std::string name;   ///< name of the setting in /cluster/node/service: "scan_row"
  std::string what;   ///< description of the service time: "a row of a scan"
  Duration cost{};    ///< the mean service time
  double if_twice{};  ///< the factor by which max throughput changes if `cost` doubles
};

struct Capacities {
  std::vector<SustainedLoad> points;
  std::vector<std::string> objective;  ///< the SLO's conditions as text; empty without an SLO
  bool waiting_clients{};              ///< closed-loop clients were replaced by open-loop arrivals
  /// The design that `assessment` ranks first; points.size() if none has a limit. The members below
  /// describe this point, and are empty if the main search was expensive.
  std::size_t best{};
  /// The cluster size that tolerates one node failure. Also empty with CapacityOptions::spare, or
  /// if twice the nodes do not suffice.
  std::optional<OneDown> one_down{};
  /// Max throughput at the current cluster size, then at larger sizes up to the first that helps.
  /// Empty if one more node helps.
  std::vector<OtherSize> sizes{};
  /// Without CapacityOptions::rate: the service times that matter, the most important first.
  std::vector<CostEffect> costs{};
  std::shared_ptr<const Assessment> assessment{};  ///< of `points`, each at its own limit
  std::vector<std::string> hot_key_challenges{};  ///< left out of the sizes; see assumed_hot_keys.h
  /// The designs that would be recommended with them; empty unless a size fails one.
  std::vector<SustainedLoad> with_hot_keys{};
};

/// Finds each point's max throughput or, with CapacityOptions::rate, the fewest nodes that sustain
/// the rate, but at least the replication factor.
///
/// A limit holds in every challenge. Cells have the SLO of their config.
///
/// Throws UsageError if the request rate cannot be changed (see SearchedDesign), or if no node
/// would survive CapacityOptions::spare.
Capacities capacities(const ConfigFile& config, const CapacityOptions& options);

/// Sets `assessment`, `best`, and each point's broken limits and significance letters.
void assess_capacities(const ConfigFile& config, const CapacityOptions& options, Capacities& found);

/// The settings whose configured values the search does not use.
std::vector<std::string> settings_searched_by_capacity(const CapacityOptions& options);

/// Such as `"join" fails at 52.5k ops/s: 3% of the requests fail`; empty if nothing fails.
std::string describe_limiting_challenge(const SustainedLoad& design,
                                        const CapacityOptions& options);

/// For each workload, marks the simplest design within `matters` of the lowest price or, unless all
/// have a price, of the fewest cores. Among those, one that uses joining nodes comes first. A
/// flagged design is never recommended.
void recommend_sized_designs(const ConfigFile& config, Capacities& found);

}  // namespace shardsim
