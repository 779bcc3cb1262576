#pragma once

#include <string>
#include <vector>

#include "sim/cluster/cluster_config.h"
#include "sim/cluster/types.h"
#include "sim/metrics/demand_metrics.h"
#include "sim/metrics/node_loads.h"
#include "sim/scenario/resources.h"

namespace shardsim {

struct SystemReport;

/// What a run has counted of one operation in its window.
struct OperationCounts {
  std::string name{};
  double offered{};
  double partitions_touched{};  ///< the mean of those that have succeeded
};

struct DemandWindow {
  double length_s{};
  NodeLoads nodes{};  ///< with the capacity of the real machines
  std::vector<OperationCounts> operations{};
  const SystemReport& report;
};

/// True if a quota rejected requests in the window. Their work is then missing from the demand.
bool is_throttled(const SystemReport& report);

/// Turns the work of a cluster in a window into shares of the capacity of the machines in `real`.
/// The cluster is either the real one or one with ample capacity.
class DemandMeter {
 public:
  DemandMeter(const Cluster& cluster, const System& system, const ClusterConfig& real)
      : cluster_(cluster), system_(system), real_(real) {}

  /// Starts the window. Call it after the cluster's counters have been reset.
  void begin();
  /// The demand since then, without that on space and on the rate limit per key.
  Demand measure(const DemandWindow& window) const;

 private:
  void add_resources(const DemandWindow& window, Demand& demand) const;
  void add_cpu_split(const DemandWindow& window, Demand& demand) const;

  const Cluster& cluster_;
  const System& system_;
  const ClusterConfig& real_;
  std::vector<bool> is_out_of_service_;  ///< by node, at the start; such a node gets no requests
  ResourceTimes busy_before_;
  ResourceTimes streaming_before_;
};

}  // namespace shardsim
