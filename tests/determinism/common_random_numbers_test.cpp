// Goal: common random numbers. Strategies compared under one seed receive identical requests
// (arrival times, keys, sizes, operations, zones), and each replica of a request draws the same
// service time. Method: full runs with a wrapper around the store, which records first attempts
// and, where requests are too far apart to overlap, each node's busy time per request.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "sim/cluster/cluster.h"
#include "sim/cluster/system.h"
#include "sim/cluster/system_report.h"
#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "tests/support/wrapped_store.h"

namespace shardsim {
namespace {

/// What the store wrapper observed in one run.
struct SeenRun {
  std::vector<Request> requests;  ///< recorded at their first attempt
  std::vector<Time> sent;         ///< when each first attempt left its client
  std::uint64_t retries{};
  /// For each request: the nonzero busy time increments of nodes since the previous request,
  /// ascending. If requests do not overlap, these are the previous request's service times at its
  /// coordinator and replicas.
  std::vector<std::vector<std::int64_t>> demands;
  std::string metrics;
};
SeenRun* seen = nullptr;  // the current run

class WatchedStore final : public System {
 public:
  WatchedStore(std::unique_ptr<System> store, Cluster& cluster)
      : store_(std::move(store)), cluster_(cluster), busy_ns_(cluster.size()) {}
  void start() override { store_->start(); }
  NodeId serve(const Attempt& attempt, Join<Reply>::Branch client) override {
    if (attempt.number == 0) {
      seen->requests.push_back(attempt.request);
      seen->sent.push_back(attempt.sent);
      seen->demands.push_back(busy_time_increments());
    } else {
      ++seen->retries;
    }
    return store_->serve(attempt, std::move(client));
  }
  void change_membership(std::span<const NodeId> joined, std::span<const NodeId> leaving) override {
    store_->change_membership(joined, leaving);
  }
  void begin_measurement() override { store_->begin_measurement(); }
  std::size_t partitions() const override { return store_->partitions(); }
  void report(SystemReport& report) const override { store_->report(report); }

 private:
  std::vector<std::int64_t> busy_time_increments() {
    std::vector<std::int64_t> grown;
    for (std::uint32_t i = 0; i < cluster_.size(); ++i) {
      const std::int64_t now = cluster_[NodeId{i}].counters().busy_ns;
      if (now > busy_ns_[i]) grown.push_back(now - busy_ns_[i]);
      busy_ns_[i] = now;
    }
    std::ranges::sort(grown);
    return grown;
  }
  std::unique_ptr<System> store_;
  Cluster& cluster_;
  std::vector<std::int64_t> busy_ns_;
};

std::unique_ptr<System> wrap(std::unique_ptr<System> store, const SystemInput& input) {
  return std::make_unique<WatchedStore>(std::move(store), input.cluster);
}
const Registries& watched() { return with_wrapped_store<wrap>(); }

SeenRun watch(const char* config, const std::vector<std::string>& set) {
  SeenRun run;
  seen = &run;
  const ConfigFile file = config_from_text(config, "watched", {.set = set, .seed = {}}, watched());
  run.metrics = run_scenario(file.scenario(0)).metrics;
  seen = nullptr;
  return run;
}

std::string request_text(const Request& r, Time sent) {
  return fmt::format(
      "request {} at {} ns, sent at {}: operation {}, key {:016x} at {:016x} to "
      "{:016x}, rank {}, {} bytes, {} rows, zone {}",
      r.id.value, (r.intended_start - kStart).count(), (sent - kStart).count(), r.operation.value,
      r.key.hash, r.key.position, r.last_key.hash, r.popularity_rank, r.value_size.count, r.rows,
      r.zone.value);
}

void expect_same_requests(const SeenRun& a, const SeenRun& b) {
  EXPECT_NE(a.metrics, b.metrics) << "the strategies do differ";
  ASSERT_EQ(a.requests.size(), b.requests.size());
  for (std::size_t i = 0; i < a.requests.size(); ++i) {
    ASSERT_EQ(request_text(a.requests[i], a.sent[i]), request_text(b.requests[i], b.sent[i]));
  }
}

// Hot keys overload their nodes, so timeouts and retries differ between strategies.
constexpr const char* kBusy = R"({
  "name": "busy", "duration": "2s",
  "cluster": { "nodes": 8, "node": { "servers": 2, "queue": 100 }, "network": { "loss": 0.001 } },
  "workload": { "arrivals": { "process": "poisson", "rate": "20k/s" },
                "keys": { "count": "10k", "distribution": { "zipf": 0.99 } },
                "mix": { "get": 0.7, "put": 0.2, "insert": 0.02, "scan": 0.03,
                         "read_modify_write": 0.05 },
                "value_size": { "lognormal": { "mean": "1KiB", "cv": 1.5 } } },
  "clients": { "timeout": "20ms", "retries": 2, "backoff": "2ms" }
})";
// A config with one request every 50 ms, so that requests never overlap.
constexpr const char* kIdle = R"({
  "name": "idle", "duration": "100s",
  "cluster": { "nodes": 8 },
  "workload": { "arrivals": { "process": "constant", "rate": "20/s" },
                "keys": { "count": "10k", "distribution": { "zipf": 0.8 } },
                "mix": { "get": 0.5, "put": 0.5 } }
})";
const std::string kRing = "store.placement.strategy=ring";
const std::string kJump = "store.placement.strategy=jump";
const std::string kAll = "store.replication.read_from=all";
const std::string kQuorum = "store.replication.read_from=quorum";

