#pragma once

#include <string_view>
#include <vector>

#include "sim/cluster/limits.h"
#include "sim/engine/error.h"

// Whether the stored data fits the nodes. A node needs the space for what it stores now, or for
// what a running migration will leave on it if that is more.

namespace shardsim {

struct ClusterConfig;
class Scenario;
struct Demand;
struct SystemReport;

/// Whether a disk's size, or the memory of an in-memory database, limits the data of some node.
bool has_limited_space(const ClusterConfig& cluster);

/// Whether a key stores more the more requests it gets, as a customer does with its orders.
bool stores_inserts_by_key(const Scenario& scenario);

/// The most data on any node; NaN if the report lacks it.
double fullest_node_bytes(const SystemReport& report);

/// For each of these limits, the node that uses the largest share of it.
std::vector<LimitUse> space_usage(const ClusterConfig& cluster, const SystemReport& report);

/// Sets the demand on disk space and memory, and the growth of the stored data.
void add_space_demand(const ClusterConfig& cluster, const SystemReport& report, Demand& demand);

/// The most ResidentMemory on any node.
struct ResidentPeak {
  double bytes{};
  std::string_view subject{};
};

struct InitialSpace {
  double fullest_node_bytes{};
  ResidentPeak resident{};
};

/// Builds the system to find what its nodes hold at its start.
InitialSpace initial_space_of(const Scenario& scenario);

/// Builds the system, and warns if its initial data does not fit.
std::vector<Problem> space_warnings(const Scenario& scenario);

}  // namespace shardsim
