// Goal: a schema with an unknown name or a contradiction gets an error that names the cause.
// Method: one change each to a valid config. Nothing is random.
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "tests/table/schema/shop.h"

namespace shardsim::schema_test {
namespace {

TEST(SchemaErrors, ValidSchemaHasNone) { EXPECT_EQ(errors_of(kShop, {kOnlyTransfers}), ""); }

TEST(SchemaErrors, SchemaWithoutCallsIsRefused) {
  EXPECT_TRUE(contains(errors_of(kShop), "nothing is called"));
}

TEST(SchemaErrors, EachMistakeIsNamedAtItsSetting) {
  const std::vector<std::pair<std::string, std::string>> mistakes{
      {R"(table.statements.login.tables=[{ "table": "acounts" }])",
       R"(/table/statements/login/tables/0/table: there is no table "acounts"; did you mean)"},
      {R"(table.statements.login.tables=[{ "table": "plans", "where": { "x": "$1" } }])",
       R"("plans" has no column "x")"},
      {"table.statements.login.tables=[]", "there are 0 tables"},
      {R"(table.tables.items.foreign_keys=[{ "columns": ["id", "order_id"], "table": "orders" }])",
       R"(2 columns refer to 1 of "orders")"},
      {R"(table.transactions.transfer.steps=[{ "statement": "pay" }])",
       R"(there is no statement "pay")"},
      {R"(table.transactions.transfer.steps=[{ "statement": "charge", "repeat": [3, 2] }])",
       "give [N] or [MIN, MAX]"},
      {R"(table.transactions.transfer.steps=[{ "statement": "charge", "parameters": { "$x": "$y" } }])",
       R"("charge" has no parameter "$x")"},
      {R"(table.transactions.transfer.remote={ "$b": { "of": "$c" } })",
       R"(no step has a shared parameter "$c")"},
      {R"(table.transactions.login={ "steps": [{ "statement": "login" }] })",
       "a statement has this name too"},
      {"table.plan.order=reference", R"(there is no table "order")"},
      {"table.plan.items.through=id", R"(no foreign key of the table starts with "id")"},
      {R"(table.plan.accounts={ "lookups": ["plan_id"] })", R"(can't route by "plan_id")"},
      {"table.plan.orders=reference", R"("orders" is not distributed)"},
      {R"(store.mitigations=["salting"])", "which joins, transactions"},
      {R"(table.plan.orders={ "compound_key": ["account_id", "id"] })",
       "it takes a key of one column"},
      {R"(table.plan.orders.compound_key=["id"])", "keep one"},
      {R"(table.plan.orders.sort_key=["account_id"])", "partition part already"},
      {"table.statements.login.tables.0.last=1h", "needs a time column"},
      {"table.keys.tenant.scale_largest=3", R"(there is no key or column "tenant")"},
      {"table.pin.key=id", R"(write "TABLE.id")"},
      {"table.pin.values=4", "need 5 nodes"}};
  for (const auto& [setting, message] : mistakes) {
    const std::string errors = errors_of(kShop, {kOnlyTransfers, setting});
    EXPECT_TRUE(contains(errors, message)) << setting << "\n" << errors;
  }
}

TEST(SchemaErrors, KeysTakenFromEachOtherAreRefused) {
  const std::string errors = errors_of(
      kShop,
      {kOnlyTransfers, R"(table.plan.orders={ "through": "account_id" })",
       R"(table.tables.orders.foreign_keys=[{ "columns": ["account_id"], "table": "items" }])"});
  EXPECT_TRUE(contains(errors, "the references form a cycle")) << errors;
}

}  // namespace
}  // namespace shardsim::schema_test
