#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/cluster/listed_topology.h"
#include "sim/cluster/placement.h"
#include "sim/engine/error.h"

namespace shardsim {

/// The product that printed a shard list. It determines the default replication settings.
enum class ListedBy : std::uint8_t { others, elasticsearch, cockroachdb, redis, kafka, cassandra };

inline constexpr std::uint32_t kRedisSlotCount = 16384;

/// Redis hash slots; both ends are included.
struct SlotRange {
  std::uint32_t first{};
  std::uint32_t last{};
};

/// The shards of an existing cluster, as its product lists them.
struct ShardList {
  ListedBy product{};
  struct Shard {
    std::string name{};
    double size{};                       ///< data size relative to other shards; > 0
    double load{};                       ///< request load relative to other shards; >= 0
    std::vector<std::uint32_t> nodes{};  ///< node indices, primary first
    std::vector<SlotRange> slots{};      ///< empty unless the product is Redis
  };
  std::vector<Shard> shards{};
  std::vector<std::string> nodes{};  ///< names of the nodes with replicas, by node index
  std::uint32_t copies{};            ///< the most common replica count
  bool has_loads{};
  bool has_assumed_leaders{};  ///< whether some primaries are not listed, but chosen for balance
  ListedTopology topology{};   ///< empty if the list names no failure domains
  std::vector<std::string> unused_columns{};  ///< headers of the columns that were ignored
  /// The nodes that the list flags as unhealthy, each with its flag: "10.0.0.2:6379 (fail?)".
  std::vector<std::string> failing_nodes{};
  struct EmptyNode {
    std::string name{};
    bool is_primary{};
  };
  /// The listed nodes that hold no shard. Their indices follow those of `nodes`.
  std::vector<EmptyNode> empty_nodes{};
  std::uint32_t min_in_sync_replicas{1};  ///< the lowest min.insync.replicas of Kafka's topics
  /// The size of one replica of all shards; 0 unless the list has sizes with a unit.
  double data_bytes{};
  bool has_unitless_sizes{};
  std::vector<Problem> warnings{};  ///< about listed data that is not used

  /// `nodes`, followed by the names of `empty_nodes`.
  std::vector<std::string> all_node_names() const;
  double total_size() const;
  bool has_equal_shards() const;
  void warn(std::string what, std::string instead);
  /// The highest replica count of a shard.
  std::uint32_t max_replicas() const;
  /// The name of `product`, spelled as in `cluster.node.database` if it has a preset; empty for a
  /// generic table.
  std::string_view product_name() const;
  /// The inclusive upper hash bound of each shard. Hash ranges are proportional to shard sizes.
  std::vector<std::uint64_t> hash_upper_bounds() const;
  /// The replica set of each node, if every node is in one set, and each set has one primary, as in
  /// Redis Cluster. Otherwise empty.
  std::vector<std::uint32_t> dedicated_replica_set_of_each_node() const;
  /// A one-line, human-readable summary of the list.
  std::string summary() const;
};

/// Parses the output of Elasticsearch's `_cat/shards?v`, CockroachDB's `SHOW RANGES WITH DETAILS`,
/// Redis's `CLUSTER SHARDS` or `CLUSTER NODES`, Kafka's `kafka-topics --describe`, Cassandra's
/// `nodetool describering`, or any table with shard and node columns; see docs/your_data.md.
/// `display_name` identifies the file at `path` in messages. Throws UsageError, or RunError if the
/// file can't be read.
ShardList read_shard_list(const std::string& path, const std::string& display_name);

/// Builds one partition per listed shard, with its first kMaxReplicas listed replicas.
std::vector<Placement::Piece> partitions_from_shard_list(const ShardList& list);

}  // namespace shardsim
