#pragma once

#include <cstddef>
#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <string_view>

namespace shardsim {

class Scenario;
class RunMetrics;

/// The reason why the slowest requests of a run are slow.
enum class Bottleneck : std::uint8_t {
  none,           ///< there were no requests
  hot_key,        ///< one key overloads its nodes
  slow_node,      ///< one node takes longer than others for the same work
  hot_partition,  ///< one partition overloads its nodes, though none of its keys is hot
  uneven,         ///< some nodes are overloaded while others are idle
  all_nodes,      ///< all nodes are overloaded
  bursts,         ///< queues form now and then, though no node is busy on average
  interface,      ///< messages wait at the nodes' network interfaces
  distance,       ///< the network takes long because nodes and clients are far from each other
  straggler,      ///< a request waits for the slowest of several replies
  throttled,      ///< requests were refused for want of capacity units
  retries,        ///< attempts failed and were repeated
  work,           ///< the service itself takes the time
  clients,        ///< requests wait at the client before they are sent
  disk,           ///< reads wait for records that are not in memory
  log,            ///< writes wait until they are on disk
  fault,          ///< many requests failed while an event of the config lasted, such as a crash
  timeout,        ///< the work takes longer than clients wait
};

/// The name of a bottleneck in JSON output, such as "hot_key".
std::string_view name_of(Bottleneck what);

struct Diagnosis {
  Bottleneck what{};
  std::string text{};   ///< a few sentences that say where the time went, and why
  std::string cause{};  ///< those that say why, and what helps
};

/// Finds out from the metrics what made the slowest requests of a simulated system slow. If more
/// than 1% of the requests failed, the text begins with these. Then it says on what the slowest 1%
/// of the completed requests spent most of their time. If they waited for nodes, the load of nodes,
/// partitions and keys shows why.
Diagnosis bottleneck_of(const RunMetrics& metrics, const Scenario& scenario);

/// The busiest node, if it takes clearly longer per request than the median node. Either the node
/// itself is slow, or its requests differ from those of other nodes.
struct SlowNode {
  std::size_t id{};
  double times{};  ///< its time per request, divided by that of the median node
};
/// Finds such a node. Nullopt if the busiest node is about as fast as others, or if the metrics
/// lack the load of each node because there are too many.
std::optional<SlowNode> slow_node(const nlohmann::ordered_json& metrics);

}  // namespace shardsim
