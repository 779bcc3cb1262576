#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/cluster/cluster_config.h"
#include "sim/config/fields.h"
#include "sim/engine/error.h"

namespace shardsim {

/// A network partition. `from` and `to` are its two sides: places ("region0/zone1") and numbers of
/// nodes.
struct PartitionConfig {
  std::vector<std::string> from;
  std::vector<std::string> to;  ///< the other side; empty: everybody who is not in `from`
  bool one_way{};
  void describe(Fields& f);
};

/// What changes when a node becomes larger; what is left out stays.
struct NodeSize {
  std::optional<std::uint32_t> servers;
  std::optional<double> speed;
  std::optional<double> weight;
};

/// What becomes of a node's disk in a crash.
enum class Disk : std::uint8_t { kept, lost };

/// An entry of `events`: something that happens to the cluster at a given time.
struct EventConfig {
  Duration at{};
  std::optional<std::uint32_t> add_nodes;
  std::vector<std::uint32_t> remove;
  std::vector<std::uint32_t> crash;
  std::vector<std::string> outage;  ///< places whose nodes all crash
  Disk disk{Disk::kept};
  std::vector<std::uint32_t> pause;
  std::vector<std::uint32_t> slow;
  std::optional<double> factor;
  std::vector<std::uint32_t> cut_off;
  bool has_partition{};
  PartitionConfig partition{};
  std::optional<double> loss;
  std::vector<std::uint32_t> nodes;  ///< the nodes that `loss` concerns; empty: all nodes
  std::vector<std::uint32_t> restore;
  std::vector<std::uint32_t> resize;
  NodeSize size{};                  ///< what the nodes in `resize` have from then on
  std::optional<Duration> lasting;  ///< how long it lasts; the config calls this "for"
  /// A config may have `node_names` in place of the numbers of the first nodes.
  void describe(Fields& f, std::span<const std::string> node_names = {});
};

/// What fails, and how.
enum class FaultScope : std::uint8_t { node, rack, zone, region };
enum class RandomFault : std::uint8_t { crash, crash_and_lose_disk, pause, slow, cut_off };

/// An entry of `faults`: each unit (a node, a rack …) fails again and again at random. The times
/// for which it works and for which it has failed are exponential.
struct FaultConfig {
  FaultScope of{FaultScope::node};
  RandomFault what{RandomFault::crash};
  std::optional<Duration> mtbf;  ///< mean time from the end of one failure to the next
  std::optional<Duration> mttr;  ///< mean time that a failure lasts
  std::optional<double> factor;
  Duration from{};
  std::optional<Duration> until;
  void describe(Fields& f);
};

/// Finds events that can't happen in this cluster: with nodes that don't exist at that time,
/// unknown places, sides of a partition that overlap, removal of the last node, or a time after the
/// end.
std::vector<Problem> check_faults(const ClusterConfig& cluster,
                                  const std::vector<EventConfig>& events,
                                  const std::vector<FaultConfig>& faults, Duration duration);

}  // namespace shardsim
