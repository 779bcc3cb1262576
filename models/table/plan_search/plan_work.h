#pragma once

#include <vector>

#include "models/table/plan_search/plan_search.h"
#include "models/table/routing/call_routing.h"
#include "sim/cluster/sharding_plan.h"

namespace shardsim {

/// ShardingPlan::work. `tables` describes the plan's tables, and `routes` has each call's route.
std::vector<WorkItem> plan_work_list(const Schema& schema, const SchemaPlan& plan,
                                     const PlanTarget& target,
                                     const std::vector<PlannedTable>& tables,
                                     const std::vector<CallRoute>& routes);

}  // namespace shardsim
