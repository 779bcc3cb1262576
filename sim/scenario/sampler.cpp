#include "sim/scenario/sampler.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "sim/cluster/clients.h"
#include "sim/cluster/cluster.h"
#include "sim/cluster/node_storage.h"
#include "sim/cluster/system.h"
#include "sim/cluster/workload.h"
#include "sim/config/readable.h"
#include "sim/engine/check.h"
#include "sim/engine/error.h"

namespace shardsim {

namespace {

// While resting, counters are brought up to date so often, or less often where they are so many
// that this would take longer than the samples.
constexpr Duration kStep = 1s;
constexpr double kMostUpdates = 1e9;
constexpr Duration kShortWait = 10ms;
// Where more requests fail than this, what clients do depends on what was before.
constexpr double kMostFailures = 0.001;
constexpr double kLeastShare = 0.05;
constexpr Duration kSurelyOverloaded = 10s;

/// When counters are next brought up to date: after `step` at the latest, and just before the
/// recorder reads them, so that each of its intervals has the load of its own time.
Time next_update(const Recorder& recorder, Time now, Duration step) {
  return std::min(now + step, recorder.next_tick(now + 1ns) - 1ns);
}

}  // namespace

Sampler::Sampler(const SamplePlan& plan, const Parts& parts)
    : plan_(plan),
      parts_(parts),
      measured_from_(parts.recorder.setup().measure_from),
      end_(parts.recorder.setup().measure_to),
      samples_(parts.recorder.operations()),
      busy_times_(plan, parts.workload, end_ - kStart, parts.cluster.config().autoscaling.on) {}

void Sampler::start() {
  double all = 0;
  for (const auto& some : {counters(), node_counters()}) {
    for (const LoadCounters& c : some) all += static_cast<double>(c.size()) / sizeof(double);
  }
  const double steps = std::ceil(all * seconds(end_ - kStart) / kMostUpdates);
  step_ = kStep * static_cast<std::int64_t>(std::max(1.0, steps));
  send_in_samples();
}

// Functions that decide when clients send requests.

void Sampler::enter(State next) {
  SHARDSIM_CHECK(static_cast<int>(next) == (static_cast<int>(state_) + 1) % 4,
                 "the states of a sample follow each other");
  state_ = next;
}

Process Sampler::send_in_samples() {
  for (const PlannedSample& planned : plan_.samples) {
    // An earlier sample may have lasted until here.
    while (planned.to > simulation().now()) {
      const Duration lead = busy_times_.lead_at(planned.from);
      const Time begin = std::max(kStart, planned.from - lead);
      const bool reached = co_await rest_until(begin);
      PlannedSample next = planned;
      Duration needed = begin == kStart ? 0ns : lead;
      if (!reached) {
        const Time now = simulation().now();
        // The requests that come before an overload fill the queues until it begins.
        const bool ahead = sample_.overloaded && busy_times_.next()->from > now;
        next.from = ahead ? busy_times_.next()->from : now;
        next.to = next.from + plan_.length;
        next.stands_until = kNever;
        needed = ahead ? 0ns : busy_times_.lead_at(now);
      }
      const bool goes_on = co_await simulate(next, needed);
      if (!goes_on) co_return;
      if (reached) break;
    }
  }
  for (;;) {
    if (parts_.recorder.in_flight() == 0) take_sample();
    if (simulation().now() >= end_) co_return;
    co_await simulation().until(
        std::min(next_update(parts_.recorder, simulation().now(), step_), end_));
    go_on();
  }
}

Task<bool> Sampler::rest_until(Time begin) {
  for (;;) {
    const Time now = simulation().now();
    if (parts_.recorder.in_flight() == 0) {
      take_sample();
      look_for_changes();
      sample_.overloaded = busy_times_.next_begins(now);
      if (!sample_.overloaded && now >= begin) co_return true;
      if (sample_.overloaded || now >= std::min(next_after_change_, before_join())) {
        // Before a change, the cluster was another one.
        if (last_ && changed_ >= last_->sample.span.to && changed_ > now - 2 * step_) {
          last_stands_until(now);
        }
        co_return false;
      }
    }
    const Time next = std::min(begin, before_join());
    co_await simulation().until(
        now < next ? std::min(next_update(parts_.recorder, now, step_), next) : now + kShortWait);
    go_on();
  }
}

Task<bool> Sampler::simulate(PlannedSample planned, Duration lead) {
  const Time from = std::max(planned.from, simulation().now() + lead);
  if (last_) {
    const Sample& last = last_->sample;
    // An overload stands for itself. Otherwise, where the plan does not know of one of two samples,
    // each stands for half of the time between them.
    const bool both_planned = last.stands_until != kNever && planned.stands_until != kNever;
    last_stands_until(last.whole           ? last.span.to
                      : sample_.overloaded ? from
                      : both_planned       ? last.stands_until
                                           : last.span.to + (from - last.span.to) / 2);
  }
  if (from >= end_) co_return false;
  enter(State::leading);
  sample_.span = {from, std::min(end_, std::max(planned.to, from + plan_.length))};
  sample_.stands_until = planned.stands_until;
  Time& to = sample_.span.to;
  send_until(to);
  co_await simulation().until(from);
  enter(State::sampling);
  parts_.recorder.begin_sample(std::max(from, std::min(measured_from_, to)), to);
  sample_.busy_before_ns = busy_ns();
  sample_.busy_at_begin = busy_of_members();
  // Later time goes on like the end of a long sample, when its events are over.
  like_ = {std::max(from, to - plan_.length), to};
  co_await simulation().until(like_.from);
  like_begins();
  co_await simulation().until(to);
  while (to < end_ && !settled()) {
    // Planned samples may take a little more than was planned. What lasts may not.
    if (plan_.may_fail && sample_.overloaded) check_overload();
    if (plan_.may_fail && events_left() < 0) out_of_events();
    if (sample_.overloaded) look();
    like_ = {to, std::min(end_, to + std::max<Duration>(plan_.length, kStep))};
    to = like_.to;
    parts_.recorder.prolong_sample(to);
    like_begins();
    send_until(to);
    co_await simulation().until(to);
  }
  if (sample_.overloaded) look();
  load_.sample_ends(counters());
  node_load_.sample_ends(node_counters());
  sample_.busy_ns = busy_ns() - sample_.busy_before_ns;
  sample_teaches();
  enter(State::draining);
  co_return true;
}

void Sampler::look() {
  Samples::Look& look = sample_.looks.emplace_back();
  for (std::size_t i = 0; i < parts_.recorder.operations(); ++i) {
    look.push_back(
        Samples::counts_of(parts_.recorder.operation(OperationId{static_cast<std::uint8_t>(i)})));
  }
}

void Sampler::like_begins() {
  load_.sample_begins(counters());
  node_load_.sample_begins(node_counters());
  busy_at_like_ = busy_of_members();
}

void Sampler::send_until(Time end) {
  const Time now = simulation().now();
  if (!sent_.empty() && sent_.back().to == now) {
    sent_.back().to = end;
  } else {
    sent_.push_back({now, end});
  }
  if (StorageShared* storage = parts_.cluster.storage()) {
    storage->go_on_with_merges(parts_.simulation);
  }
  parts_.workload.skip_to(now);
  parts_.clients.start(end);
}

bool Sampler::settled() {
  if (parts_.system.recovering()) return false;
  // An overload that begins before the next sample could belongs to this one.
  if (!sample_.overloaded && busy_times_.next_begins(simulation().now())) {
    sample_.overloaded = true;
    return false;
  }
  if (sample_.overloaded && overload_lasts()) return false;
  std::uint64_t ended = 0;
  std::uint64_t failed = 0;
  for (std::size_t i = 0; i < parts_.recorder.operations(); ++i) {
    const OperationRecord& r = parts_.recorder.operation(OperationId{static_cast<std::uint8_t>(i)});
    ended += r.completed() + r.failed();
    failed += r.failed();
  }
  const double lately = static_cast<double>(ended - std::exchange(sample_.ended, ended));
  const double failed_lately = static_cast<double>(failed - std::exchange(sample_.failed, failed));
  if (failed_lately > std::max(1.0, kMostFailures * lately)) return false;
  for (std::uint32_t i = 0; i < parts_.cluster.size(); ++i) {
    const Node& node = parts_.cluster[NodeId{i}];
    if (node.up() && node.queue_length() > node.setup().queue / 2) return false;
  }
  return true;
}

bool Sampler::overload_lasts() const {
  const std::optional<Overload>& overload = busy_times_.next();
  if (overload && parts_.simulation.now() < overload->to) {
    return busy_times_.lasts(busiest_since(sample_.span.from, sample_.busy_at_begin));
  }
  return busiest_since(like_.from, busy_at_like_) > BusyTimes::kFull;
}

double Sampler::busiest_since(Time from, const NodeWork::Busy& before) const {
  const NodeWork::Busy busy = busy_of_members();
  if (busy.size() != before.size()) return 1;
  double most = 0;
  for (std::size_t i = 0; i < busy.size(); ++i) most = std::max(most, busy[i] - before[i]);
  return most / static_cast<double>((parts_.simulation.now() - from).count());
}

// Functions that find out what the plan could not know.

Time Sampler::before_join() const {
  const Time now = parts_.simulation.now();
  const Time join = parts_.incidents.next_change(now);
  if (join == kNever) return kNever;
  const Time begin = join - plan_.length - busy_times_.lead_at(join);
  // There is no time left for half a sample, as after the sample that was taken for this join.
  const bool too_late = now > begin + plan_.length / 2;
  return too_late ? kNever : std::max(begin, now);
}

void Sampler::look_for_changes() {
  const Time now = simulation().now();
  const bool moving = parts_.system.moving();
  const Time before = changed_;
  changed_ = std::max(changed_, parts_.incidents.last_change());
  if (std::exchange(moving_, moving) != moving) changed_ = now;
  if (changed_ == before) return;
  busy_times_.begin_anew();
  next_after_change_ = now;
}

void Sampler::sample_teaches() {
  const Time now = simulation().now();
  const std::optional<Overload> overload = sample_.overloaded ? busy_times_.next() : std::nullopt;
  sample_.whole = overload && now >= overload->to;
  const bool was_peak = sample_.whole && busy_times_.next_is_peak();
  if (was_peak) busy_times_.had_peak(busy_times_.requests_in(sample_.span.from, now));
  look_for_changes();
  TimeSpan span = like_;
  if (busy_times_.next() && overload && now < overload->to) {
    // There was no overload. The whole sample shows what requests cost.
    span = sample_.span;
    busy_at_like_ = sample_.busy_at_begin;
  } else if (sample_.overloaded && !was_peak) {
    busy_times_.forget();
  }
  const double requests = busy_times_.requests_in(span.from, span.to);
  NodeWork::Busy busy = busy_of_members();
  as_usual_ = 1;
  // Nodes that move data are busy with more than requests.
  const bool moved = moving_ || changed_ > span.from;
  if (requests > 0 && !moved && busy.size() == busy_at_like_.size()) {
    for (std::size_t i = 0; i < busy.size(); ++i) busy[i] -= busy_at_like_[i];
    as_usual_ = busy_times_.learn(busy, requests);
  }
  // The next sample after a change is due after half as much time as has passed since. Once that is
  // longer than the plan's distances, those are enough.
  const Duration distance = (now - changed_) / 2;
  next_after_change_ = changed_ > kStart && distance < plan_.widest ? now + distance : kNever;
  busy_times_.find_next(now, events_of_request(), events_left());
}

// Functions that watch how many events the run takes.

double Sampler::events_of_request() const {
  double sent = 0;
  for (const TimeSpan& s : sent_) sent += busy_times_.requests_in(s.from, s.to);
  return sent > 0 ? static_cast<double>(parts_.simulation.events()) / sent : 0;
}

double Sampler::events_left() const {
  return plan_.most_events - static_cast<double>(parts_.simulation.events());
}

void Sampler::check_overload() const {
  // Nodes that join may end it, and what one sample shows may be chance.
  const Duration passed = parts_.simulation.now() - sample_.span.from;
  if (parts_.cluster.config().autoscaling.on || passed < kSurelyOverloaded) return;
  if (!busy_times_.next() ||
      busiest_since(sample_.span.from, sample_.busy_at_begin) < BusyTimes::kFull) {
    return;
  }
  Overload known = *busy_times_.next();
  for (const PlannedSample& s : plan_.samples) {
    const bool event = s.to - s.from > plan_.length;
    if (!event || s.from <= known.from || s.from >= known.to) continue;
    known.requests = busy_times_.requests_in(known.from, s.from);
    break;
  }
  const double each = events_of_request();
  const double to_come =
      known.requests * each - busy_times_.requests_in(known.from, sample_.span.to) * each;
  if (to_come < events_left()) return;
  throw RunError(overload_problem(known, {.carried_per_s = busy_times_.work().carried_per_s(),
                                          .events_of_request = each,
                                          .most_events = events_left()}));
}

void Sampler::out_of_events() const {
  throw RunError(
      Problem{.setting = "/detail",
              .what = fmt::format("its {} events are used up after {} of the run: from {} on, "
                                  "requests wait or fail all the time, which can't be left out",
                                  readable_count(plan_.most_events),
                                  readable_seconds(seconds(parts_.simulation.now() - kStart)),
                                  readable_seconds(seconds(sample_.span.from - kStart))),
              .instead = "a larger one or \"all\", a shorter /duration, or less load"});
}

// Functions for what samples stand for.

std::vector<LoadCounters> Sampler::counters() {
  std::vector<LoadCounters> all = parts_.cluster.counters().growing();
  std::ranges::copy(parts_.system.load_counters(), std::back_inserter(all));
  all.push_back(parts_.clients.load_counters());
  return all;
}

std::vector<LoadCounters> Sampler::node_counters() {
  std::vector<LoadCounters> all;
  for (std::uint32_t i = 0; i < parts_.cluster.size(); ++i) {
    Node& node = parts_.cluster[NodeId{i}];
    const bool works = node.up() && parts_.cluster.left_at(NodeId{i}) == kNever;
    all.push_back(works ? node.load_counters() : LoadCounters{});
  }
  return all;
}

void Sampler::go_on() {
  load_.go_on(counters(), times());
  node_load_.go_on(node_counters(), times() * as_usual_);
}

NodeWork::Busy Sampler::busy_of_members() const {
  NodeWork::Busy all;
  const StorageShared* storage = parts_.cluster.storage();
  for (std::uint32_t i = 0; i < parts_.cluster.size(); ++i) {
    const Node& node = parts_.cluster[NodeId{i}];
    if (!node.up() || parts_.cluster.left_at(NodeId{i}) != kNever) continue;
    all.push_back(static_cast<double>(node.counters().busy_ns) / node.setup().servers);
    if (storage == nullptr || i >= storage->disk_busy.size()) continue;
    const double places = parts_.cluster.config().node.storage.places;
    all.back() = std::max(all.back(), static_cast<double>(storage->disk_busy[i].count()) / places);
  }
  return all;
}

double Sampler::busy_ns() const {
  double all = 0;
  for (std::uint32_t i = 0; i < parts_.cluster.size(); ++i) {
    all += static_cast<double>(parts_.cluster[NodeId{i}].counters().busy_ns);
  }
  return all;
}

double Sampler::times() const {
  const double had = busy_times_.requests_in(like_.from, like_.to);
  return had > 0 ? busy_times_.requests_in(like_.to, parts_.simulation.now()) / had : 0;
}

void Sampler::measurement_begins() {
  // The sample that runs now, if there is one, compares counters with those before.
  load_.restart(counters(), times());
  node_load_.restart(node_counters(), times() * as_usual_);
  like_begins();
  const Time now = simulation().now();
  if (like_.from < now && now < like_.to) like_.from = now;
  sample_.busy_before_ns = busy_ns();
}

void Sampler::take_sample() {
  if (state_ != State::draining) return;
  enter(State::resting);
  if (StorageShared* storage = parts_.cluster.storage()) storage->rest_merges();
  SHARDSIM_CHECK(!last_.has_value(), "the sample before stands for its time, so that none is lost");
  last_ = Taken{parts_.recorder.take_sample(simulation().now()), std::exchange(sample_, {})};
}

void Sampler::last_stands_until(Time planned) {
  SHARDSIM_CHECK(last_.has_value(), "a sample was taken that stands for no time yet");
  Taken last = std::move(*last_);
  last_.reset();
  const TimeSpan span = last.sample.span;
  const Time until = std::max(planned, span.to);
  const Time from = std::max(measured_from_, stood_for_);
  SHARDSIM_CHECK(until >= stood_for_, "samples stand for times that follow each other");
  stood_for_ = until;
  const double had = busy_times_.requests_in(std::max(span.from, measured_from_), span.to);
  if (until <= measured_from_ || !(had > 0)) return;
  const double weight = std::max(1.0, busy_times_.requests_in(from, until) / had);
  samples_.add(std::move(last.counted), weight, last.sample.busy_ns, std::move(last.sample.looks));
}

void Sampler::end() {
  go_on();
  if (sent_.empty() || sent_.back().to < end_) parts_.workload.skip_to(end_);
  if (state_ == State::sampling) enter(State::draining);
  if (state_ == State::draining && sample_.span.to >= end_) {
    sample_.busy_ns = busy_ns() - sample_.busy_before_ns;
  }
  take_sample();
  if (last_) last_stands_until(end_);
}

void Sampler::report() {
  parts_.recorder.stand_for(samples_.all(),
                            [this](Time from, Time to) { return part_of(from, to); });
}

SimulatedPart Sampler::part_of(Time from, Time to) const {
  double simulated = 0;
  for (const TimeSpan& s : sent_) {
    simulated += busy_times_.requests_in(std::max(s.from, from), std::min(s.to, to));
  }
  const double all = busy_times_.requests_in(from, std::min(to, end_));
  return {.times = simulated > 0 ? all / simulated : 0, .requests = all};
}

double Sampler::worst_error() const {
  std::vector<Samples::Operations> asked{samples_.every()};
  double offered = 0;
  for (const OperationRecord& r : samples_.all().operations)
    offered += static_cast<double>(r.offered);
  for (std::size_t i = 0; i < samples_.all().operations.size(); ++i) {
    const auto own = static_cast<double>(samples_.all().operations[i].offered);
    if (own > kLeastShare * offered) asked.push_back({i, i + 1});
  }
  double worst = 0;
  for (const Samples::Operations of : asked) {
    for (const double q : {0.5, 0.99})
      worst = std::max(
          worst, samples_.percentile_error(of, q, Samples::Chance::of_time_left_out).value_or(0));
  }
  return worst;
}

}  // namespace shardsim
