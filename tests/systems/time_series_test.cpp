// Goal: data points go to the partitions of their key, and each query touches only the partitions
// that can hold its data points. Method: compare the metrics of full runs with analytical values.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <chrono>
#include <cmath>
#include <fstream>
#include <set>

#include "models/time_series/point_layout.h"
#include "models/time_series/time_series_config.h"
#include "tests/cli/built_in.h"
#include "tests/systems/system_run.h"

namespace shardsim {
namespace {

using Json = nlohmann::json;

/// Expected partitions touched per operation on 10 nodes.
struct PointFanOut {
  const char* name;
  const char* points;
  double last;
  double recent;
  double dashboard;
  double history;
  double across;
};
class PointLayouts : public testing::TestWithParam<PointFanOut> {};
// A run begins in the middle of a window of 24 hours, so the last 30 days are in 31 windows, and
// the last 7 days in 8.
INSTANTIATE_TEST_SUITE_P(
    Every, PointLayouts,
    testing::Values(
        PointFanOut{"ByDevice", R"("partition_by": "device")", 1, 1, 50, 1, 10},
        PointFanOut{"ByDeviceWithFourSalts", R"("partition_by": "device", "salts": 4)", 4, 4, 200,
                    4, 10},
        PointFanOut{"ByWindow", R"("partition_by": "window", "window": "24h")", 1, 1, 1, 31, 8},
        PointFanOut{"ByWindowWithFourSalts",
                    R"("partition_by": "window", "window": "24h", "salts": 4)", 1, 1, 4, 31, 32},
        PointFanOut{"ByBoth", R"("partition_by": "device_and_window", "window": "24h")", 1, 1, 50,
                    31, 10 * 8}),
    [](const auto& i) { return i.param.name; });

TEST_P(PointLayouts, RequestsTouchExpectedNumberOfPartitions) {
  const PointFanOut& expected = GetParam();
  const Json m =
      metrics_of("time_series", fmt::format(R"({}, "dashboard_devices": 50)", expected.points),
                 R"("duration": "1s", "cluster": { "nodes": 10 },
      "workload": { "arrivals": { "rate": "1k/s" }, "keys": { "count": 1000 }, "value_size": "160B",
                    "mix": { "write": 0.5, "last": 0.1, "recent": 0.1, "dashboard": 0.1,
                             "history": 0.1, "across": 0.1 } })");
  const auto touched = [&](const char* op) {
    return m["ops"][op]["partitions_touched"].get<double>();
  };
  EXPECT_EQ(touched("write"), 1);
  EXPECT_EQ(touched("last"), expected.last);
  EXPECT_EQ(touched("recent"), expected.recent);
  // 50 devices cover all four salts of a window, except with probability 1 in 400,000.
  EXPECT_EQ(touched("dashboard"), expected.dashboard);
  EXPECT_EQ(touched("history"), expected.history);
  EXPECT_EQ(touched("across"), expected.across);
  EXPECT_EQ(m["requests"]["failed"]["total"], 0);
  EXPECT_EQ(m["time_series"]["points_written"],
            10 * m["ops"]["write"]["completed"].get<std::uint64_t>());
}

TEST(TimeSeries, PartitioningByWindowSendsAllWritesToOneReplicaSet) {
  const Json m = metrics_of("time_series", R"("partition_by": "window")",
                            R"("duration": "2s", "warmup": "100ms",
      "cluster": { "nodes": 12, "node": { "service": { "coordinate": "0s", "put": "200us" } } },
      "workload": { "arrivals": { "rate": "2k/s" }, "mix": { "write": 1 } })");
  // Three of twelve nodes hold the window's replicas; the other nine are idle.
  EXPECT_NEAR(m["hotspot"]["node"]["max_over_mean"].get<double>(), 12 / 3, 0.01);
}

TEST(TimeSeries, WindowsBegunMetricCountsEachDeviceThatWritesInANewTimeWindowOnce) {
  // The next window begins after one second. In the second after that, each write is from a random
  // one of 500 devices.
  const Json m = metrics_of(
      "time_series",
      R"("partition_by": "device_and_window", "window": "2s", "retention": "1min", "history": "1m",
         "across": "1m", "resolution": "15s")",
      R"("duration": "2s", "cluster": { "nodes": 6 },
         "workload": { "arrivals": { "process": "constant", "rate": "1k/s" },
                       "keys": { "count": 500, "distribution": "uniform" }, "mix": { "write": 1 } })");
  // 1,000 writes are expected to be from 500 (1 - (1 - 1/500)^1000) different devices. The standard
  // deviation is below that of independent devices, sqrt(500 x 0.135 x 0.865) = 7.7.
  const double devices = 500 * (1 - std::pow(1 - 1.0 / 500, 1000));
  EXPECT_NEAR(m["time_series"]["windows_begun"].get<double>(), devices, 5 * 7.7);
}

TEST(TimeSeries, ReplaysCsvTrace) {
  const InFreshFolder folder{"points_replayed"};
  {
    std::ofstream csv{"points.csv"};
    csv << "device,time,value\n";
    for (int i = 0; i < 1000; ++i) csv << fmt::format("pump-{},{},{}.5\n", i % 7, i, i % 40);
  }
  const Json m = metrics_of("time_series", R"("partition_by": "device_and_window")",
                            R"("duration": "2s", "cluster": { "nodes": 6 },
         "workload": { "trace": { "file": "points.csv", "speed": 1000,
                                  "columns": { "time": "time", "key": "device" } },
                       "value_size": "16B", "mix": { "write": 1 } })");
  EXPECT_EQ(m["time_series"]["points_written"], 1000);
  EXPECT_EQ(m["hotspot"]["key"]["hottest"].size(), 7);
}

/// The time_series metrics of a run with 10 data points per write.
Json late_points(const char* points) {
  return metrics_of("time_series", points,
                    R"("duration": "5s", "cluster": { "nodes": 6 },
      "workload": { "arrivals": { "process": "constant", "rate": "10k/s" },
                    "keys": { "count": "10M", "distribution": "uniform" }, "value_size": "160B",
                    "mix": { "write": 1 } })")["time_series"];
}

// Checks that the late writes (10 points each) are binomial(writes, p) within five standard
// deviations (false failure rate 6e-7).
void expect_binomial(const Json& points, double writes, double p) {
  EXPECT_NEAR(points.get<double>() / 10, writes * p, 5 * std::sqrt(writes * p * (1 - p)));
}

TEST(TimeSeries, CountsDataPointsThatArriveAfterTheirTimeBlockIsSealed) {
  const double all = 5 * 10'000;
  // A window of 2 h ends at any time within 2 h after a point was measured, and points are late by
  // an hour on average. So (1 - e^-2) / 2 of the late points come after the end of their window.
  const Json sealed = late_points(
      R"("partition_by": "device_and_window", "staggered": true, "compression": 1000,
         "late_share": 0.2, "late_by": { "exponential": "1h" })");
  const double too_late = (1 - std::exp(-2)) / 2;
  expect_binomial(sealed["late_points"], all, 0.2);
  expect_binomial(sealed["too_late_points"], all, 0.2 * too_late);
  // With 10 million blocks, only some 2 in 10,000 of these writes share a block with another one.
  EXPECT_NEAR(sealed["blocks_merged"].get<double>(), sealed["too_late_points"].get<double>() / 10,
              10);

  // With blocks open an hour longer, only e^-1 of these data points arrive too late.
  const Json patient = late_points(
      R"("partition_by": "device", "staggered": true, "compression": 1000,
         "late_share": 0.2, "late_by": { "exponential": "1h" }, "wait_for_late": "1h")");
  expect_binomial(patient["too_late_points"], all, 0.2 * too_late * std::exp(-1));

  // Without blocks, late points are ordinary writes.
  const Json open =
      late_points(R"("partition_by": "device", "blocks": false, "purge_every": "3650d",
                                   "late_share": 0.2, "late_by": { "exponential": "1h" })");
  expect_binomial(open["late_points"], all, 0.2);
  EXPECT_EQ(open["too_late_points"], 0);
  EXPECT_EQ(open["blocks_merged"], 0);
}

TEST(TimeSeries, MergesLateDataPointsInOneBlockRewritePerReplica) {
  // All points come from one device and are a day late, so they fall into one block. It is
  // rewritten every 200 ms, starting from the first write after about 10 ms.
  const Json m = metrics_of(
      "time_series",
      R"("partition_by": "device_and_window", "window": "2h", "late_share": 1, "late_by": "24h",
         "merge_after": "200ms")",
      R"("duration": "2s", "cluster": { "nodes": 6 },
         "workload": { "arrivals": { "process": "constant", "rate": "100/s" },
                       "keys": { "count": 1 }, "value_size": "1000B",
                       "mix": { "write": 0.9, "recent": 0.1 } })");
  const Json& points = m["time_series"];
  EXPECT_EQ(points["too_late_points"], points["points_written"]);
  EXPECT_NEAR(points["blocks_merged"].get<double>(), 9, 1);
  // The block has 480 writes of 1,000 bytes, compressed to a tenth, on three nodes.
  EXPECT_EQ(points["rewritten_bytes"], points["blocks_merged"].get<int>() * 3 * 48'001);
  EXPECT_EQ(m["ops"]["recent"]["partitions_touched"], 1);
}

TEST(TimeSeries, RetentionWithoutTimeBlocksRewritesAllData) {
  const Json m = metrics_of("time_series",
                            R"("partition_by": "device", "blocks": false, "purge_every": "1h",
                               "retention": "24h", "history": "24h", "across": "24h")",
                            R"("duration": "10s", "warmup": "2s",
      "cluster": { "nodes": 6, "node": { "database": "prometheus" } },
      "workload": { "arrivals": { "rate": "100/s" }, "keys": { "count": "10k", "distribution": "uniform" },
                    "value_size": "1600B", "mix": { "write": 1 } })");
  // A day has 8.64M writes of 160 bytes on three replicas: 4.1 GB in total, of which 1.2 MB are
  // rewritten per second. Each of the 24 cores may be one 64 KiB slice ahead or behind.
  const double bytes = 8.64e6 * 160 * 3 / 3600 * 8;
  EXPECT_NEAR(m["time_series"]["rewritten_bytes"].get<double>(), bytes, 24 * 65'536);
  // Reading a point of 1.6 bytes takes 12 ns, as in a query, and writing a KiB 50 us. The result
  // has six digits.
  const auto rewritten = m["time_series"]["rewritten_bytes"].get<double>();
  EXPECT_NEAR(m["time_series"]["rewriting_s"].get<double>(),
              rewritten / 1.6 * 12e-9 + rewritten / 1024 * 50e-6, 5e-6);
}

TEST(TimeSeries, DownsamplesDataPointsOnEveryReplica) {
  const Json m = metrics_of("time_series", R"("roll_ups": ["1m", "5m"], "compression": 10)",
                            R"("duration": "5s",
      "cluster": { "nodes": 6, "node": { "database": "prometheus" } },
      "workload": { "arrivals": { "process": "constant", "rate": "2k/s" },
                    "keys": { "count": "10k", "distribution": "uniform" }, "value_size": "1600B",
                    "mix": { "write": 1 } })");
  const Json& points = m["time_series"];
  // At the end, up to 2,500 points are pending at each of 6 nodes, and up to four roll-up jobs are
  // running.
  const double copies = 3 * points["points_written"].get<double>();
  EXPECT_NEAR(points["rolled_up_points"].get<double>(), copies, 6 * 5 * 2600);
  // The two roll-ups have one in 4 and one in 20 of the points. Each point is read once, and each
  // point of the first roll-up once more, at 12 ns for a point. A written point
  // takes a tenth of 16 bytes, at 50 us for a KiB.
  const double read = 1 + 1.0 / 4;
  const double written = 1.0 / 4 + 1.0 / 20;
  const double each = read * 12e-9 + written * 50e-6 * 1.6 / 1024;
  EXPECT_NEAR(points["rolling_up_s"].get<double>(), points["rolled_up_points"].get<double>() * each,
              0.001 * copies * each);
}

TEST(TimeSeries, QueriesUseCoarsestSufficientRollUp) {
  const auto rows = [](int minutes) {
    TimeSeriesConfig c;
    c.rolled_up_to = {std::chrono::minutes{5}, std::chrono::hours{1}};
    c.resolution = std::chrono::minutes{minutes};
    return c.point_count(c.history, c.query_resolution());
  };
  EXPECT_EQ(rows(120), 30 * 24);
  EXPECT_EQ(rows(60), 30 * 24);
  EXPECT_EQ(rows(59), 30 * 24 * 12);
  EXPECT_EQ(rows(4), 30 * 24 * 240);  // a point every 15 seconds
}

TEST(TimeSeries, PresetSetsDefaultsThatSettingsOverride) {
  const InFreshFolder folder{"preset_points"};
  std::ofstream{"c.json"} << R"({ "system": "time_series", "time_series": {
      "preset": "opentsdb", "salts": 64 } })";
  const Spoken said = say({"check", "c.json", "--resolved"});
  EXPECT_EQ(said.status, 0) << said.err;
  const auto value = [&](const std::string& setting) {
    std::istringstream line{said.out.substr(said.out.find("/time_series/" + setting + " "))};
    std::string text;
    line >> text >> text;
    return text;
  };
  EXPECT_EQ(value("partition_by"), "\"window\"");
  EXPECT_EQ(value("window"), "\"1h\"");
  EXPECT_EQ(value("salts"), "64");
}

