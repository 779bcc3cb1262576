#pragma once

#include <cstdint>
#include <vector>

#include "models/mitigations/key_map.h"
#include "models/store/table.h"
#include "models/time_series/time_series_config.h"
#include "sim/cluster/counters.h"
#include "sim/engine/process.h"
#include "sim/engine/random.h"
#include "sim/metrics/metric_sink.h"

namespace shardsim {

/// The background work of nodes on the points that they hold: they merge late points into sealed
/// blocks, roll points up, and delete old ones. This work competes with requests for the nodes'
/// cores; a turn of it takes one core for a few milliseconds.
class PointMaintenance : public CountedByCluster {
 public:
  /// `write` is the mean size of a device's write.
  PointMaintenance(Table& points, const TimeSeriesConfig& config, Bytes write, std::uint64_t seed)
      : points_(points),
        config_(config),
        block_(config.block(write)),
        slice_bytes_(bytes_per_slice(points.shards().cluster().config().node.service, config)),
        service_(seed, Purpose::service) {
    points.shards().cluster().counters().add(counts_);
  }
  Simulation& simulation() { return points_.shards().cluster().simulation(); }

  /// The server time to read `size` bytes of stored points and to write them again.
  static Duration rewrite_cost(const ServiceConfig& service, const TimeSeriesConfig& config,
                               Bytes size);

  /// The server time to roll up `points` points to all resolutions. `rows` is the part of it that
  /// does not depend on the size of the points that are read.
  static Duration roll_up_cost(const ServiceConfig& service, const TimeSeriesConfig& config,
                               double points, Duration rows);

  /// Starts the work at these nodes that no request causes: deleting old points.
  void start(std::span<const NodeId> nodes);
  /// Call this when a late point has come at `place`, for the sealed block with this name. After
  /// `merge_after`, all nodes that hold the block write it again, with all points that have come by
  /// then.
  void merge(const Key& record, std::uint64_t block);
  /// Call this when these nodes have stored new points. Each node rolls its points up when it has
  /// enough of them for a turn.
  void roll_up(const ReplicaSet& nodes, std::uint64_t points);
  /// Whether a block has late points that are not merged into it yet.
  bool has_unmerged_points(std::uint64_t block) const {
    return unmerged_.find({.hash = block}) != nullptr;
  }
  bool any_unmerged_points() const { return unmerged_.size() > 0; }

  struct Counts {
    std::uint64_t merges{};  ///< sealed blocks that were written again
    Bytes rewritten{};       ///< bytes written again, to merge late points and to delete old ones
    Duration work{};         ///< server time for this rewriting
    Duration behind{};       ///< the longest delay with which old points were deleted
    std::uint64_t rolled_up{};  ///< points that were rolled up, each copy counted
    Duration rolling_up{};      ///< server time for rolling up
  };
  /// What was done since the measurement began.
  const Counts& counts() const { return counts_; }
  static void describe(const Counts& counts, MetricSink& sink);

  // Compatibility aliases.
  static constexpr auto& work = rewrite_cost;
  static constexpr auto& rolling_up = roll_up_cost;
  bool beside(std::uint64_t block) const { return has_unmerged_points(block); }
  bool any_beside() const { return any_unmerged_points(); }

 private:
  /// How many bytes a node rewrites in one turn.
  static Bytes bytes_per_slice(const ServiceConfig& service, const TimeSeriesConfig& config);
  static constexpr std::uint64_t kPointsPerSlice =
      2500;  ///< points that a node rolls up in one turn

  Process merge_later(Key record, std::uint64_t block);
  Process merge_at(NodeId node);
  Process roll_up_at(NodeId node, std::uint64_t points);
  /// Rewrites one part of a node's points again and again, to delete old ones. A node has as many
  /// parts as cores, so that all of them can work at the same time.
  Process purge(NodeId node, std::uint32_t part, std::uint32_t parts);
  /// Rewrites `size` bytes, at most a turn. Returns false if the node is down or its queue is full.
  Task<bool> rewrite(NodeId node, Bytes size);
  /// How many bytes a node stores under the present placement.
  double stored_bytes(NodeId node);

  Table& points_;
  const TimeSeriesConfig& config_;
  Bytes block_;
  Bytes slice_bytes_;
  RandomStream service_;
  std::uint64_t roll_ups_{};               ///< turns of rolling up that have begun
  KeyMap<char> unmerged_;                  ///< by name: blocks with late points that are not merged
  std::vector<std::uint64_t> to_roll_up_;  ///< by node: points that wait to be rolled up
  std::vector<double> stored_;             ///< by node: how many bytes it stores
  /// The epoch of the placement for which stored_ was computed.
  std::uint32_t stored_epoch_{UINT32_MAX};
  Counts counts_;
};

// Compatibility aliases.
using Upkeep = PointMaintenance;

}  // namespace shardsim
