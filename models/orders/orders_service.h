#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "models/mitigations/hot_keys.h"
#include "models/orders/order_layout.h"
#include "models/orders/orders_metrics.h"
#include "models/orders/orders_workload.h"
#include "models/store/operation_rows.h"
#include "models/store/outbox.h"
#include "sim/cluster/key_map.h"
#include "sim/metrics/open_times.h"

namespace shardsim {

inline constexpr std::array<OrdersBy, 3> kOrderPartitionings{OrdersBy::customer, OrdersBy::order,
                                                             OrdersBy::time};

/// The name of the table partitioned by `by`. An index is named after its setting.
inline const char* name_of_order_table(const OrdersConfig& config, OrdersBy by) {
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

  Orders(const StoreConfig& store, const OrdersConfig& config, const SystemInput& input);

  void report(SystemReport& report) const override;
  void describe_metrics(MetricSink& sink) const override;
  std::vector<HeldCopy> copies_of(const Request& request) const override;

 protected:
  std::string name_of_partition_key(const Table& table, const Key& record,
                                    const Request& request) const override;

 private:
  /// The primary table or a global index. Each holds every order.
  struct OrderTable {
    OrderLayout layout;
    std::unique_ptr<PastOrders> past;  ///< the orders that the table has when the run begins
    Table* table{};
    /// Whether the table is updated asynchronously from the outbox.
    bool later{};
  };

  void add_order_table(const Workload& customers, OrdersBy by, bool is_asynchronous);
  void declare_working_sets();

  // Keys and routing.

  /// The table partitioned by `by`, or null.
  const OrderTable* table_partitioned_by(OrdersBy by) const;
  /// The table in which an order is found by its id alone; null if there is none.
  const OrderTable* table_for_id_lookup() const;
  /// The current number of partition keys for this order's customer or time bucket.
  std::uint32_t salt_count(OrdersBy by, const Order& order) const;
  /// The key of an order in a table. Orders placed before their customer was split keep salt 0.
  Key order_key(const OrderLayout& layout, const Order& order) const;
  /// The node whose batches carry an order's index entries: the first replica of the order.
  NodeId outbox_node_of(const Order& order) const;
  /// Whether the order's time shard in this table is that of its outbox. A range reads all time
  /// shards, so any of them may store an entry, and a node's whole batch can go to one.
  bool has_time_shard_of_outbox(const OrderTable& t, const Order& order) const;
  /// Spreads the nodes, or the dedicated replica sets, evenly over the time shards.
  std::uint32_t time_shard_of_outbox(NodeId node) const;
  /// The key under which a table stores an order.
  Key written_key(const OrderTable& t, const Order& order) const;
  Route route_to_order(const OrderTable& order_table, const Order& order) const;
  /// Routes to the order's record in table `order_table`. If `order_table` is null, the request is
  /// a scatter-gather, which any node may coordinate.
  Route route_to_order_or_any_node(const OrderTable* order_table, const Order& order) const;
  Route route_new_order(const Request& request);
  Route route_by_id(const Request& request);
  Route route_by_customer(const Request& request);
  Route route_by_time(const Request& request);

  /// How many acknowledged orders are missing in one of the tables.
  std::uint64_t count_unindexed_orders() const;

  // Reads.

  void page_of_order(const Request& request, CacheablePage& page);
  void page_of_customer(const Request& request, CacheablePage& page);
  void page_of_time_range(const Request& request, CacheablePage& page);
  void page_of_list(const Request& request, OrdersBy by, CacheablePage& page);
  void performed(const CoordinatedRequest& coordinated, const Reply& reply) override;

  Bytes record_size_of(const Request& request) const;

  // Reads an order by id, first waiting if it is in doubt. Orders are rarely in doubt, and while
  // none is, no extra coroutine is needed.
  Task<Reply> get_order(CoordinatedRequest coordinated);
  Task<Reply> get_order_after_in_doubt_wait(CoordinatedRequest coordinated);
  Task<Reply> read_order_by_id(CoordinatedRequest coordinated);
  Task<Reply> list_orders_by_customer(CoordinatedRequest coordinated);
  Task<Reply> list_orders_by_time(CoordinatedRequest coordinated);
  /// Lists the orders of the request's customer or time bucket.
  Task<Reply> list_orders(CoordinatedRequest coordinated, OrdersBy by);

  // Writes.

  void writes_of_order(const Request& request, std::vector<Write>& writes) const;
  Task<Reply> place_order(CoordinatedRequest coordinated);
  void split_customer_if_hot(const Key& customer);
  Task<Reply> update_order(CoordinatedRequest coordinated);

  /// Called once all synchronous tables have the order. Starts the asynchronous index writes and
  /// counts a new order.
  void record_committed_order(const CoordinatedRequest& coordinated, const Order& order);

  /// Writes an order to each synchronous table in sequence. Under two-phase commit the writes take
  /// effect only after run_two_phase_commit(), and the order's row lock is held until then.
  Task<Reply> write_order(CoordinatedRequest coordinated, Order order);

  /// An order as a DistributedTransaction of the primary table and the synchronous indexes.
  struct Commit;
  Task<Reply> commit_in_two_phases(CoordinatedRequest coordinated, Order order);
  /// Writes the transaction state (begun, decided or done) next to the order, for the coordinator's
  /// crash recovery.
  Task<Reply> write_commit_record(const CoordinatedRequest& coordinated, const Order& order);
  /// Writes in parallel to all participants except the primary table.
  Task<Reply> write_to_participants(CoordinatedRequest coordinated, Order order, Bytes size,
                                    std::uint16_t records);

  /// Keeps an order in doubt until its coordinator has restarted and read its log. A coordinator
  /// that leaves the cluster has restarted before, since it must hand over its data.
  Process hold_in_doubt_order_until_coordinator_restarts(Order order, NodeId coordinator);
  /// Blocks while an order that matches `awaited_key` is in doubt, at most until the client's
  /// deadline. Returns the time waited.
  Task<Duration> wait_for_commit_decision(CoordinatedRequest coordinated, Key awaited_key);

  /// Delivers an order through the outbox to the asynchronous indexes.
  void write_async_indexes(const CoordinatedRequest& coordinated, const Order& order);

  static constexpr Key kAnyOrder{.hash = 0, .position = 0};
  static constexpr Duration kDecisionPollInterval = 10ms;

  const OrdersConfig& config_;
  const OrdersWorkload& workload_;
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

}  // namespace shardsim
