#include "models/feed/feed_counts.h"

#include <algorithm>
#include <cmath>

#include "sim/engine/distribution.h"
#include "sim/metrics/metric_sink.h"

namespace shardsim {

void FeedCounts::register_counters(RunCounters& run_counters) {
  constexpr std::size_t kReservedDeliveries = 64;
  large_deliveries_.reserve(kReservedDeliveries);
  run_counters.add(posts_, followers_, deliveries_, messages_, dropped_, pages_, stale_pages_);
  run_counters.call_when_warmup_ends([this] {
    max_backlog_ = backlog_;
    drawn_ = {};
    for (Lag* lag : {&lags_.to_half, &lags_.to_99_percent, &lags_.to_all, &lags_.watched})
      lag->begin_measurement();
  });
}

double FeedCounts::relative_error_of_writes(double variance) const {
  constexpr double kStandardErrors = 1.96;
  // Each post also writes its tweet.
  return kStandardErrors * ratio(std::sqrt(variance * drawn_.posts), drawn_.pushed + drawn_.posts);
}

void FeedCounts::record_fan_out_start(const Delivery& delivery) {
  backlog_ += delivery.followers;
  max_backlog_ = std::max(max_backlog_, backlog_);
  for (Lag* lag : {&lags_.to_half, &lags_.to_99_percent, &lags_.to_all})
    lag->begin(delivery.posted);
  if (delivery.watched) lags_.watched.begin(delivery.posted);
  if (delivery.followers >= kMinEstimatedFollowers) large_deliveries_.push_back(&delivery);
}

template <class TimeOfGoal>
void FeedCounts::Lags::advance(const Delivery& delivery, std::uint64_t reached,
                               const TimeOfGoal& time_of_goal) {
  const auto end_at = [&](Lag& lag, std::uint64_t goal) {
    if (delivery.reached < goal && goal <= reached) lag.end(delivery.posted, time_of_goal(goal));
  };
  end_at(to_half, (delivery.followers + 1) / 2);
  end_at(to_99_percent, delivery.followers - delivery.followers / 100);
  end_at(to_all, delivery.followers);
  if (delivery.watched) end_at(watched, delivery.followers);
}

void FeedCounts::record_delivery(Delivery& delivery, std::uint64_t timelines, Time now) {
  deliveries_ += timelines;
  backlog_ -= timelines;
  lags_.advance(delivery, delivery.reached + timelines, [now](std::uint64_t) { return now; });
  delivery.reached += timelines;
  delivery.last_progress = now;
  if (delivery.reached == delivery.followers && delivery.followers >= kMinEstimatedFollowers)
    std::erase(large_deliveries_, &delivery);
}

FeedCounts::Estimates FeedCounts::finish_by_estimate(Lags& lags, Time now) const {
  Estimates made;
  for (const Delivery* delivery : large_deliveries_) {
    const Duration age = now - delivery->posted;
    const bool is_stalled = delivery->reached == 0 || now - delivery->last_progress > age / 4;
    if (is_stalled) continue;
    lags.advance(*delivery, delivery->followers, [&](std::uint64_t goal) {
      return delivery->posted + Duration{round_capped(static_cast<double>(age.count()) *
                                                          ratio(goal, delivery->reached),
                                                      Durations::kLongest.count())};
    });
    ++made.posts;
    made.watched_posts += delivery->watched ? 1 : 0;
  }
  return made;
}

void FeedCounts::describe_metrics(MetricSink& sink, Time now) const {
  Lags lags = lags_;
  const Estimates estimates = finish_by_estimate(lags, now);
  const KaplanMeier half = lags.to_half.distribution_at(now);
  const KaplanMeier most = lags.to_99_percent.distribution_at(now);
  const KaplanMeier all = lags.to_all.distribution_at(now);
  // Force the lags to be monotonic in the share of followers reached; the separate Kaplan-Meier
  // estimates need not be.
  const auto to_half = [&](double q) { return half.percentile(q); };
  const auto to_most = [&](double q) { return std::max(to_half(q), most.percentile(q)); };
  const auto to_all = [&](double q) { return std::max(to_most(q), all.percentile(q)); };
  sink.integer("posts", posts_, "Posts that were acknowledged.");
  sink.more_is_better();
  sink.number("followers_per_post",
              posts_ > 0 ? static_cast<double>(followers_) / static_cast<double>(posts_) : kUnknown,
              "Mean follower count of a post's author. At Twitter it was 75 in 2012.");
  sink.integer("deliveries", deliveries_, "Timeline writes caused by fan-out.");
  sink.called("the number of timeline writes");
  sink.more_is_better();
  sink.integer("messages", messages_, "Fan-out messages, each to one node, without retries.");
  sink.called("the number of fan-out messages");
  sink.integer("backlog", backlog_, "Timeline writes still pending at the end of the run.");
  sink.called("the undelivered fan-out");
  sink.mark_as_background_work(Background::backlog, "undelivered fan-out");
  sink.integer("most_backlog", max_backlog_, "Peak number of pending timeline writes.");
  sink.object(
      "delivery_lag_us",
      "Time from a post's acknowledgment until it is in the followers' home timelines. Covers "
      "fan-out on write only. With unfinished posts the percentiles are estimates, and none is "
      "below that for fewer followers.",
      [&] {
        sink.members_called("delivery lag");
        sink.number("to_half_p50", microseconds(to_half(0.5)),
                    "Median over posts of the time to reach 50% of the followers.", kLatency);
        sink.called("the p50 time until half of the followers have a post");
        sink.number("to_half_p99", microseconds(to_half(0.99)),
                    "p99 over posts of the time to reach 50% of the followers.", kLatency);
        sink.called("the p99 time until half of the followers have a post");
        sink.number("to_most_p50", microseconds(to_most(0.5)),
                    "Median over posts of the time to reach 99% of the followers.", kLatency);
        sink.called("the p50 time until 99% of the followers have a post");
        sink.number("to_most_p99", microseconds(to_most(0.99)),
                    "p99 over posts of the time to reach 99% of the followers.", kLatency);
        sink.called("the p99 time until 99% of the followers have a post");
        sink.number("to_all_p50", microseconds(to_all(0.5)),
                    "Median over posts of the time to reach all followers.", kLatency);
        sink.called("the p50 time until all followers have a post");
        sink.number("to_all_p99", microseconds(to_all(0.99)),
                    "p99 over posts of the time to reach all followers.", kLatency);
        sink.called("the p99 time until all followers have a post");
        sink.mark_as_background_work(Background::lag, "p99 fan-out lag");
        sink.number("to_all_max", microseconds(to_all(1)),
                    "Maximum over posts of the time to reach all followers.", kLatency);
        sink.called("the longest time until all followers have a post");
        sink.number("never_fraction", all.never_completed_fraction(),
                    "Fraction of posts that never reach all followers.", kFraction);
        sink.integer("estimated", estimates.posts,
                     "Unfinished posts to at least 10,000 followers, whose lag is estimated from "
                     "their progress.");
      });
  sink.object("watched", "Metrics of the user selected by /feed/watch; unknown without one.", [&] {
    sink.number("followers", watched_followers_, "The watched user's follower count.");
    sink.called("the number of followers of the watched user");
    sink.number("follows", watched_follows_, "The watched user's followee count.");
    sink.called("the number of users whom the watched user follows");
    sink.number("to_all_us", microseconds(lags.watched.distribution_at(now).max_duration()),
                "Time from the acknowledgment of the watched user's post until it is in all "
                "followers' home timelines; the maximum if there are several posts. Unknown if "
                "this user's posts use fan-out on read.",
                kLatency);
    sink.called("the time until all followers have the watched user's post");
    sink.mark_as_background_work(Background::lag, "watched lag");
    sink.integer(
        "estimated", estimates.watched_posts,
        "The watched user's unfinished posts, whose lag is estimated from their progress.");
  });
  sink.number("dropped_fraction", ratio(dropped_, dropped_ + deliveries_ + backlog_),
              "Fraction of the timeline writes that /feed/most_followed dropped.", kFraction);
  sink.called("the fraction of dropped timeline writes");
  sink.mark_as_harm({HarmKind::incomplete_writes, "timeline writes dropped"});
  sink.number("stale_page_fraction", ratio(stale_pages_, pages_),
              "Fraction of the authors' pages that /feed/cache served without their newest post.",
              kFraction);
  sink.called("the fraction of stale pages");
  sink.mark_as_harm({HarmKind::stale_reads, "stale pages of authors"});
}

}  // namespace shardsim
