#include "models/rebalancing/leader_transfers.h"

#include <algorithm>
#include <functional>
#include <utility>
#include <vector>

namespace shardsim {

std::size_t transfer_leaders(std::span<PlannedPartition> partitions,
                             std::span<const PlannedNode> nodes, double threshold) {
  if (nodes.empty()) return 0;
  // By node ID. Nodes that are down or have left have no capacity.
  std::vector<double> capacity(nodes.back().member.node.index() + 1);
  std::vector<double> led(capacity.size());
  const auto can_lead = [&](NodeId n) { return n.index() < led.size() && capacity[n.index()] > 0; };
  double all_capacity = 0;
  for (const PlannedNode& node : nodes)
    all_capacity += capacity[node.member.node.index()] = node.up ? node.capacity : 0;
  std::vector<PlannedPartition*> by_load;
  double all_load = 0;
  for (PlannedPartition& partition : partitions) {
    if (partition.replicas.empty() || !can_lead(partition.replicas[0])) continue;
    by_load.push_back(&partition);
    led[partition.replicas[0].index()] += partition.load;
    all_load += partition.load;
  }
  if (all_load == 0) return 0;
  std::ranges::stable_sort(by_load, std::greater{}, &PlannedPartition::load);
  const double mean = all_load / all_capacity;
  const auto load_with = [&](NodeId node, double more) {
    return (led[node.index()] + more) / capacity[node.index()];
  };
  std::size_t transfers = 0;
  for (PlannedPartition* partition : by_load) {
    ReplicaSet& replicas = partition->replicas;
    const double own = load_with(replicas[0], 0);
    if (partition->load == 0 || own <= (1 + threshold) * mean) continue;
    std::size_t best = 0;
    double lowest = own - threshold * mean;
    for (std::size_t i = 1; i < replicas.size(); ++i) {
      if (!can_lead(replicas[i]) || load_with(replicas[i], partition->load) >= lowest) continue;
      best = i;
      lowest = load_with(replicas[i], partition->load);
    }
    if (best == 0) continue;
    led[replicas[0].index()] -= partition->load;
    led[replicas[best].index()] += partition->load;
    std::swap(replicas[0], replicas[best]);
    ++transfers;
  }
  return transfers;
}

}  // namespace shardsim
