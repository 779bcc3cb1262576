// Goal: a run names those behaviors of its product that the model lacks and that matter in it.
// Method: inspect configs, and the output of short runs with seed 1. No check depends on chance.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <set>
#include <sstream>
#include <string>

#include "sim/products/product_omissions.h"
#include "sim/products/products.h"
#include "sim/records/whole_file.h"
#include "sim/tools/output/run_document.h"
#include "sim/tools/runs/not_modeled.h"
#include "tests/cli/built_in.h"
#include "tests/systems/products/product_runs.h"

namespace shardsim::products_test {
namespace {

ConfigFile config_with(const std::string& config, Settings settings = {}) {
  ConfigOverrides overrides;
  overrides.set = std::move(settings);
  return config_from_text(config, "c.json", overrides, built_in());
}

std::string setup_text_of(const std::string& config, Settings settings = {}) {
  std::ostringstream unused;
  return scenario_setup_summary(config_with(config, std::move(settings)), {})
      .render({.out = unused, .err = unused, .width = 1000}, Verbosity::verbose);
}

constexpr const char* kMongoJoin = R"({ "product": "mongodb", "duration": "50ms",
  "workload": { "arrivals": { "rate": 100 }, "mix": { "get": 1 }, "keys": { "count": 1000 } },
  "events": [{ "at": "0s", "add_nodes": 3 }] })";

TEST(Omissions, ApplyOnlyWhereTheyMatter) {
  EXPECT_TRUE(
      contains(setup_text_of(kMongoJoin), "Not modeled in mongodb: the speed of migration"));
  for (const char* setting : {"events=[]", "product=generic"})
    EXPECT_FALSE(contains(setup_text_of(kMongoJoin, {setting}), "Not modeled")) << setting;
  EXPECT_FALSE(contains(setup_text_of(kMongoJoin, {"store.rebalance.throttle=5MB"}), "speed"));
  constexpr const char* kRedis = R"({ "product": "redis_cluster" })";
  EXPECT_FALSE(contains(setup_text_of(kRedis), "Not modeled"));
  EXPECT_TRUE(contains(setup_text_of(kRedis, {R"(workload.mix={ "multi_get": 1 })"}), "slot"));
}

TEST(Omissions, OfAServerApplyToItsDatabasePreset) {
  constexpr const char* kChunks = R"({ "system": "time_series" })";
  EXPECT_FALSE(contains(setup_text_of(kChunks), "Not modeled"));
  EXPECT_TRUE(contains(setup_text_of(kChunks, {"cluster.node.database=postgresql"}), "planning"));
}

constexpr const char* kTwoSites = R"({ "product": "postgresql",
  "cluster": { "topology": { "regions": 2, "zones": 1 } },
  "store": { "replication": { "replicas": 2 } },
  "events": [{ "at": "1s", "outage": ["region0"] }] })";

TEST(Omissions, NamePatronisThirdSiteIfOneOfTwoFails) {
  EXPECT_TRUE(contains(setup_text_of(kTwoSites), "third site"));
  for (const char* setting : {R"(events=[{ "at": "1s", "crash": [0] }])",
                              "cluster.topology.regions=3", "store.replication.replicas=1"})
    EXPECT_FALSE(contains(setup_text_of(kTwoSites, {setting}), "third site")) << setting;
}

TEST(Omissions, NameTheConsolidatorOfVitessIfHotKeysAreRead) {
  constexpr const char* kVitess = R"({ "product": "vitess" })";
  EXPECT_TRUE(contains(setup_text_of(kVitess), "consolidator"));
  for (const char* setting : {R"(workload.mix={ "put": 1 })", "workload.keys.distribution=uniform",
                              R"(store.mitigations=["coalescing"])"})
    EXPECT_FALSE(contains(setup_text_of(kVitess, {setting}), "consolidator")) << setting;
}

TEST(Omissions, EachAppliesToSomeConfigOfEachOfItsProducts) {
  constexpr const char* kTable = R"({ "system": "table", "table": {
    "columns": { "a": { "distinct": 1000 }, "b": { "distinct": 1000 } }, "shard_key": ["a"],
    "queries": { "list": { "where": ["a"], "rows": 5 }, "set": { "update": true, "where": ["a"] } } } })";
  const std::string events =
      R"(events=[{ "at": "1s", "crash": [0] }, { "at": "2s", "add_nodes": 6 }])";
  const std::vector<std::pair<std::string, Settings>> configs{
      {"{}", {events, R"(workload.mix={ "multi_get": 1 })"}},
      {"{}", {events, "store.rebalance.throttle=100MB"}},
      {"{}",
       {R"(events=[{ "at": "1s", "outage": ["region0"], "disk": "lost" }])",
        "cluster.topology.regions=3", "duration=6min"}},
      {kTwoSites, {}},
      {"{}", {"disk=4TB"}},
      {"{}", {events, "detail=5M"}},
      {R"({ "system": "time_series" })", {}},
      {kTable, {events, "store.replication.replicas=3"}},
      {R"({ "system": "table", "table": {
         "tables": { "t": { "rows": 1000, "columns": { "id": "unique" }, "primary_key": ["id"] } },
         "statements": { "get": { "tables": [{ "table": "t", "where": { "id": "$1" } }] } } } })",
       {}},
      {kTable, {R"(table.sort_key=["b"])"}},
      {kTable, {R"(table.indexes=[{ "columns": ["b"], "kind": "local" }])"}},
      {kTable, {R"(table.shard_key=["a","b"])", R"(table.indexes=[{ "columns": ["b"] }])"}}};
  std::set<std::array<std::string, 3>> seen;
  for (const DatabaseProduct& product : database_products()) {
    for (auto [config, settings] : configs) {
      settings.push_back(fmt::format("product={}", product.name));
      if (product.is_generic()) settings.emplace_back("cluster.node.database=postgresql");
      if (!errors_of(config, settings).empty()) continue;
      for (const AppliedOmission& applied : omissions_of(config_with(config, settings)))
        seen.insert({applied.what, applied.when, applied.products.at(0)});
    }
  }
  for (const ProductOmission& omission : product_omissions()) {
    for (const std::string_view product : omission.product_names())
      EXPECT_TRUE(seen.contains(
          {std::string{omission.what}, std::string{omission.when.text}, std::string{product}}))
          << product << ": " << omission.what;
  }
}

