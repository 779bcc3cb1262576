#include "sim/scenario/phase_demand.h"

#include <algorithm>
#include <cstddef>

namespace shardsim {

ResourceTimes PhaseDemandMeter::request_times() const {
  ResourceTimes times = busy_times_of(cluster_, system_, real_);
  const ResourceTimes streaming = streaming_times_of(cluster_, real_);
  for (const ResourceDescription& r : kResourceKinds) {
    for (std::size_t i = 0; i < std::min(times[r.kind].size(), streaming[r.kind].size()); ++i)
      times[r.kind][i] -= streaming[r.kind][i];
  }
  return times;
}

void PhaseDemandMeter::begin(Duration now) {
  from_ = now;
  before_ = request_times();
}

ResourceTimes PhaseDemandMeter::demands(Duration now) const {
  if (now <= from_) return {};
  ResourceTimes demands = request_times();
  for (const ResourceDescription& r : kResourceKinds) {
    const std::vector<double>& before = before_[r.kind];
    for (std::size_t i = 0; i < demands[r.kind].size(); ++i) {
      const double ns = demands[r.kind][i] - (i < before.size() ? before[i] : 0);
      demands[r.kind][i] = 1e-9 * ns / seconds(now - from_);
    }
  }
  return demands;
}

PhaseDemandMeter::Peak PhaseDemandMeter::peak(Duration now) const {
  const ResourceTimes all = demands(now);
  Peak peak;
  for (const ResourceDescription& r : kResourceKinds) {
    ResourceNeed& highest = r.kind == ResourceKind::consumer ? peak.of_consumers : peak.of_machines;
    for (const double demand : all[r.kind]) {
      if (demand > highest.demand) highest = {r.kind, demand};
    }
  }
  return peak;
}

}  // namespace shardsim
