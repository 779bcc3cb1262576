// Goal: latency and lag percentiles do not hide unfinished work. After permanent node failures, the
// q-th percentile is infinite if more than 1 - q of the work never finished; without failures all
// percentiles are finite. Method: run every system with each subset of three of its six nodes
// crashed, and count the unfinished work from other metrics.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/scenario/registries.h"
#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "tests/support/built_in.h"

namespace shardsim {
namespace {

using Json = nlohmann::json;

constexpr double kRunS = 5;
constexpr double kIntervalS = 0.05;

/// Runs a system in which the nodes in the bit mask `lost` crash permanently after one second.
Json run_with_lost_nodes(std::uint32_t lost, const std::string& system, const std::string& own,
                         const std::string& mix) {
  std::string nodes;
  for (std::uint32_t n = 0; n < 6; ++n) {
    if ((lost >> n & 1) != 0) nodes += fmt::format("{}{}", nodes.empty() ? "" : ", ", n);
  }
  const std::string section = own.empty() ? "" : fmt::format(R"("{}": {{ {} }}, )", system, own);
  const std::string events =
      nodes.empty() ? "" : fmt::format(R"("events": [{{ "at": "1s", "crash": [{}] }}], )", nodes);
  const std::string text = fmt::format(
      R"({{ "system": "{}", {} {} "duration": "{}s", "seed": {}, "cluster": {{ "nodes": 6 }},
        "metrics": {{ "interval": "{}ms" }}, "clients": {{ "timeout": "100s" }},
        "workload": {{ "arrivals": {{ "rate": "1k/s" }}, "keys": {{ "count": "10k" }},
                      "mix": {{ {} }} }} }})",
      system, section, events, kRunS, lost + 1, kIntervalS * 1000, mix);
  return Json::parse(
      run_scenario(config_from_text(text, "c.json", {}, built_in()).scenario(0)).metrics);
}

constexpr std::pair<const char*, double> kPercentiles[] = {
    {"p50", 0.5}, {"p90", 0.9}, {"p99", 0.99}, {"p999", 0.999}, {"p9999", 0.9999}, {"max", 1}};

/// Checks recursively that each percentile q is infinite exactly if never_fraction exceeds 1 - q.
void expect_percentiles_match_never_fraction(const Json& metrics) {
  if (!metrics.is_structured()) return;
  const bool is_of_requests = metrics.contains("error_fraction") && metrics.contains("latency_us");
  if (is_of_requests || metrics.contains("never_fraction")) {
    const Json& never = metrics[is_of_requests ? "error_fraction" : "never_fraction"];
    const Json& times = is_of_requests ? metrics["latency_us"] : metrics;
    for (const auto& [name, q] : kPercentiles) {
      // Results have six digits, so never_fraction may round to exactly 1 - q.
      if (!never.is_number() || !times.contains(name)) continue;
      if (std::abs(never.get<double>() - (1 - q)) < 1e-5 && q < 1) continue;
      EXPECT_EQ(times[name] == "Infinity", never > 1 - q) << name << " in " << times;
    }
  }
  for (const Json& member : metrics) expect_percentiles_match_never_fraction(member);
}

/// Checks the percentiles of `all` durations, of which at least `never` did not finish.
void expect_infinite_percentiles(const Json& times, double never, double all) {
  for (const auto& [name, q] : kPercentiles) {
    if (!times.contains(name) || never <= (1 - q) * all) continue;
    EXPECT_EQ(times[name], "Infinity") << name << ", and " << never << " of " << all;
  }
}

/// Counts failed requests, plus in-flight requests that have already waited longer than the slowest
/// completed one.
double never_answered(const Json& m, const std::string& operation) {
  const Json& op = m["ops"][operation];
  const Json& longest = op["latency_us"]["completed"]["max"];
  const double since = kRunS - (longest.is_null() ? 0 : longest.get<double>() * 1e-6);
  double never = op["in_flight"].get<double>();
  const Json& offered = m["timeline"]["ops"][operation]["offered"];
  for (std::size_t row = 0; row < offered.size(); ++row) {
    if (static_cast<double>(row + 2) * kIntervalS > since) never -= offered[row].get<double>();
  }
  return std::max(never, 0.0) + op["failed"]["total"].get<double>();
}

struct TimedSystem {
  const char* name;
  const char* system;
  const char* own;
  const char* mix;
  // JSON pointers to a lag's percentiles, its unfinished count and its total count.
  const char* lag;
  const char* open;
  const char* all;
};
class TimesOfSystems : public testing::TestWithParam<TimedSystem> {};
INSTANTIATE_TEST_SUITE_P(
    Every, TimesOfSystems,
    testing::Values(TimedSystem{"KeyValue", "kv_store", "",
                                R"("get": 0.5, "put": 0.3, "scan": 0.2)", "", "", ""},
                    TimedSystem{"TimeSeries", "time_series", "", R"("write": 0.8, "recent": 0.2)",
                                "", "", ""},
                    TimedSystem{"Orders", "orders", R"("by_order": "async", "by_time": "async")",
                                R"("place": 0.5, "get": 0.5)", "/orders/index_lag_us",
                                "/orders/index_backlog", "/orders/placed"},
                    TimedSystem{"Video", "video", R"("by_creator": "global", "by_tag": "async")",
                                R"("upload": 0.5, "get": 0.5)", "/video/index_lag_us",
                                "/video/index_backlog", "/ops/upload/completed"},
                    TimedSystem{"Events", "analytics", R"("counting": "each_event")",
                                R"("event": 0.9, "dashboard": 0.1)", "/analytics/freshness_us",
                                "/analytics/waiting", "/analytics/events"}),
    [](const auto& i) { return i.param.name; });

