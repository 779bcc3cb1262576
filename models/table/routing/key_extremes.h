#pragma once

#include <span>

#include "models/store/store_model.h"
#include "models/table/routing/table_plan.h"

namespace shardsim {

/// The largest and the hottest partition key of the table and its global indexes, from closed
/// forms. `operation_shares` has each query's share of the requests. The shares are upper bounds,
/// since they assume that the same key is the hottest for all queries. A scatter-gather addresses
/// no key, and is not counted.
PartitionKeyExtremes table_key_extremes(const TablePlan& plan,
                                        std::span<const double> operation_shares);

}  // namespace shardsim
