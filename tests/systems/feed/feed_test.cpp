// Goal: every follower sees each post under every fan-out strategy, despite crashes. Method: full
// runs over a small graph, checking the metrics and the posts that each reader saw.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "models/feed/audience.h"
#include "models/feed/feed_stream.h"
#include "sim/cluster/clients.h"
#include "sim/scenario/run.h"
#include "sim/scenario/run_observer.h"
#include "sim/tools/config/config_file.h"
#include "tests/cli/built_in.h"
#include "tests/support/sanitized.h"

namespace shardsim {
namespace {

using Json = nlohmann::json;

Json feed_metrics(const std::string& feed, const std::string& rest,
                  RunObserver* observer = nullptr) {
  const std::string text =
      fmt::format(R"({{ "system": "feed", "feed": {{ {} }}, {} }})", feed, rest);
  RunOptions options;
  options.observer = observer;
  return Json::parse(
      run_scenario(config_from_text(text, "c.json", {}, built_in()).scenario(0), options).metrics);
}

std::uint64_t seeded_draw(std::uint64_t seed, std::uint64_t i, std::uint64_t n) {
  const RandomStream stream{seed, Purpose::test};
  return uniform_int_below(stream.bits({.request = i}).a, n);
}

/// Writes a graph of 100 users, skewed toward following the first ones, and a trace with one post
/// or timeline read per second.
class SmallWorld {
 public:
  SmallWorld() {
    std::ofstream graph{"graph.csv"};
    for (std::uint64_t i = 0; i < 1500; ++i) {
      const std::uint64_t follower = seeded_draw(1, i, 100);
      const std::uint64_t followed = seeded_draw(2, i, seeded_draw(3, i, 100) + 1);
      if (follower == followed) continue;
      followers[followed].insert(follower);
      graph << fmt::format("u{},u{}\n", follower, followed);
    }
    std::ofstream trace{"trace.csv"};
    trace << "time,user,what\n";
    for (std::uint64_t i = 0; i < 2000; ++i) {
      const std::uint64_t user = seeded_draw(4, i, 100);
      const bool posts = seeded_draw(5, i, 3) == 0;
      trace << fmt::format("{},u{},{}\n", i, user, posts ? "post" : "home");
      if (posts) {
        newest[user] = authors.size() + 1;
        authors.push_back(user);
      } else {
        std::uint64_t last = 0;
        for (const auto& [author, post] : newest) {
          if (followers[author].contains(user)) last = std::max(last, post);
        }
        shown.push_back(last);
      }
    }
  }
  std::map<std::uint64_t, std::set<std::uint64_t>> followers;
  std::vector<std::uint64_t> authors;  ///< the author of each post
  /// For each timeline read, the newest post that it must show.
  std::vector<std::uint64_t> shown;
  std::map<std::uint64_t, std::uint64_t> newest;
};
constexpr const char* kSmallWorld = R"("seed": 3, "duration": "2000s", "cluster": { "nodes": 7 },
  "store": { "placement": { "strategy": "modulo" } },
  "workload": { "trace": { "file": "trace.csv",
                           "columns": { "time": "time", "key": "user", "operation": "what" } } })";

bool is_operation(const Request& r, std::string_view operation) {
  return feed.operations[r.operation.index()].name == operation;
}

/// Records the newest post that each read of a home timeline showed.
class Readers final : public RunObserver {
 public:
  void offered(const Request&) override {}
  void finished(const Attempt& last, const Reply& reply, Time) override {
    if (is_operation(last.request, "home")) {
      shown.push_back(reply.version);
    }
  }
  std::vector<std::uint64_t> shown;
};

TEST(Feed, FolloweeLimitCapsWritesToOneTimeline) {
  const InFreshFolder folder{"follows_everybody"};
  std::ofstream graph{"graph.csv"};
  for (int user = 1; user <= 1000; ++user) graph << "reader," << user << '\n';
  graph.close();
  const Json m = feed_metrics(R"("graph": { "file": "graph.csv" }, "most_followed": 100)",
                              R"("duration": "4s", "cluster": { "nodes": 4 },
      "workload": { "arrivals": { "rate": "1k/s" }, "mix": { "post": 1 },
                    "keys": { "distribution": "uniform" } })")["feed"];
  // The reader gets a tenth of about 4,000 posts. The tolerance of 0.024 is five standard errors
  // (false failure rate 6e-7).
  EXPECT_NEAR(m["deliveries"].get<double>() / m["posts"].get<double>(), 0.1, 0.024);
}

// With a million equally active users, the most followed would not post without `watch`. The
// 200,000 followers mean 50,000 timeline writes of 1 us on each of four single-core nodes.
TEST(Feed, ReportsTimeForATrackedUsersPostToReachAllFollowers) {
  const auto watched = [](const std::string& feed) {
    return feed_metrics(feed, R"("duration": "2s", "cluster": { "nodes": 4, "node": { "servers": 1,
        "service": { "put": "1us", "multi_put": "1us", "write_kib": "0s", "coordinate": "0s" } } },
      "store": { "placement": "modulo",
                 "replication": { "replicas": 1, "read_quorum": 1, "write_quorum": 1 } },
      "workload": { "arrivals": { "rate": "100/s" }, "mix": { "post": 1 },
                    "keys": { "count": "1M", "distribution": "uniform" } })")["feed"]["watched"];
  };
  const Json first = watched(R"("watch": {})");
  EXPECT_EQ(first["followers"], 200'000);
  EXPECT_NEAR(first["to_all_us"].get<double>(), 52'000, 2'500);
  EXPECT_LT(watched(R"("watch": { "rank": 1000 })")["to_all_us"].get<double>(), 3'000);
  EXPECT_TRUE(watched(R"("watch": {}, "fan_out": "hybrid")")["to_all_us"].is_null());
  EXPECT_NEAR(watched(R"("watch": {}, "followers": { "mean": 30 })")["follows"].get<double>(), 30,
              1);
  EXPECT_TRUE(watched("")["followers"].is_null());
}

TEST(Feed, UserToTrackCanBeSelectedByNameFromGraphFile) {
  const InFreshFolder folder{"watched"};
  std::ofstream{"graph.txt"} << "ann bob\nann cid\nann dan\nbob ann\ncid bob\ndan bob\n";
  const Json ann = feed_metrics(R"("graph": { "file": "graph.txt" }, "watch": { "name": "ann" })",
                                R"("duration": "2s", "workload": { "arrivals": { "rate": "100/s" },
      "mix": { "post": 1 }, "keys": { "count": 1 } })")["feed"]["watched"];
  EXPECT_EQ(ann["followers"], 1);
  EXPECT_EQ(ann["follows"], 3);
  EXPECT_GT(ann["to_all_us"].get<double>(), 0);
}

