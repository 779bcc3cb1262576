#include "models/analytics/partition_consumer.h"

#include <algorithm>

#include "models/store/records/collections.h"
#include "sim/cluster/run_history.h"
#include "sim/engine/memory.h"

namespace shardsim {

Duration ConsumerContext::service_time_per_event() const {
  const ServiceConfig& costs = cluster.config().node.service;
  return costs.scan.mean() / PartitionConsumer::kMaxPollRecords +
         costs.scan_row.mean() * config.panes_per_window() + costs.read_time_for_size(event_size);
}

Duration PartitionConsumer::cpu_demand() const {
  const double speed = node_ == kNoNode ? 1 : shared_.cluster[node_].setup().speed;
  const double ns = static_cast<double>(shared_.service_time_per_event().count()) *
                    static_cast<double>(events_read_ + sums_.unread_event_count());
  return Duration{round_capped(ns / speed, Durations::kLongest.count())};
}

void PartitionConsumer::append(const LoggedEvent& event) {
  sums_.append(event);
  report_activity_begin(simulation(), Activity::unaggregated_event, this);
  report_activity_begin(simulation(), Activity::unshown_event, {});
  shared_.counts.lag.begin(event.stored);
  shared_.counts.most_unread = std::max(shared_.counts.most_unread, sums_.unread_event_count());
  ensure_polling();
}

// The polling process.

void PartitionConsumer::ensure_polling() {
  // Start a process if none runs, or if the current one is stuck on a crashed or paused node. The
  // stuck process notices that it was superseded when its job returns.
  if (process_ == 0 || (aggregating_ && !is_owner_alive())) poll_partition();
}

Process PartitionConsumer::resume_polling_at(Time at) {
  wake_time_ = at;
  co_await simulation().until(at);
  wake_time_ = kNever;
  ensure_polling();
}

Process PartitionConsumer::poll_partition() {
  const std::uint32_t self = ++processes_;
  process_ = self;
  aggregating_ = false;
  do {
    co_await simulation().until(simulation().now() + kPoll);
    prefetch_lines(this, sizeof *this / 64);
    while (refresh_owner_node()) {
      if (const std::uint64_t events = std::min(sums_.unread_event_count(), kMaxPollRecords);
          events > 0) {
        aggregating_ = true;
        prefetch_pending_sums_into_cpu_cache();
        const bool served = co_await shared_.cluster[node_].serve(draw_batch_service_time(events));
        if (process_ != self) co_return;
        aggregating_ = false;
        if (!served) break;
        sums_.prefetch(events);
        if (!due_.empty()) sums_.prefetch_sum(due_.top().sum);
        for (std::uint64_t e = 0; e < events; ++e) aggregate_next_event();
        events_read_ += events;
        update_memory_use();
      }
      write_closed_window_sums();
      // Poll again at once only after a full batch; otherwise waiting amortizes the per-poll cost.
      if (sums_.unread_event_count() < kMaxPollRecords) break;
    }
  } while (sums_.unread_event_count() > 0 ||
           next_window_close_time() <= simulation().now() + kPoll);
  process_ = 0;
  if (!due_.empty() && next_window_close_time() - kPoll < wake_time_)
    resume_polling_at(next_window_close_time() - kPoll);
}

// Assignment of the consumer to a node.

// An unresponsive node keeps its partitions until its session times out. If it recovers sooner, it
// resumes them, like a static member of a Kafka consumer group (`group.instance.id`).
NodeId PartitionConsumer::assigned_node() const {
  const ReplicaSet& replicas = shared_.tables.replicas(partition_);
  const Cluster& cluster = shared_.cluster;
  const Time oldest = simulation().now() - shared_.config.session_timeout;
  const NodeId* in_session = std::ranges::find_if(replicas, [&](NodeId n) {
    return cluster.all_nodes_reachable() || !cluster.condition(n).is_unresponsive() ||
           cluster.down_since(n) > oldest;
  });
  return in_session == replicas.end() ? kNoNode : *in_session;
}

bool PartitionConsumer::is_owner_alive() const {
  return node_ != kNoNode && shared_.cluster[node_].is_up() &&
         shared_.cluster[node_].incarnation() == incarnation_;
}

// As in Kafka Streams, the new owner rebuilds its state from the log, whether the old owner crashed
// or handed the partition over.
bool PartitionConsumer::refresh_owner_node() {
  const Cluster& cluster = shared_.cluster;
  const NodeId node = assigned_node();
  if (node == kNoNode) return false;
  if (node == node_ && cluster[node].incarnation() == incarnation_) return cluster[node].is_up();
  if (node_ != kNoNode) {
    ++moves_;
    ++shared_.counts.moves;
    shared_.counts.read_again += sums_.discard_sums_and_rewind_log();
    update_memory_use();
  }
  node_ = node;
  incarnation_ = cluster[node].incarnation();
  return cluster[node].is_up();
}

// Aggregation.

/// The service time to aggregate `events` events: one lookup per batch, one read per event, and one
/// update per event and window.
Duration PartitionConsumer::draw_batch_service_time(std::uint64_t events) {
  const ServiceConfig& costs = shared_.cluster.config().node.service;
  const RandomBits bits =
      shared_.service.bits({.request = (std::uint64_t{partition_} << 32) + ++batches_,
                            .entity = 1u << kDrawForBits,
                            .attempt = kBackgroundDraws});
  const auto charge = [this](ServiceCost cost, Duration time) {
    return shared_.cluster.work().charge(work_origin_of(shared_.event_operation), cost, time);
  };
  return charge(ServiceCost::scan, costs.scan.draw(bits.a)) +
         charge(ServiceCost::scan_row,
                costs.scan_row.draw_sum(events * shared_.config.panes_per_window(), bits.b)) +
         charge(ServiceCost::read_kib,
                costs.read_time_for_size(shared_.event_size) * static_cast<std::int64_t>(events));
}

void PartitionConsumer::aggregate_next_event() {
  const LoggedEvent& event = sums_.next_unread_event();
  if (!sums_.is_replaying()) {
    shared_.counts.lag.end(event.stored, shared_.cluster.simulation().now());
    report_activity_end(simulation(), Activity::unaggregated_event, this);
  }
  shared_.users.add_event(partition_, event.id);
  const std::uint64_t first_new = sums_.next_window_sum_number();
  sums_.aggregate_next_event(shared_.allowed_lateness());
  for (std::uint64_t sum = first_new; sum < sums_.next_window_sum_number(); ++sum)
    schedule_window_sum_write(sum);
}

void PartitionConsumer::update_memory_use() {
  const std::uint64_t sums = sums_.in_memory_sum_count();
  const Bytes now{
      sums == 0 ? 0
                : static_cast<std::int64_t>(sums) *
                      shared_.window_aggregate_size(sums_.in_memory_event_count() / sums).count};
  shared_.held += now - held_;
  held_ = now;
  shared_.counts.held = std::max(shared_.counts.held, shared_.held);
}

// Publishing sums to dashboards.

Time PartitionConsumer::next_window_close_time() const {
  return due_.empty() ? kNever : due_.top().ends + shared_.allowed_lateness();
}

/// Prefetches the top of the pending-sum heap and the array element of its next insertion.
void PartitionConsumer::prefetch_pending_sums_into_cpu_cache() const {
  if (due_.empty()) return;
  prefetch_line(&due_.top());
  prefetch_line(&due_.top() + due_.size());
}

void PartitionConsumer::write_closed_window_sums() {
  const Time read_until =
      sums_.unread_event_count() > 0 ? sums_.next_unread_event().stored : simulation().now();
  sums_.advance_watermark(read_until - shared_.allowed_lateness());
  while (!sums_.is_replaying() && !due_.empty() && due_.top().ends <= sums_.watermark()) {
    const std::uint64_t sum = due_.top().sum;
    sums_.prefetch_partial_sum(sum);
    due_.pop();
    write_sum(sum);
  }
}

/// Writes a sum to its dashboard. If the node fails before the acknowledgment, the new owner writes
/// the sum again, overwriting the first write.
Process PartitionConsumer::write_sum(std::uint64_t window_sum_number) {
  const std::uint32_t moves = moves_;
  const WindowSum& sum = sums_.window_sum(window_sum_number);
  const PartialSum added = sums_.partial_sum(window_sum_number);
  const std::uint64_t record = hash_integer(sum.client + hash_integer(partition_));
  const Bytes size = shared_.window_aggregate_size(added.events);
  Attempt attempt{};
  attempt.context.set_operation(shared_.event_operation);
  attempt.request.id = RequestId{(sum.name ^ record) + moves};
  attempt.request.zone = shared_.cluster[node_].setup().zone;
  co_await shared_.tables.write_sum(&attempt, sum.client, record, size, kPoll);
  shared_.written_sums.add(size);
  shared_.counts.written += size;
  record_published_window(sums_.window_sum(window_sum_number), added.fresh);
  if (is_owner_alive() && moves_ == moves) {
    sums_.mark_window_sum_written(window_sum_number);
    update_memory_use();
  } else {
    schedule_window_sum_write(window_sum_number);
    ensure_polling();
  }
}

/// Updates the metrics after a sum was written to its dashboard. `new_event_count` is the number of
/// its events whose earliest window is this one.
void PartitionConsumer::record_published_window(WindowSum& sum, std::uint32_t new_event_count) {
  EventCounts& counts = shared_.counts;
  ++counts.writes;
  if (sum.late && sum.shown == 0) counts.late += new_event_count;
  // Exclude late events from freshness: they are already old on arrival.
  if (!sum.late && new_event_count > 0 && sum.shown == 0) {
    counts.freshness.add(simulation().now() - sum.first);
  }
  counts.shown += new_event_count - sum.shown;
  counts.waiting -= new_event_count - sum.shown;
  report_activity_end(simulation(), Activity::unshown_event, {}, new_event_count - sum.shown);
  sum.shown = new_event_count;
}

}  // namespace shardsim
