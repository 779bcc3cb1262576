#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/cluster/types.h"
#include "sim/config/fields.h"

namespace shardsim {

class Placement;

/// A node as placement input: its weight and failure domains.
struct Member {
  NodeId node{};
  double weight{1.0};  ///< the node's target share of the data, relative to other nodes; > 0
  RackId rack{};
  ZoneId zone{};
  RegionId region{};
};

/// The nodes that hold data in one epoch, in ascending order of NodeId.
struct Membership {
  std::uint32_t epoch{};
  std::vector<Member> members;
};

/// The failure domains (nodes, racks, zones or regions) that two replicas of a key must not share,
/// where there are enough of them. A strategy that is not built in gets `region` only if the config
/// names it.
enum class Spread : std::uint8_t { node, rack, zone, region };

/// The cluster-wide number of the member's node, rack, zone or region.
constexpr std::uint32_t spread_domain_of(const Member& member, Spread spread) {
  switch (spread) {
    case Spread::region:
      return member.region.value;
    case Spread::zone:
      return member.zone.value;
    case Spread::rack:
      return member.rack.value;
    case Spread::node:
      break;
  }
  return member.node.value;
}

/// A table and its cluster when the run begins, for strategies that size their partitions by them.
/// The same in every epoch.
struct InitialTable {
  double bytes{};          ///< without replicas; 0 if unknown
  std::uint32_t shards{};  ///< nodes, or dedicated replica sets
  std::uint64_t cores{};   ///< of one node per shard
  /// A sample of the positions that requests address, in ascending order. Empty unless the factory
  /// asks for it.
  std::vector<std::uint64_t> requested_positions{};
};

/// For strategies with a fixed number of partitions, which are spread evenly only if each shard has
/// many.
constexpr std::uint64_t default_partition_count(std::uint64_t shards) {
  return std::max<std::uint64_t>(32 * shards, 4096);
}

/// What a placement is built from, besides the parameters of its strategy.
struct PlacementInput {
  Membership membership;
  /// Replication factor, 1 to kMaxReplicas; capped by the cluster size.
  std::size_t replicas{1};
  Spread spread{Spread::node};
  /// Seeds random choices such as tokens and permutations. A node's draws are stable across epochs,
  /// because they depend on (seed, NodeId) and never on the node's index.
  std::uint64_t seed{};
  /// A sample of the keys' positions in ascending order, by which ranges are cut. Empty if keys are
  /// spread evenly.
  std::vector<std::uint64_t> sorted_positions;
  /// The placement of the epoch before, by the same strategy; null in the first epoch.
  const Placement* previous{};
  InitialTable initial{};
};

/// How far ahead a prefetch is: for the request after the next, or for the next request.
enum class PrefetchStage : std::uint8_t { after_next, next };

/// The result of a placement lookup.
struct Located {
  PartitionId partition{};
  ReplicaSet replicas{};
};

/// A range of hashes or of positions: [first, last], both included.
struct Interval {
  std::uint64_t first{};
  std::uint64_t last{};
};

/// Maps a key to its partition and its replicas, for one membership. A placement is immutable. Its
/// answers depend only on the key and on the input that it was built from, which includes the
/// placement of the epoch before. Lookups allocate nothing.
class Placement {
 public:
  virtual ~Placement() = default;

  /// The partition of `key` and its replicas in preference order: min(replicas, members) distinct
  /// nodes, in distinct failure domains as far as there are enough.
  virtual Located locate(const Key& key) const = 0;
  /// The same, given the key's replicas in PlacementInput::previous, which may save work.
  virtual Located locate_after(const Key& key, const ReplicaSet& /*previous*/) const {
    return locate(key);
  }

  /// Prefetches the memory that a lookup of `key` will read. The two stages allow for an address
  /// that depends on an earlier load.
  virtual void prefetch(const Key& key, PrefetchStage cache_prefetch_stage) const {
    static_cast<void>(key);
    static_cast<void>(cache_prefetch_stage);
  }

  /// The number of partitions, which is at least one. Their ids run from 0 to partitions() - 1.
  virtual std::size_t partitions() const = 0;

  /// Whether partitions are ranges in key order, so that a scan touches few of them.
  virtual bool keeps_order() const { return false; }

  /// The replicas that hold every key of `partition`, for scans of all partitions. Empty if keys
  /// of a partition differ in their replicas.
  virtual ReplicaSet replicas_of(PartitionId partition) const = 0;

  /// Intervals in which every key has the same replicas. They cover [0, 2^64) in ascending order
  /// without gaps; they are intervals of positions where keeps_order(), else of hashes. Empty if
  /// a strategy has no such intervals. They serve to compute exactly what moves between two epochs,
  /// and in tests.
  struct Piece {
    std::uint64_t last{};  ///< the interval's last value; the next one starts at last + 1
    Located located{};
  };
  virtual std::vector<Piece> pieces() const { return {}; }

  /// The replica sets in use, for strategies that limit their number. All sets with the same first
  /// node are equally frequent.
  virtual std::vector<ReplicaSet> copysets() const { return {}; }

