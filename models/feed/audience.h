#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "models/feed/feed_config.h"
#include "models/feed/social_graph.h"
#include "models/store/collections.h"
#include "models/store/keys.h"
#include "models/store/shards.h"
#include "sim/cluster/workload.h"

namespace shardsim {

/// The keys of users, for their home timelines and their lists of followers. They depend on the
/// seed.
class UserKeys final : public Keys {
 public:
  UserKeys(std::uint64_t users, std::uint64_t seed) : users_(users), identity_(spread_bits(seed)) {}
  double count() const override { return static_cast<double>(users_); }
  std::optional<Key> key(std::uint64_t user) const override { return of(user); }
  Key of(std::uint64_t user) const {
    const std::uint64_t hash = spread_bits(identity_ + user);
    return {.hash = hash, .position = spread_bits(hash)};
  }

 private:
  std::uint64_t users_;
  std::uint64_t identity_;
};

/// Decides where tweets are kept, and lists the tweets from before the run: a page for each user. A
/// place is a partition key: the tweets of a place are together.
class TweetLayout final : public Keys {
 public:
  TweetLayout(const FeedConfig& config, const UserKeys& users) : config_(config), users_(users) {}

  /// The key of a user's tweet.
  Key key(std::uint64_t author, std::uint64_t tweet, Time posted) const {
    return key(author, tweet, (posted - kStart) / config_.time_bucket);
  }
  /// The i-th tweet on the page of a user's last tweets.
  std::uint64_t recent(std::uint64_t author, std::uint64_t i) const {
    return spread_bits(users_.of(author).hash + i % config_.page);
  }
  /// common() gives the number of the place that has a tweet. in_place() gives some key of that
  /// place, by which its nodes are found.
  std::uint64_t partition_key(std::uint64_t author, std::uint64_t tweet, Time posted) const {
    return partition_key(author, tweet, (posted - kStart) / config_.time_bucket);
  }
  Key any_key_in(std::uint64_t partition_key_id) const {
    return collections_.in(partition_key_id, partition_key_id);
  }
  KeyScheme scheme() const { return collections_.scheme(); }

  double count() const override { return users_.count() * config_.page; }
  std::optional<Key> key(std::uint64_t i) const override {
    const std::uint64_t author = i / config_.page;
    const std::uint64_t tweet = recent(author, i);
    return key(author, tweet, -static_cast<std::int64_t>(tweet % kBuckets));
  }
  std::vector<std::uint64_t> sorted_positions() const override {
    std::vector<std::uint64_t> positions;
    if (config_.partition_by != TweetsBy::time) return positions;
    for (std::int64_t bucket = 1 - kBuckets; bucket <= 0; ++bucket) {
      positions.push_back(any_key_in(partition_key(0, 0, bucket)).position);
    }
    return positions;
  }
  double partition_keys() const override {
    if (config_.partition_by == TweetsBy::user) return users_.count();
    return config_.partition_by == TweetsBy::tweet ? count() : 0;
  }

  // Compatibility aliases.
  std::uint64_t common(std::uint64_t author, std::uint64_t tweet, Time posted) const {
    return partition_key(author, tweet, posted);
  }
  Key in_place(std::uint64_t id) const { return any_key_in(id); }

 private:
  /// Where tweets are stored by time, those that were posted before the run lie in so many buckets.
  static constexpr std::int64_t kBuckets = 1000;

  Key key(std::uint64_t author, std::uint64_t tweet, std::int64_t bucket) const {
    return collections_.in(partition_key(author, tweet, bucket), tweet);
  }
  std::uint64_t partition_key(std::uint64_t author, std::uint64_t tweet,
                              std::int64_t bucket) const {
    if (config_.partition_by == TweetsBy::user)
      return collections_.anywhere(users_.of(author).hash);
    if (config_.partition_by == TweetsBy::tweet) return collections_.anywhere(tweet);
    return collections_.opening() + static_cast<std::uint64_t>(bucket);
  }

