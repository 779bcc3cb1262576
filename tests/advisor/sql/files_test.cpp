// Goal: `fit` recognizes exports and logs by content, counts their calls once, finds their
// transactions, and names what it can't read. Method: small files in each format, and the shipped
// sample. Nothing is random.
#include "tests/advisor/sql/sql_support.h"
#include "tests/support/paths.h"

namespace shardsim::sql_support {
namespace {

using Exports = SqlFit;
using Logs = SqlFit;

TEST_F(Exports, EveryOutputFormatOfPsqlGivesTheSameStatement) {
  for (const char* text :
       {"calls,query,rows\n30,\"SELECT a || b -- c\nFROM t WHERE id = $1\",60\n",
        "\xef\xbb\xbf\"Calls\";\"Query\";\"Rows\"\r\n30;\"SELECT a || b FROM t WHERE id = "
        "$1\";60\r\n",
        "calls\tquery\trows\n30\tSELECT a || b -- c\\nFROM t WHERE id = $1\t60\n",
        "calls|query|rows\n30|SELECT a || b -- c\nFROM t WHERE id = $1|60\n(1 row)\n",
        " calls |        query         | rows \n-------+----------------------+------\n"
        "    30 | SELECT a || b -- c  +|   60\n       | FROM t WHERE id = $1 | \n(1 row)\n\n",
        "-[ RECORD 1 ]---\ncalls | 30\nquery | SELECT a || b -- c  +\n      | FROM t WHERE id = "
        "$1\n"
        "rows  | 60\n",
        "Top statements,\ncalls,query,rows\n30,SELECT a || b FROM t WHERE id = $1,60\n",
        "sep=;\ncalls;query;rows\n3,0E+01;SELECT a || b FROM t WHERE id = $1;60,0\n",
        "select * from pg_stat_statements\ncalls|rows|query\n30|60|SELECT a || b\nFROM t WHERE id "
        "= $1\n(1 row)\n",
        "Timing is on.\n"
        "┌───────┬──────┬──────────────────────┐\n"
        "│ calls │ rows │        query         │\n"
        "├───────┼──────┼──────────────────────┤\n"
        "│    30 │   60 │ SELECT a || b       ↵│\n"
        "│       │      │ FROM t WHERE id = $1 │\n"
        "└───────┴──────┴──────────────────────┘\n"
        "(1 row)\n\nTime: 1 ms\n",
        "|calls|rows|query|\n|---|---|---|\n|30|60|SELECT a \\|\\| b FROM t WHERE id = $1|\n",
        R"([{"calls": 30, "query": "SELECT a || b\nFROM t WHERE id = $1", "rows": 60}])"}) {
    EXPECT_TRUE(shows(fit({text}), {"100% of 30 calls"})) << text;
    EXPECT_EQ(at("/statements"),
              "{select_t_by_id:{sql:SELECTa||bFROMtWHEREid=$1,calls:30,tables:"
              "[{table:t,where:{id:$1},rows:2}]}}")
        << text;
  }
}

TEST_F(Exports, NumbersFollowTheirColumnOrAreRefused) {
  EXPECT_TRUE(shows(fit({"calls;query\n48.200;SELECT * FROM t WHERE a = 1\n",
                         "tablename;attname;n_distinct\nt;a;-0,12\n"}),
                    {"48,200 calls"}));
  EXPECT_EQ(at("/tables/t/columns/a/distinct"), "120000");
  EXPECT_TRUE(shows(fit({"calls;query\n48.000;SELECT * FROM t\n"}), {"file0:2", "48 or 48000"}));
}

TEST_F(Exports, SkippedRowIsNamedAndApproximated) {
  EXPECT_TRUE(shows(fit({"calls,query\n3,SELECT * FROM t\n9,SELECT" + std::string(1U << 20U, ' ')}),
                    {"1 MiB: line 3", "75% of 4 calls", "skipped lines of file0"}));
}

TEST_F(Exports, FolderIsReadWithoutItsOtherFiles) {
  std::filesystem::copy(source_path("workloads/data/invoicing"), "shop");
  std::ofstream{"shop/README"} << "Exports of the shop\n";
  EXPECT_TRUE(shows(fit_support::screen_of({"fit", "shop/"}),
                    {"left out shop/README", "Wrote shop.json: 5 tables"}));
}

TEST_F(Exports, NoiseIsLeftOutAndCounted) {
  EXPECT_TRUE(
      shows(fit({kShop,
                 "dbid,calls,query\n1,60,SELECT * FROM users WHERE id = $1\n"
                 "1,40,SELECT * FROM gone\n1,900,SELECT * FROM pg_stat_activity\n"
                 "1,800,BEGIN\n1,700,SET a = 1\n1,600,SELECT now()\n2,500,SELECT * FROM other\n"}),
            {"60% of 100 calls; 1 of 2 statements", "40.0%: SELECT * FROM gone (the table gone",
             "monitoring queries (900 calls)", "transaction control (800 calls)",
             "utility statements (700 calls)", "without a table (600 calls)",
             "other databases (500 calls)"}));
}

TEST_F(Exports, FitStopsBelowHalfUnlessRoutinesShowTheirStatements) {
  const std::string top =
      "toplevel,calls,query\nt,51,SELECT place_order($1)\nt,49,SELECT * FROM t\n";
  EXPECT_TRUE(shows(fit({top}), {"only 49% of the calls", "pg_stat_statements.track = all"}));
  EXPECT_FALSE(wrote_config());
  EXPECT_TRUE(shows(fit({top + "f,51,INSERT INTO t (a) VALUES ($1)\n"}), {"100% of 100 calls"}));
}

TEST_F(Exports, RepeatedSnapshotsAndNamedColumnsKeepTheirOtherMeaning) {
  const std::string snapshots =
      "now,query,calls,total_exec_time,rows\n100,SELECT * FROM t,0,0,0\n"
      "110,SELECT * FROM t,1000,2000,1000\n";
  EXPECT_EQ(fit({snapshots}).find("Understood"), std::string::npos);
  const std::string requests = fit_support::table_text("time,tenant,sql", 200, [](int i) {
    return fmt::format("{},t{},SELECT * FROM t", i, i % 50);
  });
  EXPECT_TRUE(shows(fit({requests}), {"100% of 200 calls"}));
  EXPECT_EQ(fit({requests}, {"--key", "tenant"}).find("Understood"), std::string::npos);
}

TEST_F(Exports, UnrelatedFileAmongSqlFilesIsNamed) {
  EXPECT_TRUE(shows(fit({kShop, "a,b\n1,2\n"}), {"file1: not a schema, statements"}));
}

TEST_F(Exports, SampleGivesTheSameConfigInAnyOrder) {
  std::vector<std::string> files;
  for (const char* name :
       {"schema.sql", "statements.csv", "columns.csv", "tables.csv", "postgresql.log"})
    files.push_back(read_entire_file(source_path("workloads/data/invoicing/") + name));
  EXPECT_TRUE(shows(fit(files), {"100% of 7,340 calls", "5 tables, 7 statements, 1 transaction"}));
  const std::string first = read_entire_file("app.json");
  std::ranges::reverse(files);
  fit(files);
  EXPECT_EQ(read_entire_file("app.json"), first);
}

TEST(OtherDatabases, FilesAreNamedForWhatTheyAre) {
  const InFreshFolder folder{"sql_other"};
  for (const auto& [text, name] : std::vector<std::pair<std::string, std::string>>{
           {"Time                 Id Command    Argument\n", "a MySQL general log"},
           {"# Time: 2026-01-05\n# Query_time: 0.2  Lock_time: 0\nSELECT 1;\n",
            "a MySQL slow query log"},
           {"CREATE TABLE `t` (`id` int) ENGINE=InnoDB;\n", "a MySQL dump"},
           {R"({"t":{"$date":"2026-01-05"},"s":"I","ctx":"conn1","msg":"Slow query"})",
            "a MongoDB log"},
           {"OK\n1767607200.107412 [0 127.0.0.1:60866] \"get\" \"a\"\n", "Redis MONITOR"},
           {"PGDMP\x01", "pg_restore"}}) {
    EXPECT_TRUE(shows(fit_support::fit_text(text), {name}));
    EXPECT_FALSE(std::filesystem::exists("fitted.json"));
  }
}

TEST(OtherDatabases, VtKeysGivesJoinsFiltersAndCalls) {
  const InFreshFolder folder{"sql_vt"};
  const std::string screen = fit_support::fit_text(R"({"fileType": "keys", "queries": [
    {"queryStructure": "SELECT * FROM `a` JOIN `b` ON `a`.`id` = `b`.`a` WHERE `a`.`id` = :id", "usageCount": 9,
     "tableNames": ["a", "b"], "joinPredicates": ["a.id = b.a"], "filterColumns": ["a.id =", "b.n gt"],
     "statementType": "SELECT"}], "failed": [{"query": "oops", "lineNumbers": [3]}]})");
  EXPECT_TRUE(shows(screen, {"of 10 calls", "Not understood 10.0%", "product vitess"}));
  const nlohmann::json tables =
      fit_support::fitted_json()["table"]["statements"]["select_a_by_id"]["tables"];
  EXPECT_EQ(tables[0]["where"]["id"], tables[1]["where"]["a"]);
  EXPECT_EQ(tables[1]["where"].size(), 1U);
}

