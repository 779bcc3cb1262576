// Goal: a command-line override applies at every sweep point, and none is silently dropped.

#include <gtest/gtest.h>

#include <fstream>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "sim/engine/error.h"
#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

ConfigFile overridden(const std::string& text, std::vector<std::string> set,
                      std::optional<std::string> seed = {}) {
  return config_from_text(text, "c.json", {.set = std::move(set), .seed = std::move(seed)},
                          built_in());
}

std::string complaint(const std::string& text, std::vector<std::string> set) {
  try {
    overridden(text, std::move(set));
    return "none";
  } catch (const UsageError& e) {
    return e.what();
  }
}

/// Lists the strategy and node count of each sweep point, such as "ring 10, jump 10".
std::string points_of(const ConfigFile& c) {
  std::string all;
  for (std::size_t i = 0; i < c.points.size(); ++i) {
    const Scenario e = c.scenario(i);
    all += (all.empty() ? "" : ", ") + std::string{e.system_properties().placement->name} + " " +
           std::to_string(e.cluster.nodes);
    for (const auto& [pointer, value] : c.points[i].values) {
      if (pointer != "/cluster/nodes") continue;
      EXPECT_EQ(value, std::to_string(e.cluster.nodes));
    }
  }
  return all;
}

TEST(Override, NamedDesignsKeepTheirNames) {
  const auto names_and_warnings = [](const char* set) {
    const ConfigFile config = overridden(R"({"sweep": {"grid": {"/cluster/nodes": [6, 9]}, "list": [
        {"/name": "a", "/store/placement/strategy": "ring"},
        {"/name": "b", "/store/placement/strategy": "jump"}]}})",
                                         {set});
    std::string all;
    for (const Point& point : config.points) all += selection_text(point.values);
    for (const Problem& warning : config.without_effect) all += "; " + warning.what;
    return all;
  };
  EXPECT_EQ(names_and_warnings("cluster.nodes=12"), "ab");
  EXPECT_EQ(names_and_warnings("store.placement.strategy=jump"),
            R"(bb; left out, as now the same as another design: "a")");
  EXPECT_TRUE(names_and_warnings("store.placement.strategy=modulo")
                  .ends_with(R"(it also applies to "a", so that name may no longer fit)"));
}

TEST(Override, OverridingASweptSettingFixesItsValueAndMergesEqualPoints) {
  const std::string grid =
      R"({"sweep": {"grid": {"/store/placement/strategy": ["ring", "jump"], "/cluster/nodes": [10, 20]}}})";
  const std::string zip =
      R"({"sweep": {"zip": {"/store/placement/strategy": ["ring", "jump"], "/cluster/nodes": [10, 20]}}})";
  const std::string list =
      R"({"sweep": {"list": [{"/store/placement/strategy": "ring"}, {"/store/placement/strategy": "jump", "/cluster/nodes": 20}]}})";
  EXPECT_EQ(points_of(overridden(grid, {"cluster.nodes=7"})), "ring 7, jump 7");
  EXPECT_EQ(points_of(overridden(grid, {"store.placement.strategy=modulo", "cluster.nodes=7"})),
            "modulo 7");
  EXPECT_EQ(points_of(overridden(zip, {"cluster.nodes=7"})), "ring 7, jump 7");
  EXPECT_EQ(points_of(overridden(zip, {"/store/placement/strategy=modulo"})),
            "modulo 10, modulo 20");
  EXPECT_EQ(points_of(overridden(list, {"store.placement.strategy=modulo"})),
            "modulo 10, modulo 20");
}

TEST(Override, OverridingAParentOrChildOfASweptSettingAppliesToItsSweepPoints) {
  const std::string inside =
      R"({"sweep": {"grid": {"/store/placement/strategy": ["ring", "jump"]}}})";
  EXPECT_EQ(points_of(overridden(inside, {"store.placement=modulo"})), "modulo 10");
  const std::string around =
      R"({"sweep": {"grid": {"/store/placement": ["ring", {"strategy": "jump"}]}}})";
  EXPECT_EQ(points_of(overridden(around, {"store.placement.strategy=modulo"})), "modulo 10");
  const ConfigFile c = overridden(around, {"store.placement.virtual_nodes=7"});
  EXPECT_EQ(c.points[0].values[0].second, R"({"strategy": "ring", "virtual_nodes": 7})");
}

TEST(Override, SeedOptionPinsASweptSeed) {
  const std::string seeds =
      R"({"sweep": {"grid": {"/seed": [1, 2, 3], "/cluster/nodes": [10, 20]}}, "replications": 2})";
  const ConfigFile c = overridden(seeds, {}, "9");
  ASSERT_EQ(c.runs(), 4U);
  EXPECT_EQ(c.scenario(0).seed, 9U);
  EXPECT_EQ(c.scenario(1).seed, replication_seed(9, 1));
  EXPECT_EQ(c.scenario(2).seed, 9U);
}

TEST(Override, OverridingAndSweepingTheSameSettingOnTheCommandLineIsAnError) {
  EXPECT_EQ(complaint("{}", {R"(sweep={"grid": {"/cluster/nodes": [10, 20]}})", "cluster.nodes=7"}),
            "--set: /cluster/nodes: --set also sweeps it; keep only one");
}

