#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/engine/alias.h"
#include "sim/tools/runs/runner.h"
#include "sim/tools/search/capacity.h"
#include "sim/tools/search/load_probe.h"
#include "sim/tools/search/short_probe.h"

namespace shardsim {

/// The typical number of runs in a search without an SLO.
inline constexpr double kRunsPerSearch = 6;
/// A search ends when its passing and failing rates are within this ratio, or its passing and
/// failing cluster sizes differ by one node or shard.
inline constexpr double kFinalBracket = 1.01;
/// The maximum ratio between the loads of two consecutive runs of a search.
inline constexpr double kMaxLoadStep = 4;
/// The bottleneck utilization at which a search measures the bottleneck bound.
inline constexpr double kBoundUtilization = 0.8;

/// The result of one run in a search for max throughput or minimum cluster size.
struct LoadOutcome {
  double load{};    ///< requests/s, or the number of nodes in a search for the cluster size
  double beyond{};  ///< log(value / bound) of the worst SLO part or resource; above 0 the run fails
  std::string breaks{};  ///< describes that failure: "the most loaded node is saturated"
  /// The run's metrics, owned by the Runner; null if nothing ran or the run was ended early.
  const MetricValues* metrics{};
  bool invalid{};  ///< the config is invalid with so few nodes
  /// The saturated resource or quota of the whole cluster, if the run fails and there is one.
  std::optional<BusiestPart> cluster_wide{};
  /// `load` over the rate of the run, if the load is extrapolated; utilizations scale by it.
  double scale{1};
  double utilization{};                       ///< of the bottleneck
  double slo_ratio{HUGE_VAL};                 ///< value / bound of the worst SLO part
  std::string slo_breach{};                   ///< `breaks` as it would be without saturation
  bool holds() const { return beyond <= 0; }  ///< whether the run passed
};

/// The rate at which the SLO ratio reaches 1 between two runs, given that latency is a constant
/// plus a queueing delay proportional to 1 / (1 - utilization).
double interpolate_slo_limit(const LoadOutcome& passed, const LoadOutcome& failed);

/// The state of one design's search under one seed, for max throughput or for the fewest nodes.
struct LimitSearch {
  std::string design;  ///< a unique name, by which the Runner caches runs
  const LoadProbe* dial{};
  std::uint32_t seed{};  ///< the replication number
  Spare spare{};
  std::uint32_t nodes{};  ///< the cluster size, or its minimum in a search for the size
  double rate{};          ///< the rate to size the cluster for; 0 in a search for max throughput
  double next{};          ///< the load to try next; 0 once the search is over
  double step{1.2};       ///< ratio of consecutive loads; grows until the limit is bracketed
  double most_nodes{};    ///< the largest cluster size to try

  // The passing and the failing run that bracket the limit. At the end one is missing only if all
  // loads pass, all fail, or the minimum size passes.
  std::optional<LoadOutcome> holds{};
  std::optional<LoadOutcome> breaks{};
  struct Down {
    std::vector<std::uint32_t> nodes{};
    std::string zone{};
  };
  std::map<std::uint32_t, Down> down{};  ///< the worst-case failure for each cluster size
  std::optional<double> unavoidable{};   ///< the error rate that events cause even at low load
  int between{};                         ///< counts the steps that narrowed the bracket

  /// A search for saturation in a stationary config measures the bottleneck bound, and confirms it
  /// with a run below and a run above. If that fails, and in all other searches, a bracket of a
  /// passing and a failing load is narrowed.
  enum class Stage : std::uint8_t { bound, below, above, confirmed, bracket };
  Stage stage{Stage::bound};
  /// The rate at which the bottleneck saturates, extrapolated from one run; 0 if unknown.
  double bottleneck_bound{};
  /// Whether the bound is measured and confirmed by short probes, where the config allows them.
  bool short_probes{true};
  /// A finished search of a similar design whose bound was confirmed. If set, this search ends with
  /// its own bound.
  const LimitSearch* confirmed_by{};
  /// The bottleneck's utilization at the SLO limit of a similar design; 0 if unknown.
  double expected_utilization{};

  bool confirms_bottleneck_bound() const { return stage == Stage::confirmed; }
};

/// Advances searches in parallel until each has found its limit.
class LimitSearches {
 public:
  /// A run takes up to `run_takes_s` of CPU time, but has at least 3,000 requests. A config with
  /// events or faults runs for its whole duration, because they have fixed times.
  LimitSearches(const std::vector<Expectation>& objective, double run_takes_s, Runner& runner);

  /// Runs all searches to completion. Throws UsageError if a config is invalid.
  void run(std::vector<LimitSearch>& searches);
  /// The estimated CPU time of the next run. It is partly measured, so no result may depend on it.
  double estimated_run_cpu_s(const LimitSearch& search) const;
  /// The requests of a full run at this rate.
  double requests_of_full_run(const LimitSearch& search, double rate) const;

  SHARDSIM_ALIAS(double takes_s(const LimitSearch& search) const, estimated_run_cpu_s(search))

 private:
  RunRecord run_at_next_load(LimitSearch& search, const RunOptions& options) const;
  Scenario make_run_scenario(const LimitSearch& search, double rate, std::uint32_t nodes,
                             const LimitSearch::Down& down, double duration_fraction) const;
  LimitSearch::Down find_worst_case_failure(const LimitSearch& search, double rate,
                                            std::uint32_t nodes, const RunOptions& options) const;
  LoadOutcome evaluate_against_slo(const LimitSearch& search, const MetricValues& run) const;
  void update_bisection_bounds(LimitSearch& search, LoadOutcome outcome) const;
  bool uses_bottleneck_bound(const LimitSearch& search) const;
  ProbeLength full_length(const LimitSearch& search, double rate, bool nodes_are_down,
                          double duration_fraction) const;
  /// The length of the next run if it is a short probe.
  std::optional<ProbeLength> short_length(const LimitSearch& search) const;
  // In next_rate.cpp.
  void advance_bottleneck_bound(LimitSearch& search, LoadOutcome outcome) const;
  void choose_next_rate(LimitSearch& search) const;

  const std::vector<Expectation>& objective_;
  std::vector<std::string> metrics_;
  bool saturation_fails_;  ///< true without an SLO, and with one that bounds a latency
  double run_takes_s_;
  Runner& runner_;
};

}  // namespace shardsim
