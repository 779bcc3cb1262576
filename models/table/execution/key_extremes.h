#pragma once

#include "models/store/store_model.h"
#include "models/table/execution/table_workload.h"

namespace shardsim {

/// The largest and the hottest partition key of all tables and indexes, from closed forms. The
/// shares are upper bounds, since they assume that the same key of a family is the hottest for all
/// statements. A scatter-gather and a reference table address no key, and are not counted.
PartitionKeyExtremes table_key_extremes(const TableWorkload& workload, const LimitsConfig& limits);

}  // namespace shardsim
