// Goal: random_hash_imbalance() estimates the mean imbalance of an ideal hash. Method: a reference
// places every key individually under 1,000 independent hashes. The two means may differ by 4.9
// standard errors, a false positive rate of 1e-6.
#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <string>
#include <thread>
#include <vector>

#include "sim/engine/random.h"
#include "sim/metrics/imbalance_baselines.h"

namespace shardsim {
namespace {

struct Mean {
  double mean{};
  double standard_error{};
};

// Reference replica selection. `order` is a weighted random permutation of the nodes. Each round
// takes nodes in that order, at most one per failure domain.
std::vector<std::size_t> spread_over_domains(const std::vector<std::size_t>& order,
                                             const ReplicaConstraints& rules) {
  if (rules.places.empty()) return order;
  std::vector<std::size_t> on;
  for (int round = 1; on.size() < rules.copies; ++round) {
    for (const std::size_t node : order) {
      if (on.size() == rules.copies || std::ranges::contains(on, node)) continue;
      const auto there = std::ranges::count_if(
          on, [&](std::size_t other) { return rules.places[other] == rules.places[node]; });
      if (there < round) on.push_back(node);
    }
  }
  return on;
}

Mean reference_imbalance(const Popularity& p, const std::vector<double>& weights,
                         const ReplicaConstraints& rules, int hashes) {
  const RandomStream stream(99, Purpose::test);
  const std::size_t n = weights.size();
  std::vector<double> cumulative;
  double weight = 0;
  for (const double w : weights) cumulative.push_back(weight += w);
  double total = 0;
  for (const auto& g : p.groups) total += g.share_each * g.keys;
  double sum = 0;
  double squares = 0;
  std::vector<std::size_t> order;
  std::vector<std::vector<ReplicaSet>> sets_of(n);
  for (const ReplicaSet& set : rules.sets) sets_of[set[0].index()].push_back(set);
  for (int h = 0; h < hashes; ++h) {
    std::vector<double> loads(n);
    std::uint64_t key = 0;
    for (const auto& g : p.groups) {
      for (double k = 0; k < g.keys; ++k, ++key) {
        // The node order needs only as many nodes as the placement rules may examine.
        order.clear();
        const std::size_t length = rules.places.empty() ? rules.copies : n;
        for (std::uint16_t attempt = 0; order.size() < length; ++attempt) {
          const auto bits = stream.bits(
              {.request = key, .entity = static_cast<std::uint32_t>(h), .attempt = attempt});
          for (const std::uint64_t b : {bits.a, bits.b}) {
            const auto at = std::ranges::upper_bound(cumulative, uniform_unit_interval(b) * weight);
            const auto node = static_cast<std::size_t>(at - cumulative.begin());
            if (!std::ranges::contains(order, node)) order.push_back(node);
          }
        }
        order.resize(length);  // nodes are drawn in pairs, so there may be one too many
        std::vector<std::size_t> on;
        if (rules.sets.empty()) {
          on = spread_over_domains(order, rules);
        } else {
          const auto bits = stream.bits(
              {.request = key, .entity = static_cast<std::uint32_t>(h), .attempt = UINT16_MAX});
          const std::vector<ReplicaSet>& any = sets_of[order[0]];
          for (const NodeId node : any[bits.a % any.size()]) on.push_back(node.index());
        }
        const double each = (1 - rules.first_alone) / static_cast<double>(rules.copies);
        for (const std::size_t node : on) loads[node] += g.share_each * each;
        loads[on[0]] += g.share_each * rules.first_alone;
      }
    }
    double max_load = 0;
    for (std::size_t i = 0; i < n; ++i) max_load = std::max(max_load, loads[i] / weights[i]);
    const double ratio = max_load * weight / total;
    sum += ratio;
    squares += ratio * ratio;
  }
  const double mean = sum / hashes;
  return {mean, std::sqrt(std::max(0.0, squares / hashes - mean * mean) / hashes)};
}

Popularity zipf(double s, std::size_t keys) {
  Popularity p;
  double total = 0;
  for (std::size_t i = 1; i <= keys; ++i) total += std::exp(-s * std::log(static_cast<double>(i)));
  for (std::size_t i = 1; i <= keys; ++i) {
    p.groups.push_back({std::exp(-s * std::log(static_cast<double>(i))) / total, 1});
  }
  return p;
}

std::vector<double> weights(std::size_t n, std::vector<double> cycle) {
  std::vector<double> w(n);
  for (std::size_t i = 0; i < n; ++i) w[i] = cycle[i % cycle.size()];
  return w;
}

std::vector<std::uint32_t> round_robin_domains(std::size_t n, std::uint32_t count) {
  std::vector<std::uint32_t> p(n);
  for (std::uint32_t i = 0; i < n; ++i) p[i] = i % count;
  return p;
}

// Copysets of each node with the next two, and of each node with the third and fourth after it.
std::vector<ReplicaSet> example_copysets(std::uint32_t n) {
  std::vector<ReplicaSet> all;
  for (const std::uint32_t from : {1u, 3u}) {
    for (std::uint32_t i = 0; i < n; ++i) {
      ReplicaSet& set = all.emplace_back();
      for (const std::uint32_t node : {i, i + from, i + from + 1}) set.push_back(NodeId{node % n});
    }
  }
  return all;
}

struct Case {
  std::string name;
  Popularity popularity;
  std::vector<double> weights;
  ReplicaConstraints rules;
};

TEST(Chance, RandomHashImbalanceEstimateMatchesAThousandIdealHashes) {
  const std::vector<Case> cases{
      {"few equal keys", uniform_key_popularity(50), weights(10, {1}), {.copies = 1}},
      {"equal keys, three copies", uniform_key_popularity(1000), weights(10, {1}), {.copies = 3}},
      {"many equal keys", uniform_key_popularity(2'500), weights(50, {1}), {.copies = 1}},
      {"many equal keys, three copies",
       uniform_key_popularity(1'500),
       weights(100, {1}),
       {.copies = 3}},
      {"zipf 0.99", zipf(0.99, 2'000), weights(100, {1}), {.copies = 1}},
      {"zipf 0.99, three copies", zipf(0.99, 1'500), weights(100, {1}), {.copies = 3}},
      {"zipf 0.5, weighted", zipf(0.5, 2'000), weights(50, {1, 2, 4}), {.copies = 1}},
      {"zipf 0.8, weighted, three copies", zipf(0.8, 1'000), weights(20, {1, 3}), {.copies = 3}},
      {"equal keys, weighted, two copies of three nodes",
       uniform_key_popularity(1'000),
       {1, 2, 5},
       {.copies = 2}},
      {"two nodes", uniform_key_popularity(2'000), {1, 1}, {.copies = 1}},
      {"every node has a copy", uniform_key_popularity(100), {1, 2, 5}, {.copies = 3}},
      {"two groups",
       {.groups = {{.share_each = 0.8 / 200, .keys = 200}, {.share_each = 0.2 / 800, .keys = 800}},
        .key_count = 1000},
       weights(20, {1}),
       {.copies = 2}},
      {"distinct zones of unlike size",
       zipf(0.9, 100),
       weights(5, {1}),
       {.copies = 3, .places = round_robin_domains(5, 3)}},
      {"two copies in three zones",
       zipf(0.9, 100),
       weights(10, {1}),
       {.copies = 2, .places = round_robin_domains(10, 3)}},
      {"distinct racks, weighted",
       uniform_key_popularity(100),
       weights(14, {1, 3}),
       {.copies = 3, .places = round_robin_domains(14, 7)}},
      {"more copies than zones",
       uniform_key_popularity(100),
       weights(10, {1}),
       {.copies = 5, .places = round_robin_domains(10, 3)}},
      {"more copies than zones, weighted",
       zipf(0.6, 100),
       weights(9, {1, 2, 4}),
       {.copies = 3, .places = round_robin_domains(9, 2)}},
      {"leaders that answer all reads",
       zipf(0.99, 100),
       weights(10, {1}),
       {.copies = 3, .places = round_robin_domains(10, 3), .first_alone = 0.8}},
      {"leaders of unlike weight",
       uniform_key_popularity(100),
       weights(12, {1, 2}),
       {.copies = 3, .first_alone = 0.5}},
      {"copysets", zipf(0.9, 1'000), weights(12, {1}), {.copies = 3, .sets = example_copysets(12)}},
      {"copysets whatever the weights",
       uniform_key_popularity(1'000),
       weights(12, {1, 1, 3}),
       {.copies = 3, .sets = example_copysets(12)}},
  };
  for (const Case& c : cases) {
    const Mean slow = reference_imbalance(c.popularity, c.weights, c.rules, 1000);
    const RandomHashImbalance fast = random_hash_imbalance(c.popularity, c.weights, c.rules, 1);
    const double error = std::hypot(slow.standard_error, fast.standard_error());
    EXPECT_NEAR(fast.mean, slow.mean, 4.9 * error + 1e-9) << c.name;
    EXPECT_GE(fast.mean, imbalance_lower_bound(c.popularity, c.weights, c.rules) - 1e-9) << c.name;
  }
}

// Expected max/mean for single-choice balls into bins, with K / n keys per node (computed with
// Boost.Math, exact to the digits shown).
TEST(Chance, RandomHashImbalanceMatchesExpectedMaxLoadOfBallsInBins) {
  struct BinsCase {
    double keys_a_node;
    double expected;
  };
  for (const BinsCase& row : {BinsCase{10, 2.171}, BinsCase{100, 1.340}, BinsCase{1000, 1.104},
                              BinsCase{10'000, 1.033}}) {
    const std::vector<double> nodes(1000, 1.0);
    const RandomHashImbalance c =
        random_hash_imbalance(uniform_key_popularity(row.keys_a_node * 1000), nodes, {}, 3);
    EXPECT_NEAR(c.mean, row.expected, 4.9 * c.standard_error() + 0.0005) << row.keys_a_node;
  }
}

TEST(Chance, RandomHashEstimateIsDeterministicPerSeed) {
  const std::vector<double> nodes(20, 1.0);
  const Popularity p = zipf(0.9, 1000);
  EXPECT_EQ(random_hash_imbalance(p, nodes, {.copies = 2}, 5).mean,
            random_hash_imbalance(p, nodes, {.copies = 2}, 5).mean);
  EXPECT_NE(random_hash_imbalance(p, nodes, {.copies = 2}, 5).mean,
            random_hash_imbalance(p, nodes, {.copies = 2}, 6).mean);
}

// Each case differs from the first in one argument. Each is computed twice in this thread and
// compared with a new thread, whose cache is empty.
TEST(Chance, RandomHashEstimateCacheIsKeyedByEveryArgument) {
  struct Arguments {
    std::string name{"first"};
    Popularity popularity{uniform_key_popularity(100)};
    std::vector<double> weights{1, 1, 1, 1, 1, 1};
    ReplicaConstraints rules{.copies = 2};
    std::uint64_t seed{1};
    std::vector<double> capacities{1, 1, 1, 1, 1, 1};
  };
  const std::vector<Arguments> all{
      {},
      {.name = "popularity", .popularity = uniform_key_popularity(90)},
      {.name = "weights", .weights = {2, 1, 1, 1, 1, 1}},
      {.name = "copies", .rules = {.copies = 3}},
      {.name = "places", .rules = {.copies = 2, .places = {0, 0, 0, 0, 1, 1}}},
      {.name = "first copies", .rules = {.copies = 2, .first_alone = 0.5}},
      {.name = "seed", .seed = 2},
      {.name = "capacities", .capacities = {2, 1, 1, 1, 1, 1}},
  };
  for (int round = 0; round < 2; ++round) {
    for (const Arguments& q : all) {
      const auto compute = [&] {
        return random_hash_imbalance(q.popularity, q.weights, q.rules, q.seed, q.capacities).mean;
      };
      double uncached = 0;
      std::thread{[&] { uncached = compute(); }}.join();
      EXPECT_EQ(compute(), uncached) << q.name;
    }
  }
}

}  // namespace
}  // namespace shardsim
