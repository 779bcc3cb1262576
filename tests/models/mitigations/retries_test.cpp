// Goal: a retry avoids the node that just failed if another is available, also when a mitigation or
// a hedged read chose that node. Method: nodes are unresponsive but never marked down. Each request
// gets one more attempt than there are unresponsive nodes.
#include "tests/models/mitigations/mitigated_run.h"

namespace shardsim::mitigation_tests {
namespace {

constexpr const char* kOneUnresponsiveNode = R"({
  "duration": "4s", "warmup": "0s",
  "cluster": { "nodes": 3, "failure_detection": "1h",
               "topology": { "regions": 1, "zones": 1, "racks": 1 } },
  "store": { "replication": { "replicas": 3, "read_quorum": 1, "write_quorum": 1,
                              "read_from": "quorum" } },
  "workload": { "arrivals": { "process": "on_off", "rate": 30, "on": "3s", "off": "100s",
                              "off_ratio": 0 },
                "keys": { "count": 100, "distribution": "uniform" },
                "mix": { "get": 0.5, "put": 0.5 } },
  "clients": { "timeout": "50ms", "retries": 1 },
  "events": [ { "at": "1s", "pause": [0] } ]
})";

class Retries : public testing::TestWithParam<const char*> {};
INSTANTIATE_TEST_SUITE_P(
    Behind, Retries,
    testing::Values(R"([])", R"([ { "kind": "front_cache", "ttl": "1ms" } ])",
                    R"([ "coalescing" ])",
                    R"([ { "kind": "salting", "keys": "all", "salts": 3 } ])",
                    R"([ { "kind": "key_copies", "keys": "all", "salts": 3 } ])",
                    R"([ { "kind": "salting", "keys": "all", "salts": 3 }, "coalescing" ])"));

TEST_P(Retries, AvoidTheNodeThatJustFailed) {
  const Metrics m = run(kOneUnresponsiveNode, {std::string{"store.mitigations="} + GetParam()});
  // Otherwise a third of the retries would go to the unresponsive node again.
  EXPECT_GT(m["/clients/retries"], 300);
  EXPECT_EQ(m["/requests/failed/total"], 0);
}

TEST(RetriesAfterHedges, AvoidTheNodesOfBothEarlierAttempts) {
  // Both attempts have timed out after 55 ms, and 5 ms later the retry goes to the third node. At
  // the hedge's node it would need a hedge of its own, another 5 ms later.
  const Metrics m = run(
      kOneUnresponsiveNode,
      {R"(events=[{"at":"1s","pause":[0,1]}])", R"(workload.mix={"get":1})", "clients.backoff=5ms",
       "clients.jitter=none", R"(clients.hedge={"after":"5ms","at_most_extra":1,"cancel":false})"});
  EXPECT_GT(m["/clients/retries"], 300);
  EXPECT_EQ(m["/requests/failed/total"], 0);
  EXPECT_GT(m["/ops/get/latency_us/max"], 60'000);
  EXPECT_LT(m["/ops/get/latency_us/max"], 64'000);
}

}  // namespace
}  // namespace shardsim::mitigation_tests
