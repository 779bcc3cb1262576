// Goal: wait-time tails, finite queues, server breakdowns, closed-loop clients and retries match
// queueing theory. Method: simulations are compared with closed forms by batch means; batch_means.h
// has the bounds.
#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <vector>

#include "sim/cluster/clients.h"
#include "sim/cluster/cluster.h"
#include "sim/cluster/system.h"
#include "sim/cluster/system_report.h"
#include "tests/oracles/station.h"

namespace shardsim {
namespace {

constexpr double kService = 1e-3;  // mean service time in seconds

Duration gap_for(double load, std::uint32_t servers) {
  return Duration{static_cast<std::int64_t>(kService / (load * servers) * 1e9)};
}

TEST(Station, WaitTailOfMMcMatchesErlangC) {
  for (const std::uint32_t servers : {1u, 4u}) {
    const double load = 0.6;
    Station station{servers};
    source(station.simulation, station, gap_for(load, servers), Distribution::exponential(1e6),
           1'500'000);
    station.simulation.run();
    const double waiting = erlang_c(load * servers, servers);
    const double drained = servers * (1 - load) / kService;  // decay rate of the wait tail, 1/s
    for (const double tail : {0.1, 0.02}) {
      const double threshold = std::log(waiting / tail) / drained;
      expect_share_above(station.waits, threshold, tail, "M/M/c");
    }
  }
}

/// P(wait <= t) in M/D/1, by Erlang (1909): t and the constant service in the same unit.
double wait_at_most(double t, double service, double rate) {
  double sum = 0;
  double factorial = 1;
  for (int k = 0; k * service <= t; ++k) {
    if (k > 0) factorial *= k;
    const double x = rate * (k * service - t);
    sum += std::exp(-x) * std::pow(x, k) / factorial;
  }
  return (1 - rate * service) * sum;
}

TEST(Station, WaitTailOfMD1MatchesErlangFormula) {
  const double load = 0.6;
  Station station{1};
  source(station.simulation, station, gap_for(load, 1), Distribution::constant(1e6), 1'500'000);
  station.simulation.run();
  for (const double services : {0.5, 1.5, 4.25}) {
    const double threshold = services * kService;
    expect_share_above(station.waits, threshold,
                       1 - wait_at_most(threshold, kService, load / kService), "M/D/1");
  }
}

TEST(Station, RejectionRateMatchesMMcKBlocking) {
  for (const auto& [servers, queue, load] :
       {std::tuple{1u, 5u, 0.9}, {2u, 3u, 0.8}, {4u, 0u, 1.0}}) {
    Station station{servers, queue};
    source(station.simulation, station, gap_for(load, servers), Distribution::exponential(1e6),
           600'000);
    station.simulation.run();
    // Birth-death chain: state n has weight a^n / n! up to c servers, then a factor a / c per
    // state.
    double weight = 1;
    double sum = 1;
    for (std::uint32_t n = 1; n <= servers + queue; ++n) {
      weight *= load * servers / std::min(n, servers);
      sum += weight;
    }
    expect_mean(station.refused, weight / sum, "M/M/c/K");
  }
}

/// Lets a server work and fail in turn, each for an exponential time. Interrupted service continues
/// after the repair.
Process breakdowns(Simulation& s, Node& node, double up_ns, double down_ns, Time end) {
  const RandomStream random_stream{13, Purpose::failure};
  for (std::uint64_t i = 0; s.now() < end; ++i) {
    const RandomBits bits = random_stream.bits({i});
    co_await s.delay(Durations{Distribution::exponential(up_ns)}.draw(bits.a));
    node.pause();
    co_await s.delay(Durations{Distribution::exponential(down_ns)}.draw(bits.b));
    node.resume();
  }
}

TEST(Station, SojournWithBreakdownsMatchesMarkovChain) {
  // Rates per mean service time: arrivals, services, breakdowns, repairs.
  const double arrive = 0.5;
  const double serve = 1;
  const double fail = 0.01;
  const double repair = 0.1;
  Station station{1};
  source(station.simulation, station, gap_for(arrive, 1), Distribution::exponential(1e6),
         2'000'000);
  breakdowns(station.simulation, station.node, 1e6 / fail, 1e6 / repair,
             kStart + Duration{static_cast<std::int64_t>(2e6 / arrive * 1e6)});
  station.simulation.run();
  // White and Christie, Queuing with preemptive priorities or with breakdown, 1958, give the mean
  // number of customers; Little's law turns it into the mean sojourn time.
  const double off = fail + repair;
  const double customers =
      arrive * (off * off + fail * serve) / (off * (repair * serve - arrive * off));
  expect_mean(station.sojourns, customers / arrive * kService, "breakdowns");
}

/// Closed-loop clients: each waits for its reply and then for an exponential think time.
class ClosedLoopWorkload final : public Workload {
 public:
  ClosedLoopWorkload(std::uint32_t clients, double think_ns)
      : clients_(clients), think_(Distribution::exponential(think_ns)) {}
  bool next(Request&) override { return false; }
  std::uint32_t closed_loop_clients() const override { return clients_; }
  Duration think_time(RequestId id) const override {
    return think_.draw(random_.bits({id.value}).a);
  }
  void draw(Request&) override {}
  const Popularity& popularity() const override { return popularity_; }
  double key_count() const override { return 1; }
  std::optional<Key> key(std::uint64_t) const override { return Key{}; }
  std::string name_of(const Key&) const override { return "key"; }
  Bytes mean_value_size() const override { return Bytes{1}; }
  Rate mean_rate() const override { return Rate{0}; }
  std::vector<double> operation_shares() const override { return {1}; }

 private:
  std::uint32_t clients_;
  Durations think_;
  RandomStream random_{17, Purpose::think_time};
  Popularity popularity_{};
};

/// A node without network delay, where each attempt fails with a given probability.
class FailingNode final : public System {
 public:
  FailingNode(Station& station, double fails) : station_(station), fails_(fails) {}
  Simulation& simulation() { return station_.simulation; }
  void start() override {}
  NodeId serve(const Attempt& attempt, Join<Reply>::Branch client) override {
    answer(attempt.request.id.value, attempt.number, std::move(client));
    return NodeId{0};
  }
  void change_membership(std::span<const NodeId>, std::span<const NodeId>) override {}
  void begin_measurement() override {}
  std::size_t partitions() const override { return 1; }
  void report(SystemReport&) const override {}

 private:
  Process answer(std::uint64_t request, std::uint16_t attempt, Join<Reply>::Branch client) {
    const RandomBits bits = station_.services.bits({.request = request, .attempt = attempt});
    const bool served =
        co_await station_.node.serve(Durations{Distribution::exponential(1e6)}.draw(bits.a));
    const bool good = served && uniform_unit_interval(bits.b) >= fails_;
    client.answer({.failure = good ? Failure::none : Failure::rejected});
  }
  Station& station_;
  double fails_;
};

struct CompletionLog final : RequestLog {
  std::vector<double> latencies;
  std::vector<double> attempts;
  std::vector<double> failed;
  void offered(const Request&) override {}
  void finished(const Attempt& last, const Reply& reply, Time end) override {
    latencies.push_back(seconds(end - last.request.intended_start));
    attempts.push_back(last.attempts);
    failed.push_back(reply.is_success() ? 0 : 1);
  }
};

TEST(Station, ClosedLoopLatencyMatchesMachineRepairmanModel) {
  for (const auto& [clients, servers] : {std::pair{12u, 1u}, {12u, 2u}}) {
    const double think = 8 * kService;
    Station station{servers};
    FailingNode system{station, 0};
    ClosedLoopWorkload workload{clients, think * 1e9};
    CompletionLog completions;
    Clients all{station.simulation, system, workload, {.timeout = 100s}, 1, completions};
    all.start(kStart + 600s);
    station.simulation.run();
    // Birth-death chain over the number of clients that are queued or in service.
    double weight = 1;
    double waiting = 0;
    double sending = clients / think;
    for (std::uint32_t n = 1; n <= clients; ++n) {
      weight *= (clients - n + 1) / think * kService / std::min(n, servers);
      waiting += n * weight;
      sending += (clients - n) / think * weight;
    }
    expect_mean(completions.latencies, waiting / sending, "machine repairman");
  }
}

TEST(Station, RetriesMultiplyLoadAsAGeometricSeries) {
  const double fails = 0.3;
  Station station{8};
  FailingNode system{station, fails};
  ClosedLoopWorkload workload{8, 1e6};
  CompletionLog completions;
  const ClientConfig config{.timeout = 100s, .retries = 2, .backoff = 1ms};
  Clients all{station.simulation, system, workload, config, 1, completions};
  all.start(kStart + 300s);
  station.simulation.run();
  expect_mean(completions.attempts, 1 + fails + fails * fails, "attempts a request");
  expect_mean(completions.failed, fails * fails * fails, "requests that fail");
}

}  // namespace
}  // namespace shardsim
