#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "models/mitigations/hot_keys.h"
#include "models/orders/orders_service.h"
#include "models/store/index_writes.h"
#include "models/store/two_phase_commit.h"
#include "sim/cluster/wait_log.h"

namespace shardsim {

// Keys and routing.

const Orders::OrderTable* Orders::table_partitioned_by(OrdersBy by) const {
  const auto it = std::ranges::find_if(
      tables_, [&](const OrderTable& t) { return t.layout.partitioned_by() == by; });
  return it == tables_.end() ? nullptr : &*it;
}

const Orders::OrderTable* Orders::table_for_id_lookup() const {
  return config_.order_ids == OrderIds::with_shard ? tables_.data()
                                                   : table_partitioned_by(OrdersBy::order);
}

std::uint32_t Orders::salt_count(OrdersBy by, const Order& order) const {
  if (by == OrdersBy::time) return config_.time_shards;
  if (by == OrdersBy::order || split_since_.find(order.customer) == nullptr) return 1;
  return config_.split.into;
}

Key Orders::order_key(const OrderLayout& layout, const Order& order) const {
  const std::uint32_t n = salt_count(layout.partitioned_by(), order);
  if (n == 1) return layout.key(order, 0);
  const bool before = layout.partitioned_by() == OrdersBy::customer &&
                      order.time < *split_since_.find(order.customer);
  return layout.key(order, before ? 0 : static_cast<std::uint32_t>(order.id % n));
}

NodeId Orders::outbox_node_of(const Order& order) const {
  return tables_[0].table->route(order_key(tables_[0].layout, order)).replicas[0];
}

bool Orders::has_time_shard_of_outbox(const OrderTable& t, const Order& order) const {
  return config_.outbox_batching && t.later && t.layout.partitioned_by() == OrdersBy::time &&
         order.time >= Order::kOpening;
}

std::uint32_t Orders::time_shard_of_outbox(NodeId node) const {
  const std::size_t set_size = tables_[0].table->shards().config().replication.nodes_per_shard();
  const std::size_t first_of_set = node.index() / set_size * set_size;
  return static_cast<std::uint32_t>(first_of_set * config_.time_shards / cluster_.size());
}

Key Orders::written_key(const OrderTable& t, const Order& order) const {
  if (!has_time_shard_of_outbox(t, order)) return order_key(t.layout, order);
  const std::uint32_t* shard = time_shard_.find({order.id, 0});
  return t.layout.key(order,
                      shard != nullptr ? *shard : time_shard_of_outbox(outbox_node_of(order)));
}

Route Orders::route_to_order(const OrderTable& order_table, const Order& order) const {
  return {order_table.table, order_key(order_table.layout, order)};
}

Route Orders::route_to_order_or_any_node(const OrderTable* order_table, const Order& order) const {
  return order_table == nullptr ? Route{tables_[0].table, {order.id, hash_integer(order.id)}}
                                : route_to_order(*order_table, order);
}

Route Orders::route_new_order(const Request& request) {
  return route_to_order(tables_[0], Order::from_request(request));
}

Route Orders::route_by_id(const Request& request) {
  return route_to_order_or_any_node(table_for_id_lookup(), Order::from_request(request));
}

Route Orders::route_by_customer(const Request& request) {
  return route_to_order_or_any_node(table_partitioned_by(OrdersBy::customer),
                                    Order::from_request(request));
}

Route Orders::route_by_time(const Request& request) {
  return route_to_order_or_any_node(table_partitioned_by(OrdersBy::time),
                                    Order::from_request(request));
}

std::uint64_t Orders::count_unindexed_orders() const {
  std::uint64_t n = 0;
  placed_.for_each_entry([&](std::uint64_t id, char) {
    const auto has_order = [id](const OrderTable& t) {
      return t.table->has_acknowledged_write({.hash = id, .position = 0});
    };
    n += std::ranges::all_of(tables_, has_order) ? 0 : 1;
  });
  return n;
}

// Reads.

void Orders::page_of_order(const Request& request, CacheablePage& page) {
  const OrderTable* by_id = table_for_id_lookup();
  const OrderTable& t = by_id != nullptr ? *by_id : tables_[0];
  page.set_to_record(*t.table, order_key(t.layout, Order::from_request(request)));
}

void Orders::page_of_customer(const Request& request, CacheablePage& page) {
  page_of_list(request, OrdersBy::customer, page);
}

void Orders::page_of_time_range(const Request& request, CacheablePage& page) {
  page_of_list(request, OrdersBy::time, page);
}

void Orders::page_of_list(const Request& request, OrdersBy by, CacheablePage& page) {
  const OrderTable* t = table_partitioned_by(by);
  const Order order = Order::from_request(request);
  if (t == nullptr) {
    const std::uint64_t topic =
        by == OrdersBy::customer ? order.customer.hash : CacheablePage::kAnyWrite;
    return page.set_to_scan(*tables_[0].table, topic, topic);
  }
  page.table = t->table;
  for (std::uint32_t i = 0; i < salt_count(by, order); ++i)
    page.collections.push_back(t->layout.key(order, i));
  page.id = t->table->shards().partition_key(page.collections.front()).hash;
}

void Orders::performed(const CoordinatedRequest& coordinated, const Reply& reply) {
  const Request& r = coordinated.request();
  CachedPages* const pages = tables_[0].table->cached_pages();
  if (pages != nullptr && reply.is_success() && !only_reads(r.operation))
    pages->log_change(Order::from_request(r).customer.hash);
}

Bytes Orders::record_size_of(const Request& request) const {
  return Bytes{std::max<std::int64_t>(request.value_size.count / config_.records_per_order(), 1)};
}

Task<Reply> Orders::get_order(CoordinatedRequest coordinated) {
  return in_doubt_ > 0 ? get_order_after_in_doubt_wait(coordinated) : read_order_by_id(coordinated);
}

Task<Reply> Orders::get_order_after_in_doubt_wait(CoordinatedRequest coordinated) {
  const Duration waited = co_await wait_for_commit_decision(
      coordinated, {Order::from_request(coordinated.request()).id, 0});
  Reply found = co_await read_order_by_id(coordinated);
  found.parts.queue += waited;
  co_return found;
}

Task<Reply> Orders::read_order_by_id(CoordinatedRequest coordinated) {
  const Request& r = coordinated.request();
  coordinated.attempt->context.reads_recent_data =
      Order::from_request(r).time >= Order::kOpening ? 1 : 0;
  if (const OrderTable* table = table_for_id_lookup()) {
    return table->table->get(coordinated, order_key(table->layout, Order::from_request(r)),
                             r.value_size, config_.records_per_order());
  }
  return tables_[0].table->read(
      coordinated, {.rows = config_.records_per_order(),
                    .row_size = record_size_of(r),
                    .is_point_read = true,
                    .sought_record = order_key(tables_[0].layout, Order::from_request(r))});
}

Task<Reply> Orders::list_orders_by_customer(CoordinatedRequest coordinated) {
  return list_orders(coordinated, OrdersBy::customer);
}

Task<Reply> Orders::list_orders_by_time(CoordinatedRequest coordinated) {
  return list_orders(coordinated, OrdersBy::time);
}

Task<Reply> Orders::list_orders(CoordinatedRequest coordinated, OrdersBy by) {
  const Request& r = coordinated.request();
  const Order order = Order::from_request(r);
  const Key awaited_key = by == OrdersBy::customer ? order.customer : kAnyOrder;
  const Duration waited =
      in_doubt_ > 0 ? co_await wait_for_commit_decision(coordinated, awaited_key) : 0ns;
  ReadQuery query{.rows = std::uint64_t{r.rows} * config_.records_per_order(),
                  .row_size = record_size_of(r)};
  if (by == OrdersBy::customer) {
    query.limit = query.rows;
    query.rows = workload_.orders_of_listed_customer(r) * config_.records_per_order();
  }
  coordinated.attempt->context.reads_recent_data = by == OrdersBy::time ? 1 : 0;
  const OrderTable* table = table_partitioned_by(by);
  if (table != nullptr) {
    const std::uint32_t n = salt_count(by, order);
    // Every list of a customer starts at the same sort key, so splitting a range can't spread it.
    const Order first = by == OrdersBy::customer ? Order{.customer = order.customer} : order;
    for (std::uint32_t i = 0; i < n; ++i) scan_keys_[i] = table->layout.key(first, i);
    query.keys = std::span{scan_keys_}.first(n);
  } else {
    table = tables_.data();
  }
  Reply found = co_await table->table->read(coordinated, query);
  found.parts.queue += waited;
  co_return found;
}

// Writes.

void Orders::writes_of_order(const Request& request, std::vector<Write>& writes) const {
  for (const OrderTable& t : tables_)
    writes.push_back({t.table, written_key(t, Order::from_request(request)), request.value_size});
}

Task<Reply> Orders::place_order(CoordinatedRequest coordinated) {
  const Order order = Order::from_request(coordinated.request());
  if (config_.split.on) split_customer_if_hot(order.customer);
  return write_order(coordinated, order);
}

void Orders::split_customer_if_hot(const Key& customer) {
  const Time now = simulation().now();
  if (!splits_.record_and_check_hot(customer, now) || split_since_.find(customer) != nullptr)
    return;
  // HotKeys sorts the largest customers first. Only the top `split.customers` are split.
  const auto rank =
      std::ranges::find(splits_.current_hot_keys(), customer) - splits_.current_hot_keys().begin();
  if (rank >= config_.split.customers || counts_.split >= config_.split.customers) return;
  split_since_.add(customer) = Order::timestamp_at(now);
  ++counts_.split;
}

Task<Reply> Orders::update_order(CoordinatedRequest coordinated) {
  const Reply found = co_await get_order(coordinated);
  if (!found.is_success()) co_return found;
  const Reply written =
      co_await write_order(coordinated, Order::from_request(coordinated.request()));
  co_return merge_read_and_write_replies(found, written);
}

void Orders::record_committed_order(const CoordinatedRequest& coordinated, const Order& order) {
  if (config_.table_count() > config_.synchronous_table_count())
    write_async_indexes(coordinated, order);
  if (access_of(coordinated.request()) != Access::write) return;  // an update
  // Deduplicate: after a lost reply the client places the same order id again.
  if (const Key id{order.id, 0}; placed_.find(id) == nullptr) {
    placed_.add(id);
    ++counts_.placed;
  }
}

Task<Reply> Orders::write_order(CoordinatedRequest coordinated, Order order) {
  const Bytes size = coordinated.request().value_size;
  const std::uint32_t incarnation = cluster_[coordinated.coordinator].incarnation();
  RowLock lock;
  Reply all;
  if (config_.commit != OrderCommit::one_by_one && cluster_.row_locks() != nullptr) {
    all = co_await tables_[0].table->lock_for_transaction(lock, coordinated,
                                                          order_key(tables_[0].layout, order));
    if (!all.is_success()) co_return all;
  }
  std::uint32_t done = 0;
  for (const OrderTable& t : tables_) {
    if (t.later) continue;
    const Reply one = co_await t.table->put(coordinated, order_key(t.layout, order), size,
                                            config_.records_per_order());
    const bool crashed = cluster_[coordinated.coordinator].incarnation() != incarnation;
    all = one.plus_latency_of(all);
    done += one.is_success() ? 1 : 0;
    if (!one.is_success() || crashed) break;
  }
  if (config_.commit == OrderCommit::one_by_one) {
    if (done > 0 && done < config_.synchronous_table_count()) ++counts_.half_written;
    if (all.is_success()) record_committed_order(coordinated, order);
  } else if (all.is_success() && cluster_[coordinated.coordinator].incarnation() == incarnation) {
    all = (co_await commit_in_two_phases(coordinated, order)).plus_latency_of(all);
  }
  all.partitions_touched = std::max(done, 1u);
  co_return all;
}

struct Orders::Commit final : DistributedTransaction {
  Commit(Orders* of, const CoordinatedRequest& request, const Order& written)
      : system(of), coordinated(request), order(written) {}

