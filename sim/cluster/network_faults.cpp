#include "sim/cluster/network_faults.h"

#include <algorithm>
#include <utility>

namespace shardsim {

void NetworkFaults::begin_partition(FaultId cause, NodeGroup from, NodeGroup to, bool one_way,
                                    Time now) {
  cuts_.push_back({cause, std::move(from), std::move(to), one_way, now});
}

void NetworkFaults::begin_packet_loss(FaultId cause, double probability, std::vector<NodeId> nodes,
                                      Time now) {
  losses_.push_back({cause, probability, std::move(nodes), now});
}

void NetworkFaults::end_fault(FaultId cause) {
  std::erase_if(cuts_, [&](const Cut& c) { return c.cause == cause; });
  std::erase_if(losses_, [&](const Loss& l) { return l.cause == cause; });
}

void NetworkFaults::isolate_node(NodeId node, Time now) { cut_off_.push_back({node, now}); }

void NetworkFaults::reconnect(NodeId node) {
  std::erase_if(cut_off_, [&](const CutOff& c) { return c.node == node; });
}

bool NetworkFaults::is_blocked(const NetworkEndpoint& from, const NetworkEndpoint& to) const {
  return blocked_since(from, to) != kNever;
}

Time NetworkFaults::blocked_since(const NetworkEndpoint& from, const NetworkEndpoint& to) const {
  Time since = kNever;
  for (const CutOff& c : cut_off_) {
    const bool involves =
        (!from.client && from.node == c.node) || (!to.client && to.node == c.node);
    if (involves) since = std::min(since, c.since);
  }
  for (const Cut& c : cuts_) {
    if (c.lies_between(from, to)) since = std::min(since, c.since);
  }
  return since;
}

bool NetworkFaults::Loss::involves(const NetworkEndpoint& end) const {
  return !end.client && std::ranges::contains(nodes, end.node);
}

Time NetworkFaults::lossy_since(const NetworkEndpoint& from, const NetworkEndpoint& to) const {
  for (const Loss& l : losses_) {
    if (l.nodes.empty() || l.involves(from) || l.involves(to)) return l.since;
  }
  return kNever;
}

double NetworkFaults::loss_probability(const NetworkEndpoint& from,
                                       const NetworkEndpoint& to) const {
  if (losses_.empty()) return base_;
  double passes = 1 - base_;
  for (const Loss& l : losses_) {
    if (l.nodes.empty() || l.involves(from) || l.involves(to)) passes *= 1 - l.probability;
  }
  return 1 - passes;
}

}  // namespace shardsim
