// Goal: the search finds the designs that are known for an application and three benchmarks, and
// their shares of distributed calls equal closed forms. Method: routing alone; nothing is random.
#include <gtest/gtest.h>

#include <cmath>
#include <set>
#include <string>
#include <vector>

#include "advisor/plan_search/plan_description.h"
#include "advisor/plan_search/plan_score.h"
#include "tests/advisor/plan_search/schemas.h"

namespace shardsim::plan_tests {
namespace {

Json best_plan_json(const Json& table, const PlanTarget& target) {
  const TestSchema schema{table};
  return schema.json_of(search_schema_plans(*schema, target)[0].plan);
}

TEST(PlanSearch, HelpdeskIsShardedByOrganizationAlthoughItsTenantTablesAreSmall) {
  for (const std::uint32_t shards : {1U, 2U, 4U, 8U, 16U, 32U}) {
    EXPECT_EQ(best_plan_json(helpdesk(), {shards, 32, false}), helpdesk_plan()) << shards;
  }
}

TEST(PlanSearch, PlansHaveUniqueNamesAscendingScoresAndEndWithTheNaiveOne) {
  const TestSchema schema{helpdesk()};
  const std::vector<NamedPlan> plans = search_schema_plans(*schema, kVitess);
  ASSERT_GE(plans.size(), 4U);
  ASSERT_LE(plans.size(), 6U);
  EXPECT_EQ(plans[0].name, "by organization_id with lookups");
  EXPECT_EQ(schema.json_of(plans[0].plan)["users"]["lookups"], Json::array({"email"}));
  EXPECT_EQ(plans.back().name, "by primary key");
  EXPECT_EQ(plans.back().plan, schema->naive_plan());
  std::set<std::string> names;
  double score = 0;
  for (const NamedPlan& found : plans) {
    names.insert(found.name);
    const double own = plan_score(*schema, found.plan, kVitess);
    EXPECT_GE(own, score - 1e-9) << found.name;
    score = own;
  }
  EXPECT_EQ(names.size(), plans.size());
  EXPECT_TRUE(names.contains("by organization_id"));
  EXPECT_TRUE(names.contains("by ticket_id with lookups") || names.contains("by ticket_id"));
}

TEST(PlanSearch, PlanSettingSelectsThePlan) {
  const TestSchema schema{helpdesk()};
  for (const NamedPlan& found : search_schema_plans(*schema, kVitess)) {
    Json table = helpdesk();
    table["plan"] = schema.json_of(found.plan);
    EXPECT_EQ(*TestSchema{table}->configured_plan(), found.plan) << found.name;
  }
}

TEST(PlanSearch, TenantWithMostOfTheRowsLosesAgainstAFinerKey) {
  Json table = helpdesk();
  table["tables"]["tickets"]["columns"]["organization_id"]["distribution"]["measured"]["hottest"][0]
       ["share"] = 0.7;
  const TestSchema schema{table};
  const std::vector<NamedPlan> plans = search_schema_plans(*schema, {8, 8, false});
  EXPECT_EQ(plans[0].name, "by ticket_id");
  EXPECT_EQ(schema.json_of(plans[0].plan)["organizations"], "reference");
  EXPECT_EQ(std::ranges::count(plans, "by organization_id", &NamedPlan::name), 1);
}

TEST(PlanSearch, TablesWithoutStatementsJoinAFamilyOrAreReplicatedIfSmall) {
  const Json plan = best_plan_json(patched(helpdesk(), R"({"tables": {
    "previews": { "rows": 10, "columns": { "id": "unique", "file_id": "unique" }, "primary_key": ["id"],
                  "foreign_keys": [{ "columns": ["file_id"], "table": "files" }] },
    "files": { "rows": "100k", "columns": { "id": "unique", "comment_id": "unique" }, "primary_key": ["id"],
               "foreign_keys": [{ "columns": ["comment_id"], "table": "comments" }] },
    "invoices": { "rows": 10, "columns": { "id": "unique", "payer": "unique" }, "primary_key": ["id"],
                  "foreign_keys": [{ "columns": ["payer"], "table": "organizations" }] },
    "countries": { "rows": 200, "columns": { "id": "unique" }, "primary_key": ["id"] },
    "archive": { "columns": { "id": "unique" }, "primary_key": ["id"] },
    "dump": {} }})"),
                                   kCitus);
  EXPECT_EQ(plan["files"]["through"], "comment_id");
  EXPECT_EQ(plan["previews"]["through"], "file_id");
  EXPECT_EQ(plan["invoices"]["shard_key"], "payer");
  EXPECT_EQ(plan["countries"], "reference");
  EXPECT_EQ(plan["archive"]["shard_key"], "id");
  EXPECT_EQ(plan["dump"], "single_shard");
}

TEST(PlanSearch, OftenWrittenSmallTableIsNotReplicated) {
  const Json plan = best_plan_json(patched(helpdesk(), R"({"statements": {"count_use": {
    "calls": 3000, "tables": [{"table": "plans", "update": true, "where": {"id": "$1"}}]}}})"),
                                   kCitus);
  EXPECT_NE(plan["plans"], "reference");
}

