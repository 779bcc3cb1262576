#pragma once

#include "models/table/execution/table_workload.h"
#include "sim/cluster/system_parts.h"
#include "sim/engine/error.h"
#include "sim/products/products.h"

namespace shardsim {

/// Warns of a shard key or global index with too few values or one that only grows, and notes a
/// partition key that is too large to balance. The keys that the plan search compares are exempt.
std::vector<Problem> shard_key_warnings(const TableWorkload& workload);

/// The keys that the product can't express, and the values that can't be split or pinned.
std::vector<Problem> shard_key_errors(const Schema& schema, const PlanTarget& target,
                                      const DatabaseProduct& product);

/// For `advise`: the shard keys and global indexes that cover the queries of a single table.
std::vector<CandidateChange> shard_key_candidates(const TableConfig& config, const Schema& schema,
                                                  const SchemaPlan& plan, const PlanTarget& target);
/// For `advise`: splitting or pinning the values that are too large for one shard.
void add_large_value_candidates(const Schema& schema, const SchemaPlan& plan,
                                const PlanTarget& target, std::vector<CandidateChange>& candidates);

}  // namespace shardsim