  Orders* system;
  CoordinatedRequest coordinated;
  Order order;

  Task<Reply> record_state() override { return system->write_commit_record(coordinated, order); }
  Task<Reply> prepare_others() override {
    return system->write_to_participants(coordinated, order, coordinated.request().value_size,
                                         system->config_.records_per_order());
  }
  Task<Reply> commit_primary() override { return record_state(); }
  Task<Reply> send_decision_to_others() override {
    return system->write_to_participants(coordinated, order, kCommitRecordSize, 1);
  }
  void on_in_doubt() override {
    ++system->counts_.in_doubt;
    system->hold_in_doubt_order_until_coordinator_restarts(order, coordinated.coordinator);
  }
  void on_committed() override { system->record_committed_order(coordinated, order); }
};

Task<Reply> Orders::commit_in_two_phases(CoordinatedRequest coordinated, Order order) {
  Commit commit{this, coordinated, order};
  co_return co_await run_two_phase_commit(cluster_, coordinated.coordinator, commit);
}

Task<Reply> Orders::write_commit_record(const CoordinatedRequest& coordinated, const Order& order) {
  return tables_[0].table->put(coordinated, order_key(tables_[0].layout, order), kCommitRecordSize);
}

Task<Reply> Orders::write_to_participants(CoordinatedRequest coordinated, Order order, Bytes size,
                                          std::uint16_t records) {
  std::array<Write, kOrderPartitionings.size()> writes;
  std::size_t n = 0;
  for (const OrderTable& t : std::span{tables_}.subspan(1)) {
    if (!t.later) writes[n++] = {t.table, order_key(t.layout, order), size, records};
  }
  co_return co_await put_all(coordinated, std::span{writes}.first(n));
}

Process Orders::hold_in_doubt_order_until_coordinator_restarts(Order order, NodeId coordinator) {
  const Time since = simulation().now();
  const std::array<Key, 3> waited_for{{{order.id, 0}, order.customer, kAnyOrder}};
  for (const Key& k : waited_for) ++in_doubt_keys_.add(k);
  ++in_doubt_;
  in_doubt_time_.begin(since);
  while (!cluster_[coordinator].is_up() && cluster_.time_when_node_left(coordinator) == kNever) {
    co_await simulation().until(simulation().now() + kDecisionPollInterval);
  }
  for (const Key& k : waited_for) {
    if (--*in_doubt_keys_.find(k) == 0) in_doubt_keys_.erase(k);
  }
  --in_doubt_;
  in_doubt_time_.end(since, simulation().now());
}

Task<Duration> Orders::wait_for_commit_decision(CoordinatedRequest coordinated, Key awaited_key) {
  const Time from = simulation().now();
  if (in_doubt_keys_.find(awaited_key) == nullptr) co_return 0ns;
  ++counts_.waited;
  const WaitTicket ticket = coordinated.context().waits;
  cluster_.waits().announce_wait(ticket, {WaitCause::crash, kNoNode, from, kNever});
  while (in_doubt_keys_.find(awaited_key) != nullptr &&
         simulation().now() < coordinated.attempt->context.deadline) {
    co_await simulation().until(simulation().now() + kDecisionPollInterval);
  }
  cluster_.waits().record_wait(ticket, {WaitCause::crash, kNoNode, from, simulation().now()});
  co_return simulation().now() - from;
}

void Orders::write_async_indexes(const CoordinatedRequest& coordinated, const Order& order) {
  const NodeId node = config_.outbox_batching ? outbox_node_of(order) : coordinated.coordinator;
  IndexWrites<kOrderPartitionings.size()> writes;
  for (const OrderTable& t : tables_) {
    if (!t.later) continue;
    const Key id{order.id, 0};
    if (has_time_shard_of_outbox(t, order) && time_shard_.find(id) == nullptr)
      time_shard_.add(id) = time_shard_of_outbox(node);
    writes.add(t.table, written_key(t, order), coordinated.request().value_size,
               config_.records_per_order());
  }
  outbox_.deliver_in_background(*coordinated.attempt, node, writes);
}

}  // namespace shardsim
