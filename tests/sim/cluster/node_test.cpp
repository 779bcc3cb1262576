// Goal: a node serves jobs in FIFO order on its cores, and a crash loses exactly the running and
// queued jobs. Method: the Kiefer-Wolfowitz recurrence computes completion times from arrivals.
#include "sim/cluster/node.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <algorithm>
#include <vector>

#include "sim/engine/process.h"
#include "tests/support/job_outcome.h"

namespace shardsim {
namespace {

struct Done {
  JobOutcome served{};
  Time when{};
};

Process job(Simulation& s, Node& node, Time at, Duration demand, Done& done,
            const JobContext* context = nullptr) {
  co_await s.until(at);
  Node::Job job = node.serve(demand, context);
  co_await job;
  done.served = JobOutcome{job};
  done.when = s.now();
}

Process replication(Simulation& s, Node& node, Time at, Duration demand, Done& done) {
  co_await s.until(at);
  Node::Job job = node.serve_ignoring_queue_limit(demand);
  co_await job;
  done.served = JobOutcome{job};
}

RC_GTEST_PROP(Node, CompletionTimesMatchFcfsRecurrence, ()) {
  const auto servers = *rc::gen::inRange(1u, 5u);
  const auto jobs = *rc::gen::container<std::vector<std::pair<int, int>>>(
      rc::gen::pair(rc::gen::inRange(0, 50), rc::gen::inRange(0, 20)));
  Simulation s;
  Node node{s, NodeId{0}, {.servers = servers, .queue = 1'000'000}};
  std::vector<Done> done(jobs.size());
  for (std::size_t i = 0; i < jobs.size(); ++i) {
    job(s, node, Time{Duration{jobs[i].first}}, Duration{jobs[i].second}, done[i]);
  }
  s.run();
  std::vector<std::size_t> order(jobs.size());
  for (std::size_t i = 0; i < order.size(); ++i) order[i] = i;
  std::ranges::stable_sort(order, {}, [&](std::size_t i) { return jobs[i].first; });
  std::vector<std::int64_t> free_at(servers, 0);
  std::int64_t busy = 0;
  for (const std::size_t i : order) {
    auto& server = *std::ranges::min_element(free_at);
    const std::int64_t begin = std::max<std::int64_t>(server, jobs[i].first);
    server = begin + jobs[i].second;
    busy += jobs[i].second;
    RC_ASSERT(done[i].when == Time{Duration{server}});
    RC_ASSERT(done[i].served.queued == Duration{begin - jobs[i].first});
  }
  RC_ASSERT(node.counters().busy_ns == busy);
  RC_ASSERT(node.busy_cores() == 0u);
}

TEST(Node, RejectsJobsWhenQueueIsFull) {
  Simulation s;
  Node node{s, NodeId{0}, {.servers = 1, .queue = 1}};
  std::vector<Done> done(3);
  for (Done& d : done) job(s, node, kStart, 10ns, d);
  s.run();
  EXPECT_EQ(done[0].served.end, JobEnd::served);
  EXPECT_EQ(done[1].served.end, JobEnd::served);
  EXPECT_EQ(done[2].served.end, JobEnd::rejected);
  EXPECT_EQ(done[2].when, kStart);
  EXPECT_EQ(node.counters().rejected, 1u);
}

TEST(Node, FullQueueRejectsClientRequestsButAcceptsReplicaWrites) {
  for (const QueueConfig& discipline :
       {QueueConfig{}, QueueConfig{.order = QueueOrder::priority}}) {
    Simulation s;
    Node node{s, NodeId{0}, {.servers = 1, .queue = 1}};
    if (!discipline.is_plain_fifo()) node.set_queue_discipline(discipline);
    const JobContext client{.priority = Priority::write};
    std::vector<Done> clients(3);
    for (Done& d : clients) job(s, node, kStart, 10ns, d, &client);
    std::vector<Done> replica_writes(3);
    for (Done& d : replica_writes) replication(s, node, Time{1ns}, 10ns, d);
    Done late;
    job(s, node, Time{2ns}, 10ns, late, &client);
    s.run();
    EXPECT_EQ(clients[2].served.end, JobEnd::rejected);
    for (const Done& d : replica_writes) EXPECT_EQ(d.served.end, JobEnd::served);
    EXPECT_EQ(late.served.end, JobEnd::rejected);
  }
}

TEST(Node, CrashLosesRunningAndQueuedJobsAndRestartIsEmpty) {
  Simulation s;
  Node node{s, NodeId{0}, {.servers = 1, .queue = 10}};
  std::vector<Done> done(4);
  job(s, node, kStart, 10ns, done[0]);
  job(s, node, kStart, 10ns, done[1]);
  job(s, node, Time{7ns}, 10ns, done[2]);
  job(s, node, Time{8ns}, 10ns, done[3]);
  s.run_until(Time{5ns});
  node.crash();
  s.run_until(Time{7ns});
  node.bring_up_at_full_speed();
  s.run();
  EXPECT_EQ(done[0].served.end, JobEnd::lost);
  EXPECT_EQ(done[1].served.end, JobEnd::lost);
  EXPECT_EQ(done[2].served.end, JobEnd::lost) << "it came while the node was down";
  EXPECT_EQ(done[3].served.end, JobEnd::served);
  EXPECT_EQ(done[3].when, Time{18ns});
  EXPECT_EQ(node.counters().busy_ns, 15) << "five before the crash, ten after";
}

// Work past the client's deadline accrues as wasted during its service and never exceeds busy time.
TEST(Node, CpuTimeOfAJobThatMissesItsDeadlineCountsAsWastedWhileItRuns) {
  Simulation s;
  Node node{s, NodeId{0}, {.servers = 1, .queue = 10}};
  const JobContext given_up{.deadline = Time{5ns}};
  std::vector<Done> done(2);
  job(s, node, kStart, 10ns, done[0], &given_up);
  job(s, node, kStart, 10ns, done[1], &given_up);
  const auto wasted_at = [&](std::int64_t ns) {
    s.run_until(Time{Duration{ns}});
    EXPECT_EQ(node.counters().wasted_ns, node.counters().busy_ns) << ns;
    return node.counters().wasted_ns;
  };
  EXPECT_EQ(wasted_at(4), 4);
  node.pause();
  EXPECT_EQ(wasted_at(7), 4);
  node.resume();
  EXPECT_EQ(wasted_at(9), 6);
  EXPECT_EQ(wasted_at(15), 12) << "the second one began at 13";
  node.crash();
  EXPECT_EQ(wasted_at(30), 12);
}

TEST(Node, SlowdownAffectsOnlyJobsStartedLater) {
  Simulation s;
  Node node{s, NodeId{0}, {.servers = 1, .queue = 10}};
  std::vector<Done> done(2);
  job(s, node, kStart, 10ns, done[0]);
  job(s, node, kStart, 10ns, done[1]);
  s.run_until(Time{5ns});
  node.slow_down(3);
  s.run();
  EXPECT_EQ(done[0].when, Time{10ns});
  EXPECT_EQ(done[1].when, Time{40ns});
}

/// The outcomes of two back-to-back jobs. They belong to a request, or to background work if the
/// context is null.
struct ConsecutiveJobs {
  Done first{};
  Done second{};
};
Process run_consecutive_jobs(Simulation& s, Node& node, const JobContext* context,
                             void (*between)(Node&), ConsecutiveJobs& done) {
  Node::Job first = node.serve(10ns, context);
  co_await first;
  done.first.served = JobOutcome{first};
  done.first.when = s.now();
  if (between != nullptr) between(node);
  Node::Job second = node.serve(5ns, context);
  co_await second;
  done.second.served = JobOutcome{second};
  done.second.when = s.now();
}

TEST(Node, RequestsNextJobRunsAheadOfQueuedJobsButBackgroundWorkYieldsTheCore) {
  for (const QueueOrder order : {QueueOrder::fifo, QueueOrder::priority}) {
    Simulation s;
    Node node{s, NodeId{0}, {.servers = 1, .queue = 0}};
    if (order != QueueOrder::fifo) node.set_queue_discipline({.order = order});
    const JobContext context{.priority = Priority::scan};
    ConsecutiveJobs done;
    run_consecutive_jobs(s, node, &context, nullptr, done);
    s.run();
    EXPECT_EQ(done.first.when, Time{10ns});
    EXPECT_EQ(done.second.when, Time{15ns});
  }
  for (const bool request : {true, false}) {
    Simulation s;
    Node node{s, NodeId{0}, {.servers = 1, .queue = 10}};
    const JobContext context;
    ConsecutiveJobs done;
    Done other;
    run_consecutive_jobs(s, node, request ? &context : nullptr, nullptr, done);
    job(s, node, kStart, 10ns, other);
    s.run();
    EXPECT_EQ(done.first.when, Time{10ns});
    EXPECT_EQ(done.second.when, Time{request ? 15ns : 25ns}) << "background work yields the core";
    EXPECT_EQ(other.when, Time{request ? 25ns : 20ns});
    EXPECT_EQ(node.counters().busy_ns, 25);
    EXPECT_EQ(node.busy_cores(), 0u);
  }
}

TEST(Node, CoreHeldForARequestsNextJobIsReleasedByCrashOrPause) {
  const JobContext context;
  for (const bool pause : {true, false}) {
    Simulation s;
    Node node{s, NodeId{0}, {.servers = 1, .queue = 10}};
    ConsecutiveJobs done;
    Done other;
    run_consecutive_jobs(
        s, node, &context, pause ? +[](Node& n) { n.pause(); } : +[](Node& n) { n.crash(); }, done);
    job(s, node, kStart, 10ns, other);
    s.run_until(Time{50ns});
    node.bring_up_at_full_speed();
    node.resume();
    s.run();
    EXPECT_EQ(done.first.served.end, JobEnd::served);
    EXPECT_EQ(done.second.served.end, pause ? JobEnd::served : JobEnd::lost);
    EXPECT_EQ(other.served.end, pause ? JobEnd::served : JobEnd::lost);
    if (pause) {
      EXPECT_EQ(other.when, Time{60ns});
      EXPECT_EQ(done.second.when, Time{65ns});
    }
    EXPECT_EQ(node.busy_cores(), 0u);
    EXPECT_EQ(node.counters().busy_ns, pause ? 25 : 10);
  }
}

}  // namespace
}  // namespace shardsim
