#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "sim/tools/search/load_trial.h"
#include "sim/tools/search/sized_cluster.h"

// From the bare minimum of nodes to the machines that leave headroom, and the cheapest design.

namespace shardsim {

struct SizingProblem {
  ClusterConfig cluster{};
  std::uint32_t nodes_per_shard{1};
  std::uint32_t min_nodes{};  ///< the smallest valid size
  double max_nodes{};
  double headroom{};
  double tolerance{};  ///< see CapacityOptions
  /// The closest runs of the search for the bare minimum.
  std::uint32_t passing_nodes{};  ///< 0 if none has passed
  std::optional<LoadOutcome> failed{};
  /// A size must pass each of them under each seed; see ChallengeTests. Without challenges, there
  /// is one empty name.
  std::vector<std::string> challenges{};
  std::uint32_t seeds{};
  bool may_add_caches{};
  /// `caches` is 0 for the config's count.
  std::function<LoadOutcome(std::size_t test, std::uint32_t nodes, std::uint32_t caches)> run{};
};

SizedCluster size_with_headroom(const SizingProblem& problem);

struct EstimatedSize {
  SizedCluster sized{};
  std::optional<LoadOutcome> passed{};  ///< the limiting challenge's run at that size
  std::optional<LoadOutcome> failed{};  ///< the last run, if no size has headroom
};

/// Visits each test once, and grows the cluster until the test has headroom. It needs no search for
/// the bare minimum, and repeats only joins and leaves at the final size. `on_growth` gets each new
/// size, with the challenge that needs it.
EstimatedSize estimate_size_with_headroom(
    const SizingProblem& problem,
    const std::function<void(std::uint32_t nodes, const std::string& challenge)>& on_growth);

}  // namespace shardsim
