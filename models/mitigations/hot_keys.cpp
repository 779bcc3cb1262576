#include "models/mitigations/hot_keys.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/config/readable.h"

namespace shardsim {

void HotConfig::set_cluster_size(std::uint32_t node_count) {
  nodes = node_count;
  share = std::clamp(0.2 / node_count, kMinShare, 0.01);
}

void HotConfig::describe(Fields& settings) {
  settings.field(
      "share", share,
      "A key with this share of a window's requests (and at least 10 requests) is hot in the "
      "next window, and stays hot down to half of this share. Defaults to 0.2 / nodes, and at "
      "most 0.01. With \"salts\": \"auto\", the max share of the cluster's work that a salted key "
      "puts on a node, by default a quarter as much.",
      {kMinShare, 1});
  settings.field("window", window,
                 "Length of the window in which requests are counted. With \"salts\": \"auto\", "
                 "the max time between two updates of the counts, by default 200 ms.",
                 {Duration{1'000'000}, Duration::max()});
  // The sketch takes 512 bytes / share.
  if (const double min_share = std::min(1e-4, 0.01 / nodes); share < min_share) {
    settings.objection(
        "share", fmt::format("a key with less than 1% of a node's load is not hot; at least {} "
                             "for {} nodes",
                             plain_number(min_share, 3), nodes));
  }
}

HotKeySketch::HotKeySketch(double share) : sketch_(static_cast<std::size_t>(8 / share) + 1) {
  heaviest_.reserve(sketch_.capacity());
}

std::span<const HeavyHitters::Hitter> HotKeySketch::end_window(double min_share) {
  const double threshold = min_share * static_cast<double>(sketch_.total_count());
  sketch_.most_frequent_keys(sketch_.capacity(), heaviest_);
  std::erase_if(heaviest_, [threshold](const HeavyHitters::Hitter& h) {
    const std::uint64_t min_count = h.count - h.error;
    return min_count < kMinRequests || static_cast<double>(min_count) < threshold;
  });
  sketch_.clear();
  return heaviest_;
}

HotKeys::HotKeys(const HotConfig& config)
    : config_(config), window_end_(kStart + config.window), sketch_(config.share) {
  const auto max_hot_keys = static_cast<std::size_t>(2 / config.share) + 1;
  keys_.reserve(max_hot_keys);
  previous_keys_.reserve(max_hot_keys);
}

void HotKeys::rotate_window(Time now) {
  // A window without a single request has no hot keys.
  const bool quiet = now >= window_end_ + config_.window;
  window_end_ += config_.window * ((now - window_end_) / config_.window + 1);
  keys_.swap(previous_keys_);
  keys_.clear();
  const double threshold = config_.share * static_cast<double>(sketch_.request_count());
  for (const HeavyHitters::Hitter& h : sketch_.end_window(config_.share / 2)) {
    const bool was_hot = hot_.find(h.key) != nullptr;
    if (quiet || (!was_hot && static_cast<double>(h.count - h.error) < threshold)) continue;
    keys_.push_back(h.key);
    found_ += was_hot ? 0 : 1;
  }
  for (const Key& key : previous_keys_) hot_.erase(key);
  for (const Key& key : keys_) hot_.add(key);
}

}  // namespace shardsim
