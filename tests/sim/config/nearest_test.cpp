// Goal: the suggestion is the name with the smallest edit distance, and distant names are not
// suggested. Method: comparison with a naive recursive implementation.

#include "sim/config/nearest.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

namespace shardsim {
namespace {

/// Optimal string alignment by its recursive definition.
std::size_t slow_distance(std::string_view a, std::string_view b) {
  if (a.empty() || b.empty()) return a.size() + b.size();
  const std::string_view x = a.substr(0, a.size() - 1);
  const std::string_view y = b.substr(0, b.size() - 1);
  std::size_t d = std::min({slow_distance(x, b) + 1, slow_distance(a, y) + 1,
                            slow_distance(x, y) + (a.back() == b.back() ? 0 : 1)});
  if (!x.empty() && !y.empty() && a.back() == y.back() && x.back() == b.back()) {
    d = std::min(d, slow_distance(x.substr(0, x.size() - 1), y.substr(0, y.size() - 1)) + 1);
  }
  return d;
}

RC_GTEST_PROP(Nearest, ReturnsFirstCandidateWithMinEditDistance, ()) {
  const auto word_of = [](int max) {
    return rc::gen::resize(max,
                           rc::gen::container<std::string>(rc::gen::elementOf(std::string("abc"))));
  };
  const auto word = *word_of(6);
  const auto words = *rc::gen::resize(4, rc::gen::container<std::vector<std::string>>(word_of(6)));
  const std::vector<std::string_view> candidates(words.begin(), words.end());
  const auto found = most_similar_name(word, candidates);
  const std::size_t max = std::max<std::size_t>(1, word.size() / 3);
  std::size_t min_distance = max + 1;
  std::optional<std::string_view> expected;
  for (const std::string_view c : candidates) {
    const std::size_t d = slow_distance(word, c);
    if (d < min_distance && d < std::max(word.size(), c.size())) {
      min_distance = d;
      expected = c;
    }
  }
  RC_ASSERT(found == expected);
}

TEST(Nearest, SuggestsCorrectionForTypos) {
  const std::vector<std::string> known{"modulo", "ring", "jump", "rendezvous", "range"};
  EXPECT_EQ(did_you_mean("rign", known), "; did you mean \"ring\"?");
  EXPECT_EQ(did_you_mean("RING", known), "; did you mean \"ring\"?");
  EXPECT_EQ(did_you_mean("rendevouz", known), "; did you mean \"rendezvous\"?");
  EXPECT_EQ(did_you_mean("jmup", known), "; did you mean \"jump\"?");
  EXPECT_EQ(did_you_mean("maglev", known), "");
  EXPECT_EQ(did_you_mean("", known), "");
  EXPECT_EQ(did_you_mean("x", std::vector<std::string>{"y"}), "");
}

TEST(Nearest, MatchesSynonymsAndPartsOfNames) {
  const std::vector<std::string> known{"get", "put", "real", "read_quorum", "virtual_nodes"};
  EXPECT_EQ(did_you_mean("read", known), "; did you mean \"get\"?");
  EXPECT_EQ(did_you_mean("Virtual Nodes", known), "; did you mean \"virtual_nodes\"?");
  EXPECT_EQ(did_you_mean("quorum", known), "; did you mean \"read_quorum\"?");
}

TEST(NearestPath, SuggestsPathOfMisplacedSetting) {
  const std::vector<std::string> paths{
      "/cluster/nodes",           "/cluster/node/servers",          "/cluster/classes/#/count",
      "/workload/keys/count",     "/store/placement/virtual_nodes", "/store/replication/commit",
      "/lab/<index>/latency/p99", "/ops/<operation>/latency/p99",   "/ops/<operation>/offered"};
  const auto found = [&](std::string_view written) {
    return std::string{nearest_path(written, paths).value_or("none")};
  };
  EXPECT_EQ(found("/nodes"), "/cluster/nodes");
  EXPECT_EQ(found("/store/nodes"), "/cluster/nodes");
  EXPECT_EQ(found("/cluster/nodse"), "/cluster/nodes");
  EXPECT_EQ(found("/store/vnodes"), "/store/placement/virtual_nodes");
  EXPECT_EQ(found("/count"), "/workload/keys/count") << "settings inside lists are not suggested";
  EXPECT_EQ(found("/cluster/classes/#/cuont"), "/cluster/classes/#/count");
  EXPECT_EQ(found("/ops/get/p99"), "/ops/<operation>/latency/p99");
  EXPECT_EQ(found("/comment"), "none")
      << "a setting under another parent must match within one edit";
}

}  // namespace
}  // namespace shardsim