TEST(PlanSearch, UnwrittenTableIsReplicatedIfThatAvoidsARefusal) {
  const TestSchema schema{Json::parse(R"({
    "tables": {
      "alarms": {"primary_key": ["id"],
                 "columns": {"id": "unique", "meter_id": {"distinct": 5000}, "code": {"distinct": 900}}},
      "kinds": {"primary_key": ["code"], "columns": {"code": "unique"}}},
    "statements": {
      "raise": {"calls": 90, "tables": [{"table": "alarms", "insert": true, "where": {"meter_id": "$1"}}]},
      "list": {"calls": 10, "tables": [{"table": "alarms", "where": {"meter_id": "$1", "code": "c"}},
                                       {"table": "kinds", "where": {"code": "c"}}]}}})")};
  const Json plan =
      schema.json_of(search_schema_plans(*schema, target_of_product("citus"))[0].plan);
  EXPECT_EQ(plan["kinds"], "reference");
  EXPECT_EQ(plan["alarms"]["shard_key"], "meter_id");
}

TEST(PlanSearch, UnrelatedTablesFormASecondFamily) {
  const TestSchema schema{patched(helpdesk(), R"({
    "tables": {"pages": {"columns": {"id": "unique", "site_id": {"distinct": 5000}}, "primary_key": ["id"]}},
    "statements": {"site": {"calls": 5000, "tables": [{"table": "pages", "where": {"site_id": "$1"}}]}}})")};
  const NamedPlan best = search_schema_plans(*schema, {8, 8, false})[0];
  EXPECT_EQ(schema.json_of(best.plan)["pages"]["shard_key"], "site_id");
  EXPECT_EQ(schema.json_of(best.plan)["comments"]["through"], "ticket_id");
}

/// It takes ranges: hashing would give some shard five warehouses.
const PlanTarget kWarehousePerShard{.shards = 800, .scatter_subrequests = 800, .keeps_order = true};

TEST(Benchmarks, TpccIsShardedByWarehouseWithItemReplicated) {
  const Json known = Json::parse(R"({"warehouse": {"shard_key": "w_id"},
    "district": {"shard_key": "d_w_id"}, "customer": {"shard_key": "c_w_id"},
    "history": {"shard_key": "h_w_id"}, "orders": {"shard_key": "o_w_id"},
    "new_order": {"shard_key": "no_w_id"}, "order_line": {"shard_key": "ol_w_id"},
    "item": "reference", "stock": {"shard_key": "s_w_id"}})");
  const TestSchema schema{scenario_table("tpcc")};
  for (const PlanTarget& target : {kCitus, kVitess, kWarehousePerShard}) {
    const NamedPlan best = search_schema_plans(*schema, target)[0];
    EXPECT_EQ(best.name, "by w_id");
    EXPECT_EQ(schema.json_of(best.plan), known) << target.shards;
  }
}

TEST(Benchmarks, TpccHas10Point7PercentDistributedAtOneWarehousePerShard) {
  const TestSchema schema{scenario_table("tpcc")};
  const PlanTarget& target = kWarehousePerShard;
  const CallShares reach =
      describe_schema_plan(*schema, search_schema_plans(*schema, target)[0].plan, target).reach;
  double remote_orders = 0;
  for (int lines = 5; lines <= 15; ++lines) remote_orders += (1 - std::pow(0.99, lines)) / 11;
  EXPECT_NEAR(reach.distributed, 0.45 * remote_orders + 0.43 * 0.15, 1e-12);
  EXPECT_NEAR(reach.distributed, 0.107, 0.0005);
  EXPECT_EQ(reach.scatter_gather, 0);
}

TEST(Benchmarks, TatpIsShardedBySubscriberAndScatters18PercentWithoutALookupIndex) {
  const TestSchema schema{scenario_table("tatp")};
  const NamedPlan plain = search_schema_plans(*schema, kCitus)[0];
  for (const Json& table : schema.json_of(plain.plan)) EXPECT_EQ(table["shard_key"], "s_id");
  EXPECT_NEAR(describe_schema_plan(*schema, plain.plan, kCitus).reach.scatter_gather, 0.18, 1e-12);
  const NamedPlan indexed = search_schema_plans(*schema, kVitess)[0];
  EXPECT_EQ(indexed.name, "by s_id with lookups");
  EXPECT_NEAR(describe_schema_plan(*schema, indexed.plan, kVitess).reach.single_shard, 1, 1e-12);
}

TEST(Benchmarks, SmallBankDistributesTheTransactionsWhoseTwoCustomersAreApart) {
  const TestSchema schema{scenario_table("smallbank")};
  for (const std::uint32_t n : {4U, 8U, 50U}) {
    const NamedPlan best = search_schema_plans(*schema, {n, n})[0];
    EXPECT_EQ(best.name, "by custid with lookups") << n;
    EXPECT_NEAR(describe_schema_plan(*schema, best.plan, {n, n}).reach.distributed,
                0.4 * (1 - 1.0 / n), 1e-12);
  }
}

}  // namespace
}  // namespace shardsim::plan_tests
