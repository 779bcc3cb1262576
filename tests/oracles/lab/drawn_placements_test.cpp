// Goal: the chart data of the placement strategy comparison agrees with its totals. Method: the
// per-node and per-range values must sum to the values that placements_test.cpp checks against
// theory; all checks are deterministic.
#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <string>

#include "tests/oracles/lab/lab_run.h"

namespace shardsim {
namespace {

double sum(const nlohmann::json& numbers) {
  double all = 0;
  for (const auto& n : numbers) all += n.get<double>();
  return all;
}

TEST(DrawnPlacements, NodeToNodeDataFlowsSumToMovedFraction) {
  const auto m = lab_metrics(R"({"study": "placements", "keys": 20000, "nodes": 5, "add": 2,
                                 "remove": 1, "replicas": 2, "strategies": ["modulo", "ring"]})");
  for (const auto& s : m["strategies"]) {
    for (const char* change : {"add", "remove"}) {
      double moved = 0;
      double between_survivors = 0;
      for (const auto& flow : s[change]["moves"]) {
        moved += flow[2].get<double>();
        const bool survivors = change == std::string{"add"} ? flow[1] < 5 : flow[0] != 4;
        if (survivors) between_survivors += flow[2].get<double>();
      }
      EXPECT_NEAR(moved, s[change]["keys_moved_fraction"], 1e-5);
      EXPECT_NEAR(between_survivors, s[change]["moved_between_survivors_fraction"], 1e-5);
      for (const auto& part : s[change]["moved_by_place"]) {
        moved -= part[0].get<double>();
        between_survivors -= part[1].get<double>();
      }
      EXPECT_NEAR(moved, 0, 1e-5);
      EXPECT_NEAR(between_survivors, 0, 1e-5);
    }
    EXPECT_TRUE(s["each_key"].empty());
  }
}

TEST(DrawnPlacements, ListedKeysMapToTheOwnersOfTheirRingArcs) {
  const auto m = lab_metrics(R"({"study": "placements", "keys": 12, "nodes": 4,
                                 "strategies": [{"strategy": "ring", "virtual_nodes": 3}]})");
  const auto& s = m["strategies"][0];
  const auto owner = [](const nlohmann::json& arcs, const nlohmann::json& place) {
    return (
        *std::find_if(arcs.begin(), arcs.end(), [&](const auto& a) { return place <= a[0]; }))[1];
  };
  ASSERT_EQ(s["each_key"].size(), 12U);
  for (const char* change : {"add", "remove"}) {
    double moved = 0;
    for (const auto& key : s["each_key"]) {
      EXPECT_EQ(key["nodes"][0], owner(s["arcs"], key["place"]));
      EXPECT_EQ(key[change][0], owner(s[change]["arcs"], key["place"]));
      if (key[change] == key["nodes"]) continue;
      moved += 1.0 / 12;
      const auto part = static_cast<std::size_t>(256 * key["place"].get<double>());
      EXPECT_GT(s[change]["moved_by_place"][part][0], 0);
    }
    EXPECT_NEAR(moved, s[change]["keys_moved_fraction"], 1e-5);
  }
}

// Of 1,000 keys by Zipf's law with exponent 1, the k-th has 1 / (k H) of the load, H = 7.4855. With
// five nodes, a key is hot if it has 1/25 of the load: these are the first three.
TEST(DrawnPlacements, ReportHotKeyLoadBeforeAndAfterSalting) {
  const double hot = (1 + 1.0 / 2 + 1.0 / 3) / 7.4854708606;
  for (const std::string salt : {"1", "4"}) {
    const auto m = lab_metrics(R"({"study": "placements", "keys": 1000, "nodes": 5, "zipf": 1,
                                   "strategies": ["ring"], "salt": )" +
                               salt + "}");
    EXPECT_EQ(m["hot_key_count"], 3);
    EXPECT_EQ(m["salted_keys"], salt == "1" ? 0 : 3);
    for (const char* when : {"load", "salted_load"}) {
      const auto& load = m["strategies"][0][when];
      EXPECT_NEAR(sum(load["hot_shares"]), hot, 1e-5);
      for (std::size_t node = 0; node < 5; ++node) {
        EXPECT_LE(load["hot_shares"][node].get<double>(),
                  load["shares"][node].get<double>() + 1e-9);
        EXPECT_GE(load["hot_shares"][node].get<double>(), 0);
      }
    }
  }
}

}  // namespace
}  // namespace shardsim
