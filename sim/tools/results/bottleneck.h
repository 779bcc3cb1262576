#pragma once

#include <cstddef>
#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

// A diagnosis explains a finished run from its `waits` metrics: what the failed requests waited for
// or, if few failed, the slowest 1%. For a CPU queue, the keys and partitions on that node tell why
// it is long. If requests hardly waited, the largest part of the tail latency is the bottleneck.

namespace shardsim {

class Scenario;
class RunMetrics;

/// The main cause of a run's errors, tail latency or consumer lag.
enum class Bottleneck : std::uint8_t {
  none,           ///< there were no requests
  hot_key,        ///< one key overloads its replicas
  slow_node,      ///< one node takes longer than others for the same work
  hot_partition,  ///< one partition overloads its replicas, though none of its keys is hot
  uneven,         ///< placement overloads some nodes while others are idle
  all_nodes,      ///< all nodes are overloaded
  bursts,         ///< queues form at times, though all nodes have a low mean utilization
  interface,      ///< messages queue at the nodes' network interfaces
  distance,       ///< network round trips between clients and nodes dominate
  straggler,      ///< a request waits for the slowest of several replies
  throttled,      ///< requests exceed the provisioned capacity
  retries,        ///< attempts failed and were retried
  work,           ///< service time dominates
  clients,        ///< requests wait at the client before they are sent
  disk,           ///< reads miss memory and wait for the disk
  log,            ///< writes wait for the flush of the write-ahead log
  fault,          ///< requests wait for a crashed, paused or unreachable node
  timeout,        ///< the service time exceeds the client timeout
  consumer,       ///< a log consumer is saturated, so its lag grows without bound
  row_lock,       ///< writes to a hot row wait for its lock
  hot_core,       ///< one core of a shard-per-core node is overloaded
  routers,        ///< a fixed number of routers or caches is overloaded
  election,       ///< requests wait for a new leader
  migration,      ///< requests queue behind data that moves between nodes
  empty_cache,    ///< the misses of an empty or failed cache overload the nodes
};

/// The name of a bottleneck in JSON output, such as "hot_key".
std::string_view name_of(Bottleneck what);

struct Diagnosis {
  Bottleneck what{};
  std::string text{};  ///< `cause` and `details` as sentences
  /// A one-line description of the bottleneck, in lower case and up to about 110 characters:
  /// "service time; no queueing". Empty if there were no requests.
  std::string cause{};
  std::string details{};  ///< text on the error rate, the tail latency and suggested fixes
  std::optional<std::uint32_t> node{};  ///< the node at which requests waited most, if any
  bool has_hot_key{};  ///< whether one key fills the resource that is the bottleneck
  /// Up to three further causes: of a tenth of the failures, a fifth of the tail latency, or the
  /// delays of 1% of the requests; for a fault, 0.2%.
  std::vector<Diagnosis> others{};
};

Diagnosis bottleneck_of(const RunMetrics& metrics, const Scenario& scenario);

/// The most loaded node, if it takes clearly longer per request than the median node. Either the
/// node itself is slow, or its requests differ from those of other nodes.
struct SlowNode {
  std::size_t id{};
  double times{};  ///< CPU time per request, as a multiple of the median node's
};
/// Finds a node whose CPU time per request is well above the median; see SlowNode. Nullopt if there
/// is none, or if the cluster is too large for per-node metrics.
std::optional<SlowNode> find_slow_node(const nlohmann::ordered_json& metrics);

}  // namespace shardsim
