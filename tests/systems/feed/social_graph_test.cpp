// Goal: a graph's follower and followee lists describe the same edges, and match the power law or
// the file. Method: enumerate all edges of small graphs in both directions.
#include "models/feed/social_graph.h"

#include <gtest/gtest.h>

#include <cmath>
#include <fstream>
#include <set>
#include <string>
#include <vector>

#include "models/systems.h"
#include "sim/engine/error.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

using Edges = std::multiset<std::pair<std::uint64_t, std::uint64_t>>;

Edges edges_from_followee_lists(const SocialGraph& graph) {
  Edges edges;
  for (std::uint64_t user = 0; user < graph.users(); ++user) {
    for (std::uint64_t i = 0; i < graph.followed(user); ++i) {
      edges.emplace(user, graph.followed(user, i));
    }
  }
  return edges;
}
Edges edges_from_follower_lists(const SocialGraph& graph) {
  Edges edges;
  for (std::uint64_t user = 0; user < graph.users(); ++user) {
    for (std::uint64_t i = 0; i < graph.followers(user); ++i) {
      edges.emplace(graph.follower(user, i), user);
    }
  }
  return edges;
}

/// The first user for whom followers_among() differs from a brute-force count; graph.users() if
/// there is none.
std::uint64_t first_miscounted_user(const SocialGraph& graph) {
  for (std::uint64_t user = 0; user < graph.users(); ++user) {
    std::vector<std::uint64_t> before(graph.users() + 1);
    for (std::uint64_t i = 0; i < graph.followers(user); ++i) {
      ++before[graph.follower(user, i) + 1];
    }
    for (std::uint64_t users = 0; users <= graph.users(); ++users) {
      if (users > 0) before[users] += before[users - 1];
      if (graph.followers_among(user, users) != before[users]) return user;
    }
  }
  return graph.users();
}

// In 2012, 400 million tweets per day from 150 million users caused 345,000 timeline writes per
// second: 75 per tweet (Kleppmann, Designing data-intensive applications, chapter 1). The fan-out
// grows with the user count.
TEST(SocialGraph, DefaultFanOutPerPostMatchesTwitter) {
  const auto graph = make_power_law_follower_graph({}, 2'000'000);
  double posts = 0;
  double deliveries = 0;
  for (std::uint64_t user = 0; user < graph->users(); ++user) {
    const double share = std::pow(static_cast<double>(user + 1), -feed.key_exponent);
    posts += share;
    deliveries += share * static_cast<double>(graph->followers(user));
  }
  EXPECT_NEAR(deliveries / posts, 75, 25);
}

