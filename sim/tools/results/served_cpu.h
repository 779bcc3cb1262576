#pragma once

// The nodes' CPU utilization. Unlike kMaxCpu and kMeanCpu, which are demands, it can be compared
// with the utilization of other resources in an overload.

#include <algorithm>

#include "sim/tools/results/metric_values.h"

namespace shardsim {

inline constexpr const char* kMaxServedCpu = "/metrics/hotspot/served/max";

/// Falls back on the CPU demand, capped at 1, for runs read from a sweep's summary.json, which
/// does not list their utilization.
inline double max_served_cpu(const MetricValues& run) {
  return run.value_or(kMaxServedCpu, std::min(run[kMaxCpu], 1.0));
}

inline double mean_served_cpu(const MetricValues& run) {
  return run.value_or("/metrics/hotspot/served/serving_nodes/mean",
                      run.value_or("/metrics/hotspot/served/mean", std::min(run[kMeanCpu], 1.0)));
}

}  // namespace shardsim
