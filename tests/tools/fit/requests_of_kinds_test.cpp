// Goal: `fit` calibrates group commit, pauses and multi-key requests. Method: an independent queue
// simulation generates measurements from known service times, which `fit` must recover.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <fstream>
#include <nlohmann/json.hpp>
#include <random>

#include "sim/records/whole_file.h"
#include "sim/tools/fit/costs.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

bool holds(const std::string& text, const std::string& part) { return text.contains(part); }

/// A write-ahead log with a constant flush time. Writes must arrive in time order.
class Log {
 public:
  explicit Log(double flush_us) : flush_us_(flush_us) {}
  /// The time at which a write that arrives at `us` is durable.
  double written(double us) {
    // Writes that arrived during a flush share the next one.
    if (us >= end_ && next_) {
      end_ += flush_us_;
      next_ = false;
    }
    if (us >= end_) return end_ = us + flush_us_;
    next_ = true;
    return end_ + flush_us_;
  }

 private:
  double flush_us_;
  double end_{-1};  ///< end of the current or last flush
  bool next_{};     ///< whether a write waits for the next flush
};

/// A single-core server with exponential service times.
struct Server {
  double way_us{40};
  double flush_us{};
  double wake_us{};   ///< extra service time of a request that finds the core idle
  double pause_us{};  ///< mean length of pauses, which take 2% of the time

  /// Measures an operation at a given request rate and number of records per request.
  MeasuredSpan measure(const std::string& operation, double cost_us, double rate,
                       double records = 1) const {
    const int requests = pause_us > 0 ? 2'000'000 : 100'000;
    std::mt19937_64 random{static_cast<std::uint64_t>(rate)};
    std::exponential_distribution<double> gap{rate * 1e-6};
    std::exponential_distribution<double> cost{1 / cost_us};
    const bool writes = operation.starts_with("put");
    Log log{flush_us};
    std::vector<double> latencies;
    double now = 0;
    double idle = 0;  // the time at which the core next becomes idle
    double busy = 0;
    std::exponential_distribution<double> pause_gap{pause_us > 0 ? 1 / (49 * pause_us) : 1};
    std::lognormal_distribution<double> pause{-std::log(5) / 2, std::sqrt(std::log(5))};
    double pauses_at = pause_us > 0 ? 0 : INFINITY;
    for (int i = 0; i < requests; ++i) {
      now += gap(random);
      const double takes = cost(random) + (idle <= now ? wake_us : 0);
      const double begins = std::max(idle, now);
      busy += takes;
      idle = begins + takes;
      while (pauses_at < idle) {
        const double over = pauses_at + pause_us * pause(random);
        idle += std::max(0.0, over - std::max(begins, pauses_at));
        pauses_at = over + pause_gap(random);
      }
      const double done = writes && flush_us > 0 ? log.written(idle) : idle;
      latencies.push_back(done - now + way_us);
    }
    std::ranges::sort(latencies);
    const auto at = [&](double q) { return latencies[static_cast<std::size_t>(q * requests)]; };
    MeasuredSpan span{.operation = operation,
                      .seconds = now * 1e-6,
                      .processor_s = busy * 1e-6,
                      .latency = {.p50 = at(0.5), .p99 = at(0.99)}};
    (writes ? span.writes : span.reads) = {.requests = 1.0 * requests,
                                           .records = requests * records};
    return span;
  }
};

constexpr std::array kRates{2500.0, 4000.0, 5500.0, 7000.0};

std::vector<MeasuredSpan> reads_and_writes(const Server& server) {
  std::vector<MeasuredSpan> spans;
  for (const double rate : kRates) {
    spans.push_back(server.measure("get", 100, rate));
    spans.push_back(server.measure("put", 80, rate));
  }
  return spans;
}

// Each measurement has 100,000 requests and fit's simulations have 40,000, so medians are accurate
// to 2%. Seeds are fixed, so the test is deterministic.
TEST(LearnLog, RecoversGroupCommitFlushTime) {
  for (const double flush_us : {150.0, 400.0}) {
    const std::vector<MeasuredSpan> spans = reads_and_writes({.flush_us = flush_us});
    const CalibratedCosts costs = calibrate_costs(spans, 1, "measured", built_in());
    EXPECT_NEAR(costs.writes.request.us, 80, 1);
    ASSERT_TRUE(costs.log.flush.known);
    EXPECT_NEAR(costs.log.flush.us / flush_us, 1, 0.1);
    EXPECT_EQ(costs.writes.way_us, costs.reads.way_us);
    ASSERT_EQ(costs.held_out.size(), 2u);
    for (const HoldoutCheck& h : costs.held_out) {
      EXPECT_NEAR(h.p50_predicted_us / h.p50_us, 1, 0.1) << h.operation;
      EXPECT_NEAR(h.p99_predicted_us / h.p99_us, 1, 0.2) << h.operation;
    }
  }
}

