#pragma once

#include <array>
#include <cmath>
#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "sim/scenario/run.h"

namespace shardsim {

/// Tests from the progress of a run whether a queue or a backlog grows. A level grows if its
/// minimum rises from the first quarter of the measured time to the third and again to the fourth,
/// by more than a margin for chance plus the first quarter's range around that trend. Minima ignore
/// bursts that are worked off. The verdict depends only on simulated time, so it is deterministic.
class GrowthWatch {
 public:
  explicit GrowthWatch(const Scenario& scenario);

  void observe(const RunProgress& progress);
  /// Such as "the index backlog grows"; empty if nothing does. `server` names what serves a node's
  /// queue.
  std::string what_grows(const std::string& server = "node") const;
  /// Whether a node was still working off a queue from the warm-up, or turned jobs away then but no
  /// longer in the second half.
  bool shows_cold_start() const;

 private:
  struct Level {
    std::array<double, 4> minima{HUGE_VAL, HUGE_VAL, HUGE_VAL, HUGE_VAL};
    double margin{};
    double first_maximum{};  ///< that of the first quarter
    void add(std::size_t quarter, double value, double margin_so_far);
    bool grows() const;
  };
  struct NodeQueue {
    Level unserved{};  ///< jobs that wait, or were turned away since the queue was last empty
    Level compaction{};
    double first_job{};
    double turned_away_before{};
    double initial_length{};
    double late_length{};  ///< the maximum in the second half
  };
  void observe_nodes(const Cluster& cluster, std::size_t quarter, double measured_s);
  void observe_consumers(const System& system, Duration now);

  const Scenario* scenario_;
  Duration warmup_;
  /// False if backlogs grow at any rate: after a fault, before the first batch of work is due, or
  /// within the period of such batches.
  bool watches_backlogs_;
  Duration last_{};
  std::size_t observations_{};
  std::vector<NodeQueue> nodes_;
  double turned_away_in_warmup_{};
  std::array<double, 4> turned_away_{};    ///< by all nodes, until the end of each quarter
  std::map<std::string, Level> backlogs_;  ///< by label
  Duration consumers_since_{};
  std::vector<Duration> first_consumer_demand_;
  bool consumer_falls_behind_{};
};

}  // namespace shardsim
