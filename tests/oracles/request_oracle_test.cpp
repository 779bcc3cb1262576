// Goal: a request's time in the store matches queueing theory. Method: one node, RF 1 and a
// zero-latency network, so a request's service is its coordination plus its operation, or both
// operations of a read_modify_write. Waits and total times are compared with closed forms;
// batch_means.h has the bounds.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <boost/math/distributions/gamma.hpp>
#include <cmath>
#include <memory>
#include <vector>

#include "models/placement/registry.h"
#include "models/systems.h"
#include "sim/cluster/clients.h"
#include "sim/cluster/cluster.h"
#include "sim/cluster/system.h"
#include "sim/cluster/system_report.h"
#include "sim/config/reader.h"
#include "sim/metrics/metric_path.h"
#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "tests/oracles/batch_means.h"
#include "tests/support/built_in.h"
#include "tests/support/uniform_workload.h"

namespace shardsim {
namespace {

constexpr double kMean = 1e-3;  // mean exponential service time of a get or put, in seconds
constexpr OperationId kPut{1};
constexpr OperationId kModify{4};

/// Wraps the store and records when each request arrives and when it is answered.
class OneNode final : public System {
 public:
  struct Setup {
    std::uint32_t servers{1};
    std::uint32_t queue{10'000'000};
    QueueOrder order{QueueOrder::fifo};
    Distribution coordinate{Distribution::constant(0)};
    double rate{};
    bool modify{};  ///< only read_modify_write; otherwise as many gets as puts
  };
  explicit OneNode(const Setup& setup)
      : modify_(setup.modify),
        workload_({.seed = 3, .rate = setup.rate}),
        placements_(built_in_placements()),
        context_{.placements = placements_},
        model_(kv_store.make(context_)) {
    ClusterConfig& c = config_;
    c.nodes = 1;
    c.topology = {.regions = 1, .zones = 1, .racks = 1};
    c.node.servers = setup.servers;
    c.node.queue = setup.queue;
    c.node.discipline.order = setup.order;
    c.node.service.coordinate = Durations{setup.coordinate};
    c.node.service.get = c.node.service.put = Durations{Distribution::exponential(kMean * 1e9)};
    c.network.same_rack = c.network.same_zone = Duration{0};
    c.network.jitter = Durations{Distribution::constant(0)};
    c.network.bandwidth = Bandwidth{0};
    const JsonValue store = parse_json(
        R"({ "replication": { "replicas": 1, "read_quorum": 1, "write_quorum": 1 } })", "store");
    EXPECT_TRUE(read_fields(store, "store", [&](Fields& f) {
                  model_->describe_store(f, c);
                }).errors.empty());
    cluster_ = std::make_unique<Cluster>(simulation_, config_);
    store_ = model_->build({simulation_, *cluster_, workload_, 3});
  }
  Simulation& simulation() { return simulation_; }

  /// Runs approximately `requests` requests, until all are answered.
  void run(double requests) {
    Log log;
    Clients clients{simulation_, *this, workload_, {.timeout = 1000s, .retries = 0}, 3, log};
    store_->start();
    const double seconds = requests / workload_.mean_rate().per_second;
    clients.start(kStart + Duration{static_cast<std::int64_t>(seconds * 1e9)});
    simulation_.run();
    EXPECT_EQ(busy_, (*cluster_)[NodeId{0}].counters().busy_ns);
  }
  std::vector<double> took;                   ///< request latencies in seconds
  std::array<std::vector<double>, 5> queued;  ///< queue waits in seconds, by operation
  std::vector<double> refused;                ///< by request: 1 if rejected, else 0

  void start() override {}
  NodeId serve(const Attempt& attempt, Join<Reply>::Branch client) override {
    pass_on(attempt, std::move(client));
    return kNoNode;
  }
  void change_membership(std::span<const NodeId>, std::span<const NodeId>) override {}
  void begin_measurement() override {}
  std::size_t partitions() const override { return 1; }
  void report(SystemReport&) const override {}

