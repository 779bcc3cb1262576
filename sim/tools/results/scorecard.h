#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "sim/cluster/join_relief.h"
#include "sim/config/readable.h"
#include "sim/metrics/headroom.h"
#include "sim/tools/results/challenge_strength.h"
#include "sim/tools/results/point_runs.h"
#include "sim/tools/results/seed_check.h"

// Every design against every challenge, and the rule that recommends one:
//
// 1. The simplest design that holds in every challenge with the wanted headroom. One whose joining
//    nodes get nothing ranks behind those that use them.
// 2. Otherwise, of those that hold, the one with the most headroom. It is *tight*.
// 3. Otherwise none. The *closest* is the one that the least extra hardware would save. It has the
//    fewest failures that hardware cannot fix, then the fewest skipped cells, then the lowest
//    demand.
//
// With several seeds, a design must hold under each, and its worst seed counts. With one, a design
// whose SeedCheck is refuted has no headroom.

namespace shardsim {

inline constexpr double kWantedHeadroom = 0.2;

/// What a verdict must say about how the config was fitted to the cluster; see ProblemFit.
struct ProblemNotes {
  std::vector<std::string> lines{};
  std::vector<std::string> impossible_challenges{};
  /// The line `Cause:` of each point whose failover outlasts its time to adapt.
  std::map<Selection, std::string> slow_failovers{};
  /// The points whose challenge only strikes caches, of which their design has none.
  std::set<Selection> inapplicable{};
  std::set<Selection> with_fresh_reads{};  ///< the points whose settings guarantee them
  double headroom{kWantedHeadroom};
  std::map<Selection, ChallengeStrength> strengths{};  ///< by point
  std::vector<std::string> by_simplicity{};            ///< the names of the designs
  bool is_quick{};
  std::optional<BreakingPoint> breaking_point{};
  std::set<std::string> with_own_times{};     ///< the challenges whose phases the user has timed
  std::set<std::string> common_challenges{};  ///< the built-in ones with unchanged events
  std::optional<GrowthLimit> growth_limit{};
  bool is_rate_assumed{};  ///< by a built-in problem
  bool has_stated_seeds{};
  SeedChecks seed_checks{};
  std::optional<HotKeyInOutage> hot_key_in_outage{};
  SizeUnits size_units{};

  bool confirms_close_answers() const { return !has_stated_seeds && !is_quick; }
  /// The place of a point's design in `by_simplicity`; those without one come last.
  std::size_t complexity_of(const Selection& point) const;
};

/// One design in one challenge. The values are those of `run`.
struct ScorecardCell {
  /// Of several seeds, the last of these counts.
  enum class State : std::uint8_t {
    skipped,  ///< not run, because the design fails under normal load
    holds,
    undecided,  ///< by a short run, or since a bounded metric was not measured
    no_result,  ///< a run ended with an error
    fails
  };
  State state{};
  std::optional<std::size_t> point{};  ///< its index in Ranking::points, if it has a result
  const RunRecord* run{};              ///< the worst seed's; null without a result
  std::size_t failed_seeds{};
  /// Of the most loaded resource that serves requests, in the window, or of the fullest disk.
  double utilization{std::numeric_limits<double>::quiet_NaN()};
  std::string resource{};  ///< its ResourceDescription::name, "disk_space" or "memory_space"
  double errors{};         ///< the error rate in the window
  double errors_before{};  ///< the error rate while it adapts; the highest of any seed
  bool loses_data{};
  std::string brief_reason{};  ///< why it fails, in about ten columns: "30% errors"
  std::string reason{};        ///< all that fails, in full
  /// Set if it fails with capacity to spare, while its failover outlasts the time to adapt.
  std::string cause{};
  bool is_streaming{};       ///< a join, leave or rebuild moves data in the window
  bool is_applicable{true};  ///< see ProblemNotes
  bool guarantees_fresh_reads{};
  ResourceNeeds needs{};
  double wanted_headroom{kWantedHeadroom};
  ChallengeStrength strength{};
  bool is_screened{};  ///< under any seed; see RunRecord
  JoinRelief relief{};
  SeedCheck check{};

  bool holds() const { return state == State::holds; }
  /// That on its most loaded resource.
  double demand() const { return needs.highest().demand; }
  bool has_headroom() const {
    return holds() && needs.has_headroom(wanted_headroom) && !check.is_refuted();
  }
  /// False if a short run leaves open whether it has headroom.
  bool is_headroom_decided() const;
  /// Whether it has headroom, but might lose it under another seed.
  bool is_close() const;
  /// Whether it fails, and needs more of a resource than the cluster has.
  bool is_overloaded() const;
  /// True if the cell fails, and exceeds the allowed error rate even with unlimited capacity.
  bool has_errors_on_any_hardware() const;
  /// Whether it fails, but would hold on more or larger machines.
  bool lacks_only_hardware() const;
};

struct ScoredDesign {
  Selection values{};                  ///< its swept values, without the challenge
  std::vector<ScorecardCell> cells{};  ///< for each of Scorecard::challenges
  bool holds{};                        ///< in every challenge
  /// The index of its first failed challenge or, if it holds, of that with the least headroom.
  /// An inapplicable cell is that one only if all are.
  std::size_t limiting{};
  bool is_baseline{};        ///< see RankingCriteria::baseline
  std::size_t complexity{};  ///< its place in the scorecard, the simplest first

  /// The least of any of its cells.
  JoinRelief relief() const;
  bool leaves_new_nodes_idle() const { return relief() == JoinRelief::nothing; }
  double headroom() const { return 1 - cells[limiting].demand(); }
  bool has_headroom() const { return cells[limiting].has_headroom(); }
  /// The close cell with the highest demand; may be null.
  const ScorecardCell* closest_cell() const;
  const SeedCheck* seed_check() const;  ///< null without one
};

/// The designs and challenges of one workload and cluster size, in the order of the config.
struct Scorecard {
  /// `by_metric`: some design holds, and RankingCriteria::rank_by chooses among those that do.
  enum class Result : std::uint8_t { recommended, tight, none_holds, by_metric };
  Selection conditions{};  ///< the other swept conditions and the size; usually empty
  std::vector<std::string> challenges{};
  std::vector<ScoredDesign> designs{};
  Result result{};
  std::size_t chosen{};              ///< the index of the recommended design, or of the closest
  std::vector<std::size_t> order{};  ///< all indices by the same rule, `chosen` first

  bool recommends() const { return result == Result::recommended || result == Result::tight; }
  /// The simplest design that lacks headroom only in workload challenges with a strength, unless a
  /// simpler one has headroom.
  std::optional<std::size_t> simplest_for_weaker_challenges() const;
};

/// The cell of one run, with the verdict that judge() has stored in it.
ScorecardCell judge_challenge_run(const RunRecord& run, double headroom = kWantedHeadroom);

/// What a config adds to the rule.
struct ScorecardCriteria {
  const ProblemNotes& notes;
  std::vector<std::string> condition_settings{};  ///< their values get a scorecard each
  Selection baseline{};                           ///< see RankingCriteria
  std::string unswept_challenge{};                ///< likewise
  bool ranks_by_metric{};
};

/// `runs` includes those without a result, and `points` groups the others. Empty unless the points
/// are challenges.
std::vector<Scorecard> scorecards_of(std::span<const RunRecord> runs,
                                     std::span<const PointRuns> points,
                                     const ScorecardCriteria& criteria);

}  // namespace shardsim
