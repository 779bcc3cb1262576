// Goal: the shortcuts of the searches apply only where they are sound, and `capacity`, sweeps and
// `advise` agree on max throughput. Method: closed forms for one server, and comparisons between
// the commands. Seeds are fixed, so there are no false positives.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cmath>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "sim/records/whole_file.h"
#include "sim/scenario/overload_watch.h"
#include "sim/scenario/run_estimate.h"
#include "sim/tools/search/advise.h"
#include "sim/tools/search/limit_search.h"
#include "sim/tools/stats/slo.h"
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

struct SearchCost {
  double limit{};
  bool confirmed{};
  std::size_t runs{};
};

SearchCost search_from_half_load(const ConfigFile& config, const std::vector<std::string>& slo) {
  const LoadProbe probe{config, 0};
  const std::vector<Expectation> objective = read_objective(slo, "test", built_in());
  Runner runner{{.jobs = 1}};
  std::vector<LimitSearch> one{{.design = "", .dial = &probe, .nodes = 1, .next = 50'000}};
  LimitSearches{objective, 0.1, runner}.run(one);
  return {one[0].holds->load, one[0].confirms_bottleneck_bound(), runner.runs()};
}

TEST(BottleneckBound, IsConfirmedByOneRunOnEitherSide) {
  const SearchCost found = search_from_half_load(fast_server_with(), {});
  EXPECT_TRUE(found.confirmed);
  EXPECT_NEAR(found.limit, 99'000, 2'000);
  EXPECT_EQ(found.runs, 4U) << "half load is too low for the bound";
}

// With room for 20 waiting requests, 0.1% are rejected at a utilization of 78%.
TEST(BottleneckBound, IsRejectedIfErrorsSetInBeforeSaturation) {
  const SearchCost found =
      search_from_half_load(fast_server_with({"cluster.node.queue=20", "clients.retries=0"}), {});
  EXPECT_FALSE(found.confirmed);
  EXPECT_NEAR(found.limit, 78'000, 4'000);
}

TEST(LatencyCurve, SearchFindsTheSloLimitOfOneServerInAFewRuns) {
  const SearchCost found = search_from_half_load(fast_server_with(), {"ops.get.p99 < 200us"});
  EXPECT_NEAR(found.limit, 100'000 - std::log(100) / 200e-6, 3'000);
  EXPECT_LE(found.runs, 7U);
}

// The SLO ratio is 0.4 + 0.1 / (1 - utilization), which is 1 at a utilization of 5/6.
TEST(LatencyCurve, InterpolationFollowsTheQueueingDelay) {
  const LoadOutcome passed{.load = 600, .utilization = 0.6, .slo_ratio = 0.65};
  const LoadOutcome failed{.load = 900, .utilization = 0.9, .slo_ratio = 1.4};
  EXPECT_NEAR(interpolate_slo_limit(passed, failed), 833, 8);
}

TEST(OverloadWatch, ReportsPlainOverloadButNotANearlySaturatedNode) {
  const auto is_reported = [](const char* rate) {
    OverloadWatch watch{10ms, 50ms};
    bool reported = false;
    run_scenario(*fast_server_with({rate}).first,
                 {.progress = [&](const RunProgress& p) { reported |= watch.is_overloaded(p); }});
    return reported;
  };
  EXPECT_FALSE(is_reported("workload.arrivals.rate=99k/s"));
  EXPECT_TRUE(is_reported("workload.arrivals.rate=125k/s"));
}

TEST(ShortProbe, IsRuledOutIfTheLoadDependsOnTime) {
  EXPECT_EQ((LoadProbe{fast_server_with(), 0}.load_memory_s()), 0);
  for (const char* setting :
       {"workload.arrivals.process=on_off", "workload.arrivals.process=diurnal",
        "cluster.node.pauses={}", R"(events=[{"at": "100ms", "slow": [0], "factor": 2}])"}) {
    EXPECT_EQ((LoadProbe{fast_server_with({setting}), 0}.load_memory_s()), HUGE_VAL) << setting;
  }
}

// The most loaded of 60 evenly loaded nodes is the one with the largest sampling error.
TEST(ShortProbe, IsInadequateForALargeEvenlyLoadedCluster) {
  const auto is_adequate = [](const char* distribution) {
    const ConfigFile config =
        fast_server_with({"cluster.nodes=60", "store.placement.strategy=modulo",
                          "workload.keys.count=1M", "workload.arrivals.rate=80k/s", distribution});
    return is_short_probe_adequate(simulate(*config.first, {}).metrics,
                                   ProbeLength::of(*config.first));
  };
  EXPECT_FALSE(is_adequate("workload.keys.distribution=uniform"));
  EXPECT_TRUE(is_adequate(R"(workload.keys.distribution={"zipf": 0.99})"));
}

/// The placement of a few hot keys, and so max throughput, differs much between seeds. The load is
/// too low to extrapolate from.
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
      capacities(load_config("c.json", {}, built_in()), {.seeds = 3, .explain = false})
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
