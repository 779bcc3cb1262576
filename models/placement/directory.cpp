#include <cstdint>
#include <memory>
#include <vector>

#include "models/placement/chosen_hash.h"
#include "models/placement/equal_partitions.h"
#include "models/placement/partition_count.h"
#include "models/placement/range_assignment.h"
#include "models/placement/registry.h"
#include "models/placement/rendezvous_hash.h"
#include "models/placement/spread.h"
#include "sim/config/fields.h"

namespace shardsim::placement {

namespace {

struct DirectoryParameters {
  PartitionCount partitions{};

  void describe(Fields& settings) { partitions.describe(settings, "equal hash ranges"); }
};

/// An explicit map from partitions to nodes, as masters and metadata services keep it.
///
/// reassign_ranges() places primary replicas. So movement is minimal for any membership history,
/// and every node is within one partition of its weighted share. Secondary replicas are chosen by
/// rendezvous hashing, so a join moves data only to the new node. When a node leaves, a new primary
/// may displace a secondary. A lookup takes O(1). With replication, building takes O(partitions *
/// members). Sources: Ghemawat, Gobioff and Leung (GFS), SOSP 2003, a master's map; Adya et al.
/// (Slicer), OSDI 2016.
class DirectoryPlacement final : public EqualPartitions {
 public:
  static PlacementSize size(const DirectoryParameters& params, const PlacementInput& input) {
    return estimate_size(params.partitions.of(input.initial), input);
  }
  DirectoryPlacement(const DirectoryParameters& params, const PlacementInput& input)
      : EqualPartitions(params.partitions.of(input.initial)) {
    const std::vector<Member> members = ordered_members(input);
    const SpreadRule rule{members, input.replicas, input.spread};
    const RendezvousHash rendezvous_hash{members, input.seed};
    const auto* previous = dynamic_cast<const DirectoryPlacement*>(input.previous);
    const auto owners = reassign_ranges(params.partitions.of(input.initial), previous, members,
                                        rendezvous_hash, input.seed);
    const PreviousReplicas before{previous, members};
    assign_partition_replicas(members, rule, [&](std::uint32_t partition) {
      return before.keep(partition, choose_range_replicas(owners[partition], partition, rule,
                                                          rendezvous_hash, input.seed));
    });
  }
};

}  // namespace

constinit const PlacementStrategy directory{
    .name = "directory",
    .summary = "an explicit partition-to-node map: exact shares, minimal movement",
    .theory =
        "Every node is within one partition of its weighted share. A membership change moves the "
        "fewest partitions that restore these shares. O(1) lookup, 4 bytes per partition replica.",
    .source = "Ghemawat et al. (GFS), SOSP 2003; Adya et al. (Slicer), OSDI 2016",
    .make = &make_with_chosen_hash<HashUse::position,
                                   PlacementFactoryOf<DirectoryParameters, DirectoryPlacement>>};

}  // namespace shardsim::placement
