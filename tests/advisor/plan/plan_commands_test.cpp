// Goal: a config with several tables and no plan is a sweep over named plans, which every command
// handles. Method: commands on shop.json with seed 1. By account, all its calls are single-shard,
// whereas by primary key half are scatter-gathers, so the winner does not depend on the seed.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <sstream>
#include <string>
#include <vector>

#include "sim/config/json_value.h"
#include "sim/records/whole_file.h"
#include "sim/tools/output/terminal.h"
#include "tests/cli/built_in.h"
#include "tests/support/paths.h"

namespace shardsim {
namespace {

class PlanCommands : public testing::Test {
 protected:
  PlanCommands() {
    std::filesystem::copy_file(source_path("tests/advisor/plan/shop.json"), "shop.json");
  }

  static Spoken succeed(std::vector<std::string> arguments) {
    Spoken said = say(std::move(arguments));
    EXPECT_EQ(said.status, 0) << said.err;
    return said;
  }
  static bool has(const std::string& text, const std::string& part) {
    return text.find(part) != text.npos;
  }

  static constexpr const char* kBestPlan = "by account_id";

 private:
  InFreshFolder folder_{"plan_commands"};
};

TEST_F(PlanCommands, RunPrintsPlansRolesWorkAndVerdictWithin80Columns) {
  const std::string out = succeed({"run", "shop.json"}).out;
  std::size_t at = 0;
  for (const char* part : {"max ops/s", kBestPlan, "Plan: by account_id", "family 1", "(to add)",
                           "reference", "Work to do", "Results: ", "max throughput"}) {
    at = out.find(part, at);
    ASSERT_NE(at, out.npos) << part << " in\n" << out;
  }
  std::istringstream lines{out};
  for (std::string line; std::getline(lines, line);) EXPECT_LE(display_width(line), 80u) << line;
  EXPECT_FALSE(has(out, "latest_orders p99")) << out;
  EXPECT_LE(std::ranges::count(out, '\n'), 55) << out;
  EXPECT_TRUE(has(succeed({"run", "shop.json", "--verbose"}).out, "refused before"));
}

TEST_F(PlanCommands, FilesNameThePlanAndRerunBitIdentically) {
  succeed({"run", "shop.json", "-o", "out"});
  for (const char* file : {"out/index.csv", "out/points.csv"}) {
    EXPECT_TRUE(has(read_entire_file(file), kBestPlan));
    EXPECT_FALSE(has(read_entire_file(file), "shard key"));
  }
  const std::string file = "out/000_by-account-id.json";
  const auto plan = nlohmann::json::parse(read_entire_file(file))["config"]["table"]["plan"];
  EXPECT_EQ(plan.at("orders").at("shard_key"), "account_id");
  const std::string single = succeed({"run", file}).out;
  EXPECT_TRUE(has(single, "bit-identical")) << single;
  EXPECT_TRUE(has(single, "Work to do")) << single;
  EXPECT_TRUE(has(succeed({"run", "out"}).out, "results are the same"));
}

TEST_F(PlanCommands, JsonHasTheBestPlanFirst) {
  const auto plans =
      nlohmann::json::parse(succeed({"run", "shop.json", "--json"}).out).at("sharding").at("plans");
  ASSERT_GT(plans.size(), 1u);
  EXPECT_EQ(plans[0].at("name"), kBestPlan);
  EXPECT_EQ(plans[0].at("tables")[3].at("key_from"), "orders");
  const auto single =
      nlohmann::json::parse(succeed({"run", "shop.json", "--json", "--set", "replications=1",
                                     "--set", std::string{"table.plan="} + kBestPlan})
                                .out);
  EXPECT_EQ(single.at("sharding").at("plans")[0].at("tables"), plans[0].at("tables"));
}

TEST_F(PlanCommands, SearchedPlanRunsTheChangedSqlAndAWrittenOneTheSqlAsItIs) {
  std::ofstream{"orm.json"} << R"({ "system": "table", "product": "citus", "duration": "200ms",
    "replications": 1, "workload": { "arrivals": { "rate": "1k/s" } }, "table": {
      "tables": { "hives": { "primary_key": ["id"], "columns": { "id": "unique", "farm_id": { "distinct": 5000 } } } },
      "statements": { "one": { "tables": [{ "table": "hives", "where": { "id": "$1" } }] },
                      "list": { "tables": [{ "table": "hives", "where": { "farm_id": "$1" } }] } } } })";
  const auto best = [](const std::string& setting) {
    return nlohmann::json::parse(succeed({"run", "orm.json", "--json", "--set", setting}).out)
        .at("sharding")
        .at("plans")
        .at(0);
  };
  const auto searched = best("seed=1");
  EXPECT_EQ(searched.at("name"), "by farm_id");
  EXPECT_EQ(searched.at("changed_statements"), 1);
  EXPECT_EQ(searched.at("reach").at("single_shard"), 1);
  EXPECT_EQ(searched.at("unchanged").at("reach").at("single_shard"), 0.5);
  EXPECT_GT(searched.at("unchanged").at("max_throughput_per_s"), 0);
  EXPECT_EQ(best("table.sql=unchanged").at("reach").at("single_shard"), 0.5);
  EXPECT_EQ(
      best(R"(table.plan={"hives": {"shard_key": "farm_id"}})").at("reach").at("single_shard"),
      0.5);
}

