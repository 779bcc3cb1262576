#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "models/store/config/key_scheme.h"
#include "models/store/config/store_config.h"
#include "models/store/migration/balancer.h"
#include "models/store/migration/rebalancer.h"
#include "models/store/migration/replacements.h"
#include "models/store/records/coordinated_request.h"
#include "models/store/records/created_partitions.h"
#include "models/store/records/inserted_keys.h"
#include "models/store/records/keys.h"
#include "models/store/records/table_view.h"
#include "models/store/records/versions.h"
#include "sim/cluster/cluster.h"
#include "sim/cluster/placement.h"
#include "sim/engine/process.h"

namespace shardsim {

class Migrations;
class NodeViews;
class ReplicaChoice;
class Shards;

/// Construction parameters of a table.
struct TableSetup {
  Cluster& cluster;
  const StoreConfig& config;
  const Keys& keys;
  Bytes record_size{};  ///< mean size of a record
  std::uint64_t seed{};
  KeyScheme scheme;    ///< which part of a key determines placement
  bool log{};          ///< whether records are appended rather than updated in place
  bool closed_loop{};  ///< whether clients wait for each reply before the next request
  /// Called when a leaving node has been drained of this table's records. If empty, the node leaves
  /// the cluster at that point.
  std::function<void(NodeId)> let_go{};
  /// The table is a log in a fault-free run, so replicated records may be pruned; see VersionLog.
  bool steady_log{};
  /// Another table of the same cluster and config, or null. Identical placements are shared with
  /// it.
  const Shards* like{};
  std::uint32_t number{};  ///< distinguishes the row locks of a system's tables
  std::string name{};
  /// Moves this table's data together with that of other tables; if null, the table moves alone.
  std::shared_ptr<Migrations> migrations{};
  Bytes value_size{};  ///< the part of `record_size` that clients have written
};

/// The data distribution of a table: its current placement epoch and the record versions on each
/// node. When the membership changes or a planner moves partitions, Migrations takes all tables to
/// their next epochs.
class Shards {
 public:
  explicit Shards(const TableSetup& setup);
  Shards(const Shards&) = delete;
  Shards& operator=(const Shards&) = delete;
  Simulation& simulation() { return cluster_.simulation(); }

  /// The key's partition and current replicas, taking a migration in progress into account. Costs
  /// one placement lookup, or two during a migration. Allocates nothing.
  Located route(const Key& key) const {
    const Located location = now_.placement->locate(key);
    if (!rebalancer_.is_migrating()) [[likely]]
      return location;
    return {location.partition, rebalancer_.current_replicas(key, location.replicas)};
  }
  /// See Route::refresh_replicas() and Route::resolve_replicas().
  void refresh_replicas(Route& route) const {
    if (route.epoch != membership_epoch_number() || rebalancer_.is_migrating())
      resolve_replicas(route);
  }
  void resolve_replicas(Route& route) const;
  /// Whether the strategy places the table by a sample of its requests.
  bool needs_request_sample() const {
    return created_ == nullptr && !config_.shards.on && config_.placement_needs_request_sample();
  }
  /// Builds the first placement anew for requests to these positions. Call before start().
  void place_by_requests(std::vector<std::uint64_t> positions);
  std::uint32_t membership_epoch_number() const { return now_.membership.epoch; }
  /// The key by which the record is placed: its partition key if composite, else the key itself.
  Key partition_key(const Key& key) const {
    return key_scheme_.is_composite_key() ? key_scheme_.partition_key(key) : key;
  }
  bool have_same_partition_key(const Key& a, const Key& b) const {
    return partition_key(a).hash == partition_key(b).hash;
  }

  /// The core of `node` that serves the record; Node::Job::kAnyCore without shard per core.
  std::uint16_t core_of(NodeId node, const Key& key) const;
  /// The cluster's row locks; null if there are none, or if the table is a log, whose records are
  /// written only once.
  RowLocks* row_locks() const { return setup_.log ? nullptr : cluster_.row_locks(); }
  std::uint64_t row_lock_id(const Key& key) const {
    return mix64(key.hash ^ mix64(key.position, 1), HashStream::row_lock, setup_.number);
  }

  /// Identifies the subrequest that a record shares with others: its partition if subrequests are
  /// per partition, else its first replica.
  std::uint32_t subrequest_id(PartitionId partition, const ReplicaSet& replicas) const {
    return has_subrequest_per_partition() ? partition.value : replicas[0].value;
  }
  bool has_subrequest_per_partition() const { return config_.subrequests != Subrequests::per_node; }

  /// The placement's key ranges; empty unless the placement preserves key order.
  std::span<const Placement::Piece> key_ranges() const { return ranges_; }
  /// Grows whenever partitions are added or get other replicas.
  std::uint64_t placement_change_count() const { return placement_change_count_; }

