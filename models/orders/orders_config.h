#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "models/store/config/auto_count.h"
#include "sim/cluster/cluster_config.h"
#include "sim/cluster/system_kind.h"
#include "sim/config/fields.h"

namespace shardsim {

// Settings of the orders system, which models a shop's order database. The primary table is
// partitioned by customer, order id or time. A query by another property uses either local indexes
// (scatter-gather) or a global secondary index, which is updated synchronously, optionally with
// two-phase commit, or asynchronously through an outbox. Large customers and time buckets can be
// salted.

/// The partition key of an orders table.
enum class OrdersBy : std::uint8_t { customer, order, time };

/// The kind of secondary index on a property other than the partition key.
enum class OrderIndex : std::uint8_t {
  local,  ///< each partition indexes its own orders; queries scatter-gather
  /// An index table partitioned by this property, updated synchronously.
  global,
  later,  ///< like global, but updated asynchronously from an outbox
};

enum class OrderIds : std::uint8_t { random, time_ordered, with_shard };

/// How an order is written to several tables.
enum class OrderCommit : std::uint8_t { one_by_one, two_phase };

/// The `orders` section of a config.
struct OrdersConfig {
  OrdersBy partition_by{OrdersBy::customer};
  OrderIds order_ids{OrderIds::random};
  std::uint32_t shard_bits{16};
  OrderIndex by_customer{OrderIndex::local};
  OrderIndex by_order{OrderIndex::local};
  OrderIndex by_time{OrderIndex::local};
  OrderCommit commit{OrderCommit::one_by_one};
  Duration outbox_interval{100'000'000};
  bool outbox_batching{};
  Duration time_bucket{3'600'000'000'000};
  std::uint32_t time_shards{1};
  struct Split {
    bool on{};
    std::uint32_t customers{10};
    std::uint32_t into{16};
    double share{0.01};
    Duration window{1'000'000'000};
  } split{};
  std::uint32_t lines{0};
  std::uint32_t past_orders{10};
  std::uint32_t recent_orders{10'000};
  std::uint32_t range_orders{100};
  std::uint32_t batch_orders{10'000};
  AutoCount auto_time_shards{};
  AutoCount auto_split_into{};
  std::optional<Duration> retention{};
  double old_lookups{};

  /// The maximum number of salts (partition keys) per customer.
  static constexpr std::uint32_t kMaxSalts = 1024;
  static constexpr std::uint32_t kMaxTimeShards = 128;

  OrderIndex index_kind(OrdersBy by) const;
  /// The number of tables: the primary table plus the global indexes.
  std::uint32_t table_count() const;
  /// The number of tables that are written before the client gets its reply.
  std::uint32_t synchronous_table_count() const;
  /// Records per order: the header plus the line items.
  std::uint16_t records_per_order() const { return static_cast<std::uint16_t>(lines + 1); }
  /// The width of a partition key in bits.
  std::uint32_t partition_key_bits() const {
    return order_ids == OrderIds::with_shard ? shard_bits : 40;
  }
  /// Sets the values of "auto"; call it before describe().
  void set_cluster(const ClusterConfig& cluster);
  void describe(Fields& settings);
  /// Reports contradictory settings and settings without effect.
  void check(Objections& problems) const;
  /// Candidate mitigations for hot customers and hot time buckets.
  static std::vector<CandidateChange> candidate_mitigations(const ClusterConfig& cluster);
  /// Error messages for settings that are incompatible with this cluster.
  std::vector<std::string> cluster_compatibility_errors(const ClusterConfig& cluster) const;

 private:
  void report_unused_settings(Objections& problems) const;
};

}  // namespace shardsim
