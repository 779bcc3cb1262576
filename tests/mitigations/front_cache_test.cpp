// Goal: the front cache hits as often as theory says, and what it answers too late is counted as
// stale. Method: whole runs against Che's approximation and against the competition of reads and
// writes for one key.
#include <cmath>

#include "tests/mitigations/mitigated_run.h"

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
  // Of 400,000 reads; a hit's standard deviation is below 0.5, so 4.9 errors are 0.004. The
  // approximation itself is within 0.002 for these sizes (Fricker, Robert and Roberts, ITC 2012),
  // and at most 20,000/s times 0.3 ms of misses come while the value is under way, seldom for a key
  // that was in the cache. First in first out would hit 0.02 less often.
  const Metrics m = run(kReads);
  EXPECT_NEAR(m["/mitigations/front_cache/hit_ratio"], che_hit_ratio(10'000, 0.99, 500), 0.006);
  EXPECT_EQ(m["/mitigations/front_cache/hits"] + m["/mitigations/front_cache/misses"],
            m["/mitigations/front_cache/reads"]);
  EXPECT_EQ(m["/mitigations/front_cache/stale_reads"], 0) << "nothing is written";
}

TEST(FrontCache, CachingTheTop100KeysRemovesLoadImbalance) {
  // Of a million keys the hundred hottest have 34.4% of the requests, the hundredth 0.068%; without
  // them the fullest of 64 nodes has 1.19 times the mean (Monte Carlo over placements, whose
  // largest of 64 sums varies by some 5%). A window of 150,000 requests
  // counts the hundredth 102 times, give or take 10, so that the last dozen of keys (0.07% each)
  // may be in or out: 1.5% with the first fetches of new ones.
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
  EXPECT_TRUE(std::isnan(cached["/hotspot/node_requests/best"]))
      << "placement is not all that decides what nodes get";
}

TEST(FrontCache, EntriesExpireAfterTtl) {
  // One key, read every ms; its value is fetched once in 100 ms and 1 ms for the way.
  const Metrics m = run(kReads, {"duration=10s", "warmup=0s", "workload.keys.count=1",
                                 R"(workload.arrivals={"process":"constant","rate":1000})",
                                 R"(store.mitigations=[{"kind":"front_cache","ttl":"99500us"}])"});
  EXPECT_NEAR(m["/mitigations/front_cache/misses"], 100, 2);
}

TEST(FrontCache, CountsStaleHitsAfterWritesInOtherZones) {
  // One key; three zones, as many reads as writes at each. A zone's value is fresh until the next
  // write of another zone (twice as likely as one of its own, which drops it), then stale until one
  // of its own: a third of a read each of those hits is fresh, two thirds stale. A zone's reads hit
  // half of the time. Requests are 100 ms apart, their ways 1 ms: 0.02 are ample for what overlaps.
  // Of 15,000 hits in runs of two on average, 4.9 errors are 4.9 sqrt(2/9 * 3 / 15000) = 0.033.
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
  // How long the newest has been there: since the last write of any zone, of which 5 come a second;
  // of 10,000 stale hits in runs of two, 4.9 errors are 4.9 sqrt(3 / 10000) = 8.5% of it.
  EXPECT_NEAR(m["/mitigations/front_cache/staleness_mean_us"], 2e5, 1.7e4);
}

}  // namespace
}  // namespace shardsim::mitigation_tests
