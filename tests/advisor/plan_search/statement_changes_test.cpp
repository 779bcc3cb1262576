// Goal: plans are judged after the changes that a migration makes, the products' rules decide what
// is refused, the work list is complete and possible, and users can steer the search.
// Method: variations of one schema; nothing is random.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <stdexcept>
#include <string>
#include <vector>

#include "advisor/plan_search/plan_description.h"
#include "tests/advisor/plan_search/schemas.h"

namespace shardsim::plan_tests {
namespace {

using WorkKind = WorkItem::Kind;

/// The helpdesk with only this statement, whose settings precede its tables.
ShardingPlan plan_for_statement(const std::string& tables, const std::string& settings = "",
                                const std::string& patch = "{}", const char* product = "citus") {
  Json table = planned_helpdesk(patch);
  table["statements"] =
      Json::parse(fmt::format(R"({{"s": {{{} "tables": [{}]}}}})", settings, tables));
  const TestSchema schema{table};
  return describe_schema_plan(*schema, *schema->configured_plan(), target_of_product(product));
}

/// The problem and fix of the items of a kind that list the statement.
std::string work_on_statement(const ShardingPlan& plan, WorkKind kind) {
  std::string text;
  for (const WorkItem& item : plan.work) {
    if (item.kind == kind && !item.statements.empty())
      text += item.problem + ": " + item.fix + "\n";
  }
  return text;
}

::testing::AssertionResult mentions(const std::string& text, const std::string& part) {
  return text.contains(part)
             ? ::testing::AssertionSuccess()
             : ::testing::AssertionFailure() << '"' << text << "\" lacks \"" << part << '"';
}

/// The helpdesk as an ORM uses it: only its lists name the organization.
Json helpdesk_with_orm(const std::string& patch = "{}") {
  Json table = helpdesk();
  table["statements"] = Json::parse(R"({
    "ticket": { "calls": 40, "tables": [{ "table": "tickets", "where": { "id": "$1" } }] },
    "thread": { "calls": 30, "tables": [{ "table": "comments", "where": { "ticket_id": "$1" }, "rows": 3 }] },
    "user": { "calls": 20, "tables": [{ "table": "users", "where": { "id": "$1" } }] },
    "inbox": { "calls": 10, "tables": [{ "table": "tickets", "where": { "organization_id": "$1" }, "rows": 20 }] } })");
  return patched(table, patch);
}

Json best_plan_of(const Json& table, const PlanTarget& target = target_of_product("citus")) {
  const TestSchema schema{table};
  return schema.json_of(search_schema_plans(*schema, target).at(0).plan);
}

constexpr const char* kTicketById = R"({"table": "tickets", "where": {"id": "$1"}})";
constexpr const char* kUserByEmail = R"({"table": "users", "where": {"email": "$1"}})";
constexpr const char* kTicketsWithAssignees = R"(
    {"table": "tickets", "where": {"organization_id": "$1", "assignee_id": "u"}, "rows": 9},
    {"table": "users", "where": {"id": "u"}})";

TEST(TenantRule, PrimaryKeyForeignKeyAndListCanBeGivenTheTenant) {
  for (const char* tables : {kTicketById, R"({"table": "comments", "where": {"ticket_id": "$1"}})",
                             R"({"table": "tickets", "where": {"assignee_id": "$1"}})",
                             R"({"table": "comments", "in": "ticket_id", "rows": 30})"}) {
    const ShardingPlan plan = plan_for_statement(tables);
    EXPECT_EQ(plan.reach.single_shard, 1) << tables;
    EXPECT_EQ(plan.unchanged_reach.scatter_gather, 1) << tables;
    EXPECT_EQ(plan.changed_statements, 1U) << tables;
    EXPECT_TRUE(mentions(work_on_statement(plan, WorkKind::tenant_filter), "on organization_id"));
    EXPECT_EQ(plan.assumptions.size(), 1U);
  }
}

