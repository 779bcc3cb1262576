#include "models/placement/partition_map.h"

#include <algorithm>

#include "models/placement/registry.h"
#include "sim/engine/check.h"

namespace shardsim {

PartitionMap::PartitionMap(std::span<const Piece> pieces, bool keeps_order)
    : keeps_order_(keeps_order) {
  SHARDSIM_CHECK(!pieces.empty(), "a map has partitions");
  std::vector<std::uint64_t> lasts;
  std::vector<NodeId> nodes;
  std::uint32_t max_id = 0;
  std::size_t width = 0;
  for (const Piece& piece : pieces) width = std::max(width, piece.located.replicas.size());
  for (const Piece& piece : pieces) {
    lasts.push_back(piece.last);
    nodes.insert(nodes.end(), piece.located.replicas.begin(), piece.located.replicas.end());
    nodes.resize(lasts.size() * width, NodeId{kFree});
    has_padding_ |= piece.located.replicas.size() < width;
    partition_ids_.push_back(piece.located.partition);
    max_id = std::max(max_id, piece.located.partition.value);
  }
  row_of_.assign(std::size_t{max_id} + 1, kFree);
  for (std::uint32_t row = 0; row < partition_ids_.size(); ++row) {
    std::uint32_t& at = row_of_[partition_ids_[row].index()];
    SHARDSIM_CHECK(at == kFree, "each interval is a partition of its own");
    at = row;
  }
  rows_ = IntervalTable{lasts, nodes, width};
}

ReplicaSet PartitionMap::replicas_without_padding(std::size_t row) const {
  ReplicaSet replicas;
  for (const NodeId node : rows_.replicas(row)) {
    if (node.value != kFree) replicas.push_back(node);
  }
  return replicas;
}

std::vector<Placement::Piece> PartitionMap::pieces() const {
  std::vector<Piece> pieces;
  pieces.reserve(rows_.interval_count());
  for (std::size_t row = 0; row < rows_.interval_count(); ++row) {
    pieces.push_back({rows_.interval_end(row), {partition_ids_[row], replicas_in_row(row)}});
  }
  return pieces;
}

Bytes PartitionMap::memory() const {
  const std::size_t own =
      partition_ids_.capacity() * sizeof(PartitionId) + row_of_.capacity() * sizeof(std::uint32_t);
  return rows_.memory() + Bytes{static_cast<std::int64_t>(own)};
}

bool keeps_partition_map(const PlacementStrategy& strategy) {
  return &strategy == &placement::slots || &strategy == &placement::range ||
         &strategy == &placement::directory || strategy.is_plugin();
}

}  // namespace shardsim