TEST_F(PlanCommands, PlanWithRefusedCallsIsRankedLastHoweverFast) {
  std::ofstream{"join.json"} << R"({ "system": "table", "product": "citus", "duration": "200ms",
    "replications": 1, "workload": { "arrivals": { "rate": "1k/s" } }, "table": {
      "today": { "compare": false },
      "tables": { "keepers": { "rows": "10M", "primary_key": ["id"], "columns": { "id": "unique" } },
                  "hives": { "rows": "10M", "primary_key": ["id"], "columns": {
                    "id": "unique", "farm_id": { "distinct": 5000 }, "keeper_id": { "distinct": 5000 } } } },
      "statements": {
        "list": { "calls": 99, "tables": [{ "table": "hives", "where": { "farm_id": "$1" } }] },
        "keepers": { "tables": [{ "table": "hives", "where": { "farm_id": "$1", "keeper_id": "k" } },
                                { "table": "keepers", "where": { "id": "k" } }] } } } })";
  const std::string out = succeed({"run", "join.json"}).out;
  EXPECT_TRUE(has(out, "Plan: by keeper_id")) << out;
  EXPECT_TRUE(has(out, "by farm_id (refused calls)")) << out;
  EXPECT_TRUE(has(out, "\"by farm_id\" is faster")) << out;
}

TEST_F(PlanCommands, UnknownPlanNameIsAnErrorThatListsTheNames) {
  const Spoken said = say({"run", "shop.json", "--set", "table.plan=by nothing"});
  EXPECT_EQ(said.status, 2);
  EXPECT_TRUE(has(said.err, kBestPlan)) << said.err;
}

TEST_F(PlanCommands, ExpectationAndAnswerSelectAPlanByName) {
  auto config = nlohmann::ordered_json::parse(read_entire_file("shop.json"));
  config["expect"] = nlohmann::ordered_json::parse(R"([{ "at_least": 1,
      "metric": "table.calls.single_shard_fraction", "of": { "/table/plan": "by account_id" } }])");
  config["answer"] = "Scatter: {table.calls.scatter_gather_fraction with by account_id}.";
  std::ofstream{"shop.json"} << config;
  EXPECT_TRUE(has(succeed({"run", "shop.json"}).out, "Scatter: 0%."));
}

TEST_F(PlanCommands, PlansCombineWithASweep) {
  succeed({"sweep", "shop.json", "--over", "cluster.shards=2,4", "-o", "out"});
  const std::string points = read_entire_file("out/points.csv");
  EXPECT_TRUE(has(points, ",2,by account_id,")) << points;
  EXPECT_TRUE(has(points, ",4,by account_id,")) << points;
}