TEST(Feed, TimelinesAreIdenticalUnderEveryFanOutStrategy) {
  const InFreshFolder folder{"same_feed"};
  const SmallWorld world;
  for (const char* fan_out : {"write", "read", "hybrid"}) {
    for (const char* by : {"user", "tweet", "time"}) {
      SCOPED_TRACE(fmt::format("{}, by {}", fan_out, by));
      Readers readers;
      const std::string feed = fmt::format(
          R"("graph": {{ "file": "graph.csv" }}, "fan_out": "{}", "partition_by": "{}" {})",
          fan_out, by,
          fan_out == std::string{"hybrid"} ? R"(, "threshold": 20, "cache": "100ms")" : "");
      const Json m = feed_metrics(feed, kSmallWorld, &readers);
      EXPECT_EQ(m["requests"]["failed"]["total"], 0);
      EXPECT_EQ(m["feed"]["posts"], world.authors.size());
      EXPECT_EQ(readers.shown, world.shown);
    }
  }
}

/// Checks that each timeline read shows the newest post of the reader's followees. Assumes that no
/// read overlaps a fan-out.
class TimelineChecker final : public RunObserver {
 public:
  explicit TimelineChecker(const SocialGraph& graph) : graph_(graph) {}
  void offered(const Request&) override {}
  void finished(const Attempt& last, const Reply& reply, Time) override {
    const Request& request = last.request;
    const std::uint64_t user = FeedStream::user_number_of(request);
    if (is_operation(request, "post")) newest_[user] = ++posts;
    if (!is_operation(request, "home")) return;
    std::uint64_t newest = 0;
    for (std::uint64_t i = 0; i < graph_.followed(user); ++i) {
      newest = std::max(newest, newest_[graph_.followed(user, i)]);
    }
    EXPECT_EQ(reply.version, newest) << "after " << posts << " posts, for user " << user;
    ++reads;
  }
  std::uint64_t posts{};
  std::uint64_t reads{};

 private:
  const SocialGraph& graph_;
  std::map<std::uint64_t, std::uint64_t> newest_;
};