TEST(CommonRandomNumbers, TwoPlacementsReceiveIdenticalRequests) {
  const SeenRun ring = watch(kBusy, {kRing});
  const SeenRun jump = watch(kBusy, {kJump});
  EXPECT_GT(ring.requests.size(), 30'000u);
  EXPECT_GT(ring.retries, 100u);
  EXPECT_NE(ring.retries, jump.retries);
  expect_same_requests(ring, jump);
}

TEST(CommonRandomNumbers, ReadAllAndReadQuorumReceiveIdenticalRequests) {
  const SeenRun all = watch(kBusy, {kAll});
  const SeenRun quorum = watch(kBusy, {kQuorum});
  EXPECT_NE(all.retries, quorum.retries);
  expect_same_requests(all, quorum);
}

TEST(CommonRandomNumbers, ServiceTimesAreIndependentOfPlacement) {
  const SeenRun ring = watch(kIdle, {kRing});
  const SeenRun jump = watch(kIdle, {kJump});
  expect_same_requests(ring, jump);
  ASSERT_GT(ring.demands.size(), 1'900u);
  for (std::size_t i = 1; i < ring.demands.size(); ++i) {
    ASSERT_EQ(ring.demands[i].size(), 3u) << "the coordinator is one of three replicas";
    ASSERT_EQ(ring.demands[i], jump.demands[i]) << "of request " << i - 1;
  }
}

TEST(CommonRandomNumbers, QuorumReadServiceTimesAreSubsetOfReadAll) {
  const SeenRun all = watch(kIdle, {kAll});
  const SeenRun quorum = watch(kIdle, {kQuorum});
  expect_same_requests(all, quorum);
  for (std::size_t i = 1; i < all.demands.size(); ++i) {
    const bool read = all.requests[i - 1].operation.value == 0;
    ASSERT_EQ(all.demands[i].size(), 3u);
    ASSERT_EQ(quorum.demands[i].size(), read ? 2u : 3u);
    ASSERT_TRUE(std::ranges::includes(all.demands[i], quorum.demands[i])) << "of request " << i - 1;
  }
}

TEST(CommonRandomNumbers, ReplicasDrawDistinctServiceTimesAfterLeaderChange) {
  // After node 0 crashes, its groups elect new leaders and it rejoins as a follower.
  const SeenRun run =
      watch(kIdle, {"store.replication.scheme=raft", "cluster.node.service.coordinate=0",
                    R"(events=[{"at": "1s", "crash": [0], "for": "5s"}])"});
  std::size_t writes = 0;
  for (std::size_t i = 400; i < run.demands.size(); ++i) {
    if (run.requests[i - 1].operation.value != 1) continue;
    ++writes;
    ASSERT_EQ(run.demands[i].size(), 3u);
    ASSERT_EQ(std::ranges::adjacent_find(run.demands[i]), run.demands[i].end()) << i - 1;
  }
  EXPECT_GT(writes, 700u);
}

TEST(CommonRandomNumbers, DifferentSeedChangesRequestsAndServiceTimes) {
  const SeenRun one = watch(kIdle, {"seed=1"});
  const SeenRun two = watch(kIdle, {"seed=2"});
  EXPECT_NE(request_text(one.requests[0], one.sent[0]), request_text(two.requests[0], two.sent[0]));
  EXPECT_NE(one.demands[1], two.demands[1]);
}

}  // namespace
}  // namespace shardsim