TEST(TenantRule, LoginReportAndReferenceToAnotherFamilyCannot) {
  for (const char* tables : {kUserByEmail, R"({"table": "tickets", "aggregate": true})",
                             R"({"table": "organizations", "where": {"plan_id": "$1"}})"}) {
    const ShardingPlan plan = plan_for_statement(tables);
    EXPECT_EQ(plan.reach.scatter_gather, 1) << tables;
    EXPECT_EQ(plan.changed_statements, 0U) << tables;
  }
}

TEST(TenantRule, StatementOverridesItInBothDirections) {
  EXPECT_EQ(plan_for_statement(kUserByEmail, R"("knows_tenant": true,)").reach.single_shard, 1);
  EXPECT_EQ(plan_for_statement(kTicketById, R"("knows_tenant": false,)").reach.scatter_gather, 1);
}

TEST(TenantRule, StatusIsNoTenant) {
  const ShardingPlan plan =
      plan_for_statement(kTicketById, "", R"({"plan": {"tickets": {"shard_key": "status"}}})");
  EXPECT_EQ(plan.changed_statements, 0U);
}

TEST(TenantRule, RowThatLinksTwoTenantsDoesNotHaveThatOfItsParent) {
  const ShardingPlan plan =
      plan_for_statement(R"({"table": "watchers", "where": {"ticket_id": "$1"}})", "", R"({
    "tables": {"watchers": {"columns": {"organization_id": {"distinct": 2000}, "ticket_id": {"distinct": 9000}},
      "primary_key": ["organization_id", "ticket_id"],
      "foreign_keys": [{"columns": ["ticket_id"], "table": "tickets"},
                       {"columns": ["organization_id"], "table": "organizations"}]}},
    "plan": {"watchers": {"shard_key": "organization_id"}}})");
  EXPECT_EQ(plan.reach.scatter_gather, 1);
}

TEST(TenantRule, StatementsOfATransactionShareTheTenant) {
  Json table = helpdesk_with_orm(R"({"transactions": {"page": {"calls": 1e9, "steps": [
    {"statement": "inbox"}, {"statement": "user"}, {"statement": "thread", "repeat": [1, 4]}]}}})");
  table["plan"] = helpdesk_plan();
  const TestSchema schema{table};
  const ShardingPlan plan =
      describe_schema_plan(*schema, *schema->configured_plan(), target_of_product("citus"));
  EXPECT_EQ(plan.calls.at(0).reach.single_shard, 1);
}

TEST(StatementWork, MissingColumnListsItsInserts) {
  const ShardingPlan plan =
      plan_for_statement(R"({"table": "comments", "insert": true, "where": {"ticket_id": "$1"}})",
                         R"("sql": "INSERT",)");
  const WorkItem& item = plan.work.at(0);
  EXPECT_EQ(item.kind, WorkKind::missing_key_column);
  EXPECT_TRUE(mentions(item.fix, "from tickets through ticket_id"));
  EXPECT_EQ(item.statements.at(0).sql, "INSERT");
  EXPECT_EQ(plan.unchanged_refused_share, 1);
  EXPECT_EQ(plan.refused_share, 0);
}

TEST(StatementWork, JoinWithinAFamilyGetsTheKeyWhichOnlyCitusRequires) {
  const ShardingPlan citus = plan_for_statement(kTicketsWithAssignees);
  EXPECT_EQ(citus.reach.single_shard, 1);
  EXPECT_TRUE(mentions(work_on_statement(citus, WorkKind::statement_change),
                       "add organization_id to each join"));
  const ShardingPlan vitess = plan_for_statement(kTicketsWithAssignees, "", "{}", "vitess");
  EXPECT_EQ(vitess.unchanged_refused_share, 0);
  EXPECT_TRUE(mentions(work_on_statement(vitess, WorkKind::tenant_filter), "to each join"));
}

