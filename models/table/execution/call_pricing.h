#pragma once

#include <span>
#include <vector>

#include "models/table/execution/table_workload.h"
#include "sim/cluster/cluster_config.h"

// The CPU time of SQL calls: each statement's own cost, measured or estimated, and the product's
// overheads. All times are means in seconds.

namespace shardsim {

struct FragmentPrice {
  double per_subrequest_s{};
  double per_row_s{};
  double divided_s{};     ///< among the subrequests, however many rows each returns
  bool runs_at_router{};  ///< which has its tables, so that it sends no subrequest
};

struct StepPrice {
  std::vector<FragmentPrice> fragments{};
  double at_router_s{};
};

struct CallPrices {
  std::vector<std::vector<StepPrice>> steps{};  ///< by call
  FragmentPrice index_read{};
  // At each shard that a call reaches.
  double shard_of_call_s{};
  double shard_of_transaction_s{};  ///< in addition
  double commit_s{};                ///< also for a prepare, and at each replica
  // At the router.
  double router_call_s{};
  double router_subrequest_s{};
  double router_row_s{};
  double router_transaction_s{};
  double router_commit_s{};
  double router_two_phase_commit_s{};
  double router_participant_s{};
  /// As Citus does: the router keeps the state of a two-phase commit, and all shards prepare.
  bool router_decides_commit{};
  /// Whether the shard to which a client happens to connect does the router's work.
  bool any_shard_routes{};
};

/// Whether the calls are priced: they have measured costs, or the product has measured overheads.
/// Otherwise the nodes' service times apply to each record.
bool has_call_prices(const Schema& schema, const ClusterConfig& cluster);

/// `stores` is as for CallExpansion::expand().
CallPrices price_calls(const TableWorkload& workload, const ClusterConfig& cluster,
                       std::span<Table* const> stores);

}  // namespace shardsim