TEST_F(Logs, InterleavedSessionsAreSeparatedUnderCommonPrefixes) {
  for (const char* prefix : {"2026-01-05 10:00:00 UTC [{}] app@shop ",
                             "2026-01-05 10:00:00 UTC:10.0.0.1(5432):app@shop:[{}]:",
                             "2026-01-05 10:00:00 UTC [{}]: [3-1] user=app,db=shop ",
                             "2026-01-05 10:00:00 UTC-5f3a1b2c.{}-"}) {
    std::string log;
    const auto add = [&](int process, const std::string& message) {
      log += fmt::format(fmt::runtime(prefix), process) + message + "\r\n";
    };
    for (const std::string statement : {"BEGIN", "UPDATE orders SET total = 0\n\tWHERE id = $1",
                                        "DELETE FROM items WHERE order_id = $1", "COMMIT"}) {
      for (const int process : {11, 12}) {
        add(process, "LOG:  duration: 0.1 ms  bind <unnamed>: " + statement);
        add(process, "LOG:  duration: 0.1 ms  execute <unnamed>: " + statement);
        add(process, fmt::format("DETAIL:  parameters: $1 = '{}'", process));
      }
    }
    add(11, "STATEMENT:  SELECT * FROM failed");
    EXPECT_TRUE(shows(fit({kShop, log}), {"100% of 4 calls"})) << prefix;
    EXPECT_EQ(at("/transactions/update_orders_and_delete_items"),
              "{calls:2,steps:[{statement:update_orders_by_id,parameters:{$1:$id}},"
              "{statement:delete_items_by_order_id,parameters:{$1:$id}}]}")
        << prefix;
  }
}

