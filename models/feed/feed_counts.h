#pragma once

#include <cstdint>
#include <vector>

#include "sim/cluster/counters.h"
#include "sim/engine/units.h"
#include "sim/metrics/metric_sink.h"
#include "sim/metrics/open_times.h"

namespace shardsim {

class MetricSink;

/// How far a post has come on its way to the home timelines of its author's followers.
struct Delivery {
  Time posted{};
  /// How many followers there are to whose timelines the post is written.
  std::uint64_t followers{};
  std::uint64_t reached{};  ///< how many of these timelines have the post by now
  bool watched{};           ///< whether the post is one of the watched user
};

/// What the feed system has counted since its measurement began.
class FeedCounts {
 public:
  void add_to(RunCounters& all);
  void posted(std::uint64_t followers) {
    ++posts_;
    followers_ += followers;
  }
  /// Says how many followers the watched user has, and how many users he follows.
  void watch(std::uint64_t followers, std::uint64_t follows) {
    watched_followers_ = static_cast<double>(followers);
    watched_follows_ = static_cast<double>(follows);
  }
  void begin(const Delivery& d);
  /// Notes that a message has brought a post to `more` timelines.
  void reach(Delivery& d, std::uint64_t more, Time now);
  void describe(MetricSink& sink, Time now = kStart) const;

 private:
  std::uint64_t posts_{};
  std::uint64_t followers_{};  ///< of the authors of these posts, added up
  std::uint64_t deliveries_{};
  std::uint64_t messages_{};
  std::uint64_t backlog_{};
  std::uint64_t max_backlog_{};
  // How long it takes until half of the followers, 99% of them, and all of them have a post.
  Lag lag_to_half_{};
  Lag lag_to_99_percent_{};
  Lag lag_to_all_{};
  double watched_followers_{kUnknown};
  double watched_follows_{kUnknown};
  Lag watched_{};  ///< how long it takes until all his followers have a post of his
};

}  // namespace shardsim
