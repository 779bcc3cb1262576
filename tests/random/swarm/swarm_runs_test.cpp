// Goal: the swarm detects invariant violations, names the invariant, and shrinks the config. A seed
// always draws the same valid config. Method: run stores with one injected bug each, and one
// without. Shrink configs under predicates whose minimal config is known.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <chrono>
#include <map>
#include <set>
#include <string>
#include <thread>

#include "models/systems.h"
#include "sim/cluster/cluster.h"
#include "sim/cluster/system.h"
#include "sim/cluster/system_report.h"
#include "sim/config/json_value.h"
#include "sim/metrics/metric_path.h"
#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "tests/random/swarm/audit.h"
#include "tests/random/swarm/checked_run.h"
#include "tests/random/swarm/isolated.h"
#include "tests/random/swarm/ranges.h"
#include "tests/random/swarm/shrink.h"
#include "tests/random/swarm/vocabulary.h"
#include "tests/support/wrapped_store.h"

namespace shardsim::swarm {
namespace {

enum class Fault {
  none,
  stale_copies,
  missing_copy,
  foreign_copy,
  bytes_lost,
  stale_reads,
  foreign_reads,
  old_writes,
  waits_forever,
  nondeterministic,
  missing_index_entries,
  acknowledges_without_storing,
};
Fault fault = Fault::none;

/// Wraps a store and injects one bug, which the audit must detect.
class FaultyStore final : public System {
 public:
  FaultyStore(std::unique_ptr<System> store, Simulation& simulation)
      : store_(std::move(store)), simulation_(simulation) {}
  Simulation& simulation() { return simulation_; }
  void start() override { store_->start(); }
  NodeId serve(const Attempt& attempt, Join<Reply>::Branch client) override {
    if (fault == Fault::waits_forever && attempt.request.id.value == 100) wait();
    if (fault == Fault::acknowledges_without_storing && attempt.request.id.value == 100) {
      client.answer({});
      return kNoNode;
    }
    forward(attempt, std::move(client));
    return kNoNode;
  }
  void change_membership(std::span<const NodeId> joined, std::span<const NodeId> leaving) override {
    store_->change_membership(joined, leaving);
  }
  void begin_measurement() override { store_->begin_measurement(); }
  std::size_t partitions() const override { return store_->partitions(); }
  void report(SystemReport& report) const override {
    static std::uint64_t reported = 0;
    store_->report(report);
    if (fault == Fault::nondeterministic) report.reads += ++reported;
    if (fault == Fault::bytes_lost) drop_bytes(report.rebalances.front());
  }
  void describe_metrics(MetricSink& sink) const override { store_->describe_metrics(sink); }
  std::vector<HeldCopy> copies_of(const Request& request) const override {
    std::vector<HeldCopy> copies = store_->copies_of(request);
    if (fault == Fault::missing_index_entries && request.system_payload().hash % 64 == 0) {
      for (HeldCopy& c : copies) c.version = c.table == 1 ? 0 : c.version;
    }
    if (fault == Fault::missing_copy) copies.pop_back();
    if (fault == Fault::foreign_copy)
      copies.front().node = NodeId{0};  // this node has left the cluster
    if (fault == Fault::stale_copies) {
      for (HeldCopy& c : copies) c.version /= 2;
    }
    return copies;
  }

 private:
  static void drop_bytes(RebalanceOperation& r) {
    r.bytes_moved = Bytes{r.bytes_moved.count - 1000};
  }
  Process wait() { co_await simulation_.until(kNever); }
  Process forward(Attempt attempt, Join<Reply>::Branch client) {
    Join<Reply> inner{simulation_, 1};
    store_->serve(attempt, inner.branch());
    const Joined how = co_await inner.first();
    if (how != Joined::reached) co_return;
    Reply reply = inner.answers()[0];
    if (reply.version != 0) corrupt_reply(attempt.request, reply);
    client.answer(reply);
  }
  static void corrupt_reply(const Request& request, Reply& reply) {
    const bool read = kv_store.operations[request.operation.index()].access == Access::read;
    if (read && fault == Fault::stale_reads) reply.version /= 2;
    if (read && fault == Fault::foreign_reads) reply.version += 1;
    if (!read && fault == Fault::old_writes) reply.version = 1 + reply.version % 7;
  }

