#pragma once

#include <algorithm>
#include <optional>

#include "sim/cluster/cluster.h"
#include "sim/cluster/system_report.h"
#include "sim/metrics/metric_sink.h"

namespace shardsim {

/// The longest time from a node's return until it has the writes that it missed.
class CatchUpTime {
 public:
  /// Counts a delivery of missed writes that has just ended, if the node has returned during it.
  void add_finished(Cluster& cluster, NodeId node, Time began) {
    if (began < cluster.up_since(node))
      add(seconds(cluster.simulation().now() - cluster.up_since(node)));
  }
  /// The same for a delivery that goes on, or never will.
  void add_unfinished(const Cluster& cluster, NodeId node, Time began) {
    if (began < cluster.up_since(node) && cluster[node].is_up()) add(kInfinite);
  }
  void report(RepairReport& report) const {
    report.catch_up_s = std::max(report.catch_up_s, longest_s_);
  }

 private:
  void add(double time_s) { longest_s_ = std::max(longest_s_.value_or(0), time_s); }

  std::optional<double> longest_s_;
};

}  // namespace shardsim
