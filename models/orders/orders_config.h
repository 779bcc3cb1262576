#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/cluster/cluster_config.h"
#include "sim/cluster/system_kind.h"
#include "sim/config/fields.h"

namespace shardsim {

/// The property of an order that decides where it is kept.
enum class OrdersBy : std::uint8_t { customer, order, time };

/// How orders are found by a property that does not decide where they are kept.
enum class OrderIndex : std::uint8_t {
  local,  ///< each partition has an index of its own orders, so every partition is asked
  /// A second table is partitioned by this property, and written before the client is answered.
  global,
  later,  ///< like global, but the second table is written from an outbox after the answer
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

  /// The most places that the orders of a customer or a time can be spread over.
  static constexpr std::uint32_t kMaxSalts = 64;

  OrderIndex index(OrdersBy by) const;
  /// How many tables have each order: its own and the global indexes.
  std::uint32_t tables() const;
  /// How many of the tables are written before the client is answered.
  std::uint32_t synchronous_tables() const;
  /// How many records an order has: its head and its lines.
  std::uint16_t records() const { return static_cast<std::uint16_t>(lines + 1); }
  /// How many bits a partition key has: there are 2^place_bits() partition keys.
  std::uint32_t partition_key_bits() const {
    return order_ids == OrderIds::with_shard ? shard_bits : 40;
  }
  void describe(Fields& f);
  /// Says which settings contradict each other or have no effect.
  void check(Objections& problems) const;
  /// Settings that may help against hot customers and times.
  static std::vector<Remedy> remedies(const ClusterConfig& cluster);
  /// Settings that can't work with this cluster.
  std::vector<std::string> objections(const ClusterConfig& cluster) const;

  // Compatibility aliases.
  static constexpr auto kMostParts = kMaxSalts;
  std::uint32_t tables_in_step() const { return synchronous_tables(); }
  std::uint32_t place_bits() const { return partition_key_bits(); }

 private:
  void report_unused_settings(Objections& problems) const;
};

}  // namespace shardsim
