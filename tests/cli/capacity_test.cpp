// Goal: `capacity` finds the load at which the SLO is missed or a resource saturates, with a
// correct confidence interval and cause. Method: random configs run just below and above the limit.
// One M/M/1 server has a p99 of ln 100 / (mu - lambda), which stays below t up to lambda = mu - ln
// 100 / t, and saturates at lambda = mu. Fully replicated nodes share load evenly.
#include "sim/tools/search/capacity.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <array>
#include <cmath>
#include <cstdlib>
#include <fstream>
#include <nlohmann/json.hpp>
#include <random>
#include <string>

#include "sim/engine/error.h"
#include "sim/scenario/run.h"
#include "sim/tools/output/capacity_document.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

std::string one_server(const std::string& duration, std::uint64_t seed, const std::string& more) {
  return fmt::format(R"({{
    "name": "one_server", "seed": {}, "duration": "{}", "warmup": "2s",
    "cluster": {{ "nodes": 1, "topology": {{ "zones": 1, "racks": 1 }},
                  "network": {{ "same_rack": "0s", "same_zone": "0s", "cross_zone": "0s" }},
                  "node": {{ "servers": 1, "queue": 100000,
                             "service": {{ "coordinate": "0s", "get": {{ "exponential": "1ms" }},
                                           "read_kib": "0s" }} }} }},
    "store": {{ "replication": {{ "replicas": 1, "read_quorum": 1, "write_quorum": 1 }} }},
    "workload": {{ "arrivals": {{ "rate": "100/s" }}, "keys": {{ "count": 100 }},
                   "mix": {{ "get": 1 }}, "value_size": 1 }},
    "clients": {{ "timeout": "10s", "retries": 0 }}{} }})",
                     seed, duration, more);
}

const double kTrueRate = 1000 - std::log(100) / 0.02;

TEST(CapacitySlow, IntervalCoversTheTrueMaxThroughputOfOneServer) {
  const CapacityOptions options{
      .objective = read_objective({"ops.get.p99 < 20ms"}, "test", built_in()),
      .seeds = 4,
      .explain = false};
  std::uint32_t covered = 0;
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    const ConfigFile config =
        config_from_text(one_server("10s", 1000 * seed, ""), "c.json", {}, built_in());
    const Estimate rate = capacities(config, options).points.front().limit;
    covered += std::abs(rate.value - kTrueRate) <= rate.within ? 1 : 0;
  }
  fmt::print("{} of 50 intervals cover the true rate\n", covered);
  // At least 38 of 50 intervals with 95% coverage contain the true value, except with p = 1e-6.
  EXPECT_GE(covered, 38u);
}

TEST(Capacity, RanksDesignsAndNamesTheMissedSlo) {
  const InFreshFolder folder{"capacity"};
  std::ofstream{"c.json"} << one_server("10s", 1, R"(, "objective": ["ops.get.p99 < 20ms"],
    "sweep": { "grid": { "/cluster/nodes": [1, 4] } })");
  const Spoken said = say({"capacity", "c.json", "--json", "--seeds", "3"});
  ASSERT_EQ(said.status, 0) << said.err;
  const auto found = nlohmann::json::parse(said.out);
  EXPECT_EQ(found["objective"][0], "the p99 latency of get is at most 20.0ms");
  const auto rate = [&](std::size_t i, const char* what) {
    return found["strategies"][i]["mean_rate_per_s"][what].get<double>();
  };
  EXPECT_EQ(found["strategies"][1]["name"], "nodes 4");
  // Each seed's limit is the passing end of a bracket of 5%.
  EXPECT_NEAR(rate(0, "value"), 0.975 * kTrueRate, 0.05 * kTrueRate);
  EXPECT_LT(rate(0, "low"), rate(0, "value"));
  EXPECT_LE(found["strategies"][0]["rate_per_s"]["value"], rate(0, "value")) << "under every seed";
  // A hundred keys never spread evenly over four nodes, so throughput scales by less than 4x.
  EXPECT_GT(rate(1, "value"), 2 * rate(0, "value"));
  EXPECT_LT(rate(1, "value"), 4 * rate(0, "high"));
  EXPECT_NE(found["strategies"][0]["letters"], found["strategies"][1]["letters"]);

  const std::string answer =
      say({"capacity", "c.json", "--quiet", "--seeds", "2", "--set", "duration=4s"}).out;
  // Two seeds may be too few for a significant winner, but the leader is the same.
  EXPECT_NE(answer.find(": nodes 4 ("), std::string::npos) << answer;
}

