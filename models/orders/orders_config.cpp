#include "models/orders/orders_config.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <bit>

namespace shardsim {

namespace {
constexpr std::array<OrdersBy, 3> kOrderProperties{OrdersBy::customer, OrdersBy::order,
                                                   OrdersBy::time};
constexpr std::array<Option, 3> kOrdersBy{{{"customer", "a customer's orders are together"},
                                           {"order", "each order is on its own, by its id"},
                                           {"time", "orders of the same time are together"}}};
}  // namespace

OrderIndex OrdersConfig::index(OrdersBy by) const {
  if (by == OrdersBy::customer) return by_customer;
  return by == OrdersBy::order ? by_order : by_time;
}

std::uint32_t OrdersConfig::tables() const {
  std::uint32_t n = 1;
  for (const OrdersBy by : kOrderProperties)
    n += by != partition_by && index(by) != OrderIndex::local ? 1 : 0;
  return n;
}

std::uint32_t OrdersConfig::synchronous_tables() const {
  std::uint32_t n = 1;
  for (const OrdersBy by : kOrderProperties)
    n += by != partition_by && index(by) == OrderIndex::global ? 1 : 0;
  return n;
}

void OrdersConfig::describe(Fields& f) {
  static constexpr std::array<Option, 3> kIds{
      {{"random", "a random number"},
       {"time_ordered", "the time, then a random number: neighbours in key order"},
       {"with_shard", "the number of the shard that the order is in, then a random number"}}};
  static constexpr std::array<Option, 3> kIndex{
      {{"local", "every partition indexes its own orders: all of them are asked"},
       {"global", "a copy in that order, written before the client has its answer"},
       {"later", "the same, written from an outbox after the answer"}}};
  static constexpr std::array<Option, 2> kCommit{
      {{"one_by_one", "the order, then each index: a crash in between leaves some without it"},
       {"two_phase", "all prepare, then all commit: a crash in between leaves it in doubt"}}};
  f.choice("partition_by", partition_by, kOrdersBy, "What decides where an order is kept.");
  f.choice("order_ids", order_ids, kIds, "What an order's id is made of.");
  f.field("shard_bits", shard_bits, "Of an id that carries its shard: 2^shard_bits shards.",
          {1, 32});
  f.choice("by_customer", by_customer, kIndex, "How a customer's orders are found.");
  f.choice("by_order", by_order, kIndex, "How an order is found by its id.");
  f.choice("by_time", by_time, kIndex, "How the orders of a time are found.");
  f.choice("commit", commit, kCommit, "How an order reaches its table and the global indexes.");
  f.field("outbox_interval", outbox_interval,
          "How often what is written later is read from the outbox.",
          {Duration{1'000'000}, Duration{3'600'000'000'000}});
  f.field("time_bucket", time_bucket, "Orders of the same bucket of time are together.",
          {Duration{1'000'000'000}, Duration::max()});
  f.field("time_shards", time_shards,
          "Over how many places the orders of a bucket of time are spread.", {1, kMaxSalts});
  f.optional_object(
      "split", split.on, "Customers who order much have their new orders in several places.",
      [this](Fields& s) {
        s.field("customers", split.customers, "At most so many are split.", {1, 1'000'000});
        s.field("into", split.into, "Over how many places; 1: not at all.", {1, kMaxSalts});
        s.field("share", split.share, "Of the orders of a window: who places that much is split.",
                {1e-4, 1});
        s.field("window", split.window, "How long orders are counted.",
                {Duration{1'000'000}, Duration::max()});
      });
  f.field(
      "lines", lines,
      "Records that an order has beside its head, for what was bought: written and read with it "
      "in one message, and each costs its own work. 0: the order is one record.",
      {0, 1000});
  f.field("past_orders", past_orders, "Orders that each customer has when the run begins.",
          {1, 1'000'000});
  f.field("recent_orders", recent_orders,
          "Requests for one order ask for one of so many that were placed last.", {1, 10'000'000});
  f.field("range_orders", range_orders, "Orders in the time that `range` asks for.",
          {1, 1'000'000});
  f.field("batch_orders", batch_orders, "Orders that `batch` reads.", {1, 10'000'000});
}

void OrdersConfig::report_unused_settings(Objections& problems) const {
  static constexpr std::array<std::string_view, 3> kFields{"by_customer", "by_order", "by_time"};
  const auto chosen = static_cast<std::size_t>(partition_by);
  problems.without_effect(
      kFields[chosen],
      fmt::format("orders are partitioned by {} already (./partition_by)", kOrdersBy[chosen].name));
  if (order_ids != OrderIds::with_shard) {
    problems.without_effect("shard_bits", "ids carry no shard (./order_ids)");
  }
  const bool in_time = partition_by == OrdersBy::time || by_time != OrderIndex::local;
  if (!in_time) {
    problems.without_effect("time_bucket", "nothing is kept by time (./partition_by, ./by_time)");
    problems.without_effect("time_shards", "nothing is kept by time (./partition_by, ./by_time)");
  }
  if (split.on && partition_by != OrdersBy::customer && by_customer == OrderIndex::local) {
    problems.without_effect("split", "nothing is kept by customer (./partition_by, ./by_customer)");
  }
  if (tables() == synchronous_tables()) {
    problems.without_effect("outbox_interval", "no index is written \"later\"");
  }
}

void OrdersConfig::check(Objections& problems) const {
  report_unused_settings(problems);
  if (order_ids == OrderIds::with_shard && partition_by == OrdersBy::order) {
    problems.objection(
        "order_ids",
        "orders that are partitioned by their ids are in the shard that the whole id "
        "gives; \"random\" or \"time_ordered\", or partition_by \"customer\" or \"time\"");
  }
  if (commit == OrderCommit::two_phase && synchronous_tables() == 1) {
    problems.objection("commit",
                       "an order is written to one table, so there is nothing to agree on; "
                       "\"one_by_one\", or an index that is \"global\"");
  }
}

std::vector<std::string> OrdersConfig::objections(const ClusterConfig& cluster) const {
  if (order_ids != OrderIds::with_shard || std::uint64_t{1} << shard_bits >= cluster.nodes) {
    return {};
  }
  return {fmt::format(
      "/orders/shard_bits: an id with {} bits for its shard names {} shards, fewer than the {} "
      "nodes; at least {}",
      shard_bits, std::uint64_t{1} << shard_bits, cluster.nodes,
      std::bit_width(cluster.nodes - 1))};
}

std::vector<Remedy> OrdersConfig::remedies(const ClusterConfig& cluster) {
  const char* late = "an index may be a tenth of a second behind";
  return {
      {"large customers in 16 places",
       {{"/orders/split",
         // Split customers with more than a fifth of a node's fair share of the orders.
         fmt::format(R"({{ "customers": 100, "into": 16, "share": {:.2g} }})",
                     std::max(0.2 / cluster.nodes, 1e-4))}}},
      {"orders by customer", {{"/orders/partition_by", R"("customer")"}}},
      {"orders by their ids", {{"/orders/partition_by", R"("order")"}}},
      {"orders by time", {{"/orders/partition_by", R"("time")"}}},
      {"a time in 16 places", {{"/orders/time_shards", "16"}}},
      {"index by customer", {{"/orders/by_customer", R"("later")"}}, late},
      {"index by id", {{"/orders/by_order", R"("later")"}}, late},
      {"index by time", {{"/orders/by_time", R"("later")"}}, late},
  };
}

}  // namespace shardsim
