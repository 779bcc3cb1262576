// Goal: a node serves, drops and rejects jobs according to its queue discipline, and counts wasted
// work. Method: jobs with fixed arrival times on one core, compared with the same jobs under FIFO.
#include "sim/cluster/queue_discipline.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <vector>

#include "sim/cluster/cluster.h"
#include "sim/engine/process.h"
#include "tests/support/job_outcome.h"

namespace shardsim {
namespace {

struct Planned {
  Time at{};
  Duration demand{};
  JobContext context{};
  JobOutcome served{};
  Time when{};
};

Process job(Simulation& s, Node& node, Planned& t) {
  co_await s.until(t.at);
  Node::Job job = node.serve(t.demand, &t.context);
  co_await job;
  t.served = JobOutcome{job};
  t.when = s.now();
}

std::vector<Planned> run_jobs(std::vector<Planned> tasks, const QueueConfig& config,
                              std::uint32_t queue = 1000, NodeCounters* counters = nullptr) {
  Simulation s;
  Node node{s, NodeId{0}, {.servers = 1, .queue = queue}};
  if (!config.is_plain_fifo()) node.set_queue_discipline(config);
  for (Planned& t : tasks) job(s, node, t);
  s.run();
  EXPECT_EQ(node.busy_cores(), 0u);
  EXPECT_EQ(node.queue_length(), 0u);
  if (counters != nullptr) *counters = node.counters();
  return tasks;
}

Planned job_with_priority(Priority p, Time at = kStart) {
  return {.at = at, .demand = 10ns, .context = {.priority = p}, .served = {}, .when = {}};
}

TEST(Discipline, ServesHighestPriorityFirst) {
  const std::vector<Planned> tasks{
      job_with_priority(Priority::scan),  job_with_priority(Priority::background),
      job_with_priority(Priority::scan),  job_with_priority(Priority::read),
      job_with_priority(Priority::write), job_with_priority(Priority::write)};
  const auto plain = run_jobs(tasks, {});
  for (std::size_t i = 0; i < tasks.size(); ++i) {
    EXPECT_EQ(plain[i].when, kStart + 10ns * static_cast<std::int64_t>(i + 1));
  }
  const auto ordered = run_jobs(tasks, {.order = QueueOrder::priority});
  const std::vector<int> turns{1, 6, 5, 4, 2, 3};  // the first job finds an idle server
  for (std::size_t i = 0; i < tasks.size(); ++i) {
    EXPECT_EQ(ordered[i].when, kStart + 10ns * turns[i]) << i;
  }
}

TEST(Discipline, FullQueueRejectsLowestPriority) {
  const std::vector<Planned> tasks{
      job_with_priority(Priority::read), job_with_priority(Priority::background),
      job_with_priority(Priority::read), job_with_priority(Priority::write),
      job_with_priority(Priority::background)};
  const auto r = run_jobs(tasks, {.order = QueueOrder::priority}, 2);
  EXPECT_EQ(r[1].served.end, JobEnd::rejected) << "the write took its place";
  EXPECT_EQ(r[2].served.end, JobEnd::served);
  EXPECT_EQ(r[3].served.end, JobEnd::served);
  EXPECT_EQ(r[4].served.end, JobEnd::rejected) << "nothing is less urgent";
  EXPECT_EQ(run_jobs(tasks, {}, 2)[3].served.end, JobEnd::rejected) << "without classes";
}

TEST(Discipline, DeadlineSheddingDropsExpiredJobsAndAvoidsWastedWork) {
  std::vector<Planned> tasks(3, job_with_priority(Priority::read));
  tasks[1].context.deadline = Time{10ns};
  tasks[2].context.deadline = Time{25ns};
  NodeCounters counters;
  const auto plain = run_jobs(tasks, {}, 1000, &counters);
  EXPECT_EQ(plain[2].when, Time{30ns});
  EXPECT_EQ(counters.wasted_ns, 20) << "the second, and the third that ends too late";
  EXPECT_EQ(counters.busy_ns, 30);
  const auto shed = run_jobs(tasks, {.shedding = Shedding::deadline}, 1000, &counters);
  EXPECT_EQ(shed[1].served.end, JobEnd::dropped);
  EXPECT_TRUE(shed[1].served.end >= JobEnd::lost);
  EXPECT_EQ(shed[2].when, Time{20ns});
  EXPECT_EQ(counters.wasted_ns, 0);
  EXPECT_EQ(counters.busy_ns, 20);
  EXPECT_EQ(counters.dropped, 1u);
}

TEST(Discipline, CodelShedsJobsThatExceedTheWaitLimitInEffectAtTheirArrival) {
  // 2 ms of work arrive every millisecond. Jobs of the first 100 ms may wait for 100 ms, and all of
  // them are served by 200 ms. Jobs that arrive later may wait for 5 ms: all but the last few are
  // refused, and the queue is empty again. This repeats every 200 ms.
  std::vector<Planned> tasks;
  for (int i = 0; i < 1000; ++i) {
    tasks.push_back(job_with_priority(Priority::read, kStart + i * 1ms));
    tasks.back().demand = 2ms;
  }
  const QueueConfig codel{
      .order = QueueOrder::fifo, .shedding = Shedding::codel, .target = 5ms, .interval = 100ms};
  NodeCounters counters;
  const auto r = run_jobs(tasks, codel, 100'000, &counters);
  for (int i = 0; i < 195; ++i) {
    const bool in_time = i <= 100;
    EXPECT_EQ(r[static_cast<std::size_t>(i)].served.end,
              in_time ? JobEnd::served : JobEnd::rejected)
        << i;
  }
  EXPECT_NEAR(static_cast<double>(counters.shed), 500, 30);
  EXPECT_EQ(counters.jobs + counters.shed, 1000u);
  EXPECT_GT(run_jobs(tasks, {}, 100'000)[999].served.queued, 900ms);
}

RC_GTEST_PROP(Discipline, MatchesFifoWithOnePriorityAndNoDeadlines, ()) {
  const auto jobs = *rc::gen::container<std::vector<std::pair<int, int>>>(
      rc::gen::pair(rc::gen::inRange(0, 50), rc::gen::inRange(0, 20)));
  std::vector<Planned> tasks;
  for (const auto& [at, demand] : jobs) {
    tasks.push_back(job_with_priority(Priority::read, Time{Duration{at}}));
    tasks.back().demand = Duration{demand};
  }
  const auto plain = run_jobs(tasks, {}, 3);
  const auto other =
      run_jobs(tasks, {.order = QueueOrder::priority, .shedding = Shedding::deadline}, 3);
  for (std::size_t i = 0; i < tasks.size(); ++i) {
    RC_ASSERT(plain[i].when == other[i].when);
    RC_ASSERT(plain[i].served.end == other[i].served.end);
    RC_ASSERT(plain[i].served.queued == other[i].served.queued);
  }
}

TEST(Discipline, CrashLosesQueuedJobs) {
  Simulation s;
  Node node{s, NodeId{0}, {.servers = 1, .queue = 10}};
  node.set_queue_discipline({.order = QueueOrder::priority});
  std::vector<Planned> tasks{job_with_priority(Priority::read), job_with_priority(Priority::write),
                             job_with_priority(Priority::background)};
  for (Planned& t : tasks) job(s, node, t);
  s.run_until(Time{5ns});
  node.crash();
  s.run();
  for (const Planned& t : tasks) EXPECT_EQ(t.served.end, JobEnd::lost);
}

// Two busy nodes, each with one attempt of a tied pair in its queue.
struct Tied {
  Simulation s;
  ClusterConfig config = [] {
    ClusterConfig c;
    c.nodes = 2;
    c.topology = {.regions = 1, .zones = 1, .racks = 1};
    c.node.servers = 1;
    c.network.same_rack = 3us;
    c.network.jitter = Durations{};
    c.network.bandwidth = Bandwidth{0};
    return c;
  }();
  Cluster cluster{s, config};
  TiedRequests& ties = cluster.enable_tied_requests(1);
  Planned twins[2];
  Planned before[2];

  void run_tied_pair(Duration first_busy, Duration second_busy) {
    const Duration busy[2] = {first_busy, second_busy};
    JobContext context{.claims = true};
    ties.create_tied_attempt_pair(1, 0, context);
    for (std::uint32_t i = 0; i < 2; ++i) {
      before[i].demand = busy[i];
      job(s, cluster[NodeId{i}], before[i]);
      twins[i].context = context;
      twins[i].context.second = i == 1;
      twins[i].demand = 100us;
      ties.record_attempt_sent(twins[i].context, NodeId{i});
      job(s, cluster[NodeId{i}], twins[i]);
    }
    s.run();
  }
};

TEST(Ties, FirstTiedRequestToStartCancelsTheOther) {
  Tied t;
  t.run_tied_pair(10us, 20us);
  EXPECT_EQ(t.twins[0].when, Time{110us});
  EXPECT_EQ(t.twins[1].served.end, JobEnd::dropped);
  EXPECT_EQ(t.twins[1].when, Time{20us});
  EXPECT_EQ(t.cluster[NodeId{1}].counters().busy_ns, 20'000);
  EXPECT_EQ(t.ties.canceled_attempts(), 1u);
  EXPECT_EQ(t.cluster.network().counters().messages, 1u);
}

TEST(Ties, BothAttemptsRunIfTheyStartWithinCancelLatency) {
  Tied t;
  t.run_tied_pair(10us, 12us);
  EXPECT_EQ(t.twins[0].when, Time{110us});
  EXPECT_EQ(t.twins[1].when, Time{112us});
  EXPECT_EQ(t.ties.canceled_attempts(), 0u);
}

TEST(Ties, FinishedTiedRequestCountsAsCanceledAndItsTableEntryIsReused) {
  Tied t;
  JobContext a;
  t.ties.create_tied_attempt_pair(1, 0, a);
  t.ties.record_attempt_sent(a, NodeId{0});
  EXPECT_FALSE(t.ties.is_canceled(a));
  t.ties.record_attempt_end(a);
  EXPECT_TRUE(t.ties.is_canceled(a));
  JobContext b;
  t.ties.create_tied_attempt_pair(2, 0, b);
  EXPECT_EQ(b.tie, a.tie);
  EXPECT_FALSE(t.ties.is_canceled(b));
  EXPECT_TRUE(t.ties.is_canceled(a));
}

}  // namespace
}  // namespace shardsim
