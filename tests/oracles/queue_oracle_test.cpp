// Goal: node and network queues match queueing theory. Method: simulations are compared with closed
// forms, at a significance level of 1e-6 per comparison (4.9 standard errors). Errors come from 50
// batch means of a long run, each batch far longer than the correlation time. The latency
// distribution is checked with a Kolmogorov-Smirnov test on uncorrelated samples.
#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <vector>

#include "sim/cluster/cluster.h"
#include "sim/cluster/random_pauses.h"
#include "sim/engine/join.h"
#include "tests/oracles/station.h"

namespace shardsim {
namespace {

TEST(Queue, MeanWaitOfMMcMatchesErlangC) {
  for (const auto& [servers, load] : {std::pair{1u, 0.5}, {1u, 0.8}, {4u, 0.8}, {8u, 0.8}}) {
    Station station{servers};
    const double mean_service = 1e-3;
    const double a = load * servers;
    const auto gap = Duration{static_cast<std::int64_t>(mean_service / a * 1e9)};
    source(station.simulation, station, gap, Distribution::exponential(1e6), 1'500'000);
    station.simulation.run();
    const double wait = erlang_c(a, servers) * mean_service / (servers - a);
    expect_mean(station.waits, wait, "M/M/c");
  }
}

TEST(Queue, MeanWaitOfMG1MatchesPollaczekKhinchine) {
  for (const Distribution& service : {Distribution::constant(1e6), Distribution::uniform(0, 2e6),
                                      Distribution::lognormal(1e6, 1.5)}) {
    Station station{1};
    const double load = 0.7;
    source(station.simulation, station, Duration{static_cast<std::int64_t>(1e6 / load)}, service,
           1'500'000);
    station.simulation.run();
    const double wait = load / (1 - load) * 1e-3 * (1 + service.squared_cv()) / 2;
    expect_mean(station.waits, wait, "M/G/1");
  }
}

// Avi-Itzhak and Naor, "Some Queuing Problems with the Service Station Subject to Breakdown",
// Operations Research 11, 1963, model A: the server breaks down whether it works or not.
TEST(Queue, MeanSojournWithPausesMatchesMG1WithBreakdowns) {
  const Distribution service = Distribution::gamma(1e6, 0.5);
  for (const Distribution& length :
       {Distribution::constant(0.2e6), Distribution::lognormal(10e6, 1)}) {
    const double paused = 0.1;
    const double rate = 500;
    Station station{1};
    station.node.attach(RandomPauses{RandomStream{11, Purpose::pause}, NodeId{0},
                                     Duration{static_cast<std::int64_t>(length.mean() / paused)},
                                     Durations{length}});
    source(station.simulation, station, 2ms, service, 4'000'000);
    station.simulation.run();
    const double r = length.mean() * 1e-9;
    const double r2 = r * r * (1 + length.squared_cv());
    const double breakdowns = paused / (1 - paused) / r;  // per second of uptime
    // The mean service time including the pauses that interrupt it.
    const double c = 1e-3 / (1 - paused);
    const double c2 = c * c * (1 + service.squared_cv()) + breakdowns * 1e-3 * r2;
    const double sojourn = c + rate * c2 / (2 * (1 - rate * c)) + paused * r2 / (2 * r);
    expect_mean(station.sojourns, sojourn, "M/G/1 with breakdowns");
  }
}

// Welch, "On a Generalized M/G/1 Queuing Process in Which the First Customer of Each Busy Period
// Receives Exceptional Service", Operations Research 12, 1964.
TEST(Queue, MeanSojournWithWakeUpMatchesMG1WithSetupTimes) {
  for (const double load : {0.2, 0.7}) {
    const double wake = 0.5e-3;
    const double rate = load / 1e-3;
    Station station{1, 1'000'000, 500us};
    source(station.simulation, station, Duration{static_cast<std::int64_t>(1e6 / load)},
           Distribution::exponential(1e6), 1'500'000);
    station.simulation.run();
    const double setup = (2 * wake + rate * wake * wake) / (2 * (1 + rate * wake));
    expect_mean(station.sojourns, 1e-3 / (1 - load) + setup, "M/M/1 with setup times");
  }
}

TEST(Queue, SojournOfMM1IsExponential) {
  Station station{1};
  const double load = 0.5;
  source(station.simulation, station, Duration{2'000'000}, Distribution::exponential(1e6),
         2'000'000);
  station.simulation.run();
  // Sojourn times that are kThinning customers apart are uncorrelated at load 0.5: the relaxation
  // time is 1 / (mu (1 - sqrt(load))^2) = 12 services = 6 customers.
  const std::size_t kThinning = 200;
  std::vector<double> sample;
  for (std::size_t i = 1000; i < station.sojourns.size(); i += kThinning) {
    sample.push_back(station.sojourns[i]);
  }
  std::ranges::sort(sample);
  const double mean = 1e-3 / (1 - load);
  double distance = 0;
  const double n = static_cast<double>(sample.size());
  for (std::size_t i = 0; i < sample.size(); ++i) {
    const double p = -std::expm1(-sample[i] / mean);
    distance =
        std::max({distance, p - static_cast<double>(i) / n, static_cast<double>(i + 1) / n - p});
  }
  // Massart's bound: P(sup > d) <= 2 exp(-2 n d^2).
  EXPECT_LT(distance, std::sqrt(std::log(2 / kOracleSignificance) / (2 * n)));
}

struct Tandem {
  std::vector<double> times;
};
Process traverse_tandem(Cluster& cluster, Tandem& out, RandomBits network, RandomBits service) {
  const Time began = cluster.simulation().now();
  const Durations demand{Distribution::exponential(1e6)};
  const bool arrived =
      co_await cluster.network().send(NodeId{0}, NodeId{1}, Bytes{1000}, network.a);
  EXPECT_TRUE(arrived);
  const bool first = co_await cluster[NodeId{1}].serve(demand.draw(service.a));
  EXPECT_TRUE(first);
  const bool there = co_await cluster.network().send(NodeId{1}, NodeId{2}, Bytes{1000}, network.b);
  EXPECT_TRUE(there);
  const bool second = co_await cluster[NodeId{2}].serve(demand.draw(service.b));
  EXPECT_TRUE(second);
  out.times.push_back(seconds(cluster.simulation().now() - began));
}
Process tandem_source(Cluster& cluster, Tandem& out, std::uint64_t n) {
  Simulation& s = cluster.simulation();
  const RandomStream arrivals{5, Purpose::arrival};
  const RandomStream network{5, Purpose::network};
  const RandomStream service{5, Purpose::service};
  const Durations gaps{Distribution::exponential(2e6)};
  for (std::uint64_t i = 0; i < n; ++i) {
    co_await s.delay(gaps.draw(arrivals.bits({i}).a));
    traverse_tandem(cluster, out, network.bits({i}), service.bits({i}));
  }
}
TEST(Queue, TandemLatencyMatchesBurkesTheorem) {
  Simulation s;
  ClusterConfig c;
  c.nodes = 3;
  c.topology = {.regions = 1, .zones = 1, .racks = 1};
  c.node.servers = 1;
  c.node.queue = 1'000'000;
  c.network.same_rack = 300us;
  c.network.jitter = Durations{Distribution::exponential(50e3)};
  c.network.bandwidth = Bandwidth{8e8};  // 10 us for 1000 bytes
  Cluster cluster{s, c};
  Tandem out;
  tandem_source(cluster, out, 1'000'000);
  s.run();
  // Departures of M/M/1 are Poisson, so the second node is M/M/1 too. Jitter and the interfaces, at
  // 0.5% utilization, perturb this by less than the bound.
  expect_mean(out.times, 2 * (10e-6 + 300e-6 + 50e-6) + 2 * 1e-3 / (1 - 0.5), "tandem");
}

// At one byte per nanosecond and zero latency, the queue wait is the elapsed time minus the size.
Process upload(Cluster& cluster, Bytes size, std::vector<double>& waits) {
  const Time began = cluster.simulation().now();
  const bool arrived = co_await cluster.network().send(ZoneId{0}, NodeId{0}, size, 1);
  EXPECT_TRUE(arrived);
  waits.push_back(seconds(cluster.simulation().now() - began - Duration{size.count}));
}
Process clients_that_upload(Cluster& cluster, Distribution bytes, double load, std::uint64_t n,
                            std::vector<double>& waits) {
  const RandomStream arrivals{6, Purpose::arrival};
  const RandomStream random_stream{6, Purpose::value_size};
  const Durations gaps{Distribution::exponential(bytes.mean() / load)};
  const Sizes sizes{bytes};
  for (std::uint64_t i = 0; i < n; ++i) {
    co_await cluster.simulation().delay(gaps.draw(arrivals.bits({i}).a));
    upload(cluster, sizes.draw(random_stream.bits({i}).a), waits);
  }
}
TEST(Interface, NetworkUploadWaitMatchesPollaczekKhinchine) {
  for (const Distribution& bytes : {Distribution::constant(1e6), Distribution::uniform(0, 2e6)}) {
    Simulation s;
    ClusterConfig c;
    c.nodes = 1;
    c.network.same_rack = c.network.same_zone = Duration{0};
    c.network.jitter = Durations{};
    c.network.bandwidth = Bandwidth{8e9};
    Cluster cluster{s, c};
    std::vector<double> waits;
    const double load = 0.7;
    clients_that_upload(cluster, bytes, load, 500'000, waits);
    s.run();
    const double wait = load / (1 - load) * 1e-3 * (1 + bytes.squared_cv()) / 2;
    expect_mean(waits, wait, "M/G/1");
  }
}

struct Quorum {
  std::vector<double> times;
};
Process replica(Simulation& s, Duration d, Join<int>::Branch branch) {
  co_await s.delay(d);
  branch.answer(0);
}
Process run_quorum_reads(Simulation& s, Quorum& out, std::uint64_t times, std::size_t n,
                         std::size_t k) {
  const RandomStream random_stream{3, Purpose::service};
  const Durations service{Distribution::exponential(1e6)};
  for (std::uint64_t i = 0; i < times; ++i) {
    const Time began = s.now();
    Join<int> join{s, k};
    for (std::size_t r = 0; r < n; ++r) {
      const RandomBits bits = random_stream.bits({i, 0, 0, static_cast<std::uint16_t>(r)});
      replica(s, service.draw(bits.a), join.branch());
    }
    const Joined how = co_await join.first();
    EXPECT_EQ(how, Joined::reached);
    out.times.push_back(seconds(s.now() - began));
  }
}
TEST(Join, LatencyOfKOfNExponentialReplicasIsADifferenceOfHarmonicNumbers) {
  for (const auto& [n, k] :
       {std::pair<std::size_t, std::size_t>{3, 1}, {3, 2}, {3, 3}, {5, 3}, {8, 8}}) {
    Simulation s;
    Quorum out;
    run_quorum_reads(s, out, 400'000, n, k);
    s.run();
    double mean = 0;
    for (std::size_t j = 0; j < k; ++j) mean += 1e-3 / static_cast<double>(n - j);
    expect_mean(out.times, mean, "k of n");
  }
}

}  // namespace
}  // namespace shardsim