 private:
  struct Log final : RequestLog {
    void offered(const Request&) override {}
    void finished(const Attempt&, const Reply&, Time) override {}
  };
  Process pass_on(Attempt attempt, Join<Reply>::Branch client) {
    attempt.request.value_size = Bytes{0};
    if (modify_) attempt.request.operation = kModify;
    Join<Reply> answer{simulation_, 1};
    store_->serve(attempt, answer.branch());
    const Joined how = co_await answer.first();
    EXPECT_EQ(how, Joined::reached);
    const Reply& reply = answer.answers()[0];
    const Reply::Parts& p = reply.parts;
    const Duration all = simulation_.now() - attempt.sent;
    refused.push_back(reply.failure == Failure::rejected ? 1 : 0);
    if (reply.failure == Failure::none) {
      EXPECT_EQ(p.sum(), all) << "the parts add up";
      took.push_back(seconds(all));
      queued[attempt.request.operation.index()].push_back(seconds(p.queue));
    }
    busy_ += p.service.count();
    client.answer(reply);
  }

  bool modify_;
  std::int64_t busy_{};
  UniformWorkload workload_;
  std::vector<const PlacementStrategy*> placements_;
  SystemContext context_;
  std::unique_ptr<SystemModel> model_;
  ClusterConfig config_;
  Simulation simulation_;
  std::unique_ptr<Cluster> cluster_;
  std::unique_ptr<System> store_;
};

/// A request's total service time: a constant plus a number of exponential stages.
struct Stages {
  double constant{};
  int exponential{1};
  double mean() const { return constant + exponential * kMean; }
  double square() const { return mean() * mean() + exponential * kMean * kMean; }
};

/// The mean residual work that an arrival waits for: the Pollaczek-Khinchine term for one server,
/// or the Erlang C term for several exponential servers.
double residual(double rate, const Stages& s, std::uint32_t servers) {
  if (servers == 1) return rate * s.square() / 2;
  return erlang_c(rate * s.mean(), servers) * s.mean() / servers;
}

TEST(Request, QueueWaitMatchesMG1AndMMc) {
  struct Case {
    std::uint32_t servers;
    Stages service;
    const char* what;
  };
  for (const Case& c : {Case{1, {}, "M/M/1"}, Case{4, {}, "M/M/4"},
                        Case{1, {.constant = 300e-6}, "M/G/1, with coordination"},
                        Case{1, {.exponential = 2}, "M/E2/1: read, then write"}}) {
    const double load = 0.6;
    const double rate = load * c.servers / c.service.mean();
    OneNode node{{.servers = c.servers,
                  .coordinate = Distribution::constant(c.service.constant * 1e9),
                  .rate = rate,
                  .modify = c.service.exponential == 2}};
    node.run(400'000);
    std::vector<double> waits;
    for (const auto& of_operation : node.queued) {
      waits.insert(waits.end(), of_operation.begin(), of_operation.end());
    }
    expect_mean(waits, residual(rate, c.service, c.servers) / (1 - load), c.what);
  }
}

TEST(Request, PriorityQueueWaitMatchesCobham) {
  struct Case {
    std::uint32_t servers;
    Stages service;
    const char* what;
  };
  for (const Case& c : {Case{1, {}, "one server"}, Case{2, {}, "two servers"},
                        Case{1, {.constant = 300e-6}, "one server, with coordination"}}) {
    // Cobham, Priority assignment in waiting line problems, 1954: half of the load is of writes,
    // which go before reads.
    const double load = 0.6;
    const double rate = load * c.servers / c.service.mean();
    OneNode node{{.servers = c.servers,
                  .order = QueueOrder::priority,
                  .coordinate = Distribution::constant(c.service.constant * 1e9),
                  .rate = rate}};
    node.run(800'000);
    const double of_writes = residual(rate, c.service, c.servers) / (1 - load / 2);
    expect_mean(node.queued[kPut.index()], of_writes, c.what);
    expect_mean(node.queued[0], of_writes / (1 - load), c.what);
  }
}

TEST(Request, RejectionRateMatchesErlangB) {
  // Erlang B holds for any service time distribution; here it is coordination plus a read or write.
  const std::uint32_t servers = 4;
  const double load = 3;
  OneNode node{{.servers = servers,
                .queue = 0,
                .coordinate = Distribution::exponential(kMean * 1e9),
                .rate = load / (2 * kMean)}};
  node.run(300'000);
  double blocked = 1;
  for (std::uint32_t c = 1; c <= servers; ++c) blocked = load * blocked / (c + load * blocked);
  expect_mean(node.refused, blocked, "M/G/4/4");
}

TEST(Request, ReadModifyWriteLatencyIsSumOfTwoIndependentServiceTimes) {
  // With enough cores that nothing queues, latency is a sum of two exponentials: a gamma variate.
  OneNode node{{.servers = 4096, .rate = 10'000, .modify = true}};
  node.run(200'000);
  std::ranges::sort(node.took);
  const double n = static_cast<double>(node.took.size());
  const boost::math::gamma_distribution<> two{2, kMean};
  // The number of latencies below a quantile is binomial; the bound is 4.9 standard errors.
  for (const double p : {0.5, 0.99}) {
    const double error = 4.9 * std::sqrt(p * (1 - p) / n);
    const double found = node.took[static_cast<std::size_t>(p * n)];
    EXPECT_GT(found, quantile(two, p - error)) << p;
    EXPECT_LT(found, quantile(two, p + error)) << p;
  }
}

TEST(Request, QuorumLatencyIsOrderStatisticOfHeterogeneousReplicas) {
  // Three replicas with speeds 1, 2 and 4 that never queue: latency is the R-th order statistic of
  // independent exponentials, computed by inclusion-exclusion.
  const std::array<double, 3> rate{1 / kMean, 2 / kMean, 4 / kMean};
  const auto moment = [](double r, int power) { return power == 1 ? 1 / r : 2 / (r * r); };
  const auto of_quorum = [&](int quorum, int power) {
    double one = 0;
    double pairs = 0;
    for (std::size_t i = 0; i < 3; ++i) {
      one += moment(rate[i], power);
      pairs += moment(rate[i] + rate[(i + 1) % 3], power);
    }
    const double all = moment(rate[0] + rate[1] + rate[2], power);
    return quorum == 1 ? all : quorum == 2 ? pairs - 2 * all : one - pairs + all;
  };
  for (const int quorum : {1, 2, 3}) {
    const ConfigFile config = config_from_text(fmt::format(R"({{ "duration": "10s",
          "cluster": {{ "nodes": 3, "topology": {{ "zones": 1, "racks": 1 }},
            "classes": [ {{ "name": "b", "count": 1, "speed": 2 }},
                         {{ "name": "c", "count": 1, "speed": 4 }} ],
            "network": {{ "same_rack": "0s", "same_zone": "0s", "jitter": "0s", "bandwidth": 0 }},
            "node": {{ "servers": 1000, "service": {{ "coordinate": "0s", "read_kib": "0s",
                                                      "get": {{ "exponential": "1ms" }} }} }} }},
          "store": {{ "replication": {{ "replicas": 3, "read_quorum": {}, "write_quorum": 3 }} }},
          "workload": {{ "arrivals": {{ "process": "poisson", "rate": "10k/s" }},
                         "mix": {{ "get": 1 }} }} }})",
                                                           quorum),
                                               "quorum", {}, built_in());
    const Numbers m = parse_numeric_metrics(run_scenario(config.scenario(0)).metrics);
    const double mean = of_quorum(quorum, 1);
    const double deviation = std::sqrt(of_quorum(quorum, 2) - mean * mean);
    EXPECT_NEAR(m.at("/metrics/ops/get/latency_us/mean") * 1e-6, mean,
                4.9 * deviation / std::sqrt(m.at("/metrics/ops/get/completed")))
        << quorum << " of 3";
  }
}

}  // namespace
}  // namespace shardsim
