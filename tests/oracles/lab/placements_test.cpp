// Goal: the placement strategy comparison (lab study `placements`) agrees with theory on data
// movement, load balance and the effect of salting. Method: counts over keys are compared with
// closed forms, within 5.4 standard deviations of a binomial count. The significance level is 7e-8
// for each comparison.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <array>
#include <cmath>
#include <fstream>
#include <numeric>

#include "models/placement/slots.h"
#include "sim/engine/error.h"
#include "tests/cli/built_in.h"
#include "tests/oracles/lab/lab_run.h"

namespace shardsim {
namespace {

constexpr double kDeviations = 5.4;

double tolerance(double p, double keys) { return kDeviations * std::sqrt(p * (1 - p) / keys); }

nlohmann::json compare(const std::string& strategies, int nodes, int add, int remove,
                       double keys = 200'000, double zipf = 0) {
  return lab_metrics(fmt::format(
      R"({{"study": "placements", "keys": {}, "nodes": {}, "add": {}, "remove": {}, "zipf": {},
          "strategies": {}}})",
      keys, nodes, add, remove, zipf, strategies));
}

// Jump hash has only the imbalance of chance: 1.013 ± 0.002 for 15 million keys on 300 nodes. With
// the noise of the sample left in, it would be 1.024.
TEST(KeySampleSlow, SampledKeysGiveTheLoadsOfAllKeysWithinTheStatedError) {
  const auto run = [](const char* exact_keys, double zipf) {
    return lab_metrics(fmt::format(
        R"({{"study": "placements", "keys": "15M", "exact_keys": "{}", "nodes": 300, "zipf": {},
            "remove": 0, "strategies": ["jump", "ring"]}})",
        exact_keys, zipf));
  };
  for (const double zipf : {0.0, 0.9}) {
    const auto all = run("15M", zipf);
    const auto sampled = run("5M", zipf);
    EXPECT_EQ(all["key_sample"]["sampled"], 0);
    const double deviation = sampled["key_sample"]["load_error"].get<double>() / 1.96;
    EXPECT_GT(deviation, 0);
    for (std::size_t s = 0; s < 2; ++s) {
      const auto& exact = all["strategies"][s];
      const auto& estimate = sampled["strategies"][s];
      for (std::size_t node = 0; node < 300; ++node) {
        EXPECT_NEAR(estimate["load"]["shares"][node], exact["load"]["shares"][node],
                    kDeviations * deviation / 300);
      }
      EXPECT_NEAR(estimate["keys"]["max_over_mean"], exact["keys"]["max_over_mean"],
                  s == 0 ? 0.009 : 0.04);
      EXPECT_NEAR(estimate["add"]["keys_moved_fraction"], exact["add"]["keys_moved_fraction"],
                  tolerance(1.0 / 301, 4e6));
    }
  }
}

struct NodeCounts {
  int from;
  int to;
};
class ModuloPlacement : public testing::TestWithParam<NodeCounts> {};
INSTANTIATE_TEST_SUITE_P(NodesGrow, ModuloPlacement,
                         testing::Values(NodeCounts{10, 11}, NodeCounts{100, 101}, NodeCounts{3, 4},
                                         NodeCounts{4, 8}, NodeCounts{6, 9}),
                         [](const auto& i) {
                           return fmt::format("{}to{}", i.param.from, i.param.to);
                         });

// When the node count changes from a to b, a key stays if hash mod a = hash mod b, as for min(a, b)
// of lcm(a, b) hashes.
TEST_P(ModuloPlacement, KeepsOnlyKeysWithTheSameResidueForBothNodeCounts) {
  const auto [from, to] = GetParam();
  constexpr double kKeys = 200'000;
  const auto m = compare(R"(["modulo"])", from, to - from, 0, kKeys);
  const double expected = 1 - static_cast<double>(from) / std::lcm(from, to);
  const auto& add = m["strategies"][0]["add"];
  EXPECT_NEAR(add["keys_moved_fraction"], expected, tolerance(expected, kKeys));
  EXPECT_NEAR(add["least_fraction"], static_cast<double>(to - from) / to, 1e-6);
  // The reverse change, where the nodes that joined last leave, moves as many keys.
  const auto back = compare(R"(["modulo"])", to, 0, to - from, kKeys);
  EXPECT_NEAR(back["strategies"][0]["remove"]["keys_moved_fraction"], expected,
              tolerance(expected, kKeys));
}

