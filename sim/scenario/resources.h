#pragma once

#include <vector>

#include "sim/cluster/cluster_config.h"
#include "sim/cluster/counters.h"
#include "sim/metrics/resource_kinds.h"

namespace shardsim {

class Cluster;
class System;

/// For each instance, its busy time in nanoseconds divided by its cores or queue slots.
using ResourceTimes = PerResource<std::vector<double>>;

/// Adds `factor` times `term` to `sum`.
void add_busy_times(ResourceTimes& sum, const ResourceTimes& term, double factor);

/// A cluster with practically unlimited cores, disk queue depth, bandwidth and routers, whose row
/// locks exclude nobody. Nothing queues in it, so its busy times are the offered work even where
/// that exceeds the real capacity.
ClusterConfig overprovisioned_cluster_config(ClusterConfig config);

/// The same, except that a fixed number of routers stays, since each has a cache of its own.
ClusterConfig ample_cluster_config(const ClusterConfig& real);

/// A node's CPU work in the `simulated` cluster, as time on a core of the `real` one. That core
/// serves nothing during random pauses, so the work takes longer by their share.
double cpu_demand_ns(const NodeCounters& counters, const ClusterConfig& simulated,
                     const ClusterConfig& real);

/// The part of busy_times_of() that has streamed the chunks of moves.
ResourceTimes streaming_times_of(const Cluster& cluster, const ClusterConfig& real);

/// The busy times so far, as if the work had run on the hardware of `real`. Of the row locks, only
/// the most contended one since the warm-up is listed. Quotas are left empty. Unless
/// `counted_nodes` is empty, only the nodes that it marks have busy times above 0.
ResourceTimes busy_times_of(const Cluster& cluster, const System& system, const ClusterConfig& real,
                            const std::vector<bool>& counted_nodes = {});

/// Its two parts. The first reuses the memory of `busy`.
void read_busy_times(const Cluster& cluster, const ClusterConfig& real,
                     const std::vector<bool>& counted_nodes, ResourceTimes& busy);
void add_busy_times_of_system(const System& system, ResourceTimes& busy);

}  // namespace shardsim
