#include "sim/scenario/phase_demand.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <memory>

#include "sim/scenario/certain_overload.h"
#include "sim/scenario/demand_run.h"
#include "sim/scenario/run.h"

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
    double& highest = r.kind == ResourceKind::consumer ? peak.of_consumers : peak.of_machines;
    for (std::size_t i = 0; i < times[r.kind].size() && now > from_; ++i) {
      const double ns = times[r.kind][i] - (i < before_[r.kind].size() ? before_[r.kind][i] : 0);
      highest = std::max(highest, 1e-9 * ns / seconds(now - from_));
    }
  }
  return peak;
}

std::vector<double> excess_demand_of_phases(const Scenario& scenario,
                                            std::span<const PhaseTimes> phases, double max_events,
                                            const std::function<void()>& poll) {
  constexpr Duration kStep = std::chrono::milliseconds{20};
  const std::unique_ptr<Workload> workload = build_scenario_workload(scenario);
  DemandRun run{scenario, *workload, ample_cluster_config(scenario.cluster), scenario.clients,
                &scenario.events};
  const auto reaches = [&](Duration time) {
    while (run.elapsed() < time) {
      if (run.events() > max_events || excess_of_request_memory(run.cluster())) return false;
      run.send_mix_until(std::min(time, run.elapsed() + std::max(kStep, run.elapsed() / 100)));
      if (poll) poll();
    }
    return true;
  };
  run.start_mix({});
  PhaseDemandMeter meter{run.cluster(), run.system(), scenario.cluster};
  std::vector<double> demands;
  for (const PhaseTimes& phase : phases) {
    if (!reaches(phase.start + Duration{1})) break;
    meter.begin(run.elapsed());
    if (!reaches(phase.end - Duration{1})) break;
    demands.push_back(meter.peak(run.elapsed()).of_machines);
  }
  return demands;
}

}  // namespace shardsim
