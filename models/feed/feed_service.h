#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "models/feed/audience.h"
#include "models/feed/feed_counts.h"
#include "models/feed/feed_stream.h"
#include "models/feed/post_classes.h"
#include "models/store/node_fetch_cache.h"
#include "models/store/operation_rows.h"
#include "sim/cluster/key_map.h"

namespace shardsim {

inline constexpr const char* kTweetsTable = "tweets";
inline constexpr const char* kTimelinesTable = "timelines";
inline constexpr const char* kFollowsTable = "follows";

/// The feed system, with one table each for tweets, home timelines and follow edges. FanOutRule
/// decides whether a post is pushed to timelines or pulled when a timeline is read.
class Feed final : public ServiceByRows<Feed> {
 public:
  using Row = OperationRow<Feed, FeedConfig>;
  static const Row kOperations[];

  Feed(const StoreConfig& store, const FeedConfig& config, const SystemInput& input);

  void start() override;
  void report(SystemReport& report) const override;
  void describe_metrics(MetricSink& sink) const override;

 protected:
  std::string name_of_partition_key(const Table& table, const Key& record,
                                    const Request& request) const override;

 private:
  // Cached pages.

  enum class Posts : std::uint8_t { stored = 1, delivered = 2 };
  /// Stands for an author's posts in CacheablePage::records.
  Key key_of_posts(std::uint64_t author, Posts posts) const;
  void page_of_tweet(const Request& request, CacheablePage& page);
  void page_of_user(const Request& request, CacheablePage& page);
  void page_of_home_timeline(const Request& request, CacheablePage& page);
  static void invalidate_pages(Table& table, const Key& key, const Request& write);
  /// A tweet, or with kLastPage the author's latest page.
  struct Tweets {
    std::uint64_t author{};
    std::uint64_t id{};
  };
  Key record_of(const Tweets& tweets, const Request& request) const;
  Table* append_parts_of(const Request& request, std::vector<Key>& records) override;

  // Request routing.

  Route route_post(const Request& request) { return {&tweets_, new_tweet_key(request)}; }
  Route route_to_timeline(const Request& request);
  Route route_user_page(const Request& request);
  Route route_tweet(const Request& request);
  Route route_to_any_node(const Request& request);

  // The users and tweets that a request refers to.

  /// Valid until the next call. The last list is kept, because a request needs it several times.
  std::span<const std::uint64_t> followees_of(std::uint64_t reader);
  /// A random followee of the request's user, or that user if there is none. Users with many
  /// followers are chosen most often.
  std::uint64_t random_followee(const Request& request) const;
  Key new_tweet_key(const Request& request) const;
  Key last_tweet_key(const Request& request) const;

  // Writes and fan-out.

  Task<Reply> post_tweet(CoordinatedRequest coordinated);

  /// The state of one post's fan-out.
  struct PostToDeliver {
    Attempt attempt{};
    Route tweet;  ///< route to the tweet, whose replicas send the fan-out messages
    Delivery delivery{};
    /// Follower groups that still await their fan-out message.
    std::vector<AudiencePart> remaining{};
    std::uint64_t entries_per_round{};  ///< about one full batch for each node
    std::uint64_t writes_taken{};
    std::optional<Join<char>::Branch> delivered{};  ///< answered when all followers have the post
  };

  /// Pushes a post to the home timelines of its author's first `follower_count` followers. The
  /// tweet's replicas send the messages.
  Process fan_out_post(Attempt attempt, std::uint64_t post_number, std::uint64_t follower_count);

  /// One of a post's parallel delivery streams. In each round it sends one message per node, and
  /// waits for them. The random draws repeat after 32,000 writes per post.
  Process run_fan_out_worker(PostToDeliver* post, Join<char>::Branch done);
  /// Moves the next round's entries from the post to round_writes_.
  void take_writes_of_round(PostToDeliver& post);
  /// Writes the entries of one partition within the open batch, and retries them on their own.
  Process write_timelines(PostToDeliver* post, NodeId sender, Write write,
                          Join<char>::Branch round);

