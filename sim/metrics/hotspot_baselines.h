#pragma once
// The lower bound and the random-hash baseline of a run's imbalances.

#include <span>

#include "sim/metrics/imbalance_baselines.h"
#include "sim/metrics/metrics.h"
#include "sim/metrics/node_hotspots.h"
#include "sim/metrics/node_loads.h"

namespace shardsim {

/// Input for the lower bound and the random-hash baseline of an imbalance.
struct BaselineInput {
  ReplicaConstraints rules{};
  double placed{1};              ///< fraction of the load that depends on key placement
  bool stable_membership{true};  ///< membership was constant during the measurement window
};

/// The replica placement constraints of the config.
ReplicaConstraints replica_constraints_of(const MetricsInput& input);
BaselineInput cpu_baseline_input(const MetricsInput& input, const NodeLoads& nodes);

/// `hash_weights` are the shares of the keys; if empty, they are the weights of `of`.
ImbalanceBaselines baselines_of(const WeightedLoads& of, const Popularity& load,
                                BaselineInput expected, std::span<const double> hash_weights,
                                const MetricsInput& input);

/// Mitigations such as caches absorb or divert requests. Node load then does not follow from key
/// popularity, so there are no baselines.
Popularity placed_load_of(const MetricsInput& input);

/// The error rate for ImbalanceLowerBound::with_errors().
double share_that_failed(const OperationRecord& requests);

}  // namespace shardsim
