#include "sim/metrics/hotspot_baselines.h"

#include <algorithm>
#include <cmath>
#include <functional>
#include <numeric>
#include <utility>
#include <vector>

#include "sim/metrics/describe_metrics.h"

namespace shardsim {

namespace {

// Above this many nodes or partitions, the random-hash baseline is null, because
// simulating it would take too long.
constexpr std::size_t kMaxForRandomBaseline = 100'000;

/// Builds the baseline input for one kind of load. `unplaced_load` is the load that is independent
/// of key placement, and `leader_only_load` is the load that only first replicas serve.
BaselineInput imbalance_baseline_input(ReplicaConstraints rules, const NodeLoads& nodes,
                                       const std::vector<double>& loads, double unplaced_load,
                                       double leader_only_load) {
  const double all = std::accumulate(loads.begin(), loads.end(), 0.0);
  const double placed = std::max(0.0, all - unplaced_load);
  if (placed > 0) rules.first_alone = std::min(1.0, leader_only_load / placed);
  return {.rules = std::move(rules),
          .placed = all > 0 ? placed / all : 1,
          .stable_membership = nodes.stable_membership};
}

/// Load that is independent of the placement fills the gaps.
ImbalanceLowerBound lower_bound_of(const Popularity& load, BaselineInput expected,
                                   std::span<const double> weights) {
  // If a node was replaced during the run, its zone never had as many nodes as are counted here.
  // Drop the failure domain constraints, so that the lower bound remains valid.
  if (!expected.stable_membership) expected.rules.places.clear();
  const double all = std::accumulate(weights.begin(), weights.end(), 0.0);
  double lightest = all;
  for (const double w : weights) lightest = w > 0 ? std::min(lightest, w) : lightest;
  return {expected.placed * imbalance_lower_bound(load, weights, expected.rules), all, lightest};
}

}  // namespace

ReplicaConstraints replica_constraints_of(const MetricsInput& input) {
  const SystemReport& system = input.system;
  ReplicaConstraints rules{.copies = std::max<std::size_t>(1, system.replicas),
                           .sets = system.copysets};
  for (const Member& m : input.nodes) {
    if (system.spread == Spread::node) break;
    rules.places.push_back(spread_domain_of(m, system.spread));
  }
  return rules;
}

BaselineInput cpu_baseline_input(const MetricsInput& input, const NodeLoads& nodes) {
  return imbalance_baseline_input(replica_constraints_of(input), nodes, nodes.busy_s,
                                  seconds(input.system.unplaced_work),
                                  seconds(input.system.leaders_work));
}

ImbalanceBaselines baselines_of(const WeightedLoads& of, const Popularity& load,
                                BaselineInput expected, std::span<const double> hash_weights,
                                const MetricsInput& input) {
  if (load.groups.empty() || of.loads.empty()) return {};
  const std::vector<double> over =
      of.weights.empty() ? std::vector<double>(of.loads.size(), 1.0) : of.weights;
  ImbalanceBaselines baselines;
  if (input.chance && of.loads.size() <= kMaxForRandomBaseline) {
    const RandomHashImbalance random = random_hash_imbalance(
        load, hash_weights.empty() ? over : hash_weights, expected.rules, input.seed, over);
    // Load that is independent of the placement is spread evenly.
    baselines.random_hash = expected.placed * random.mean + (1 - expected.placed);
  }
  baselines.lower_bound = lower_bound_of(load, std::move(expected), over);
  return baselines;
}

Popularity placed_load_of(const MetricsInput& input) {
  return input.system.diverted ? Popularity{} : key_popularity_of(input);
}

double share_that_failed(const OperationRecord& requests) {
  return std::fmax(ratio(requests.failed(), requests.offered), 0);
}

Popularity key_popularity_of(const MetricsInput& input) {
  if (input.popularity != nullptr && !input.popularity->groups.empty()) return *input.popularity;
  // The popularity is unknown: use the sketch's guaranteed counts for the hottest keys, and spread
  // the remaining requests evenly over the other keys.
  const HeavyHitters& sketch = input.recorder->hot_key_sketch();
  Popularity p;
  if (sketch.total_count() == 0) return p;
  double rest = 1;
  for (const HeavyHitters::Hitter& h : sketch.most_frequent_keys(sketch.capacity())) {
    if (h.error >= h.count / 2) continue;
    const double share =
        static_cast<double>(h.count - h.error) / static_cast<double>(sketch.total_count());
    p.groups.push_back({.share_each = share, .keys = 1});
    rest -= share;
  }
  const auto known = static_cast<double>(p.groups.size());
  p.key_count = std::max(input.key_count, known);
  if (p.key_count > known && rest > 0) {
    p.groups.push_back({.share_each = rest / (p.key_count - known), .keys = p.key_count - known});
  }
  std::ranges::stable_sort(p.groups, std::greater{}, &PopularityGroup::share_each);
  return p;
}

NodeHotspots node_hotspots_of(const MetricsInput& input) {
  const NodeLoads nodes = collect_node_loads(*input.recorder, input.bandwidth);
  const ServingLoads serving = serving_node_loads(nodes, input.system, input.faults.down_at_end);
  const LoadByNode served{
      .cpu = {nodes.busy_s, nodes.capacity_s},
      .serving_cpu = {serving.busy_s, serving.capacity_s},
      .requests = {nodes.requests, nodes.weights},
      .error_rate = share_that_failed(merged_operation_record(*input.recorder))};
  const Popularity load = placed_load_of(input);
  return {.demand = served,
          .served = served,
          .of_cpu = baselines_of(served.cpu, load, cpu_baseline_input(input, nodes), nodes.weights,
                                 input),
          .of_requests = baselines_of(
              served.requests, load,
              imbalance_baseline_input(replica_constraints_of(input), nodes, nodes.requests,
                                       static_cast<double>(input.system.unplaced_requests),
                                       static_cast<double>(input.system.leaders_requests)),
              {}, input),
          .over_capacity_s = nodes.over_capacity_s,
          .locations = input.node_places};
}

}  // namespace shardsim