  /// The sequence numbers of an author's newest stored and newest fully delivered post.
  struct Newest {
    std::uint64_t stored{};     ///< newest post in the tweet table
    std::uint64_t delivered{};  ///< newest post whose fan-out is complete
  };
  Newest newest_posts_of(std::uint64_t author) const;
  Task<Reply> follow_user(CoordinatedRequest coordinated);
  /// Removes the edge, and also the followee's posts from the home timeline if they were pushed
  /// there.
  Task<Reply> unfollow_user(CoordinatedRequest coordinated);
  /// Writes a follow edge at both users, and optionally updates the follower's timeline.
  Task<Reply> write_follow_edge(CoordinatedRequest coordinated, bool purge_timeline);

  // Timeline reads.

  /// Reads a home timeline in two steps: first its record, which lists the pushed tweet ids; then,
  /// together, those tweets and the latest pages of the pulled authors.
  Task<Reply> read_home_timeline(CoordinatedRequest coordinated);

  /// Enumerates what one page of a home timeline needs: `part(author, tweet)` for each pushed
  /// tweet, taken round-robin from the reader's followees, and `part(author, kLastPage)` for each
  /// pulled author.
  template <class Part>
  void for_each_home_timeline_tweet(std::uint64_t reader, const Part& visit_tweet);
  /// Prepares fetch_tweets() for a home timeline. Returns the number of the newest post that the
  /// reader will see.
  std::uint64_t plan_home_timeline_fetch(std::uint64_t reader, NodeId node);
  Task<Reply> read_user_timeline(CoordinatedRequest coordinated);
  Task<Reply> read_tweet(CoordinatedRequest coordinated);

  // Fetching tweets.

  /// The cache key of a tweet, or of an author's latest page.
  std::uint64_t tweet_or_page_cache_key(std::uint64_t author, std::uint64_t tweet) const;
  void append_node_cache_keys(const Request& request, std::vector<std::uint64_t>& keys);
  /// Adds a tweet or an author's latest page to the next fetch_tweets(), unless the node has it
  /// cached. Returns the number of the page's newest post, or 0 for a tweet.
  std::uint64_t add_to_fetch_plan(NodeId node, std::uint64_t author, std::uint64_t tweet);
  /// Runs `fetch`, which reads wanted_, and puts the results in the node's cache.
  Task<Reply> fetch_into_node_cache(NodeId node, Task<Reply> fetch);

  /// Reads wanted_. With `is_page_scattered`, an author's tweets may be in any partition.
  Task<Reply> fetch_tweets(CoordinatedRequest coordinated, bool is_page_scattered);

  /// Asks the front cache and coalescing for each of wanted_, and fetches their misses together.
  Task<Reply> fetch_tweets_through_caches(CoordinatedRequest coordinated);

  /// Sentinel tweet id that means the author's latest page.
  static constexpr std::uint64_t kLastPage = 0;
  /// Limit on the full batches of one post that are in flight. Without it, a post to millions of
  /// followers would starve all other posts.
  static constexpr std::uint64_t kMaxBatchesInFlight = 256;
  static constexpr Duration kRetryDelay = 10ms;

  const FeedConfig& config_;
  std::uint64_t pushed_followers_of(std::uint64_t author) const {
    return graph_.followers_among(author, rule_.user_number_limit_for_push_delivery(author));
  }
  /// The variance of the timeline writes per post. It is computed from the graph, since a run
  /// rarely draws the largest posts.
  double variance_of_fan_out() const;

  const PostClasses& post_classes_;
  const SocialGraph& graph_;
  std::optional<std::uint64_t> watched_;
  FanOutRule rule_;
  UserKeys users_;
  TweetLayout layout_;
  Table& tweets_;
  Table& timelines_;
  Table& follows_;
  Audience audience_;
  NodeFetchCache cache_;
  KeyMap<std::uint64_t> posted_;  ///< 1-based post number of each acknowledged tweet
  KeyMap<Newest> newest_;         ///< newest post numbers per author
  FeedCounts counts_;
  std::optional<std::uint64_t> followees_reader_;
  std::vector<std::uint64_t> followees_;
  std::vector<Write> round_writes_;
  // Scratch buffers of fetch_tweets(), reused so that requests do not allocate.
  std::vector<Tweets> wanted_;
  std::vector<std::pair<std::uint64_t, std::uint64_t>> fetch_order_;  ///< partition key and rows
  std::vector<Key> fetch_keys_;
  std::vector<std::uint64_t> fetch_rows_;
  std::vector<std::vector<Join<Reply>::Branch>> spare_miss_lists_;
};

}  // namespace shardsim
