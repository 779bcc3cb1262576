#include "sim/scenario/short_run_watch.h"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <utility>

#include "sim/cluster/cluster.h"
#include "sim/cluster/read_guarantees.h"
#include "sim/metrics/utilization_levels.h"
#include "sim/scenario/time_scales.h"

namespace shardsim {

namespace {

/// Bounds and quotas have no confidence interval, so a short run must stay within half of each.
constexpr double kMaxUsageWithoutInterval = 0.5;

/// Other metrics, such as stale reads or the time of a move, need a full run.
bool is_of_latency_or_errors(const MeasuredBound& bound) {
  return bound.metric.contains("/latency_us/") ||
         (bound.metric.starts_with("/metrics/ops/") && bound.metric.ends_with("/error_fraction"));
}

bool holds_by_far(const ChallengeMetrics& run) {
  const Judgment verdict = judge(run.seen, run.goal);
  return verdict.holds() && run.seen.error_rate == 0 &&
         std::ranges::all_of(verdict.bounds, [](const MeasuredBound& bound) {
           return is_of_latency_or_errors(bound) && bound.usage() <= kMaxUsageWithoutInterval;
         });
}

}  // namespace

BlindSpots blind_spots_of(const Scenario& scenario) {
  const TimeScales scales = time_scales_of(scenario);
  const SystemProperties system = scenario.system_properties();
  const bool has_burst = sends_batch_work(scenario) || scales.has_changing_rate() ||
                         std::ranges::any_of(scales.changes, [](const TimedChange& change) {
                           return change.lasts == Duration{0};
                         });
  const bool has_failure = scenario.has_node_failures();
  const bool has_election = has_failure && system.has_leaders;
  const bool scales_itself = scenario.cluster.autoscaling.on;
  const Duration settles_in =
      3 * std::max({scales.rhythm, scales.backlog_delay, scales.deferred_work});
  return {.may_need_more = has_burst || has_failure || scales.has_stalls || scales_itself ||
                           system.has_planner || scenario.cluster.network.loss > 0 ||
                           settles_in > scenario.duration - scenario.warmup,
          .may_need_less = has_burst || has_election || scales_itself ||
                           scenario.cluster.node.pauses.on ||
                           scenario.system_part<ReadGuarantees>().may_cache_reads(),
          .may_spread = scales.adapts_in > Duration{0} || system.has_planner,
          .settles_in = settles_in};
}

ShortRunWatch::ShortRunWatch(const Scenario& scenario, bool omits_rare_requests)
    : scenario_(scenario), blind_(blind_spots_of(scenario)) {
  blind_.may_need_more = blind_.may_need_more || omits_rare_requests;
}

std::vector<ShortRunWatch::NodeWork> ShortRunWatch::work_by_node(const Cluster& cluster) {
  std::vector<NodeWork> all;
  for (std::uint32_t i = 0; i < cluster.size(); ++i) {
    const Node& node = cluster[NodeId{i}];
    const NodeCounters counters = node.counters();
    all.push_back({static_cast<double>(counters.jobs),
                   static_cast<double>(counters.rejected + counters.shed + node.queue_length())});
  }
  return all;
}

/// A node is saturated, and what it has left undone exceeds four standard deviations of its
/// arrivals. If the design may still spread its load, that must be true of the whole cluster.
bool ShortRunWatch::is_overload_certain(const std::vector<NodeWork>& now) const {
  const ResourceEstimate& cpu = estimate_->resources[ResourceKind::cpu];
  const double busiest = std::max(cpu.peak, estimate_->resources[ResourceKind::core].peak);
  if (blind_.may_need_less || (blind_.may_spread ? cpu.mean : busiest) < kNearlySaturated)
    return false;
  const auto is_excessive = [](const NodeWork& work) {
    constexpr double kDeviations = 4;
    return work.unserved > kDeviations * std::sqrt(work.served + work.unserved);
  };
  std::size_t overloaded = 0;
  std::size_t serving = 0;
  for (std::size_t i = 0; i < work_at_start_.size(); ++i) {
    const NodeWork work{now[i].served - work_at_start_[i].served,
                        now[i].unserved - work_at_start_[i].unserved};
    overloaded += is_excessive(work) ? 1 : 0;
    serving += work.served > 0 ? 1 : 0;
  }
  return overloaded > 0 && (!blind_.may_spread || overloaded >= serving);
}

DemandInterval ShortRunWatch::interval() const {
  DemandInterval all{0, is_settled_ && !blind_.may_need_more ? 0 : kInfinite};
  if (!estimate_) return all;
  for (const ResourceEstimate& own : estimate_->resources.values)
    all.max = std::max(all.max, own.interval.max);
  if (all.max > kSaturated) all.max = kInfinite;  // utilization does not show an overload's size
  if (blind_.may_need_less) return all;
  // Salts and splits can add work, but only move that of the nodes between them.
  all.min = blind_.may_spread ? estimate_->resources[ResourceKind::cpu].min_mean
                              : estimate_->busiest().interval.min;
  return all;
}

bool ShortRunWatch::may_hold() const { return interval().max < kNearlySaturated; }

void ShortRunWatch::observe(const RunProgress& progress, const ChallengeRequests::Count& requests,
                            bool has_growing_backlog) {
  constexpr std::uint64_t kMinRequests = 1000;
  constexpr double kPrecision = 0.025;
  // By Little's law, the mean latency is then at most half of the time that the estimate drops.
  constexpr double kMaxOpenShare = 1.0 / 6;
  if (work_at_start_.empty()) work_at_start_ = work_by_node(*progress.cluster);
  estimator_.observe(*progress.cluster, *progress.system, progress.simulated);
  estimate_ = estimator_.estimate();
  if (!estimate_) return;
  const bool has_enough_requests = requests.started >= kMinRequests;
  is_settled_ = has_enough_requests && !has_growing_backlog &&
                ratio(requests.open, requests.started) <= kMaxOpenShare &&
                estimator_.elapsed() >= blind_.settles_in;
  is_overloaded_ = is_overload_certain(work_by_node(*progress.cluster));

  const ResourceEstimate& busiest = estimate_->busiest();
  const DemandInterval known = interval();
  const double threshold = scenario_.challenge.demand_threshold.value_or(1);
  // Above the demand threshold, the run continues only while more time could show that the design
  // holds, or that a node is overloaded.
  const bool is_near_saturation = kLimitingUtilization < busiest.peak && busiest.peak < kSaturated;
  const bool is_decided =
      known.max <= threshold || (known.min > threshold && (may_hold() || is_near_saturation));
  // A longer run cannot decide a cell that is in a blind spot on the side of its estimate.
  const bool is_blind =
      busiest.interval.max <= threshold
          ? blind_.may_need_more
          : busiest.interval.min > threshold && (blind_.may_need_less || blind_.may_spread);
  const bool is_precise = has_enough_requests && busiest.standard_error <= kPrecision;
  is_over_ = is_overloaded_ || (is_precise && (is_decided || is_blind)) ||
             static_cast<double>(progress.events) >= short_run_event_budget(scenario_.cluster);
}

void ShortRunWatch::limit_to_certain(ChallengeMetrics& run, double quota_usage) const {
  run.short_run = interval();
  run.short_run->max = std::fmax(run.short_run->max, quota_usage / kMaxUsageWithoutInterval);
  if (estimate_ && !(quota_usage > estimate_->busiest().peak)) {
    run.peak_utilization = std::min(estimate_->busiest().peak, 1.0);
    run.peak_resource = description_of(estimate_->busiest_kind()).name;
  }
  if (run.short_run->max < kNearlySaturated && holds_by_far(run)) return;
  Measurement certain{.moved = run.seen.moved,
                      .ideal_moved = run.seen.ideal_moved,
                      .moved_without_large_keys = run.seen.moved_without_large_keys,
                      .limits = std::move(run.seen.limits),
                      .refused = run.seen.refused};
  std::erase_if(certain.limits, [](const LimitUse& use) { return use.kind().space.empty(); });
  if (is_overloaded_) {
    const bool is_of_core = estimate_->busiest_kind() == ResourceKind::core;
    certain.overload = Saturation{.resource = is_of_core ? ResourceKind::core : ResourceKind::cpu};
  }
  certain.is_undecided = true;  // unless one of these fails
  run.seen = std::move(certain);
}

}  // namespace shardsim
