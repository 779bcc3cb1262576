#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/metrics/design_checks.h"
#include "sim/scenario/scenario.h"
#include "sim/tools/results/expectations.h"
#include "sim/tools/results/harms.h"
#include "sim/tools/results/point_runs.h"
#include "sim/tools/results/scorecard.h"

// The one rule by which every command ranks designs:
//
// 1. Designs that fail a check of design_checks.h are flagged, and come last. Lost data, errors,
//    growth and migrations count only beside a rival with clearly less. A baseline follows them. If
//    the metric is one operation's, only that operation's errors count. If all are flagged, the
//    closest comes first, or the best by a named metric.
// 2. The rest are ranked by one metric; see choose_ranking_metric().
// 3. A difference below `matters` is a tie, which only p99 breaks. If the confidence
//    interval allows neither a winner nor a tie, the result is inconclusive. One seed has no
//    interval, and so shows no tie.
//
// Workloads and faults are ranked separately, and so is hardware if anything else varies. Each
// setting declares which of these it is (SettingRole).
//
// With challenges, a design that fails any of them is flagged, and the rule of scorecard.h replaces
// steps 2 and 3 unless a metric is named. So does a timeline: a design that does not recover from
// one of its events is flagged, whatever its whole run's errors and latency, and the simplest of
// the others wins.

namespace shardsim {

struct RankingCriteria {
  std::vector<Expectation> objective{};  ///< the SLO; may be empty
  std::vector<std::string> shown{};      ///< the config's `show`; it does not affect the ranking
  double matters{0.1};                   ///< tie threshold, as a fraction of the larger value
  std::string rank_by{};                 ///< the ranking metric; empty for the default
  /// Whether higher values of `rank_by` are better; nullopt as the metric declares it.
  std::optional<bool> higher_is_better{};
  bool closed_loop{};
  /// The cores of each point's cluster, if the sweep varies its size.
  std::map<Selection, double> cores{};
  /// Selects the points that are shown for reference but do not compete; empty for none.
  Selection baseline{};
  SettingRoles roles{Scenario::common_setting_roles()};
  /// Whether the config has further challenges or designs, about which a verdict claims nothing.
  bool omits_challenges{};
  bool omits_designs{};
  std::string unswept_challenge{};  ///< the challenge of points that name none; may be empty
  ProblemNotes notes{};
  bool is_timeline{};  ///< see RecoveryConfig

  bool recommends_by_recovery() const { return is_timeline && rank_by.empty(); }
  /// Whether a setting is a condition rather than a design; see SettingRoles.
  bool is_condition(std::string_view setting) const;
};

/// The reason why a design is disqualified and ranked last.
enum class DesignFlag : std::uint8_t {
  none,
  no_value,
  more_errors,
  misses_slo,
  baseline,
  breaks_limit,
  refused_calls,
  loses_data,
  fails_challenge,
  operation_fails,
  overloaded,
  no_requests,
  migration_fails,
  never_recovers
};
/// The label of a disqualification, such as "misses SLO"; empty for `none`.
std::string_view disqualification_label(DesignFlag flag);
/// Designs are listed in ascending order of this value.
int disqualification_order(DesignFlag flag);

/// How some designs compare by one metric. Designs are indices into Ranking::points.
struct Contest {
  enum class Result : std::uint8_t { none, winner, tie, inconclusive };
  std::string metric{};
  Result result{};
  /// The design with the best mean, then those that are not significantly worse by `matters`.
  std::vector<std::size_t> leaders{};
  /// The runner-up, or the design that makes the result inconclusive.
  std::optional<std::size_t> rival{};
  Estimate ratio{};                     ///< the first leader's mean over the rival's
  bool settled{};                       ///< more seeds would not change the result
  std::optional<std::size_t> beaten{};  ///< the best design that is clearly behind every leader
};

/// A headline metric in which another design is significantly better than a leading one.
struct TradeOff {
  std::string metric;
  std::size_t better{};
  std::size_t than{};
};

/// The ranking of designs that ran under the same workload and faults.
struct RankedGroup {
  Selection conditions{};
  std::vector<std::size_t> order{};    ///< design indices, best first
  bool sizes_only{};                   ///< the designs differ only in the size of the cluster
  Contest contest{};                   ///< the comparison of the designs not disqualified
  std::optional<Contest> tie_break{};  ///< the comparison by p99, if it broke a tie
  std::vector<TradeOff> trade_offs{};
  /// Under every seed, all designs have the same latencies, utilization and compared metrics.
  bool identical{};
  /// The designs that no metric tells apart from the first of `order`: the winner alone, those that
  /// tie, or the closest if all are flagged. Never empty.
  std::vector<std::size_t> finalists{};
  /// Set if events raise p99 but p99 names no winner, because the leaders tie or every p99 is
  /// unbounded. It is that comparison; `contest` then compares by errors or max throughput.
  std::optional<Contest> undecided_by_p99{};

