#include "models/orders/orders_workload.h"

#include <algorithm>
#include <cmath>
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
      stream_(input.seed, Purpose::order),
      shares_(dynamic_cast<const KeyShares*>(&base_workload())) {
  // The first half of the time to adapt lets a design split the large customers, and the second
  // lets caches fill.
  if (input.window_start && shares_ != nullptr && shares_->has_flash_crowd())
    renewal_ = kStart + (input.challenge_start + *input.window_start) / 2;
}

RandomBits OrdersWorkload::draw_random_bits_for_request(RequestId request) {
  const RandomBits bits =
      request == next_request_ ? next_bits_ : stream_.bits({.request = request.value});
  // Prefetch the order that the next request will probably need; it is likely a CPU cache miss.
  next_request_ = RequestId{request.value + 1};
  next_bits_ = stream_.bits({.request = next_request_.value});
  const std::uint64_t which = uniform_int_below(next_bits_.b, config_.recent_orders);
  if (which < recent_.size()) prefetch_line(&recent_[which]);
  return bits;
}

void OrdersWorkload::shape(Request& request) {
  const RandomBits bits = draw_random_bits_for_request(request.id);
  own_customer_ = true;
  request.system_payload() = {.hash = bits.a,
                              .position = Order::timestamp_at(request.intended_start)};
  (this->*Orders::kOperations[request.operation.index()].drawn)(request, bits);
}

Order& OrdersWorkload::recent_order(std::size_t index, Time now) {
  if (recent_.empty() || now >= renewal_) [[unlikely]] {
    recent_.assign(config_.recent_orders, Order{});
    if (now >= renewal_) renewal_ = kNever;
  }
  return recent_[index];
}

void OrdersWorkload::draw_new_order(Request& request, [[maybe_unused]] RandomBits bits) {
  if (shares_ == nullptr) ++order_counts_.add(request.key);
  recent_order(next_, request.intended_start) = Order::from_request(request);
  next_ = next_ + 1 < config_.recent_orders ? next_ + 1 : 0;
}

/// Aimed requests all target the same old order.
void OrdersWorkload::draw_existing_order(Request& request, RandomBits bits) {
  Order order;
  if (is_last_request_aimed()) {
    order = Order::historical_order(request.key, 0);
  } else if (uniform_unit_interval(hash_integer(bits.a)) < config_.old_lookups) {
    order = Order::historical_order(
        request.key, uniform_int_below(bits.b, orders_of_drawn_customer(request.key)));
  } else {
    Order& recent =
        recent_order(uniform_int_below(bits.b, config_.recent_orders), request.intended_start);
    own_customer_ = recent.time == 0;
    if (own_customer_) recent = Order::from_request(request);
    order = recent;
  }
  request.key = order.customer;
  request.system_payload() = {.hash = order.id, .position = order.time};
}

// Row counts are capped by the number of existing orders.

std::uint64_t OrdersWorkload::orders_of_drawn_customer(const Key& customer) const {
  if (shares_ != nullptr) {
    const double count = shares_->share_of_last_key() * key_count() * mean_past_orders_;
    return static_cast<std::uint64_t>(std::max(std::round(count), 1.0));
  }
  const std::uint64_t* placed = order_counts_.find(customer);
  return static_cast<std::uint64_t>(mean_past_orders_) + (placed == nullptr ? 0 : *placed);
}

void OrdersWorkload::set_customer_list_size(Request& request, [[maybe_unused]] RandomBits bits) {
  const std::uint64_t count = orders_of_drawn_customer(request.key);
  if (count <= request.rows)
    request.rows = static_cast<std::uint32_t>(count);
  else if (shares_ != nullptr)
    order_counts_.add(request.key) = count;
}

std::uint64_t OrdersWorkload::orders_of_listed_customer(const Request& list) const {
  if (shares_ == nullptr) return orders_of_drawn_customer(list.key);
  const std::uint64_t* count = order_counts_.find(list.key);
  return count == nullptr ? list.rows : *count;
}

double OrdersWorkload::share_of_orders(double count) const {
  return std::min(count / (key_count() * mean_past_orders_), 1.0);
}

void OrdersWorkload::set_range_query_size(Request& request, [[maybe_unused]] RandomBits bits) {
  cap_rows_at_existing_orders(request, config_.range_orders);
}

void OrdersWorkload::set_batch_query_size(Request& request, [[maybe_unused]] RandomBits bits) {
  cap_rows_at_existing_orders(request, config_.batch_orders);
}

void OrdersWorkload::cap_rows_at_existing_orders(Request& request, std::uint32_t max_rows) const {
  const double all = key_count() * mean_past_orders_;
  request.rows = all < max_rows ? static_cast<std::uint32_t>(all) : max_rows;
}

std::optional<std::uint64_t> OrdersWorkload::last_rank() const {
  return own_customer_ ? DerivedWorkload::last_rank() : std::nullopt;
}

}  // namespace shardsim