// Ten partitions on twelve nodes leave two nodes empty: the others have 12/10 of the mean.
TEST(Placements, ReportsLoadImbalanceAfterMembershipChange) {
  constexpr double kKeys = 200'000;
  const auto m = compare(R"([{"strategy": "directory", "partitions": 10}])", 10, 2, 5, kKeys);
  const auto& of = m["strategies"][0];
  EXPECT_NEAR(of["add"]["max_over_mean"], 1.2, 12 * tolerance(0.1, kKeys));
  EXPECT_NEAR(of["remove"]["max_over_mean"], 1, 5 * tolerance(0.2, kKeys));
}

TEST(Placements, ConsistentHashingMovesNoKeysBetweenSurvivingNodes) {
  constexpr double kKeys = 200'000;
  const auto m = compare(R"(["jump", "rendezvous", "straw2", "memento"])", 10, 1, 3, kKeys);
  for (const auto& s : m["strategies"]) {
    const auto name = s["strategy"].get<std::string>();
    EXPECT_NEAR(s["add"]["keys_moved_fraction"], 1.0 / 11, tolerance(1.0 / 11, kKeys)) << name;
    EXPECT_NEAR(s["remove"]["keys_moved_fraction"], 0.3, tolerance(0.3, kKeys)) << name;
    EXPECT_EQ(s["add"]["moved_between_survivors_fraction"], 0) << name;
    EXPECT_EQ(s["remove"]["moved_between_survivors_fraction"], 0) << name;
    EXPECT_NEAR(s["remove"]["least_fraction"], 0.3, 1e-6) << name;
  }
}

TEST(Placements, FractionOfKeysMovedMatchesFractionOfHashSpaceMoved) {
  constexpr double kKeys = 400'000;
  const auto m =
      compare(R"(["ring", "ketama", "multi_probe", "slots", "directory", "bounded_load"])", 10, 2,
              3, kKeys);
  std::size_t exact = 0;
  for (const auto& s : m["strategies"]) {
    const auto name = s["strategy"].get<std::string>();
    for (const char* change : {"add", "remove"}) {
      const auto& c = s[change];
      if (c["exact_moved_fraction"].is_null()) continue;
      ++exact;
      const double p = c["exact_moved_fraction"];
      EXPECT_NEAR(c["keys_moved_fraction"], p, tolerance(p, kKeys) + 1e-6) << name << change;
    }
    if (s["exact_shares"]["cv"].is_null()) continue;
    // The most loaded of ten nodes: its share is about 1/10, over a mean of 1/10.
    const double peak = s["exact_shares"]["max_over_mean"];
    EXPECT_NEAR(s["keys"]["max_over_mean"], peak, 10 * tolerance(peak / 10, kKeys)) << name;
  }
  EXPECT_GE(exact, 8U) << "too few strategies report hash intervals";
}

TEST(Placements, ReportsHowManyNodesTakeOverKeysOfARemovedNode) {
  const auto m = lab_metrics(R"({"study": "placements", "keys": 20000, "nodes": 10, "remove": 1,
      "strategies": [{"strategy": "ring", "virtual_nodes": 1}, "rendezvous"]})");
  EXPECT_EQ(m["strategies"][0]["remove"]["heirs"], 1) << "the successor on the ring";
  EXPECT_EQ(m["strategies"][0]["remove"]["heaviest_heir_fraction"], 1);
  EXPECT_EQ(m["strategies"][1]["remove"]["heirs"], 9)
      << "every other node is second-ranked for some keys";
  // About 2,000 keys go to 9 new owners: a ninth each, within 6 standard errors (p = 2e-8 for all
  // 9).
  EXPECT_NEAR(m["strategies"][1]["remove"]["heaviest_heir_fraction"], 1.0 / 9,
              6 * std::sqrt(8.0 / 81 / 1800));
}

