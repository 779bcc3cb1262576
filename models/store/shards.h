#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "models/store/balancer.h"
#include "models/store/created_partitions.h"
#include "models/store/key_scheme.h"
#include "models/store/keys.h"
#include "models/store/rebalancer.h"
#include "models/store/replacements.h"
#include "models/store/store_config.h"
#include "models/store/table_view.h"
#include "models/store/versions.h"
#include "sim/cluster/cluster.h"
#include "sim/cluster/placement.h"
#include "sim/engine/process.h"

namespace shardsim {

class Shards;

/// What a table is built from.
struct TableSetup {
  Cluster& cluster;
  const StoreConfig& config;
  const Keys& keys;
  Bytes record_size{};  ///< mean size of a record
  std::uint64_t seed{};
  KeyScheme scheme;    ///< which part of a key decides its place
  bool log{};          ///< whether records are appended rather than written in their place
  bool closed_loop{};  ///< whether requests come from clients that wait for each answer
  /// Called for a node that leaves once it has handed over all its records of this table. If this
  /// is empty, the node leaves the cluster at once.
  std::function<void(NodeId)> let_go{};
  /// The table is a log in a run without faults, so records may be forgotten; see VersionLog.
  bool steady_log{};
  /// Another table of the same cluster and config, or null. If both would get the same placement,
  /// they share one.
  const Shards* like{};
};

/// Which nodes hold what of a table: its current epoch and the versions of its records. When
/// members change or the balancer plans other places, the rebalancer moves the records to the next
/// epoch.
class Shards {
 public:
  explicit Shards(const TableSetup& setup);
  Shards(const Shards&) = delete;
  Shards& operator=(const Shards&) = delete;
  Simulation& simulation() { return cluster_.simulation(); }

  /// Finds the nodes to which a request for the key goes now. While the key moves, these are the
  /// nodes that hold it. Costs one look-up of the placement, or two while records move. Allocates
  /// nothing.
  Located route(const Key& key) const {
    const Located located = now_.placement->locate(key);
    if (!rebalancer_.moving()) [[likely]]
      return located;
    return {located.partition, rebalancer_.holders(key, located.replicas)};
  }
  std::uint32_t epoch() const { return now_.membership.epoch; }
  /// The key that decides the record's place: that of its collection, or its own.
  Key partition_key(const Key& key) const {
    return key_scheme_.composite() ? key_scheme_.partition_key(key) : key;
  }

  /// Finds the nodes that a scan of [first, last] asks: for each part of the key space that it
  /// needs, one node that `self` believes to be up, with its share of the rows. Appends them to
  /// `parts`. If the placement does not keep the order of keys, a node scans all its partitions at
  /// once, so its parts are merged. A scan of few collections of composite keys asks only the nodes
  /// of their partitions. Returns false if some keys have no replica that is believed to be up.
  struct ScanPart {
    NodeId node{};
    std::uint32_t rows{};
    std::uint32_t places{1};  ///< how often the node looks up where rows begin
  };
  bool scan_parts(NodeId self, const Key& first, const Key& last, std::uint32_t rows,
                  std::vector<ScanPart>& parts) const;

  const StoreConfig& config() const { return config_; }
  /// What work on this table costs a node. A system may change it before the run.
  ServiceConfig& costs() { return costs_; }
  Cluster& cluster() { return cluster_; }
  Versions& versions() { return versions_; }
  const Versions& versions() const { return versions_; }
  const Placement& placement() const { return *now_.placement; }
  TableWork& work() { return work_; }
  const TableWork& work() const { return work_; }
  Rebalancer& rebalancer() { return rebalancer_; }
  const Rebalancer& rebalancer() const { return rebalancer_; }
  Balancer& balancer() { return balancer_; }
  const Balancer& balancer() const { return balancer_; }
  const Membership& membership() const { return now_.membership; }
  const Replacements& replacements() const { return replacements_; }

  /// The mean size of a record.
  Bytes record_size() const { return setup_.record_size; }
  double key_count() const { return keys_.count(); }
  bool closed_loop() const { return setup_.closed_loop; }

  /// Whether a node's exact share of the hash space is good enough to tell how many bytes it has.
  /// That is so if chance changes a node's number of copies by less than half a percent, or if
  /// there are too many keys to count.
  static bool hash_shares_suffice(double keys, double replicas_per_node) {
    return replicas_per_node > kManyCopies || keys > kMaxCountedKeys;
  }
  static constexpr double kManyCopies = 1u << 16;
  static constexpr double kMaxCountedKeys = 1u << 20;

