// Goal: given only a data file, `fit` prints its statistics and writes a config that runs, or says
// what is missing.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

void write(const std::string& name, const std::string& text) {
  std::ofstream{name, std::ios::binary} << text;
}

/// Ten orders per second from ten customers, one of whom places half.
std::string orders(const std::string& header = "placed_at,customer_id,bytes\n") {
  std::string text = header;
  for (int i = 0; i < 2000; ++i) {
    text += fmt::format("2024-03-01 10:{:02}:{:02}.{},{},{}\n", i / 600, i / 10 % 60, i % 10,
                        i % 2 == 0 ? "ann" : fmt::format("c{}", i % 18 / 2), 100 + i % 7);
  }
  return text;
}

bool has(const std::string& text, const std::string& part) { return text.contains(part); }

TEST(Fit, WritesAConfigWhoseRunRanksShardKeys) {
  const InFreshFolder folder{"fit_orders"};
  write("orders.csv", orders());
  const Spoken fitted = say({"fit", "orders.csv"});
  ASSERT_EQ(fitted.status, 0) << fitted.err;
  EXPECT_TRUE(has(fitted.out, "2,000 rows, 1 Mar 2024 10:00 to 10:03 UTC")) << fitted.out;
  EXPECT_TRUE(has(fitted.out, "time \"placed_at\", key \"customer_id\", size \"bytes\""))
      << fitted.out;
  EXPECT_TRUE(has(fitted.out, "ann 50.0%")) << fitted.out;
  const Spoken run = say({"run", "orders.json", "--set", "replications=1", "--set", "duration=2s"});
  EXPECT_EQ(run.status, 0) << run.err;
  EXPECT_TRUE(has(run.out, "Best by max throughput")) << run.out;  // names the best shard key
}

TEST(Fit, PrintsAssumptionsAndShellQuotesSuggestedCommands) {
  const InFreshFolder folder{"fit_assumptions"};
  write("orders.csv", orders());
  const Spoken fitted = say({"fit", "orders.csv", "-o", "my orders.json"});
  for (const char* part : {"\nAssumed: ", "the file peaks at", "shardsim run 'my orders.json'"}) {
    EXPECT_TRUE(has(fitted.out, part)) << part << "\n" << fitted.out;
  }
  EXPECT_EQ(say({"fit", "orders.csv", "-q"}).out, "Wrote orders.json: system orders, 6 nodes\n");
}

TEST(Fit, ReadsSemicolonsAndDecimalCommas) {
  const InFreshFolder folder{"fit_semicolons"};
  std::string text = "ts;device;temperature\n";
  for (int i = 0; i < 2000; ++i) {
    text += fmt::format("{};d{};21,{}\n", 1'700'000'000'000 + 37 * i, i * i % 41, i % 10);
  }
  write("house.csv", text);
  const Spoken fitted = say({"fit", "house.csv"});
  EXPECT_EQ(fitted.status, 0) << fitted.err;
  EXPECT_TRUE(has(fitted.out, "time \"ts\", key \"device\"")) << fitted.out;
  EXPECT_TRUE(has(fitted.out, "system time_series")) << fitted.out;
}

TEST(Fit, ReplacesAConfigOnlyWithOverwrite) {
  const InFreshFolder folder{"fit_twice"};
  write("orders.csv", orders());
  write("orders.json", "mine");
  const Spoken again = say({"fit", "orders.csv"});
  EXPECT_EQ(again.status, 2);
  EXPECT_TRUE(has(again.err, "orders.json: the file exists; --overwrite replaces it")) << again.err;
  EXPECT_EQ(std::filesystem::file_size("orders.json"), 4u);
  EXPECT_EQ(say({"fit", "orders.csv", "--overwrite"}).status, 0);
}

TEST(Fit, NeverOverwritesItsInputFile) {
  const InFreshFolder folder{"fit_itself"};
  write("orders.json", orders());
  std::filesystem::create_symlink("orders.json", "other.json");
  for (const std::vector<std::string>& more :
       {std::vector<std::string>{}, {"--overwrite"}, {"--overwrite", "-o", "other.json"}}) {
    std::vector<std::string> command{"fit", "orders.json"};
    command.insert(command.end(), more.begin(), more.end());
    const Spoken refused = say(command);
    EXPECT_EQ(refused.status, 2);
    EXPECT_TRUE(has(refused.err, "refusing to overwrite an input file")) << refused.err;
    EXPECT_EQ(std::filesystem::file_size("orders.json"), orders().size());
  }
}

