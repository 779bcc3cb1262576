#include "sim/scenario/demand_estimator.h"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "sim/cluster/cluster.h"
#include "sim/engine/portable_math.h"
#include "sim/metrics/load.h"

namespace shardsim {

namespace {

constexpr double kErrorsInInterval = 3;

/// The load of one instance of a resource.
struct InstanceLoad {
  double demand{};
  double variance{};  ///< of `demand`
};

/// The variance of a few batch means is noisy, so each instance's is averaged with a variance
/// pooled over all instances. That is scaled by the instance's work, as for Poisson arrivals.
void pool_variances(std::vector<InstanceLoad>& loads) {
  double demand = 0;
  double variance = 0;
  for (const InstanceLoad& load : loads) {
    demand += load.demand;
    variance += load.variance;
  }
  for (InstanceLoad& load : loads)
    load.variance = (load.variance + load.demand * variance / demand) / 2;
}

/// `measured_share` is the measured time as a share of a full run's window.
ResourceEstimate estimate_from(const std::vector<InstanceLoad>& loads, double measured_share) {
  const auto count = static_cast<double>(loads.size());
  ResourceEstimate all;
  double noise = 0;
  double mean_error = 0;  // the worst case, in which all instances vary together
  for (const InstanceLoad& load : loads) {
    all.mean += load.demand / count;
    noise += load.variance / count;
    mean_error += std::sqrt(load.variance) / count;
  }
  all.min_mean = std::max(all.mean - kErrorsInInterval * mean_error, 0.0);
  all.interval.min = all.min_mean;
  // Any instance may read too high, so the lower end needs a correction for their number.
  const double errors_of_any =
      std::sqrt(kErrorsInInterval * kErrorsInInterval + 2 * portable::log(count));
  double spread = 0;
  for (const InstanceLoad& load : loads) {
    const double error = std::sqrt(load.variance);
    spread += (load.demand - all.mean) * (load.demand - all.mean) / count;
    all.interval.min = std::max(all.interval.min, load.demand - errors_of_any * error);
    all.interval.max = std::max(all.interval.max, load.demand + kErrorsInInterval * error);
  }
  const InstanceLoad highest = std::ranges::max(loads, {}, &InstanceLoad::demand);
  const double excess = highest.demand - all.mean;
  const bool is_outlier = excess >= errors_of_any * std::sqrt(std::max(spread, noise));
  if (!is_outlier && spread > 0)
    all.shrinkage = std::sqrt(1 - std::min(noise / spread, 1.0) * (1 - measured_share));
  all.peak = std::max(all.mean + all.shrinkage * excess, all.interval.min);
  all.standard_error = std::sqrt(highest.variance);
  return all;
}

}  // namespace

ResourceKind DemandEstimate::busiest_kind() const {
  return std::ranges::max(kResourceKinds, {},
                          [this](const ResourceDescription& r) { return resources[r.kind].peak; })
      .kind;
}

void DemandEstimate::apply_to(Demand& demand) const {
  for (const ResourceDescription& r : kResourceKinds) {
    DemandOnResource& own = demand.resources[r.kind];
    const double peak = resources[r.kind].peak;
    if (peak == 0 || std::isnan(own.max)) continue;
    own.max += peak - own.without_streaming;
    own.without_streaming = peak;
  }
  const double shrinkage = resources[ResourceKind::cpu].shrinkage;
  demand.imbalance = 1 + (demand.imbalance - 1) * shrinkage;
  WeightedLoads& serving = demand.nodes.serving_cpu;
  const double mean = imbalance(serving.loads, serving.weights).mean;
  for (std::size_t i = 0; i < serving.loads.size(); ++i)
    serving.loads[i] = std::lerp(mean * serving.weights[i], serving.loads[i], shrinkage);
  if (serving.loads.size() == demand.nodes.cpu.loads.size()) demand.nodes.cpu = serving;
}

void DemandEstimator::observe(const Cluster& cluster, const System& system, Duration now) {
  if (looks_.empty()) start_ = now;
  std::vector<bool> serving(cluster.size());
  for (std::uint32_t i = 0; i < cluster.size(); ++i)
    serving[i] = !cluster.is_out_of_service(NodeId{i});
  looks_.push_back({now, busy_times_of(cluster, system, real_, serving)});
  add_busy_times(looks_.back().busy_ns, streaming_times_of(cluster, real_), -1);
  while (3 * (looks_.front().at - start_) < elapsed()) looks_.pop_front();
}

Duration DemandEstimator::time_to_next_look() const {
  constexpr std::int64_t kLooksPerElapsedTime = 14;
  return std::max<Duration>(std::chrono::microseconds{250}, elapsed() / kLooksPerElapsedTime);
}

std::optional<DemandEstimate> DemandEstimator::estimate() const {
  constexpr Duration kMinTime = std::chrono::milliseconds{12};
  if (elapsed() < kMinTime) return {};
  DemandEstimate all;
  for (const ResourceDescription& r : kResourceKinds) all.resources[r.kind] = estimate_of(r.kind);
  return all;
}

ResourceEstimate DemandEstimator::estimate_of(ResourceKind kind) const {
  constexpr std::size_t kLooksPerBatch = 2;
  const auto busy_s = [kind](const Look& look, std::size_t instance) {
    return instance < look.busy_ns[kind].size() ? 1e-9 * look.busy_ns[kind][instance] : 0;
  };
  const std::size_t batches = (looks_.size() - 1) / kLooksPerBatch;
  const std::size_t first = looks_.size() - 1 - batches * kLooksPerBatch;
  const double total_s = seconds(looks_.back().at - looks_[first].at);
  std::vector<InstanceLoad> loads;
  for (std::size_t i = 0; i < looks_.back().busy_ns[kind].size(); ++i) {
    const double demand = (busy_s(looks_.back(), i) - busy_s(looks_[first], i)) / total_s;
    if (!(demand > 0)) continue;
    double squares = 0;
    for (std::size_t end = first + kLooksPerBatch; end < looks_.size(); end += kLooksPerBatch) {
      const Look& from = looks_[end - kLooksPerBatch];
      const double length_s = seconds(looks_[end].at - from.at);
      const double deviation = busy_s(looks_[end], i) - busy_s(from, i) - demand * length_s;
      squares += deviation * deviation / length_s;
    }
    loads.push_back({demand, squares / static_cast<double>(batches - 1) / total_s});
  }
  if (loads.empty()) return {};
  pool_variances(loads);
  return estimate_from(loads, total_s / seconds(full_window_));
}

double short_run_event_budget(const ClusterConfig& cluster) {
  constexpr double kEventsPerNode = 5000;
  constexpr double kMinEvents = 150'000;
  return std::max(kMinEvents, kEventsPerNode * cluster.nodes);
}

}  // namespace shardsim
