// Goal: message latency follows from the topology, jitter and interface bandwidth, and the loss
// rate matches the config.
#include "sim/cluster/network.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "sim/cluster/cluster.h"
#include "sim/engine/process.h"

namespace shardsim {
namespace {

ClusterConfig jitter_free_config(std::uint32_t nodes, double bits_per_second) {
  ClusterConfig c;
  c.nodes = nodes;
  c.topology = {.regions = 1, .zones = 1, .racks = 1};
  c.network.same_rack = 100us;
  c.network.jitter = Durations{};
  c.network.bandwidth = Bandwidth{bits_per_second};
  return c;
}

template <class From, class To>
Process deliver(Cluster& cluster, From from, To to, Bytes size, std::vector<Time>& arrivals) {
  if (const bool ok = co_await cluster.network().send(from, to, size, 1); ok) {
    arrivals.push_back(cluster.simulation().now());
  }
}

Process stream(Cluster& cluster, NodeId from, NodeId to, int chunks, std::vector<Time>& ends) {
  for (int i = 0; i < chunks; ++i) {
    if (const bool ok = co_await cluster.network().send(from, to, Bytes{1'000'000}, 1); !ok)
      co_return;
  }
  ends.push_back(cluster.simulation().now());
}

/// The arrival time of a message on an otherwise idle network.
template <class From, class To>
Time uncontended_arrival_time(From from, To to, Bytes size) {
  Simulation s;
  const ClusterConfig c = jitter_free_config(2, 800e6);  // 100 MB a second
  Cluster cluster{s, c};
  std::vector<Time> arrivals;
  deliver(cluster, from, to, size, arrivals);
  s.run();
  EXPECT_EQ(arrivals.size(), 1u);
  return arrivals.at(0);
}

TEST(Network, DeliveryTakesOneTransmissionTimePlusLatency) {
  for (const auto& [size, transmission] :
       {std::pair{Bytes{100}, 1us}, {Bytes{10'000}, 100us}, {Bytes{1'000'000}, 10'000us}}) {
    const Time expected = kStart + transmission + 100us;
    EXPECT_EQ(uncontended_arrival_time(NodeId{0}, NodeId{1}, size), expected);
    EXPECT_EQ(uncontended_arrival_time(ZoneId{0}, NodeId{1}, size), expected) << "an upload";
    EXPECT_EQ(uncontended_arrival_time(NodeId{0}, ZoneId{0}, size), expected) << "a download";
  }
}

TEST(Network, InterfaceIsWorkConservingWithLongAndShortMessages) {
  Simulation s;
  const ClusterConfig c = jitter_free_config(3, 800e6);
  Cluster cluster{s, c};
  std::vector<Time> arrivals;
  deliver(cluster, NodeId{0}, NodeId{2}, Bytes{1'000'000}, arrivals);  // 10 ms
  for (int i = 1; i <= 9; ++i) {
    s.run_until(kStart + i * 1ms);
    deliver(cluster, NodeId{1}, NodeId{2}, Bytes{1000}, arrivals);  // 10 us
  }
  s.run();
  ASSERT_EQ(arrivals.size(), 10u);
  EXPECT_EQ(std::ranges::max(arrivals), kStart + 10ms + 9 * 10us + 100us);
}

TEST(Network, TwoStreamsThroughOneInterfaceTakeTwiceAsLong) {
  // The chunks are long, so that latency does not matter: 100 chunks of 1 ms each.
  const auto time = [](std::vector<std::pair<std::uint32_t, std::uint32_t>> pairs) {
    Simulation s;
    ClusterConfig c = jitter_free_config(4, 8e9);
    c.network.same_rack = Duration{0};
    Cluster cluster{s, c};
    std::vector<Time> ends;
    for (const auto& [from, to] : pairs) stream(cluster, NodeId{from}, NodeId{to}, 100, ends);
    s.run();
    return *std::max_element(ends.begin(), ends.end()) - kStart;
  };
  const Duration one = time({{0, 1}});
  EXPECT_EQ(one, 100ms);
  EXPECT_EQ(time({{0, 2}, {1, 3}}), one) << "streams that share nothing";
  EXPECT_NEAR(seconds(time({{0, 2}, {0, 3}})), 2 * seconds(one), 0.0011) << "one sender";
  EXPECT_NEAR(seconds(time({{0, 2}, {1, 2}})), 2 * seconds(one), 0.0011) << "one receiver";
}

TEST(Network, LossRateMatchesConfigWithin4_9Sigma) {
  Simulation s;
  ClusterConfig c = jitter_free_config(2, 0);
  c.network.loss = 0.1;
  Cluster cluster{s, c};
  std::vector<Time> arrivals;
  const RandomStream random_stream{7, Purpose::test};
  const int n = 100'000;
  struct Sender {
    static Process run(Cluster& k, std::uint64_t bits, std::vector<Time>& out) {
      if (const bool ok = co_await k.network().send(NodeId{0}, NodeId{1}, Bytes{100}, bits); ok)
        out.push_back({});
    }
  };
  for (int i = 0; i < n; ++i) {
    Sender::run(cluster, random_stream.bits({static_cast<std::uint64_t>(i)}).a, arrivals);
  }
  s.run();
  const double lost = n - static_cast<double>(arrivals.size());
  EXPECT_NEAR(lost, n * 0.1, 4.9 * std::sqrt(n * 0.1 * 0.9));
  EXPECT_EQ(cluster.network().counters().lost_messages, static_cast<std::uint64_t>(lost));
}

TEST(Network, AMessageToANodeThatIsDownNeverArrives) {
  Simulation s;
  const ClusterConfig c = jitter_free_config(2, 0);
  Cluster cluster{s, c};
  cluster.crash(NodeId{1});
  std::vector<Time> arrivals;
  deliver(cluster, NodeId{0}, NodeId{1}, Bytes{1}, arrivals);
  s.run();
  EXPECT_TRUE(arrivals.empty());
}

}  // namespace
}  // namespace shardsim
