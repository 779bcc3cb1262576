#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "sim/cluster/cluster_config.h"
#include "sim/tools/search/find_limit.h"
#include "sim/tools/search/sized_cluster.h"

// The machines that leave headroom in every resource and challenge.

namespace shardsim {

struct SizingProblem {
  ClusterConfig cluster{};
  std::uint32_t nodes_per_shard{1};
  std::uint32_t min_nodes{};  ///< the smallest valid size
  double max_nodes{};
  double tolerance{};  ///< see CapacityOptions
  SearchGoal goal{};   ///< with a headroom; it accepts short runs for an estimate
  /// The search for the bare minimum; unset for an estimate.
  std::optional<Bracket> minimum{};
  std::vector<std::string> challenges{};  ///< by test; without challenges, one empty name
  bool may_add_caches{};
  /// The trials over the nodes, with a count of caches other than the config's.
  std::function<AxisOutcomes(std::uint32_t caches)> with_caches{};
};

struct FoundSize {
  SizedCluster sized{};
  Bracket bracket{};
};

/// `trials` are those over the nodes, with the config's caches.
FoundSize size_with_headroom(const SizingProblem& problem, AxisOutcomes& trials);

}  // namespace shardsim
