#pragma once
// The members of `hotspot` that describe the load of the nodes. An overloaded run learns that load
// only from a second run, so they can be emitted again when the first is gone.

#include <string>
#include <vector>

#include "sim/metrics/imbalance_lower_bound.h"
#include "sim/metrics/metric_sink.h"

namespace shardsim {

struct MetricsInput;

/// The arguments of imbalance().
struct WeightedLoads {
  std::vector<double> loads{};
  std::vector<double> weights{};
};

/// A load of the nodes in the measurement window: what they have served, or what they need.
struct LoadByNode {
  WeightedLoads cpu{};          ///< busy and available core-seconds, by node
  WeightedLoads serving_cpu{};  ///< the same for serving_node_loads()
  WeightedLoads requests{};     ///< their number, and the node's weight times its share of the time
  double error_rate{};          ///< see ImbalanceLowerBound::with_errors()
};

struct ImbalanceBaselines {
  ImbalanceLowerBound lower_bound{};
  double random_hash{kUnknown};
};

struct NodeHotspots {
  LoadByNode demand{};
  LoadByNode served{};
  ImbalanceBaselines of_cpu{};
  ImbalanceBaselines of_requests{};
  double over_capacity_s{};
  std::vector<std::string> locations{};  ///< by node
};

/// The hotspots of a run whose nodes need what they have served.
NodeHotspots node_hotspots_of(const MetricsInput& input);

/// Emits the members of `hotspot` before `served`, which comes from the same `hotspots`.
void describe_node_demand(const NodeHotspots& hotspots, MetricSink& sink);

}  // namespace shardsim
