#include "sim/scenario/sampler.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <utility>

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
      predictor_(plan, parts.workload, end_ - kStart, parts.cluster.config().autoscaling.on),
      steady_state_(parts.cluster, parts.system, plan.is_single_pass && plan.interval == 0ns) {}

void Sampler::start() {
  const auto all = static_cast<double>(load_.counter_count());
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
  // A last, empty sample makes the loop reach the changes after the others.
  for (std::size_t i = 0; i <= plan_.samples.size(); ++i) {
    const PlannedSample planned =
        i < plan_.samples.size() ? plan_.samples[i] : PlannedSample{end_, end_, end_};
    // Skip a planned sample that an extended earlier sample has already covered.
    while (planned.to > simulation().now()) {
      const Duration lead = lead_in_at(planned.from);
      const Time earliest_end = simulation().now() + lead + plan_.length;
      const bool is_taken = planned.from < end_ && time_to_overload_ == 0ns &&
                            earliest_end <= end_ &&
                            fits_before_next_change(std::max(planned.to, earliest_end));
      const bool reached = co_await skip_time_until(is_taken ? planned.from - lead : planned.to);
      if (reached && !is_taken) break;
      const Time now = simulation().now();
      PlannedSample next = planned;
      Duration needed = lead;
      if (!reached) {
        // The time until a predicted overload starts serves as its lead-in.
        const std::optional<Overload>& overload = predictor_.next_overload();
        const bool ahead = sample_.overloaded && overload && overload->from > now;
        next.from = ahead ? overload->from : now;
        next.to = next.from + plan_.length;
        next.stands_until = kNever;
        needed = ahead ? 0ns : lead_in_at(now);
      }
      const bool is_change =
          !fits_before_next_change(std::max(next.to, now + needed + plan_.length));
      if (is_change) {
        if (const bool goes_on = co_await simulate_changes(); !goes_on) co_return;
        continue;
      }
      if (const bool goes_on = co_await simulate_sample(next, needed); !goes_on) co_return;
      if (reached) break;
    }
  }
}

Task<bool> Sampler::skip_time_until(Time begin) {
  for (;;) {
    const Time now = simulation().now();
    if (now >= lead_in_of_next_change()) co_return false;
    if (parts_.recorder.in_flight() == 0) {
      close_sample();
      if (!plan_.is_of_cell) detect_cluster_changes();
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
        std::min(lead_in_of_next_change(),
                 now < next ? std::min(next_counter_update_time(parts_.recorder, now, step_), next)
                            : now + kDrainPollInterval));
    extrapolate_counters();
  }
}

Duration Sampler::lead_in_at(Time time) const {
  // Retries add to the load only once the first attempts have timed out.
  return std::max({predictor_.queue_warmup_duration_at(time), time_to_overload_,
                   steady_error_rate_ > 0 ? reference_requests_.longest_latency : 0ns});
}

Task<bool> Sampler::simulate_sample(PlannedSample planned, Duration lead_in) {
  const Time from = std::max(planned.from, simulation().now() + lead_in);
  if (from >= end_) co_return false;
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
  sample_.span = {from, std::min(end_, std::max(planned.to, from + plan_.length))};
  sample_.stands_until = planned.stands_until;
  Time& to = sample_.span.to;
  begin_lead_in(from, to);
  co_await simulation().until(from);
  begin_measuring();
  parts_.recorder.begin_sample(std::max(from, std::min(measured_from_, to)), to);
  sample_.busy_at_begin = busy_ns_per_resource();
  // Extrapolate from the end of a long sample, when its cluster events are over.
  reference_ = {std::max(from, to - plan_.length), to};
  co_await simulation().until(reference_.from);
  snapshot_counters_for_extrapolation();
  co_await simulation().until(to);
  const Time latest = std::min(end_, start_of_next_change());
  while (to < latest && !can_end_sample()) {
    // Planned samples may slightly exceed the event budget, but extensions may not.
    if (plan_.may_fail && sample_.overloaded) check_overload_fits_budget();
    if (plan_.may_fail && remaining_event_budget() < 0) throw_budget_exhausted();
    if (sample_.overloaded) snapshot_operation_counters();
    reference_ = {to, std::min(latest, to + std::max<Duration>(plan_.length, kCounterUpdateStep))};
    to = reference_.to;
    parts_.recorder.extend_current_sample(to);
    snapshot_counters_for_extrapolation();
    send_requests_until(to);
    co_await simulation().until(to);
  }
  if (sample_.overloaded) snapshot_operation_counters();
  end_reference_window(parts_.log.take_ended_requests(to));
  co_return true;
}

void Sampler::begin_lead_in(Time measured_from, Time end_of_load) {
  enter_state(State::leading);
  if (measured_from > simulation().now())
    parts_.log.add_lead_in({simulation().now(), measured_from});
  send_requests_until(end_of_load);
}

void Sampler::begin_measuring() {
  catch_up();
  cache_estimated_ = estimated_cache_reads();
  cache_simulated_ = parts_.cache_reads();
  enter_state(State::sampling);
  sample_.busy_before_ns = total_node_busy_ns();
}

void Sampler::end_reference_window(EndedRequests requests) {
  reference_requests_ = std::move(requests);
  load_.end_sample();
  const CacheReads cache = parts_.cache_reads();
  cache_in_reference_ = {cache.reads - cache_in_reference_.reads,
                         cache.hits - cache_in_reference_.hits};
  cache_estimated_ = estimated_cache_reads();
  sample_.busy_ns = total_node_busy_ns() - sample_.busy_before_ns;
  simulation().pause_load();
  update_overload_predictions();
  enter_state(State::draining);
}

void Sampler::snapshot_operation_counters() {
  Samples::Snapshot& look = sample_.looks.emplace_back();
  for (std::size_t i = 0; i < parts_.recorder.operation_count(); ++i) {
    look.push_back(Samples::request_counts_of(
        parts_.recorder.operation(OperationId{static_cast<std::uint8_t>(i)})));
  }
}

void Sampler::snapshot_counters_for_extrapolation() {
  load_.begin_sample();
  parts_.log.take_ended_requests(simulation().now());
  cache_in_reference_ = parts_.cache_reads();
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
  simulation().resume_load();
  if (now > kStart) parts_.workload.skip_to(now);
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
  const double usual = steady_error_rate_ * ended_recently;
  if (failed_recently - 1.2 * usual - 4 * std::sqrt(usual) >
      std::max(1.0, kMaxSettledFailureRate * ended_recently))
    return false;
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
  const bool follows_up = changed_ > kStart && distance < plan_.widest &&
                          (!plan_.is_single_pass || remaining_event_budget() > 0);
  next_after_change_ = follows_up ? now + distance : kNever;
  // An overload must not stand for the time up to a change.
  if (sample_.whole && start_of_next_change() < now + 2 * plan_.widest) next_after_change_ = now;
  // At a constant rate, only a change can begin an overload.
  if (!plan_.is_constant_between_changes)
    predictor_.predict_next_overload(now, events_per_request(), remaining_event_budget());
}

// Event budget.

double Sampler::events_per_request() const {
  double sent = 0;
  for (const TimeSpan& s : sent_)
    sent += predictor_.expected_requests_between(s.from, std::min(s.to, parts_.simulation.now()));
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
  if (start_of_next_change() < known.to)
    known.requests = predictor_.expected_requests_between(known.from, start_of_next_change());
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

// Busy time of the resources.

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

void Sampler::save_warmup_counters() {
  if (const Routers* routers = parts_.cluster.routers())
    router_warmup_busy_ = routers->report().busy;
}

}  // namespace shardsim
