#include "models/orders/order_layout.h"

#include <algorithm>

namespace shardsim {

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