  const FeedConfig& config_;
  const UserKeys& users_;
  Collections collections_{};
};

/// The followers of a user whose home timelines are in one partition.
struct AudiencePart {
  PartitionId partition{};
  std::uint64_t followers{};
  Key key{};  ///< one of the partition's timelines, which stands for all of them when data moves
};

/// Tells which partitions hold the home timelines of a user's followers. Few followers are looked
/// up one by one, so that no partition gets a message in vain. Of many followers, each partition is
/// taken to have its share of all users: a post to 10^8 followers then takes time by partitions,
/// not by followers. Allocates only after a change of membership.
class Audience {
 public:
  /// `most_followed`: see FeedConfig.
  Audience(const SocialGraph& graph, const UserKeys& users, const Shards& timelines,
           std::uint32_t max_followed)
      : graph_(graph), users_(users), timelines_(timelines), max_followed_(max_followed) {}

  /// The partitions of those of a user's first `followers` followers who get his post with this
  /// number. The caller gives the vector back with take_back(), for the next call.
  std::vector<AudiencePart> of(std::uint64_t user, std::uint64_t followers, std::uint64_t post);
  void recycle(std::vector<AudiencePart> parts) { spare_.push_back(std::move(parts)); }
  /// Prefetches what the look-up of the last of these parts will read.
  void prefetch_last(std::span<const AudiencePart> parts) const;

  // Compatibility aliases.
  void take_back(std::vector<AudiencePart> parts) { recycle(std::move(parts)); }
  void fetch_last_of(std::span<const AudiencePart> parts) const { prefetch_last(parts); }

 private:
  /// Up to this mean number of followers in a partition, each follower is looked up. With more
  /// followers, the chance that a partition has none of them is at most e^-16: one of 10^7
  /// partitions.
  static constexpr std::uint64_t kMaxExactFollowersPerPartition = 16;

  void locate_followers(std::uint64_t user, std::uint64_t followers, std::uint64_t post);
  bool receives_post(std::uint64_t follower, std::uint64_t post) const;
  void apportion_followers(std::uint64_t followers);
  void sample_partitions();

  const SocialGraph& graph_;
  const UserKeys& users_;
  const Shards& timelines_;
  std::uint32_t max_followed_;
  std::vector<AudiencePart> parts_;  ///< the result that of() is building
  /// Vectors that callers gave back, which of() uses again.
  std::vector<std::vector<AudiencePart>> spare_;
  std::vector<AudiencePart> partitions_;  ///< by partition: how many sampled users it has
  std::uint64_t sampled_{};               ///< how many users were sampled
  std::uint32_t epoch_{UINT32_MAX};  ///< the epoch of the placement that partitions_ was made for
};

/// Decides whose posts are written to whose home timelines. All other posts are gathered when a
/// timeline is read.
///
/// Users are numbered by their activity, the most active first. So under every strategy an author's
/// posts are written to his followers below some number, and a reader's timeline has the posts of
/// the authors from some other number on. Each question is thus about one number, and takes O(log
/// n) for n different activities. Inactive readers come last, and have no home timeline.
class FanOutRule {
 public:
  /// For FanOut::rates the workload must know how often each user is active.
  FanOutRule(const FeedConfig& config, const SocialGraph& graph, const Workload& workload);

  /// How many users, from the first one on, may have an author's posts in their timelines: the
  /// posts are written to those of them who follow him.
  std::uint64_t push_reader_limit(std::uint64_t author) const;
  /// The first author whose posts are written to this reader's timeline. The posts of all authors
  /// with higher numbers are written there too.
  std::uint64_t first_pushed_author(std::uint64_t reader) const;
  /// How many users, from the first one on, have a home timeline.
  std::uint64_t active() const { return active_; }

  // Compatibility aliases.
  std::uint64_t readers_of(std::uint64_t author) const { return push_reader_limit(author); }
  std::uint64_t first_written_to(std::uint64_t reader) const { return first_pushed_author(reader); }

 private:
  /// Users with the same activity.
  struct Group {
    std::uint64_t end{};  ///< the first user of the next group
    double reads{};       ///< how often each user reads his timeline, relative to all requests
    /// Followers who read at least this often get the posts of these users in their timelines.
    double min_reads{};
  };
  template <class Before>
  std::uint64_t count_leading_users(const Before& before) const;
  const Group& group_of(std::uint64_t user) const;

  std::uint64_t users_;
  std::uint64_t active_;
  /// How many authors, from the first one on, have posts that are written to no timeline.
  std::uint64_t pulled_authors_{};
  /// The most active users first; empty unless FanOut::rates decides.
  std::vector<Group> groups_{};
};

// Compatibility aliases.
using TweetPlaces = TweetLayout;

}  // namespace shardsim
