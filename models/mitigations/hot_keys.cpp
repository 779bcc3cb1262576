#include "models/mitigations/hot_keys.h"

#include <algorithm>

namespace shardsim {

namespace {

// Sized so that the count error is at most an eighth of the hot-key threshold.
std::size_t hot_key_sketch_size(double hot_share_threshold) {
  return static_cast<std::size_t>(8 / hot_share_threshold) + 1;
}

}  // namespace

void HotConfig::describe(Fields& settings) {
  settings.field(
      "share", share,
      "A key with this share of a window's requests (and at least 10 requests) is hot in the "
      "next window, and stays hot down to half of this share.",
      {1e-4, 1});
  settings.field("window", window, "Length of the window in which requests are counted.",
                 {Duration{1'000'000}, Duration::max()});
}

HotKeys::HotKeys(const HotConfig& config)
    : config_(config),
      window_end_(kStart + config.window),
      sketch_(hot_key_sketch_size(config.share)) {
  const auto max_hot_keys = static_cast<std::size_t>(2 / config.share) + 1;
  heaviest_.reserve(sketch_.capacity());
  keys_.reserve(max_hot_keys);
  previous_keys_.reserve(max_hot_keys);
}

void HotKeys::rotate_window(Time now) {
  // A window without a single request has no hot keys.
  const bool quiet = now >= window_end_ + config_.window;
  window_end_ += config_.window * ((now - window_end_) / config_.window + 1);
  keys_.swap(previous_keys_);
  keys_.clear();
  if (!quiet) {
    sketch_.most_frequent_keys(sketch_.capacity(), heaviest_);
    const double threshold = config_.share * static_cast<double>(sketch_.total_count());
    for (const HeavyHitters::Hitter& h : heaviest_) {
      const std::uint64_t min_count = h.count - h.error;
      const bool was_hot = hot_.find(h.key) != nullptr;
      if (min_count < kMinRequests ||
          static_cast<double>(min_count) < (was_hot ? threshold / 2 : threshold)) {
        continue;
      }
      keys_.push_back(h.key);
      found_ += was_hot ? 0 : 1;
    }
  }
  for (const Key& key : previous_keys_) hot_.erase(key);
  for (const Key& key : keys_) hot_.add(key);
  sketch_.clear();
}

}  // namespace shardsim