// For K uniform keys and equal shares, K cv^2 is Pearson's chi-squared with n - 1 degrees of
// freedom. For 99 degrees, 44.2 and 184.4 are the 1e-7 tail quantiles (Wilson and Hilferty, to
// 0.5%).
TEST(Placements, UniformKeysPassChiSquareTest) {
  constexpr double kKeys = 200'000;
  const auto m = compare(R"(["modulo", "jump", "rendezvous"])", 100, 0, 0, kKeys);
  for (const auto& s : m["strategies"]) {
    const double cv = s["keys"]["cv"];
    EXPECT_GT(kKeys * cv * cv, 44.2) << s["strategy"];
    EXPECT_LT(kKeys * cv * cv, 184.4) << s["strategy"];
    EXPECT_EQ(s["keys"]["cv"], s["load"]["cv"]) << "without skew the load is the keys";
  }
}

// E[cv^2] = (n - 1) S2 for even shares, S2 the sum of squared popularities; the mean of 40 seeds
// within 6 of its own standard errors, a significance level below 1e-6 (Student's t, 39 degrees of
// freedom).
TEST(Placements, SkewedLoadVarianceMatchesIdealHashes) {
  constexpr int kNodes = 100;
  constexpr int kKeys = 20'000;
  constexpr int kSeeds = 40;
  double total = 0;
  double squares = 0;
  for (int k = 1; k <= kKeys; ++k) {
    total += std::pow(k, -0.99);
    squares += std::pow(k, -2 * 0.99);
  }
  const double law = (kNodes - 1) * squares / (total * total);
  double sum = 0;
  double sum_of_squares = 0;
  for (int seed = 1; seed <= kSeeds; ++seed) {
    const auto m = lab_metrics(
        fmt::format(R"({{"study": "placements", "keys": {}, "nodes": {}, "add": 0, "remove": 0,
                        "zipf": 0.99, "strategies": ["jump"]}})",
                    kKeys, kNodes),
        static_cast<std::uint64_t>(seed));
    const double cv = m["strategies"][0]["load"]["cv"];
    sum += cv * cv;
    sum_of_squares += std::pow(cv, 4);
    // In every placement, the node of the hottest key has at least the load of this key.
    const double peak = m["strategies"][0]["load"]["max_over_mean"];
    EXPECT_GE(peak, kNodes / total * (1 - 1e-5));
    EXPECT_GE(peak, m["strategies"][0]["load"]["best"].get<double>() * (1 - 1e-5));
  }
  const double mean = sum / kSeeds;
  const double variance = (sum_of_squares / kSeeds - mean * mean) / (kSeeds - 1);
  EXPECT_NEAR(mean, law, 6 * std::sqrt(variance));
}

TEST(Placements, WeightedNodesGetKeysInProportionToWeight) {
  constexpr double kKeys = 200'000;
  const auto m = lab_metrics(R"({"study": "placements", "keys": 200000, "nodes": 4,
      "weights": [{"count": 2, "weight": 3}], "strategies": ["rendezvous"]})");
  const auto& shares = m["strategies"][0]["keys"]["shares"];
  ASSERT_EQ(shares.size(), 4U);
  for (std::size_t i = 0; i < 4; ++i) {
    const double share = i < 2 ? 3.0 / 8 : 1.0 / 8;
    EXPECT_NEAR(shares[i], share, tolerance(share, kKeys)) << i;
  }
}

