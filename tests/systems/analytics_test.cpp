// Goal: events go to the partitions of their key, and each is counted exactly once on its client's
// dashboard, despite faults. Method: compare the metrics of full runs with closed forms.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cmath>
#include <fstream>

#include "models/analytics/analytics_config.h"
#include "sim/cluster/cluster_config.h"
#include "tests/cli/built_in.h"
#include "tests/systems/system_run.h"

namespace shardsim {
namespace {

using Json = nlohmann::json;

/// Expected partitions touched by a 12-hour range query, with 10 nodes and one-hour buckets.
struct RangeFanOut {
  const char* name;
  const char* events;
  double partitions;
};
class EventLayouts : public testing::TestWithParam<RangeFanOut> {};
INSTANTIATE_TEST_SUITE_P(
    Every, EventLayouts,
    testing::Values(RangeFanOut{"ByClient", R"("partition_by": "client")", 1},
                    RangeFanOut{"ByClientWithFourSalts", R"("partition_by": "client", "salts": 4)",
                                4},
                    RangeFanOut{"ByPage", R"("partition_by": "page")", 10},
                    RangeFanOut{"ByTime", R"("partition_by": "time")", 13},
                    RangeFanOut{"ByTimeWithFourSalts", R"("partition_by": "time", "salts": 4)", 52},
                    RangeFanOut{"ByClientAndTime", R"("partition_by": "client_and_time")", 13},
                    RangeFanOut{"ByTwoChoices", R"("partition_by": "partial_key_grouping")", 2}),
    [](const auto& i) { return i.param.name; });

TEST_P(EventLayouts, RequestsTouchExpectedNumberOfPartitions) {
  const Json m = metrics_of("analytics", fmt::format(R"({}, "range": "12h")", GetParam().events),
                            R"("duration": "3s", "cluster": { "nodes": 10 },
      "workload": { "arrivals": { "process": "on_off", "rate": "5/s", "on": "1s", "off": "100s",
                                  "off_ratio": 0 },
                    "keys": { "count": 1000 }, "mix": { "event": 0.8, "dashboard": 0.1, "range": 0.1 } })");
  EXPECT_EQ(m["ops"]["event"]["partitions_touched"], 1);
  EXPECT_EQ(m["ops"]["dashboard"]["partitions_touched"], 1);
  // Buckets and salts are hashed to 1,024 log partitions, so 52 have 1.3 collisions on average.
  EXPECT_LE(m["ops"]["range"]["partitions_touched"], GetParam().partitions);
  EXPECT_GT(m["ops"]["range"]["partitions_touched"], 0.9 * GetParam().partitions);
  // The aggregated event counts are the same under every partitioning scheme.
  EXPECT_EQ(m["analytics"]["events"], m["ops"]["event"]["completed"]);
  EXPECT_EQ(m["analytics"]["shown"], m["analytics"]["events"]);
  EXPECT_EQ(m["analytics"]["waiting"], 0);
}

TEST(Analytics, WritesOnePartialSumPerClientTimePaneAndPartition) {
  const auto counted = [](const char* own) {
    return metrics_of("analytics", own, R"("duration": "3s", "cluster": { "nodes": 6 },
      "workload": { "arrivals": { "process": "on_off", "rate": "40/s", "on": "1s", "off": "100s",
                                  "off_ratio": 0 },
                    "keys": { "count": 3, "distribution": "uniform" }, "mix": { "event": 1 } })")
        ["analytics"];
  };
  const Json whole = counted(R"("pane": "100ms")");
  const Json spread = counted(R"("pane": "100ms", "salts": 4)");
  const Json each = counted(R"("counting": "each_event")");
  // One second spans ten or eleven panes. A full pane has 400 events from three clients, so each of
  // a client's four partitions gets some. Events still in flight when their pane is written count
  // as late.
  const auto sums = [](const Json& a) {
    return a["count_writes"].get<std::uint64_t>() - a["late"].get<std::uint64_t>();
  };
  EXPECT_GE(sums(whole), 30u);
  EXPECT_LE(sums(whole), 33u);
  EXPECT_GE(sums(spread), 4 * 27u);
  EXPECT_LE(sums(spread), 4 * 33u);
  EXPECT_EQ(each["count_writes"], each["events"]);
  EXPECT_EQ(whole["events"], each["events"]);
}

TEST(Analytics, LateEventShareMatchesDelayDistribution) {
  const auto late = [](const char* wait) {
    const Json m = metrics_of(
        "analytics",
        fmt::format(R"("late_share": 0.5, "late_by": "2s", "pane": "1s", "wait_for_late": "{}")",
                    wait),
        R"("duration": "10s", "cluster": { "nodes": 6 },
           "workload": { "arrivals": { "rate": "1k/s" }, "keys": { "count": 10 },
                         "mix": { "event": 1 } })");
    return m["analytics"]["late"].get<double>() / m["analytics"]["events"].get<double>();
  };
  // Half of the events are up to 4 s late. An event is too late if its pane of 1 s has ended:
  // always for delays above 1 s, else with a probability of its delay in seconds. For 10,000 events
  // the share of 0.44 has a standard deviation of 0.005. The network adds about 1 ms.
  EXPECT_NEAR(late("0s"), 0.5 * (0.5 + 3) / 4, 0.025);
  EXPECT_NEAR(late("2s"), 0.5 * (0.5 + 1) / 4, 0.02);
  EXPECT_NEAR(late("4s"), 0, 0.002);
}

TEST(Analytics, SaltsOnlyHeavyClients) {
  const Json m = metrics_of("analytics", R"("salts": 8, "heavy_share": 0.1, "range_events": 50)",
                            R"("duration": "5s", "warmup": "2s", "cluster": { "nodes": 12 },
      "workload": { "arrivals": { "rate": "2k/s" },
                    "keys": { "count": 1000, "distribution": { "hotspot": { "hot_keys": 0.001, "hot_requests": 0.9 } } },
                    "mix": { "event": 0.5, "range": 0.5 } })");
  EXPECT_EQ(m["analytics"]["heavy_clients"], 1);
  // Nine of ten requests are for the client whose events are in eight partitions.
  EXPECT_NEAR(m["ops"]["range"]["partitions_touched"].get<double>(), 0.9 * 8 + 0.1, 0.25);
}

TEST(Analytics, DistinctUserCountSurvivesReplayAfterCrash) {
  const auto users = [](const char* distinct) {
    return metrics_of(
        "analytics", fmt::format(R"("distinct": "{}", "users": 20000, "partitions": 64)", distinct),
        R"("duration": "10s", "cluster": { "nodes": 6 },
           "events": [{ "at": "3s", "crash": [1, 2], "for": "2s" }],
           "workload": { "arrivals": { "rate": "4k/s" }, "keys": { "count": 50 },
                         "mix": { "event": 1 } })")["analytics"];
  };
  const Json exact = users("exact");
  const Json sketch = users("sketch");
  EXPECT_GT(sketch["consumers"]["read_again"], 0);
  // Each of the n events has a uniformly random user, so a share of e^(-n / 20,000) of the 20,000
  // users has no event. The standard deviation is below 60.
  const double none = std::exp(-exact["events"].get<double>() / 20'000);
  EXPECT_NEAR(exact["distinct_users"].get<double>(), 20'000 * (1 - none), 400);
  // The tolerance is six standard errors of the HyperLogLog estimate.
  EXPECT_LT(sketch["distinct_users_error"], 6 * 1.04 / 64);
  EXPECT_GT(sketch["distinct_users_error"], 0);
  EXPECT_LT(sketch["count_bytes"], exact["count_bytes"]);
}

TEST(Analytics, BatchGroupByQueryShufflesOnePartialSumPerGroupAndNode) {
  const auto shuffled = [](const char* groups) {
    const Json m =
        metrics_of("analytics", fmt::format(R"("batch_events": 60000, "batch_groups": {})", groups),
                   R"("duration": "2s", "cluster": { "nodes": 6 },
           "workload": { "arrivals": { "rate": "100/s" }, "keys": { "count": 100 },
                         "mix": { "event": 0.9, "batch": 0.1 } })");
    return m["analytics"]["shuffle_bytes"].get<double>() /
           m["ops"]["batch"]["completed"].get<double>();
  };
  EXPECT_EQ(shuffled("100"), 6 * 100 * 16);
  EXPECT_EQ(shuffled("\"1G\""), 3 * 60'000 * 16) << "all three replicas are asked";
}

// The heavy client produces one sum per partition and pane, all written to one dashboard, so the
// default partition count must be small.
TEST(Analytics, WChoicesPartitioningBalancesLoadOfAHotClientWithoutFailedRequests) {
  const Json m = metrics_of("analytics", R"("partition_by": "w_choices")",
                            R"("duration": "3s", "cluster": { "nodes": 12 },
        "workload": { "arrivals": { "rate": "20k/s" }, "mix": { "event": 1 },
                      "keys": { "count": 5000, "distribution":
                        { "hotspot": { "hot_keys": 0.0002, "hot_requests": 0.9 } } } })");
  EXPECT_EQ(m["requests"]["failed"]["total"], 0);
  EXPECT_LT(m["hotspot"]["node"]["max_over_mean"], 1.2);
}

// Each client with an event in a pane costs 3 writes of 250 us. With aligned panes, 1,000 clients
// saturate 12 nodes of four cores for up to 16 ms.
TEST(Analytics, StaggeringAggregateFlushesAcrossClientsLowersIngestTailLatency) {
  const auto slowest = [](const char* staggered) {
    return metrics_of("analytics", staggered,
                      R"("duration": "5s", "warmup": "1s", "cluster": { "nodes": 12 },
        "workload": { "arrivals": { "rate": "5k/s" }, "mix": { "event": 1 },
                      "keys": { "count": 1000, "distribution": "uniform" } })")["ops"]["event"]
                                                                               ["latency_us"]
                                                                               ["p999"]
                                                                                   .get<double>();
  };
  EXPECT_GT(slowest(R"("staggered": false)"), 8'000);
  EXPECT_LT(slowest(R"("staggered": true)"), 5'000);
}

// A node of 10 Mbit/s sends 1.25 MB a second. The sums of ten groups are 160 bytes, and take no
// noticeable time; the 100,000 counts that nodes read would be 1.6 MB, and take 1.3 s.
TEST(Analytics, BatchGroupByQueryReturnsOnlyAggregatesNotScannedRows) {
  const Json m = metrics_of("analytics", R"("batch_events": 100000, "batch_groups": 10)",
                            R"("duration": "5s",
        "cluster": { "nodes": 6, "network": { "bandwidth": "10Mbit/s" } },
        "clients": { "timeout": "10s" },
        "workload": { "arrivals": { "rate": "2/s" }, "keys": { "count": 100 },
                      "mix": { "batch": 1 } })");
  EXPECT_GT(m["ops"]["batch"]["completed"], 0);
  EXPECT_LT(m["ops"]["batch"]["latency_us"]["p99"], 500'000);
}

TEST(Analytics, CachedDashboardQueriesReadStorageOncePerNodeAndAggregationInterval) {
  const auto partitions = [](const char* cache) {
    return metrics_of("analytics", fmt::format(R"("pane": "1s", "cache": "{}")", cache),
                      R"("duration": "20s", "warmup": "1s", "cluster": { "nodes": 3 },
           "workload": { "arrivals": { "rate": "200/s" }, "keys": { "count": 1 },
                         "mix": { "event": 0.5, "dashboard": 0.5 } })")["ops"]["dashboard"]
                                                                       ["partitions_touched"]
                                                                           .get<double>();
  };
  EXPECT_EQ(partitions("0s"), 1);
  // Of about 100 dashboard requests per second, only one per node (three in all) misses the cache.
  EXPECT_NEAR(partitions("1min"), 0.03, 0.01);
}

/// The partition imbalance (max/mean) over 16 partitions when one client sends 90% of the events.
double partition_imbalance(const char* by) {
  return metrics_of("analytics", fmt::format(R"("partitions": 16, {})", by),
                    R"("duration": "14s", "warmup": "10s", "cluster": { "nodes": 8 },
      "workload": { "arrivals": { "rate": "4k/s" },
                    "keys": { "count": 10000, "distribution": { "hotspot": { "hot_keys": 0.0001, "hot_requests": 0.9 } } },
                    "mix": { "event": 1 } })")["analytics"]["partition_max_over_mean"]
      .get<double>();
}

TEST(Analytics, ImbalanceWithOneLargeClientMatchesTheoryForEachPartitioningScheme) {
  // With s salts a partition has 0.9 / s of the large client's events. For 16,000 events this share
  // has a standard deviation of at most 0.004, or 0.06 of a partition's mean. The other clients'
  // tenth of the events is spread by hash, evenly to within a few hundredths.
  EXPECT_NEAR(partition_imbalance(R"("partition_by": "client")"), 16 * 0.9 + 0.1, 0.3);
  EXPECT_NEAR(partition_imbalance(R"("partition_by": "client", "salts": 4)"), 4 * 0.9 + 0.1, 0.3);
  // The events of other clients avoid the two partitions that the large client fills.
  EXPECT_NEAR(partition_imbalance(R"("partition_by": "partial_key_grouping")"), 8 * 0.9, 0.3);
  // Once the heavy client is detected, its first two partitions get no events until the others
  // catch up. That happens during the warm-up.
  EXPECT_NEAR(partition_imbalance(R"("partition_by": "d_choices")"), 1, 0.05);
  EXPECT_NEAR(partition_imbalance(R"("partition_by": "w_choices")"), 1, 0.05);
}

TEST(Analytics, MedianFreshnessLagIsUnbiasedIfRunEndsMidAggregationInterval) {
  // Almost no client has two events in a pane, so the time from an event to the end of its pane is
  // uniform up to 1 s, with median 0.5 s. The dashboard write adds at most 30 ms. The median of
  // 9,000 events has a standard error of 5 ms, so the 25 ms tolerance fails once in a million runs.
  for (const char* duration : {"10s", "10100ms", "10500ms"}) {
    const Json m = metrics_of("analytics", "",
                              fmt::format(R"("duration": "{}", "warmup": "1s",
           "cluster": {{ "nodes": 6 }},
           "workload": {{ "arrivals": {{ "rate": "1k/s" }}, "mix": {{ "event": 1 }},
                         "keys": {{ "count": "1M", "distribution": "uniform" }} }})",
                                          duration))["analytics"];
    const double p50 = m["freshness_us"]["p50"].get<double>();
    EXPECT_GT(p50, 475e3) << duration;
    EXPECT_LT(p50, 555e3) << duration;
  }
}

TEST(Analytics, WatermarkWaitsForConfiguredQuantileOfEventDelaySoFewEventsAreLate) {
  const Json m = metrics_of("analytics", R"("late_share": 0.2, "late_by": "1s", "complete": 0.95)",
                            R"("duration": "20s", "warmup": "5s", "cluster": { "nodes": 6 },
           "workload": { "arrivals": { "rate": "1k/s" }, "keys": { "count": 10 },
                         "mix": { "event": 1 } })")["analytics"];
  // A fifth of the events is up to 2 s late, so 1 in 20 is more than 1.5 s late. Such an event
  // misses its pane with a probability of its delay beyond 1.5 s, a quarter on average. The
  // quantile of 1,000 events has a standard deviation of 0.07 s, or 0.004 of the events.
  const double late = m["late"].get<double>() / m["events"].get<double>();
  EXPECT_GT(late, 0.005);
  EXPECT_LT(late, 0.025);
  EXPECT_NEAR(m["freshness_us"]["p50"].get<double>(), 2.5e6, 0.3e6);
}

TEST(Analytics, CountsExactlyOnceDespiteCrashesAndRetries) {
  std::uint64_t again = 0;
  std::uint64_t read_again = 0;
  for (int seed = 1; seed <= 10; ++seed) {
    const Json m =
        metrics_of("analytics", R"("salts": 2, "pane": "100ms")",
                   fmt::format(R"("seed": {}, "duration": "15s", "cluster": {{ "nodes": 6 }},
          "clients": {{ "timeout": "200ms", "retries": 3 }},
          "events": [ {{ "at": "200ms", "crash": [1, 4], "for": "1s" }},
                      {{ "at": "500ms", "crash": [2], "for": "700ms" }},
                      {{ "at": "300ms", "add_nodes": 2 }} ],
          "workload": {{ "arrivals": {{ "process": "on_off", "rate": "5/s", "on": "1s",
                                        "off": "100s", "off_ratio": 0 }},
                         "keys": {{ "count": 50 }}, "mix": {{ "event": 1 }} }})",
                               seed));
    SCOPED_TRACE(fmt::format("seed {}: {}", seed, m["analytics"].dump()));
    const auto events = m["analytics"]["events"].get<std::uint64_t>();
    EXPECT_GE(events, m["ops"]["event"]["completed"].get<std::uint64_t>());
    EXPECT_LE(events, m["ops"]["event"]["offered"].get<std::uint64_t>());
    EXPECT_EQ(m["analytics"]["shown"], events);
    EXPECT_EQ(m["analytics"]["waiting"], 0);
    EXPECT_EQ(m["replication"]["acknowledged_writes_lost"], 0);
    again += m["ops"]["event"]["attempts"] > 1.01 ? 1 : 0;
    read_again += m["analytics"]["consumers"]["read_again"].get<std::uint64_t>();
  }
  EXPECT_GT(again, 5u) << "no client retried";
  EXPECT_GT(read_again, 20u) << "no consumer replayed events";
}

TEST(Analytics, ReassignsPartitionsOfPausedNode) {
  // A consumer reads for 5 ms and then waits for 10 ms, so a third of the node's partitions are
  // being read when it is paused. The other nodes take over after a second.
  const Json m =
      metrics_of("analytics", R"("partitions": 64, "pane": "100ms", "session_timeout": "1s")",
                 R"("duration": "12s", "warmup": "1s",
           "cluster": { "nodes": 6, "node": { "servers": 32, "service": { "scan": "5ms" } } },
           "events": [{ "at": "3s", "pause": [1], "for": "7s" }],
           "workload": { "arrivals": { "rate": "4k/s" }, "keys": { "count": 500 },
                         "mix": { "event": 1 } })")["analytics"];
  EXPECT_GT(m["consumers"]["moves"], 0);
  EXPECT_LT(m["consumers"]["lag_us"]["max"], 2e6);
}

TEST(Analytics, ReassignsPartitionsAfterSessionTimeout) {
  // kafka.apache.org/documentation/#consumerconfigs: session.timeout.ms is 45000.
  const auto longest_lag = [](const char* lasts, const char* own = R"("partitions": 64)") {
    return metrics_of("analytics", own,
                      fmt::format(R"("duration": "60s", "cluster": {{ "nodes": 6 }},
           "events": [{{ "at": "2s", "crash": [1], "for": "{}" }}],
           "workload": {{ "arrivals": {{ "rate": "200/s" }}, "keys": {{ "count": 500 }},
                         "mix": {{ "event": 1 }} }})",
                                  lasts))["analytics"]["consumers"]["lag_us"]["max"]
               .get<double>() /
           1e6;
  };
  // The first delayed event arrives within a few tenths of a second of the crash.
  EXPECT_NEAR(longest_lag("55s"), 45, 0.7);
  EXPECT_NEAR(longest_lag("20s"), 20, 0.7);
  EXPECT_NEAR(longest_lag("20s", R"("partitions": 64, "session_timeout": "6s")"), 6, 0.7);
}

struct BadAnalyticsConfig {
  const char* name;
  const char* own;
  const char* message;
};
class AnalyticsRefuses : public testing::TestWithParam<BadAnalyticsConfig> {};
INSTANTIATE_TEST_SUITE_P(
    Every, AnalyticsRefuses,
    testing::Values(
        BadAnalyticsConfig{"RangeFanOutTooLarge",
                           R"("partition_by": "time", "bucket": "500ms", "range": "24h")",
                           "range: a query would read 172801 partitions (/analytics/bucket, "
                           "/analytics/salts); at most 100000"},
        BadAnalyticsConfig{"APaneOfZero", R"("pane": "0s")",
                           "pane: \"0s\" is out of range; 1ms to 1d"},
        BadAnalyticsConfig{"WindowNotAMultipleOfPane", R"("pane": "2s", "window": "5s")",
                           "window: not a whole number of panes of 2s (/analytics/pane)"},
        BadAnalyticsConfig{"TooManyWindowsForAnEvent", R"("pane": "1ms", "window": "1h")",
                           "window: 3600000 panes long (/analytics/pane); at most 1000, since each "
                           "event is added to that many windows"},
        BadAnalyticsConfig{"AWatermarkThatNeverPasses", R"("complete": 1)",
                           "complete: the watermark would wait for all events, so no pane would "
                           "ever be written; at most 0.999"},
        BadAnalyticsConfig{"DistinctUsersWithoutPreAggregation",
                           R"("counting": "each_event", "distinct": "exact")",
                           "distinct: counting distinct users requires pre-aggregation; \"none\", "
                           "or counting \"combined\""},
        BadAnalyticsConfig{"MoreSaltsThanPartitions", R"("partitions": 4, "salts": 5)",
                           "salts: more salts than partitions; at most 4 (/analytics/partitions)"}),
    [](const auto& i) { return i.param.name; });

TEST_P(AnalyticsRefuses, InvalidSettingIsRejectedWithReason) {
  const InFreshFolder folder{"analytics_refuses"};
  std::ofstream{"c.json"} << fmt::format(R"({{ "system": "analytics",
    "analytics": {{ {} }} }})",
                                         GetParam().own);
  EXPECT_EQ(say({"check", "c.json"}).err,
            fmt::format("shardsim: error: c.json:2: /analytics/{}\n", GetParam().message));
}

/// The expected number of clients with at least one event per second, at `rate` Zipf-distributed
/// events per second.
double clients_with_events(double clients, double exponent, double rate) {
  double all = 0;
  for (int i = 1; i <= clients; ++i) all += std::pow(i, -exponent);
  double some = 0;
  for (int i = 1; i <= clients; ++i) some += 1 - std::exp(-rate * std::pow(i, -exponent) / all);
  return some;
}

TEST(Analytics, AlignedPaneWritesBurstEachSecondAndRaiseIngestP99ByPredictedQueueWait) {
  // Every second ends with a burst: one count per active client, written to three of twelve
  // four-core nodes. An event that arrives x ms later queues behind the burst, minus x ms, plus the
  // events that arrived in between. The slowest 1% of events are therefore those of the first 10
  // ms.
  constexpr double kServers = 12 * 4;
  constexpr double kRate = 5;  // events per ms
  const ServiceConfig costs;
  const auto ms = [](Duration d) { return 1e3 * seconds(d); };
  const double count =
      3 * ms(costs.put.mean() + costs.write_time_for_size(AnalyticsConfig::kCount));
  const double event = 3 * ms(costs.append.mean());
  for (const double exponent : {1.0, 0.0}) {
    const double clients = exponent == 0 ? 2000 : 1000;
    const Json m = metrics_of("analytics", "",
                              fmt::format(R"("duration": "41s", "warmup": "1s",
        "cluster": {{ "nodes": 12, "node": {{ "service": {{ "append": "3us" }} }} }},
        "workload": {{ "arrivals": {{ "rate": "5k/s" }},
          "keys": {{ "count": {}, "distribution": {{ "zipf": {} }} }},
          "value_size": "200B", "mix": {{ "event": 1 }} }})",
                                          clients, exponent));
    const double burst = clients_with_events(clients, exponent, 1e3 * kRate) * count / kServers;
    const double waits = burst - 10 * (1 - kRate * event / kServers);
    const Json& latency = m["ops"]["event"]["latency_us"];
    const double usual = latency["p50"].get<double>() / 1e3;
    EXPECT_NEAR(latency["p99"].get<double>() / 1e3, usual + waits, 0.1 * (usual + waits));
  }
}

TEST(Analytics, SweepOverPlacementsNamesTheSettingThatMovesTheLog) {
  const auto warnings = [](const std::string& members) {
    const std::string text = fmt::format(R"({{ "system": "analytics", {} }})", members);
    return config_from_text(text, "c.json", {}, built_in()).without_effect;
  };
  const std::string sweep =
      R"("sweep": { "grid": { "/store/placement/strategy": ["ring", "jump"] } })";
  const std::vector<Problem> by_default = warnings(sweep);
  ASSERT_EQ(by_default.size(), 1U);
  EXPECT_NE(by_default[0].instead.find("/analytics/log_placement"), std::string::npos);
  EXPECT_TRUE(warnings(sweep + R"(, "analytics": { "log_placement": "store" })").empty());
  EXPECT_TRUE(warnings(R"("store": { "placement": "range" })").empty());
}

}  // namespace
}  // namespace shardsim
