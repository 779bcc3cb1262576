#pragma once

#include <cstdint>
#include <vector>

#include "sim/scenario/registries.h"
#include "sim/tools/fit/costs.h"

namespace shardsim {

/// What was measured at one load, perhaps several times.
struct MeasuredLoad {
  double rate{};
  double mean_us{};  ///< what a request costs a core that need not be woken
  double p50_us{};   ///< the median of the measurements
  std::vector<MeasuredLatency> latencies{};
};

/// Finds the spread of `work`, a part of `costs`, with which simulated latencies come closest to
/// all measured ones, and the way with which the median at the first load agrees. With
/// `find_pauses` it finds the pauses too; otherwise it takes those of `costs`.
///
/// Costs vary no more than exponential ones: what is slower than they explain is a pause.
void learn_spread(const std::vector<MeasuredLoad>& loads, std::uint32_t cores,
                  const Registries& registries, bool find_pauses, LearntCosts& costs,
                  LearntWork& work);

/// Finds the log for which writes wait, if they have the same way as reads: its flush makes the
/// simulated median agree, and its stalls what spread and pauses leave of the p99. Reads and writes
/// must have been through learn_spread(); the writes then have the way of the reads.
void learn_log(const std::vector<MeasuredLoad>& loads, std::uint32_t cores,
               const Registries& registries, LearntCosts& costs);

/// What pauses make of the latencies of a run without any, whose cores were so busy.
MeasuredLatency with_pauses(const MeasuredLatency& run, double busy, const LearntPauses& pauses);

/// The log for which writes wait so long in the mean, if they come at random.
LearntLog log_by_wait(double writes_per_s, double waited_us, double within_us);

}  // namespace shardsim
