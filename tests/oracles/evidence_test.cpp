// Goal: confidence intervals have their nominal coverage. Equal sweep points rarely differ
// significantly, and different ones usually do. Method: many small scenarios with known true
// values. Bounds: a binomial count exceeds them with a probability below 1e-6.
#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <vector>

#include "models/placement/registry.h"
#include "sim/cluster/placement.h"
#include "sim/engine/distribution.h"
#include "sim/engine/random.h"
#include "sim/tools/results/statistics.h"

namespace shardsim {
namespace {

constexpr std::uint32_t kScenarios = 1000;
// In 1,000 trials, at least 914 succeed at p = 0.95 and at most 86 at p = 0.05.
constexpr std::uint32_t kMinCovered = 914;
constexpr std::uint32_t kMaxFalsePositives = 86;

/// Draws standard normal numbers, keyed by the arguments.
class Normals {
 public:
  double operator()(std::uint64_t scenario, std::uint32_t what, std::uint16_t run) const {
    return standard_normal(stream_.bits({.request = scenario, .entity = what, .attempt = run}).a);
  }

 private:
  RandomStream stream_{20261218, Purpose::test};
};

/// Synthetic runs of one sweep point. Each value has a per-seed component common to all points.
Series runs_of(const Normals& draw, std::uint64_t scenario, std::uint32_t point, std::uint32_t runs,
               double mean) {
  Series s;
  for (std::uint16_t r = 0; r < runs; ++r) {
    s.values.push_back(mean + 0.2 * draw(scenario, 0, r) + 0.05 * draw(scenario, point, r));
  }
  return s;
}

TEST(Evidence, ConfidenceIntervalsHaveNominalCoverage) {
  const Normals draw;
  std::uint32_t covered = 0;
  std::uint32_t differences = 0;
  std::uint32_t ratios = 0;
  for (std::uint32_t e = 0; e < kScenarios; ++e) {
    const Series a = runs_of(draw, e, 1, 5, 2);
    const Series b = runs_of(draw, e, 2, 5, 1);
    const auto holds = [](const Estimate& f, double truth) {
      return std::abs(f.value - truth) <= f.within ? 1u : 0u;
    };
    covered += holds(mean_of(a, 0.05), 2);
    differences += holds(difference_of(a, b, 0.05), 1);
    ratios += holds(ratio_of(a, b, 0.05), 2);
  }
  EXPECT_GE(covered, kMinCovered);
  EXPECT_GE(differences, kMinCovered);
  EXPECT_GE(ratios, kMinCovered);
}

/// The load imbalance (max/mean) of a ten-node ring. Its distribution is skewed, like that of
/// hot-spot metrics.
double ring_imbalance(std::uint64_t seed) {
  static const std::unique_ptr<PlacementFactory> ring = [] {
    for (const PlacementStrategy* s : built_in_placements()) {
      if (s->name == "ring") return s->make();
    }
    return std::unique_ptr<PlacementFactory>{};
  }();
  PlacementInput input;
  input.seed = seed;
  for (std::uint32_t i = 0; i < 10; ++i) input.membership.members.push_back({.node = NodeId{i}});
  const auto placement = ring->build(input);
  std::vector<double> shares(10);
  std::uint64_t from = 0;
  for (const Placement::Piece& p : placement->pieces()) {
    shares[p.located.replicas[0].index()] += static_cast<double>(p.last - from) * 0x1p-64;
    from = p.last;
  }
  return 10 * *std::ranges::max_element(shares);
}

// Each run measures a key share with noise. The true share can be predicted for every seed.
TEST(Evidence, ControlVariatesNarrowConfidenceIntervalsAndKeepCoverage) {
  const Normals draw;
  std::vector<double> shares;
  double truth = 0;
  constexpr std::size_t kRuns = 4;
  constexpr std::size_t kPredictions = 30;
  constexpr std::size_t kSeeds = kPredictions * kScenarios;
  for (std::uint64_t seed = 0; seed < kSeeds; ++seed) {
    shares.push_back(ring_imbalance(seed));
    truth += shares.back() / kSeeds;
  }
  std::uint32_t covered = 0;
  std::uint32_t alone = 0;
  double narrower = 0;
  for (std::uint32_t e = 0; e < kScenarios; ++e) {
    Series s;
    for (std::size_t i = 0; i < kPredictions; ++i)
      s.predictions.push_back(shares[e * kPredictions + i]);
    for (std::uint16_t r = 0; r < kRuns; ++r) {
      s.values.push_back(1.5 * s.predictions[r] * (1 + 0.01 * draw(e, 1, r)));
    }
    const Estimate with = mean_of(s, 0.05);
    const Estimate without = mean_of({.values = s.values}, 0.05);
    covered += std::abs(with.value - 1.5 * truth) <= with.within ? 1 : 0;
    alone += std::abs(without.value - 1.5 * truth) <= without.within ? 1 : 0;
    narrower += with.within / without.within / kScenarios;
  }
  EXPECT_GE(covered, kMinCovered);
  EXPECT_GE(alone, 900u) << "Student's t on a skewed metric";
  EXPECT_LT(narrower, 0.5);
}

/// Counts the scenarios in which the third sweep point, whose mean is higher by `more`, differs
/// significantly from either other one, at the interim looks of a sequential test.
std::uint32_t count_significant(std::uint32_t scenarios, double more) {
  const Normals draw;
  const std::vector<std::uint32_t> looks = interim_look_sample_sizes(32);
  const double alpha = 0.05 / static_cast<double>(looks.size());
  std::uint32_t apart = 0;
  for (std::uint32_t e = 0; e < scenarios; ++e) {
    for (const std::uint32_t runs : looks) {
      const std::vector<Series> points{runs_of(draw, e, 1, runs, 1), runs_of(draw, e, 2, runs, 1),
                                       runs_of(draw, e, 3, runs, 1 + more)};
      const std::vector<std::string> letters = significance_letters(points, alpha);
      const bool differs = letters[0] != letters[2] || letters[1] != letters[2];
      apart += differs ? 1 : 0;
      if (differs || are_all_comparisons_conclusive(points, alpha, 0.05)) break;
    }
  }
  return apart;
}

TEST(Evidence, EqualDesignsUsuallyStayIndistinguishableUnderSequentialTesting) {
  EXPECT_EQ(interim_look_sample_sizes(32), (std::vector<std::uint32_t>{4, 8, 16, 32}));
  EXPECT_EQ(interim_look_sample_sizes(5), std::vector<std::uint32_t>{5});
  EXPECT_LE(count_significant(kScenarios, 0), kMaxFalsePositives);
}

TEST(Evidence, SignificanceTestDetectsTenPercentDifferenceBetweenDesigns) {
  EXPECT_GE(count_significant(100, 0.1), 73u);
}

TEST(Evidence, DesignsWithNoSignificantDifferenceGetTheSameGroupLetter) {
  const auto around = [](double mean) {
    return Series{.values = {mean - 0.1, mean + 0.11, mean - 0.12, mean + 0.1}};
  };
  struct Case {
    std::vector<Series> points;
    std::vector<std::string> letters;
  };
  const Series wide{.values = {1.2, 2.9, 1.1, 2.8}};
  const std::vector<Case> cases{
      {{around(1), around(1)}, {"a", "a"}},
      {{around(3), around(1)}, {"b", "a"}},
      {{around(1), wide, around(3)}, {"a", "ab", "b"}},
      {{{.values = {1}}, {.values = {2}}}, {"", ""}},
      {{{.values = {5, 5}}, {.values = {5, 5}}, {.values = {6, 6}}}, {"a", "a", "b"}},
      // An infinite value in every run of one sweep point, then in only some runs.
      {{{.values = {INFINITY, INFINITY}}, {.values = {5, 6}}}, {"b", "a"}},
      {{{.values = {INFINITY, 5}}, {.values = {5, 6}}}, {"a", "a"}},
      // Sign test: higher under all six seeds gives p = 2 / 2^6; under five, p = 14 / 2^6.
      {{{.values = {INFINITY, 9, 9, 9, 9, 9}}, {.values = {5, 5, 5, 5, 5, 5}}}, {"b", "a"}},
      {{{.values = {INFINITY, 9, 9, 9, 9, 4}}, {.values = {5, 5, 5, 5, 5, 5}}}, {"a", "a"}},
      // Mostly lower but infinite once; then both infinite under one seed, which counts as a tie.
      {{{.values = {INFINITY, 4, 4, 4, 4, 4, 4, 4}}, {.values = {5, 5, 5, 5, 5, 5, 5, 5}}},
       {"a", "a"}},
      {{{.values = {INFINITY, INFINITY, 9, 9, 9, 9}}, {.values = {INFINITY, 5, 5, 5, 5, 5}}},
       {"a", "a"}},
      {{{.values = {INFINITY, INFINITY, 9, 9, 9, 9, 9}}, {.values = {INFINITY, 5, 5, 5, 5, 5, 5}}},
       {"b", "a"}},
      // An unknown value (NaN) does not differ significantly from infinity.
      {{{.values = {INFINITY, INFINITY}}, {.values = {NAN, NAN}}}, {"a", "a"}},
  };
  for (const Case& c : cases) EXPECT_EQ(significance_letters(c.points, 0.05), c.letters);
}

}  // namespace
}  // namespace shardsim
