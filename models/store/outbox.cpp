#include "models/store/outbox.h"

#include <bit>
#include <utility>

#include "models/store/records/collections.h"
#include "sim/cluster/run_history.h"
#include "sim/engine/frame_allocator.h"

namespace shardsim {

namespace {
/// Bounds how long a batch blocks a core, and keeps a message's record count within 16 bits even
/// if 64 copies of each record go to the same node.
constexpr std::uint32_t kMaxOutboxBatchRecords = 1000;
}  // namespace

Outbox::Outbox(Service& service, Duration interval, bool is_batching)
    : service_(service), interval_(interval), is_batching_(is_batching) {
  service.cluster_.counters().call_when_warmup_ends([this] { lag_.begin_measurement(); });
}

Time Outbox::next_poll_time(NodeId node) const {
  // Stagger the nodes' polls across the interval.
  const auto interval = static_cast<std::uint64_t>(interval_.count());
  const Duration first{
      static_cast<std::int64_t>(uniform_int_below(hash_integer(node.value), interval))};
  const auto before = (simulation().now() - kStart + interval_ - first) / interval_;
  return kStart + first + before * interval_;
}

Task<Duration> Outbox::deliver_writes_with_retries(Attempt* attempt, NodeId node,
                                                   std::span<const Write> writes,
                                                   bool is_acknowledged) {
  *attempt = Service::make_background_attempt(*attempt);
  const Time written = simulation().now();
  report_activity_begin(simulation(), Activity::index_update, attempt);
  ++pending_;
  lag_.begin(written);
  FrameVector<PendingWrites::Entry> pending(simulation().coroutine_frame_pool());
  if (is_acknowledged) {
    pending.reserve(std::bit_ceil(writes.size()));  // few sizes, so that the pool reuses them
    for (const Write& write : writes)
      write.table->add_pending_write(pending.emplace_back(), write.key);
  }
  if (is_batching_) {
    if (is_router(node)) node = node_behind_router(attempt->request);
    Join<bool> all{simulation(), writes.size()};
    for (std::size_t i = 0; i < writes.size(); ++i)
      write_in_batches(attempt, node, &writes[i], is_acknowledged ? &pending[i] : nullptr,
                       all.branch());
    co_await all.first();
  } else {
    co_await simulation().until(next_poll_time(node));
    for (std::size_t i = 0; i < writes.size(); ++i) {
      co_await service_.put_with_retries(attempt, writes[i], interval_);
      if (is_acknowledged) writes[i].table->pending_.remove(pending[i]);
    }
  }
  report_activity_end(simulation(), Activity::index_update, attempt);
  --pending_;
  co_return lag_.end(written, simulation().now());
}

// Batching.

NodeId Outbox::node_behind_router(const Request& request) const {
  Route route = service_.home(request);
  route.refresh_replicas();
  return route.replicas[0];
}

Process Outbox::write_in_batches(Attempt* attempt, NodeId node, const Write* write,
                                 const PendingWrites::Entry* pending, Join<bool>::Branch done) {
  for (Duration pause = interval_;; pause = Service::next_backoff(pause, interval_)) {
    QueuedWrite queued{.outbox = this, .node = node, .attempt = attempt, .records = write->records};
    if (const NodeId sender = co_await queued; sender != kNoNode) {
      const Route route{write->table, write->key};
      const CoordinatedRequest coordinated{
          .attempt = attempt, .route = &route, .coordinator = sender};
      const Reply reply =
          co_await write->table->put(coordinated, write->key, write->size, write->records);
      if (reply.is_success()) break;
    }
    ++attempt->number;
    // The wait for the next poll completes the pause.
    co_await simulation().until(simulation().now() + pause - interval_);
  }
  if (pending != nullptr) write->table->pending_.remove(*pending);
  done.answer(true);
}

void Outbox::QueuedWrite::await_suspend(std::coroutine_handle<> suspended) {
  process = suspended;
  if (node.index() >= outbox->queues_.size()) outbox->queues_.resize(node.index() + 1);
  Queue& queue = outbox->queues_[node.index()];
  if (QueuedWrite* const previous = std::exchange(queue.last, this)) {
    previous->next = this;
  } else {
    queue.first = this;
    outbox->send_queue_at_next_poll(node);
  }
}

Process Outbox::send_queue_at_next_poll(NodeId node) {
  co_await simulation().until(next_poll_time(node));
  QueuedWrite* write = std::exchange(queues_[node.index()], {}).first;
  const NodeId sender = choose_sender(node, write->attempt->request.zone);
  while (write != nullptr) write = send_batch(write, sender);
}

NodeId Outbox::choose_sender(NodeId node, ZoneId observer) const {
  const Cluster& cluster = service_.cluster_;
  for (std::size_t i = 0; i < cluster.size(); ++i) {
    const NodeId sender{static_cast<std::uint32_t>((node.index() + i) % cluster.size())};
    if (cluster[sender].is_up() && cluster.is_believed_up(observer, sender) &&
        cluster.time_when_node_left(sender) == kNever)
      return sender;
  }
  return kNoNode;
}

Outbox::QueuedWrite* Outbox::send_batch(QueuedWrite* first, NodeId sender) {
  for (const auto& table : service_.all_tables()) table->begin_batch();
  // Only the operations of one attempt share messages, so all writes continue the first one's
  // attempt. Each keeps its own operation and client zone, which inserts and caches depend on.
  Attempt batch = *first->attempt;
  QueuedWrite* write = first;
  for (std::uint32_t records = 0; write != nullptr;) {
    records += write->records;
    if (records > kMaxOutboxBatchRecords && write != first) break;
    Attempt& attempt = *write->attempt;
    attempt.request.id = batch.request.id;
    attempt.number = batch.number;
    attempt.part = batch.part;
    attempt.context.second = batch.context.second;
    attempt.steps = batch.steps;
    write->sender = sender;
    // Resuming may end the QueuedWrite, but not its attempt: no put succeeds before it is sent.
    std::exchange(write, write->next)->process.resume();
    batch.steps = attempt.steps;
  }
  for (const auto& table : service_.all_tables()) table->send_batches();
  return write;
}

}  // namespace shardsim
