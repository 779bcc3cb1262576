// Goal: logs, exports and key lists are read as their programs wrote them, or refused. Method:
// small files with known totals. Nothing is random.
#include <gtest/gtest.h>

#include "sim/engine/error.h"
#include "sim/tools/fit/compare_measured.h"
#include "sim/tools/fit/measurements.h"
#include "tests/cli/config_commands.h"

namespace shardsim {
namespace {

/// Writes the file f.txt: the header, and then `line(i)` for each i.
void write_numbered_lines(const std::string& header, int count, const auto& line) {
  std::ofstream file{"f.txt"};
  file << header;
  for (int i = 0; i < count; ++i) file << line(i) << '\n';
}

std::string access_line_ending_in(int second, int status, const std::string& last) {
  return fmt::format(
      R"(10.0.0.{} - - [14/Nov/2023:22:13:{:02} +0000] "GET / HTTP/1.1" {} 612 "-" "curl" {})",
      second % 5, second, status, last);
}

TEST(SavedFiles, LastFieldOfAnAccessLogIsALatencyOnlyIfItIsADuration) {
  const InFreshFolder folder{"saved_duration"};
  const auto latency_us = [](const char* last) {
    write_numbered_lines("", 10, [&](int i) { return access_line_ending_in(i, 200, last); });
    return read_measurements({.files = {"f.txt"}}).at(0).latency.mean;
  };
  for (const char* last : {"134ms", "0.134", "0.134s", "134000", "134000µs"})
    EXPECT_NEAR(latency_us(last), 134e3, 1);
  for (const char* last : {"\"10.3.3.7\"", "44f6728f"}) EXPECT_THROW(latency_us(last), UsageError);
}

TEST(SavedFiles, FailedRequestsAreLeftOutWithAWarning) {
  const InFreshFolder folder{"saved_failures"};
  const auto check = [](const char* header, int lines, const auto& line) {
    SCOPED_TRACE(header);
    write_numbered_lines(header, lines, line);
    MeasurementNotes notes;
    EXPECT_EQ(read_measurements({.files = {"f.txt"}}, notes).at(0).requests(), 4);
    EXPECT_NE(notes.warnings.at(0).find("60.0% of the requests failed"), std::string::npos);
  };
  const auto with_status = [](int i) {
    return fmt::format("0.03,0.03,{},{}", i < 6 ? 503 : 200, i);
  };
  check("", 10, [](int i) { return access_line_ending_in(i, i < 6 ? 503 : 404, "0.1"); });
  check("response-time,Response-delay,status-code,offset\n", 10, with_status);
  check("request-duration,DNS,status,request-start\n", 10, with_status);
  check("latency_s,max,HTTP Status,time\n", 10, with_status);
  check("timeStamp,elapsed,label,success\n", 10,
        [](int i) { return fmt::format("170000000{}000,30,get,{}", i, i < 6 ? "FALSE" : "TRUE"); });
  check("[OVERALL], RunTime(ms), 1000\n[READ], Operations, 4\n[READ-FAILED], Operations, 6\n", 0,
        with_status);
}

TEST(SavedFiles, ConcurrentLabelsAreComparedAtTheirCombinedRate) {
  const InFreshFolder folder{"saved_labels"};
  std::ofstream{"c.json"}
      << R"({ "duration": "30s", "workload": { "arrivals": { "rate": "60/s" }, "mix": { "get": 1 } } })";
  ASSERT_EQ(say({"run", "c.json", "--out", "r.json"}).status, 0);
  write_numbered_lines("time,operation,latency_ms\n", 600,
                       [](int i) { return fmt::format("{:.4f},get_{},2", i / 60.0, i % 3); });
  const MeasuredComparison compared = compare_with_measurements("r.json", "f.txt");
  ASSERT_EQ(compared.points.size(), 3u);
  for (const MeasuredPoint& point : compared.points) {
    EXPECT_NEAR(point.rate, 60, 1);
    EXPECT_EQ(point.unmatched, "");
  }
}

Spoken fit_statement_export(const std::string& text) {
  std::ofstream{"s.sql"} << "CREATE TABLE t (id int PRIMARY KEY, a int);\n";
  std::ofstream{"q.csv"} << text;
  return say({"fit", "s.sql", "q.csv", "--overwrite", "-o", "c.json"});
}

TEST(SavedFiles, StatementsThatAreCutOffAreRefused) {
  const InFreshFolder folder{"saved_cut"};
  EXPECT_TRUE(has_printed(
      fit_statement_export(
          "query,calls\nSELECT a FROM t WH,90\nINSERT INTO t (id ,1\nUPDATE t SET a = (,9\n"),
      "cut off after 18 characters"));
}

TEST(SavedFiles, AnyTwoOfCallsTotalAndMeanGiveTheSameCosts) {
  const InFreshFolder folder{"saved_times"};
  const auto statements = [](const char* header, const char* cells) {
    const Spoken said = fit_statement_export(
        fmt::format("query,{}\nSELECT a FROM t WHERE id = $1,{}\n", header, cells));
    EXPECT_EQ(said.status, 0) << said.err;
    return nlohmann::json::parse(read_entire_file("c.json"), nullptr, true, true)
        .at("table")
        .at("statements");
  };
  const nlohmann::json expected = statements("calls,total_exec_time", "8000,2000");
  EXPECT_EQ(statements("total_exec_time,mean_exec_time", "2000,0.25"), expected);
  EXPECT_EQ(statements("calls,total_time,mean_exec_time", "8000,2,0.25"), expected);  // in seconds
}

TEST(SavedFiles, TraceHasItsRateInEveryFormOfTime) {
  const InFreshFolder folder{"saved_trace"};
  const auto check = [](const char* header, const auto& line) {
    write_numbered_lines(header, 600, line);
    Spoken said = say({"fit", "f.txt", "--overwrite"});
    EXPECT_TRUE(has_printed(said, "peak rate 10/s"));
    return said;
  };
  check("time,key\n", [](int i) {
    return fmt::format("{},u{}", 133'537'608'000'000'000 + i * 1'000'000L, i % 7);
  });
  check("time,key\n",
        [](int i) { return fmt::format("\"Mar 1, 2024 @ 10:00:{:06.3f}\",u{}", i / 10.0, i % 7); });
  check("time,key\n1970-01-01T00:00:00Z,u1\n",
        [](int i) { return fmt::format("2024-03-01T10:00:{:06.3f}Z,u{}", i / 10.0, i % 7); });
  const Spoken iis = check("#Software: IIS\n#Fields: date time cs-method c-ip millis\n", [](int i) {
    return fmt::format("2024-03-01 10:00:{:02} GET 10.0.0.{} {}", i / 10, i % 200, i % 199);
  });
  EXPECT_TRUE(has_printed(iis, "shard keys c-ip "));
}

TEST(SavedFiles, ListedQuorumRulesDecideWhetherWritesSurvive) {
  const InFreshFolder folder{"saved_quorums"};
  const auto errors = [](const std::string& list, const std::string& crashed) {
    std::ofstream{"f.txt"} << list;
    return metric_of_config("/requests/failed/total", R"({ "duration": "30s", "warmup": "20s",
      "workload": { "arrivals": { "rate": "20/s" }, "mix": { "put": 1 } }, "events": [{ "at": "1s" }] })",
                            {"store.shards.file=" + std::filesystem::absolute("f.txt").string(),
                             "events.0.crash=" + crashed});
  };
  const std::string partition =
      "\n\tTopic: o\tPartition: 0\tLeader: 1\tReplicas: 1,2,3\tIsr: 1,2,3\n";
  EXPECT_EQ(errors("Topic: o\tConfigs: min.insync.replicas=1" + partition, "[0,1]"), 0);
  EXPECT_GT(errors("Topic: o\tConfigs: min.insync.replicas=2,x=1" + partition, "[0,1]"), 100);
  EXPECT_EQ(
      errors("Topic: a\tConfigs: min.insync.replicas=2\nTopic: o\tConfigs:" + partition, "[0,1]"),
      0);
  const std::string ranges =
      "range_id,lease_holder,replicas,non_voting_replicas\n1,1,\"{1,2,3,4,5}\",\"{4,5}\"\n";
  EXPECT_EQ(errors(ranges, "[2,3,4]"), 0);
  EXPECT_GT(errors(ranges, "[0,1]"), 100);
}

TEST(SavedFiles, MarkupOfGrepPsqlAndRedisIsNoKey) {
  const InFreshFolder folder{"saved_keys"};
  const auto partition = [] {
    return say({"partition", "--key-file", "f.txt", "--strategies", "modulo"});
  };
  write_numbered_lines("", 20, [](int i) {
    return fmt::format("access.log.{}:{}", i / 10, access_line_ending_in(i, 200, ""));
  });
  EXPECT_TRUE(has_printed(partition(), "5 keys"));
  std::ofstream{"f.txt"} << " user_id \n---------\n       1\n       2\n       3\n(3 Zeilen)\n";
  EXPECT_TRUE(has_printed(partition(), "3 keys"));
  std::ofstream{"f.txt"} << "1) \"0\"\n2) 1) \"a\"\n   2) \"b\"\n";
  EXPECT_TRUE(has_printed(partition(), "redis-cli --scan"));
}

}  // namespace
}  // namespace shardsim
