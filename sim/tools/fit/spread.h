#pragma once

#include <cstdint>
#include <vector>

#include "sim/scenario/registries.h"
#include "sim/tools/fit/costs.h"

namespace shardsim {

/// The measurements at one load level.
struct MeasuredLoad {
  double rate{};
  double mean_us{};  ///< mean CPU time per request, without waking a core
  double p50_us{};   ///< the median of the measured p50 latencies
  std::vector<MeasuredLatency> latencies{};
};

/// Calibrates the cv of `work`, a member of `costs`, so that simulated latencies best match all
/// measured ones, and its round-trip time so that the p50 matches at the first load. With
/// `find_pauses` it also calibrates the pauses; otherwise it uses those of `costs`.
///
/// The cv is at most 1, as for exponential costs; longer tails are attributed to pauses.
void calibrate_service_time_cv(const std::vector<MeasuredLoad>& loads, std::uint32_t cores,
                               const Registries& registries, bool find_pauses,
                               CalibratedCosts& costs, CalibratedWork& work);

/// Calibrates the write-ahead log, assuming that writes have the round-trip time of reads: the
/// flush time matches the p50, and stalls explain what variability and pauses leave of the p99.
/// Requires calibrate_service_time_cv() for both reads and writes.
void calibrate_write_ahead_log(const std::vector<MeasuredLoad>& loads, std::uint32_t cores,
                               const Registries& registries, CalibratedCosts& costs);

/// Adds the effect of pauses to the latencies of a run without pauses, at CPU utilization
/// `utilization`.
MeasuredLatency with_pauses(const MeasuredLatency& pause_free_latency, double utilization,
                            const CalibratedPauses& pauses);

/// The write-ahead log parameters that cause this mean write wait under Poisson arrivals.
CalibratedLog fit_write_ahead_log_to_wait(double writes_per_s, double waited_us,
                                          double half_width_us);

}  // namespace shardsim
