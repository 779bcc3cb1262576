// Goal: the recorder counts the requests of the measurement window, satisfies Little's law and
// allocates nothing. Method: randomly interleaved requests are compared with simple counters;
// out-of-order events must abort.
#include "sim/metrics/recorder.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <algorithm>
#include <vector>

#include "tests/support/allocations.h"

namespace shardsim {
namespace {

constexpr OperationId kGet{0};
constexpr OperationId kPut{1};

RecorderSetup small_setup() {
  return {.operations = {"get", "put"},
          .measure_from = Time{1s},
          .measure_to = Time{9s},
          .interval = 1s,
          .timeline_rows = 10,
          .heatmap_rows = 10,
          .heatmap_columns = 10,
          .hitters = 16,
          .key_count = 1000};
}

void finish(Recorder& recorder, OperationId op, Time start, Time end,
            Failure failure = Failure::none) {
  Attempt last{.attempts = 1, .first_sent = start, .sent = start};
  last.request.operation = op;
  last.request.intended_start = start;
  Reply reply{.failure = failure};
  reply.parts.service = end - start;
  recorder.finished(last, reply, end);
}

struct PlannedRequest {
  int start_ms{};
  int late_ms{};  // how long after the intended start the client sends it
  int length_ms{};
  int failure{};
  int operation{};
};

RC_GTEST_PROP(Recorder, CountsAreExactForAnyInterleaving, ()) {
  const auto requests = *rc::gen::container<std::vector<PlannedRequest>>(rc::gen::exec([] {
    return PlannedRequest{.start_ms = *rc::gen::inRange(0, 10'000),
                          .late_ms = *rc::gen::inRange(0, 50),
                          .length_ms = *rc::gen::inRange(0, 3000),
                          .failure = *rc::gen::inRange(0, 4),
                          .operation = *rc::gen::inRange(0, 2)};
  }));
  struct RequestEvent {
    Time when{};
    std::size_t request_index{};
    bool end{};
  };
  std::vector<RequestEvent> order;
  for (std::size_t i = 0; i < requests.size(); ++i) {
    const Time start{1ms * requests[i].start_ms};
    const Time sent = start + 1ms * requests[i].late_ms;
    order.push_back({sent, i, false});
    if (sent + 1ms * requests[i].length_ms <= Time{10s}) {
      order.push_back({sent + 1ms * requests[i].length_ms, i, true});
    }
  }
  std::ranges::stable_sort(order, {}, &RequestEvent::when);
  Recorder recorder(small_setup());
  std::uint64_t offered[2]{};
  std::uint64_t ended[2][kFailures]{};
  for (const RequestEvent& h : order) {
    const PlannedRequest& p = requests[h.request_index];
    const auto op = static_cast<std::uint8_t>(p.operation);
    const Time start{1ms * p.start_ms};
    const bool measured = start >= Time{1s} && start < Time{9s};
    if (h.end) {
      finish(recorder, OperationId{op}, start, h.when, static_cast<Failure>(p.failure));
      if (measured) ++ended[op][p.failure];
    } else {
      recorder.offered(OperationId{op}, Key{h.request_index, 0}, start);
      if (measured) ++offered[op];
    }
  }
  recorder.finish_recording(Time{10s}, {});
  for (const OperationId op : {kGet, kPut}) {
    const OperationRecord& r = recorder.operation(op);
    RC_ASSERT(r.offered == offered[op.index()]);
    for (std::size_t f = 0; f < kFailures; ++f) RC_ASSERT(r.ended[f] == ended[op.index()][f]);
    RC_ASSERT(r.completed() + r.failed() + r.in_flight() == r.offered);
  }
}

TEST(Recorder, MeanInSystemSatisfiesLittlesLaw) {
  Recorder recorder(small_setup());
  for (int s = 1; s < 9; ++s) {
    recorder.offered(kGet, {}, Time{1s * s});
    finish(recorder, kGet, Time{1s * s}, Time{1s * s + 500ms});
  }
  recorder.finish_recording(Time{9s}, {});
  EXPECT_DOUBLE_EQ(recorder.mean_requests_in_system(), 0.5);
}

TEST(RecorderDeathTest, AbortsWhenMoreRequestsFinishThanStarted) {
  Recorder recorder(small_setup());
  finish(recorder, kGet, Time{2s}, Time{3s});
  EXPECT_DEATH(recorder.finish_recording(Time{10s}, {}), "no operation ends more requests");
}

TEST(RecorderDeathTest, AbortsOnOutOfOrderTimestamps) {
  Recorder recorder(small_setup());
  recorder.offered(kGet, {}, Time{2s});
  recorder.offered(kGet, {}, Time{4s});
  finish(recorder, kGet, Time{2s}, Time{3s});  // earlier than the call before
  EXPECT_DEATH(recorder.finish_recording(Time{10s}, {}), "Little's law");
}

TEST(Recorder, NodeCountersExcludeWarmUp) {
  Recorder recorder(small_setup());
  recorder.add_node({.servers = 2});
  recorder.add_node({.servers = 1});
  EXPECT_EQ(recorder.next_counter_poll_time(kStart), Time{1s});
  std::vector<NodeCounters> nodes(2);
  const auto work = [&](std::int64_t first_ns, std::int64_t second_ns) {
    nodes[0].busy_ns += first_ns;
    nodes[1].busy_ns += second_ns;
    nodes[0].requests += 10;
  };
  work(1'000'000'000, 1'000'000'000);
  recorder.poll_node_counters(Time{1s}, nodes);
  work(500'000'000, 960'000'000);
  recorder.poll_node_counters(Time{2s}, nodes);
  work(2'000'000'000, 0);
  recorder.poll_node_counters(Time{3s}, nodes);
  recorder.remove_node(NodeId{1}, Time{3s});
  recorder.finish_recording(Time{5s}, nodes);
  EXPECT_EQ(recorder.counters(NodeId{0}).busy_ns, 2'500'000'000);
  EXPECT_EQ(recorder.counters(NodeId{0}).requests, 20u);
  EXPECT_DOUBLE_EQ(recorder.available_core_seconds(NodeId{0}), 8);
  EXPECT_DOUBLE_EQ(recorder.available_core_seconds(NodeId{1}), 2) << "a member from 1 s to 3 s";
  EXPECT_DOUBLE_EQ(recorder.cpu_saturated_s(NodeId{0}), 1);
  EXPECT_DOUBLE_EQ(recorder.cpu_saturated_s(NodeId{1}), 1) << "the warm-up does not count";
  EXPECT_DOUBLE_EQ(*recorder.timeline().max_node_utilization(1), 0.96);
  EXPECT_DOUBLE_EQ(*recorder.timeline().mean_node_utilization(1), 1.46 / 3);
}

TEST(Recorder, NodeCapacityInCoreSecondsExcludesTimeBeforeTheNodeJoined) {
  Recorder recorder(small_setup());
  recorder.add_node({});
  std::vector<NodeCounters> nodes(1);
  recorder.poll_node_counters(Time{4s}, nodes);
  recorder.add_node({.servers = 1, .joined = Time{4s}});
  nodes.push_back({.busy_ns = 300'000'000});
  recorder.finish_recording(Time{5s}, nodes);
  EXPECT_EQ(recorder.counters(NodeId{1}).busy_ns, 300'000'000);
  EXPECT_DOUBLE_EQ(recorder.available_core_seconds(NodeId{1}), 1);
}

TEST(Recorder, ReportsP99BeforeDuringAndAfterRebalance) {
  Recorder recorder(small_setup());
  for (int s = 0; s < 9; ++s) {
    const Duration latency = s == 5 || s == 6 ? 40ms : 10ms;
    for (int i = 0; i < 100; ++i) {
      recorder.offered(kGet, {}, Time{1s * s + 1ms * i});
      finish(recorder, kGet, Time{1s * s + 1ms * i}, Time{1s * s + 1ms * i + latency});
    }
  }
  const LatencyAroundRebalance p99 =
      recorder.p99_around_rebalance(kGet, Time{5200ms}, Time{6800ms});
  // Equal latencies are the worst case for the timeline's percentiles: they are off by a bucket's
  // width, 1/16.
  EXPECT_NEAR(static_cast<double>(p99.before->count()), 10e6, 10e6 / 16);
  EXPECT_NEAR(static_cast<double>(p99.during->count()), 40e6, 40e6 / 16);
  EXPECT_NEAR(static_cast<double>(p99.after->count()), 10e6, 10e6 / 16);
  EXPECT_EQ(recorder.p99_around_rebalance(kPut, Time{5s}, Time{6s}).during, std::nullopt);
  EXPECT_EQ(recorder.p99_around_rebalance(kGet, Time{1s}, Time{3s}).before, std::nullopt)
      << "warm-up";
}

TEST(Recorder, P99DuringRebalanceIncludesFailures) {
  Recorder recorder(small_setup());
  for (int s = 2; s < 8; ++s) {
    for (int i = 0; i < 100; ++i) {
      const Time start{1s * s + 1ms * i};
      const bool fails = s == 5 && i % 50 == 0;
      recorder.offered(kGet, {}, start);
      finish(recorder, kGet, start, start + 1ms, fails ? Failure::unavailable : Failure::none);
    }
  }
  const LatencyAroundRebalance p99 = recorder.p99_around_rebalance(kGet, Time{5s}, Time{6s});
  EXPECT_LT(p99.before, 2ms);
  EXPECT_EQ(p99.during, kForever);
  EXPECT_LT(p99.after, 2ms);
}

TEST(Recorder, AllocatesNothingForARequest) {
  Recorder recorder(small_setup());
  const std::uint64_t before = allocations();
  for (std::uint64_t i = 0; i < 100'000; ++i) {
    const Time start{Duration{static_cast<std::int64_t>(i) * 80'000}};
    recorder.offered(kGet, Key{i * 0x9e3779b97f4a7c15u, i << 45}, start);
    finish(recorder, kGet, start, start + Duration{70'000});
  }
  EXPECT_EQ(allocations() - before, 0u);
}

TEST(Recorder, CountsRequestsByPopularityRankOfTheTopKeys) {
  Recorder recorder(small_setup());
  for (std::uint64_t rank = 0; rank < 100; ++rank) recorder.count_request_by_key_rank(rank);
  EXPECT_EQ(recorder.top_key_request_counts().drawn, 100u);
  EXPECT_EQ(recorder.top_key_request_counts().top_1, 1u);
  EXPECT_EQ(recorder.top_key_request_counts().top_10, 10u);
  EXPECT_EQ(recorder.top_key_request_counts().top_percent, 10u) << "1% of 1,000 keys";
}

}  // namespace
}  // namespace shardsim
