// Goal: a shared value is computed once while there is room for it. Method: counts the calls of the
// computation. Nothing is random, so there are no false positives.
#include "sim/engine/shared_values.h"

#include <gtest/gtest.h>

#include <atomic>
#include <stdexcept>
#include <thread>
#include <vector>

namespace shardsim {
namespace {

/// The texts that were computed while those of `wanted` were asked for in turn.
std::string computed_texts(SharedValues<std::string>& values,
                           const std::vector<std::string>& wanted) {
  std::string computed;
  for (const std::string& text : wanted) {
    const auto compute = [&] {
      computed += text;
      return std::make_shared<std::string>(text);
    };
    EXPECT_EQ(*values.get(text, compute), text);
  }
  return computed;
}

TEST(SharedValues, DropsTheLeastRecentlyUsedValue) {
  SharedValues<std::string> values{2};
  EXPECT_EQ(computed_texts(values, {"a", "b", "a", "c", "a", "b"}), "abcb");
}

TEST(SharedValues, KeepsNoMoreWeightThanItsCapacity) {
  SharedValues<std::string> values{4, [](const std::string& text) { return text.size(); }};
  EXPECT_EQ(computed_texts(values, {"aa", "bb", "aa", "bb"}), "aabb");
  EXPECT_EQ(computed_texts(values, {"c", "bb", "aa"}), "caa");
  EXPECT_EQ(computed_texts(values, {"heavy", "heavy"}), "heavyheavy");
}

TEST(SharedValues, FreesTheOldValueBeforeItComputesTheNext) {
  SharedValues<int> values{1};
  const std::weak_ptr<const int> old = values.get("old", [] { return std::make_shared<int>(1); });
  ASSERT_FALSE(old.expired());
  EXPECT_EQ(*values.get("new", [&] { return std::make_shared<int>(old.expired() ? 2 : 3); }), 2);
}

TEST(SharedValues, ComputesAgainAfterAnError) {
  SharedValues<std::string> values{2};
  const auto fail = []() -> std::shared_ptr<std::string> { throw std::runtime_error{"bad"}; };
  EXPECT_THROW(values.get("a", fail), std::runtime_error);
  EXPECT_EQ(computed_texts(values, {"a", "a"}), "a");
}

TEST(SharedValues, ThreadsWaitForOneComputation) {
  SharedValues<int> values{1};
  std::atomic<int> computations{0};
  const auto compute = [&] {
    std::this_thread::sleep_for(std::chrono::milliseconds{20});
    return std::make_shared<int>(++computations);
  };
  std::vector<std::jthread> threads(4);
  for (std::jthread& thread : threads)
    thread = std::jthread{[&] { EXPECT_EQ(*values.get("one", compute), 1); }};
}

}  // namespace
}  // namespace shardsim
