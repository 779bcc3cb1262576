#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "models/mitigations/hot_keys.h"
#include "models/mitigations/key_map.h"
#include "models/orders/order_layout.h"
#include "models/store/index_writes.h"
#include "models/store/operation_rows.h"
#include "models/store/outbox.h"
#include "models/store/two_phase_commit.h"
#include "models/systems.h"
#include "sim/cluster/system_fit.h"
#include "sim/cluster/system_report.h"
#include "sim/cluster/wait_log.h"
#include "sim/cluster/workload.h"
#include "sim/engine/error.h"
#include "sim/engine/memory.h"
#include "sim/metrics/metric_sink.h"
#include "sim/metrics/open_times.h"

namespace shardsim {

namespace {

/// Turns requests whose keys are customers into requests for orders.
class OrdersWorkload final : public DerivedWorkload {
 public:
  OrdersWorkload(std::unique_ptr<Workload> customers, const WorkloadInput& input,
                 const OrdersConfig& config);

  std::string_view needs_every_request() const override;
  std::optional<std::uint64_t> last_rank() const override;

  // One function per operation, which sets a request's target order or its row count.
  void draw_new_order(Request& request, RandomBits bits);
  void draw_existing_order(Request& request, RandomBits bits);
  void set_customer_list_size(Request& request, RandomBits bits);
  void set_range_query_size(Request& request, RandomBits bits);
  void set_batch_query_size(Request& request, RandomBits bits);

 protected:
  void shape(Request& request) override;

 private:
  void cap_rows_at_existing_orders(Request& request, std::uint32_t max_rows) const;
  RandomBits draw_random_bits_for_request(RequestId request);

  OrdersConfig config_;
  RandomStream stream_;
  RequestId next_request_{UINT64_MAX};  ///< predicted id of the next request
  RandomBits next_bits_{};              ///< random bits drawn in advance for next_request_
  KeyMap<std::uint32_t> placed_by_;     ///< orders placed in this run, per customer
  std::uint64_t all_placed_{};          ///< total number of orders placed in this run
  std::vector<Order> placed_;           ///< the last recent_orders orders, as a ring buffer
  std::size_t next_{};   ///< index of the oldest entry of placed_, which is overwritten next
  bool own_customer_{};  ///< whether the last request kept the customer that the workload drew
};

/// Counters of the orders system since the end of the warm-up. describe_order_metrics() documents
/// each.
struct OrderCounts {
  std::uint64_t placed{};
  std::uint64_t half_written{};
  std::uint64_t in_doubt{};
  /// Longest time an order was in doubt (two-phase commit); kForever if it still is.
  Duration longest_doubt{};
  std::uint64_t waited{};
  std::uint64_t split{};
};

/// The index backlog at the end of a run.
struct OrderBacklog {
  std::uint64_t in_outbox{};      ///< how many orders have writes that wait in the outbox
  std::uint64_t without_entry{};  ///< how many acknowledged orders are missing in an index
};

/// Writes the metrics of the `orders` system, with their descriptions, to `sink`.
void describe_order_metrics(const OrderCounts& counts, const OrderBacklog& backlog,
                            const KaplanMeier& lag, MetricSink& sink) {
  sink.integer("placed", counts.placed, "Orders that were placed and acknowledged.");
  sink.more_is_better();
  sink.integer("half_written", counts.half_written,
               "Orders written to only some of their tables, because the coordinator crashed or a "
               "write was rejected; an index is missing them.");
  sink.called("the number of orders that are half written", "", "half-written orders");
  sink.mark_as_harm({HarmKind::incomplete_writes, "half-written orders"});
  sink.integer("in_doubt", counts.in_doubt,
               "Orders in doubt: the coordinator crashed during the prepare phase, so they are "
               "neither committed nor aborted until it recovers.");
  sink.called("the number of orders in doubt", "", "orders in doubt");
  sink.number("longest_doubt_s",
              counts.longest_doubt == kForever ? kInfinite : seconds(counts.longest_doubt),
              "Longest time that an order was in doubt.", kLatency);
  sink.integer("waited_for_doubt", counts.waited, "Reads that blocked on an in-doubt order.");
  sink.integer("split_customers", counts.split,
               "Customers whose new orders are split over several partition keys.");
  sink.integer("index_backlog", backlog.in_outbox,
               "Writes pending in the outbox at the end of the run.");
  sink.called("the index backlog");
  sink.mark_as_background_work(Background::backlog, "index backlog");
  sink.integer("without_entry", backlog.without_entry,
               "Acknowledged orders not yet in every index at the end of the run.");
  describe_lag("index_lag_us", lag,
               "Time from an order's acknowledgment until all indexes have it.", sink,
               "all indexes have an order", "p99 index lag");
}

constexpr std::array<OrdersBy, 3> kOrderPartitionings{OrdersBy::customer, OrdersBy::order,
                                                      OrdersBy::time};

/// The name of the table partitioned by `by`. An index is named after its setting.
const char* name_of_order_table(const OrdersConfig& config, OrdersBy by) {
  constexpr std::array kIndexes{"by_customer", "by_order", "by_time"};
  return by == config.partition_by ? "orders" : kIndexes[static_cast<std::size_t>(by)];
}

/// The orders system: a primary table and up to two global secondary indexes, each partitioned by
/// customer, order id or time. A query uses the table partitioned by its property, or falls back to
/// scatter-gather.
class Orders final : public ServiceByRows<Orders> {
 public:
  using Row = OperationRow<Orders, OrdersConfig, void (OrdersWorkload::*)(Request&, RandomBits)>;
  static const Row kOperations[];

