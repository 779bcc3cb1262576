#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "sim/scenario/rare_requests.h"
#include "sim/scenario/resources.h"

namespace shardsim {

class Scenario;

/// The utilization that one request per second causes on a kind of resource, in seconds.
struct ResourceDemand {
  double max_s{};   ///< on its most loaded instance
  double mean_s{};  ///< over its instances; a replica set counts as its most loaded node
  /// Each operation's part of `mean_s`, measured alone. The parts omit background work and the
  /// effect of one request on another, such as a cache hit.
  std::map<std::string, double> by_operation_s{};
};

/// What a request of a scenario's mix takes of each resource.
struct RequestDemand {
  double rate{};  ///< the mean request rate of the measurement, per second
  PerResource<ResourceDemand> resources{};
  double standard_error{};  ///< of the bottleneck's demand, relative to it
  /// The squared coefficient of variation of one request's demand on the bottleneck, without the
  /// rare classes.
  double variance{};
  std::vector<RareClass> rare_classes{};  ///< sampled separately; sorted by index
  double latency_s{};  ///< the highest mean latency of the other operations, without queueing
  double events_per_request{};
  double max_events{};  ///< what one simulation may spend on precision; grows with the cluster
  bool throttled{};     ///< a quota refused requests, so the demand is too low
  double requests{};    ///< simulated for this measurement

  const ResourceDescription& bottleneck() const;
  /// The rate that saturates the bottleneck if work is proportional to the rate; may be infinite.
  double bound() const { return 1 / resources[bottleneck().kind].max_s; }
  /// The utilization that a rare class causes on a kind of resource at the bound.
  double load_of(const RareClass& rare, ResourceKind kind) const;
  /// That of all classes that are expected less than once among this many requests.
  double load_absent_from(double request_count, ResourceKind kind) const;
};

/// The usual relative standard error of a demand, and of the load in a run that confirms it.
inline constexpr double kDemandPrecision = 0.015;
/// That of values that decide no ranking. It takes a quarter of the requests.
inline constexpr double kCoarsePrecision = 2 * kDemandPrecision;

/// RequestDemand::max_events for a cluster with this many nodes, or cores with their own queues.
double max_events_for_queues(std::size_t queues);

/// Measures the demand of an open-loop scenario on an overprovisioned cluster without faults, until
/// its standard error is `precision` or RequestDemand::max_events are spent. `similar` is a
/// measurement of the same design, whose rare classes and parts by operation are reused; may be
/// null.
RequestDemand measure_demand(const Scenario& scenario, double precision,
                             const RequestDemand* similar = nullptr);

/// Only the rare classes and the parts by operation of a demand, from a few requests of each class.
RequestDemand survey_demand(const Scenario& scenario);

/// Whether some requests are so rare that a run may draw too few of them.
bool has_rare_requests(const Scenario& scenario);

}  // namespace shardsim
