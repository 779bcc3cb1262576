#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "sim/cluster/workload.h"
#include "sim/config/fields.h"

namespace shardsim {

/// The `distribution` of a column: the share of each of its values, the largest first.
struct ValueDistributionConfig {
  enum class Kind : std::uint8_t { uniform, zipf, measured };
  /// A frequent column value, listed with its measured share.
  struct Listed {
    double share{0.01};
    std::string name{};
    std::string hash{};
    void describe(Fields& settings);
    /// XXH64 of the cells of a trace that have this value; 0 if unknown.
    std::uint64_t cell_hash() const;
  };

  Kind kind{Kind::uniform};
  double exponent{0.99};  ///< Zipf exponent; if `measured`, of the unlisted values
  std::vector<Listed> hottest{};
  double scale_largest{1};  ///< multiplies the size of the largest value, relative to the others
  /// The shares describe 1 / copies of the values, and each stands for this many equal ones.
  std::uint32_t copies{1};

  bool is_skewed() const { return kind != Kind::uniform || scale_largest != 1; }
  /// Declares the setting "distribution" of a column with `values` values.
  void describe(Fields& settings, std::uint64_t values);
};

/// A value of a column. Values are ranked by share and divide [0, 1) into consecutive intervals.
struct ColumnValue {
  std::uint64_t id{};  ///< identifies the value; for a generated value, its rank from 0
  double begin{};      ///< total share of all values of lower rank
  double share{};
};

/// The inverse CDF of a column's values. Beyond the first 64 ranks and the listed values, ranks
/// that differ by under 1/32 form a group with equal shares, so that 1e12 values need under 1,000
/// groups and a draw needs no logarithm.
class ValueDistribution {
 public:
  ValueDistribution(const ValueDistributionConfig& config, std::uint64_t values);

  /// The value whose interval contains `quantile`, which is in [0, 1].
  ColumnValue value_at_quantile(double quantile) const {
    const Group& g = *(std::ranges::upper_bound(groups_, quantile, {}, &Group::begin) - 1);
    const double offset = std::min((quantile - g.begin) / g.share_each, g.count - 1);
    return value_in_popularity_group(g, static_cast<std::uint64_t>(offset));
  }
  /// The value of this rank, which must be below size().
  ColumnValue value_at_popularity_rank(std::uint64_t rank) const {
    const Group& g = *(std::ranges::upper_bound(groups_, rank, {}, &Group::first_rank) - 1);
    return value_in_popularity_group(g, rank - g.first_rank);
  }
  /// The number of values with a share above 0.
  std::uint64_t size() const { return size_; }
  std::vector<PopularityGroup> popularity_groups() const;

 private:
  struct Group {
    std::uint64_t first_rank{};
    double count{};
    double begin{};
    double share_each{};
  };
  static ColumnValue value_in_popularity_group(const Group& group, std::uint64_t offset) {
    return {group.first_rank + offset, group.begin + static_cast<double>(offset) * group.share_each,
            group.share_each};
  }
  /// Appends the ranks from `first_rank` up to size() with Zipf shares that add up to `total`.
  void append_zipf_tail(std::uint64_t first_rank, double exponent, double total);

  std::uint64_t size_;
  std::vector<Group> groups_;
};

}  // namespace shardsim