TEST(TimeSeries, MimirPresetRejectsLateDataPoints) {
  // out_of_order_time_window is 0 by default.
  const Json m = metrics_of("time_series", R"("preset": "mimir", "late_share": 0.25)",
                            R"("duration": "5s", "cluster": { "nodes": 6 },
           "workload": { "arrivals": { "rate": "1k/s" }, "keys": { "count": 1000 },
                         "value_size": "16B", "mix": { "write": 1 } })");
  const Json& points = m["time_series"];
  // The share of 5,000 writes has a standard deviation of 0.006.
  EXPECT_NEAR(points["refused_points"].get<double>() / m["ops"]["write"]["completed"].get<double>(),
              0.25, 0.035);
  EXPECT_EQ(points["late_points"], 0);
  EXPECT_GT(points["points_written"], 3000);
}

TEST(TimeSeries, OpenTsdbPresetKeepsASaltedSeriesInTheSamePartitionEveryHour) {
  // A row key is [salt]<metric><hour><tags>; the salt is a hash of metric and tags.
  TimeSeriesConfig c;
  for (const PointsPreset& preset : time_series_presets()) {
    if (preset.system.name == "opentsdb") preset.apply(c);
  }
  const PointLayout layout{c};
  const Key device{.hash = 7, .position = 0};
  EXPECT_EQ(c.salts, 1u) << "tsd.storage.salt.width is 0 by default";
  EXPECT_NE(layout.partition_key(device, 1, 0), layout.partition_key(device, 2, 0));
  EXPECT_EQ(layout.partition_key(device, 1, 0),
            layout.partition_key(Key{.hash = 8, .position = 0}, 1, 0));
  c.salts = 20;
  std::set<std::uint64_t> all;
  for (std::uint64_t i = 0; i < 1000; ++i) {
    const Key any{.hash = i, .position = 0};
    all.insert(layout.partition_key(any, 1, i));
    EXPECT_EQ(layout.partition_key(any, 1, 1), layout.partition_key(any, 2, 9));
    EXPECT_NE(layout.key(any, 1, 1), layout.key(any, 2, 1)) << "each hour is a row of its own";
  }
  EXPECT_EQ(all.size(), 20u);
}

