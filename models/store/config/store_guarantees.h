#pragma once

#include "models/store/config/store_config.h"

// The store's part of a system's ReadGuarantees.

namespace shardsim {

/// Whether the replicas that answer a read may all lack an acknowledged write.
inline bool allows_stale_reads(const ReplicationConfig& config) {
  if (!config.any_replica_serves_reads()) return false;
  return !config.is_leaderless() || config.has_regional_level() || config.repair.sloppy_quorum ||
         config.read_quorum + config.write_quorum <= config.max_replicas();
}

inline bool has_cache_tier(const StoreConfig& store) {
  return store.mitigations.cache_machines() + store.mitigations.free_caches() > 0;
}

inline bool serves_only_fresh_reads(const StoreConfig& store) {
  return !allows_stale_reads(store.replication) && !has_cache_tier(store);
}

}  // namespace shardsim