TEST(LearnLog, InfersNoCommitLogUnlessWritesAreSlowerThanReads) {
  const CalibratedCosts costs = calibrate_costs(reads_and_writes({}), 1, "measured", built_in());
  EXPECT_FALSE(costs.log.flush.known);
  std::vector<MeasuredSpan> writes = reads_and_writes({.flush_us = 400});
  std::erase_if(writes, [](const MeasuredSpan& s) { return s.reads.requests > 0; });
  const CalibratedCosts alone = calibrate_costs(writes, 1, "measured", built_in());
  EXPECT_FALSE(alone.log.flush.known);
  EXPECT_GT(alone.writes.way_us, 400);
}

std::vector<MeasuredSpan> reads_of(const Server& server) {
  std::vector<MeasuredSpan> spans;
  for (const double rate : kRates) spans.push_back(server.measure("get", 100, rate));
  return spans;
}

// A few long pauses decide the p99, so a measurement is accurate to about 10%, and fit's grid of
// pauses has steps of a third. Seeds are fixed, so the test is deterministic.
TEST(LearnPauses, CalibratedPausesPredictTailLatencyAtAHigherLoad) {
  const std::vector<MeasuredSpan> spans = reads_of({.pause_us = 2000});
  const CalibratedCosts costs = calibrate_costs(spans, 1, "measured", built_in());
  EXPECT_NEAR(std::log(costs.pauses.share / 0.02), 0, std::log(2));
  EXPECT_NEAR(std::log(costs.pauses.length_us / 2000), 0, std::log(2));
  ASSERT_EQ(costs.held_out.size(), 1u);
  EXPECT_NEAR(costs.held_out[0].p99_predicted_us / costs.held_out[0].p99_us, 1, 0.25);
}

TEST(LearnPauses, InfersNoPausesIfQueueingExplainsTheLatencies) {
  const CalibratedCosts costs = calibrate_costs(reads_of({}), 1, "measured", built_in());
  EXPECT_EQ(costs.pauses.share, 0);
  EXPECT_FALSE(costs.wake.known);
}

// The mean of 100,000 service times is accurate to 0.3 us; a line through four means, to 2 us.
TEST(LearnCosts, CalibrationSeparatesWakeUpTimeFromRequestServiceTime) {
  const CalibratedCosts costs =
      calibrate_costs(reads_of({.wake_us = 40}), 1, "measured", built_in());
  EXPECT_NEAR(costs.reads.request.us, 100, 3);
  EXPECT_NEAR(costs.wake.us, 40, 8);
  ASSERT_EQ(costs.held_out.size(), 1u);
  EXPECT_NEAR(costs.held_out[0].busy_predicted / costs.held_out[0].busy, 1, 0.02);
}

void write_measured(const std::string& name, const std::vector<MeasuredSpan>& spans) {
  std::ofstream file{name};
  file << "operation,seconds,cpu_s,requests,records,p50_us,p99_us\n";
  for (const MeasuredSpan& s : spans) {
    file << fmt::format("{},{},{},{},{},{},{}\n", s.operation, s.seconds, s.processor_s,
                        s.requests(), s.reads.records + s.writes.records, s.latency.p50,
                        s.latency.p99);
  }
}

nlohmann::json metrics_of(const std::string& config) {
  const Spoken run = say({"run", config, "-q", "--out", "result.json", "--set", "duration=5s"});
  EXPECT_EQ(run.status, 0) << run.err;
  return nlohmann::json::parse(read_entire_file("result.json")).at("metrics");
}

double busy_of(const nlohmann::json& metrics) {
  return metrics.at(nlohmann::json::json_pointer{"/hotspot/node/mean"}).get<double>();
}

