// Goal: the probabilities of stale reads agree with theory, and the delays with the published
// distributions. Method: writes with exponential delays, which have a closed form, within 5
// standard errors; quorums that overlap; quantiles of the delays that were derived analytically.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cmath>
#include <string>

#include "models/lab/studies.h"
#include "tests/oracles/lab/run_study.h"

namespace shardsim::lab_tests {
namespace {

constexpr double kTrials = 200'000;

nlohmann::json staleness(const std::string& parameters) {
  return answer(study::quorum_staleness,
                fmt::format(R"({{"trials": {}, {}}})", kTrials, parameters));
}

TEST(QuorumStaleness, StaleReadProbabilityAgreesWithTheClosedFormForExponentialWriteDelays) {
  // A write reaches each of n replicas after an exponential time with a mean of 10 ms. Other
  // messages take no time, except for read responses, which decide the replica that is read. The
  // write commits when the first replica has it. A read asks this replica with probability 1 / n.
  // Another replica has the write t later with probability 1 - e^(-t / 10 ms).
  for (const int n : {2, 3, 5}) {
    const auto m = staleness(fmt::format(
        R"("replicas": {}, "latencies": "custom", "write": {{"exponential": "10ms"}},
           "acknowledge": "0s", "read": "0s", "respond": {{"exponential": "1ms"}})",
        n));
    for (const auto& [name, ms] : {std::pair{"at_0", 0.0}, std::pair{"at_1ms", 1.0},
                                   std::pair{"at_10ms", 10.0}, std::pair{"at_100ms", 100.0}}) {
      const double p = 1.0 / n + (1 - 1.0 / n) * (1 - std::exp(-ms / 10));
      EXPECT_NEAR(m["consistent"][name].get<double>(), p,
                  5 * std::sqrt(p * (1 - p) / kTrials) + 1e-5)
          << n << " replicas, " << name;
    }
    // The minimum of n exponentials has a mean of 10 / n ms, and a median of ln 2 times that.
    const double median = 1e4 / n * std::log(2.0);
    EXPECT_NEAR(m["write_p50_us"].get<double>(), median, 5 * 1e4 / n / std::sqrt(kTrials));
  }
}

TEST(QuorumStaleness, StaleReadProbabilityIsZeroIfReadAndWriteQuorumsOverlap) {
  for (const char* latencies : {"lnkd_ssd", "lnkd_disk", "ymmr"}) {
    for (const char* coordinator : {"remote", "replica"}) {
      for (int read = 1; read <= 3; ++read) {
        for (int write = 1; write <= 3; ++write) {
          const auto m =
              answer(study::quorum_staleness,
                     fmt::format(R"({{"trials": 20000, "latencies": "{}", "coordinator": "{}",
                               "read_quorum": {}, "write_quorum": {}}})",
                                 latencies, coordinator, read, write));
          const double at_0 = m["consistent"]["at_0"].get<double>();
          if (read + write > 3) {
            EXPECT_EQ(at_0, 1) << latencies << " " << read << " " << write;
          } else {
            EXPECT_LT(at_0, 1) << latencies << " " << read << " " << write;
          }
        }
      }
    }
  }
}

TEST(QuorumStaleness, DrawsDelaysFromThePublishedDistributions) {
  // With N = 1, a write takes W + A and a read R + S. On SSD, each delay is mostly Pareto with
  // shape 10 and minimum 0.235 ms. On disk, W is Pareto with shape 1.51 or exponential with mean
  // 5.5 ms, so the median write takes about ten times as long.
  const auto ssd = staleness(R"("replicas": 1, "latencies": "lnkd_ssd")");
  const auto disk = staleness(R"("replicas": 1, "latencies": "lnkd_disk")");
  EXPECT_GT(ssd["read_p50_us"].get<double>(), 2 * 235);
  EXPECT_LT(ssd["read_p50_us"].get<double>(), 2 * 235 * std::pow(2.0, 0.1) * 1.1);
  EXPECT_NEAR(ssd["write_p50_us"].get<double>(), ssd["read_p50_us"].get<double>(), 5);
  EXPECT_GT(disk["write_p50_us"].get<double>(), 5 * ssd["write_p50_us"].get<double>());
  EXPECT_EQ(disk["read_p50_us"], ssd["read_p50_us"]) << "the same draws";
}

TEST(QuorumStaleness, OneReadInThreeIsFreshRightAfterCommitIfAReplicaCoordinates) {
  // The coordinating replica has the write immediately, and one read in three goes to it.
  const auto remote = staleness(R"("latencies": "lnkd_disk")");
  const auto replica = staleness(R"("latencies": "lnkd_disk", "coordinator": "replica")");
  EXPECT_NEAR(replica["consistent"]["at_0"].get<double>(), 1.0 / 3,
              5 * std::sqrt(2.0 / 9 / kTrials));
  EXPECT_LT(replica["consistent"]["at_0"].get<double>(), remote["consistent"]["at_0"].get<double>())
      << "it commits before any message has arrived";
}

}  // namespace
}  // namespace shardsim::lab_tests