  std::unique_ptr<System> store_;
  Simulation& simulation_;
};

std::unique_ptr<System> wrap(std::unique_ptr<System> store, const SystemInput& input) {
  return std::make_unique<FaultyStore>(std::move(store), input.simulation);
}
const Registries& faulty() { return with_wrapped_store<wrap>(); }

// A fault-free config in which clients read and write a few keys while a node leaves.
constexpr const char* kConfig = R"({
  "name": "judged", "duration": "500ms",
  "cluster": { "nodes": 5 },
  "workload": { "arrivals": { "rate": "4k/s" }, "keys": { "count": 100 },
                "mix": { "get": 0.5, "put": 0.5 } },
  "events": [ { "at": "100ms", "remove": [0] } ]
})";

std::string invariant_violated_by(Fault f, const char* config = kConfig) {
  fault = f;
  const CheckedRun run = checked_run(config, "judged", true, faulty());
  fault = Fault::none;
  EXPECT_GT(run.requests, 1000u);
  return run.violation.invariant;
}

TEST(Audit, PassesACorrectStore) { EXPECT_EQ(invariant_violated_by(Fault::none), ""); }
TEST(Audit, FindsWritesOnTooFewReplicas) {
  EXPECT_EQ(invariant_violated_by(Fault::stale_copies), "durable");
}
TEST(Audit, FindsMissingReplicasAndReplicasOnRemovedNodes) {
  EXPECT_EQ(invariant_violated_by(Fault::missing_copy), "placed");
  EXPECT_EQ(invariant_violated_by(Fault::foreign_copy), "placed");
}
TEST(Audit, FindsBytesLostInRebalancing) {
  EXPECT_EQ(invariant_violated_by(Fault::bytes_lost), "moved");
}
TEST(Audit, FindsStaleReads) { EXPECT_EQ(invariant_violated_by(Fault::stale_reads), "fresh"); }
TEST(Audit, FindsReadsThatReturnTheValueOfAnotherKey) {
  EXPECT_EQ(invariant_violated_by(Fault::foreign_reads), "valid read");
}
TEST(Audit, FindsWritesThatGetAnOlderVersion) {
  EXPECT_EQ(invariant_violated_by(Fault::old_writes), "ordered");
}
TEST(Audit, FindsViolationsInMultiKeyRequests) {
  const auto broken = [](Fault f, const char* mix) {
    const std::string config = fmt::format(
        R"({{ "name": "judged", "duration": "500ms", "cluster": {{ "nodes": 5 }},
              "workload": {{ "arrivals": {{ "rate": "3k/s" }}, "keys": {{ "count": 1000 }},
                             "multi_keys": 5, "mix": {{ "multi_get": 1, {} }} }},
              "events": [ {{ "at": "100ms", "remove": [0] }} ] }})",
        mix);
    return invariant_violated_by(f, config.c_str());
  };
  EXPECT_EQ(broken(Fault::none, R"("multi_put": 1, "put": 1)"), "");
  EXPECT_EQ(broken(Fault::stale_copies, R"("multi_put": 1)"), "durable");
  EXPECT_EQ(broken(Fault::stale_reads, R"("multi_put": 1)"), "fresh");
  EXPECT_EQ(broken(Fault::old_writes, R"("multi_put": 1)"), "ordered");
  // Only a single-key write reveals which version its key has.
  EXPECT_EQ(broken(Fault::foreign_reads, R"("put": 1)"), "valid read");
}
TEST(Audit, FindsLeakedProcesses) {
  EXPECT_EQ(invariant_violated_by(Fault::waits_forever), "quiet");
}
TEST(Audit, FindsNondeterministicResults) {
  EXPECT_EQ(invariant_violated_by(Fault::nondeterministic), "deterministic");
}
TEST(Audit, FindsOrdersMissingFromAnIndex) {
  constexpr const char* kOrders = R"({
    "name": "judged", "system": "orders", "duration": "500ms", "cluster": { "nodes": 5 },
    "orders": { "by_time": "async" },
    "workload": { "arrivals": { "rate": "2k/s" }, "mix": { "place": 1 } } })";
  const Registries& wrapped = with_wrapped_store<wrap, orders>();
  EXPECT_EQ(checked_run(kOrders, "judged", false, wrapped).violation.text, "");
  fault = Fault::missing_index_entries;
  EXPECT_EQ(checked_run(kOrders, "judged", false, wrapped).violation.invariant, "found");
  fault = Fault::none;
}
TEST(Audit, FindsUncountedViewsAndVideosMissingFromAnIndex) {
  constexpr const char* kVideos = R"({
    "name": "judged", "system": "video", "duration": "500ms", "cluster": { "nodes": 5 },
    "video": { "by_tag": "async" },
    "workload": { "arrivals": { "rate": "1k/s" }, "mix": { "view": 1 } } })";
  const Registries& wrapped = with_wrapped_store<wrap, video_store>();
  EXPECT_EQ(checked_run(kVideos, "judged", false, wrapped).violation.text, "");
  fault = Fault::acknowledges_without_storing;
  EXPECT_EQ(checked_run(kVideos, "judged", false, wrapped).violation.invariant, "caught up");
  fault = Fault::none;

  Numbers metrics{{"/metrics/index_backlog", 0},
                  {"/metrics/without_entry", 0},
                  {"/metrics/left_over_entries", 0},
                  {"/metrics/views_counted", 0},
                  {"/metrics/views_lost", 0}};
  EXPECT_EQ(VideoAudit{}.check_converged(metrics, false), "");
  metrics["/metrics/without_entry"] = 2;
  EXPECT_EQ(VideoAudit{}.check_converged(metrics, false),
            "long after the last request without_entry is 2");
}
TEST(Audit, FindsARequestThatCompletesTwice) {
  constexpr std::array<Operation, 1> kGet{{{{"get", ""}, Access::read}}};
  Audit audit{{.operations = kGet}, kMaxEvents};
  audit.offered({});
  audit.finished({}, {}, {});
  EXPECT_FALSE(audit.violation().broken());
  audit.finished({}, {}, {});
  EXPECT_EQ(audit.violation().invariant, "accounting");
}

