#pragma once

#include <span>

#include "models/store/table.h"
#include "sim/cluster/cluster.h"
#include "sim/cluster/workload.h"

namespace shardsim {

/// Reads or writes `records` in parallel, with one subrequest per table and node or partition.
/// `tables` lists each of their tables once. Both are read before the task suspends. The reply is
/// the slowest one, fails if any fails, and counts the subrequests in `partitions_touched`.
Task<Reply> run_record_batch(Cluster& cluster, CoordinatedRequest coordinated, Access access,
                             std::span<Table* const> tables, std::span<const Write> records);

}  // namespace shardsim
