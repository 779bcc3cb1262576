// Goal: the charts of `run` are accurate, and fit 80 columns with and without UTF-8. Method:
// metrics and runs for which the expected chart is known.
#include "sim/tools/output/charts.h"

#include <gtest/gtest.h>

#include <fstream>
#include <nlohmann/json.hpp>
#include <sstream>
#include <string>
#include <vector>

#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

using Metrics = nlohmann::ordered_json;

std::vector<std::string> lines_of(const std::string& text) {
  std::istringstream in{text};
  std::vector<std::string> lines;
  for (std::string line; std::getline(in, line);) lines.push_back(line);
  return lines;
}

/// The line that begins with `begin`, after spaces.
std::string line_with(const std::string& begin, const std::string& text) {
  for (const std::string& line : lines_of(text)) {
    const std::size_t at = line.find_first_not_of(' ');
    if (at != std::string::npos && line.compare(at, begin.size(), begin) == 0) return line;
  }
  return "none begins with " + begin + ":\n" + text;
}

template <typename Draw>
std::string drawn(Draw draw, const Metrics& metrics, bool utf8) {
  std::ostringstream unused;
  const Terminal t{.out = unused, .err = unused, .utf8 = utf8};
  const std::string text = draw(metrics, t);
  for (const std::string& line : lines_of(text)) EXPECT_LE(display_width(line), 80u) << line;
  if (!utf8) {
    for (const char c : text) EXPECT_GE(c, '\n') << "is ASCII: " << text;
  }
  return text;
}

Metrics latencies() {
  return Metrics::parse(R"({
    "requests": { "failed": { "total": 0 },
                  "latency_us": { "histogram": [[90, 9000], [900, 900], [9000, 99], [90000, 1]] } },
    "ops": { "get": { "offered": 10000 }, "put": { "offered": 0 } } })");
}

TEST(LatencyChart, HasPercentilesBesideTheirBars) {
  const std::string text = drawn(&latency_chart, latencies(), false);
  EXPECT_EQ(lines_of(text)[1], "Latency of get");
  const auto ends = [&](const std::string& bar, const std::string& end) {
    const std::string line = line_with(bar, text);
    EXPECT_TRUE(line.ends_with(end)) << line;
  };
  ends("100us", "90.0%  p50 p90");
  ends("1.00ms", "9.00%  p95 p99");
  ends("10.0ms", "0.990%  p99.9 p99.99");  // the 9999th of 10,000 is the last but one
  ends("100ms", "0.0100%");
}

// A latency bucket with half as many requests gets a bar half as long.
TEST(LatencyChart, BarLengthIsProportionalToRequestCount) {
  Metrics metrics = latencies();
  metrics["requests"]["latency_us"]["histogram"] = {{90, 8000}, {900, 4000}, {9000, 2000}};
  const std::string text = drawn(&latency_chart, metrics, false);
  const auto length = [&](const std::string& bar) {
    return static_cast<double>(std::ranges::count(line_with(bar, text), '#'));
  };
  EXPECT_GT(length("100us"), 20);
  EXPECT_NEAR(length("1.00ms"), length("100us") / 2, 1);
  EXPECT_NEAR(length("10.0ms"), length("100us") / 4, 1);
}

TEST(LatencyChart, CountsFailedRequestsAsNeverAnswered) {
  Metrics metrics = latencies();
  metrics["requests"]["failed"]["total"] = 10000;
  const std::string text = drawn(&latency_chart, metrics, true);
  EXPECT_TRUE(line_with("unbounded", text).ends_with("50.0%  p90 p95 p99 p99.9 p99.99")) << text;
}

/// A uniform heatmap: 250 key ranges by 400 columns of 10 ms, with three requests per cell.
Metrics even_map() {
  Metrics map{{"column_s", 0.01}, {"rows", 250}, {"columns", 400}};
  map["requests"] = std::vector<std::vector<int>>(250, std::vector<int>(400, 3));
  return {{"heatmap", std::move(map)}};
}

TEST(HeatStrip, IsEmptyForAnEvenLoad) {
  EXPECT_EQ(drawn(&format_key_heat_map, even_map(), true), "");
}