TEST(Run, NeverOverwritesItsConfigOrInputData) {
  const InFreshFolder folder{"run_itself"};
  const std::string config = R"({"system": "kv_store", "duration": "1s", "workload": {"trace": {
      "file": "orders.csv", "columns": {"time": "placed_at", "key": "customer_id"}}}})";
  write("c.json", config);
  write("orders.csv", orders());
  for (const char* file : {"c.json", "orders.csv"}) {
    const Spoken refused = say({"run", "c.json", "-o", file});
    EXPECT_EQ(refused.status, 2);
    EXPECT_TRUE(has(refused.err, "refusing to overwrite an input file")) << refused.err;
  }
  EXPECT_EQ(std::filesystem::file_size("c.json"), config.size());
  EXPECT_EQ(std::filesystem::file_size("orders.csv"), orders().size());
}

TEST(Fit, UnrecognizedColumnsDefaultToTheTableSystemUnlessSystemFlagIsGiven) {
  const InFreshFolder folder{"fit_unknown"};
  write("rows.csv", orders("when,who,amount\n"));
  EXPECT_TRUE(has(say({"fit", "rows.csv", "-o", "table.json"}).out, "system table"));
  EXPECT_EQ(say({"fit", "rows.csv", "--system", "time_series"}).status, 0);
}

struct OtherFile {
  const char* name;
  std::string text;
  const char* system;
};

TEST(Fit, AcceptsAccessLogsKeyListsFollowerGraphsAndVideoLists) {
  const InFreshFolder folder{"fit_others"};
  std::string log;
  std::string keys;
  std::string follows;
  std::string videos = "video,creator,tags,views\n";
  std::string cache;
  for (int i = 0; i < 1000; ++i) {
    log += fmt::format(
        "10.0.0.{} - - [05/Jan/2024:10:{:02}:{:02} +0000] \"GET /p{} HTTP/1.1\" 200 {}\n", i % 7,
        i / 60, i % 60, i % 5, 1000 + i);
    keys += fmt::format("k{}\n", i % 37);
    follows += fmt::format("u{} u{}\n", i, i % 41);
    videos += fmt::format("v{},m{},cats|t{},{}\n", i, i % 13, i % 5, 10 * i);
    cache +=
        fmt::format("{},key{},9,100,{},{},0\n", i / 10, i % 31, i % 3, i % 4 == 0 ? "set" : "get");
  }
  for (const OtherFile& f : {OtherFile{"access.log", log, "analytics"},
                             {"keys.txt", keys, "kv_store"},
                             {"follows.txt", follows, "feed"},
                             {"videos.csv", videos, "video"},
                             {"cluster.csv", cache, "kv_store"}}) {
    write(f.name, f.text);
    const Spoken fitted = say({"fit", f.name, "-o", "study.json", "--overwrite"});
    EXPECT_EQ(fitted.status, 0) << f.name << ": " << fitted.err;
    EXPECT_TRUE(has(fitted.out, fmt::format("system {}", f.system))) << fitted.out;
    EXPECT_EQ(say({"check", "study.json"}).status, 0) << f.name << say({"check", "study.json"}).err;
  }
}

TEST(Fit, MergesLineItemsAndAnonymizesCustomerKeys) {
  const InFreshFolder folder{"fit_shop"};
  std::string text =
      "Name,Email,Paid at,Created at,Shipping Method,Lineitem quantity,"
      "Lineitem name\n";
  for (int i = 0; i < 200; ++i) {
    const std::string row = fmt::format("#{},c{}@shop.example", 1000 + i, i % 4 == 0 ? 0 : i % 9);
    const std::string time = fmt::format("2025-11-28 09:{:02}:{:02} -0500", i / 60, i % 60);
    text += fmt::format("{},{},{},{},1,Lamp\n{},,{},,2,Vase\n", row, time, time,
                        i % 5 == 0 ? "Express" : "Standard", row, time);
  }
  write("export.csv", text);
  const Spoken fitted = say({"fit", "export.csv"});
  ASSERT_EQ(fitted.status, 0) << fitted.err;
  EXPECT_TRUE(has(fitted.out, "200 rows")) << fitted.out;
  EXPECT_TRUE(has(fitted.out, "key \"Email\", time \"Created at\"")) << fitted.out;
  EXPECT_TRUE(has(fitted.out, "system orders")) << fitted.out;
  const auto config = [] {
    std::ifstream file{"export.json"};
    return std::string{std::istreambuf_iterator{file}, {}};
  };
  EXPECT_TRUE(has(config(), R"("name": "1")")) << config();
  EXPECT_FALSE(has(config(), "@")) << "keys are anonymized: " << config();
  say({"fit", "export.csv", "--names", "--overwrite"});
  EXPECT_TRUE(has(config(), "c0@shop.example")) << config();
}

