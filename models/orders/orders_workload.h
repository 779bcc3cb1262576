#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "models/orders/order_layout.h"
#include "sim/cluster/key_map.h"
#include "sim/cluster/key_shares.h"
#include "sim/cluster/workload.h"
#include "sim/engine/random.h"

namespace shardsim {

/// Turns requests whose keys are customers into requests for orders.
///
/// A run starts in the steady state. Each customer has its share of the orders, and the recent
/// orders exist from the start: the first lookup of each one creates it.
class OrdersWorkload final : public DerivedWorkload {
 public:
  OrdersWorkload(std::unique_ptr<Workload> customers, const WorkloadInput& input,
                 const OrdersConfig& config, const MitigationsConfig& mitigations);

  std::optional<std::uint64_t> last_rank() const override;

  const RecordHistory& past_orders() const { return history_; }
  /// The orders among which a list request finds the latest.
  std::uint64_t orders_of_listed_customer(const Request& list) const;
  /// The share of all orders that these many are, at most 1.
  double share_of_orders(double count) const;

  // One function per operation, which sets a request's target order or its row count.
  void draw_new_order(Request& request, RandomBits bits);
  void draw_existing_order(Request& request, RandomBits bits);
  void set_customer_list_size(Request& request, RandomBits bits);
  void set_range_query_size(Request& request, RandomBits bits);
  void set_batch_query_size(Request& request, RandomBits bits);

 protected:
  void shape(Request& request) override;

 private:
  std::uint64_t orders_of_drawn_customer(const Key& customer) const;
  Order& recent_order(std::size_t index, Time now);
  void cap_rows_at_existing_orders(Request& request, std::uint32_t max_rows) const;
  RandomBits draw_random_bits_for_request(RequestId request);

  OrdersConfig config_;
  RecordHistory history_;
  double mean_past_orders_;
  RandomStream stream_;
  RequestId next_request_{UINT64_MAX};  ///< predicted id of the next request
  RandomBits next_bits_{};              ///< random bits drawn in advance for next_request_
  const KeyShares* shares_;             ///< null for a trace
  /// With `shares_`, the orders of each customer who has more than a list has asked for. Otherwise
  /// the orders that each has placed in this run.
  KeyMap<std::uint64_t> order_counts_;
  std::vector<Order> recent_;  ///< a ring buffer; an entry with time 0 has not been created yet
  std::size_t next_{};         ///< index of the oldest entry, which is overwritten next
  /// When all recent orders are created anew. At a low rate of `place`, they would otherwise follow
  /// a challenge's flash crowd only after its window.
  Time renewal_{kNever};
  bool own_customer_{};  ///< whether the last request kept the customer that the workload drew
};

}  // namespace shardsim