TEST(Ranges, AuditChecksEveryDeclaredMetricValueRange) {
  EXPECT_EQ(find_metric_out_of_range(R"({"replication":{"stale_fraction":1,"reads":5}})"), "");
  EXPECT_EQ(find_metric_out_of_range(R"({"replication":{"stale_fraction":null}})"), "");
  EXPECT_EQ(find_metric_out_of_range(R"({"replication":{"stale_fraction":1.98}})"),
            "/replication/stale_fraction is 1.98, but it is in ratio, 0 to 1");
  EXPECT_EQ(find_metric_out_of_range(R"({"hotspot":{"key":{"max_over_mean":0.5}}})"),
            "/hotspot/key/max_over_mean is 0.5, but it is in ratio, at least 1");
  EXPECT_EQ(find_metric_out_of_range(R"({"ops":{"get":{"latency_us":{"p99":"Infinity"}}}})"), "");
  EXPECT_NE(find_metric_out_of_range(R"({"ops":{"get":{"service_time_us":{"p99":"Infinity"}}}})"),
            "");
  EXPECT_NE(find_metric_out_of_range(R"({"timeline":{"mean_utilisation":[0.5,null,1.5]}})"), "");
  EXPECT_NE(find_metric_out_of_range(R"({"rebalance":{"operations":[{},{"least_fraction":2}]}})"),
            "");
}

// With W = 1 and 20% message loss, many writes reach only one of the two nodes. Then one node
// leaves, and no other node takes over its data. Only a stored sweep may have so few nodes.
constexpr const char* kLosing = R"({
  "name": "loses", "duration": "2s",
  "cluster": { "nodes": 2, "network": { "loss": 0.2 } },
  "store": { "replication": { "replicas": 3, "read_quorum": 2, "write_quorum": 1 } },
  "workload": { "arrivals": { "rate": 1000 }, "keys": { "count": 1000 }, "mix": { "put": 1 } },
  "clients": { "timeout": "50ms" },
  "events": [ { "at": "1s", "remove": [0] } ]
})";

TEST(Audit, FindsAcknowledgedWriteLossThatTheResultAlsoReports) {
  const CheckedRun run = checked_run(kLosing, "summary.json", false, built_in());
  EXPECT_EQ(run.violation.invariant, "durable") << run.violation.text;
  EXPECT_NE(run.violation.text.find(" 0 of its 1 nodes have it"), std::string::npos)
      << run.violation.text;
  const ConfigFile file = config_from_text(kLosing, "summary.json", {}, built_in());
  const Numbers metrics = parse_numeric_metrics(run_scenario(file.scenario(0)).metrics);
  EXPECT_GT(metrics.at("/metrics/replication/acknowledged_writes_lost"), 0);
}

TEST(Audit, DoesNotChangeTheResultThatItObserves) {
  const ConfigFile file = config_from_text(kConfig, "judged", {}, built_in());
  Scenario scenario = file.scenario(0);
  Audit audit{guarantees_of(scenario, kConfig), kMaxEvents};
  EXPECT_EQ(run_scenario(scenario, {.observer = &audit}).metrics, run_scenario(scenario).metrics);
}