// With n = 100 nodes, 33 of a million keys have 1/(5n) of the load or more. Each of them is written
// under one of 10 salts, and a read must fetch all 10.
TEST(Placements, SaltingSpreadsHotKeysAndAmplifiesReads) {
  const auto m = lab_metrics(R"({"study": "placements", "keys": 1000000, "nodes": 100,
      "zipf": 0.99, "salt": 10, "add": 0, "remove": 0, "strategies": ["jump"]})");
  double total = 0;
  for (int k = 1; k <= 1'000'000; ++k) total += std::pow(k, -0.99);
  double head = 0;
  std::uint64_t hot = 0;
  for (int k = 1; std::pow(k, -0.99) / total >= 1.0 / 500; ++k) {
    head += std::pow(k, -0.99) / total;
    ++hot;
  }
  EXPECT_EQ(m["salted_keys"], hot);
  EXPECT_NEAR(m["reads_per_read"], 1 + 9 * head, 1e-4);
  EXPECT_NEAR(m["hot_keys"][0]["share"], 1 / total, 1e-6);
  EXPECT_NEAR(m["hot_keys"][0]["share_after_salting"], 0.1 / total, 1e-6);
  EXPECT_EQ(m["hot_keys"][0]["reads_after_salting"], 10);
  const auto& s = m["strategies"][0];
  for (const char* load : {"load", "salted_load"}) {
    double sum = 0;
    for (const double share : s[load]["shares"]) sum += share;
    EXPECT_NEAR(sum, 1, 1e-5) << load;
  }
  // Max/mean averages 7.5 before and 2.22 after salting. The hottest key alone puts 6.5 times the
  // mean on its node, and each of its salts 0.65.
  EXPECT_GT(s["load"]["max_over_mean"], 6.49);
  EXPECT_LT(s["salted_load"]["max_over_mean"], 6.49 / 2);
}

TEST(Placements, MovedDataFractionCountsEachReplicaSeparately) {
  constexpr double kKeys = 200'000;
  const auto m = lab_metrics(R"({"study": "placements", "keys": 200000, "nodes": 10, "zipf": 0,
      "replicas": 3, "strategies": ["rendezvous"]})");
  const auto& s = m["strategies"][0];
  EXPECT_NEAR(s["add"]["keys_moved_fraction"], 1.0 / 11, tolerance(1.0 / 11, kKeys));
  EXPECT_NEAR(s["remove"]["keys_moved_fraction"], 0.1, tolerance(0.1, kKeys));
}

// If a weight w of a total W is doubled, the node's share grows from w/W to 2w/(W + w). The
// difference comes from all other nodes.
TEST(Placements, WeightChangeMovesOnlyTheDifferenceInKeyShare) {
  constexpr double kKeys = 400'000;
  const auto m = lab_metrics(R"({"study": "placements", "keys": 400000, "nodes": 20, "add": 0,
      "remove": 0, "weights": [{"count": 7, "weight": 2}, {"count": 6, "weight": 3}],
      "zipf": 0, "reweight": [{"node": 0, "weight": 4}], "strategies": ["rendezvous", "straw2"]})");
  const double moved = 4.0 / 41 - 2.0 / 39;
  for (const auto& s : m["strategies"]) {
    const auto& r = s["reweight"];
    EXPECT_NEAR(r["least_fraction"], moved, 1e-6);
    EXPECT_NEAR(r["keys_moved_fraction"], moved, tolerance(moved, kKeys));
    EXPECT_NEAR(r["load_moved_fraction"], r["keys_moved_fraction"].get<double>(), 1e-6);
    EXPECT_EQ(r["moved_between_survivors_fraction"], 0);
    EXPECT_EQ(s["add"]["keys_moved_fraction"], 0);
    EXPECT_EQ(s["remove"]["least_fraction"], 0);
  }
}

