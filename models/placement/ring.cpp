#include "models/placement/ring.h"

#include <array>
#include <cstdint>
#include <memory>
#include <utility>
#include <vector>

#include "models/placement/allocated_tokens.h"
#include "models/placement/chosen_hash.h"
#include "models/placement/equal_partitions.h"
#include "models/placement/partition_count.h"
#include "models/placement/range_assignment.h"
#include "models/placement/registry.h"
#include "models/placement/rendezvous_hash.h"
#include "models/placement/ring_placement.h"
#include "models/placement/spread.h"
#include "sim/config/fields.h"

namespace shardsim {

namespace {

class RingOfRandomTokens final : public EqualPartitions {
 public:
  RingOfRandomTokens(std::uint32_t virtual_nodes, std::uint32_t partitions,
                     const PlacementInput& input)
      : EqualPartitions(partitions) {
    const std::vector<Member> members = ordered_members(input);
    const SpreadRule rule{members, input.replicas, input.spread};
    const std::vector<RingToken> tokens = random_tokens(members, virtual_nodes, input.seed);
    assign_partition_replicas(members, rule, [&](std::uint32_t p) {
      const std::size_t first = first_token_from(tokens, last_hash(p, partitions));
      return rule.choose_replicas_by_preference(
          tokens.size(), [&](std::size_t i) { return tokens[(first + i) % tokens.size()].member; });
    });
  }
};

class RingOfEqualShares final : public EqualPartitions {
 public:
  RingOfEqualShares(std::uint32_t partitions, const PlacementInput& input)
      : EqualPartitions(partitions) {
    const std::vector<Member> members = ordered_members(input);
    const SpreadRule rule{members, input.replicas, input.spread};
    const auto* previous = dynamic_cast<const RingOfEqualShares*>(input.previous);
    const auto owners = reassign_ranges(partitions, previous, members,
                                        RendezvousHash{members, input.seed}, input.seed);
    const auto n = static_cast<std::uint32_t>(members.size());
    assign_partition_replicas(members, rule, [&](std::size_t p) {
      // If the following partitions have too few distinct owners, fall back to the other members.
      return rule.choose_replicas_by_preference(partitions + members.size(), [&](std::size_t i) {
        return i < partitions ? owners[(p + i) % partitions]
                              : static_cast<std::uint32_t>((owners[p] + i - partitions) % n);
      });
    });
  }
};

}  // namespace

std::unique_ptr<Placement> ring_of_random_tokens(std::uint32_t virtual_nodes,
                                                 std::uint32_t partitions,
                                                 const PlacementInput& input) {
  return std::make_unique<RingOfRandomTokens>(virtual_nodes, partitions, input);
}

std::unique_ptr<Placement> ring_of_equal_shares(std::uint32_t partitions,
                                                const PlacementInput& input) {
  return std::make_unique<RingOfEqualShares>(partitions, input);
}

}  // namespace shardsim

namespace shardsim::placement {

namespace {

enum class Tokens : std::uint8_t { random, random_equal_partitions, equal_partitions, allocated };

struct RingParameters {
  Tokens tokens{Tokens::random};
  std::uint32_t virtual_nodes{128};
  PartitionCount partitions{};

  bool arcs_are_partitions() const {
    return tokens == Tokens::random || tokens == Tokens::allocated;
  }
  void describe(Fields& settings);
};
void RingParameters::describe(Fields& settings) {
  static constexpr std::array<Option, 4> kTokens{
      {{"random", "random tokens per node; the arcs between tokens are the partitions"},
       {"random_equal_partitions",
        "random tokens per node; each equal partition goes to the next tokens clockwise"},
       {"equal_partitions", "one token per equal partition, distributed evenly over the nodes"},
       {"allocated", "tokens chosen for balance, as in Cassandra 4; the arcs are the partitions"}}};
  settings.choice(
      "tokens", tokens, kTokens,
      "How the ring is partitioned and assigned. The first three are Dynamo's strategies.");
  settings.field(
      "virtual_nodes", virtual_nodes,
      "Virtual nodes (vnodes, ring tokens) per node of weight 1; scales with node weight.",
      {1, 65536});
  partitions.describe(settings, "equal hash ranges");
  if (arcs_are_partitions()) {
    settings.without_effect("partitions", "the arcs between tokens are the partitions (./tokens)");
  }
  if (tokens == Tokens::equal_partitions) {
    settings.without_effect("virtual_nodes", "equal partitions are assigned by weight (./tokens)");
  }
}

/// Consistent hashing with virtual nodes. A key belongs to the first token clockwise of its hash.
/// Its secondary replicas go to the nodes whose tokens follow, and each node gets one replica at
/// most.
///
/// A token depends on (seed, NodeId, number) alone. A node's share is 1/n on average, with a
/// coefficient of variation of sqrt((n-1)/(nv+1)) for v virtual nodes. A join moves 1/(n+1) of the
/// replicas in expectation, to the new node only. Partitions are the arcs between tokens, numbered
/// clockwise. Memory: 12 to 16 bytes for each token, and 4 for each replica of it. Building sorts
/// the tokens. Sources: Karger et al., STOC 1997; Dynamo, SOSP 2007, section 4.2.
class Ring final : public RingPlacement {
 public:
  Ring(const RingParameters& p, const PlacementInput& input)
      : Ring(p, input, ordered_members(input)) {}

 private:
  Ring(const RingParameters& p, const PlacementInput& input, const std::vector<Member>& members)
      : RingPlacement(random_tokens(members, p.virtual_nodes, input.seed), members,
                      SpreadRule{members, input.replicas, input.spread}) {}
};

class RingFactory final : public PlacementFactory {
 public:
  void describe(Fields& settings) override { settings.add(parameters_); }
  std::unique_ptr<Placement> build(const PlacementInput& input) const override {
    const RingParameters& p = parameters_;
    switch (p.tokens) {
      case Tokens::random_equal_partitions:
        return ring_of_random_tokens(p.virtual_nodes, p.partitions.of(input.initial), input);
      case Tokens::equal_partitions:
        return ring_of_equal_shares(p.partitions.of(input.initial), input);
      case Tokens::allocated:
        return ring_of_allocated_tokens(p.virtual_nodes, input);
      case Tokens::random:
        break;
    }
    return std::make_unique<Ring>(p, input);
  }
  std::optional<std::string> objection(const PlacementInput& input) const override {
    if (parameters_.tokens == Tokens::equal_partitions) return {};
    return validate_virtual_nodes(parameters_.virtual_nodes, input);
  }
  std::optional<PlacementSize> size(const PlacementInput& input) const override {
    if (parameters_.arcs_are_partitions()) return {};
    return EqualPartitions::estimate_size(parameters_.partitions.of(input.initial), input);
  }
  static std::unique_ptr<PlacementFactory> make() { return std::make_unique<RingFactory>(); }

 private:
  RingParameters parameters_{};
};

}  // namespace

constinit const PlacementStrategy ring{
    .name = "ring",
    .summary = "consistent hashing: a ring with virtual nodes",
    .theory =
        "A node's share varies by sqrt((n-1)/(nv+1)) around 1/n, with v virtual nodes. n to n+1 "
        "moves 1/(n+1) of the keys on average, all to the new node. Weights scale v. With "
        "equal_partitions, every node is within one partition of its share.",
    .source = "Karger et al., STOC 1997; DeCandia et al. (Dynamo), SOSP 2007",
    .make = &make_with_chosen_hash<HashUse::position, RingFactory>};

}  // namespace shardsim::placement
