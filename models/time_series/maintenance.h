#pragma once

#include <cstdint>
#include <vector>

#include "models/store/access/table.h"
#include "models/time_series/time_series_config.h"
#include "sim/cluster/counters.h"
#include "sim/cluster/key_map.h"
#include "sim/engine/process.h"
#include "sim/engine/random.h"
#include "sim/metrics/metric_sink.h"

namespace shardsim {

/// Background maintenance of time-series data: merging late points into sealed blocks (compaction),
/// computing roll-ups, and purging expired points (retention). The work competes with requests for
/// CPU; each time slice occupies one core for a few milliseconds.
class PointMaintenance {
 public:
  /// `write` is the mean size in bytes of one write (a batch of data points) from a device.
  PointMaintenance(Table& points, const TimeSeriesConfig& config, Bytes write, std::uint64_t seed)
      : points_(points),
        config_(config),
        block_(config.block_size(write)),
        slice_bytes_(
            rewrite_bytes_per_time_slice(points.shards().cluster().config().node.service, config)),
        service_(seed, Purpose::service) {
    points.shards().cluster().counters().add(counts_);
  }
  Simulation& simulation() { return points_.shards().cluster().simulation(); }

  /// The CPU time to read and rewrite `size` bytes of stored points.
  static Duration rewrite_cpu_time(const ServiceConfig& service, const TimeSeriesConfig& config,
                                   Bytes size);

  /// The CPU time to roll up `points` points to all resolutions. `row_read_time` is the per-row
  /// read cost, to which the per-byte costs are added.
  static Duration roll_up_cpu_time(const ServiceConfig& service, const TimeSeriesConfig& config,
                                   double points, Duration row_read_time);

  /// Starts the retention purge on these nodes, unless points are stored in blocks.
  void start_retention_purge(std::span<const NodeId> nodes);
  /// Reports a late point for a sealed block of `record`. After `merge_after`, every replica
  /// rewrites the block once, with all late points received by then.
  void schedule_block_merge(const Key& record, std::uint64_t block);
  /// Reports that these nodes have stored new points. A node rolls them up once it has enough for
  /// one time slice.
  void queue_points_for_roll_up(const ReplicaSet& nodes, std::uint64_t points);
  /// Whether a block has late points that are not merged into it yet.
  bool block_has_unmerged_points(std::uint64_t block) const {
    return unmerged_.find({.hash = block}) != nullptr;
  }
  bool has_unmerged_late_points() const { return unmerged_.size() > 0; }

  struct Counts {
    std::uint64_t merges{};     ///< sealed blocks rewritten to merge late data points
    Bytes rewritten{};          ///< bytes rewritten by merges and purges
    Duration work{};            ///< CPU time of block merges and retention purges
    Duration behind{};          ///< maximum lag of the retention purge behind its schedule
    std::uint64_t rolled_up{};  ///< data points downsampled into roll-ups, counted per replica
    Duration rolling_up{};      ///< CPU time of the roll-ups
  };
  /// Compaction, roll-up and retention counters since the end of the warm-up.
  const Counts& compaction_and_retention_counts() const { return counts_; }
  static void describe_metrics(const Counts& counts, MetricSink& sink);

 private:
  /// The bytes that a node rewrites in one time slice.
  static Bytes rewrite_bytes_per_time_slice(const ServiceConfig& service,
                                            const TimeSeriesConfig& config);
  /// Data points that one roll-up job processes.
  static constexpr std::uint64_t kPointsPerSlice = 2500;

  Process merge_block_after_delay(Key record, std::uint64_t block);
  Process merge_block_on_node(NodeId node);
  Process roll_up_points_on_node(NodeId node, std::uint64_t points);
  /// Continuously rewrites one part of a node's data to drop expired points. A node has one part
  /// per core, and the parts run in parallel.
  Process purge_expired_points(NodeId node, std::uint32_t core_index, std::uint32_t core_count);
  /// Rewrites `size` bytes, at most one time slice's worth. Returns false if the node is down or
  /// its queue is full.
  Task<bool> rewrite_bytes_on_node(NodeId node, Bytes size);
  /// How many bytes a node stores under the present placement.
  double stored_bytes(NodeId node);

  Table& points_;
  const TimeSeriesConfig& config_;
  Bytes block_;
  Bytes slice_bytes_;
  RandomStream service_;
  /// Number of roll-up jobs started; keys their random draws.
  std::uint64_t roll_ups_{};
  KeyMap<char> unmerged_;                  ///< ids of blocks with unmerged late points
  std::vector<std::uint64_t> to_roll_up_;  ///< per node: number of data points awaiting roll-up
  std::vector<double> stored_;             ///< stored bytes per node
  /// The epoch of the placement for which stored_ was computed.
  std::uint32_t stored_epoch_{UINT32_MAX};
  Counts counts_;
};

}  // namespace shardsim
