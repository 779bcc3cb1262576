#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "sim/engine/error.h"
#include "sim/engine/units.h"

namespace shardsim {

class Scenario;
class Workload;

/// A time in which more requests come than nodes can serve.
struct Overload {
  Time from{};
  Time to{};
  Time peak{};  ///< when most requests come
  double peak_per_s{};
  double requests{};
};

/// How many requests are expected when, by some ten thousand equal parts of a run.
class LoadCurve {
 public:
  LoadCurve(const Workload& workload, Duration run);
  /// The rate at which the workload is expected to send requests at this time.
  double rate_at(Time t) const { return rates_[bin_of(t)]; }
  /// The next time, from `t` on, in which more than `per_s` requests a second come. O(parts).
  std::optional<Overload> next_above(double per_s, Time t) const;

 private:
  std::size_t bin_of(Time t) const;
  /// When a part begins. The last one lasts until the end of the run, though parts are rounded.
  Time bin_start(std::size_t bin) const;
  Time end_;
  Duration bin_width_;
  std::vector<double> rates_;
};

/// What an overloaded cluster has, for the message about it.
struct OverloadedCluster {
  /// The rate of requests at which the busiest node has no time left.
  double carried_per_s{};
  double events_of_request{};
  double most_events{};  ///< that the run may still take
};

/// Says when an overload begins, why no time of it can be left out, and what would carry it.
Problem overload_problem(const Overload& overload, const OverloadedCluster& cluster);

/// All times of a run in which more requests come than the busiest node can serve. A run that
/// leaves out time simulates these completely.
struct PredictedOverload {
  double requests{};       ///< of all these times; 0: there are none
  double seconds{};        ///< how long they are together
  Overload worst{};        ///< the one with the most requests
  double carried_per_s{};  ///< the rate at which the busiest node has no time left by then
};
/// `carried_per_s` is that rate with the nodes that there are at first. Where they change, it is
/// taken to follow the number of their servers.
PredictedOverload predict_overload(const Scenario& e, const Workload& workload,
                                   double carried_per_s);

// Compatibility aliases.
using ForeseenOverload = PredictedOverload;
inline constexpr auto& foreseen_overload = predict_overload;

}  // namespace shardsim
