#pragma once

#include <span>
#include <vector>

#include "sim/engine/units.h"
#include "sim/metrics/recorder.h"

namespace shardsim {

struct SystemReport;

/// The load of each node in the measurement window, indexed by NodeId.
struct NodeLoads {
  std::vector<double> busy_s{};
  std::vector<double> capacity_s{};
  std::vector<double> requests{};
  std::vector<Time> joined{};
  /// Each node's weight times the fraction of the measurement window in which it was a member.
  std::vector<double> weights{};
  /// The highest utilization of any network interface while its node was a member. Interfaces are
  /// full duplex; the busier direction counts.
  double max_interface_utilization{};
  double over_capacity_s{};
  bool stable_membership{true};  ///< membership was constant during the measurement window
  std::vector<double> member_s{};
};

NodeLoads collect_node_loads(const Recorder& recorder, Bandwidth bandwidth);

struct ServingLoads {
  std::vector<double> busy_s{};
  std::vector<double> capacity_s{};
  std::vector<double> requests{};
  std::vector<double> weights{};
};

/// The loads without the nodes that are `down`, or that joined and still wait for their data. A
/// dedicated replica set is represented by its most loaded node: secondaries do little work, which
/// no placement changes.
ServingLoads serving_node_loads(const NodeLoads& nodes, const SystemReport& system,
                                std::span<const NodeId> down);

}  // namespace shardsim
