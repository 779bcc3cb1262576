#pragma once

#include <cstdint>
#include <vector>

#include "sim/cluster/counters.h"
#include "sim/engine/units.h"
#include "sim/metrics/metric_sink.h"
#include "sim/metrics/open_times.h"

namespace shardsim {

class MetricSink;

/// The progress of one post's fan-out to home timelines.
struct Delivery {
  Time posted{};
  /// The number of followers whose home timelines must receive the post.
  std::uint64_t followers{};
  std::uint64_t reached{};  ///< timelines written so far
  bool watched{};           ///< whether the author is the watched user
  Time last_progress{};
};

/// Counters of the feed system since the end of the warm-up.
class FeedCounts {
 public:
  void register_counters(RunCounters& run_counters);
  /// `pushed` counts the followers to whose timelines the post is written.
  void record_post(std::uint64_t followers, std::uint64_t pushed) {
    ++posts_;
    followers_ += followers;
    ++drawn_.posts;
    drawn_.pushed += static_cast<double>(pushed);
  }
  /// HeavyDraws::relative_error of the writes per post, given the variance of one post's `pushed`.
  double relative_error_of_writes(double variance) const;
  /// Records the watched user's follower and followee counts.
  void record_watched_user_degrees(std::uint64_t followers, std::uint64_t follows) {
    watched_followers_ = static_cast<double>(followers);
    watched_follows_ = static_cast<double>(follows);
  }
  void record_dropped_deliveries(std::uint64_t timelines) { dropped_ += timelines; }
  void record_messages(std::uint64_t count) { messages_ += count; }
  void record_page_read(bool is_stale) {
    stale_pages_ += is_stale ? 1 : 0;
    ++pages_;
  }
  /// `delivery` must stay in place until it has reached all followers.
  void record_fan_out_start(const Delivery& delivery);
  /// Records that one message has delivered a post to `timelines` timelines.
  void record_delivery(Delivery& delivery, std::uint64_t timelines, Time now);
  void describe_metrics(MetricSink& sink, Time now = kStart) const;

 private:
  /// Smaller deliveries take too few messages for their progress to tell their end.
  static constexpr std::uint64_t kMinEstimatedFollowers = 10'000;
  /// The times until 50%, 99% and all of the followers have a post, and all have a watched one.
  struct Lags {
    Lag to_half{};
    Lag to_99_percent{};
    Lag to_all{};
    Lag watched{};

    /// Ends the lags whose goals lie above `delivery.reached` and up to `reached`.
    template <class TimeOfGoal>
    void advance(const Delivery& delivery, std::uint64_t reached, const TimeOfGoal& time_of_goal);
  };
  struct Estimates {
    std::uint64_t posts{};
    std::uint64_t watched_posts{};
  };
  /// Ends the large deliveries that still progress, at their mean rate so far.
  Estimates finish_by_estimate(Lags& lags, Time now) const;

  /// A sampled run does not scale these up, unlike the counters.
  struct Drawn {
    double posts{};
    double pushed{};
  };

  Drawn drawn_;
  std::uint64_t posts_{};
  std::uint64_t followers_{};  ///< sum of the author's follower count over all posts
  std::uint64_t deliveries_{};
  std::uint64_t messages_{};
  std::uint64_t dropped_{};
  std::uint64_t pages_{};
  std::uint64_t stale_pages_{};
  std::uint64_t backlog_{};
  std::uint64_t max_backlog_{};
  Lags lags_{};
  std::vector<const Delivery*> large_deliveries_;  ///< those under way
  double watched_followers_{kUnknown};
  double watched_follows_{kUnknown};
};

}  // namespace shardsim
