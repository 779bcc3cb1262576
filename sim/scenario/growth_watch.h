#pragma once

#include <cstddef>
#include <deque>
#include <map>
#include <string>
#include <vector>

#include "sim/scenario/backlogs.h"
#include "sim/scenario/resources.h"
#include "sim/scenario/run.h"

namespace shardsim {

/// Tests at any time of a run whether a queue or a backlog grows. It judges a window: the measured
/// time, without the first quarter of a steady run. A level grows if its minimum rises from the
/// first quarter of the window to the third and again to the fourth, by more than a margin for
/// chance plus the first quarter's range around that trend. Minima ignore bursts that are worked
/// off. The verdict depends only on simulated time, so it is deterministic.
class GrowthWatch {
 public:
  explicit GrowthWatch(const Scenario& scenario);

  void observe(const RunProgress& progress);
  /// Whether each quarter of the window has observations.
  bool can_judge() const;
  /// Such as "the index backlog grows"; empty if nothing does. `server` names what serves a node's
  /// queue. A level must also rise by `min_share` of the work offered. A resource whose queue is
  /// not observed counts as growing if it is never idle.
  std::string what_grows(const std::string& server = "node", double min_share = 0) const;
  /// That of the most loaded instance of each resource in the window; 0 for quotas.
  PerResource<double> max_utilizations() const;
  /// Whether a node was still working off a queue from the warm-up, or turned jobs away then but no
  /// longer in the second half of the window.
  bool shows_cold_start() const;

 private:
  struct NodeQueue {
    double jobs{};
    double length{};
    double unserved{};  ///< jobs that wait, or were turned away since the queue was last empty
    double compaction_s{};
  };
  struct Look {
    double at_s{};
    double requests{};
    double turned_away{};  ///< by all nodes
    std::vector<NodeQueue> nodes{};
    ResourceTimes busy_ns{};
    std::map<std::string, Backlog> backlogs{};  ///< by label; empty at most looks
  };
  void observe_nodes(const Cluster& cluster, Look& look);
  /// `level` gives NaN for a look that lacks it. The margin grows by this share of the first
  /// minimum.
  template <class Level>
  bool grows(const Level& level, double margin, double share_of_minimum = 0) const;

  const Scenario* scenario_;
  /// False if backlogs grow at any rate: after a fault, before the first batch of work is due, or
  /// within the period of such batches.
  bool watches_backlogs_;
  Duration last_{};
  std::size_t observations_{};
  Look first_;  ///< after the warm-up
  std::deque<Look> window_;
  std::vector<double> turned_away_when_empty_;  ///< by node
};

}  // namespace shardsim
