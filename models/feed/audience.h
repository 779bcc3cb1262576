#pragma once

#include <cmath>
#include <cstdint>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "models/feed/feed_config.h"
#include "models/feed/social_graph.h"
#include "models/store/records/collections.h"
#include "models/store/records/keys.h"
#include "models/store/records/record_history.h"
#include "models/store/shards/shards.h"
#include "sim/cluster/workload.h"

namespace shardsim {

/// Maps user numbers to the record keys of their home timelines and follower lists. The keys depend
/// on the seed.
class UserKeys final : public Keys {
 public:
  UserKeys(std::uint64_t users, std::uint64_t seed)
      : users_(users), identity_(hash_integer(seed)) {}
  double count() const override { return static_cast<double>(users_); }
  std::optional<Key> key(std::uint64_t user) const override { return key_of_user(user); }
  Key key_of_user(std::uint64_t user) const {
    const std::uint64_t hash = hash_integer(identity_ + user);
    return {.hash = hash, .position = hash_integer(hash)};
  }

 private:
  std::uint64_t users_;
  std::uint64_t identity_;
};

/// Maps tweets to partition keys (by author, tweet id or time), and enumerates the initial tweets.
class TweetLayout final : public Keys {
 public:
  TweetLayout(const FeedConfig& config, const UserKeys& users, RecordHistory history)
      : config_(config),
        users_(users),
        history_(std::move(history)),
        count_(history_.record_count(config.retention).value_or(users.count() * config.page)) {}

  /// The key of a user's tweet.
  Key tweet_key(std::uint64_t author, std::uint64_t tweet, Time posted) const {
    return tweet_key(author, tweet, (posted - kStart) / config_.time_bucket);
  }
  /// The id of the i-th tweet on the page of an author's latest tweets.
  std::uint64_t recent_tweet_id(std::uint64_t author, std::uint64_t recency_index) const {
    return hash_integer(users_.key_of_user(author).hash + recency_index % config_.page);
  }
  /// partition_key() returns the id of a tweet's partition key. routing_key_for_partition_key()
  /// returns a record key with that partition key, for routing.
  std::uint64_t partition_key(std::uint64_t author, std::uint64_t tweet, Time posted) const {
    return partition_key(author, tweet, (posted - kStart) / config_.time_bucket);
  }
  Key routing_key_for_partition_key(std::uint64_t partition_key_id) const {
    return collections_.record_key_under_partition_key(partition_key_id, partition_key_id);
  }
  KeyScheme scheme() const { return collections_.scheme(); }

  double count() const override { return count_; }
  std::optional<Key> key(std::uint64_t key_index) const override;
  double skewed_share() const override {
    return config_.partition_by == TweetsBy::user ? history_.share_of_large_owners() : 0;
  }
  /// The tweets under the largest partition key.
  double largest_partition() const;
  std::vector<std::uint64_t> sorted_positions() const override {
    std::vector<std::uint64_t> positions;
    if (config_.partition_by != TweetsBy::time) return positions;
    for (std::int64_t bucket = 1 - kBuckets; bucket <= 0; ++bucket) {
      positions.push_back(routing_key_for_partition_key(partition_key(0, 0, bucket)).position);
    }
    return positions;
  }
  double partition_keys() const override {
    if (config_.partition_by == TweetsBy::user) return users_.count();
    return config_.partition_by == TweetsBy::tweet ? count() : 0;
  }

 private:
  /// With partitioning by time, the initial tweets span this many time buckets.
  static constexpr std::int64_t kBuckets = 1000;

  Key tweet_key(std::uint64_t author, std::uint64_t tweet, std::int64_t time_bucket) const {
    return collections_.record_key_under_partition_key(partition_key(author, tweet, time_bucket),
                                                       tweet);
  }
  std::uint64_t partition_key(std::uint64_t author, std::uint64_t tweet,
                              std::int64_t time_bucket) const {
    if (config_.partition_by == TweetsBy::user)
      return collections_.partition_key_index_of_value(users_.key_of_user(author).hash);
    if (config_.partition_by == TweetsBy::tweet)
      return collections_.partition_key_index_of_value(tweet);
    return collections_.time_prefixed_partition_key_at_start() +
           static_cast<std::uint64_t>(time_bucket);
  }

  const FeedConfig& config_;
  const UserKeys& users_;
  RecordHistory history_;
  double count_;
  Collections collections_{};
};

/// The followers of a user whose home timelines are in one partition and on the same nodes.
struct AudiencePart {
  PartitionId partition{};
  /// Hash of the replica set, under strategies that choose replicas per key; otherwise 0.
  std::uint32_t replica_set{};
  std::uint64_t followers{};
  Key key{};  ///< representative timeline key, for routing during rebalancing

