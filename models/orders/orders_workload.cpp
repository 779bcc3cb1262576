#include "models/orders/orders_workload.h"

#include <algorithm>
#include <utility>

#include "models/orders/orders_service.h"
#include "sim/engine/memory.h"

namespace shardsim {

OrdersWorkload::OrdersWorkload(std::unique_ptr<Workload> customers, const WorkloadInput& input,
                               const OrdersConfig& config, const MitigationsConfig& mitigations)
    : DerivedWorkload(std::move(customers), input, "customer"),
      config_(config),
      history_(base_workload(), mitigations),
      mean_past_orders_(std::max(
          1.0, past_order_count(base_workload(), config, history_) / base_workload().key_count())),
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
/// some requests target an order from before the run. Aimed requests all target the same such
/// order.
void OrdersWorkload::draw_existing_order(Request& request, RandomBits bits) {
  const std::uint64_t which = is_last_request_aimed()
                                  ? config_.recent_orders
                                  : uniform_int_below(bits.b, config_.recent_orders);
  own_customer_ = which >= placed_.size();
  const Order order = own_customer_
                          ? Order::historical_order(request.key, which % config_.past_orders)
                          : placed_[which];
  request.key = order.customer;
  request.system_payload() = {.hash = order.id, .position = order.time};
}

// Row counts are capped by the number of existing orders.

void OrdersWorkload::set_customer_list_size(Request& request, [[maybe_unused]] RandomBits bits) {
  request.rows = static_cast<std::uint32_t>(
      std::min<std::uint64_t>(request.rows, order_count_of(request.key)));
}

std::uint64_t OrdersWorkload::order_count_of(const Key& customer) const {
  const std::uint32_t* placed = placed_by_.find(customer);
  return static_cast<std::uint64_t>(mean_past_orders_) + (placed == nullptr ? 0 : *placed);
}

void OrdersWorkload::set_range_query_size(Request& request, [[maybe_unused]] RandomBits bits) {
  cap_rows_at_existing_orders(request, config_.range_orders);
}

void OrdersWorkload::set_batch_query_size(Request& request, [[maybe_unused]] RandomBits bits) {
  cap_rows_at_existing_orders(request, config_.batch_orders);
}

void OrdersWorkload::cap_rows_at_existing_orders(Request& request, std::uint32_t max_rows) const {
  const double all = key_count() * mean_past_orders_ + static_cast<double>(all_placed_);
  request.rows = all < max_rows ? static_cast<std::uint32_t>(all) : max_rows;
}

std::string_view OrdersWorkload::needs_every_request() const {
  if (DerivedWorkload::mean_rows() > mean_past_orders_) {
    return "lists grow with each order (/orders/past_orders, /workload/scan_length)";
  }
  return DerivedWorkload::needs_every_request();
}

std::optional<std::uint64_t> OrdersWorkload::last_rank() const {
  return own_customer_ ? DerivedWorkload::last_rank() : std::nullopt;
}

}  // namespace shardsim
