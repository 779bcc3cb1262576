// Goal: caches are machines, with CPU, network, routing and faults, and a run tells when they are
// empty or the limit.
// Method: closed forms under Poisson reads. All runs use seed 1. Tolerances are at least 5 standard
// errors, so a check fails by chance with a probability below 1e-6.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "sim/metrics/run_metrics.h"
#include "sim/tools/results/bottleneck.h"
#include "sim/tools/results/metric_values.h"
#include "sim/tools/search/searched_design.h"
#include "tests/systems/contention/run_metrics_of.h"

namespace shardsim::cache_machines {
namespace {

using contention_test::Metrics;
using contention_test::scenario_of;
using contention_test::Settings;

constexpr const char* kConfig = R"({
  "seed": 1, "duration": "3s", "warmup": "1s",
  "cluster": { "nodes": 3, "node": { "cores": 16 }, "failure_detection": "100ms",
               "network": { "jitter": "0s" } },
  "store": { "caches": { "count": 3, "cores": 1 },
             "mitigations": [{ "kind": "front_cache", "ttl": "1h", "entries": 10000, "warm": false }] },
  "workload": { "arrivals": { "rate": 2000 }, "value_size": "100B", "mix": { "get": 1 },
                "keys": { "count": 20, "distribution": "uniform" } } })";
constexpr const char* kHits = "/mitigations/front_cache/hit_ratio";
constexpr const char* kMisses = "/mitigations/front_cache/misses";
constexpr const char* kFailed = "/requests/failed/total";

Metrics run(Settings settings) { return {kConfig, std::move(settings)}; }

double cache_us_per_request(const Metrics& m) {
  return 2e6 * m["/caches/utilization"] * m["/caches/cores"] / m["/requests/offered"];
}

Diagnosis diagnosis_of(Settings settings) {
  const Scenario scenario = scenario_of(kConfig, std::move(settings));
  return bottleneck_of(RunMetrics{run_scenario(scenario).metrics}, scenario);
}

TEST(CacheCost, AHitTakesALookupAndARoundTrip) {
  const Metrics m = run({});
  EXPECT_NEAR(cache_us_per_request(m), 10, 0.1);
  EXPECT_NEAR(m["/ops/get/latency_us/mean"], 2 * 100 + 10 + 10, 1);
}

TEST(CacheCost, AMissAlsoTakesAFill) {
  EXPECT_NEAR(cache_us_per_request(run({"workload.keys.count=1G"})), 21, 0.2);
  EXPECT_NEAR(cache_us_per_request(run({"workload.keys.count=1G", "store.caches.per_fill=50us",
                                        R"(store.mitigations=["coalescing"])"})),
              60, 0.5);
}

TEST(CacheCost, AWriteTakesAnInvalidationAtEachCacheThatItReaches) {
  const auto cost = [](const char* invalidation, const char* routing) {
    return cache_us_per_request(
        run({R"(workload.mix={ "put": 1 })", "store.caches.count=6",
             fmt::format("store.mitigations.0.invalidation={}", invalidation),
             fmt::format("store.caches.routing={}", routing)}));
  };
  EXPECT_EQ(cost("ttl", "random"), 0);
  EXPECT_NEAR(cost("write", "random"), 10, 0.1);
  EXPECT_NEAR(cost("all", "key"), 30, 0.3);
  EXPECT_NEAR(cost("all", "random"), 60, 0.6);
}

TEST(CacheCost, TheKeysOfARequestShareARoundTrip) {
  const Metrics m = run({R"(workload.mix={ "multi_get": 1 })", "workload.multi_keys=5"});
  EXPECT_NEAR(cache_us_per_request(m), 50, 0.5);
  // To the coordinator and back, and to the cache and back.
  EXPECT_NEAR(m["/network/messages"] / m["/requests/offered"], 4, 0.02);
}