  std::uint64_t batch_id() const { return std::uint64_t{partition.value} << 32 | replica_set; }
};

/// Groups an author's followers by the partition of their home timelines. Small audiences are
/// located exactly, so no partition gets a needless message. Large ones are apportioned by each
/// partition's share of all users, so a post to 10^8 followers costs O(partitions) rather than
/// O(followers). Allocates only after a membership change.
///
/// If the strategy chooses replicas per key, each replica set of a partition counts as a partition,
/// because a batch is written to one replica set.
class Audience {
 public:
  /// `max_followed` is FeedConfig::most_followed.
  Audience(const SocialGraph& graph, const UserKeys& users, const Shards& timelines,
           std::uint32_t max_followed)
      : graph_(graph), users_(users), timelines_(timelines), max_followed_(max_followed) {}

  /// Groups by partition those of the user's first `followers` followers who receive post number
  /// `post`. Return the vector with return_buffer_to_pool() so that it can be reused.
  std::vector<AudiencePart> followers_by_partition(std::uint64_t user, std::uint64_t followers,
                                                   std::uint64_t post);
  void return_buffer_to_pool(std::vector<AudiencePart> parts);
  /// Prefetches the placement lookups for the last two follower groups in `parts`.
  void prefetch_placement_of_last_follower_groups(std::span<const AudiencePart> parts) const;

 private:
  /// Up to this mean number of followers per partition, followers are located exactly. Above it, a
  /// partition has no follower with probability at most e^-16, about 10^-7.
  static constexpr std::uint64_t kMaxExactFollowersPerPartition = 16;

  void count_followers_per_partition(std::uint64_t user, std::uint64_t followers,
                                     std::uint64_t post);
  bool should_receive_post(std::uint64_t follower, std::uint64_t post) const;
  void distribute_followers_over_partitions(std::uint64_t followers);
  void begin_epoch();
  /// Takes seconds on a ring of thousands of nodes, so it waits for the first post that needs it.
  void sample_users_per_partition();
  /// Sets the partition and the replica set from the part's key.
  void locate(AudiencePart& part) const;
  /// Gives the part the one key under which all timelines of its batch are written, so that a run
  /// stores few records.
  void use_key_of_batch(AudiencePart& part);

  const SocialGraph& graph_;
  const UserKeys& users_;
  const Shards& timelines_;
  std::uint32_t max_followed_;
  std::vector<AudiencePart> parts_;  ///< the result that followers_by_partition() is building
  /// Vectors returned by return_buffer_to_pool(), which followers_by_partition() reuses to avoid
  /// allocation.
  std::vector<std::vector<AudiencePart>> spare_;
  std::vector<AudiencePart> partitions_;  ///< each batch's key and number of sampled users
  std::uint64_t sampled_{};               ///< how many users were sampled
  std::uint32_t epoch_{UINT32_MAX};       ///< placement epoch of partitions_
  bool has_replicas_per_key_{};
};

/// Decides for each author and reader between fan-out on write (push) and fan-out on read (pull).
///
/// Users are numbered by activity, the most active first. Under every strategy, an author's posts
/// are pushed to the followers below some user number, and a reader's timeline holds the posts of
/// the authors from some user number on. Each query returns that cutoff, in O(log n) for n distinct
/// activity levels. Inactive readers come last and have no materialized timeline.
class FanOutRule {
 public:
  /// FanOut::rates requires a workload that knows each user's request rate.
  FanOutRule(const FeedConfig& config, const SocialGraph& graph, const Workload& workload);

  /// An author's posts are pushed to the followers whose user number is below this limit.
  std::uint64_t user_number_limit_for_push_delivery(std::uint64_t author) const;
  /// Posts are pushed to this reader's timeline by the authors from this user number on.
  std::uint64_t first_author_pushing_to_reader(std::uint64_t reader) const;
  /// The number of active users. Users numbered below it have a materialized home timeline.
  std::uint64_t active_user_count() const { return active_; }

 private:
  /// A range of consecutively numbered users who have the same request rate.
  struct Group {
    std::uint64_t end{};  ///< the first user of the next group
    double reads{};       ///< each user's timeline reads, as a share of all requests
    /// The minimum read rate of the followers to whom these users' posts are pushed.
    double min_reads{};
  };
  template <class Before>
  std::uint64_t count_users_in_activity_groups(const Before& group_predicate) const;
  const Group& activity_group_of(std::uint64_t user) const;

  std::uint64_t users_;
  std::uint64_t active_;
  /// The number of top authors whose posts always use fan-out on read (pull).
  std::uint64_t pulled_authors_{};
  /// Users grouped by request rate, most active first. Empty unless the strategy is FanOut::rates.
  std::vector<Group> groups_{};
};

/// The mean entries of a home timeline: the stored tweets of the followees that push to it, up to
/// FeedConfig::timeline_length.
double mean_timeline_entries(const FeedConfig& config, const SocialGraph& graph,
                             const FanOutRule& rule, double tweets);
/// The mean entries of a user's lists of followers and of followees.
inline double mean_graph_entries(const SocialGraph& graph) {
  return 2 * static_cast<double>(graph.followers_of_first(graph.users())) /
         static_cast<double>(graph.users());
}
inline Bytes size_of_mean_entries(double entries) {
  return Bytes{std::llround(entries * FeedConfig::kEntry)};
}

}  // namespace shardsim
