#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "sim/cluster/workload.h"
#include "sim/engine/error.h"
#include "sim/engine/units.h"

namespace shardsim {

class Scenario;

/// A period in which the request rate exceeds the cluster's max throughput.
struct Overload {
  Time from{};
  Time to{};
  Time peak{};  ///< time of the highest request rate
  double peak_per_s{};
  double requests{};
};

/// The workload's expected request rate over a run, in 16,384 equal time bins.
class LoadCurve {
 public:
  LoadCurve(const Workload& workload, Duration run);
  /// The rate at which the workload is expected to send requests at this time.
  double rate_at(Time t) const { return rates_[bin_index_at(t)]; }
  /// The next period, from `t` on, in which the request rate exceeds `threshold_per_s`. O(bins).
  std::optional<Overload> next_period_above_rate(double threshold_per_s, Time t) const;
  /// The request rate of every time bin, in time order.
  std::vector<RatePeriod> rate_periods() const;

 private:
  std::size_t bin_index_at(Time t) const;
  /// Start time of a bin. Bin widths are rounded, so the last bin extends to the end of the run.
  Time bin_start(std::size_t bin) const;
  Time end_;
  Duration bin_width_;
  std::vector<double> rates_;
};

/// The capacity and simulation cost that overload_exceeds_budget_error() reports.
struct OverloadedCluster {
  /// Max throughput: the request rate that saturates the most loaded node.
  double carried_per_s{};
  double events_of_request{};
  double most_events{};  ///< the run's remaining event budget
};

/// The error for an overload that exceeds the event budget: when it starts, why it cannot be
/// sampled, and which request rate would avoid it.
Problem overload_exceeds_budget_error(const Overload& overload, const OverloadedCluster& cluster);

/// Totals over all predicted overloads of a run. A sampled run simulates overloads in full.
struct PredictedOverload {
  double requests{};       ///< requests in all overloads; 0 if there is no overload
  double seconds{};        ///< total duration of the overloads
  Overload worst{};        ///< the overload with the most requests
  double carried_per_s{};  ///< max throughput at the time of `worst`
};
/// Predicts the overloads of a run. `initial_max_throughput` is the max throughput of the initial
/// cluster; after membership changes and resizes it is assumed to scale with the total number of
/// cores.
PredictedOverload predict_overload(const Scenario& scenario, const Workload& workload,
                                   double initial_max_throughput);

/// The workload's request rate over a run, including bursts and the peaks of a trace.
std::vector<RatePeriod> offered_rates(const Workload& workload, Duration run_duration);

/// A rate peak that builds up a backlog at the most loaded node.
struct SaturatingPeak {
  Time from{};  ///< when the backlog begins to grow
  Time to{};    ///< when the backlog is largest
  double peak_per_s{};
  double max_throughput{};  ///< max throughput at the time of the peak rate
  double wait_s{};          ///< the longest queueing delay, if no request were dropped
};
/// The peak with the longest queueing delay, by a fluid model: the backlog grows by the rate above
/// the max throughput, and drains by the rate below it. `max_throughput` is that of the initial
/// cluster, and grows with added cores as in predict_overload(). `wait_s` is 0 without such a peak.
SaturatingPeak worst_saturating_peak(const Scenario& scenario, const std::vector<RatePeriod>& rates,
                                     double max_throughput);

}  // namespace shardsim