TEST(TimeSeries, WarnsIfSettingsMakeLateDataMergeCostUnrealistic) {
  const InFreshFolder folder{"doubtful_points"};
  const auto warnings_for = [](const std::string& merge_after, const std::string& devices,
                               const char* late_share) {
    std::ofstream{"c.json"} << fmt::format(
        R"({{ "system": "time_series", "duration": "6s",
              "time_series": {{ "partition_by": "device_and_window", "late_share": {},
                                "merge_after": "{}" }},
              "workload": {{ "arrivals": {{ "rate": "5k/s" }}, "keys": {{ "count": {} }},
                             "mix": {{ "write": 1 }} }} }})",
        late_share, merge_after, devices);
    return say({"check", "c.json"}).err;
  };
  // 75,000 devices that write every 15 s send 5,000 writes a second.
  EXPECT_EQ(warnings_for("5s", "75000", "0.1").find("/time_series/"), std::string::npos);
  EXPECT_NE(
      warnings_for("10m", "75000", "0.1")
          .find("/time_series/merge_after: late points are merged after 600s, but the run ends "
                "after 6s, so merging costs nothing here; choose a time below /duration"),
      std::string::npos);
  EXPECT_NE(
      warnings_for("5s", "750000", "0.1")
          .find("/time_series/interval: 750k devices that write every 15s send 50.0k writes/s, but "
                "the workload has 5.00k writes/s; 150s matches that rate"),
      std::string::npos);
  // Without late points, stored data is never rewritten, so its volume does not matter.
  EXPECT_EQ(warnings_for("0s", "750000", "0").find("/time_series/interval"), std::string::npos);
}

