#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "models/store/access/table.h"
#include "models/time_series/point_layout.h"
#include "sim/cluster/system_report.h"
#include "sim/engine/process.h"

namespace shardsim {

/// The series that are being written, and the memory and CPU time that they take on their replicas.
/// A device has one series per point of a write, under each of its TimeSeriesConfig::salts.
class ActiveSeries {
 public:
  ActiveSeries(Table& points, const Workload& devices, const TimeSeriesConfig& config,
               const PointLayout& layout, const PointsAtStart& stored)
      : points_(points), devices_(devices), config_(config), layout_(layout), stored_(stored) {}
  Simulation& simulation() const { return points_.simulation(); }

  /// Starts the background work of TimeSeriesConfig::series_per_core on these nodes.
  void start_background_work(std::span<const NodeId> nodes);
  ResidentMemory memory() const;

 private:
  /// The index of the window that receives the writes, where that decides their nodes.
  std::int64_t current_window() const;
  /// From a sample of the devices, if they are many.
  std::vector<double> count_by_node() const;
  double count_on(NodeId node);
  /// Offers jobs at an even pace, whether or not the node keeps up.
  Process offer_background_work(NodeId node);
  Process run_background_job(NodeId node);

  Table& points_;
  const Workload& devices_;
  const TimeSeriesConfig& config_;
  const PointLayout& layout_;
  const PointsAtStart& stored_;
  std::vector<double> counts_;
  /// The membership epoch and the window for which counts_ was computed.
  std::optional<std::pair<std::uint32_t, std::int64_t>> counted_at_;
};

}  // namespace shardsim
