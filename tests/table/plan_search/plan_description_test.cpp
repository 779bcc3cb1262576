// Goal: the description of a plan has each table's role, each call's reach, and the work that the
// plan needs. Method: variations of one schema under a fixed plan; nothing is random.
#include "models/table/plan_search/plan_description.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "tests/table/plan_search/schemas.h"

namespace shardsim::plan_tests {
namespace {

using Lines = std::vector<std::string>;

ShardingPlan described_helpdesk(const std::string& patch = "{}",
                                const PlanTarget& target = kCitus) {
  const TestSchema schema{planned_helpdesk(patch)};
  return describe_schema_plan(*schema, *schema->configured_plan(), target);
}

Lines work_lines(const ShardingPlan& plan, WorkItem::Kind kind) {
  Lines lines;
  for (const WorkItem& item : plan.work) {
    if (item.kind != kind) continue;
    lines.push_back(fmt::format("{}: {}: {}", item.subject, item.problem, item.fix));
  }
  return lines;
}

/// The work item of a statement on these tables that is half of the calls.
std::string work_for_statement(const std::string& tables, const std::string& plan = "{}") {
  const std::string patch = fmt::format(
      R"({{"plan": {}, "statements": {{"s": {{"calls": 28766, "tables": [{}]}}}}}})", plan, tables);
  return work_lines(described_helpdesk(patch), WorkItem::Kind::expensive_statement).at(0);
}

TEST(PlanDescription, HasRolesKeysAndConstraints) {
  const std::vector<PlannedTable> tables = described_helpdesk().tables;
  const PlannedTable& comments = tables.at(0);
  EXPECT_EQ(comments.identifier, Lines{"comments"});
  EXPECT_EQ(comments.shard_key, "organization_id");
  EXPECT_EQ(comments.shard_key_type, "bigint");
  EXPECT_EQ(comments.key_through, 0U);
  EXPECT_EQ(comments.foreign_keys.at(0).referenced_columns, Lines{"id"});
  EXPECT_TRUE(tables.at(1).unique_constraints.at(0).holds);
  EXPECT_EQ(tables.at(2).role, TableRole::reference);
  EXPECT_TRUE(tables.at(2).unique_constraints.at(0).holds);
  EXPECT_EQ(tables.at(4).unique_constraints.at(1).name, "users_email_key");
  EXPECT_FALSE(tables.at(4).unique_constraints.at(1).holds);
}

TEST(PlanDescription, NumbersFamiliesBySize) {
  const ShardingPlan plan = described_helpdesk(R"({"plan": {"users": {"shard_key": "email"}}})");
  EXPECT_EQ(plan.tables.at(0).family, 0U);
  EXPECT_EQ(plan.tables.at(1).family, 0U);
  EXPECT_EQ(plan.tables.at(4).family, 1U);
}

TEST(PlanDescription, AddedColumnDoesNotTakeAnExistingName) {
  const ShardingPlan plan = described_helpdesk(R"({"plan": {"tickets": {"shard_key": "id"}}})");
  EXPECT_EQ(plan.tables.at(0).shard_key, "tickets_id");
}

TEST(PlanDescription, LoginIsTheOnlyScatterGatherOfTheHelpdesk) {
  const ShardingPlan plan = described_helpdesk();
  EXPECT_NEAR(plan.reach.scatter_gather, 803.0 / 28766, 1e-12);
  EXPECT_NEAR(plan.reach.single_shard, 1 - 803.0 / 28766, 1e-12);
  EXPECT_EQ(plan.calls.back().sql, "SELECT id FROM users WHERE email = $1");
}

TEST(WorkList, NamesTheMissingColumnWithItsInsertsAndJoins) {
  EXPECT_EQ(work_lines(described_helpdesk(), WorkItem::Kind::missing_key_column),
            Lines{"comments: lacks the shard key column organization_id: add organization_id and "
                  "backfill it from tickets through ticket_id; supply it in the INSERT of "
                  "add_comment; add it to the join in thread"});
}

TEST(WorkList, GroupsSurrogatePrimaryKeysAndListsOtherConstraintsAlone) {
  const Lines lines = work_lines(described_helpdesk(), WorkItem::Kind::unique_constraint);
  ASSERT_EQ(lines.size(), 2U);
  EXPECT_TRUE(lines[0].starts_with("users: UNIQUE (email) cannot hold across shards")) << lines[0];
  EXPECT_TRUE(lines[1].starts_with("comments, tickets and users: the primary key")) << lines[1];
}

TEST(WorkList, OffersALookupIndexOnlyIfTheProductHasThem) {
  const std::string start =
      "login: scatter-gather on users in 2.79% of the calls: filter on users.organization_id, "
      "which makes it single-shard; or ";
  EXPECT_EQ(work_lines(described_helpdesk("{}", kVitess), WorkItem::Kind::expensive_statement),
            Lines{start + "add a lookup index on users.email"});
  EXPECT_EQ(work_lines(described_helpdesk(), WorkItem::Kind::expensive_statement),
            Lines{start + "first read organization_id from a new table distributed by email"});
}

TEST(WorkList, NamesTheJoinConditionThatMakesAJoinLocal) {
  const std::string line = work_for_statement(R"(
    {"table": "tickets", "where": {"organization_id": "$1", "assignee_id": "u"}, "rows": 9},
    {"table": "users", "where": {"id": "u"}})");
  EXPECT_TRUE(
      line.ends_with("add the join condition users.organization_id = "
                     "tickets.organization_id if it always holds, which makes it "
                     "single-shard"))
      << line;
}

TEST(WorkList, FiltersOnAColumnThatIsYetToBeAdded) {
  const std::string line = work_for_statement(R"({"table": "comments"})");
  EXPECT_TRUE(line.ends_with("filter on comments.organization_id, which makes it single-shard"))
      << line;
}

TEST(WorkList, PromisesNoSingleShardForAJoinOfTwoFamilies) {
  const std::string line = work_for_statement(
      R"({"table": "tickets", "where": {"assignee_id": "u"}}, {"table": "users", "where": {"id": "u"}})",
      R"({"users": {"shard_key": "id"}})");
  EXPECT_EQ(line.find("single-shard"), std::string::npos) << line;
  EXPECT_NE(line.find("copy the columns that it needs from users into tickets"), std::string::npos)
      << line;
}

}  // namespace
}  // namespace shardsim::plan_tests
