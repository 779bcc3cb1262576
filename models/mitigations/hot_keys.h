#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "sim/cluster/key_map.h"
#include "sim/cluster/types.h"
#include "sim/config/fields.h"
#include "sim/metrics/heavy_hitters.h"

namespace shardsim {

/// The hot-key threshold: a min share of the requests in a time window.
struct HotConfig {
  static constexpr double kMinShare = 1e-6;

  double share{0.01};
  Duration window{1'000'000'000};
  std::uint32_t nodes{1};  ///< the cluster's size, which limits `share`

  /// Sets the default share: a fifth of a node's fair share of the requests, and at most 1%.
  void set_cluster_size(std::uint32_t node_count);
  void describe(Fields& settings);
};

/// Counts the keys of one time window in a Space-Saving sketch, whose error is at most an eighth of
/// the `share` that it is built for.
class HotKeySketch {
 public:
  /// A key with fewer requests in a window is never hot.
  static constexpr std::uint64_t kMinRequests = 10;

  explicit HotKeySketch(double share);

  void add(const Key& key) { sketch_.add(key); }
  std::uint64_t request_count() const { return sketch_.total_count(); }
  /// Ends the window. Returns the keys that are certain to have had `min_share` of its requests,
  /// the hottest first. The span is valid until the next call.
  std::span<const HeavyHitters::Hitter> end_window(double min_share);

 private:
  HeavyHitters sketch_;
  std::vector<HeavyHitters::Hitter> heaviest_;
};

/// Online hot-key detection, as production systems do it. All routers feed one Space-Saving sketch,
/// and the heavy hitters of one window are hot during the next.
///
/// A key becomes hot at the configured share of a window's requests, and stays hot down to half of
/// that share. The sketch's lower bound on its count must also reach kMinRequests, so that a nearly
/// idle window makes no key hot. A request takes O(1). Allocates only when the number of hot keys
/// reaches a new maximum.
class HotKeys {
 public:
  static constexpr std::uint64_t kMinRequests = HotKeySketch::kMinRequests;

  explicit HotKeys(const HotConfig& config);

  /// Counts a request for `key`, and returns whether the key is hot. `now` never decreases.
  bool record_and_check_hot(const Key& key, Time now) {
    if (now >= window_end_) [[unlikely]]
      rotate_window(now);
    sketch_.add(key);
    return hot_.find(key) != nullptr;
  }
  bool is_hot(const Key& key) const { return hot_.find(key) != nullptr; }
  /// How many times a key has become hot; a key that cools off and returns counts again.
  std::uint64_t hot_key_detection_count() const { return found_; }
  /// The keys that are hot in the current window.
  const std::vector<Key>& current_hot_keys() const { return keys_; }

 private:
  void rotate_window(Time now);

  HotConfig config_;
  Time window_end_;
  HotKeySketch sketch_;
  std::vector<Key> keys_;
  std::vector<Key> previous_keys_;
  KeyMap<char> hot_;
  std::uint64_t found_{};
};

}  // namespace shardsim
