#pragma once

#include <algorithm>
#include <cmath>

#include "sim/metrics/metric_sink.h"

namespace shardsim {

/// The lowest max/mean that any placement can reach for a load on weighted nodes or partitions.
struct ImbalanceLowerBound {
  double without_errors{kUnknown};
  double total_weight{};
  double min_weight{};

  /// Failed requests cause less work. At best, all of them were meant for the most loaded node.
  double with_errors(double error_rate) const {
    if (std::isnan(without_errors)) return kUnknown;
    if (error_rate >= 1) return 1;
    return std::max(1.0,
                    (without_errors - error_rate * total_weight / min_weight) / (1 - error_rate));
  }
};

}  // namespace shardsim