TEST_F(Logs, StatementKeepsItsLinesUnderACollectorsPrefixOrWrapper) {
  for (const char* form :
       {"2026-01-05T10:00:00.1Z [7] {}\n2026-01-05T10:00:00.25Z \t{}\n",
        "db-1  | [7] {}\ndb-1  | \t{}\n",
        "Jan 05 10:00:00 db docker[3]: UTC [7] {}\nJan 05 10:00:00 db docker[3]:         {}\n",
        ("db postgres[7]: [5-1] {}\ndb postgres[8]: [2-1] LOG:  checkpoint\ndb postgres[7]: [5-2] "
         "#011{}\n"),
        "db postgres[7]: [5] {}#012#011{}\n",
        "app[postgres.7]: [RED] [5-1]  pid=\"7\" {}\napp[postgres.7]: [RED] [5-2]   {}\n",
        "{{\"log\": \"[7] {}\\n\"}}\n{{\"log\": \"\\t{}\\n\"}}\n",
        "[\n{{\n\"textPayload\": \"[7] {}\\n\\t{}\"\n}}\n]\n",
        "timestamp,message\n1,\"[7] {}\n\t{}\"\n"}) {
    EXPECT_EQ(accesses(fmt::format(fmt::runtime(form), "LOG:  statement: SELECT * FROM orders",
                                   "WHERE id = 1")),
              "orders{id:$1}")
        << form;
  }
}

