#pragma once

#include <span>

#include "workloads/generated.h"

// Converts a load that is stated in records to requests; see Operation::records_per_request.

namespace shardsim::workloads {

/// The requests per record or query of this mix; exactly 1 unless it has a batched operation.
double requests_per_arrival(const MixConfig& mix, std::span<const Operation> operations);

/// The same records and queries per second, with all rates and shares in requests.
GeneratedConfig in_requests(GeneratedConfig config, std::span<const Operation> operations);

}  // namespace shardsim::workloads
