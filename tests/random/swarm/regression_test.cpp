// Goal: regression tests for bugs that swarm testing has found. Method: each config is the shrunk
// reproducer of one bug, and its run must pass the audit.
#include <gtest/gtest.h>

#include "tests/random/swarm/checked_run.h"
#include "tests/support/built_in.h"

namespace shardsim::swarm {
namespace {

struct RegressionCase {
  const char* name;
  const char* config;
};
class FoundBySwarm : public testing::TestWithParam<RegressionCase> {};
INSTANTIATE_TEST_SUITE_P(
    Every, FoundBySwarm,
    testing::Values(RegressionCase{"ThreeNodesLeaveWhileTheRestAreReplaced",
                                   R"({
          "name": "found", "seed": 6477, "duration": "20380us",
          "cluster": { "nodes": 6, "failure_detection": "1us" },
          "store": { "replication": { "replicas": 2 }, "rebalance": { "replace_after": "1081us" } },
          "events": [ { "remove": [0] }, { "remove": [4] }, { "remove": [2] }, { "crash": [5] },
                      { "crash": [1, 3] } ] })"},
                    RegressionCase{"TheOnlyNodeWithAWriteIsReplaced", R"({
          "name": "found", "system": "orders", "seed": 1403, "duration": "130457us",
          "cluster": { "nodes": 5, "failure_detection": "1us" },
          "store": { "replication": { "write_quorum": 1 }, "rebalance": { "replace_after": "1988us" } },
          "workload": { "keys": { "count": 10 } },
          "events": [ { "at": "110539us", "cut_off": [0] },
                      { "at": "96249us", "partition": { "from": ["1", "2"] }, "for": "122us" } ] })"},
                    RegressionCase{"ForwardedWriteMeetsNextMigration", R"({
          "name": "found", "seed": 282, "duration": "247259us",
          "cluster": { "nodes": 7, "node": { "queue": 1 }, "network": { "bandwidth": "108Mbit/s" } },
          "store": { "replication": { "replicas": 2 }, "placement": { "strategy": "slots" },
                     "rebalance": { "planner": "greedy" } },
          "workload": { "arrivals": { "rate": 12133 }, "value_size": 100,
                        "keys": { "count": 59, "distribution": { "zipf": 1.8 }, "locality": "adjacent" },
                        "mix": { "get": 1, "put": 4, "insert": 49 } },
          "events": [ { "at": "29144us", "add_nodes": 3 }, { "at": "55178us", "add_nodes": 1 } ] })"},
                    RegressionCase{"AllSurvivorsAreRemoved", R"({
          "name": "found", "seed": 1, "duration": "200ms",
          "cluster": { "nodes": 6, "failure_detection": "1us" },
          "store": { "replication": { "replicas": 2 }, "rebalance": { "replace_after": "1081us" } },
          "events": [ { "crash": [1, 3, 5] }, { "at": "190ms", "remove": [0, 2, 4] } ] })"},
                    RegressionCase{"RemovedNodesAreStillLeaders", R"({
          "name": "found", "seed": 5216, "duration": "160432us",
          "cluster": { "nodes": 11, "failure_detection": "1us" },
          "store": { "replication": { "replicas": 2, "spread": "node", "scheme": "primary_backup" },
                     "placement": { "strategy": "dx" },
                     "rebalance": { "throttle": "25931B/s", "replace_after": "1222us" } },
          "workload": { "keys": { "count": 1876 }, "value_size": 9 },
          "events": [ { "at": "1us", "add_nodes": 2 }, { "remove": [0] },
                      { "at": "33587us", "crash": [8], "for": "2406us" },
                      { "at": "34298us", "crash": [2], "for": "10829us" },
                      { "at": "67726us", "crash": [12] } ] })"},
                    RegressionCase{"PlannerMovesOnlySmallRecords", R"({
          "name": "found", "system": "video", "duration": "300ms",
          "store": { "placement": "range", "rebalance": { "planner": "greedy", "by": "load", "interval": "100ms" } },
          "workload": { "mix": { "view": 1 },
                        "keys": { "count": 2000, "distribution": { "zipf": 0.9 }, "locality": "adjacent" } } })"},
                    RegressionCase{"ReplacementInterruptsAJoin", R"({
          "name": "found", "duration": "300ms", "cluster": { "failure_detection": "1ms" },
          "store": { "rebalance": { "throttle": "100KB", "chunk": "1KiB", "replace_after": "50ms" } },
          "workload": { "keys": { "count": 1000 } },
          "events": [ { "at": "10ms", "add_nodes": 1 }, { "at": "20ms", "crash": [0] } ] })"},
                    RegressionCase{"SpeculativeReadCompletesTheQuorum", R"({
          "name": "found", "duration": "300ms", "workload": { "keys": { "count": 100 } },
          "store": { "replication": { "read_from": "quorum", "speculative_retry": 0.5 } },
          "events": [ { "at": "100ms", "slow": [0], "factor": 50 } ] })"},
                    RegressionCase{"LastStepOfATwoPhaseCommitFails", R"({
          "name": "found", "system": "orders", "duration": "500ms",
          "cluster": { "network": { "loss": 0.05 } }, "clients": { "timeout": "50ms" },
          "store": { "replication": { "consistency": "ALL" } },
          "orders": { "by_order": "global", "commit": "two_phase" },
          "workload": { "keys": { "count": 100 }, "mix": { "place": 1 } } })"},
                    RegressionCase{"PausesInterruptRunningJobs", R"({
          "name": "found", "duration": "100ms", "cluster": { "nodes": 3, "node": { "servers": 1 } },
          "store": { "replication": { "scheme": "raft" } },
          "workload": { "arrivals": { "rate": "10k/s" }, "keys": { "count": 100 } },
          "events": [ { "at": "20ms", "pause": [0, 1, 2], "for": "10us" },
                      { "at": "20020us", "pause": [0, 1, 2], "for": "1ms" } ] })"},
                    RegressionCase{"PlannerMovesDataOfACrashedNode", R"({
          "name": "found", "duration": "300ms", "cluster": { "nodes": 6, "failure_detection": "100ms" },
          "store": { "placement": { "strategy": "slots", "slots": 60 },
                     "rebalance": { "planner": "greedy", "by": "load", "interval": "50ms",
                                    "throttle": "200KB", "chunk": "1KiB" } },
          "workload": { "arrivals": { "rate": "5k/s" }, "mix": { "get": 1, "put": 1 },
                        "keys": { "count": 1000, "distribution": { "zipf": 1 } } },
          "events": [ { "at": "70ms", "crash": [0, 3] }, { "at": "200ms", "add_nodes": 1 } ] })"},
                    RegressionCase{"FirstWritesOfACopyOverlap", R"({
          "name": "found", "duration": "100ms",
          "store": { "replication": { "scheme": "raft" },
                     "mitigations": [ { "kind": "key_copies", "hot": { "window": "10ms" } } ] },
          "workload": { "arrivals": { "rate": "10k/s" }, "keys": { "count": 3 }, "mix": { "put": 1 } } })"},
                    RegressionCase{"ParticipantMissesTheDecisionOfATwoPhaseCommit", R"({
          "name": "found", "system": "table", "seed": 3327, "duration": "121310us",
          "cluster": { "nodes": 7, "node": { "log": { "flush": "128us" } }, "failure_detection": "1us" },
          "store": { "replication": { "replicas": 4, "write_quorum": 4 }, "placement": "modulo",
                     "rebalance": { "replace_after": "1948us" } },
          "table": {
            "tables": { "users": { "rows": 50, "primary_key": ["id"], "columns": { "id": "unique" } }, "posts": {} },
            "statements": { "edit": { "tables": [ { "table": "users", "update": true } ] },
                            "add": { "tables": [ { "table": "posts", "insert": true } ] } },
            "transactions": { "reply": { "steps": [ { "statement": "add" }, { "statement": "edit" } ] } },
            "plan": { "posts": "single_shard" } },
          "events": [ { "crash": [0] } ] })"},
                    RegressionCase{"ScatterGatherStopsAtItsRowLimit", R"({
          "name": "found", "system": "table", "duration": "100ms",
          "store": { "capacity": {} }, "clients": { "retries": 0 },
          "table": { "rows": 2000, "history": "10s", "shard_key": ["id"],
                     "columns": { "id": "unique", "tenant": { "distinct": 2 }, "at": "time" },
                     "queries": { "list": { "where": ["tenant"], "last": "10s", "rows": 10 } } } })"},
                    RegressionCase{"KeyedScanStopsAtItsRowLimit", R"({
          "name": "found", "system": "table", "duration": "100ms",
          "store": { "capacity": {} }, "clients": { "retries": 0 },
          "table": { "rows": 2000, "history": "10s", "shard_key": ["tenant", "at"], "time_bucket": "5s",
                     "columns": { "id": "unique", "tenant": { "distinct": 2 }, "at": "time" },
                     "queries": { "list": { "where": ["tenant"], "last": "10s", "rows": 10 } } } })"},
                    RegressionCase{"ForwardedWriteOutlastsTheNextMigration", R"({
          "name": "found", "seed": 4630, "duration": "43521us",
          "cluster": { "node": { "contention": "shard_per_core" } }, "clients": { "timeout": "1us" },
          "store": { "replication": { "replicas": 1 }, "placement": "slots",
                     "rebalance": { "planner": "greedy", "interval": "1516us", "merge": {} } },
          "workload": { "keys": { "count": 230 }, "mix": { "multi_put": 1 } } })"}),
    [](const auto& i) { return i.param.name; });

TEST_P(FoundBySwarm, ConfigsThatOnceFailedRandomTestingPassTheInvariantAudit) {
  const Violation found = checked_run(GetParam().config, "found", false, built_in()).violation;
  EXPECT_FALSE(found.broken()) << found.invariant << ": " << found.text;
}

}  // namespace
}  // namespace shardsim::swarm
