#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "sim/tools/config/config_file.h"
#include "sim/tools/diagnosis/bottleneck.h"
#include "sim/tools/stats/statistics.h"

namespace shardsim {

/// What it costs to run the cluster of a trial, as means over the trial's runs.
struct RemedyCost {
  double node_hours{};
  double messages{};
  double bytes{};        ///< bytes sent over the network
  double stale_reads{};  ///< stale reads as a share of all reads
};

/// The config with some remedies applied, and how well it did.
struct RemedyTrial {
  std::vector<std::string> remedies;  ///< the names of the remedies; empty for the config as it is
  /// What the remedies cost that no metric shows; see Remedy::price.
  std::vector<std::string> prices;
  std::vector<Estimate> parts;  ///< the measured value for each part of the objective
  /// The worst measured value over its bound; above 1 the objective is broken. See limit_used().
  Estimate used;
  std::size_t nearest{};   ///< the index of the worst part of the objective
  std::uint32_t kept{};    ///< under how many seeds the whole objective holds
  std::uint32_t seeds{1};  ///< under how many seeds the trial ran
  /// Trials that share no letter differ, see significance_letters(); empty if the trial ran once.
  std::string letters;
  RemedyCost cost;
  bool dominated{};   ///< another trial is clearly better and costs no more
  Estimate failed{};  ///< the share of the requests that failed
  Estimate p99_us{};  ///< the p99 latency of all requests
};

struct Advice;

struct AdviseOptions {
  /// The bounds that the config should keep to. If empty, it should carry its load with room to
  /// spare; see Advice::carries.
  std::vector<Expectation> objective{};
  /// The search ends by running its best trials under this many seeds, or under fewer if the budget
  /// is used up.
  std::uint32_t seeds{10};
  std::uint32_t jobs{0};  ///< how many threads to use; 0 for one per core
  /// Receives the part of the budget that is used up, from any thread; may be empty.
  std::function<void(double share)> progress{};
  /// How many requests the search may simulate; 0 for as many as take two cores about half a
  /// minute.
  double budget{0};
  /// Receives each trial after its first run, and whether it is the best so far. `so_far` has no
  /// trials yet. The order does not depend on the number of threads. May be empty.
  std::function<void(const Advice& so_far, const RemedyTrial& trial, bool best)> tried{};
  /// Asked now and then, from any thread: the search ends early once it returns true. May be empty.
  std::function<bool()> stop{};
};

/// Why a search for remedies has ended.
enum class AdviceEnd : std::uint8_t {
  holds,    ///< the objective holds
  nothing,  ///< nothing promising is left to try
  budget,   ///< the budget is used up
  stopped,  ///< AdviseOptions::stop has asked for it
};

/// What trials are judged by. Without an SLO it is max throughput where a run can extrapolate that,
/// max CPU utilization where events or planners prevent it, and throughput in a closed loop.
enum class AdviceGoal : std::uint8_t { slo, max_throughput, utilization, throughput };

struct Advice {
  Diagnosis why;  ///< what limits the performance of the config as it is
  std::vector<Expectation> objective;
  std::vector<RemedyTrial> trials;  ///< all trials that are shown, the best first
  std::size_t as_it_is{};           ///< the index of the trial without remedies
  std::size_t best{};               ///< the index of the recommended trial
  /// The config of a single run, with the remedies of the recommended trial.
  JsonValue config;
  std::size_t runs{};  ///< how many runs the search took
  /// No objective was given, so trials are ordered as `run` orders the points of a sweep: by the
  /// load that they carry, and then by their p99 latency. Differences of less than a tenth don't
  /// matter. The last part of the objective is then that load.
  bool carries{};
  double offered_per_s{};  ///< the load of the config
  std::size_t swept{};     ///< how many other values of the config's own sweep were tried
  double requests{};       ///< how many requests were simulated
  double budget{};         ///< how many it might have been
  AdviceEnd end{};
  AdviceGoal goal{};
};

/// Finds the combination of up to three remedies that helps the first point of a config most.
///
/// The other values of the config's sweep are tried first. If neither they nor the config as it is
/// keep to the objective, other remedies are tried alone, beginning with those against what holds
/// the config back. Then combinations run, the most promising first, until one keeps to the
/// objective. To predict a combination, the effects that its remedies had so far are added up. In
/// the end the best six trials run under further seeds, which had no part in the choice, and the
/// worst is dropped after each seed until three are left, and later two. Each remedy must improve
/// the result by 2%. More nodes are recommended only if nothing else keeps to the objective.
Advice advise_on(const ConfigFile& config, const AdviseOptions& options);

}  // namespace shardsim
