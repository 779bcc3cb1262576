// Goal: no acknowledged write is lost in a migration, whichever node crashes meanwhile. Afterwards
// a read returns the newest acknowledged version of every written key. Method: a node joins or
// leaves a cluster under load. A sender or receiver crashes at one of many random times and
// restarts. Then the test reads back every written key through the store.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cmath>
#include <map>
#include <nlohmann/json.hpp>
#include <string>

#include "models/placement/registry.h"
#include "sim/cluster/clients.h"
#include "sim/cluster/cluster.h"
#include "sim/cluster/system.h"
#include "sim/cluster/system_report.h"
#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "tests/models/store/test_table.h"
#include "tests/support/built_in.h"
#include "tests/support/choose_member.h"
#include "tests/support/uniform_workload.h"

namespace shardsim {
namespace {

TEST(SplitConfig, DefaultRequestRateForSplittingEqualsCockroachDbCpuThreshold) {
  // kv.range_split.load_cpu_threshold is 500 ms of CPU per second since version 23.1.
  const ServiceConfig costs;
  const Duration read = costs.get.mean() + costs.read_time_for_size(Bytes{1024});
  EXPECT_NEAR(SplitConfig{}.above_rate.per_second * seconds(read), 0.5, 0.001);
}

/// The number of splits of a single range that gets 4,000 requests/s of this operation.
std::uint64_t count_splits(const char* operation, const char* limit) {
  const std::string text = fmt::format(
      R"({{ "system": "kv_store", "duration": "6s", "cluster": {{ "nodes": 3 }},
            "store": {{ "placement": {{ "strategy": "range", "partitions": 1 }},
                        "replication": {{ "replicas": 1, "read_quorum": 1, "write_quorum": 1 }},
                        "rebalance": {{ "planner": "greedy", "interval": "1s",
                                        "split": {{ "above_bytes": 0, {} }} }} }},
            "workload": {{ "arrivals": {{ "rate": 4000 }}, "value_size": "1KiB",
                           "keys": {{ "count": 10000, "distribution": "uniform" }},
                           "mix": {{ "{}": 1 }} }} }})",
      limit, operation);
  const auto config = config_from_text(text, "c.json", {}, built_in());
  const auto metrics = nlohmann::json::parse(run_scenario(config.scenario(0)).metrics);
  std::uint64_t all = 0;
  for (const auto& move : metrics["rebalance"]["operations"]) all += move["splits"].get<unsigned>();
  return all;
}

TEST(SplitConfig, CpuThresholdSplitsWritesMoreOftenThanReads) {
  // 4,000 reads/s use 0.8 cores, which one split halves to 0.4. As many writes use 1.2 cores, so
  // each half is split again. By request rate, both are split once.
  constexpr const char* kTime = R"("above_rate": 0, "above_processor_time": "500ms")";
  EXPECT_EQ(count_splits("get", kTime), 1u);
  EXPECT_EQ(count_splits("put", kTime), 3u);
  EXPECT_EQ(count_splits("get", R"("above_rate": 2500)"), 1u);
  EXPECT_EQ(count_splits("put", R"("above_rate": 2500)"), 1u);
}

struct CountingLog final : RequestLog {
  std::uint64_t offers{}, done{}, failed{};
  void offered(const Request&) override { ++offers; }
  void finished(const Attempt&, const Reply& reply, Time) override {
    reply.is_success() ? ++done : ++failed;
  }
};

