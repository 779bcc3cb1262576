#include "models/orders/order_layout.h"

#include <algorithm>

namespace shardsim {

PastOrders::PastOrders(const Workload& customers, const OrdersConfig& config, OrderLayout layout,
                       const RecordHistory& history, std::size_t table)
    : customers_(customers),
      config_(config),
      layout_(layout),
      history_(history),
      table_(table),
      count_(past_order_count(customers, config, history)) {
  while (config.split.on && history.follows_skew() && split_customers_ < config.split.customers &&
         history.share_of_rank(split_customers_) >= config.split.share)
    ++split_customers_;
}

std::optional<Key> PastOrders::key(std::uint64_t key_index) const {
  const RecordHistory::Owner owner = history_.owner_of(key_index, count_);
  const std::optional<Key> customer = customers_.key(owner.rank);
  if (!customer) return {};
  const Order order =
      Order::historical_order(*customer, key_index - owner.rank * config_.past_orders);
  if (layout_.partitioned_by() != OrdersBy::customer)
    return layout_.key(order, static_cast<std::uint32_t>(order.id % config_.time_shards));
  const std::uint32_t parts = owner.rank < split_customers_ ? config_.split.into : 1;
  return history_.salted_record(layout_.key(order, static_cast<std::uint32_t>(order.id % parts)),
                                layout_.scheme(), table_, owner.share / parts, key_index);
}

double PastOrders::largest_partition() const {
  if (layout_.partitioned_by() == OrdersBy::order) return 1;
  if (layout_.partitioned_by() == OrdersBy::customer)
    return count_ * history_.largest_share(table_, split_customers_, config_.split.into);
  const Duration kept =
      config_.retention.value_or(Duration{static_cast<std::int64_t>(Order::kPast)});
  return count_ * std::min(seconds(config_.time_bucket) / seconds(kept), 1.0) / config_.time_shards;
}

std::vector<std::uint64_t> PastOrders::time_partitioned_key_positions() const {
  const std::uint64_t each = 65'536 / config_.time_shards;
  std::vector<std::uint64_t> positions;
  for (std::uint32_t shard = 0; shard < config_.time_shards; ++shard) {
    for (std::uint64_t i = 0; i < each; ++i) {
      const std::uint64_t time = Order::kOpening - Order::kPast + i * (Order::kPast / each);
      positions.push_back(layout_.key({.time = time}, shard).position);
    }
  }
  std::ranges::sort(positions);
  return positions;
}

std::vector<std::uint64_t> PastOrders::sorted_positions() const {
  if (layout_.partitioned_by() == OrdersBy::time) return time_partitioned_key_positions();
  const bool by_time =
      layout_.partitioned_by() == OrdersBy::order && config_.order_ids == OrderIds::time_ordered;
  // Trace customers cannot be enumerated, so assume that their orders are spread evenly.
  if (!by_time && customers_.key(0)) return {};
  constexpr std::uint64_t kSample = 65'536;
  const std::uint64_t first = by_time ? Order::kOpening - Order::kPast : 0;
  const std::uint64_t step = (by_time ? Order::kPast : UINT64_MAX) / kSample;
  std::vector<std::uint64_t> positions;
  for (std::uint64_t i = 0; i < kSample; ++i) positions.push_back(first + i * step);
  return positions;
}

}  // namespace shardsim
