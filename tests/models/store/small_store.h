#pragma once

#include <memory>
#include <utility>
#include <vector>

#include "models/placement/registry.h"
#include "sim/cluster/clients.h"
#include "sim/cluster/cluster.h"
#include "sim/cluster/system.h"
#include "sim/cluster/system_report.h"
#include "tests/models/store/test_table.h"
#include "tests/support/uniform_workload.h"

namespace shardsim {

/// An arbitrary key for single-key tests.
inline constexpr std::uint64_t kKey = 7;

/// A leaderless store for tests that send single requests, crash nodes, and look at what each
/// replica has.
class SmallStore final : public System {
 public:
  struct Setup {
    std::uint32_t nodes{6};
    std::uint32_t read_quorum{2};
    std::uint32_t write_quorum{2};
    ReadFrom read_from{ReadFrom::all};
    RepairConfig repair{};
    std::uint64_t keys{1000};
    std::uint64_t seed{1};
    double rate{2000};
  };
  explicit SmallStore(const Setup& setup)
      : placements_(built_in_placements()),
        config_(placements_),
        workload_({.seed = setup.seed, .rate = setup.rate, .keys = setup.keys}) {
    cluster_config_.nodes = setup.nodes;
    cluster_config_.topology = {.regions = 1, .zones = 1, .racks = 1};
    cluster_config_.failure_detection = 50ms;
    config_.replication = {.replicas = 3,
                           .read_quorum = setup.read_quorum,
                           .write_quorum = setup.write_quorum,
                           .read_from = setup.read_from,
                           .spread = Spread::node,
                           .repair = setup.repair};
    cluster_ = std::make_unique<Cluster>(simulation_, cluster_config_);
    table_ = std::make_unique<TestTable>(*cluster_, config_, workload_, setup.seed);
    clients_ = std::make_unique<Clients>(
        simulation_, *this, workload_, ClientConfig{.timeout = 200ms, .retries = 1, .backoff = 5ms},
        setup.seed, log_);
    (*table_)->start();
  }

  Simulation& simulation() { return simulation_; }
  Cluster& cluster() { return *cluster_; }
  Shards& shards() { return (*table_)->shards(); }
  const Shards& shards() const { return std::as_const(*table_)->shards(); }
  Table& table() { return **table_; }
  std::uint64_t completed() const { return log_.completed; }

  Key key(std::uint64_t i) const { return *workload_.key(i); }
  ReplicaSet replicas(std::uint64_t i) const { return shards().route(key(i)).replicas; }
  void advance(Duration d) { simulation_.run_until(simulation_.now() + d); }
  /// Crashes a node and waits until it is marked down.
  void crash(NodeId node) {
    cluster_->crash(node);
    advance(60ms);
  }
  Version held(std::uint64_t i, NodeId node) const {
    const Versions::Index record = shards().versions().find(key(i));
    return record == Versions::kAbsent ? Version{}
                                       : shards().versions().version_on_node(record, node);
  }
  Version acknowledged(std::uint64_t i) const {
    return shards().versions().newest_acknowledged_version(shards().versions().find(key(i)));
  }
  /// The number of written keys whose replicas have different versions.
  std::uint64_t divergent_keys() const {
    std::uint64_t keys = 0;
    for (Versions::Index r = 0; r < shards().versions().size(); ++r) {
      const ReplicaSet all = shards().route(shards().versions().key(r)).replicas;
      bool same = true;
      for (const NodeId n : all) {
        same = same && shards().versions().version_on_node(r, n) ==
                           shards().versions().version_on_node(r, all[0]);
      }
      keys += same ? 0 : 1;
    }
    return keys;
  }
  SystemReport report() const {
    SystemReport report;
    (*table_)->report(report);
    return report;
  }

  /// Performs one operation, then advances 200 ms so that its background work finishes.
  Reply get(std::uint64_t i) { return operate(i, false); }
  Reply put(std::uint64_t i) { return operate(i, true); }

  /// Starts a 50/50 get/put load that runs until `end`.
  void load_until(Time end) { clients_->start(end); }
  void start() override {}
  NodeId serve(const Attempt& attempt, Join<Reply>::Branch client) override {
    serve_client(attempt, std::move(client));
    return kNoNode;
  }
  void change_membership(std::span<const NodeId>, std::span<const NodeId>) override {}
  void begin_measurement() override {}
  std::size_t partitions() const override { return 1; }
  void report(SystemReport&) const override {}

 private:
  struct Log final : RequestLog {
    std::uint64_t completed{};
    void offered(const Request&) override {}
    void finished(const Attempt&, const Reply& reply, Time) override {
      completed += reply.is_success() ? 1 : 0;
    }
  };
  Reply operate(std::uint64_t i, bool write) {
    Reply reply{.failure = Failure::timeout};
    Attempt attempt;
    attempt.request.id = RequestId{1'000'000'000 + operations_++};
    attempt.request.key = key(i);
    attempt.request.value_size = Bytes{1024};
    const Route route = table_->route(attempt.request.key);
    NodeId self;
    if (!table_->choose(attempt, false, self)) return {.failure = Failure::unavailable};
    perform(attempt, route, self, write, &reply);
    advance(200ms);
    return reply;
  }
  Process perform(Attempt attempt, Route route, NodeId self, bool write, Reply* out) {
    Reply reply;
    reply = co_await table_->execute(write, self, attempt, route);
    *out = reply;
  }
  Process serve_client(Attempt attempt, Join<Reply>::Branch client) {
    const Route route = table_->route(attempt.request.key);
    NodeId self;
    if (!table_->choose(attempt, false, self)) {
      client.answer(Reply{.failure = Failure::unavailable});
      co_return;
    }
    Reply reply;
    reply = co_await table_->execute(attempt.request.operation.value == 1, self, attempt, route);
    if (!reply.sends_no_reply() && (*cluster_)[self].is_up())
      client.answer(Reply{.failure = reply.failure});
  }

  std::vector<const PlacementStrategy*> placements_;
  StoreConfig config_;
  ClusterConfig cluster_config_;
  UniformWorkload workload_;
  Log log_;
  Simulation simulation_;
  std::unique_ptr<Cluster> cluster_;
  std::unique_ptr<TestTable> table_;
  std::unique_ptr<Clients> clients_;
  std::uint64_t operations_{};
};

}  // namespace shardsim
