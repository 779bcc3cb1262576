// The part of Feed that pushes a post to the home timelines of its author's followers.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>

#include "models/feed/feed_service.h"
#include "sim/cluster/run_history.h"
#include "sim/engine/check.h"

namespace shardsim {

Process Feed::fan_out_post(Attempt attempt, std::uint64_t post_number,
                           std::uint64_t follower_count) {
  // Yield, so that the author gets the reply before the fan-out starts.
  co_await simulation().until(simulation().now());
  const std::uint64_t author = FeedStream::user_number_of(attempt.request);
  PostToDeliver post{
      .attempt = make_background_attempt(attempt),
      .tweet = {&tweets_, new_tweet_key(attempt.request)},
      .delivery = {.posted = simulation().now(), .watched = author == watched_},
      .remaining = audience_.followers_by_partition(author, follower_count, post_number)};
  for (const AudiencePart& part : post.remaining) post.delivery.followers += part.followers;
  counts_.record_dropped_deliveries(follower_count - post.delivery.followers);
  if (post.delivery.followers == 0) co_return;  // the `most_followed` cap dropped every follower
  report_activity_begin(simulation(), Activity::fan_out, &post, post.delivery.followers);
  counts_.record_fan_out_start(post.delivery);
  const std::uint64_t replica_sets = std::clamp<std::uint64_t>(
      cluster_.size() / timelines_.shards().config().replication.replicas, 1, kMaxBatchesInFlight);
  post.entries_per_round = replica_sets * config_.batch;
  const std::size_t workers = std::min(kMaxBatchesInFlight / replica_sets,
                                       (post.delivery.followers - 1) / post.entries_per_round + 1);
  Join<char> all{simulation(), workers + 1};
  post.delivered.emplace(all.branch());
  for (std::size_t i = 0; i < workers; ++i) run_fan_out_worker(&post, all.branch());
  co_await all.first();
  SHARDSIM_CHECK(post.delivery.reached == post.delivery.followers,
                 "each follower gets a post once");
  audience_.return_buffer_to_pool(std::move(post.remaining));
  std::uint64_t& delivered = newest_.add(users_.key_of_user(author)).delivered;
  delivered = std::max(delivered, post_number);
  invalidate_pages(timelines_, key_of_posts(author, Posts::delivered), attempt.request);
}

Process Feed::run_fan_out_worker(PostToDeliver* post, Join<char>::Branch done) {
  Duration pause{};
  while (!post->remaining.empty()) {
    NodeId sender{kNoNode};
    if (!choose_replica_to_send_write(post->attempt, post->tweet, sender)) {
      ++post->attempt.number;
      post->attempt.failed = sender;
      pause = next_backoff(pause, kRetryDelay);
      co_await simulation().delay(pause);
      continue;
    }
    take_writes_of_round(*post);
    Join<char> round{simulation(), round_writes_.size()};
    timelines_.begin_batch(config_.batch);
    for (const Write& write : round_writes_) write_timelines(post, sender, write, round.branch());
    counts_.record_messages(timelines_.unsent_message_count());
    timelines_.send_batches();
    co_await round.first();
  }
  done.answer(0);
}

void Feed::take_writes_of_round(PostToDeliver& post) {
  round_writes_.clear();
  for (std::uint64_t entries = 0; entries < post.entries_per_round && !post.remaining.empty();) {
    if (post.delivery.followers > post.entries_per_round) {
      // Take partitions in random order: adjacent ones often share a node, which would delay the
      // whole round.
      const std::uint64_t bits = mix64(post.attempt.request.id.value, ++post.writes_taken);
      std::swap(post.remaining[uniform_int_below(bits, post.remaining.size())],
                post.remaining.back());
    }
    AudiencePart& to = post.remaining.back();
    const std::uint64_t n = std::min<std::uint64_t>(config_.batch, to.followers);
    round_writes_.push_back({&timelines_, to.key, config_.size_of_timeline(static_cast<double>(n)),
                             static_cast<std::uint16_t>(n)});
    entries += n;
    to.followers -= n;
    if (to.followers == 0) post.remaining.pop_back();
    audience_.prefetch_placement_of_last_follower_groups(post.remaining);
  }
}

Process Feed::write_timelines(PostToDeliver* post, NodeId sender, Write write,
                              Join<char>::Branch round) {
  const Route route{&timelines_, write.key};
  const CoordinatedRequest coordinated{
      .attempt = &post->attempt, .route = &route, .coordinator = sender};
  const Reply reply = co_await timelines_.put(coordinated, write.key, write.size, write.records);
  round.answer(0);  // an unavailable partition must not hold up the others
  if (!reply.is_success()) {
    co_await simulation().delay(kRetryDelay);
    co_await put_with_retries(&post->attempt, write, kRetryDelay, &post->tweet);
  }
  report_activity_end(simulation(), Activity::fan_out, post, write.records);
  counts_.record_delivery(post->delivery, write.records, simulation().now());
  if (post->delivery.reached == post->delivery.followers)
    std::exchange(post->delivered, std::nullopt)->answer(0);
}

}  // namespace shardsim