TEST(StatementWork, JoinOfTwoFamiliesStaysRefusedByCitusAndComesFirst) {
  constexpr const char* kUsersApart = R"({"plan": {"users": {"shard_key": "id"}}})";
  const ShardingPlan citus = plan_for_statement(kTicketsWithAssignees, "", kUsersApart);
  EXPECT_EQ(citus.refused_share, 1);
  EXPECT_EQ(citus.work.at(0).kind, WorkKind::refused_statement);
  EXPECT_TRUE(mentions(citus.work.at(0).fix, "citus.enable_repartition_joins"));
  const ShardingPlan vitess = plan_for_statement(kTicketsWithAssignees, "", kUsersApart, "vitess");
  EXPECT_EQ(vitess.refused_share, 0);
  EXPECT_TRUE(mentions(work_on_statement(vitess, WorkKind::expensive_statement),
                       "copy the columns that it needs from users into tickets"));
}

// On Citus 13.2, a second such DELETE waits for the first, unless both have that setting.
TEST(StatementWork, CleanupThatLocksItsTableComesFirstWithTheSettingThatLiftsTheLock) {
  constexpr const char* kCleanup = R"({"table": "tickets", "update": true, "delete": true})";
  const WorkItem first = plan_for_statement(kCleanup).work.at(0);
  EXPECT_EQ(first.kind, WorkKind::table_lock);
  EXPECT_TRUE(mentions(first.fix, "citus.enable_deadlock_prevention = off"));
  EXPECT_EQ(
      work_on_statement(plan_for_statement(kCleanup, "", "{}", "vitess"), WorkKind::table_lock),
      "");
  Json table = planned_helpdesk();
  table["statements"] = Json::parse(fmt::format(R"({{"s": {{"tables": [{}]}}}})", kCleanup));
  const TestSchema schema{table};
  for (const bool is_changed : {false, true}) {
    EXPECT_EQ(route_call(*schema, *schema->configured_plan(), schema->calls()[0],
                         target_of_product("citus", is_changed))
                  .locks_table(),
              !is_changed);
  }
}

TEST(PlanSearch, MinorTableGetsNoFamilyOfItsOwn) {
  const auto role = [](double calls) {
    return best_plan_of(helpdesk_with_orm(fmt::format(R"({{
      "tables": {{"flags": {{"rows": 301, "columns": {{"name": "unique"}}, "primary_key": ["name"]}}}},
      "statements": {{"flag": {{"calls": {},
        "tables": [{{"table": "flags", "update": true, "where": {{"name": "$1"}}}}]}}}}}})",
                                                      calls)))["flags"];
  };
  EXPECT_EQ(role(0.1), "single_shard");
  EXPECT_TRUE(role(20).contains("shard_key"));
}

TEST(StatementWork, UpsertOnALostConstraintCannotBeMendedByAddingTheKey) {
  constexpr const char* kByEmail =
      R"({"table": "users", "insert": true, "upsert": true, "conflict": ["email"], "where": {"email": "$1"}})";
  EXPECT_EQ(plan_for_statement(kByEmail).refused_share, 0);
  const ShardingPlan plan =
      plan_for_statement(kByEmail, "", R"({"plan": {"users": {"shard_key": "id"}}})");
  EXPECT_EQ(plan.refused_share, 1);
  EXPECT_TRUE(mentions(plan.work.at(0).fix, "distributed by email"));
}

TEST(StatementWork, NaturalPrimaryKeyIsListedLikeAUniqueConstraint) {
  const ShardingPlan plan =
      plan_for_statement(kTicketById, "", R"({"tables": {"users": {"primary_key": ["email"],
    "unique": [{"columns": ["id"]}]}, "tickets": {"foreign_keys": []}}})");
  EXPECT_TRUE(std::ranges::any_of(plan.work, [](const WorkItem& item) {
    return item.problem.starts_with("PRIMARY KEY (email) cannot hold");
  }));
}

TEST(StatementWork, PrimaryKeyOnAnExpressionIsJustAnotherConstraint) {
  const ShardingPlan plan = plan_for_statement(kTicketById, "", R"json({"tables": {"comments":
    {"primary_key": [], "constraints": ["PRIMARY KEY (lower(x))"]}}})json");
  EXPECT_EQ(plan.tables.at(0).other_constraints.size(), 1U);
}

