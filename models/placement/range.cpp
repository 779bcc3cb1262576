#include <cstdint>
#include <vector>

#include "models/placement/interval_table.h"
#include "models/placement/range_assignment.h"
#include "models/placement/registry.h"
#include "models/placement/rendezvous_hash.h"
#include "models/placement/spread.h"
#include "sim/config/fields.h"

namespace shardsim::placement {

namespace {

struct RangeParameters {
  std::uint32_t partitions{4096};

  void describe(Fields& settings) {
    settings.field(
        "partitions", partitions,
        "Number of key ranges, independent of cluster size; nodes beyond this count get no "
        "primary replicas.",
        {1, 1u << 24});
  }
};

/// Contiguous ranges of the key order, as tables are pre-split in HBase, TiKV or CockroachDB: scans
/// touch few partitions, and adjacent hot keys share a partition.
///
/// The ranges are cut at quantiles of the sample of positions, or evenly if there is no sample, so
/// that every range has equally many keys. The cuts stay the same when nodes change.
/// assign_ranges() places primary replicas. Secondary replicas are chosen by rendezvous hashing, so
/// a join moves data only to the new node. A lookup takes O(1) if positions are spread evenly, else
/// up to O(log partitions). With replication, building takes O(ranges * members). Source: Chang et
/// al. (Bigtable), OSDI 2006, section 5.2 and after it HBase, TiKV, CockroachDB.
class KeyRangePlacement final : public Placement {
 public:
  KeyRangePlacement(const RangeParameters& params, const PlacementInput& input) {
    const std::vector<Member> members = ordered_members(input);
    const SpreadRule rule{members, input.replicas, input.spread};
    const RendezvousHash rendezvous_hash{members, input.seed};
    const std::vector<std::uint64_t> lasts =
        compute_range_upper_bounds(params.partitions, input.sorted_positions);
    const auto owners = assign_ranges(lasts.size(), members, rendezvous_hash, input.seed);
    std::vector<NodeId> nodes;
    nodes.reserve(lasts.size() * rule.replicas_per_key());
    for (std::size_t range = 0; range < lasts.size(); ++range) {
      const auto choice =
          choose_range_replicas(owners[range], range, rule, rendezvous_hash, input.seed);
      for (std::size_t i = 0; i < rule.replicas_per_key(); ++i)
        nodes.push_back(members[choice[i]].node);
    }
    ranges_ = IntervalTable{lasts, nodes, rule.replicas_per_key()};
  }

  Located locate(const Key& key) const override {
    const std::size_t row = ranges_.find(key.position);
    return {PartitionId{static_cast<std::uint32_t>(row)}, ranges_.replicas(row)};
  }
  std::size_t partitions() const override { return ranges_.interval_count(); }
  bool keeps_order() const override { return true; }
  ReplicaSet replicas_of(PartitionId partition) const override {
    return ranges_.replicas(partition.index());
  }
  std::vector<Piece> pieces() const override {
    std::vector<Piece> pieces;
    pieces.reserve(ranges_.interval_count());
    for (std::uint32_t row = 0; row < ranges_.interval_count(); ++row) {
      pieces.push_back({ranges_.interval_end(row), {PartitionId{row}, ranges_.replicas(row)}});
    }
    return pieces;
  }
  Bytes memory() const override { return ranges_.memory(); }

 private:
  // The last position of each range. If two quantiles are equal, there is one range fewer.
  static std::vector<std::uint64_t> compute_range_upper_bounds(
      std::uint64_t partitions, const std::vector<std::uint64_t>& sample) {
    __extension__ using Wide = unsigned __int128;
    std::vector<std::uint64_t> lasts;
    lasts.reserve(partitions);
    // Positions below all keys belong to the first range, instead of forming an empty range.
    std::uint64_t first = sample.empty() ? 0 : sample.front();
    for (std::uint64_t i = 1; i < partitions; ++i) {
      const std::uint64_t next =
          sample.empty() ? static_cast<std::uint64_t>((((Wide{i}) << 64) - 1) / partitions + 1)
                         : sample[static_cast<std::size_t>(Wide{i} * sample.size() / partitions)];
      if (next <= first) continue;
      lasts.push_back(next - 1);
      first = next;
    }
    lasts.push_back(UINT64_MAX);
    return lasts;
  }

  IntervalTable ranges_;
};

}  // namespace

constinit const PlacementStrategy range{
    .name = "range",
    .summary = "range partitioning with equal key counts; scans touch few partitions",
    .theory =
        "Every node is within one range of its weighted share, so keys are balanced, but adjacent "
        "hot keys share a partition. n to n+1 moves 1/(n+1) of the ranges, to the new node.",
    .source = "Chang et al. (Bigtable), OSDI 2006, section 5.2",
    .make = &PlacementFactoryOf<RangeParameters, KeyRangePlacement>::make};

}  // namespace shardsim::placement
