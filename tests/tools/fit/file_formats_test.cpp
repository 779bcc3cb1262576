// Goal: `fit`, `partition` and traces read a file alike, believe its declarations, and report
// ambiguity. Method: write known key counts in every format, and compare each reader's counts with
// them. All checks are exact, so there are no false positives.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <array>
#include <cmath>
#include <cstdint>
#include <fstream>
#include <map>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "models/lab/lab_keys.h"
#include "sim/cluster/key_names.h"
#include "sim/records/edge_reader.h"
#include "tests/tools/fit/fit_support.h"
#include "workloads/profiling/file_profiler.h"
#include "workloads/trace_reader.h"

namespace shardsim::fit_support {
namespace {

class FileFormats : public testing::Test {
 protected:
  using Counts = std::map<std::string, double>;

  static void save(const std::string& text) { std::ofstream{"f", std::ios::binary} << text; }
  static std::string partition(const std::string& text, std::vector<std::string> options = {}) {
    save(text);
    options.insert(options.begin(), {"partition", "--key-file", "f", "--strategies", "modulo"});
    return screen_of(options);
  }
  static Counts counts_in_partition(double total) {
    const auto keys = read_key_file("f", "f");
    std::vector<Key> hashes(keys->count());
    std::vector<double> shares(keys->count());
    keys->fill(0, hashes, shares);
    KeyNames names{true};
    Counts counts;
    for (std::size_t i = 0; i < shares.size(); ++i)
      counts[keys->name(i, &names)] = std::round(shares[i] * total);
    return counts;
  }
  static Counts counts_in_fit() {
    const FileProfile profile =
        profile_data_file({.file = "f", .key_words = {"key"}, .system = "kv_store"});
    Counts counts;
    for (const auto& key : profile.hottest)
      counts[key.name] = std::round(key.share * profile.requests);
    return counts;
  }
  static Counts counts_in_trace(bool has_header) {
    static constexpr std::array<Operation, 1> kGet{{{{"get", ""}, Access::read}}};
    workloads::TraceConfig config{.file = "f", .has_columns = has_header};
    if (has_header) config.columns = {.time = "time", .key = "key"};
    workloads::TraceReader reader{config, "f", kGet};
    Counts counts;
    for (workloads::TraceRow row; reader.next(row) == workloads::TraceReader::Found::row;)
      ++counts[std::string{row.key}];
    return counts;
  }
  static std::string edges_of(const std::string& text) {
    save(text);
    EdgeReader reader{"f", "f"};
    std::string all;
    for (std::pair<std::string_view, std::string_view> edge; reader.next(edge);)
      all += fmt::format("{}>{} ", edge.first, edge.second);
    return all;
  }

