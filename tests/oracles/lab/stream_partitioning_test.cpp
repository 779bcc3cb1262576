// Goal: messages go to the workers that their scheme chooses, and the maximum worker load matches
// the papers. Method: closed forms within the sampling error of the messages. The papers' rule for
// the number of choices is compared with results of an independent program.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cmath>
#include <string>
#include <vector>

#include "models/lab/studies.h"
#include "models/placement/choices.h"
#include "tests/oracles/lab/run_study.h"
#include "workloads/zipf.h"

namespace shardsim::lab_tests {
namespace {

constexpr double kMessages = 200'000;

nlohmann::json partitioned(const std::string& scheme, int workers, double zipf,
                           const std::string& more = "") {
  return answer(study::stream_partitioning,
                fmt::format(R"({{"scheme": "{}", "workers": {}, "zipf": {}, "keys": 10000,
                                 "messages": 200000 {}}})",
                            scheme, workers, zipf, more));
}

/// The sampling tolerance for n times the measured share of a key whose true share is p: 5 standard
/// deviations (significance level 6e-7).
double sampling_error(double n, double p) { return 5 * n * std::sqrt(p * (1 - p) / kMessages); }

TEST(StreamPartitioning, UnderKeyGroupingAKeyHasOneWorker) {
  const auto m = partitioned("key_grouping", 50, 1.4);
  const double p1 = workloads::Zipf{10'000, 1.4}.probability_of_rank(0);
  EXPECT_EQ(m["choices"], 1);
  EXPECT_EQ(m["memory"]["states"], m["memory"]["keys"]);
  EXPECT_NEAR(m["max_over_mean_floor"].get<double>(), 50 * p1, 1e-4);
  EXPECT_GE(m["max_over_mean"].get<double>(), 50 * p1 - sampling_error(50, p1));
  EXPECT_NEAR(m["imbalance"].get<double>(), m["max_over_mean"].get<double>() / 50 - 0.02, 1e-6);
}

TEST(StreamPartitioning, TwoChoicesHalveHottestKeyLoadPerWorker) {
  const auto m = partitioned("partial_key_grouping", 50, 1.4);
  const double p1 = workloads::Zipf{10'000, 1.4}.probability_of_rank(0);
  // The two workers of the hottest key end with half of its messages each, since they soon have
  // more load than all others and get nothing else.
  EXPECT_NEAR(m["max_over_mean"].get<double>(), 25 * p1, sampling_error(25, p1) + 0.01);
  EXPECT_LE(m["memory"]["states_per_key"].get<double>(), 2);
  EXPECT_GT(m["memory"]["states"], m["memory"]["keys"]);
}

TEST(StreamPartitioning, TwoIndependentHashesMayPickTheSameWorker) {
  // If the only key draws its two workers independently from two, both are the same with
  // probability 1/2. If they must be distinct, this never happens.
  const auto hottest = [](const std::string& distinct, std::uint64_t seed) {
    return answer(study::stream_partitioning,
                  fmt::format(R"({{"workers": 2, "keys": 1, "messages": 1000, "distinct": {}}})",
                              distinct),
                  seed)["max_over_mean"]
        .get<double>();
  };
  int coincide = 0;
  for (std::uint64_t seed = 1; seed <= 40; ++seed) {
    EXPECT_EQ(hottest("true", seed), 1);
    coincide += hottest("false", seed) == 2 ? 1 : 0;
  }
  // Binomial(40, 1/2) is outside of 5 to 35 with probability 2e-7.
  EXPECT_GE(coincide, 5);
  EXPECT_LE(coincide, 35);
}

TEST(StreamPartitioning, MoreChoicesForHotKeysBalanceLoad) {
  for (const char* scheme : {"d_choices", "w_choices"}) {
    const auto m = partitioned(scheme, 50, 2.0);
    EXPECT_LT(m["max_over_mean"].get<double>(), 1.01) << scheme;
    EXPECT_GT(m["choices"], 2) << scheme;
    EXPECT_GT(m["head"]["keys"], 0) << scheme;
  }
  EXPECT_EQ(partitioned("w_choices", 50, 2.0)["choices"], 50);
}

TEST(StreamPartitioning, KeysAboveTheFrequencyThresholdCountAsHot) {
  const workloads::Zipf zipf{10'000, 1.0};
  const auto m = partitioned("w_choices", 50, 1.0, R"(, "theta": 0.01)");
  const auto keys = m["head"]["keys"].get<std::uint64_t>();
  EXPECT_GE(zipf.probability_of_rank(keys - 1), 0.01);
  EXPECT_LT(zipf.probability_of_rank(keys), 0.01);
  EXPECT_NEAR(m["head"]["messages_share"].get<double>(),
              zipf.top_ranks_probability(static_cast<double>(keys)), 1e-5);
  const auto tiny = study_with(study::stream_partitioning, R"({"theta": 1e-9, "workers": 50})");
  EXPECT_EQ(tiny->objections().size(), 1U);
}

std::uint32_t choices(std::uint32_t workers, double s) {
  const workloads::Zipf zipf{10'000, s};
  std::vector<double> head;
  while (zipf.probability_of_rank(head.size()) >= 1.0 / (5.0 * workers))
    head.push_back(zipf.probability_of_rank(head.size()));
  return compute_hot_key_choices(head, workers, 1e-4).choices;
}

TEST(HeadChoices, WorkersPerHotKeyMatchIndependentImplementation) {
  EXPECT_EQ(choices(50, 1.0), 6U);
  EXPECT_EQ(choices(100, 1.0), 12U);
  EXPECT_EQ(choices(50, 1.4), 22U);
  EXPECT_EQ(choices(100, 2.0), 95U);
}

TEST(HeadChoices, WorkersPerKeyAreTwoWithoutHotKeysAndAllForASingleKey) {
  EXPECT_EQ(compute_hot_key_choices({}, 50, 1e-4).choices, 2U);
  EXPECT_EQ(compute_hot_key_choices({1.0}, 50, 1e-4).choices, 50U);
}

}  // namespace
}  // namespace shardsim::lab_tests