TEST_F(PlanCommands, PlanFormatsPrintNothingElse) {
  const std::string ddl = succeed({"run", "shop.json", "--format", "citus"}).out;
  EXPECT_TRUE(ddl.starts_with("-- ")) << ddl;
  EXPECT_TRUE(has(ddl, "create_distributed_table('items', 'account_id'")) << ddl;
  EXPECT_FALSE(has(ddl, "Results")) << ddl;
  EXPECT_TRUE(nlohmann::json::accept(succeed({"run", "shop.json", "--format", "vitess"}).out));
}

TEST_F(PlanCommands, PlanFormatsRefuseANameThatIsNotUtf8) {
  const auto export_table = [](const std::string& table, const char* format) {
    std::ofstream{"s.sql"} << "CREATE TABLE " << table << " (id bigint PRIMARY KEY);\n"
                           << "SELECT * FROM " << table << " WHERE id = 1;\n";
    succeed({"fit", "s.sql", "-o", "s.json", "--overwrite"});
    return say({"run", "s.json", "--format", format});
  };
  for (const char* format : {"citus", "vitess"}) {
    const Spoken said = export_table("k\xFCnden", format);
    EXPECT_EQ(said.status, 2);
    EXPECT_EQ(said.out, "");
    EXPECT_TRUE(has(said.err, R"(k\xFCnden)")) << said.err;
    EXPECT_EQ(export_table("künden", format).status, 0);
  }
}

TEST_F(PlanCommands, PlanFormatIsRefusedWithoutSeveralTables) {
  std::ofstream{"one.json"} << R"({ "system": "kv_store" })";
  const Spoken said = say({"run", "one.json", "--format", "citus"});
  EXPECT_EQ(said.status, 2);
  EXPECT_TRUE(has(said.err, "several tables")) << said.err;
  EXPECT_FALSE(std::filesystem::exists("results"));
  EXPECT_EQ(say({"run", "shop.json", "--format", "citus", "--json"}).status, 2);
}

TEST_F(PlanCommands, OtherCommandsNameThePlans) {
  succeed({"check", "shop.json"});
  succeed({"run", "shop.json", "-o", "out"});
  EXPECT_TRUE(has(succeed({"why", "shop.json"}).out, kBestPlan));
  EXPECT_TRUE(has(succeed({"compare", "out", "out"}).out, kBestPlan));
}

TEST(SchemaJson, ReadsThousandsOfStatementsAndFindsADuplicate) {
  std::string text = R"({ "statements": { "first": {})";
  for (int i = 0; i < 5000; ++i) text += fmt::format(R"(, "s{}": {{}})", i);
  EXPECT_EQ(parse_json(text + "}}", "c.json").members[0].second.members.size(), 5001u);
  EXPECT_THROW(parse_json(text + R"(, "s7": {} }})", "c.json"), UsageError);
}

TEST(TableLock, IsNotCalledAHotRowIfSaturated) {
  const InFreshFolder folder{"table_lock"};
  write_atomically("c.json", R"({ "system": "table", "product": "citus", "duration": "1s",
    "cluster": { "shards": 2 }, "workload": { "arrivals": { "rate": "1k/s" } },
    "table": {
      "tables": { "keepers": { "rows": "100k", "columns": { "id": "unique" }, "primary_key": ["id"] },
                  "hives": { "rows": "1M", "columns": { "id": "unique" }, "primary_key": ["id"] } },
      "statements": { "touch": { "calls": 1,
        "tables": [{ "table": "keepers", "update": true, "where": { "id": "$1" } }] } },
      "plan": { "hives": { "shard_key": "id" }, "keepers": "reference" } } })");
  for (const char* command : {"run", "why"}) {
    const Spoken said = say({command, "c.json", "--json"});
    EXPECT_NE(said.out.find("touch locks a whole table"), std::string::npos)
        << said.out << said.err;
    EXPECT_EQ(said.out.find("hot row"), std::string::npos) << command;
  }
}

}  // namespace
}  // namespace shardsim
