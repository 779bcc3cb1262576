#pragma once

#include <fmt/format.h>

#include <cmath>
#include <cstdint>
#include <string>

#include "sim/tools/results/metric_text.h"

// With dedicated replica sets, a cluster grows and shrinks by whole shards.

namespace shardsim {

/// The smallest valid cluster size of at least `nodes`.
inline std::uint32_t round_up_to_whole_shards(double nodes, std::uint32_t nodes_per_shard) {
  constexpr double kMaxShards = 1e8;  // keeps the result within 32 bits
  return static_cast<std::uint32_t>(std::fmin(std::ceil(nodes / nodes_per_shard), kMaxShards)) *
         nodes_per_shard;
}

/// "12 nodes", or "4 shards x 3 nodes".
inline std::string format_cluster_size(double nodes, std::uint32_t nodes_per_shard) {
  if (nodes_per_shard == 1) return format_counted_noun(nodes, "node");
  return fmt::format("{} x {} nodes", format_counted_noun(nodes / nodes_per_shard, "shard"),
                     nodes_per_shard);
}

}  // namespace shardsim
