#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <map>
#include <string>

#include "models/placement/registry.h"
#include "models/store/replication/leader_based.h"
#include "sim/cluster/fault_config.h"
#include "tests/models/store/test_table.h"
#include "tests/support/choose_member.h"
#include "tests/support/uniform_workload.h"

namespace shardsim {

struct LeaderSetup {
  ReplicationScheme scheme{ReplicationScheme::raft};
  PrimaryCommit commit{PrimaryCommit::all};
  LeaderReads reads{LeaderReads::leader};
  Duration max_staleness{200ms};
  std::string strategy{"ring"};
  std::uint64_t seed{1};
  std::uint32_t nodes{3};
  std::uint32_t replicas{3};
  std::uint32_t keys{500};
  std::uint32_t servers{4};
  Duration latency{50us};
  Durations put{Distribution::exponential(200e3)};
  Durations jitter{Distribution::constant(0)};
};

/// A reply that a client got.
struct LeaderReply {
  Time at{};
  Key key{};
  Reply reply{};
};

/// A store with leader-based replication. The test sends every request and sees every reply.
class LeaderFixture {
 public:
  explicit LeaderFixture(const LeaderSetup& setup)
      : placements_(built_in_placements()),
        config_(placements_),
        workload_({.seed = setup.seed, .keys = setup.keys, .put_share = 0.5}) {
    cluster_config_.nodes = setup.nodes;
    cluster_config_.topology = {.regions = 1, .zones = 1, .racks = 1};
    cluster_config_.network.same_rack = setup.latency;
    cluster_config_.network.jitter = setup.jitter;
    cluster_config_.network.bandwidth = Bandwidth{1e15};
    cluster_config_.failure_detection = 100ms;
    cluster_config_.node.servers = setup.servers;
    cluster_config_.node.queue = 1'000'000;
    cluster_config_.node.service.put = setup.put;
    cluster_config_.node.service.write_kib = Duration{0};
    ChooseMember choose{setup.strategy};
    config_.describe(choose, cluster_config_);
    config_.replication.scheme = setup.scheme;
    config_.replication.replicas = setup.replicas;
    config_.replication.spread = Spread::node;
    config_.replication.leader.commit = setup.commit;
    config_.replication.leader.reads = setup.reads;
    config_.replication.leader.max_staleness = setup.max_staleness;
    config_.rebalance.throttle = Bytes{20'000'000};
    cluster_ = std::make_unique<Cluster>(simulation_, cluster_config_);
    table_ = std::make_unique<TestTable>(*cluster_, config_, workload_, setup.seed);
    (*table_)->start();
  }

  Simulation& simulation() { return simulation_; }
  Cluster& cluster() { return *cluster_; }
  Shards& shards() { return (*table_)->shards(); }
  const Shards& shards() const { return std::as_const(*table_)->shards(); }
  const Leadership& leadership() const {
    return dynamic_cast<const LeaderBased&>((*table_)->replication()).leadership();
  }
  LeaderReport report() const {
    SystemReport report;
    (*table_)->replication().report(report);
    return report.leaders.value_or(LeaderReport{});
  }
  Key key(std::uint64_t i) const { return *workload_.key(i); }
  Located where(const Key& k) const { return shards().placement().locate(k); }
  NodeId leader(const Key& k) const {
    NodeId node;
    EXPECT_TRUE(leadership().find_leader(where(k), node)) << "the group has no leader";
    return node;
  }

  std::vector<LeaderReply> puts;  ///< in the order of their replies
  std::vector<LeaderReply> gets;