struct BadPoints {
  const char* name;
  const char* points;
  const char* error;
};
class WrongTimeSeries : public testing::TestWithParam<BadPoints> {};
INSTANTIATE_TEST_SUITE_P(
    Every, WrongTimeSeries,
    testing::Values(
        BadPoints{"WithoutAWindow", R"("partition_by": "window", "window": "0s")",
                  "/time_series/window: \"0s\" is out of range; 1ms to 3650d\n"},
        BadPoints{
            "RetentionShorterThanWindow",
            R"("partition_by": "window", "window": "24h", "retention": "2h",
                     "history": "1h", "across": "1h")",
            "/time_series/retention: shorter than a window, so every window is dropped before "
            "it is full; at least /time_series/window\n"},
        BadPoints{"ResolutionFinerThanInterval", R"("interval": "1m", "resolution": "10s")",
                  "/time_series/resolution: finer than the data, which has a point every 60s; at "
                  "least /time_series/interval\n"},
        BadPoints{"RollUpEqualToInterval", R"("interval": "1m", "roll_ups": ["1m", "1h"])",
                  "/time_series/roll_ups/0: not coarser than the raw data, which has a point every "
                  "60s; more than /time_series/interval\n"},
        BadPoints{"RollUpsInDescendingOrder", R"("roll_ups": ["1h", "5m"])",
                  "/time_series/roll_ups/1: not coarser than the previous roll-up; list them from "
                  "fine to coarse\n"},
        BadPoints{"QueryFanOutTooLarge", R"("partition_by": "window", "window": "10s")",
                  "/time_series/history: a query would read 259201 partitions "
                  "(/time_series/window, /time_series/salts); at most 100000\n"}),
    [](const auto& i) { return i.param.name; });

