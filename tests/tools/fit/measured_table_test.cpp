// Goal: measurements are read in the formats that common tools write. Method: equivalent tables in
// the conventions of several locales and tools must give the same numbers.
#include "sim/tools/fit/measured_table.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "sim/engine/error.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

void write_file(const std::string& name, const std::string& text) {
  std::ofstream{name, std::ios::binary} << text;
}

TEST(ReadMeasurements, ParsesEquivalentTablesInDifferentNotations) {
  const InFreshFolder folder{"measured_spellings"};
  const std::vector<std::string> tables{
      "operation,seconds,cpu_s,requests,p50_us,p99_us\nget,10,2.5,25000,300,1250\n",
      "\nQuery;Duration (s);CPU time (s);Number of requests;Median latency (ms);99th percentile "
      "(ms)"
      "\n\nSELECT;10;2,5;25.000;0,3;1,25\n;;;;;\n",
      "Test,Threads,Duration,Throughput (ops/sec),CPU seconds,50%,99%\nget,8,10 s,\"2,500\",2.5 "
      "s,300 \xc2\xb5s,1.25 ms\n",
      "op\tqps\tseconds\tcpu %\tp50 ms\tp95 ms\tp99 ms\nread\t2,500\t10\t25%\t0.3\t0.9\t1.25\n",
      "rps;cpu_usage;seconds;p50_ms;p99_ms\n2500;0,25;10;0,3;1,25\n",
      "operation;seconds;cpu_s;requests;p50_ms;p99_ms\nget;10;2,500;25.000;0,300;1,250\n",
      "requests,seconds,cpu_user_s,cpu_system_s,p50_ms,p99_ms\n25000,10,1.9,0.6,0.3,1.25\n",
  };
  for (const std::string& text : tables) {
    write_file("table.csv", text);
    ASSERT_TRUE(is_measurement("table.csv")) << text;
    const std::vector<MeasuredSpan> spans = read_measurements({.files = {"table.csv"}});
    ASSERT_EQ(spans.size(), 1u) << text;
    EXPECT_NEAR(spans[0].requests(), 25000, 1e-6) << text;
    EXPECT_NEAR(spans[0].seconds, 10, 1e-9) << text;
    EXPECT_NEAR(spans[0].processor_s, 2.5, 1e-9) << text;
    EXPECT_NEAR(spans[0].latency.p50, 300, 1e-6) << text;
    EXPECT_NEAR(spans[0].latency.p99, 1250, 1e-6) << text;
  }
}

// Each table has an unrelated column with "request" in its name, and its own spelling of the
// request count.
TEST(ReadMeasurements, FindsRequestCountAmongSimilarlyNamedColumns) {
  const InFreshFolder folder{"measured_requests"};
  for (const char* text : {
           "request_id,seconds,cpu_s,requests/s,p99_us\n77,10,2.5,2500,900\n",
           "failed requests,seconds,cpu_s,Number of requests,p99_us\n77,10,2.5,25000,900\n",
           "request_bytes,seconds,cpu_s,req/s,p99_us\n77,10,2.5,2500,900\n",
           "seconds,cpu_s,requests per second,p99_us,request type\n10,2.5,2500,900,get\n",
           "seconds,cpu_s,ops/sec,p99_us,max request time\n10,2.5,2500,900,77\n",
       }) {
    write_file("table.csv", text);
    const std::vector<MeasuredSpan> spans = read_measurements({.files = {"table.csv"}});
    ASSERT_EQ(spans.size(), 1u) << text;
    EXPECT_NEAR(spans[0].requests(), 25000, 1e-6) << text;
  }
}

