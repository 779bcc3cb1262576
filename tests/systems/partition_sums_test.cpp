// Goal: each event counts exactly once in each of its windows, despite consumer failures at any
// point. Method: random streams with late events, consumer failures and lost acknowledgments are
// compared with sums over the whole stream.
#include "models/analytics/partition_sums.h"

#include <gtest/gtest.h>

#include <array>
#include <map>
#include <set>

#include "sim/engine/random.h"

namespace shardsim {
namespace {

using namespace std::chrono_literals;

class Stream {
 public:
  explicit Stream(std::uint64_t seed) : draws_(seed, Purpose::test) {}
  std::uint64_t below(std::uint64_t n) {
    return shardsim::uniform_int_below(draws_.bits({.request = next_++}).a, n);
  }

 private:
  RandomStream draws_;
  std::uint64_t next_{};
};

/// A log partition with a minimal consumer and its dashboards.
class ConsumedPartition {
 public:
  ConsumedPartition(const AnalyticsConfig& config, Duration wait)
      : sums_(config, 0, log_, partial_sums_), wait_(wait) {}

  void event(const LoggedEvent& e) { sums_.append(e); }
  void read(std::uint64_t events) {
    for (events = std::min(events, sums_.unread_event_count()); events > 0; --events) {
      const std::uint64_t begun = sums_.next_window_sum_number();
      sums_.aggregate_next_event(wait_);
      for (std::uint64_t sum = begun; sum < sums_.next_window_sum_number(); ++sum)
        open_.insert(sum);
    }
  }
  /// Writes the sums of closed windows. One in four acknowledgments is lost.
  void write(Time now, Stream& draws) {
    const Time until = sums_.unread_event_count() > 0 ? sums_.next_unread_event().stored : now;
    const Time before = sums_.watermark();
    sums_.advance_watermark(until - wait_);
    EXPECT_GE(sums_.watermark(), before);
    if (sums_.is_replaying()) return;
    for (const std::uint64_t number : std::set{open_}) {
      const WindowSum& sum = sums_.window_sum(number);
      if (sum.ends > sums_.watermark()) continue;
      const PartialSum& added = sums_.partial_sum(number);
      const auto [at, first] = dashboards_.try_emplace(number, Shown{sum, added});
      if (!first) {
        EXPECT_EQ(at->second.added.events, added.events)
            << "a window that is written never changes";
        EXPECT_EQ(at->second.added.fresh, added.fresh);
        ++rewrites_;
      }
      if (draws.below(4) == 0) continue;
      sums_.mark_window_sum_written(number);
      open_.erase(number);
    }
  }
  void discard_sums_and_rewind_log() { sums_.discard_sums_and_rewind_log(); }

  bool done() const { return open_.empty() && sums_.unread_event_count() == 0; }
  struct Shown {
    WindowSum sum{};
    PartialSum added{};
  };
  const std::map<std::uint64_t, Shown>& dashboards() const { return dashboards_; }
  std::uint64_t rewrites() const { return rewrites_; }

