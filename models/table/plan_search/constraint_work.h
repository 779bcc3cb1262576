#pragma once

#include <vector>

#include "models/table/routing/key_route.h"
#include "sim/cluster/sharding_plan.h"

namespace shardsim {

/// The work items for the guarantees of the schema that a plan weakens or loses.
std::vector<WorkItem> constraint_work_list(const Schema& schema, const SchemaPlan& plan,
                                           const PlanTarget& target,
                                           const std::vector<PlannedTable>& tables);

}  // namespace shardsim
