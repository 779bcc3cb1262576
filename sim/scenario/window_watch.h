#pragma once

#include <memory>
#include <optional>

#include "sim/metrics/design_checks.h"
#include "sim/scenario/growth_watch.h"

namespace shardsim {

class JsonSink;
class RequestLog;
struct ServedDemand;
struct SkippedRequests;
struct SystemReport;

/// When a trial of a search may end before its duration, since it has failed for certain.
struct EarlyFailure {
  double max_errors{};         ///< of the whole window
  Duration min_growth_time{};  ///< in the window, before a growing queue counts
  double min_growth{};         ///< of that queue, as a share of its node's work
};

/// How a window changes the ordinary metrics of its run.
struct WindowTraits {
  bool needs_storage{};           ///< a bound names the stored data
  bool needs_planned_storage{};   ///< the data after the migrations is judged
  bool needs_random_baselines{};  ///< a bound names them
  bool has_phases{};              ///< the load may change before the window, or gain extra requests
};

/// Measures what judge() needs of a run, and decides when the run ends. A run either keeps the
/// length that its config states, or is a challenge, which goes on until its verdict is known.
class WindowWatch {
 public:
  WindowWatch(const WindowWatch&) = delete;
  WindowWatch& operator=(const WindowWatch&) = delete;
  virtual ~WindowWatch() = default;

  virtual WindowTraits traits() const { return {}; }
  /// The log for the clients, which forwards to the one that the watch was given.
  virtual RequestLog& request_log() = 0;
  /// When clients stop sending, unless the run has ended before.
  virtual Time end_of_load() const { return kStart + scenario_.duration; }

  virtual void add(const SkippedRequests& /*skipped*/) {}

  /// Call it before the system resets its counters.
  virtual void open_window(const System& /*system*/) {}
  /// The time since the start at which observe() is due, unless the window ends before.
  virtual Duration next_look() const = 0;
  virtual void observe(RunProgress progress) = 0;
  /// Whether clients must stop sending, perhaps even before the window.
  virtual bool stops_load() const { return false; }
  /// Whether the run is decided, so that the rest of the window can be skipped.
  virtual bool ends_window() const = 0;

  /// `metrics` has the run's other metrics.
  virtual void close_window(const System& system, const SystemReport& report,
                            const JsonSink& metrics) = 0;
  /// Whether the run must go on after the window, with further calls of observe().
  virtual bool needs_extra_time() const { return false; }
  /// Adds the measurement to the run's metrics and demand.
  virtual void report(JsonSink& metrics, ServedDemand& served) const = 0;

 protected:
  WindowWatch(const Scenario& scenario, const GrowthRules& rules)
      : scenario_(scenario), growth_(scenario, rules) {}

  const Scenario& scenario_;
  GrowthWatch growth_;
  std::optional<Saturation> certain_overload_;
};

/// The watch of a run that logs its requests in `log`.
std::unique_ptr<WindowWatch> watch_window(const Scenario& scenario, RequestLog& log,
                                          const RunOptions& options);

/// Sets the data that a run's joins and leaves move, and the migration that has stalled.
void measure_migrations(const Scenario& scenario, const SystemReport& report, Measurement& run);

}  // namespace shardsim
