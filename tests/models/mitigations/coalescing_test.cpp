// Goal: concurrent reads of a key are merged into one and share its latency, staleness and failure.
// Method: one key and constant service times, compared with the closed form.
#include <cmath>

#include "tests/models/mitigations/mitigated_run.h"

namespace shardsim::mitigation_tests {
namespace {

constexpr const char* kOneKey = R"({
  "duration": "60s", "warmup": "0s",
  "cluster": { "nodes": 1, "topology": { "zones": 1, "racks": 1 },
               "node": { "servers": 64, "service": { "coordinate": "50us", "get": "200us", "put": "50us",
                                                     "read_kib": "0s", "write_kib": "0s" } },
               "network": { "same_zone": "375us", "jitter": "0us", "bandwidth": 0 } },
  "store": { "replication": { "replicas": 1, "read_quorum": 1, "write_quorum": 1 },
             "mitigations": [ "coalescing" ] },
  "workload": { "arrivals": { "process": "poisson", "rate": 2000 },
                "keys": { "count": 1, "distribution": "uniform" },
                "mix": { "get": 1 } },
  "clients": { "timeout": "1s", "retries": 0 }
})";

TEST(Coalescing, ConcurrentReadsJoinTheInFlightRead) {
  const double alone = run(kOneKey, {"store.mitigations=[]"})["/ops/get/latency_us/completed/mean"];
  EXPECT_NEAR(alone, 1000, 1) << "two network hops and two jobs";
  const Metrics m = run(kOneKey);
  // On average 2 more reads arrive while one is in flight, so 2 of 3 are coalesced. For 120,000
  // reads in cycles of 3, 4.9 sigma is 4.9 sqrt(2/9 * 3 / 120000) = 0.012.
  const double joined = m["/mitigations/coalescing/coalesced"] / m["/mitigations/coalescing/reads"];
  EXPECT_NEAR(joined, 2.0 / 3, 0.012);
  EXPECT_EQ(m["/hotspot/node_requests/mean"], m["/mitigations/coalescing/misses"]);
  // A coalesced read joins at a uniformly random time during the in-flight read, so it waits half
  // as long on average, within 1%.
  EXPECT_NEAR(m["/ops/get/latency_us/completed/mean"], 1000 * (1 - joined) + 500 * joined, 7);
  // The reads in flight at the ends of the window are Poisson(2); over 15 have probability 5e-10.
  EXPECT_NEAR(m["/ops/get/completed"], m["/mitigations/coalescing/reads"], 15);
}

TEST(Coalescing, StaleCoalescedReadsAreCounted) {
  const std::vector<std::string> mixed{R"(workload.mix={"get":0.5,"put":0.5})"};
  EXPECT_EQ(run(kOneKey, {mixed[0], "store.mitigations=[]"})["/replication/stale_reads"], 0);
  const Metrics m = run(kOneKey, mixed);
  EXPECT_GT(m["/mitigations/coalescing/stale_reads"], 100);
  EXPECT_EQ(m["/replication/stale_reads"], m["/mitigations/coalescing/stale_reads"]);
  // Staleness is bounded by the one-way network delay from the store.
  EXPECT_LT(m["/mitigations/coalescing/staleness_mean_us"], 376);
}

TEST(Coalescing, CoalescedReadsFailWhenTheInFlightReadFails) {
  // One core, a 50 ms service time and a queue of 1: coalesced reads are rejected together.
  const Metrics m = run(kOneKey, {"cluster.node.servers=1", "cluster.node.queue=1",
                                  "cluster.node.service.get=50ms", "workload.keys.count=100"});
  EXPECT_GT(m["/mitigations/coalescing/coalesced"], 1000);
  EXPECT_GT(m["/ops/get/failed/rejected"], m["/mitigations/coalescing/misses"] / 2);
  EXPECT_EQ(m["/ops/get/completed"] + m["/ops/get/failed/total"] + m["/ops/get/in_flight"],
            m["/ops/get/offered"]);
}

TEST(Coalescing, BehindACacheOnlyTheFirstMissIsFetched) {
  // The TTL is 10 ms; the roughly 2 reads that arrive during a fetch need no fetch of their own.
  const std::string cache = R"({"kind":"front_cache","ttl":"10ms"})";
  const Metrics alone = run(kOneKey, {"store.mitigations=[" + cache + "]"});
  const Metrics both = run(kOneKey, {"store.mitigations=[" + cache + R"(,"coalescing"])"});
  EXPECT_LT(both["/hotspot/node_requests/mean"], 0.5 * alone["/hotspot/node_requests/mean"]);
  EXPECT_EQ(both["/mitigations/coalescing/reads"], both["/mitigations/front_cache/misses"]);
  // Each cache cycle is a 1 ms fetch followed by 10 ms of hits.
  EXPECT_NEAR(both["/hotspot/node_requests/mean"], 60'000 / 11.5, 60'000 / 11.5 * 0.05);
}

}  // namespace
}  // namespace shardsim::mitigation_tests