 private:
  EventLog log_;
  PartialSums partial_sums_;
  PartitionSums sums_;
  Duration wait_;
  std::set<std::uint64_t> open_;
  std::map<std::uint64_t, Shown> dashboards_;
  std::uint64_t rewrites_{};
};

struct Windows {
  const char* name;
  Duration window;
  Duration wait;
};
class PartitionSumsOf : public testing::TestWithParam<Windows> {};
INSTANTIATE_TEST_SUITE_P(Every, PartitionSumsOf,
                         testing::Values(Windows{"Tumbling", 10ms, 0ms},
                                         Windows{"TumblingWithAllowedLateness", 10ms, 15ms},
                                         Windows{"Sliding", 50ms, 0ms},
                                         Windows{"SlidingWithAllowedLateness", 50ms, 15ms}),
                         [](const auto& i) { return i.param.name; });

TEST_P(PartitionSumsOf, WindowSumsCountEachEventOnceInEachOfItsWindows) {
  AnalyticsConfig config;
  config.pane = 10ms;
  config.window = GetParam().window;
  std::uint64_t rewrites = 0;
  std::uint64_t late = 0;
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    Stream draws{seed};
    ConsumedPartition partition{config, GetParam().wait};
    std::map<std::uint64_t, std::uint64_t> sent;  // by client
    Time now = kStart + 1s;
    for (int step = 0; step < 400; ++step) {
      now += Duration{static_cast<std::int64_t>(draws.below(2'000'000))};
      const std::uint64_t client = draws.below(3) + 1;
      const auto delay =
          static_cast<std::int64_t>(draws.below(5) == 0 ? draws.below(40'000'000) : 0);
      partition.event({.client = client, .time = now - Duration{delay}, .stored = now});
      ++sent[client];
      if (draws.below(3) == 0) partition.read(draws.below(8));
      if (draws.below(5) == 0) partition.write(now, draws);
      if (draws.below(40) == 0) partition.discard_sums_and_rewind_log();
    }
    while (!partition.done()) {
      now += 1s;
      partition.read(1'000);
      partition.write(now, draws);
    }
    std::map<std::uint64_t, std::uint64_t> counted;
    std::map<std::uint64_t, std::uint64_t> in_windows;
    for (const auto& [number, shown] : partition.dashboards()) {
      counted[shown.sum.client] += shown.added.fresh;
      in_windows[shown.sum.client] += shown.added.events;
      late += shown.sum.late ? 1 : 0;
    }
    EXPECT_EQ(counted, sent) << seed;
    for (auto& [client, events] : sent) events *= config.panes_per_window();
    EXPECT_EQ(in_windows, sent) << seed;
    rewrites += partition.rewrites();
  }
  EXPECT_GT(rewrites, 100u) << "nothing was written twice";
  EXPECT_GT(late, 100u) << "nothing came late";
}

TEST(PartitionSums, FreshnessLagIsMeasuredFromFirstEventOfTheWindowsNewestPane) {
  AnalyticsConfig config;
  config.pane = 10ms;
  config.window = 30ms;
  EventLog log;
  PartialSums partial_sums;
  PartitionSums sums{config, 0, log, partial_sums};
  for (const Time time : {kStart + 100ms, kStart + 110ms}) {
    sums.append({.client = 1, .time = time, .stored = time});
    sums.aggregate_next_event(0ms);
  }
  ASSERT_EQ(sums.next_window_sum_number(), 4u);  // the second event is in two windows of the first
  EXPECT_EQ(sums.window_sum(0).first, kStart + 100ms);
  EXPECT_EQ(sums.window_sum(1).first, kStart + 110ms);
  EXPECT_EQ(sums.partial_sum(1).events, 2u);
}

TEST(PartitionSums, LogReplayStartsAtFirstEventWhoseSumWasNotWritten) {
  AnalyticsConfig config;
  config.pane = 10ms;
  EventLog log;
  PartialSums partial_sums;
  PartitionSums sums{config, 0, log, partial_sums};
  const auto event = [&](std::uint64_t client, Time time) {
    sums.append({.client = client, .time = time, .stored = time});
    sums.aggregate_next_event(0ms);
  };
  event(1, kStart + 100ms);
  event(2, kStart + 100ms);
  event(2, kStart + 100ms);
  ASSERT_EQ(sums.next_window_sum_number(), 2u);
  sums.mark_window_sum_written(0);
  EXPECT_EQ(sums.discard_sums_and_rewind_log(), 2u);
  EXPECT_TRUE(sums.is_replaying());
  EXPECT_EQ(sums.partial_sum(1).events, 0u);
  sums.aggregate_next_event(0ms);
  sums.aggregate_next_event(0ms);
  EXPECT_EQ(sums.next_window_sum_number(), 2u);
  EXPECT_FALSE(sums.is_replaying());
  EXPECT_EQ(sums.partial_sum(1).events, 2u);
  sums.mark_window_sum_written(1);
  EXPECT_EQ(sums.discard_sums_and_rewind_log(), 0u);
}

TEST(PartitionSums, WindowSumsAreIndependentAcrossPartitions) {
  AnalyticsConfig config;
  EventLog log;
  PartialSums partial_sums;
  std::array partitions{PartitionSums{config, 0, log, partial_sums},
                        PartitionSums{config, 1, log, partial_sums}};
  for (PartitionSums& sums : partitions) {
    sums.append({.client = 1, .time = kStart, .stored = kStart});
    sums.aggregate_next_event(0ms);
  }
  partitions[0].mark_window_sum_written(0);
  EXPECT_EQ(partitions[1].discard_sums_and_rewind_log(), 1u);
  partitions[1].aggregate_next_event(0ms);
  EXPECT_EQ(partitions[1].partial_sum(0).events, 1u);
}

TEST(PartitionSums, WindowsOfAllClientsEndAtTheSameTimeUnlessStaggered) {
  for (const bool staggered : {false, true}) {
    AnalyticsConfig config;
    config.staggered = staggered;
    EventLog log;
    PartialSums added;
    PartitionSums sums{config, 0, log, added};
    std::set<Time> ends;
    for (std::uint64_t client = 1; client <= 10; ++client) {
      sums.append(
          {.client = client, .id = client, .time = kStart + 1500ms, .stored = kStart + 1500ms});
      sums.aggregate_next_event(0ns);
      ends.insert(sums.window_sum(client - 1).ends);
    }
    if (staggered) {
      EXPECT_EQ(ends.size(), 10U);
    } else {
      EXPECT_EQ(ends, std::set{kStart + 2s});
    }
  }
}

}  // namespace
}  // namespace shardsim
