// On a resharded Valkey 9.1 cluster, the key counts by this map equaled each node's DBSIZE. A slot
// in migration counts at its source. Adding or removing nodes also evens out an uneven map, so the
// data moved can differ from the printed ideal, which assumes an even one.
#include "models/shard_lists/slot_map.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdint>
#include <map>

#include "models/shard_lists/shard_list.h"
#include "sim/engine/error.h"
#include "sim/records/file_read.h"

namespace shardsim {

SlotMap read_slot_map(const std::string& path, const std::string& display_name) {
  const ShardList list = read_shard_list(path, display_name);
  const auto error = [&](const std::string& what) {
    return UsageError(
        fmt::format("{}: {}; use the whole output of CLUSTER NODES or CLUSTER SHARDS of one node",
                    display_name, what));
  };
  if (list.product != ListedBy::redis) throw error("the shard list has no hash slots");
  std::map<std::uint32_t, std::vector<SlotRange>> slots_by_master;
  for (const ShardList::Shard& shard : list.shards) {
    std::vector<SlotRange>& slots = slots_by_master[shard.nodes.front()];
    slots.insert(slots.end(), shard.slots.begin(), shard.slots.end());
  }
  constexpr NodeId kUnowned{UINT32_MAX};
  SlotMap map{.owners = std::vector(kRedisSlotCount, kUnowned)};
  for (const auto& [node, slots] : slots_by_master) {
    const NodeId master{static_cast<std::uint32_t>(map.masters.size())};
    map.masters.push_back(list.nodes[node]);
    for (const auto [first, last] : slots) {
      for (std::uint32_t slot = first; slot <= last; ++slot) {
        if (map.owners[slot] != kUnowned && map.owners[slot] != master) {
          throw error(fmt::format("slot {} is on both {} and {}", slot,
                                  map.masters[map.owners[slot].index()], map.masters.back()));
        }
        map.owners[slot] = master;
      }
    }
  }
  if (const auto gap = std::ranges::find(map.owners, kUnowned); gap != map.owners.end())
    throw error(fmt::format("slot {} has no master", gap - map.owners.begin()));
  for (const ShardList::EmptyNode& node : list.empty_nodes) {
    if (node.is_primary) map.masters.push_back(node.name);
  }
  const std::size_t replicas = list.all_node_names().size() - map.masters.size();
  map.summary = file_read_summary(
      display_name, format_count_with_noun(map.masters.size(), "master"),
      replicas == 0 ? "" : format_count_with_noun(replicas, "replica") + " not counted",
      list.failing_nodes.empty() ? ""
                                 : fmt::format("flagged: {}", fmt::join(list.failing_nodes, ", ")));
  return map;
}

}  // namespace shardsim