TEST(Feed, TimelinesShowNewestPostAtEveryPushPullThreshold) {
  const InFreshFolder folder{"same_by_rates"};
  const SmallWorld world;
  const auto graph = read_edge_list("graph.csv", "graph.csv", &xxhash_of_name);
  const std::string rest = fmt::format(
      R"("seed": 3, "duration": "2000s", "cluster": {{ "nodes": 7 }},
    "store": {{ "placement": {{ "strategy": "modulo" }} }},
    "workload": {{ "arrivals": {{ "process": "constant", "rate": 1 }},
                   "keys": {{ "count": {}, "distribution": {{ "zipf": 0.8 }} }},
                   "mix": {{ "post": 0.3, "home": 0.7 }} }})",
      graph->users());
  const std::string file = R"("graph": { "file": "graph.csv" }, "fan_out": )";
  std::uint64_t all = UINT64_MAX;
  // From full push to full pull: a higher reads_per_post threshold means fewer timeline writes.
  for (const char* fan_out : {R"("write")", R"("rates", "reads_per_post": 0.5)", R"("rates")",
                              R"("rates", "reads_per_post": 5)", R"("read")"}) {
    SCOPED_TRACE(fan_out);
    TimelineChecker checker{*graph};
    const Json m = feed_metrics(file + fan_out, rest, &checker);
    EXPECT_GT(checker.posts, 500u);
    EXPECT_GT(checker.reads, 1000u);
    EXPECT_LT(m["feed"]["deliveries"], all);
    all = m["feed"]["deliveries"].get<std::uint64_t>();
  }
  EXPECT_EQ(all, 0u);
}

TEST(Feed, InactiveUsersGetNoWritesButSeeTheSamePosts) {
  const InFreshFolder folder{"active"};
  SmallWorld world;
  const auto graph = read_edge_list("graph.csv", "graph.csv", &xxhash_of_name);
  Readers readers;
  const Json m =
      feed_metrics(R"("graph": { "file": "graph.csv" }, "active": 0.3)", kSmallWorld, &readers);
  EXPECT_EQ(readers.shown, world.shown);
  std::uint64_t deliveries = 0;
  for (const std::uint64_t author : world.authors) {
    for (const std::uint64_t follower : world.followers[author]) {
      const auto user = graph->named(xxhash_of_name(fmt::format("u{}", follower)));
      deliveries += static_cast<double>(user.value()) < 0.3 * static_cast<double>(graph->users());
    }
  }
  EXPECT_EQ(m["feed"]["deliveries"], deliveries);
}

TEST(Feed, FanOutSendsOneMessagePerNode) {
  const InFreshFolder folder{"messages"};
  const SmallWorld world;
  const Json m = feed_metrics(R"("graph": { "file": "graph.csv" })", kSmallWorld);
  const Json singly = feed_metrics(R"("graph": { "file": "graph.csv" }, "batch": 1)", kSmallWorld);

  // Compute the nodes of the timelines independently, from the placement strategy.
  PlacementInput input;
  input.replicas = 3;
  input.spread = Spread::zone;
  for (std::uint32_t i = 0; i < 7; ++i) {
    input.membership.members.push_back({.node = NodeId{i}, .zone = ZoneId{i % 3}});
  }
  const auto strategies = built_in_placements();
  const auto modulo = std::ranges::find(strategies, "modulo", &PlacementStrategy::name);
  const std::unique_ptr<Placement> placement = (*modulo)->make()->build(input);
  const auto graph = read_edge_list("graph.csv", "graph.csv", &xxhash_of_name);
  const UserKeys keys{graph->users(), 3};
  std::uint64_t deliveries = 0;
  std::uint64_t messages = 0;
  for (const std::uint64_t author : world.authors) {
    const auto followers = world.followers.find(author);
    if (followers == world.followers.end()) continue;
    std::set<NodeId> nodes;
    for (const std::uint64_t follower : followers->second) {
      const auto user = graph->named(xxhash_of_name(fmt::format("u{}", follower)));
      for (const NodeId node : placement->locate(keys.key_of_user(user.value())).replicas)
        nodes.insert(node);
    }
    deliveries += followers->second.size();
    messages += nodes.size();
  }
  EXPECT_EQ(m["feed"]["deliveries"], deliveries);
  EXPECT_EQ(m["feed"]["messages"], messages);
  EXPECT_EQ(singly["feed"]["deliveries"], deliveries);
  EXPECT_EQ(singly["feed"]["messages"], 3 * deliveries);
}