  /// The keys over which things are counted: all of them if there are few, else a fixed sample.
  std::vector<Key> key_sample(std::size_t max_keys) const { return keys_.take(max_keys); }
  /// Bytes stored by each node: by the exact shares of the placement, or counted over all keys, or
  /// over a sample of up to a million.
  std::vector<double> storage_bytes() const;

  /// The version of a record at each node that its requests go to now.
  std::vector<HeldCopy> copies_of(const Key& key) const;

  /// The number of records whose newest acknowledged write is lost: none of the nodes that requests
  /// go to has that version or a newer one, and no node keeps it as a hint. `kept_for_others` has
  /// the newest hinted version by record; it may be empty.
  std::uint64_t writes_lost(std::span<const Version> kept_for_others = {}) const;

  /// The fraction of keys of which every replica is down now, measured over a sample if keys are
  /// many.
  double without_replica_fraction() const;

  /// Lets the balancer look for imbalance by the counters `partition_requests`, which only ever
  /// grow.
  void start(const Tally& partition_requests);
  /// Begins the moves to a new membership; several changes happen one after the other.
  void change_membership(std::span<const NodeId> joined, std::span<const NodeId> leaving);
  /// Creates the partitions that have these records. Only for tables whose keys have a creation().
  void create_partitions(std::span<const Key> records);
  /// Whether no records move, and no moves wait for others to end.
  bool idle() const { return !changing_; }

  // Compatibility aliases.
  static constexpr double kMostCounted = kMaxCountedKeys;
  static bool shares_will_do(double keys, double replicas) {
    return hash_shares_suffice(keys, replicas);
  }

 private:
  struct MemberChange {
    std::vector<NodeId> joined;
    std::vector<NodeId> leaving;
    bool replaces{};  ///< the leaving nodes are given up, and can't hand anything over
  };
  /// Whether a node is leaving, or will when other moves are over.
  bool is_leaving(NodeId node) const;
  /// Whether any member stays. Otherwise the change waits until another node has joined: members
  /// that were to stay may have been given up.
  bool keeps_a_member(const MemberChange& change) const;
  /// Plans the first waiting change that can begin, and takes it out of the list.
  std::optional<PlannedEpoch> plan_next_queued();
  PlacementInput placement_input(const Membership& membership) const;
  std::shared_ptr<const Placement> build_placement(const PlacementInput& input) const;
  bool scan_collections(NodeId self, const Key& first, const Key& last, std::uint32_t rows,
                        std::vector<ScanPart>& parts) const;
  /// The nodes that a scan of all partitions asks while some nodes are believed to be down.
  struct FullScan {
    std::vector<NodeId> down;
    std::vector<NodeId> asked;  ///< empty if all copies of some keys are down
  };
  const FullScan& full_scan(NodeId self) const;
  std::vector<NodeId> scan_targets_excluding(const std::vector<NodeId>& down) const;
  /// The fraction of keys that have no copy at a node for which `up(node)` is true, measured over a
  /// sample if keys are many.
  template <class Up>
  double unavailable_fraction(const Up& up) const;
  std::unique_ptr<CreatedPartitions> make_created_partitions() const;
  std::shared_ptr<const Placement> first_placement(const PlacementInput& input);
  TableView view() const;
  PlannedEpoch plan(const MemberChange& change);
  /// Moves the table to the epoch `next`, then to the epochs of membership changes that came in the
  /// meantime.
  Process change_epochs(PlannedEpoch next);
  /// Lets the balancer look once in every interval, and begins at once what it plans.
  Process balancer_loop();
  void run_balancer();
  void install_epoch(Epoch next);
  void release_node(NodeId node) const;
  /// Lets others make the copies of these nodes again, before anything else moves.
  void replace(std::span<const NodeId> nodes);
  /// Lets a node join again that was replaced and now answers: it gets its share of the records.
  void rejoin(NodeId node);

  Cluster& cluster_;
  const StoreConfig& config_;
  TableSetup setup_;
  ServiceConfig costs_;
  KeySample keys_;
  KeyScheme key_scheme_;
  std::unique_ptr<CreatedPartitions> created_;  ///< null unless they are created over time
  Epoch now_;
  /// The placement's intervals; empty if it does not keep the order of keys.
  std::vector<Placement::Piece> ranges_;
  /// Scans of all partitions in this epoch, the newest last. Few sets of nodes are down in turn.
  mutable std::vector<FullScan> full_scans_;
  mutable std::vector<NodeId> down_;  ///< a buffer of full_scan()
  TableWork work_;
  Versions versions_;
  Rebalancer rebalancer_;
  Balancer balancer_;
  Replacements replacements_;
  std::vector<MemberChange> queued_changes_;  ///< changes that came while records moved
  std::vector<NodeId> leavers_;               ///< nodes that leave the cluster when all has moved
  bool changing_{};
};

}  // namespace shardsim