TEST(CapacitySlow, FindsTheFewestNodesForARate) {
  const InFreshFolder folder{"nodes"};
  std::ofstream{"c.json"} << one_server("10s", 1, R"(, "objective": ["ops.get.p99 < 20ms"])");
  const auto nodes = [](const std::string& rate) {
    const Spoken said = say({"capacity", "c.json", "--json", "--rate", rate});
    EXPECT_EQ(said.status, 0) << said.err;
    return nlohmann::json::parse(said.out)["strategies"][0]["nodes"];
  };
  EXPECT_EQ(nodes(fmt::format("{:.0f}/s", 0.9 * kTrueRate))["value"], 1);
  const auto of_three_thousand = nodes("3k/s");
  const auto found = of_three_thousand["value"].get<double>();
  EXPECT_GT(found, 3000 / kTrueRate);  // the size needed with an even load
  const auto p99 = [](std::uint32_t n) {
    const Spoken said = say({"run", "c.json", "--json", "--set", "workload.arrivals.rate=3k/s",
                             "--set", fmt::format("cluster.nodes={}", n)});
    return nlohmann::json::parse(said.out)["metrics"]["ops"]["get"]["latency_us"]["p99"];
  };
  // Hot keys differ by seed. Half the cluster size that the best seed needs never meets the SLO,
  // and twice the size that suffices under all seeds always does.
  const auto n = static_cast<std::uint32_t>(found);
  const auto few = static_cast<std::uint32_t>(of_three_thousand["low"].get<double>()) / 2;
  EXPECT_FALSE(p99(few).is_number() && p99(few).get<double>() <= 20'000);
  EXPECT_LE(p99(2 * n).get<double>(), 20'000);
}

/// A config with a random system, key space, cluster size and replication factor.
std::string any_config(std::mt19937_64& draw) {
  const auto one_of = [&draw](const auto&... choices) {
    const std::array<std::string, sizeof...(choices)> all{choices...};
    return all[draw() % all.size()];
  };
  const std::string replicas = one_of("1", "3");
  return fmt::format(R"({{ "system": "{}", "seed": {}, "duration": "4s", "warmup": "1s",
    "cluster": {{ "nodes": {}, "node": {{ "servers": {} }} }},
    "store": {{ "replication": {{ "replicas": {}, "read_quorum": 1, "write_quorum": {} }} }},
    "workload": {{ "arrivals": {{ "rate": "2k/s" }},
                   "keys": {{ "count": {}, "distribution": {{ "zipf": {} }} }} }} }})",
                     one_of("kv_store", "orders", "time_series", "video"), draw() % 1'000'000,
                     one_of("4", "6", "9"), one_of("1", "2"), replicas, replicas,
                     one_of("1000", "50000"), one_of("0.5", "0.99", "1.4"));
}

/// Whether a run has an error rate of at most 0.1% and no saturated resource.
bool holds(const std::string& config, double rate, std::uint32_t nodes) {
  const ConfigFile file = config_from_text(config, "c.json",
                                           {.set = {fmt::format("workload.arrivals.rate={}", rate),
                                                    fmt::format("cluster.nodes={}", nodes)},
                                            .seed = {}},
                                           built_in());
  const MetricValues run{parse_numeric_metrics(run_scenario(file.scenario(0)).metrics)};
  return run[kErrorRate] <= 0.001 && busiest_part(run).busy < 0.99;
}

