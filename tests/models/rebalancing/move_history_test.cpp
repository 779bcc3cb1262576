// Thrash detection: repeated and returning moves, and the fraction of moved load that was undone.
#include "models/rebalancing/move_history.h"

#include <gtest/gtest.h>

namespace shardsim {
namespace {

constexpr PartitionId kHot{3};
constexpr NodeId kA{0};
constexpr NodeId kB{1};
constexpr NodeId kC{2};

TEST(MoveHistory, DetectsRepeatedAndReturningMoves) {
  MoveHistory history{60s};
  EXPECT_FALSE(history.record_and_classify_move(kHot, kA, kB, kStart + 1s).repeated);
  const auto on = history.record_and_classify_move(kHot, kB, kC, kStart + 10s);
  EXPECT_TRUE(on.repeated);
  EXPECT_FALSE(on.returned);
  const auto back = history.record_and_classify_move(kHot, kC, kA, kStart + 20s);
  EXPECT_TRUE(back.repeated);
  EXPECT_TRUE(back.returned);
}

TEST(MoveHistory, MoveOfAnotherReplicaOrPartitionIsNotCountedAsRepeated) {
  MoveHistory history{60s};
  history.record_and_classify_move(kHot, kA, kB, kStart + 1s);
  EXPECT_FALSE(history.record_and_classify_move(kHot, kC, NodeId{7}, kStart + 2s).repeated);
  EXPECT_FALSE(history.record_and_classify_move(PartitionId{4}, kB, kA, kStart + 3s).returned);
}

TEST(MoveHistory, ForgetsMovesOlderThanTheWindow) {
  MoveHistory history{60s};
  history.record_and_classify_move(kHot, kA, kB, kStart + 1s);
  const auto back = history.record_and_classify_move(kHot, kB, kA, kStart + 61s);
  EXPECT_FALSE(back.repeated);
  EXPECT_FALSE(back.returned);
  EXPECT_TRUE(history.moved_within(kHot, 10s, kStart + 70s));
  EXPECT_FALSE(history.moved_within(kHot, 10s, kStart + 71s));
  EXPECT_FALSE(history.moved_within(PartitionId{99}, 10s, kStart));
}

TEST(MoveHistory, UndoneLoadFractionIsOneForBackAndForthMovesAndZeroForOneWayMoves) {
  MoveHistory trend{60s};
  EXPECT_EQ(trend.undone_load_transfer_fraction(), 0);
  for (int i = 0; i < 10; ++i) trend.record_load_transfer(kA, kB, 0.1);
  EXPECT_EQ(trend.undone_load_transfer_fraction(), 0);
  MoveHistory oscillation{60s};
  for (int i = 0; i < 10; ++i) {
    oscillation.record_load_transfer(kA, kB, 0.25);
    oscillation.record_load_transfer(kB, kA, 0.25);
  }
  EXPECT_EQ(oscillation.undone_load_transfer_fraction(), 1);
  // 4 units move one way and 1 back. Over both nodes, total variation is 10 and net change 6, so 4
  // of 10 were undone.
  MoveHistory both{60s};
  both.record_load_transfer(kA, kB, 4);
  both.record_load_transfer(kB, kA, 1);
  EXPECT_DOUBLE_EQ(both.undone_load_transfer_fraction(), 0.4);
}

}  // namespace
}  // namespace shardsim
