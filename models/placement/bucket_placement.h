#pragma once

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <string_view>
#include <utility>
#include <vector>

#include "models/placement/spread.h"
#include "sim/cluster/placement.h"
#include "sim/engine/memory.h"

namespace shardsim {

/// Setting of the strategies with a fixed number of buckets: spare capacity for nodes that join.
struct SpareBuckets {
  double capacity_factor{2};

  std::uint32_t capacity(std::uint32_t nodes) const {
    constexpr double kMaxBuckets = 1u << 31;
    return static_cast<std::uint32_t>(std::min(std::ceil(nodes * capacity_factor), kMaxBuckets));
  }
};

/// Maps nodes to numbered buckets, any of which can be removed. AnchorHash, DxHash and MementoHash
/// share this class: `Buckets` is one of them, constructed with buckets 0 .. working-1 in use.
/// `Parameters` has the strategy's name, kName, and capacity(nodes) if the number of buckets is
/// fixed.
///
/// In the first epoch, nodes get the buckets in ascending order of NodeId. In a later epoch, nodes
/// that join take the buckets of those that leave, in ascending order. If more nodes leave than
/// join, the remaining buckets are removed in descending order; if more nodes join, buckets are
/// added in ascending order. So nodes that leave together and rejoin in the next change regain
/// their buckets. If joins exceed the capacity of `Buckets`, all buckets are reassigned as in the
/// first epoch, and nearly every key moves.
///
/// The secondary replicas of a key are placed by rehash() of its hash, as in the strategy jump. If
/// a change affects two draws of a key, replicas also move between other nodes; the probability is
/// about 1/n^2. A partition is a bucket, so it keeps its ID across epochs; keys of one partition
/// have different secondary replicas.
template <class Parameters, class Buckets>
class BucketPlacement final : public Placement {
 public:
  BucketPlacement(const Parameters& p, const PlacementInput& input)
      : BucketPlacement(p, ordered_members(input), input) {}
  static std::optional<std::string> objection([[maybe_unused]] const Parameters& params,
                                              const PlacementInput& input) {
    return validate_equal_weights(Parameters::kName, input);
  }

  Located locate(const Key& key) const override {
    const std::uint32_t bucket = buckets_.find(key.hash);
    Located located{.partition = PartitionId{bucket}, .replicas = {}};
    ReplicaSet& replicas = located.replicas;
    if (rule_.replicas_per_key() == 1) {
      replicas.push_back(owners_[bucket]);
      return located;
    }
    SpreadRule::Choice choice{rule_};
    const auto offer = [&](const BucketOwner& owner) {
      if (choice.offer(owner.member, owner.domain)) replicas.push_back(owner.node);
    };
    offer(owner_info_[bucket]);
    draw_remaining_replicas(static_cast<std::uint32_t>(nodes_.size()), choice,
                            [&](std::uint32_t attempt) {
                              offer(owner_info_[buckets_.find(rehash(key.hash, attempt))]);
                            });
    // Append the fallback members that draw_remaining_replicas() chose if rehashing found too few.
    while (replicas.size() < choice.size()) replicas.push_back(nodes_[choice[replicas.size()]]);
    return located;
  }
  std::size_t partitions() const override { return owners_.size(); }
  ReplicaSet replicas_of(PartitionId bucket) const override {
    ReplicaSet replicas;
    if (rule_.replicas_per_key() == 1 && owners_[bucket.index()] != kNoOwner) {
      replicas.push_back(owners_[bucket.index()]);
    }
    return replicas;
  }
  Bytes memory() const override {
    return Bytes{static_cast<std::int64_t>(
               (owners_.capacity() + nodes_.capacity() + nodes_.size()) * sizeof(NodeId) +
               owner_info_.capacity() * sizeof(BucketOwner))} +
           buckets_.memory();
  }

 private:
  static constexpr NodeId kNoOwner{UINT32_MAX};
  /// Lookup data of a bucket's owner, packed so that each replica costs one cache miss.
  struct BucketOwner {
    NodeId node{};
    std::uint32_t member{};
    std::uint32_t domain{};
  };

  BucketPlacement(const Parameters& p, const std::vector<Member>& members,
                  const PlacementInput& input)
      : rule_(members, input.replicas, input.spread),
        buckets_(make_buckets(p, static_cast<std::uint32_t>(members.size()))) {
    for (const Member& m : members) nodes_.push_back(m.node);
    const auto* previous = dynamic_cast<const BucketPlacement*>(input.previous);
    if (previous == nullptr || !inherit_buckets(*previous)) owners_ = nodes_;
    owner_info_.resize(owners_.size());
    for (std::size_t bucket = 0; bucket < owners_.size(); ++bucket) {
      if (owners_[bucket] == kNoOwner) continue;
      const auto at = std::ranges::lower_bound(nodes_, owners_[bucket]) - nodes_.begin();
      const auto member = static_cast<std::uint32_t>(at);
      owner_info_[bucket] = {owners_[bucket], member, rule_.domain_of(member)};
    }
  }

  static Buckets make_buckets(const Parameters& params, std::uint32_t working_buckets) {
    if constexpr (requires { params.capacity(working_buckets); }) {
      return Buckets{working_buckets, params.capacity(working_buckets)};
    } else {
      return Buckets{working_buckets};
    }
  }

  // Inherits the bucket assignment of the previous epoch. Returns false if capacity is exceeded;
  // then only owners_ has been modified.
  bool inherit_buckets(const BucketPlacement& previous) {
    owners_ = previous.owners_;
    // The nodes of the previous epoch, with their buckets.
    std::vector<std::pair<NodeId, std::uint32_t>> held;
    for (std::uint32_t bucket = 0; bucket < owners_.size(); ++bucket) {
      if (owners_[bucket] != kNoOwner) held.emplace_back(owners_[bucket], bucket);
    }
    std::ranges::sort(held);
    // Buckets of nodes that left, in ascending order of these nodes.
    std::vector<std::uint32_t> vacated;
    std::vector<NodeId> joined;
    std::size_t next = 0;
    for (const NodeId node : nodes_) {
      for (; next < held.size() && held[next].first < node; ++next) {
        vacated.push_back(held[next].second);
      }
      if (next < held.size() && held[next].first == node) {
        ++next;
      } else {
        joined.push_back(node);
      }
    }
    for (; next < held.size(); ++next) vacated.push_back(held[next].second);

    const std::size_t replaced = std::min(vacated.size(), joined.size());
    for (std::size_t i = 0; i < replaced; ++i) owners_[vacated[i]] = joined[i];
    Buckets buckets = previous.buckets_;
    for (std::size_t i = vacated.size(); i-- > replaced;) {
      buckets.remove(vacated[i]);
      owners_[vacated[i]] = kNoOwner;
    }
    for (std::size_t i = replaced; i < joined.size(); ++i) {
      if (buckets.full()) return false;
      const std::uint32_t bucket = buckets.add();
      if (bucket >= owners_.size()) owners_.resize(bucket + std::size_t{1}, kNoOwner);
      owners_[bucket] = joined[i];
    }
    while (owners_.back() == kNoOwner) owners_.pop_back();
    buckets_ = std::move(buckets);
    return true;
  }

  SpreadRule rule_;
  Buckets buckets_;
  LargeVector<NodeId> owners_;  ///< the owner of each bucket, up to the last working bucket
  /// Node, member index and failure domain of each bucket's owner.
  LargeVector<BucketOwner> owner_info_;
  LargeVector<NodeId> nodes_;  ///< node ID of each member
};

}  // namespace shardsim