// Utilization varies by about 0.5% (one standard deviation) between runs of 20,000 requests, so the
// 5% margin is ten standard deviations.
TEST(CapacitySlow, RandomConfigsMeetSloBelowMaxThroughputAndMissItAbove) {
  // The default seed is fixed, as in property tests, because some random configs take minutes.
  const char* const other = std::getenv("RANDOM_SEED");
  const std::uint64_t seed = other != nullptr ? std::stoull(other) : 1;
  std::mt19937_64 draw{seed};
  for (int i = 0; i < 4; ++i) {
    const std::string text = any_config(draw);
    SCOPED_TRACE(fmt::format("seed {}, config {}: {}", seed, i, text));
    const ConfigFile config = config_from_text(text, "c.json", {}, built_in());
    const std::uint32_t now = config.first->cluster.nodes;
    const CapacityOptions one_seed{.seeds = 1, .explain = false};
    const double rate = capacities(config, one_seed).points[0].limits.values[0];
    EXPECT_TRUE(holds(text, 0.95 * rate, now)) << rate;
    EXPECT_FALSE(holds(text, 1.05 * rate, now)) << rate;

    CapacityOptions sought = one_seed;
    sought.rate = Rate{1.5 * rate};
    const SustainedLoad found = capacities(config, sought).points[0];
    if (!found.error.empty()) continue;  // a single key may be too much for any node
    EXPECT_GT(found.nodes, now / 2);
    EXPECT_TRUE(holds(text, 0.95 * 1.5 * rate, found.nodes)) << found.nodes;
    if (found.breaks_first.empty()) continue;  // the size equals the replication factor
    EXPECT_FALSE(holds(text, 1.05 * 1.5 * rate, found.nodes - 1)) << found.nodes;
  }
}

/// A config of single-core nodes that each replicate every key. A get takes 1 ms on average.
std::string fully_replicated(std::uint32_t nodes, std::uint32_t quorum,
                             const std::string& more = "") {
  return fmt::format(R"({{
    "name": "fully_replicated", "duration": "40s",
    "cluster": {{ "nodes": {0}, "node": {{ "servers": 1, "service": {{
        "coordinate": "0s", "get": {{ "exponential": "1ms" }}, "read_kib": "0s" }} }} }},
    "store": {{ "replication": {{ "replicas": {0}, "read_quorum": {1}, "write_quorum": {1},
                                  "read_from": "quorum" }} }},
    "workload": {{ "arrivals": {{ "rate": "600/s" }}, "keys": {{ "count": 100 }},
                   "mix": {{ "get": 1 }}, "value_size": 1 }}{2} }})",
                     nodes, quorum, more);
}

nlohmann::json run_capacity_json(const std::vector<std::string>& more) {
  std::vector<std::string> arguments{"capacity", "c.json", "--json"};
  arguments.insert(arguments.end(), more.begin(), more.end());
  const Spoken said = say(std::move(arguments));
  EXPECT_EQ(said.status, 0) << said.err << said.out;
  return nlohmann::json::parse(said.out);
}

