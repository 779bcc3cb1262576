#pragma once

#include <cstddef>
#include <memory>
#include <span>
#include <string>

#include "sim/cluster/workload.h"
#include "sim/scenario/resources.h"

namespace shardsim {

class Scenario;

inline constexpr double kRareShare = 0.01;

/// A class of requests that is both rare and expensive; see Workload::request_classes().
struct RareClass {
  std::size_t index{};
  std::string operation{};
  double share{};                ///< of all requests
  double burst_s{};              ///< how long one request keeps an otherwise idle cluster busy
  double events{};               ///< simulated for one request
  PerResource<double> cost_s{};  ///< one request's demand, as in ResourceDemand::mean_s

  bool is_expected_among(double requests) const { return share * requests >= 1; }
  /// The time to drain the queue that one request causes, while other requests keep the bottleneck
  /// at `utilization`.
  double recovery_time_s(double utilization) const;
};

/// `rare_classes` is sorted by index.
bool is_rare_class(std::span<const RareClass> rare_classes, std::size_t request_class);

/// The rare requests of a load test. Chance would decide whether a plain run has them, and so its
/// load. Instead the warm-up and the measurement each get the expected number of each class, at
/// random positions, and none of a class of which they expect less than one.
struct RareRequests {
  std::span<const RareClass> classes{};
  const RareClass* burst{};  ///< one more request, at the start of the measurement; may be null
};

/// Replaces the rare requests of a scenario's workload by these.
std::unique_ptr<Workload> with_rare_requests(std::unique_ptr<Workload> workload,
                                             const RareRequests& rare, const Scenario& scenario);

}  // namespace shardsim