TEST(FitCosts, WritesAConfigWithGroupCommit) {
  const InFreshFolder folder{"fit_log"};
  write_measured("measured.csv", reads_and_writes({.flush_us = 400}));
  const Spoken fitted = say({"fit", "measured.csv"});
  ASSERT_EQ(fitted.status, 0) << fitted.err;
  EXPECT_TRUE(holds(read_entire_file("measured.json"), "\"log\": { \"flush\": \"")) << fitted.out;
  const nlohmann::json metrics = metrics_of("measured.json");
  const nlohmann::json& ops = metrics.at("ops");
  // A write waits for 1 to 1.5 flushes more than a read, and its service time is 20 us shorter.
  const double more_us = ops.at("put").at("latency_us").at("mean").get<double>() -
                         ops.at("get").at("latency_us").at("mean").get<double>();
  EXPECT_GT(more_us, 1.0 * 400 * 0.9 - 20);
  EXPECT_LT(more_us, 1.5 * 400 * 1.1 - 20);
}

// The only input is a request log with 50% writes. Each p50 rests on at least 10,000 requests, and
// the service time is calibrated from the rise of latency.
TEST(FitCosts, DetectsCommitLogFlushesInAMixedRequestLog) {
  const InFreshFolder folder{"fit_both_at_once"};
  std::ofstream file{"requests.csv"};
  file << "time,operation,latency_ms\n";
  std::mt19937_64 random{7};
  std::exponential_distribution<double> exponential{1};
  Log log{400};
  double now = 0;
  double idle = 0;
  for (const double rate : kRates) {
    for (const double end = now + 10e6; now < end;) {
      now += exponential(random) * 1e6 / rate;
      idle = std::max(idle, now) + 100 * exponential(random);
      const bool writes = (random() & 1) != 0;
      const double done = writes ? log.written(idle) : idle;
      file << fmt::format("{:.6f},{},{:.4f}\n", 1.7e9 + now * 1e-6, writes ? "put" : "get",
                          (done - now + 40) / 1000);
    }
  }
  file.close();
  const Spoken fitted = say({"fit", "requests.csv"});
  ASSERT_EQ(fitted.status, 0) << fitted.err;
  const std::string config = read_entire_file("requests.json");
  const std::string flush = R"("flush": ")";
  ASSERT_TRUE(holds(config, flush)) << config;
  EXPECT_NEAR(std::stod(config.substr(config.find(flush) + flush.size())), 400, 60) << fitted.out;
  const std::string get = R"("get": { "gamma": { "mean": ")";
  ASSERT_TRUE(holds(config, get)) << config;
  EXPECT_NEAR(std::stod(config.substr(config.find(get) + get.size())), 100, 10);
}

TEST(FitCosts, CalibratedConfigKeepsTheMeasuredNumberOfKeysPerRequest) {
  const InFreshFolder folder{"fit_keys"};
  const Server server;
  std::vector<MeasuredSpan> one;
  std::vector<MeasuredSpan> ten;
  for (const double rate : kRates) {
    one.push_back(server.measure("get", 100, rate));
    ten.push_back(server.measure("get10", 145, rate / 1.45, 10));
  }
  write_measured("ten.csv", ten);
  one.insert(one.end(), ten.begin(), ten.end());
  write_measured("both.csv", one);

  // With only ten-record requests, the total service time is known but not the time per record.
  ASSERT_EQ(say({"fit", "ten.csv", "--rate", "4k/s"}).status, 0);
  EXPECT_TRUE(holds(read_entire_file("ten.json"), R"("mix": { "multi_get": 1 },)"));
  EXPECT_TRUE(holds(read_entire_file("ten.json"), R"("multi_keys": 10,)"));
  const nlohmann::json metrics = metrics_of("ten.json");
  EXPECT_NEAR(busy_of(metrics), 4000 * 145e-6, 0.03);

  ASSERT_EQ(say({"fit", "both.csv"}).status, 0);
  const std::string both = read_entire_file("both.json");
  const std::string record = R"("multi_get": ")";
  ASSERT_TRUE(holds(both, record)) << both;
  EXPECT_NEAR(std::stod(both.substr(both.find(record) + record.size())), 5, 0.5);
  // The config's rate gives the highest CPU utilization that calibration used.
  EXPECT_NEAR(busy_of(metrics_of("both.json")), 0.7, 0.05);
  std::ofstream{"later.csv"} << "operation,load,records,p50_us\nget10,1300,10,200\n";
  const Spoken compared = say({"compare", "result.json", "later.csv"});
  EXPECT_EQ(compared.status, 0) << compared.err;
  EXPECT_FALSE(holds(compared.out, "not simulated: get10 (")) << compared.out;
}

}  // namespace
}  // namespace shardsim
