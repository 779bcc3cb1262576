#include "models/feed/feed_counts.h"

#include <algorithm>

#include "sim/metrics/metric_sink.h"

namespace shardsim {

void FeedCounts::add_to(RunCounters& all) {
  all.add(posts_, followers_, deliveries_, messages_);
  all.after_warmup([this] {
    max_backlog_ = backlog_;
    for (Lag* lag : {&lag_to_half_, &lag_to_99_percent_, &lag_to_all_, &watched_})
      lag->begin_measurement();
  });
}

void FeedCounts::begin(const Delivery& d) {
  backlog_ += d.followers;
  max_backlog_ = std::max(max_backlog_, backlog_);
  for (Lag* lag : {&lag_to_half_, &lag_to_99_percent_, &lag_to_all_}) lag->begin(d.posted);
  if (d.watched) watched_.begin(d.posted);
}

void FeedCounts::reach(Delivery& d, std::uint64_t more, Time now) {
  ++messages_;
  deliveries_ += more;
  backlog_ -= more;
  const std::uint64_t before = d.reached;
  d.reached += more;
  const auto passed = [&](std::uint64_t goal) { return before < goal && d.reached >= goal; };
  if (passed((d.followers + 1) / 2)) lag_to_half_.end(d.posted, now);
  if (passed(d.followers - d.followers / 100)) lag_to_99_percent_.end(d.posted, now);
  if (passed(d.followers)) lag_to_all_.end(d.posted, now);
  if (passed(d.followers) && d.watched) watched_.end(d.posted, now);
}

void FeedCounts::describe(MetricSink& sink, Time now) const {
  const KaplanMeier half = lag_to_half_.at(now);
  const KaplanMeier most = lag_to_99_percent_.at(now);
  const KaplanMeier all = lag_to_all_.at(now);
  // Force the lags to be monotonic in the share of followers reached; the separate Kaplan-Meier
  // estimates need not be.
  const auto to_half = [&](double q) { return half.percentile(q); };
  const auto to_most = [&](double q) { return std::max(to_half(q), most.percentile(q)); };
  const auto to_all = [&](double q) { return std::max(to_most(q), all.percentile(q)); };
  sink.integer("posts", posts_, "Posts that were acknowledged.");
  sink.more_is_better();
  sink.number("followers_per_post",
              posts_ > 0 ? static_cast<double>(followers_) / static_cast<double>(posts_) : kUnknown,
              "How many followers the author of a post has, on average over posts. At Twitter "
              "it was 75 in 2012.");
  sink.integer("deliveries", deliveries_, "Home timelines that posts were written to.");
  sink.called("the number of timelines that posts are written to");
  sink.more_is_better();
  sink.integer("messages", messages_, "Messages that brought them there, each to one partition.");
  sink.called("the number of messages that bring posts to timelines");
  sink.integer("backlog", backlog_, "Timelines that posts are on their way to at the end.");
  sink.integer("most_backlog", max_backlog_, "The most of these at any time.");
  sink.object("delivery_lag_us",
              "From a post's acknowledgement until its author's followers have it in their home "
              "timelines, of posts that are written to these.",
              [&] {
                sink.members_called("delivery lag");
                sink.number("to_half_p50", microseconds(to_half(0.5)),
                            "To half of them, of half of the posts.", kLatency);
                sink.called("the p50 time until half of the followers have a post");
                sink.number("to_half_p99", microseconds(to_half(0.99)),
                            "To half of them, of 99% of the posts.", kLatency);
                sink.called("the p99 time until half of the followers have a post");
                sink.number("to_most_p50", microseconds(to_most(0.5)),
                            "To 99% of them, of half of the posts.", kLatency);
                sink.called("the p50 time until 99% of the followers have a post");
                sink.number("to_most_p99", microseconds(to_most(0.99)),
                            "To 99% of them, of 99% of the posts.", kLatency);
                sink.called("the p99 time until 99% of the followers have a post");
                sink.number("to_all_p50", microseconds(to_all(0.5)),
                            "To all of them, of half of the posts.", kLatency);
                sink.called("the p50 time until all followers have a post");
                sink.number("to_all_p99", microseconds(to_all(0.99)),
                            "To all of them, of 99% of the posts.", kLatency);
                sink.called("the p99 time until all followers have a post");
                sink.number("to_all_max", microseconds(to_all(1)), "To all of them, of all posts.",
                            kLatency);
                sink.called("the longest time until all followers have a post");
                sink.number("never_fraction", all.never(),
                            "The part of the posts that never reach all of them.", kFraction);
              });
  sink.object("watched", "Of the user of /feed/watch; unknown without one.", [&] {
    sink.number("followers", watched_followers_, "How many users follow him.");
    sink.called("the number of followers of the watched user");
    sink.number("follows", watched_follows_, "How many users he follows.");
    sink.called("the number of users whom the watched user follows");
    sink.number("to_all_us", microseconds(watched_.at(now).longest()),
                "From the acknowledgement of a post of his until all his followers have it in "
                "their home timelines; the longest, if he posts several times. Unknown if his "
                "posts are gathered.",
                kLatency);
    sink.called("the time until all followers have the watched user's post");
  });
}

}  // namespace shardsim
