#pragma once
// A result's `demand`: what its load needs of each resource, as a share of the capacity. Unlike
// utilization, it does not stop at 100%. Nothing here uses files, threads or exceptions.

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/cluster/work_counters.h"
#include "sim/metrics/metric_sink.h"
#include "sim/metrics/node_hotspots.h"
#include "sim/metrics/resource_kinds.h"

namespace shardsim {

inline constexpr const char* kDemandDescription =
    "What the load needs of each resource, as a share of its capacity. It may exceed 1.";

enum class DemandBound : std::uint8_t { none, lower, upper };

/// A confidence interval of the highest demand on any instance.
struct DemandInterval {
  double min{};
  double max{};
};

/// The demand on one kind of resource; unknown if the cluster has none.
struct DemandOnResource {
  double max{kUnknown};
  double mean{kUnknown};
  double without_streaming{kUnknown};  ///< of the instance on which that is highest
};

/// The work per request of one operation, including the work that follows its reply.
struct OperationDemand {
  std::string name{};
  double replica_reads{kUnknown};
  double replica_writes{kUnknown};
  double cpu_us{kUnknown};
  double partitions_touched{kUnknown};
  double relative_error{kUnknown};      ///< of `replica_writes` and `cpu_us`; see HeavyDraws
  double busiest_node{kUnknown};        ///< the id of the node with most of its replica requests
  double busiest_node_share{kUnknown};  ///< of those requests
};

/// The highest rate of a load that varies.
struct PeakLoad {
  double rate_per_s{};  ///< 0 if the demand is not that of a peak
  double lasts_s{};
};

struct Demand {
  PeakLoad peak_load{};
  bool is_of_ample_run{};
  DemandBound bound{};
  PerResource<DemandOnResource> resources{};
  LoadByNode nodes{};
  double imbalance{kUnknown};         ///< of the CPU demand of the serving nodes
  double serving_cpu_mean{kUnknown};  ///< its mean
  double request_imbalance{kUnknown};
  // The parts of the mean CPU demand.
  double operations{kUnknown};
  double background{kUnknown};
  double streaming{kUnknown};
  std::vector<OperationDemand> by_operation{};
  std::array<double, kServiceCostNames.size()> cost_shares{};  ///< of the nodes' CPU time
  double added_bytes_per_day{kUnknown};
  double history_days{kUnknown};
  double remaining_errors{kUnknown};     ///< the error rate with unlimited capacity
  double written_bytes_per_s{kUnknown};  ///< of the node that writes the most
  double resident_bytes{kUnknown};       ///< the most ResidentMemory on any node
  double disk_reserve{};                 ///< see ResourceNeeds
};

/// The metric with the share of one of kServiceCostNames in the CPU time.
std::string cost_share_metric(std::string_view cost);

/// Emits the members of `demand`.
void describe_demand(const Demand& demand, MetricSink& sink);

}  // namespace shardsim
