#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/cluster/cluster_config.h"
#include "sim/cluster/fault_config.h"
#include "sim/config/fields.h"
#include "sim/engine/error.h"

namespace shardsim {

/// The names of a node's region, zone and rack in a user's file; empty where the file has none.
using NodeLocation = std::array<std::string, 3>;

/// The failure domains of an existing cluster's nodes, as a shard list names them.
///
/// Domains are numbered in the order of their first nodes. Without zones, each rack is a zone, as
/// in cloud deployments of Cassandra and Kafka. Levels below the listed ones keep their configured
/// counts and are filled round-robin.
class ListedTopology {
 public:
  ListedTopology() = default;
  /// `locations` is indexed by node; all name the same levels. Throws UsageError, which calls the
  /// file `file_name`, if there are more domains than /cluster/topology allows.
  ListedTopology(std::span<const NodeLocation> locations, const std::string& file_name);

  bool empty() const { return levels_ == 0; }
  /// `configured` with the listed domain counts and node racks.
  TopologyConfig topology_with_listed_domains(TopologyConfig configured) const;
  /// Applies the list to `topology`, and warns about each setting that it overrides. `root_fields`
  /// visits the config's top level.
  void override_topology(TopologyConfig& topology, Fields& root_fields) const;
  /// Replaces listed domain names in `events` with paths such as "region0/zone1". Node numbers and
  /// valid paths stay. Reports unknown and ambiguous names to `root_fields`, the config's top
  /// level.
  void resolve_domain_names(std::vector<EventConfig>& events, const TopologyConfig& topology,
                            Fields& root_fields) const;
  /// A warning if an event or fault affects a level of failure domains that is not listed, whose
  /// members are therefore arbitrary.
  std::optional<Problem> check_faults_use_listed_domains(
      const TopologyConfig& topology, const std::vector<EventConfig>& events,
      const std::vector<FaultConfig>& faults) const;
  /// Maps the first few failure domains to topology paths: "dc1/rack1 is region0/zone0, …".
  std::string domain_mapping_text() const;

 private:
  using DomainNumbers = std::array<std::uint32_t, 3>;  ///< region, zone in it, rack in that
  struct Domain {
    std::string name;
    std::string qualified_name;  ///< with the listed names of its ancestors: "dc1/rack1"
    std::string path;
  };

  std::size_t levels_{};  ///< how many of region, zone and rack the list determines
  DomainNumbers counts_{1, 1, 1};
  std::vector<DomainNumbers> nodes_;
  std::vector<Domain> domains_;
};

}  // namespace shardsim
