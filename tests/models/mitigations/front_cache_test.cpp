// Goal: the front cache's hit ratio matches theory, and stale hits are counted. Method: compare
// whole runs with Che's approximation, and with a closed form for reads and writes of one key.
#include <cmath>

#include "tests/models/mitigations/mitigated_run.h"

namespace shardsim::mitigation_tests {
namespace {

constexpr const char* kReads = R"({
  "duration": "25s", "warmup": "5s",
  "cluster": { "nodes": 4, "topology": { "zones": 1, "racks": 1 },
               "node": { "service": { "get": "10us", "coordinate": "10us" } } },
  "store": { "replication": { "replicas": 1, "read_quorum": 1, "write_quorum": 1 },
             "mitigations": [ { "kind": "front_cache", "entries": 500, "ttl": "1h" } ] },
  "workload": { "arrivals": { "process": "poisson", "rate": "20k/s" },
                "keys": { "count": 10000, "distribution": { "zipf": 0.99 } },
                "mix": { "get": 1 }, "value_size": "1KiB" }
})";

/// Hit ratio of an LRU cache of `entries` for independent requests by Zipf's law (Che, Tung and
/// Wang, JSAC 2002): key i is in the cache with probability 1 - exp(-p_i T), T such that the cache
/// is full.
double che_hit_ratio(int keys, double exponent, double entries) {
  std::vector<double> p;
  double sum = 0;
  for (int i = 1; i <= keys; ++i) sum += p.emplace_back(std::exp(-exponent * std::log(i)));
  for (double& x : p) x /= sum;
  double low = 0;
  double high = 1e9;
  for (int step = 0; step < 200; ++step) {
    const double t = (low + high) / 2;
    double held = 0;
    for (const double x : p) held += 1 - std::exp(-x * t);
    (held < entries ? low : high) = t;
  }
  double hits = 0;
  for (const double x : p) hits += x * (1 - std::exp(-x * low));
  return hits;
}

