#pragma once

#include <cstdint>
#include <vector>

#include "models/mitigations/key_map.h"
#include "sim/cluster/types.h"
#include "sim/config/fields.h"
#include "sim/metrics/heavy_hitters.h"

namespace shardsim {

/// What makes a key hot: its share of the requests of a window.
struct HotConfig {
  double share{0.01};
  Duration window{1'000'000'000};
  void describe(Fields& f);
};

/// Finds the keys that routers treat as hot, in the way of production systems. All routers feed one
/// sketch (Space-Saving), and the heaviest keys of a window are hot during the next one.
///
/// A key becomes hot when it has the configured share of a window's requests, and stays hot while
/// it has half of that share. The sketch must also be certain of at least kMinRequests requests, so
/// that a quiet window makes no key hot. A request takes O(1). Memory is allocated only while more
/// keys are hot than ever before.
class HotKeys {
 public:
  static constexpr std::uint64_t kMinRequests = 10;

  explicit HotKeys(const HotConfig& config);

  /// Counts a request for `key`, and returns whether the key is hot. `now` never decreases.
  bool count(const Key& key, Time now) {
    if (now >= window_end_) [[unlikely]]
      rotate_window(now);
    sketch_.add(key);
    return hot_.find(key) != nullptr;
  }
  bool is_hot(const Key& key) const { return hot_.find(key) != nullptr; }
  /// How many keys have become hot so far; one that cools off and comes back counts again.
  std::uint64_t found() const { return found_; }
  /// The keys that are hot in the current window.
  const std::vector<Key>& keys() const { return keys_; }

  // Compatibility aliases.
  static constexpr std::uint64_t kFewest = kMinRequests;

 private:
  void rotate_window(Time now);

  HotConfig config_;
  Time window_end_;
  HeavyHitters sketch_;
  std::vector<HeavyHitters::Hitter> heaviest_;
  std::vector<Key> keys_;
  std::vector<Key> previous_keys_;
  KeyMap<char> hot_;
  std::uint64_t found_{};
};

}  // namespace shardsim
