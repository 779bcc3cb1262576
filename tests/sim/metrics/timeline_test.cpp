// Goal: a timeline or heat map whose interval has doubled equals one recorded at the wider interval
// from the start. Method: both receive the same events; some sums are checked against known values.
#include "sim/metrics/timeline.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <cmath>
#include <vector>

#include "sim/metrics/recorder.h"

namespace shardsim {
namespace {

constexpr OperationId kRead{0};
constexpr OperationId kWrite{1};

RC_GTEST_PROP(Timeline, MergingTimeIntervalsEqualsRecordingAtWiderInterval, ()) {
  const auto times =
      *rc::gen::nonEmpty(rc::gen::container<std::vector<int>>(rc::gen::inRange(0, 5000)));
  Timeline narrow(2, Duration{10}, 8);
  for (const int t : times) {
    const OperationId op{static_cast<std::uint8_t>(t % 2)};
    narrow.record_offered(op, Time{Duration{t}});
    narrow.record_completed(op, Time{Duration{t}}, Time{Duration{t + 5}},
                            latency_buckets::bucket_of(Duration{t * t}));
    if (t % 3 == 0)
      narrow.record_failed(op, Time{Duration{t}}, Time{Duration{t}}, Time{Duration{t}});
  }
  Timeline wide(2, narrow.interval_duration(), 16);
  for (const int t : times) {
    const OperationId op{static_cast<std::uint8_t>(t % 2)};
    wide.record_offered(op, Time{Duration{t}});
    wide.record_completed(op, Time{Duration{t}}, Time{Duration{t + 5}},
                          latency_buckets::bucket_of(Duration{t * t}));
    if (t % 3 == 0) wide.record_failed(op, Time{Duration{t}}, Time{Duration{t}}, Time{Duration{t}});
  }
  RC_ASSERT(narrow.interval_count() <= 8u);
  RC_ASSERT(narrow.interval_count() == wide.interval_count());
  for (std::size_t row = 0; row < wide.interval_count(); ++row) {
    for (const OperationId op : {kRead, kWrite}) {
      RC_ASSERT(narrow.at(row, op).offered == wide.at(row, op).offered);
      RC_ASSERT(narrow.at(row, op).completed == wide.at(row, op).completed);
      RC_ASSERT(narrow.at(row, op).failed == wide.at(row, op).failed);
      RC_ASSERT(narrow.percentile(row, row + 1, op, 0.9) == wide.percentile(row, row + 1, op, 0.9));
    }
    RC_ASSERT(narrow.percentile(row, row + 1, 0.5) == wide.percentile(row, row + 1, 0.5));
  }
}

TEST(Timeline, PercentilesAreWithinThreePointTwoPercent) {
  Timeline t(1, 1s);
  for (std::int64_t us = 100; us <= 10'000; ++us) {
    t.record_completed(kRead, Time{1ms}, Time{1ms},
                       latency_buckets::bucket_of(Duration{us * 1000}));
  }
  for (const double q : {0.1, 0.5, 0.9, 0.99}) {
    const double exact = 1000 * (99 + q * 9901);
    const auto found = static_cast<double>(t.percentile(0, 1, kRead, q)->count());
    EXPECT_NEAR(found, exact, 0.032 * exact);
  }
  EXPECT_EQ(t.percentile(1, 5, kRead, 0.5), std::nullopt);
}

TEST(Timeline, CountsFailuresAsInfiniteLatency) {
  Timeline t(2, 1s);
  for (int i = 0; i < 98; ++i)
    t.record_completed(kRead, Time{1ms}, Time{1ms}, latency_buckets::bucket_of(1ms));
  for (int i = 0; i < 2; ++i) t.record_failed(kRead, Time{1ms}, Time{1ms}, Time{1ms});
  t.record_failed(kWrite, Time{1500ms}, Time{1500ms}, Time{1500ms});
  EXPECT_LT(t.percentile(0, 1, kRead, 0.98), 2ms);
  EXPECT_EQ(t.percentile(0, 1, kRead, 0.99), kForever);
  EXPECT_EQ(t.percentile(0, 1, kWrite, 0.5), std::nullopt);
  EXPECT_EQ(t.percentile(1, 2, 0.5), kForever);
  EXPECT_EQ(t.percentile(0, 2, 0.99), kForever) << "3 of 101 failed";
}

TEST(Timeline, MergingTimeIntervalsPreservesMaxAndMeanUtilization) {
  Timeline t(1, 1s, 2);
  t.record_utilization(kStart, Time{1s}, 0.9, 0.2);
  t.record_utilization(Time{1s}, Time{2s}, 0.5, 0.4);
  EXPECT_EQ(t.max_node_utilization(1), 0.5);
  t.record_utilization(Time{2s}, Time{2500ms}, 0.3,
                       0.1);  // needs a third row, so the interval doubles
  EXPECT_EQ(t.interval_duration(), Duration{2s});
  EXPECT_EQ(t.max_node_utilization(0), 0.9);
  EXPECT_NEAR(*t.mean_node_utilization(0), 0.3, 1e-12);
  EXPECT_NEAR(*t.mean_node_utilization(1), 0.1, 1e-12);
}

TEST(Timeline, CountsStuckRequestsAsInfiniteLatency) {
  const OperationId get{0};
  Timeline t(1, 1s, 4);
  for (int i = 0; i < 98; ++i)
    t.record_completed(get, Time{500ms}, Time{500ms}, latency_buckets::bucket_of(10ms));
  t.record_unfinished_requests(get, Time{600ms}, 5ms, 1000);  // recently started
  EXPECT_LT(t.percentile(0, 1, get, 0.99), 11ms);
  t.record_unfinished_requests(get, Time{600ms}, 1400ms, 2);
  EXPECT_EQ(t.percentile(0, 1, get, 0.99), kForever);
  EXPECT_LT(t.percentile(0, 1, get, 0.98), 11ms);
  EXPECT_EQ(t.percentile(1, 2, get, 0.99), std::nullopt);
}

TEST(Timeline, CountsOutcomeAtStartAlsoAfterItIsClosed) {
  Timeline t(1, 1s, 4);
  for (int i = 0; i < 100; ++i) t.record_offered(kRead, Time{500ms});
  for (int i = 0; i < 97; ++i)
    t.record_completed(kRead, Time{500ms}, Time{1500ms}, latency_buckets::bucket_of(1s));
  t.close();
  t.record_unfinished_requests(kRead, Time{500ms}, 1500ms, 3);
  EXPECT_EQ(t.at(0, kRead).completed, 97U);
  EXPECT_EQ(t.at(1, kRead).ended, 97U);
  EXPECT_NEAR(t.settled_percentile_us(0, kRead, 0.5), 1e6, 1e6 / 16);
  EXPECT_TRUE(std::isnan(t.settled_percentile_us(0, kRead, 0.99))) << "3% have not ended";

  for (int i = 0; i < 2; ++i) t.record_failed(kRead, Time{500ms}, Time{60s}, Time{50s});
  EXPECT_EQ(t.interval_count(), 2U);
  EXPECT_EQ(t.at(0, kRead).unfinished(), 1U);
  EXPECT_TRUE(std::isinf(t.settled_percentile_us(0, kRead, 0.99))) << "2% have failed";
}

TEST(Timeline, NextBoundaryIsEndOfCurrentInterval) {
  const Timeline t(1, 100ms);
  EXPECT_EQ(t.next_interval_boundary(kStart), Time{100ms});
  EXPECT_EQ(t.next_interval_boundary(Time{99ms}), Time{100ms});
  EXPECT_EQ(t.next_interval_boundary(Time{100ms}), Time{200ms});
}

RC_GTEST_PROP(Heatmap, MergingColumnsEqualsRecordingAtWiderColumns, ()) {
  const auto events =
      *rc::gen::nonEmpty(rc::gen::container<std::vector<std::pair<int, std::uint64_t>>>(
          rc::gen::pair(rc::gen::inRange(0, 3000), rc::gen::arbitrary<std::uint64_t>())));
  Heatmap narrow(7, 6, Duration{10});
  for (const auto& [t, position] : events) narrow.add({0, position}, Time{Duration{t}});
  Heatmap wide(7, 1000, narrow.column_duration());
  std::vector<std::uint64_t> rows(7);
  for (const auto& [t, position] : events) {
    wide.add({0, position}, Time{Duration{t}});
    ++rows[position / (UINT64_MAX / 7 + 1)];
  }
  RC_ASSERT(narrow.column_count() <= 6u);
  RC_ASSERT(narrow.column_count() == wide.column_count());
  for (std::size_t c = 0; c < wide.column_count(); ++c) {
    for (std::size_t r = 0; r < 7; ++r) {
      RC_ASSERT(narrow.column(c)[r] == wide.column(c)[r]);
      rows[r] -= narrow.column(c)[r];
    }
  }
  for (const std::uint64_t left : rows) RC_ASSERT(left == 0u);
}

TEST(Heatmap, EachRowCoversEquallyManySampledKeysEvenIfKeysAreClustered) {
  // Numeric string keys occupy only a small range of the key positions.
  std::vector<std::uint64_t> sample;
  for (std::uint64_t i = 0; i < 1000; ++i) sample.push_back((std::uint64_t{'0'} << 56) + i * i);
  Heatmap map(10, 2, Duration{10}, sample);
  for (const std::uint64_t position : sample) map.add({0, position}, kStart);
  map.add({0, 0}, kStart);
  map.add({0, UINT64_MAX}, kStart);
  for (std::size_t r = 0; r < 10; ++r) {
    EXPECT_EQ(map.column(0)[r], r == 0 || r == 9 ? 101u : 100u) << r;
  }
  EXPECT_EQ(Heatmap(10, 2, Duration{10}, std::span{sample}.first(3)).row_count(), 3u);
}

}  // namespace
}  // namespace shardsim
