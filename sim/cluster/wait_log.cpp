#include "sim/cluster/wait_log.h"

#include <algorithm>
#include <ranges>
#include <utility>

#include "sim/cluster/cluster.h"
#include "sim/cluster/span_log.h"

namespace shardsim {

namespace {

/// The relative service time from which a node counts as slow.
constexpr double kSlowNodeFactor = 1.2;

bool is_resource_of_node(WaitCause cause) {
  return cause == WaitCause::cpu || cause == WaitCause::network_interface ||
         cause == WaitCause::disk || cause == WaitCause::log;
}

bool is_unreachability(WaitCause cause) {
  return cause == WaitCause::crash || cause == WaitCause::pause ||
         cause == WaitCause::network_partition;
}

WaitCause cause_of_silence(const NodeCondition& condition) {
  return condition[NodeFault::crash]   ? WaitCause::crash
         : condition[NodeFault::pause] ? WaitCause::pause
                                       : WaitCause::network_partition;
}

}  // namespace

WaitLog::WaitLog(Cluster& cluster) : cluster_(cluster), slots_(1) {
  add_slots();
  std::vector<double> speeds;
  for (std::uint32_t i = 0; i < cluster.size(); ++i)
    speeds.push_back(cluster[NodeId{i}].setup().speed);
  std::ranges::sort(speeds);
  if (!speeds.empty()) median_speed_ = speeds[speeds.size() / 2];
}

void WaitLog::add_slots() {
  constexpr std::size_t kInitialSlots = 1024;
  const std::size_t used = slots_.size();
  slots_.resize(std::max(2 * used, kInitialSlots));
  waits_.resize(slots_.size());
  for (std::size_t i = used; i + 1 < slots_.size(); ++i)
    slots_[i].next_free = static_cast<std::uint32_t>(i + 1);
  first_free_ = static_cast<std::uint32_t>(used);
}

Time WaitLog::now() const { return cluster_.simulation().now(); }

WaitLog::Waits* WaitLog::find_waits(WaitTicket ticket) {
  if (slots_[ticket.slot].generation != ticket.generation) return nullptr;
  Waits& waits = waits_[ticket.slot];
  if (waits.generation != ticket.generation) waits = {.generation = ticket.generation};
  return &waits;
}

// Waits.

void WaitLog::Waits::count(const Wait& wait) {
  if (wait.cause == WaitCause::none) return;
  if (wait.end > counted_until) ended.total += wait.end - std::max(wait.begin, counted_until);
  ended.total = std::max(ended.total, wait.duration());
  counted_until = std::max(counted_until, wait.end);
  if (wait.duration() >= ended.longest.duration()) ended.longest = wait;
}

void WaitLog::announce_wait(WaitTicket ticket, const Wait& wait) {
  Waits* const waits = find_waits(ticket);
  if (waits != nullptr && wait.end >= waits->announced.end) waits->announced = wait;
}

void WaitLog::record_wait(WaitTicket ticket, const Wait& wait) {
  Waits* const waits = find_waits(ticket);
  if (waits == nullptr) return;
  if (waits->announced.node == wait.node && waits->announced.begin == wait.begin)
    waits->announced = {};
  if (wait.end <= wait.begin) return;
  if (waits->scheduled.cause != WaitCause::none && waits->scheduled.end <= now())
    waits->count(std::exchange(waits->scheduled, {}));
  if (wait.end <= now()) {
    waits->count(attributed_to_node_state(wait));
  } else if (wait.end > waits->scheduled.end) {
    waits->scheduled = attributed_to_node_state(wait);
  }
}

void WaitLog::record_served_job(WaitTicket ticket, NodeId node, Time arrived,
                                Duration service_time) {
  Wait wait{WaitCause::cpu, node, arrived, now() - service_time};
  if (const double slowness = relative_slowness(node); slowness >= kSlowNodeFactor) {
    wait.end =
        now() -
        Duration{static_cast<std::int64_t>(static_cast<double>(service_time.count()) / slowness)};
  }
  if (node.index() < nodes_.size()) {
    // A random pause is part of the job's service time.
    const Duration paused = nodes_[node.index()].last_pause.overlap(arrived, now());
    if (2 * paused > wait.duration())
      wait = {WaitCause::pause, node, arrived, std::max(wait.end, arrived + paused)};
  }
  record_wait(ticket, wait);
}

void WaitLog::record_lost_message(WaitTicket ticket, NodeId from, NodeId to, bool is_blocked) {
  const bool blames_sender =
      !is_data_node(to) || (is_data_node(from) && cluster_.condition(from)[NodeFault::cut_off]);
  announce_wait(ticket, {is_blocked ? WaitCause::network_partition : WaitCause::message_loss,
                         blames_sender ? from : to, now(), kNever});
}

// Failures.

void WaitLog::record_unavailable_replicas(WaitTicket ticket, NodeId observer,
                                          std::span<const NodeId> replicas) {
  NodeId latest{kNoNode};
  for (const NodeId node : replicas) {
    if (cluster_.condition(node).is_unresponsive() || cluster_.is_out_of_service(node)) {
      if (latest == kNoNode || cluster_.down_since(node) > cluster_.down_since(latest))
        latest = node;
    } else if (cluster_.network().has_partition() &&
               (observer == kNoNode || !cluster_.is_believed_up(observer, node))) {
      return announce_wait(ticket, {WaitCause::network_partition, node, now(), kNever});
    }
  }
  if (latest == kNoNode) return;
  const WaitCause cause = cluster_.is_out_of_service(latest)
                              ? WaitCause::crash
                              : cause_of_silence(cluster_.condition(latest));
  announce_wait(ticket, {cause, latest, now(), kNever});
}

Wait WaitLog::cause_of_failure(const Waits& waits, Failure failure) const {
  if (failure == Failure::throttled) return {.cause = WaitCause::throttle};
  if (failure == Failure::unavailable) {
    if (is_unreachability(waits.announced.cause)) return waits.announced;
    // A scan, or a cluster that stops as a whole, depends on every node.
    for (const FaultSpan& f : std::views::reverse(faults_)) {
      if (f.end == kNever && f.what != NodeFault::slow)
        return {.cause = cause_of_silence(cluster_.condition(f.node)), .node = f.node};
    }
    if (cluster_.network().has_partition()) return {.cause = WaitCause::network_partition};
  }
  if (waits.scheduled.end > std::max(waits.announced.end, now())) return waits.scheduled;
  if (waits.announced.cause == WaitCause::none) {
    return std::ranges::max({waits.ended.longest, waits.scheduled}, {}, &Wait::duration);
  }
  Wait so_far = waits.announced;
  so_far.end = now();
  // A full queue may reject a request that the node has held before, as after a pause.
  const Wait& longest = waits.ended.longest;
  if (so_far.cause == WaitCause::cpu && longest.node == so_far.node &&
      longest.duration() > so_far.duration())
    return longest;
  return attributed_to_node_state(so_far);
}

void WaitLog::record_failed_attempt(const Attempt& attempt, Failure failure, Time next_attempt) {
  Waits* const waits = find_waits(attempt.context.waits);
  if (waits == nullptr) return;
  const Wait cause = cause_of_failure(*waits, failure);
  waits->count({cause.cause, cause.node, attempt.sent, next_attempt});
  waits->announced = waits->scheduled = {};
}

RequestWaits WaitLog::waits_of(const Attempt& attempt, Failure failure) const {
  const WaitTicket ticket = attempt.context.waits;
  Waits waits = waits_[ticket.slot].generation == ticket.generation ? waits_[ticket.slot] : Waits{};
  if (failure != Failure::none) {
    const Wait cause = cause_of_failure(waits, failure);
    const Wait last_attempt{cause.cause, cause.node, attempt.sent, now()};
    waits.count(last_attempt);
    waits.ended.longest = last_attempt;
  } else if (waits.scheduled.end <= now()) {
    waits.count(waits.scheduled);
  }
  waits.ended.total = std::min(waits.ended.total, now() - attempt.request.intended_start);
  return waits.ended;
}

std::vector<const Attempt*> WaitLog::attempts_in_flight() const {
  std::vector<const Attempt*> all;
  for (const Slot& slot : slots_) {
    if (slot.attempt != nullptr) all.push_back(slot.attempt);
  }
  return all;
}

// The state of nodes.

Duration WaitLog::Period::overlap(Time from, Time to) const {
  return begin < to && from < end ? std::min(end, to) - std::max(begin, from) : 0ns;
}

bool WaitLog::Period::covers_half_of(const Wait& wait) const {
  return begin <= wait.end && wait.begin < end &&
         2 * overlap(wait.begin, wait.end) >= wait.duration();
}

WaitLog::NodeState& WaitLog::state_of(NodeId node) {
  if (node.index() >= nodes_.size()) nodes_.resize(cluster_.size());
  return nodes_[node.index()];
}

double WaitLog::relative_slowness(NodeId node) const {
  return is_data_node(node) ? cluster_[node].service_time_factor() * median_speed_ : 1;
}

Wait WaitLog::attributed_to_node_state(Wait wait) const {
  if (!is_resource_of_node(wait.cause)) return wait;
  static constexpr NodeState kUndisturbed;
  const NodeState& state =
      wait.node.index() < nodes_.size() ? nodes_[wait.node.index()] : kUndisturbed;
  const Time last_moment = std::min(wait.end, now());
  if (state.last_pause.covers_half_of(wait)) {
    wait.cause = WaitCause::pause;
  } else if (wait.cause == WaitCause::network_interface) {
    if (last_moment < state.interface_migrates_until) wait.cause = WaitCause::migration;
  } else if (state.last_slowdown.covers_half_of(wait) ||
             relative_slowness(wait.node) >= kSlowNodeFactor) {
    wait.cause = WaitCause::slow_node;
  } else if (wait.cause == WaitCause::cpu && last_moment < state.cpu_migrates_until) {
    wait.cause = WaitCause::migration;
  }
  return wait;
}

void WaitLog::record_fault_changes(NodeId node, const NodeCondition& before,
                                   const NodeCondition& after) {
  update_fault_spans(faults_, node, before, after, now());
  const auto update = [this](Period& period, bool was_active, bool is_active) {
    if (is_active && !was_active) period = {.begin = now()};
    if (was_active && !is_active) period.end = now();
  };
  NodeState& state = state_of(node);
  update(state.last_pause, before[NodeFault::pause], after[NodeFault::pause]);
  update(state.last_slowdown, before.slowness >= kSlowNodeFactor,
         after.slowness >= kSlowNodeFactor);
}

void WaitLog::record_random_pause(NodeId node, Time begin, Time end) {
  state_of(node).last_pause = {begin, end};
}

// A leaky bucket: it stays filled while the migration takes at least 1/kWeight of the resource.
void WaitLog::record_migration_work(NodeId node, WaitCause resource, Duration busy_time) {
  constexpr int kWeight = 8;
  constexpr int kDepth = 64;  // in units of `busy_time`; covers a sender's chunks in flight
  NodeState& state = state_of(node);
  Time& until =
      resource == WaitCause::cpu ? state.cpu_migrates_until : state.interface_migrates_until;
  const Time filled = std::max(until, now()) + kWeight * busy_time;
  until = std::max(until, std::min(filled, now() + kDepth * busy_time));
}

}  // namespace shardsim