TEST(FrontCache, HitRatioMatchesCheApproximation) {
  // Over 400,000 reads with a per-read standard deviation below 0.5, 4.9 sigma is 0.004. The
  // approximation is within 0.002 at these sizes (Fricker, Robert and Roberts, ITC 2012). At most
  // 20,000/s * 0.3 ms misses arrive during a fetch, rarely for a key that was cached. FIFO eviction
  // would lower the hit ratio by 0.02.
  const Metrics m = run(kReads);
  EXPECT_NEAR(m["/mitigations/front_cache/hit_ratio"], che_hit_ratio(10'000, 0.99, 500), 0.006);
  EXPECT_EQ(m["/mitigations/front_cache/hits"] + m["/mitigations/front_cache/misses"],
            m["/mitigations/front_cache/reads"]);
  EXPECT_EQ(m["/mitigations/front_cache/stale_reads"], 0) << "nothing is written";
}

TEST(FrontCache, CachingTheTop100KeysRemovesLoadImbalance) {
  // The 100 hottest of a million keys get 34.4% of the requests, the 100th 0.068%. Without them,
  // the load imbalance (max/mean) of 64 nodes is 1.19 (Monte Carlo over placements; it varies by
  // about 5%). A window of 150,000 requests counts the 100th key 102 +- 10 times, so the last dozen
  // keys (0.07% each) may or may not be cached: a tolerance of 1.5%, including their first fetches.
  const Metrics m = run(
      kReads, {"cluster.nodes=64", "store.placement.strategy=modulo", "workload.keys.count=1000000",
               "workload.arrivals.rate=50000", "duration=8s", "warmup=4s",
               R"(store.mitigations=[{"kind":"front_cache","ttl":"1h","keys":"hot",
                                    "hot":{"share":0.00068,"window":"3s"}}])"});
  EXPECT_NEAR(m["/mitigations/front_cache/hit_ratio"], 0.344, 0.015);
  EXPECT_NEAR(m["/hotspot/node_requests/max_over_mean"], 1.19, 0.12);
}

TEST(FrontCache, OnlyMissesReachTheNodes) {
  const Metrics cached = run(kReads, {"duration=8s", "warmup=2s"});
  const Metrics plain = run(kReads, {"duration=8s", "warmup=2s", "store.mitigations=[]"});
  EXPECT_NEAR(cached["/hotspot/node_requests/mean"] / plain["/hotspot/node_requests/mean"],
              1 - cached["/mitigations/front_cache/hit_ratio"], 0.001);
  EXPECT_EQ(cached["/ops/get/offered"], plain["/ops/get/offered"]);
  EXPECT_LT(cached["/ops/get/latency_us/p50"], 11) << "a hit takes hit_time";
  EXPECT_TRUE(std::isnan(cached["/hotspot/node_requests/lower_bound"]))
      << "with a cache, placement alone gives no lower bound";
}

TEST(FrontCache, EntriesExpireAfterTtl) {
  // One key, read every 1 ms, is refetched every 100 ms: the TTL plus the fetch latency.
  const Metrics m = run(kReads, {"duration=10s", "warmup=0s", "workload.keys.count=1",
                                 R"(workload.arrivals={"process":"constant","rate":1000})",
                                 R"(store.mitigations=[{"kind":"front_cache","ttl":"99500us"}])"});
  EXPECT_NEAR(m["/mitigations/front_cache/misses"], 100, 2);
}

TEST(FrontCache, CountsStaleHitsAfterWritesInOtherZones) {
  // One key and three zones, each with equal read and write rates. A cached value is fresh until a
  // write in another zone (twice as likely as a local write, which invalidates it), and then stale
  // until a local write. So half of the reads hit, and two thirds of the hits are stale. Requests
  // are 100 ms apart and take 1 ms, so 0.02 covers overlaps. For 15,000 hits in runs of two on
  // average, 4.9 sigma is 4.9 sqrt(2/9 * 3 / 15000) = 0.033.
  const Metrics m = run(R"({
    "duration": "6000s", "warmup": "0s",
    "cluster": { "nodes": 3, "topology": { "zones": 3, "racks": 1 } },
    "store": { "replication": { "replicas": 3, "read_quorum": 2, "write_quorum": 2 },
               "mitigations": [ { "kind": "front_cache", "ttl": "100h" } ] },
    "workload": { "arrivals": { "process": "poisson", "rate": 10 },
                  "keys": { "count": 1, "distribution": "uniform" },
                  "mix": { "get": 0.5, "put": 0.5 } } })");
  const double hits = m["/mitigations/front_cache/hits"];
  EXPECT_NEAR(m["/mitigations/front_cache/hit_ratio"], 0.5, 0.053);
  EXPECT_NEAR(m["/mitigations/front_cache/stale_reads"] / hits, 2.0 / 3, 0.053);
  EXPECT_EQ(m["/replication/stale_reads"], m["/mitigations/front_cache/stale_reads"])
      << "quorums overlap: no other read is stale";
  // Staleness runs from the first missed write, and a local write ends it, at 5/3 per second. For
  // 10,000 stale hits in runs of two, 4.9 sigma is 4.9 sqrt(3 / 10000) = 8.5% of the mean.
  EXPECT_NEAR(m["/mitigations/front_cache/staleness_mean_us"], 6e5, 5.1e4);
}

// Each read waits for up to 99 others, so a write of its key nearly always finishes meanwhile.
TEST(FrontCache, FillsWhileWritesOverlapTheQueuedReadsOfItsKey) {
  const Metrics m = run(R"({ "duration": "2s", "warmup": "1s",
      "cluster": { "nodes": 1, "topology": { "zones": 1 },
                   "node": { "cores": 1, "service": { "get": "1ms", "put": "1ms" } } },
      "store": { "replication": { "replicas": 1 }, "mitigations": ["front_cache"] },
      "workload": { "arrivals": { "process": "closed_loop", "clients": 100 },
                    "keys": { "count": 1 }, "mix": { "get": 0.95, "put": 0.05 } } })");
  EXPECT_GT(m["/mitigations/front_cache/hit_ratio"], 0.5);
}

}  // namespace
}  // namespace shardsim::mitigation_tests
