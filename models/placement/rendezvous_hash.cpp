#include "models/placement/rendezvous_hash.h"

#include <algorithm>
#include <array>
#include <bit>
#include <utility>

#include "sim/engine/random.h"

namespace shardsim {

double portable_log(double x) {
  // x = m * 2^e with m in [sqrt(1/2), sqrt(2)); ln m = 2 artanh((m-1)/(m+1)), by its series.
  const auto bits = std::bit_cast<std::uint64_t>(x);
  auto exponent = static_cast<double>(static_cast<int>(bits >> 52) - 1023);
  double m = std::bit_cast<double>((bits & 0xfffffffffffffu) | 0x3ff0000000000000u);
  if (m > 1.4142135623730951) {
    m *= 0.5;
    exponent += 1;
  }
  const double s = (m - 1) / (m + 1);
  const double square = s * s;
  double sum = 0;
  for (int odd = 23; odd >= 1; odd -= 2) sum = sum * square + 1.0 / odd;
  return exponent * 0.6931471805599453 + 2 * s * sum;
}

namespace {

// The hash of (key, member) without its last mixing step, which leaves the top 33 bits unchanged.
std::uint64_t hash_without_final_mix(std::uint64_t key, std::uint64_t salt) {
  std::uint64_t z = key ^ salt;
  z = (z ^ (z >> 33)) * 0xff51afd7ed558ccdu;
  return (z ^ (z >> 33)) * 0xc4ceb9fe1a85ec53u;
}
std::uint64_t finalize_hash(std::uint64_t partial) { return partial ^ (partial >> 33); }

constexpr std::size_t kMembersPerBatch = 4;
constexpr std::size_t kBranchlessPrefix = 16;
constexpr std::size_t kFewDomains = 8;

// The costs of all members for one key. A lookup scans all members, and most costs are not below
// the best so far (the limit), so each member is first tested against a cheaper `Bound`. With equal
// weights, every decreasing function of u gives the same order, so the cost is 1 - u instead of
// -ln(u).
struct EqualWeightCosts {
  using Cost = std::uint64_t;
  using Bound = std::uint64_t;  // a partial hash below the bound implies cost >= limit
  std::uint64_t key;
  const std::uint64_t* salts;
  static constexpr bool kCheap = true;
  // The rendezvous cost of member i (the lowest cost wins); always below kMaxCost.
  Cost rendezvous_cost_of_member(std::size_t member_index) const {
    return ~finalize_hash(hash_without_final_mix(key, salts[member_index])) >> 1;
  }
  static Bound hash_threshold_for_cost_limit(Cost limit) {
    constexpr std::uint64_t kUntouched = ~std::uint64_t{0} << 31;
    return limit >= std::uint64_t{1} << 63 ? 0 : (0 - 2 * limit) & kUntouched;
  }
  bool is_member_cost_below_limit(std::size_t member_index, Cost limit, Bound bound,
                                  Cost& cost) const {
    if (hash_without_final_mix(key, salts[member_index]) < bound) return false;
    cost = rendezvous_cost_of_member(member_index);
    return cost < limit;
  }
  /// Whether none of the kMembersPerBatch members from `first_member` on has a cost below the
  /// limit. This takes one branch for all of them.
  bool all_batch_costs_exceed_limit(std::size_t first_member, Bound bound) const {
    const auto is_above = [&](std::size_t j) -> unsigned {
      return hash_without_final_mix(key, salts[first_member + j]) < bound ? 1 : 0;
    };
    return (is_above(0) & is_above(1) & is_above(2) & is_above(3)) != 0;
  }
  static constexpr Cost kMaxCost = UINT64_MAX;
};

struct WeightedCosts {
  using Cost = double;
  struct Bound {};
  std::uint64_t key;
  const std::uint64_t* salts;
  const double* weights;
  static constexpr bool kCheap = false;
  static Bound hash_threshold_for_cost_limit([[maybe_unused]] Cost limit) { return {}; }
  bool is_member_cost_below_limit(std::size_t member_index, Cost limit,
                                  [[maybe_unused]] Bound bound, Cost& cost) const {
    const double u =
        uniform_unit_interval(finalize_hash(hash_without_final_mix(key, salts[member_index])));
    // -ln u > 1 - u, so the exact cost also exceeds the limit and the logarithm can be skipped.
    if (1 - u >= limit * weights[member_index]) return false;
    cost = -portable_log(u) / weights[member_index];
    return cost < limit;
  }
  static bool all_batch_costs_exceed_limit([[maybe_unused]] std::size_t first_member,
                                           [[maybe_unused]] Bound bound) {
    return false;
  }
  static constexpr Cost kMaxCost = 1e300;
};

// With at least as many failure domains as replicas, one pass finds the lowest-cost domains and the
// lowest-cost member of each.
template <class Costs>
void choose_replicas_from_distinct_domains(const Costs& costs, std::size_t members,
                                           SpreadRule::Choice& choice) {
  struct Candidate {
    typename Costs::Cost cost;
    std::uint32_t member;
  };
  const SpreadRule& rule = choice.rule();
  const std::size_t need = rule.replicas_per_key() - choice.size();
  std::array<Candidate, kMaxReplicas> best;  // best candidates, by ascending cost
  std::size_t found = 0;
  typename Costs::Cost limit = Costs::kMaxCost;
  auto bound = Costs::hash_threshold_for_cost_limit(limit);
  for (std::uint32_t i = 0; i < members; ++i) {
    typename Costs::Cost cost;
    if (!costs.is_member_cost_below_limit(i, limit, bound, cost) || !choice.may_take(i)) continue;
    std::size_t at = 0;
    while (at < found && rule.domain_of(best[at].member) != rule.domain_of(i)) ++at;
    if (at < found) {
      if (!(cost < best[at].cost)) continue;
    } else if (found < need) {
      ++found;
    } else {
      at = need - 1;
    }
    for (; at > 0 && cost < best[at - 1].cost; --at) best[at] = best[at - 1];
    best[at] = {cost, i};
    if (found < need) continue;
    limit = best[need - 1].cost;
    bound = Costs::hash_threshold_for_cost_limit(limit);
  }
  for (std::size_t i = 0; i < found; ++i) choice.take(best[i].member);
}

// Gives the same replicas as choose_replicas_from_distinct_domains() for an empty `choice` and at
// most kFewDomains failure domains. It keeps each domain's minimum without unpredictable branches.
void choose_replicas_from_few_domains(const EqualWeightCosts& costs, std::size_t members,
                                      SpreadRule::Choice& choice) {
  const SpreadRule& rule = choice.rule();
  std::array<std::pair<EqualWeightCosts::Cost, std::uint32_t>, kFewDomains> best;
  best.fill({EqualWeightCosts::kMaxCost, 0});
  for (std::uint32_t i = 0; i < members; ++i) {
    auto& [min_cost, member] = best[rule.domain_of(i)];
    const EqualWeightCosts::Cost cost = costs.rendezvous_cost_of_member(i);
    member += (i - member) * static_cast<std::uint32_t>(cost < min_cost);
    min_cost = std::min(min_cost, cost);
  }
  while (!choice.complete()) {
    auto& winner = *std::ranges::min_element(std::span{best}.first(rule.failure_domain_count()));
    choice.take(winner.second);
    winner.first = EqualWeightCosts::kMaxCost;
  }
}

template <class Costs, class IsEligible>
std::uint32_t lowest_cost_member(const Costs& costs, std::size_t members,
                                 const IsEligible& is_eligible) {
  typename Costs::Cost limit = Costs::kMaxCost;
  auto bound = Costs::hash_threshold_for_cost_limit(limit);
  std::uint32_t best = UINT32_MAX;
  const auto consider = [&](std::uint32_t i) {
    typename Costs::Cost cost;
    if (!costs.is_member_cost_below_limit(i, limit, bound, cost) || !is_eligible(i)) return;
    limit = cost;
    bound = Costs::hash_threshold_for_cost_limit(limit);
    best = i;
  };
  std::uint32_t i = 0;
  if constexpr (Costs::kCheap) {
    // The running minimum changes often among the first members, which defeats branch prediction.
    // So find their minimum cost without branches first, and then the member that has it.
    std::array<typename Costs::Cost, kBranchlessPrefix> cost;
    const auto n = static_cast<std::uint32_t>(std::min(members, kBranchlessPrefix));
    for (; i < n; ++i) {
      cost[i] = is_eligible(i) ? costs.rendezvous_cost_of_member(i) : Costs::kMaxCost;
      limit = std::min(limit, cost[i]);
    }
    if (limit != Costs::kMaxCost) {
      for (best = 0; cost[best] != limit;) ++best;
    }
    bound = Costs::hash_threshold_for_cost_limit(limit);
  }
  for (; i + kMembersPerBatch <= members; i += kMembersPerBatch) {
    if (costs.all_batch_costs_exceed_limit(i, bound)) continue;
    for (std::uint32_t j = 0; j < kMembersPerBatch; ++j) consider(i + j);
  }
  for (; i < members; ++i) consider(i);
  SHARDSIM_CHECK(best != UINT32_MAX, "at least one member is eligible");
  return best;
}

template <class Costs>
void add_lowest_cost_replicas(const Costs& costs, std::size_t members, SpreadRule::Choice& choice) {
  if (choice.rule().failure_domain_count() >= choice.rule().replicas_per_key()) {
    if constexpr (Costs::kCheap) {
      if (choice.size() == 0 && choice.rule().failure_domain_count() <= kFewDomains)
        return choose_replicas_from_few_domains(costs, members, choice);
    }
    return choose_replicas_from_distinct_domains(costs, members, choice);
  }
  while (!choice.complete()) {
    if (choice.round_over()) {
      choice.begin_round();
    } else {
      choice.take(
          lowest_cost_member(costs, members, [&](std::uint32_t i) { return choice.may_take(i); }));
    }
  }
}

}  // namespace

RendezvousHash::RendezvousHash(const std::vector<Member>& members, std::uint64_t seed)
    : equal_weights_(has_equal_weights(members)) {
  const RandomStream stream{seed, Purpose::placement};
  for (const Member& m : members) {
    salts_.push_back(stream.bits({.entity = m.node.value}).a);
    weights_.push_back(m.weight);
  }
}

void RendezvousHash::choose_remaining_replicas(std::uint64_t key,
                                               SpreadRule::Choice& choice) const {
  if (choice.complete()) return;
  if (equal_weights_) {
    add_lowest_cost_replicas(EqualWeightCosts{key, salts_.data()}, salts_.size(), choice);
  } else {
    add_lowest_cost_replicas(WeightedCosts{key, salts_.data(), weights_.data()}, salts_.size(),
                             choice);
  }
}

std::uint32_t RendezvousHash::top_ranked_member(std::uint64_t key) const {
  const auto all = [](std::uint32_t) { return true; };
  if (equal_weights_)
    return lowest_cost_member(EqualWeightCosts{key, salts_.data()}, salts_.size(), all);
  return lowest_cost_member(WeightedCosts{key, salts_.data(), weights_.data()}, salts_.size(), all);
}

std::uint32_t RendezvousHash::top_ranked_eligible_member(std::uint64_t key,
                                                         std::span<const char> eligible) const {
  const auto is_eligible = [&](std::uint32_t i) { return eligible[i] != 0; };
  if (equal_weights_)
    return lowest_cost_member(EqualWeightCosts{key, salts_.data()}, salts_.size(), is_eligible);
  return lowest_cost_member(WeightedCosts{key, salts_.data(), weights_.data()}, salts_.size(),
                            is_eligible);
}

std::uint32_t RendezvousHash::top_ranked_of(std::uint64_t key, std::uint32_t member,
                                            std::span<const std::uint32_t> rivals) const {
  const EqualWeightCosts costs{key, salts_.data()};
  std::pair best{costs.rendezvous_cost_of_member(member), member};
  for (const std::uint32_t rival : rivals)
    best = std::min(best, {costs.rendezvous_cost_of_member(rival), rival});
  return best.second;
}

Bytes RendezvousHash::memory() const {
  return Bytes{static_cast<std::int64_t>(salts_.capacity() * sizeof(std::uint64_t) +
                                         weights_.capacity() * sizeof(double))};
}

}  // namespace shardsim