  Orders(const StoreConfig& store, const OrdersConfig& config, const SystemInput& input)
      : ServiceByRows(input, store, orders.operations),
        config_(config),
        splits_({.share = config.split.share, .window = config.split.window}),
        outbox_(*this, config.outbox_interval, config.outbox_batching) {
    add_order_table(input.workload, config.partition_by, false);
    for (const OrdersBy by : kOrderPartitionings) {
      if (by == config.partition_by || config.index_kind(by) == OrderIndex::local) continue;
      add_order_table(input.workload, by, config.index_kind(by) == OrderIndex::later);
    }
    cluster_.counters().add_without_warmup_reset(
        [this] { return view_struct_as_load_counters(counts_); });
    cluster_.counters().call_when_warmup_ends([this] {
      counts_ = {.split = counts_.split};
      in_doubt_time_.begin_measurement();
    });
  }

  void report(SystemReport& report) const override {
    Service::report(report);
    report.diverted = true;  // not all requests are routed by their customer
  }
  void describe_metrics(MetricSink& sink) const override {
    OrderCounts counts = counts_;
    counts.longest_doubt =
        in_doubt_time_.distribution_at(cluster_.simulation().now()).max_duration().value_or(0ns);
    describe_order_metrics(counts, {outbox_.pending_record_count(), count_unindexed_orders()},
                           outbox_.lag_including_pending(), sink);
  }
  std::vector<HeldCopy> copies_of(const Request& request) const override {
    std::vector<HeldCopy> all;
    for (std::uint32_t i = 0; i < tables_.size(); ++i) {
      const Key record_key = written_key(tables_[i], Order::from_request(request));
      for (HeldCopy& copy : tables_[i].table->shards().replica_versions_of(record_key)) {
        copy.table = i;
        all.push_back(copy);
      }
    }
    return all;
  }

 protected:
  std::string name_of_partition_key(const Table& table, const Key& /*record*/,
                                    const Request& request) const override {
    const Order order = Order::from_request(request);
    const OrdersBy by = tables_[table.number()].layout.partitioned_by();
    if (by == OrdersBy::customer) return name_of_workload_key(order.customer);
    if (by == OrdersBy::order) return fmt::format("order {:016x}", order.id);
    const auto bucket = static_cast<std::uint64_t>(config_.time_bucket.count());
    return fmt::format("time bucket {}",
                       static_cast<std::int64_t>(order.time / bucket - Order::kOpening / bucket));
  }

 private:
  /// The primary table or a global index. Each holds every order.
  struct OrderTable {
    OrderLayout layout;
    std::unique_ptr<PastOrders> past;  ///< the orders that the table has when the run begins
    Table* table{};
    /// Whether the table is updated asynchronously from the outbox.
    bool later{};
  };

