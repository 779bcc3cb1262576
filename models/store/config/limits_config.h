#pragma once

#include <vector>

#include "sim/cluster/limits.h"
#include "sim/config/fields.h"
#include "sim/engine/error.h"

namespace shardsim {

/// The extremes of a table's partition keys, which no placement divides. They need not belong to
/// one key.
struct PartitionKeyExtremes {
  double largest_bytes{};
  /// The reads and writes of the hottest partition key, per client request, in the units of
  /// LimitsConfig::reads_of() and writes_of().
  double read_share{};
  double write_share{};
  double table_bytes{};  ///< all records, without replicas
};

/// The `limits` of a store. A limit of 0 is not checked.
struct LimitsConfig {
  /// The burst that `throttles` allows. It is assumed, and just absorbs random arrivals.
  static constexpr Duration kThrottleBurst{100'000'000};

  Bytes partition_size{};
  Bytes recommended_partition_size{};
  Bytes recommended_node_size{};
  Rate key_reads{0};
  Rate key_writes{0};
  bool enforced{true};
  Rate key_rate_limit{0};
  Bytes read_unit{};
  Bytes write_unit{};
  bool after_splits{true};  ///< whether the rates of a partition key's sort keys count separately
  bool throttles{};

  void describe(Fields& settings);
  /// What one read of `bytes`, in any number of rows, counts toward `key_reads`.
  double reads_of(double bytes) const;
  /// What the write of one row of `bytes` counts toward `key_writes`.
  double writes_of(double bytes) const;
  bool has_checked_limit() const { return !usage({}, Rate{0}, 0).empty(); }
  /// The design's value for each limit that is set. `replicas_per_node` is the replication factor
  /// divided by the number of nodes.
  std::vector<LimitUse> usage(const PartitionKeyExtremes& keys, Rate request_rate,
                              double replicas_per_node) const;
};

/// A warning for each limit that is exceeded; of two on the same subject, only the first.
std::vector<Problem> exceeded_limit_warnings(const std::vector<LimitUse>& usage);

}  // namespace shardsim
