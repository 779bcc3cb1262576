// Goal: the front cache and coalescing serve scatter-gathers and the reads inside a request, and
// caches cost what /store/caches says.
// Method: closed forms of a TTL cache under Poisson reads. All runs use seed 1. Tolerances are at
// least 5 standard errors, so a check fails by chance with a probability below 1e-6.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <array>
#include <cmath>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "tests/support/built_in.h"
#include "tests/systems/contention/run_metrics_of.h"

namespace shardsim::cached_reads {
namespace {

using Json = nlohmann::json;
using Overrides = std::vector<std::string>;

Json run(const Overrides& set) {
  constexpr const char* kBase = R"({
    "seed": 1, "duration": "4s", "warmup": "1s",
    "cluster": { "nodes": 3, "topology": { "zones": 1 }, "node": { "cores": 64 } },
    "store": { "replication": { "replicas": 1 } },
    "workload": { "arrivals": { "rate": 2000 }, "value_size": "100B",
                  "keys": { "count": 10, "distribution": "uniform" } } })";
  return Json::parse(
      run_scenario(
          config_from_text(kBase, "cached", {.set = set, .seed = {}}, built_in()).scenario(0))
          .metrics);
}

std::string front_cache(std::string_view settings) {
  return fmt::format(R"(store.mitigations=[{{ "kind": "front_cache", {} }}])", settings);
}
double hit_ratio(const Json& metrics) { return metrics["mitigations"]["front_cache"]["hit_ratio"]; }

/// An operation that no single write invalidates.
struct Scan {
  const char* system{};
  const char* setting{};
  const char* read{};
  const char* write{};
  double results{};  ///< how many distinct results its requests read, equally often
};
constexpr std::array kScans{
    Scan{"kv_store", R"(workload.scan_length={ "constant": 1 })", "scan", "put", 10},
    Scan{"time_series", "time_series.retention=1h", "across", "write", 1},
    Scan{"video", R"(video={ "creators": 1, "creator_exponent": 0 })", "creator", "upload", 1},
    Scan{"analytics", "analytics.range_events=10", "range", "event", 10},
    Scan{"analytics", R"(analytics={ "counting": "each_event", "top_rows": 10 })", "top", "event",
         1},
    Scan{"orders", "orders.partition_by=order", "list", "place", 10},
    Scan{"orders", "orders.partition_by=customer", "range", "place", 1},
};

class CachedScan : public testing::TestWithParam<std::size_t> {
 protected:
  static constexpr double kReads = 50;  ///< per second and result
  static constexpr double kWrites = 10;
  static constexpr double kTtl = 0.1;

  Json run_with(const std::string& mitigations, double reads_per_s = kReads) const {
    return run(
        {fmt::format("system={}", scan_.system), scan_.setting, mitigations,
         fmt::format(R"(workload.mix={{ "{}": {}, "{}": {} }})", scan_.read,
                     reads_per_s / (reads_per_s + kWrites), scan_.write,
                     kWrites / (reads_per_s + kWrites)),
         fmt::format("workload.arrivals.rate={}", (reads_per_s + kWrites) * scan_.results),
         fmt::format("duration={}ms", 1000 + std::lround(4e6 / reads_per_s / scan_.results))});
  }
  double latency_s() const {
    return run_with("store.mitigations=[]")["ops"][scan_.read]["latency_us"]["mean"].get<double>() /
           1e6;
  }

  const Scan& scan_{kScans[GetParam()]};
};

TEST_P(CachedScan, ExpiresByItsTtlAndIsStaleAfterAWrite) {
  const double latency = latency_s();
  const Json cache = run_with(front_cache(R"("ttl": "100ms")"))["mitigations"]["front_cache"];
  // A cycle is the read that misses, those that miss while it is in flight, and the TTL.
  EXPECT_NEAR(cache["hit_ratio"], kReads * kTtl / (1 + kReads * (latency + kTtl)), 0.03);
  // A hit has a uniform age. The ten keys of kv_store have random positions, so a range of one
  // key's width also covers one other key on average.
  const auto stale_fraction = [&](double writes) {
    return 1 - std::exp(-writes * latency) * (1 - std::exp(-writes * kTtl)) / (writes * kTtl);
  };
  const double stale = cache["stale_reads"].get<double>() / cache["hits"].get<double>();
  const bool is_key_range = std::string_view{scan_.read} == "scan";
  EXPECT_GT(stale, stale_fraction(kWrites) - 0.08);
  EXPECT_LT(stale, stale_fraction(is_key_range ? 3 * kWrites : kWrites) + 0.08);
}

