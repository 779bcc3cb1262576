// Goal: each conservation law holds for a correct run, and fails if one of its sides is wrong.
// Method: run small configs with seed 1, and falsify one value of the system's report, or one
// setting that the laws expect. Only the law "restored" has a tolerance for random placement; its
// false-positive rate is below 1e-8.
#include "tests/random/swarm/laws.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <functional>
#include <string>
#include <utility>

#include "models/systems.h"
#include "sim/cluster/cluster.h"
#include "sim/cluster/system.h"
#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "tests/support/built_in.h"

namespace shardsim::swarm::laws_test {
namespace {

struct Falsification {
  std::function<void(SystemReport&)> report = [](SystemReport&) {};
  std::function<void(Guarantees&)> guarantees = [](Guarantees&) {};
};

/// Checks the laws at rest against a falsified report.
class FalsifyingObserver final : public RunObserver {
 public:
  FalsifyingObserver(const Guarantees& guarantees, const Falsification& falsify)
      : laws_(guarantees), falsify_(falsify) {}
  void begun(RunParts run) override { laws_.begun(run); }
  void offered(const Request& request) override { laws_.offered(request); }
  void finished(const Attempt& last, const Reply& reply, Time end) override {
    laws_.finished(last, reply, end, last.attempts);
  }
  void ended(RunParts run, const std::string&) override {
    run.simulation.run_until(run.simulation.now() + 10s);
    SystemReport report;
    run.system.report(report);
    falsify_.report(report);
    violation = laws_.check_at_rest(run, report);
  }

  Violation violation{};

 private:
  Laws laws_;
  const Falsification& falsify_;
};

/// `members` are top-level members of the config, besides its size.
std::string law_broken_by(const std::string& members, const Falsification& falsify) {
  const std::string config = fmt::format(
      R"({{ "seed": 1, "duration": "300ms", "cluster": {{ "nodes": 6 }},
            "workload": {{ "arrivals": {{ "rate": "1k/s" }}, "keys": {{ "count": 4000 }} }}, {} }})",
      members);
  const ConfigFile file = config_from_text(config, "laws", {}, built_in());
  Scenario scenario = file.scenario(0);
  Guarantees guarantees = guarantees_of(scenario, config);
  falsify.guarantees(guarantees);
  FalsifyingObserver observer{guarantees, falsify};
  run_scenario(scenario, {.observer = &observer, .chance = false, .measures_excess_demand = false});
  return observer.violation.invariant;
}

std::string broken_law(
    const std::string& members, std::function<void(SystemReport&)> falsify = [](SystemReport&) {}) {
  return law_broken_by(members, Falsification{.report = std::move(falsify)});
}

constexpr const char* kPlain = R"("system": "kv_store")";
constexpr const char* kOrders = R"("system": "orders", "store": { "capacity": {} })";
constexpr const char* kJoin = R"("events": [{ "at": "100ms", "add_nodes": 1 }])";
constexpr const char* kDiskLoss =
    R"("events": [{ "at": "100ms", "crash": [0], "for": "10ms", "disk": "lost" }])";

TEST(Laws, HoldForCorrectRuns) {
  for (const char* members : {kPlain, kOrders, kJoin, kDiskLoss})
    EXPECT_EQ(broken_law(members), "") << members;
}

TEST(Laws, FindLoadsThatDifferFromTheAccesses) {
  EXPECT_EQ(broken_law(kPlain, [](SystemReport& r) { ++r.partition_requests[0]; }), "loaded");
  EXPECT_EQ(broken_law(kOrders, [](SystemReport& r) { r.partition_requests.resize(1); }), "loaded");
}

TEST(Laws, FindAnAccessThatIsFreeOrChargedTwice) {
  EXPECT_EQ(broken_law(kOrders, [](SystemReport& r) { --r.capacity.admitted; }), "charged");
  EXPECT_EQ(broken_law(kOrders, [](SystemReport& r) { ++r.capacity.admitted; }), "charged");
}

TEST(Laws, FindUnitsThatDifferFromTheBytes) {
  EXPECT_EQ(broken_law(kOrders, [](SystemReport& r) { r.capacity.write_units /= 2; }), "charged");
  EXPECT_EQ(broken_law(kOrders, [](SystemReport& r) { r.capacity.read_units *= 2; }), "charged");
  EXPECT_EQ(broken_law(kOrders, [](SystemReport& r) { r.capacity.read_units = 0; }), "charged");
}

