#include "models/feed/feed_config.h"

#include <array>

namespace shardsim {

void FeedConfig::describe(Fields& settings) {
  settings.role(SettingRole::workload, {"followers", "graph", "watch", "users", "retention"});
  static constexpr std::array<Option, 3> kBy{
      {{"user", "by author"},
       {"tweet", "by the hash of the tweet id"},
       {"time", "by time bucket, as with time-ordered ids"}}};
  static constexpr std::array<Option, 4> kFanOut{
      {{"write", "fan-out on write: push each post to all followers' timelines"},
       {"read", "fan-out on read: pull the followees' posts for each timeline read"},
       {"hybrid", "fan-out on read for celebrities (see threshold), on write for all others"},
       {"rates",
        "push to followers who read often relative to the author's post rate; the others pull"}}};
  settings.choice("partition_by", partition_by, kBy, "Partition key of the tweet table.");
  settings.field("time_bucket", time_bucket, "Length of a time bucket, with partitioning by time.",
                 {Duration{1'000'000'000}, Duration::max()});
  settings.choice("fan_out", fan_out, kFanOut,
                  "Fan-out strategy: how posts reach their author's followers.");
  settings.field(
      "threshold", threshold,
      "With \"hybrid\", authors with more followers than this (celebrities) use fan-out on read.");
  settings.field(
      "reads_per_post", reads_per_post,
      "With \"rates\", posts are pushed to followers with at least this many timeline reads "
      "per post of the author. Total work is lowest at the cost of writing one timeline entry "
      "divided by the cost of pulling one author's posts.",
      {0, 1'000'000});
  settings.field(
      "active", active,
      "Fraction of users, the most active first, who have a materialized home timeline. The "
      "others use fan-out on read.",
      {0, 1, true});
  settings.field("batch", batch,
                 "Maximum timelines per fan-out message to a node. Twitter used 4,000; 1: one "
                 "message per follower.",
                 {1, UINT16_MAX});
  settings.field(
      "cache", cache,
      "TTL of each node's cache of tweets and latest user pages (8,192 entries). With a cache, "
      "any node serves these reads. 0: no cache.");
  settings.field("page", page, "Tweets per timeline page.", {1, 1'000});
  settings.field("timeline_length", timeline_length, "Maximum entries that a home timeline stores.",
                 {1, 1'000'000});
  settings.field("entry_size", entry_size,
                 "Size of an entry in a home timeline, with the database's overhead. The default "
                 "holds the ids of a tweet and its author, and flags.",
                 {Bytes{1}, Bytes{1'000'000}});
  settings.field("retention", retention,
                 "The run begins with the tweets of this period, at the normal rate of `post`. "
                 "Unset: one page per user, or /workload/data_size.",
                 {Duration{1'000'000}, std::chrono::hours{24 * 36500}});
  settings.field(
      "most_followed", most_followed,
      "Lossy timelines, as at Bluesky: a user who follows more accounts than this receives a "
      "random subset of their posts, which caps the timeline's write rate at that of a user with "
      "this many followees. Posts of the most followed accounts still arrive. 0: no limit.");
  settings.object(
      "followers",
      "Power-law distribution of follower counts; the most active users have the most followers. "
      "Post rates come from /workload/keys/distribution, by default Zipf with exponent 0.24: with "
      "two million users a post reaches about 60 followers, against 75 at Twitter.",
      [this](Fields& own) {
        own.field("exponent", followers.exponent,
                  "Power-law exponent: the share of users with n followers is proportional to "
                  "n^-exponent. If unset, it is solved for where ./mean needs another.",
                  {1.5, 10});
        own.field("most", followers.most,
                  "Followers of the most followed user, as a fraction of all users.", {0, 1, true});
        own.field("mean", followers.mean, "Mean followers per user; 0: derived from `most`.",
                  {0, 1e9});
        if (followers.mean > 0)
          own.without_effect("most",
                             "the mean takes precedence (./mean); use ./celebrity to fix both");
      });
  settings.optional_object(
      "graph", graph.on, "Follower graph from an edge list file.", [this](Fields& own) {
        own.field("file", graph.file,
                  "Edge list with one follower and followee per line, separated by a space, tab, "
                  "comma or semicolon. Lines that begin with # or % are comments.");
        // Kwak et al., What is Twitter, WWW 2010: USER, FOLLOWER
        // (anlab-kaist.github.io/traces/WWW2010).
        static constexpr std::array<Option, 3> kOrder{
            {{"follower_first", "ann bob: Ann follows Bob"},
             {"followed_first", "ann bob: Bob follows Ann, as in the Twitter graph of Kwak et al."},
             {"undirected", "ann bob: Ann and Bob follow each other"}}};
        own.choice("order", graph.order, kOrder,
                   "Direction of the edges. A symmetric Matrix Market file is always undirected.");
        if (graph.on && graph.file.empty())
          own.objection("file", "name the file that has the graph");
      });
  for (const char* setting : {"/feed/followers", "/workload/keys/count"})
    settings.supplies("graph", setting);
  settings.optional_object(
      "watch", watch.on, "One user whose delivery lag is reported in the metrics feed.watched.",
      [this](Fields& own) {
        own.field("rank", watch.rank, "The user's rank by follower count: 1 is the most followed.",
                  {1});
        own.field("name", watch.name, "The user's name in the file of /feed/graph.");
        own.start_time(
            "posts_at", watch.posts_at,
            "The first post from this time on is made by the watched user. Choose a time "
            "after the warm-up.");
        if (watch.name.empty()) return;
        own.without_effect("rank", "the name takes precedence (./name)");
        if (!graph.on) {
          own.objection("name", "users have names only in a file (/feed/graph); give a \"rank\"");
        }
      });
}

void FeedConfig::check(Objections& problems) const {
  if (partition_by != TweetsBy::time) {
    problems.without_effect("time_bucket", "tweets are not partitioned by time (./partition_by)");
  }
  if (fan_out != FanOut::hybrid) {
    problems.without_effect("threshold", "only \"hybrid\" uses a follower threshold (./fan_out)");
  }
  if (fan_out != FanOut::rates) {
    problems.without_effect("reads_per_post", "only \"rates\" uses read rates (./fan_out)");
  }
  if (fan_out == FanOut::read) {
    problems.without_effect("most_followed", "nothing is written to timelines (./fan_out)");
    problems.without_effect("batch", "nothing is written to timelines (./fan_out)");
    problems.without_effect("timeline_length", "no timeline is materialized (./fan_out)");
    problems.without_effect("active", "no timeline is materialized (./fan_out)");
  }
  if (graph.on)
    problems.without_effect("followers", "follower counts come from the graph file (./graph)");
}

std::vector<CandidateChange> FeedConfig::candidate_mitigations() {
  return {
      {"fan-out on write", {{"/feed/fan_out", R"("write")"}}},
      {"fan-out on read", {{"/feed/fan_out", R"("read")"}}},
      {"fan-out on read for celebrities", {{"/feed/fan_out", R"("hybrid")"}}},
      {"tweet cache", {{"/feed/cache", R"("1s")"}}, "timelines may be 1s stale"},
      {"tweets by user", {{"/feed/partition_by", R"("user")"}}},
      {"tweets by id", {{"/feed/partition_by", R"("tweet")"}}},
  };
}

}  // namespace shardsim
