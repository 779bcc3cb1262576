#pragma once

#include <array>
#include <cstdint>

#include "sim/engine/distribution.h"

namespace shardsim::workloads {

/// The sizes of a file's rows, in constant memory.
class SizeProfile {
 public:
  void add(std::int64_t size);
  std::uint64_t rows() const { return rows_; }
  double mean() const { return rows_ == 0 ? 0 : bytes_ / static_cast<double>(rows_); }
  /// The size that this part of the rows does not exceed; at most an eighth too large.
  double quantile(double q) const;
  /// The sizes as a distribution of the same mean: a mixture of at most some 20 even ones.
  Sizes measured() const;

 private:
  /// Sizes that differ by less than a ninth.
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
