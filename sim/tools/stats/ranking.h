#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/tools/config/expectations.h"
#include "sim/tools/stats/point_runs.h"

// The one rule by which the designs of a sweep are ranked:
//
// 1. Designs that miss the SLO, or have clearly more errors than the others, come last.
// 2. The rest are ranked by one metric: `rank_by`, or else max throughput if all designs have it,
//    throughput in a closed loop, and p99 otherwise.
// 3. A difference below `matters` is a tie, and only p99 breaks ties. If the confidence interval
//    allows neither a winner nor a tie, the result is inconclusive; no other metric decides.
//
// Workloads, events and faults are ranked separately, and so is hardware if anything else varies.

namespace shardsim {

struct RankingCriteria {
  std::vector<Expectation> objective{};  ///< the SLO; may be empty
  std::vector<std::string> shown{};      ///< the config's `show`; it does not affect the ranking
  double matters{0.1};                   ///< relative to the larger of two values
  std::string rank_by{};                 ///< a ShownMetric; empty for the default
  /// Whether higher values of `rank_by` are better; nullopt as the metric declares it.
  std::optional<bool> higher_is_better{};
  bool closed_loop{};
  /// The cores of each point's cluster, if the sweep varies its size.
  std::map<Selection, double> cores{};
};

/// Why a design comes last.
enum class DesignFlag : std::uint8_t { none, no_value, more_errors, misses_slo };
/// "misses SLO"; empty for `none`.
std::string_view flag_text(DesignFlag flag);

/// How some designs compare by one metric. Designs are indices into Ranking::points.
struct Contest {
  enum class Result : std::uint8_t { none, winner, tie, inconclusive };
  std::string metric{};
  Result result{};
  /// The design with the best mean, then those that are not significantly worse by `matters`.
  std::vector<std::size_t> leaders{};
  /// The runner-up, or the design that makes the result inconclusive.
  std::optional<std::size_t> rival{};
  Estimate ratio{};  ///< the first leader's mean over the rival's
  bool settled{};    ///< more seeds would not change the result
};

/// A headline metric in which another design is significantly better than a leading one.
struct TradeOff {
  std::string metric;
  std::size_t better{};
  std::size_t than{};
};

/// Designs that ran under the same conditions.
struct RankedGroup {
  Selection conditions{};
  std::vector<std::size_t> order{};    ///< the best first
  bool sizes_only{};                   ///< the designs differ only in the size of the cluster
  Contest contest{};                   ///< among the designs without a flag
  std::optional<Contest> tie_break{};  ///< by p99, if that decided
  std::vector<TradeOff> trade_offs{};
  /// The contest that decided.
  const Contest& deciding_comparison() const { return tie_break ? *tie_break : contest; }
};

/// The smallest clusters that meet the SLO under some conditions. Without an SLO, a cluster must
/// not be saturated and must have an error rate of at most 0.1%.
struct SmallestCluster {
  Selection conditions{};
  std::vector<std::size_t> designs{};  ///< empty if no size is enough
};

struct Ranking {
  RankingCriteria criteria{};
  double alpha{};
  std::vector<PointRuns> points{};  ///< in the order of the config; they point into the runs
  std::vector<DesignFlag> flags{};  ///< for each point
  std::string metric{};             ///< empty if the points have no metric to rank by
  /// The points differ only in their conditions, so they are ordered but none is a winner.
  bool conditions_only{};
  std::vector<RankedGroup> groups{};
  std::vector<SmallestCluster> smallest{};

  bool higher_is_better(const std::string& of_metric) const;
  /// Whether more seeds would change nothing.
  bool settled() const;
};

Ranking rank_designs(std::span<const RunRecord> runs, const RankingCriteria& criteria,
                     double alpha = kDefaultAlpha);

/// The metrics that rankings and their trade-offs use, besides `rank_by` and those of the SLO.
std::vector<std::string> ranking_metrics();

/// Whether a setting is a condition rather than a design: the workload, events, faults, length,
/// seed, or a parameter of a study.
bool is_condition(std::string_view setting);
/// Whether a setting is the number of nodes or of cores per node.
bool is_cluster_size(std::string_view setting);

// Compatibility aliases.
using Demands = RankingCriteria;

}  // namespace shardsim
