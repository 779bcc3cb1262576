#include "sim/scenario/certain_overload.h"

#include <algorithm>
#include <cstdint>

#include "sim/cluster/cluster.h"

namespace shardsim {

std::optional<Saturation> overload_of_all_queues(const Cluster& cluster) {
  // Fewer jobs are cheap to simulate, and one burst can fill a few short queues.
  constexpr std::uint64_t kMinJobs = 10'000;
  std::uint64_t slots = 0;
  std::uint64_t full = 0;
  for (std::uint32_t i = 0; i < cluster.size(); ++i) {
    const Node& node = cluster[NodeId{i}];
    if (!node.is_up()) continue;
    slots += node.setup().queue;
    full += std::min(node.queue_length(), node.setup().queue);
  }
  if (full < kMinJobs || 2 * full < slots) return {};
  return Saturation{Saturation::Sign::full_queues};
}

std::optional<Saturation> excess_of_request_memory(const Cluster& cluster) {
  // Of 599 runs that held, on up to 2,000 nodes, none needed more than 84 MiB.
  constexpr double kMinBytes = 1 << 30;
  constexpr double kBytesPerNode = 1 << 19;
  const double limit = std::max(kMinBytes, kBytesPerNode * static_cast<double>(cluster.size()));
  if (static_cast<double>(
          cluster[NodeId{0}].simulation().coroutine_frame_pool().reserved_bytes()) <= limit)
    return {};
  return Saturation{.sign = Saturation::Sign::request_memory, .limit_bytes = limit};
}

}  // namespace shardsim