// The moved load fraction weights keys by requests. Here one of two keys gets 3 of 4 requests.
TEST(Placements, ReportsRequestLoadOfMovedKeys) {
  const InFreshFolder folder{"load_moved"};
  std::ofstream{"keys.txt"} << "a\na\na\nb\n";
  bool only_one = false;
  for (std::uint64_t seed = 1; seed <= 40; ++seed) {
    const auto m = lab_metrics(R"({"study": "placements", "key_file": "keys.txt", "nodes": 2,
        "add": 2, "strategies": ["rendezvous", "jump"]})",
                               seed);
    const double keys = m["strategies"][0]["add"]["keys_moved_fraction"];
    const double load = m["strategies"][0]["add"]["load_moved_fraction"];
    if (keys == 0.5) {
      EXPECT_TRUE(load == 0.75 || load == 0.25) << load;
      only_one = true;
    } else {
      EXPECT_EQ(load, keys);
    }
    EXPECT_EQ(m["strategies"][0]["from_first"]["keys_moved_fraction"], 0);
  }
  EXPECT_TRUE(only_one) << "40 seeds, at least one with odds of a half";
}

// If another independent hash places the keys, a key keeps its node with probability 1/n.
TEST(Placements, CountsKeysMovedBySwitchingPlacementStrategy) {
  constexpr double kKeys = 200'000;
  const auto m = compare(R"(["modulo", "jump", "modulo"])", 10, 0, 0, kKeys);
  EXPECT_EQ(m["strategies"][0]["from_first"]["keys_moved_fraction"], 0);
  EXPECT_NEAR(m["strategies"][1]["from_first"]["keys_moved_fraction"], 0.9, tolerance(0.9, kKeys));
  EXPECT_NEAR(m["strategies"][1]["from_first"]["load_moved_fraction"], 0.9, tolerance(0.9, kKeys));
  EXPECT_EQ(m["strategies"][2]["from_first"]["keys_moved_fraction"], 0);
}

// With three replicas in three zones, each zone has a replica of every key, and so a third of all
// replicas.
TEST(Placements, ReplicasAreSpreadOverZonesAndRacks) {
  const auto share_of_first = [](const char* spread, int nodes_in_it) {
    const auto m = lab_metrics(fmt::format(
        R"({{"study": "placements", "keys": 20000, "nodes": 12, "replicas": 3, "zones": 3,
            "racks": 1, "zipf": 0, "add": 0, "remove": 0, "spread": "{}",
            "strategies": ["rendezvous", "ring"]}})",
        spread));
    double share = 0;
    for (int i = 0; i < nodes_in_it; ++i) {
      share += m["strategies"][0]["keys"]["shares"][3 * static_cast<std::size_t>(i)].get<double>();
    }
    return share;
  };
  EXPECT_NEAR(share_of_first("zone", 4), 1.0 / 3, 1e-6) << "exactly: nodes 0, 3, 6 and 9";
  EXPECT_NEAR(share_of_first("rack", 4), 1.0 / 3, 1e-6) << "one rack per zone";
  EXPECT_GT(std::abs(share_of_first("node", 4) - 1.0 / 3), 1e-4);
}

// With five nodes in three zones, node 2 is alone in its zone and has a replica of every key.
TEST(Placements, ImbalanceRespectsFailureDomainLowerBound) {
  const auto m = lab_metrics(
      R"({"study": "placements", "keys": 20000, "nodes": 5, "replicas": 3, "spread": "zone", "zipf": 0,
          "add": 0, "remove": 0, "strategies": ["modulo", "ring", "jump", "rendezvous", "maglev",
          "bounded_load", "slots", "directory"]})");
  for (const auto& s : m["strategies"]) {
    EXPECT_NEAR(s["keys"]["best"], 5.0 / 3, 1e-5) << s["strategy"];
    EXPECT_GE(s["keys"]["max_over_mean"], s["keys"]["best"]) << s["strategy"];
    EXPECT_GE(s["keys"]["chance"], s["keys"]["best"]) << s["strategy"];
  }
}

