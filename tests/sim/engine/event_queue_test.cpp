// Goal: events pop in (time, sequence) order. Method: the same events in a sorted container.
#include "sim/engine/event_queue.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <algorithm>
#include <set>
#include <span>
#include <vector>

namespace shardsim {
namespace {

Event pop_event(EventQueue& queue) {
  const Event e = queue.earliest_events().front();
  queue.pop_earliest();
  return e;
}

TEST(EventQueue, SimultaneousEventsPopInSchedulingOrder) {
  EventQueue queue;
  for (std::uint64_t i = 0; i < 1000; ++i) queue.push({Time{Duration{i % 3}}, i, i});
  std::uint64_t last = 0;
  Time now{};
  while (!queue.empty()) {
    const Event e = pop_event(queue);
    if (e.time == now) {
      EXPECT_TRUE(e.sequence >= last);
    } else {
      EXPECT_GT(e.time, now);
    }
    now = e.time;
    last = e.sequence;
  }
}

// So many events are pushed that the calendar queue is resized several times before the first pop.
TEST(EventQueue, KeepsOrderWhenResizedBeforeFirstPop) {
  EventQueue queue;
  std::set<std::pair<Time, std::uint64_t>> reference;
  for (std::uint64_t i = 0; i < 100'000; ++i) {
    const Event e{Time{Duration{static_cast<std::int64_t>(i * 7919 % 1'000'003)}}, i, 0};
    queue.push(e);
    reference.emplace(e.time, e.sequence);
  }
  for (const auto& earliest : reference) {
    const Event e = pop_event(queue);
    ASSERT_EQ(earliest, std::pair(e.time, e.sequence));
  }
  EXPECT_TRUE(queue.empty());
}

RC_GTEST_PROP(EventQueue, AgreesWithASortedSetUnderAnyPushesAndPops,
              (const std::vector<std::pair<std::uint8_t, bool>>& steps)) {
  EventQueue queue;
  std::multiset<std::pair<Time, std::uint64_t>> reference;
  std::uint64_t sequence = 0;
  for (const auto& [time, push] : steps) {
    if (push || queue.empty()) {
      const Event e{Time{Duration{time % 16}}, sequence++, 0};
      queue.push(e);
      reference.emplace(e.time, e.sequence);
    } else {
      const Event e = pop_event(queue);
      RC_ASSERT(*reference.begin() == std::pair(e.time, e.sequence));
      reference.erase(reference.begin());
    }
    RC_ASSERT(queue.size() == reference.size());
  }
  while (!queue.empty()) {
    const Event e = pop_event(queue);
    RC_ASSERT(*reference.begin() == std::pair(e.time, e.sequence));
    reference.erase(reference.begin());
  }
}

// Delays range from nanoseconds to hours, and events are many or few, so that the calendar queue
// resizes its slots and moves events to and from its overflow heap.
RC_GTEST_PROP(EventQueue, AgreesWithSortedSetAcrossDelayScales, ()) {
  EventQueue queue;
  std::set<std::pair<Time, std::uint64_t>> reference;
  std::uint64_t sequence = 0;
  Time now{};
  const auto phases = *rc::gen::container<std::vector<std::pair<int, int>>>(
      rc::gen::pair(rc::gen::inRange(0, 42), rc::gen::inRange(1, 400)));
  std::uint64_t random = *rc::gen::arbitrary<std::uint64_t>();
  const auto push = [&](int scale) {
    random = random * 6364136223846793005u + 1442695040888963407u;
    const Event e{now + Duration{static_cast<std::int64_t>(random >> 20 >> (43 - scale))},
                  sequence++, 0};
    queue.push(e);
    reference.emplace(e.time, e.sequence);
  };
  const auto pop = [&] {
    const auto earliest = *reference.begin();
    reference.erase(reference.begin());
    const bool announced = queue.earliest_events().front().sequence == earliest.second;
    const Event e = pop_event(queue);
    now = e.time;
    const std::span<const Event> next = queue.earliest_events();
    // RC_ASSERT allocates even if it holds, which would take most of this test's time.
    if (!announced || earliest != std::pair(e.time, e.sequence)) RC_FAIL("not the earliest event");
    const auto prefetched = next.first(std::min(next.size(), EventQueue::kAhead));
    if (!std::is_sorted(prefetched.begin(), prefetched.end()))
      RC_FAIL("the next events are not sorted");
    if (next.empty() && !reference.empty()) RC_FAIL("no next event is announced");
  };
  for (const auto& [scale, count] : phases) {
    for (int i = 0; i < count; ++i) push(scale);
    for (int i = 0; i < 3 * count; ++i) {
      pop();
      push(scale);
    }
    for (int i = 0; i < count / 2; ++i) pop();
  }
  while (!reference.empty()) pop();
  RC_ASSERT(queue.empty());
}

// One event is far ahead, followed by many unordered events in the near future. These must return
// to the calendar queue, or each would be inserted between thousands of others.
TEST(EventQueue, KeepsOrderOfBurstScheduledBeforeLateEvent) {
  EventQueue queue;
  std::set<std::pair<Time, std::uint64_t>> reference;
  std::uint64_t sequence = 0;
  const auto schedule = [&](std::int64_t ns) {
    const Event e{Time{Duration{ns}}, sequence++, 0};
    queue.push(e);
    reference.emplace(e.time, e.sequence);
  };
  schedule(900'000);
  ASSERT_EQ(queue.earliest_events().size(), 1u);
  for (std::int64_t i = 0; i < 100'000; ++i) schedule(i * 7919 % 800'009);
  for (const auto& earliest : reference) {
    const Event e = pop_event(queue);
    ASSERT_EQ(earliest, std::pair(e.time, e.sequence));
  }
  EXPECT_TRUE(queue.empty());
}

}  // namespace
}  // namespace shardsim
