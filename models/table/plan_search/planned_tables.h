#pragma once

#include <vector>

#include "models/table/routing/key_route.h"
#include "sim/cluster/planned_table.h"

namespace shardsim {

/// ShardingPlan::tables.
std::vector<PlannedTable> describe_planned_tables(const Schema& schema, const SchemaPlan& plan,
                                                  const PlanTarget& target);

}  // namespace shardsim
