#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "sim/engine/units.h"

namespace shardsim {

/// Limits the request rate of each key, with a burst of the requests of some time (the generic cell
/// rate algorithm). It tracks a fixed number of keys; a new key replaces the one of its eight
/// neighbors that is furthest below the limit. O(1), no allocation.
class KeyRateLimiter {
 public:
  explicit KeyRateLimiter(Rate limit, Duration burst = Duration{1'000'000'000})
      : interval_(static_cast<std::int64_t>(1e9 / limit.per_second)),
        burst_(burst),
        slots_(kSets * kWays) {}

  /// Counts the request and returns true, or returns false if the key is over its limit.
  bool try_admit(std::uint64_t key_hash, Time now, std::int64_t units = 1) {
    const std::span<Slot> set = std::span{slots_}.subspan(key_hash % kSets * kWays, kWays);
    auto slot = std::ranges::find(set, key_hash, &Slot::key_hash);
    if (slot == set.end()) {
      slot = std::ranges::min_element(set, {}, &Slot::drained_at);
      *slot = {.key_hash = key_hash, .drained_at = now};
    }
    if (slot->drained_at >= now + burst_) return false;
    slot->drained_at = std::max(slot->drained_at, now) + units * interval_;
    return true;
  }

 private:
  static constexpr std::size_t kSets = 8191;
  static constexpr std::size_t kWays = 8;
  struct Slot {
    std::uint64_t key_hash{};
    Time drained_at{};  ///< when the admitted requests would end if they were evenly spaced
  };

  Duration interval_;
  Duration burst_;
  std::vector<Slot> slots_;
};

}  // namespace shardsim
