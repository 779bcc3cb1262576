#include "models/store/records/created_partitions.h"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "models/placement/spread.h"
#include "sim/engine/check.h"

namespace shardsim {

/// A growable partition map with O(log partitions) lookup.
class CreatedPartitions::Map final : public Placement {
 public:
  explicit Map(std::span<const Piece> pieces) {
    for (const Piece& piece : pieces) add(piece.last, piece.located);
  }
  void add(std::uint64_t last_position, const Located& located) {
    rows_[last_position] = located;
    replicas_.resize(std::max(replicas_.size(), located.partition.index() + 1));
    replicas_[located.partition.index()] = located.replicas;
  }

  Located locate(const Key& key) const override {
    const auto row = rows_.lower_bound(key.hash);
    return row == rows_.end() ? rows_.rbegin()->second : row->second;
  }
  std::size_t partitions() const override { return replicas_.size(); }
  ReplicaSet replicas_of(PartitionId partition) const override {
    return replicas_[partition.index()];
  }
  std::vector<Piece> pieces() const override {
    std::vector<Piece> all;
    for (const auto& [last, located] : rows_) all.push_back({last, located});
    return all;
  }
  Bytes memory() const override {
    constexpr std::size_t kEntryOverhead = 48 + sizeof(ReplicaSet);
    return Bytes{static_cast<std::int64_t>(rows_.size() * (sizeof(Piece) + kEntryOverhead))};
  }

 private:
  std::map<std::uint64_t, Located> rows_;  ///< partition and replicas, by partition key hash
  std::vector<ReplicaSet> replicas_;       ///< replica set of each partition
};

std::shared_ptr<const Placement> CreatedPartitions::build_placement(
    std::span<const Placement::Piece> pieces, const Membership& members) {
  members_ = members;
  std::erase_if(maps_, [](const std::weak_ptr<Map>& map) { return map.expired(); });
  auto map = std::make_shared<Map>(pieces);
  maps_.push_back(map);
  return map;
}

void CreatedPartitions::create_partitions(std::span<const Key> partition_keys) {
  std::vector<double> total_counts = partition_counts_by_node();
  std::vector<double> batch_counts(total_counts.size());
  for (const Key& key : partition_keys) {
    if (created_ % rule_.at_once == 0) std::ranges::fill(batch_counts, 0);
    const Located located{PartitionId{created_++}, choose_replicas(total_counts, batch_counts)};
    for (const NodeId node : located.replicas) {
      total_counts[node.index()] += 1;
      batch_counts[node.index()] += 1;
    }
    for (const std::weak_ptr<Map>& map : maps_) {
      if (const std::shared_ptr<Map> alive = map.lock()) alive->add(key.hash, located);
    }
  }
}

std::vector<double> CreatedPartitions::partition_counts_by_node() const {
  const std::size_t first = created_ > rule_.kept ? created_ - rule_.kept : 0;
  std::vector<double> total_counts(cluster_.size(), 0);
  const std::shared_ptr<Map> newest = maps_.back().lock();
  SHARDSIM_CHECK(newest != nullptr, "the newest placement is in use");
  for (const Placement::Piece& piece : newest->pieces()) {
    if (piece.located.partition.index() < first) continue;
    for (const NodeId node : piece.located.replicas) total_counts[node.index()] += 1;
  }
  return total_counts;
}

ReplicaSet CreatedPartitions::choose_replicas(const std::vector<double>& total_counts,
                                              const std::vector<double>& batch_counts) const {
  // Elasticsearch's balance factors for a node's total shards and its shards of the same index
  // (BalancedShardsAllocator.java). They keep a new node from receiving all new shards.
  constexpr double kTotalWeight = 0.45;
  constexpr double kBatchWeight = 0.55;
  ReplicaSet chosen;
  std::vector<Member> others;
  while (others.size() < std::min(replicas_, members_.members.size())) {
    const Member* best = nullptr;
    std::tuple<bool, std::size_t, double> min_cost;
    for (const Member& m : members_.members) {
      if (chosen.contains(m.node)) continue;
      std::size_t closeness = 0;
      for (const Member& other : others) closeness += closeness_of(other, m, spread_);
      const std::tuple<bool, std::size_t, double> cost{
          !cluster_.is_believed_up(m.node), closeness,
          rule_.by_weight ? total_counts[m.node.index()] / m.weight
                          : kTotalWeight * total_counts[m.node.index()] +
                                kBatchWeight * batch_counts[m.node.index()]};
      if (best != nullptr && cost >= min_cost) continue;
      best = &m;
      min_cost = cost;
    }
    SHARDSIM_CHECK(best != nullptr,
                   "a node without a replica exists while there are fewer replicas than nodes");
    others.push_back(*best);
    chosen.push_back(best->node);
  }
  return chosen;
}

}  // namespace shardsim
