#pragma once

#include <array>
#include <cstdint>

#include "sim/engine/distribution.h"

namespace shardsim::workloads {

/// A histogram of a file's value sizes, in constant memory.
class SizeProfile {
 public:
  void add(std::int64_t record_size_bytes);
  std::uint64_t counted_row_count() const { return rows_; }
  double mean() const { return rows_ == 0 ? 0 : bytes_ / static_cast<double>(rows_); }
  /// A quantile of the sizes, overestimated by at most an eighth.
  double quantile(double cumulative_fraction) const;
  /// The sizes as a mixture of at most about 20 uniform distributions, with the same mean.
  Sizes size_distribution() const;

 private:
  /// A histogram bucket; its sizes differ by less than a ninth.
  struct Bucket {
    double rows{};
    double bytes{};
    std::int64_t min{};
    std::int64_t max{};
  };
  std::array<Bucket, std::size_t{64} * 8> buckets_{};
  std::uint64_t rows_{};
  double bytes_{};
};

}  // namespace shardsim::workloads