// Under each seed, 50,000 gets estimate the mean service time with a standard deviation of 0.45%,
// and the share of the most loaded of three nodes exceeds a third by as little.
TEST(CapacitySlow, MaxThroughputWithoutAnSloIsTheSaturationPoint) {
  const InFreshFolder folder{"time_left"};
  std::ofstream{"c.json"} << fully_replicated(3, 1);
  const auto found = run_capacity_json({});
  const auto& only = found["strategies"][0];
  EXPECT_NEAR(only["rate_per_s"]["value"].get<double>(), 2910, 100);
  EXPECT_EQ(only["breaks_first"], "the most loaded node is saturated");
  const Spoken run = say({"run", "c.json", "--json", "--set", "workload.arrivals.rate=1500/s"});
  const auto carried = nlohmann::json::parse(run.out)["metrics"]["hotspot"]["max_throughput_per_s"];
  EXPECT_NEAR(carried.get<double>(), 3000, 150) << "run says the same";
  // Only gets use CPU time, so doubling their service time halves the max throughput.
  ASSERT_EQ(found["costs"].size(), 1u);
  EXPECT_EQ(found["costs"][0]["setting"], "/cluster/node/service/get");
  EXPECT_NEAR(found["costs"][0]["rate_if_twice"].get<double>(), 0.5, 0.03);
  EXPECT_NEAR(found["load_margin"].get<double>(), 2910 / 600.0 - 1, 0.2);
  EXPECT_NEAR(found["headroom"].get<double>(), 1 - 600.0 / 3000, 0.01);
  EXPECT_EQ(found["even_load_nodes"], 3);
  EXPECT_TRUE(found["summary"].back().get<std::string>().starts_with("Max throughput: "));
  EXPECT_TRUE(found["answer"].get<std::string>().ends_with(" ops/s."));
}

TEST(CapacitySlow, MaxThroughputExcludesCapacityReservedForNodeFailures) {
  const InFreshFolder folder{"spare"};
  std::ofstream{"c.json"} << fully_replicated(3, 1);
  const auto rate = [](Spare spare) {
    const ConfigFile config = load_config("c.json", {}, built_in());
    return capacities(config, {.spare = spare, .explain = false}).points[0].limit.value;
  };
  EXPECT_NEAR(rate({.nodes = 1}), 1940, 100);
  EXPECT_NEAR(rate({.nodes = 2}), 970, 50);
  const auto zone = run_capacity_json({"--spare", "zone"});
  EXPECT_NEAR(zone["strategies"][0]["rate_per_s"]["value"].get<double>(), 1940, 100)
      << "three nodes in three zones";
  // The read quorum is two, and with two nodes down only one replica can reply.
  std::ofstream{"c.json"} << fully_replicated(3, 2);
  const Spoken none = say({"capacity", "c.json", "-q", "--spare", "2"});
  EXPECT_EQ(none.status, 3);
  EXPECT_NE(none.out.find("/store/replication"), std::string::npos) << none.out;
}

TEST(CapacitySlow, ClusterSizeIsAtLeastReplicationFactorAndItsUtilizationIsReported) {
  const InFreshFolder folder{"sizes"};
  std::ofstream{"c.json"} << R"({ "cluster": { "nodes": 6 },
    "workload": { "arrivals": { "rate": "4k/s" } } })";
  for (const char* rate : {"1k/s", "40k/s"}) {
    const auto found = run_capacity_json({"--rate", rate, "--seeds", "3"});
    const auto& only = found["strategies"][0];
    const auto nodes = only["nodes"]["value"].get<std::uint32_t>();
    EXPECT_GE(nodes, 3u);
    EXPECT_LE(only["hottest_utilisation"].get<double>(), 1) << "the nodes that are recommended";
    const Spoken run =
        say({"run", "c.json", "--json", "--set", fmt::format("workload.arrivals.rate={}", rate),
             "--set", fmt::format("cluster.nodes={}", nodes), "--set", "duration=5s"});
    const auto busy = nlohmann::json::parse(run.out)["metrics"]["hotspot"]["node"]["mean"];
    EXPECT_NEAR(only["mean_utilisation"].get<double>(), busy.get<double>(), 0.05);
    EXPECT_GE(found["with_one_node_down"]["nodes"].get<std::uint32_t>(), nodes);
  }
}

