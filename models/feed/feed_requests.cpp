#include <algorithm>
#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "models/feed/feed_service.h"
#include "models/store/access/parallel_accesses.h"
#include "sim/cluster/run_history.h"
#include "sim/engine/check.h"
#include "sim/engine/frame_allocator.h"

namespace shardsim {

// Cached pages. Fan-out writes timelines in batches, so a page depends on its authors' posts
// rather than on records.

Key Feed::key_of_posts(std::uint64_t author, Posts posts) const {
  return {.hash = mix64(users_.key_of_user(author).hash, static_cast<std::uint64_t>(posts)),
          .position = 0};
}

void Feed::page_of_tweet(const Request& request, CacheablePage& page) {
  page.set_to_record(tweets_, last_tweet_key(request));
}

void Feed::page_of_user(const Request& request, CacheablePage& page) {
  page.set_to_record(tweets_, key_of_posts(random_followee(request), Posts::stored));
}

void Feed::page_of_home_timeline(const Request& request, CacheablePage& page) {
  const std::uint64_t reader = FeedStream::user_number_of(request);
  page.set_to_record(timelines_, users_.key_of_user(reader));
  const std::uint64_t first_pushing = rule_.first_author_pushing_to_reader(reader);
  for (const std::uint64_t author : followees_of(reader)) {
    page.records.push_back(
        key_of_posts(author, author >= first_pushing ? Posts::delivered : Posts::stored));
  }
}

void Feed::invalidate_pages(Table& table, const Key& key, const Request& write) {
  if (CachedPages* pages = table.cached_pages()) pages->log_write(key, write, true);
}

Key Feed::record_of(const Tweets& tweets, const Request& request) const {
  return tweets.id == kLastPage
             ? key_of_posts(tweets.author, Posts::stored)
             : layout_.tweet_key(tweets.author, tweets.id, request.intended_start);
}

Table* Feed::append_parts_of(const Request& request, std::vector<Key>& records) {
  if (request.operation != operation_named("home")) return nullptr;
  for_each_home_timeline_tweet(FeedStream::user_number_of(request),
                               [&](std::uint64_t author, std::uint64_t tweet) {
                                 records.push_back(record_of({author, tweet}, request));
                               });
  return &tweets_;
}

// Request routing: to a replica of the requested data, or to any node if nodes cache tweets or
// the request is a scatter-gather.

Route Feed::route_to_timeline(const Request& request) {
  return {&timelines_, users_.key_of_user(FeedStream::user_number_of(request))};
}

Route Feed::route_user_page(const Request& request) {
  if (cache_.is_enabled() || config_.partition_by != TweetsBy::user)
    return route_to_any_node(request);
  return {&tweets_, layout_.routing_key_for_partition_key(layout_.partition_key(
                        random_followee(request), 0, request.intended_start))};
}

Route Feed::route_tweet(const Request& request) {
  return cache_.is_enabled() ? route_to_any_node(request)
                             : Route{&tweets_, last_tweet_key(request)};
}

Route Feed::route_to_any_node(const Request& request) {
  return {&timelines_, users_.key_of_user(request.id.value)};
}

// The users and tweets that a request refers to.

std::span<const std::uint64_t> Feed::followees_of(std::uint64_t reader) {
  if (std::exchange(followees_reader_, reader) != reader) {
    followees_.resize(graph_.followed(reader));
    for (std::size_t i = 0; i < followees_.size(); ++i) followees_[i] = graph_.followed(reader, i);
  }
  return followees_;
}

std::uint64_t Feed::random_followee(const Request& request) const {
  const std::uint64_t user = FeedStream::user_number_of(request);
  const std::uint64_t all = graph_.followed(user);
  return all == 0 ? user
                  : graph_.followed(user, uniform_int_below(FeedStream::tweet_id_of(request), all));
}

Key Feed::new_tweet_key(const Request& request) const {
  return layout_.tweet_key(FeedStream::user_number_of(request), FeedStream::tweet_id_of(request),
                           request.intended_start);
}

Key Feed::last_tweet_key(const Request& request) const {
  const std::uint64_t user = FeedStream::user_number_of(request);
  return layout_.tweet_key(user, layout_.recent_tweet_id(user, 0), request.intended_start);
}

// Writes.

Task<Reply> Feed::post_tweet(CoordinatedRequest coordinated) {
  const Request& r = coordinated.request();
  const std::uint64_t author = FeedStream::user_number_of(r);
  const Key tweet = new_tweet_key(r);
  Reply written = co_await tweets_.put(coordinated, tweet, r.value_size);
  if (!written.is_success()) co_return written;
  std::uint64_t& known = posted_.add(tweet);
  // Deduplicate: after a lost reply the client resends a tweet whose fan-out has already started.
  const bool duplicate = known > 0;
  const std::uint64_t number = duplicate ? known : posted_.size();
  known = number;
  written.version = number;
  if (duplicate) co_return written;
  const std::uint64_t readers = pushed_followers_of(author);
  counts_.record_post(graph_.followers(author), readers);
  newest_.add(users_.key_of_user(author)).stored = number;
  cache_.log_change(tweet_or_page_cache_key(author, kLastPage), simulation().now());
  invalidate_pages(tweets_, key_of_posts(author, Posts::stored), r);
  invalidate_pages(timelines_, key_of_posts(author, Posts::stored), r);
  if (readers > 0) fan_out_post(*coordinated.attempt, number, readers);
  co_return written;
}

Feed::Newest Feed::newest_posts_of(std::uint64_t author) const {
  const Newest* known = newest_.find(users_.key_of_user(author));
  return known == nullptr ? Newest{} : *known;
}

Task<Reply> Feed::follow_user(CoordinatedRequest coordinated) {
  return write_follow_edge(coordinated, false);
}

Task<Reply> Feed::unfollow_user(CoordinatedRequest coordinated) {
  const std::uint64_t user = FeedStream::user_number_of(coordinated.request());
  return write_follow_edge(coordinated, random_followee(coordinated.request()) >=
                                            rule_.first_author_pushing_to_reader(user));
}

Task<Reply> Feed::write_follow_edge(CoordinatedRequest coordinated, bool purge_timeline) {
  const Request& r = coordinated.request();
  const std::uint64_t user = FeedStream::user_number_of(r);
  const std::uint64_t other = random_followee(r);
  const std::array<Write, 3> writes{
      {{&follows_, users_.key_of_user(user), FeedConfig::timeline_entries_size(1)},
       {&follows_, users_.key_of_user(other), FeedConfig::timeline_entries_size(1)},
       {&timelines_, users_.key_of_user(user), config_.entry_size}}};
  const Reply written =
      co_await put_all(coordinated, std::span{writes}.first(purge_timeline ? 3 : 2));
  if (written.is_success()) invalidate_pages(timelines_, users_.key_of_user(user), r);
  co_return written;
}

// Timeline reads.

Task<Reply> Feed::read_home_timeline(CoordinatedRequest coordinated) {
  const std::uint64_t reader = FeedStream::user_number_of(coordinated.request());
  Reply timeline{.failure = Failure::none, .partitions_touched = 0};
  if (config_.fan_out != FanOut::read) {
    timeline = co_await timelines_.get(coordinated, users_.key_of_user(reader),
                                       config_.size_of_timeline(config_.page));
    if (!timeline.is_success()) co_return timeline;
  }
  const std::uint64_t newest = plan_home_timeline_fetch(reader, coordinated.coordinator);
  Task<Reply> fetch = tweets_.cached_pages() == nullptr || wanted_.empty()
                          ? fetch_tweets(coordinated, config_.partition_by == TweetsBy::tweet)
                          : fetch_tweets_through_caches(coordinated);
  Task<Reply> caching = fetch_into_node_cache(coordinated.coordinator, std::move(fetch));
  Reply page = co_await caching;
  page = page.plus_latency_of(timeline);
  page.partitions_touched += timeline.partitions_touched;
  page.version = newest;
  co_return page;
}

template <class Part>
void Feed::for_each_home_timeline_tweet(std::uint64_t reader, const Part& visit_tweet) {
  const std::span<const std::uint64_t> authors = followees_of(reader);
  const std::uint64_t written = rule_.first_author_pushing_to_reader(reader);
  for (const std::uint64_t author : authors) {
    if (author < written) visit_tweet(author, kLastPage);
  }
  for (std::uint32_t i = 0; i < config_.page && !authors.empty(); ++i) {
    const std::uint64_t author = authors[i % authors.size()];
    if (author >= written) visit_tweet(author, layout_.recent_tweet_id(author, reader + i));
  }
}

std::uint64_t Feed::plan_home_timeline_fetch(std::uint64_t reader, NodeId node) {
  std::uint64_t last = 0;
  const std::uint64_t written = rule_.first_author_pushing_to_reader(reader);
  for (const std::uint64_t author : followees_of(reader)) {
    if (author >= written) last = std::max(last, newest_posts_of(author).delivered);
  }
  wanted_.clear();
  for_each_home_timeline_tweet(reader, [&](std::uint64_t author, std::uint64_t tweet) {
    last = std::max(last, add_to_fetch_plan(node, author, tweet));
  });
  return last;
}

Task<Reply> Feed::read_user_timeline(CoordinatedRequest coordinated) {
  const std::uint64_t author = random_followee(coordinated.request());
  wanted_.clear();
  add_to_fetch_plan(coordinated.coordinator, author, kLastPage);
  return fetch_into_node_cache(coordinated.coordinator,
                               fetch_tweets(coordinated, config_.partition_by != TweetsBy::user));
}

Task<Reply> Feed::read_tweet(CoordinatedRequest coordinated) {
  const Time fetch_start = simulation().now();
  const Key tweet = last_tweet_key(coordinated.request());
  if (const auto cached = cache_.look_up(coordinated.coordinator, tweet.hash, fetch_start)) {
    cache_.count_hit(*cached, tweet.hash, fetch_start);
    co_return Reply{.failure = Failure::none, .partitions_touched = 0};
  }
  const Reply found = co_await tweets_.get(coordinated, tweet, coordinated.request().value_size);
  if (found.is_success()) cache_.fill(coordinated.coordinator, tweet.hash, fetch_start);
  co_return found;
}

// Fetching tweets, with an optional cache at the coordinator.

std::uint64_t Feed::tweet_or_page_cache_key(std::uint64_t author, std::uint64_t tweet) const {
  return tweet == kLastPage ? users_.key_of_user(author).hash : tweet;
}

void Feed::append_node_cache_keys(const Request& request, std::vector<std::uint64_t>& keys) {
  const auto append = [&](std::uint64_t author, std::uint64_t tweet) {
    keys.push_back(tweet_or_page_cache_key(author, tweet));
  };
  if (request.operation == operation_named("home")) {
    for_each_home_timeline_tweet(FeedStream::user_number_of(request), append);
  } else if (request.operation == operation_named("user")) {
    append(random_followee(request), kLastPage);
  } else if (request.operation == operation_named("tweet")) {
    keys.push_back(last_tweet_key(request).hash);
  }
}

std::uint64_t Feed::add_to_fetch_plan(NodeId node, std::uint64_t author, std::uint64_t tweet) {
  const Time now = simulation().now();
  const std::uint64_t id = tweet_or_page_cache_key(author, tweet);
  const auto cached = cache_.look_up(node, id, now);
  const bool is_stale = cached && cache_.count_hit(*cached, id, now);
  if (tweet == kLastPage) counts_.record_page_read(is_stale);
  if (cached) return cached->version;
  wanted_.push_back({author, tweet});
  return tweet == kLastPage ? newest_posts_of(author).stored : 0;
}

Task<Reply> Feed::fetch_into_node_cache(NodeId node, Task<Reply> fetch) {
  if (!cache_.is_enabled()) co_return co_await fetch;
  const Time began = simulation().now();
  FrameVector<Tweets> fetched(simulation().coroutine_frame_pool());
  fetched.reserve(std::bit_ceil(wanted_.size()));  // few sizes, so that the pool reuses them
  fetched.assign(wanted_.begin(), wanted_.end());
  const Reply reply = co_await fetch;
  if (!reply.is_success()) co_return reply;
  for (const Tweets& one : fetched) {
    cache_.fill(node, tweet_or_page_cache_key(one.author, one.id), began,
                one.id == kLastPage ? newest_posts_of(one.author).stored : 0);
  }
  co_return reply;
}

Task<Reply> Feed::fetch_tweets(CoordinatedRequest coordinated, bool is_page_scattered) {
  if (wanted_.empty()) co_return Reply{.failure = Failure::none, .partitions_touched = 0};
  const Bytes size = coordinated.request().value_size;
  const auto pages =
      static_cast<std::uint64_t>(std::ranges::count(wanted_, kLastPage, &Tweets::id));
  if (pages > 0 && is_page_scattered) {
    std::erase_if(wanted_, [](const Tweets& one) { return one.id == kLastPage; });
    Join<Reply> both{simulation(), 2};
    start_in_parallel<Service>(*this, fetch_tweets(coordinated, false), both.branch());
    start_in_parallel<Service>(
        *this,
        tweets_.read(coordinated, {.rows = pages * config_.page, .row_size = size, .seeks = pages}),
        both.branch());
    co_await both.first();
    Reply all = merge_parallel_replies(both.answers());
    all.partitions_touched = std::max(all.partitions_touched, both.answers()[0].partitions_touched);
    co_return all;
  }
  fetch_order_.clear();
  for (const Tweets& one : wanted_) {
    fetch_order_.emplace_back(layout_.partition_key(one.author, one.id, simulation().now()),
                              one.id == kLastPage ? config_.page : 1);
  }
  std::ranges::sort(fetch_order_);
  fetch_keys_.clear();
  fetch_rows_.clear();
  for (const auto& [partition_key, rows] : fetch_order_) {
    fetch_keys_.push_back(layout_.routing_key_for_partition_key(partition_key));
    fetch_rows_.push_back(rows);
  }
  // The other tweets of a time bucket do not change these results.
  const ReadQuery query{.keys = fetch_keys_,
                        .rows_by_key = fetch_rows_,
                        .row_size = size,
                        .keys_are_records = config_.partition_by != TweetsBy::user};
  co_return co_await tweets_.read(coordinated, query);
}

Task<Reply> Feed::fetch_tweets_through_caches(CoordinatedRequest coordinated) {
  Join<Reply> all{simulation(), wanted_.size()};
  if (spare_miss_lists_.empty()) spare_miss_lists_.emplace_back();
  std::vector<Join<Reply>::Branch> misses = std::move(spare_miss_lists_.back());
  spare_miss_lists_.pop_back();
  for (const Tweets one : wanted_) {
    auto missed = tweets_.cached_pages()->read_part(
        *coordinated.attempt, record_of(one, coordinated.request()),
        one.id == kLastPage ? config_.page : 1, all.branch());
    if (!missed) continue;
    wanted_[misses.size()] = one;
    misses.push_back(std::move(*missed));
  }
  wanted_.resize(misses.size());
  const Reply fetched = co_await fetch_tweets(coordinated, config_.partition_by == TweetsBy::tweet);
  for (Join<Reply>::Branch& missed : misses) missed.answer(fetched);
  misses.clear();
  spare_miss_lists_.push_back(std::move(misses));
  // A part gets no answer if the read that it has joined gets none.
  if (const Joined how = co_await all.first(); how != Joined::reached)
    co_return Reply{.failure = Failure::timeout};
  Reply page = merge_parallel_replies(all.answers());
  page.partitions_touched = fetched.partitions_touched;
  co_return page;
}

}  // namespace shardsim
