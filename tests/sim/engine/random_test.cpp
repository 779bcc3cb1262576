// Goal: neighboring draw keys give independent bits, layouts stay as released, and exponential
// draws are precise. Method: bit statistics, Random123 called directly, and libm's logarithm.
#include "sim/engine/random.h"

#include <Random123/philox.h>
#include <gtest/gtest.h>

#include <array>
#include <cmath>
#include <cstdint>

namespace shardsim {
namespace {

// Each of the 384 bit counts may deviate by 5.5 sigma, so the false-positive rate is 1.5e-5.
TEST(RandomStream, EveryBitOfAPerRequestDrawIsIndependentOfNeighboringDraws) {
  constexpr std::uint64_t kStreamSeed = 1;
  constexpr std::uint64_t kRequests = 10'000;
  const RandomStream network{kStreamSeed, Purpose::network};
  const RandomStream service{kStreamSeed, Purpose::service};
  std::array<std::array<double, 64>, 6> differing{};
  for (std::uint64_t request = 0; request < kRequests; ++request) {
    const RandomBits own = network.bits({.request = request});
    const std::array neighbors{own.b,
                               service.bits({.request = request}).a,
                               network.bits({.request = request + 1}).a,
                               network.bits({.request = request, .entity = 1}).a,
                               network.bits({.request = request, .attempt = 1}).a,
                               network.bits({.request = request, .replica = 1}).a};
    for (std::size_t i = 0; i < neighbors.size(); ++i) {
      for (std::size_t bit = 0; bit < 64; ++bit)
        differing[i][bit] += static_cast<double>((own.a ^ neighbors[i]) >> bit & 1);
    }
  }
  for (const auto& counts : differing) {
    for (const double count : counts)
      EXPECT_NEAR(count, kRequests / 2.0, 5.5 * std::sqrt(kRequests / 4.0))
          << "seed " << kStreamSeed;
  }
}

TEST(RandomStream, PlacementsAndKeyHashesUsePhiloxAsInEarlierReleases) {
  for (const Purpose purpose : {Purpose::placement, Purpose::identity}) {
    const std::uint64_t key = mix64(7, static_cast<std::uint64_t>(purpose) + 1);
    const auto out = r123::Philox4x32{}(
        {{5, 0, 3, 0}}, {{static_cast<std::uint32_t>(key), static_cast<std::uint32_t>(key >> 32)}});
    const RandomBits bits = RandomStream{7, purpose}.bits({.request = 5, .entity = 3});
    EXPECT_EQ(bits.a, std::uint64_t{out[1]} << 32 | out[0]);
    EXPECT_EQ(bits.b, std::uint64_t{out[3]} << 32 | out[2]);
  }
}

TEST(ExponentialDraw, IsPositiveAndMatchesMinusTheLogarithmToTenDecimals) {
  for (std::uint64_t i = 0; i < 20'000; ++i) {
    // Shifting reaches the far tail, and the complement reaches values near 0.
    const std::uint64_t small = mix64(1, i) >> (i % 64);
    for (const std::uint64_t bits : {small, ~small}) {
      ASSERT_GT(exponential(bits), 0) << bits;
      ASSERT_NEAR(exponential(bits), -std::log(uniform_unit_interval(bits)), 1e-10) << bits;
    }
  }
}

}  // namespace
}  // namespace shardsim