TEST(ReadMeasurements, ReadsLocustHeyAndJmeter) {
  const InFreshFolder folder{"measured_generators"};
  write_file("locust.csv",
             "Type,Name,Request Count,Failure Count,Median Response Time,Average Response Time,Min "
             "Response Time,Max Response Time,Average Content Size,Requests/s,Failures/s,50%,99%\n"
             "GET,/a,5000,3,4,4.25,2,60,977,50.0,0.1,4,12\n"
             ",Aggregated,5000,3,4,4.25,2,60,977,50.0,0.1,4,12\n");
  const std::vector<MeasuredSpan> locust = read_measurements({.files = {"locust.csv"}});
  ASSERT_EQ(locust.size(), 1u) << "the last row sums up the others";
  EXPECT_NEAR(locust[0].rate(), 50, 1e-6);
  EXPECT_NEAR(locust[0].latency.mean, 4250, 1e-3);
  EXPECT_NEAR(locust[0].latency.p99, 12000, 1e-3);

  // The load generator `hey` writes times in seconds, starting at 0 in each run.
  const std::string hey =
      "response-time,DNS+dialup,DNS,Request-write,Response-delay,Response-read,status-code,"
      "offset\n";
  write_file("1.csv", hey +
                          "0.0050,0.0001,0.0000,0.0000,0.0040,0.0000,200,0.0010\n"
                          "0.0070,0.0001,0.0000,0.0000,0.0040,0.0000,200,1.0010\n");
  write_file("2.csv", hey +
                          "0.0090,0.0001,0.0000,0.0000,0.0040,0.0000,200,0.0010\n"
                          "0.0110,0.0001,0.0000,0.0000,0.0040,0.0000,200,0.5010\n");
  EXPECT_TRUE(is_measurement("1.csv"));
  const std::vector<MeasuredSpan> runs = read_measurements({.files = {"1.csv", "2.csv"}});
  ASSERT_EQ(runs.size(), 2u);
  EXPECT_NEAR(runs[0].latency.mean, 6000, 0.01);
  EXPECT_NEAR(runs[1].latency.mean, 10000, 0.01);

  write_file("jmeter.csv",
             "timeStamp,elapsed,label,responseCode,responseMessage,success,bytes,Latency\n"
             "1764234000001,3,GET /,200,OK,true,240,2\n1764234000501,5,GET /,200,OK,true,240,2\n");
  const std::vector<MeasuredSpan> jmeter = read_measurements({.files = {"jmeter.csv"}});
  ASSERT_EQ(jmeter.size(), 1u);
  EXPECT_NEAR(jmeter[0].latency.mean, 4000, 1e-3);
  EXPECT_NEAR(jmeter[0].seconds, 0.5, 1e-6);
}

TEST(ReadMeasurements, AsksForTheUnitOfAmbiguousApacheLatencies) {
  const InFreshFolder folder{"measured_apache"};
  const auto log = [](int duration) {
    std::string text;
    for (int i = 0; i < 9; ++i) {
      text += fmt::format("::1 - - [05/Jan/2024:10:00:0{} +0000] \"GET / HTTP/1.1\" 200 9 {}\n", i,
                          duration + i);
    }
    return text;
  };
  write_file("access.log", log(3));
  EXPECT_THROW(read_measurements({.files = {"access.log"}}), UsageError);
  const auto mean_us = [](const char* unit) {
    return read_measurements({.files = {"access.log"}, .latency = unit}).at(0).latency.mean;
  };
  EXPECT_NEAR(mean_us("%T"), 7e6, 1);
  EXPECT_NEAR(mean_us("%{ms}T"), 7e3, 1e-3);
  write_file("access.log", log(300));
  EXPECT_NEAR(mean_us(""), 304, 1e-3);
}

TEST(ReadMeasurements, UnqualifiedLatencyColumnOfARateTableIsReadAsMeanLatency) {
  const InFreshFolder folder{"measured_mean"};
  write_file("table.csv", "rps;latency_ms\n1000;0,5\n3000;0,55\n");
  const std::vector<MeasuredSpan> spans = read_measurements({.files = {"table.csv"}});
  ASSERT_EQ(spans.size(), 2u);
  EXPECT_NEAR(spans[1].latency.mean, 550, 1e-6);
}

TEST(ReadMeasurements, RejectsAmbiguousMultiCorePercentages) {
  const InFreshFolder folder{"measured_share"};
  write_file("table.csv", "rps,cpu_percent,p99_ms\n1000,20,2\n3000,60,3\n");
  EXPECT_NEAR(read_measurements({.files = {"table.csv"}})[1].processor_s, 0.6, 1e-9);
  try {
    read_measurements({.files = {"table.csv"}, .cores = 4});
    ADD_FAILURE() << "100% may be one core or all four";
  } catch (const UsageError& refused) {
    EXPECT_NE(std::string{refused.what()}.find("one core or all 4"), std::string::npos)
        << refused.what();
  }
  // A CPU percentage above 100 can only be relative to one core.
  write_file("table.csv", "rps,cpu_percent,p99_ms\n1000,80,2\n3000,240,3\n");
  EXPECT_NEAR(read_measurements({.files = {"table.csv"}, .cores = 4})[1].processor_s, 2.4, 1e-9);
}