  /// The design that a command adopts: the first of the finalists with the lowest `complexity`.
  std::size_t simplest_finalist(const auto& complexity) const {
    return std::ranges::min(finalists, {}, complexity);
  }
  /// The comparison that determined the winner: the p99 tie-break if there is one.
  const Contest& comparison_that_decided_winner() const { return tie_break ? *tie_break : contest; }
};

/// The smallest clusters that meet the SLO under some conditions. Without an SLO, a cluster must
/// not be saturated and must have an error rate of at most 0.1%. It must break no limit, and lose
/// no more data than its rivals.
struct SmallestCluster {
  Selection conditions{};
  std::vector<std::size_t> designs{};  ///< design indices; empty if no size is enough
};

struct Ranking {
  RankingCriteria criteria{};
  double alpha{};
  std::vector<PointRuns> points{};  ///< the sweep points in config order; they refer to the runs
  std::vector<DesignFlag> flags{};  ///< the disqualification of each sweep point
  std::string metric{};             ///< the ranking metric; empty if none is available
  /// The sweep varies only the workload, events or faults: rows are sorted, but none wins.
  bool conditions_only{};
  std::vector<RankedGroup> groups{};
  std::vector<SmallestCluster> smallest{};

  /// The error rate that disqualifies: that of the operation whose metric ranks, or the overall
  /// one.
  std::string error_metric{kErrorRate};
  std::vector<std::vector<MeasuredHarm>> harms{};         ///< of each sweep point, the worst first
  std::vector<std::vector<std::string>> broken_limits{};  ///< see describe_broken_limits()
  std::size_t best{};                                     ///< the best of the groups' first designs
  /// Empty without challenges. With them, `groups` has a group for each challenge of each.
  std::vector<Scorecard> scorecards{};
  std::vector<Judgment> judgments{};  ///< of each sweep point; empty with challenges
  /// Of each sweep point in its group, from 1; 0 where no designs compete. Designs without a clear
  /// difference share a rank, as in 1, 1, 3.
  std::vector<std::size_t> ranks{};

  /// The index of the sweep point with these values; points.size() if there is none.
  std::size_t index_of(const Selection& values) const {
    return static_cast<std::size_t>(std::ranges::find(points, values, &PointRuns::values) -
                                    points.begin());
  }
  bool loses_data(std::size_t design) const {
    return !harms[design].empty() && harms[design].front().kind == HarmKind::data_loss;
  }
  /// Whether no design of the group competes, so that its first is only the closest.
  bool are_all_flagged(const RankedGroup& group) const {
    return flags[group.order.front()] != DesignFlag::none;
  }

  bool higher_is_better(const std::string& of_metric) const;
  /// The designs whose rank among the leaders or whose SLO check more seeds could change.
  std::vector<std::size_t> undecided_designs() const;
  bool is_conclusive() const { return undecided_designs().empty(); }
};

Ranking rank_designs(std::span<const RunRecord> runs, const RankingCriteria& criteria,
                     double alpha = kDefaultAlpha);

/// The settings of `points` whose values get a scorecard each.
std::vector<std::string> scorecard_condition_settings(std::vector<Selection> points,
                                                      const RankingCriteria& criteria);

/// The operations that have requests in some design, as "/metrics/ops/get", the most frequent
/// first.
std::vector<std::string> operations_by_frequency(const Ranking& ranking);

/// The metrics that rankings and their trade-offs use, besides `rank_by` and those of the SLO.
std::vector<std::string> ranking_metrics();

/// Whether a setting is the number of nodes, of shards or of cores per node.
bool is_cluster_size(std::string_view setting);

}  // namespace shardsim
