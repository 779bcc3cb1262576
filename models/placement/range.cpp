#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <iterator>
#include <string>
#include <utility>
#include <vector>

#include "models/placement/chosen_hash.h"
#include "models/placement/interval_table.h"
#include "models/placement/partition_count.h"
#include "models/placement/range_assignment.h"
#include "models/placement/registry.h"
#include "models/placement/rendezvous_hash.h"
#include "models/placement/spread.h"
#include "sim/config/fields.h"
#include "sim/engine/error.h"
#include "sim/engine/shared_values.h"

namespace shardsim::placement {

namespace {

struct RangeParameters {
  static constexpr std::uint32_t kMaxRanges = 1u << 24;
  PartitionCount partitions{};
  Bytes partition_size{};
  std::uint32_t load_splits_per_core{};

  static KeyHash key_hash() { return {kNoKeyHash, &xxhash_of_name}; }
  void describe(Fields& settings) {
    partitions.describe(settings, "key ranges");
    settings.field("partition_size", partition_size,
                   "Replaces `partitions`: the initial data is cut into ranges of at most this "
                   "size, equally many for each shard. 0: off.");
    settings.field("load_splits_per_core", load_splits_per_core,
                   "The run starts after load-based splits: there are at least this many ranges "
                   "per core, and hot ranges are cut into equal shares of the requests. 0: off.",
                   {0, 1000});
    if (partition_size.count > 0)
      settings.without_effect("partitions", "the size of the data decides (./partition_size)");
    describe_fixed_hash(settings,
                        "\"range\" places keys by their order; for equal hash ranges, as in "
                        "Kinesis, choose \"directory\" and its partitions");
  }
  bool needs_request_sample() const { return load_splits_per_core > 0; }
  /// The number of ranges with equal shares of the requests that would need no further split.
  double ranges_for_load(const InitialTable& table) const {
    return static_cast<double>(table.cores) * load_splits_per_core;
  }
  /// The number of ranges with equally many keys.
  std::uint64_t range_count(const InitialTable& table) const {
    double count = partitions.of(table);
    if (partition_size.count > 0 && table.bytes > 0) {
      const double per_shard = table.bytes / table.shards;
      count = table.shards * std::ceil(per_shard / static_cast<double>(partition_size.count));
    }
    const bool follows_load = ranges_for_load(table) > count;
    if (follows_load) count = ranges_for_load(table);
    if (count > kMaxRanges) {
      throw UsageError(follows_load ? "/store/placement/load_splits_per_core"
                                    : "/store/placement/partition_size",
                       fmt::format("this makes {:.0f} ranges, of at most {}", count, kMaxRanges),
                       follows_load ? "use fewer" : "use larger ranges");
    }
    return static_cast<std::uint64_t>(count);
  }
};

/// Key ranges in ascending order, and which of them result from a split by load.
struct LoadSplitRanges {
  std::vector<std::uint64_t> lasts{};
  std::vector<bool> is_hot{};
};

/// Cuts each range into as many parts with equal load as it has shares of 1 / `shares` of the
/// `requested` positions, rounded. No cut divides the requests for one position.
LoadSplitRanges split_ranges_by_load(const std::vector<std::uint64_t>& lasts,
                                     const std::vector<std::uint64_t>& requested, double shares) {
  // Fewer sampled requests can't tell a hot range from chance.
  constexpr double kMinRequestsPerShare = 16;
  const double per_share =
      std::max(static_cast<double>(requested.size()) / std::max(shares, 1.0), kMinRequestsPerShare);
  LoadSplitRanges all;
  auto from = requested.begin();
  for (const std::uint64_t last : lasts) {
    const auto to = std::upper_bound(from, requested.end(), last);
    const std::int64_t parts = std::llround(static_cast<double>(to - from) / per_share);
    for (std::int64_t i = 1; i < parts; ++i) {
      const std::uint64_t next = from[(to - from) * i / parts];
      if (next > *from && (all.lasts.empty() || next - 1 > all.lasts.back()))
        all.lasts.push_back(next - 1);
    }
    all.lasts.push_back(last);
    all.is_hot.resize(all.lasts.size(), parts > 1);
    from = to;
  }
  return all;
}

/// The owner of each range. The hot ranges are divided evenly, and so are the others.
std::vector<std::uint32_t> assign_hot_and_cold_ranges(const std::vector<bool>& is_hot,
                                                      const Placement* previous,
                                                      const std::vector<Member>& members,
                                                      const RendezvousHash& hash,
                                                      std::uint64_t seed) {
  std::vector<std::uint32_t> owners(is_hot.size());
  // With `hash`, a joining node would mostly lead ranges of which it gets a replica anyway.
  const RendezvousHash independent_hash{members, ~seed};
  for (const bool hot : {false, true}) {
    std::vector<NodeId> primaries;
    for (std::uint32_t range = 0; range < owners.size(); ++range) {
      if (is_hot[range] != hot) continue;
      primaries.push_back(previous == nullptr ? kNoPrimary
                                              : previous->replicas_of(PartitionId{range})[0]);
    }
    if (primaries.empty()) continue;
    const std::vector<std::uint32_t> own =
        previous == nullptr ? assign_ranges(primaries.size(), members, hash, seed)
                            : reassign_ranges(primaries, members, independent_hash, seed);
    for (std::size_t range = 0, next = 0; range < owners.size(); ++range) {
      if (is_hot[range] == hot) owners[range] = own[next++];
    }
  }
  return owners;
}

/// The replicas of all ranges, one range after the other.
std::vector<NodeId> replicas_of_ranges(const std::vector<bool>& is_hot, const Placement* previous,
                                       const std::vector<Member>& members, const SpreadRule& rule,
                                       std::uint64_t seed) {
  const RendezvousHash hash{members, seed};
  const PreviousReplicas before{previous, members};
  const auto owners = assign_hot_and_cold_ranges(is_hot, previous, members, hash, seed);
  std::vector<NodeId> nodes;
  nodes.reserve(owners.size() * rule.replicas_per_key());
  for (std::size_t range = 0; range < owners.size(); ++range) {
    const auto choice =
        before.keep(range, choose_range_replicas(owners[range], range, rule, hash, seed));
    for (std::size_t i = 0; i < rule.replicas_per_key(); ++i)
      nodes.push_back(members[choice[i]].node);
  }
  return nodes;
}

/// All that replicas_of_ranges() depends on if there is no previous placement.
std::string identity_of_first_epoch(const std::vector<bool>& is_hot,
                                    const std::vector<Member>& members,
                                    const PlacementInput& input) {
  std::string text = fmt::format("{} {} {} {};", input.seed, input.replicas,
                                 std::to_underlying(input.spread), is_hot.size());
  const auto out = std::back_inserter(text);
  for (const Member& m : members)
    fmt::format_to(out, "{} {} {} {} {};", m.node.value, m.weight, m.rack.value, m.zone.value,
                   m.region.value);
  for (std::size_t range = 0; range < is_hot.size(); ++range) {
    if (is_hot[range]) fmt::format_to(out, " {}", range);
  }
  return text;
}

/// Contiguous ranges of the key order, as tables are pre-split in HBase, TiKV or CockroachDB: scans
/// touch few partitions, and adjacent hot keys share a partition.
///
/// The ranges are cut at quantiles of the sample of positions, or evenly if there is no sample, so
/// that every range has equally many keys, unless it is split by load. The cuts stay the same when
/// nodes change. assign_ranges() places primary replicas, and reassign_ranges() moves them.
/// Secondary replicas are chosen by rendezvous hashing, so a join moves data only to the new node.
/// A lookup takes O(1) if positions are spread evenly, else up to O(log partitions). With
/// replication, building takes O(ranges * members). Source: Chang et al. (Bigtable), OSDI 2006,
/// section 5.2 and after it HBase, TiKV, CockroachDB.
class KeyRangePlacement final : public Placement {
 public:
  KeyRangePlacement(const RangeParameters& params, const PlacementInput& input) {
    const std::vector<Member> members = ordered_members(input);
    const SpreadRule rule{members, input.replicas, input.spread};
    const LoadSplitRanges ranges = split_ranges_by_load(
        compute_range_upper_bounds(params.range_count(input.initial), input.sorted_positions),
        input.initial.requested_positions, params.ranges_for_load(input.initial));
    const std::vector<std::uint64_t>& lasts = ranges.lasts;
    const auto* previous = dynamic_cast<const KeyRangePlacement*>(input.previous);
    if (previous != nullptr && previous->partitions() != lasts.size()) previous = nullptr;
    const auto place = [&] {
      return std::make_shared<const std::vector<NodeId>>(
          replicas_of_ranges(ranges.is_hot, previous, members, rule, input.seed));
    };
    // The runs of a design begin with the same placement, whatever their load or their events.
    static SharedValues<std::vector<NodeId>> first_epochs{
        (16 << 20) / sizeof(NodeId), [](const std::vector<NodeId>& all) { return all.size(); }};
    const auto nodes =
        previous != nullptr
            ? place()
            : first_epochs.get(identity_of_first_epoch(ranges.is_hot, members, input), place);
    ranges_ = IntervalTable{lasts, *nodes, rule.replicas_per_key()};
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
