// Goal: processes, joins and timeouts meet their documented contracts and leak no memory however
// they end.
#include "sim/engine/process.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "sim/engine/join.h"
#include "sim/engine/permits.h"

namespace shardsim {
namespace {

Time at(std::int64_t ns) { return Time{Duration{ns}}; }

struct LineLog {
  std::vector<std::pair<Time, std::string>> lines;
};

Process answer_after(Simulation& s, Duration d, int value, Join<int>::Branch branch) {
  co_await s.delay(d);
  branch.answer(value);
}
Process refuse_after(Simulation& s, Duration d, Join<int>::Branch branch) {
  co_await s.delay(d);
  branch.refuse();
}
Process end_after(Simulation& s, Duration d, Join<int>::Branch branch) {
  co_await s.delay(d);
  static_cast<void>(branch);
}

struct Waited {
  Joined how{};
  Time when{};
  std::vector<int> answers;
};

Process wait_for(Simulation& s, std::vector<Duration> delays, std::size_t need, Duration timeout,
                 Waited& out) {
  Join<int> join{s, need};
  for (std::size_t i = 0; i < delays.size(); ++i) {
    answer_after(s, delays[i], static_cast<int>(i), join.branch());
  }
  if (timeout == Duration{0}) {
    out.how = co_await join.first();
  } else {
    out.how = co_await join.first(s.timeout_list_for(timeout));
  }
  out.when = s.now();
  out.answers.assign(join.answers().begin(), join.answers().end());
}

Process work_with_permit(Simulation& s, Permits* permits, std::vector<Time>* ends) {
  co_await permits->take();
  co_await s.delay(10ns);
  permits->give_back();
  ends->push_back(s.now());
}

TEST(Permits, SemaphorePermitsLimitConcurrency) {
  Simulation s;
  Permits permits{s, 2};
  std::vector<Time> ends;
  for (int i = 0; i < 5; ++i) work_with_permit(s, &permits, &ends);
  s.run();
  EXPECT_EQ(ends, (std::vector{at(10), at(10), at(20), at(20), at(30)}));
}

TEST(Join, ResumesAtKthOfNRepliesAndKeepsReplyOrder) {
  Simulation s;
  Waited w;
  wait_for(s, {30ns, 10ns, 20ns}, 2, 0ns, w);
  s.run();
  EXPECT_EQ(w.how, Joined::reached);
  EXPECT_EQ(w.when, at(20));
  EXPECT_EQ(w.answers, (std::vector<int>{1, 2}));
  EXPECT_EQ(s.now(), at(30)) << "the straggler ran on";
  EXPECT_EQ(s.coroutine_frame_pool().blocks_in_use(), 0u);
}

TEST(Join, ForkedProcessesKeepRunningAfterQuorumWaitTimesOut) {
  Simulation s;
  Waited w;
  wait_for(s, {30ns, 40ns}, 1, 25ns, w);
  s.run();
  EXPECT_EQ(w.how, Joined::timed_out);
  EXPECT_EQ(w.when, at(25));
  EXPECT_EQ(s.now(), at(40));
  EXPECT_EQ(s.coroutine_frame_pool().blocks_in_use(), 0u);
}

Process wait_for_refusals(Simulation& s, Waited& out) {
  Join<int> join{s, 2};
  answer_after(s, 50ns, 7, join.branch());
  refuse_after(s, 10ns, join.branch());
  refuse_after(s, 20ns, join.branch());
  out.how = co_await join.first();
  out.when = s.now();
}
TEST(Join, QuorumWaitFailsOnceTooFewBranchesCanStillReply) {
  Simulation s;
  Waited w;
  wait_for_refusals(s, w);
  s.run();
  EXPECT_EQ(w.how, Joined::refused);
  EXPECT_EQ(w.when, at(20));
}

Process wait_for_unresponsive_branches(Simulation& s, bool with_timeout, Waited& out) {
  Join<int> join{s, 1};
  end_after(s, 10ns, join.branch());
  end_after(s, 20ns, join.branch());
  if (with_timeout) {
    out.how = co_await join.first(s.timeout_list_for(100ns));
  } else {
    out.how = co_await join.first();
  }
  out.when = s.now();
}
TEST(Join, QuorumWaitIsAbandonedWhenAllBranchesEndWithoutReply) {
  Simulation s;
  Waited w;
  wait_for_unresponsive_branches(s, false, w);
  s.run();
  EXPECT_EQ(w.how, Joined::abandoned);
  EXPECT_EQ(w.when, at(20));
}
TEST(Join, QuorumWaitTimesOutIfBranchesAreUnresponsive) {
  Simulation s;
  Waited w;
  wait_for_unresponsive_branches(s, true, w);
  s.run();
  EXPECT_EQ(w.how, Joined::timed_out);
  EXPECT_EQ(w.when, at(100));
}

Process wait_for_all_of(Simulation& s, std::size_t branches, std::size_t& answers) {
  Join<int> join{s, branches};
  for (std::size_t i = 0; i < branches; ++i) {
    answer_after(s, Duration{static_cast<std::int64_t>(i)}, 1, join.branch());
  }
  co_await join.first();
  for (const int a : join.answers()) answers += static_cast<std::size_t>(a);
}
TEST(Join, StoresRepliesOfAnyNumberOfBranches) {
  Simulation s;
  for (const std::size_t branches : {16'000u, 16'384u, 17'000u, 100'000u, 17'000u}) {
    std::size_t answers = 0;
    wait_for_all_of(s, branches, answers);
    s.run();
    EXPECT_EQ(answers, branches);
    EXPECT_EQ(s.coroutine_frame_pool().blocks_in_use(), 0u);
  }
  const std::size_t reserved = s.coroutine_frame_pool().reserved_bytes();
  std::size_t answers = 0;
  wait_for_all_of(s, 90'000, answers);
  s.run();
  EXPECT_EQ(s.coroutine_frame_pool().reserved_bytes(), reserved) << "a large block is used again";
}

/// One or two of three branches end without an answer, and the last one to end completes no quorum.
Process wait_for_unreachable_quorum(Simulation& s, bool refusing, Waited& out) {
  Join<int> join{s, 2};
  end_after(s, 10ns, join.branch());
  if (refusing) {
    answer_after(s, 20ns, 1, join.branch());
    refuse_after(s, 30ns, join.branch());
  } else {
    end_after(s, 20ns, join.branch());
    answer_after(s, 30ns, 1, join.branch());
  }
  out.how = co_await join.first();
  out.when = s.now();
}
TEST(Join, QuorumWaitIsAbandonedWhenLastReplyLeavesQuorumUnmet) {
  for (const bool refusing : {false, true}) {
    Simulation s;
    Waited w;
    wait_for_unreachable_quorum(s, refusing, w);
    s.run();
    EXPECT_EQ(w.how, Joined::abandoned);
    EXPECT_EQ(w.when, at(30));
    EXPECT_EQ(s.coroutine_frame_pool().blocks_in_use(), 0u);
  }
}

RC_GTEST_PROP(Join, QuorumWaitEndsAtTheKthSmallestDelayOrTheTimeOutWhicheverIsFirst, ()) {
  const auto delays =
      *rc::gen::nonEmpty(rc::gen::container<std::vector<int>>(rc::gen::inRange(0, 20)));
  const auto need = *rc::gen::inRange<std::size_t>(1, delays.size() + 1);
  const int timeout = *rc::gen::inRange(1, 25);
  Simulation s;
  Waited w;
  std::vector<Duration> spans;
  for (const int d : delays) spans.emplace_back(d);
  wait_for(s, spans, need, Duration{timeout}, w);
  std::vector<int> sorted = delays;
  std::ranges::sort(sorted);
  const int kth = sorted[need - 1];
  s.run();
  // Simultaneous events run in scheduling order, and the branches are scheduled before the timeout.
  RC_ASSERT(w.how == (kth <= timeout ? Joined::reached : Joined::timed_out));
  RC_ASSERT(w.when == at(std::min(kth, timeout)));
  RC_ASSERT(s.coroutine_frame_pool().blocks_in_use() == 0u);
}

struct LoggingAction : Action {
  explicit LoggingAction(LineLog& l, Simulation& s, std::string n)
      : log(&l), simulation(&s), name(std::move(n)) {
    run = [](Action& a) {
      auto& r = static_cast<LoggingAction&>(a);
      r.log->lines.emplace_back(r.simulation->now(), r.name);
    };
  }
  LineLog* log;
  Simulation* simulation;
  std::string name;
};

TEST(TimeoutList, FiresInSameOrderAsScheduledEvents) {
  Simulation s;
  LineLog log;
  LoggingAction a(log, s, "event before"), b(log, s, "time-out"), c(log, s, "event after"),
      d(log, s, "second");
  Timeout first;
  Timeout second;
  s.schedule(at(10), a);
  s.timeout_list_for(10ns).begin(first, b);
  s.timeout_list_for(10ns).begin(second, d);
  s.schedule(at(10), c);
  s.run();
  ASSERT_EQ(log.lines.size(), 4u);
  EXPECT_EQ(log.lines[0].second, "event before");
  EXPECT_EQ(log.lines[1].second, "time-out");
  EXPECT_EQ(log.lines[2].second, "second");
  EXPECT_EQ(log.lines[3].second, "event after");
}

RC_GTEST_PROP(TimeoutList, FiresAtDeadlineUnlessCanceled,
              (const std::vector<std::pair<std::uint8_t, std::uint8_t>>& script)) {
  // Each script entry starts a timeout at a given time and cancels it after a given delay.
  Simulation s;
  std::vector<std::unique_ptr<Timeout>> timeouts;
  std::vector<Time> fired(script.size(), kNever);
  struct Mark : Action {
    Time* out;
    Simulation* simulation;
  };
  std::vector<Mark> marks(script.size());
  struct Script : Action {
    std::function<void()> act;
  };
  std::vector<Script> scripts(2 * script.size());
  for (std::size_t i = 0; i < script.size(); ++i) {
    timeouts.push_back(std::make_unique<Timeout>());
    marks[i].out = &fired[i];
    marks[i].simulation = &s;
    marks[i].run = [](Action& a) {
      auto& m = static_cast<Mark&>(a);
      *m.out = m.simulation->now();
    };
    const auto run = [](Action& a) { static_cast<Script&>(a).act(); };
    scripts[2 * i].run = run;
    scripts[2 * i].act = [&, i] { s.timeout_list_for(50ns).begin(*timeouts[i], marks[i]); };
    scripts[2 * i + 1].run = run;
    scripts[2 * i + 1].act = [&, i] { timeouts[i]->cancel(); };
    s.schedule(at(script[i].first), scripts[2 * i]);
    s.schedule(at(script[i].first + 1 + script[i].second % 100), scripts[2 * i + 1]);
  }
  s.run();
  for (std::size_t i = 0; i < script.size(); ++i) {
    const int begun = script[i].first;
    const int cancelled = begun + 1 + script[i].second % 100;
    // If both are simultaneous, the cancellation precedes the timeout, since it was scheduled at
    // the start of the run.
    RC_ASSERT(fired[i] == (cancelled <= begun + 50 ? kNever : at(begun + 50)));
  }
}

Task<int> after(Simulation& s, Duration d, int value) {
  if (d > Duration{0}) co_await s.delay(d);
  co_return value;
}
Process add_up(Simulation& s, int times, Duration d, int& sum) {
  for (int i = 0; i < times; ++i) sum += co_await after(s, d, 1);
}
TEST(Task, FinishesSynchronouslyAMillionTimesWithoutDeepeningTheStack) {
  Simulation s;
  int sum = 0;
  add_up(s, 3'000'000, 0ns, sum);
  EXPECT_EQ(sum, 3'000'000);
}
TEST(Task, ResumesItsParentWhenItsWaitIsOver) {
  Simulation s;
  int sum = 0;
  add_up(s, 5, 3ns, sum);
  s.run();
  EXPECT_EQ(sum, 5);
  EXPECT_EQ(s.now(), at(15));
  EXPECT_EQ(s.coroutine_frame_pool().blocks_in_use(), 0u);
}

struct Counted {
  int* live;
  explicit Counted(int* l) : live(l) { ++*live; }
  Counted(const Counted& o) : live(o.live) { ++*live; }
  Counted& operator=(const Counted&) = delete;
  ~Counted() { --*live; }
};
Process hold(Simulation& s, Counted counted, Duration d) {
  co_await s.delay(d);
  static_cast<void>(counted);
}
TEST(Simulation, DestroysSuspendedProcessesWithAllThatTheyOwn) {
  int live = 0;
  {
    Simulation s;
    for (int i = 0; i < 100; ++i) hold(s, Counted(&live), Duration{i});
    s.run_until(at(49));
    EXPECT_EQ(live, 50);
    Waited w;
    wait_for(s, {30ns, 40ns}, 1, 25ns, w);
  }
  EXPECT_EQ(live, 0);
}

Process throws(Simulation& s) {
  co_await s.delay(5ns);
  throw std::string("what a process throws");
}
TEST(Simulation, PropagatesProcessExceptionToCaller) {
  Simulation s;
  throws(s);
  EXPECT_THROW(s.run(), std::string);
}

TEST(Simulation, EqualRunsHaveEqualChecksumsAndOthersDoNot) {
  const auto checksum = [](Duration d) {
    Simulation s;
    int sum = 0;
    add_up(s, 100, d, sum);
    s.run();
    return s.checksum();
  };
  EXPECT_EQ(checksum(3ns), checksum(3ns));
  EXPECT_NE(checksum(3ns), checksum(4ns));
}

}  // namespace
}  // namespace shardsim
