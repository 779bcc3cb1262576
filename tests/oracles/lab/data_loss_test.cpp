// Goal: the probability of data loss under simultaneous failures is right for each kind of replica
// sets. Method: compare with the exact mean of lost chunks, with deterministic cases, and with the
// closed form for disjoint groups, within 5 standard errors (significance level 6e-7).
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cmath>
#include <string>

#include "models/lab/studies.h"
#include "tests/oracles/lab/run_study.h"

namespace shardsim::lab_tests {
namespace {

nlohmann::json run_data_loss(const std::string& parameters, std::uint64_t seed = 1) {
  return answer(study::data_loss, parameters, seed);
}
double number(const nlohmann::json& m, const char* name) { return m[name].get<double>(); }

TEST(DataLoss, AllDataIsLostIfAllNodesFail) {
  for (const char* sets : {"random", "window", "copysets"}) {
    const auto m = run_data_loss(fmt::format(
        R"({{"nodes": 31, "copies_per_node": 30, "failed_fraction": 1, "trials": 3,
             "replica_sets": "{}"}})",
        sets));
    EXPECT_EQ(m["loss_probability"], 1) << sets;
    EXPECT_EQ(m["lost_chunks_mean"], 310) << sets;
    EXPECT_NEAR(number(m, "lost_chunks_expected"), 310, 1e-9) << sets;
  }
}

TEST(DataLoss, NoDataIsLostWithFewerFailuresThanReplicas) {
  for (const char* sets : {"random", "window", "copysets"}) {
    const auto m = run_data_loss(fmt::format(
        R"({{"nodes": 30, "copies_per_node": 30, "failed_fraction": 0.0667, "replica_sets": "{}"}})",
        sets));
    EXPECT_EQ(m["loss_probability"], 0) << sets;
    EXPECT_EQ(m["lost_chunks_expected"], 0) << sets;
  }
}

TEST(DataLoss, LossProbabilityAgreesWithTheClosedFormForDisjointGroups) {
  // One permutation has 20 groups of 2 nodes, and 10 of 40 nodes fail. No data are lost if these 10
  // are in different groups, which has the probability C(20, 10) 2^10 / C(40, 10).
  double safe = 1;
  for (int i = 0; i < 10; ++i) safe *= (20.0 - i) * 2 / (40.0 - i);
  const double expected = 1 - safe;
  const auto m =
      run_data_loss(R"({"nodes": 40, "replicas": 2, "copies_per_node": 400, "scatter_width": 1,
      "failed_fraction": 0.25, "trials": 20000, "replica_sets": "copysets"})");
  EXPECT_NEAR(number(m, "loss_probability"), expected,
              5 * std::sqrt(expected * (1 - expected) / 20000));
}

TEST(DataLoss, MeanLossIsIndependentOfPlacementScheme) {
  // Losses of chunks are independent between trials, but not within a trial. So the error is
  // estimated from 40 seeds.
  for (const char* sets : {"random", "window", "copysets"}) {
    double sum = 0;
    double squares = 0;
    double expected = 0;
    for (std::uint64_t seed = 1; seed <= 40; ++seed) {
      const auto m =
          run_data_loss(fmt::format(R"({{"nodes": 60, "copies_per_node": 90, "scatter_width": 4,
          "failed_fraction": 0.2, "trials": 500, "replica_sets": "{}"}})",
                                    sets),
                        seed);
      const double mean = number(m, "lost_chunks_mean");
      sum += mean;
      squares += mean * mean;
      expected = number(m, "lost_chunks_expected");
    }
    const double mean = sum / 40;
    const double error = std::sqrt((squares / 40 - mean * mean) / 39);
    // Student's t with 39 degrees of freedom: beyond 5.9 with probability 7e-7.
    EXPECT_NEAR(mean, expected, 5.9 * error) << sets;
  }
}

TEST(DataLoss, LossProbabilityIsLowerWithFewerReplicaSets) {
  const auto with = [](const std::string& sets) {
    return number(run_data_loss(R"({"nodes": 500, "copies_per_node": 300, "failed_fraction": 0.02,
        "scatter_width": 10, "trials": 2000, "replica_sets": ")" +
                                sets + "\"}"),
                  "loss_probability");
  };
  EXPECT_GT(with("random"), 2 * with("window"));
  EXPECT_GT(with("window"), 2 * with("copysets"));
}

TEST(DataLoss, RefusesContradictorySettings) {
  const auto objections = [](const std::string& p) {
    return study_with(study::data_loss, p)->objections();
  };
  EXPECT_EQ(
      objections(R"({"nodes": 2, "replicas": 3, "failed_fraction": 0.5})"),
      std::vector<std::string>{"/lab/replicas: 3 replicas on 2 nodes (/lab/nodes); at most 2"});
  EXPECT_EQ(objections(R"({"nodes": 10, "replica_sets": "window", "scatter_width": 1,
                           "failed_fraction": 0.5})"),
            std::vector<std::string>{
                "/lab/scatter_width: 1 nodes can't hold the other 2 replicas of a chunk; 2 to 9"});
  EXPECT_EQ(objections(R"({"nodes": 10, "failed_fraction": 0.01})"),
            std::vector<std::string>{"/lab/failed_fraction: 0.01 of 10 nodes is less than one; at "
                                     "least 0.1"});
}

}  // namespace
}  // namespace shardsim::lab_tests
