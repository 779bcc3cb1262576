#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <vector>

#include "models/placement/chosen_hash.h"
#include "models/placement/multi_probe_ring.h"
#include "models/placement/node_placement.h"
#include "models/placement/registry.h"
#include "models/placement/ring_placement.h"
#include "sim/config/fields.h"

namespace shardsim::placement {

namespace {

struct MultiProbeParameters {
  std::uint32_t probes{21};
  std::uint32_t points{1};

  void describe(Fields& settings) {
    settings.field("probes", probes,
                   "Ring positions probed per key; the point nearest to any probe wins.",
                   {1, kMaxProbes});
    settings.field("points", points, "Ring points per node of weight 1; scales with node weight.",
                   {1, 4096});
  }
};

/// Multi-probe consistent hashing: each node has one point on the ring, and each key makes several
/// probes.
///
/// With k probes, the most loaded of n nodes has k/(k-1) times the mean load: 1.05 times with 21
/// probes. The least loaded nodes get almost no keys, so only the peak load is bounded. A share's
/// coefficient of variation is 1/sqrt(2k-1), as on a ring with 2k-1 virtual nodes.
///
/// A point depends on (seed, NodeId) alone. A join moves 1/(n+1) of the replicas in expectation, to
/// the new node only. Secondary replicas go to the nodes that are next in distance (the paper has
/// replication factor 1). If they went to the points that follow the primary replica's point, they
/// would move whenever that point changes. A node's keys are not contiguous on the ring, so a
/// partition is the set of keys with the same primary.
///
/// A lookup makes k probes. Memory: 28 to 44 bytes for each point. Source: Appleton and O'Reilly,
/// "Multi-probe consistent hashing", arXiv:1505.00062, 2015.
class MultiProbePlacement final : public NodePlacement {
 public:
  MultiProbePlacement(const MultiProbeParameters& p, const PlacementInput& input)
      : MultiProbePlacement(p, input, ordered_members(input)) {}
  static std::optional<std::string> objection(const MultiProbeParameters& params,
                                              const PlacementInput& input) {
    // A node's point count is rounded to an integer. The rounding must not add more imbalance than
    // multi-probe hashing has anyway.
    constexpr double kMaxRoundingError = 0.1;
    double min_weight = 1;
    for (const Member& m : input.membership.members) min_weight = std::min(min_weight, m.weight);
    for (const Member& m : input.membership.members) {
      const double exact = params.points * m.weight;
      const double whole = std::floor(exact + 0.5);
      if (std::abs(whole - exact) <= kMaxRoundingError * exact) continue;
      return fmt::format(
          "a node of weight {} (/cluster/node/weight, /cluster/classes) would get {} points "
          "instead of {} (/store/placement/points); with {} points all weights are met within {}%",
          m.weight, whole, exact, std::ceil(0.5 / kMaxRoundingError / min_weight),
          100 * kMaxRoundingError);
    }
    return {};
  }

  Located locate(const Key& key) const override {
    // Double hashing takes two hashes: the key's own, where the probes begin, and the step.
    const std::uint64_t h2 = mix64(key.hash, HashStream::scatter);
    MultiProbeRing::Walk walk{ring_, key.hash, h2};
    SpreadRule::Choice choice{rule()};
    while (!choice.complete()) {
      if (choice.round_over()) {
        choice.begin_round();
        walk = MultiProbeRing::Walk{ring_, key.hash, h2};
      }
      choice.offer(walk.next());
    }
    return key_location_for(choice);
  }
  Bytes memory() const override { return node_table_memory() + ring_.memory(); }

 private:
  MultiProbePlacement(const MultiProbeParameters& p, const PlacementInput& input,
                      const std::vector<Member>& members)
      : NodePlacement(members, input),
        ring_(random_tokens(members, p.points, input.seed), p.probes) {}

  MultiProbeRing ring_;
};

}  // namespace

constinit const PlacementStrategy multi_probe{
    .name = "multi_probe",
    .summary =
        "multi-probe consistent hashing: one point per node, 21 probes per key, low peak load",
    .theory =
        "Load imbalance (max/mean) is k/(k-1) with k probes; shares vary by 1/sqrt(2k-1). n to n+1 "
        "moves 1/(n+1) of the keys on average, all to the new node. O(n) memory.",
    .source = "Appleton and O'Reilly, Multi-probe consistent hashing, arXiv:1505.00062, 2015",
    .make = &make_with_chosen_hash<HashUse::rehashed,
                                   PlacementFactoryOf<MultiProbeParameters, MultiProbePlacement>>};

}  // namespace shardsim::placement
