#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <vector>

#include "sim/cluster/placement.h"
#include "sim/plugins/plugin.h"

namespace shardsim {

/// A placement strategy whose partitions are equal hash ranges that a plug-in assigns to nodes. All
/// runs share one connection, so the plug-in must be a pure function. Thread-safe.
class PluginPlacementStrategy {
 public:
  explicit PluginPlacementStrategy(Plugin plugin);

  /// The entry for Registries::placements, which refers to this object.
  const PlacementStrategy& registry_entry() const { return entry_; }

  /// Requests the replicas of each partition for a membership. Throws PluginError, which names the
  /// epoch and the cause.
  std::vector<ReplicaSet> request_replica_sets(const PlacementInput& input,
                                               std::uint32_t partitions);

 private:
  Plugin plugin_;
  std::function<std::unique_ptr<PlacementFactory>()> make_factory_;
  PlacementStrategy entry_;
  std::mutex mutex_;
  std::unique_ptr<PluginConnection>
      connection_;  ///< null before a first request and after an error
};

}  // namespace shardsim
