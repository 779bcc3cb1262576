#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/metrics/design_checks.h"
#include "sim/scenario/backlogs.h"
#include "sim/scenario/resources.h"
#include "sim/scenario/run.h"

namespace shardsim {

/// A queue that rises by this share of the offered work needs no confirmation.
inline constexpr double kClearGrowth = 0.05;

struct GrowthRules {
  Duration start{};  ///< when the load reaches its full rate
  /// False if backlogs grow at any rate, as before the first batch of work is due.
  bool watches_backlogs{};
  /// From this time on, the first quarter of the time since `start` is dropped as a transient.
  Duration drops_start_from{};
  /// With a number of looks, the watch allocates only at the first. It then leaves out the system's
  /// own backlogs and consumers, whose lag and demand the run reports at its end.
  std::size_t reserved_looks{};
};

GrowthRules growth_rules_of_challenge(const Scenario& scenario);
GrowthRules growth_rules_of_stated_length(const Scenario& scenario);

/// Tests at any time of a run whether a queue or a backlog grows. It judges a window: the measured
/// time, without the first quarter of a steady run. A level grows if its minimum rises from the
/// first quarter of the window to the third and again to the fourth, by more than the first
/// quarter's range around that trend plus one standard error of the work offered: 1 / sqrt(n) of it
/// for n jobs or requests. Minima ignore bursts that are worked off. The verdict depends only on
/// simulated time, so it is deterministic.
///
/// Nodes that are joining or out of service have no utilization, and a migration may keep disks and
/// network interfaces busy.
class GrowthWatch {
 public:
  GrowthWatch(const Scenario& scenario, const GrowthRules& rules)
      : scenario_(&scenario), rules_(rules) {}

  void observe(const RunProgress& progress);
  /// Whether each quarter of the window has observations.
  bool can_judge() const;
  /// A node's queue must rise by `min_share` of the work offered, and by that many
  /// `standard_errors` of it. A resource that is never idle counts too, if its queue is not
  /// observed, or turns away more than that share in the window's second half.
  std::optional<Saturation> what_saturates(double min_share = 0, double standard_errors = 1) const;
  std::string which_backlog_grows() const;
  /// That of the most loaded instance of each resource in the window; 0 for quotas.
  PerResource<double> max_utilizations() const;
  /// The same in about the last `time` of the window.
  PerResource<double> recent_max_utilizations(Duration time) const;

 private:
  struct NodeQueue {
    double jobs{};
    double length{};
    double turned_away{};
    double compaction_s{};  ///< the CPU time that its writes have caused so far
  };
  struct Look {
    double at_s{};  ///< since GrowthRules::start
    double requests{};
    std::vector<NodeQueue> nodes{};
    ResourceTimes busy_ns{};
    std::map<std::string, Backlog> backlogs{};  ///< by label; empty at most looks
  };
  void observe_nodes(const Cluster& cluster, Look& look) const;
  /// The utilization of each instance, from window_[first_look] until now.
  std::vector<double> utilizations_since(std::size_t first_look, ResourceKind kind) const;
  bool overflows(double min_share) const;
  /// `level` gives NaN for a look that lacks it.
  template <class Level>
  bool grows(const Level& level, double min_rise) const;
  bool grows_on_node(std::size_t node, double NodeQueue::* level, double min_rise) const;

  const Scenario* scenario_;
  GrowthRules rules_;
  Duration last_{};
  std::size_t observations_{};
  std::vector<Look> window_;
  std::vector<Look> unused_;  ///< keep their memory
  std::map<std::string, Backlog> last_backlogs_;
  std::vector<bool> serving_nodes_;
  bool is_migrating_{};
};

/// How long a challenge is watched for growth from the start of its window: until two batches of
/// background work have passed, one of them in the window, and for at most four windows or batches.
Duration min_growth_watch_time(const Scenario& scenario);
Duration max_growth_watch_time(const Scenario& scenario);

}  // namespace shardsim
