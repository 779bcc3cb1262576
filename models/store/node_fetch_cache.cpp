#include "models/store/node_fetch_cache.h"

#include <algorithm>

namespace shardsim {

void NodeFetchCache::insert_or_refresh(NodeId node, std::uint64_t key_hash, Time fetched_at,
                                       std::uint64_t newest_version) {
  if (!is_enabled()) return;
  UsedSlots& slots = slots_of(node);
  if (slots.table.size() < kSlots && 4 * std::size_t{slots.used} >= 3 * slots.table.size())
    make_room(slots, fetched_at);
  Slot& slot = slots.slot_for(key_hash);
  slots.used += slot.until == Time{} ? 1 : 0;
  slot = {key_hash, fetched_at + ttl_, newest_version};
}

NodeFetchCache::UsedSlots& NodeFetchCache::slots_of(NodeId node) {
  // Either nodes or routers coordinate a run's requests, so they can share the indices.
  const std::size_t index = node.index() % kFirstRouterId;
  if (index >= nodes_.size()) nodes_.resize(index + 1);
  UsedSlots& slots = nodes_[index];
  if (const std::uint32_t now = cluster_[node].incarnation(); slots.incarnation != now) {
    std::ranges::fill(slots.table, Slot{});
    slots.used = 0;
    slots.incarnation = now;
  }
  return slots;
}

void NodeFetchCache::make_room(UsedSlots& slots, Time now) {
  scratch_.assign(slots.table.begin(), slots.table.end());
  std::erase_if(scratch_, [now](const Slot& slot) { return slot.until <= now; });
  const std::size_t size = slots.table.size();
  slots.table.assign(2 * scratch_.size() > size ? 2 * size : size, Slot{});
  slots.used = static_cast<std::uint32_t>(scratch_.size());
  for (const Slot& slot : scratch_) slots.slot_for(slot.hash) = slot;
}

}  // namespace shardsim
