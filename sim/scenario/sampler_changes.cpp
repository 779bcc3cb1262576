// The part of Sampler that simulates a run's planned changes.
#include <algorithm>
#include <utility>

#include "sim/cluster/clients.h"
#include "sim/cluster/system.h"
#include "sim/scenario/sampler.h"

namespace shardsim {

namespace {

/// A change also hits the requests that are in flight.
constexpr Duration kMinTimeBeforeChange = 50ms;
/// Keeps a window's counters apart from a change at its start.
constexpr Duration kAfterChange{1};
constexpr std::int64_t kBacklogLooks = 3;
constexpr std::int64_t kWindowsPerElapsedTime = 10;

}  // namespace

Time Sampler::start_of_next_change() const {
  if (next_change_ == plan_.changes.size()) return kNever;
  return plan_.changes[next_change_].span.from -
         std::max(kMinTimeBeforeChange, reference_requests_.longest_latency);
}

Time Sampler::lead_in_of_next_change() const {
  const Time start = start_of_next_change();
  if (start == kNever) return kNever;
  return start - std::max({plan_.lead_of_change, time_to_overload_,
                           predictor_.queue_warmup_duration_at(std::max(start, kStart))});
}

bool Sampler::fits_before_next_change(Time end) const {
  return end + reference_requests_.longest_latency < lead_in_of_next_change();
}

Task<bool> Sampler::simulate_changes() {
  const Time now = simulation().now();
  close_sample();
  // Without a pause, or with requests of the last sample in flight, there can be no lead-in.
  const bool continues = parts_.recorder.in_flight() > 0;
  const Time from = continues || sent_.empty() || sent_.back().to == now
                        ? now
                        : std::clamp(start_of_next_change(), now,
                                     now + (start_of_next_change() - lead_in_of_next_change()));
  if (last_) weight_last_sample(from);
  sample_ = {.span = {from, end_}, .is_of_change = true};
  begin_lead_in(from, parts_.end_of_load);
  if (continues) {
    parts_.recorder.extend_current_sample(end_);
  } else if (!plan_.is_of_cell) {
    parts_.recorder.begin_sample(std::max(from, measured_from_), end_);
  }
  if (from > now) co_await simulation().until(from);
  begin_measuring();
  const Duration time_to_earlier_overload = std::exchange(time_to_overload_, {});
  // An overload may outlast what began it, as a retry storm does. A lead-in brings it about again
  // only if it began with a single change of the load.
  const Time first = plan_.changes[next_change_].span.from;
  const bool was_busy = steady_state_.was_busy();
  bool may_skip_overload = plan_.may_skip_overload && (!was_busy || time_to_earlier_overload > 0ns);
  bool has_passed_warmup = false;
  for (bool is_steady = false; !is_steady;) {
    if (next_change_ == plan_.changes.size()) co_return false;
    const PlannedChange& change = plan_.changes[next_change_++];
    if (change.span.to >= end_) co_return false;
    // The end of the warm-up resets the metrics, and leaves the load as it is.
    const bool is_end_of_warmup = change.is_of_load && change.span.from == measured_from_ &&
                                  change.span.to == measured_from_ &&
                                  !std::exchange(has_passed_warmup, true);
    may_skip_overload =
        may_skip_overload &&
        (is_end_of_warmup || (!was_busy && change.is_of_load && change.span.from == first));
    co_await simulation().until(std::max(simulation().now(), change.span.to + kAfterChange));
    is_steady = co_await simulate_until_steady(first, may_skip_overload);
  }
  if (time_to_overload_ > 0ns)
    time_to_overload_ = std::max(time_to_overload_, time_to_earlier_overload);
  parts_.clients.pause();
  sent_.back().to = simulation().now();
  if (!plan_.is_of_cell) {
    last_ = FinishedSample{parts_.recorder.take_ended_requests(simulation().now()),
                           {.span = reference_, .busy_ns = std::exchange(sample_.busy_ns, 0)}};
  }
  co_return true;
}

Task<bool> Sampler::simulate_until_steady(Time changed_at, bool may_skip_overload) {
  using Outcome = SteadyStateTest::Outcome;
  const Time began = simulation().now();
  steady_state_.restart();
  Duration length = plan_.settling;
  for (bool is_first = true;; is_first = false) {
    const Time from = simulation().now();
    const Time earliest_skip = from + length + (is_first ? plan_.window : 0ns);
    if (earliest_skip + plan_.lead >= std::min(end_, start_of_next_change())) co_return false;
    if (plan_.may_fail && remaining_event_budget() < 0) throw_budget_exhausted();
    count_ended_requests_once();
    if (is_first) samples_.begin_stretch();
    // The requests that end in a window are typical once the slowest since the change have ended.
    const bool has_typical_ends = !is_first && parts_.log.have_marked_requests_ended();
    reference_ = {from, from + length};
    snapshot_counters_for_extrapolation();
    steady_state_.begin_window(from - kStart, parts_.cache_reads());
    for (std::int64_t look = 1; look <= kBacklogLooks; ++look) {
      co_await simulation().until(from + length * look / kBacklogLooks);
      steady_state_.observe_backlogs();
      if (is_first && look == 1) parts_.log.mark_open_requests(simulation().now());
    }
    reference_requests_ = parts_.log.take_ended_requests(reference_.to);
    const Outcome outcome = steady_state_.end_window(reference_requests_, parts_.cache_reads());
    const bool is_overload = outcome == Outcome::steady_overload && may_skip_overload;
    steady_error_rate_ = reference_requests_.error_rate();
    time_to_overload_ = is_overload ? from - changed_at : 0ns;
    if ((outcome == Outcome::steady || is_overload) && has_typical_ends &&
        (plan_.may_skip_failures || steady_error_rate_ == 0) &&
        fits_before_next_change(reference_.to + plan_.lead)) {
      predictor_.reset();
      end_reference_window(std::move(reference_requests_));
      if (is_overload || plan_.is_of_cell) next_after_change_ = kNever;
      co_return true;
    }
    time_to_overload_ = {};
    length = outcome == Outcome::too_few_errors
                 ? 2 * length
                 : plan_.whole_periods(
                       std::max(plan_.window, (reference_.to - began) / kWindowsPerElapsedTime));
  }
}

void Sampler::count_ended_requests_once() {
  if (plan_.is_of_cell) return;
  const double busy_ns = total_node_busy_ns();
  Recorder::Sample ended = parts_.recorder.take_ended_requests(simulation().now());
  if (simulation().now() > measured_from_)
    samples_.add(std::move(ended), 1, busy_ns - sample_.busy_before_ns);
  sample_.busy_before_ns = busy_ns;
  represented_until_ = simulation().now();
}

}  // namespace shardsim
