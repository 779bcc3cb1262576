// Goal: `fit` calibrates service times from measurements of a database. Method: measurements are
// generated from known service times by M/M/1 formulas, in each supported file format, and `fit`
// must recover them. It must also fit the recordings of tests/reality/run.
#include "sim/tools/fit/costs.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>

#include "sim/engine/error.h"
#include "sim/engine/random.h"
#include "sim/records/whole_file.h"
#include "sim/tools/fit/calibration_steps.h"
#include "tests/cli/built_in.h"
#include "tests/support/paths.h"

namespace shardsim {
namespace {

bool says(const std::string& text, const std::string& part) { return text.contains(part); }

/// An analytic M/M/1 queue plus a network round trip.
struct Queue {
  double cost_us{};
  double way_us{};

  double load(double rate) const { return rate * cost_us * 1e-6; }
  /// The latency at quantile `q`.
  double quantile(double rate, double q) const {
    return way_us - std::log(1 - q) * cost_us / (1 - load(rate));
  }
  double mean(double rate) const { return way_us + cost_us / (1 - load(rate)); }

  MeasuredSpan span(double rate) const {
    constexpr double kLength = 10;
    const double requests = kLength * rate;
    return {
        .operation = "get",
        .seconds = kLength,
        .processor_s = kLength * load(rate),
        .reads = {.requests = requests, .records = requests},
        .latency = {.mean = mean(rate), .p50 = quantile(rate, 0.5), .p99 = quantile(rate, 0.99)}};
  }
};

TEST(LeastSquares, FitRecoversExactCoefficients) {
  const std::vector<std::vector<double>> x{{1, 2, 1}, {3, 1, 1}, {2, 5, 1}, {7, 1, 1}, {1, 1, 1}};
  std::vector<double> y;
  for (const auto& row : x) y.push_back(11 * row[0] + 1.5 * row[1] + 0.25);
  const auto found = non_negative_least_squares(x, y);
  ASSERT_TRUE(found);
  EXPECT_NEAR((*found)[0], 11, 1e-9);
  EXPECT_NEAR((*found)[1], 1.5, 1e-9);
  EXPECT_NEAR((*found)[2], 0.25, 1e-9);
}

TEST(LeastSquares, CoefficientsAreNonNegative) {
  // Without the non-negativity constraint, the fitted line would be 4 - x.
  const auto found = non_negative_least_squares(
      std::vector<std::vector<double>>{{1, 1}, {2, 1}, {3, 1}}, std::vector<double>{3, 2, 1});
  ASSERT_TRUE(found);
  EXPECT_EQ((*found)[0], 0);
  EXPECT_NEAR((*found)[1], 2, 1e-9);
}

TEST(LearnCosts, CalibrationSeparatesPerRequestPerRecordAndBackgroundCpuTime) {
  std::vector<MeasuredSpan> spans;
  for (const double records : {1.0, 10.0, 100.0}) {
    for (const double busy : {0.25, 0.4, 0.55, 0.65}) {
      const double cost_us = 11 + 1.4 * (records - 1);
      const double requests = 10 * (busy - 0.02) / (cost_us * 1e-6);
      spans.push_back({.operation = "get",
                       .seconds = 10,
                       .processor_s = 10 * busy,
                       .reads = {.requests = requests, .records = records * requests}});
    }
  }
  const CalibratedCosts costs = calibrate_costs(spans, 1, "measured", built_in());
  EXPECT_NEAR(costs.reads.request.us, 11, 0.01);
  EXPECT_NEAR(costs.reads.record.us, 1.4, 0.001);
  EXPECT_NEAR(costs.background, 0.02, 1e-4);
  EXPECT_LT(costs.reads.request.within_us, 0.01);  // the measurements agree with each other
}

// Writes are always a third of the requests. The service time is 90 us for reads and 120 us for
// writes, and the server reports all but 60 us of each, which go to networking.
TEST(LearnCosts, CalibrationSeparatesReadAndWriteServiceTimesUsingServerTimings) {
  std::vector<MeasuredSpan> spans;
  for (const double requests : {9000.0, 18000.0, 27000.0, 36000.0}) {
    const MeasuredWork reads{requests * 2, requests * 2, 0, requests * 2 * 30e-6};
    const MeasuredWork writes{requests, requests, 0, requests * 60e-6};
    spans.push_back({.seconds = 15,
                     .processor_s = requests * (2 * 90e-6 + 120e-6),
                     .reads = reads,
                     .writes = writes});
  }
  const CalibratedCosts costs = calibrate_costs(spans, 1, "measured", built_in());
  EXPECT_NEAR(costs.reads.request.us, 90, 0.01);
  EXPECT_NEAR(costs.writes.request.us, 120, 0.01);
  for (MeasuredSpan& s : spans) s.reads.busy_s = s.writes.busy_s = 0;
  const CalibratedCosts alike = calibrate_costs(spans, 1, "measured", built_in());
  EXPECT_NEAR(alike.reads.request.us, 100, 0.01) << "nothing separates reads from writes";
  EXPECT_NEAR(alike.writes.request.us, 100, 0.01);
}

// The coefficient of variation of service times is calibrated by simulations of 40,000 requests, so
// it is a few percent off. The seed is fixed, so the test is deterministic.
TEST(LearnCosts, CalibratesServiceTimeVariabilityAndPredictsHeldOutLoad) {
  const Queue queue{.cost_us = 100, .way_us = 40};
  std::vector<MeasuredSpan> spans;
  for (const double rate : {2500.0, 4000.0, 5500.0, 7500.0}) spans.push_back(queue.span(rate));
  const CalibratedCosts costs = calibrate_costs(spans, 1, "measured", built_in());
  EXPECT_NEAR(costs.reads.request.us, 100, 0.1);
  EXPECT_NEAR(costs.reads.cv, 1, 0.2);
  EXPECT_NEAR(costs.reads.way_us, 40, 20);
  ASSERT_EQ(costs.held_out.size(), 1u);
  const HoldoutCheck& highest = costs.held_out[0];
  EXPECT_NEAR(highest.busy, 0.75, 1e-9);
  EXPECT_NEAR(highest.busy_predicted, 0.75, 0.001);
  EXPECT_NEAR(highest.p50_predicted_us / queue.quantile(7500, 0.5), 1, 0.12);
  EXPECT_NEAR(highest.p99_predicted_us / queue.quantile(7500, 0.99), 1, 0.2);
}

// One of two measurements has a p99 that is a hundred times too long. The tolerance is that of the
// test above.
TEST(LearnCosts, CalibrationToleratesAnOutlierMeasurement) {
  const Queue queue{.cost_us = 100, .way_us = 40};
  std::vector<MeasuredSpan> spans;
  for (const double rate : {2500.0, 4000.0, 5500.0, 7500.0}) {
    spans.insert(spans.end(), 2, queue.span(rate));
  }
  spans[4].latency.p99 *= 100;  // the highest load below the held-out one
  const CalibratedCosts costs = calibrate_costs(spans, 1, "measured", built_in());
  ASSERT_EQ(costs.held_out.size(), 1u);
  EXPECT_NEAR(costs.held_out[0].p99_predicted_us / queue.quantile(7500, 0.99), 1, 0.2);
}

TEST(LearnCosts, CalibratesFromLatencyWithoutCpuTime) {
  const Queue queue{.cost_us = 100, .way_us = 40};
  std::vector<MeasuredSpan> spans;
  for (const double rate : {1000.0, 3000.0, 5000.0, 6500.0, 8000.0}) {
    spans.push_back(queue.span(rate));
    spans.back().processor_s = kNotMeasured;
  }
  const CalibratedCosts costs = calibrate_costs(spans, 1, "measured", built_in());
  EXPECT_TRUE(costs.by_latency);
  EXPECT_NEAR(costs.reads.request.us, 100, 10);
}

/// Writes a file line by line.
class Lines {
 public:
  explicit Lines(const std::string& name) : file_(name) {}
  template <class... Arguments>
  void add(fmt::format_string<Arguments...> text, Arguments&&... arguments) {
    file_ << fmt::format(text, std::forward<Arguments>(arguments)...) << "\n";
  }

