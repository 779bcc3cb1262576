// Goal: no placement beats imbalance_lower_bound(), and the bound is tight if loads divide evenly.
// Method: exhaustive search for small cases, and closed forms for the others.
#include "sim/metrics/imbalance_baselines.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "sim/engine/random.h"

namespace shardsim {
namespace {

Popularity single_keys(std::vector<double> loads) {
  std::ranges::sort(loads, std::greater{});
  Popularity p;
  p.key_count = static_cast<double>(loads.size());
  for (const double load : loads) p.groups.push_back({.share_each = load, .keys = 1});
  return p;
}

// Whether the node bitmask `set` is a valid replica set: no failure domain has two more replicas
// than another domain that has a spare node.
bool satisfies_constraints(std::uint32_t set, std::size_t nodes, const ReplicaConstraints& rules) {
  if (static_cast<std::size_t>(__builtin_popcount(set)) != rules.copies) return false;
  if (rules.places.empty()) return true;
  std::map<std::uint32_t, int> copies;
  std::map<std::uint32_t, int> left;
  for (std::size_t i = 0; i < nodes; ++i) {
    const int here = (set >> i) & 1u ? 1 : 0;
    copies[rules.places[i]] += here;
    left[rules.places[i]] += 1 - here;
  }
  for (const auto& [a, more] : copies) {
    for (const auto& [b, fewer] : copies) {
      if (more >= fewer + 2 && left[b] > 0) return false;
    }
  }
  return true;
}

// The minimum load imbalance (max/mean) over all placements that satisfy the constraints.
double brute_force(std::vector<double> keys, const std::vector<double>& weights,
                   const ReplicaConstraints& rules) {
  std::ranges::sort(keys, std::greater{});
  const std::size_t n = weights.size();
  const auto copies = static_cast<double>(rules.copies);
  struct Choice {
    std::uint32_t set;
    std::size_t first;
  };
  std::vector<Choice> choices;
  for (std::uint32_t set = 0; set < (1u << n); ++set) {
    if (!satisfies_constraints(set, n, rules)) continue;
    for (std::size_t first = 0; first < n; ++first) {
      if (((set >> first) & 1u) == 0) continue;
      choices.push_back({set, first});
      if (rules.first_alone == 0) break;  // the choice of the first replica is irrelevant
    }
  }
  std::vector<double> loads(n);
  double best = 1e300;
  const std::function<void(std::size_t)> place = [&](std::size_t key) {
    double max_load_ratio = 0;
    for (std::size_t i = 0; i < n; ++i)
      max_load_ratio = std::max(max_load_ratio, loads[i] / weights[i]);
    if (max_load_ratio >= best) return;
    if (key == keys.size()) {
      best = max_load_ratio;
      return;
    }
    for (const Choice& c : choices) {
      const std::vector<double> before = loads;
      for (std::size_t i = 0; i < n; ++i) {
        if ((c.set >> i) & 1u) loads[i] += keys[key] * (1 - rules.first_alone) / copies;
      }
      loads[c.first] += keys[key] * rules.first_alone;
      place(key + 1);
      loads = before;
    }
  };
  place(0);
  double load = 0;
  double weight = 0;
  for (const double k : keys) load += k;
  for (const double w : weights) weight += w;
  return best * weight / load;
}

struct Draws {
  RandomStream stream{7, Purpose::test};
  std::uint64_t next{};
  std::uint64_t below(std::uint64_t n) {
    return shardsim::uniform_int_below(stream.bits({.request = next++}).a, n);
  }
};

TEST(Best, ImbalanceLowerBoundNeverExceedsBruteForceOptimum) {
  Draws draw;
  struct Tally {
    int cases{};
    int equal{};
  };
  std::map<std::string, Tally> tallies;
  for (int i = 0; i < 4000; ++i) {
    const std::size_t n = 1 + draw.below(5);
    ReplicaConstraints rules{.copies = 1 + draw.below(std::min<std::size_t>(n, 3))};
    const bool spread = draw.below(2) == 1;
    const bool leaders = draw.below(3) == 0;
    const std::uint64_t places = 1 + draw.below(3);
    for (std::size_t node = 0; spread && node < n; ++node) {
      rules.places.push_back(static_cast<std::uint32_t>(draw.below(places)));
    }
    if (leaders) rules.first_alone = static_cast<double>(1 + draw.below(4)) / 4;
    const std::size_t key_count = 1 + draw.below(leaders || n >= 4 ? 4 : 7);
    const std::uint64_t max_load = 1 + draw.below(12);
    const std::uint64_t max_weight = 1 + draw.below(4);
    std::vector<double> keys(key_count);
    for (double& k : keys) k = static_cast<double>(1 + draw.below(max_load));
    std::vector<double> weights(n);
    for (double& w : weights) w = static_cast<double>(1 + draw.below(max_weight));
    const double optimum = brute_force(keys, weights, rules);
    const double bound = imbalance_lower_bound(single_keys(keys), weights, rules);
    ASSERT_LE(bound, optimum * (1 + 1e-9)) << "case " << i;
    ASSERT_GE(bound, 1 - 1e-9);
    Tally& tally =
        tallies[std::string{spread ? "spread" : "any nodes"} + (leaders ? " under leaders" : "")];
    ++tally.cases;
    tally.equal += bound >= optimum * (1 - 1e-9) ? 1 : 0;
  }
  for (const auto& [name, tally] : tallies) {
    EXPECT_GT(tally.equal, tally.cases / 2) << name << ": the bound should be tight in most cases";
  }
}

// Each node's ideal load is split into keys, so a perfect placement exists.
TEST(Best, ImbalanceLowerBoundIsOneIfPerfectPlacementExists) {
  Draws draw;
  for (int i = 0; i < 1000; ++i) {
    const std::size_t n = 2 + draw.below(3);
    std::vector<double> weights(n);
    std::vector<double> keys;
    for (double& w : weights) {
      w = static_cast<double>(1 + draw.below(3));
      double left = 12 * w;
      while (left > 0) {
        const double cut = std::min(left, static_cast<double>(4 + draw.below(20)));
        keys.push_back(cut);
        left -= cut;
      }
    }
    EXPECT_NEAR(imbalance_lower_bound(single_keys(keys), weights, {}), 1, 1e-9);
  }
}

TEST(Best, HotKeyImbalanceBoundIsKeyShareTimesNodesOverReplicas) {
  Popularity p;
  p.groups = {{.share_each = 0.065, .keys = 1}, {.share_each = 0.935e-6, .keys = 1e6}};
  const std::vector<double> nodes(100, 1.0);
  EXPECT_NEAR(imbalance_lower_bound(p, nodes, {.copies = 1}), 6.5, 1e-9);
  EXPECT_NEAR(imbalance_lower_bound(p, nodes, {.copies = 3}), 6.5 / 3, 1e-9);
  EXPECT_NEAR(imbalance_lower_bound(p, nodes, {.copies = 8}), 1, 1e-6);
}

TEST(Best, ImbalanceBoundForUniformKeysIsCeilingOfReplicasPerNode) {
  for (const double keys : {1.0, 3.0, 10.0, 15.0, 1e4, 123457.0}) {
    const std::vector<double> nodes(10, 2.0);
    const double max_per_node = std::ceil(keys * 3 / 10);
    EXPECT_NEAR(imbalance_lower_bound(uniform_key_popularity(keys), nodes, {.copies = 3}),
                max_per_node / (keys * 3 / 10), 1e-9);
  }
}

TEST(Best, ImbalanceLowerBoundAssumesAKeysReplicasAreOnDistinctNodes) {
  // With RF 3 on three nodes, each node has every key, whatever its weight.
  const std::vector<double> weights{1, 2, 3};
  EXPECT_NEAR(imbalance_lower_bound(uniform_key_popularity(1e6), weights, {.copies = 3}), 2, 1e-9);
  // With RF 2, no node can take more than half of the load, whatever its weight.
  const std::vector<double> uneven{10, 1, 1};
  EXPECT_NEAR(imbalance_lower_bound(uniform_key_popularity(1e6), uneven, {.copies = 2}),
              0.5 * 12 / 2, 1e-6);
}

// RF 3 in three zones, one of which has a single node. That node has every key, which is 5/3 of the
// mean over five nodes. With RF 2 it takes only what the larger zones cannot.
TEST(Best, ImbalanceLowerBoundAccountsForUnequalZones) {
  const std::vector<double> five(5, 1.0);
  const std::vector<std::uint32_t> zones{0, 1, 2, 0, 1};
  const Popularity keys = uniform_key_popularity(1e6);
  EXPECT_NEAR(imbalance_lower_bound(keys, five, {.copies = 3, .places = zones}), 5.0 / 3, 1e-6);
  EXPECT_NEAR(imbalance_lower_bound(keys, five, {.copies = 2, .places = zones}), 1, 1e-6);
  // If only leaders have load, each node can lead an equal share of the keys.
  EXPECT_NEAR(imbalance_lower_bound(keys, five, {.copies = 3, .places = zones, .first_alone = 1}),
              1, 1e-5);
  // With RF 4 in three zones, one zone has two replicas.
  EXPECT_NEAR(imbalance_lower_bound(keys, five, {.copies = 4, .places = zones}), 5.0 / 4, 1e-6);
}

TEST(Best, HotKeyImbalanceBoundIncludesLeaderLoad) {
  Popularity p;
  p.groups = {{.share_each = 0.1, .keys = 1}, {.share_each = 0.9e-6, .keys = 1e6}};
  const std::vector<double> nodes(100, 1.0);
  EXPECT_NEAR(imbalance_lower_bound(p, nodes, {.copies = 3, .first_alone = 0.7}), 10 * (0.7 + 0.1),
              1e-9);
}

TEST(Best, ImbalanceLowerBoundIsOneWithoutKeysOrNodes) {
  const std::vector<double> nodes(3, 1.0);
  EXPECT_EQ(imbalance_lower_bound({}, nodes, {.copies = 1}), 1);
  EXPECT_EQ(imbalance_lower_bound(uniform_key_popularity(10), {}, {.copies = 1}), 1);
}

}  // namespace
}  // namespace shardsim
