#include "models/placement/copysets.h"

#include <algorithm>
#include <deque>
#include <numeric>
#include <queue>
#include <tuple>
#include <utility>
#include <vector>

#include "models/placement/spread.h"
#include "sim/engine/check.h"
#include "sim/engine/memory.h"
#include "sim/engine/random.h"

namespace shardsim {

namespace {

/// A random circular permutation of the members in which neighbors are in distinct failure domains
/// where possible. Otherwise members skipped by the spread rule would hold less data.
class CopysetPermutation {
 public:
  CopysetPermutation(const std::vector<Member>& members, const SpreadRule& rule, std::uint64_t seed,
                     std::uint32_t order)
      : members_(members),
        rule_(rule),
        neighbors_per_side_(rule.replicas_per_key() - 1),
        stream_(seed, Purpose::placement),
        permutation_index_(order) {}

  /// Builds the first epoch's permutation. Each next member comes from the domain with the most
  /// members left, excluding the domains of the preceding neighbors.
  std::vector<std::uint32_t> initial_permutation() const {
    std::vector<std::uint32_t> shuffled(members_.size());
    std::iota(shuffled.begin(), shuffled.end(), 0u);
    std::ranges::sort(shuffled, {},
                      [&](std::uint32_t m) { return std::pair{member_shuffle_random_bits(m), m}; });
    std::vector<std::vector<std::uint32_t>> left(rule_.failure_domain_count());
    for (const std::uint32_t m : shuffled) left[rule_.domain_of(m)].push_back(m);

    // Orders domains by the number of members left; ties are broken at random.
    std::priority_queue<std::tuple<std::size_t, std::uint64_t, std::uint32_t>> domains;
    const auto offer = [&](std::uint32_t d) {
      if (!left[d].empty())
        domains.emplace(left[d].size(), member_shuffle_random_bits(left[d].back()), d);
    };
    for (std::uint32_t d = 0; d < left.size(); ++d) offer(d);
    std::vector<std::uint32_t> permutation;
    std::deque<std::uint32_t> taken;
    while (permutation.size() < members_.size()) {
      if (taken.size() > neighbors_per_side_ || domains.empty()) {
        offer(taken.front());
        taken.pop_front();
        continue;
      }
      const std::uint32_t d = std::get<2>(domains.top());
      domains.pop();
      permutation.push_back(left[d].back());
      left[d].pop_back();
      taken.push_back(d);
    }
    return permutation;
  }

  /// Inserts a member that joins in a later epoch, at the position with the fewest neighbors in its
  /// own failure domain.
  void insert_joining_member(std::uint32_t member, std::vector<std::uint32_t>& permutation) const {
    const std::size_t n = permutation.size();
    const std::size_t start = uniform_int_below(member_shuffle_random_bits(member), n);
    std::size_t best = start;
    std::size_t min_same_domain = SIZE_MAX;
    for (std::size_t i = 0; i < n && min_same_domain > 0; ++i) {
      const std::size_t at = (start + i) % n;
      std::size_t same = 0;
      for (std::size_t k = 0; k < std::min(2 * neighbors_per_side_, n); ++k) {
        const std::uint32_t neighbor =
            permutation[(at + n - std::min(neighbors_per_side_, n) + k) % n];
        same += rule_.domain_of(neighbor) == rule_.domain_of(member) ? 1 : 0;
      }
      if (same < min_same_domain) {
        min_same_domain = same;
        best = at;
      }
    }
    permutation.insert(permutation.begin() + static_cast<std::ptrdiff_t>(best), member);
  }

 private:
  // Placement strategies draw from the same random stream with small item numbers, so permutation
  // draws set the top bit to stay independent.
  static constexpr std::uint64_t kPermutationDrawBit = std::uint64_t{1} << 63;
  std::uint64_t member_shuffle_random_bits(std::uint32_t member) const {
    return stream_
        .bits({.request = kPermutationDrawBit | permutation_index_,
               .entity = members_[member].node.value})
        .a;
  }

  const std::vector<Member>& members_;
  const SpreadRule& rule_;
  std::size_t neighbors_per_side_;  ///< neighbors per side that share a copyset with a node
  RandomStream stream_;
  std::uint32_t permutation_index_;
};

class CopysetPlacement final : public Placement {
 public:
  CopysetPlacement(std::unique_ptr<Placement> first, const PlacementInput& input,
                   std::uint32_t orders)
      : primary_placement_(std::move(first)), permutation_count_(orders), permutations_(orders) {
    const auto* previous = static_cast<const CopysetPlacement*>(input.previous);
    const std::vector<Member> members = ordered_members(input);
    const SpreadRule rule{members, input.replicas, input.spread};
    copies_ = rule.replicas_per_key();
    nodes_ = members.back().node.index() + 1;
    sets_.resize(permutation_count_ * nodes_ * copies_);
    for (std::uint32_t order = 0; order < permutation_count_; ++order) {
      const auto permutation = build_permutation(members, rule, previous, order, input.seed);
      for (std::size_t at = 0; at < permutation.size(); ++at) {
        const auto set = rule.choose_replicas_by_preference(permutation.size(), [&](std::size_t i) {
          return permutation[(at + i) % permutation.size()];
        });
        NodeId* row = &sets_[copyset_table_offset(order, members[permutation[at]].node)];
        for (std::size_t i = 0; i < copies_; ++i) row[i] = members[set[i]].node;
        permutations_[order].push_back(row[0]);
      }
    }
    for (const Piece& piece : primary_placement_->pieces()) {
      // The interval's permutation is chosen by its last hash, which is stable when neighboring
      // intervals change.
      permutation_of_.resize(primary_placement_->partitions(), kNoPermutation);
      std::uint32_t& order = permutation_of_[piece.located.partition.index()];
      if (order == kNoPermutation) order = pick_permutation(mix64(piece.last, HashStream::scatter));
    }
  }

