#include "models/analytics/partition_consumer.h"

#include <algorithm>

#include "models/store/collections.h"
#include "sim/engine/memory.h"

namespace shardsim {

Duration ConsumerContext::cost_per_event() const {
  const ServiceConfig& costs = cluster.config().node.service;
  return costs.scan.mean() / PartitionConsumer::kMaxPollRecords +
         costs.scan_row.mean() * config.panes() + costs.reading(event_size);
}

Duration PartitionConsumer::demand() const {
  const double speed = node_ == kNoNode ? 1 : shared_.cluster[node_].setup().speed;
  const double ns = static_cast<double>(shared_.cost_per_event().count()) *
                    static_cast<double>(events_read_ + sums_.unread());
  return Duration{round_capped(ns / speed, Durations::kLongest.count())};
}

void PartitionConsumer::append(const LoggedEvent& event) {
  sums_.append(event);
  shared_.counts.lag.begin(event.stored);
  shared_.counts.most_unread = std::max(shared_.counts.most_unread, sums_.unread());
  wake();
}

// The polling process.

void PartitionConsumer::wake() {
  // Start a process if none runs, or if the current one is stuck on a crashed or paused node. The
  // stuck process notices that it was superseded when its job returns.
  if (process_ == 0 || (aggregating_ && !node_is_alive())) poll();
}

Process PartitionConsumer::wake_at(Time at) {
  wake_time_ = at;
  co_await simulation().until(at);
  wake_time_ = kNever;
  wake();
}

Process PartitionConsumer::poll() {
  const std::uint32_t self = ++processes_;
  process_ = self;
  aggregating_ = false;
  do {
    co_await simulation().until(simulation().now() + kPoll);
    prefetch_lines(this, sizeof *this / 64);
    while (update_owner()) {
      if (const std::uint64_t events = std::min(sums_.unread(), kMaxPollRecords); events > 0) {
        aggregating_ = true;
        prefetch_due();
        const bool served = co_await shared_.cluster[node_].serve(draw_batch_cost(events));
        if (process_ != self) co_return;
        aggregating_ = false;
        if (!served) break;
        sums_.prefetch(events);
        if (!due_.empty()) sums_.prefetch_sum(due_.top().sum);
        for (std::uint64_t e = 0; e < events; ++e) add_next_event();
        events_read_ += events;
        update_memory_use();
      }
      write_complete_sums();
      // Poll again at once only after a full batch; otherwise waiting amortizes the per-poll cost.
      if (sums_.unread() < kMaxPollRecords) break;
    }
  } while (sums_.unread() > 0 || next_window_close() <= simulation().now() + kPoll);
  process_ = 0;
  if (!due_.empty() && next_window_close() - kPoll < wake_time_)
    wake_at(next_window_close() - kPoll);
}

// Assignment of the consumer to a node.

// An unresponsive node keeps its partitions until its session times out. If it recovers sooner, it
// resumes them, like a static member of a Kafka consumer group (`group.instance.id`).
NodeId PartitionConsumer::assigned_node() const {
  const ReplicaSet& replicas = shared_.tables.replicas(partition_);
  const Cluster& cluster = shared_.cluster;
  const Time oldest = simulation().now() - shared_.config.session_timeout;
  const NodeId* in_session = std::ranges::find_if(replicas, [&](NodeId n) {
    return cluster.all_reachable() || !cluster.condition(n).silent() ||
           cluster.down_since(n) > oldest;
  });
  return in_session == replicas.end() ? kNoNode : *in_session;
}

bool PartitionConsumer::node_is_alive() const {
  return node_ != kNoNode && shared_.cluster[node_].up() &&
         shared_.cluster[node_].incarnation() == incarnation_;
}

// As in Kafka Streams, the new owner rebuilds its state from the log, whether the old owner crashed
// or handed the partition over.
bool PartitionConsumer::update_owner() {
  const Cluster& cluster = shared_.cluster;
  const NodeId node = assigned_node();
  if (node == kNoNode) return false;
  if (node == node_ && cluster[node].incarnation() == incarnation_) return cluster[node].up();
  if (node_ != kNoNode) {
    ++moves_;
    ++shared_.counts.moves;
    shared_.counts.read_again += sums_.discard_state();
    update_memory_use();
  }
  node_ = node;
  incarnation_ = cluster[node].incarnation();
  return cluster[node].up();
}

// Aggregation.

/// The service time to aggregate `events` events: one lookup per batch, one read per event, and one
/// update per event and window.
Duration PartitionConsumer::draw_batch_cost(std::uint64_t events) {
  const ServiceConfig& costs = shared_.cluster.config().node.service;
  const RandomBits bits =
      shared_.service.bits({.request = (std::uint64_t{partition_} << 32) + ++batches_,
                            .entity = 1u << kDrawForBits,
                            .attempt = kBackgroundDraws});
  return costs.scan.draw(bits.a) +
         costs.scan_row.draw_sum(events * shared_.config.panes(), bits.b) +
         costs.reading(shared_.event_size) * static_cast<std::int64_t>(events);
}

void PartitionConsumer::add_next_event() {
  const LoggedEvent& event = sums_.next();
  if (!sums_.recovering()) shared_.counts.lag.end(event.stored, shared_.cluster.simulation().now());
  shared_.users.add(partition_, event.id);
  const std::uint64_t first_new = sums_.next_sum_number();
  sums_.read_next(shared_.wait_for_late());
  for (std::uint64_t sum = first_new; sum < sums_.next_sum_number(); ++sum) add_due(sum);
}

void PartitionConsumer::update_memory_use() {
  const std::uint64_t sums = sums_.held_sums();
  const Bytes now{sums == 0 ? 0
                            : static_cast<std::int64_t>(sums) *
                                  shared_.sum_size(sums_.held_events() / sums).count};
  shared_.held += now - held_;
  held_ = now;
  shared_.counts.held = std::max(shared_.counts.held, shared_.held);
}

// Publishing sums to dashboards.

Time PartitionConsumer::next_window_close() const {
  return due_.empty() ? kNever : due_.top().ends + shared_.wait_for_late();
}

/// Prefetches the top of the heap and the slot where the next entry will go.
void PartitionConsumer::prefetch_due() const {
  if (due_.empty()) return;
  prefetch_line(&due_.top());
  prefetch_line(&due_.top() + due_.size());
}

void PartitionConsumer::write_complete_sums() {
  const Time read_until = sums_.unread() > 0 ? sums_.next().stored : simulation().now();
  sums_.advance(read_until - shared_.wait_for_late());
  while (!sums_.recovering() && !due_.empty() && due_.top().ends <= sums_.watermark()) {
    const std::uint64_t sum = due_.top().sum;
    sums_.prefetch_partial_sum(sum);
    due_.pop();
    write_sum(sum);
  }
}

/// Writes a sum to its dashboard. If the node fails before the acknowledgment, the new owner writes
/// the sum again, overwriting the first write.
Process PartitionConsumer::write_sum(std::uint64_t number) {
  const std::uint32_t moves = moves_;
  const WindowSum& sum = sums_.sum(number);
  const PartialSum added = sums_.partial_sum(number);
  const std::uint64_t record = spread_bits(sum.client + spread_bits(partition_));
  const Bytes size = shared_.sum_size(added.events);
  Attempt attempt{};
  attempt.request.id = RequestId{(sum.name ^ record) + moves};
  attempt.request.zone = shared_.cluster[node_].setup().zone;
  co_await shared_.tables.write_sum(&attempt, sum.client, record, size, kPoll);
  shared_.written_sums.add(size);
  shared_.counts.written += size;
  record_published(sums_.sum(number), added.fresh);
  if (node_is_alive() && moves_ == moves) {
    sums_.written(number);
    update_memory_use();
  } else {
    add_due(number);
    wake();
  }
}

/// Updates the metrics once the dashboard shows `fresh` of a sum's fresh events (see PartialSum).
void PartitionConsumer::record_published(WindowSum& sum, std::uint32_t fresh) {
  EventCounts& counts = shared_.counts;
  ++counts.writes;
  if (sum.late && sum.shown == 0) counts.late += fresh;
  // Exclude late events from freshness: they are already old on arrival.
  if (!sum.late && fresh > 0 && sum.shown == 0) {
    counts.freshness.add(simulation().now() - sum.first);
  }
  counts.shown += fresh - sum.shown;
  counts.waiting -= fresh - sum.shown;
  sum.shown = fresh;
}

}  // namespace shardsim