TEST(ReadMeasurements, FlagsTimeIntervalsInWhichTheLoadChanges) {
  const InFreshFolder folder{"measured_loads"};
  std::string log = "time,operation,latency_ms\n";
  for (int i = 0; i < 7000; ++i) log += fmt::format("{:.4f},get,0.2\n", 1.7e9 + i * 1e-3);
  for (int i = 0; i < 40'000; ++i) log += fmt::format("{:.5f},get,0.4\n", 1.7e9 + 7 + i * 2.5e-4);
  write_file("log.csv", log);
  const std::vector<MeasuredSpan> spans = read_measurements({.files = {"log.csv"}});
  ASSERT_GT(spans.size(), 10u);
  EXPECT_EQ(std::ranges::count(spans, false, &MeasuredSpan::steady), 1);
  for (const MeasuredSpan& s : spans) {
    const bool both = s.latency.mean > 201 && s.latency.mean < 399;
    EXPECT_EQ(s.steady, !both) << s.start_s;
  }
}

TEST(ReadMeasurements, MeasuresRateWithWholeSecondTimestamps) {
  const InFreshFolder folder{"measured_seconds"};
  std::string log;
  for (int i = 0; i < 36'000; ++i) {
    log += fmt::format(
        "10.0.0.1 - - [05/Jan/2024:10:00:{:02} +0000] \"GET /page HTTP/1.1\" 200 977 0.002\n",
        i / 3000);
  }
  write_file("access.log", log);
  const std::vector<MeasuredSpan> spans = read_measurements({.files = {"access.log"}});
  ASSERT_EQ(spans.size(), 6u);
  for (const MeasuredSpan& s : spans) {
    EXPECT_NEAR(s.rate(), 3000, 1e-6);
    EXPECT_TRUE(s.steady);
  }
}

TEST(ReadMeasurements, ReadsCpuAsCounterDeltaOrUtilization) {
  const InFreshFolder folder{"measured_counter"};
  std::string log = "time,operation,latency_ms\n";
  std::string counter = "time,cpu_s\n1700000000,500\n";
  std::string since = "time,cpu_s\n1700000000,0.1\n";
  std::string share = "time,CPU %\n1700000000,7\n";
  double all = 500;
  for (int second = 0; second < 3; ++second) {
    const int requests = 2000 * (second + 1);
    for (int i = 0; i < requests; ++i) {
      log += fmt::format("{:.6f},get,0.2\n", 1.7e9 + second + (i + 0.5) / requests);
    }
    const double busy = requests * 1e-4;
    all += busy;
    counter += fmt::format("{},{:.3f}\n", 1'700'000'001 + second, all);
    since += fmt::format("{},{:.3f}\n", 1'700'000'001 + second, busy);
    share += fmt::format("{},{:.1f}\n", 1'700'000'001 + second, 100 * busy);
  }
  write_file("log.csv", log);
  for (const std::string& processor : {counter, since, share}) {
    write_file("cpu.csv", processor);
    const std::vector<MeasuredSpan> spans = read_measurements({.files = {"cpu.csv", "log.csv"}});
    ASSERT_EQ(spans.size(), 3u) << processor;
    for (const MeasuredSpan& s : spans) {
      EXPECT_NEAR(s.processor_s / s.requests(), 1e-4, 1e-9) << processor;
    }
  }
}

TEST(ReadMeasurements, UsesTheNamedLatencyColumn) {
  const InFreshFolder folder{"measured_named"};
  write_file("table.csv",
             "when,what,how long ms\n2024-03-01 10:00:00,get,0.5\n2024-03-01 10:00:09,get,1\n");
  const std::vector<MeasuredSpan> spans =
      read_measurements({.files = {"table.csv"}, .latency = "how long ms"});
  ASSERT_EQ(spans.size(), 1u);
  EXPECT_NEAR(spans[0].latency.mean, 750, 1e-3);
}

}  // namespace
}  // namespace shardsim
