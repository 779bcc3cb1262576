#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "models/orders/orders_config.h"
#include "models/store/records/collections.h"
#include "models/store/records/record_history.h"
#include "sim/cluster/workload.h"

namespace shardsim {

/// An order as encoded in a request: the key is the customer, and Request::system_payload() holds
/// the order's id and time.
struct Order {
  Key customer{};
  std::uint64_t id{};    ///< random order id
  std::uint64_t time{};  ///< when the order was placed, in ns; runs begin at kOpening

  /// The order timestamp at which a run starts; large enough to leave room for older orders.
  static constexpr std::uint64_t kOpening = std::uint64_t{1} << 62;
  /// The age of the oldest orders when a run begins: 30 days, in ns.
  static constexpr std::uint64_t kPast = std::uint64_t{30} * 24 * 3600 * 1'000'000'000;

  static Order from_request(const Request& request) {
    return {.customer = request.key,
            .id = request.system_payload().hash,
            .time = request.system_payload().position};
  }
  static std::uint64_t timestamp_at(Time time) {
    return kOpening + static_cast<std::uint64_t>((time - kStart).count());
  }
  /// The i-th order that a customer had placed before the run.
  static Order historical_order(const Key& customer, std::uint64_t order_index) {
    const std::uint64_t id = hash_integer(customer.hash ^ hash_integer(order_index));
    return {.customer = customer, .id = id, .time = kOpening - 1 - hash_integer(id) % kPast};
  }
};

/// Maps orders to the keys of a table partitioned by customer, order id or time. Each order has one
/// entry in each table, under its id.
class OrderLayout {
 public:
  OrderLayout(const OrdersConfig& config, OrdersBy by) : config_(&config), by_(by) {}

  OrdersBy partitioned_by() const { return by_; }
  KeyScheme scheme() const {
    return by_ == OrdersBy::order ? KeyScheme::partition_by_whole_key()
                                  : partition_key_space().scheme();
  }
  /// The key of an order's entry. `salt` is the order's salt, if its customer or time bucket is
  /// spread over several partition keys.
  Key key(const Order& order, std::uint32_t salt) const {
    if (by_ == OrdersBy::order) {
      const bool by_time = config_->order_ids == OrderIds::time_ordered;
      return {.hash = order.id, .position = by_time ? order.time : hash_integer(order.id)};
    }
    if (by_ == OrdersBy::customer) {
      return partition_key_space().key(hash_integer(order.customer.hash) + salt, order.id);
    }
    // The salt precedes the time in the key.
    const auto bucket = static_cast<std::uint64_t>(config_->time_bucket.count());
    const std::uint64_t since = order.time / bucket - (Order::kOpening - Order::kPast) / bucket;
    return partition_key_space().record_key_under_partition_key(
        partition_key_space().first_partition_key_of_salt(salt, config_->time_shards) + since,
        order.id);
  }

 private:
  Collections partition_key_space() const { return Collections{config_->partition_key_bits()}; }

  const OrdersConfig* config_;
  OrdersBy by_;
};

inline double past_order_count(const Workload& customers, const OrdersConfig& config,
                               const RecordHistory& history) {
  return history.record_count(config.retention)
      .value_or(customers.key_count() * config.past_orders);
}

/// The initial contents of one table: the orders placed before the run.
class PastOrders final : public Keys {
 public:
  PastOrders(const Workload& customers, const OrdersConfig& config, OrderLayout layout,
             const RecordHistory& history, std::size_t table);

  double count() const override { return count_; }
  std::optional<Key> key(std::uint64_t key_index) const override;
  double skewed_share() const override {
    return layout_.partitioned_by() == OrdersBy::customer ? history_.share_of_large_owners() : 0;
  }
  /// The number of the largest customers that were split long ago.
  std::uint64_t split_customers() const { return split_customers_; }
  /// The orders under the largest partition key.
  double largest_partition() const;
  std::vector<std::uint64_t> sorted_positions() const override;
  double partition_keys() const override {
    return layout_.partitioned_by() == OrdersBy::customer ? customers_.key_count() : 0;
  }

 private:
  std::vector<std::uint64_t> time_partitioned_key_positions() const;

  const Workload& customers_;
  const OrdersConfig& config_;
  OrderLayout layout_;
  const RecordHistory& history_;
  std::size_t table_;
  double count_;
  std::uint64_t split_customers_{};
};

}  // namespace shardsim