TEST(Vocabulary, RandomConfigGeneratorDrawsTheSameRunForASeedAndItsConfigIsValid) {
  std::set<std::string> texts;
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    const DrawnRun run = draw_run(seed, 5000);
    EXPECT_EQ(run.plan.text(), draw_run(seed, 5000).plan.text());
    EXPECT_NO_THROW(config_from_text(run.plan.text(), "drawn", {}, built_in())) << run.plan.text();
    texts.insert(run.plan.text());
  }
  EXPECT_EQ(texts.size(), 50u);
}

TEST(Shrink, KeepsOnlyTheEventAndSettingThatCauseTheFailure) {
  const JsonValue config = draw_run(3, 5000).plan.config;
  JsonValue large = config;
  set_value(large, "/cluster/network/loss", JsonValue::of_number("0.01"));
  set_value(large, "/events",
            parse_json(R"([{ "at": "5ms", "crash": [1] },
                           { "at": "9ms", "crash": [0, 3, 4], "for": "64ms" },
                           { "at": "10ms", "slow": [2], "factor": 8 },
                           { "at": "12ms", "restore": [1] },
                           { "at": "20ms", "crash": [2], "for": "1ms" }])",
                       "test"));
  const auto fails = [](const JsonValue& c) {
    const JsonValue* events = c.find("events");
    const JsonValue* cluster = c.find("cluster");
    if (events == nullptr || cluster == nullptr) return false;
    const JsonValue* network = cluster->find("network");
    if (network == nullptr || network->find("loss") == nullptr) return false;
    for (const JsonValue& e : events->elements) {
      const JsonValue* crash = e.find("crash");
      if (e.find("at") == nullptr || crash == nullptr) continue;
      for (const JsonValue& node : crash->elements) {
        if (node.text == "3") return true;
      }
    }
    return false;
  };
  const ShrinkResult shrunk = shrink(large, fails, 1000);
  ASSERT_TRUE(fails(shrunk.config));
  EXPECT_LT(shrunk.tried, 300u);
  EXPECT_EQ(compact_json_text(*shrunk.config.find("cluster")), R"({"network": {"loss": 0.01}})");
  EXPECT_EQ(compact_json_text(*shrunk.config.find("events")), R"([{"at": "1ms", "crash": [3]}])");
  EXPECT_EQ(shrunk.config.find("store"), nullptr);
  EXPECT_EQ(shrunk.config.find("workload"), nullptr);
  EXPECT_EQ(shrunk.config.find("duration")->text, "1us");
}

TEST(Shrink, ConfigShrinkingStopsAtTheTrialLimit) {
  EXPECT_EQ(
      shrink(draw_run(3, 5000).plan.config, [](const JsonValue&) { return true; }, 7).tried, 7u);
}

TEST(IsolatedWork, ChildProcessRunnerReportsResultsCrashesAndTimeouts) {
  std::map<std::size_t, Ended> ends;
  isolated(
      3, 2, 1,
      [](std::size_t i) -> std::string {
        if (i == 1) SHARDSIM_CHECK(false, "the moon is made of cheese");
        for (volatile bool forever = true; i == 2 && forever;) {
        }
        return "said " + std::to_string(i);
      },
      [&](std::size_t i, const Ended& ended) {
        ends[i] = ended;
        return true;
      });
  ASSERT_EQ(ends.size(), 3u);
  EXPECT_EQ(ends[0].said, "said 0");
  EXPECT_FALSE(ends[0].died || ends[0].late);
  EXPECT_TRUE(ends[1].died);
  EXPECT_NE(ends[1].said.find("the moon is made of cheese"), std::string::npos);
  EXPECT_TRUE(ends[2].late);
  EXPECT_FALSE(ends[2].died);
}

TEST(IsolatedWork, WaitingDoesNotCountTowardTheTimeLimit) {
  isolated(
      1, 1, 1,
      [](std::size_t) {
        std::this_thread::sleep_for(std::chrono::milliseconds{1200});
        return std::string{};
      },
      [](std::size_t, const Ended& ended) {
        EXPECT_FALSE(ended.late || ended.died);
        return true;
      });
}

TEST(EventLimit, EndsARunThatExceedsIt) {
  EXPECT_EQ(checked_run("{}", "long", false, built_in(), 100).violation.invariant, "ends");
}

TEST(IsolatedWork, ChildProcessStopsOnCancellation) {
  std::size_t seen = 0;
  isolated(
      1000, 1, 10, [](std::size_t) { return std::string{}; },
      [&](std::size_t, const Ended&) { return ++seen < 5; });
  EXPECT_EQ(seen, 5u);
}

}  // namespace
}  // namespace shardsim::swarm
