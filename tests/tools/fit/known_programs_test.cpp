// Goal: the output of load generators and servers is read as their manuals define it. Method: small
// files with known totals. The arrival test uses a fixed seed, so all tests are deterministic.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <fstream>
#include <random>
#include <string>
#include <vector>

#include "sim/tools/fit/measurements.h"
#include "sim/tools/fit/requests_log.h"
#include "tests/tools/fit/fit_support.h"

namespace shardsim::fit_support {
namespace {

struct Measured {
  explicit Measured(const std::string& text) {
    std::ofstream{"m.txt", std::ios::binary} << text;
    EXPECT_TRUE(is_measurement("m.txt"));
    MeasurementNotes read;
    spans = read_measurements({.files = {"m.txt"}}, read);
    for (const auto& [label, value] : read.values) notes += label + ": " + value + "\n";
    for (const std::string& warning : read.warnings) notes += warning + "\n";
  }
  std::vector<MeasuredSpan> spans;
  std::string notes;
};

TEST(Locust, PerUrlRowsAreMergedIntoOneMeasurementWithLatencyReadAsMilliseconds) {
  const InFreshFolder folder{"known_locust"};
  const Measured m{
      "Type,Name,Request Count,Failure Count,Median Response Time,Average Response "
      "Time,Requests/s,99%\n"
      "POST,/login,1,0,31.5,31.5,0.01,32\nGET,/a,2000,0,17,20.5,20,90\nPOST,/"
      "b,999,90,17,20.5,9.99,90\n"
      ",Aggregated,3000,90,17,20.5,30,90\n"};
  ASSERT_EQ(m.spans.size(), 1u);
  EXPECT_DOUBLE_EQ(m.spans[0].rate(), 30);
  EXPECT_DOUBLE_EQ(m.spans[0].writes.requests, 1000);
  EXPECT_DOUBLE_EQ(m.spans[0].latency.mean, 20'500);
  EXPECT_TRUE(shows(m.notes, {"Format: Locust", "3.00% of the requests failed"}));
}

TEST(Locust, CumulativeHistoryTotalsAreConvertedToPerIntervalRateAndLatency) {
  const InFreshFolder folder{"known_locust_history"};
  // 100 requests/s take 2 ms for ten seconds, then 4 ms.
  const Measured m{table_text(
      "Timestamp,User Count,Type,Name,50%,Total Request Count,Total Average Response Time", 21,
      [](int s) {
        return fmt::format("{},5,,Aggregated,2,{},{}", 1'700'000'000 + s, 100 * s,
                           s <= 10 ? 2 : (20 + 4.0 * (s - 10)) / s);
      })};
  ASSERT_EQ(m.spans.size(), 2u);
  EXPECT_DOUBLE_EQ(m.spans[1].rate(), 100);
  EXPECT_DOUBLE_EQ(m.spans[1].latency.mean, 4000);
}

TEST(Ycsb, ReadAndUpdateStatisticsAreMergedIntoOneMeasurementPerRun) {
  const InFreshFolder folder{"known_ycsb"};
  const std::string run =
      "[OVERALL], RunTime(ms), 10000\n[READ], Operations, 3000\n[READ], AverageLatency(us), 200.0\n"
      "[READ-MODIFY-WRITE], Operations, 1000\n[READ-MODIFY-WRITE], AverageLatency(us), 800.0\n"
      "[CLEANUP], Operations, 1\n[CLEANUP], AverageLatency(us), 9.0\n"
      "[UPDATE], Operations, 1000\n[UPDATE], AverageLatency(us), 600.0\n";
  const std::string rows = "[READ],10,3000,200\n[UPDATE],10,1000,600\n";
  for (const std::string& text : {"Loading workload...\n" + run + run,
                                  "operation,seconds,requests,mean_us\n" + rows + rows}) {
    const Measured m{text};
    ASSERT_EQ(m.spans.size(), 2u) << text;
    EXPECT_DOUBLE_EQ(m.spans[1].rate(), 400);
    EXPECT_DOUBLE_EQ(m.spans[1].writes.requests, 1000);
    EXPECT_DOUBLE_EQ(m.spans[1].latency.mean, 300);
    EXPECT_TRUE(shows(m.notes, {"calibration assumes random arrivals"}));
  }
}

TEST(Jmeter, FailedSamplesAndTransactionRowsAreExcludedFromMeanLatency) {
  const InFreshFolder folder{"known_jmeter"};
  const Measured m{
      "timeStamp,elapsed,label,responseMessage,threadName,success,URL,Latency,Connect\n"
      "1764234000000,3,Home,OK,Group 1-1,true,http://shop.example/1,1,0\n"
      "1764234000100,0,Home,Refused,Group 1-2,false,http://shop.example/2,0,0\n"
      "1764234000200,90,Visit,\"Number of samples in transaction : 2, number of failing samples : "
      "0\",Group 1-1,true,null,0,0\n"
      "1764234000500,5,Home,OK,Group 1-2,true,http://shop.example/3,1,0\n"};
  ASSERT_EQ(m.spans.size(), 1u);
  EXPECT_DOUBLE_EQ(m.spans[0].latency.mean, 4000);
  EXPECT_TRUE(shows(m.notes, {"1 row, failed request: line 3", "not used: \"threadName\""}));
}

/// Two snapshots ten seconds apart; `calls` has each command with its calls and microseconds.
std::string redis_info(const std::vector<std::string>& calls) {
  std::string text =
      "redis_version:7.0.15\nserver_time_usec:0\nused_cpu_user:0\n"
      "redis_version:7.0.15\nserver_time_usec:10000000\nused_cpu_user:2\n";
  for (const std::string& command : calls) text += "cmdstat_" + command + "\n";
  return text;
}

TEST(RedisInfo, CommandsCalledByScriptsAreExcludedFromTheRequestRate) {
  const InFreshFolder folder{"known_redis"};
  const Measured nested{redis_info(
      {"evalsha:calls=1000,usec=7000", "incr:calls=1000,usec=1000", "get:calls=2000,usec=2000"})};
  EXPECT_DOUBLE_EQ(nested.spans.at(0).rate(), 100);
  EXPECT_DOUBLE_EQ(nested.spans[0].writes.busy_s, 0.007);
  EXPECT_TRUE(shows(nested.notes, {"each script is one request"}));
  const Measured mixed{redis_info({"evalsha:calls=10,usec=70", "get:calls=2000,usec=2000"})};
  EXPECT_TRUE(shows(mixed.notes, {"the load is overestimated"}));
}

TEST(RedisInfo, RedisCommandsAreClassifiedAsReadsOrWritesByName) {
  for (const char* command :
       {"hincrby", "ZINCRBY", "blpop", "ltrim", "xgroup|create", "getdel", "pfadd"}) {
    EXPECT_TRUE(is_write_operation(command, false)) << command;
  }
  for (const char* command :
       {"hgetall", "ZRANGEBYSCORE", "xread", "exists", "sort_ro", "getrange"}) {
    EXPECT_FALSE(is_write_operation(command, true)) << command;
  }
}

TEST(PgStatStatements, NestedStatementsAreExcludedFromRequestRateAndCpuTime) {
  const InFreshFolder folder{"known_statements"};
  const Measured m{
      "now,toplevel,query,calls,total_exec_time,rows,blk_read_time\n"
      "100,t,select total($1),0,0,0,0\n100,f,select sum(v) from t,0,0,0,0\n"
      "110,t,select total($1),1000,2000,1000,0\n110,f,select sum(v) from t,1000,1900,1000,0\n"};
  EXPECT_DOUBLE_EQ(m.spans.at(0).rate(), 100);
  EXPECT_DOUBLE_EQ(m.spans[0].processor_s, 2);
  EXPECT_TRUE(shows(m.notes, {"2 rows, nested in another statement: lines 3, 5"}));
}

TEST(Arrivals, EvenSpacingIsDetectedAtAnyTimestampResolution) {
  for (const double tick_s : {1e-6, 1e-3, 1.0}) {
    for (const bool even : {false, true}) {
      std::mt19937_64 random{9};
      RequestsLog log;
      for (double t = 0; t < 90;) {
        const double gap = even ? 1 : -std::log(1 - static_cast<double>(random() >> 11) * 0x1p-53);
        t += gap / (100 + 100 * std::floor(t / 30));
        log.requests.push_back({.time_s = 1.7e9 + std::floor(t / tick_s) * tick_s});
      }
      EXPECT_EQ(has_evenly_spaced_requests(log), even) << "seed 9, tick " << tick_s;
    }
  }
}

TEST(MeasuredColumns, ValueSizeColumnIsMultipliedByRequestCountButBytesColumnIsNot) {
  const InFreshFolder folder{"known_sizes"};
  EXPECT_DOUBLE_EQ(
      Measured{"value_size,seconds,cpu_s,requests\n2048,10,2,500\n"}.spans.at(0).reads.kib, 1000);
  EXPECT_DOUBLE_EQ(Measured{"bytes,seconds,cpu_s,requests\n2048,10,2,500\n"}.spans.at(0).reads.kib,
                   2);
}

TEST(MeasuredColumns, UnitlessCpuColumnIsReportedAsAmbiguousAndFreeTextColumnIsIgnored) {
  const InFreshFolder folder{"known_cpu"};
  EXPECT_TRUE(shows(fit_text("seconds,cpu,requests\n60,14.7,420000\n60,27,780000\n"),
                    {"may be in seconds or in percent"}));
  EXPECT_DOUBLE_EQ(Measured{"seconds,cpu,requests\n60,25%,420000\n"}.spans.at(0).processor_s, 15);
  EXPECT_TRUE(shows(Measured{"seconds,cpu_s,requests,why\n10,1.5,70000,second try\n"}.notes,
                    {"not used: \"why\""}));
}

}  // namespace
}  // namespace shardsim::fit_support
