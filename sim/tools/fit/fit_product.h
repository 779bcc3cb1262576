#pragma once

#include <cstdint>
#include <string>

#include "sim/cluster/system_fit.h"
#include "sim/cluster/system_kind.h"
#include "sim/records/file_profile.h"

namespace shardsim {

/// The product that --product names; null for an empty name. Throws UsageError if it is unknown.
const DatabaseProduct* product_by_name(const std::string& name);

/// `chosen`, or the system's default if that is null. Throws UsageError if it can't run the system.
const DatabaseProduct& fitted_product(const DatabaseProduct* chosen, const SystemKind& system);

/// The cluster of a fitted config: a product, and the number of nodes that share the data. Where
/// the product's shards are replica sets, that is the number of shards.
class FittedCluster {
 public:
  FittedCluster(const DatabaseProduct& product, std::uint32_t size)
      : product_(&product), size_(product.is_unsharded ? 1 : size) {}

  const DatabaseProduct& product() const { return *product_; }
  std::uint32_t size() const { return size_; }
  std::uint32_t replicas() const;
  /// The nodes of one shard's replica set; 1 unless replica sets are dedicated.
  std::uint32_t nodes_per_shard() const { return has_replica_sets() ? replicas() : 1; }
  /// This cluster, with fewer replica sets if it has too many nodes for a pilot run. The pilot then
  /// overestimates the load.
  FittedCluster for_pilot_run() const;
  /// What size() counts: "shard" or "node".
  const char* unit() const { return has_replica_sets() ? "shard" : "node"; }
  /// "6 shards" or "6 nodes".
  std::string size_text() const;
  /// The config's `product`; null for a generic store.
  JsonValue product_setting() const;
  JsonValue cluster_section() const;
  /// Null unless the nodes are too few for the default replication factor.
  JsonValue store_section() const;

  /// Names the candidate keys that the product can't express, and says why. Empty if none.
  std::string describe_omitted_keys(const FileProfile& facts) const;

 private:
  bool has_replica_sets() const;

  const DatabaseProduct* product_;
  std::uint32_t size_;
};

}  // namespace shardsim
