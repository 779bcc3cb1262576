#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "models/orders/order_layout.h"
#include "sim/cluster/key_map.h"
#include "sim/cluster/workload.h"
#include "sim/engine/random.h"

namespace shardsim {

/// Turns requests whose keys are customers into requests for orders.
class OrdersWorkload final : public DerivedWorkload {
 public:
  OrdersWorkload(std::unique_ptr<Workload> customers, const WorkloadInput& input,
                 const OrdersConfig& config, const MitigationsConfig& mitigations);

  std::string_view needs_every_request() const override;
  std::optional<std::uint64_t> last_rank() const override;

  const RecordHistory& past_orders() const { return history_; }
  /// For lists, every customer begins with the mean number of orders.
  std::uint64_t order_count_of(const Key& customer) const;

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
  RecordHistory history_;
  double mean_past_orders_;
  RandomStream stream_;
  RequestId next_request_{UINT64_MAX};  ///< predicted id of the next request
  RandomBits next_bits_{};              ///< random bits drawn in advance for next_request_
  KeyMap<std::uint32_t> placed_by_;     ///< orders placed in this run, per customer
  std::uint64_t all_placed_{};          ///< total number of orders placed in this run
  std::vector<Order> placed_;           ///< the last recent_orders orders, as a ring buffer
  std::size_t next_{};   ///< index of the oldest entry of placed_, which is overwritten next
  bool own_customer_{};  ///< whether the last request kept the customer that the workload drew
};

}  // namespace shardsim