TEST(Omissions, AreInTheResultOfARunAndTheSummaryOfASweep) {
  const InFreshFolder folder{"not_modeled"};
  write_atomically("c.json", kMongoJoin);
  const auto result = [](const char* setting) {
    return nlohmann::json::parse(say({"run", "c.json", "--json", "--set", setting}).out);
  };
  const nlohmann::json entries = result("seed=1").at("not_modeled");
  const nlohmann::json& entry = entries.at(0);
  EXPECT_EQ(entry.at("product"), "mongodb");
  EXPECT_EQ(entry.at("when"), "nodes join or leave");
  EXPECT_TRUE(entry.at("errs").get<std::string>().starts_with("optimistic: "));
  EXPECT_FALSE(result("events=[]").contains("not_modeled"));

  const Spoken sweep = say({"sweep", "c.json", "--over", "product=generic,mongodb", "--set",
                            "replications=1", "--jobs", "1", "--out", "both"});
  ASSERT_EQ(sweep.status, 0) << sweep.err;
  EXPECT_EQ(nlohmann::json::parse(read_entire_file("both/summary.json")).at("not_modeled"),
            entries);
}

TEST(AssumedLine, NamesWhatEachSweptProductBorrows) {
  const std::string text =
      setup_text_of(R"({ "sweep": { "grid": { "/product": ["dynamodb", "cockroachdb"] } } })");
  EXPECT_TRUE(contains(
      text, "dynamodb (version 2012-08-10, service times borrowed from cassandra, enough routers)"))
      << text;
  EXPECT_TRUE(contains(text, "cockroachdb (version 25.2, default cockroachdb service times)"))
      << text;
}

TEST(AssumedLine, NamesTheVersionOfEachProduct) {
  for (const DatabaseProduct& product : database_products()) {
    EXPECT_EQ(product.version.empty(), product.is_generic()) << product.name;
    if (product.is_generic()) continue;
    EXPECT_TRUE(contains(setup_text_of("{}", {fmt::format("product={}", product.name)}),
                         fmt::format("{} {}", product.name, product.version)));
  }
}

TEST(AssumedLine, HasTheDefaultsOfTheTopologyAndTheTitleHasTheRest) {
  const auto title_and_rest = [](Settings settings) {
    const std::string text = setup_text_of("{}", std::move(settings));
    return std::pair{text.substr(0, text.find('\n')), text.substr(text.find('\n'))};
  };
  EXPECT_TRUE(contains(title_and_rest({}).second, "3 zones, 4 racks per zone"));
  const auto [title, assumed] =
      title_and_rest({"cluster.topology.regions=2", "cluster.topology.racks=1"});
  EXPECT_TRUE(contains(title, "2 regions, 1 rack per zone")) << title;
  EXPECT_TRUE(contains(assumed, "3 zones per region")) << assumed;
  EXPECT_FALSE(contains(assumed, "rack")) << assumed;
  EXPECT_TRUE(contains(
      setup_text_of(R"({ "sweep": { "grid": { "/product": ["generic", "cassandra"] } } })"),
      "3 zones"));
  EXPECT_FALSE(
      contains(setup_text_of(R"({ "sweep": { "grid": { "/cluster/topology/zones": [3, 1] } } })"),
               "3 zones"));
}

// Phi reaches 8 after 8 ln 10 heartbeats.
TEST(AssumedLine, GivesTheDetectionTimeOfPhiAccrual) {
  const InFreshFolder folder{"assumed_phi"};
  write_atomically("c.json", R"({ "product": "cassandra", "duration": "20s",
    "workload": { "arrivals": { "rate": 10 } }, "events": [{ "at": "0s", "crash": [0] }] })");
  const std::string json = say({"run", "c.json", "--json"}).out;
  EXPECT_TRUE(contains(json, "failure detection in 18.4s"));
}

TEST(AssumedLine, GivesTheFolloweesOfAFeed) {
  EXPECT_TRUE(
      contains(setup_text_of(R"({ "system": "feed", "feed": { "followers": { "most": 0.2 } },
                                          "workload": { "keys": { "count": "2M" } } })"),
               " followees per user"));
}

}  // namespace
}  // namespace shardsim::products_test