TEST(SocialGraph, HasConfiguredMeanFollowerCount) {
  const auto graph = make_power_law_follower_graph({.mean = 30}, 100'000);
  EXPECT_NEAR(static_cast<double>(graph->followers_of_first(graph->users())) / 1e5, 30, 0.01);
}

struct PowerLawCase {
  double exponent;
  double most;
  std::uint64_t users;
};
class PowerLaws : public testing::TestWithParam<PowerLawCase> {};
INSTANTIATE_TEST_SUITE_P(Some, PowerLaws,
                         testing::Values(PowerLawCase{2.276, 0.2, 10'000},
                                         PowerLawCase{2.1, 0.5, 1'001}, PowerLawCase{3, 1, 64},
                                         PowerLawCase{1.5, 0.01, 997}, PowerLawCase{2, 1, 1},
                                         PowerLawCase{2, 0.5, 2}));

TEST_P(PowerLaws, GeneratedGraphsMatchDegreeFormulaWithoutDuplicateEdges) {
  const auto [exponent, most, users] = GetParam();
  const auto graph = make_power_law_follower_graph({exponent, most}, users);
  ASSERT_EQ(graph->users(), users);
  std::uint64_t all = 0;
  for (std::uint64_t user = 0; user < users; ++user) {
    ASSERT_EQ(graph->followers_of_first(user), all);
    const double expected = most * static_cast<double>(users) *
                            std::pow(static_cast<double>(user + 1), -1 / (exponent - 1));
    ASSERT_EQ(graph->followers(user), static_cast<std::uint64_t>(expected + 1e-6))
        << "of user " << user;
    all += graph->followers(user);
  }
  EXPECT_EQ(graph->followers_of_first(users), all);

  const Edges edges = edges_from_followee_lists(*graph);
  EXPECT_EQ(edges, edges_from_follower_lists(*graph));
  EXPECT_EQ(edges.size(), all);
  EXPECT_EQ(std::set(edges.begin(), edges.end()).size(), all) << "somebody follows another twice";
  for (std::uint64_t user = 0; user < users; ++user) {
    EXPECT_NEAR(static_cast<double>(graph->followed(user)),
                static_cast<double>(all) / static_cast<double>(users), 1);
  }
}

TEST(PowerLaw, CumulativeFollowerCountOverUserIdsMatchesBruteForce) {
  for (const std::uint64_t users : {1U, 2U, 64U, 997U, 1'001U}) {
    const auto graph = make_power_law_follower_graph({2.1, 0.5}, users);
    EXPECT_EQ(first_miscounted_user(*graph), users);
  }
}

TEST(PowerLaw, SupportsAUserWithAHundredMillionFollowers) {
  const auto graph = make_power_law_follower_graph({2.276, 0.2}, 500'000'000);
  EXPECT_EQ(graph->followers(0), 100'000'000u);
  const std::uint64_t follower = graph->follower(0, 99'999'999);
  bool back = false;
  for (std::uint64_t i = 0; i < graph->followed(follower); ++i) {
    back = back || graph->followed(follower, i) == 0;
  }
  EXPECT_TRUE(back);
}

std::shared_ptr<const SocialGraph> graph_of(const std::string& text,
                                            EdgeOrder order = EdgeOrder::follower_first) {
  const InFreshFolder folder{"graph"};
  std::ofstream{"g.txt"} << text;
  return read_edge_list("g.txt", "g.txt", &xxhash_of_name, order);
}

TEST(EdgeList, AcceptsCommentsMixedSeparatorsAndDuplicates) {
  const auto graph =
      graph_of("# follower followed\r\nann bob\r\n\ncid\tbob\n bob , ann\nann bob\n");
  ASSERT_EQ(graph->users(), 3u);
  const std::uint64_t ann = graph->named(xxhash_of_name("ann")).value();
  const std::uint64_t bob = graph->named(xxhash_of_name("bob")).value();
  const std::uint64_t cid = graph->named(xxhash_of_name("cid")).value();
  EXPECT_FALSE(graph->named(xxhash_of_name("dan")));
  EXPECT_EQ(bob, 0u) << "he has the most followers";
  const Edges expected{{ann, bob}, {cid, bob}, {bob, ann}};
  EXPECT_EQ(edges_from_followee_lists(*graph), expected);
  EXPECT_EQ(edges_from_follower_lists(*graph), expected);
  EXPECT_EQ(first_miscounted_user(*graph), 3u);
  EXPECT_EQ(graph->followers_of_first(1), 2u);
  EXPECT_EQ(graph->followers(7), 0u);
  EXPECT_EQ(graph->followed(7), 0u);
}

TEST(EdgeList, ReadsTheTwitterGraphOfKwakEtAl) {
  // The example of anlab-kaist.github.io/traces/WWW2010: "Users 13, 14 and 15 are followers of user
  // 12. User 17 is a follower of user 16."
  const std::string text = "12\t13\n12\t14\n12\t15\n16\t17\n";
  const auto followers = [&](EdgeOrder order, const char* user) {
    const auto graph = graph_of(text, order);
    return graph->followers(graph->named(xxhash_of_name(user)).value());
  };
  EXPECT_EQ(followers(EdgeOrder::followed_first, "12"), 3u);
  EXPECT_EQ(followers(EdgeOrder::followed_first, "16"), 1u);
  EXPECT_EQ(followers(EdgeOrder::followed_first, "13"), 0u);
  EXPECT_EQ(followers(EdgeOrder::follower_first, "12"), 0u);
  EXPECT_EQ(followers(EdgeOrder::follower_first, "13"), 1u);
}

TEST(EdgeList, NumericUserNamesThatDifferInLeadingZerosAreDistinctUsers) {
  // "07" and "7" are different users, and numbers may have any length.
  const char* const names[] = {
      "0", "7", "07", "00", "33554431", "33554432", "99999999999999999999"};
  std::string text;
  for (const char* name : names) text += std::string{name} + " ann\n";
  const auto graph = graph_of(text);
  ASSERT_EQ(graph->users(), std::size(names) + 1);
  EXPECT_EQ(graph->followers(graph->named(xxhash_of_name("ann")).value()), std::size(names));
  std::set<std::uint64_t> users;
  for (const char* name : names) users.insert(graph->named(xxhash_of_name(name)).value());
  EXPECT_EQ(users.size(), std::size(names));
}

struct BadEdgeList {
  const char* name;
  const char* text;
  const char* error;
};
class EdgeLists : public testing::TestWithParam<BadEdgeList> {};
INSTANTIATE_TEST_SUITE_P(
    Bad, EdgeLists,
    testing::Values(
        BadEdgeList{"OneWord", "ann bob\n\nann\n",
                    "g.txt:3: \"ann\" is not an edge; expected two users, as in \"ann bob\""},
        BadEdgeList{"ThreeWords", "ann,bob\nbob,ann\nann,bob,7\nann,cid\n",
                    "g.txt:3: \"ann,bob,7\" is not an edge; expected two users, as in \"ann bob\""},
        BadEdgeList{"Nothing", "# nobody\n",
                    "g.txt: has no edges; expected lines such as \"ann bob\""}),
    [](const auto& i) { return i.param.name; });

TEST_P(EdgeLists, MalformedFilesAreRejectedWithLineNumber) {
  try {
    graph_of(GetParam().text);
    FAIL() << "was read";
  } catch (const UsageError& e) {
    EXPECT_STREQ(e.what(), GetParam().error);
  }
}

}  // namespace
}  // namespace shardsim
