#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "models/orders/orders_model.h"
#include "models/orders/orders_service.h"
#include "models/systems.h"
#include "sim/cluster/system_report.h"

namespace shardsim {

constexpr Orders::Row Orders::kOperations[] = {
    {.name = "place",
     .meaning = "write a new order",
     .use = Access::write,
     .share = 0.20,
     .home = &Orders::route_new_order,
     .perform = &Orders::place_order,
     .drawn = &OrdersWorkload::draw_new_order,
     .capacity = &capacity_of_orders<OrdersBy::customer>,
     .writes = &Orders::writes_of_order},
    {.name = "get",
     .meaning = "read one order by its id",
     .use = Access::read,
     .share = 0.31,
     .home = &Orders::route_by_id,
     .perform = &Orders::get_order,
     .drawn = &OrdersWorkload::draw_existing_order,
     .page = &Orders::page_of_order,
     .capacity = &capacity_of_orders<OrdersBy::order>},
    {.name = "list",
     .meaning = "list a customer's latest orders",
     .use = RecordUse::scan_within_key(),
     .share = 0.25,
     .home = &Orders::route_by_customer,
     .perform = &Orders::list_orders_by_customer,
     .drawn = &OrdersWorkload::set_customer_list_size,
     .page = &Orders::page_of_customer,
     .capacity = &capacity_of_orders<OrdersBy::customer>},
    {.name = "update",
     .meaning = "read one order by its id, then write its new status",
     .use = Access::read_and_write,
     .share = 0.22,
     .home = &Orders::route_by_id,
     .perform = &Orders::update_order,
     .drawn = &OrdersWorkload::draw_existing_order,
     .capacity = &capacity_of_orders<OrdersBy::order>,
     .writes = &Orders::writes_of_order},
    {.name = "range",
     .meaning = "read the orders of all customers in a time range",
     .use = Access::scan,
     .share = 0.02,
     .home = &Orders::route_by_time,
     .perform = &Orders::list_orders_by_time,
     .drawn = &OrdersWorkload::set_range_query_size,
     .page = &Orders::page_of_time_range,
     .capacity = &capacity_of_orders<OrdersBy::time>},
    {.name = "batch",
     .meaning = "read a large time range of orders, like a nightly batch job",
     .use = RecordUse::batch_scan(),
     .share = 0,
     .home = &Orders::route_by_time,
     .perform = &Orders::list_orders_by_time,
     .drawn = &OrdersWorkload::set_batch_query_size,
     .capacity = &capacity_of_orders<OrdersBy::time>},
};
constexpr auto kOrdersOperations = operation_descriptors_of(Orders::kOperations);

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
    .make = &make_orders_model,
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
    .fit = &fit_orders,
    .costs = {.statements_per_write = 3}};

Orders::Orders(const StoreConfig& store, const OrdersConfig& config, const SystemInput& input)
    : ServiceByRows(input, store, orders.operations),
      config_(config),
      workload_(dynamic_cast<const OrdersWorkload&>(input.workload)),
      splits_({.share = config.split.share, .window = config.split.window}),
      outbox_(*this, config.outbox_interval, config.outbox_batching) {
  add_order_table(input.workload, config.partition_by, false);
  for (const OrdersBy by : kOrderPartitionings) {
    if (by == config.partition_by || config.index_kind(by) == OrderIndex::local) continue;
    add_order_table(input.workload, by, config.index_kind(by) == OrderIndex::later);
  }
  for (std::uint64_t rank = 0; rank < tables_[0].past->split_customers(); ++rank) {
    if (const std::optional<Key> customer = workload_.key(rank)) split_since_.add(*customer) = 0;
  }
  counts_.split = split_since_.size();
  declare_working_sets();
  cluster_.counters().add_without_warmup_reset(
      [this] { return view_struct_as_load_counters(counts_); });
  cluster_.counters().call_when_warmup_ends([this] {
    counts_ = {.split = counts_.split};
    in_doubt_time_.begin_measurement();
  });
}

void Orders::declare_working_sets() {
  const auto is_sent = [this](std::string_view operation) {
    return request_share_of_operation(workload_, orders.operations, operation) > 0;
  };
  const auto serves = [this](const OrderTable& t, const OrderTable* chosen) {
    return &t == (chosen != nullptr ? chosen : tables_.data());
  };
  const double recent =
      std::max({config_.recent_orders, is_sent("range") ? config_.range_orders : 0,
                is_sent("batch") ? config_.batch_orders : 0});
  // A list reads only the latest orders of a customer.
  const double listed =
      is_sent("list") ? workload_.key_count() * workload_.mean_rows_of(operation_named("list")) : 0;
  for (const OrderTable& t : tables_) {
    set_recent_data(*t.table, workload_.share_of_orders(recent));
    if (config_.old_lookups > 0 && serves(t, table_for_id_lookup())) continue;
    set_working_set(*t.table, serves(t, table_partitioned_by(OrdersBy::customer))
                                  ? workload_.share_of_orders(listed)
                                  : 0);
  }
}

void Orders::report(SystemReport& report) const {
  Service::report(report);
  report.diverted = true;  // not all requests are routed by their customer
}

void Orders::describe_metrics(MetricSink& sink) const {
  OrderCounts counts = counts_;
  counts.longest_doubt =
      in_doubt_time_.distribution_at(cluster_.simulation().now()).max_duration().value_or(0ns);
  describe_order_metrics(counts,
                         {outbox_.pending_record_count(),
                          sink.wants_only_background_work() ? 0 : count_unindexed_orders()},
                         outbox_.lag_including_pending(), sink);
}

std::vector<HeldCopy> Orders::copies_of(const Request& request) const {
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

std::string Orders::name_of_partition_key(const Table& table, const Key& /*record*/,
                                          const Request& request) const {
  const Order order = Order::from_request(request);
  const OrdersBy by = tables_[table.number()].layout.partitioned_by();
  if (by == OrdersBy::customer) return name_of_workload_key(order.customer);
  if (by == OrdersBy::order) return fmt::format("order {:016x}", order.id);
  const auto bucket = static_cast<std::uint64_t>(config_.time_bucket.count());
  return fmt::format("time bucket {}",
                     static_cast<std::int64_t>(order.time / bucket - Order::kOpening / bucket));
}

void Orders::add_order_table(const Workload& customers, OrdersBy by, bool is_asynchronous) {
  const OrderLayout layout{config_, by};
  auto past = std::make_unique<PastOrders>(customers, config_, layout, workload_.past_orders(),
                                           tables_.size());
  Table& table = add_table(name_of_order_table(config_, by), *past, customers.mean_value_size(),
                           layout.scheme());
  table.count_inserts_of(operation_named("place"));
  table.accumulate(customers, operation_named("place"),
                   static_cast<double>(customers.mean_value_size().count));
  tables_.push_back({layout, std::move(past), &table, is_asynchronous});
}

}  // namespace shardsim
