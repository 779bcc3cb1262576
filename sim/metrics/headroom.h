#pragma once
// The one check of headroom, which scorecards, sweeps, sizes and advice share.

#include "sim/metrics/demand_metrics.h"
#include "sim/metrics/metric_path.h"
#include "sim/metrics/resource_kinds.h"

namespace shardsim {

struct ResourceNeed {
  ResourceKind resource{};
  double demand{};
};

/// The demand on the most loaded instance of each resource. It omits streaming, which may take all
/// spare capacity.
struct ResourceNeeds {
  PerResource<double> demand{};
  DemandBound bound{};
  double remaining_errors{};  ///< the error rate that no hardware lowers; 0 if it is unknown
  PeakLoad peak_load{};

  ResourceNeed highest() const;
  /// The same without space.
  ResourceNeed highest_load() const;
  /// True if more machines do not help: a quota, row lock, log consumer or hot key's core.
  bool is_independent_of_hardware(ResourceKind kind) const;
  /// Whether every resource keeps this share of its capacity free.
  bool has_headroom(double wanted) const { return highest().demand <= 1 - wanted; }
};

/// The needs in a run's metrics. A result without `demand` gives its utilizations.
ResourceNeeds resource_needs_in(const Numbers& metrics);

}  // namespace shardsim
