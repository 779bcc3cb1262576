#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/cluster/cluster.h"
#include "sim/cluster/counters.h"
#include "sim/scenario/backlogs.h"
#include "sim/scenario/phase_demand.h"
#include "sim/scenario/sample_log.h"

namespace shardsim {

/// Tests whether a window of a run can stand for the time after it. It must be like the window
/// before it in the requests in flight, the error rate and every backlog, and must lose no data.
/// No resource may be nearly saturated, since only that shows a mild overload.
class SteadyStateTest {
 public:
  /// With `judges_recovery`, no resource may be over 90% busy even if all cache hits were misses.
  /// Otherwise the limit is 98% of the measured load.
  SteadyStateTest(const Cluster& cluster, const System& system, bool judges_recovery)
      : cluster_(cluster),
        system_(system),
        judges_recovery_(judges_recovery),
        meter_(cluster, system, cluster.config()) {}

  enum class Outcome : std::uint8_t {
    changing,
    too_few_errors,   ///< to extrapolate them; a longer window may have enough
    steady_overload,  ///< the only busy resources are nodes whose queues are full
    steady
  };

  /// Call it after a change, so that the next window is compared with none.
  void restart() { previous_.reset(); }
  /// `cache` has the reads of the front caches since the start of the run.
  void begin_window(Duration now, const CacheReads& cache);
  /// Call it several times in each window.
  void observe_backlogs();
  Outcome end_window(const EndedRequests& requests, const CacheReads& cache);
  /// Whether a resource was above that limit in the last window.
  bool was_busy() const { return was_busy_; }

 private:
  struct Levels {
    Backlog lowest{};
    double highest{};
  };
  struct Window {
    double length_s{};
    double in_flight{};
    double errors{};
    std::vector<Levels> backlogs{};
    std::map<std::string, double> losses{};
  };
  static bool is_like(const Window& before, const Window& after);
  std::uint64_t jobs_turned_away_by(std::size_t node) const;
  /// Sets was_busy_, and returns the outcome for windows that are alike.
  Outcome outcome_by_demand(Duration now, double hit_ratio);

  const Cluster& cluster_;
  const System& system_;
  bool judges_recovery_;
  PhaseDemandMeter meter_;
  Window window_;
  std::optional<Window> previous_;
  CacheReads cache_before_{};
  std::vector<std::uint64_t> turned_away_before_;  ///< by node
  bool was_busy_{};
};

}  // namespace shardsim
