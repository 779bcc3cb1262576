#include "sim/cluster/counters.h"

#include <algorithm>
#include <cmath>
#include <cstring>

namespace shardsim {

SkippedLoad::Values SkippedLoad::snapshot_counter_values(
    const std::vector<LoadCounters>& counters) {
  Values values(counters.size());
  for (std::size_t i = 0; i < counters.size(); ++i) {
    if (counters[i].empty()) continue;
    values[i].resize(counters[i].size() / sizeof(std::int64_t));
    std::memcpy(values[i].data(), counters[i].data(), counters[i].size());
  }
  return values;
}

void SkippedLoad::end_sample(const std::vector<LoadCounters>& counters) {
  from_ = snapshot_counter_values(counters);
  grown_ = from_;
  for (std::size_t i = 0; i < grown_.size(); ++i) {
    for (std::size_t c = 0; c < grown_[i].size(); ++c) {
      const bool known = i < before_.size() && c < before_[i].size();
      grown_[i][c] -= known ? before_[i][c] : 0;
    }
  }
}

void SkippedLoad::extrapolate(const std::vector<LoadCounters>& counters,
                              double skipped_to_sampled_ratio) {
  for (std::size_t i = 0; i < std::min(counters.size(), from_.size()); ++i) {
    const std::size_t n = std::min(counters[i].size() / sizeof(std::int64_t),
                                   std::min(from_[i].size(), grown_[i].size()));
    for (std::size_t c = 0; c < n; ++c) {
      // A negative value is a difference of counters. A non-negative value that decreased is a
      // gauge, such as a backlog, and is not extrapolated.
      const bool negative = grown_[i][c] < 0 && from_[i][c] < 0;
      if (grown_[i][c] <= 0 && !negative) continue;
      std::byte* const at = counters[i].data() + c * sizeof(std::int64_t);
      std::int64_t value{};
      std::memcpy(&value, at, sizeof value);
      const std::int64_t expected =
          from_[i][c] + std::llround(static_cast<double>(grown_[i][c]) * skipped_to_sampled_ratio);
      if (negative ? expected >= value : expected <= value) continue;
      std::memcpy(at, &expected, sizeof expected);
    }
  }
}

}  // namespace shardsim
