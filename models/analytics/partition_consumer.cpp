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

void PartitionConsumer::append(const LoggedEvent& event) {
  sums_.append(event);
  shared_.counts.lag.begin(event.stored);
  shared_.counts.most_unread = std::max(shared_.counts.most_unread, sums_.unread());
  wake();
}

// Functions that start the process that polls the log.

void PartitionConsumer::wake() {
  // Starts a new process if there is none, or if the node of the process is down or paused: that
  // process finds out that it has lost the partition when it goes on.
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
      // Only after a full batch does it read on at once; fewer events are cheaper together, later.
      if (sums_.unread() < kMaxPollRecords) break;
    }
  } while (sums_.unread() > 0 || next_window_close() <= simulation().now() + kPoll);
  process_ = 0;
  if (!due_.empty() && next_window_close() - kPoll < wake_time_)
    wake_at(next_window_close() - kPoll);
}

// Functions that decide on which node the consumer runs.

// A silent node keeps its partitions until its session has timed out. If it is back earlier, it
// goes on with them, as a member of a Kafka group does that has a `group.instance.id`.
NodeId PartitionConsumer::assigned_node() const {
  const ReplicaSet& replicas = shared_.tables.replicas(partition_);
  const Cluster& cluster = shared_.cluster;
  const Time oldest = simulation().now() - shared_.config.session_timeout;
  const NodeId* in_session = std::ranges::find_if(replicas, [&](NodeId n) {
    return cluster.all_heard() || !cluster.condition(n).silent() || cluster.down_since(n) > oldest;
  });
  return in_session == replicas.end() ? kNoNode : *in_session;
}

bool PartitionConsumer::node_is_alive() const {
  return node_ != kNoNode && shared_.cluster[node_].up() &&
         shared_.cluster[node_].life() == incarnation_;
}

// Like in Kafka Streams, a node that takes a partition over has nothing but the log, whether the
// old node crashed or gave the partition away.
bool PartitionConsumer::update_owner() {
  const Cluster& cluster = shared_.cluster;
  const NodeId node = assigned_node();
  if (node == kNoNode) return false;
  if (node == node_ && cluster[node].life() == incarnation_) return cluster[node].up();
  if (node_ != kNoNode) {
    ++moves_;
    ++shared_.counts.moves;
    shared_.counts.read_again += sums_.discard_state();
    update_memory_use();
  }
  node_ = node;
  incarnation_ = cluster[node].life();
  return cluster[node].up();
}

// Functions that add events up.

/// The time that a node works to add up `events` events. It looks up once for all of them, reads
/// each event once, and adds it to each of its windows.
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

// Functions that write sums to dashboards.

Time PartitionConsumer::next_window_close() const {
  return due_.empty() ? kNever : due_.top().ends + shared_.wait_for_late();
}

/// Fetches the top of the heap, and the place behind its end, where the next entry will go.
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

/// If the node is lost before it knows that the dashboard has the sum, its successor writes the sum
/// again, in place of the first.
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

/// Notes that a dashboard now shows `fresh` of the events that are new in a sum.
void PartitionConsumer::record_published(WindowSum& sum, std::uint32_t fresh) {
  EventCounts& counts = shared_.counts;
  ++counts.writes;
  if (sum.late && sum.shown == 0) counts.late += fresh;
  // A late event is old already: it says nothing of how soon the others are seen.
  if (!sum.late && fresh > 0 && sum.shown == 0) {
    counts.freshness.add(simulation().now() - sum.first);
  }
  counts.shown += fresh - sum.shown;
  counts.waiting -= fresh - sum.shown;
  sum.shown = fresh;
}

}  // namespace shardsim