TEST(Feed, DeliveriesEqualFollowerCountsInPowerLawGraph) {
  class Authors final : public RunObserver {
   public:
    void offered(const Request&) override {}
    void finished(const Attempt& last, const Reply&, Time) override {
      followers += graph->followers(FeedStream::user_number_of(last.request));
    }
    std::unique_ptr<SocialGraph> graph{make_power_law_follower_graph({2.276, 0.2}, 100'000)};
    std::uint64_t followers{};
  } authors;
  const Json m = feed_metrics(
      R"("followers": { "exponent": 2.276, "most": 0.2 })",
      R"("duration": "20s", "cluster": { "nodes": 10, "node": { "service": { "put": "1us" } } },
    "store": { "placement": { "strategy": "modulo" } },
    "workload": { "arrivals": { "process": "on_off", "rate": "100/s", "on": "5s", "off": "100s",
                                "off_ratio": 0 },
                  "keys": { "count": "100k", "distribution": { "zipf": 0.6 } },
                  "mix": { "post": 1 } })",
      &authors);
  EXPECT_EQ(m["requests"]["failed"]["total"], 0);
  EXPECT_GT(authors.followers, 20'000u) << "the most followed has posted";
  EXPECT_EQ(m["feed"]["deliveries"], authors.followers);
  EXPECT_EQ(m["feed"]["backlog"], 0);
}

/// Expected partitions touched per operation on 10 nodes.
struct FeedFanOut {
  const char* name;
  const char* feed;
  double post;
  double user;
  double tweet;
};
class TweetLayouts : public testing::TestWithParam<FeedFanOut> {};
INSTANTIATE_TEST_SUITE_P(
    Every, TweetLayouts,
    testing::Values(FeedFanOut{"ByUser", R"("partition_by": "user")", 1, 1, 1},
                    FeedFanOut{"ByTweet", R"("partition_by": "tweet")", 1, 10, 1},
                    FeedFanOut{"ByTime", R"("partition_by": "time")", 1, 10, 1}),
    [](const auto& i) { return i.param.name; });

TEST_P(TweetLayouts, RequestsTouchExpectedNumberOfPartitions) {
  const Json m = feed_metrics(
      GetParam().feed,
      R"("duration": "1s", "cluster": { "nodes": 10, "node": { "service": { "put": "1us" } } },
    "workload": { "arrivals": { "rate": "2k/s" }, "keys": { "count": "10k" },
                  "mix": { "post": 0.1, "user": 0.4, "tweet": 0.3, "follow": 0.1, "unfollow": 0.1 } })");
  const auto touched = [&](const char* op) {
    return m["ops"][op]["partitions_touched"].get<double>();
  };
  EXPECT_EQ(touched("post"), GetParam().post);
  EXPECT_EQ(touched("user"), GetParam().user);
  EXPECT_EQ(touched("tweet"), GetParam().tweet);
  EXPECT_EQ(touched("follow"), 2);
  EXPECT_EQ(touched("unfollow"), 3) << "and the reader's timeline";
  EXPECT_EQ(m["requests"]["failed"]["total"], 0);
}

/// Runs a burst of posts by users with five followers each, while nodes crash, join and leave and
/// messages are lost, followed by time to recover.
Json run_feed_with_faults(std::uint64_t seed, const std::string& feed) {
  std::uint64_t n = 0;
  const auto below = [&](std::uint64_t limit) { return seeded_draw(seed, n++, limit); };
  std::string events;
  for (int i = 0; i < 3; ++i) {
    events += fmt::format(R"({}{{ "at": "{}ms", "crash": [{}], "for": "{}ms" }})",
                          i > 0 ? ", " : "", below(1000), below(6), 100 + below(900));
  }
  if (below(2) == 0) events += fmt::format(R"(, {{ "at": "{}ms", "add_nodes": 2 }})", below(900));
  if (below(2) == 0) events += R"(, { "at": "1s", "remove": [7] })";
  const char* scheme = below(2) == 0 ? "leaderless" : "raft";
  const char* strategy = below(2) == 0 ? "ring" : "modulo";
  return feed_metrics(feed,
                      fmt::format(R"("seed": {}, "duration": "40s",
    "cluster": {{ "nodes": 8, "network": {{ "loss": {} }} }}, "events": [ {} ],
    "store": {{ "replication": {{ "scheme": "{}" }}, "placement": {{ "strategy": "{}" }} }},
    "clients": {{ "timeout": "300ms", "retries": 2 }},
    "workload": {{ "arrivals": {{ "process": "on_off", "rate": "60/s", "on": "1s", "off": "100s",
                                  "off_ratio": 0 }},
                   "keys": {{ "count": 50 }}, "mix": {{ "post": 0.8, "home": 0.2 }} }})",
                                  seed, below(2) == 0 ? "0" : "0.01", events, scheme, strategy));
}

TEST(Feed, AcknowledgedPostsReachAllFollowersDespiteFaults) {
  const InFreshFolder folder{"trouble"};
  {
    std::ofstream graph{"graph.txt"};
    for (int user = 0; user < 50; ++user) {
      for (int i = 1; i <= 5; ++i) graph << fmt::format("{} {}\n", (user + i * i) % 50, user);
    }
  }
  const std::vector<std::string> kinds{
      R"("graph": { "file": "graph.txt" })",
      R"("graph": { "file": "graph.txt" }, "batch": 1, "partition_by": "tweet")",
      R"("graph": { "file": "graph.txt" }, "fan_out": "hybrid", "partition_by": "time")"};
  constexpr std::uint64_t kRuns = kSanitized ? 10 : 40;
  std::uint64_t posts = 0;
  for (std::uint64_t seed = 1; seed <= kRuns; ++seed) {
    const Json m = run_feed_with_faults(seed, kinds[seed % kinds.size()]);
    SCOPED_TRACE(fmt::format("seed {}: {}", seed, m["feed"].dump()));
    EXPECT_EQ(m["replication"]["acknowledged_writes_lost"], 0);
    EXPECT_EQ(m["feed"]["backlog"], 0);
    EXPECT_EQ(m["feed"]["deliveries"], 5 * m["feed"]["posts"].get<std::uint64_t>());
    // Each post counts once, although clients retry after a lost reply.
    EXPECT_GE(m["feed"]["posts"], m["ops"]["post"]["completed"]);
    EXPECT_LE(m["feed"]["posts"], m["ops"]["post"]["offered"]);
    posts += m["feed"]["posts"].get<std::uint64_t>();
  }
  EXPECT_GT(posts, 30 * kRuns);
}

TEST(Feed, DeliversPostsDespiteUndetectedNodeFailure) {
  const Json m = feed_metrics(R"("fan_out": "write")", R"("duration": "6s", "warmup": "0s",
      "cluster": { "nodes": 6, "failure_detection": "1h" },
      "events": [{ "at": "100ms", "crash": [2], "for": "1h" }],
      "workload": { "keys": { "count": 1000 }, "mix": { "post": 1 },
                    "arrivals": { "process": "on_off", "rate": "2/s", "on": "1s", "off": "100s",
                                  "off_ratio": 0 } })");
  EXPECT_GT(m["feed"]["deliveries"], 0);
  EXPECT_EQ(m["feed"]["backlog"], 0);
}

TEST(Feed, GraphFileIsRelativeToConfigAndPartOfContentHash) {
  const InFreshFolder folder{"beside"};
  std::filesystem::create_directory("sub");
  std::ofstream{"sub/c.json"} << R"({ "system": "feed", "feed": { "graph": { "file": "g.txt" } },
                                      "workload": { "keys": { "count": 2 } } })";
  const auto hash = [](const char* graph) {
    std::ofstream{"sub/g.txt"} << graph;
    return load_config("sub/c.json", {}, built_in()).scenario(0).content_hash();
  };
  const std::string before = hash("ann bob\n");
  EXPECT_EQ(say({"check", "sub/c.json"}).status, 0);
  EXPECT_NE(hash("bob ann\n"), before);
  EXPECT_EQ(hash("ann bob\n"), before);
}

