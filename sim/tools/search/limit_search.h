#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/tools/runs/runner.h"
#include "sim/tools/search/capacity.h"
#include "sim/tools/search/load_probe.h"

namespace shardsim {

/// About how many runs a search without an SLO takes.
inline constexpr double kRunsPerSearch = 6;

/// How a cluster did under a load.
struct LoadOutcome {
  double load{};  ///< requests a second, or the number of nodes if that is sought
  /// The logarithm of how much of its bound the worst part of the objective uses: up to 0, all
  /// hold.
  double beyond{};
  std::string breaks{};  ///< what happens if that part breaks: "the busiest node has no time left"
  double hottest{};      ///< the utilisation of the busiest node
  double mean{};         ///< the mean utilization of the serving nodes
  bool invalid{};        ///< the config does not allow so few nodes, so nothing ran
  bool holds() const { return beyond <= 0; }
};

/// The search for the limit of one design under one seed: for the highest rate that its nodes
/// carry, or for the fewest nodes that carry a rate.
struct LimitSearch {
  std::string design;  ///< a name that no other design has
  const LoadProbe* dial{};
  std::uint32_t seed{};  ///< the number of the replication
  Spare spare{};
  std::uint32_t nodes{};  ///< how many there are, or at least are if they are sought
  double rate{};          ///< the rate for which nodes are sought; 0 if the rate is
  double next{};          ///< the load that is tried next; 0 if the search is over
  /// By which factor the load changes until the limit lies between two loads. It grows.
  double step{1.2};
  double most_nodes{};  ///< the search for nodes ends beyond these

  // The nearest neighbours of the limit so far. At the end both were run, unless no load holds,
  // none breaks the objective, or there can't be fewer nodes.
  std::optional<LoadOutcome> holds{};
  std::optional<LoadOutcome> breaks{};
  /// The other nodes or the zone that are down, by the number of nodes in the cluster.
  struct Down {
    std::vector<std::uint32_t> nodes{};
    std::string zone{};
  };
  std::map<std::uint32_t, Down> down{};
  /// The part of the requests that the config's events and faults make fail at a low rate; see
  /// LimitSearches::run_one().
  std::optional<double> unavoidable{};
  int between{};  ///< how many loads between two neighbours were tried
};

/// Runs searches side by side, so that all cores have work, until each has found its limit.
class LimitSearches {
 public:
  /// Each run takes up to `run_takes_s` of processor time, or as long as 3,000 requests take. Where
  /// the config has events or faults, it runs as a whole, since these have fixed times.
  LimitSearches(const std::vector<Expectation>& objective, double run_takes_s, Runner& runner);

  /// Throws UsageError if a config can't be run.
  void run(std::vector<LimitSearch>& searches);
  /// About how much processor time the next run of a search takes. What a run takes to begin and
  /// to end is measured, so no result may depend on this.
  double takes_s(const LimitSearch& search) const;

 private:
  RunRecord run_one(LimitSearch& search, const RunOptions& options) const;
  Scenario scenario(const LimitSearch& search, double rate, std::uint32_t nodes,
                    const LimitSearch::Down& down, double part) const;
  LimitSearch::Down unlucky(const LimitSearch& search, double rate, std::uint32_t nodes,
                            const RunOptions& options) const;
  LoadOutcome outcome(double load, const MetricValues& run,
                      std::optional<double> unavoidable) const;
  void learn(LimitSearch& search, LoadOutcome outcome) const;
  void next_rate(LimitSearch& search) const;

  const std::vector<Expectation>& objective_;
  std::vector<std::string> metrics_;
  bool time_counts_;
  double run_takes_s_;
  Runner& runner_;
};

}  // namespace shardsim
