#include "models/store/migration/chunk_senders.h"

#include <algorithm>
#include <cmath>
#include <deque>
#include <map>
#include <set>
#include <utility>

#include "sim/cluster/run_history.h"
#include "sim/metrics/metric_sink.h"

namespace shardsim {

namespace {
// Delay before resending a chunk that was lost or hit a down node.
constexpr Duration kChunkRetryDelay = 100ms;
// After an instant cutover, the old replicas still forward the writes that were on their way.
constexpr Duration kForwardingAfterInstantMove = 100ms;
// Bounds the cost of choosing a chunk's destination.
constexpr std::ptrdiff_t kMaxComparedFlows = 8;
}  // namespace

ChunkSenders::ChunkSenders(std::span<Rebalancer* const> tables)
    : tables_(tables.begin(), tables.end()),
      streams_(*tables.front()->streams_),
      config_(tables.front()->table_.config) {
  for (Rebalancer* table : tables) {
    const std::vector<Assignment> own = std::exchange(table->assignments_, {});
    assignments_.insert(assignments_.end(), own.begin(), own.end());
  }
  std::ranges::stable_sort(assignments_, {}, &Assignment::sender);
  for (std::size_t i = 0; i < assignments_.size(); ++i) {
    sender_count_ += i == 0 || assignments_[i].sender != assignments_[i - 1].sender ? 1 : 0;
    progress_.push_back({.planned_chunks = assignments_[i].chunks});
  }
  planned_.max_senders = max_concurrent_senders();
  for (const Assignment& a : assignments_) {
    const Rebalancer::Flow& flow = a.table->flows_[a.flow];
    const auto chunks = static_cast<double>(a.chunks);
    planned_.streams.push_back({.sender = a.sender,
                                .destination = flow.destination,
                                .bytes = chunks * static_cast<double>(flow.chunk.count),
                                .paced_s = chunks * seconds(a.table->chunk_send_interval(flow))});
  }
  report_activity_begin(simulation(), Activity::migration, this);
}

Task<char> ChunkSenders::run() {
  started_at_ = simulation().now();
  const std::size_t n = max_concurrent_senders();
  Join<char> all{simulation(), n};
  for (std::size_t i = 0; i < n; ++i) run_senders(all.branch());
  co_await all.first();
  if (config_.rebalance.instant) co_await simulation().delay(kForwardingAfterInstantMove);
  report_activity_end(simulation(), Activity::migration, this);
  co_return 'd';
}

double ChunkSenders::estimate_remaining_s(double done) const {
  double remaining_s = take_turns() ? remaining_s_of_turns()
                                    : seconds(streams_.simulation().now() - started_at_) *
                                          std::max(1 / done - 1, 0.0);
  const auto receive_rate = static_cast<double>(config_.rebalance.receive_throttle.count);
  std::map<NodeId, double> sending_s;
  std::map<NodeId, double> receiving_s;
  for (const Assignment& a : assignments_) {
    const Rebalancer::Flow& flow = a.table->flows_[a.flow];
    if (a.table->is_canceled(flow)) continue;
    const auto chunks = static_cast<double>(a.chunks);
    sending_s[a.sender] += chunks * seconds(a.table->chunk_send_interval(flow));
    if (receive_rate > 0)
      receiving_s[flow.destination] +=
          chunks * static_cast<double>(flow.chunk.count) / receive_rate;
    remaining_s = std::max({remaining_s, sending_s[a.sender], receiving_s[flow.destination]});
  }
  return remaining_s;
}

/// Each sender takes its own time, and the next one begins when a turn ends. Where the turns so far
/// took longer than ChunkTimes explains, as on a busy disk, so will the others.
double ChunkSenders::remaining_s_of_turns() const {
  double expected_so_far_s = 0;
  std::vector<double> remaining_by_sender_s;
  for (std::size_t i = 0; i < assignments_.size(); ++i) {
    const Assignment& a = assignments_[i];
    const Progress& progress = progress_[i];
    if (i == 0 || a.sender != assignments_[i - 1].sender) remaining_by_sender_s.push_back(0);
    const ChunkTimes times = chunk_times_of(a);
    const bool has_begun = a.chunks < progress.planned_chunks;
    if (has_begun) expected_so_far_s += progress.expected_s + times.interval_s + times.latency_s;
    if (a.table->is_canceled(a.table->flows_[a.flow])) continue;
    // With `moves_at_once`, a flow ends when its last chunk has arrived.
    const bool awaits_last_chunk = !has_begun && config_.rebalance.moves_at_once > 0;
    remaining_by_sender_s.back() +=
        static_cast<double>(progress.planned_chunks - progress.applied_chunks) * times.interval_s +
        (awaits_last_chunk ? std::max(times.latency_s - times.interval_s, 0.0) : 0);
  }
  const double so_far_s = turns_s_ + static_cast<double>(active_senders_) *
                                         seconds(streams_.simulation().now() - started_at_);
  std::vector<double> ends_s(planned_.max_senders);
  for (const double sender_s : remaining_by_sender_s) *std::ranges::min_element(ends_s) += sender_s;
  return std::ranges::max(ends_s) * std::fmax(ratio(so_far_s, expected_so_far_s), 1);
}

ChunkTimes ChunkSenders::chunk_times_of(const Assignment& assigned) const {
  const Rebalancer::Flow& flow = assigned.table->flows_[assigned.flow];
  return streams_.chunk_times(assigned.sender, flow.destination, flow.chunk,
                              assigned.table->chunk_send_interval(flow));
}

NodeId ChunkSenders::blocking_node() const {
  for (const Assignment& a : assignments_) {
    const Rebalancer::Flow& flow = a.table->flows_[a.flow];
    if (flow.is_complete() || a.table->is_canceled(flow)) continue;
    const NodeId sender = a.table->choose_sender(flow, a.sender, a.holders);
    for (const NodeId node :
         {flow.destination, sender, a.table->needs_source(flow) ? flow.source : sender}) {
      if (streams_.is_dead(node)) continue;
      if (streams_.is_marked_down(node)) return node;
      if (streams_.is_partitioned(node, flow.destination)) return flow.destination;
    }
  }
  return kNoNode;
}

std::size_t ChunkSenders::max_concurrent_senders() const {
  std::size_t senders = sender_count_;
  const std::size_t nodes_per_shard = config_.replication.nodes_per_shard();
  if (config_.rebalance.one_move_per_shard) {
    std::set<std::size_t> recipients;
    for (const Assignment& a : assignments_)
      recipients.insert(a.table->flows_[a.flow].destination.index() / nodes_per_shard);
    senders = std::min(senders, recipients.size() * nodes_per_shard);
  }
  const std::size_t limit = config_.rebalance.moves_at_once * nodes_per_shard;
  return limit == 0 ? senders : std::min(senders, limit);
}

Process ChunkSenders::run_senders(Join<char>::Branch done) {
  while (!is_interrupted() && next_assignment_ < assignments_.size()) {
    const std::size_t first = next_assignment_;
    while (next_assignment_ < assignments_.size() &&
           assignments_[next_assignment_].sender == assignments_[first].sender) {
      ++next_assignment_;
    }
    ++active_senders_;
    for (Rebalancer* table : tables_) {
      std::size_t& peak = table->log_.back().most_at_once;
      peak = std::max(peak, active_senders_);
    }
    turns_s_ -= seconds(simulation().now() - started_at_);
    co_await run_sender(first, next_assignment_ - first);
    turns_s_ += seconds(simulation().now() - started_at_);
    --active_senders_;
  }
  done.answer('d');
}

Task<char> ChunkSenders::run_sender(std::size_t first, std::size_t count) {
  const std::size_t turn = started_senders_++;
  std::deque<Assignment*> left;
  for (std::size_t i = 0; i < count; ++i) left.push_back(&assignments_[first + (turn + i) % count]);
  const Time start = simulation().now() + left.front()->table->draw_start_delay(*left.front());
  Time& next_send = streams_[left.front()->sender].next_send;
  next_send = std::max(next_send, start);

  Permits in_flight{simulation(), kMaxChunksInFlight};
  for (std::size_t deferred = 0; !is_interrupted() && !left.empty();) {
    Assignment* const next = take_next(left, deferred > 0);
    if (const bool sent = co_await send_assigned_chunks(next, &in_flight); !sent) {
      // A node is down: try the other flows first.
      left.push_back(next);
      if (++deferred < left.size()) continue;
      co_await simulation().delay(kChunkRetryDelay);
      turns_s_ -= seconds(kChunkRetryDelay);
      deferred = 0;
      continue;
    }
    deferred = 0;
    if (next->chunks > 0) {
      left.push_back(next);
      continue;
    }
    // Taking all permits waits for the chunks in flight. With moves_at_once, do so after each flow.
    if (config_.rebalance.moves_at_once == 0) continue;
    for (std::size_t n = 0; n < kMaxChunksInFlight; ++n) co_await in_flight.take();
    for (std::size_t n = 0; n < kMaxChunksInFlight; ++n) in_flight.give_back();
  }
  // The chunks in flight return their permits to `in_flight`, which must still exist.
  for (std::size_t n = 0; n < kMaxChunksInFlight; ++n) co_await in_flight.take();
  co_return 'd';
}

ChunkSenders::Assignment* ChunkSenders::take_next(std::deque<Assignment*>& left,
                                                  bool is_any_blocked) {
  auto chosen = left.begin();
  if (config_.rebalance.receive_throttle.count > 0 && !is_any_blocked) {
    chosen = std::ranges::min_element(
        left.begin(), left.begin() + std::min(std::ssize(left), kMaxComparedFlows), {},
        [&](const Assignment* a) {
          return std::max(streams_[a->table->flows_[a->flow].destination].next_receive,
                          simulation().now());
        });
  }
  Assignment* const next = *chosen;
  left.erase(chosen);
  return next;
}

Task<bool> ChunkSenders::send_assigned_chunks(Assignment* assigned, Permits* in_flight) {
  Rebalancer& table = *assigned->table;
  Rebalancer::Flow& flow = table.flows_[assigned->flow];
  bool is_blocked = false;
  while (assigned->chunks > 0 && !is_interrupted()) {
    if (table.is_canceled(flow)) {
      assigned->chunks = 0;
      break;
    }
    const NodeId sender = table.choose_sender(flow, assigned->sender, assigned->holders);
    is_blocked = !table.can_send(flow, sender);
    if (is_blocked) break;
    co_await in_flight->take();
    co_await streams_.wait_for_throttles(sender, flow.destination, flow.chunk,
                                         table.chunk_send_interval(flow));
    send_chunk(assigned, Rebalancer::begin_chunk(flow, sender, assigned->holders), in_flight);
    --assigned->chunks;
    if (config_.rebalance.receive_throttle.count > 0) break;
  }
  co_await simulation().until(std::max(streams_[assigned->sender].next_send, simulation().now()));
  co_return !is_blocked;
}

Process ChunkSenders::send_chunk(const Assignment* assigned, Rebalancer::Chunk chunk,
                                 Permits* in_flight) {
  Rebalancer* const table = assigned->table;
  const std::size_t flow_index = assigned->flow;
  const Rebalancer::Flow& flow = table->flows_[flow_index];
  for (bool is_due = true;;) {
    if (is_due) {
      if (const bool applied = co_await table->try_send_chunk(flow_index, chunk); applied) {
        Progress& progress = progress_[static_cast<std::size_t>(assigned - assignments_.data())];
        ++progress.applied_chunks;
        progress.expected_s += chunk_times_of(*assigned).interval_s;
        if (simulation().history() != nullptr)
          simulation().history()->chunk_applied(this, flow.chunk);
        break;
      }
    }
    if (is_interrupted() || table->is_canceled(flow)) break;
    ++table->log_.back().retries;
    co_await simulation().delay(kChunkRetryDelay);
    chunk.sender = table->choose_sender(flow, chunk.sender, chunk.holders);
    is_due = table->can_send(flow, chunk.sender);
    if (is_due) {
      co_await streams_.wait_for_throttles(chunk.sender, flow.destination, flow.chunk,
                                           table->chunk_send_interval(flow));
    }
  }
  in_flight->give_back();
}

}  // namespace shardsim
