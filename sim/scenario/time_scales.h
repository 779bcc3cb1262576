#pragma once

#include "sim/cluster/declared_time_scales.h"

namespace shardsim {

class Scenario;

inline constexpr const char* kAtPeakSetting = "/workload/at_peak";

/// Those of the system, the workload and the nodes, without faults. It builds no workload, but
/// reads a file of rates.
TimeScales time_scales_of(const Scenario& scenario);

/// Whether the workload has an operation that takes seconds, such as a scan of all data.
bool sends_batch_work(const Scenario& scenario);

/// The shortest peak that fails a design by its demand, where no challenge states a window.
inline constexpr Duration kMinJudgedPeak{1'000'000'000};

/// Whether a measurement of this length should hold the rate at its peak. Queues can absorb a
/// shorter peak, and an autoscaler must see the rate rise.
bool is_judged_at_peak(const Scenario& scenario, const VaryingRate& rate, Duration window);

}  // namespace shardsim
