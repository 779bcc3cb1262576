#include "sim/scenario/window_watch.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "sim/cluster/system_report.h"
#include "sim/metrics/metric_sinks.h"
#include "sim/metrics/utilization_levels.h"
#include "sim/metrics/window_metrics.h"
#include "sim/scenario/certain_overload.h"
#include "sim/scenario/challenge_watch.h"
#include "sim/scenario/run_demand.h"

namespace shardsim {

namespace {

constexpr std::int64_t kLooksPerWindow = 24;
/// A trial may end at any of many looks, and the queue of a busy node wanders.
constexpr double kStandardErrorsOfEarlyGrowth = 4;

GrowthRules growth_rules_of(const Scenario& scenario, const EarlyFailure* early) {
  GrowthRules rules = growth_rules_of_stated_length(scenario);
  // One look opens the window, and one closes it.
  if (early == nullptr) rules.reserved_looks = kLooksPerWindow + 2;
  return rules;
}

/// The watch of a run that keeps the length that its config states.
class StatedWindowWatch final : public WindowWatch {
 public:
  /// `early` may be null.
  StatedWindowWatch(const Scenario& scenario, RequestLog& log, const EarlyFailure* early)
      : WindowWatch(scenario, growth_rules_of(scenario, early)), log_(log), early_(early) {}

  RequestLog& request_log() override { return log_; }
  Duration next_look() const override { return next_look_; }
  bool ends_window() const override { return has_failed_early_; }

  void observe(RunProgress progress) override {
    growth_.observe(progress);
    const Duration window = scenario_.duration - scenario_.warmup;
    if (early_ == nullptr) {
      next_look_ += window / kLooksPerWindow + Duration{1};
      return;
    }
    // A trial may end at any look, so its looks are dense in the time so far.
    const Duration so_far =
        std::max(progress.simulated - scenario_.warmup, std::min(early_->min_growth_time, window));
    next_look_ += so_far / (3 * kLooksPerWindow) + Duration{1};
    certain_overload_ = excess_of_request_memory(*progress.cluster);
    if (!certain_overload_ && progress.simulated - scenario_.warmup >= early_->min_growth_time)
      certain_overload_ = growth_.what_saturates(std::max(kClearGrowth, early_->min_growth),
                                                 kStandardErrorsOfEarlyGrowth);
    has_failed_early_ =
        certain_overload_ || static_cast<double>(progress.failed) > early_->max_errors;
  }

  void close_window(const System& /*system*/, const SystemReport& report,
                    const JsonSink& /*metrics*/) override {
    seen_ = {.overload = certain_overload_ ? certain_overload_ : growth_.what_saturates(),
             .growing_backlog = has_failed_early_ ? "" : growth_.which_backlog_grows()};
    measure_migrations(scenario_, report, seen_);
  }

  /// A node that is never idle may keep up, so the run is overloaded only if it has errors or
  /// growth too. With too few looks to judge growth, its utilization decides.
  void report(JsonSink& metrics, ServedDemand& served) const override {
    Measurement seen = seen_;
    const bool can_judge_growth = growth_.can_judge();
    if (!served.is_open_loop) seen.overload.reset();  // closed-loop clients saturate any design
    for (const ResourceDescription& r : kResourceKinds) {
      if (!can_judge_growth && served.is_open_loop && !seen.overload && is_capped_by_capacity(r) &&
          served.demand.resources[r.kind].without_streaming > kSaturated)
        seen.overload = Saturation{.resource = r.kind};
    }
    served.is_overloaded =
        (served.is_overloaded && (served.leaves_work_undone || !can_judge_growth)) ||
        (seen.overload && is_capped_by_capacity(description_of(seen.overload->resource)));
    describe_window(seen, metrics);
  }

 private:
  RequestLog& log_;
  const EarlyFailure* early_;
  Duration next_look_{scenario_.warmup + Duration{1}};  ///< after the reset of the counters
  bool has_failed_early_{};
  Measurement seen_;
};

}  // namespace

std::unique_ptr<WindowWatch> watch_window(const Scenario& scenario, RequestLog& log,
                                          const RunOptions& options) {
  if (scenario.challenge.on)
    return std::make_unique<ChallengeWatch>(scenario, log, options.rare_requests);
  return std::make_unique<StatedWindowWatch>(scenario, log, options.early_failure);
}

void measure_migrations(const Scenario& scenario, const SystemReport& report, Measurement& run) {
  for (const RebalanceOperation& operation : report.rebalances) {
    if (operation.stopped_by)
      run.stalled =
          fmt::format("{}, but node {} is down", operation.cause, operation.stopped_by->value);
    if (operation.pace.new_write_share >= 1)
      run.stalled = operation.cause + ", but new writes outpace the throttle";
    if (!operation.ideal_fraction) continue;
    run.moved = std::fmax(run.moved, 0) + operation.keys_moved_fraction;
    run.moved_without_large_keys =
        std::fmax(run.moved_without_large_keys, 0) + operation.moved_without_large_keys;
    run.ideal_moved = std::fmax(run.ideal_moved, 0) + *operation.ideal_fraction;
  }
  // A queued join or leave has no plan by which it could be judged.
  const auto planned = std::ranges::count_if(
      report.rebalances,
      [](const RebalanceOperation& operation) { return operation.ideal_fraction.has_value(); });
  if (run.stalled.empty() && !report.queued_rebalances.empty() &&
      planned < std::ranges::count_if(scenario.events, &EventConfig::changes_membership))
    run.stalled = report.queued_rebalances.front() + ", but an earlier migration has not ended";
}

}  // namespace shardsim
