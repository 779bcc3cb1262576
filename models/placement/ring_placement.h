#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "models/placement/interval_table.h"
#include "models/placement/spread.h"
#include "sim/cluster/placement.h"

namespace shardsim {

/// A token's position (`place`) on the hash ring, and the index of the member that owns it.
struct RingToken {
  std::uint64_t place{};
  std::uint32_t member{};
  auto operator<=>(const RingToken&) const = default;
};

/// The tokens of all members, in ascending order. A member has `virtual_nodes` times its weight of
/// them, rounded, but at least one. A token depends on (seed, NodeId, number) alone.
std::vector<RingToken> random_tokens(const std::vector<Member>& members,
                                     std::uint32_t virtual_nodes, std::uint64_t seed);

/// The index of the first token at or after `ring_position`; 0 if none follows.
std::size_t first_token_from(const std::vector<RingToken>& tokens, std::uint64_t ring_position);

/// Validates the setting "virtual_nodes". Returns an error message if a member's weight is too low
/// for one token, or if there are too many tokens; else nullopt.
std::optional<std::string> validate_virtual_nodes(std::uint32_t virtual_nodes,
                                                  const PlacementInput& input);

/// Base class of consistent hash rings. A key belongs to the first token at or after its hash,
/// wrapping around. Its secondary replicas go to the nodes whose tokens follow, subject to the
/// spread rule (Dynamo, SOSP 2007, section 4.3).
///
/// Partitions are the arcs between tokens, numbered clockwise. For the cost of a lookup see
/// IntervalTable.
class RingPlacement : public Placement {
 public:
  /// `tokens` must be in ascending order, with at least one of each member. `members` must come
  /// from ordered_members(). Takes O(tokens * copies) if there are many failure domains.
  RingPlacement(const std::vector<RingToken>& tokens, const std::vector<Member>& members,
                const SpreadRule& rule);

  Located locate(const Key& key) const override {
    const std::size_t row = arcs_.find(key.hash);
    return {partition_of(row), arcs_.replicas(row)};
  }
  void prefetch(const Key& key, PrefetchStage when) const override {
    arcs_.prefetch(key.hash, when);
  }
  std::size_t partitions() const override { return tokens_; }
  ReplicaSet replicas_of(PartitionId partition) const override {
    return arcs_.replicas(partition.index());
  }
  std::vector<Piece> pieces() const override;
  Bytes memory() const override { return arcs_.memory(); }

 private:
  PartitionId partition_of(std::size_t token_index) const {
    return PartitionId{static_cast<std::uint32_t>(token_index == tokens_ ? 0 : token_index)};
  }

  IntervalTable arcs_;
  std::size_t tokens_;
};

}  // namespace shardsim