// Three single-core nodes, one of them dead, serve 1,800 gets/s of 1 ms each.
TEST(Capacity, HeadroomAndMeanCpuLeaveOutDeadNodes) {
  const ConfigFile config = config_from_text(fully_replicated(3, 1), "c.json", {}, built_in());
  const CapacityOptions options{.rate = Rate{1800}, .seeds = 2, .spare = {1}, .explain = false};
  const Capacities found = capacities(config, options);
  const SustainedLoad& only = found.points[0];
  EXPECT_NEAR(only.live_utilization, 0.9, 0.03);
  EXPECT_NEAR(only.mean_utilisation, 0.6, 0.02);
  EXPECT_NEAR(only.load_margin, 1 / 0.9 - 1, 0.04);
  const std::vector<std::string> lines = capacity_document(config, found, options).summary_lines();
  ASSERT_EQ(lines.size(), 6u);
  EXPECT_TRUE(lines[3].starts_with("Recommended for 1.80k ops/s with 20% headroom: ")) << lines[3];
  EXPECT_TRUE(lines[4].starts_with("By resource: about ")) << lines[4];
  EXPECT_TRUE(lines[0].ends_with("until the most loaded node saturates (tight)")) << lines[0];
  EXPECT_EQ(lines[1], "Even load: 3 nodes would do; the imbalance is below 10%");
  EXPECT_EQ(lines[2], "Fewest nodes for 1.80k ops/s with 1 node down: 3 nodes");
}

TEST(Capacity, EvenLoadEstimateMentionsKeySkewOnlyIfKeysAreSkewed) {
  const auto even_load = [](const char* distribution) {
    const ConfigFile config = config_from_text(
        fmt::format(R"({{ "duration": "1s", "cluster": {{ "nodes": 12, "node": {{ "servers": 1,
                          "service": {{ "coordinate": "0s", "get": "20ms" }} }} }},
          "store": {{ "placement": {{ "strategy": "ring", "virtual_nodes": 1 }},
                      "replication": {{ "replicas": 1, "read_quorum": 1, "write_quorum": 1 }} }},
          "clients": {{ "timeout": "10s" }},
          "workload": {{ "arrivals": {{ "rate": "50/s" }}, "mix": {{ "get": 1 }},
                         "keys": {{ "count": "10k", "distribution": {} }} }} }})",
                    distribution),
        "c.json", {}, built_in());
    const CapacityOptions options{.seeds = 2, .explain = false};
    const Capacities found = capacities(config, options);
    const SustainedLoad& only = found.points[0];
    EXPECT_EQ(only.even_load_nodes, std::ceil(12 / only.imbalance()));
    return capacity_document(config, found, options).summary_lines().at(1);
  };
  const std::string skewed = even_load(R"({"zipf": 1.4})");
  EXPECT_NE(skewed.find("from key skew (hottest key "), std::string::npos) << skewed;
  const std::string uniform = even_load(R"("uniform")");
  EXPECT_TRUE(uniform.ends_with("comes from placement (/store/placement)")) << uniform;
}

/// The last summary line for designs "ring" and "jump" with these max throughputs under two seeds.
std::string verdict_on_limits(const std::array<std::vector<double>, 2>& limits) {
  const ConfigFile config = config_from_text(
      R"({ "sweep": { "grid": { "/store/placement/strategy": ["ring", "jump"] } } })", "c.json", {},
      built_in());
  Capacities found;
  for (std::size_t i = 0; i < limits.size(); ++i) {
    SustainedLoad& c = found.points.emplace_back();
    c.values = config.points[i * config.replications].values;
    c.limits.values = limits[i];
    c.limit = mean_of(c.limits, kDefaultAlpha);
  }
  const CapacityOptions options{.seeds = 2};
  assess_capacities(config, options, found);
  return capacity_document(config, found, options).summary_lines().back();
}

TEST(Capacity, RanksDesignsByMaxThroughputAndReportsTies) {
  EXPECT_EQ(verdict_on_limits({{{100e3, 100e3}, {200e3, 200e3}}}),
            "Best by mean max throughput: jump (200k ops/s), 2.00x ring (100k ops/s)");
  EXPECT_EQ(verdict_on_limits({{{104e3, 104e3}, {100e3, 100e3}}}),
            "Tie by mean max throughput, within 10%: ring (104k ops/s); jump (100k ops/s)");
  const std::string noisy = verdict_on_limits({{{100e3, 200e3}, {130e3, 110e3}}});
  EXPECT_TRUE(noisy.starts_with("Inconclusive by mean max throughput with 2 seeds: ring")) << noisy;
  EXPECT_TRUE(noisy.ends_with("; try --seeds 8")) << noisy;
}

