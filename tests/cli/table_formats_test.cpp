// Goal: with --format, the output is one complete table: no prose, no missing row, no cut label.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <sstream>
#include <string>

#include "sim/records/whole_file.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

const std::string kLongLabel(60, 'n');

void write_named_sweep(int points) {
  std::string queues;
  std::string names;
  for (int i = 0; i < points; ++i) {
    queues += fmt::format("{}{}", i > 0 ? "," : "", 100 + i);
    names += fmt::format("{}\"{}{}\"", i > 0 ? "," : "", kLongLabel, i);
  }
  write_atomically("c.json", fmt::format(R"({{"duration": "10ms", "cluster": {{"nodes": 3}},
      "events": [{{"at": "5ms", "slow": [1], "factor": 2}}], "show": ["ops.get.p99"],
      "workload": {{"keys": {{"count": 10}}}}, "rank_by": "p99",
      "sweep": {{"grid": {{"/cluster/node/queue": [{}]}}, "names": [{}]}}}})",
                                         queues, names));
}

TEST(TableFormats, ExportedTableOfLargeSweepKeepsAllRowsAndFullDesignLabels) {
  const InFreshFolder folder{"formats_sweep"};
  write_named_sweep(45);
  for (const char* format : {"csv", "markdown", "latex"}) {
    const Spoken s = say({"sweep", "c.json", "--format", format});
    for (const char* last : {"0", "44"}) {
      EXPECT_NE(s.out.find(kLongLabel + last), std::string::npos) << format << s.out << s.err;
    }
  }
  EXPECT_EQ(std::ranges::count(say({"sweep", "c.json", "--format", "csv"}).out, '\n'), 46);
  EXPECT_NE(say({"sweep", "c.json"}).out.find("and 5 more"), std::string::npos);
}

TEST(TableFormats, CsvHasTheSummaryAndThenTheShownMetrics) {
  const InFreshFolder folder{"formats_summary"};
  write_atomically("c.json", R"({"duration": "10ms", "workload": {"keys": {"count": 10}}})");
  const Spoken run = say({"run", "c.json", "--format", "csv"});
  EXPECT_TRUE(run.out.starts_with("design,challenge,seeds,rank,resource,holds,")) << run.out;
  const Spoken sweep =
      say({"sweep", "c.json", "--over", "cluster.nodes=3,4", "--format", "csv", "--set",
           R"(show=["hotspot.max_throughput_per_s", "requests.p99", "hotspot.node.max"])"});
  EXPECT_TRUE(sweep.out.starts_with("design,challenge,cluster.nodes,seeds,rank,")) << sweep.out;
  EXPECT_TRUE(sweep.out.contains(
      ",nodes,hotspot.max_throughput_per_s,requests.latency_us.p99,hotspot.node.max,"
      "bounds,flag,outcome\n"))
      << sweep.out;
}

TEST(TableFormats, CsvOfNamedDesignsHasEverySweptSetting) {
  const InFreshFolder folder{"formats_named"};
  write_atomically("c.json", R"({"duration": "10ms", "show": ["ops.get.p99"], "sweep": {"list": [
      {"name": "short", "/cluster/node/queue": 10}, {"name": "long", "/cluster/node/queue": 99}]}})");
  const Spoken s =
      say({"sweep", "c.json", "--over", "workload.arrivals.rate=1k/s,2k/s", "--format", "csv"});
  EXPECT_TRUE(s.out.starts_with("design,challenge,cluster.node.queue,workload.arrivals.rate,"))
      << s.out << s.err;
  EXPECT_TRUE(s.out.contains("\nlong,normal,99,2000,")) << s.out;
}

TEST(TableFormats, MaxThroughputCsvDoesNotTruncateDesignLabels) {
  const InFreshFolder folder{"formats_capacity"};
  write_named_sweep(2);
  const Spoken s = say({"capacity", "c.json", "--seeds", "2", "-q", "--format", "csv"});
  EXPECT_NE(s.out.find(kLongLabel + "1,"), std::string::npos) << s.out << s.err;
}

TEST(TableFormats, WhyCommandExportsOneTableWithoutProse) {
  const InFreshFolder folder{"formats_why"};
  write_named_sweep(2);
  const Spoken s = say({"why", "c.json", "--requests", "3", "--format", "csv"});
  std::istringstream lines{s.out};
  std::string header;
  std::getline(lines, header);
  EXPECT_TRUE(header.starts_with("slowest,at_s,latency_us,") && header.ends_with(",point"))
      << s.out;
  int rows = 0;
  for (std::string line; std::getline(lines, line); ++rows) {
    EXPECT_EQ(std::ranges::count(line, ','), std::ranges::count(header, ',')) << line;
    EXPECT_TRUE(line.ends_with(fmt::format(",{}{}", kLongLabel, rows / 3))) << line;
  }
  EXPECT_EQ(rows, 6);
}

}  // namespace
}  // namespace shardsim
