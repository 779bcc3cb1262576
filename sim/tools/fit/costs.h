#pragma once

#include <cmath>
#include <cstdint>
#include <string>
#include <vector>

#include "sim/scenario/registries.h"
#include "sim/tools/fit/measurements.h"

// Calibration turns measurements of a real database into the parameters of one simulated node: mean
// service times by regression on CPU time, then their variability, pauses, the write-ahead log and
// the network round trip by matching simulated to measured latencies.

namespace shardsim {

/// A calibrated service time, and the half-width of its jackknife confidence interval.
struct CostEstimate {
  double us{};
  double within_us{};
  bool known{};  ///< whether the regression can identify this term separately
};

/// The calibrated service times of reads or of writes.
struct CalibratedWork {
  CostEstimate request{};  ///< CPU time of a request for one record
  CostEstimate record{};   ///< CPU time of each further record of a request
  CostEstimate kib{};
  double cv{1};  ///< coefficient of variation of the service time
  bool has_cv{};
  double way_us{};            ///< round-trip time, including all other non-CPU delays
  double way_within_us{NAN};  ///< confidence half-width of the round-trip time

  double mean_us(const MeasuredWork& work) const;  ///< mean CPU time per request
};

/// The write-ahead log, with group commit: one flush serves all waiting writes.
struct CalibratedLog {
  /// The fraction of the time in which the log is stalled, if it has stalls.
  static constexpr double kStalled = 0.04;

  CostEstimate flush{};
  double stall_us{};  ///< length of a stall; 0 for none
};

/// Stop-the-world pauses. Real ones last from microseconds to many milliseconds, so their lengths
/// are lognormal with a high coefficient of variation.
struct CalibratedPauses {
  static constexpr double kCv = 2;

  double share{};      ///< fraction of the time spent paused; 0 for no pauses
  double length_us{};  ///< mean pause length
  double every_us() const { return length_us / share; }
};

/// The measured request counts by operation.
struct MeasuredMix {
  double get{};
  double put{};
  double multi_get{};
  double multi_put{};
  double keys{1};      ///< mean keys per multi-key request
  bool keys_differ{};  ///< whether the key counts of multi-key requests vary by over 20%
};

/// A held-out measurement, and its prediction from the other measurements.
struct HoldoutCheck {
  std::string operation{};
  double rate{};
  double busy{};  ///< measured CPU utilization
  double busy_predicted{};
  double p50_us{};
  double p50_predicted_us{};
  double p99_us{};
  double p99_predicted_us{};
};

struct CalibratedCosts {
  CalibratedWork reads{};
  CalibratedWork writes{};
  CalibratedLog log{};
  double background{};  ///< load-independent CPU use, in cores
  bool by_latency{};    ///< calibrated from latencies, since CPU time was not measured
  std::size_t spans{};  ///< number of measurements used for calibration
  std::size_t all{};    ///< number of measurements in the files
  double least_busy{};  ///< lowest CPU utilization of the measurements used
  double most_busy{};   ///< highest CPU utilization of the measurements used
  MeasuredMix mix{};
  double rate{};        ///< ops/s of this mix at the highest measured utilization
  double record_kib{};  ///< the mean size of a record; 0 if unknown
  std::vector<HoldoutCheck> held_out{};
  CostEstimate wake{};  ///< extra CPU time of a request that finds a core idle
  CalibratedPauses pauses{};
  CostEstimate scan{};  ///< the seek; unknown without measured scans
  CostEstimate scan_row{};
  CostEstimate further_seek{};  ///< each seek of a scan after the first
  /// Scans had several seeks, but in proportion to their rows, so `scan_row` includes their cost.
  bool rows_include_seeks{};
  double background_share{};  ///< `background` as a share of the mean measured CPU use
};

/// Calibrates request costs. Mean costs are fitted to the CPU time at 20% to 90% utilization: on an
/// idle server a request costs up to twice as much, and near saturation requests are batched.
/// Variability and pauses are fitted to the latencies at up to 70% utilization. Without CPU time,
/// the mean cost is fitted to the rise of latency with load. As a holdout check, the calibration is
/// repeated without each operation's highest load, which it then predicts.
///
/// Throws UsageError, saying what to measure, if the loads are unsuitable. `file` names the
/// measurements in messages.
CalibratedCosts calibrate_costs(const std::vector<MeasuredSpan>& spans, std::uint32_t cores,
                                const std::string& file, const Registries& registries);

}  // namespace shardsim
