#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/cluster/types.h"
#include "sim/config/fields.h"

namespace shardsim {

class Placement;

/// What a placement knows of a node.
struct Member {
  NodeId node{};
  double weight{1.0};  ///< share of the data that it should take, relative to the others; > 0
  RackId rack{};
  ZoneId zone{};
};

/// The nodes that hold data from one moment on, in ascending order of NodeId.
struct Membership {
  std::uint32_t epoch{};
  std::vector<Member> members;
};

/// The failure domains (nodes, racks or zones) that two replicas of a key must not share, where
/// there are enough of them.
enum class Spread : std::uint8_t { node, rack, zone };

/// What a placement is built from, besides the parameters of its strategy.
struct PlacementInput {
  Membership membership;
  /// How many copies each key has, 1 .. kMaxReplicas; a smaller cluster holds fewer.
  std::size_t replicas{1};
  Spread spread{Spread::node};
  /// Decides what is left to chance, such as tokens and orders. A node keeps its random draws over
  /// all epochs, since they depend on (seed, NodeId), and never on the node's index.
  std::uint64_t seed{};
  /// A sample of the keys' positions in ascending order, by which ranges are cut. Empty if keys are
  /// spread evenly.
  std::vector<std::uint64_t> sorted_positions;
  /// The placement of the epoch before, by the same strategy; null in the first epoch.
  const Placement* previous{};
};

/// How soon a request will be sent: after the next one, or next.
enum class PrefetchStage : std::uint8_t { after_next, next };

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
/// placement of the epoch before. Look-ups allocate nothing.
class Placement {
 public:
  virtual ~Placement() = default;

  /// The partition of `key` and its replicas in preference order: min(replicas, members) distinct
  /// nodes, in distinct racks or zones as far as there are enough.
  virtual Located locate(const Key& key) const = 0;

  /// Says that `key` will be looked up soon: prefetches what the look-up will read, in two steps
  /// where an address depends on memory that must be read before.
  virtual void prefetch(const Key& key, PrefetchStage when) const {
    static_cast<void>(key);
    static_cast<void>(when);
  }

  /// The number of partitions, which is at least one. Their ids run from 0 to partitions() - 1.
  virtual std::size_t partitions() const = 0;

  /// Whether neighbours in key order share partitions, so that a scan needs few of them.
  virtual bool keeps_order() const { return false; }

  /// The replicas that hold every key of `partition`, for scans of all partitions. Empty where keys
  /// of a partition differ in their replicas.
  virtual ReplicaSet replicas_of(PartitionId partition) const = 0;

  /// Intervals in which every key has the same replicas. They cover [0, 2^64) in ascending order
  /// without gaps; they are intervals of positions where keeps_order(), else of hashes. Empty where
  /// a strategy has no such intervals. They serve to compute exactly what moves between two epochs,
  /// and in tests.
  struct Piece {
    std::uint64_t last{};  ///< the interval's last value; the next one starts at last + 1
    Located located{};
  };
  virtual std::vector<Piece> pieces() const { return {}; }

  /// The sets of nodes on which copies lie, for strategies that use few of them. All sets with the
  /// same first node are equally frequent.
  virtual std::vector<ReplicaSet> copysets() const { return {}; }

  /// Memory that the look-up structure takes.
  virtual Bytes memory() const = 0;
};

/// What Placement::partitions() and Placement::memory() give.
struct PlacementSize {
  std::size_t partitions{};
  Bytes memory{};
};

/// A placement strategy with its parameters. It makes a placement for each epoch of a run.
class PlacementFactory {
 public:
  virtual ~PlacementFactory() = default;
  /// Names the parameters, with ranges and meaning.
  virtual void describe(Fields& fields) = 0;
  /// Makes a placement. Aborts where the membership is empty or a weight is not positive, which the
  /// checks of a config exclude.
  virtual std::unique_ptr<Placement> build(const PlacementInput& input) const = 0;
  /// Why the strategy can't be built from this input: a sentence that names the setting to change.
  /// nullopt where it can.
  virtual std::optional<std::string> objection(const PlacementInput&) const { return {}; }
  /// The size of what build() makes, if it is known without that. A large table takes long to fill.
  virtual std::optional<PlacementSize> size(const PlacementInput&) const { return {}; }
};

/// A placement strategy as `list`, `explain`, the schema and the config know it.
struct PlacementStrategy {
  std::string_view name;                        ///< the name in configs, e.g. "ring"
  std::string_view summary;                     ///< one line that says what the strategy does
  std::string_view theory;                      ///< a line or two: expected balance, movement, cost
  std::string_view source;                      ///< the paper or product that it comes from
  std::unique_ptr<PlacementFactory> (*make)();  ///< makes a factory with default parameters
  NameHash hash_of_name{
      &xxhash_of_name};       ///< how the product that has this strategy hashes the names of keys
  bool compares_all_nodes{};  ///< whether each look-up does, which takes time in large clusters
};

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
  static std::unique_ptr<PlacementFactory> make() { return std::make_unique<PlacementFactoryOf>(); }

 private:
  Parameters parameters_{};
};

// Compatibility aliases.
using Soon = PrefetchStage;

}  // namespace shardsim
