#include "sim/scenario/sampler.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "sim/cluster/cache_machines.h"
#include "sim/cluster/clients.h"
#include "sim/cluster/cluster.h"
#include "sim/cluster/node_storage.h"
#include "sim/cluster/routers.h"
#include "sim/cluster/row_locks.h"
#include "sim/cluster/system.h"
#include "sim/cluster/workload.h"
#include "sim/config/readable.h"
#include "sim/engine/check.h"
#include "sim/engine/error.h"
#include "sim/metrics/utilization_levels.h"

namespace shardsim {

namespace {

// Interval between counter updates while resting. It grows if there are so many counters that
// updating them would cost more than the samples.
constexpr Duration kCounterUpdateStep = 1s;
constexpr double kMaxCounterUpdates = 1e9;
constexpr Duration kDrainPollInterval = 10ms;
// Above this failure rate, client behavior depends on earlier requests, so a sample must not end.
constexpr double kMaxSettledFailureRate = 0.001;
constexpr double kMinOperationShareForError = 0.05;
constexpr Duration kOverloadConfirmationTime = 10s;

/// Time of the next counter update: at most `step` away, and just before the recorder's next tick,
/// so that each timeline interval gets its own load.
Time next_counter_update_time(const Recorder& recorder, Time now, Duration step) {
  return std::min(now + step, recorder.next_counter_poll_time(now + 1ns) - 1ns);
}

}  // namespace

Sampler::Sampler(const SamplePlan& plan, const Parts& parts)
    : plan_(plan),
      parts_(parts),
      measured_from_(parts.recorder.setup().measure_from),
      end_(parts.recorder.setup().measure_to),
      samples_(parts.recorder.operation_count()),
      predictor_(plan, parts.workload, end_ - kStart, parts.cluster.config().autoscaling.on) {}

void Sampler::start() {
  double all = 0;
  for (const auto& some : {cluster_wide_load_counters(), node_load_counters()}) {
    for (const LoadCounters& c : some) all += static_cast<double>(c.size()) / sizeof(double);
  }
  const double steps = std::ceil(all * seconds(end_ - kStart) / kMaxCounterUpdates);
  step_ = kCounterUpdateStep * static_cast<std::int64_t>(std::max(1.0, steps));
  run_sample_schedule();
}

// Scheduling of samples.

void Sampler::enter_state(State next) {
  SHARDSIM_CHECK(static_cast<int>(next) == (static_cast<int>(state_) + 1) % 4,
                 "sampler states advance in cyclic order");
  state_ = next;
}

Process Sampler::run_sample_schedule() {
  for (const PlannedSample& planned : plan_.samples) {
    // Skip a planned sample that an extended earlier sample has already covered.
    while (planned.to > simulation().now()) {
      const Duration lead = predictor_.queue_warmup_duration_at(planned.from);
      const Time begin = std::max(kStart, planned.from - lead);
      const bool reached = co_await skip_time_until(begin);
      PlannedSample next = planned;
      Duration needed = begin == kStart ? 0ns : lead;
      if (!reached) {
        const Time now = simulation().now();
        // The time until a predicted overload starts serves as its lead-in.
        const bool ahead = sample_.overloaded && predictor_.next_overload()->from > now;
        next.from = ahead ? predictor_.next_overload()->from : now;
        next.to = next.from + plan_.length;
        next.stands_until = kNever;
        needed = ahead ? 0ns : predictor_.queue_warmup_duration_at(now);
      }
      const bool goes_on = co_await simulate_sample(next, needed);
      if (!goes_on) co_return;
      if (reached) break;
    }
  }
  for (;;) {
    if (parts_.recorder.in_flight() == 0) close_sample_after_requests_drain();
    if (simulation().now() >= end_) co_return;
    co_await simulation().until(
        std::min(next_counter_update_time(parts_.recorder, simulation().now(), step_), end_));
    extrapolate_counters();
  }
}

Task<bool> Sampler::skip_time_until(Time begin) {
  for (;;) {
    const Time now = simulation().now();
    if (parts_.recorder.in_flight() == 0) {
      close_sample_after_requests_drain();
      detect_cluster_changes();
      sample_.overloaded = predictor_.has_overload_warmup_started(now);
      if (!sample_.overloaded && now >= begin) co_return true;
      if (sample_.overloaded ||
          now >= std::min(next_after_change_, sample_start_before_next_node_join())) {
        // A sample from before a cluster change must not represent the time after it.
        if (last_ && changed_ >= last_->sample.span.to && changed_ > now - 2 * step_) {
          weight_last_sample(now);
        }
        co_return false;
      }
    }
    const Time next = std::min(begin, sample_start_before_next_node_join());
    co_await simulation().until(
        now < next ? std::min(next_counter_update_time(parts_.recorder, now, step_), next)
                   : now + kDrainPollInterval);
    extrapolate_counters();
  }
}

Task<bool> Sampler::simulate_sample(PlannedSample planned, Duration lead_in) {
  const Time from = std::max(planned.from, simulation().now() + lead_in);
  if (last_) {
    const Sample& last = last_->sample;
    // An overload sample represents only itself. If either of two adjacent samples is unplanned,
    // each represents half of the gap between them.
    const bool both_planned = last.stands_until != kNever && planned.stands_until != kNever;
    weight_last_sample(last.whole           ? last.span.to
                       : sample_.overloaded ? from
                       : both_planned       ? last.stands_until
                                            : last.span.to + (from - last.span.to) / 2);
  }
  if (from >= end_) co_return false;
  enter_state(State::leading);
  sample_.span = {from, std::min(end_, std::max(planned.to, from + plan_.length))};
  sample_.stands_until = planned.stands_until;
  Time& to = sample_.span.to;
  send_requests_until(to);
  co_await simulation().until(from);
  enter_state(State::sampling);
  parts_.recorder.begin_sample(std::max(from, std::min(measured_from_, to)), to);
  sample_.busy_before_ns = total_node_busy_ns();
  sample_.busy_at_begin = busy_ns_per_resource();
  // Extrapolate from the end of a long sample, when its cluster events are over.
  reference_ = {std::max(from, to - plan_.length), to};
  co_await simulation().until(reference_.from);
  snapshot_counters_for_extrapolation();
  co_await simulation().until(to);
  while (to < end_ && !can_end_sample()) {
    // Planned samples may slightly exceed the event budget, but extensions may not.
    if (plan_.may_fail && sample_.overloaded) check_overload_fits_budget();
    if (plan_.may_fail && remaining_event_budget() < 0) throw_budget_exhausted();
    if (sample_.overloaded) snapshot_operation_counters();
    reference_ = {to, std::min(end_, to + std::max<Duration>(plan_.length, kCounterUpdateStep))};
    to = reference_.to;
    parts_.recorder.extend_current_sample(to);
    snapshot_counters_for_extrapolation();
    send_requests_until(to);
    co_await simulation().until(to);
  }
  if (sample_.overloaded) snapshot_operation_counters();
  load_.end_sample(cluster_wide_load_counters());
  node_load_.end_sample(node_load_counters());
  sample_.busy_ns = total_node_busy_ns() - sample_.busy_before_ns;
  update_overload_predictions();
  enter_state(State::draining);
  co_return true;
}

void Sampler::snapshot_operation_counters() {
  Samples::Snapshot& look = sample_.looks.emplace_back();
  for (std::size_t i = 0; i < parts_.recorder.operation_count(); ++i) {
    look.push_back(Samples::request_counts_of(
        parts_.recorder.operation(OperationId{static_cast<std::uint8_t>(i)})));
  }
}

void Sampler::snapshot_counters_for_extrapolation() {
  load_.begin_sample(cluster_wide_load_counters());
  node_load_.begin_sample(node_load_counters());
  busy_at_reference_ = busy_ns_per_resource();
}

void Sampler::send_requests_until(Time end) {
  const Time now = simulation().now();
  if (!sent_.empty() && sent_.back().to == now) {
    sent_.back().to = end;
  } else {
    sent_.push_back({now, end});
  }
  if (StorageShared* storage = parts_.cluster.shared_storage_state()) {
    storage->resume_compaction(parts_.simulation);
  }
  parts_.workload.skip_to(now);
  parts_.clients.start(end);
}

bool Sampler::can_end_sample() {
  if (parts_.system.recovering()) return false;
  // An overload that starts before the next sample could start is merged into this sample.
  if (!sample_.overloaded && predictor_.has_overload_warmup_started(simulation().now())) {
    sample_.overloaded = true;
    return false;
  }
  if (sample_.overloaded && is_overload_ongoing()) return false;
  std::uint64_t ended = 0;
  std::uint64_t failed = 0;
  for (std::size_t i = 0; i < parts_.recorder.operation_count(); ++i) {
    const OperationRecord& r = parts_.recorder.operation(OperationId{static_cast<std::uint8_t>(i)});
    ended += r.completed() + r.failed();
    failed += r.failed();
  }
  const double ended_recently = static_cast<double>(ended - std::exchange(sample_.ended, ended));
  const double failed_recently =
      static_cast<double>(failed - std::exchange(sample_.failed, failed));
  if (failed_recently > std::max(1.0, kMaxSettledFailureRate * ended_recently)) return false;
  for (std::uint32_t i = 0; i < parts_.cluster.size(); ++i) {
    const Node& node = parts_.cluster[NodeId{i}];
    if (node.is_up() && node.queue_length() > node.setup().queue / 2) return false;
  }
  return true;
}

bool Sampler::is_overload_ongoing() const {
  const std::optional<Overload>& overload = predictor_.next_overload();
  if (overload && parts_.simulation.now() < overload->to) {
    return predictor_.is_overload_ongoing(
        max_utilization_since(sample_.span.from, sample_.busy_at_begin));
  }
  return max_utilization_since(reference_.from, busy_at_reference_) > kUnstableUtilization;
}

double Sampler::max_utilization_since(Time from, const NodeWork::Busy& busy_ns_at_start) const {
  const NodeWork::Busy busy = busy_ns_per_resource();
  if (busy.size() != busy_ns_at_start.size()) return 1;
  double max_busy = 0;
  for (std::size_t i = 0; i < busy.size(); ++i)
    max_busy = std::max(max_busy, busy[i] - busy_ns_at_start[i]);
  return max_busy / static_cast<double>((parts_.simulation.now() - from).count());
}

// Unplanned samples.

Time Sampler::sample_start_before_next_node_join() const {
  const Time now = parts_.simulation.now();
  const Time join = parts_.incidents.next_join_time(now);
  if (join == kNever) return kNever;
  const Time begin = join - plan_.length - predictor_.queue_warmup_duration_at(join);
  // Less than half a sample fits before the join, for example because its sample was already taken.
  const bool too_late = now > begin + plan_.length / 2;
  return too_late ? kNever : std::max(begin, now);
}

void Sampler::detect_cluster_changes() {
  const Time now = simulation().now();
  const bool moving = parts_.system.moving();
  const Time before = changed_;
  changed_ = std::max(changed_, parts_.incidents.last_membership_change());
  if (std::exchange(moving_, moving) != moving) changed_ = now;
  if (changed_ == before) return;
  predictor_.reset();
  next_after_change_ = now;
}

void Sampler::update_overload_predictions() {
  const Time now = simulation().now();
  const std::optional<Overload> overload =
      sample_.overloaded ? predictor_.next_overload() : std::nullopt;
  sample_.whole = overload && now >= overload->to;
  const bool was_peak = sample_.whole && predictor_.next_overload_is_rate_peak();
  if (was_peak)
    predictor_.count_requests_of_rate_peak(
        predictor_.expected_requests_between(sample_.span.from, now));
  detect_cluster_changes();
  TimeSpan span = reference_;
  if (predictor_.next_overload() && overload && now < overload->to) {
    // The predicted overload did not occur, so the whole sample measures the work per request.
    span = sample_.span;
    busy_at_reference_ = sample_.busy_at_begin;
  } else if (sample_.overloaded && !was_peak) {
    predictor_.reset_work_estimates();
  }
  const double requests = predictor_.expected_requests_between(span.from, span.to);
  NodeWork::Busy busy = busy_ns_per_resource();
  work_correction_ = 1;
  // Migration work would inflate the estimate of work per request.
  const bool moved = moving_ || changed_ > span.from;
  if (requests > 0 && !moved && busy.size() == busy_at_reference_.size()) {
    for (std::size_t i = 0; i < busy.size(); ++i) busy[i] -= busy_at_reference_[i];
    work_correction_ = predictor_.add_sample(busy, requests);
  }
  // The next follow-up sample is due after half the time since the change. Once that exceeds the
  // widest planned interval, the planned samples suffice.
  const Duration distance = (now - changed_) / 2;
  next_after_change_ = changed_ > kStart && distance < plan_.widest ? now + distance : kNever;
  predictor_.predict_next_overload(now, events_per_request(), remaining_event_budget());
}

// Event budget.

double Sampler::events_per_request() const {
  double sent = 0;
  for (const TimeSpan& s : sent_) sent += predictor_.expected_requests_between(s.from, s.to);
  return sent > 0 ? static_cast<double>(parts_.simulation.executed_event_count()) / sent : 0;
}

double Sampler::remaining_event_budget() const {
  return plan_.most_events - static_cast<double>(parts_.simulation.executed_event_count());
}

void Sampler::check_overload_fits_budget() const {
  // Autoscaling may end the overload, and a short measurement may be noise.
  const Duration passed = parts_.simulation.now() - sample_.span.from;
  if (parts_.cluster.config().autoscaling.on || passed < kOverloadConfirmationTime) return;
  if (!predictor_.next_overload() ||
      max_utilization_since(sample_.span.from, sample_.busy_at_begin) < kUnstableUtilization) {
    return;
  }
  Overload known = *predictor_.next_overload();
  for (const PlannedSample& s : plan_.samples) {
    const bool event = s.to - s.from > plan_.length;
    if (!event || s.from <= known.from || s.from >= known.to) continue;
    known.requests = predictor_.expected_requests_between(known.from, s.from);
    break;
  }
  const double each = events_per_request();
  const double to_come = known.requests * each -
                         predictor_.expected_requests_between(known.from, sample_.span.to) * each;
  if (to_come < remaining_event_budget()) return;
  throw RunError(overload_exceeds_budget_error(
      known, {.carried_per_s = predictor_.work_per_request().max_throughput(),
              .events_of_request = each,
              .most_events = remaining_event_budget()}));
}

void Sampler::throw_budget_exhausted() const {
  throw RunError(
      Problem{.setting = "/detail",
              .what = fmt::format("the budget of {} events is used up after {} of the run: from {} "
                                  "on, requests keep queueing or failing, which cannot be sampled",
                                  readable_count(plan_.most_events),
                                  readable_seconds(seconds(parts_.simulation.now() - kStart)),
                                  readable_seconds(seconds(sample_.span.from - kStart))),
              .instead = "a larger budget or \"all\", a shorter /duration, or less load"});
}

// Extrapolation and weighting of samples.

std::vector<LoadCounters> Sampler::cluster_wide_load_counters() {
  std::vector<LoadCounters> all = parts_.cluster.counters().load_dependent_counters();
  all.push_back(parts_.clients.load_counters());
  return all;
}

std::vector<LoadCounters> Sampler::node_load_counters() {
  std::vector<LoadCounters> all;
  for (std::uint32_t i = 0; i < parts_.cluster.size(); ++i) {
    Node& node = parts_.cluster[NodeId{i}];
    const bool works = node.is_up() && parts_.cluster.time_when_node_left(NodeId{i}) == kNever;
    all.push_back(works ? node.load_counters() : LoadCounters{});
  }
  return all;
}

void Sampler::extrapolate_counters() {
  load_.extrapolate(cluster_wide_load_counters(), skipped_to_sampled_request_ratio());
  node_load_.extrapolate(node_load_counters(),
                         skipped_to_sampled_request_ratio() * work_correction_);
}

NodeWork::Busy Sampler::busy_ns_per_resource() const {
  NodeWork::Busy all;
  const StorageShared* storage = parts_.cluster.shared_storage_state();
  for (std::uint32_t i = 0; i < parts_.cluster.size(); ++i) {
    const Node& node = parts_.cluster[NodeId{i}];
    if (!node.is_up() || parts_.cluster.time_when_node_left(NodeId{i}) != kNever) continue;
    for (const Duration busy : node.core_busy_times())
      all.push_back(static_cast<double>(busy.count()));
    all.push_back(static_cast<double>(node.counters().busy_ns) / node.setup().servers);
    if (const Bytes per_s = parts_.cluster.config().node.storage.write_bandwidth; per_s.count > 0)
      all.back() = std::max(all.back(), 1e9 * ratio(node.counters().written, per_s.count));
    if (storage == nullptr || i >= storage->disk_busy.size()) continue;
    const double queue_depth = parts_.cluster.config().node.storage.places;
    all.back() =
        std::max(all.back(), static_cast<double>(storage->disk_busy[i].count()) / queue_depth);
  }
  if (const RowLocks* locks = parts_.cluster.row_locks()) {
    all.push_back(static_cast<double>(locks->hold_times().hottest_row_hold_time().count()));
  }
  if (const Routers* routers = parts_.cluster.routers()) {
    const RouterReport tier = routers->report();
    if (tier.cores)
      all.push_back(static_cast<double>((router_warmup_busy_ + tier.busy).count()) / *tier.cores);
  }
  if (const CacheMachines* caches = parts_.cluster.caches()) {
    for (const auto& cache : caches->nodes())
      all.push_back(static_cast<double>(cache->counters().busy_ns) / cache->setup().servers);
  }
  if (const std::optional<Duration> busy = parts_.system.cache_cpu_demand())
    all.push_back(static_cast<double>(busy->count()));
  return all;
}

double Sampler::total_node_busy_ns() const {
  double all = 0;
  for (std::uint32_t i = 0; i < parts_.cluster.size(); ++i) {
    all += static_cast<double>(parts_.cluster[NodeId{i}].counters().busy_ns);
  }
  return all;
}

double Sampler::skipped_to_sampled_request_ratio() const {
  const double had = predictor_.expected_requests_between(reference_.from, reference_.to);
  return had > 0
             ? predictor_.expected_requests_between(reference_.to, parts_.simulation.now()) / had
             : 0;
}

void Sampler::save_warmup_counters() {
  if (const Routers* routers = parts_.cluster.routers())
    router_warmup_busy_ = routers->report().busy;
}

void Sampler::begin_measurement() {
  // The counters were just reset, so a sample in progress needs new baselines.
  load_.reset_counter_baseline(cluster_wide_load_counters(), skipped_to_sampled_request_ratio());
  node_load_.reset_counter_baseline(node_load_counters(),
                                    skipped_to_sampled_request_ratio() * work_correction_);
  snapshot_counters_for_extrapolation();
  const Time now = simulation().now();
  if (reference_.from < now && now < reference_.to) reference_.from = now;
  sample_.busy_before_ns = total_node_busy_ns();
}

void Sampler::close_sample_after_requests_drain() {
  if (state_ != State::draining) return;
  enter_state(State::resting);
  if (StorageShared* storage = parts_.cluster.shared_storage_state()) storage->pause_compaction();
  SHARDSIM_CHECK(!last_.has_value(),
                 "the previous sample was recorded before the next one is taken");
  last_ = FinishedSample{parts_.recorder.end_sample_and_take_counts(simulation().now()),
                         std::exchange(sample_, {})};
}

void Sampler::weight_last_sample(Time represented_until) {
  SHARDSIM_CHECK(last_.has_value(), "a finished sample awaits its weight");
  FinishedSample last = std::move(*last_);
  last_.reset();
  const TimeSpan span = last.sample.span;
  const Time until = std::max(represented_until, span.to);
  const Time from = std::max(measured_from_, represented_until_);
  SHARDSIM_CHECK(until >= represented_until_, "samples represent consecutive periods");
  represented_until_ = until;
  const double had =
      predictor_.expected_requests_between(std::max(span.from, measured_from_), span.to);
  if (until <= measured_from_ || !(had > 0)) return;
  const double weight = std::max(1.0, predictor_.expected_requests_between(from, until) / had);
  samples_.add(std::move(last.counted), weight, last.sample.busy_ns, std::move(last.sample.looks));
}

void Sampler::end_last_sample() {
  extrapolate_counters();
  if (sent_.empty() || sent_.back().to < end_) parts_.workload.skip_to(end_);
  if (state_ == State::sampling) enter_state(State::draining);
  if (state_ == State::draining && sample_.span.to >= end_) {
    sample_.busy_ns = total_node_busy_ns() - sample_.busy_before_ns;
  }
  close_sample_after_requests_drain();
  if (last_) weight_last_sample(end_);
}

void Sampler::report_weighted_totals() {
  parts_.recorder.install_extrapolated_totals(
      samples_.weighted_sum_of_samples(),
      [this](Time from, Time to) { return simulated_request_share_between(from, to); });
}

SimulatedPart Sampler::simulated_request_share_between(Time from, Time to) const {
  double simulated = 0;
  for (const TimeSpan& s : sent_) {
    simulated += predictor_.expected_requests_between(std::max(s.from, from), std::min(s.to, to));
  }
  const double all = predictor_.expected_requests_between(from, std::min(to, end_));
  return {.times = simulated > 0 ? all / simulated : 0, .requests = all};
}

double Sampler::max_relative_error() const {
  std::vector<Samples::Operations> asked{samples_.all_operation_indexes()};
  double offered = 0;
  for (const OperationRecord& r : samples_.weighted_sum_of_samples().operations)
    offered += static_cast<double>(r.offered);
  for (std::size_t i = 0; i < samples_.weighted_sum_of_samples().operations.size(); ++i) {
    const auto own = static_cast<double>(samples_.weighted_sum_of_samples().operations[i].offered);
    if (own > kMinOperationShareForError * offered) asked.push_back({i, i + 1});
  }
  double worst = 0;
  for (const Samples::Operations of : asked) {
    for (const double q : {0.5, 0.99})
      worst = std::max(
          worst,
          samples_.percentile_error(of, q, Samples::ErrorScope::of_time_left_out).value_or(0));
  }
  return worst;
}

}  // namespace shardsim
