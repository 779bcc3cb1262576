#include "workloads/popularity.h"

#include <algorithm>
#include <cmath>

namespace shardsim::workloads {

Popularity group_keys_by_rank(
    double key_count, const std::function<double(double from, double to)>& share_of_rank_range) {
  constexpr double kUngroupedRanks = 4096;
  Popularity p;
  p.key_count = key_count;
  for (double from = 0; from < key_count;) {
    const double width =
        from < kUngroupedRanks ? 1 : std::min(std::floor(from / 64), key_count - from);
    p.groups.push_back({share_of_rank_range(from, from + width) / width, width});
    from += width;
  }
  return p;
}

}  // namespace shardsim::workloads