  void add_order_table(const Workload& customers, OrdersBy by, bool is_asynchronous) {
    const OrderLayout layout{config_, by};
    auto past = std::make_unique<PastOrders>(customers, config_, layout);
    Table& table = add_table(name_of_order_table(config_, by), *past, customers.mean_value_size(),
                             layout.scheme());
    table.count_inserts_of(operation_named("place"));
    tables_.push_back({layout, std::move(past), &table, is_asynchronous});
  }

  // Keys and routing.

  /// The table partitioned by `by`, or null.
  const OrderTable* table_partitioned_by(OrdersBy by) const {
    const auto it = std::ranges::find_if(
        tables_, [&](const OrderTable& t) { return t.layout.partitioned_by() == by; });
    return it == tables_.end() ? nullptr : &*it;
  }
  /// The table in which an order is found by its id alone; null if there is none.
  const OrderTable* table_for_id_lookup() const {
    return config_.order_ids == OrderIds::with_shard ? tables_.data()
                                                     : table_partitioned_by(OrdersBy::order);
  }
  /// The current number of partition keys for this order's customer or time bucket.
  std::uint32_t salt_count(OrdersBy by, const Order& order) const {
    if (by == OrdersBy::time) return config_.time_shards;
    if (by == OrdersBy::order || split_since_.find(order.customer) == nullptr) return 1;
    return config_.split.into;
  }
  /// The key of an order in a table. Orders placed before their customer was split keep salt 0.
  Key order_key(const OrderLayout& layout, const Order& order) const {
    const std::uint32_t n = salt_count(layout.partitioned_by(), order);
    if (n == 1) return layout.key(order, 0);
    const bool before = layout.partitioned_by() == OrdersBy::customer &&
                        order.time < *split_since_.find(order.customer);
    return layout.key(order, before ? 0 : static_cast<std::uint32_t>(order.id % n));
  }
  /// The node whose batches carry an order's index entries: the first replica of the order.
  NodeId outbox_node_of(const Order& order) const {
    return tables_[0].table->route(order_key(tables_[0].layout, order)).replicas[0];
  }
  /// Whether the order's time shard in this table is that of its outbox. A range reads all time
  /// shards, so any of them may store an entry, and a node's whole batch can go to one.
  bool has_time_shard_of_outbox(const OrderTable& t, const Order& order) const {
    return config_.outbox_batching && t.later && t.layout.partitioned_by() == OrdersBy::time &&
           order.time >= Order::kOpening;
  }
  /// Spreads the nodes, or the dedicated replica sets, evenly over the time shards.
  std::uint32_t time_shard_of_outbox(NodeId node) const {
    const std::size_t set_size = tables_[0].table->shards().config().replication.nodes_per_shard();
    const std::size_t first_of_set = node.index() / set_size * set_size;
    return static_cast<std::uint32_t>(first_of_set * config_.time_shards / cluster_.size());
  }
  /// The key under which a table stores an order.
  Key written_key(const OrderTable& t, const Order& order) const {
    if (!has_time_shard_of_outbox(t, order)) return order_key(t.layout, order);
    const std::uint32_t* shard = time_shard_.find({order.id, 0});
    return t.layout.key(order,
                        shard != nullptr ? *shard : time_shard_of_outbox(outbox_node_of(order)));
  }
  Route route_to_order(const OrderTable& order_table, const Order& order) const {
    return {order_table.table, order_key(order_table.layout, order)};
  }
  /// Routes to the order's record in table `order_table`. If `order_table` is null, the request is
  /// a scatter-gather, which any node may coordinate.
  Route route_to_order_or_any_node(const OrderTable* order_table, const Order& order) const {
    return order_table == nullptr ? Route{tables_[0].table, {order.id, hash_integer(order.id)}}
                                  : route_to_order(*order_table, order);
  }
  Route route_new_order(const Request& request) {
    return route_to_order(tables_[0], Order::from_request(request));
  }
  Route route_by_id(const Request& request) {
    return route_to_order_or_any_node(table_for_id_lookup(), Order::from_request(request));
  }
  Route route_by_customer(const Request& request) {
    return route_to_order_or_any_node(table_partitioned_by(OrdersBy::customer),
                                      Order::from_request(request));
  }
  Route route_by_time(const Request& request) {
    return route_to_order_or_any_node(table_partitioned_by(OrdersBy::time),
                                      Order::from_request(request));
  }

