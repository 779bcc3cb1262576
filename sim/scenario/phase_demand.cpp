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

PhaseDemandMeter::Peak PhaseDemandMeter::peak(Duration now) const {
  const ResourceTimes times = request_times();
  Peak peak;
  for (const ResourceDescription& r : kResourceKinds) {
    ResourceNeed& highest = r.kind == ResourceKind::consumer ? peak.of_consumers : peak.of_machines;
    for (std::size_t i = 0; i < times[r.kind].size() && now > from_; ++i) {
      const double ns = times[r.kind][i] - (i < before_[r.kind].size() ? before_[r.kind][i] : 0);
      const double demand = 1e-9 * ns / seconds(now - from_);
      if (demand > highest.demand) highest = {r.kind, demand};
    }
  }
  return peak;
}

}  // namespace shardsim