/// A store under load that works like kv_store but exposes its internals to the test.
class RebalanceFixture final : public System {
 public:
  struct Setup {
    std::string strategy{"ring"};
    std::uint64_t seed{1};
    std::uint32_t nodes{6};
    std::uint32_t keys{20'000};
    std::uint32_t replicas{3};
    Bytes throttle{20'000'000};
    RebalanceConfig rebalance{};
    NodeConfig node{};
  };
  explicit RebalanceFixture(const Setup& setup)
      : placements_(built_in_placements()),
        config_(placements_),
        workload_({.seed = setup.seed, .rate = 4'000, .keys = setup.keys, .put_share = 0.6}) {
    cluster_config_.nodes = setup.nodes;
    cluster_config_.node = setup.node;
    cluster_config_.topology = {.regions = 1, .zones = 1, .racks = 1};
    cluster_config_.failure_detection = 50ms;
    ChooseMember choose{setup.strategy};
    config_.describe(choose, cluster_config_);
    config_.replication = {.replicas = setup.replicas,
                           .read_quorum = setup.replicas / 2 + 1,
                           .write_quorum = setup.replicas / 2 + 1,
                           .read_from = ReadFrom::all,
                           .spread = Spread::node};
    config_.rebalance = setup.rebalance;
    config_.rebalance.throttle = setup.throttle;
    cluster_ = std::make_unique<Cluster>(simulation_, cluster_config_);
    table_ = std::make_unique<TestTable>(*cluster_, config_, workload_, setup.seed);
    (*table_)->start();
    clients_ = std::make_unique<Clients>(
        simulation_, *this, workload_, ClientConfig{.timeout = 200ms, .retries = 1, .backoff = 5ms},
        setup.seed, log_);
  }

  Simulation& simulation() { return simulation_; }
  Cluster& cluster() { return *cluster_; }
  Shards& shards() { return (*table_)->shards(); }
  const Shards& shards() const { return std::as_const(*table_)->shards(); }
  CountingLog& log() { return log_; }
  ReplicaSet replicas(std::uint64_t i) const { return shards().route(*workload_.key(i)).replicas; }
  void send_until(Time end) { clients_->start(end); }

  void start() override {}
  NodeId serve(const Attempt& attempt, Join<Reply>::Branch client) override {
    const Route route = table_->route(attempt.request.key);
    NodeId self{kNoNode};
    if (table_->choose(attempt, false, self)) {
      handle(attempt, route, self, std::move(client));
    } else {
      client.answer(Reply{.failure = Failure::unavailable});
    }
    return self;
  }
  void change_membership(std::span<const NodeId> joined, std::span<const NodeId> leaving) override {
    shards().change_membership(joined, leaving);
  }
  void begin_measurement() override {}
  std::size_t partitions() const override { return shards().placement().partitions(); }
  void report(SystemReport&) const override {}

  /// Reads every written key through a quorum. Returns how many replies were older than the newest
  /// acknowledged version.
  std::uint64_t count_stale_on_read_back() {
    stale_ = 0;
    read_ = 0;
    for (Versions::Index i = 0; i < shards().versions().size(); ++i) read_back(i);
    simulation_.run_until(simulation_.now() + 60s);
    EXPECT_EQ(read_, shards().versions().size()) << "every key answers";
    return stale_;
  }

 private:
  Process handle(Attempt attempt, Route route, NodeId self, Join<Reply>::Branch client) {
    Reply reply;
    reply = co_await table_->execute(attempt.request.operation.value != 0, self, attempt, route);
    if (reply.sends_no_reply() || !(*cluster_)[self].is_up()) co_return;
    client.answer(Reply{.failure = reply.failure});
  }
  Process read_back(Versions::Index i) {
    Attempt attempt;
    attempt.request.id = RequestId{1'000'000'000 + i};
    attempt.request.key = shards().versions().key(i);
    attempt.request.value_size = Bytes{100};
    // Spread over time, so that no queue overflows.
    co_await simulation_.delay(Duration{std::int64_t{i} * 200'000});
    Route route = table_->route(attempt.request.key);
    const Reply reply = co_await table_->execute(false, route.replicas[0], attempt, route);
    EXPECT_EQ(reply.failure, Failure::none);
    ++read_;
    stale_ += reply.version < shards().versions().newest_acknowledged_version(i).value ? 1 : 0;
  }

  std::vector<const PlacementStrategy*> placements_;
  StoreConfig config_;
  ClusterConfig cluster_config_;
  UniformWorkload workload_;
  CountingLog log_;
  Simulation simulation_;
  std::unique_ptr<Cluster> cluster_;
  std::unique_ptr<TestTable> table_;
  std::unique_ptr<Clients> clients_;
  std::uint64_t stale_{};
  std::uint64_t read_{};
};

class Moves : public testing::TestWithParam<std::string> {};
INSTANTIATE_TEST_SUITE_P(Placements, Moves,
                         testing::Values("modulo", "ring", "jump", "rendezvous", "range"),
                         [](const auto& i) { return i.param; });

TEST_P(Moves, AJoinUnderLoadLosesNoAcknowledgedWrite) {
  RebalanceFixture fixture{{.strategy = GetParam()}};
  fixture.send_until(kStart + 6s);
  fixture.simulation().run_until(kStart + 1s);
  const NodeId joined = fixture.cluster().add_node();
  fixture.change_membership(std::array{joined}, {});
  fixture.simulation().run_until(kStart + 8s);
  ASSERT_FALSE(fixture.shards().rebalancer().is_migrating());
  const RebalanceOperation& log = fixture.shards().rebalancer().migration_log().front();
  EXPECT_GT(log.end, kStart + 1s);
  EXPECT_NEAR(static_cast<double>(log.bytes_moved.count),
              static_cast<double>(log.bytes_planned.count),
              0.01 * static_cast<double>(log.bytes_planned.count))
      << "data moved equals data planned";
  EXPECT_GE(log.keys_moved_fraction, 0.9 * log.least_fraction);
  EXPECT_EQ(fixture.count_stale_on_read_back(), 0u);
  EXPECT_EQ(fixture.shards().lost_write_count(), 0u);
  EXPECT_EQ(fixture.log().failed, 0u);
}

TEST_P(Moves, ALeaveUnderLoadLosesNoAcknowledgedWrite) {
  RebalanceFixture fixture{{.strategy = GetParam()}};
  fixture.send_until(kStart + 6s);
  fixture.simulation().run_until(kStart + 1s);
  fixture.change_membership({}, std::array{NodeId{2}});
  fixture.simulation().run_until(kStart + 8s);
  ASSERT_FALSE(fixture.shards().rebalancer().is_migrating());
  EXPECT_NE(fixture.cluster().time_when_node_left(NodeId{2}), kNever);
  EXPECT_EQ(fixture.count_stale_on_read_back(), 0u);
  EXPECT_EQ(fixture.shards().lost_write_count(), 0u);
}

TEST(Moves, MigrationsFillNewNodesInParallelAtThrottleRate) {
  // A 64 KiB chunk takes 1.28 ms of CPU, so a new node with two cores ingests 102 MB/s. Six sources
  // send 120 MB/s: too much for one new node, and just over half the capacity of two.
  NodeConfig node;
  node.servers = 2;
  node.service.stream = Durations{Distribution::constant(20e3)};
  // One of 15 measured seeds exceeded the tolerance. At that rate, the median of seven seeds has a
  // false-positive rate of about 0.1%.
  std::vector<double> times_s;
  for (std::uint64_t seed = 1; seed <= 7; ++seed) {
    RebalanceFixture fixture{{.strategy = "rendezvous",
                              .seed = seed,
                              .keys = 200'000,
                              .throttle = Bytes{20'000'000},
                              .node = node}};
    fixture.change_membership(
        std::array{fixture.cluster().add_node(), fixture.cluster().add_node()}, {});
    fixture.simulation().run_until(kStart + 5s);
    const RebalanceOperation& move = fixture.shards().rebalancer().migration_log().front();
    ASSERT_TRUE(move.finished) << "seed " << seed;
    times_s.push_back(seconds(move.end - move.start));
  }
  std::ranges::sort(times_s);
  // The new nodes get two eighths of three replicas of 200,000 KiB.
  const double ideal = 2.0 / 8 * 3 * 200'000 * 1024 / 120e6;
  EXPECT_NEAR(times_s[3], ideal, 0.05 * ideal) << "seeds 1 to 7";
}

TEST(Moves, MigrationsTakeAQuarterOfTheTimeWithFourTimesTheThrottle) {
  // A 64 KiB chunk takes 0.32 ms of CPU, so each node could send and receive 800 MB/s.
  NodeConfig node;
  node.service.stream = Durations{Distribution::constant(5e3)};
  for (const std::int64_t throttle : {25'000'000, 100'000'000}) {
    RebalanceFixture fixture{
        {.strategy = "rendezvous", .keys = 400'000, .throttle = Bytes{throttle}, .node = node}};
    fixture.change_membership(
        std::array{fixture.cluster().add_node(), fixture.cluster().add_node()}, {});
    fixture.simulation().run_until(kStart + 5s);
    const RebalanceOperation& move = fixture.shards().rebalancer().migration_log().front();
    ASSERT_TRUE(move.finished);
    // Six sources send the new nodes two eighths of three replicas of 400,000 KiB.
    const double ideal = 2.0 / 8 * 3 * 400'000 * 1024 / (6 * static_cast<double>(throttle));
    EXPECT_NEAR(seconds(move.end - move.start), ideal, 0.05 * ideal) << throttle;
  }
}

TEST(Moves, MigrationsUseCombinedThrottleOfAllReplicas) {
  // On a ring with random tokens, the sources lose unequal shares. But each range has three
  // replicas, so the six nodes can share the sending equally.
  RebalanceFixture fixture{{.strategy = "ring", .keys = 200'000, .throttle = Bytes{20'000'000}}};
  fixture.change_membership(std::array{fixture.cluster().add_node(), fixture.cluster().add_node()},
                            {});
  fixture.simulation().run_until(kStart + 10s);
  const RebalanceOperation& move = fixture.shards().rebalancer().migration_log().front();
  ASSERT_TRUE(move.finished);
  const double shortest = static_cast<double>(move.bytes_moved.count) / (6 * 20e6);
  EXPECT_NEAR(seconds(move.end - move.start), shortest, 0.05 * shortest);
}

TEST(Moves, LeavingNodesDataIsSentByAllReplicas) {
  RebalanceFixture fixture{{.strategy = "ring", .keys = 200'000, .throttle = Bytes{20'000'000}}};
  fixture.change_membership({}, std::array{NodeId{2}});
  fixture.simulation().run_until(kStart + 10s);
  const RebalanceOperation& move = fixture.shards().rebalancer().migration_log().front();
  ASSERT_TRUE(move.finished);
  const double shortest = static_cast<double>(move.bytes_moved.count) / (6 * 20e6);
  EXPECT_NEAR(seconds(move.end - move.start), shortest, 0.05 * shortest);
}

TEST(Moves, DownDestinationBlocksOnlyItsOwnTransfers) {
  RebalanceFixture fixture{{.strategy = "ring"}};
  const NodeId down = fixture.cluster().add_node();
  fixture.cluster().crash(down);
  fixture.change_membership(std::array{down, fixture.cluster().add_node()}, {});
  fixture.simulation().run_until(kStart + 10s);
  const RebalanceOperation& move = fixture.shards().rebalancer().migration_log().front();
  EXPECT_FALSE(move.finished);
  double all = 0;
  double waits = 0;
  for (const MoveReason& flow : move.reasons) {
    all += flow.fraction;
    waits += flow.destination == down ? flow.fraction : 0;
  }
  ASSERT_GT(waits, 0.1 * all);
  const auto planned = static_cast<double>(move.bytes_planned.count);
  EXPECT_NEAR(static_cast<double>(move.bytes_moved.count), planned * (1 - waits / all),
              0.001 * planned);
}

TEST(Moves, MigrationsPreserveNumberOfUpToDateReplicas) {
  // While node 0 is down, writes reach only two of three replicas, so both matter. Node 0 restarts
  // stale and loses no replica when node 1 leaves, so it becomes the sender for much of the data
  // that it shares with node 1.
  RebalanceFixture fixture{{.strategy = "ring"}};
  fixture.send_until(kStart + 2s);
  fixture.simulation().run_until(kStart + 500ms);
  fixture.cluster().crash(NodeId{0});
  fixture.simulation().run_until(kStart + 2500ms);
  fixture.cluster().restore(NodeId{0});
  const Versions& versions = fixture.shards().versions();
  const auto copies = [&](Versions::Index i) {
    const ReplicaSet replicas = fixture.shards().route(versions.key(i)).replicas;
    return std::ranges::count_if(replicas, [&](NodeId n) {
      return versions.version_on_node(i, n) >= versions.newest_acknowledged_version(i);
    });
  };
  std::vector<std::ptrdiff_t> before;
  for (Versions::Index i = 0; i < versions.size(); ++i) before.push_back(copies(i));
  ASSERT_GT(std::ranges::count(before, 2), 1000);
  fixture.change_membership({}, std::array{NodeId{1}});
  fixture.simulation().run_until(kStart + 10s);
  ASSERT_TRUE(fixture.shards().is_rebalancing_idle());
  for (Versions::Index i = 0; i < versions.size(); ++i) ASSERT_GE(copies(i), before[i]);
}

TEST(Moves, MigrationSendersStartAtStaggeredTimes) {
  // 60 nodes send 164 KiB each to a new node, in three chunks of 56 KB, one chunk every 56 ms.
  RebalanceFixture fixture{
      {.strategy = "rendezvous", .nodes = 60, .keys = 200'000, .throttle = Bytes{1'000'000}}};
  fixture.change_membership(std::array{fixture.cluster().add_node()}, {});
  fixture.simulation().run_until(kStart + 28ms);
  int begun = 0;
  for (std::uint32_t i = 0; i < 60; ++i) {
    begun += fixture.cluster()[NodeId{i}].counters().jobs > 0 ? 1 : 0;
  }
  EXPECT_NEAR(begun, 30, 4.9 * std::sqrt(60 * 0.5 * 0.5));
}

/// Adds a node, then crashes and restarts a sender or the receiver at a random time in the
/// migration.
void crash_at_instant(std::uint64_t i) {
  SCOPED_TRACE("instant " + std::to_string(i));
  const RandomBits bits = RandomStream{2024, Purpose::test}.bits({i});
  RebalanceFixture fixture{
      {.strategy = i % 2 == 0 ? "ring" : "modulo", .seed = i + 1, .keys = 2'000}};
  fixture.send_until(kStart + 1500ms);
  fixture.simulation().run_until(kStart + 300ms);
  const NodeId joined = fixture.cluster().add_node();
  fixture.change_membership(std::array{joined}, {});
  // The migration takes about 50 to 300 ms. The new node or an old one crashes during it.
  fixture.simulation().run_until(
      kStart + 300ms + Duration{static_cast<std::int64_t>(uniform_int_below(bits.a, 200'000'000))});
  const NodeId old{static_cast<std::uint32_t>(bits.b >> 1) % 6};
  const NodeId crashed = (bits.b & 1) != 0 ? joined : old;
  fixture.cluster().crash(crashed);
  fixture.simulation().run_until(fixture.simulation().now() + 400ms);
  fixture.cluster().restore(crashed);
  fixture.simulation().run_until(kStart + 5s);
  ASSERT_FALSE(fixture.shards().rebalancer().is_migrating());
  ASSERT_EQ(fixture.count_stale_on_read_back(), 0u) << "node " << crashed.value << " crashed";
  ASSERT_EQ(fixture.shards().lost_write_count(), 0u);
}

TEST(Moves, AcknowledgedWritesSurviveASenderOrReceiverCrashAtAnyOf200Instants) {
  for (std::uint64_t i = 0; i < 200 && !HasFatalFailure(); ++i) crash_at_instant(i);
}
TEST(MovesSlow, AcknowledgedWritesSurviveASenderOrReceiverCrashAtAnyOf600OtherInstants) {
  for (std::uint64_t i = 200; i < 800 && !HasFatalFailure(); ++i) crash_at_instant(i);
}

/// Settings for a planner that runs often and reacts to any load change, so replicas move
/// constantly.
RebalanceConfig aggressive_rebalancing(BalanceBy by = BalanceBy::load) {
  RebalanceConfig c;
  while (c.planner_kind().name != "greedy") ++c.planner;
  c.by = by;
  c.interval = 50ms;
  c.moves_at_once = 8;
  return c;
}

class PlannedMoves : public testing::TestWithParam<std::string> {};
INSTANTIATE_TEST_SUITE_P(Maps, PlannedMoves, testing::Values("slots", "range", "directory"),
                         [](const auto& i) { return i.param; });

TEST_P(PlannedMoves, LoadBalancingMovesPlannedBytesAndLosesNoWrite) {
  RebalanceFixture fixture{{.strategy = GetParam(), .rebalance = aggressive_rebalancing()}};
  fixture.send_until(kStart + 3s);
  fixture.simulation().run_until(kStart + 3s);
  const auto& log = fixture.shards().rebalancer().migration_log();
  ASSERT_GT(log.size(), 5u);
  for (const RebalanceOperation& o : log) {
    if (!o.finished) continue;
    EXPECT_NEAR(static_cast<double>(o.bytes_moved.count),
                static_cast<double>(o.bytes_planned.count),
                static_cast<double>(o.flows) + 0.5 * static_cast<double>(o.chunks))
        << "data moved equals data planned, but for rounding";
    EXPECT_GE(o.moves, 1u);
    EXPECT_LE(o.moves, 8u);
    EXPECT_LE(o.most_at_once, 8u);
    EXPECT_EQ(o.reasons.size(), o.moves);
  }
  EXPECT_EQ(fixture.log().failed, 0u);
  EXPECT_EQ(fixture.shards().lost_write_count(), 0u);
  for (const Member& m : fixture.shards().membership().members) EXPECT_LT(m.node.value, 6u);
}

TEST_P(PlannedMoves, PlannerFillsJoiningNodeAndDrainsLeavingNodes) {
  RebalanceFixture fixture{
      {.strategy = GetParam(), .rebalance = aggressive_rebalancing(BalanceBy::membership)}};
  fixture.send_until(kStart + 4s);
  fixture.simulation().run_until(kStart + 500ms);
  const NodeId joined = fixture.cluster().add_node();
  fixture.change_membership(std::array{joined}, {});
  fixture.change_membership({}, std::array{NodeId{2}, NodeId{4}});
  fixture.simulation().run_until(kStart + 15s);
  ASSERT_TRUE(fixture.shards().is_rebalancing_idle());
  const auto& log = fixture.shards().rebalancer().migration_log();
  ASSERT_EQ(log.size(), 2u);
  // Nodes have equal partition counts, so the ideal movement is known to within one partition per
  // node.
  EXPECT_NEAR(log[0].keys_moved_fraction, log[0].least_fraction, 0.02);
  EXPECT_NE(fixture.cluster().time_when_node_left(NodeId{2}), kNever);
  EXPECT_NE(fixture.cluster().time_when_node_left(NodeId{4}), kNever);
  for (const Placement::Piece& piece : fixture.shards().placement().pieces()) {
    ASSERT_EQ(piece.located.replicas.size(), 3u);
    ASSERT_FALSE(piece.located.replicas.contains(NodeId{2}));
    ASSERT_FALSE(piece.located.replicas.contains(NodeId{4}));
  }
  EXPECT_EQ(fixture.count_stale_on_read_back(), 0u);
  EXPECT_EQ(fixture.shards().lost_write_count(), 0u);
}

/// Crashes and restarts a node at a random time during continuous load-based rebalancing.
void crash_while_balancing(std::uint64_t i) {
  SCOPED_TRACE("instant " + std::to_string(i));
  const RandomBits bits = RandomStream{2025, Purpose::test}.bits({i});
  const char* strategy = std::array{"slots", "range", "directory"}[i % 3];
  RebalanceFixture fixture{
      {.strategy = strategy, .seed = i + 1, .keys = 2'000, .rebalance = aggressive_rebalancing()}};
  fixture.send_until(kStart + 1s);
  fixture.simulation().run_until(
      kStart + 200ms + Duration{static_cast<std::int64_t>(uniform_int_below(bits.a, 400'000'000))});
  const NodeId crashed{static_cast<std::uint32_t>(uniform_int_below(bits.b, 6))};
  fixture.cluster().crash(crashed);
  fixture.simulation().run_until(fixture.simulation().now() + 300ms);
  fixture.cluster().restore(crashed);
  fixture.simulation().run_until(kStart + 4s);
  ASSERT_GT(fixture.shards().rebalancer().migration_log().size(), 3u);
  ASSERT_EQ(fixture.count_stale_on_read_back(), 0u) << "node " << crashed.value << " crashed";
  ASSERT_EQ(fixture.shards().lost_write_count(), 0u);
}

TEST(PlannedMoves, AcknowledgedWritesSurviveACrashAtAnyOf30InstantsWhileBalancing) {
  for (std::uint64_t i = 0; i < 30 && !HasFatalFailure(); ++i) crash_while_balancing(i);
}
TEST(PlannedMovesSlow, AcknowledgedWritesSurviveACrashAtAnyOf100OtherInstants) {
  for (std::uint64_t i = 30; i < 130 && !HasFatalFailure(); ++i) crash_while_balancing(i);
}

TEST(MovesAtOnce, LimitsConcurrentSendersOnMembershipChange) {
  RebalanceConfig few;
  few.moves_at_once = 2;
  RebalanceFixture fixture{{.strategy = "ring", .rebalance = few}};
  fixture.send_until(kStart + 1s);
  fixture.simulation().run_until(kStart + 200ms);
  fixture.change_membership({}, std::array{NodeId{0}, NodeId{1}, NodeId{2}});
  fixture.simulation().run_until(kStart + 20s);
  ASSERT_TRUE(fixture.shards().is_rebalancing_idle());
  EXPECT_EQ(fixture.shards().rebalancer().migration_log().front().most_at_once, 2u);
  EXPECT_EQ(fixture.count_stale_on_read_back(), 0u);
}

}  // namespace
}  // namespace shardsim
