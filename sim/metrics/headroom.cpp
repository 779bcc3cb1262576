#include "sim/metrics/headroom.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <string_view>

#include "sim/metrics/headline_metrics.h"

namespace shardsim {

namespace {

ResourceNeed highest_need(const ResourceNeeds& needs, bool counts_space) {
  ResourceNeed highest;
  for (const ResourceDescription& r : kResourceKinds) {
    if ((counts_space || !r.is_space()) && needs.demand[r.kind] > highest.demand)
      highest = {r.kind, needs.demand[r.kind]};
  }
  return highest;
}

}  // namespace

ResourceNeed ResourceNeeds::highest() const { return highest_need(*this, true); }
ResourceNeed ResourceNeeds::highest_load() const { return highest_need(*this, false); }

double ResourceNeeds::allowed_demand(ResourceKind kind, double headroom) const {
  const bool has_reserve = kind == ResourceKind::disk_space && headroom > 0;
  return 1 - std::max(headroom, has_reserve ? disk_reserve : 0);
}

ResourceNeed ResourceNeeds::tightest(double headroom) const {
  const auto usage = [&](const ResourceNeed& need) {
    return need.demand / allowed_demand(need.resource, headroom);
  };
  const ResourceNeed disk{ResourceKind::disk_space, demand[ResourceKind::disk_space]};
  return usage(disk) > usage(highest()) ? disk : highest();
}

bool ResourceNeeds::is_independent_of_hardware(ResourceKind kind) const {
  // More cores share the work of the other keys. They do not help if that is less than half of the
  // core's work, or if its excess over the node's mean alone fills a core.
  const double node = demand[ResourceKind::cpu];
  if (kind == ResourceKind::core) return demand[kind] - node > std::min(node, 1.0);
  return kind == ResourceKind::row_lock || kind == ResourceKind::consumer ||
         description_of(kind).is_quota();
}

ResourceNeeds resource_needs_in(const Numbers& metrics) {
  const auto value_of = [&](std::string_view metric) {
    const auto found = metrics.find(metric);
    return found == metrics.end() ? 0 : std::fmax(found->second, 0);
  };
  const bool has_demand = metrics.contains(kPeakDemand);
  ResourceNeeds needs;
  for (const ResourceDescription& r : kResourceKinds) {
    needs.demand[r.kind] =
        has_demand
            ? value_of(fmt::format("{}resources/{}/without_streaming", kDemandMetrics, r.name))
            : value_of(r.utilization);
  }
  if (has_demand && value_of(kDemandIsCapped) > 0) needs.bound = DemandBound::lower;
  if (value_of(kDemandIsUpperBound) > 0) needs.bound = DemandBound::upper;
  needs.remaining_errors = value_of("/metrics/demand/remaining_error_fraction");
  needs.disk_reserve = value_of("/metrics/demand/disk_reserve/kept_fraction");
  needs.peak_load = {value_of("/metrics/demand/peak_load/rate_per_s"),
                     value_of("/metrics/demand/peak_load/length_s")};
  return needs;
}

}  // namespace shardsim
