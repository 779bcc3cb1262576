#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/cluster/cluster_config.h"
#include "sim/config/fields.h"
#include "sim/engine/error.h"

namespace shardsim {

/// A network partition. `from` and `to` list its two sides as failure domains ("region0/zone1") and
/// node numbers.
struct PartitionConfig {
  std::vector<std::string> from;
  std::vector<std::string> to;  ///< the partition's second side; empty: all that is not in `from`
  bool one_way{};
  void describe(Fields& f);
};

/// The new size of a node that is scaled up; unset members stay unchanged.
struct NodeSize {
  std::optional<std::uint32_t> servers;
  std::optional<double> speed;
  std::optional<double> weight;
};

/// Whether a node's disk survives a crash.
enum class Disk : std::uint8_t { kept, lost };

/// An entry of `events`: a fault or membership change at a given time.
struct EventConfig {
  Duration at{};
  std::optional<std::uint32_t> add_nodes;
  std::vector<std::uint32_t> remove;
  std::vector<std::uint32_t> crash;
  std::vector<std::string> outage;  ///< failure domains whose nodes and caches all crash
  Disk disk{Disk::kept};
  std::vector<std::uint32_t> pause;
  std::vector<std::uint32_t> slow;
  std::optional<double> factor;
  std::vector<std::uint32_t> cut_off;
  bool has_partition{};
  PartitionConfig partition{};
  std::optional<double> loss;
  std::vector<std::uint32_t> nodes;  ///< nodes affected by message `loss`; empty: all nodes
  std::vector<std::uint32_t> restore;
  std::vector<std::uint32_t> resize;
  NodeSize size{};                  ///< new size of the nodes in `resize`
  std::optional<Duration> lasting;  ///< duration of the fault; "for" in the config
  bool crash_leader{};              ///< crashes System::leader_of_first_key()
  /// Numbers of caches, or kAllCaches.
  std::vector<std::string> crash_caches{};
  std::vector<std::string> flush_caches{};
  std::optional<std::uint32_t> remove_random{};
  /// Set if the config gives `add_nodes` or `remove_random` in percent of the initial nodes.
  std::optional<double> add_percent{};
  std::optional<double> remove_percent{};
  bool crash_fullest{};  ///< crashes the node that stores the most, unless `crash` names nodes
  std::vector<std::string> restart{};      ///< numbers of nodes, or kAllNodes
  std::optional<Duration> restart_wait{};  ///< from one node's return to the next one's restart
  std::vector<std::uint32_t> restarted{};  ///< `restart` as numbers; see resolve_restarts()
  static constexpr std::string_view kAllCaches = "all";
  static constexpr std::string_view kAllNodes = "all";
  /// When the restart of restarted[turn] begins.
  Duration time_of_restart(std::size_t turn) const;
  /// The time until the fault, or the last restart, ends; nullopt if it has no duration.
  std::optional<Duration> length() const;
  bool flushes_all_caches() const { return std::ranges::contains(flush_caches, kAllCaches); }
  /// The caches that the event crashes or flushes.
  const std::vector<std::string>& caches() const {
    return crash_caches.empty() ? flush_caches : crash_caches;
  }
  /// Whether the event crashes nodes, however it selects them.
  bool crashes_nodes() const {
    return !crash.empty() || crash_fullest || crash_leader || !outage.empty();
  }
  bool makes_nodes_unreachable() const {
    return crashes_nodes() || !restart.empty() || !pause.empty() || !cut_off.empty() ||
           has_partition;
  }
  bool changes_membership() const { return add_nodes || remove_random || !remove.empty(); }
  /// Turns percentages into the nearest number of whole shards, and at least one.
  void resolve_percentages(std::uint32_t cluster_nodes, std::uint32_t nodes_per_shard);
  /// Describes the event's settings. A config may refer to the first nodes by `node_names`.
  void describe(Fields& f, std::span<const std::string> node_names = {});
};

/// Sets EventConfig::restarted. "all" are the nodes that have joined by then, and that no `remove`
/// names.
void resolve_restarts(std::vector<EventConfig>& events, std::uint32_t cluster_nodes);

/// The unit that a random fault affects, and the failure mode.
enum class FaultScope : std::uint8_t { node, rack, zone, region };
enum class RandomFault : std::uint8_t { crash, crash_and_lose_disk, pause, slow, cut_off };

/// An entry of `faults`: each unit (node, rack, zone or region) fails repeatedly at random, with
/// exponential uptimes and downtimes.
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

/// Reports events that are invalid for this cluster: nodes that do not exist at that time, unknown
/// failure domains, overlapping sides of a partition, removal of the last node, or a time after the
/// end of the run.
std::vector<Problem> check_faults(const ClusterConfig& cluster,
                                  const std::vector<EventConfig>& events,
                                  const std::vector<FaultConfig>& faults, Duration duration);

}  // namespace shardsim
