// Goal: a write completes with a flush that started after it, a cache miss waits for the disk
// without holding a core, crashes lose unflushed writes, and commit performance matches
// PostgreSQL's. Method: analytically derived times, and recorded measurements.
#include "sim/cluster/node_storage.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <vector>

#include "sim/engine/process.h"
#include "tests/support/job_outcome.h"

namespace shardsim::stored {
namespace {

Durations always(Duration d) {
  return Durations{Distribution::constant(static_cast<double>(d.count()))};
}

/// A node with storage.
struct StorageNode {
  explicit StorageNode(const StorageConfig& c, std::uint32_t servers = 1) : config(c) {
    node = std::make_unique<Node>(simulation, NodeId{0}, Node::Setup{.servers = servers});
    node->attach(std::make_unique<NodeStorage>(simulation, *node, shared));
  }
  StorageConfig config;
  Simulation simulation;
  StorageShared shared{.config = config, .seed = 1};
  std::unique_ptr<Node> node;
};

struct Access {
  JobOutcome outcome{};
  Time when{};
};

// NOLINTBEGIN(*-avoid-reference-coroutine-parameters): the arguments outlive the simulation
Process write(Simulation& s, StorageNode& rig, Time at, Duration demand, Access& done) {
  // NOLINTEND(*-avoid-reference-coroutine-parameters)
  co_await s.until(at);
  Node::Job job = rig.node->serve(demand);
  rig.node->storage()->write(job, 7, Bytes{100});
  co_await job;
  done = {JobOutcome{job}, s.now()};
}

// NOLINTBEGIN(*-avoid-reference-coroutine-parameters): the arguments outlive the simulation
Process read(Simulation& s, StorageNode& rig, std::uint64_t record, Access& done) {
  // NOLINTEND(*-avoid-reference-coroutine-parameters)
  Node::Job job = rig.node->serve(10us);
  rig.node->storage()->read(job, record, Bytes{100});
  co_await job;
  done = {JobOutcome{job}, s.now()};
}

StorageConfig log_of(Duration flush) {
  StorageConfig c;
  c.has_log = true;
  c.flush = always(flush);
  return c;
}

Time at(Duration d) { return kStart + d; }

TEST(Log, GroupCommitWaitsForFlushStartedAfterWrite) {
  StorageNode rig{log_of(100us), 4};
  std::array<Access, 4> done;
  write(rig.simulation, rig, at(0us), 10us, done[0]);  // alone in the first flush
  write(rig.simulation, rig, at(0us), 20us, done[1]);  // two writes share the second flush
  write(rig.simulation, rig, at(50us), 10us, done[2]);
  write(rig.simulation, rig, at(200us), 11us, done[3]);  // arrives after the second flush
  rig.simulation.run();
  EXPECT_EQ(done[0].when, at(110us));
  EXPECT_EQ(done[1].when, at(210us));
  EXPECT_EQ(done[2].when, at(210us));
  EXPECT_EQ(done[3].when, at(311us));
  EXPECT_EQ(rig.shared.counters.flushes, 3U);
  EXPECT_EQ(rig.shared.counters.flushed, 4U);
}

TEST(Log, CrashLosesUnflushedWritesAndPauseDelaysAcks) {
  StorageNode rig{log_of(100us), 4};
  std::array<Access, 3> done;
  write(rig.simulation, rig, at(0us), 10us, done[0]);
  write(rig.simulation, rig, at(20us), 10us, done[1]);
  rig.simulation.run_until(at(50us));
  rig.node->crash();
  rig.node->bring_up_at_full_speed();
  write(rig.simulation, rig, at(300us), 10us, done[2]);
  rig.simulation.run_until(at(350us));
  EXPECT_EQ(done[0].outcome.end, JobEnd::lost);
  EXPECT_EQ(done[1].outcome.end, JobEnd::lost);
  rig.node->pause();
  rig.simulation.run_until(at(900us));
  rig.node->resume();
  rig.simulation.run();
  EXPECT_EQ(done[2].outcome.end, JobEnd::served);
  EXPECT_EQ(done[2].when, at(900us));
}

TEST(Disk, DiskWaitDoesNotHoldCore) {
  StorageConfig c;
  c.has_disk = true;
  c.memory = Bytes{1000};
  c.read = always(1ms);
  c.places = 1;
  StorageNode rig{c};
  rig.shared.set_dataset({}, 1e9, [] { return StorageShared::Data{{1e11}, 1e11}; });
  std::array<Access, 4> done;
  for (std::uint64_t i = 0; i < 3; ++i) read(rig.simulation, rig, mix64(i, 9), done[i]);
  read(rig.simulation, rig, mix64(0, 9), done[3]);  // this record is cached by now
  rig.simulation.run();
  EXPECT_EQ(done[0].when, at(1010us));
  EXPECT_EQ(done[1].when, at(2010us));
  EXPECT_EQ(done[2].when, at(3010us));
  EXPECT_EQ(done[3].when, at(40us));
  EXPECT_EQ(rig.shared.counters.misses, 3U);
}

TEST(BackgroundWork, CompactionCpuTimeIsProportionalToBytesWritten) {
  StorageConfig c;
  c.compacts = true;
  c.merge_every = Bytes{10'240};
  c.merge_kib = 1ms;
  StorageNode rig{c};
  std::vector<Access> done(1024);
  for (Access& d : done) write(rig.simulation, rig, at(0us), 0us, d);
  rig.simulation.run();
  // 1,024 writes of 100 bytes are 100 KiB. The node starts between two compactions, and so it ends.
  EXPECT_NEAR(seconds(rig.shared.counters.due), 0.1, 1e-6);
  EXPECT_NEAR(seconds(rig.shared.counters.merged), 0.1, 0.0101);
}

TEST(BackgroundWork, SnapshotRunsOncePerIntervalWithWrites) {
  StorageConfig c;
  c.takes_snapshots = true;
  c.snapshot_every = 10s;
  c.snapshot_work = 30ms;
  StorageNode rig{c};
  std::array<Access, 5> done;
  const auto snapshots = [&] { return rig.shared.counters.snapshots / 30ms; };
  rig.simulation.run();
  EXPECT_EQ(rig.simulation.now(), kStart) << "nothing was written, so there is nothing to do";

  write(rig.simulation, rig, at(0s), 0us, done[0]);
  rig.simulation.run();
  const Time first = rig.simulation.now() - 30ms;
  EXPECT_LT(first, at(10s));
  EXPECT_EQ(snapshots(), 1);
  // These two writes share the next snapshot.
  write(rig.simulation, rig, first + 1s, 0us, done[1]);
  write(rig.simulation, rig, first + 7s, 0us, done[2]);
  rig.simulation.run();
  EXPECT_EQ(rig.simulation.now(), first + 10s + 30ms);
  EXPECT_EQ(snapshots(), 2);
  // The interval has long elapsed. A write during a snapshot goes into the next one.
  write(rig.simulation, rig, first + 60s, 0us, done[3]);
  write(rig.simulation, rig, first + 60s + 10ms, 0us, done[4]);
  rig.simulation.run();
  EXPECT_EQ(rig.simulation.now(), first + 70s + 30ms);
  EXPECT_EQ(snapshots(), 4);
}

/// The storage config of PostgreSQL 15 on one core: an update was measured to take 142 us of CPU
/// time under load, and a flush 117 us. The variability of the updates and the stalls are fitted to
/// the quantiles below.
StorageConfig postgresql() {
  StorageConfig c = log_of(117us);
  c.stall = 5ms;
  c.stall_every = 80ms;
  return c;
}
constexpr Duration kLoopbackRoundTrip =
    20us;  // from the client to the server and back, on one machine
Duration update_service_time(std::uint64_t n) {
  static const Durations work{Distribution::gamma(142'000, 0.6)};
  return work.draw(mix64(n, 3));
}

// NOLINTBEGIN(*-avoid-reference-coroutine-parameters): the arguments outlive the simulation
Process client(Simulation& s, StorageNode& rig, std::uint64_t number, std::uint64_t& commits) {
  // NOLINTEND(*-avoid-reference-coroutine-parameters)
  for (std::uint64_t n = number << 32;; ++n) {
    co_await s.delay(kLoopbackRoundTrip);
    Node::Job job = rig.node->serve(update_service_time(n));
    rig.node->storage()->write(job, n, Bytes{100});
    co_await job;
    ++commits;
  }
}

TEST(PostgreSql, CommitThroughputMatchesMeasurement) {
  for (const auto& [clients, measured] : {std::pair{1U, 3707.0}, std::pair{16U, 5974.0}}) {
    StorageNode rig{postgresql()};
    std::uint64_t commits = 0;
    for (std::uint64_t i = 0; i < clients; ++i) client(rig.simulation, rig, i, commits);
    rig.simulation.run_until(at(20s));
    EXPECT_NEAR(static_cast<double>(commits) / 20 / measured, 1, 0.15) << clients << " clients";
  }
}

// NOLINTBEGIN(*-avoid-reference-coroutine-parameters): the arguments outlive the simulation
Process commit(Simulation& s, StorageNode& rig, Time when, std::uint64_t n, double& latency_us) {
  // NOLINTEND(*-avoid-reference-coroutine-parameters)
  co_await s.until(when + kLoopbackRoundTrip);
  Node::Job job = rig.node->serve_ignoring_queue_limit(update_service_time(n));
  rig.node->storage()->write(job, n, Bytes{100});
  co_await job;
  latency_us = microseconds(s.now() - when);
}

// The quantiles come from at least 20,000 commits. Other seeds change them by less than 5% (p90)
// and 15% (p99), which the bounds allow for.
TEST(PostgreSql, TailLatencyMatchesMeasurementUpTo70PercentLoad) {
  struct Measured {
    double rate;
    double p90_us;
    double p99_us;
  };
  constexpr std::array<Measured, 4> kMeasured{
      {{580, 547, 2572}, {1784, 480, 2586}, {2969, 720, 4081}, {4169, 838, 4042}}};
  for (const Measured& m : kMeasured) {
    StorageNode rig{postgresql()};
    std::vector<double> took(40'000);
    Time when = kStart;
    for (std::uint64_t n = 0; n < took.size(); ++n) {
      when += Duration{static_cast<std::int64_t>(exponential(mix64(n, 4)) * 1e9 / m.rate)};
      commit(rig.simulation, rig, when, n, took[n]);
    }
    rig.simulation.run();
    std::ranges::sort(took);
    EXPECT_NEAR(took[took.size() * 90 / 100] / m.p90_us, 1, 0.25) << m.rate << " a second";
    EXPECT_NEAR(std::log2(took[took.size() * 99 / 100] / m.p99_us), 0, 1) << m.rate << " a second";
  }
}

}  // namespace
}  // namespace shardsim::stored
