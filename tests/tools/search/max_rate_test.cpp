// Goal: demand and max throughput are measured correctly, and `capacity`, sweeps and
// `advise` agree on max throughput. Method: closed forms for one server, and comparisons between
// the commands. Seeds are fixed, so there are no false positives.
#include "sim/tools/search/max_rate.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "sim/records/whole_file.h"
#include "sim/scenario/growth_watch.h"
#include "sim/scenario/run_estimate.h"
#include "sim/tools/results/slo.h"
#include "sim/tools/runs/trials.h"
#include "sim/tools/search/advise.h"
#include "sim/tools/search/capacity.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

/// One core that serves 100,000 gets/s.
ConfigFile fast_server_with(const std::vector<std::string>& settings = {}) {
  return config_from_text(R"({ "duration": "500ms", "warmup": "50ms",
    "cluster": { "nodes": 1, "topology": { "zones": 1, "racks": 1 },
      "network": { "same_rack": "0s", "same_zone": "0s", "cross_zone": "0s", "jitter": "0s" },
      "node": { "servers": 1, "service": {
        "coordinate": "0s", "get": { "exponential": "10us" }, "read_kib": "0s" } } },
    "store": { "replication": { "replicas": 1, "read_quorum": 1, "write_quorum": 1 } },
    "workload": { "arrivals": { "rate": "50k/s" }, "keys": { "count": 100 },
                  "mix": { "get": 1 } } })",
                          "c.json", {.set = settings, .seed = {}}, built_in());
}

using Basis = MeasuredThroughput::Basis;

MeasuredThroughput max_throughput_with(const std::vector<std::string>& settings) {
  return measure_max_throughput({fast_server_with(settings), 0}, 0);
}

/// Scans in 5 requests per million, each of 10 s, on top of the gets of 10 us: 60 us per request.
const std::vector<std::string> kRareScans{"workload.mix.scan=0.000005",
                                          "cluster.node.service.scan=10s",
                                          "cluster.node.service.scan_row=0s",
                                          "cluster.node.cores=8",
                                          "clients.timeout=60s",
                                          "duration=100ms"};

// The margins are three standard errors.
TEST(RequestDemand, IsTheMeanServiceTimeWithItsStandardError) {
  const RequestDemand demand = measure_demand(*fast_server_with().first, 0.005);
  EXPECT_EQ(demand.bottleneck().kind, ResourceKind::cpu);
  EXPECT_NEAR(demand.bound(), 100'000, 1'500);
  EXPECT_NEAR(demand.variance, 1, 0.6) << "that of an exponential distribution";
  EXPECT_LE(demand.standard_error, 0.005);
}

TEST(RequestDemand, IncludesAnOperationThatARunWouldNotDraw) {
  const RequestDemand demand =
      measure_demand(*fast_server_with(kRareScans).first, kDemandPrecision);
  EXPECT_NEAR(demand.bound(), 8 / 60e-6, 0.01 * 8 / 60e-6);
  EXPECT_NEAR(demand.resources[ResourceKind::cpu].by_operation_s.at("scan"), 50e-6 / 8, 1e-8);
}

TEST(MaxThroughput, IsJustBelowTheBoundIfARunOnEitherSideConfirmsIt) {
  const MeasuredThroughput found = max_throughput_with({});
  EXPECT_EQ(found.basis, Basis::confirmed);
  EXPECT_NEAR(found.rate, kJustBelowBound * 100'000, 3 * kDemandPrecision * 100'000);
}

// With room for 20 waiting requests, 0.1% are rejected at a utilization of 78%.
TEST(MaxThroughput, IsSearchedForIfErrorsSetInBeforeSaturation) {
  const MeasuredThroughput found =
      max_throughput_with({"cluster.node.queue=20", "clients.retries=0"});
  EXPECT_EQ(found.basis, Basis::searched);
  EXPECT_NEAR(found.rate, 78'000, 4'000);
}

TEST(MaxThroughput, OfALaterSeedTakesFewerRequestsAndIsWithinItsCoarseBracket) {
  const SearchedDesign design{fast_server_with({"cluster.node.queue=20", "clients.retries=0"}), 0};
  const MeasuredThroughput first = measure_max_throughput(design, 0);
  const MeasuredThroughput later = measure_max_throughput(design, 1, &first);
  EXPECT_EQ(later.basis, Basis::searched);
  EXPECT_NEAR(later.rate, 78'000, 7'800);
  EXPECT_LT(later.requests, 0.75 * first.requests);
}

