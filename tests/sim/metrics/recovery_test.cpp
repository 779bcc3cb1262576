// Goal: the time to recover ends with an event's last miss. Method: intervals of one second that
// are written by hand, so nothing is random.
#include "sim/scenario/recovery.h"

#include <gtest/gtest.h>

#include <chrono>
#include <cmath>
#include <string_view>
#include <vector>

namespace shardsim {
namespace {

/// "x" is a second that misses, "." a healthy one, and "|" the next event.
Recovery recovery_in(std::string_view seconds, std::size_t phase = 0, double requests = 1000) {
  std::vector<JudgedInterval> intervals;
  std::size_t own = 0;
  for (const char c : seconds) {
    const std::chrono::seconds start{std::ssize(intervals)};
    if (c == '|') {
      ++own;
    } else {
      intervals.push_back({start, start + std::chrono::seconds{1}, own, requests, c == 'x'});
    }
  }
  return recovery_of_phase(intervals, phase);
}

TEST(RecoveryTime, EndsWithTheLastMiss) {
  EXPECT_EQ(recovery_in("...").time_s, 0);
  EXPECT_EQ(recovery_in("xx..x..").time_s, 5);
  EXPECT_EQ(recovery_in("xxx").time_s, HUGE_VAL);
}

TEST(RecoveryTime, LeavesOutAMissAfterFiveHealthySeconds) {
  const Recovery recovery = recovery_in("xx.....x.");
  EXPECT_EQ(recovery.time_s, 2);
  EXPECT_EQ(recovery.later_miss_s, 7);
  EXPECT_EQ(recovery_in("xx....x.").time_s, 7);
}

TEST(RecoveryTime, GoesOnAfterTheNextEventOnlyIfItStillMisses) {
  EXPECT_EQ(recovery_in("xx|x..").time_s, 3);
  EXPECT_EQ(recovery_in("xx|x..", 1).time_s, 1);
  EXPECT_EQ(recovery_in("x.|xxx").time_s, 1);
}

TEST(RecoveryTime, NeedsEnoughHealthyRequests) {
  EXPECT_EQ(recovery_in("xxxxxxxxx.", 0, 10).time_s, HUGE_VAL);
  EXPECT_EQ(recovery_in("xxxxxxx...", 0, 10).time_s, 7);
}

}  // namespace
}  // namespace shardsim
