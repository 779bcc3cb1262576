#include "models/orders/orders_config.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <bit>

#include "models/store/config/outbox_config.h"

namespace shardsim {

namespace {
constexpr std::array<OrdersBy, 3> kOrderProperties{OrdersBy::customer, OrdersBy::order,
                                                   OrdersBy::time};
constexpr std::array<Option, 3> kOrdersBy{
    {{"customer", "by customer id"}, {"order", "by order id"}, {"time", "by time bucket"}}};
}  // namespace

OrderIndex OrdersConfig::index_kind(OrdersBy by) const {
  if (by == OrdersBy::customer) return by_customer;
  return by == OrdersBy::order ? by_order : by_time;
}

std::uint32_t OrdersConfig::table_count() const {
  std::uint32_t n = 1;
  for (const OrdersBy by : kOrderProperties)
    n += by != partition_by && index_kind(by) != OrderIndex::local ? 1 : 0;
  return n;
}

std::uint32_t OrdersConfig::synchronous_table_count() const {
  std::uint32_t n = 1;
  for (const OrdersBy by : kOrderProperties)
    n += by != partition_by && index_kind(by) == OrderIndex::global ? 1 : 0;
  return n;
}

void OrdersConfig::set_cluster(const ClusterConfig& cluster) {
  auto_time_shards.set(cluster.nodes / 8);
  auto_split_into.set(std::max(cluster.nodes / 4, 16U));
}

void OrdersConfig::describe(Fields& settings) {
  settings.role(SettingRole::workload,
                {"customers", "lines", "retention", "past_orders", "recent_orders", "old_lookups",
                 "range_orders", "batch_orders"});
  static constexpr std::array<Option, 3> kIds{
      {{"random", "a random number"},
       {"time_ordered", "a timestamp, then a random number: new ids are adjacent in key order"},
       {"with_shard", "the order's shard number, then a random number"}}};
  static constexpr std::array<Option, 3> kIndex{
      {{"local", "local index in each partition; queries scatter-gather"},
       {"global", "global secondary index, updated synchronously"},
       {"async", "global secondary index, updated asynchronously from an outbox"}}};
  static constexpr std::array<Option, 2> kCommit{
      {{"one_by_one",
        "write the order, then each index; a crash in between leaves an index without it"},
       {"two_phase", "two-phase commit; a coordinator crash leaves the order in doubt"}}};
  settings.choice("partition_by", partition_by, kOrdersBy,
                  "Partition key (shard key) of the orders table.");
  settings.choice("order_ids", order_ids, kIds, "Format of order ids.");
  settings.field("shard_bits", shard_bits,
                 "Width of the shard number in a \"with_shard\" id: 2^shard_bits shards.", {1, 32});
  settings.choice("by_customer", by_customer, kIndex, "Secondary index for queries by customer.");
  settings.choice("by_order", by_order, kIndex, "Secondary index for lookups by order id.");
  settings.choice("by_time", by_time, kIndex, "Secondary index for queries by time.");
  settings.choice("commit", commit, kCommit,
                  "Commit protocol for writing an order and its synchronous global indexes.");
  describe_outbox(outbox_interval, outbox_batching, settings);
  settings.field("time_bucket", time_bucket,
                 "Length of a time bucket, for a table or index partitioned by time.",
                 {Duration{1'000'000'000}, Duration::max()});
  auto_time_shards.describe(
      settings, "time_shards", time_shards,
      "Number of partition keys (salts) per time bucket. \"auto\": one per 8 nodes, up to 128.",
      {1, kMaxTimeShards});
  settings.optional_object(
      "split", split.on, "Split the new orders of large customers over several partition keys.",
      [this](Fields& s) {
        s.field("customers", split.customers, "Maximum number of customers to split.",
                {1, 1'000'000});
        auto_split_into.describe(s, "into", split.into,
                                 "Partition keys per split customer; 1: no split. \"auto\": one "
                                 "per 4 nodes, from 16 to 1,024.",
                                 {1, kMaxSalts});
        s.field("share", split.share,
                "A customer who places this share of a window's orders is split.", {1e-4, 1});
        s.field("window", split.window, "Length of the window in which orders are counted.",
                {Duration{1'000'000}, Duration::max()});
      });
  settings.field(
      "lines", lines,
      "Line items per order, besides the header record. They travel in one message with the "
      "header, but each has its own service time. 0: an order is one record.",
      {0, 1000});
  settings.field(
      "past_orders", past_orders,
      "Mean orders per customer when the run begins, without ./retention and /workload/data_size.",
      {1, 1'000'000});
  settings.field("retention", retention,
                 "The run begins with the orders of this period, at the normal rate of `place`.",
                 {Duration{1'000'000}, std::chrono::hours{24 * 36500}});
  if (retention)
    settings.without_effect("past_orders", "the retention gives the orders (./retention)");
  settings.field("recent_orders", recent_orders,
                 "Requests for a single order choose among this many most recent orders.",
                 {1, 10'000'000});
  settings.field("old_lookups", old_lookups,
                 "Share of those requests that choose among all orders of a customer instead. "
                 "Unlike recent orders, these may have left the memory.",
                 {0, 1});
  settings.field("range_orders", range_orders, "Orders that a `range` query reads.",
                 {1, 1'000'000});
  settings.field("batch_orders", batch_orders, "Orders that a `batch` query reads.",
                 {1, 10'000'000});
}

void OrdersConfig::report_unused_settings(Objections& problems) const {
  static constexpr std::array<std::string_view, 3> kFields{"by_customer", "by_order", "by_time"};
  const auto chosen = static_cast<std::size_t>(partition_by);
  problems.without_effect(
      kFields[chosen],
      fmt::format("orders are partitioned by {} already (./partition_by)", kOrdersBy[chosen].name));
  if (order_ids != OrderIds::with_shard) {
    problems.without_effect("shard_bits", "order ids contain no shard number (./order_ids)");
  }
  const bool in_time = partition_by == OrdersBy::time || by_time != OrderIndex::local;
  if (!in_time) {
    problems.without_effect("time_bucket",
                            "no table is partitioned by time (./partition_by, ./by_time)");
    problems.without_effect("time_shards",
                            "no table is partitioned by time (./partition_by, ./by_time)");
  }
  if (split.on && partition_by != OrdersBy::customer && by_customer == OrderIndex::local) {
    problems.without_effect("split",
                            "no table is partitioned by customer (./partition_by, ./by_customer)");
  }
  if (table_count() == synchronous_table_count()) {
    report_unused_outbox("no index is \"async\"", problems);
  }
}

void OrdersConfig::check(Objections& problems) const {
  report_unused_settings(problems);
  if (order_ids == OrderIds::with_shard && partition_by == OrdersBy::order) {
    problems.objection("order_ids",
                       "with partitioning by order id, the whole id determines the shard; "
                       "\"random\" or \"time_ordered\", or partition_by \"customer\" or \"time\"");
  }
  if (commit == OrderCommit::two_phase && synchronous_table_count() == 1) {
    problems.objection("commit",
                       "two-phase commit needs at least two synchronous tables; \"one_by_one\", or "
                       "an index that is \"global\"");
  }
}

std::vector<std::string> OrdersConfig::cluster_compatibility_errors(
    const ClusterConfig& cluster) const {
  if (order_ids != OrderIds::with_shard || std::uint64_t{1} << shard_bits >= cluster.nodes) {
    return {};
  }
  return {fmt::format(
      "/orders/shard_bits: {} shard bits give {} shards, fewer than the {} nodes; at least {}",
      shard_bits, std::uint64_t{1} << shard_bits, cluster.nodes,
      std::bit_width(cluster.nodes - 1))};
}

std::vector<CandidateChange> OrdersConfig::candidate_mitigations(const ClusterConfig& cluster) {
  const char* late = "the index may lag by 100ms";
  return {
      {"split large customers 16 ways",
       {{"/orders/split",
         // Split customers with more than a fifth of a node's fair share of the orders.
         fmt::format(R"({{ "customers": 100, "into": 16, "share": {:.2g} }})",
                     std::max(0.2 / cluster.nodes, 1e-4))}}},
      {"orders by customer", {{"/orders/partition_by", R"("customer")"}}},
      {"orders by customer, shard in the ID",
       {{"/orders/partition_by", R"("customer")"}, {"/orders/order_ids", R"("with_shard")"}}},
      {"orders by id", {{"/orders/partition_by", R"("order")"}}},
      {"orders by time", {{"/orders/partition_by", R"("time")"}}},
      {"salt time buckets 16 ways", {{"/orders/time_shards", "16"}}},
      {"index by customer", {{"/orders/by_customer", R"("async")"}}, late},
      {"index by id", {{"/orders/by_order", R"("async")"}}, late},
      {"index by time", {{"/orders/by_time", R"("async")"}}, late},
      {"batched index writes", {{"/orders/outbox_batching", "true"}}},
      // Each of these settings is useless or harmful without the others.
      {"batched index by time",
       {{"/orders/by_time", R"("async")"},
        {"/orders/outbox_batching", "true"},
        {"/orders/time_shards",
         fmt::format("{}", std::clamp(cluster.nodes / 8, 1u, kMaxTimeShards))}},
       late},
  };
}

}  // namespace shardsim