struct BadFeedConfig {
  const char* name;
  const char* config;
  const char* error;
};
class FeedConfigs : public testing::TestWithParam<BadFeedConfig> {};
INSTANTIATE_TEST_SUITE_P(
    Bad, FeedConfigs,
    testing::Values(
        BadFeedConfig{
            "NegativeThreshold", R"("feed": { "fan_out": "hybrid", "threshold": -1 })",
            "shardsim: error: c.json:1: /feed/threshold: -1 is not a whole number such as "
            "1000, \"10k\" or \"1G\"; at least 0\n"},
        BadFeedConfig{
            "TooFewUsers",
            R"("feed": { "graph": { "file": "g.txt" } }, "workload": { "keys": { "count": 9 } })",
            "shardsim: error: c.json:1: /workload/keys/count: 9 users, but g.txt has 2; at most as "
            "many\n"},
        BadFeedConfig{"NoFile", R"("feed": { "graph": { "file": "none.txt" } })",
                      "shardsim: error: c.json:1: /feed/graph/file: none.txt: there is no such "
                      "file\n"},
        BadFeedConfig{
            "NoName", R"("feed": { "graph": {} })",
            "shardsim: error: c.json:1: /feed/graph/file: name the file that has the graph\n"},
        BadFeedConfig{"UnknownWatchedName",
                      R"("feed": { "graph": { "file": "g.txt" }, "watch": { "name": "cid" } })",
                      "shardsim: error: c.json:1: /feed/watch/name: g.txt has no user \"cid\"; use "
                      "a name from that file\n"},
        BadFeedConfig{
            "WatchedRankTooHigh",
            R"("feed": { "graph": { "file": "g.txt" }, "watch": { "rank": 3 } })",
            "shardsim: error: c.json:1: /feed/watch/rank: there are 2 users; at most 2\n"},
        BadFeedConfig{
            "FollowerShareAboveOne", R"("feed": { "followers": { "most": 1.5 } })",
            "shardsim: error: c.json:1: /feed/followers/most: 1.5 is out of range; above 0 and "
            "at most 1\n"},
        BadFeedConfig{"RatesUnknown",
                      R"("feed": { "fan_out": "rates", "graph": { "file": "g.txt" } },
                   "workload": { "trace": { "file": "t.csv",
                                            "columns": { "time": "time", "key": "user" } } })",
                      "shardsim: error: c.json:1: /feed/fan_out: \"rates\" needs each user's read "
                      "and post rates, which this workload does not provide in advance; "
                      "\"hybrid\", or users drawn from one distribution (/workload/keys)\n"},
        BadFeedConfig{"NegativeRate", R"("feed": { "fan_out": "rates", "reads_per_post": -1 })",
                      "shardsim: error: c.json:1: /feed/reads_per_post: -1 is out of range; 0 to "
                      "1000000\n"}),
    [](const auto& i) { return i.param.name; });

