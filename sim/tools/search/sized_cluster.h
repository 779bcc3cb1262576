#pragma once

#include <cmath>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "sim/metrics/resource_kinds.h"
#include "sim/scenario/stored_space.h"
#include "sim/tools/results/seed_check.h"

namespace shardsim {

/// The kind of resource that lacks headroom; `other` also for a failure with capacity to spare.
enum class SizeLimit : std::uint8_t { other, cpu, space, caches };

/// The machines with which a design has headroom in every resource and challenge, in even zones.
struct SizedCluster {
  std::uint32_t nodes{};         ///< 0 if no size has headroom
  std::uint32_t normal_nodes{};  ///< the same under normal load alone; 0 if that was not tested
  std::uint32_t zones{1};
  double caches{};
  bool has_searched_caches{};  ///< the default count was too low
  double routers{};
  double cores{};     ///< of all machines
  double price{NAN};  ///< per month
  /// What rules out the next smaller size, or all: "CPU", "disk space", "3% errors". Empty at the
  /// smallest valid size.
  std::string limit{};
  std::string challenge{};  ///< in which it does
  double fullest_node_bytes{NAN};
  double space_utilization{NAN};  ///< NaN if the space is unlimited
  bool is_recommended{};
  bool is_estimate{};     ///< of `--quick`; SustainedLoad::nodes is then this size, and no minimum
  double peak_rate{NAN};  ///< in requests/s; NaN unless a varying rate was held at its peak
  SizeLimit limit_kind{};
  double written_bytes_per_s{NAN};  ///< of the node that writes the most, in any challenge
  double disk_utilization{NAN};     ///< of the fullest disk's space
  ResidentPeak resident{};
  /// The share of each service time in the nodes' CPU time, in the run that sets the `limit`.
  std::vector<std::pair<std::string, double>> cost_shares{};
  std::vector<std::string> move_times{};  ///< a line for the longest move of each kind
  /// The nodes that CPU, disk space and any other tight resource would need alone, the most first.
  std::vector<std::pair<ResourceKind, std::uint32_t>> nodes_by_resource{};
  SeedCheck check{};
  bool is_close{};                                ///< see is_close_to_threshold()
  std::vector<std::string> skipped_challenges{};  ///< which a cluster of this size cannot face
  std::uint32_t slots{};  ///< that the config or its product has at this size; 0 without any
  // Of the run that sets the `limit`, if that is a resource.
  std::uint32_t failing_nodes{};
  double hottest_key_share{};
  double even_nodes{NAN};  ///< that would give the resource headroom if its demand were even
  double imbalance{NAN};   ///< of the CPU demand
  double demand{NAN};      ///< the highest at `nodes`, in any challenge
  /// Those of Capacities::hot_key_challenges in which a recommended size lacks headroom.
  std::vector<std::string> failed_hot_keys{};
};

}  // namespace shardsim