  const KeyScheme& key_scheme() const { return key_scheme_; }
  const StoreConfig& config() const { return config_; }
  const std::string& name() const { return setup_.name; }
  /// This table's service times. A system may change them before the run.
  ServiceConfig& service_times() { return costs_; }
  Cluster& cluster() { return cluster_; }
  Versions& versions() { return versions_; }
  const Versions& versions() const { return versions_; }
  const Placement& placement() const { return *now_.placement; }
  TableWork& work_counters() { return work_; }
  const TableWork& work_counters() const { return work_; }
  Rebalancer& rebalancer() { return rebalancer_; }
  const Rebalancer& rebalancer() const { return rebalancer_; }
  Balancer& balancer() { return balancer_; }
  const Balancer& balancer() const { return balancer_; }
  const Membership& membership() const { return now_.membership; }
  const Replacements& replacements() const;

  /// The mean size of a stored record, with its overhead.
  Bytes record_size() const { return setup_.record_size; }
  double key_count() const { return keys_.count(); }
  bool has_closed_loop_clients() const { return setup_.closed_loop; }

  /// Whether a node's share of the hash space is an accurate enough estimate of its stored bytes:
  /// when it has kManyCopies replicas, or there are too many keys to count.
  static bool can_estimate_storage_from_hash_ranges(double keys, double replicas_per_node) {
    return replicas_per_node > kManyCopies || keys > kMaxCountedKeys;
  }
  /// With this many replicas on a node, three standard errors of their count are 2%.
  static constexpr double kManyCopies = 22'500;
  static constexpr double kMaxCountedKeys = 1u << 20;

  /// A deterministic sample of at most `max_keys` keys; all keys if the table is small.
  std::vector<Key> key_sample(std::size_t max_keys) const { return keys_.sampled_keys(max_keys); }
  /// Bytes stored per node: from hash-space shares, or by counting a sample with kManyCopies
  /// replicas per node and at most a million keys.
  std::vector<double> storage_bytes() const;
  /// The same after the migration, which must be running.
  std::vector<double> planned_storage_bytes() const;

  /// The record's version on each of its current replicas.
  std::vector<HeldCopy> replica_versions_of(const Key& key) const;

  /// The number of records whose newest acknowledged write is lost: no current replica and no hint
  /// has that version or a newer one. `hinted_versions` is the newest hinted version by record; it
  /// may be empty.
  std::uint64_t lost_write_count(std::span<const Version> hinted_versions = {}) const;

  /// The fraction of keys of which every replica is down now, measured over a sample if keys are
  /// many.
  double unavailable_key_fraction() const;

  /// Starts the planner, dead-node replacement and rebuilds. `partition_requests` is the cumulative
  /// request count by partition.
  void start(const Tally& partition_requests);
  /// Starts the migration to a new membership, for all tables that move together with this one.
  /// Concurrent changes are queued and run in order.
  void change_membership(std::span<const NodeId> joined, std::span<const NodeId> leaving);
  /// Whether the node has lost its disk and does not have all its data back yet.
  bool is_rebuilding(NodeId node) const;
  /// Creates the partitions that contain these records. Requires Keys::creation().
  void create_partitions(std::span<const Key> records);
  /// Whether no migration is in progress.
  bool is_rebalancing_idle() const;

 private:
  friend class Migrations;
  friend class Table;

  std::vector<double> storage_bytes_in(const Epoch& epoch) const;
  /// Adds the bytes of the first `share` of the records, from a sample.
  void add_sampled_bytes(const Epoch& epoch, double share, std::vector<double>& bytes) const;
  PlacementInput placement_input(const Membership& membership) const;
  std::shared_ptr<const Placement> build_placement(const PlacementInput& input) const;
  /// The fraction of keys with no replica for which `is_up(node)` holds; sampled for large tables.
  template <class Up>
  double estimate_unavailable_key_fraction(const Up& is_up) const;
  std::unique_ptr<CreatedPartitions> make_created_partitions() const;
  std::shared_ptr<const Placement> initial_placement(const PlacementInput& input);
  TableView table_view() const;
  /// Whether the table lists its partitions' nodes, so that its strategy no longer places them.
  bool has_own_partition_map() const {
    return balancer_.has_planner() || created_ != nullptr || config_.shards.on;
  }
  PlannedEpoch plan_epoch_without_planner(const Membership& next);
  /// An epoch with new members in which all data stays where it is.
  PlannedEpoch plan_epoch_without_moves(const Membership& next);
  /// After such an epoch, when new data starts to use the new members; kNever if it does not, or
  /// if a partition map decides that.
  Time time_of_rerouting() const;
  /// Installs the strategy's placement for the current members at once, and copies no data.
  void reroute_without_moves();
  void install_epoch(Epoch next);
  void release_departed_node(NodeId node) const;

  Cluster& cluster_;
  const StoreConfig& config_;
  TableSetup setup_;
  ServiceConfig costs_;
  std::shared_ptr<Migrations> migrations_;
  InsertedKeys inserted_;
  KeySample keys_;
  KeyScheme key_scheme_;
  std::unique_ptr<CreatedPartitions> created_;  ///< time-based partitions, or null
  InitialTable initial_;
  Epoch now_;
  /// Where the stored data is after reroute_without_moves(); else null.
  std::shared_ptr<const Placement> stored_placement_;
  std::vector<Placement::Piece> ranges_;
  std::uint64_t placement_change_count_{};
  TableWork work_;
  double added_bytes_per_s_{};  ///< without replicas; see Table::accumulate()
  Versions versions_;
  Rebalancer rebalancer_;
  Balancer balancer_;
};

}  // namespace shardsim
