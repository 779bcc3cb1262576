// Goal: the Citus DDL of a plan is in a valid order and keeps users' names as names, and the
// VSchema has what Vitess requires. Method: plans written out here; nothing is random.
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <sstream>
#include <string>
#include <vector>

#include "sim/tools/plan/citus_ddl.h"
#include "sim/tools/plan/postgres_text.h"
#include "sim/tools/plan/vitess_vschema.h"

namespace shardsim {
namespace {

PlannedTable table_with_id(const std::string& name, TableRole role, const std::string& key = "") {
  return {
      .name = name,
      .identifier = {name},
      .role = role,
      .shard_key = key,
      .shard_key_type = "bigint",
      .unique_constraints = {{.columns = {"id"}, .is_primary_key = true, .holds = key == "id"}}};
}

PlannedForeignKey key_to(std::size_t table, const std::string& column) {
  return {.columns = {column}, .table = table, .referenced_columns = {"id"}};
}

/// Children are listed before their parents.
ShardingPlan tenant_plan() {
  ShardingPlan plan;
  plan.tables = {table_with_id("likes", TableRole::distributed, "org_id"),
                 table_with_id("comments", TableRole::distributed, "org_id"),
                 table_with_id("tickets", TableRole::distributed, "org_id"),
                 table_with_id("orgs", TableRole::distributed, "id"),
                 table_with_id("plans", TableRole::reference),
                 table_with_id("jobs", TableRole::single_shard),
                 table_with_id("events", TableRole::distributed, "id")};
  plan.tables[0].foreign_keys = {key_to(1, "comment_id")};
  plan.tables[1].foreign_keys = {key_to(2, "ticket_id")};
  plan.tables[0].key_through = plan.tables[1].key_through = 0;
  plan.tables[2].foreign_keys = {key_to(3, "org_id")};
  plan.tables[2].unique_constraints.push_back({.columns = {"token"}});
  plan.tables[2].lookup_columns = {"token", "author"};
  plan.tables[3].foreign_keys = {key_to(4, "plan_id")};
  plan.tables[5].foreign_keys = {key_to(3, "org_id")};
  plan.tables[6].family = 1;
  return plan;
}

void expect_in_order(const std::string& text, const std::vector<std::string>& parts) {
  std::size_t at = 0;
  for (const std::string& part : parts) {
    at = text.find(part, at);
    ASSERT_NE(at, text.npos) << part << " in\n" << text;
  }
}

TEST(CitusDdl, StatementsFollowTheirDependencies) {
  expect_in_order(
      citus_ddl(tenant_plan()),
      {"ALTER TABLE comments ADD COLUMN org_id bigint;", "FROM tickets AS parent",
       "ALTER TABLE likes ADD COLUMN org_id bigint;",
       "ALTER TABLE comments DROP CONSTRAINT comments_ticket_id_fkey;",
       "ALTER TABLE tickets DROP CONSTRAINT tickets_pkey;", "PRIMARY KEY (org_id, id);",
       "create_reference_table('plans')", "create_distributed_table('orgs', 'id'",
       "create_distributed_table('tickets', 'org_id'",
       "FOREIGN KEY (org_id, ticket_id) REFERENCES tickets (org_id, id);", "\n-- jobs\n"});
}

TEST(CitusDdl, KeepsTheConstraintsThatCitusSupports) {
  const std::string ddl = citus_ddl(tenant_plan());
  for (const char* kept : {"tickets_org_id_fkey", "orgs_pkey", "plans_pkey"})
    EXPECT_EQ(ddl.find(kept), ddl.npos) << kept;
}

// With the key in place, Citus 12.1 refuses to distribute orgs, which tickets refers to.
TEST(CitusDdl, RestoresAKeyToAReferenceTableAfterDistributing) {
  expect_in_order(citus_ddl(tenant_plan()),
                  {"DROP CONSTRAINT orgs_plan_id_fkey", "create_reference_table('plans')",
                   "create_distributed_table('orgs'", "ADD CONSTRAINT orgs_plan_id_fkey"});
}

TEST(CitusDdl, SaysWhatCannotHold) {
  const std::string ddl = citus_ddl(tenant_plan());
  expect_in_order(ddl, {"-- Cannot hold", "DROP CONSTRAINT jobs_org_id_fkey;",
                        "-- UNIQUE (token) of tickets cannot hold", "UNIQUE (org_id, token);",
                        "lookup index on tickets.token"});
  EXPECT_EQ(ddl.find("ADD CONSTRAINT jobs_org_id_fkey"), ddl.npos);
}

TEST(CitusDdl, EachFamilyHasItsOwnColocationGroup) {
  expect_in_order(citus_ddl(tenant_plan()), {"('likes', 'org_id', colocate_with => 'none')",
                                             "('orgs', 'id', colocate_with => 'likes')",
                                             "('events', 'id', colocate_with => 'none')"});
}

TEST(CitusDdl, WidensTheKeyTypesOfAFamily) {
  ShardingPlan plan = tenant_plan();
  plan.tables[2].shard_key_type = "int4";
  plan.tables[3].shard_key_type = "bigserial";
  const std::string ddl = citus_ddl(plan);
  expect_in_order(ddl, {"ALTER TABLE tickets ALTER COLUMN org_id TYPE bigint"});
  EXPECT_EQ(ddl.find("orgs ALTER COLUMN"), ddl.npos);
}

TEST(CitusDdl, RestoresOneKeyOfACycleAtTheEnd) {
  ShardingPlan plan;
  plan.tables = {table_with_id("a", TableRole::reference),
                 table_with_id("b", TableRole::reference)};
  plan.tables[0].foreign_keys = {key_to(1, "b_id")};
  plan.tables[1].foreign_keys = {key_to(0, "a_id")};
  expect_in_order(citus_ddl(plan), {"DROP CONSTRAINT b_a_id_fkey", "table('b')", "table('a')",
                                    "ADD CONSTRAINT b_a_id_fkey"});
}

TEST(CitusDdl, NameWithLineBreakStaysInItsComment) {
  ShardingPlan plan;
  plan.tables = {table_with_id("x\nDROP TABLE y;\r--", TableRole::single_shard)};
  std::istringstream lines{citus_ddl(plan)};
  for (std::string line; std::getline(lines, line);) {
    EXPECT_TRUE(line.empty() || line.starts_with("-- ")) << line;
    EXPECT_EQ(line.find('\r'), line.npos);
  }
}

TEST(PostgresText, QuotesOnlyWhereNecessary) {
  EXPECT_EQ(postgres_identifier("users"), "users");
  EXPECT_EQ(postgres_identifier("order"), R"("order")");
  EXPECT_EQ(postgres_identifier("Users"), R"("Users")");
  EXPECT_EQ(postgres_identifier("a\"b"), R"("a""b")");
  EXPECT_EQ(postgres_identifier("a\\\nb"), R"(U&"a\\\000Ab")");
  EXPECT_EQ(postgres_literal("it's"), "'it''s'");
  EXPECT_EQ(postgres_literal("a\\\n"), R"(E'a\\\u000A')");
  EXPECT_EQ(postgres_table_literal(std::vector<std::string>{"app", "O'Neil"}),
            R"('app."O''Neil"')");
  EXPECT_EQ(postgres_type("character varying(20)"), "character varying(20)");
  EXPECT_EQ(postgres_type("int; DROP TABLE x"), R"("int; DROP TABLE x")");
}

TEST(PostgresText, DefaultConstraintNameIsShortenedTo63Bytes) {
  EXPECT_EQ(postgres_default_constraint_name(std::string(40, 't'),
                                             std::vector{std::string(40, 'c')}, "key"),
            std::string(29, 't') + "_" + std::string(29, 'c') + "_key");
}

TEST(VitessVSchema, HasAVindexOrAnotherRoleForEveryTable) {
  const auto vschema = nlohmann::json::parse(vitess_vschema(tenant_plan()).json);
  const auto& tables = vschema.at("tables");
  const auto primary = [&](const char* table) { return tables.at(table).at("column_vindexes")[0]; };
  EXPECT_EQ(vschema.at("sharded"), true);
  EXPECT_EQ(tables.at("plans").at("type"), "reference");
  EXPECT_EQ(tables.at("jobs").at("pinned"), "00");
  EXPECT_EQ(primary("comments").at("column"), "org_id");
  EXPECT_EQ(primary("comments").at("name"), primary("orgs").at("name"));
  EXPECT_NE(primary("events").at("name"), primary("orgs").at("name"));
  const auto& vindexes = vschema.at("vindexes");
  EXPECT_EQ(vindexes.at("tickets_token_lookup").at("type"), "consistent_lookup_unique");
  EXPECT_EQ(vindexes.at("tickets_author_lookup").at("type"), "consistent_lookup");
  EXPECT_EQ(vindexes.at("tickets_token_lookup").at("owner"), "tickets");
  EXPECT_TRUE(vindexes.contains(primary("tickets_token_lookup").at("name")));
}

}  // namespace
}  // namespace shardsim