TEST(Capacity, RejectsSpareNodeCountThatLeavesNoServingNodes) {
  const InFreshFolder folder{"spare_refused"};
  std::ofstream{"c.json"} << fully_replicated(3, 1);
  const auto error = [](const char* spare, const char* set = "seed=1") {
    return say({"capacity", "c.json", "--spare", spare, "--set", set}).err;
  };
  EXPECT_EQ(error("3"),
            "shardsim: error: --spare: 3 nodes can't be down: the cluster has 3 (/cluster/nodes); "
            "at most 2\n");
  EXPECT_EQ(error("none"),
            "shardsim: error: --spare: \"none\" must be a positive number of nodes or \"zone\"\n");
  EXPECT_EQ(error("zone", "cluster.topology.zones=1"),
            "shardsim: error: --spare: a zone failure needs at least 2 zones with nodes "
            "(/cluster/topology/zones, /cluster/nodes)\n");
}

TEST(Capacity, SloThatIsNeverMetLeavesTheRateOfTheOtherChecks) {
  const InFreshFolder folder{"no_capacity"};
  std::ofstream{"c.json"} << one_server("3s", 1, "");
  const Spoken nothing = say({"capacity", "c.json", "-q", "--json", "--slo", "ops.get.p99 < 1us"});
  EXPECT_EQ(nothing.status, 3);
  const auto without = nlohmann::json::parse(nothing.out)["strategies"][0];
  EXPECT_TRUE(without["rate_per_s"]["value"].is_null());
  EXPECT_NEAR(without["rate_of_other_checks_per_s"].get<double>(), 970, 50);
  // An SLO that any rate meets does not lift the other checks.
  const auto always = run_capacity_json({"-q", "--slo", "ops.get.offered > 1"})["strategies"][0];
  EXPECT_NEAR(always["rate_per_s"]["value"].get<double>(), 970, 50);
  // One second of overload does not show in the latency, but an hour would.
  const Spoken full = say({"capacity", "c.json", "--json", "--slo", "ops.get.p99 < 9s"});
  const auto found = nlohmann::json::parse(full.out)["strategies"][0];
  EXPECT_LT(found["rate_per_s"]["value"], 1100);
  EXPECT_TRUE(found["breaks_first"].get<std::string>().starts_with("the most loaded node is sat"));
  EXPECT_EQ(say({"capacity", "c.json", "--slo", "ops.gett.p99 < 9s"}).err,
            "shardsim: error: --slo: no request is a \"gett\"; one of get; did you mean "
            "\"get\"?\n");
}

/// A config with one node whose max throughput is 1,000 gets/s.
std::string one_node(const char* arrivals, const char* events) {
  return fmt::format(R"({{ "duration": "20s", "cluster": {{ "nodes": 1, "node": {{ "servers": 1,
      "service": {{ "coordinate": "0s", "get": "1ms", "read_kib": "0s" }} }} }},
      "store": {{ "replication": {{ "replicas": 1, "read_quorum": 1, "write_quorum": 1 }} }},
      "workload": {{ "arrivals": {}, "mix": {{ "get": 1 }} }}, "events": [{}] }})",
                     arrivals, events);
}

