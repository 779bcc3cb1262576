#include "sim/scenario/challenge_watch.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <cmath>
#include <utility>
#include <vector>

#include "sim/cluster/system.h"
#include "sim/cluster/system_report.h"
#include "sim/config/json_value.h"
#include "sim/config/readable.h"
#include "sim/metrics/headline_metrics.h"
#include "sim/metrics/limit_usage.h"
#include "sim/metrics/metric_sinks.h"
#include "sim/metrics/open_times.h"
#include "sim/metrics/utilization_levels.h"
#include "sim/scenario/certain_overload.h"
#include "sim/scenario/challenge_bounds.h"
#include "sim/scenario/followed_requests.h"
#include "sim/scenario/rare_requests.h"
#include "sim/scenario/run_demand.h"
#include "sim/scenario/stored_space.h"
#include "sim/scenario/time_scales.h"
#include "sim/scenario/window_coverage.h"

namespace shardsim {

namespace {

/// A request that is still open this long after the load has ended counts as failed.
constexpr Duration kMaxWaitForRequests = std::chrono::seconds{60};

/// How long the load goes on after the window for the sake of its batch requests.
Duration max_wait_for_batches(const Scenario& scenario) {
  if (!sends_batch_work(scenario)) return {};
  return std::min(scenario.clients.batch_timeout.value_or(scenario.clients.timeout),
                  kMaxWaitForRequests);
}

}  // namespace

ChallengeWatch::ChallengeWatch(const Scenario& scenario, RequestLog& log, const RareRequests* rare)
    : WindowWatch(scenario, growth_rules_of_challenge(scenario)),
      window_(scenario.duration - scenario.warmup),
      end_of_growth_watch_(scenario.warmup + max_growth_watch_time(scenario)),
      end_of_load_(
          std::max(end_of_growth_watch_, scenario.duration + max_wait_for_batches(scenario))),
      requests_(log, scenario.operations(), kStart + scenario.challenge.at,
                kStart + scenario.warmup, kStart + scenario.duration),
      run_{.name = scenario.challenge.name,
           .start = scenario.challenge.at,
           .window_start = scenario.warmup} {
  if (scenario.challenge.demand_threshold) {
    short_run_.emplace(scenario, rare != nullptr);
  } else if (rare != nullptr && rare->burst != nullptr) {
    run_.rare_request = rare->burst->operation;
  }
  run_.seen.missed = what_window_misses(scenario);
  std::vector<Problem> errors;
  run_.goal.slo = read_challenge_bounds(scenario, errors);
  if (!errors.empty()) throw UsageError(errors);
  const bool has_own_bounds = std::ranges::any_of(scenario.operations(), [&](const Operation& o) {
    return run_.goal.has_own_error_bound(o.name);
  });
  hopeless_error_rate_ =
      has_own_bounds ? 1 : std::max(run_.goal.allowed_error_rate(), kUsualFailures);
}

WindowTraits ChallengeWatch::traits() const {
  const auto has_bound_on = [this](bool (*is_metric)(std::string_view)) {
    return std::ranges::any_of(run_.goal.slo, is_metric, &MeasuredBound::metric);
  };
  return {.needs_storage = has_bound_on(&is_storage_imbalance_metric),
          .needs_planned_storage = true,
          .needs_random_baselines = has_bound_on(&is_random_baseline_metric),
          .has_phases = true};
}

void ChallengeWatch::open_window(const System& system) {
  SystemReport report;
  report.wants_storage = false;
  if (scenario_.system_properties().has_leaders && scenario_.has_node_failures())
    system.report(report);
  count_losses(system, report);
}

void ChallengeWatch::count_losses(const System& system, const SystemReport& report) {
  for (const auto& [label, count] : data_losses_of(system)) losses_[label] += count;
  if (report.leaders)
    losses_["writes dropped in a failover"] += static_cast<double>(report.leaders->dropped_writes);
}

Duration ChallengeWatch::time_to_next_look() const {
  constexpr std::int64_t kLooksPerWindow = 64;
  const Duration step = window_ / kLooksPerWindow;
  // The window's first look follows the reset of the counters.
  if (now_ <= scenario_.warmup)
    return std::min(std::max(step, now_ / kLooksPerWindow), scenario_.warmup + Duration{1} - now_);
  if (short_run_ && !is_growth_decided_) return short_run_->time_to_next_look();
  return is_growth_decided_ ? step : std::min(step, next_growth_test_ - now_);
}

void ChallengeWatch::observe(RunProgress progress) {
  now_ = progress.simulated;
  if (!is_overload_certain()) watch_for_certain_overload(*progress.cluster);
  if (is_growth_decided_ && next_batch_test_ == Duration::max()) return;
  progress.requests = requests_.started_since_window_start();
  growth_.observe(progress);
  if (short_run_ && now_ > scenario_.warmup)
    short_run_->observe(progress, requests_.in_window(), !growth_.which_backlog_grows().empty());
  if (now_ >= next_batch_test_) watch_long_batches();
  if (!is_growth_decided_ && now_ >= next_growth_test_) decide_growth();
}

void ChallengeWatch::watch_for_certain_overload(const Cluster& cluster) {
  certain_overload_ = excess_of_request_memory(cluster);
  // A design may still recover while it adapts, and work off a burst that fails no request.
  const ChallengeRequests::Count count = requests_.in_window();
  if (!is_overload_certain() && growth_.can_judge() &&
      ratio(count.failed, count.started) > kHopelessErrorFactor * hopeless_error_rate_)
    certain_overload_ = overload_of_all_queues(cluster);
}

void ChallengeWatch::close_window(const System& system, const SystemReport& report,
                                  const JsonSink& metrics) {
  run_.window_end = now_;
  run_.fullest_node_bytes = fullest_node_bytes(report);
  const double cores =
      static_cast<double>(scenario_.cluster.nodes) * scenario_.cluster.node.servers;
  run_.scatter_utilization =
      ratio(seconds(report.scatter_seeks), cores * seconds(now_ - scenario_.warmup));
  std::vector<std::string> bounded;
  for (const MeasuredBound& bound : run_.goal.slo) bounded.push_back(bound.metric);
  numbers_ = parse_numeric_metrics(JsonSink{metrics}.take(), bounded);
  add_implied_headline_metrics(numbers_);
  count_losses(system, report);
  losses_["acknowledged writes"] = static_cast<double>(report.acknowledged_writes_lost);
  if (report.replacement) run_.seen.keys_lost = report.replacement->keys_lost_fraction;
  for (const auto& [label, count] : losses_) {
    if (count > 0) run_.seen.losses.push_back({label, count});
  }
  measure_migrations(scenario_, report, run_.seen);
  for (const RebalanceOperation& operation : report.rebalances)
    run_.relief = std::max(run_.relief, operation.relief);
  throttles_only_by_key_rate_ = report.has_key_rate_limit && report.capacity.throttled == 0;
  run_.seen.read_limits([&](const std::string& metric) {
    const auto found = numbers_.find(metric);
    return found != numbers_.end() ? found->second : kUnknown;
  });
  if (growth_.can_judge()) {
    const PerResource<double> utilizations = growth_.max_utilizations();
    raise_peak_utilization(utilizations);
    later_peaks_[ResourceKind::consumer] = utilizations[ResourceKind::consumer];
  }
  if (short_run_) {
    is_growth_decided_ = true;
    return;
  }
  open_batches_ = requests_.open_batches();
  if (requests_.open_early_batches() > 0) next_batch_test_ = now_ + window_;
  decide_growth();
}

double ChallengeWatch::quota_utilization(const ResourceDescription& quota) const {
  if (quota.kind == ResourceKind::key_rate) return key_quota_utilization(run_.seen.limits);
  const auto found = numbers_.find(quota.utilization);
  return found != numbers_.end() ? found->second : kUnknown;
}

void ChallengeWatch::raise_peak_utilization(const PerResource<double>& utilizations) {
  for (const ResourceDescription& r : kResourceKinds) {
    double utilization = utilizations[r.kind];
    if (r.is_quota()) {
      utilization = quota_utilization(r);
      // Burst capacity hides a saturated quota from the errors of a short run.
      if (utilization > 1) run_.seen.overload = Saturation{.resource = r.kind};
    } else if (r.kind != ResourceKind::consumer) {
      utilization = std::min(utilization, 1.0);  // some work counts when it is queued
    }
    if (!(utilization > run_.peak_utilization)) continue;
    run_.peak_utilization = utilization;
    run_.peak_resource = r.name;
  }
}

void ChallengeWatch::watch_long_batches() {
  next_batch_test_ = Duration::max();
  if (now_ > end_of_load_) return;
  const PerResource<double> recent = growth_.recent_max_utilizations(window_);
  raise_peak_utilization(recent);
  for (const ResourceDescription& r : kResourceKinds)
    later_peaks_[r.kind] = std::max(later_peaks_[r.kind], recent[r.kind]);
  // Scans yield between pages, so they pile up long before a queue shows it.
  const bool piles_up =
      requests_.open_batches() > std::exchange(open_batches_, requests_.open_batches()) + 1;
  if (piles_up && std::ranges::max(recent.values) > kSaturated && !run_.seen.overload)
    run_.seen.overload = Saturation{Saturation::Sign::piling_batches};
  if (has_open_batches()) next_batch_test_ = now_ + window_;
}

bool ChallengeWatch::has_open_batches() const {
  return std::ranges::any_of(requests_.by_operation(), [](const auto& own) {
    return own.is_batch && own.in_window().open > 0;
  });
}

void ChallengeWatch::decide_growth() {
  is_growth_decided_ = true;
  if (!growth_.can_judge()) return;
  const PerResource<double> utilizations = growth_.max_utilizations();
  const double busiest =
      std::max(utilizations[ResourceKind::cpu], utilizations[ResourceKind::core]);
  if (!run_.seen.overload) run_.seen.overload = growth_.what_saturates(kClearGrowth);
  if (now_ >= end_of_growth_watch_) {
    if (!run_.seen.overload) run_.seen.overload = growth_.what_saturates();
    run_.seen.growing_backlog = growth_.which_backlog_grows();
  } else if (holds()) {
    is_growth_decided_ = busiest < kNearlySaturated && !growth_.what_saturates() &&
                         growth_.which_backlog_grows().empty() &&
                         now_ - scenario_.warmup >= min_growth_watch_time(scenario_);
    next_growth_test_ = std::min(now_ + window_, end_of_growth_watch_);
  }
}

bool ChallengeWatch::awaits_requests() const {
  const ChallengeRequests::Count count = requests_.in_window();
  if (count.open > 0) return true;
  // Even a cell that has failed waits for the errors while it adapts.
  if (const std::uint64_t open = requests_.before_window().open;
      open > 0 && ratio(count.failed + open, count.started) > run_.goal.allowed_error_rate())
    return true;
  return (has_open_batches() || next_batch_test_ != Duration::max()) && holds();
}

bool ChallengeWatch::needs_extra_time() const {
  if (short_run_) {
    return short_run_->may_hold() && requests_.in_window().open > 0 &&
           now_ < run_.window_end + window_;
  }
  if (now_ < scenario_.duration || is_hopeless()) return false;
  return !is_growth_decided_ || (awaits_requests() && now_ < end_of_load_ + kMaxWaitForRequests);
}

void ChallengeWatch::count_errors(ChallengeMetrics& run) const {
  const bool do_open_requests_fail =
      is_overload_certain() || now_ >= end_of_load_ + kMaxWaitForRequests;
  const std::size_t parts = is_hopeless() && !is_overload_certain()
                                ? requests_.settled_parts(kStart + now_)
                                : ChallengeRequests::kParts;
  std::uint64_t throttled = 0;
  for (std::size_t i = 0; i < scenario_.operations().size(); ++i) {
    const ChallengeRequests::OfOperation& own = requests_.by_operation()[i];
    const ChallengeRequests::Count count = own.in_first(parts);
    const std::uint64_t errors = count.failed + (do_open_requests_fail ? count.open : 0);
    run.requests += count.started;
    run.errors += errors;
    throttled += count.throttled;
    run.seen.operations.push_back(
        {.operation = std::string{scenario_.operations()[i].name},
         .requests = static_cast<double>(count.started),
         .errors = static_cast<double>(errors),
         .is_batch = own.is_batch,
         .timeouts = static_cast<double>(count.timeouts),
         .rate_limited = throttles_only_by_key_rate_ ? static_cast<double>(count.throttled) : 0});
  }
  run.seen.error_rate = ratio(run.errors, run.requests);
  if (throttles_only_by_key_rate_) run.seen.rate_limited = ratio(throttled, run.requests);
  run.seen.has_requests = run.requests > 0;
}

Numbers ChallengeWatch::corrected_metrics() const {
  ChallengeMetrics run = run_;
  count_errors(run);
  return corrections_from_followed_requests(numbers_, requests_, run.seen,
                                            !is_hopeless() && requests_.in_window().open == 0);
}

void ChallengeWatch::report(JsonSink& metrics, ServedDemand& served) const {
  for (const auto& [pointer, value] : corrected_metrics()) metrics.replace_number(pointer, value);
  const ChallengeMetrics run = measured();
  describe_challenge(run, metrics);
  for (const ResourceDescription& r : kResourceKinds) {
    DemandOnResource& own = served.demand.resources[r.kind];
    const double later = later_peaks_[r.kind];
    if (later == 0 || later <= own.max) continue;
    own.without_streaming = later - std::fmax(own.max - own.without_streaming, 0);
    own.max = later;
  }
  if (const std::optional<DemandEstimate> estimate =
          short_run_ ? short_run_->estimate() : std::nullopt) {
    estimate->apply_to(served.demand);
    served.is_overloaded = estimate->busiest().peak > kNearlySaturated;
  }
  cap_at_capacity(served.demand);
  const std::optional<Saturation> overload = run.seen.overload;
  served.is_overloaded =
      !holds() && (served.is_overloaded ||
                   (overload && is_capped_by_capacity(description_of(overload->resource))));
}

bool ChallengeWatch::holds() const {
  Measurement seen = measured().seen;
  seen.missed.clear();  // the rest of the verdict may still be a failure
  return judge(seen, run_.goal).holds();
}

ChallengeMetrics ChallengeWatch::measured() const {
  ChallengeMetrics run = observations();
  if (!short_run_) return run;
  double quota_usage = kUnknown;
  for (const ResourceDescription& r : kResourceKinds) {
    if (r.is_quota()) quota_usage = std::fmax(quota_usage, quota_utilization(r));
  }
  run.seen.is_undecided = requests_.in_window().open > 0;
  short_run_->limit_to_certain(run, quota_usage);
  return run;
}

ChallengeMetrics ChallengeWatch::observations() const {
  ChallengeMetrics run = run_;
  run.extra_time = now_ - run.window_end;
  run.requests_before = requests_.before_window().started;
  run.errors_before = requests_.before_window().failed;
  count_errors(run);
  if (is_overload_certain()) {
    // Too few requests have ended for an error rate or a latency.
    run.seen = {.keys_lost = run_.seen.keys_lost,
                .losses = run_.seen.losses,
                .overload = certain_overload_,
                .moved = run_.seen.moved,
                .ideal_moved = run_.seen.ideal_moved,
                .moved_without_large_keys = run_.seen.moved_without_large_keys,
                .limits = run_.seen.limits};
    if (run.peak_resource.empty()) run.peak_utilization = kUnknown;
  }
  for (std::size_t i = 0; i < scenario_.operations().size(); ++i) {
    const ChallengeRequests::OfOperation& own = requests_.by_operation()[i];
    const std::uint64_t started = own.in_window().started;
    if (!own.is_batch || started == 0) continue;
    run.batches.push_back({std::string{scenario_.operations()[i].name}, started,
                           own.latency.count(),
                           microseconds(KaplanMeier{own.latency, {}}.max_duration())});
  }
  if (run.goal.slo.empty() || is_overload_certain()) return run;
  JsonSink own;
  describe_challenge(run, own);
  Numbers numbers = corrected_metrics();
  numbers.insert(numbers_.begin(), numbers_.end());
  numbers.merge(parse_numeric_metrics(own.take()));
  run.seen.metrics = std::move(numbers);
  return run;
}

}  // namespace shardsim
