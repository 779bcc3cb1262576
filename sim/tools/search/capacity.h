#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "sim/engine/units.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/stats/statistics.h"

namespace shardsim {

/// What a cluster must be able to lose: some nodes, or its largest zone.
struct Spare {
  std::uint32_t nodes{};
  bool zone{};
  bool any() const { return nodes > 0 || zone; }
};

struct CapacityOptions {
  /// The bounds that points must keep to. If there are none, hardly any request may fail, and each
  /// node, network interface, disk and consumer must have time left.
  std::vector<Expectation> objective{};
  /// If set, find the fewest nodes that are enough for this rate, instead of the highest rate.
  std::optional<Rate> rate{};
  std::uint32_t seeds{5};
  std::uint32_t jobs{0};  ///< how many threads to use; 0 for one per core
  /// Receives the part that is done, from any thread; may be empty.
  std::function<void(double share)> progress{};
  /// What is down for good while the cluster carries its load.
  Spare spare{};
  /// Also find what Capacities says of the best point alone, which takes runs of their own.
  bool explain{true};
  /// Receives a line before a search that takes longer than half a minute, and then each limit as
  /// soon as it is known; may be empty.
  std::function<void(const std::string& line)> tell{};
};

/// The highest rate that a point can sustain, or the fewest nodes that it needs.
struct SustainedLoad {
  Selection values;  ///< the values of the swept settings at the point
  /// For each seed: the limit in requests per second, or the number of nodes.
  Series limits;
  Estimate limit;            ///< the mean of these limits, with a 95% confidence interval
  std::string letters;       ///< points that share no letter differ; see significance_letters()
  std::string breaks_first;  ///< what happens beyond the limit: "the p99 latency of get reaches …"
  double hottest_utilisation{};  ///< the utilisation of the busiest node at the limit
  double mean_utilisation{};     ///< the mean utilisation of all nodes at the limit
  /// Why there is no limit, as a part of a sentence; empty if there is one.
  std::string error;
  /// If nodes were sought: the fewest that are enough under every seed. The utilisations are those
  /// of a cluster of this size.
  std::uint32_t nodes{};
  /// Fewer nodes might do, but the config is invalid with them; `breaks_first` says why.
  bool limited_by_config{};
};

/// How many nodes it takes to carry as much with one of them down for good.
struct OneDown {
  std::uint32_t nodes{};
  std::uint32_t more{};  ///< how many more nodes that is
};

/// How much a cluster of another size carries.
struct OtherSize {
  std::uint32_t nodes{};
  double rate_per_s{};
  bool helps{};  ///< the further nodes bring at least a third of what as many bring on average
};

/// How much the load that a point carries depends on what some work costs a node.
struct CostEffect {
  std::string name;   ///< of the setting in /cluster/node/service: "scan_row"
  std::string what;   ///< the work, for a sentence: "a row of a scan"
  Duration cost{};    ///< the mean of the setting
  double if_twice{};  ///< the load that is carried at twice the cost, over that at `cost`
};

struct Capacities {
  std::vector<SustainedLoad> points;
  /// The bounds as sentences: "the p99 latency of get is at most 20ms". Empty if there are none.
  std::vector<std::string> objective;
  /// Clients of the config wait for each answer. Their requests came at a rate instead.
  bool waiting_clients{};
  /// The best of `points`: that with the highest rate or the fewest nodes. As many as there are
  /// points if none has a limit.
  std::size_t best{};
  /// For the best point, unless CapacityOptions::spare says what is down. Empty if twice as many
  /// nodes are not enough, or if the search took long already.
  std::optional<OneDown> one_down{};
  /// The best point with its number of nodes, and then with one more each up to the first number
  /// that helps. Empty if one more node does.
  std::vector<OtherSize> sizes{};
  /// For the best point, if a rate was sought: the costs on which it depends most.
  std::vector<CostEffect> costs{};
};

/// Finds the highest arrival rate that each point can sustain, or with CapacityOptions::rate the
/// fewest nodes that are enough for that rate, but not fewer than there are copies of a record.
///
/// Each seed has its own limit. A search ends with two neighbours that were both run: a rate that
/// holds, and one not 1% higher that does not; or a number of nodes that is enough, and one node
/// less. The result is the mean of the rates, or the fewest nodes that are enough under every seed.
/// The predicted imbalance of the nodes makes that mean more precise (as a control variate).
///
/// Throws UsageError if the rate of the config's requests can't be changed (see LoadProbe), and if
/// more nodes would be down than there are.
Capacities capacities(const ConfigFile& config, const CapacityOptions& options);

}  // namespace shardsim