// One range at 62% of the key space has ten times the requests of others in the second half.
TEST(HeatStrip, ShowsWhereAndWhenKeysAreHot) {
  Metrics metrics = even_map();
  for (std::size_t column = 200; column < 400; ++column) {
    metrics["heatmap"]["requests"][155][column] = 30;
  }
  const std::string text = drawn(&format_key_heat_map, metrics, false);
  const std::string hot = line_with("60%", text);
  const std::string half((hot.size() - 7) / 2, '.');
  EXPECT_EQ(hot.substr(7, half.size()), half);
  // The middle column of the strip may cover both the even and the skewed period.
  EXPECT_EQ(hot.substr(hot.size() - half.size() + 1), std::string(half.size() - 1, '#'));
  const std::string calm = line_with("70%", text);
  EXPECT_EQ(calm.find_first_not_of('.', 7), std::string::npos) << calm;
  EXPECT_TRUE(line_with("0s", text).ends_with("4.00s")) << text;
  EXPECT_NE(drawn(&format_key_heat_map, metrics, true).find("█"), std::string::npos);
}

TEST(Waterfall, ChartDrawsEachRequestSpanAtItsStartTime) {
  const Metrics steps = Metrics::parse(R"([{"words": "first", "begin_us": 0, "end_us": 200},
    {"words": "short", "begin_us": 200, "end_us": 201}, {"words": "last", "begin_us": 201, "end_us": 1000}])");
  const std::vector<std::string> lines = lines_of(drawn(&format_waterfall_chart, steps, false));
  ASSERT_EQ(lines.size(), 3U);
  const std::string before(10, ' ');
  EXPECT_EQ(lines[0], "  first    200us  " + std::string(10, '#'));
  EXPECT_EQ(lines[1], "  short   1.00us  " + before + "|");
  EXPECT_EQ(lines[2], "  last     799us  " + before + std::string(40, '#'));
}

TEST(Waterfall, ChartShowsOnlyTheTwelveLongestSpansOfARequest) {
  Metrics steps = Metrics::array();
  for (int i = 0; i < 20; ++i) {
    steps.push_back(
        {{"words", std::to_string(i)}, {"begin_us", i * i}, {"end_us", (i + 1) * (i + 1)}});
  }
  const std::vector<std::string> lines = lines_of(drawn(&format_waterfall_chart, steps, true));
  EXPECT_TRUE(lines.front().starts_with("  8 ")) << lines.front();
  EXPECT_EQ(lines.back(), "  The 12 longest of 20 steps");
}

// Node 1 is down in the second half; node 3 is slow all the time.
TEST(Live, DisplayShowsSlowAndDownNodesDuringTheRun) {
  const InFreshFolder folder{"live"};
  std::ofstream{"c.json"} << R"({
    "duration": "2s", "cluster": { "nodes": 4 },
    "store": { "replication": { "replicas": 1, "read_quorum": 1, "write_quorum": 1 } },
    "workload": { "arrivals": { "rate": "8k/s" }, "keys": { "distribution": "uniform" } },
    "events": [{ "at": "0s", "slow": [3], "factor": 30 }, { "at": "1s", "crash": [1] }] })";
  const Spoken said = say({"run", "c.json", "--live"});
  ASSERT_EQ(said.status, 0) << said.err;
  const std::string early = line_with("500ms", said.err);
  EXPECT_NE(early.find("█  max "), std::string::npos) << said.err;
  EXPECT_TRUE(early.ends_with("(node 3)")) << said.err;
  EXPECT_GT(early.find('x'), early.find("  max ")) << "no node is down yet";
  const std::string late = line_with("1.50s", said.err);
  EXPECT_EQ(late.find('x'), late.find("s ") + 3 + std::string{"▁"}.size()) << late;
  EXPECT_TRUE(late.ends_with("; 1 down")) << late;
  EXPECT_TRUE(line_with("2.00s", said.err).starts_with("  2.00s")) << said.err;
  for (const std::string& line : lines_of(said.err))
    EXPECT_TRUE(line.starts_with("shardsim: warning: ") || display_width(line) <= 80) << line;
}

}  // namespace
}  // namespace shardsim
