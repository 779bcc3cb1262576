#include "workloads/profiling/size_profile.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <utility>
#include <vector>

namespace shardsim::workloads {

void SizeProfile::add(std::int64_t record_size_bytes) {
  const auto n = static_cast<std::uint64_t>(std::max<std::int64_t>(record_size_bytes, 1));
  const auto octave = static_cast<std::size_t>(std::bit_width(n) - 1);
  const std::size_t eighth = octave < 3 ? (n << (3 - octave)) & 7 : (n >> (octave - 3)) & 7;
  Bucket& c = buckets_[octave * 8 + eighth];
  const auto whole = static_cast<std::int64_t>(n);
  c.min = c.rows == 0 ? whole : std::min(c.min, whole);
  c.max = std::max(c.max, whole);
  c.rows += 1;
  c.bytes += static_cast<double>(n);
  ++rows_;
  bytes_ += static_cast<double>(n);
}

double SizeProfile::quantile(double cumulative_fraction) const {
  double rows = 0;
  for (const Bucket& c : buckets_) {
    rows += c.rows;
    if (c.rows > 0 && rows >= cumulative_fraction * static_cast<double>(rows_))
      return static_cast<double>(c.max);
  }
  return 0;
}

Sizes SizeProfile::size_distribution() const {
  // A mixture component ends at this share of the rows or of the bytes, so that rare large values
  // get their own component.
  constexpr double kMinShare = 0.1;
  std::vector<Bucket> parts(1);
  for (const Bucket& c : buckets_) {
    if (c.rows == 0) continue;
    Bucket& part = parts.back();
    part.min = part.rows == 0 ? c.min : part.min;
    part.max = c.max;
    part.rows += c.rows;
    part.bytes += c.bytes;
    if (part.rows >= kMinShare * static_cast<double>(rows_) || part.bytes >= kMinShare * bytes_) {
      parts.emplace_back();
    }
  }
  if (parts.back().rows == 0) parts.pop_back();
  const auto as_uniform = [](const Bucket& c) {
    const double mean = c.bytes / c.rows;
    const double half =
        std::min(mean - static_cast<double>(c.min), static_cast<double>(c.max) - mean);
    if (half < 0.5) return Distribution::constant(std::round(mean));
    return Distribution::uniform(std::round(mean - half), std::round(mean + half));
  };
  if (parts.size() == 1) return Sizes{as_uniform(parts[0])};
  std::vector<MixturePart> mixture;
  for (const Bucket& c : parts) {
    // Six decimals keep the weights readable and their sum close to 1.
    const double share =
        std::max(1e-6, std::round(c.rows / static_cast<double>(rows_) * 1e6) / 1e6);
    mixture.push_back({share, as_uniform(c)});
  }
  return Sizes{Distribution::mixture(std::move(mixture))};
}

}  // namespace shardsim::workloads
