// Goal: a statement gets the route that its SQL implies, `fit` names what it approximates,
// and the rules refuse what a real Citus refused.
// Method: each case of routes.txt is fitted and routed under one plan. Nothing is random.
#include <map>

#include "advisor/plan_search/plan_description.h"
#include "tests/advisor/plan_search/schemas.h"
#include "tests/advisor/sql/sql_support.h"
#include "tests/support/paths.h"

namespace shardsim::sql_support {
namespace {

using SqlRoutes = SqlFit;
using RouteCase = std::map<std::string, std::string>;

constexpr const char* kRouteSchema = R"(
CREATE TABLE shops (id int PRIMARY KEY, name text, seen timestamptz);
CREATE TABLE buyers (id int PRIMARY KEY, name text);
CREATE TABLE skus (id int PRIMARY KEY, name text, sold int);
CREATE TABLE settings (id int PRIMARY KEY, name text);
CREATE TABLE orders (id serial PRIMARY KEY, shop_id int NOT NULL REFERENCES shops,
  buyer_id int REFERENCES buyers, parent_id int,
  code text UNIQUE, status text, total int, seen timestamptz, placed timestamp, due date);
CREATE TABLE lines (id serial PRIMARY KEY, shop_id int NOT NULL REFERENCES shops,
  order_id int REFERENCES orders, sku_id int REFERENCES skus, qty int);
CREATE TABLE notes (id serial PRIMARY KEY, order_id int NOT NULL REFERENCES orders, body text);
)";
constexpr const char* kRoutePlan = R"({
  "shops": {"shard_key": "id"}, "buyers": {"shard_key": "id"}, "skus": "reference",
  "settings": "single_shard", "orders": {"shard_key": "shop_id"}, "lines": {"shard_key": "shop_id"},
  "notes": {"through": "order_id"}})";

std::vector<RouteCase> read_route_cases() {
  std::vector<RouteCase> cases;
  std::ifstream file{source_path("tests/advisor/sql/routes.txt")};
  for (std::string line; std::getline(file, line);) {
    if (line.empty() || line[0] == '#') continue;
    if (line.starts_with("case")) cases.emplace_back();
    const std::size_t bar = line.find(" | ");
    cases.back()[line.substr(0, bar)] = line.substr(bar + 3);
  }
  return cases;
}

ShardingPlan fitted_plan_on(const std::string& product) {
  auto table = plan_tests::Json::parse(read_entire_file("app.json"))["table"];
  table["plan"] = plan_tests::Json::parse(kRoutePlan);
  const plan_tests::TestSchema schema{table};
  return describe_schema_plan(*schema, *schema->configured_plan(),
                              plan_tests::target_of_product(product, false));
}

std::string route_of_fitted_call() {
  const PlannedCall call = fitted_plan_on("citus").calls.at(0);
  const std::string name = call.reach.scatter_gather > 0 ? "scatter_gather"
                           : call.reach.distributed > 0  ? "distributed"
                                                         : "single_shard";
  return name + (call.has_cross_shard_join ? " + join" : "");
}

TEST_F(SqlRoutes, EachCaseHasItsRouteAndApproximation) {
  std::vector<RouteCase> cases = read_route_cases();
  ASSERT_GT(cases.size(), 100U);
  for (RouteCase& own : cases) {
    SCOPED_TRACE(own["case"]);
    const std::string screen = fit({kRouteSchema, own["sql"]});
    ASSERT_TRUE(wrote_config()) << screen;
    EXPECT_EQ(route_of_fitted_call(), own["route"]);
    EXPECT_TRUE(
        shows(screen, {own["approximated"].empty() ? "Understood 100%" : "Approximated 100%",
                       own["approximated"]}));
  }
}

// transformWindow() in Vitess's planner: a window on several shards must be partitioned by a
// vindex.
TEST_F(SqlRoutes, VitessRefusesAWindowThatSpansShards) {
  for (const auto& [sql, is_refused] : std::map<std::string, bool>{
           {"SELECT rank() OVER (ORDER BY total) FROM orders", true},
           {"SELECT rank() OVER w FROM orders WINDOW w AS (PARTITION BY status)", true},
           {"SELECT rank() OVER (PARTITION BY shop_id), sum(total) OVER () FROM orders", true},
           {"SELECT rank() OVER (ORDER BY total) FROM orders WHERE shop_id = 1", false},
           {"SELECT rank() OVER (PARTITION BY status, shop_id) FROM orders", false},
           {"SELECT rank() OVER w FROM orders WINDOW w AS (PARTITION BY shop_id)", false},
           {"SELECT rank() OVER (ORDER BY sold) FROM skus", false}}) {
    fit({kRouteSchema, sql});
    EXPECT_EQ(fitted_plan_on("vitess").unchanged_refused_share > 0, is_refused) << sql;
    EXPECT_EQ(fitted_plan_on("citus").unchanged_refused_share, 0) << sql;
  }
}

TEST_F(SqlRoutes, RefusalsAreThoseOfARealCitusAndEachHasAWorkItem) {
  std::size_t recorded = 0;
  for (RouteCase& own : read_route_cases()) {
    if (own["citus"].empty()) continue;
    ++recorded;
    SCOPED_TRACE(own["case"]);
    fit({kRouteSchema, own["sql"]});
    const ShardingPlan plan = fitted_plan_on("citus");
    const bool is_refused = own["citus"].starts_with("ERROR") || !own["wrongly refused"].empty();
    EXPECT_EQ(plan.unchanged_refused_share > 0, is_refused) << own["citus"];
    const auto must_be_done = [](const WorkItem& item) {
      return item.kind != WorkItem::Kind::table_lock &&
             item.kind <= WorkItem::Kind::statement_change && !item.statements.empty();
    };
    EXPECT_EQ(std::ranges::any_of(plan.work, must_be_done), is_refused);
    if (is_refused) continue;
    const bool differs = !own["other fan-out"].empty();
    EXPECT_EQ(plan.reach.scatter_gather > 0 || plan.calls[0].has_cross_shard_join,
              (own["citus"].contains("32") || own["route"].ends_with("join")) != differs)
        << own["citus"];
  }
  EXPECT_GE(recorded, 66U);
}

// Citus 13.2 runs the first statement with 32 tasks, and the second with one.
TEST_F(SqlRoutes, VolatileFunctionInTheSubqueryOfAnInsertIsAWorkItem) {
  for (const std::string value : {"random()", "$2::int"}) {
    fit({kRouteSchema,
         "INSERT INTO lines (shop_id, qty) SELECT n.shop, n.qty FROM (SELECT $1::int AS shop, " +
             value + " AS qty) n JOIN shops s ON s.id = n.shop"});
    const auto names_it = [](const WorkItem& item) {
      return item.problem.ends_with("volatile function");
    };
    EXPECT_EQ(std::ranges::any_of(fitted_plan_on("citus").work, names_it), value == "random()");
  }
}

TEST_F(SqlRoutes, TableWithAnAddedKeyNeedsItsOwnFilterBesideASubquery) {
  fit({kRouteSchema,
       "DELETE FROM notes WHERE order_id IN (SELECT id FROM orders WHERE shop_id = 1)"});
  EXPECT_EQ(std::ranges::count(fitted_plan_on("citus").work, WorkItem::Kind::tenant_filter,
                               &WorkItem::kind),
            1);
}

}  // namespace
}  // namespace shardsim::sql_support