TEST_P(TimesOfSystems, LatencyPercentileIsInfiniteIfTooMuchWorkNeverFinishes) {
  const TimedSystem& s = GetParam();
  int infinite = 0;
  for (std::uint32_t lost = 0; lost < 64; ++lost) {
    if (lost != 0 && std::popcount(lost) != 3) continue;
    SCOPED_TRACE(fmt::format("lost nodes: {:06b}", lost));
    const Json m = run_with_lost_nodes(lost, s.system, s.own, s.mix);
    expect_percentiles_match_never_fraction(m);
    for (const auto& [name, op] : m["ops"].items()) {
      if (op["offered"] == 0) continue;
      const double never = never_answered(m, name);
      expect_infinite_percentiles(op["latency_us"], never, op["offered"].get<double>());
      infinite += op["latency_us"]["p99"] == "Infinity" ? 1 : 0;
      EXPECT_TRUE(lost != 0 || op["latency_us"]["max"].is_number()) << name;
    }
    if (*s.lag == '\0') continue;
    const Json& lag = m[Json::json_pointer{s.lag}];
    const double all = m[Json::json_pointer{s.all}].get<double>();
    // Work that finishes does so within 1.5 s, since failed nodes are marked down after 1 s. Most
    // work starts before the failure, so the last 1.5 s have at most their proportional share.
    const double never = m[Json::json_pointer{s.open}].get<double>() - 1.5 / kRunS * all;
    expect_infinite_percentiles(lag, never, all);
    infinite += lag["p99"] == "Infinity" ? 1 : 0;
    EXPECT_TRUE(lost != 0 || lag["max"].is_number()) << lag;
  }
  EXPECT_GT(infinite, 0) << "the lost nodes must matter";
}

/// Parses a metric value, which may be "inf".
double number_of(const Json& value) { return value == "Infinity" ? INFINITY : value.get<double>(); }

TEST(TimesOfSystems, EveryLatencyPercentileComesWithTheFractionThatNeverFinished) {
  // Exempt: metrics that by definition cover only completed work, or only the period around a
  // rebalancing.
  const std::vector<std::string> others{"/completed/", "/service_time_us/"};
  std::set<std::string> names;
  for (const SystemKind* system : built_in().systems) {
    for (const MetricName& m : metric_names(*system)) names.insert(m.pointer);
  }
  std::size_t percentiles = 0;
  for (const std::string& name : names) {
    const std::size_t last = name.rfind('/');
    const bool percentile =
        name.contains("_us/") &&
        (name.ends_with("p50") || name.ends_with("p99") || name.ends_with("max"));
    const auto is_in = [&](const std::string& other) { return name.contains(other); };
    if (!percentile || std::ranges::any_of(others, is_in)) continue;
    const std::size_t of_requests = name.find("/latency_us/");
    EXPECT_TRUE(names.contains(of_requests != std::string::npos
                                   ? name.substr(0, of_requests) + "/error_fraction"
                                   : name.substr(0, last) + "/never_fraction"))
        << name;
    ++percentiles;
  }
  EXPECT_GT(percentiles, 20u);
}

TEST(TimesOfFeed, DeliveryLagGrowsWithShareOfFollowersReached) {
  for (std::uint32_t lost = 0; lost < 64; ++lost) {
    if (lost != 0 && std::popcount(lost) != 3) continue;
    SCOPED_TRACE(fmt::format("lost nodes: {:06b}", lost));
    const Json feed =
        run_with_lost_nodes(lost, "feed", "", R"("post": 0.02, "home": 0.98)")["feed"];
    const auto lag = [&](const char* name) { return number_of(feed["delivery_lag_us"][name]); };
    EXPECT_LE(lag("to_half_p50"), lag("to_most_p50"));
    EXPECT_LE(lag("to_most_p50"), lag("to_all_p50"));
    EXPECT_LE(lag("to_half_p99"), lag("to_most_p99"));
    EXPECT_LE(lag("to_most_p99"), lag("to_all_p99"));
    // Two thirds of the posts come after the loss, and most have followers on the lost nodes.
    EXPECT_EQ(std::isinf(lag("to_all_p99")), lost != 0);
    EXPECT_EQ(std::isinf(lag("to_all_max")), lost != 0);
  }
}

TEST(TimesOfOrders, UnresolvedInDoubtOrderGivesInfiniteMaxInDoubtTime) {
  int in_doubt = 0;
  for (std::uint32_t lost = 0; lost < 64; ++lost) {
    if (std::popcount(lost) != 3) continue;
    const Json orders =
        run_with_lost_nodes(lost, "orders", R"("commit": "two_phase", "by_order": "global")",
                            R"("place": 1)")["orders"];
    EXPECT_EQ(number_of(orders["longest_doubt_s"]), orders["in_doubt"] > 0 ? INFINITY : 0);
    in_doubt += orders["in_doubt"].get<int>();
  }
  EXPECT_GT(in_doubt, 0);
}

}  // namespace
}  // namespace shardsim