TEST_P(CachedScan, JoinsAnEqualScanInFlight) {
  const double latency = latency_s();
  const double rate = 0.5 / latency;
  const Json metrics = run_with(R"(store.mitigations=["coalescing"])", rate);
  const Json& counters = metrics["mitigations"]["coalescing"];
  // An M/G/1/1 loss system with an offered load of 0.5.
  EXPECT_NEAR(counters["coalesced"].get<double>() / counters["reads"].get<double>(), 1.0 / 3,
              0.045);
}

INSTANTIATE_TEST_SUITE_P(Systems, CachedScan, testing::Range<std::size_t>(0, kScans.size()),
                         [](const testing::TestParamInfo<std::size_t>& row) {
                           return fmt::format("{}_{}", kScans[row.param].system,
                                              kScans[row.param].read);
                         });

TEST(CachedParts, EachKeyOfAMultiGetIsCachedOnItsOwnAndSharedWithGets) {
  const Json metrics = run({front_cache(R"("ttl": "1s")"), "workload.keys.count=1000", "warmup=3s",
                            "duration=7s", R"(workload.mix={ "get": 0.5, "multi_get": 0.5 })",
                            "workload.multi_keys=3", "workload.arrivals.rate=1000"});
  // Each key has two reads per TTL.
  EXPECT_NEAR(hit_ratio(metrics), 2.0 / 3, 0.03);
  EXPECT_NEAR(metrics["mitigations"]["front_cache"]["reads"], 4 * 2000, 600);
}

class CachedTimeline : public testing::Test {
 protected:
  static Json run_feed(const char* fan_out, const char* cache_settings) {
    return run({"system=feed", fmt::format("feed.fan_out={}", fan_out), "workload.keys.count=100",
                R"(workload.mix={ "home": 1 })", "warmup=0s", "duration=1s", "database=cassandra",
                fmt::format(R"(store.mitigations=[
                    {{ "kind": "front_cache", "table": "tweets", "ttl": "1h", "entries": 10000 {} }},
                    {{ "kind": "coalescing", "table": "tweets" }}])",
                            cache_settings)});
  }
};

TEST_F(CachedTimeline, FetchesEachTweetOrPageOnce) {
  const Json pushed = run_feed("write", R"(, "warm": false)");
  const double timelines = pushed["requests"]["completed"];
  EXPECT_GT(pushed["mitigations"]["front_cache"]["reads"], 10 * timelines);
  EXPECT_LE(pushed["mitigations"]["coalescing"]["misses"], 100 * 20);
  EXPECT_GT(pushed["mitigations"]["coalescing"]["coalesced"], 0);
  const Json pulled = run_feed("read", R"(, "warm": false)");
  EXPECT_LE(pulled["mitigations"]["coalescing"]["misses"], 100);
  EXPECT_GT(pulled["mitigations"]["coalescing"]["misses"], 0);
  EXPECT_EQ(pulled["requests"]["failed"]["total"], 0);
}

TEST_F(CachedTimeline, StartsWithItsTweetsInAWarmCache) {
  EXPECT_EQ(hit_ratio(run_feed("write", "")), 1);
}

TEST(WarmCache, HasTheSteadyStateHitRatioFromTheStart) {
  const auto first_second = [](const char* warm) {
    return hit_ratio(
        run({front_cache(fmt::format(R"("ttl": "10s", "entries": 100000, "warm": {})", warm)),
             "workload.keys.count=40000", R"(workload.mix={ "get": 1 })",
             "workload.arrivals.rate=4000", "warmup=0s", "duration=1s"}));
  };
  // Each key has one read per TTL.
  EXPECT_NEAR(first_second("true"), 0.5, 0.045);
  EXPECT_NEAR(first_second("false"), 0.05, 0.02);
}

