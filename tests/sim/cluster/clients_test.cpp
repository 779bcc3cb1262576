// Goal: clients retry, respect the retry budget, hedge and open circuit breakers as configured, and
// every request ends exactly once. Method: a system with scripted replies. Each mechanism is
// compared with the same run without it.
#include "sim/cluster/clients.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <vector>

#include "sim/cluster/cluster.h"
#include "sim/cluster/system.h"
#include "sim/cluster/system_report.h"

namespace shardsim {
namespace {

/// Sends requests for one key at fixed intervals.
class FixedIntervalWorkload : public Workload {
 public:
  FixedIntervalWorkload(std::uint64_t count, Duration gap) : count_(count), gap_(gap) {}
  bool next(Request& r) override {
    if (next_ == count_) return false;
    r.id = RequestId{next_};
    r.intended_start = kStart + gap_ * static_cast<std::int64_t>(next_++);
    return true;
  }
  void draw(Request&) override {}
  const Popularity& popularity() const override { return popularity_; }
  double key_count() const override { return 1; }
  std::optional<Key> key(std::uint64_t) const override { return Key{}; }
  std::string name_of(const Key&) const override { return "key"; }
  Bytes mean_value_size() const override { return Bytes{1}; }
  Rate mean_rate() const override { return Rate{1}; }
  std::vector<double> operation_shares() const override { return {1}; }

 private:
  std::uint64_t count_;
  Duration gap_;
  std::uint64_t next_{};
  Popularity popularity_{};
};

struct Answer {
  Failure failure{Failure::none};
  Duration after{};
  bool silent{};
};

/// A system of two nodes. It uses node 0, unless a hedge must avoid it or its breaker is open.
class ScriptedSystem final : public System {
 public:
  using Script = std::function<Answer(const Attempt&, NodeId)>;
  ScriptedSystem(Simulation& simulation, Script script)
      : simulation_(simulation), script_(std::move(script)) {}
  Simulation& simulation() { return simulation_; }
  void start() override {}
  NodeId serve(const Attempt& attempt, Join<Reply>::Branch client) override {
    for (const NodeId node : {NodeId{0}, NodeId{1}}) {
      if (attempt.avoid == node) continue;
      if (attempt.breakers != nullptr &&
          !attempt.breakers->allows_attempt(attempt.request.zone, node, simulation_.now())) {
        continue;
      }
      attempts.push_back({attempt, node});
      answer(script_(attempt, node), std::move(client));
      return node;
    }
    client.answer({.failure = Failure::unavailable});
    return kNoNode;
  }
  bool only_reads(OperationId) const override { return true; }
  void change_membership(std::span<const NodeId>, std::span<const NodeId>) override {}
  void begin_measurement() override {}
  std::size_t partitions() const override { return 1; }
  void report(SystemReport&) const override {}

  struct Seen {
    Attempt attempt{};
    NodeId node{};
  };
  std::vector<Seen> attempts;

