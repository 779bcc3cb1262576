#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/cluster/topology.h"
#include "sim/cluster/types.h"

namespace shardsim {

/// A region, zone or rack.
struct FailureDomain {
  enum class Level : std::uint8_t { region, zone, rack };
  Level level{Level::region};
  std::uint32_t index{};  ///< cluster-wide number of the region, zone or rack
};

/// Parses "region0", "region0/zone1" or "region0/zone1/rack2". Returns nullopt if there is no such
/// failure domain, and sets `error` to a message that explains the valid names.
std::optional<FailureDomain> parse_failure_domain(std::string_view text,
                                                  const TopologyConfig& topology,
                                                  std::string& error);

/// Whether `name` is a node number rather than a failure domain.
bool is_node_number(std::string_view name);

/// A set of nodes and clients, built from failure domains and individual nodes. The clients of a
/// zone belong to the zone and its region, but to no rack.
class NodeGroup {
 public:
  explicit NodeGroup(const TopologyConfig& topology);
  void add(FailureDomain domain);
  void add(NodeId node);
  /// Turns the group into its complement. Nodes that join later belong to the new group.
  void replace_with_complement() { inverted_ = !inverted_; }

  bool has(NodeId node, RackId rack) const;
  bool has(ZoneId client_zone) const { return zones_[client_zone.index()] != inverted_; }

 private:
  std::uint32_t zones_in_region_;
  std::uint32_t racks_in_zone_;
  std::vector<bool> racks_;
  std::vector<bool> zones_;      ///< by zone: whether its clients belong to the group
  std::vector<NodeId> nodes_{};  ///< individually added nodes, in ascending order
  bool inverted_{};
};

/// Builds a group from failure domain names and node numbers, all of which must be valid.
NodeGroup parse_node_group(const std::vector<std::string>& names, const TopologyConfig& topology);

}  // namespace shardsim
