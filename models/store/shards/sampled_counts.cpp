#include "models/store/shards/sampled_counts.h"

#include <algorithm>
#include <cmath>
#include <cstddef>

namespace shardsim {

std::vector<double> counts_without_sampling_noise(const HalfSampleCounts& halves,
                                                  double sampled_share) {
  std::vector<double> counts(halves[0].size());
  std::vector<std::size_t> ordinary;
  double noise = 0;
  for (std::size_t i = 0; i < counts.size(); ++i) {
    counts[i] = halves[0][i] + halves[1][i];
    noise += (halves[0][i] - halves[1][i]) * (halves[0][i] - halves[1][i]);
    if (counts[i] > 0) ordinary.push_back(i);
  }
  if (noise == 0) return counts;
  noise /= static_cast<double>(ordinary.size());
  const auto mean_over = [&](const auto& value_of) {
    double sum = 0;
    for (const std::size_t i : ordinary) sum += value_of(counts[i]);
    return sum / static_cast<double>(ordinary.size());
  };
  const auto itself = [](double count) { return count; };
  constexpr double kOutlierErrors = 5;
  const double mean_of_all = mean_over(itself);
  std::erase_if(ordinary, [&](std::size_t i) {
    return std::abs(counts[i] - mean_of_all) > kOutlierErrors * std::sqrt(noise);
  });
  // Many outliers show that the nodes differ far more than the noise.
  if (10 * ordinary.size() < 9 * counts.size()) return counts;
  const double mean = mean_over(itself);
  const double variance = mean_over([mean](double c) { return (c - mean) * (c - mean); });
  // Both variances have a relative standard error of sqrt(2 / n).
  const double tolerance = 3 * std::sqrt(4 / static_cast<double>(ordinary.size()));
  const double real = variance > (1 + tolerance) * noise ? variance - noise : 0;
  const double kept = std::sqrt(std::min((real + sampled_share * noise) / variance, 1.0));
  for (const std::size_t i : ordinary) counts[i] = mean + kept * (counts[i] - mean);
  return counts;
}

}  // namespace shardsim
