#include "sim/metrics/node_loads.h"

#include <algorithm>
#include <map>

#include "sim/cluster/network.h"
#include "sim/cluster/system_report.h"

namespace shardsim {

NodeLoads collect_node_loads(const Recorder& recorder, Bandwidth bandwidth) {
  NodeLoads n;
  const double window = seconds(recorder.measurement_duration());
  for (std::size_t i = 0; i < recorder.node_count(); ++i) {
    const NodeId id{static_cast<std::uint32_t>(i)};
    const NodeCounters c = recorder.counters(id);
    const RecordedNode& node = recorder.node(id);
    n.busy_s.push_back(seconds(Duration{c.busy_ns}));
    n.capacity_s.push_back(recorder.available_core_seconds(id));
    n.joined.push_back(node.joined);
    n.member_s.push_back(recorder.node_membership_s(id));
    n.requests.push_back(static_cast<double>(c.requests));
    const double member = window > 0 ? recorder.node_membership_s(id) / window : 0;
    n.weights.push_back(node.weight * member);
    const Duration through =
        std::max(transmission_time(Bytes{c.bytes}, bandwidth), Duration{c.receiving_ns});
    if (member > 0) {
      // Messages still queued at the end are counted but were not transmitted, so clamp to 1.
      const double busy = std::min(seconds(through) / window / member, 1.0);
      n.max_interface_utilization = std::max(n.max_interface_utilization, busy);
    }
    n.stable_membership = n.stable_membership && (member == 0 || member > 1 - 1e-9);
    n.over_capacity_s += recorder.cpu_saturated_s(id);
  }
  return n;
}

ServingLoads serving_node_loads(const NodeLoads& nodes, const SystemReport& system,
                                std::span<const NodeId> down) {
  Time filling_since = kNever;
  for (const RebalanceOperation& o : system.rebalances) {
    if (!o.finished) filling_since = std::min(filling_since, o.start);
  }
  std::vector<bool> left_out(nodes.busy_s.size());
  for (const NodeId node : down) left_out[node.value] = true;
  std::vector<std::uint32_t> chosen;  // by shard
  const std::uint32_t per_shard = system.nodes_per_shard;
  const std::vector<std::uint32_t>& listed = system.shard_of_node;
  std::map<std::uint32_t, std::size_t> index_of_shard;
  for (std::uint32_t i = 0; i < left_out.size(); ++i) {
    const Time joined = nodes.joined[i];
    if (left_out[i] || (joined > kStart && joined >= filling_since)) continue;
    const std::uint32_t shard = listed.empty() ? i / per_shard : i < listed.size() ? listed[i] : i;
    const std::size_t at = index_of_shard.try_emplace(shard, chosen.size()).first->second;
    if (at == chosen.size()) chosen.push_back(i);
    const double busy_s = nodes.busy_s[chosen[at]];
    const double capacity_s = nodes.capacity_s[chosen[at]];
    if (nodes.busy_s[i] * capacity_s > busy_s * nodes.capacity_s[i] || capacity_s == 0)
      chosen[at] = i;
  }
  ServingLoads serving;
  for (const std::uint32_t i : chosen) {
    serving.busy_s.push_back(nodes.busy_s[i]);
    serving.capacity_s.push_back(nodes.capacity_s[i]);
    serving.requests.push_back(nodes.requests[i]);
    serving.weights.push_back(nodes.weights[i]);
  }
  return serving;
}

}  // namespace shardsim
