// Goal: every reader gives columns their roles by one rule, and says what it used and skipped.
// Method: small files in which the first plausible reading is wrong. All checks are exact.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <fstream>
#include <string>
#include <utility>

#include "tests/tools/fit/fit_support.h"

namespace shardsim::fit_support {
namespace {

std::string minute(int i) { return fmt::format("2026-10-13 {:02}:{:02}:07", 8 + i / 60, i % 60); }
/// Half of the rows have the key c0.
std::string customer(int i) { return fmt::format("c{}", i % 2 == 0 ? 0 : i % 19); }

TEST(ColumnRoles, FitPicksBestMatchingColumnNameAndPrintsFlagsToSelectAlternatives) {
  const InFreshFolder folder{"roles_whole"};
  EXPECT_TRUE(shows(
      fit_text(table_text("order_id,signup_date,order_time,customer_type,customer", 120,
                          [](int i) {
                            return fmt::format("{},2020-01-{:02},{},t{},{}", i, 1 + i % 19,
                                               minute(i), i % 2, customer(i));
                          })),
      {"time \"order_time\", key \"customer\"", "not used: \"order_id\"",
       "(--time signup_date selects it)", "(--key customer_type selects it)", "system orders"}));
  EXPECT_TRUE(shows(
      fit_text(table_text("time,key,key_size,value_size", 120,
                          [](int i) { return fmt::format("{},{},12,4096", i, customer(i)); })),
      {"size \"value_size\"", "(--size key_size selects it)", "mean 4.00 KiB"}));
}

TEST(ColumnRoles, FitAsksToChooseIfTwoColumnsMatchARoleEquallyWell) {
  const InFreshFolder folder{"roles_tie"};
  const std::string text = table_text("time,key,bytes_up,bytes_down", 60, [](int i) {
    return fmt::format("{},{},10,2048", i, customer(i));
  });
  EXPECT_TRUE(
      shows(fit_text(text),
            {"\"bytes_up\" and \"bytes_down\" could both be the size column; choose with --size"}));
  EXPECT_TRUE(shows(fit_text(text, {"--size", "bytes_down"}), {"mean 2.00 KiB"}));
  EXPECT_TRUE(shows(fit_text(text, {"--size", "none"}), {"not used: \"bytes_up\"", "Wrote"}));
  EXPECT_TRUE(shows(fit_text(text, {"--size", "bytes_dwn"}), {"did you mean \"bytes_down\"?"}));
  EXPECT_TRUE(shows(fit_text("rps,read_p99_us,write_p99_us\n100,5,6\n200,7,8\n"),
                    {"\"read_p99_us\" and \"write_p99_us\" could both be the p99 column"}));
}

TEST(ColumnRoles, UnparsableTimeCellSkipsItsRowButTheColumnIsStillUsed) {
  const InFreshFolder folder{"roles_odd_cell"};
  for (const char* odd : {"NULL", "yesterday"}) {
    EXPECT_TRUE(shows(fit_text(table_text("created_at,updated_at,customer", 120,
                                          [&](int i) {
                                            return fmt::format("{},{},{}", i == 7 ? odd : minute(i),
                                                               minute(i + 9), customer(i));
                                          })),
                      {"119 rows", "time \"created_at\"", "1 row, bad \"created_at\": line 9"}));
  }
  EXPECT_TRUE(shows(fit_text(table_text("time,key,size", 60,
                                        [](int i) {
                                          return fmt::format("{},{},{}", i, customer(i),
                                                             i == 3       ? "n/a"
                                                             : i % 2 == 0 ? "2048.0"
                                                                          : "\"2,048\"");
                                        })),
                    {"60 rows", "mean 2.00 KiB"}));
}

TEST(ColumnRoles, TimeAndSizeValuesAreScaledByTheUnitInTheColumnHeader) {
  const InFreshFolder folder{"roles_units"};
  const auto fit_header = [](const char* header) {
    return fit_text(
        table_text(header, 30, [](int i) { return fmt::format("{},{},1.5", i, customer(i)); }));
  };
  EXPECT_TRUE(shows(fit_header("time_min,key,size_kb"), {"30 rows, 29m 00s", "mean 1.46 KiB"}));
  EXPECT_TRUE(shows(fit_header("day,key,Size (MiB)"), {"30 rows, 29 days", "mean 1.50 MiB"}));
  EXPECT_TRUE(
      shows(fit_text(table_text(
                "minute,key", 30,
                [](int i) { return fmt::format("{},{}", 1'700'000'040 + 60 * i, customer(i)); })),
            {"14 Nov 2023 22:14 to 22:43"}));
}

TEST(ColumnRoles, DateAndTimeColumnsAreJoinedInFitAndReplay) {
  const InFreshFolder folder{"roles_date_time"};
  const std::string text = table_text("Date,Time,customer", 120, [](int i) {
    return fmt::format("13/10/2026,{},{}", minute(i).substr(11), customer(i));
  });
  EXPECT_TRUE(
      shows(fit_text(text, {"--replay"}), {"13 Oct 2026 08:00 to 09:59", "time of day \"Time\""}));
  EXPECT_TRUE(shows(screen_of({"check", "fitted.json"}), {"13 Oct 2026 08:00 to 09:59"}));
}

TEST(ColumnRoles, SpreadsheetSerialDatesAreDistinguishedFromTimestampsInSeconds) {
  const InFreshFolder folder{"roles_serial"};
  EXPECT_TRUE(shows(fit_text(table_text("time,customer", 40,
                                        [](int i) {
                                          return fmt::format("{:.15g},{}",
                                                             46308.375 + i * 97 / 86400.0,
                                                             customer(i));
                                        })),
                    {"13 Oct 2026 09:00 to 10:03"}));
  EXPECT_TRUE(shows(
      fit_text(table_text("time,customer", 41,
                          [](int i) { return fmt::format("{},{}", 46308.5 + i, customer(i)); })),
      {"41 rows, 40.0s"}));
}

TEST(ColumnRoles, RequestCountColumnWeightsKeyPopularityAndRequestRate) {
  const InFreshFolder folder{"roles_counts"};
  const std::string text = table_text("time,key,requests", 100, [](int i) {
    return fmt::format("2026-10-13 08:0{}:00,k{},{}", i / 10, i % 10, i % 10 == 0 ? 54'600 : 600);
  });
  EXPECT_TRUE(
      shows(fit_text(text), {"100 rows with 600,000 requests", "Mean rate 1.00k/s", "k0 91.0%"}));
  EXPECT_TRUE(shows(fit_text(text, {"--replay"}), {"--replay needs one row per request"}));
  EXPECT_TRUE(shows(fit_text("key,requests\na,150000000\nb,250000000\nc,100000000\n"),
                    {"500,000,000 requests", "b 50.0%"}));
  EXPECT_TRUE(shows(fit_text("user,followers\nann,600\nbob,300\ncid,100\n"),
                    {"weight \"followers\"", "ann 60.0%"}));
}

TEST(OperationNames, ReadsAndWritesOfAnySpellingSetTheMix) {
  const InFreshFolder folder{"roles_operations"};
  for (const auto& names : {std::pair{"GET", "SET"}, {"read", "write"}, {"HGETALL", "HINCRBY"}}) {
    const std::string text = table_text("time,key,op", 100, [&](int i) {
      return fmt::format("{},{},{}", i, customer(i),
                         i % 10 == 0  ? "get"
                         : i % 10 < 3 ? names.first
                                      : names.second);
    });
    ASSERT_TRUE(shows(fit_text(text), {"system kv_store"}));
    EXPECT_EQ(fitted_json()["workload"]["mix"].dump(), R"({"get":30,"put":70})") << names.first;
    fit_text(text, {"--replay"});
    EXPECT_TRUE(shows(screen_of({"check", "fitted.json"}), {"100 rows"}));
  }
  EXPECT_TRUE(shows(fit_text(table_text("time,key,op", 100,
                                        [](int i) {
                                          return fmt::format("{},{},{}", i, customer(i),
                                                             i % 3 == 0 ? "get" : "frob");
                                        })),
                    {"kv_store has no operation frob", "--system table"}));
}

TEST(SystemChoice, FitFallsBackToTheTableSystemIfTheLogHasUnsupportedOperations) {
  const InFreshFolder folder{"roles_own_operations"};
  for (const auto& names : {std::pair{"PLACE", "system orders"}, {"checkout", "system table"}}) {
    EXPECT_TRUE(shows(fit_text(table_text("time,op,order_id,customer", 100,
                                          [&](int i) {
                                            return fmt::format("{},{},{},{}", i,
                                                               i % 3 == 0 ? names.first : "get",
                                                               i / 3, customer(i));
                                          })),
                      {names.second}));
  }
}

TEST(SystemChoice, FitInfersTheSimulatedSystemFromTheLogsColumnNames) {
  const InFreshFolder folder{"roles_systems"};
  for (const auto& [header, system] : {std::pair{"time,customer,order_ref,product", "orders"},
                                       {"time,key,client,server", "kv_store"},
                                       {"time,device,site,temperature", "time_series"},
                                       {"created_at,user,followers,text", "feed"},
                                       {"time,client,page,referrer", "analytics"},
                                       {"sent_at,workspace,channel,user", "table"},
                                       {"time,customer,driver,city", "table"},
                                       {"time,user,match,guild", "table"}}) {
    const std::string text = table_text(header, 200, [](int i) {
      return fmt::format("{},a{},{},b{}", minute(i), i % 31, i * 7 % 43, i * 3 % 29);
    });
    EXPECT_TRUE(shows(fit_text(text), {fmt::format("system {},", system), "200 rows"})) << header;
  }
  EXPECT_TRUE(
      shows(fit_text(table_text(
                "Video,Creator,Tags,Views,Likes", 12,
                [](int i) { return fmt::format("v{},c{},maps|jazz,{},1", i, i % 4, 900 - i); })),
            {"12 videos", "not used: \"Likes\""}));
}

std::string order_object(int i, const char* more = "") {
  return fmt::format(R"({{"order_id": {}, "created_at": "{}", "customer": {{"id": "{}"}}{}}})", i,
                     minute(i), customer(i), more);
}

TEST(JsonInput, FitReadsNestedObjectsFromJsonLinesArraysAndWrappedArrays) {
  const InFreshFolder folder{"roles_json"};
  const auto with_items = [](int i) {
    return order_object(i, R"(, "items": [{"sku": "a]\"b"}], "tax": NaN)");
  };
  const std::string list =
      table_text("", 59, [&](int i) { return with_items(i) + ","; }) + with_items(59);
  for (const std::string& text :
       {table_text("", 60, with_items), "[" + list + "]",
        R"({"links": [{"rel": "next"}], "data": {"orders": [)" + list + R"(]}, "n": 60})"}) {
    EXPECT_TRUE(shows(fit_text(text), {"60 rows", "key \"customer.id\"", "c0 53.3%"}))
        << text.substr(0, 30);
  }
}

TEST(JsonInput, InvalidJsonIsReportedWithFileAndLineNumber) {
  const InFreshFolder folder{"roles_json_bad"};
  for (const int bad : {0, 30, 59}) {
    const std::string text =
        table_text("", 60, [&](int i) { return order_object(i).substr(0, i == bad ? 40 : 999); });
    EXPECT_TRUE(
        shows(fit_text(text),
              {"59 rows", fmt::format("log.txt:{}: this is not a valid JSON object", bad + 1)}));
  }
  EXPECT_TRUE(shows(fit_text("[" + order_object(0) + ", {\"a\" 1}, " + order_object(1) + "]"),
                    {"log.txt:1: this is not valid JSON"}));
  EXPECT_TRUE(shows(fit_text("{'time': 1, 'key': 'a'}\n{'time': 2, 'key': 'b'}\n"),
                    {"log.txt:1: this is not valid JSON"}));
}

std::string partition_text(const std::string& text) {
  std::ofstream{"keys.txt", std::ios::binary} << text;
  return screen_of({"partition", "--strategies", "slots", "--key-file", "keys.txt"});
}

TEST(KeyList, KeyWeightsAreReadRegardlessOfColumnNameAndNumberFormat) {
  const InFreshFolder folder{"roles_key_weights"};
  for (const char* text :
       {"key,qps\na,6000\nb,3500\nc,500\n", "key,zugriffe\na,6000\nb,3500\nc,500\n",
        "key;requests\na;6.000\nb;3.500\nc;500\n", "a\t6,000\nb\t3,500\nc\t500\n",
        "key,requests\na,\"12,000\"\nb,\"7,000\"\nc,\"1,000\"\n",
        "key,requests\na,6000\nb,3500\nc,500\nTotal,10000\n",
        "key,weight\na,1.200\nb,0.700\nc,0.100\n"}) {
    EXPECT_TRUE(shows(partition_text(text), {"3 keys", "60.0%"})) << text;
  }
  EXPECT_TRUE(shows(partition_text("key,requests,ttl\na,6,1\nb,4,1\nTotal,10,\n"),
                    {"not used: \"ttl\"", "total on line 4 skipped"}));
  EXPECT_TRUE(shows(partition_text("key,requests\na,6\nb,n/a\nc,4\n"),
                    {"keys.txt:3: column \"requests\""}));
}

TEST(KeyList, JsonAndAccessLogLinesAreParsedIntoColumnsInsteadOfUsedAsKeys) {
  const InFreshFolder folder{"roles_key_formats"};
  EXPECT_TRUE(shows(partition_text(table_text(
                        "", 9, [](int i) { return order_object(i, R"(, "items": [{"n": 1}])"); })),
                    {"--key (/lab/key_column) selects the key column"}));
  EXPECT_TRUE(
      shows(partition_text(table_text(
                "", 30,
                [](int i) {
                  return fmt::format(
                      R"(10.0.0.{} - - [05/Jan/2024:10:00:{:02} +0000] "GET /p HTTP/1.1" 200 512)",
                      i % 7, i);
                })),
            {"key \"host\"", "7 keys"}));
  EXPECT_TRUE(shows(partition_text(table_text(
                        "email", 20, [](int i) { return fmt::format("u{}@shop.example", i); })),
                    {"20 keys"}));
  // Redis hash tags begin with a brace too.
  EXPECT_TRUE(shows(
      partition_text(table_text("", 20, [](int i) { return fmt::format("{{user{}}}:cart", i); })),
      {"20 keys"}));
}

TEST(ConfigFormat, YamlOrTomlConfigErrorNamesTheFormatAndDataFileErrorSuggestsFit) {
  const InFreshFolder folder{"roles_config"};
  for (const auto& [text, message] : {std::pair{"# mine\nsystem: kv_store\n", "this is YAML"},
                                      {"system = \"kv_store\"\n", "this is TOML"},
                                      {"[cluster]\nnodes = 5\n", "this is TOML"},
                                      {"time,customer\n1,ann\n", "`shardsim fit c.txt`"},
                                      {"{\"time\": 1}\n{\"time\": 2}\n", "`shardsim fit c.txt`"}}) {
    std::ofstream{"c.txt"} << text;
    EXPECT_TRUE(shows(screen_of({"check", "c.txt"}), {message}));
  }
}

TEST(Fit, AsksToJoinSeveralLogsAndSkipsTheRepeatedHeader) {
  const InFreshFolder folder{"roles_two_files"};
  const std::string text =
      table_text("time,customer", 60, [](int i) { return minute(i) + "," + customer(i); });
  std::ofstream{"second.csv"} << text;
  EXPECT_TRUE(shows(fit_text(text, {"second.csv"}), {"join the files first"}));
  EXPECT_TRUE(
      shows(fit_text(text + text), {"120 rows", "1 line skipped as comment or repeated header"}));
}

}  // namespace
}  // namespace shardsim::fit_support