 private:
  std::ofstream file_;
};

constexpr double kFirstMoment = 1.7e9;

/// Writes a request log: 100 us service time on one core, ten seconds at each of four loads.
void write_log(const std::string& name, bool pgbench) {
  Lines log{name};
  if (!pgbench) log.add("time;operation;latency_ms");
  const Queue queue{.cost_us = 100, .way_us = 40};
  std::uint64_t seed = 7;
  double at = kFirstMoment;
  for (const double rate : {2500.0, 4000.0, 5500.0, 7000.0}) {
    for (const double end = at + 10; at < end; at += 1 / rate) {
      seed = seed * 6364136223846793005u + 1442695040888963407u;
      const double chance = static_cast<double>(seed >> 11) * 0x1p-53;
      const double us = queue.quantile(rate, chance);
      if (pgbench) {
        const double second = std::floor(at);
        log.add("3 17 {:.0f} 0 {:.0f} {:.0f}", us, second, std::floor((at - second) * 1e6));
      } else {
        log.add("{:.6f};get;{:.4f}", at, us / 1000);
      }
    }
  }
}

/// Calls `write` with a server's cumulative counters, at the start and every two seconds.
template <class Write>
void each_moment(const Write& write) {
  double requests = 1e6;
  double processor_s = 500;
  double at = kFirstMoment;
  write(at, requests, processor_s);
  for (const double rate : {2500.0, 4000.0, 5500.0, 7000.0}) {
    for (int i = 0; i < 5; ++i) {
      at += 2;
      requests += 2 * rate;
      processor_s += 2 * rate * 100e-6;
      write(at, requests, processor_s);
    }
  }
}

void write_info(const std::string& name) {
  Lines file{name};
  each_moment([&](double at, double requests, double processor_s) {
    file.add("# Server\r\nredis_version:7.0.15\r\nserver_time_usec:{:.0f}\r", at * 1e6);
    file.add("used_cpu_sys:{:.6f}\r\nused_cpu_user:{:.6f}\r", processor_s / 4, 3 * processor_s / 4);
    file.add("cmdstat_get:calls={:.0f},usec=1\r\ncmdstat_info:calls=9,usec=900\r\n\r", requests);
  });
}

void write_node_exporter(const std::string& name) {
  Lines file{name};
  each_moment([&](double at, double, double processor_s) {
    for (int i = 0; i < 30; ++i) file.add("go_metric_{}{{quantile=\"0.5\"}} 1.2e-05", i);
    file.add("# HELP node_cpu_seconds_total Seconds the CPUs spent in each mode.");
    file.add("node_cpu_seconds_total{{cpu=\"0\",mode=\"idle\"}} {:.2f}", at - processor_s);
    file.add("node_cpu_seconds_total{{cpu=\"0\",mode=\"user\"}} {:.4f}", processor_s);
    file.add("node_time_seconds {:.12e}", at);
  });
}

void write_statements(const std::string& name) {
  Lines file{name};
  file.add("now,userid,query,calls,total_exec_time,rows");
  each_moment([&](double at, double requests, double processor_s) {
    file.add("{:.3f},10,SELECT * FROM t WHERE id = $1,{:.0f},{:.3f},{:.0f}", at, requests,
             processor_s * 1000, requests);
  });
}

/// Writes pg_stat_statements snapshots of the same workload, wrapped in explicit transactions.
void write_transactions(const std::string& name) {
  Lines file{name};
  file.add("query,calls,total_exec_time,rows,now");
  each_moment([&](double at, double requests, double processor_s) {
    file.add("SELECT * FROM t WHERE id = $1,{:.0f},{:.3f},{:.0f},{:.3f}", requests,
             processor_s * 1000, requests, at);
    for (const char* other : {"BEGIN", "COMMIT", "SET search_path TO shop"}) {
      file.add("{},{:.0f},{:.3f},0,{:.3f}", other, requests, processor_s, at);
    }
    file.add("\"SELECT *, now() FROM pg_stat_statements\",9,900,5000,{:.3f}", at);
  });
}

void write_table(const std::string& name) {
  Lines file{name};
  file.add("operation,seconds,cpu_s,requests,p50_us,p99_us");
  const Queue queue{.cost_us = 100, .way_us = 40};
  for (const double rate : {2500.0, 4000.0, 5500.0, 7000.0}) {
    file.add("get,10,{},{},{},{}", 10 * queue.load(rate), 10 * rate, queue.quantile(rate, 0.5),
             queue.quantile(rate, 0.99));
  }
}

/// The mean service time of a get in the config that `fit` wrote, in microseconds.
double cost_in(const std::string& config) {
  const std::string text = read_entire_file(config);
  const std::size_t get = text.find("\"get\": {");
  const std::size_t digits = text.find_first_of("0123456789", get);
  return get == text.npos ? 0 : std::stod(text.substr(digits));
}

// The log's latencies are random: its mean service time has a standard error of about 1%, and the
// test allows ten times that.
TEST(FitCosts, CalibratesServiceTimeFromRedisPostgresAndNodeExporterOutput) {
  const InFreshFolder folder{"fit_costs"};
  write_table("table.csv");
  write_info("info.txt");
  write_statements("statements.csv");
  write_transactions("transactions.csv");
  write_log("pgbench_log.1", true);
  write_log("requests.csv", false);
  write_node_exporter("node.txt");
  const std::vector<std::vector<std::string>> calls{
      {"table.csv"},        {"info.txt"},      {"statements.csv"},
      {"transactions.csv"}, {"pgbench_log.1"}, {"node.txt", "requests.csv"}};
  for (const std::vector<std::string>& files : calls) {
    std::vector<std::string> arguments{"fit", "-o", "costs.json", "--overwrite"};
    arguments.insert(arguments.end(), files.begin(), files.end());
    const Spoken fitted = say(arguments);
    ASSERT_EQ(fitted.status, 0) << files[0] << ": " << fitted.err;
    EXPECT_NEAR(cost_in("costs.json"), 100, 10) << files[0] << ": " << fitted.out;
  }
  const Spoken run = say({"run", "costs.json", "--set", "duration=1s"});
  EXPECT_EQ(run.status, 0) << run.err;
}

/// Writes a load tester's output, with a column `scenario` that `fit` does not recognize.
void write_tester(const std::string& name) {
  Lines file{name};
  file.add("scenario;rps;avg_ms;median_ms;p99_ms");
  const Queue queue{.cost_us = 100, .way_us = 40};
  for (const double rate : {1000.0, 3000.0, 5000.0, 7000.0}) {
    file.add("shop;{};{};{};{}", rate, queue.mean(rate) / 1000, queue.quantile(rate, 0.5) / 1000,
             queue.quantile(rate, 0.99) / 1000);
  }
}

TEST(FitCosts, RecognizesMeasurementsDespiteUnknownColumns) {
  const InFreshFolder folder{"fit_load_tester"};
  write_tester("tester.csv");
  const Spoken fitted = say({"fit", "tester.csv"});
  ASSERT_EQ(fitted.status, 0) << fitted.err;
  EXPECT_NEAR(cost_in("tester.json"), 100, 10) << fitted.out;
}

TEST(FitCosts, FitsAnAccessLogAsAWorkloadByDefault) {
  const InFreshFolder folder{"fit_web_log"};
  Lines log{"access.log"};
  for (int i = 0; i < 20'000; ++i) {
    const int second = i < 5000 ? i / 500 : 10 + (i - 5000) / 1500;
    log.add("10.0.0.{} - - [05/Jan/2024:10:00:{:02} +0000] \"GET /page HTTP/1.1\" 200 977 {}",
            i % 50, second, 0.002);
  }
  EXPECT_TRUE(says(say({"fit", "access.log"}).out, "lines of an access log"));
}

TEST(FitCosts, RejectsUnsuitableMeasurementsWithAdvice) {
  const InFreshFolder folder{"fit_bad_costs"};
  const std::string header = "seconds,cpu_s,requests,p50_us,p99_us\n";
  const std::vector<std::pair<std::string, const char*>> files{
      {header + "10,8.8,88000,300,900\n10,9.4,94000,700,2000\n",
       "above 85% CPU utilization (88% to 94%)"},
      {header + "10,5,50000,300,900\n10,5.1,51000,300,900\n", "about the same load"},
      {header + "10,0.1,1000,300,900\n10,0.3,3000,300,900\n", "on an idle server as under load"},
      {header + "10,25,50000,300,900\n10,35,70000,300,900\n", "--cores says 1"},
      {header + "10,1,10000,300,900\n10,9.5,95000,300,900\n", "CPU utilization of 20% to 90%"},
      {header + "10,2,20000,300,900\n10,-4,40000,300,900\n", "line 3: \"cpu_s\" is -4"},
      {header + "10,two,20000,300,900\n10,four,40000,300,900\n", "no numbers, but \"two\""},
      {"time,operation,records\n1,get,1\n2,get,1\n", "neither latencies nor CPU time"},
      {"time,latency\n1,5\n2,6\n", "has no unit"},
      {"redis_version:7\nserver_time_usec:1\nused_cpu_sys:1\n",
       "append snapshots to the file repeatedly"},
  };
  for (const auto& [text, message] : files) {
    std::ofstream{"bad.csv"} << text;
    const Spoken refused = say({"fit", "bad.csv", "--costs"});
    EXPECT_EQ(refused.status, 2) << refused.out;
    EXPECT_TRUE(says(refused.err, "bad.csv")) << refused.err;
    EXPECT_TRUE(says(refused.err, message)) << refused.err;
    EXPECT_FALSE(std::filesystem::exists("bad.json"));
  }
}

/// An operation's marginal CPU time in microseconds: the slope between its lowest and highest load.
double one_more_us(const std::vector<MeasuredSpan>& spans, const std::string& operation) {
  double processor_s = 0;
  double requests = 0;
  std::vector<MeasuredSpan> its;
  std::ranges::copy_if(spans, std::back_inserter(its),
                       [&](const MeasuredSpan& s) { return s.operation == operation; });
  std::ranges::sort(its, {}, &MeasuredSpan::rate);
  for (std::size_t i = 0; i < 2; ++i) {  // each load was measured twice
    processor_s += its[its.size() - 1 - i].processor_s - its[i].processor_s;
    requests += its[its.size() - 1 - i].requests() - its[i].requests();
  }
  return 1e6 * processor_s / requests;
}

// A real server has no closed form, so the reference is a line through the lowest and the highest
// load. CPU time per request mostly differs by under 5% between two measurements of a load. The
// cost per record is a difference of two operations, and has the uncertainty of both.
TEST(FitCosts, CalibratedServiceTimesMatchMarginalCpuTimeOfRecordedRedis) {
  const std::string file = source_path("tests/reality/measured/redis.csv");
  const std::vector<MeasuredSpan> spans = read_measurements({.files = {file}});
  const CalibratedCosts costs = calibrate_costs(spans, 1, "redis", built_in());
  const double get_us = one_more_us(spans, "get");
  const double set_us = one_more_us(spans, "set");
  const double within_us = 0.05 * get_us;
  EXPECT_NEAR(costs.reads.request.us, get_us, within_us);
  EXPECT_NEAR(costs.writes.request.us, set_us, within_us);
  EXPECT_NEAR(costs.reads.record.us, (one_more_us(spans, "get10") - get_us) / 9, 2 * within_us / 9);
  EXPECT_NEAR(costs.writes.record.us, (one_more_us(spans, "set10") - set_us) / 9,
              2 * within_us / 9);
  ASSERT_EQ(costs.held_out.size(), 4u);
  for (const HoldoutCheck& h : costs.held_out) {
    EXPECT_NEAR(h.busy_predicted / h.busy, 1, 0.1) << h.operation;
  }
}

// Nine in ten repeated p99 measurements agree within a factor of 3 (docs/reality.md), and so must
// predictions. The test is deterministic.
TEST(FitCostsSlow, PredictsTailLatencyOfRecordedDatabases) {
  std::vector<double> factors;
  for (const std::string name : {"redis", "postgresql", "memcached", "redis_log", "etcd"}) {
    const std::string file = source_path("tests/reality/measured/") + name + ".csv";
    std::vector<MeasuredSpan> spans = read_measurements({.files = {file}});
    std::erase_if(spans, [](const MeasuredSpan& s) { return s.processor_s > 0.8 * s.seconds; });
    const CalibratedCosts costs = calibrate_costs(spans, 1, name, built_in());
    EXPECT_GT(costs.pauses.share, 0) << name;
    for (const HoldoutCheck& h : costs.held_out) {
      factors.push_back(std::exp(std::abs(std::log(h.p99_predicted_us / h.p99_us))));
    }
  }
  ASSERT_GE(factors.size(), 10u);
  std::ranges::sort(factors);
  EXPECT_LT(factors[factors.size() * 9 / 10 - 1], 3) << testing::PrintToString(factors);
}

TEST(FitCosts, ReplacesAConfigOnlyWithOverwrite) {
  const InFreshFolder folder{"fit_costs_twice"};
  write_table("table.csv");
  ASSERT_EQ(say({"fit", "table.csv"}).status, 0);
  const Spoken again = say({"fit", "table.csv"});
  EXPECT_EQ(again.status, 2);
  EXPECT_TRUE(says(again.err, "table.json: the file exists; --overwrite replaces it")) << again.err;
}

TEST(CompareMeasured, SuggestsHowToSimulateTheRemainingMeasuredLoads) {
  const InFreshFolder folder{"compare_loads"};
  write_table("table.csv");
  ASSERT_EQ(say({"fit", "table.csv"}).status, 0);
  ASSERT_EQ(say({"run", "table.json", "-q", "--out", "one.json", "--set", "duration=1s"}).status,
            0);
  // `compare` takes the two files in either order.
  const Spoken first = say({"compare", "table.csv", "one.json"});
  ASSERT_EQ(first.status, 0) << first.err;
  const std::size_t at = first.out.find("sweep={");
  ASSERT_NE(at, std::string::npos) << first.out;
  const std::string sweep = first.out.substr(at, first.out.find('\'', at) - at);
  EXPECT_TRUE(says(sweep, R"(["2.50k/s", "4.00k/s", "5.50k/s"])")) << sweep;
  ASSERT_EQ(say({"run", "one.json", "-q", "--out", "get", "--set", "replications=1", "--set",
                 R"(workload.mix={"get": 1})", "--set", sweep})
                .status,
            0);
  const Spoken second = say({"compare", "get", "table.csv"});
  ASSERT_EQ(second.status, 0) << second.err;
  EXPECT_FALSE(says(second.out, "2.50k ops/s (")) << second.out;
}

TEST(CompareMeasured, DrawsLinesForPredictionsAndPointsForMeasurements) {
  const InFreshFolder folder{"compare_figure"};
  write_table("table.csv");
  ASSERT_EQ(say({"fit", "table.csv"}).status, 0);
  ASSERT_EQ(say({"run", "table.json", "-q", "--out", "get", "--set", "replications=1", "--set",
                 "duration=5s", "--set",
                 R"(sweep={"grid": {"/workload/arrivals/rate": ["2500/s", "5500/s"]}})"})
                .status,
            0);
  const Spoken s = say({"compare", "get", "table.csv", "--out", "both.json"});
  ASSERT_EQ(s.status, 0) << s.err;
  const std::size_t from = s.out.find(" |");
  ASSERT_NE(from, std::string::npos) << s.out;
  const std::string chart = s.out.substr(from, s.out.find("/s\n", from) - from);
  EXPECT_EQ(std::ranges::count(chart, 'o'), 4) << chart;
  EXPECT_EQ(std::ranges::count(chart, 'x'), 4) << chart;
  EXPECT_TRUE(says(chart, "---") && says(chart, "...")) << chart;
  const auto get = nlohmann::json::parse(read_entire_file("both.json"))
                       .at("/sections/0/load/designs/0"_json_pointer);
  EXPECT_EQ(get.at("curve").size(), 2u);
  ASSERT_EQ(get.at("measured").size(), 4u);
  const double p99_us = Queue{.cost_us = 100, .way_us = 40}.quantile(2500, 0.99);
  EXPECT_NEAR(get.at("/measured/0/latency_us/request/p99"_json_pointer).get<double>(), p99_us,
              0.01);
}

TEST(CompareMeasured, ListsRequestRatesInTheLogThatWereNotSimulated) {
  const InFreshFolder folder{"compare_log"};
  write_log("requests.csv", false);
  ASSERT_EQ(say({"fit", "requests.csv", "--rate", "5500/s"}).status, 0);
  ASSERT_EQ(say({"run", "requests.json", "-q", "--out", "result.json"}).status, 0);
  const Spoken s = say({"compare", "result.json", "requests.csv"});
  ASSERT_EQ(s.status, 0) << s.err;
  EXPECT_TRUE(says(s.out, R"("2.50k/s", "4.00k/s", "7.00k/s")")) << s.out;
}

TEST(CompareMeasured, ShowsMeasuredAndSimulatedValuesAndListsUnmatchedOnes) {
  const InFreshFolder folder{"compare_measured"};
  write_table("table.csv");
  ASSERT_EQ(say({"fit", "table.csv", "--rate", "5500/s"}).status, 0);
  ASSERT_EQ(say({"run", "table.json", "-q", "--out", "result.json"}).status, 0);
  std::ofstream{"measured.csv"} << "operation,load,p50_us,p99_us\nget,5500,194,1060\n"
                                   "get,5520,200,1100\nget,9000,740,4640\nscan,5500,1,2\n";
  const Spoken s = say({"compare", "result.json", "measured.csv"});
  ASSERT_EQ(s.status, 0) << s.err;
  std::string text = s.out;
  std::ranges::replace(text, '\n', ' ');
  EXPECT_TRUE(says(text, "spread")) << text;
  EXPECT_TRUE(says(text, "not simulated: get at 9.00k ops/s (the closest run has 5.")) << text;
  EXPECT_TRUE(says(text, "scan at 5.50k ops/s (the result has no such requests)")) << text;
}

}  // namespace
}  // namespace shardsim