TEST(StatementWork, ListIsNeverToldToFilterOnItsPrimaryKey) {
  const ShardingPlan plan =
      plan_for_statement(R"({"table": "tickets", "where": {"organization_id": "$1"}, "rows": 20})",
                         "", R"({"plan": {"tickets": {"shard_key": "id"}}})");
  const std::string work = work_on_statement(plan, WorkKind::expensive_statement);
  EXPECT_TRUE(mentions(work, "scatter-gather on tickets"));
  EXPECT_FALSE(mentions(work, "filter"));
}

TEST(StatementWork, OffersALookupIndexOnlyIfTheProductHasThem) {
  const auto advice = [](const char* product) {
    return work_on_statement(plan_for_statement(kUserByEmail, "", "{}", product),
                             WorkKind::expensive_statement);
  };
  EXPECT_TRUE(mentions(advice("vitess"), "add a lookup index on users.email"));
  EXPECT_TRUE(mentions(advice("citus"), "first read organization_id from a new table"));
}

TEST(StatementWork, ListsEveryStatementThatBreaks) {
  Json table = planned_helpdesk();
  for (int i = 0; i < 40; ++i) {
    table["statements"][fmt::format("lock{}", i)] = Json::parse(
        R"({"tables": [{"table": "users", "update": true, "lock": "update", "where": {"email": "$1"}}]})");
  }
  const TestSchema schema{table};
  const ShardingPlan plan =
      describe_schema_plan(*schema, *schema->configured_plan(), target_of_product("citus"));
  EXPECT_EQ(plan.work.at(0).statements.size(), 40U);
}

TEST(StatementWork, ReferenceUpdateAfterAMultiShardWriteNeedsSequentialMode) {
  const auto work_in_order = [](const char* first, const char* second) {
    Json table = planned_helpdesk(R"({"statements": {
      "all": {"tables": [{"table": "organizations", "update": true, "rows": 100}]},
      "price": {"tables": [{"table": "plans", "update": true, "where": {"id": "$1"}}]}}})");
    table["transactions"]["t"]["steps"] = {{{"statement", first}}, {{"statement", second}}};
    const TestSchema schema{table};
    return work_on_statement(
        describe_schema_plan(*schema, *schema->configured_plan(), target_of_product("citus")),
        WorkKind::statement_change);
  };
  EXPECT_TRUE(mentions(work_in_order("all", "price"), "citus.multi_shard_modify_mode"));
  EXPECT_FALSE(mentions(work_in_order("price", "all"), "citus.multi_shard_modify_mode"));
}

TEST(StatementWork, VitessLosesTheAtomicityOfAWriteOnTwoShards) {
  constexpr const char* kTwoTenants = R"(
    {"table": "organizations", "update": true, "in": "id", "list_length": 2, "rows": 2})";
  EXPECT_TRUE(mentions(work_on_statement(plan_for_statement(kTwoTenants, "", "{}", "vitess"),
                                         WorkKind::lost_guarantee),
                       "not atomic"));
  EXPECT_EQ(work_on_statement(plan_for_statement(kTwoTenants), WorkKind::lost_guarantee), "");
}

TEST(SearchAfterChanges, FindsTheTenantOfAnOrmApplication) {
  EXPECT_EQ(best_plan_of(helpdesk_with_orm()), helpdesk_plan());
  EXPECT_NE(best_plan_of(helpdesk_with_orm(), target_of_product("citus", false)), helpdesk_plan());
}

TEST(SearchAfterChanges, DominantTenantLosesAgainstAFinerKey) {
  const Json table =
      helpdesk_with_orm(R"({"statements": {"inbox": {"calls": 3}}, "tables": {"tickets":
    {"columns": {"organization_id": {"distribution": {"measured": {"hottest": [{"share": 0.7}]}}}}}}})");
  EXPECT_EQ(best_plan_of(table)["tickets"]["shard_key"], "id");
}