// The largest budget has 750,000 requests, so the 95% half-width of the load exceeds 10% above a
// variance of 750,000 * 0.05^2 = 1,875.
TEST(MaxThroughput, CannotBeDecidedIfTheBudgetLeavesAWideInterval) {
  RequestDemand demand{.variance = 1'500, .events_per_request = 4, .max_events = 1.5e6};
  EXPECT_TRUE(can_budget_decide(demand));
  demand.variance = 2'500;
  EXPECT_FALSE(can_budget_decide(demand));
}

/// Scans of 250 ms in one of ten million requests, which add 0.25% to the load.
std::vector<std::string> with_blocking_scans(std::vector<std::string> settings) {
  settings.insert(settings.end(), {"workload.mix.scan=0.0000001", "cluster.node.service.scan=250ms",
                                   "cluster.node.service.scan_row=0s"});
  return settings;
}

// A scan blocks the core, so all but 1,000 of the requests that arrive meanwhile are rejected:
// 1e-7 * (rate * 0.25 s - 1,000) = 0.1%.
TEST(MaxThroughput, CountsTheErrorsAfterARequestThatARunWouldNotDraw) {
  const MeasuredThroughput found =
      max_throughput_with(with_blocking_scans({"cluster.node.queue=1000", "clients.retries=0"}));
  EXPECT_EQ(found.basis, Basis::searched);
  EXPECT_EQ(found.burst_of, "scan");
  EXPECT_LE(found.rate, 44'000);
  EXPECT_GT(found.rate, 44'000 / 1.05);
}

// Once requests time out, each is sent three times, so the queue drains only below 33,333/s. A run
// of finite length needs some margin to see that.
TEST(MaxThroughputSlow, IsBelowTheRateAtWhichARareRequestStartsALastingRetryStorm) {
  const auto limit_with = [](const char* retries) {
    std::vector<std::string> settings = with_blocking_scans(
        {"cluster.node.queue=100000", "clients.timeout=50ms", "clients.backoff=1ms", retries});
    settings.emplace_back("workload.mix.scan=0.000000001");
    return max_throughput_with(settings).rate;
  };
  const double with_retries = limit_with("clients.retries=2");
  EXPECT_LT(with_retries, 33'333);
  EXPECT_GT(with_retries, 25'000);
  EXPECT_GT(limit_with("clients.retries=0"), 90'000);
}

TEST(MaxThroughput, IsStillConfirmedIfARareRequestDoesNoHarm) {
  const MeasuredThroughput found =
      max_throughput_with({"workload.mix.scan=0.0000001", "cluster.node.service.scan=2ms",
                           "cluster.node.service.scan_row=0s"});
  EXPECT_EQ(found.demand.rare_classes.size(), 1U);
  EXPECT_EQ(found.basis, Basis::confirmed);
  EXPECT_EQ(found.burst_of, "");
}

// Scans are half of the work but 0.05% of the requests, so gets alone would meet the error bound at
// up to twice the bound of 50,000/s.
TEST(MaxThroughput, IsNotRaisedByStarvingARareOperation) {
  const MeasuredThroughput found = max_throughput_with(
      {"workload.mix.scan=0.0005", "cluster.node.service.scan=20ms",
       "cluster.node.service.scan_row=0s", "cluster.node.queue_order=priority",
       "cluster.node.queue=100000", "clients.retries=0", "cluster.node.shedding=deadline"});
  EXPECT_NEAR(found.rate, 50'000, 5'000);
}

TEST(RareRequests, OccurInATrialExactlyAsOftenAsExpected) {
  const ConfigFile config = fast_server_with({"workload.mix.scan=0.001"});
  const auto scans = [&](double share, bool has_burst) {
    const std::span<const Operation> operations = config.first->operations();
    const auto index = std::ranges::find(operations, "scan", &Operation::name) - operations.begin();
    const RareClass scan{.index = static_cast<std::size_t>(index), .share = share};
    const RareRequests rare{{&scan, 1}, has_burst ? &scan : nullptr};
    return nlohmann::json::parse(run_scenario(*config.first, {.rare_requests = &rare}).metrics)
        .value("/ops/scan/offered"_json_pointer, 0);
  };
  EXPECT_NEAR(scans(0.004, false), 90, 1) << "of 22,500 requests; one may miss the measurement";
  EXPECT_EQ(scans(1e-6, false), 0);
  EXPECT_EQ(scans(1e-6, true), 1);
}

// Most of the work is in posts that a short run does not draw. The reference sums over all authors.
TEST(RequestDemand, OfAFeedIncludesTheLargestPosts) {
  const auto demand_s = [](const std::string& write_time) {
    const ConfigFile config = config_from_text(
        R"({ "system": "feed", "cluster": { "nodes": 4, "node": { "cores": 1 } },
      "store": { "replication": { "replicas": 1 }, "placement": { "strategy": "modulo" } },
      "feed": { "followers": { "exponent": 1.7, "most": 1 } },
      "workload": { "arrivals": { "rate": "100/s" }, "mix": { "post": 1 },
                    "keys": { "count": "100k", "distribution": "uniform" } } })",
        "c.json",
        {.set = {"cluster.node.service.put=" + write_time,
                 "cluster.node.service.multi_put=" + write_time},
         .seed = {}},
        built_in());
    return 4 * measure_demand(*config.first, kDemandPrecision).resources[ResourceKind::cpu].mean_s;
  };
  double writes = 1;  // the tweet
  for (int rank = 1; rank <= 100'000; ++rank)
    writes += std::floor(100'000 * std::pow(rank, -1 / 0.7)) / 100'000;
  EXPECT_NEAR((demand_s("1010us") - demand_s("10us")) / 1e-3, writes,
              3 * kDemandPrecision * writes);
}

TEST(MaxThroughput, OfADailyCycleIsSetByItsPeak) {
  EXPECT_NEAR(max_throughput_with({"workload.arrivals.process=diurnal", "duration=24h"}).rate,
              kJustBelowBound * 100'000 / 1.5, 3 * kDemandPrecision * 100'000 / 1.5);
}

TEST(MaxThroughput, ThatNoRunCanConfirmNamesNoWinner) {
  const InFreshFolder folder{"unconfirmed"};
  write_atomically("c.json", compact_json_text(fast_server_with(kRareScans).points[0].config));
  const Spoken said = say({"sweep", "c.json", "--over", "cluster.node.service.scan=10s,40s", "-q"});
  EXPECT_TRUE(said.out.starts_with("No winner by max throughput")) << said.out << said.err;
}

// The hot node is always busy, but its queue holds at most one read per key and zone.
TEST(MaxThroughput, WithCoalescingExceedsTheRateThatKeepsANodeBusy) {
  const InFreshFolder folder{"busy_node"};
  write_atomically("c.json", R"({ "duration": "3s", "warmup": "1s",
    "cluster": { "nodes": 16, "node": { "cores": 1, "service": { "get": { "exponential": "2ms" } } } },
    "store": { "replication": { "replicas": 1 }, "mitigations": ["coalescing"] },
    "workload": { "arrivals": { "rate": "12k/s" }, "mix": { "get": 1 },
                  "keys": { "count": "5k", "distribution": { "zipf": 1.3 } } } })");
  const auto result = nlohmann::json::parse(say({"run", "c.json", "--json"}).out);
  EXPECT_GT(result["metrics"]["hotspot"]["node"]["max"], kSaturated);
  EXPECT_FALSE(result.contains("max_throughput")) << "nobody asked for a search";
  EXPECT_EQ(result["warnings"].size(), 0U) << "the run does not show the predicted overload";
  EXPECT_GT(measure_max_throughput({load_config("c.json", {}, built_in()), 0}, 0).rate, 12'000);
}

/// 32 nodes that each serve 1,000 reads/s, and one key that gets them all until it has 32 copies.
ConfigFile one_hot_key_with(const std::vector<std::string>& settings = {}) {
  return config_from_text(R"({ "duration": "1s",
    "cluster": { "nodes": 32, "node": { "cores": 1, "queue": 100000,
      "service": { "coordinate": "0s", "get": "1ms", "read_kib": "0s" } } },
    "store": { "replication": { "replicas": 1 }, "placement": { "strategy": "modulo" },
               "mitigations": [{ "kind": "key_copies", "salts": 32, "hot": { "window": "5s" } }] },
    "clients": { "timeout": "100ms" },
    "workload": { "keys": { "count": 1 }, "mix": { "get": 1 } } })",
                          "c.json", {.set = settings, .seed = {}}, built_in());
}

// No node has more than 6 of the copies, so 4,000/s is at most 75% of its capacity. Without the
// ramp, the first window would leave one node a backlog of at least 15 s.
TEST(Trial, DetectsHotKeysBeforeTheyCanOverloadANode) {
  const SearchedDesign design{one_hot_key_with(), 0};
  const LoadOutcome outcome = DesignTrials{design, {}}.run({.rate = 4'000}, {.may_be_short = true});
  EXPECT_EQ(outcome.failure, "");
  EXPECT_EQ((*outcome.metrics)[kErrorRate], 0);
}

TEST(Trial, OfADesignThatAdaptsFailsLongBeforeItsBudgetIsSpent) {
  const SearchedDesign design{one_hot_key_with({"store.mitigations.0.hot.window=100ms"}), 0};
  DesignTrials trials{design, {}};
  EXPECT_FALSE(
      trials.run({.rate = 40'000}, {.counts_errors = true, .measures_overload = false}).passes());
  EXPECT_LT(trials.events(), 3e6 / 4) << "the budget has three million";
}

TEST(TrialPlan, KeepsTheConfiguredDetectionWindow) {
  const SearchedDesign design{one_hot_key_with(), 0};
  const TrialPlan plan = plan_trial(design, {.rate = 20'000}, design.rough_demand(), {});
  EXPECT_EQ(plan.scenario.system_part<RunEstimates>().sample_rules(false).adapts_in, 5s);
  EXPECT_GE(plan.scenario.fills_caches.value().at, 5s);
}

TEST(TrialPlan, CoversTheTtlOfACacheNextToHotKeyDetection) {
  const SearchedDesign design{one_hot_key_with({R"(store.mitigations=[{"kind": "front_cache",
      "ttl": "1500ms"}, {"kind": "key_copies", "hot": {"window": "20ms"}}])"}),
                              0};
  EXPECT_GE(plan_trial(design, {.rate = 5e6}, design.rough_demand(), {}).window(), 1500ms);
}

TEST(TrialPlan, HasNoRampThatWouldSkipAFlashCrowdOrSaveBurstCapacity) {
  for (const char* setting : {R"(workload.keys.flash=[{"at": "500ms", "for": "1s", "share": 0.5}])",
                              R"(store.capacity={"read_units": 6000})"}) {
    const SearchedDesign design{one_hot_key_with({setting, "workload.keys.count=1000"}), 0};
    EXPECT_FALSE(design.course().ramps) << setting;
  }
}

// One partition serves 1,000 reads/s, so three rounds of splits must pass before the quota binds.
TEST(MaxThroughput, IsMeasuredAfterThrottledPartitionsHaveSplit) {
  EXPECT_NEAR(
      max_throughput_with({R"(store.capacity={"read_units": 6000, "consistent_reads": true,
      "partitions": 1, "partition_read_units": 1000})",
                           R"(store.mitigations=["split_for_heat"])", "workload.keys.count=100000",
                           "workload.keys.distribution=uniform"})
          .rate,
      6000, 300);
}

// The slow node cannot serve its third of the reads, but those that wait are answered elsewhere and
// canceled. The two other cores serve at most 2,000/s, and the slow one 100/s.
TEST(MaxThroughput, WithTiedRequestsIsNotLimitedByTheNodeThatTheyAvoid) {
  const ConfigFile config = config_from_text(R"({ "duration": "10s",
    "cluster": { "nodes": 3, "classes": [{ "name": "slow", "count": 1, "speed": 0.1 }],
      "node": { "cores": 1, "queue": 100000,
                "service": { "coordinate": "0s", "get": "1ms", "read_kib": "0s" } } },
    "store": { "replication": { "read_quorum": 1, "read_from": "quorum", "replica_choice": "random" } },
    "clients": { "hedge": { "after": "5ms", "at_most_extra": 1, "cancel": true } },
    "workload": { "arrivals": { "rate": "500/s" }, "mix": { "get": 1 } } })",
                                             "c.json", {}, built_in());
  const double rate = measure_max_throughput({config, 0}, 0).rate;
  EXPECT_GT(rate, 0.9 * 2'100);
  EXPECT_LT(rate, 2'100);
}

TEST(SloSearch, FindsTheLimitOfOneServer) {
  const SearchedDesign design{fast_server_with(), 0};
  const std::vector<Expectation> slo = read_objective({"ops.get.p99 < 200us"}, "test", built_in());
  DesignTrials trials{design, {.slo = slo}};
  // The answer is the passing end of a bracket of 5%.
  EXPECT_NEAR(find_max_rate(trials, {}).found.rate, 0.975 * (100'000 - std::log(100) / 200e-6),
              3'000);
}

// The server saturates at 100,000/s, and its p99 at 97% of that is 1.5 ms.
TEST(SloSearch, LooseSloTakesTwoTrialsAndNoneUnderLaterSeeds) {
  const SearchedDesign design{fast_server_with(), 0};
  const std::vector<Expectation> slo = read_objective({"ops.get.p99 < 1s"}, "test", built_in());
  DesignTrials trials{design, {.slo = slo}};
  const MeasuredThroughput first = find_max_rate(trials, {}).found;
  EXPECT_NEAR(first.rate, 97'500, 2'500);
  EXPECT_LT(trials.requests(), 300'000);
  DesignTrials later{design, {.slo = slo}};
  // Three standard errors.
  EXPECT_NEAR(find_max_rate(later, {.seed = 1, .similar = &first}).found.rate, 97'000, 6'000);
  EXPECT_EQ(later.requests(), 0);
}

TEST(GrowthWatch, ReportsASlightOverloadButNotANearlySaturatedNode) {
  const auto grows = [](const char* rate, const char* queue) {
    const ConfigFile config = fast_server_with({rate, queue});
    GrowthWatch watch{*config.first, growth_rules_of_stated_length(*config.first)};
    const auto observe = [&](const RunProgress& p) {
      if (p.cluster != nullptr) watch.observe(p);
    };
    run_scenario(*config.first, {.progress = observe, .measures_excess_demand = false});
    return watch.what_saturates().has_value();
  };
  for (const char* queue : {"cluster.node.queue=500", "cluster.node.queue=100000"}) {
    EXPECT_FALSE(grows("workload.arrivals.rate=97k/s", queue)) << queue;
    EXPECT_TRUE(grows("workload.arrivals.rate=104k/s", queue)) << queue;
  }
}

// A queue of five places cannot grow. Its node is idle for (1 - r) / (1 - r^7) of the time at a
// load of r: 14% at 1, and 0.02% at 4.
TEST(GrowthWatch, ReportsANodeThatTurnsJobsAwayOnlyIfItIsNeverIdle) {
  const auto is_saturated = [](const char* setting) {
    const ConfigFile config =
        fast_server_with({setting, "cluster.node.queue=5", "clients.retries=0"});
    GrowthWatch watch{*config.first, growth_rules_of_stated_length(*config.first)};
    const auto observe = [&](const RunProgress& p) {
      if (p.cluster != nullptr) watch.observe(p);
    };
    run_scenario(*config.first, {.progress = observe, .measures_excess_demand = false});
    return watch.what_saturates().has_value();
  };
  EXPECT_FALSE(is_saturated("workload.arrivals.rate=100k/s"));
  EXPECT_TRUE(is_saturated("workload.arrivals.rate=400k/s"));
  EXPECT_TRUE(is_saturated(R"(events=[{"at": "200ms", "slow": [0], "factor": 8}])"));
}

// With a variance of 200, the budget is 890,000 requests.
TEST(Trial, FailsAClearOverloadLongBeforeItsBudgetIsSpent) {
  const SearchedDesign design{
      fast_server_with({"cluster.node.queue=100000", "clients.timeout=60s"}), 0};
  RequestDemand demand = design.rough_demand();
  demand.variance = 200;
  DesignTrials trials{design, {}};
  EXPECT_FALSE(
      trials.run({.rate = 200'000}, {.measures_overload = false, .demand = &demand}).passes());
  EXPECT_LT(trials.events() / demand.events_per_request, 890'000 / 20);
}

// With a variance of 200, the load has a standard error of 1/6 after 36 * 201 requests at the
// bound.
TEST(TrialPlan, TrustsAGrowingQueueSoonerTheClearerTheOverloadIs) {
  const SearchedDesign design{fast_server_with(), 0};
  RequestDemand demand = design.rough_demand();
  demand.variance = 200;
  const auto plan_at = [&](double load) {
    return plan_trial(design, {.rate = load * demand.bound()}, demand, {});
  };
  EXPECT_NEAR(seconds(time_to_show_overload(plan_at(2), demand, 2)), 36 * 201 / demand.bound(),
              1e-6);
  EXPECT_NEAR(seconds(time_to_show_overload(plan_at(1.02), demand, 1.02)),
              seconds(plan_at(1.02).window()) / 4, 1e-6);
  EXPECT_EQ(time_to_show_overload(plan_at(0.97), demand, 0.97), Duration::max());
}

TEST(Trial, AfterARampInItsWarmupHasTheDemandThatItServes) {
  const ConfigFile config =
      fast_server_with({R"(workload.arrivals.rate=[["0s", "10k/s"], ["20ms", "50k/s"]])"});
  const MetricValues run = simulate(*config.first, {}, {kPeakDemand, kMaxCpu}).metrics;
  EXPECT_NEAR(run[kPeakDemand], run[kMaxCpu], 1e-9) << "a second run would differ";
  EXPECT_NEAR(run[kPeakDemand], 0.5, 0.02);
}

// Every node pays 5 s for one request in 100,000, so no cluster exceeds 20,000 requests/s.
TEST(RequestDemand, IsMeasuredForEachClusterSize) {
  const SearchedDesign design{
      fast_server_with({"cluster.nodes=2", "workload.keys.count=100000",
                        "workload.mix.scan=0.00001", "cluster.node.service.scan=5s",
                        "cluster.node.service.scan_row=0s", "store.placement.strategy=modulo"}),
      0};
  EXPECT_NEAR(design.rough_demand(16).bound(), 19'000, 1'000);
}

// A value of 100 KB takes 8 ms at 100 Mbit/s, so an interface receives at most 125 per second.
TEST(Pilot, SeesASaturatedInboundInterface) {
  const ConfigFile config =
      fast_server_with({"cluster.network.bandwidth=100Mbit/s", "workload.value_size=100KB",
                        R"(workload.mix={"put": 1})", "cluster.node.service.write_kib=0s",
                        "workload.arrivals.rate=250/s", "duration=10s"});
  EXPECT_NEAR(estimate_run_cost(*config.first).pilot.max_utilization(), 2, 0.05);
}

/// The placement of a few hot keys, and so max throughput, differs much between seeds.
constexpr const char* kLightlyLoadedHotKeys = R"({ "duration": "1s", "warmup": "100ms",
    "cluster": { "nodes": 4 }, "rank_by": "p99", "replications": 4,
    "store": { "replication": { "replicas": 1, "read_quorum": 1, "write_quorum": 1 } },
    "workload": { "arrivals": { "rate": "1k/s" }, "keys": { "count": 20 } },
    "sweep": { "grid": { "/store/placement/strategy": ["modulo", "jump"] } } })";

TEST(MaxThroughput, OfASweepRankedByAnotherMetricAgreesWithCapacity) {
  const InFreshFolder folder{"sweep_and_capacity"};
  write_atomically("c.json", kLightlyLoadedHotKeys);
  ASSERT_EQ(say({"run", "c.json", "-o", "out", "-q"}).status, 0);
  const auto swept = nlohmann::json::parse(
      read_entire_file("out/summary.json"))["compared"][0]["metrics"][kMaxThroughput];
  const Estimate searched =
      capacities(load_config("c.json", {}, built_in()), {.ranking_seeds = 3, .explain = false})
          .points[0]
          .limit;
  ASSERT_TRUE(swept["within"].is_number()) << swept;
  EXPECT_NEAR(swept["value"].get<double>(), searched.value,
              swept["within"].get<double>() + searched.within);
}

TEST(MaxThroughput, OfAdviceIsMeasuredUnderEachSeed) {
  const ConfigFile config = config_from_text(kLightlyLoadedHotKeys, "c.json", {}, built_in());
  const Advice advice = advise_on(config, {.seeds = 3});
  const Estimate& rate = advice.trials[advice.best].parts.back();
  EXPECT_GT(rate.within, 0.01 * rate.value);
}

TEST(RunEstimate, CountsTheMessagesOfScatterGathersThatFail) {
  const ConfigFile config = config_from_text(R"({ "system": "table", "duration": "200ms",
    "warmup": "0s", "cluster": { "nodes": 20, "node": { "servers": 1 } },
    "table": { "columns": { "tenant": { "distinct": 1000 }, "email": "unique" },
               "queries": { "by_email": { "where": ["email"] } }, "shard_key": ["tenant"] },
    "store": { "placement": { "strategy": "range" } },
    "workload": { "arrivals": { "rate": "100k/s" } } })",
                                             "c.json", {}, built_in());
  const auto events = static_cast<double>(run_scenario(*config.first).events);
  EXPECT_NEAR(estimate_run_cost(*config.first).events / events, 1, 0.4);
}

}  // namespace
}  // namespace shardsim