 private:
  Process answer(Answer a, Join<Reply>::Branch client) {
    co_await simulation_.delay(a.after);
    if (a.silent) co_await simulation_.delay(1000s);
    client.answer({.failure = a.failure, .parts = {.service = a.after}});
  }
  Simulation& simulation_;
  Script script_;
};

class Log final : public RequestLog {
 public:
  void offered(const Request&) override { ++begun; }
  void finished(const Attempt& last, const Reply& reply, Time end) override {
    const LatencyParts p = LatencyParts::from_attempt(last, reply);
    done.push_back({reply.failure, end, last.attempts, p.retry});
    if (reply.is_success()) {
      EXPECT_EQ(p.client_wait + p.network + p.queue + p.service + p.retry + p.straggler,
                end - last.request.intended_start);
    }
  }
  struct Ended {
    Failure failure{};
    Time end{};
    std::uint32_t attempts{};
    Duration retry{};
  };
  std::uint64_t begun{};
  std::vector<Ended> done;
};

struct ClientRun {
  Log log;
  ClientCounters counters;
  std::vector<ScriptedSystem::Seen> attempts;
  std::vector<Duration> waits() const {
    std::vector<Duration> all;
    for (std::size_t i = 1; i < attempts.size(); ++i) {
      all.push_back(attempts[i].attempt.sent - attempts[i - 1].attempt.sent);
    }
    return all;
  }
};

ClientRun run_clients(const ClientConfig& config, ScriptedSystem::Script script,
                      std::uint64_t requests = 1, Duration gap = 1s) {
  ClientRun r;
  Simulation simulation;
  ScriptedSystem system{simulation, std::move(script)};
  FixedIntervalWorkload workload{requests, gap};
  Clients clients{simulation, system, workload, config, 7, r.log};
  clients.start(kNever);
  simulation.run_until(kStart + gap * static_cast<std::int64_t>(requests) + 100s);
  EXPECT_EQ(r.log.begun, requests);
  EXPECT_EQ(r.log.done.size(), requests) << "every request ends once";
  r.counters = clients.counters();
  r.attempts = system.attempts;
  return r;
}

Answer always_rejects(const Attempt&, NodeId) { return {.failure = Failure::rejected}; }

TEST(Clients, RateLimitedClosedLoopWaitsForRepliesAndCatchesUp) {
  struct PacedWorkload final : FixedIntervalWorkload {
    using FixedIntervalWorkload::FixedIntervalWorkload;
    std::uint32_t closed_loop_clients() const override { return 1; }
    Time earliest_send_time(std::uint32_t, std::uint64_t n) const override {
      return kStart + 10ms * static_cast<std::int64_t>(n);
    }
  } workload{0, 0s};
  Simulation simulation;
  ScriptedSystem system{simulation, [](const Attempt& attempt, NodeId) {
                          return Answer{.after = attempt.request.id.value == 1 ? 25ms : 1ms};
                        }};
  Log log;
  const ClientConfig config;
  Clients clients{simulation, system, workload, config, 7, log};
  clients.start(kStart + 55ms);
  simulation.run_until(kStart + 1s);
  std::vector<Duration> sent;
  sent.reserve(system.attempts.size());
  for (const auto& seen : system.attempts) sent.push_back(seen.attempt.sent - kStart);
  EXPECT_EQ(sent, (std::vector<Duration>{0ms, 10ms, 35ms, 36ms, 40ms, 50ms}));
}

TEST(Clients, BackoffFollowsConfiguredJitter) {
  ClientConfig c;
  c.retries = 4;
  c.backoff = 100ms;
  const auto waits = [&](Jitter jitter) {
    c.jitter = jitter;
    return run_clients(c, always_rejects).waits();
  };
  const std::vector<Duration> none = waits(Jitter::none);
  EXPECT_EQ(none, (std::vector<Duration>{100ms, 200ms, 400ms, 800ms}));
  const std::vector<Duration> equal = waits(Jitter::equal);
  const std::vector<Duration> full = waits(Jitter::full);
  Duration before = 100ms;
  const std::vector<Duration> decorrelated = waits(Jitter::decorrelated);
  for (std::size_t i = 0; i < 4; ++i) {
    EXPECT_GE(equal[i], none[i] / 2);
    EXPECT_LE(equal[i], none[i]);
    EXPECT_LE(full[i], none[i]);
    // Both kinds of jitter use the same draw u: full = u w, equal = w (1 + u) / 2.
    EXPECT_NEAR(static_cast<double>(full[i].count()),
                static_cast<double>((2 * equal[i] - none[i]).count()), 2);
    EXPECT_GE(decorrelated[i], 100ms);
    EXPECT_LE(decorrelated[i], 3 * before + 1ns);
    before = decorrelated[i];
  }
}

TEST(Clients, RetriesAreLimitedByRetryBudget) {
  ClientConfig c;
  c.retries = 3;
  c.backoff = 1ms;
  // 1,000 requests in 10 s, all of which fail: without a budget 3,000 retries.
  EXPECT_EQ(run_clients(c, always_rejects, 1000, 10ms).counters.retries, 3000u);
  c.retry_budget = {.on = true, .share = 0.1, .minimum = Rate{0}, .window = 10s};
  const ClientRun r = run_clients(c, always_rejects, 1000, 10ms);
  EXPECT_EQ(r.counters.retries, 100u);
  // A request ends when its first retry is refused.
  EXPECT_EQ(r.counters.retries_refused, 1000u);
  EXPECT_EQ(r.attempts.size(), 1100u);
  // The budget's minimum rate is allowed in addition: 5 retries/s, or 50 per window.
  c.retry_budget.minimum = Rate{5};
  EXPECT_EQ(run_clients(c, always_rejects, 1000, 10ms).counters.retries, 150u);
}

TEST(AttemptBudget, UnusedAllowanceExpiresAfterWindow) {
  AttemptBudget b{{.share = 0.5, .minimum_per_s = 0, .window = 10s}};
  for (int i = 0; i < 10; ++i) b.deposit_credit_for_request(kStart);
  EXPECT_TRUE(b.try_withdraw_attempt(kStart + 9s));
  EXPECT_FALSE(b.try_withdraw_attempt(kStart + 10s));
  for (int i = 0; i < 2; ++i) b.deposit_credit_for_request(kStart + 60s);
  // The retry at 9 s has also expired from the budget's window.
  EXPECT_TRUE(b.try_withdraw_attempt(kStart + 60s));
  EXPECT_FALSE(b.try_withdraw_attempt(kStart + 60s));
}

TEST(Clients, HedgeGoesToAnotherNodeAndFirstReplyWins) {
  ClientConfig c;
  c.retries = 0;
  c.timeout = 10s;
  const auto slow = [](const Attempt&, NodeId node) {
    return Answer{.after = node == NodeId{0} ? 1s : 30ms};
  };
  EXPECT_EQ(run_clients(c, slow).log.done[0].end, kStart + 1s);
  c.hedge = {.on = true, .after = 20ms, .quantile = 0.95, .at_most_extra = 1, .cancel = false};
  const ClientRun r = run_clients(c, slow);
  EXPECT_EQ(r.log.done[0].end, kStart + 50ms);
  EXPECT_EQ(r.log.done[0].attempts, 2u);
  EXPECT_EQ(r.log.done[0].retry, 20ms) << "the wait before the attempt that won";
  EXPECT_EQ(r.counters.hedges, 1u);
  EXPECT_EQ(r.counters.hedges_won, 1u);
  ASSERT_EQ(r.attempts.size(), 2u);
  EXPECT_EQ(r.attempts[1].node, NodeId{1});
  EXPECT_NE(r.attempts[1].attempt.attempt_id_within_request(),
            r.attempts[0].attempt.attempt_id_within_request());
}

TEST(Clients, HedgedRequestIsRetriedOnlyAfterBothAttemptsFail) {
  ClientConfig c;
  c.retries = 1;
  c.timeout = 10s;
  c.backoff = 100ms;
  c.jitter = Jitter::none;
  c.hedge = {.on = true, .after = 20ms, .quantile = 0.95, .at_most_extra = 1, .cancel = false};
  const ClientRun first_wins = run_clients(c, [](const Attempt&, NodeId node) {
    return node == NodeId{0} ? Answer{.after = 1s} : Answer{.failure = Failure::rejected};
  });
  EXPECT_EQ(first_wins.log.done[0].end, kStart + 1s);
  EXPECT_EQ(first_wins.counters.hedges_won, 0u);
  EXPECT_EQ(first_wins.counters.retries, 0u);
  const ClientRun both_fail = run_clients(c, [](const Attempt& a, NodeId) {
    return a.sent < kStart + 500ms ? Answer{.failure = Failure::rejected, .after = 200ms}
                                   : Answer{};
  });
  // Two attempts run until 220 ms. After the backoff comes a retry, which is not hedged because the
  // hedge budget is exhausted.
  EXPECT_EQ(both_fail.counters.retries, 1u);
  EXPECT_EQ(both_fail.counters.hedges_refused, 1u);
  EXPECT_EQ(both_fail.attempts.size(), 3u);
  EXPECT_EQ(both_fail.log.done[0].attempts, 3u);
  EXPECT_EQ(both_fail.log.done[0].failure, Failure::rejected);
  EXPECT_EQ(both_fail.log.done[0].end, kStart + 220ms + 100ms + 200ms);
  // A first attempt that fails at once is retried, not hedged.
  EXPECT_EQ(run_clients(c, always_rejects).counters.hedges, 0u);
}

TEST(Clients, HedgesAreLimitedByHedgeBudget) {
  ClientConfig c;
  c.retries = 0;
  c.timeout = 10s;
  c.hedge = {.on = true, .after = 1ms, .quantile = 0.95, .at_most_extra = 0.05, .cancel = false};
  const ClientRun r =
      run_clients(c, [](const Attempt&, NodeId) { return Answer{.after = 5ms}; }, 1000, 10ms);
  EXPECT_EQ(r.counters.hedges, 50u);
  EXPECT_EQ(r.counters.hedges_refused, 950u);
}

// For independent latencies, the next one exceeds the quantile of the last 1,000 with a probability
// of 1 - quantile, whatever their distribution. So the number of hedges is nearly binomial. It
// varies a little less, since long latencies raise the next thresholds.
TEST(Clients, HedgeRateIsOneMinusQuantileAtAnyLatencyScale) {
  ClientConfig c;
  c.retries = 0;
  c.timeout = 10s;
  c.hedge = {.on = true, .after = {}, .quantile = 0.95, .at_most_extra = 1, .cancel = false};
  const RandomStream random_stream{1, Purpose::test};
  constexpr std::uint64_t kRequests = 40'000;
  struct Scale {
    Duration min_latency;
    double mean_ns;
  };
  // In the second distribution, all latencies are within a few percent of each other.
  for (const Scale& scale : {Scale{0ns, 1e6}, {500us, 5e3}, {35ms, 1e5}, {0ns, 2e4}, {3us, 1e8}}) {
    for (const double quantile : {0.9, 0.95, 0.99}) {
      c.hedge.quantile = quantile;
      const ClientRun r = run_clients(
          c,
          [&](const Attempt& a, NodeId node) {
            // The hedged attempt is so slow that the first attempt always replies first, so its
            // latency is observed.
            const double x =
                node.value + exponential(random_stream.bits({a.request.id.value, node.value}).a);
            return Answer{.after = scale.min_latency +
                                   Duration{static_cast<std::int64_t>(x * scale.mean_ns)}};
          },
          kRequests, 1s);
      const double p = 1 - quantile;
      const double count = kRequests - 100;  // the first 100 have no quantile yet
      EXPECT_NEAR(static_cast<double>(r.counters.hedges), count * p,
                  4.9 * std::sqrt(count * p * (1 - p)) + count / 2002)
          << scale.min_latency.count() << " ns and " << scale.mean_ns << ", " << quantile;
    }
  }
}

TEST(Clients, ConstantLatencyTriggersNoHedges) {
  ClientConfig c;
  c.hedge = {.on = true, .after = {}, .quantile = 0.95, .at_most_extra = 1, .cancel = false};
  const auto script = [](const Attempt&, NodeId) { return Answer{.after = 1'234'567ns}; };
  EXPECT_EQ(run_clients(c, script, 2000, 10ms).counters.hedges, 0u);
}

TEST(RecentQuantile, UsesLastThousandSamplesAndUpdatesEveryHundredSamples) {
  RecentQuantile q{0.95};
  const RandomStream random_stream{5, Purpose::test};
  std::vector<Duration> all;
  for (std::uint64_t i = 1; i <= 5000; ++i) {
    // The latency scale changes, which would expose stale samples in the window.
    const double x = exponential(random_stream.bits({i}).a) * (i <= 2500 ? 1e9 : 1e4);
    all.push_back(Duration{static_cast<std::int64_t>(x)});
    q.add(all.back());
    ASSERT_EQ(q.value().has_value(), i >= 100) << i;
    if (i % 100 != 0) continue;
    std::vector<Duration> last(all.end() - std::min<std::ptrdiff_t>(1000, std::ssize(all)),
                               all.end());
    std::ranges::sort(last);
    // The p95 of a window of 1,000 latencies is the 951st smallest.
    ASSERT_EQ(*q.value(), last[last.size() * 95 / 100]) << i;
  }
}

TEST(RecentQuantile, IsEmptyUntilEnoughSamplesForQuantile) {
  RecentQuantile q{0.999};
  for (int i = 1; i < 1000; ++i) q.add(Duration{i});
  EXPECT_FALSE(q.value().has_value());
  q.add(Duration{1000});
  EXPECT_EQ(q.value(), Duration{1000});
}

TEST(Clients, OpenBreakerRoutesAroundNodeUntilProbeSucceeds) {
  ClientConfig c;
  c.retries = 0;
  c.circuit_breaker = {.on = true,
                       .scope = BreakerScope::node,
                       .failures = 0.5,
                       .attempts = 10,
                       .window = 10s,
                       .cool_down = 5s};
  // Node 0 rejects every attempt for the first 20 s.
  const auto script = [](const Attempt& a, NodeId node) {
    return node == NodeId{0} && a.sent < kStart + 20s ? Answer{.failure = Failure::rejected}
                                                      : Answer{};
  };
  const ClientRun r = run_clients(c, script, 3000, 10ms);
  std::size_t failed = 0;
  std::size_t at_the_end = 0;
  for (const Log::Ended& d : r.log.done) failed += d.failure == Failure::none ? 0 : 1;
  for (const ScriptedSystem::Seen& s : r.attempts) {
    at_the_end += s.node == NodeId{0} && s.attempt.sent >= kStart + 26s ? 1 : 0;
  }
  // Ten failures open the breaker at 90 ms. Then one probe is sent every 5 s, from 5.09 to 20.09 s:
  // three fail, and the fourth closes the breaker.
  EXPECT_EQ(failed, 13u);
  EXPECT_EQ(r.counters.breaker_openings, 4u);
  EXPECT_EQ(at_the_end, 400u);
  c.circuit_breaker.on = false;
  EXPECT_EQ(run_clients(c, script, 3000, 10ms).attempts.size(), 3000u);
}

TEST(Clients, OpenZoneBreakerBlocksAllAttempts) {
  ClientConfig c;
  c.retries = 0;
  c.circuit_breaker = {.on = true,
                       .scope = BreakerScope::zone,
                       .failures = 1,
                       .attempts = 10,
                       .window = 10s,
                       .cool_down = 5s};
  const ClientRun r = run_clients(c, always_rejects, 1000, 10ms);
  // Ten attempts fail until 90 ms, and one more at 5.09 s.
  EXPECT_EQ(r.attempts.size(), 11u);
  EXPECT_EQ(r.log.done.back().failure, Failure::unavailable);
}

}  // namespace
}  // namespace shardsim
