#include "models/placement/bounded_load.h"

#include <algorithm>
#include <array>
#include <boost/multiprecision/cpp_int.hpp>
#include <charconv>
#include <cstdint>
#include <memory>
#include <numeric>
#include <string_view>
#include <utility>
#include <vector>

#include "models/placement/chosen_hash.h"
#include "models/placement/equal_partitions.h"
#include "models/placement/registry.h"
#include "models/placement/ring_placement.h"
#include "models/placement/spread.h"
#include "sim/config/fields.h"
#include "sim/engine/check.h"

namespace shardsim {

namespace {

using boost::multiprecision::cpp_int;

/// A decimal number: digits * 10^exponent.
struct ScaledDecimal {
  std::uint64_t digits{};
  int exponent{};
};

// The shortest decimal (at most 17 digits) that round-trips to `value`.
ScaledDecimal shortest_decimal(double value) {
  std::array<char, 32> text{};
  const auto [end, error] =
      std::to_chars(text.data(), text.data() + text.size(), value, std::chars_format::scientific);
  SHARDSIM_CHECK(error == std::errc{}, "a double has at most 24 characters");
  ScaledDecimal d;
  bool fraction = false;
  const char* at = text.data();
  for (; at != end && *at != 'e'; ++at) {
    if (*at == '.') {
      fraction = true;
      continue;
    }
    d.digits = d.digits * 10 + static_cast<std::uint64_t>(*at - '0');
    d.exponent -= fraction ? 1 : 0;
  }
  int power = 0;
  const char* number = at + (at[1] == '+' ? 2 : 1);
  std::from_chars(number, end, power);
  d.exponent += power;
  return d;
}

cpp_int power_of_ten(int exponent) {
  return boost::multiprecision::pow(cpp_int{10}, static_cast<unsigned>(exponent));
}

}  // namespace

std::vector<std::uint64_t> bounded_load_partition_caps(double epsilon, std::uint32_t partitions,
                                                       const std::vector<Member>& members) {
  // `bound` / `scale` is (1 + epsilon) * partitions, as an exact fraction.
  const ScaledDecimal e = shortest_decimal(epsilon);
  const cpp_int scale = power_of_ten(std::max(0, -e.exponent));
  const cpp_int bound =
      (scale + cpp_int{e.digits} * power_of_ten(std::max(0, e.exponent))) * partitions;
  // Scales the weights to integers with a common power of ten.
  std::vector<ScaledDecimal> weights;
  int min_exponent = 0;
  for (const Member& m : members) {
    weights.push_back(shortest_decimal(m.weight));
    min_exponent = std::min(min_exponent, weights.back().exponent);
  }
  std::vector<cpp_int> integer_weights;
  cpp_int total_weight = 0;
  for (const ScaledDecimal& w : weights) {
    integer_weights.push_back(cpp_int{w.digits} * power_of_ten(w.exponent - min_exponent));
    total_weight += integer_weights.back();
  }
  std::vector<std::uint64_t> caps;
  const cpp_int divisor = scale * total_weight;
  for (const cpp_int& w : integer_weights) {
    const cpp_int cap = (bound * w + divisor - 1) / divisor;
    caps.push_back(static_cast<std::uint64_t>(std::min(cap, cpp_int{partitions})));
  }
  return caps;
}

}  // namespace shardsim

namespace shardsim::placement {

namespace {

struct BoundedLoadParameters {
  double epsilon{0.25};
  std::uint32_t virtual_nodes{128};
  std::uint32_t partitions{65536};

  void describe(Fields& settings) {
    settings.field(
        "epsilon", epsilon,
        "Caps a node's partitions (primary replicas) at 1 + epsilon times its share. Request "
        "load is not bounded.",
        {0, 1e6});
    settings.field(
        "virtual_nodes", virtual_nodes,
        "Virtual nodes (vnodes, ring tokens) per node of weight 1; scales with node weight.",
        {1, 65536});
    settings.field("partitions", partitions,
                   "Number of equal hash ranges; their count per node is what is bounded.",
                   {1, 1u << 24});
  }
};

/// Consistent hashing with bounded loads. Partitions get random ring positions and are assigned in
/// ID order, each to the first node clockwise that is below its cap.
///
/// The cap is ceil((1 + epsilon) * the node's weighted share of the partitions). It bounds the
/// number of partitions per node, not requests. A join or leave moves O(1/epsilon^2) times the
/// minimum number of partitions, some of them between other nodes. The cap applies to primary
/// replicas; secondary replicas go to the nodes of the following tokens. A lookup takes O(1),
/// building takes O(partitions * log(tokens)). Source: Mirrokni, Thorup and Zadimoghaddam,
/// "Consistent Hashing with Bounded Loads", SODA 2018. Here, partition positions are drawn once,
/// and partitions are inserted in ID order.
class BoundedLoadPlacement final : public EqualPartitions {
 public:
  static PlacementSize size(const BoundedLoadParameters& params, const PlacementInput& input) {
    return estimate_size(params.partitions, input);
  }
  BoundedLoadPlacement(const BoundedLoadParameters& p, const PlacementInput& input)
      : EqualPartitions(p.partitions) {
    const std::vector<Member> members = ordered_members(input);
    const SpreadRule rule{members, input.replicas, input.spread};
    const std::vector<RingToken> tokens = random_tokens(members, p.virtual_nodes, input.seed);
    const RandomStream stream{input.seed, Purpose::placement};
    std::vector<std::uint64_t> remaining =
        bounded_load_partition_caps(p.epsilon, p.partitions, members);
    // `next` maps each token to a token at or after it whose node may still be below its cap.
    // Searches compress these paths (path halving).
    std::vector<std::uint32_t> next(tokens.size());
    std::iota(next.begin(), next.end(), 0u);
    assign_partition_replicas(members, rule, [&](std::uint32_t partition) {
      const RandomBits bits = stream.bits({.request = partition, .entity = kNoNode});
      auto at = static_cast<std::uint32_t>(first_token_from(tokens, bits.a));
      while (remaining[tokens[at].member] == 0) {
        const auto following = static_cast<std::uint32_t>((at + std::size_t{1}) % tokens.size());
        if (next[at] == at) next[at] = following;
        next[at] = next[next[at]];
        at = next[at];
      }
      remaining[tokens[at].member] -= 1;
      return rule.choose_replicas_by_preference(
          tokens.size(), [&](std::size_t i) { return tokens[(at + i) % tokens.size()].member; });
    });
  }
  static std::optional<std::string> objection(const BoundedLoadParameters& params,
                                              const PlacementInput& input) {
    return validate_virtual_nodes(params.virtual_nodes, input);
  }

 private:
  // Stands in for the node ID in partition draws, to keep them distinct from node draws.
  static constexpr std::uint32_t kNoNode = UINT32_MAX;
};

}  // namespace

constinit const PlacementStrategy bounded_load{
    .name = "bounded_load",
    .summary = "a ring that bounds the number of partitions per node, not requests",
    .theory =
        "No node holds more than ceil((1 + epsilon) m/n) of m partitions. This bounds the number "
        "of partitions per node, not requests: a hot partition still overloads its node. HAProxy's "
        "hash-balance-factor instead bounds concurrent requests, which is not modeled. A join or "
        "leave moves O(1/epsilon^2) times the minimum, some between other nodes. Weights scale the "
        "bound.",
    .source = "Mirrokni, Thorup and Zadimoghaddam, SODA 2018",
    .make =
        &make_with_chosen_hash<HashUse::position,
                               PlacementFactoryOf<BoundedLoadParameters, BoundedLoadPlacement>>};

}  // namespace shardsim::placement