TEST(CacheCost, BandwidthLimitsTheHits) {
  const Settings large{"workload.value_size=49900B", "cluster.network.bandwidth=200Mbit/s",
                       "store.mitigations.0.warm=true", "clients.timeout=10s"};
  EXPECT_NEAR(run(large)["/requests/goodput_per_s"], 3 * 200e6 / 8 / 50'000, 5);
  EXPECT_NE(diagnosis_of(large).cause.find("interface of a cache"), std::string::npos);
  EXPECT_NE(contention_test::warnings_about("/store/caches", kConfig, large).find("network"),
            std::string::npos);
}

TEST(CacheRouting, ByKeyMissesOncePerPool) {
  for (const auto& [pool, pools] : {std::pair{"zone", 3}, {"cluster", 1}}) {
    const Metrics m = run({"store.caches.count=12", "store.caches.routing=key",
                           fmt::format("store.caches.pool={}", pool),
                           "store.mitigations.0.ttl=150ms", "workload.keys.count=100"});
    // Each key has three reads per TTL.
    EXPECT_NEAR(m[kHits], 3.0 / (3 + pools), 0.04) << pool;
  }
}

TEST(CacheRouting, ByKeyMakesOneCacheTheLimitOfAHotKey) {
  for (const char* placement : {"ketama", "modulo", "rendezvous", "jump"}) {
    const Metrics m = run({"store.caches.routing=key", "store.caches.pool=cluster",
                           "workload.keys.count=1", "store.caches.per_request=250us",
                           fmt::format("store.caches.key_placement={}", placement)});
    EXPECT_EQ(m["/caches/lookup_imbalance"], 3) << placement;
    EXPECT_NEAR(m["/hotspot/max_throughput_per_s"], 4000, 20) << placement;
  }
}

TEST(CacheRouting, InvalidatingEveryHolderLeavesOnlyRacesStale) {
  const auto stale = [](Settings settings) {
    settings.insert(settings.end(),
                    {R"(workload.mix={ "get": 0.8, "put": 0.2 })", "workload.keys.count=200"});
    return run(settings)["/replication/stale_fraction"];
  };
  EXPECT_GT(stale({}), 0.2);
  // A write overlaps a fill with a probability of 2/s x 2 ms.
  EXPECT_LT(stale({"store.mitigations.0.invalidation=all"}), 0.02);
  EXPECT_LT(stale({"store.caches.routing=key", "store.caches.pool=cluster"}), 0.02);
}

TEST(CacheRouting, MoreCoalescersMergeFewerReads) {
  for (const int count : {3, 30}) {
    const Metrics m = run({R"(store.mitigations=["coalescing"])", "workload.keys.count=1",
                           "cluster.node.cores=64", "cluster.node.service.get=9ms",
                           fmt::format("store.caches.count={}", count)});
    // Each is an M/G/1/1 loss system, whose reads take about 10.8 ms.
    const double load = 2000 * 0.0108 / count;
    EXPECT_NEAR(m["/mitigations/coalescing/coalesced"] / m["/mitigations/coalescing/reads"],
                load / (1 + load), 0.04);
  }
}

TEST(CacheFault, NoReadSucceedsWhileTheOnlyRegionIsDown) {
  EXPECT_EQ(run({R"(events=[{ "at": "500ms", "outage": ["region0"] }])"})["/requests/completed"],
            0);
  EXPECT_EQ(run({R"(faults=[{ "of": "region", "from": "500ms", "mtbf": "1ms", "mttr": "1000d" }])"})
                ["/requests/completed"],
            0);
}

TEST(CacheFault, ReadsOfAFailedCacheGoToTheStoreUnlessItIsEjected) {
  for (const char* routing : {"store.caches.routing=random", "store.caches.routing=key"}) {
    const char* const crash = R"(events=[{ "at": "500ms", "crash_caches": [1] }])";
    const Metrics kept = run({routing, crash});
    EXPECT_NEAR(kept[kHits], 2.0 / 3, 0.04);
    EXPECT_EQ(kept["/mitigations/front_cache/fault_misses"], kept[kMisses]);
    EXPECT_EQ(kept[kFailed], 0);
    EXPECT_EQ(run({routing, crash, "store.caches.eject=true"})[kHits], 1);
  }
}

TEST(CacheFault, ReadsWaitForTheConnectTimeoutUntilTheCacheIsMarkedDown) {
  const auto latency_us = [](const char* detection) {
    return run({R"(events=[{ "at": "500ms", "crash_caches": ["all"] }])", "store.caches.eject=true",
                "store.caches.connect_timeout=30ms", detection})["/ops/get/latency_us/mean"];
  };
  EXPECT_NEAR(
      latency_us("cluster.failure_detection=1h") - latency_us("cluster.failure_detection=100ms"),
      30'000, 100);
}

TEST(CacheFault, ACacheIsEmptyAfterAFlushOrARestart) {
  const auto reads_of_store = [](const char* event) {
    return run({R"(store.mitigations=[{ "kind": "front_cache", "ttl": "1h" }, "coalescing"])",
                fmt::format("events=[{{ {} }}]", event)})["/mitigations/coalescing/misses"];
  };
  EXPECT_EQ(reads_of_store(R"("at": "2s", "flush_caches": ["all"])"), 3 * 20);
  EXPECT_EQ(reads_of_store(R"("at": "2s", "flush_caches": [2])"), 20);
  EXPECT_EQ(reads_of_store(R"("at": "800ms", "for": "200ms", "crash_caches": [0, 1])"), 2 * 20);
  EXPECT_EQ(reads_of_store(R"("at": "800ms", "for": "200ms", "outage": ["region0/zone1"])"), 20);
}

TEST(CacheFault, TheTimelineShowsTheHitRatio) {
  const Metrics m =
      run({"metrics.interval=1s", R"(events=[{ "at": "2s", "crash_caches": ["all"] }])"});
  EXPECT_EQ(m["/timeline/cache/hit_ratio/1"], 1);
  EXPECT_EQ(m["/timeline/cache/hit_ratio/2"], 0);
}

TEST(CacheFault, AnUnknownCacheIsRefused) {
  for (const char* cache : {"3", R"("zone1")"}) {
    EXPECT_THROW(
        scenario_of(kConfig,
                    {fmt::format(R"(events=[{{ "at": "1s", "flush_caches": [{}] }}])", cache)}),
        UsageError);
  }
}

TEST(CacheFilling, ALateReplyFillsOnlyAReadThroughCache) {
  for (const auto& [filling, hits] : {std::pair{"read_through", 1}, {"look_aside", 0}}) {
    EXPECT_EQ(run({"cluster.node.service.get=5ms", "clients.timeout=4ms", "clients.retries=0",
                   fmt::format("store.mitigations.0.filling={}", filling)})[kHits],
              hits);
  }
}

TEST(CacheFilling, ARunWarnsUnlessTheCacheIsWarmFullOrOlderThanItsTtl) {
  const auto warns = [](const char* setting) {
    const Scenario scenario = scenario_of(kConfig, {"workload.keys.count=5000", setting});
    return !MetricValues{RunMetrics{run_scenario(scenario).metrics}}.warnings().empty();
  };
  EXPECT_TRUE(warns("store.mitigations.0.warm=false"));
  EXPECT_FALSE(warns("store.mitigations.0.warm=true"));
  EXPECT_FALSE(warns("store.mitigations.0.entries=100"));
  EXPECT_FALSE(warns("store.mitigations.0.ttl=1s"));
}

TEST(CacheFilling, AnEmptyCacheIsTheBottleneckOfOverloadedNodes) {
  Settings overload{"workload.keys.count=5000", "cluster.node.service.get=50ms"};
  EXPECT_EQ(diagnosis_of(overload).what, Bottleneck::empty_cache);
  overload.emplace_back("store.mitigations.0.entries=10");
  EXPECT_EQ(diagnosis_of(overload).what, Bottleneck::all_nodes);
}

TEST(CacheFilling, ATrialHasTheSteadyStateOfItsOwnRateAfterItsRamp) {
  const ConfigFile config = config_from_text(
      kConfig, "c.json",
      {.set = {"workload.keys.count=10000", "store.mitigations.0.ttl=10s"}, .seed = {}},
      built_in());
  const std::vector<RateStep> ramp{{.rate = Rate{100}}, {1s, Rate{3000}}};
  const Scenario trial =
      SearchedDesign{config, 0}.scenario({.rate = 3000}, config.points[0].config, ramp);
  // Each key has one read per TTL and cache.
  EXPECT_NEAR(MetricValues{RunMetrics{run_scenario(trial).metrics}}[kCacheHitRatio], 0.5, 0.045);
}

}  // namespace
}  // namespace shardsim::cache_machines
