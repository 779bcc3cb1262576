// The part of Service that accesses several records, in parallel or in the background.
#include <algorithm>
#include <chrono>

#include "models/store/access/parallel_accesses.h"
#include "models/store/records/request_sizes.h"
#include "models/store/service.h"

namespace shardsim {

Task<Reply> Service::execute_multi_key_request(const CoordinatedRequest& coordinated,
                                               Table& table) {
  return scatter_gather(coordinated, &table);
}

Task<Reply> Service::scatter_gather(CoordinatedRequest coordinated, Table* table) {
  const Request& r = coordinated.request();
  Join<Reply> all{simulation(), r.rows};
  table->begin_batch();
  for (std::uint32_t i = 0; i < r.rows; ++i) {
    const Key key = i == 0 ? r.key : input_.workload.further_key(r, i);
    if (is_write_access(access_of(r))) {
      start_in_parallel(*this, table->put(coordinated, key, r.written_size()), all.branch());
    } else if (table->cached_pages() == nullptr) {
      start_in_parallel(*this, table->get(coordinated, key, r.value_size), all.branch());
    } else if (auto missed =
                   table->cached_pages()->read_part(*coordinated.attempt, key, 1, all.branch())) {
      start_in_parallel(*this, table->get(coordinated, key, r.value_size), std::move(*missed));
    }
  }
  const std::uint32_t partitions = table->send_batches();
  // A key gets no answer if the read that it has joined gets none.
  if (const Joined how = co_await all.first(); how != Joined::reached)
    co_return Reply{.failure = Failure::timeout};
  Reply reply = merge_parallel_replies(all.answers());
  reply.partitions_touched = partitions;
  co_return reply;
}

Task<Reply> Service::put_all(CoordinatedRequest coordinated, std::span<const Write> writes) {
  const std::size_t n = writes.size();
  Join<Reply> all{simulation(), n};
  for (const Write& w : writes) w.table->begin_batch();
  for (const Write& w : writes)
    start_in_parallel(*this, w.table->put(coordinated, w.key, w.size, w.records), all.branch());
  for (const Write& w : writes) w.table->send_batches();
  co_await all.first();
  Reply reply = merge_parallel_replies(all.answers());
  reply.partitions_touched = static_cast<std::uint32_t>(n);
  co_return reply;
}

bool Service::choose_replica_to_send_write(const Attempt& attempt, Route& source,
                                           NodeId& from) const {
  source.refresh_replicas();
  // The node may have crashed without being marked down yet.
  return source.table->choose_coordinator(attempt, source, false, from) && cluster_[from].is_up();
}

Duration Service::next_backoff(Duration pause, Duration initial_backoff) {
  // Back off exponentially, or an overloaded store would never recover.
  constexpr Duration kMaxBackoff = std::chrono::seconds{10};
  return std::max(initial_backoff, std::min(2 * pause, kMaxBackoff));
}

Task<std::uint32_t> Service::put_with_retries(Attempt* attempt, Write write,
                                              Duration initial_backoff, Route* source) {
  Route route{write.table, write.key};
  Duration pause = initial_backoff;
  for (std::uint32_t tries = 1;; ++tries) {
    NodeId from{kNoNode};
    NodeId node{kNoNode};
    route.refresh_replicas();
    bool there = write.table->choose_coordinator(*attempt, route, false, node) &&
                 (source == nullptr ? cluster_[node].is_up()
                                    : choose_replica_to_send_write(*attempt, *source, from));
    if (there && source != nullptr) {
      // A background write takes the same coordinator CPU time as a client's write.
      const DrawKey draw = random_draw_key_for(
          attempt->random_draw_key(attempt->next_table_operation_number()), DrawFor::coordination);
      const Duration work = cluster_.config().node.service.coordinate.draw(service_.bits(draw).a);
      there = co_await cluster_.network().send(from, node, kClientMessageHeader + write.size,
                                               network_random_.bits(draw).a, &attempt->context);
      if (there) {
        write.table->prefetch(write.key);
        cluster_.work().charge(attempt->context.origin, ServiceCost::coordinate, work);
        there = co_await cluster_[node].serve(work, &attempt->context);
      }
    }
    if (there) {
      const CoordinatedRequest coordinated{
          .attempt = attempt, .route = &route, .coordinator = node};
      there = (co_await write.table->put(coordinated, write.key, write.size, write.records))
                  .is_success();
      if (there) co_return tries;
    }
    ++attempt->number;
    attempt->failed = node;  // retry on another node
    co_await simulation().until(simulation().now() + pause);
    pause = next_backoff(pause, initial_backoff);
  }
}

}  // namespace shardsim
