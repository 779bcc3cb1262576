// Multi-probe hashing against go-mpchash's vectors and a naive reference; peak load; weights.
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <cstdint>
#include <cstring>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "models/placement/multi_probe_ring.h"
#include "models/placement/ring_placement.h"
#include "tests/models/placement/placement_world.h"

namespace shardsim {
namespace {

using namespace placement_tests;

// SipHash-2-4 (Aumasson and Bernstein, 2012) under the key (seed, 0).
std::uint64_t siphash(std::string_view text, std::uint64_t seed) {
  std::uint64_t v0 = seed ^ 0x736f6d6570736575u;
  std::uint64_t v1 = 0x646f72616e646f6du;
  std::uint64_t v2 = seed ^ 0x6c7967656e657261u;
  std::uint64_t v3 = 0x7465646279746573u;
  const auto round = [&] {
    v0 += v1;
    v1 = std::rotl(v1, 13) ^ v0;
    v0 = std::rotl(v0, 32);
    v2 += v3;
    v3 = std::rotl(v3, 16) ^ v2;
    v0 += v3;
    v3 = std::rotl(v3, 21) ^ v0;
    v2 += v1;
    v1 = std::rotl(v1, 17) ^ v2;
    v2 = std::rotl(v2, 32);
  };
  const auto absorb = [&](std::uint64_t word) {
    v3 ^= word;
    round();
    round();
    v0 ^= word;
  };
  std::uint64_t word = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    word |= static_cast<std::uint64_t>(static_cast<unsigned char>(text[i])) << (8 * (i % 8));
    if (i % 8 < 7) continue;
    absorb(word);
    word = 0;
  }
  absorb(word | static_cast<std::uint64_t>(text.size()) << 56);
  v2 ^= 0xff;
  for (int i = 0; i < 4; ++i) round();
  return v0 ^ v1 ^ v2 ^ v3;
}

// go-mpchash's compatibility file: 6000 buckets, seeds 1 and 2, 21 probes.
TEST(MultiProbeRing, KeyPlacementMatchesGoMpchashLibrary) {
  std::vector<RingToken> points;
  for (std::uint32_t i = 1; i <= 6000; ++i) {
    points.push_back({siphash("shard-" + std::to_string(i), 0), i});
  }
  std::ranges::sort(points);
  const MultiProbeRing ring{points, 21};
  constexpr std::array<std::pair<std::string_view, std::uint32_t>, 3> kPublished{
      {{"shard-1", 1389}, {"shard-2", 4257}, {"shard-3", 4744}}};
  for (const auto& [key, shard] : kPublished) {
    MultiProbeRing::Walk walk{ring, siphash(key, 1), siphash(key, 2)};
    EXPECT_EQ(walk.next(), shard) << key;
  }
}

TEST(MultiProbeRing, VisitsRingPointsInOrderOfIncreasingDistanceFromProbes) {
  const auto points = random_tokens(cluster_of(30).membership.members, 2, 5);
  const MultiProbeRing ring{points, 7};
  for (const Key& key : random_keys(300)) {
    const std::uint64_t h2 = key.position;
    std::vector<std::pair<std::uint64_t, std::uint32_t>> all;
    for (const RingToken& p : points) {
      for (std::uint64_t probe = 0; probe < 7; ++probe) {
        all.emplace_back(p.place - (key.hash + probe * h2), p.member);
      }
    }
    std::ranges::sort(all);
    MultiProbeRing::Walk walk{ring, key.hash, h2};
    std::set<std::uint32_t> seen;
    for (std::size_t i = 0; seen.size() < 30; ++i) {
      const std::uint32_t member = walk.next();
      ASSERT_EQ(member, all[i].second) << i;
      seen.insert(member);
    }
  }
}

// The probability that a key goes to each of n points, given their positions. The distance of one
// probe exceeds x with probability G(x) = sum of max(0, s - x) over the arcs s, so of k independent
// ones a point with arc s is the nearest with probability k * integral of G^(k-1) from 0 to s. G is
// linear between arcs' lengths: with m arcs longer, a segment adds (G(from)^k - G(to)^k) / m.
std::vector<double> ownership_probabilities(const std::vector<RingToken>& points,
                                            std::uint32_t probes) {
  std::vector<std::pair<double, std::uint32_t>> arcs;
  for (std::size_t i = 0; i < points.size(); ++i) {
    const RingToken& before = points[i > 0 ? i - 1 : points.size() - 1];
    arcs.emplace_back(static_cast<double>(points[i].place - before.place) * 0x1p-64,
                      points[i].member);
  }
  std::ranges::sort(arcs);
  std::vector<double> probability(points.size());
  double sum = 0;
  double exceeds = 1;  // G(x), the probability that a probe's distance exceeds x
  double from = 0;
  for (std::size_t i = 0; i < arcs.size(); ++i) {
    const double longer = static_cast<double>(arcs.size() - i);
    const double next = std::max(0.0, exceeds - longer * (arcs[i].first - from));
    sum += (std::pow(exceeds, probes) - std::pow(next, probes)) / longer;
    probability[arcs[i].second] = sum;
    exceeds = next;
    from = arcs[i].first;
  }
  return probability;
}

// Tolerance: 5.7 binomial standard errors for each of 60 nodes, an overall significance level of
// 7e-7, if probes by double hashing were independent.
TEST(MultiProbe, SharesMatchArcLengthFormula) {
  constexpr std::size_t kKeys = 100'000;
  constexpr std::uint32_t kProbes = 21;
  const auto input = cluster_of(60);
  const auto probability =
      ownership_probabilities(random_tokens(input.membership.members, 1, input.seed), kProbes);
  const auto placement = strategy("multi_probe")->build(input);
  std::vector<double> count(60);
  for (const Key& key : random_keys(kKeys)) {
    count[placement->locate(key).replicas[0].index()] += 1;
  }
  for (std::size_t i = 0; i < 60; ++i) {
    const double p = probability[i];
    EXPECT_NEAR(count[i] / kKeys, p, 5.7 * std::sqrt(p * (1 - p) / kKeys)) << i;
  }
}

// Peak k/(k-1) and squared coefficient of variation 1/(2k-1), in the limit of many nodes, from
// ownership_probabilities(). Bounds: 5.5 standard errors over seeds, and 4/n for finite-size
// effects.
TEST(MultiProbe, PeakLoadAndVarianceMatchTheory) {
  constexpr std::uint32_t kNodes = 1000;
  constexpr std::size_t kSeeds = 40;
  struct OverSeeds {
    double sum{};
    double squares{};
    void add(double x) {
      sum += x;
      squares += x * x;
    }
    void expect_mean(double expected) const {
      const double n = kSeeds;
      const double error = std::sqrt((squares / n - sum / n * sum / n) / (n - 1));
      EXPECT_NEAR(sum / n, expected, 5.5 * error + 4.0 / kNodes);
    }
  };
  const auto members = cluster_of(kNodes).membership.members;
  for (const std::uint32_t probes : {2u, 5u, 21u}) {
    OverSeeds peak;
    OverSeeds cv_squared;
    for (std::size_t seed = 1; seed <= kSeeds; ++seed) {
      const auto probability = ownership_probabilities(random_tokens(members, 1, seed), probes);
      double squares = 0;
      for (const double p : probability) squares += p * p;
      cv_squared.add(kNodes * squares - 1);
      peak.add(*std::ranges::max_element(probability) * kNodes);
    }
    peak.expect_mean(probes / (probes - 1.0));
    cv_squared.expect_mean(1 / (2.0 * probes - 1));
  }
}

TEST(MultiProbe, RejectsWeightsWithLargeRoundingError) {
  auto input = cluster_of(3);
  input.membership.members[1].weight = 1.5;
  EXPECT_EQ(strategy("multi_probe")->objection(input),
            "a node of weight 1.5 (/cluster/node/weight, /cluster/classes) would get 2 points "
            "instead of 1.5 (/store/placement/points); with 5 points all weights are met within "
            "10%");
  EXPECT_EQ(strategy("multi_probe", "points", 5)->objection(input), std::nullopt);
  input.membership.members[1].weight = 3;
  EXPECT_EQ(strategy("multi_probe")->objection(input), std::nullopt);
}

// Compares computed shares with counts: here for independent probes by brute force, and in the next
// test for two probes, which double hashing makes independent. Tolerance: 5.4 binomial standard
// deviations (p = 7e-8).
TEST(MultiProbeRing, AnalyticKeySharesMatchBruteForceCountWithIndependentProbes) {
  constexpr std::uint32_t kMembers = 10;
  constexpr std::size_t kKeys = 200'000;
  const auto points = random_tokens(cluster_of(kMembers).membership.members, 3, 5);
  const RandomStream stream{17, Purpose::test};
  for (const std::uint32_t probes : {1u, 2u, 5u}) {
    std::vector<double> counted(kMembers, 0);
    for (std::uint64_t key = 0; key < kKeys; ++key) {
      std::uint64_t min_distance = UINT64_MAX;
      std::uint32_t owner = 0;
      for (std::uint32_t probe = 0; probe < probes; ++probe) {
        const std::uint64_t place = stream.bits({.request = key, .entity = probe}).a;
        for (const RingToken& p : points) {
          if (p.place - place >= min_distance) continue;
          min_distance = p.place - place;
          owner = p.member;
        }
      }
      counted[owner] += 1;
    }
    const std::vector<double> shares =
        MultiProbeRing{points, probes}.key_shares_by_member(kMembers);
    double sum = 0;
    for (std::uint32_t m = 0; m < kMembers; ++m) {
      sum += shares[m];
      EXPECT_NEAR(counted[m] / kKeys, shares[m],
                  5.4 * std::sqrt(shares[m] * (1 - shares[m]) / kKeys))
          << probes << " probes, member " << m;
    }
    EXPECT_NEAR(sum, 1, 1e-12);
  }
}

TEST(MultiProbe, MeasuredKeySharesWithTwoProbesMatchAnalyticShares) {
  constexpr std::size_t kKeys = 400'000;
  const auto input = cluster_of(10);
  const auto placement = strategy("multi_probe", "probes", 2)->build(input);
  std::vector<double> counted(10, 0);
  for (const Key& key : random_keys(kKeys))
    counted[placement->locate(key).replicas[0].index()] += 1;
  const auto points = random_tokens(input.membership.members, 1, input.seed);
  const std::vector<double> shares = MultiProbeRing{points, 2}.key_shares_by_member(10);
  for (std::size_t m = 0; m < 10; ++m) {
    EXPECT_NEAR(counted[m] / kKeys, shares[m],
                5.4 * std::sqrt(shares[m] * (1 - shares[m]) / kKeys));
  }
}

TEST(MultiProbeRing, SingleRingPointOwnsAllKeys) {
  EXPECT_EQ(MultiProbeRing({{7, 0}}, 21).key_shares_by_member(1), std::vector<double>{1});
}

}  // namespace
}  // namespace shardsim
