#pragma once

#include <optional>
#include <string>

#include "sim/tools/results/bottleneck.h"

// What a run's summary and diagnosis say about its caches. In a Diagnosis from here, `details` is
// only the advice.

namespace shardsim {

class MetricValues;
struct RecordedWait;

/// "92.1% hits; 3 with 12 cores in all, at 20.0% CPU"; empty without caches and coalescing.
std::string describe_cache_use(const MetricValues& run);

/// Empty unless a cache's CPU or network interface is nearly saturated, and more than any node.
std::optional<Diagnosis> diagnose_saturated_caches(const MetricValues& run);

/// Explains a wait at a cache; empty if the network lost the messages.
std::optional<Diagnosis> diagnose_wait_at_cache(const MetricValues& run, const RecordedWait& wait);

/// Explains an overload of the nodes; empty unless empty or failed caches caused most misses.
std::optional<Diagnosis> diagnose_empty_caches(const MetricValues& run);

}  // namespace shardsim