TEST_P(WrongTimeSeries, InvalidSettingsAreRejectedWithHint) {
  const InFreshFolder folder{"wrong_points"};
  std::ofstream{"c.json"} << fmt::format(
      R"({{ "system": "time_series", "time_series": {{ {} }} }})", GetParam().points);
  const Spoken said = say({"check", "c.json"});
  EXPECT_NE(said.err.find(GetParam().error), std::string::npos) << said.err;
  EXPECT_EQ(said.status, 2);
}

// A range of 10 days starts and ends mid-window.
TEST(TimeSeries, QueryAcrossDevicesSeeksOncePerWindow) {
  const auto service_us = [](const char* window) {
    return metrics_of("time_series",
                      fmt::format(
                          R"("partition_by": "device_and_window", "across": "10d", "window": "{}")",
                          window),
                      R"("duration": "1s", "store": { "replication": { "replicas": 1 } },
        "cluster": { "nodes": 1, "node": { "service": { "multi_scan": "10us" } } },
        "workload": { "arrivals": { "rate": 20 }, "keys": { "count": 1 }, "mix": { "across": 1 } })")
        ["requests"]["latency_parts_us"]["all"]["service"]
            .get<double>();
  };
  EXPECT_NEAR(service_us("1h") - service_us("1d"), (241 - 11) * 10, 20);
}

}  // namespace
}  // namespace shardsim
