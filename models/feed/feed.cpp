#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <functional>
#include <string>

#include "models/feed/feed_model.h"
#include "models/feed/feed_service.h"
#include "models/systems.h"
#include "sim/cluster/system_report.h"

namespace shardsim {

constexpr Feed::Row Feed::kOperations[] = {
    {.name = "post",
     .meaning = "write a tweet and fan it out to the author's followers",
     .use = Access::write,
     .share = 0.02,
     .home = &Feed::route_post,
     .perform = &Feed::post_tweet,
     .capacity = &capacity_of_tweet},
    {.name = "home",
     .meaning = "read a home timeline: the newest tweets of all followees",
     .use = Access::scan,
     .share = 0.90,
     .home = &Feed::route_to_timeline,
     .perform = &Feed::read_home_timeline,
     .page = &Feed::page_of_home_timeline},
    {.name = "user",
     .meaning = "read the newest tweets of one followee",
     .use = Access::scan,
     .share = 0.06,
     .home = &Feed::route_user_page,
     .perform = &Feed::read_user_timeline,
     .page = &Feed::page_of_user},
    {.name = "tweet",
     .meaning = "read a user's latest tweet, as through a shared link",
     .use = Access::read,
     .share = 0.015,
     .home = &Feed::route_tweet,
     .perform = &Feed::read_tweet,
     .page = &Feed::page_of_tweet,
     .capacity = &capacity_of_tweet},
    {.name = "follow",
     .meaning = "write a follow edge at both users; the simulated graph does not change",
     .use = Access::write,
     .share = 0.005,
     .home = &Feed::route_to_timeline,
     .perform = &Feed::follow_user},
    {.name = "unfollow",
     .meaning = "delete a follow edge at both users, and the followee's posts from the timeline",
     .use = Access::write,
     .share = 0,
     .home = &Feed::route_to_timeline,
     .perform = &Feed::unfollow_user},
};
constexpr auto kFeedOperations = operation_descriptors_of(Feed::kOperations);

const SystemKind feed{
    .name = "feed",
    .summary = "Social network feed: tweets and home timelines, fan-out on write or on read",
    .theory =
        "A post by a user with f followers costs f writes (fan-out on write), or an extra lookup "
        "in every timeline read of those followers (fan-out on read). Fan-out on write is cheaper "
        "when reads dominate, but a celebrity's post causes a burst of writes.",
    .source =
        "Silberstein et al., Feeding frenzy: selectively materializing users' event feeds, SIGMOD "
        "2010; Krikorian, Timelines at scale, QCon 2012",
    .operations = kFeedOperations,
    .make = &make_feed_model,
    .example = R"({
  "name": "my_feed",
  "system": "feed",
  "duration": "10s",
  "cluster": { "nodes": 24 },
  "store": { "placement": { "strategy": "modulo" } },
  "feed": { "fan_out": "hybrid", "threshold": "10k", "cache": "1s" },
  "workload": { "arrivals": { "rate": "5k/s" }, "value_size": "300B",
                "keys": { "count": "1M", "distribution": { "zipf": 0.24 } },
                "mix": { "post": 0.1, "home": 0.9 } }
})",
    .has_settings = true,
    .describe_metrics = [](MetricSink& sink) { FeedCounts{}.describe_metrics(sink); },
    .tables = {.keys = "author user",
               .about = "tweet post follower followee timeline like",
               .compare = R"({ "/feed/partition_by": ["user", "tweet", "time"] })"},
    .database = "redis",
    // Users with f followers post in proportion to f^0.3.
    .key_exponent = 0.24,
    .fit = &fit_feed};