  /// How many acknowledged orders are missing in one of the tables.
  std::uint64_t count_unindexed_orders() const {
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

  void page_of_order(const Request& request, CacheablePage& page) {
    const OrderTable* by_id = table_for_id_lookup();
    const OrderTable& t = by_id != nullptr ? *by_id : tables_[0];
    page.set_to_record(*t.table, order_key(t.layout, Order::from_request(request)));
  }
  template <OrdersBy By>
  void page_of_list(const Request& request, CacheablePage& page) {
    const OrderTable* t = table_partitioned_by(By);
    const Order order = Order::from_request(request);
    if (t == nullptr) {
      const std::uint64_t topic =
          By == OrdersBy::customer ? order.customer.hash : CacheablePage::kAnyWrite;
      return page.set_to_scan(*tables_[0].table, topic, topic);
    }
    page.table = t->table;
    for (std::uint32_t i = 0; i < salt_count(By, order); ++i)
      page.collections.push_back(t->layout.key(order, i));
    page.id = t->table->shards().partition_key(page.collections.front()).hash;
  }

  void performed(const CoordinatedRequest& coordinated, const Reply& reply) override {
    const Request& r = coordinated.request();
    CachedPages* const pages = tables_[0].table->cached_pages();
    if (pages != nullptr && reply.is_success() && !only_reads(r.operation))
      pages->log_change(Order::from_request(r).customer.hash);
  }

  std::uint32_t records_to_read(const Request& request) const {
    return request.rows * config_.records_per_order();
  }
  Bytes record_size_of(const Request& request) const {
    return Bytes{std::max<std::int64_t>(request.value_size.count / config_.records_per_order(), 1)};
  }

  // Reads an order by id, first waiting if it is in doubt. Orders are rarely in doubt, and while
  // none is, no extra coroutine is needed.
  Task<Reply> get_order(CoordinatedRequest coordinated) {
    return in_doubt_ > 0 ? get_order_after_in_doubt_wait(coordinated)
                         : read_order_by_id(coordinated);
  }

  Task<Reply> get_order_after_in_doubt_wait(CoordinatedRequest coordinated) {
    const Duration waited = co_await wait_for_commit_decision(
        coordinated, {Order::from_request(coordinated.request()).id, 0});
    Reply found = co_await read_order_by_id(coordinated);
    found.parts.queue += waited;
    co_return found;
  }

  Task<Reply> read_order_by_id(CoordinatedRequest coordinated) {
    const Request& r = coordinated.request();
    if (const OrderTable* table = table_for_id_lookup()) {
      return table->table->get(coordinated, order_key(table->layout, Order::from_request(r)),
                               r.value_size, config_.records_per_order());
    }
    return tables_[0].table->scan_all(coordinated, config_.records_per_order(), record_size_of(r));
  }

  Task<Reply> list_orders_by_customer(CoordinatedRequest coordinated) {
    return list_orders(coordinated, OrdersBy::customer);
  }
  Task<Reply> list_orders_by_time(CoordinatedRequest coordinated) {
    return list_orders(coordinated, OrdersBy::time);
  }
  /// Lists the orders of the request's customer or time bucket.
  Task<Reply> list_orders(CoordinatedRequest coordinated, OrdersBy by) {
    const Request& r = coordinated.request();
    const Order order = Order::from_request(r);
    const Key awaited_key = by == OrdersBy::customer ? order.customer : kAnyOrder;
    const Duration waited =
        in_doubt_ > 0 ? co_await wait_for_commit_decision(coordinated, awaited_key) : 0ns;
    Reply found;
    if (const OrderTable* table = table_partitioned_by(by)) {
      const std::uint32_t n = salt_count(by, order);
      // Every list of a customer starts at the same sort key, so splitting a range can't spread it.
      const Order first = by == OrdersBy::customer ? Order{.customer = order.customer} : order;
      for (std::uint32_t i = 0; i < n; ++i) scan_keys_[i] = table->layout.key(first, i);
      found = co_await table->table->scan_partitions_of_keys(
          coordinated, std::span{scan_keys_}.first(n), records_to_read(r), record_size_of(r));
    } else {
      found =
          co_await tables_[0].table->scan_all(coordinated, records_to_read(r), record_size_of(r));
    }
    found.parts.queue += waited;
    co_return found;
  }

  // Writes.

  void writes_of_order(const Request& request, std::vector<Write>& writes) const {
    for (const OrderTable& t : tables_)
      writes.push_back({t.table, written_key(t, Order::from_request(request)), request.value_size});
  }

  Task<Reply> place_order(CoordinatedRequest coordinated) {
    const Order order = Order::from_request(coordinated.request());
    if (config_.split.on) split_customer_if_hot(order.customer);
    return write_order(coordinated, order);
  }

  void split_customer_if_hot(const Key& customer) {
    const Time now = simulation().now();
    if (!splits_.record_and_check_hot(customer, now) || split_since_.find(customer) != nullptr)
      return;
    // HotKeys sorts the largest customers first. Only the top `split.customers` are split.
    const auto rank = std::ranges::find(splits_.current_hot_keys(), customer) -
                      splits_.current_hot_keys().begin();
    if (rank >= config_.split.customers || counts_.split >= config_.split.customers) return;
    split_since_.add(customer) = Order::timestamp_at(now);
    ++counts_.split;
  }

  Task<Reply> update_order(CoordinatedRequest coordinated) {
    const Reply found = co_await get_order(coordinated);
    if (!found.is_success()) co_return found;
    const Reply written =
        co_await write_order(coordinated, Order::from_request(coordinated.request()));
    co_return merge_read_and_write_replies(found, written);
  }

  /// Called once all synchronous tables have the order. Starts the asynchronous index writes and
  /// counts a new order.
  void record_committed_order(const CoordinatedRequest& coordinated, const Order& order) {
    if (config_.table_count() > config_.synchronous_table_count())
      write_async_indexes(coordinated, order);
    if (access_of(coordinated.request()) != Access::write) return;  // an update
    // Deduplicate: after a lost reply the client places the same order id again.
    if (const Key id{order.id, 0}; placed_.find(id) == nullptr) {
      placed_.add(id);
      ++counts_.placed;
    }
  }

  /// Writes an order to each synchronous table in sequence. Under two-phase commit the writes take
  /// effect only after run_two_phase_commit(), and the order's row lock is held until then.
  Task<Reply> write_order(CoordinatedRequest coordinated, Order order) {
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

  /// An order as a DistributedTransaction of the primary table and the synchronous indexes.
  struct Commit final : DistributedTransaction {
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
  Task<Reply> commit_in_two_phases(CoordinatedRequest coordinated, Order order) {
    Commit commit{this, coordinated, order};
    co_return co_await run_two_phase_commit(cluster_, coordinated.coordinator, commit);
  }
  /// Writes the transaction state (begun, decided or done) next to the order, for the coordinator's
  /// crash recovery.
  Task<Reply> write_commit_record(const CoordinatedRequest& coordinated, const Order& order) {
    return tables_[0].table->put(coordinated, order_key(tables_[0].layout, order),
                                 kCommitRecordSize);
  }
  /// Writes in parallel to all participants except the primary table.
  Task<Reply> write_to_participants(CoordinatedRequest coordinated, Order order, Bytes size,
                                    std::uint16_t records) {
    std::array<Write, kOrderPartitionings.size()> writes;
    std::size_t n = 0;
    for (const OrderTable& t : std::span{tables_}.subspan(1)) {
      if (!t.later) writes[n++] = {t.table, order_key(t.layout, order), size, records};
    }
    co_return co_await put_all(coordinated, std::span{writes}.first(n));
  }

  /// Keeps an order in doubt until its coordinator has restarted and read its log. A coordinator
  /// that leaves the cluster has restarted before, since it must hand over its data.
  Process hold_in_doubt_order_until_coordinator_restarts(Order order, NodeId coordinator) {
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
  /// Blocks while an order that matches `awaited_key` is in doubt, at most until the client's
  /// deadline. Returns the time waited.
  Task<Duration> wait_for_commit_decision(CoordinatedRequest coordinated, Key awaited_key) {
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

  /// Delivers an order through the outbox to the asynchronous indexes.
  void write_async_indexes(const CoordinatedRequest& coordinated, const Order& order) {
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

  static constexpr Key kAnyOrder{.hash = 0, .position = 0};
  static constexpr Duration kDecisionPollInterval = 10ms;

  const OrdersConfig& config_;
  /// The primary table, partitioned by `partition_by`, followed by the global indexes.
  std::vector<OrderTable> tables_;
  KeyMap<char> placed_;  ///< ids of acknowledged orders
  HotKeys splits_;       ///< hot-key detector that finds the customers to split
  /// When each hot customer was split over several partition keys, in units of Order::time.
  KeyMap<std::uint64_t> split_since_;
  /// The time shard of each batched entry, by order id. It stays when the order migrates.
  KeyMap<std::uint32_t> time_shard_;
  KeyMap<std::uint32_t> in_doubt_keys_;  ///< in-doubt counts by order id, customer and kAnyOrder
  std::uint32_t in_doubt_{};             ///< how many orders are in doubt
  Lag in_doubt_time_;                    ///< how long orders are in doubt
  /// Scratch buffer of list_orders(); a scan reads it before it suspends.
  std::array<Key, std::max(OrdersConfig::kMaxSalts, OrdersConfig::kMaxTimeShards)> scan_keys_;
  Outbox outbox_;
  OrderCounts counts_;
};

/// The capacity of an operation that finds its orders by `By`. Every table is charged for every
/// write, so the primary table (0) stands for all of them.
template <OrdersBy By>
CapacityUse capacity_of_orders(const OrdersConfig& config, CapacityUse use) {
  const bool by_shard_id = By == OrdersBy::order && config.order_ids == OrderIds::with_shard;
  const bool indexed =
      By != config.partition_by && config.index_kind(By) != OrderIndex::local && !by_shard_id;
  use.read_table = indexed ? 1 + static_cast<std::size_t>(By) : 0;
  use.by_workload_key = By == OrdersBy::customer && config.partition_by == By && !config.split.on;
  return use;
}

constexpr Orders::Row Orders::kOperations[] = {
    {"place", "write a new order", Access::write, 0.20, &Orders::route_new_order,
     &Orders::place_order, &OrdersWorkload::draw_new_order, nullptr,
     &capacity_of_orders<OrdersBy::customer>, &Orders::writes_of_order},
    {"get", "read one order by its id", Access::read, 0.31, &Orders::route_by_id,
     &Orders::get_order, &OrdersWorkload::draw_existing_order, &Orders::page_of_order,
     &capacity_of_orders<OrdersBy::order>},
    {"list", "list a customer's latest orders", Access::scan, 0.25, &Orders::route_by_customer,
     &Orders::list_orders_by_customer, &OrdersWorkload::set_customer_list_size,
     &Orders::page_of_list<OrdersBy::customer>, &capacity_of_orders<OrdersBy::customer>},
    {"update", "read one order by its id, then write its new status", Access::read_and_write, 0.22,
     &Orders::route_by_id, &Orders::update_order, &OrdersWorkload::draw_existing_order, nullptr,
     &capacity_of_orders<OrdersBy::order>, &Orders::writes_of_order},
    {"range", "read the orders of all customers in a time range", Access::scan, 0.02,
     &Orders::route_by_time, &Orders::list_orders_by_time, &OrdersWorkload::set_range_query_size,
     &Orders::page_of_list<OrdersBy::time>, &capacity_of_orders<OrdersBy::time>},
    {"batch", "read a large time range of orders, like a nightly batch job", Access::scan, 0,
     &Orders::route_by_time, &Orders::list_orders_by_time, &OrdersWorkload::set_batch_query_size,
     nullptr, &capacity_of_orders<OrdersBy::time>},
};
constexpr auto kOrdersOperations = operation_descriptors_of(Orders::kOperations);

OrdersWorkload::OrdersWorkload(std::unique_ptr<Workload> customers, const WorkloadInput& input,
                               const OrdersConfig& config)
    : DerivedWorkload(std::move(customers), input, "customer"),
      config_(config),
      stream_(input.seed, Purpose::order) {
  placed_.reserve(config.recent_orders);
}

RandomBits OrdersWorkload::draw_random_bits_for_request(RequestId request) {
  const RandomBits bits =
      request == next_request_ ? next_bits_ : stream_.bits({.request = request.value});
  // Prefetch the order that the next request will probably need; it is likely a CPU cache miss.
  next_request_ = RequestId{request.value + 1};
  next_bits_ = stream_.bits({.request = next_request_.value});
  const std::uint64_t which = uniform_int_below(next_bits_.b, config_.recent_orders);
  if (which < placed_.size()) prefetch_line(&placed_[which]);
  return bits;
}

void OrdersWorkload::shape(Request& request) {
  const RandomBits bits = draw_random_bits_for_request(request.id);
  own_customer_ = true;
  request.system_payload() = {.hash = bits.a,
                              .position = Order::timestamp_at(request.intended_start)};
  (this->*Orders::kOperations[request.operation.index()].drawn)(request, bits);
}

void OrdersWorkload::draw_new_order(Request& request, [[maybe_unused]] RandomBits bits) {
  ++placed_by_.add(request.key);
  ++all_placed_;
  if (placed_.size() < config_.recent_orders) {
    placed_.push_back(Order::from_request(request));
  } else {
    placed_[next_] = Order::from_request(request);
    next_ = next_ + 1 < placed_.size() ? next_ + 1 : 0;
  }
}

/// Targets one of the last `recent_orders` orders of this run. Until that many have been placed,
/// some requests target an order from before the run.
void OrdersWorkload::draw_existing_order(Request& request, RandomBits bits) {
  const std::uint64_t which = uniform_int_below(bits.b, config_.recent_orders);
  own_customer_ = which >= placed_.size();
  const Order order = own_customer_
                          ? Order::historical_order(request.key, which % config_.past_orders)
                          : placed_[which];
  request.key = order.customer;
  request.system_payload() = {.hash = order.id, .position = order.time};
}

// Row counts are capped by the number of existing orders.

void OrdersWorkload::set_customer_list_size(Request& request, [[maybe_unused]] RandomBits bits) {
  const std::uint32_t* placed = placed_by_.find(request.key);
  const std::uint32_t all = config_.past_orders + (placed == nullptr ? 0 : *placed);
  request.rows = std::min(request.rows, all);
}

void OrdersWorkload::set_range_query_size(Request& request, [[maybe_unused]] RandomBits bits) {
  cap_rows_at_existing_orders(request, config_.range_orders);
}

void OrdersWorkload::set_batch_query_size(Request& request, [[maybe_unused]] RandomBits bits) {
  cap_rows_at_existing_orders(request, config_.batch_orders);
}

void OrdersWorkload::cap_rows_at_existing_orders(Request& request, std::uint32_t max_rows) const {
  const double all = key_count() * config_.past_orders + static_cast<double>(all_placed_);
  request.rows = all < max_rows ? static_cast<std::uint32_t>(all) : max_rows;
}

std::string_view OrdersWorkload::needs_every_request() const {
  if (DerivedWorkload::mean_rows() > config_.past_orders) {
    return "lists grow with each order (/orders/past_orders, /workload/scan_length)";
  }
  return DerivedWorkload::needs_every_request();
}

std::optional<std::uint64_t> OrdersWorkload::last_rank() const {
  return own_customer_ ? DerivedWorkload::last_rank() : std::nullopt;
}

class OrdersModel final : public ModelByRows<Orders, OrdersConfig> {
 public:
  using ModelByRows::ModelByRows;

  void describe_store(Fields& settings, const ClusterConfig& cluster) override {
    StoreModel::describe_store(settings, cluster);
    reject_key_layout_settings(settings, "orders", "orders");
  }
  bool has_time_ordered_key() const override {
    return config_.time_shards == 1 &&
           (config_.partition_by == OrdersBy::time || config_.by_time != OrderIndex::local);
  }
  std::vector<DeclaredTable> declared_tables() const override {
    std::vector<DeclaredTable> all{{name_of_order_table(config_, config_.partition_by)}};
    for (const OrdersBy by : kOrderPartitionings) {
      if (by != config_.partition_by && config_.index_kind(by) != OrderIndex::local)
        all.push_back({name_of_order_table(config_, by)});
    }
    return all;
  }
  std::vector<CandidateChange> section_changes(const ClusterConfig& cluster) const override {
    return OrdersConfig::candidate_mitigations(cluster);
  }
  std::unique_ptr<Workload> map_workload(std::unique_ptr<Workload> base_workload,
                                         const WorkloadInput& input) const override {
    return std::make_unique<OrdersWorkload>(std::move(base_workload), input, config_);
  }
  SampleRules sample_rules(bool has_faults) const override {
    SampleRules rules = store_time_sampling_rules(has_faults);
    for (const OrdersBy by : {OrdersBy::customer, OrdersBy::order, OrdersBy::time}) {
      if (config_.index_kind(by) != OrderIndex::local)
        rules.effects_last = std::max(rules.effects_last, config_.outbox_interval);
    }
    if (config_.split.on) {
      rules.adapts_in = std::max(rules.adapts_in, config_.split.window);
      rules.needs_all = "large customers are detected from their orders (/orders/split)";
    }
    if (config_.partition_by == OrdersBy::time ||
        config_.index_kind(OrdersBy::time) != OrderIndex::local) {
      rules.needs_all = "queries by time read the orders of the last minutes (/orders)";
    }
    if (has_faults) rules.needs_all = "a fault may affect any order (/events, /faults)";
    return rules;
  }
  std::vector<Problem> validate(const ClusterConfig& cluster) const override {
    std::vector<Problem> all = StoreModel::validate(cluster);
    std::ranges::move(parse_validation_errors(config_.cluster_compatibility_errors(cluster)),
                      std::back_inserter(all));
    return all;
  }

  SystemSize size(const ClusterConfig& cluster, const Workload& workload,
                  Duration duration) const override {
    if (config_.split.on && config_.split.customers > workload.key_count()) {
      throw UsageError("/orders/split/customers",
                       fmt::format("{} customers to split, but there are {:.0f} "
                                   "(/workload/keys/count)",
                                   config_.split.customers, workload.key_count()),
                       "at most as many");
    }
    return size_of_tables(config_.table_count(), cluster, workload, duration);
  }
};

SystemFit fit_orders(const FitInput& /*input*/) {
  return {.assumptions = {
              "a lookup by order id does not know its customer, so sharding by customer makes it a "
              "scatter-gather. If ids reveal the customer, set orders.order_ids to with_shard"}};
}

}  // namespace

const SystemKind orders{
    .name = "orders",
    .summary = "Shop orders by customer, id and time: secondary indexes, 2PC, outbox",
    .theory =
        "A query by the partition key reads one partition; any other query needs scatter-gather, "
        "or a global index that every write pays for. Partitioning by time sends all new orders to "
        "one hot partition; partitioning by customer makes the largest customers hot.",
    .source =
        "Kleppmann, Designing data-intensive applications, O'Reilly 2017, chapter 6; Gray, Notes "
        "on data base operating systems, 1978",
    .operations = kOrdersOperations,
    .make = &make_system_model<OrdersModel>,
    .example = R"({
  "name": "my_orders",
  "system": "orders",
  "duration": "20s",
  "cluster": { "nodes": 12 },
  "store": { "replication": { "replicas": 3 } },
  "orders": { "partition_by": "customer", "order_ids": "with_shard", "by_time": "async" },
  "workload": { "arrivals": { "rate": "3k/s" }, "keys": { "count": "1M" } }
})",
    .has_settings = true,
    .describe_metrics =
        [](MetricSink& sink) { describe_order_metrics(OrderCounts{}, {}, {}, sink); },
    .tables = {.keys = "customer buyer account client user email",
               .about = "order cart invoice purchase checkout shop lineitem shipping",
               .compare = R"({ "/orders/partition_by": ["customer", "order", "time"] })"},
    .database = "postgresql",
    .fit = &fit_orders};

}  // namespace shardsim
