// Goal: weighted samples add up to the full-run totals, and their confidence intervals have the
// stated coverage. Method: samples with known or independently drawn latencies; extrapolated
// counters are compared with direct multiplication.
#include "sim/metrics/samples.h"

#include <gtest/gtest.h>

#include <array>
#include <cmath>
#include <numeric>
#include <utility>

#include "sim/cluster/counters.h"
#include "sim/engine/random.h"

namespace shardsim {
namespace {

Recorder::Sample sample_of(const std::vector<Duration>& latencies, std::uint64_t failed = 0) {
  Recorder::Sample s{.operations = std::vector<OperationRecord>(1), .in_system_ns = 10};
  OperationRecord& r = s.operations[0];
  r.offered = latencies.size() + failed;
  r.ended[0] = latencies.size();
  r.ended[1] = failed;
  for (const Duration d : latencies) {
    r.latency.add(d);
    r.service_time.add(d);
    r.parts.add({}, latency_buckets::bucket_of(d));
  }
  return s;
}

TEST(SampleSums, CountsAreScaledBySampleWeight) {
  Samples all{1};
  all.add(sample_of({1ms, 2ms, 3ms}, 1), 10, 100);
  all.add(sample_of({5ms}), 1, 100);
  const OperationRecord& sum = all.weighted_sum_of_samples().operations[0];
  EXPECT_EQ(sum.completed(), 31U);
  EXPECT_EQ(sum.failed(), 10U);
  EXPECT_EQ(sum.offered, 41U);
  EXPECT_EQ(sum.latency.count(), sum.completed());
  EXPECT_EQ(sum.parts.count(), sum.completed());
  EXPECT_EQ(all.unweighted_request_count(), 5U);
  EXPECT_DOUBLE_EQ(all.weighted_sum_of_samples().in_system_ns, 110);
}

TEST(SampleSums, ScalingRoundsTheTotalRatherThanEachHistogramBucket) {
  Samples all{1};
  std::vector<Duration> apart;
  for (int i = 1; i <= 1000; ++i) apart.push_back(i * 1ms);
  all.add(sample_of(apart), 1.4, 1);
  EXPECT_EQ(all.weighted_sum_of_samples().operations[0].completed(), 1400U);
}

// 200 trials of 40 samples with 500 exponential latencies each. The 95% confidence interval covers
// the true percentile in 190 trials on average, and in fewer than 176 with probability 1e-4.
TEST(SampleErrors, ConfidenceIntervalCoversTruePercentile) {
  const RandomStream stream{1, Purpose::service};
  std::uint64_t draw = 0;
  const double truth = -std::log(0.05);
  int covered = 0;
  constexpr int kTimes = 200;
  for (int t = 0; t < kTimes; ++t) {
    Samples all{1};
    for (int s = 0; s < 40; ++s) {
      std::vector<Duration> latencies;
      for (int i = 0; i < 500; ++i) {
        const double ms = exponential(stream.bits({.request = draw++}).a);
        latencies.push_back(Duration{static_cast<std::int64_t>(ms * 1e6) + 1});
      }
      all.add(sample_of(latencies), 100, 1);
    }
    const double found =
        seconds(*all.weighted_sum_of_samples().operations[0].latency.percentile(0.95)) * 1e3;
    const std::optional<double> error = all.percentile_error(all.all_operation_indexes(), 0.95);
    ASSERT_TRUE(error);
    covered += std::abs(truth / found - 1) <= *error ? 1 : 0;
  }
  EXPECT_GE(covered, 176);
}

// 200 pairs of runs without time sampling, all with the same load. The confidence interval of one
// covers the percentile of the other in about 186 pairs (20 segments estimate a variance to within
// a third), and in fewer than 165 with probability below 1e-5.
TEST(SampleErrors, ConfidenceIntervalOfUnsampledRunCoversPercentileOfIndependentRun) {
  const RandomStream stream{2, Purpose::service};
  std::uint64_t draw = 0;
  int covered = 0;
  for (int t = 0; t < 200; ++t) {
    std::array<Samples, 2> spans{Samples{1}, Samples{1}};
    for (Samples& span : spans) {
      std::vector<Duration> latencies;
      std::vector<Samples::Snapshot> snapshots{{Samples::request_counts_of(OperationRecord{})}};
      for (int i = 1; i <= 5000; ++i) {
        const double ms = exponential(stream.bits({.request = draw++}).a);
        latencies.push_back(Duration{static_cast<std::int64_t>(ms * 1e6) + 1});
        if (i % 250 == 0) {
          snapshots.push_back({Samples::request_counts_of(sample_of(latencies).operations[0])});
        }
      }
      span.add(sample_of(latencies), 1, 1, std::move(snapshots));
    }
    const auto found = [](const Samples& s) {
      return seconds(*s.weighted_sum_of_samples().operations[0].latency.percentile(0.95));
    };
    const std::optional<double> error =
        spans[0].percentile_error(spans[0].all_operation_indexes(), 0.95);
    ASSERT_TRUE(error);
    covered += std::abs(found(spans[1]) / found(spans[0]) - 1) <= *error ? 1 : 0;
    // No time was skipped, so the error due to time sampling is near zero.
    EXPECT_LT(*spans[0].percentile_error(spans[0].all_operation_indexes(), 0.95,
                                         Samples::ErrorScope::of_time_left_out),
              0.01);
  }
  EXPECT_GE(covered, 165);
}

// With 70 requests, half of all runs see none above the true p99, so its interval has no upper
// bound. The samples are identical here, but the error is still that of 70 draws: the p90 lies
// between the observed p83 and p97 (0.9 ± 1.96 * sqrt(0.09 / 70)).
TEST(SampleErrors, ConfidenceIntervalsAreNoSmallerThanOrderStatisticsAllow) {
  Samples all{1};
  for (int s = 0; s < 7; ++s) {
    std::vector<Duration> latencies;
    for (int i = 1; i <= 10; ++i) latencies.push_back(i * 10ms);
    all.add(sample_of(latencies), 1000, 1);
  }
  EXPECT_TRUE(std::isinf(all.percentile_error(all.all_operation_indexes(), 0.99).value()));
  EXPECT_NEAR(all.percentile_error(all.all_operation_indexes(), 0.9).value(), 10.0 / 90, 0.02);
}

TEST(SampleErrors, SamplingErrorIsZeroIfFullySimulatedAndUnknownForOneSample) {
  Samples whole{1};
  whole.add(sample_of({1ms, 2ms, 3ms}, 1), 1, 5);
  EXPECT_EQ(whole.failure_count_relative_error(whole.all_operation_indexes()), 0.0);
  Samples one{1};
  one.add(sample_of({1ms, 2ms, 3ms}, 1), 7, 5);
  EXPECT_EQ(one.failure_count_relative_error(one.all_operation_indexes()), std::nullopt);
}

TEST(SkippedLoad, ExtrapolationOverUnsimulatedTimeNeverDecreasesCounters) {
  struct Counters {
    std::uint64_t requests{};
    std::int64_t busy_ns{};
  };
  Counters node{.requests = 100, .busy_ns = 1000};
  const std::vector<LoadCounters> all{view_struct_as_load_counters(node)};
  SkippedLoad load;
  load.extrapolate(all, 5);  // there was no sample yet
  EXPECT_EQ(node.requests, 100U);
  load.begin_sample(all);
  node = {.requests = 110, .busy_ns = 1500};
  load.end_sample(all);
  load.extrapolate(all, 0.5);
  EXPECT_EQ(node.requests, 115U);
  EXPECT_EQ(node.busy_ns, 1750);
  node.busy_ns = 9000;  // extra work from rebalancing
  load.extrapolate(all, 3);
  EXPECT_EQ(node.requests, 140U);
  EXPECT_EQ(node.busy_ns, 9000);
}

TEST(RunCounters, CountersResetAfterWarmUpUnlessExempted) {
  std::uint64_t requests = 5;
  Bytes written{700};
  std::uint64_t since_start = 9;
  RunCounters all;
  all.add(requests, written);
  all.add_without_warmup_reset([&] { return view_struct_as_load_counters(since_start); });
  EXPECT_EQ(all.load_dependent_counters().size(), 3U);
  all.end_warmup();
  EXPECT_EQ(requests, 0U);
  EXPECT_EQ(written, Bytes{});
  EXPECT_EQ(since_start, 9U);
}

}  // namespace
}  // namespace shardsim
