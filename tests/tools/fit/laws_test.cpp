// Goal: `fit` recovers the parameters that generated a file: Zipf exponent, burstiness and sizes.
#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <map>

#include "sim/engine/portable_math.h"
#include "sim/engine/random.h"
#include "workloads/profiling/key_census.h"
#include "workloads/profiling/size_profile.h"
#include "workloads/rate_profile.h"
#include "workloads/zipf.h"

namespace shardsim::workloads {
namespace {

constexpr std::uint64_t kSeed = 7;

KeyCurve curve_of(const std::vector<std::uint64_t>& keys) {
  std::map<std::uint64_t, double> times;
  for (const std::uint64_t key : keys) times[key] += 1;
  std::map<double, double, std::greater<>> counts;
  for (const auto& [key, n] : times) counts[n] += 1;
  KeyCurve curve;
  for (const auto& [count, n] : counts) curve.push_back({count, n});
  return curve;
}

std::vector<std::uint64_t> zipf_keys(std::uint64_t keys, double exponent, std::size_t rows) {
  const Zipf zipf{keys, exponent};
  const RandomStream stream{kSeed, Purpose::key};
  std::vector<std::uint64_t> all(rows);
  for (std::size_t i = 0; i < rows; ++i) all[i] = zipf.draw(stream, RequestId{i});
  return all;
}

// The standard error of the estimates below is at most 0.4% of the exponent, so a false failure has
// a probability below 1e-5.
TEST(ZipfFit, FindsTheExponentOfAMillionRowsWithinTwoPercent) {
  for (const double exponent : {0.5, 0.99, 1.5}) {
    for (const std::uint64_t keys : {1000u, 1'000'000u}) {
      const KeyCurve curve = curve_of(zipf_keys(keys, exponent, 1'000'000));
      const ZipfFit fit = fit_zipf(curve);
      EXPECT_NEAR(fit.exponent / exponent, 1, 0.02) << keys << " keys, seed " << kSeed;
      EXPECT_LT(max_cdf_error(curve, fit), 0.005) << exponent << ", " << keys << " keys";
      // With a Zipf exponent below 1, many requests go to rare keys, so unobserved keys can be
      // estimated.
      if (exponent < 1) {
        EXPECT_NEAR(fit.keys / static_cast<double>(keys), 1, 0.05);
      }
    }
  }
}

TEST(ZipfFit, ReportsLargeErrorForNonZipfKeys) {
  // A fifth of the keys share four fifths of the requests evenly.
  KeyCurve curve{{400, 200}, {25, 800}};
  EXPECT_GT(max_cdf_error(curve, fit_zipf(curve)), 0.05);
}

TEST(KeyCensus, SamplesKeysWhenThereAreTooManyToCount) {
  KeyCensus census;
  constexpr std::size_t kKeys = KeyCensus::kMaxCounted * 5 / 4;
  // Each key occurs twice, and one has a tenth of all rows.
  for (std::size_t round = 0; round < 2; ++round) {
    for (std::size_t i = 0; i < kKeys; ++i) {
      census.add("key" + std::to_string(i));
      if (i % 9 == 0) census.add("hot");
    }
  }
  EXPECT_NEAR(census.distinct_key_count() / kKeys, 1, 0.01);  // more than six standard errors
  const auto hottest = census.hottest_keys(5);
  ASSERT_EQ(hottest.size(), 1u);  // no other key is provably hot
  EXPECT_EQ(hottest[0].name, "hot");
  EXPECT_NEAR(hottest[0].share, 0.1, 0.001);
  EXPECT_NEAR(
      total_rows(census.frequency_histogram()) / static_cast<double>(census.counted_row_count()), 1,
      0.01);
}

// The rate profile of arrivals that alternate between two rates, each for an exponential time.
RateProfile bursts(double on_s, double off_s, double on_rate, double off_rate, double length_s) {
  const RandomStream stream{kSeed, Purpose::arrival};
  RateProfile profile;
  std::uint64_t draws = 0;
  const auto exponential = [&](double mean) {
    return mean * portable::exponential(stream.bits({.request = draws++}).a);
  };
  double phase = 0;
  for (bool on = true; phase < length_s; on = !on) {
    const double end = phase + exponential(on ? on_s : off_s);
    const double rate = on ? on_rate : off_rate;
    for (double t = phase + exponential(1 / rate); t < end; t += exponential(1 / rate)) {
      profile.add(static_cast<std::int64_t>(t * 1e9));
    }
    phase = end;
  }
  return profile;
}

TEST(Dispersion, IndexOfDispersionIsOneForPoissonArrivals) {
  const RateProfile profile = bursts(1, 1, 1000, 1000, 600);
  const auto all = profile.dispersion_index_by_window_width();
  ASSERT_FALSE(all.empty());
  for (const auto& d : all) EXPECT_NEAR(d.index, 1, 6 * d.uncertainty) << d.window_ns;
  Bursts found;
  EXPECT_FALSE(fit_bursts(all, Rate{1000}, found));
}

TEST(Dispersion, FitRecoversOnOffBurstParameters) {
  // 20 ms at 4,000/s, then 60 ms at 1,000/s: 1,750/s on average.
  const RateProfile profile = bursts(0.02, 0.06, 4000, 1000, 600);
  Bursts found;
  ASSERT_TRUE(fit_bursts(profile.dispersion_index_by_window_width(), Rate{1750}, found));
  // The fitted arrival rate has the variance and correlation time of the true rate.
  const double on = static_cast<double>(found.on.count()) * 1e-9;
  const double off = static_cast<double>(found.off.count()) * 1e-9;
  const double part = on / (on + off);
  const double mean = part + (1 - part) * found.off_ratio;
  const double variance = part * (1 - part) * std::pow((1 - found.off_ratio) / mean, 2);
  EXPECT_NEAR(variance / (0.25 * 0.75 * std::pow(3000.0 / 1750, 2)), 1, 0.1);
  EXPECT_NEAR(1 / (1 / on + 1 / off) / 0.015, 1, 0.1);
}

TEST(SizeProfile, PreservesMeanAndVariance) {
  SizeProfile profile;
  const Distribution truth = Distribution::lognormal(5000, 2);
  const RandomStream stream{kSeed, Purpose::value_size};
  double sum = 0;
  double squares = 0;
  constexpr std::uint64_t kRows = 200'000;
  for (std::uint64_t i = 0; i < kRows; ++i) {
    const auto size = static_cast<std::int64_t>(truth.draw(stream.bits({.request = i}).a)) + 1;
    profile.add(size);
    sum += static_cast<double>(size);
    squares += static_cast<double>(size) * static_cast<double>(size);
  }
  const Distribution found = profile.size_distribution().bytes();
  const double mean = sum / kRows;
  EXPECT_NEAR(found.mean() / mean, 1, 0.005);
  EXPECT_NEAR(found.squared_cv() / (squares / kRows / (mean * mean) - 1), 1, 0.1);
}

}  // namespace
}  // namespace shardsim::workloads
