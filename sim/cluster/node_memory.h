#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "sim/cluster/workload.h"

namespace shardsim {

/// The distribution of the time since a record's last access, derived from key popularity. Time is
/// counted in accesses to any record, so it is independent of the request rate.
///
/// A record that gets the share p of all uses was unused for the last u uses with the probability
/// e^(-pu). This is the assumption of Che's approximation (Che, Tung and Wang, IEEE JSAC 2002).
class AccessAgeDistribution {
 public:
  /// If `popularity` has no key groups, all `records` count as equally popular.
  AccessAgeDistribution(const Popularity& popularity, double records);

  struct Point {
    double uses{};     ///< age, in accesses
    double younger{};  ///< share of records accessed within this age
    double older{};    ///< share of accesses whose record's last access is older
  };
  /// The tabulated distribution of last-access ages, in ascending order of age.
  const std::vector<Point>& age_distribution_points() const { return points_; }
  /// The share of accesses whose record was last accessed more than `age_in_accesses` accesses ago.
  double access_fraction_older_than(double age_in_accesses) const;
  /// The last-access age that `tail_fraction` of all accesses exceeds.
  double access_age_tail_quantile(double tail_fraction) const;
  /// The LRU miss ratio if the fraction `cached_fraction` of all records fits in memory (Che's
  /// approximation).
  double lru_miss_ratio(double cached_fraction) const;

 private:
  std::vector<Point> points_;
};

/// A node's record cache with LRU eviction.
///
/// A record is cached if its last access is later than the horizon, which advances as other records
/// are loaded, so no LRU list is needed. Cached bytes are grouped by last-access time into a few
/// hundred age buckets, and the oldest are evicted. Last accesses within the run are tracked;
/// earlier ones are drawn from AccessAgeDistribution. The cache therefore starts in steady state,
/// and records not accessed in the run take no simulator memory.
///
/// If more than `max_tracked` cached records have been accessed, a subset chosen by hash is no
/// longer tracked, and its last accesses are drawn as well.
class NodeMemory {
 public:
  static constexpr std::size_t kMaxTracked = std::size_t{1} << 20;

  NodeMemory(const AccessAgeDistribution& ages, Bytes capacity,
             std::size_t max_tracked = kMaxTracked)
      : ages_(ages), capacity_(static_cast<double>(capacity.count)), max_tracked_(max_tracked) {}

  /// Sets the bytes that the node stores and their share of all distinct records.
  void set_data_size(double stored_bytes, double fraction_of_dataset);
  /// Empties the cache, as a crash does.
  void clear();
  /// Accesses a record, or a group that is always accessed together, and caches it. Returns true on
  /// a hit. O(log age buckets) plus one hash lookup.
  bool access_record(std::uint64_t record, Bytes size);
  /// Whether all data of the node is in memory.
  bool is_fully_cached() const { return has_all_; }

 private:
  /// Cached bytes last accessed in one time range: from the previous age bucket's `until` to this
  /// one's.
  struct AgeBucket {
    double until{};
    double bytes{};
  };
  struct LastUse {
    std::uint64_t record{};
    double when{};  ///< last access time; 0 marks an empty hash slot
  };
  void warm_cache_to_steady_state();
  double last_access_time(std::uint64_t record) const;
  void remove_bytes_from_lru_age_bucket(double last_access, double record_bytes);
  void add_bytes_to_newest_lru_age_bucket(double record_bytes);
  void evict_to_capacity();
  void merge_adjacent_lru_age_buckets();
  LastUse& hash_slot_for(std::uint64_t record);
  void rebuild_hash_table();
  bool is_in_tracked_sample(std::uint64_t record) const { return (record & untracked_mask_) == 0; }

  const AccessAgeDistribution& ages_;
  double capacity_;
  std::size_t max_tracked_;
  double bytes_{};   ///< total size of the node's records
  double share_{1};  ///< fraction of all distinct records stored on this node
  bool has_all_{true};
  double now_{1};                       ///< logical clock: one tick per record access
  double tracked_since_{1};             ///< since when last accesses are tracked
  double horizon_{};                    ///< eviction horizon: records accessed later are cached
  double used_{};                       ///< bytes currently cached
  std::vector<AgeBucket> age_buckets_;  ///< cached bytes by last-access time, oldest first
  std::size_t first_{};                 ///< index of the oldest age bucket that is in memory
  std::vector<LastUse> last_uses_;      ///< open-addressing hash table of last access times
  std::size_t tracked_count_{};
  std::uint64_t untracked_mask_{};  ///< records whose hash has any of these bits are not tracked
};

}  // namespace shardsim
