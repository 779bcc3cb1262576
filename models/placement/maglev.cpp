#include "models/placement/maglev.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <vector>

#include "models/placement/chosen_hash.h"
#include "models/placement/equal_partitions.h"
#include "models/placement/registry.h"
#include "models/placement/spread.h"
#include "sim/config/fields.h"
#include "sim/engine/check.h"
#include "sim/engine/random.h"

namespace shardsim {

std::vector<std::uint32_t> maglev_table(std::uint32_t size,
                                        std::span<const MaglevBackend> backends) {
  SHARDSIM_CHECK(is_prime(size), "a Maglev table's size is a prime");
  SHARDSIM_CHECK(!backends.empty() && backends.size() <= size, "each backend has a slot");
  constexpr std::uint32_t kFree = UINT32_MAX;
  struct Walk {
    std::uint32_t next;
    std::uint32_t skip;
    // The backend claims its next table slot in the round in which round * weight reaches `due`.
    double due;
  };
  std::vector<Walk> walks;
  double heaviest = 0;
  for (const MaglevBackend& b : backends) {
    walks.push_back({b.offset, b.skip % size, 0});
    heaviest = std::max(heaviest, b.weight);
  }
  std::vector<std::uint32_t> table(size, kFree);
  std::uint32_t filled = 0;
  for (double round = 1;; ++round) {
    for (std::uint32_t i = 0; i < backends.size(); ++i) {
      Walk& walk = walks[i];
      if (round * backends[i].weight < walk.due) continue;
      walk.due += heaviest;
      const auto advance = [&] {
        const std::uint32_t room = size - walk.skip;
        walk.next = walk.next < room ? walk.next + walk.skip : walk.next - room;
      };
      while (table[walk.next] != kFree) advance();
      table[walk.next] = i;
      if (++filled == size) return table;
      advance();
    }
  }
}

bool is_prime(std::uint32_t number) {
  if (number < 2) return false;
  for (std::uint64_t d = 2; d * d <= number; ++d) {
    if (number % d == 0) return false;
  }
  return true;
}

}  // namespace shardsim

namespace shardsim::placement {

namespace {

struct MaglevParameters {
  std::uint32_t table_size{65537};

  void describe(Fields& settings) {
    settings.field("table_size", table_size,
                   "Lookup table size: a prime; 100 times the node count keeps shares within 1%.",
                   {2, 1u << 26});
  }
};

/// The consistent hashing of Google's Maglev load balancer. Nodes take turns claiming slots of a
/// lookup table, each along its own permutation. So slot counts differ by at most one, and few
/// slots change owner when nodes join or leave.
///
/// A node's permutation depends on (seed, NodeId) alone. A join moves 1/(n+1) of the slots to the
/// new node, and a few more between the others: Maglev trades minimal movement for even shares.
/// Secondary replicas go to the nodes of the slots that follow (the paper has replication factor
/// 1). With weights, a node has its share of the slots to within a few. Building takes O(M ln M)
/// for M slots. Source: Eisenbud et al., NSDI 2016, section 3.4; for weights see maglev_table().
class MaglevPlacement final : public EqualPartitions {
 public:
  static PlacementSize size(const MaglevParameters& params, const PlacementInput& input) {
    return estimate_size(params.table_size, input);
  }
  MaglevPlacement(const MaglevParameters& p, const PlacementInput& input)
      : MaglevPlacement(p, input, ordered_members(input)) {}
  static std::optional<std::string> objection(const MaglevParameters& params,
                                              const PlacementInput& input) {
    const std::size_t nodes = input.membership.members.size();
    const bool too_small = params.table_size < nodes;
    if (!too_small && is_prime(params.table_size)) return {};
    auto right = static_cast<std::uint32_t>(std::max<std::size_t>(params.table_size, nodes));
    while (!is_prime(right)) ++right;
    return fmt::format("a table of {} slots (/store/placement/table_size) {}; try {}",
                       params.table_size,
                       too_small ? fmt::format("is too small for {} nodes", nodes)
                                 : std::string{"is not of prime size"},
                       right);
  }

 private:
  MaglevPlacement(const MaglevParameters& params, const PlacementInput& input,
                  const std::vector<Member>& members)
      : EqualPartitions(params.table_size) {
    const RandomStream stream{input.seed, Purpose::placement};
    std::vector<MaglevBackend> backends;
    for (const Member& m : members) {
      const RandomBits bits = stream.bits({.entity = m.node.value});
      backends.push_back(
          {.offset = static_cast<std::uint32_t>(uniform_int_below(bits.a, params.table_size)),
           .skip = static_cast<std::uint32_t>(
               uniform_int_below(bits.b, std::uint64_t{params.table_size} - 1) + 1),
           .weight = m.weight});
    }
    const std::vector<std::uint32_t> table = maglev_table(params.table_size, backends);
    const SpreadRule rule{members, input.replicas, input.spread};
    assign_partition_replicas(members, rule, [&](std::size_t slot) {
      return rule.choose_replicas_by_preference(table.size(), [&](std::size_t i) {
        const std::size_t at = slot + i;
        return table[at < table.size() ? at : at - table.size()];
      });
    });
  }
};

}  // namespace

constinit const PlacementStrategy maglev{
    .name = "maglev",
    .summary = "Maglev hashing: a lookup table that nodes fill round-robin; even shares, O(1)",
    .theory =
        "Nodes have floor or ceil of M/n of M slots. n to n+1 moves 1/(n+1) of the keys to the new "
        "node and a few between existing nodes: about half a percent at M = 65537. Lookup: one "
        "read.",
    .source = "Eisenbud et al. (Maglev), NSDI 2016, section 3.4",
    .make = &make_with_chosen_hash<HashUse::rehashed,
                                   PlacementFactoryOf<MaglevParameters, MaglevPlacement>>};

}  // namespace shardsim::placement
