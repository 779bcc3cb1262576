#include "sim/scenario/extrapolated_load.h"

#include <cstdint>
#include <cstring>

#include "sim/cluster/clients.h"
#include "sim/cluster/cluster.h"

namespace shardsim {

std::vector<LoadCounters> ExtrapolatedLoad::cluster_wide_counters() {
  std::vector<LoadCounters> all = cluster_.counters().load_dependent_counters();
  all.push_back(clients_.load_counters());
  return all;
}

template <class Use>
void ExtrapolatedLoad::with_node_counters(const Use& use) {
  const auto add_streaming = [this](const Node& node, std::int64_t sign, NodeCounters& counters) {
    const StreamingWork& streaming = node.streaming();
    counters.busy_ns += sign * node.executed_streaming_time().count();
    counters.bytes += sign * streaming.sent.count;
    counters.receiving_ns +=
        sign * transmission_time(streaming.received, cluster_.config().network.bandwidth).count();
  };
  std::vector<NodeCounters> of_requests(cluster_.size());
  std::vector<LoadCounters> views(cluster_.size());
  for (std::uint32_t i = 0; i < cluster_.size(); ++i) {
    Node& node = cluster_[NodeId{i}];
    if (!node.is_up() || cluster_.time_when_node_left(NodeId{i}) != kNever) continue;
    views[i] = view_struct_as_load_counters(of_requests[i]);
    std::memcpy(views[i].data(), node.load_counters().data(), sizeof(NodeCounters));
    add_streaming(node, -1, of_requests[i]);
  }
  use(views);
  for (std::uint32_t i = 0; i < cluster_.size(); ++i) {
    if (views[i].empty()) continue;
    Node& node = cluster_[NodeId{i}];
    add_streaming(node, 1, of_requests[i]);
    std::memcpy(node.load_counters().data(), views[i].data(), sizeof(NodeCounters));
  }
}

std::size_t ExtrapolatedLoad::counter_count() {
  std::size_t bytes = cluster_.size() * sizeof(NodeCounters);
  for (const LoadCounters& counters : cluster_wide_counters()) bytes += counters.size();
  return bytes / sizeof(std::int64_t);
}

void ExtrapolatedLoad::begin_sample() {
  of_cluster_.begin_sample(cluster_wide_counters());
  with_node_counters([this](const auto& counters) { of_nodes_.begin_sample(counters); });
  for (const SkippedState& state : cluster_.counters().skipped_states()) state.begin_sample();
}

void ExtrapolatedLoad::end_sample() {
  of_cluster_.end_sample(cluster_wide_counters());
  with_node_counters([this](const auto& counters) { of_nodes_.end_sample(counters); });
  for (const SkippedState& state : cluster_.counters().skipped_states()) state.end_sample();
}

void ExtrapolatedLoad::extrapolate(double ratio, double requests, double work_correction) {
  of_cluster_.extrapolate(cluster_wide_counters(), ratio);
  with_node_counters(
      [&](const auto& counters) { of_nodes_.extrapolate(counters, ratio * work_correction); });
  for (const SkippedState& state : cluster_.counters().skipped_states())
    state.extrapolate(ratio, requests);
}

}  // namespace shardsim