Feed::Feed(const StoreConfig& store, const FeedConfig& config, const SystemInput& input)
    : ServiceByRows(input, store, feed.operations),
      config_(config),
      post_classes_(dynamic_cast<const FeedStream&>(input.workload).post_classes()),
      graph_(dynamic_cast<const FeedStream&>(input.workload).graph()),
      watched_(dynamic_cast<const FeedStream&>(input.workload).watched_user()),
      rule_(config, graph_, input.workload),
      users_(graph_.users(), input.seed),
      layout_(config_, users_, {input.workload, store.mitigations}),
      tweets_(add_table(kTweetsTable, layout_, input.workload.mean_value_size(), layout_.scheme())),
      timelines_(add_table(
          kTimelinesTable, users_,
          config.size_of_timeline(mean_timeline_entries(config, graph_, rule_, layout_.count())),
          KeyScheme::partition_by_whole_key())),
      follows_(add_table(kFollowsTable, users_, size_of_mean_entries(mean_graph_entries(graph_)),
                         KeyScheme::partition_by_whole_key())),
      audience_(graph_, users_, timelines_.shards(), config.most_followed),
      cache_(config.cache, cluster_) {
  tweets_.count_inserts_of(operation_named("post"));
  tweets_.accumulate(input.workload, operation_named("post"),
                     static_cast<double>(input.workload.mean_value_size().count));
  counts_.register_counters(cluster_.counters());
  cache_.register_counters(cluster_.counters());
  if (watched_)
    counts_.record_watched_user_degrees(graph_.followers(*watched_), graph_.followed(*watched_));
  // Requests read only the first page of a timeline and of an author's tweets.
  set_working_set(timelines_, std::fmin(ratio(config.size_of_timeline(config.page).count,
                                              timelines_.shards().record_size().count),
                                        1));
  set_working_set(follows_, 0);
  const double readable_replicas =
      store.replication.any_replica_serves_reads() ? 1 : 1.0 / store.replication.replicas;
  set_working_set(
      tweets_, readable_replicas * std::min(users_.count() * config.page / layout_.count(), 1.0));
}

void Feed::start() {
  Service::start();
  cache_.warm_up(*this, std::bind_front(&Feed::append_node_cache_keys, this));
}

void Feed::report(SystemReport& report) const {
  Service::report(report);
  cache_.report(report);
  report.diverted = true;  // most of a request's work is at other users' nodes
  if (post_classes_.size() > 0) {
    report.heavy_draws = {operation_named("post"),
                          counts_.relative_error_of_writes(variance_of_fan_out())};
  }
}

double Feed::variance_of_fan_out() const {
  constexpr std::uint64_t kMedianBits = std::uint64_t{1} << 63;
  double mean = 0;
  double mean_square = 0;
  for (std::size_t c = 0; c < post_classes_.size(); ++c) {
    const auto pushed =
        static_cast<double>(pushed_followers_of(post_classes_.draw_author(c, kMedianBits)));
    mean += post_classes_.share_of_posts(c) * pushed;
    mean_square += post_classes_.share_of_posts(c) * pushed * pushed;
  }
  return std::max(mean_square - mean * mean, 0.0);
}

void Feed::describe_metrics(MetricSink& sink) const {
  counts_.describe_metrics(sink, cluster_.simulation().now());
}

std::string Feed::name_of_partition_key(const Table& table, const Key& record,
                                        const Request& request) const {
  const auto has_record = [&](std::uint64_t user) {
    if (&table != &tweets_) return record == users_.key_of_user(user);
    return tweets_.key_scheme().partition_key_index_at(record.position) ==
           layout_.partition_key(user, FeedStream::tweet_id_of(request), request.intended_start);
  };
  if (&table == &tweets_ && config_.partition_by == TweetsBy::time)
    return fmt::format("time bucket {}", (request.intended_start - kStart) / config_.time_bucket);
  const std::uint64_t user = FeedStream::user_number_of(request);
  if (&table == &tweets_ && config_.partition_by == TweetsBy::tweet)
    return record == last_tweet_key(request) ? fmt::format("a tweet of user {}", user) : "";
  if (has_record(user)) return fmt::format("user {}", user);
  for (std::uint64_t i = 0; i < graph_.followed(user); ++i) {
    if (const std::uint64_t followee = graph_.followed(user, i); has_record(followee))
      return fmt::format("user {}", followee);
  }
  return {};
}

}  // namespace shardsim