TEST_P(FeedConfigs, InvalidSettingsAreRejectedWithHint) {
  const InFreshFolder folder{"bad_feed"};
  std::ofstream{"g.txt"} << "ann bob\nbob ann\n";
  std::ofstream{"t.csv"} << "time,user\n1,ann\n2,bob\n";
  std::ofstream{"c.json"} << fmt::format(R"({{ "system": "feed", {} }})", GetParam().config);
  EXPECT_EQ(say({"check", "c.json"}).err, GetParam().error);
}

// The 2,000 followers are on all six nodes. The only other post has one follower, on three.
TEST(Feed, PostReachesAllFollowersInOneMessagePerNodeUnderEveryPlacement) {
  for (const PlacementStrategy* strategy : built_in().placements) {
    const Json counts = feed_metrics(
        R"("fan_out": "write", "followers": { "most": 0.2 }, "watch": { "rank": 1, "posts_at": "0s" })",
        fmt::format(
            R"("duration": "1500ms", "cluster": {{ "nodes": 6 }}, "store": {{ "placement": "{}" }},
        "workload": {{ "arrivals": {{ "process": "constant", "rate": 1 }}, "keys": {{ "count": "10k" }},
                      "mix": {{ "post": 1 }} }})",
            strategy->name))["feed"];
    EXPECT_EQ(counts["deliveries"], 2000 + 1) << strategy->name;
    EXPECT_EQ(counts["messages"], 6 + 3) << strategy->name;
  }
}

// Adjacent slots share a node, whereas a ring's partitions alternate between the nodes.
TEST(Feed, LargePostIsDeliveredAsFastUnderAnyOrderOfPartitions) {
  const auto delivery_us = [](const char* strategy) {
    const Json lag = feed_metrics(
        R"("fan_out": "write", "followers": { "most": 0.2 }, "watch": { "rank": 1, "posts_at": "0s" })",
        fmt::format(R"("duration": "30s", "cluster": {{ "nodes": 8 }},
        "store": {{ "placement": {{ "strategy": "{}" }}, "replication": {{ "replicas": 1 }} }},
        "workload": {{ "arrivals": {{ "rate": 5 }}, "keys": {{ "count": "10M" }}, "mix": {{ "post": 1 }} }})",
                    strategy));
    return lag["feed"]["watched"]["to_all_us"].get<double>();
  };
  EXPECT_LT(delivery_us("slots"), 1.1 * delivery_us("ring"));
  EXPECT_LT(delivery_us("modulo"), 1.1 * delivery_us("ring"));
}

}  // namespace
}  // namespace shardsim