 private:
  InFreshFolder folder_{"file_formats"};
};

/// In `row`, {0} is the key, {1} its count or a size, {2} a Unix time and {3} the row's number.
struct WrittenFormat {
  enum class Rows : std::uint8_t { counts, keys, requests } rows;
  const char* header;
  const char* row;
  const char* footer{""};
};

std::vector<WrittenFormat> written_formats() {
  using enum WrittenFormat::Rows;
  return {
      {keys, "", "{0}"},
      {keys, "key\n", "\"{0}\""},
      {keys, "", "{3}) \"{0}\""},
      {keys, "key,action,page\n", "{0},read,/p{1}"},
      {counts, "", "{1:7} {0}"},
      {counts, "", "{0},{1}"},
      {counts, "", "{0}\t{1}"},
      {counts, "", " {0} | {1}"},
      {counts, "March 3, 2024\n", "{0},{1}"},
      {counts, "March 3, 2024\nkey,requests\n", "{0},{1}"},
      {counts, "requests;key\n", "{1};{0}"},
      {counts, "", R"({{"key": "{0}", "requests": {1}}})"},
      {requests, "time,key,size\n", "{2},{0},{1}"},
      {requests, "Export\nkey;time\n", "{0};{2}"},
      {requests, "time\tkey\n", "{2}\t{0}"},
      {requests, "time key\n", "{2} {0}"},
      {requests, "| time | key |\n|---|---|\n", "| {2} | {0} |"},
      {requests, "    time    |    key\n------------+------------\n", " {2} | {0}", "(9 rows)\n"},
      {requests, "\n", "-[ RECORD {3} ]\ntime | {2}\nkey  | {0}"},
      {requests, "\n", R"({{"time": {2}, "key": "{0}"}})"},
      {requests, "#Version: 1.0\n#Fields: time agent key\n", "{2} a;+b,+c {0}"},
      {requests, "#Fields: time agent key\n", "{2}\ta b\t{0}"},
      {requests, "", "{2},{0},2,{1},1,get,0"},
      {requests, "", "{2}\t{0}\t2\t{1}\t1\tget\t0"},
      {requests, "", R"({0} - - [02/Mar/{3}:09:00:00 +0000] "GET {0} HTTP/1.1" 200 {1})"}};
}

TEST_F(FileFormats, EveryReaderRecoversTheKeyCountsFromEveryFormat) {
  // --gtest_shuffle with --gtest_repeat draws further cases.
  const int seed = GTEST_FLAG_GET(shuffle) ? testing::UnitTest::GetInstance()->random_seed() : 1;
  std::mt19937 random{static_cast<unsigned>(seed)};
  for (const char* prefix : {"user-", "4100", "10.0.0."}) {
    Counts expected;
    std::vector<std::pair<std::string, double>> requests;
    for (auto rank = 2 + random() % 4; rank > 0; --rank) {
      const std::string key = fmt::format("{}{}", prefix, 7 * rank);
      // `fit` names only keys with at least 25 requests.
      for (auto n = 25 + random() % (40 / rank); n > 0; --n) {
        ++expected[key];
        requests.emplace_back(key, random() % 900);
        std::swap(requests.back(), requests[random() % requests.size()]);
      }
    }
    const decltype(requests) totals{expected.begin(), expected.end()};
    for (const WrittenFormat& format : written_formats()) {
      SCOPED_TRACE(fmt::format("seed {}, keys {}: {}{}", seed, prefix, format.header, format.row));
      std::string text = format.header;
      int row = 2000;
      for (const auto& [key, number] :
           format.rows == WrittenFormat::Rows::counts ? totals : requests) {
        ++row;
        text += fmt::format(fmt::runtime(format.row), key, number, 1'772'440'000 + row, row) + "\n";
      }
      save(text + format.footer);
      EXPECT_EQ(counts_in_partition(static_cast<double>(requests.size())), expected);
      EXPECT_EQ(counts_in_fit(), expected);
      if (format.rows == WrittenFormat::Rows::requests) {
        EXPECT_EQ(counts_in_trace(*format.header != '\0'), expected);
      }
    }
  }
}

TEST_F(FileFormats, LaterFieldsLineRearrangesItsRows) {
  save(
      "#Fields: time key agent\n1 a \"x y\"\n#Date: 2026-03-02 10:00:00\n#Fields: key port time\nb "
      "80 2\na 80 3\n");
  EXPECT_EQ(counts_in_trace(true), (Counts{{"a", 2}, {"b", 1}}));
}

TEST_F(FileFormats, ExtendedLogCountsTheRequestsOfClients) {
  save("#Fields: sc-bytes cs-uri-stem c-ip\n900 /x a\n5 /y b\n7 /z b\n");
  EXPECT_EQ(counts_in_partition(3), (Counts{{"a", 1}, {"b", 2}}));
}

TEST_F(FileFormats, SymmetricMatrixAndUndirectedGraphHaveBothDirections) {
  const std::string banner = "%%MatrixMarket matrix coordinate ";
  EXPECT_EQ(edges_of(banner + "pattern general\n3 3 2\n2 1\n3 1\n"), "2>1 3>1 ");
  for (const char* rest : {"pattern symmetric\n3 3 3\n2 1\n2 2\n3 1\n",
                           "real Skew-Symmetric\n% c\n3 3 2\n2 1 .5\n3 1 2\n",
                           "complex hermitian\n3 3 2\n2 1 1 1\n3 1 2 1\n"})
    EXPECT_EQ(edges_of(banner + rest), "2>1 1>2 3>1 1>3 ") << rest;
  EXPECT_TRUE(shows(partition(banner + "pattern general\n3 3 2\n2 1\n3 1\n"), {"is a graph"}));
  EXPECT_TRUE(shows(fit_text("%%MatrixMarket matrix array real general\n2 2\n0\n1\n1\n0\n"),
                    {"dense matrix"}));
  save("a b\nb a\nb c\n");
  std::ofstream{"c.json"}
      << R"({"system": "feed", "duration": "10ms", "feed": {"graph": {"file": "f", "order": "undirected"}}})";
  EXPECT_TRUE(shows(screen_of({"check", "c.json"}), {"4 edges, 3 users"}));
}

TEST_F(FileFormats, PairsOfNumbersGetAnOptionForEachReading) {
  const std::string pairs = "7 41\n1 87\n1 55\n1 23\n";
  EXPECT_TRUE(shows(fit_text(pairs), {"error", "--key 2 --weight 1", "--system feed"}));
  EXPECT_TRUE(shows(partition(pairs), {"warning", "read as a count and a key", "70.0%"}));
  EXPECT_EQ(profile_data_file({.file = "f", .system = "feed"}).kind, FileKind::followers);
  EXPECT_EQ(profile_data_file({.file = "f", .key = "2", .weight = "1"}).requests, 10);
  const std::string declared = partition(pairs, {"--key", "1", "--weight", "2"});
  EXPECT_TRUE(shows(declared, {"2 keys", "80.1%"}));
  EXPECT_FALSE(shows(declared, {"warning"}));
}

TEST_F(FileFormats, RegularSeparatorsMakeColumns) {
  EXPECT_TRUE(
      shows(fit_text("Topic: t\tPartition: 0\tIsr: 1,2\nTopic: t\tPartition: 1\tIsr: 2,3\n"),
            {"error", "3 columns"}));
  EXPECT_TRUE(
      shows(partition("user,city\na,x\nb,y\na,z\n"), {"error", "columns user, city; --key"}));
  for (const char* log : {"a\tx\nb\ty\na\tz\n", "1772440000,a,x\n1772440001,b,x\n1772440005,a,y\n"})
    EXPECT_TRUE(shows(partition(log), {"error", "--key N", "--key line"})) << log;
}

TEST_F(FileFormats, CompoundKeysKeepTheirMeaningWithAWarning) {
  const std::string keys = "eu|a\neu|b\nus|c\n";
  EXPECT_TRUE(shows(partition(keys), {"3 keys", "warning", "--key line"}));
  EXPECT_TRUE(shows(partition(keys, {"--key", "1"}), {"2 keys", "66.7%"}));
  const std::string declared = partition(keys, {"--key", "line"});
  EXPECT_TRUE(shows(declared, {"3 keys"}));
  EXPECT_FALSE(shows(declared, {"warning"}));
}

TEST_F(FileFormats, TextIsRefusedByEveryReaderUnlessLinesAreDeclaredAsKeys) {
  for (const char* text :
       {"The cluster was slow again on Monday.\nNobody had changed anything.\nPlease look.\n",
        "ERROR db: timeout\nWARN  slow\nINFO  started\n",
        "Кластер был медленным.\nНикто не знал почему.\nСпасибо вам!\n",
        "集群很慢。\n请看一下。\n谢谢。\n",
        "SSTable count: 3\nSpace used (live): 5120\nLocal read count: 70\n",
        "hot key a found with counter 5\nhot key b found with counter 6\nhot key c seen 9\n",
        "a (3c) -> 31 keys | 5 slots\nb (97) -> 35 keys | 6 slots\nc (8b) -> 2 keys | 7 slots\n",
        "alice,900\nbob\ncarol\n", "alice\t900\nbob\ndave\t3\n"}) {
    save(text);
    for (const Spoken& answer : {say({"fit", "f"}), say({"partition", "--key-file", "f"})}) {
      EXPECT_EQ(answer.status, 2) << text;
      EXPECT_TRUE(shows(answer.err, {"--key line"}));
    }
    EXPECT_EQ(read_key_file("f", "f", "line")->count(), 3U) << text;
    EXPECT_EQ(profile_data_file({.file = "f", .key = "line"}).rows, 3U) << text;
    std::ofstream{"c.json"} << R"({"workload": {"trace": {"file": "f"}}})";
    EXPECT_EQ(say({"check", "c.json"}).status, 2) << text;
  }
}

TEST_F(FileFormats, OrdinaryKeysAreReadByEveryReader) {
  for (const char* text :
       {"New York\nParis\nRio de Janeiro\n", "\"red shoes\"\nhat\n\"a very long coat\"\n",
        "key\nred shoes\nblue hat\ngreen coat\n", "/a?ids=1,2\n/b\n/c\n", "YQ==\nYg==\nYw==\n",
        "      1 how to shard\n      1 what is a hot key\n      1 ring\n",
        "how to shard\t1\nwhat is a hot key\t1\nring\t1\n"}) {
    save(text);
    EXPECT_EQ(read_key_file("f", "f")->count(), 3U) << text;
    EXPECT_EQ(profile_data_file({.file = "f"}).rows, 3U) << text;
  }
}

TEST_F(FileFormats, ShortKeysWithSpacesNeedNoHeader) {
  for (const char* text :
       {"cheap flights\nweather\nhow to boil an egg\n", "iPhone 15\nXbox\nGalaxy Tab 9\n",
        "ann lee\nbob berg\nli na\n", "Tenant 1\nTenant 2\nTenant 3\n",
        "SW1A 1AA\nM1 1AE\nW1A 0AX\n", "GET /items\nGET /orders\nPUT /cart\n",
        "Acme Inc.\nGlobex\nBig Initech Corp.\n",
        "cheap flights 50\nred shoes 20\npizza near me 4\n"}) {
    save(text);
    EXPECT_EQ(read_key_file("f", "f")->count(), 3U) << text;
  }
}

TEST_F(FileFormats, DocumentsAreRefusedByEveryReader) {
  std::ofstream{"c.json"} << R"({"system": "feed", "feed": {"graph": {"file": "f"}}})";
  for (const auto& [text, cause] :
       {std::pair{"<html>\n<body>\n<h1>404</h1>\n</body>\n</html>\n", "HTML"},
        {"<?xml version=\"1.0\"?>\n<keys>\n<key>a</key>\n</keys>\n", "XML"},
        {"%PDF-1.4\n<<>>\nendobj\n", "PDF"},
        {"{\\rtf1\\ansi\nann\\\nbob}\n", "RTF"},
        {"version https://git-lfs.github.com/spec/v1\noid sha256:4d7a\nsize 12345\n", "LFS"}}) {
    save(text);
    for (const Spoken& answer :
         {say({"fit", "f"}), say({"partition", "--key-file", "f"}), say({"check", "c.json"})}) {
      EXPECT_EQ(answer.status, 2) << text;
      EXPECT_TRUE(shows(answer.err, {cause}));
    }
  }
}

TEST_F(FileFormats, TextIsNotAGraph) {
  for (const char* text :
       {"(error) NOAUTH Authentication required.\n", "name: x\nnodes: 5\nzones: 3\n",
        "The cluster was slow on Monday and nobody knew why\n", "1) \"ann\"\n2) \"bob\"\n",
        "It was slow, and nobody knew why.\nIt failed, and we went home.\n",
        "{\n  \"name\": \"x\",\n  \"nodes\": 5\n}\n", "[db]\nhost = a\nport = 5\n"})
    EXPECT_THROW(edges_of(text), UsageError) << text;
  EXPECT_EQ(edges_of("follower followed\nann: bob!\n"), "ann:>bob! ");
}

TEST_F(FileFormats, OrdinaryEdgeListsAreRead) {
  for (const char* rest :
       {"", " 0.5", " 1 1700000000", " 2024-03-01 10:00:00", " {}", " {'weight': 3}", " follows"}) {
    EXPECT_EQ(edges_of(fmt::format("ann bob{0}\nbob   cid{0}\n", rest)), "ann>bob bob>cid ")
        << rest;
    EXPECT_EQ(edges_of(fmt::format("1 2{0}\n2 3{0}\n", rest)), "1>2 2>3 ") << rest;
  }
  EXPECT_EQ(edges_of("# Nodes: 3 Edges: 2\n# FromNodeId\tToNodeId\n0\t1\n0\t2\n"), "0>1 0>2 ");
  EXPECT_EQ(edges_of("Ann Lee,Bob Berg,3\nBob Berg,Li Na,1\n"), "Ann Lee>Bob Berg Bob Berg>Li Na ");
  EXPECT_EQ(edges_of("ann\tbob\t1700000000\nbob\tcid\t1700000001\n"), "ann>bob bob>cid ");
  EXPECT_EQ(edges_of(R"({"follower": "ann", "followed": "bob"})"), "ann>bob ");
}

TEST_F(FileFormats, MeasurementsAndSettingsAreKeysOnlyIfDeclared) {
  for (const auto& [text, cause] :
       {std::pair{"# Server\r\nredis_version:7.2.4\r\narch_bits:64\r\nhz:10\r\n", "Redis INFO"},
        {"node_cpu_seconds_total{cpu=\"0\"} 5\nnode_load1 2\nnode_load5 1\n", "node_exporter"},
        {"[mysqld]\nport=3306\ndatadir=/var/lib\n", "INI"}}) {
    EXPECT_TRUE(shows(partition(text), {"error", cause, "--key line"}));
    EXPECT_THROW(profile_data_file({.file = "f"}), UsageError) << text;
    EXPECT_EQ(read_key_file("f", "f", "line")->count(), 3U) << text;
  }
  for (const char* text : {"user:1\nuser:2\nuser:3\n", "a=b\nc=d\ne=f\n", "[a]\n[b]\n[c]\n"}) {
    save(text);
    EXPECT_EQ(read_key_file("f", "f")->count(), 3U) << text;
  }
}

TEST_F(FileFormats, SingleJsonObjectIsAKeyOnlyIfDeclared) {
  EXPECT_TRUE(shows(partition("{\n  \"name\": \"x\",\n  \"nodes\": 5\n}\n"), {"error", "JSON"}));
  EXPECT_EQ(read_key_file("f", "f", "name")->count(), 1U);
}

TEST_F(FileFormats, OneLongKeyDoesNotSpoilAShortList) {
  save("Paris\nRome\nFrankfurt an der Oder (a town in Brandenburg)\nOslo\n");
  EXPECT_EQ(read_key_file("f", "f")->count(), 4U);
}

TEST_F(FileFormats, MissingCountIsRefusedAtItsLine) {
  std::string text = "alice,900\n\n";
  for (int i = 0; i < 50; ++i) text += fmt::format("user{}\n", i);
  EXPECT_TRUE(shows(partition(text), {"error", "line 3", "user0"}));
}

TEST_F(FileFormats, RefusalOfAToolsReportNamesTheCommandToUseInstead) {
  for (const auto& [text, command] :
       {std::pair{"h1:6379 (3c...) -> 31 keys | 5461 slots | 0 slaves.\n"
                  "h2:6379 (97...) -> 35 keys | 5462 slots | 1 slaves.\n",
                  "CLUSTER NODES"},
        {"Shard a at a/h1:27000\n data : 1GiB docs : 8 chunks : 2\n estimated docs per chunk : 4\n",
         "docs/your_data.md"},
        {"[00.00%] Hot key 'a' found so far with counter 5\n"
         "[00.00%] Hot key 'b' found so far with counter 9\n",
         "redis-cli --scan"}}) {
    save(text);
    for (const Spoken& answer : {say({"fit", "f"}), say({"partition", "--key-file", "f"}),
                                 say({"partition", "--shard-list", "f"})}) {
      EXPECT_EQ(answer.status, 2) << text;
      EXPECT_TRUE(shows(answer.err, {command}));
    }
  }
}

TEST_F(FileFormats, UnusualFirstWeightIsNotSilentlyAHeader) {
  for (const char* text : {"a;9 000\nb;600\nc;400\n", "a,\"9,000\"\nb,600\nc,400\n"})
    EXPECT_TRUE(shows(partition(text), {"a (90.0%)"})) << text;
  EXPECT_TRUE(shows(partition("a,#DIV/0!\nb,2\nc,3\n"), {"warning", "is read as the header"}));
  EXPECT_TRUE(shows(partition("a,n/a\nb,2\nc,3\n"), {R"(f:1: "a,n/a" has no weight)"}));
  EXPECT_TRUE(shows(
      partition("a,inf\n" + table_text("", 20, [](int i) { return fmt::format("k{},2", i); })),
      {"error", "f:1:"}));
}

TEST_F(FileFormats, DotnetTicksNeedTheirUnit) {
  const std::string log = "time,key\n639080424000000000,a\n639080424010000000,b\n";
  EXPECT_TRUE(
      shows(fit_text(log), {"2 Mar 2026 in .NET ticks", "--time-unit ticks", "--time-unit ns"}));
  for (const auto& [unit, ns] : {std::pair{"ticks", 1'000'000'000}, {"ns", 10'000'000}}) {
    const auto times =
        profile_data_file({.file = "log.txt", .key = "key", .time_unit = unit}).times;
    EXPECT_EQ(times->last_ns - times->first_ns, ns);
  }
  fit_text(log, {"--time-unit", "ticks", "--replay", "--rate", "10/s"});
  EXPECT_EQ(fitted_json()["workload"]["trace"]["time_unit"], "ticks");
}

TEST_F(FileFormats, AnalysisSaysHowItsTraceWasRead) {
  save("0,a,1,9,1,get,0\n0,b,1,9,1,get,0\n1,a,1,9,1,get,0\n");
  std::ofstream{"c.json"} << R"({"warmup": "0s", "workload": {"trace": {"file": "f"}}})";
  EXPECT_TRUE(shows(screen_of({"why", "c.json"}), {"Read f: Twitter cache trace, 3 rows"}));
}

TEST_F(FileFormats, DebeziumOperationsAreKnown) {
  EXPECT_EQ(classify_operation_by_name("c"), OperationEffect::insert);
  EXPECT_EQ(classify_operation_by_name("u"), OperationEffect::update);
  EXPECT_EQ(classify_operation_by_name("d"), OperationEffect::update);
}

}  // namespace
}  // namespace shardsim::fit_support
