#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "sim/tools/config/config_file.h"
#include "sim/tools/results/bottleneck.h"
#include "sim/tools/results/metric_values.h"
#include "sim/tools/results/statistics.h"
#include "sim/tools/runs/assessment.h"

// The search of `advise`. A trial is the config with a set of candidate changes applied. Its usage
// is the worst ratio of a metric to its bound in the objective, so above 1 the objective is missed.

namespace shardsim {

/// The default budget of all runs, in CPU seconds of the reference machine.
inline constexpr double kAdviceBudgetS = 45;
inline constexpr double kRunsInAdviceBudget = 100;

/// What it costs to run the cluster of a trial, as means over the trial's runs.
struct RemedyCost {
  double node_hours{};
  double messages{};
  double bytes{};        ///< bytes sent over the network
  double stale_reads{};  ///< stale reads as a share of all reads
};

/// A set of config changes that `advise` tried, and its measured results.
struct RemedyTrial {
  std::vector<std::string> remedies;  ///< the names of the changes; empty for the unchanged config
  std::vector<std::string> prices;    ///< drawbacks that no metric shows
  std::vector<Estimate> parts;        ///< the measured value of each metric in the SLO
  Estimate used;                      ///< worst ratio of a metric to its SLO bound; see slo.h
  std::size_t nearest{};   ///< index into `parts` of the metric with the highest SLO usage
  std::uint32_t kept{};    ///< number of seeds under which the SLO is met
  std::uint32_t seeds{1};  ///< number of seeds under which the trial ran
  std::string letters;     ///< significance group of a finalist; see significance_letters()
  RemedyCost cost;
  bool dominated{};                          ///< another trial is clearly better and costs no more
  Estimate failed{};                         ///< the error rate
  Estimate p99_us{};                         ///< the p99 latency of all requests
  std::vector<std::string> broken_limits{};  ///< see describe_broken_limits()
  std::vector<std::string> harm_lines{};     ///< see harm_lines_of_design(); without errors
  bool loses_data{};
  bool loses_more_data{};           ///< than another trial, so that it ranks last
  std::string challenge_failure{};  ///< why it does not hold in the config's challenge, if any
};

struct Advice;

struct AdviseOptions {
  std::vector<Expectation> objective{};  ///< the SLO; if empty, see AdviceGoal
  std::uint32_t seeds{10};               ///< seeds for the final comparison, budget permitting
  std::uint32_t jobs{0};                 ///< number of worker threads; 0 for one per core
  /// Receives the share of the budget that is spent, from any thread; may be empty.
  std::function<void(double share)> progress{};
  /// How many requests the search may simulate; 0 for about half a minute on two cores.
  double budget{0};
  /// Receives each trial after its first run, and whether it is the best so far. `so_far` has no
  /// trials yet. The order does not depend on the number of threads. May be empty.
  std::function<void(const Advice& so_far, const RemedyTrial& trial, bool best)> tried{};
  /// Polled from any thread; the search ends early once it returns true. May be empty.
  std::function<bool()> stop{};
};

/// Why the search ended.
enum class AdviceEnd : std::uint8_t {
  holds,    ///< the objective is met
  nothing,  ///< nothing promising is left to try
  budget,   ///< the budget is spent
  stopped,  ///< AdviseOptions::stop returned true
};

/// What trials are judged by. Without an SLO it is max throughput in a steady state,
/// the max utilization of CPUs and log consumers where there is no steady state, and throughput in
/// a closed loop. The objective is then an error rate below 0.1%, followed by bounds on those
/// metrics for the config's headroom.
enum class AdviceGoal : std::uint8_t { slo, max_throughput, utilization, throughput };

/// A candidate change that could not be tried.
struct RejectedChange {
  std::string name;
  std::string reason;  ///< the error of its config or run
};

struct Advice {
  Diagnosis why;  ///< the bottleneck of the unchanged config
  std::vector<Expectation> objective;
  std::vector<RemedyTrial> trials;  ///< all reported trials, the best first
  std::size_t as_it_is{};           ///< the index of the trial without changes
  std::size_t best{};               ///< the index of the recommended trial
  JsonValue config;                 ///< the config of a single run, with the recommended changes
  std::size_t runs{};               ///< how many runs the search took
  /// No SLO was given, so the trials that meet the goal are ranked like the designs of a sweep.
  bool carries{};
  double offered_per_s{};  ///< the offered rate of the unchanged config
  std::size_t swept{};     ///< how many changes come from the config's own sweep
  double requests{};       ///< how many requests were simulated
  double budget{};         ///< maximum number of requests to simulate
  AdviceEnd end{};
  AdviceGoal goal{};
  MetricValues first_run{};  ///< the metrics of the unchanged config's first run
  std::vector<RejectedChange> rejected{};
  std::shared_ptr<const Assessment> assessment{};  ///< of the trials in the final comparison
};

/// Finds the set of up to three candidate changes that helps the first point of a config most.
///
/// The other values of the config's sweep are tried first. If the objective is still missed, the
/// other changes are tried singly, beginning with those aimed at the bottleneck. Combinations
/// follow, the most promising first, until one meets the objective; the prediction adds up the
/// effects of their changes. Finally the best six trials run under fresh seeds, and the worst is
/// dropped after each seed until three are left, and later two. Each change must improve the result
/// by 2%. More nodes are recommended only if nothing else meets the objective. A trial that breaks
/// a limit or loses more data than another misses the objective. Of the trials that the final
/// ranking cannot tell apart, the one with the fewest changes is recommended.
Advice advise_on(const ConfigFile& config, const AdviseOptions& options);

}  // namespace shardsim