struct BadFile {
  const char* name;
  std::string text;
  const char* answer;
};

TEST(Fit, ExplainsWhyAFileIsUnusable) {
  const InFreshFolder folder{"fit_bad"};
  std::string noise;
  for (int i = 0; i < 5000; ++i) noise += static_cast<char>(i * 7919 % 251);
  const BadFile files[] = {
      {"empty.csv", "", "empty.csv: the file is empty"},
      {"header.csv", "time,customer\n", "no row"},
      {"one_row.csv", "time,customer\n5,ann\n", "one row only"},
      {"one_key.csv", "time,customer\n5,ann\n6,ann\n7,ann\n", "all rows have the same key, ann"},
      {"one_time.csv", "time,customer\n5,ann\n5,bob\n5,ann\n", "all rows have the same time"},
      {"noise.bin", noise, "this is not a text file"},
      {"errors.log", "ERROR timeout\nWARN slow\nERROR refused\nINFO started\n",
       "2 columns, but the first line is not a header"},
      {"search.txt", "red shoes\nblue hat\ngreen shoes\nred shoes\n",
       "2 columns, but the first line is not a header"},
  };
  for (const BadFile& f : files) {
    write(f.name, f.text);
    const Spoken answer = say({"fit", f.name});
    EXPECT_EQ(answer.status, 2) << f.name;
    EXPECT_TRUE(has(answer.err, f.answer)) << answer.err;
  }
  std::filesystem::create_directory("folder");
  const Spoken answer = say({"fit", "folder"});
  EXPECT_NE(answer.status, 0);
  EXPECT_TRUE(has(answer.err, "folder: ")) << answer.err;
  EXPECT_NE(say({"fit", "nowhere.csv"}).status, 0);
}

TEST(Fit, MergesRowsOnlyByAnOrderId) {
  const InFreshFolder folder{"fit_not_ids"};
  for (const char* column : {"order_date", "order_status", "order_currency", "Order Total"}) {
    std::string text = fmt::format("order_id,{},time,customer,product\n", column);
    for (int i = 0; i < 120; ++i)
      text += fmt::format("{},v{},{},c{},tea\n", i, i / 12, i, i / 3 % 7);
    write("orders.csv", text);
    const Spoken fitted = say({"fit", "orders.csv", "--overwrite"});
    EXPECT_TRUE(has(fitted.out, "120 rows") && !has(fitted.out, "Merged")) << column << fitted.out;
  }
}

TEST(Fit, ReportsMergedLineItemsAndReplaysTheSameOrders) {
  const InFreshFolder folder{"fit_line_items"};
  for (const char* id : {"order_id", "InvoiceNo", "Order #"}) {
    std::string text = fmt::format("{},StockCode,time,CustomerID\n", id);
    for (int i = 0; i < 90; ++i) text += fmt::format("{},s{},{},c{}\n", i / 3, i, i / 3, i / 3 % 7);
    write("orders.csv", text);
    const Spoken fitted = say({"fit", "orders.csv", "--overwrite", "--replay"});
    EXPECT_TRUE(has(fitted.out, "90 line items into 30 orders")) << id << fitted.out << fitted.err;
    const Spoken checked = say({"check", "orders.json"});
    EXPECT_TRUE(has(checked.out + checked.err, "30 rows")) << id << checked.out << checked.err;
    EXPECT_TRUE(
        has(say({"fit", "orders.csv", "--overwrite", "--order-id", "none"}).out, "90 rows"));
  }
}

TEST(Fit, KeepsOrdersOfDifferentCustomersThatShareANumber) {
  const InFreshFolder folder{"fit_order_numbers"};
  std::string text = "order_number,product,time,customer\n";
  for (int i = 0; i < 60; ++i) text += fmt::format("{},tea,{},c{}\n", i / 20, i, i % 20);
  write("orders.csv", text);
  EXPECT_TRUE(has(say({"fit", "orders.csv"}).out, "60 rows"));
}

TEST(Fit, MergesLineItemsOfDifferentTypesButNotLaterEventsOfAnOrder) {
  const InFreshFolder folder{"fit_order_events"};
  for (const bool events : {false, true}) {
    std::string text = "order_id,product,type,time,customer\n";
    for (int i = 0; i < 90; ++i) {
      text += fmt::format("{},tea,t{},{},c{}\n", i / 3, i % 3, events ? i : i / 3, i / 3 % 7);
    }
    write("orders.csv", text);
    const Spoken fitted = say({"fit", "orders.csv", "--overwrite"});
    EXPECT_TRUE(has(fitted.out, events ? "90 rows" : "30 rows")) << fitted.out;
  }
}

}  // namespace
}  // namespace shardsim
