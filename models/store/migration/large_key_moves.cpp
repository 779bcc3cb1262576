#include "models/store/migration/large_key_moves.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <vector>

#include "models/placement/movement.h"

namespace shardsim {

namespace {

struct SampledPartitionKey {
  Key record{};
  double records{};
};

/// The largest first.
std::vector<SampledPartitionKey> group_by_partition_key(const KeyScheme& scheme,
                                                        std::span<const Key> records) {
  std::map<std::uint64_t, SampledPartitionKey> by_hash;
  for (const Key& record : records) {
    const Key key = scheme.is_composite_key() ? scheme.partition_key(record) : record;
    ++by_hash.try_emplace(key.hash, SampledPartitionKey{record}).first->second.records;
  }
  std::vector<SampledPartitionKey> keys;
  for (const auto& [hash, key] : by_hash) keys.push_back(key);
  std::ranges::stable_sort(keys, std::greater<>{}, &SampledPartitionKey::records);
  return keys;
}

bool is_member_of(const Membership& membership, NodeId node) {
  return std::ranges::binary_search(membership.members, node, {}, &Member::node);
}

}  // namespace

double moved_without_large_keys(const Placement& before, const Membership& members_before,
                                const Placement& after, const Membership& members_after,
                                const KeyScheme& scheme, std::span<const Key> records,
                                double ideal_share) {
  // With ten or more keys in the ideal share, twice that share is three standard deviations away.
  constexpr double kMinKeysInIdealShare = 10;
  const auto all = static_cast<double>(records.size());
  double small = all;
  double small_moved = 0;
  double large_moved_needlessly = 0;
  bool is_large = true;
  for (const SampledPartitionKey& key : group_by_partition_key(scheme, records)) {
    const ReplicaSet replicas = after.locate(key.record).replicas;
    const double each = key.records / static_cast<double>(replicas.size());
    is_large = is_large && kMinKeysInIdealShare * each > ideal_share * small;
    if (is_large) small -= key.records;
    for (const ReplicaMove& move : pair_replicas(before.locate(key.record).replicas, replicas)) {
      if (!is_large)
        small_moved += each;
      else if (is_member_of(members_before, move.to) && is_member_of(members_after, move.from))
        large_moved_needlessly += each;
    }
  }
  return std::max(small > 0 ? small_moved / small : 0,
                  (small_moved + large_moved_needlessly) / all);
}

}  // namespace shardsim
