#pragma once

#include <cstddef>
#include <cstdint>

#include "sim/scenario/run_estimate.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/search/capacity.h"
#include "sim/tools/search/design_throughput.h"

namespace shardsim {

/// The fewest seeds that a ranking rests on.
inline constexpr std::uint32_t kMinReplications = 3;

/// The CPU time on a reference machine that max throughput adds to a run, as a mean over the first
/// seeds. For a schema, it includes the comparison with today's server.
double estimate_throughput_search_cpu_s(const ConfigFile& config, std::size_t run,
                                        const RunEstimate& estimate);

/// The same for a point's part of `capacity`, as a mean over its seeds.
double estimate_capacity_search_cpu_s(const ConfigFile& config, std::size_t run,
                                      const RunEstimate& estimate, const CapacityOptions& options);

}  // namespace shardsim