// A node that is twice as slow halves max throughput. A short crash fails a tenth of the requests
// at any rate, so it does not lower the limit of an SLO that allows those.
TEST(Capacity, MaxThroughputSearchIncludesConfiguredFaultEvents) {
  const InFreshFolder folder{"capacity_events"};
  const auto design_with = [](const char* event, int status) {
    std::ofstream{"c.json"} << one_node(R"({"rate": "100/s"})", event);
    const Spoken said = say({"capacity", "c.json", "--json", "--seeds", "2"});
    EXPECT_EQ(said.status, status) << said.err;
    return nlohmann::json::parse(said.out)["strategies"][0];
  };
  const auto slowed = design_with(R"({"at": "0s", "slow": [0], "factor": 2, "for": "1h"})", 0);
  EXPECT_NEAR(slowed["rate_per_s"]["value"].get<double>(), 500, 25);
  // The only node is down for a tenth of the run, at any rate.
  const auto crashed = design_with(R"({"at": "5s", "crash": [0], "for": "2s"})", 3);
  EXPECT_TRUE(crashed["rate_per_s"]["value"].is_null());
  EXPECT_NEAR(crashed["rate_of_other_checks_per_s"].get<double>(), 1000, 100);
}

TEST(Capacity, AnswersBeforeItsFurtherSearches) {
  const ConfigFile config =
      config_from_text(one_node(R"({"rate": "100/s"})", ""), "c.json", {}, built_in());
  const auto answered = [](const Capacities& answer) {
    EXPECT_NEAR(answer.points.at(answer.best).limit.value, 1000, 50);
    EXPECT_TRUE(answer.costs.empty());
    throw RunError("spares the further searches");
  };
  EXPECT_THROW(capacities(config, {.seeds = 1, .answered = answered}), RunError);
}

TEST(Capacity, ReplacesClosedLoopClientsWithOpenLoopArrivals) {
  const InFreshFolder folder{"capacity_closed"};
  std::ofstream{"c.json"} << one_node(R"({"process": "closed_loop", "clients": 3})", "");
  const auto found = run_capacity_json({"--seeds", "2"});
  EXPECT_NEAR(found["strategies"][0]["rate_per_s"]["value"].get<double>(), 1000, 50);
  EXPECT_TRUE(found["headroom"].is_null()) << "a closed loop has no configured rate";
  EXPECT_NE(say({"capacity", "c.json", "--seeds", "2"}).out.find("open-loop arrivals replace"),
            std::string::npos);
}

TEST(Capacity, RejectsConfigsWithoutARateAndInvalidOptions) {
  const InFreshFolder folder{"capacity_refused"};
  std::ofstream{"lab.json"} << R"({ "system": "lab" })";
  std::ofstream{"loop.json"} << R"({ "workload": { "arrivals": { "process": "closed_loop" } } })";
  const auto error = [](std::vector<std::string> arguments) {
    arguments.insert(arguments.begin(), "capacity");
    const Spoken said = say(std::move(arguments));
    EXPECT_EQ(said.status, 2);
    return said.err;
  };
  EXPECT_EQ(
      error({"lab.json"}),
      "shardsim: error: lab.json: a lab study has no requests, so it has no max throughput\n");
  std::ofstream{"t.csv"} << "time,key\n0,a\n1,b\n";
  std::ofstream{"trace.json"} << R"({ "workload": { "trace": { "file": "t.csv",
    "columns": { "key": "key" } } } })";
  const std::string no_times = error({"trace.json"});
  EXPECT_NE(no_times.find("/workload/trace/columns/time: name the timestamp column"),
            std::string::npos)
      << no_times;
  EXPECT_EQ(error({"loop.json", "--rate", "many"}),
            "shardsim: error: --rate: \"many\" is not a rate such as 1000, \"200k/s\" or "
            "\"10/min\"\n");
  EXPECT_EQ(error({"loop.json", "--rate", "0/s"}), "shardsim: error: --rate: must be above 0\n");
  EXPECT_EQ(error({"loop.json", "--slo", "ops.get.p99"}),
            "shardsim: error: --slo: ops.get.p99: must be a metric, <, > or =, and a bound, "
            "such as \"ops.get.p99 < 20ms\"\n");
  EXPECT_EQ(error({"loop.json", "--slo", "failed < many"}),
            "shardsim: error: --slo: failed < many: \"many\" is not a share such as 0.1%\n");
}

}  // namespace
}  // namespace shardsim