TEST(Laws, FindStoredBytesThatDifferFromTheRecords) {
  EXPECT_EQ(broken_law(kOrders, [](SystemReport& r) { r.storage_bytes[0] -= 1000; }), "stored");
}

TEST(Laws, FindCopiesThatTakeNoSpace) {
  const auto expect_copies = [](Guarantees& g) {
    g.salted_tables = {{.table = "orders", .salts = 2, .has_copies = true, .has_all_keys = true}};
    g.records_without_mitigations = {4000};
  };
  const char* members = R"("system": "orders", "orders": { "past_orders": 1 })";
  EXPECT_EQ(law_broken_by(members, {.guarantees = expect_copies}), "stored");
  EXPECT_EQ(law_broken_by(members, {.guarantees =
                                        [&](Guarantees& g) {
                                          expect_copies(g);
                                          g.records_without_mitigations = {2000};
                                        }}),
            "");
}

TEST(Laws, FindAShareOfTheDataThatDiffersFromTheBytesMoved) {
  EXPECT_EQ(broken_law(kJoin, [](SystemReport& r) { r.rebalances[0].keys_moved_fraction *= 1.01; }),
            "share moved");
}

TEST(Laws, FindALostDiskThatIsNotRebuilt) {
  EXPECT_EQ(broken_law(kDiskLoss, [](SystemReport& r) { r.rebalances.clear(); }), "restored");
}

TEST(Laws, FindARebuildOfLostData) {
  const std::string members =
      fmt::format(R"("store": {{ "replication": {{ "replicas": 1 }} }}, {})", kDiskLoss);
  const auto rebuild_a_sixth = [](SystemReport& r) {
    r.rebalances.push_back({.cause = "1 node rebuilt", .bytes_moved = Bytes{4'000'000 / 6}});
  };
  EXPECT_EQ(broken_law(members), "");
  EXPECT_EQ(broken_law(members, rebuild_a_sixth), "restored");
}

TEST(Laws, FindALostWriteThatNoFaultExplains) {
  const auto lose_a_write = [](SystemReport& r) { r.acknowledged_writes_lost = 1; };
  EXPECT_EQ(broken_law(kPlain, lose_a_write), "lossless");
  EXPECT_EQ(broken_law(kDiskLoss, lose_a_write), "lossless");
}

TEST(Laws, FindLatencyPartsThatAreNegativeOrDoNotAddUp) {
  const Guarantees guarantees{.operations = kv_store.operations};
  const auto broken = [&](Reply::Parts parts) {
    Reply reply;
    reply.parts = parts;
    return Laws{guarantees}.finished({}, reply, Time{} + 3ms, 1).invariant;
  };
  EXPECT_EQ(broken({.network = 1ms, .service = 2ms}), "");
  EXPECT_EQ(broken({.network = 1ms, .service = 1ms}), "latency parts");
  EXPECT_EQ(broken({.network = 4ms, .straggler = -1ms}), "latency parts");
}

/// Reports one planner's round, which ends at `end`.
struct SystemWithRound final : System {
  SystemWithRound(Simulation& of, Time round_end) : simulation(of), end(round_end) {}
  void start() override {}
  NodeId serve(const Attempt&, Join<Reply>::Branch) override { return kNoNode; }
  void change_membership(std::span<const NodeId>, std::span<const NodeId>) override {}
  std::size_t partitions() const override { return 1; }
  void report(SystemReport& report) const override {
    report.rebalances.push_back({.cause = "imbalance of load", .finished = simulation.now() > end});
  }
  Simulation& simulation;
  Time end;
};

TEST(Laws, FindARoundThatWaitsForANodeThatStaysDown) {
  struct Observer final : RunObserver {
    void ended(RunParts run, const std::string&) override {
      const Guarantees guarantees{.plans_periodically = true};
      for (const Time end : {kStart + 60s, kNever}) {
        SystemWithRound system{run.simulation, end};
        const RunParts parts{run.simulation, run.cluster, system, run.clients, run.workload};
        EXPECT_EQ(Laws{guarantees}.check_before_repair(parts).invariant,
                  end == kNever ? "progress" : "");
      }
    }
  } observer;
  const char* config = R"({ "duration": "10ms", "events": [{ "at": "1ms", "crash": [0] }] })";
  run_scenario(config_from_text(config, "laws", {}, built_in()).scenario(0),
               {.observer = &observer, .chance = false, .measures_excess_demand = false});
}

}  // namespace
}  // namespace shardsim::swarm::laws_test
