// Goal: in-flight work is treated as right-censored, and heavy censoring gives infinite
// percentiles. Method: comparison with published survival tables, a brute-force estimator and the
// plain histogram.
#include "sim/metrics/open_times.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <utility>
#include <vector>

#include "tests/support/allocations.h"

namespace shardsim {
namespace {

using Ages = std::vector<InFlightStarts::Age>;

Histogram histogram_of(const std::vector<int>& ns) {
  Histogram h;
  for (const int t : ns) h.add(Duration{t});
  return h;
}
Ages ages_of(const std::vector<int>& ns) {
  Ages all;
  for (const int t : ns) all.push_back({Duration{t}, 1});
  return all;
}

/// A row of a survival table: the fraction that takes longer than `time`.
struct Row {
  int time;
  double survival;
};
void expect_table(const KaplanMeier& estimate, const std::vector<Row>& table, double rounding) {
  double before = 1;
  for (const Row& row : table) {
    EXPECT_EQ(estimate.percentile(1 - before + rounding), Duration{row.time});
    EXPECT_EQ(estimate.percentile(1 - row.survival - rounding), Duration{row.time});
    before = row.survival;
  }
  if (before > 0) {
    EXPECT_EQ(estimate.percentile(1 - before + rounding), kForever);
  }
}

TEST(KaplanMeier, MatchesFreireichSurvivalTable) {
  // Weeks in remission of the 21 children who got 6-mercaptopurine (Freireich et al., Blood 21,
  // 1963), as in https://rdrr.io/cran/MASS/man/gehan.html. The table is number 4.1 of Cox and
  // Oakes, Analysis of Survival Data, 1984, as the tests of the Python package "survive" have it.
  const Histogram relapsed = histogram_of({6, 6, 6, 7, 10, 13, 16, 22, 23});
  const Ages in_remission = ages_of({6, 9, 10, 11, 17, 19, 20, 25, 32, 32, 34, 35});
  expect_table(KaplanMeier{relapsed, in_remission},
               {{6, 0.8571},
                {7, 0.8067},
                {10, 0.7529},
                {13, 0.6902},
                {16, 0.6275},
                {22, 0.5378},
                {23, 0.4482}},
               1e-4);
}

TEST(KaplanMeier, MatchesBewickSurvivalTable) {
  // Bewick et al., Statistics review 12, Critical Care 8:389, 2004, table 2:
  // http://ccforum.com/content/8/5/389/table/T2
  expect_table(KaplanMeier{histogram_of({1, 1, 4, 5, 9, 22}), ages_of({6, 9})},
               {{1, 0.75}, {4, 0.625}, {5, 0.5}, {9, 0.333}, {22, 0}}, 1e-3);
}

TEST(KaplanMeier, OverloadGivesInfiniteP99) {
  // Clients send `times` times as many requests as the server can answer, so a request that is sent
  // at time t waits for (times - 1) t. The last ones would wait longest, far beyond the run's end.
  for (const double times : {1.5, 2.0, 6.0}) {
    constexpr int kRun = 1'000'000;
    Histogram ended;
    Ages open;
    for (int start = 0; start < kRun; start += 100) {
      const int takes = static_cast<int>((times - 1) * start);
      if (start + takes <= kRun) {
        ended.add(Duration{takes});
      } else {
        open.insert(open.begin(), {Duration{kRun - start}, 1});
      }
    }
    const KaplanMeier estimate{ended, open};
    EXPECT_EQ(estimate.percentile(0.99), kForever) << times;
    EXPECT_GT(estimate.never_completed_fraction(), 0.01) << times;
  }
}

/// Durations in ascending order, each with true if completed and false if censored.
using Times = std::vector<std::pair<int, bool>>;

/// The survival function at `t` by the product-limit definition, with one factor per observation.
/// Stops where the weight of a completed observation would exceed four, unless fewer than ten are
/// at risk.
double reference_survival(int t, const Times& times, std::size_t failed) {
  const auto all = static_cast<double>(times.size() + failed);
  double share = 1;
  for (std::size_t i = 0; i < times.size() && times[i].first <= t; ++i) {
    const auto left = static_cast<double>(times.size() - i + failed);
    const bool begins = i > 0 && times[i].first > times[i - 1].first;
    if (begins && left >= 10 && share * all / left > 4 + 1e-9) break;
    if (times[i].second) share *= 1 - 1 / left;
  }
  return share;
}

RC_GTEST_PROP(KaplanMeier, MatchesProductLimitDefinition, ()) {
  Times times = *rc::gen::container<Times>(
      rc::gen::pair(rc::gen::inRange(0, 256), rc::gen::arbitrary<bool>()));
  const auto failed = static_cast<std::size_t>(*rc::gen::inRange(0, 4));
  RC_PRE(!times.empty());
  // On ties, completed observations sort before censored ones.
  std::ranges::sort(times, {}, [](const auto& t) { return std::pair{t.first, !t.second}; });
  Histogram ended;
  Ages open;
  for (const auto& [ns, has_ended] : times) {
    if (has_ended) {
      ended.add(Duration{ns});
    } else {
      open.push_back({Duration{ns}, 1});
    }
  }
  const KaplanMeier estimate{ended, open, failed};
  double mean = 0;
  double before = 1;
  for (int t = 0; t < 256; ++t) {
    const double survival = reference_survival(t, times, failed);
    mean += (before - survival) * t;
    // Query the middle of each step, since rounding decides at its edges.
    if (before - survival > 1e-9) {
      RC_ASSERT(estimate.percentile(1 - (before + survival) / 2) == Duration{t});
    }
    before = survival;
  }
  RC_ASSERT(std::abs(estimate.never_completed_fraction() - before) < 1e-9);
  if (before > 1e-9) {
    RC_ASSERT(estimate.percentile(1 - before / 2) == kForever);
    RC_ASSERT(estimate.max_duration() == kForever);
  } else {
    RC_ASSERT(estimate.max_duration() == ended.max());
    RC_ASSERT(std::abs(estimate.mean_ns() - mean) < 1e-6);
  }
  // The q quantile is infinite if more than 1 - q of the observations are censored beyond the
  // longest completed one.
  const auto stuck = std::ranges::count_if(
      open, [&](const auto& o) { return ended.count() == 0 || o.at_least > ended.max(); });
  for (const double q : {0.5, 0.9, 0.99}) {
    if (static_cast<double>(stuck) > (1 - q) * static_cast<double>(times.size() + failed) + 1e-9) {
      RC_ASSERT(estimate.percentile(q) == kForever);
    }
  }
}

RC_GTEST_PROP(KaplanMeier, EqualsHistogramWithoutCensoring, ()) {
  Histogram ended;
  for (const int us : *rc::gen::container<std::vector<int>>(rc::gen::inRange(0, 1 << 30))) {
    ended.add(Duration{us} * 1000);
  }
  const auto failed = static_cast<std::uint64_t>(*rc::gen::inRange(0, 10));
  const KaplanMeier estimate{ended, {}, failed};
  for (const double q : {0.1, 0.5, 0.9, 0.99, 0.999, 0.9999, 1.0}) {
    RC_ASSERT(estimate.percentile(q) == ended.percentile(q, failed));
  }
  RC_ASSERT(estimate.mean_ns() == ended.mean_ns());
}

RC_GTEST_PROP(InFlightStarts, AgesAreAccurateToAThousandthOfTheRun, ()) {
  const auto intervals = *rc::gen::container<std::vector<std::pair<int, bool>>>(
      rc::gen::pair(rc::gen::inRange(0, 1 << 30), rc::gen::arbitrary<bool>()));
  const auto scale = *rc::gen::element(1, 1000);
  const Time now{Duration{1 << 30} * scale};
  InFlightStarts all;
  InFlightStarts others;
  std::vector<Duration> open;
  for (const auto& [start, ends] : intervals) {
    InFlightStarts& part = open.size() % 2 == 0 ? all : others;
    const Time at{Duration{start} * scale};
    part.begin(at);
    if (ends) {
      part.end(at);
    } else {
      open.push_back(now - at);
    }
  }
  all.merge(others);
  std::ranges::sort(open);
  const auto known = all.in_flight_ages(now);
  std::size_t i = open.size();
  for (const InFlightStarts::Age& age : known) i -= age.count;
  for (std::size_t left_out = 0; left_out < i; ++left_out) {
    RC_ASSERT(open[left_out] * 1000 <= now - kStart + 100ms);
  }
  for (const InFlightStarts::Age& age : known) {
    for (std::uint64_t n = 0; n < age.count; ++n, ++i) {
      RC_ASSERT(i < open.size());
      RC_ASSERT(age.at_least <= open[i]);
      RC_ASSERT((open[i] - age.at_least) * 1000 <= now - kStart + 100ms);
    }
  }
  RC_ASSERT(i == open.size());
}

TEST(Lag, RecordingLagDoesNotAllocate) {
  Lag lag;
  const std::uint64_t before = allocations();
  for (int i = 0; i < 100'000; ++i) {
    lag.begin(Time{1ms * i});
    if (i > 0) lag.end(Time{1ms * (i - 1)}, Time{1ms * i});
  }
  EXPECT_EQ(allocations() - before, 0u);
  EXPECT_EQ(lag.distribution_at(Time{100s}).max_duration(), 1ms)
      << "the last one has only just begun";
  EXPECT_EQ(lag.distribution_at(Time{200s}).percentile(0.99), 1ms);
  EXPECT_EQ(lag.distribution_at(Time{200s}).max_duration(), kForever);
}

}  // namespace
}  // namespace shardsim
