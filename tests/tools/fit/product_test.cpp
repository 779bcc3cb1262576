// Goal: `fit --product` writes a valid config for the product, at a rate that its nodes can serve.
// Method: logs are fixed sequences, and the rate is checked with the deterministic pilot run.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <string>

#include "sim/products/products.h"
#include "sim/scenario/run_estimate.h"
#include "sim/tools/config/config_file.h"
#include "tests/tools/fit/fit_support.h"

namespace shardsim::fit_support {
namespace {

/// Half of the rows belong to one tenant. The candidate keys are tenant, room and their pair.
std::string skewed_room_log() {
  return table_text("time,op,tenant,room", 400, [](int i) {
    return fmt::format("{},{},t{},r{}", i, i % 5 == 0 ? "insert" : "select",
                       i % 2 == 0 ? 0 : i % 31, i % 53);
  });
}

/// One candidate key, whose largest value has 30% of the requests.
std::string large_tenant_counts() {
  return table_text("tenant,requests", 71,
                    [](int i) { return fmt::format("t{},{}", i, i == 0 ? 30'000 : 1'000); });
}

ConfigFile read_fitted_config() {
  return config_from_text(read_entire_file("fitted.json"), "fitted.json", {}, built_in());
}

TEST(FitProduct, TableDefaultsToVitessAndSaysSo) {
  const InFreshFolder folder{"fit_product_default"};
  EXPECT_TRUE(shows(fit_text(large_tenant_counts()),
                    {"vitess (default); --product chooses", "system table, 6 shards"}));
  EXPECT_EQ(fitted_json()["product"], "vitess");
  EXPECT_TRUE(shows(fit_text(large_tenant_counts(), {"--quiet"}), {"product vitess"}));
}

TEST(FitProduct, GenericNamesNoProduct) {
  const InFreshFolder folder{"fit_product_generic"};
  EXPECT_TRUE(shows(fit_text(large_tenant_counts(), {"--product", "generic"}), {"table, 6 nodes"}));
  EXPECT_FALSE(fitted_json().contains("product"));
  EXPECT_EQ(fitted_json()["cluster"]["nodes"], 6);
}

TEST(FitProduct, NodesOptionCountsShardsWhereTheyAreReplicaSets) {
  const InFreshFolder folder{"fit_product_nodes"};
  const auto nodes = [](const std::string& product, const std::string& count) {
    EXPECT_TRUE(shows(
        fit_text(large_tenant_counts(), {"--product", product, "--nodes", count, "--rate", "1k/s"}),
        {"Wrote"}));
    return read_fitted_config().scenario(0).cluster.nodes;
  };
  EXPECT_EQ(nodes("vitess", "1"), 3U);
  EXPECT_EQ(nodes("mongodb", "7"), 21U);
  EXPECT_EQ(nodes("cassandra", "7"), 7U);
}

TEST(FitProduct, PinsTheLargestTenantToWholeReplicaSets) {
  const InFreshFolder folder{"fit_product_pin"};
  fit_text(large_tenant_counts(), {"--product", "citus", "--nodes", "7", "--rate", "1k/s"});
  EXPECT_EQ(fitted_json()["sweep"]["list"][2]["/table/pin"]["nodes"], 2 * 3);
}

TEST(FitProduct, ClusterOfFewNodesGetsAsManyReplicas) {
  const InFreshFolder folder{"fit_few_nodes"};
  fit_text(skewed_room_log(), {"--product", "cassandra", "--nodes", "2", "--rate", "100/s"});
  EXPECT_EQ(fitted_json()["store"]["replication"]["replicas"], 2);
}

TEST(FitProduct, OmitsTheKeysThatTheProductCannotExpress) {
  const InFreshFolder folder{"fit_product_keys"};
  for (const DatabaseProduct& product : database_products()) {
    const std::string name{product.name};
    if (product.refused_systems.contains("table")) continue;
    const std::string screen =
        fit_text(skewed_room_log(), {"--system", "table", "--product", name, "--rate", "1k/s"});
    ASSERT_TRUE(shows(screen, {"Wrote"})) << name;
    const bool has_pairs = product.keys.why_one_hashed_column.empty();
    EXPECT_EQ(fitted_json()["sweep"]["grid"]["/table/shard_key"].size(), has_pairs ? 3U : 2U);
    EXPECT_NE(static_cast<bool>(shows(screen, {"Omitted tenant + room: "})), has_pairs) << name;
  }
}

TEST(FitProduct, RateDoesNotOverloadTheMostLoadedNodeOfAnyKey) {
  const InFreshFolder folder{"fit_product_rate"};
  fit_text(skewed_room_log(), {"--system", "table", "--nodes", "12"});
  const ConfigFile config = read_fitted_config();
  double highest = 0;
  for (std::size_t i = 0; i < config.points.size(); ++i)
    highest = std::max(highest, estimate_run_cost(config.scenario(i)).pilot.max_utilization());
  EXPECT_NEAR(highest, 0.6, 0.1);
}

TEST(FitProduct, OtherSystemsNameAProductOnlyIfAsked) {
  const InFreshFolder folder{"fit_product_other"};
  fit_text(large_tenant_counts(), {"--system", "kv_store"});
  EXPECT_FALSE(fitted_json().contains("product"));
  fit_text(large_tenant_counts(), {"--system", "kv_store", "--product", "redis_cluster"});
  EXPECT_EQ(fitted_json()["product"], "redis_cluster");
  EXPECT_EQ(read_fitted_config().scenario(0).cluster.nodes, 6U * 2);
}

TEST(FitProduct, RejectsProductsThatDoNotApply) {
  const InFreshFolder folder{"fit_product_errors"};
  EXPECT_TRUE(shows(fit_text(large_tenant_counts(), {"--product", "mongo"}),
                    {"--product: there is no \"mongo\"", "mongodb"}));
  EXPECT_TRUE(shows(fit_text(large_tenant_counts(), {"--product", "citus", "--costs"}),
                    {"--product: calibration models one server"}));
  EXPECT_TRUE(shows(fit_text(skewed_room_log(), {"--product", "redis_cluster", "--system",
                                                 "analytics", "--key", "tenant"}),
                    {"--product: redis_cluster can't run the system analytics"}));
  EXPECT_FALSE(std::filesystem::exists("fitted.json"));
}

}  // namespace
}  // namespace shardsim::fit_support
