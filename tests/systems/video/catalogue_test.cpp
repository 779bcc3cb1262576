// Goal: creators and tags have as many videos as Zipf's law says, all tags of a video are
// different, and an edit replaces the last one. Method: counts over many videos are compared with
// sums that the test computes.
#include "models/video/catalogue.h"

#include <gtest/gtest.h>

#include <cmath>
#include <set>
#include <vector>

#include "sim/engine/random.h"

namespace shardsim {
namespace {

TEST(WeightedNumbers, DrawFrequenciesFollowZipf) {
  constexpr std::uint32_t kNumbers = 50;
  constexpr int kDraws = 200'000;
  for (const double exponent : {0.0, 1.0, 1.1}) {
    const WeightedNumbers numbers = WeightedNumbers::zipf(kNumbers, exponent);
    std::vector<int> counted(kNumbers);
    for (int i = 0; i < kDraws; ++i)
      ++counted[numbers.draw(hash_integer(static_cast<std::uint64_t>(i)))];
    double all = 0;
    for (std::uint32_t n = 1; n <= kNumbers; ++n) all += std::pow(n, -exponent);
    for (std::uint32_t n = 0; n < kNumbers; ++n) {
      const double share = std::pow(n + 1, -exponent) / all;
      EXPECT_NEAR(numbers.probability_of(n), share, 1e-9);
      // With 150 comparisons, a tolerance of 5.9 standard errors gives a false failure rate of
      // 1e-6.
      EXPECT_NEAR(counted[n], share * kDraws, 5.9 * std::sqrt(share * (1 - share) * kDraws)) << n;
    }
  }
}

TEST(Catalogue, TagsOfAVideoAreDistinctAndAnEditReplacesTheLastTag) {
  VideoConfig config;
  config.tags = 12;
  config.tags_per_video = 10;
  const Catalogue catalogue{config, 1000};
  bool changes = false;
  for (std::uint64_t i = 0; i < 1000; ++i) {
    const Key video{.hash = hash_integer(i), .position = 0};
    const Catalogue::Tags before = catalogue.tags(video);
    const Catalogue::Tags after = catalogue.tags(video, i + 1);
    EXPECT_EQ(after.n, 10u);
    EXPECT_EQ((std::set<std::uint32_t>{after.all.begin(), after.all.begin() + 10}.size()), 10u);
    EXPECT_TRUE(std::equal(before.all.begin(), before.all.begin() + 9, after.all.begin()));
    for (std::uint32_t t = 0; t < 10; ++t) EXPECT_LT(after[t], 12u);
    changes = changes || before[9] != after[9];
  }
  EXPECT_TRUE(changes);
}

}  // namespace
}  // namespace shardsim
