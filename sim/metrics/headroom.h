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
  double
      disk_reserve{};  ///< the share of the disk space that the product keeps free for compaction

  ResourceNeed highest() const;
  /// The same without space.
  ResourceNeed highest_load() const;
  /// True if more machines do not help: a quota, row lock, log consumer or hot key's core.
  bool is_independent_of_hardware(ResourceKind kind) const;
  /// The share of a resource that may be used with this headroom. On the disk, a larger reserve
  /// replaces it.
  double allowed_demand(ResourceKind kind, double headroom) const;
  /// The resource with the highest demand relative to the allowed one.
  ResourceNeed tightest(double headroom) const;
  bool has_headroom(double wanted) const {
    const ResourceNeed need = tightest(wanted);
    return need.demand <= allowed_demand(need.resource, wanted);
  }
};

/// The needs in a run's metrics. A result without `demand` gives its utilizations.
ResourceNeeds resource_needs_in(const Numbers& metrics);

}  // namespace shardsim