TEST_F(Logs, StrayLineAfterAStatementIsReported) {
  EXPECT_TRUE(shows(fit({logged(1, "SELECT * FROM t") + "17 other: WHERE id = 1\n"}),
                    {"line 2", "Approximated"}));
}

TEST_F(Logs, SampledLogGivesNoTransactions) {
  const std::string start = logged(1, "BEGIN; DELETE FROM a; DELETE FROM b");
  EXPECT_TRUE(shows(fit({start + logged(1, "COMMIT")}), {"has no reads", "1 transaction"}));
  EXPECT_TRUE(shows(fit({start + start + logged(1, "COMMIT")}), {"sampled", "0 transactions"}));
}

TEST_F(Logs, ReversedLinesAreRefused) {
  std::string log;
  for (int second = 9; second > 0; --second)
    log += fmt::format(
        "\tWHERE id = 1\n2026-01-05 10:00:0{} [7] LOG:  statement: SELECT * FROM t\n", second);
  EXPECT_TRUE(shows(fit({log}), {"newest first"}));
  EXPECT_FALSE(wrote_config());
}

TEST_F(Logs, CsvlogAndJsonlogAreRead) {
  for (const char* name : {"csv", "json"}) {
    const std::string log =
        read_entire_file(source_path("tests/random/fuzz/corpus/postgres_log/") + name);
    EXPECT_TRUE(shows(fit({log}), {fmt::format("PostgreSQL {}log, 1 statement", name)}));
  }
}

TEST_F(Logs, ParametersAreSharedRemoteOrIndependentAsTheirValuesWere) {
  std::string log;
  for (int i = 0; i < 20; ++i) {
    log += logged(1, "BEGIN");
    for (const auto& [table, shop] : {std::pair{"orders", i}, {"users", i % 4 == 0 ? 99 : i}})
      log += logged(1, fmt::format("DELETE FROM {} WHERE shop_id = {}", table, shop));
    log += logged(1, fmt::format("DELETE FROM shops WHERE id = {}; COMMIT", 100 + i));
  }
  fit({kShop, log});
  const std::string transaction = "/transactions/delete_orders_and_delete_users";
  EXPECT_EQ(at(transaction + "/remote"), "{$shop_id_2:{of:$shop_id,probability:0.25}}");
  EXPECT_EQ(at(transaction + "/steps/2"), "{statement:delete_shops_by_id}");
}

TEST_F(Logs, LoopRepeatsAStepWithTheReturnedKeyAndCallsCountOnce) {
  std::string log;
  for (int order = 0; order < 3; ++order) {
    log += logged(1, "BEGIN") + logged(1, "INSERT INTO orders (shop_id) VALUES (7) RETURNING id");
    for (int i = 0; i < 3 + order; ++i)
      log += logged(1, fmt::format("INSERT INTO items VALUES ({}, 's{}')", order, i));
    log += logged(1, "COMMIT") + logged(2, "INSERT INTO orders (shop_id) VALUES (7) RETURNING id");
  }
  fit({kShop, log,
       "query,calls\ninsert into orders(shop_id) values($1) returning id,600\n"
       "\"INSERT INTO items VALUES ($1, $2)\",1200\n"});
  EXPECT_EQ(at("/transactions/insert_orders_and_insert_items"),
            "{calls:300,steps:[{statement:insert_orders,parameters:{$2:$order_id}},"
            "{statement:insert_items,parameters:{$1:$order_id},repeat:[3,5]}]}");
  EXPECT_EQ(at("/statements/insert_orders/tables/0/returns"), "{id:$2}");
  EXPECT_EQ(at("/statements/insert_orders/calls"), "300");
  EXPECT_EQ(at("/statements/insert_items/calls"), "0");
}

TEST_F(Logs, TenantRepeatedInOneStatementIsOneParameterOnlyIfItsValuesAgree) {
  const std::string join = "SELECT * FROM orders o, users u WHERE o.shop_id = 1 AND u.shop_id = ";
  EXPECT_EQ(accesses(logged(1, join + "1")), "orders{shop_id:$1} users{shop_id:$1}");
  EXPECT_EQ(accesses(logged(1, join + "2")), "orders{shop_id:$1} users{shop_id:$2}");
}

}  // namespace
}  // namespace shardsim::sql_support