  Located locate(const Key& key) const override {
    return expand_to_copyset(primary_placement_->locate(key), key.hash);
  }
  void prefetch(const Key& key, PrefetchStage when) const override {
    primary_placement_->prefetch(key, when);
  }
  std::size_t partitions() const override { return primary_placement_->partitions(); }
  bool keeps_order() const override { return primary_placement_->keeps_order(); }
  ReplicaSet replicas_of(PartitionId partition) const override {
    const ReplicaSet first = primary_placement_->replicas_of(partition);
    if (first.empty() || (permutation_of_.empty() && permutation_count_ > 1)) return {};
    return expand_to_copyset({partition, first}, 0).replicas;
  }
  std::vector<Piece> pieces() const override {
    std::vector<Piece> pieces = primary_placement_->pieces();
    for (Piece& p : pieces) p.located = expand_to_copyset(p.located, 0);
    return pieces;
  }
  std::vector<ReplicaSet> copysets() const override {
    std::vector<ReplicaSet> sets;
    for (std::uint32_t order = 0; order < permutation_count_; ++order) {
      for (const NodeId first : permutations_[order]) sets.push_back(copyset_at(order, first));
    }
    return sets;
  }
  Bytes memory() const override {
    return primary_placement_->memory() +
           Bytes{static_cast<std::int64_t>(sets_.capacity() * sizeof(NodeId) +
                                           permutation_of_.capacity() * sizeof(std::uint32_t))};
  }
  const Placement& primary_placement() const { return *primary_placement_; }

 private:
  static constexpr std::uint32_t kNoPermutation = UINT32_MAX;

  /// Builds permutation number `permutation_index`. Nodes keep their relative positions from the
  /// previous epoch.
  std::vector<std::uint32_t> build_permutation(const std::vector<Member>& members,
                                               const SpreadRule& rule,
                                               const CopysetPlacement* previous,
                                               std::uint32_t permutation_index,
                                               std::uint64_t seed) const {
    const CopysetPermutation builder{members, rule, seed, permutation_index};
    if (previous == nullptr) return builder.initial_permutation();
    std::vector<std::uint32_t> permutation;
    std::vector<bool> stays(members.size());
    for (const NodeId node : previous->permutations_[permutation_index]) {
      const auto at = std::ranges::lower_bound(members, node, {}, &Member::node);
      if (at == members.end() || at->node != node) continue;
      const auto member = static_cast<std::uint32_t>(at - members.begin());
      permutation.push_back(member);
      stays[member] = true;
    }
    if (permutation.empty()) return builder.initial_permutation();
    for (std::uint32_t m = 0; m < members.size(); ++m) {
      if (!stays[m]) builder.insert_joining_member(m, permutation);
    }
    return permutation;
  }

  std::uint32_t pick_permutation(std::uint64_t random_bits) const {
    return static_cast<std::uint32_t>(uniform_int_below(random_bits, permutation_count_));
  }
  std::size_t copyset_table_offset(std::uint32_t permutation_index, NodeId node) const {
    return (permutation_index * nodes_ + node.index()) * copies_;
  }
  ReplicaSet copyset_at(std::uint32_t permutation_index, NodeId primary_node) const {
    const NodeId* row = &sets_[copyset_table_offset(permutation_index, primary_node)];
    ReplicaSet set;
    for (std::size_t i = 0; i < copies_; ++i) set.push_back(row[i]);
    return set;
  }
  /// Expands the primary replica to its copyset. If partitions are intervals, all keys of a
  /// partition have the same copyset.
  Located expand_to_copyset(Located located, std::uint64_t hash) const {
    const std::uint32_t order = permutation_of_.empty()
                                    ? pick_permutation(mix64(hash, HashStream::copyset))
                                    : permutation_of_[located.partition.index()];
    located.replicas = copyset_at(order, located.replicas[0]);
    return located;
  }

  std::unique_ptr<Placement> primary_placement_;
  std::size_t permutation_count_;
  std::vector<std::vector<NodeId>> permutations_;  ///< the nodes of each permutation
  std::size_t nodes_{};                            ///< one more than the highest node ID
  std::size_t copies_{};
  LargeVector<NodeId> sets_;  ///< the copysets, indexed by (permutation, primary node)
  /// The permutation that each partition uses; empty if partitions are not intervals.
  std::vector<std::uint32_t> permutation_of_;
};

}  // namespace

std::unique_ptr<Placement> place_in_copysets(const PlacementFactory& strategy,
                                             const PlacementInput& input,
                                             std::uint32_t scatter_width) {
  const auto replicas = static_cast<std::uint32_t>(input.replicas);
  SHARDSIM_CHECK(replicas >= 2 && scatter_width >= min_scatter_width(replicas),
                 "copysets need at least 2 replicas and the minimum scatter width");
  PlacementInput single = input;
  single.replicas = 1;
  if (input.previous != nullptr) {
    single.previous = &static_cast<const CopysetPlacement*>(input.previous)->primary_placement();
  }
  return std::make_unique<CopysetPlacement>(strategy.build(single), input,
                                            scatter_width / min_scatter_width(replicas));
}

}  // namespace shardsim