  /// Memory that the lookup structure takes.
  virtual Bytes memory() const = 0;
};

/// A placement's partition count and the memory size of its lookup structure.
struct PlacementSize {
  std::size_t partitions{};
  Bytes memory{};
};

/// A hash function for named keys, with its name for the output.
struct KeyHash {
  std::string_view name{};
  NameHash of_name{};
  bool is_reversible{};  ///< a hash gives its key away, as that of `identity` does
};

/// A placement strategy with its parameters. It makes a placement for each epoch of a run.
class PlacementFactory {
 public:
  virtual ~PlacementFactory() = default;
  /// Describes the strategy's parameters with their ranges and help texts.
  virtual void describe(Fields& fields) = 0;
  /// Makes a placement. Aborts if the membership is empty or a weight is not positive, which the
  /// checks of a config exclude.
  virtual std::unique_ptr<Placement> build(const PlacementInput& input) const = 0;
  /// An error message that names the setting to change if the strategy cannot be built from this
  /// input; otherwise nullopt.
  virtual std::optional<std::string> objection([[maybe_unused]] const PlacementInput& input) const {
    return {};
  }
  /// The size of the placement, if known without building it; large tables are slow to build.
  virtual std::optional<PlacementSize> size([[maybe_unused]] const PlacementInput& input) const {
    return {};
  }
  /// Whether build() uses InitialTable::requested_positions.
  virtual bool needs_request_sample() const { return false; }
  /// The hash function of named keys, if a parameter selects it; see key_hash_of().
  virtual std::optional<KeyHash> key_hash() const { return {}; }
};

/// Registry entry of a placement strategy, used by `list`, `explain`, the schema and configs.
struct PlacementStrategy {
  std::string_view name;                        ///< the name in configs, e.g. "ring"
  std::string_view summary;                     ///< one line that says what the strategy does
  std::string_view theory;                      ///< a line or two: expected balance, movement, cost
  std::string_view source;                      ///< the paper or product that it comes from
  std::unique_ptr<PlacementFactory> (*make)();  ///< makes a factory with default parameters
  NameHash hash_of_name{&xxhash_of_name};       ///< key hash function of the modeled product
  bool compares_all_nodes{};  ///< whether a lookup is O(nodes), which is slow in large clusters
  /// Replaces `make` if the strategy is a plug-in; otherwise null.
  const std::function<std::unique_ptr<PlacementFactory>()>* make_for_plugin{};
  /// What the output calls `hash_of_name`, if that is not the default.
  std::string_view hash_name{"custom"};

  bool is_plugin() const { return make_for_plugin != nullptr; }
  std::unique_ptr<PlacementFactory> make_factory() const {
    return is_plugin() ? (*make_for_plugin)() : make();
  }
};

/// The hash function that a strategy applies to named keys, given its parameters in `factory`.
inline KeyHash key_hash_of(const PlacementStrategy& strategy, const PlacementFactory& factory) {
  const bool is_default = strategy.hash_of_name == &xxhash_of_name;
  return factory.key_hash().value_or(
      KeyHash{is_default ? "xxh64" : strategy.hash_name, strategy.hash_of_name});
}

/// The KeyHash::name of a strategy that places keys by their order.
inline constexpr std::string_view kNoKeyHash = "none";

/// Makes a factory from a struct of settings (see Fields) and a placement whose constructor takes
/// (parameters, input). A placement that can't be built from every input has `static
/// std::optional<std::string> objection(const Parameters&, const PlacementInput&)`, and one that
/// knows its size beforehand `static PlacementSize size(…)` with the same arguments.
template <class Parameters, class Type>
class PlacementFactoryOf final : public PlacementFactory {
 public:
  void describe(Fields& fields) override { fields.add(parameters_); }
  std::unique_ptr<Placement> build(const PlacementInput& input) const override {
    return std::make_unique<Type>(parameters_, input);
  }
  std::optional<std::string> objection(const PlacementInput& input) const override {
    if constexpr (requires { Type::objection(parameters_, input); }) {
      return Type::objection(parameters_, input);
    } else {
      return {};
    }
  }
  std::optional<PlacementSize> size(const PlacementInput& input) const override {
    if constexpr (requires { PlacementSize{Type::size(parameters_, input)}; }) {
      return Type::size(parameters_, input);
    } else {
      return {};
    }
  }
  bool needs_request_sample() const override {
    if constexpr (requires { parameters_.needs_request_sample(); }) {
      return parameters_.needs_request_sample();
    } else {
      return false;
    }
  }
  std::optional<KeyHash> key_hash() const override {
    if constexpr (requires { KeyHash{parameters_.key_hash()}; }) {
      return parameters_.key_hash();
    } else {
      return {};
    }
  }
  static std::unique_ptr<PlacementFactory> make() { return std::make_unique<PlacementFactoryOf>(); }

 private:
  Parameters parameters_{};
};

}  // namespace shardsim
