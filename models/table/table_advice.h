#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "models/table/routing/table_plan.h"
#include "sim/cluster/products.h"
#include "sim/cluster/system_kind.h"
#include "sim/engine/error.h"

namespace shardsim {

/// What the advice needs to know about the cluster and the store.
struct TableDeployment {
  std::uint32_t nodes{1};
  std::uint32_t replicas{1};
  bool range_placement{};
  std::uint32_t nodes_per_shard{1};

  /// The number of nodes, or of dedicated replica sets, over which keys are spread.
  std::uint32_t shards() const { return std::max(nodes / nodes_per_shard, 1u); }
};

/// Warns of a shard key or global index with too few values or one that only grows, and notes a
/// partition key that is too large to balance. `has_inserts` says whether the workload inserts
/// rows.
std::vector<Problem> shard_key_warnings(const TablePlan& plan, const TableDeployment& deployment,
                                        bool has_inserts);

/// An error message for each key of the table that the product can't express.
std::vector<std::string> product_key_objections(const TableConfig& config,
                                                const DatabaseProduct& product,
                                                bool range_placement);

/// Candidate changes for `advise`: the shard keys and global indexes that cover the queries, and
/// splitting or pinning the values that are too large for one node.
std::vector<CandidateChange> shard_key_candidates(const TablePlan& plan,
                                                  const TableDeployment& deployment);

}  // namespace shardsim
