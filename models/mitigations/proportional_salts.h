#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <vector>

#include "models/mitigations/cluster_load.h"
#include "models/mitigations/hot_keys.h"
#include "sim/cluster/key_map.h"
#include "sim/cluster/types.h"

namespace shardsim {

/// Decides, for `"salts": "auto"`, how many salted keys each partition key of a table has, and
/// where they are.
///
/// Salts divide a key's writes and each takes all its reads; for copies it is the reverse. A key
/// gets the fewest salted keys with which the divided work on a node is at most `hot.share` of the
/// cluster's work, or at most half of the undivided work. Each new one gets the suffix, of at
/// least kCandidates, whose nodes have the fewest salts of that key, and then the least work from
/// hot keys.
///
/// Work is counted in rounds of a fixed number of the cluster's accesses, so the result depends on
/// shares and not on the rate. A round of a large cluster is long, so a key whose salts each take
/// half of `hot.window` in CPU time is reviewed at once. Allocates only when the tracked keys or
/// the salts reach a new maximum.
class ProportionalSalts {
 public:
  /// A suffix is below this number; see KeyScheme::salted_record(). Suffix 0 is the key itself.
  static constexpr std::uint32_t kSuffixes = 1u << 20;
  static constexpr std::uint32_t kMaxSalts = 4096;
  static constexpr std::uint32_t kCandidates = 16;

  /// What the table knows about its placement.
  struct Layout {
    /// The replicas of a record under a suffix.
    std::function<ReplicaSet(const Key& record, std::uint32_t suffix)> replicas_of{};
    /// The number of cluster members, which limits the salts of a key.
    std::function<std::uint32_t()> node_count{};
    std::uint32_t serving_replicas{1};  ///< how many replicas, from the first, share a key's reads
    double seek_ns{};                   ///< the KeyAccess::work_ns of a scan
  };
  /// One access of a partition key.
  struct KeyAccess {
    Key key{};
    Key record{};  ///< any record of `key`
    bool is_read{};
    double work_ns{};  ///< the mean CPU time that it takes from each replica that may serve it
  };

  /// Registers with `load`. Copies are dropped when a key cools, but salts never are.
  ProportionalSalts(const HotConfig& config, bool stores_copies, ClusterLoad& load, Layout layout);
  ProportionalSalts(const ProportionalSalts&) = delete;
  ProportionalSalts& operator=(const ProportionalSalts&) = delete;

  /// The salted keys for this much divided and undivided work, before the limit of one per node.
  /// Both are shares of the cluster's work.
  static double salts_for(double divided, double undivided, double hot_share);

  /// Counts an access, which may change the salts of any key. `now` never decreases.
  void record(const KeyAccess& access, Time now);
  std::uint32_t count_of(const Key& key) const {
    const std::uint32_t* count = counts_.find(key);
    return count == nullptr ? 1 : *count;
  }
  /// The suffix of a key's salt. It stays the same while the key has that salt. A salt that the key
  /// does not have gets suffix 0.
  std::uint32_t suffix_of(const Key& key, std::uint32_t salt) const;

 private:
  /// Exponentially decayed sums.
  struct Usage {
    double accesses{};
    double work_ns{};
  };
  struct TrackedKey {
    Key key{};
    Key record{};
    Usage divided{};
    Usage undivided{};
    double work_until_review_ns{};  ///< of the divided work

    double accesses() const { return divided.accesses + undivided.accesses; }
  };
  /// A key that is to get more salts.
  struct Growth {
    std::uint32_t tracked{};  ///< index into tracked_
    std::uint32_t count{};
    double work_per_salt_ns{};
  };

  /// Gives every tracked key of all tables the salts that it needs.
  static void plan(ClusterLoad& load, Time now);
  /// Drops the copies that are not needed, adds the remaining salts to their nodes, and lists the
  /// keys that need more in growing_.
  void review_keys();
  void grow_keys();
  void schedule_next_plan(Time now);
  double max_unreviewed_work_ns(std::uint32_t salts) const;
  std::uint32_t needed_count(const TrackedKey& tracked, std::uint32_t max_count) const;
  void drop_salts(const Key& key, std::uint32_t kept_count);
  void add_salts(const TrackedKey& tracked, std::uint32_t count);
  /// The best suffix for a new salt, given used_suffixes_ and salts_by_node_.
  std::uint32_t choose_suffix(const Key& record, std::uint32_t salt, std::size_t candidates) const;
  /// How many of a salt's replicas, from the first, take the work that the salts divide.
  std::size_t replicas_with_divided_work(const ReplicaSet& replicas) const;
  std::uint32_t max_salts_on(const ReplicaSet& replicas) const;
  double hot_share_of_busiest(const ReplicaSet& replicas) const;
  /// Adds the work of one of the key's `count` salts to its nodes.
  void add_to_nodes(const TrackedKey& tracked, std::uint32_t count, const ReplicaSet& replicas);
  /// Decays all sums, and forgets the keys that have less than one access left.
  void end_round();

  HotConfig config_;
  bool stores_copies_;
  ClusterLoad& load_;
  Layout layout_;
  std::uint64_t round_length_;  ///< in accesses of the cluster
  std::uint64_t round_start_{};
  // The next plan is made at this time or at this many accesses of the cluster.
  Time next_plan_time_;
  std::uint64_t next_plan_accesses_{HotKeys::kMinRequests};
  double cluster_work_ns_{};  ///< decays like the sums of the keys
  double counted_work_ns_{};  ///< the part of ClusterLoad::work_ns that was added to it
  std::vector<TrackedKey> tracked_;
  KeyMap<std::uint32_t> index_;     ///< by key: its index in tracked_, plus 1
  KeyMap<std::uint32_t> counts_;    ///< by key, for counts above 1
  KeyMap<std::uint32_t> suffixes_;  ///< by key and salt
  std::vector<Growth> growing_;
  // Of the key that add_salts() is placing.
  std::vector<std::uint32_t> used_suffixes_;
  std::vector<std::uint32_t> salts_by_node_;
};

}  // namespace shardsim
