#include "models/feed/feed_config.h"

#include <array>

namespace shardsim {

void FeedConfig::describe(Fields& f) {
  static constexpr std::array<Option, 3> kBy{
      {{"user", "a user's tweets are together"},
       {"tweet", "each tweet is on its own, by the hash of its id"},
       {"time", "tweets of the same time are together, as ids that begin with it have them"}}};
  static constexpr std::array<Option, 4> kFanOut{
      {{"write", "a post is written to the home timelines of all followers"},
       {"read", "a home timeline is gathered from those whom its reader follows"},
       {"hybrid", "the posts of the most followed are gathered, all others are written"},
       {"rates",
        "a post is written to those who read often enough for its author, others gather it"}}};
  f.choice("partition_by", partition_by, kBy, "What decides where a tweet is kept.");
  f.field("time_bucket", time_bucket, "Tweets of the same bucket of time are together.",
          {Duration{1'000'000'000}, Duration::max()});
  f.choice("fan_out", fan_out, kFanOut, "How posts come to those who follow their author.");
  f.field("threshold", threshold,
          "Who has more followers than this is read; the others' posts are written.");
  f.field(
      "reads_per_post", reads_per_post,
      "With \"rates\", a post is written to the timelines of followers who read theirs at least so "
      "often for each post of its author. The least work takes what it costs to write an entry, "
      "over what it costs to gather one author's posts.",
      {0, 1'000'000});
  f.field(
      "active", active,
      "Share of all users, the most active ones, who have a home timeline that posts are written "
      "to. The others gather theirs when they read it.",
      {0, 1, true});
  f.field("batch", batch,
          "Timelines of a partition that one message writes to, at most. Twitter's had 4,000; 1: a "
          "message for each follower.",
          {1, UINT16_MAX});
  f.field(
      "cache", cache,
      "How long nodes keep tweets and users' last pages that they have fetched for a reader: 8,192 "
      "of them each. Any node answers for these then. 0: not at all.");
  f.field("page", page, "Tweets that a read of a timeline shows.", {1, 1'000});
  f.field(
      "most_followed", most_followed,
      "Who follows more users than this gets a part of their posts alone, drawn by chance, so "
      "that no more is written to his timeline than to that of one who follows so many. "
      "Bluesky's remedy for accounts that follow everybody. Posts of the most followed reach them "
      "all the same. 0: all get all.");
  f.object(
      "followers",
      "How many followers users have: a power law, the most active the most. How often users "
      "post is up to /workload/keys/distribution: by default Zipf's law with exponent 0.24, "
      "so that a post of one of two million users has some 60 followers; at Twitter it had 75.",
      [this](Fields& own) {
        own.field("exponent", followers.exponent,
                  "Of the distribution: the share of users with n followers falls as n to the "
                  "minus this.",
                  {1.5, 10});
        own.field("most", followers.most, "Of all users, those who follow the most followed.",
                  {0, 1, true});
        own.field("mean", followers.mean,
                  "How many followers a user has on average; 0: as many as `most` gives.",
                  {0, 1e9});
        if (followers.mean > 0) own.without_effect("most", "the mean decides (./mean)");
      });
  f.optional_object("graph", graph.on, "Who follows whom, from a file.", [this](Fields& own) {
    own.field("file", graph.file,
              "A line for each that follows: the follower, whom he follows, with a blank, a tab, a "
              "comma or a semicolon between them. Lines that begin with # or % are comments.");
    // Kwak et al., What is Twitter, WWW 2010: USER, FOLLOWER
    // (anlab-kaist.github.io/traces/WWW2010).
    static constexpr std::array<Option, 2> kOrder{
        {{"follower_first", "ann bob: Ann follows Bob"},
         {"followed_first", "ann bob: Bob follows Ann, as in the Twitter graph of Kwak et al."}}};
    own.choice("order", graph.order, kOrder, "Who comes first in a line.");
    if (graph.on && graph.file.empty()) own.objection("file", "name the file that has the graph");
  });
  f.optional_object(
      "watch", watch.on, "One user, of whom the metrics feed.watched tell.", [this](Fields& own) {
        own.field("rank", watch.rank, "Who it is, by followers: 1 is the most followed.", {1});
        own.field("name", watch.name, "Who it is, as the file of /feed/graph calls him.");
        own.field("posts_at", watch.posts_at,
                  "The first post from then on is his. It should come after the warm-up.");
        if (watch.name.empty()) return;
        own.without_effect("rank", "the name decides (./name)");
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
    problems.without_effect("threshold", "only \"hybrid\" tells users apart (./fan_out)");
  }
  if (fan_out != FanOut::rates) {
    problems.without_effect("reads_per_post",
                            "only \"rates\" asks how often users read (./fan_out)");
  }
  if (fan_out == FanOut::read) {
    problems.without_effect("most_followed", "nothing is written to timelines (./fan_out)");
    problems.without_effect("batch", "nothing is written to timelines (./fan_out)");
    problems.without_effect("active", "nobody's timeline is kept (./fan_out)");
  }
  if (graph.on) problems.without_effect("followers", "the graph has them (./graph)");
}

std::vector<Remedy> FeedConfig::remedies() {
  return {
      {"fan-out on write", {{"/feed/fan_out", R"("write")"}}},
      {"fan-out on read", {{"/feed/fan_out", R"("read")"}}},
      {"fan-out on read for the most followed", {{"/feed/fan_out", R"("hybrid")"}}},
      {"nodes keep what they fetched",
       {{"/feed/cache", R"("1s")"}},
       "a timeline may be a second old"},
      {"tweets by user", {{"/feed/partition_by", R"("user")"}}},
      {"tweets by their ids", {{"/feed/partition_by", R"("tweet")"}}},
  };
}

}  // namespace shardsim