TEST(Placements, ReportsFractionOfNodesFarFromTheMeanKeyShare) {
  const auto m = lab_metrics(R"({"study": "placements", "keys": 1000, "nodes": 1000, "add": 0,
      "remove": 0, "strategies": [{"strategy": "ring", "virtual_nodes": 4}]})");
  const auto& exact = m["strategies"][0]["exact_shares"];
  // With 4 vnodes, a node's share / mean is Gamma(4, 1) / 4, which is more than 15% off 1 for 76.7%
  // of the nodes.
  EXPECT_NEAR(exact["out_of_balance_fraction"], 0.7673, tolerance(0.7673, 1000));
  EXPECT_LT(exact["p0_5_over_mean"], 0.5);
  EXPECT_GT(exact["p99_5_over_mean"], 2.0);
  EXPECT_LE(exact["p99_5_over_mean"], exact["max_over_mean"]);
}

class KeyFiles : public testing::Test {
 protected:
  static nlohmann::json metrics_of(const std::string& content) {
    std::ofstream{"keys.txt", std::ios::binary} << content;
    return lab_metrics(R"({"study": "placements", "key_file": "keys.txt", "nodes": 3})");
  }
  InFreshFolder folder_{"key_files"};
};

TEST_F(KeyFiles, RepeatedLinesAddToOneKeysLoad) {
  const auto m = metrics_of("a\nb\r\na\n\na\nc");
  EXPECT_EQ(m["keys"], 3);
  EXPECT_EQ(m["hot_keys"][0]["name"], "a");
  EXPECT_NEAR(m["hot_keys"][0]["share"], 0.6, 1e-6);
  EXPECT_NEAR(m["hot_keys"][2]["share"], 0.2, 1e-6);
  EXPECT_EQ(m["hot_keys"][1]["name"], "b") << "ties keep file order";
}

TEST_F(KeyFiles, FirstLineWithNegativeNumberIsNotMistakenForAHeader) {
  EXPECT_EQ(metrics_of("alice,-5\nbob,2\n")["keys"], 2);
  EXPECT_EQ(metrics_of("key,requests\nalice,5\nbob,2\n")["keys"], 2) << "below a header";
}

TEST_F(KeyFiles, KeysMayContainArbitraryBytes) {
  const auto m = metrics_of("a\bb\na\bc\na\n\xff\xfe\n\xff\xfd\n");
  EXPECT_EQ(m["keys"], 5) << "control characters and invalid UTF-8 are significant";
}

// Redis puts all keys of a tenant into one slot, by the CRC-16 of the tag. The first of three
// masters has the slots 0 to 5460, the second those up to 10922. Without tags, 10,000 keys would be
// even to within 5%.
TEST_F(KeyFiles, KeysWithHashTagsArePlacedAsInRedis) {
  std::string content;
  std::array<double, 3> shares{};
  for (int tenant = 0; tenant < 50; ++tenant) {
    const std::uint32_t slot = crc16_xmodem(fmt::format("tenant{}", tenant)) % 16384U;
    shares[slot <= 5460 ? 0 : slot <= 10922 ? 1 : 2] += 0.02;
    for (int i = 0; i < 200; ++i) content += fmt::format("{{tenant{}}}:{}\n", tenant, i);
  }
  std::ofstream{"keys.txt"} << content;
  const auto m = lab_metrics(R"({"study": "placements", "key_file": "keys.txt", "nodes": 3,
      "strategies": ["jump", "slots", "jump"]})");
  for (std::size_t i = 0; i < 3; ++i) {
    EXPECT_NEAR(m["strategies"][1]["keys"]["shares"][i], shares[i], 1e-6) << i;
  }
  EXPECT_GT(m["strategies"][1]["keys"]["max_over_mean"], 1.1);
  EXPECT_EQ(m["strategies"][2]["keys"], m["strategies"][0]["keys"]) << "each has its own hash";
}

TEST_F(KeyFiles, FileWithoutKeysIsRejected) {
  for (const char* empty : {"", "\n\n"}) {
    try {
      metrics_of(empty);
      FAIL() << "an empty key file was accepted";
    } catch (const UsageError& e) {
      EXPECT_STREQ(e.what(), "keys.txt: the file has no keys; expected one key per line");
    }
  }
}

}  // namespace
}  // namespace shardsim