TEST(SearchAfterChanges, AvoidsAReferenceTableThatCitusLocksForEachUpdate) {
  const Json table = helpdesk_with_orm(R"({"statements": {
    "plan": {"calls": 50, "tables": [{"table": "plans", "where": {"id": "$1"}}]},
    "price": {"calls": 1, "tables": [{"table": "plans", "update": true, "where": {"id": "$1"}}]}}})");
  EXPECT_NE(best_plan_of(table)["plans"], "reference");
  EXPECT_EQ(best_plan_of(table, target_of_product("vitess"))["plans"], "reference");
}

TEST(SearchAfterChanges, LeavesAJobQueueWholeSoThatCitusCanLockItsRows) {
  const Json table = helpdesk_with_orm(R"({
    "tables": {"jobs": {"rows": "1M", "columns": {"id": "unique"}, "primary_key": ["id"]}},
    "statements": {"claim": {"calls": 1, "tables": [
      {"table": "jobs", "update": true, "lock": "update", "skip_locked": true}]}}})");
  EXPECT_EQ(best_plan_of(table)["jobs"], "single_shard");
}

TEST(SearchAfterChanges, CockroachDbFindsRowsByAGlobalIndexAndKeepsUniqueness) {
  const TestSchema schema{helpdesk()};
  const PlanTarget target = target_of_product("cockroachdb");
  for (const NamedPlan& found : search_schema_plans(*schema, target)) {
    const ShardingPlan plan = describe_schema_plan(*schema, found.plan, target);
    EXPECT_EQ(plan.calls.back().reach.scatter_gather, 0) << found.name;  // the login
    EXPECT_EQ(std::ranges::count(plan.work, WorkKind::unique_constraint, &WorkItem::kind), 0);
    Json written = helpdesk();
    written["plan"] = schema.json_of(found.plan);
    EXPECT_EQ(*TestSchema{written}->configured_plan(), found.plan) << found.name;
  }
}

TEST(SteeredSearch, EveryPlanHasTheNamedKeyAndTheFixedTables) {
  const TestSchema schema{helpdesk_with_orm(
      R"({"search": {"key": "ticket_id", "tables": {"organizations": "single_shard"}}})")};
  for (const NamedPlan& found : search_schema_plans(*schema, target_of_product("citus"))) {
    const Json plan = schema.json_of(found.plan);
    EXPECT_EQ(plan["tickets"]["shard_key"], "id") << found.name;
    EXPECT_EQ(plan["comments"]["shard_key"], "ticket_id") << found.name;
    EXPECT_EQ(plan["organizations"], "single_shard") << found.name;
  }
}

TEST(SteeredSearch, SearchesTheTablesThatAreNotFixed) {
  Json expected = helpdesk_plan();
  expected["users"] = "reference";
  EXPECT_EQ(best_plan_of(helpdesk_with_orm(R"({"search": {"tables": {"users": "reference"}}})")),
            expected);
}

TEST(SteeredSearch, SaysWhyATableWithNullsDoesNotTakeTheNamedKey) {
  const TestSchema schema{helpdesk_with_orm(R"({"search": {"key": "organization_id"},
    "tables": {"users": {"columns": {"organization_id": {"null_share": 0.1}}}}})")};
  const PlanTarget target = target_of_product("citus");
  const ShardingPlan plan =
      describe_schema_plan(*schema, search_schema_plans(*schema, target).at(0).plan, target);
  EXPECT_TRUE(mentions(plan.assumptions.back(), "users.organization_id has NULLs"));
}

TEST(SteeredSearch, RefusesWhatNoPlanCanHave) {
  for (const char* search :
       {R"({"key": "nobody"})", R"({"tables": {"nothing": "reference"}})",
        R"({"tables": {"users": {"sort_key": ["email"]}}})",
        R"({"tables": {"comments": {"through": "ticket_id"}, "tickets": "reference"}})"}) {
    EXPECT_THROW(TestSchema{helpdesk_with_orm(fmt::format(R"({{"search": {}}})", search))},
                 std::runtime_error)
        << search;
  }
}

}  // namespace
}  // namespace shardsim::plan_tests