// With one read and one write per key and TTL, a key is cached about a third of the time.
TEST(WarmCache, LacksTheEntriesThatWritesInvalidated) {
  EXPECT_NEAR(hit_ratio(run({front_cache(R"("ttl": "10s", "entries": 100000, "warm": true)"),
                             "workload.keys.count=40000", R"(workload.mix={ "get": 1, "put": 1 })",
                             "workload.arrivals.rate=8000", "warmup=0s", "duration=1s"})),
              1.0 / 3, 0.045);
}

TEST(WarmCache, StartsOnEverySystem) {
  for (const std::string system :
       {"time_series", "feed", "video", "analytics", "orders", "table"}) {
    const contention_test::Metrics m{
        R"({ "duration": "100ms", "workload": { "arrivals": { "rate": 200 } },
      "store": { "mitigations": [{ "kind": "front_cache", "warm": true }] } })",
        {"system=" + system}};
    EXPECT_GT(m["/requests/completed"], 0) << system;
  }
}

TEST(WarmCache, CountsAsFillingIfWarmingItWouldTakeMinutes) {
  const Json metrics =
      run({front_cache(R"("ttl": "1d", "entries": "2M")"), "workload.keys.count=1B",
           "cluster.topology.zones=3", "warmup=0s", "duration=100ms"});
  EXPECT_GT(metrics["mitigations"]["front_cache"]["cold_misses"], 100);
}

TEST(CacheInvalidation, ByTtlKeepsAKeyWithManyWrites) {
  const auto hits = [](const char* invalidation) {
    return hit_ratio(
        run({front_cache(fmt::format(R"("ttl": "1h", "invalidation": "{}")", invalidation)),
             R"(workload.mix={ "get": 0.5, "put": 0.5 })", "workload.arrivals.rate=200",
             "duration=41s"}));
  };
  EXPECT_NEAR(hits("write"), 0.5, 0.045);
  EXPECT_EQ(hits("ttl"), 1);
}

TEST(CacheTier, EachCacheTakesItsOwnMisses) {
  for (const double caches : {1, 4, 16}) {
    const Json metrics =
        run({front_cache(R"("ttl": "200ms")"), fmt::format("store.caches.count={}", caches),
             "workload.keys.count=100", R"(workload.mix={ "get": 1 })"});
    // Each key has four reads per TTL.
    EXPECT_NEAR(hit_ratio(metrics), 4 / (4 + caches), 0.035) << caches;
  }
}

TEST(CacheTier, AWriteInvalidatesOneCache) {
  const Json metrics =
      run({front_cache(R"("ttl": "1h")"), "store.caches.count=4", "workload.keys.count=100",
           R"(workload.mix={ "get": 0.8, "put": 0.2 })", "warmup=2s", "duration=5s"});
  // At each cache, a read misses if the key's last request there was a write.
  EXPECT_NEAR(hit_ratio(metrics), 0.8, 0.035);
  EXPECT_GT(metrics["mitigations"]["front_cache"]["stale_reads"], 0);
}

TEST(CacheTier, QueuesLikeMD1AndLimitsTheMaxThroughput) {
  const Json metrics =
      run({front_cache(R"("ttl": "1h", "hit_time": "0s")"),
           R"(store.caches={ "count": 2, "cores": 1, "per_request": "500us" })",
           R"(workload.mix={ "get": 1 })", "duration=11s", "cluster.network.jitter=0s"});
  EXPECT_NEAR(metrics["caches"]["utilization"], 0.5, 0.02);
  // Pollaczek-Khinchine: the wait is rho / (2 (1 - rho)) service times. A round trip adds 200 us.
  EXPECT_NEAR(metrics["ops"]["get"]["latency_us"]["mean"], 950, 50);
  EXPECT_NEAR(metrics["hotspot"]["max_throughput_per_s"],
              4000 / metrics["caches"]["lookup_imbalance"].get<double>(), 10);
}

TEST(CacheTier, HasOneCachePer100CoresAndEquallyManyPerZone) {
  const auto count = [](int nodes) {
    return run({front_cache(R"("ttl": "1s")"), "store.caches={}", "cluster.topology.zones=3",
                fmt::format("cluster.nodes={}", nodes), "cluster.node.cores=4", "warmup=0s",
                "duration=10ms"})["caches"]["count"];
  };
  EXPECT_EQ(count(10), 3);
  EXPECT_EQ(count(75), 3);
  EXPECT_EQ(count(76), 6);
}

}  // namespace
}  // namespace shardsim::cached_reads
