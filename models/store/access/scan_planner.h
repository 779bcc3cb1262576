#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "models/store/access/read_query.h"
#include "models/store/access/scan_quorums.h"
#include "models/store/access/scatter_layout.h"
#include "models/store/replication/replication.h"
#include "models/store/shards/shards.h"

namespace shardsim {

/// Turns a ReadQuery into subrequests, in two steps. divide() finds its parts, each on one replica
/// set. assign() gives each part to the replicas that a get would ask, and merges those of a node.
/// All results are valid until the next divide().
class ScanPlanner {
 public:
  /// The rows of a read that one replica set has.
  struct Part {
    Located location{};
    Key key{};
    std::uint64_t rows{};  ///< that match
    /// Parts with the same number are adjacent in a node's local key order, so the node reads them
    /// with one seek, and under one limit.
    std::uint64_t seek{};
    bool has_one_partition_key{};
  };
  /// One message to a node.
  struct Subrequest {
    NodeId node{};
    std::uint16_t core{Node::Job::kAnyCore};  ///< the core that owns its partition keys
    PartitionId partition{};                  ///< 0 unless subrequests are per partition
    std::uint32_t next_of_node{};             ///< index plus 1; 0 if there is none
    std::uint64_t rows{};                     ///< that are read
    std::uint64_t seeks{};
    std::uint64_t last_seek{};  ///< see Part::seek
    std::uint64_t rows_of_last_seek{};
  };

  explicit ScanPlanner(Shards& shards) : shards_(shards), layout_(shards) {}

  /// `keys` replaces ReadQuery::keys. `query` must live until assign() has returned.
  /// `random_bits` selects the capacity partitions that a scatter-gather is charged to.
  void divide(const ReadQuery& query, std::span<const KeyRead> keys, std::uint64_t random_bits);
  /// Empty for a scatter-gather, which reads every replica set of layout().
  std::span<const Part> parts() const { return parts_; }
  ScatterLayout& layout() { return layout_; }
  std::span<const ReadAccess> accesses() const { return accesses_; }
  /// The distinct partitions of a read by keys, or else the distinct shards.
  std::uint32_t partitions_touched() const { return partitions_touched_; }

  ReadTargets::Status assign(Replication& replication, const ReadOrigin& origin,
                             ScanQuorums& quorums);
  std::span<const Subrequest> subrequests() const { return subrequests_; }
  /// How many replicas read a part, on average.
  double mean_replicas_asked() const { return mean_replicas_asked_; }
  const ReadTargets& targets() const { return targets_; }
  /// The partition that kept assign() from being ready.
  const Located& blocking_partition() const { return blocking_; }
  /// The replicas from which the assigned read gets this record.
  ReplicaSet replicas_asked_for(const Key& record);

  /// The nodes that serve a record's reads. During a migration, leaders keep their roles.
  Located locate(const Key& key) const {
    return shards_.config().replication.is_leaderless() ? shards_.route(key)
                                                        : shards_.placement().locate(key);
  }

 private:
  struct LastAccess {
    std::uint64_t seek{};
    std::size_t index{};  ///< into accesses_
  };

  void divide_by_keys(std::span<const KeyRead> keys);
  void divide_ordered_range(const Key& first, std::uint64_t last, std::uint64_t rows);
  void divide_by_partition_keys(const Key& first, std::uint64_t last);
  void divide_among_all_shards(std::uint64_t random_bits);
  /// Counts a partition or shard in partitions_touched() unless this read has done so.
  LastAccess& touch(std::size_t id);

  ReadTargets::Status assign_scatter_gather();
  /// Gives each of `locations` an equal share of the rows.
  ReadTargets::Status assign_equal_parts(std::span<const Located> locations);
  bool loads_all_nodes_equally() const;
  void assign_equally_to_live_nodes();
  bool reads_only_best_replica() const;
  void assign_to_best_replicas();
  ReadTargets::Status assign_part(const Part& part);
  /// Sets ReadTargets::quorums in targets_.
  ReadTargets::Status find_targets(const Located& location, const Key& key);
  /// Returns the index of the subrequest.
  std::uint32_t add_to_subrequest(NodeId node, const Part& part);
  void clear_subrequests();

  Shards& shards_;
  ScatterLayout layout_;

  const ReadQuery* query_{};
  std::vector<Part> parts_;
  std::vector<ReadAccess> accesses_;
  std::uint32_t partitions_touched_{};
  std::uint64_t last_seek_{};            ///< numbers the seeks of all reads, from 1
  std::uint64_t first_seek_{};           ///< of this read
  std::vector<LastAccess> last_access_;  ///< by partition or shard

  Replication* replication_{};
  ReadOrigin origin_{};
  ScanQuorums* quorums_{};
  ReadTargets targets_{};
  Located blocking_{};
  std::vector<Subrequest> subrequests_;
  std::vector<std::uint32_t> first_of_node_;  ///< as Subrequest::next_of_node
  std::size_t replicas_asked_{};              ///< summed over the assigned parts
  double mean_replicas_asked_{};
  std::vector<double> scores_;  ///< by node; scratch buffer
};

}  // namespace shardsim
