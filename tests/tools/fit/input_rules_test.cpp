// Goal: `fit` refuses the files that it does not understand, and proposes only plausible shard
// keys. Method: small files in which the first plausible reading is wrong. Random cells come from a
// fixed seed, and all checks are exact, so there are no false positives.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <random>
#include <string>
#include <vector>

#include "tests/tools/fit/fit_support.h"
#include "workloads/profiling/measure_units.h"

namespace shardsim::fit_support {
namespace {

constexpr unsigned kInputRulesSeed = 65;

testing::AssertionResult is_refused(const std::string& text,
                                    const std::vector<std::string>& parts) {
  std::filesystem::remove("fitted.json");
  const std::string screen = fit_text(text);
  if (std::filesystem::exists("fitted.json")) return testing::AssertionFailure() << screen;
  return shows(screen, parts);
}

std::string fitted_shard_keys() {
  const nlohmann::json config = fitted_json();
  return config.contains(nlohmann::json::json_pointer{"/sweep/grid"})
             ? config["sweep"]["grid"]["/table/shard_key"].dump()
             : "[" + config["table"]["shard_key"].dump() + "]";
}

TEST(FitInput, StopsIfItWouldSkipMoreThanHalfOfTheRows) {
  const InFreshFolder folder{"input_skipped"};
  const auto log_with_stack_traces = [](int good_rows) {
    return table_text("time,key", 1200, [&](int i) {
      return i < good_rows ? fmt::format("{},k{}", i, i % 7) : "at Main.run";
    });
  };
  EXPECT_TRUE(shows(fit_text(log_with_stack_traces(600)), {"600 rows, malformed", "Wrote"}));
  EXPECT_TRUE(
      is_refused(log_with_stack_traces(599), {"would skip 601 of 1,200 rows", "lines 601,"}));
  EXPECT_TRUE(is_refused(
      table_text("time,op,room", 90,
                 [](int i) { return fmt::format("{},{},r{}", i, i % 3 == 0 ? "get" : "", i % 7); }),
      {"would skip 60 of 90 rows", "no operation"}));
  EXPECT_TRUE(is_refused(
      table_text("key,requests", 90, [](int i) { return i < 9 ? fmt::format("k{},5", i) : ",5"; }),
      {"would skip 81 of 90 rows", "without a key"}));
}

TEST(FitInput, RowsWithACountOfZeroDoNotStopIt) {
  const InFreshFolder folder{"input_idle"};
  EXPECT_TRUE(shows(
      fit_text(table_text("tenant,requests", 300,
                          [](int i) { return fmt::format("t{},{}", i, i % 4 == 0 ? 50 : 0); })),
      {"225 rows, no requests", "Wrote"}));
}

TEST(FitInput, FileNameDoesNotSelectASystem) {
  const InFreshFolder folder{"input_file_name"};
  for (const char* name : {"posts.csv", "orders.csv", "page_clicks.csv"}) {
    std::ofstream{name} << table_text("time,user,project", 200, [](int i) {
      return fmt::format("{},u{},p{}", i, i % 61, i % 43);
    });
    EXPECT_TRUE(shows(screen_of({"fit", name, "--rate", "1k/s"}), {"system table"})) << name;
  }
}

TEST(FitInput, RefusesAHeaderlessTraceWithRowNumbers) {
  const InFreshFolder folder{"input_row_numbers"};
  for (const char* format :
       {"{0},key{0}", "{0}\tkey{0}", "{0},{1},k{2}", "{0},{1},k{2},100,3,get,0",
        "{0},{1},k{2},9,100,3,get,0", "{0} {2} 700 0 {1} 5000"}) {
    for (const int first : {0, 1, 5000}) {
      EXPECT_TRUE(is_refused(table_text("", 50,
                                        [&](int i) {
                                          return fmt::format(fmt::runtime(format), first + i,
                                                             1'772'442'000 + i / 3, i % 7);
                                        }),
                             {"may be a row number", "Add a header"}))
          << format;
    }
  }
  // The row numbers of a filtered file have gaps.
  EXPECT_TRUE(is_refused(table_text("", 50,
                                    [](int i) {
                                      return fmt::format("{},{},{},100,3,get,0", 3 * i,
                                                         1'772'442'000 + i, i % 7);
                                    }),
                         {"Add a header"}));
}

TEST(FitInput, ReadsRowNumbersBelowAHeaderAndUnixTimesWithoutOne) {
  const InFreshFolder folder{"input_not_row_numbers"};
  EXPECT_TRUE(
      shows(fit_text(table_text("row,time,key", 50,
                                [](int i) { return fmt::format("{},{},k{}", i, i / 3, i % 7); })),
            {"time \"time\", key \"key\"", "Wrote"}));
  EXPECT_TRUE(shows(fit_text(table_text("", 50,
                                        [](int i) {
                                          return fmt::format("{},k{},9,100,3,get,0",
                                                             1'772'442'000 + i, i % 7);
                                        })),
                    {"50 rows of a cache trace", "Wrote"}));
}

TEST(FitInput, RefusesJsonAndTextThatIsNoLog) {
  const InFreshFolder folder{"input_no_log"};
  const auto rows = [](const std::string& header, const char* format) {
    return table_text(header, 12, [&](int i) { return fmt::format(fmt::runtime(format), i); });
  };
  const std::string packages =
      rows("", R"({{"name": "p{0}", "version": "1.{0}.0", "license": "MIT"}})");
  EXPECT_TRUE(is_refused(packages, {"does not recognize this JSON as a log", "--system table"}));
  EXPECT_TRUE(shows(fit_text(packages, {"--system", "table", "--quiet"}),
                    {"each row is read as a row of your table", "Wrote"}));
  EXPECT_TRUE(is_refused(rows("Filesystem Blocks Mounted", "/dev/sd{0} 90{0} /mnt/d{0}"),
                         {"does not recognize this text as a log"}));
  EXPECT_TRUE(is_refused(rows("", "level=l{0} user=u{0} path=/p{0}"), {"not a header"}));
  EXPECT_TRUE(is_refused(rows("", R"({{"time": {0}, "lineNumbers": [{0}]}})"),
                         {"\"lineNumbers\" (a list)"}));
}

TEST(FitInput, RefusesMoreColumnsThanItsLimit) {
  const InFreshFolder folder{"input_wide"};
  std::string header = "time";
  std::string cells;
  for (int i = 1; i < 20'000; ++i) {
    header += fmt::format(",c{}", i);
    cells += ",7";
  }
  EXPECT_TRUE(is_refused(table_text(header, 2, [&](int i) { return std::to_string(i) + cells; }),
                         {"has 20,000 columns, and fit reads at most 1,600"}));
}

bool is_measure_column(const std::string& name, const std::vector<std::string>& cells) {
  ColumnPreview column{.name = name};
  for (const std::string& cell : cells) column.add(cell);
  return workloads::has_numbers_with_unit(column);
}

TEST(MeasureUnits, NumbersWithAUnitInTheCellsOrTheNameAreMeasures) {
  for (const char* cell :
       {"3.2 kg", "3,2kg", "15ms", "1h 20m", "$4.50", "-$1,200.00", "EUR 12", "12 €", "45%",
        "-3.5 °C", "80 km/h", "1.5GiB", "7\xc2\xa0kWh", "2 nights"}) {
    EXPECT_TRUE(is_measure_column("x", {cell})) << cell;
  }
  for (const char* name : {"mass_kg", "Power (W)", "speed [km/h]", "net_usd", "key_bytes"}) {
    EXPECT_TRUE(is_measure_column(name, {"3", "17"})) << name;
  }
}

TEST(MeasureUnits, IdsThatContainDigitsAreNotMeasures) {
  for (const std::vector<std::string>& cells :
       std::vector<std::vector<std::string>>{{"PX10118"},
                                             {"m12"},
                                             {"INV 1001"},
                                             {"10.0.0.1"},
                                             {"555-0100"},
                                             {"1001-EU"},
                                             {"7@shop.example"},
                                             {"12A", "12B", "12C", "12D", "12E", "12F"},
                                             {"3f2a9c", "77e01b", "a41d00"},
                                             {"1 Main", "2 Elm", "3 Oak", "4 Park"}}) {
    EXPECT_FALSE(is_measure_column("x", cells)) << cells[0];
  }
  for (const char* name : {"team_b", "logged_in", "birth_year", "km"}) {
    EXPECT_FALSE(is_measure_column(name, {"3", "17"})) << name;
  }
  EXPECT_FALSE(is_measure_column("room_id", {"12B"}));
}

TEST(CandidateKeys, ExcludeMeasuresWithUnitsWithoutChangingTheSystem) {
  const InFreshFolder folder{"keys_units"};
  EXPECT_TRUE(shows(
      fit_text(table_text("time,customer,load", 300,
                          [](int i) { return fmt::format("{},c{},{}.5 kg", i, i % 71, i % 97); })),
      {"load (a measure)", "system table"}));
  EXPECT_EQ(fitted_shard_keys(), R"([["customer"]])");
}

TEST(CandidateKeys, ExcludeCodesWithFewValuesAndTheirPairs) {
  const InFreshFolder folder{"keys_codes"};
  std::mt19937_64 random{kInputRulesSeed};
  const std::string log = table_text("time,zone_id,vendor,fare_code,payment", 1000, [&](int i) {
    std::string row = fmt::format("{},{}", i, i % 77);
    for (const unsigned values : {3U, 9U, 10U}) row += fmt::format(",v{}", random() % values);
    return row;
  });
  EXPECT_TRUE(shows(fit_text(log), {"payment (under 10 values per node)"}));
  EXPECT_EQ(fitted_shard_keys(), R"([["zone_id"]])");
  fit_text(log, {"--key", "vendor"});
  EXPECT_EQ(fitted_shard_keys(), R"([["vendor"],["zone_id"]])");
}

TEST(CandidateKeys, IncludeACoarseColumnThatAQueryFiltersOn) {
  const InFreshFolder folder{"keys_filtered"};
  fit_text(table_text("time,op,region,row_id", 400, [](int i) {
    return i % 2 == 0 ? fmt::format("{0},insert,r{1},{0}", i, i % 15)
                      : fmt::format("{},select,r{},", i, i % 15);
  }));
  EXPECT_EQ(fitted_shard_keys(), R"([["region"],["row_id"]])");
}

TEST(CandidateKeys, WarningSaysIfNoKeyHasEnoughValues) {
  const InFreshFolder folder{"keys_only_codes"};
  EXPECT_TRUE(
      shows(fit_text(table_text("time,level,logger", 200,
                                [](int i) { return fmt::format("{},l{},g{}", i, i % 3, i % 5); }),
                     {"--quiet"}),
            {"no candidate key has 10 values per node"}));
  EXPECT_EQ(fitted_shard_keys(), R"([["logger"]])");
}

TEST(SurplusColumns, HeaderNarrowerThanItsRowsIsNamed) {
  const InFreshFolder folder{"narrow_header"};
  const std::string log = fit_support::table_text(
      "time,shop,city", 20, [](int i) { return fmt::format("{},s,c,web", i); });
  EXPECT_TRUE(fit_support::shows(fit_support::fit_text(log), {"4 columns and the header 3"}));
}

TEST(SurplusColumns, RowNumberBeforeACacheTraceIsRefused) {
  const InFreshFolder folder{"numbered_trace"};
  std::ofstream{"t.csv"} << fit_support::table_text(
      "", 6, [](int i) { return fmt::format("{},{},k,1,9,1,get,0", i, i / 2); });
  std::ofstream{"t.json"} << R"({"system": "kv_store", "workload": {"trace": {"file": "t.csv"}}})";
  EXPECT_TRUE(fit_support::shows(fit_support::screen_of({"check", "t.json"}), {"extra column"}));
}

}  // namespace
}  // namespace shardsim::fit_support
