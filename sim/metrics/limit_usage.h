#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/cluster/limits.h"

// Reads from a run's metrics what the product does not allow.

namespace shardsim {

inline constexpr const char* kRefusedCalls = "/metrics/table/calls/refused_fraction";

/// `member` is "value" or "limit".
std::string limit_metric_path(const LimitKind& kind, std::string_view member);

/// The limits that apply, in the order of kLimitKinds. `value_of` gives NaN for a missing metric.
std::vector<LimitUse> measured_limit_usage(
    const std::function<double(const std::string&)>& value_of);

/// "largest partition 8.94 GiB > 10x the recommended 100 MB"
std::string broken_limit_text(const LimitUse& use);

/// The highest share of a product's limit on the reads or writes of one key; NaN without one.
double key_quota_utilization(const std::vector<LimitUse>& limits);

}  // namespace shardsim