  /// Sends a request to the node `to`.
  Process send(bool write, Key key, std::uint64_t id, NodeId to) {
    Attempt attempt;
    attempt.request.id = RequestId{id};
    attempt.request.key = key;
    attempt.request.value_size = Bytes{1000};
    const Route route = table_->route(key);
    const std::uint32_t incarnation = cluster_->operator[](to).incarnation();
    Reply reply;
    reply = co_await table_->execute(write, to, attempt, route);
    // A node that has crashed meanwhile sends no reply.
    if (reply.sends_no_reply() || cluster_->operator[](to).incarnation() != incarnation) co_return;
    (write ? puts : gets).push_back({simulation_.now(), key, reply});
  }
  /// Sends Poisson arrivals at `rate` requests/s to live nodes, until `end`.
  Process load(double rate, double put_share, Time end) {
    const RandomStream random{workload_seed_, Purpose::test};
    for (;; ++sent_) {
      const RandomBits gap = random.bits({sent_, 1});
      co_await simulation_.delay(
          Duration{static_cast<std::int64_t>(exponential(gap.a) * 1e9 / rate + 0.5)});
      if (simulation_.now() >= end) co_return;
      const RandomBits what = random.bits({sent_, 2});
      const Key k =
          key(uniform_int_below(gap.b, static_cast<std::uint64_t>(workload_.key_count())));
      Attempt attempt;
      attempt.request.id = RequestId{sent_};
      attempt.request.key = k;
      const bool write = uniform_unit_interval(what.a) < put_share;
      NodeId to;
      const bool found = table_->choose(attempt, !write, to);
      if (found && cluster_->operator[](to).is_up()) send(write, k, sent_, to);
    }
  }
  void crash_and_lose_disk(NodeId node) {
    cluster_->crash(node);
    shards().versions().drop_versions_on_node(node);
    (*table_)->handle_disk_loss(node);
  }
  void run_until(Time t) { simulation_.run_until(t); }
  std::uint64_t sent() const { return sent_; }

  /// Reads every written key. Returns how many replies were older than the newest acknowledged
  /// version.
  std::uint64_t count_stale_on_read_back() {
    gets.clear();
    const std::size_t records = shards().versions().size();
    for (Versions::Index i = 0; i < records; ++i) {
      const Key k = shards().versions().key(i);
      send(false, k, 1'000'000'000 + i, where(k).replicas[0]);
    }
    simulation_.run_until(simulation_.now() + 10s);
    EXPECT_EQ(gets.size(), records) << "every key answers";
    std::uint64_t stale = 0;
    for (const LeaderReply& a : gets) {
      EXPECT_EQ(a.reply.failure, Failure::none);
      const Versions::Index i = shards().versions().find(a.key);
      stale += a.reply.version < shards().versions().newest_acknowledged_version(i).value ? 1 : 0;
    }
    return stale;
  }

 private:
  std::vector<const PlacementStrategy*> placements_;
  StoreConfig config_;
  ClusterConfig cluster_config_;
  UniformWorkload workload_;
  std::uint64_t workload_seed_{7};
  std::uint64_t sent_{};
  Simulation simulation_;
  std::unique_ptr<Cluster> cluster_;
  std::unique_ptr<TestTable> table_;
};

/// Crashes and restarts nodes at random times under load, with or without disk loss, and asserts
/// that no write is lost.
inline void crash_under_load(const LeaderSetup& setup, std::uint64_t i, std::size_t crashes,
                             Disk disk = Disk::kept) {
  SCOPED_TRACE("instant " + std::to_string(i));
  LeaderFixture fixture{setup};
  const RandomStream random{2025, Purpose::test};
  fixture.load(4000, 0.6, kStart + 1200ms);
  for (std::size_t c = 0; c < crashes; ++c) {
    const RandomBits bits = random.bits({i, static_cast<std::uint32_t>(c)});
    fixture.run_until(kStart + Duration{300'000'000} * static_cast<std::int64_t>(c + 1) +
                      Duration{static_cast<std::int64_t>(uniform_int_below(bits.a, 200'000'000))});
    const NodeId node{static_cast<std::uint32_t>(uniform_int_below(bits.b, setup.nodes))};
    if (disk == Disk::lost) {
      fixture.crash_and_lose_disk(node);
    } else {
      fixture.cluster().crash(node);
    }
    fixture.run_until(fixture.simulation().now() + 250ms);
    fixture.cluster().restore(node);
  }
  fixture.run_until(kStart + 4s);
  ASSERT_EQ(fixture.count_stale_on_read_back(), 0u);
  ASSERT_EQ(fixture.shards().lost_write_count(), 0u);
  ASSERT_EQ(fixture.report().dropped_writes, 0u);
  ASSERT_GT(fixture.puts.size(), 1000u);
}

}  // namespace shardsim