TEST(Override, ExpectationIsSkippedWithAWarningIfOverrideRemovesItsSweepPoint) {
  const std::string text = R"({
    "sweep": {"grid": {"/store/placement/strategy": ["ring", "jump"]}},
    "expect": [
      {"metric": "ops.get.latency_us.p99", "at_most": 1},
      {"metric": "ops.get.latency_us.p99", "of": {"/store/placement/strategy": "ring"},
       "than": {"/store/placement/strategy": "jump"}, "at_most_times": 2}]})";
  const ConfigFile c = overridden(text, {"store.placement.strategy=ring"});
  EXPECT_EQ(c.expectations.size(), 1U);
  EXPECT_EQ(problem_messages(c.without_effect),
            std::vector<std::string>{
                "c.json:5: /expect/1/than: no point has \"jump\" at /store/placement/strategy; one "
                "of \"ring\"; the expectation is skipped, since --set removed these points"});
  // An expectation whose selector matches no sweep point even without the override is an error.
  EXPECT_EQ(complaint(R"({"sweep": {"grid": {"/cluster/nodes": [10, 20]}}, "expect": [
                          {"metric": "ops.get.latency_us.p99", "of": {"/cluster/nodes": 30},
                           "at_most": 1}]})",
                      {"cluster.nodes=10"}),
            "c.json:2: /expect/0/of: no point has 30 at /cluster/nodes; one of 10");
}

TEST(Override, OverrideOfNestedSettingExpandsShortFormParents) {
  const ConfigFile ring =
      overridden(R"({"store": {"placement": "ring"}})", {"store.placement.virtual_nodes=7"});
  EXPECT_EQ(compact_json_text(*value_at(ring.points[0].config, "/store/placement")),
            R"({"strategy": "ring", "virtual_nodes": 7})");
  const ConfigFile salted =
      overridden(R"({"store": {"mitigations": ["salting"]}})", {"store.mitigations.0.salts=7"});
  EXPECT_EQ(compact_json_text(*value_at(salted.points[0].config, "/store/mitigations/0")),
            R"({"kind": "salting", "salts": 7})");
  const auto keys = [](const char* distribution, const char* set) {
    const ConfigFile c = overridden(
        std::string{R"({"workload": {"keys": {"distribution": )"} + distribution + "}}}", {set});
    return compact_json_text(*value_at(c.points[0].config, "/workload/keys/distribution"));
  };
  EXPECT_EQ(keys(R"("uniform")", "workload.keys.distribution.zipf=0.8"), R"({"zipf": 0.8})");
  EXPECT_EQ(keys(R"({"uniform": {}})", "workload.keys.distribution.zipf=0.8"), R"({"zipf": 0.8})");
  EXPECT_EQ(keys(R"({"zipf": 1})", "workload.keys.distribution.zipf.exponent=0.8"),
            R"({"zipf": {"exponent": 0.8}})");
  const ConfigFile mix =
      overridden(R"({"workload": {"mix": {"get": 1}}})", {"workload.mix.put=0.5"});
  EXPECT_EQ(compact_json_text(*value_at(mix.points[0].config, "/workload/mix")),
            R"({"get": 1, "put": 0.5})");
}

TEST(Override, SweptSettingThatOverwritesAnotherIsAnError) {
  EXPECT_EQ(complaint(R"({"sweep": {"grid": {"/seed": [1, 2]}, "zip": {"/seed": [3]}}})", {}),
            "c.json:1: /sweep: /seed is swept twice; sweep it once");
  EXPECT_EQ(complaint(R"({"sweep": {"grid": {"/store/placement/virtual_nodes": [7, 8],
                                             "/store/placement": ["ring"]}}})",
                      {}),
            "c.json:2: /sweep: /store/placement replaces /store/placement/virtual_nodes, which is "
            "swept before it; put it first");
}

// The warning's line and reason may differ between sweep points, but it concerns one setting.
TEST(Override, SweptSettingWithoutEffectGetsOneWarning) {
  const ConfigFile c =
      overridden(R"({"clients": {"retries": 0}, "sweep": {"grid": {"/clients/backoff": [
      "1ms",
      "2ms"]}}})",
                 {});
  EXPECT_EQ(c.without_effect.size(), 1U);
}

TEST(Override, OverridingOneOperationShareKeepsTheRestOfTheMix) {
  const InFreshFolder folder{"mix_override"};
  std::ofstream{"c.json"} << R"({ "system": "orders", "duration": "1s", "cluster": { "nodes": 4 },
    "workload": { "arrivals": { "rate": "1k/s" } } })";
  const Spoken ran = say({"run", "c.json", "--json", "--set", "workload.mix.list=0.5"});
  const auto mix = nlohmann::json::parse(ran.out)["config"]["workload"]["mix"];
  EXPECT_EQ(mix["list"], 0.5) << mix;
  EXPECT_EQ(mix["place"], 0.2) << mix;
  // Operations that the config's mix leaves out have no share.
  std::ofstream{"d.json"} << R"({ "system": "orders", "duration": "1s", "cluster": { "nodes": 4 },
    "workload": { "arrivals": { "rate": "1k/s" }, "mix": { "get": 1 } } })";
  const Spoken own = say({"run", "d.json", "--json", "--set", "workload.mix.list=0.5"});
  EXPECT_EQ(nlohmann::json::parse(own.out)["config"]["workload"]["mix"].size(), 2u);
}

}  // namespace
}  // namespace shardsim
