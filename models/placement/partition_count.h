#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>

#include "sim/cluster/placement.h"
#include "sim/config/fields.h"

namespace shardsim::placement {

/// The setting `partitions` of a strategy. Its default follows the initial cluster.
struct PartitionCount {
  static constexpr std::uint32_t kMax = 1u << 24;
  std::optional<std::uint32_t> stated{};

  /// `partitions` names them: "key ranges".
  void describe(Fields& settings, const std::string& partitions) {
    settings.field(
        "partitions", stated,
        "Number of " + partitions +
            "; joins and leaves do not change it. Unset: 32 per shard, and at least 4,096.",
        {1, kMax});
  }
  std::uint32_t of(const InitialTable& table) const {
    return stated.value_or(static_cast<std::uint32_t>(
        std::min<std::uint64_t>(default_partition_count(table.shards), kMax)));
  }
};

}  // namespace shardsim::placement
