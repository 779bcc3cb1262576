// Sweeps: the points of a config, their order and seeds, and the files that a sweep writes.

#include <gtest/gtest.h>
#include <malloc.h>

#include <algorithm>
#include <cmath>
#include <fstream>
#include <sstream>

#include "sim/engine/error.h"
#include "sim/records/whole_file.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/results/measured_throughput.h"
#include "sim/tools/sweep/run_sweep.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

ConfigFile config(const std::string& text) {
  return config_from_text(text, "c.json", {}, built_in());
}

std::string values_of(const ConfigFile& c) {
  std::string all;
  for (const Point& p : c.points) {
    all += all.empty() ? "" : " | ";
    for (const auto& [pointer, value] : p.values) {
      all += pointer.substr(pointer.rfind('/') + 1) + "=" + value + " ";
    }
    all += "r" + std::to_string(p.replication);
  }
  return all;
}

TEST(Sweep, ConfigWithoutSweepExpandsToOneRun) {
  const ConfigFile c = config("{}");
  EXPECT_EQ(c.runs(), 1U);
  EXPECT_FALSE(c.swept);
  EXPECT_EQ(values_of(c), "r0");
}

TEST(Sweep, GridIsCartesianProductWithFirstSettingVaryingSlowest) {
  const ConfigFile c = config(
      R"({"sweep": {"grid": {"/store/placement/strategy": ["ring", "jump"], "/cluster/nodes": [10, 20]}}})");
  EXPECT_TRUE(c.swept);
  EXPECT_EQ(values_of(c),
            "strategy=\"ring\" nodes=10 r0 | strategy=\"ring\" nodes=20 r0 | "
            "strategy=\"jump\" nodes=10 r0 | strategy=\"jump\" nodes=20 r0");
  EXPECT_EQ(c.scenario(1).cluster.nodes, 20U);
  EXPECT_EQ(c.scenario(2).system_properties().placement->name, "jump");
}

TEST(Sweep, IndexCsvHasAColumnForEverySettingThatAnySweepPointSets) {
  const InFreshFolder folder{"unlike"};
  const ConfigFile c = config(R"({"duration": "10ms", "cluster": {"nodes": 5}, "sweep": {"list": [
      {"/cluster/nodes": 7}, {"/store/replication/replicas": 2, "/cluster/node/servers": 3}]}})");
  execute_sweep(c, {.folder = "unlike"});
  std::istringstream index{read_entire_file("unlike/index.csv")};
  std::string line;
  std::vector<std::string> starts;
  std::vector<std::ptrdiff_t> cells;
  while (std::getline(index, line)) {
    starts.push_back(line.substr(line.find(',') + 1));
    cells.push_back(std::ranges::count(line, ','));
  }
  ASSERT_EQ(starts.size(), 3u);
  EXPECT_TRUE(starts[0].starts_with(
      "cluster.nodes,store.replication.replicas,cluster.node.servers,replication,"));
  EXPECT_TRUE(starts[1].starts_with("7,,,0,")) << starts[1];
  EXPECT_TRUE(starts[2].starts_with("5,2,3,0,")) << starts[2];
  EXPECT_EQ(cells, std::vector(3, cells[0]));
}

TEST(Sweep, ZipPairsListsByPosition) {
  const ConfigFile c =
      config(R"({"sweep": {"zip": {"/seed": [1, 2], "cluster.nodes": [10, 20]}}})");
  EXPECT_EQ(values_of(c), "seed=1 nodes=10 r0 | seed=2 nodes=20 r0");
}

TEST(Sweep, SweepListExpandsToOnePointPerEntry) {
  const ConfigFile c =
      config(R"({"sweep": {"list": [{"/seed": 3}, {"/cluster/nodes": 5, "/seed": 4}]}})");
  EXPECT_EQ(values_of(c), "seed=3 r0 | nodes=5 seed=4 r0");
}

TEST(Sweep, MultipleSweepBlocksFormACartesianProduct) {
  const ConfigFile c = config(
      R"({"sweep": {"grid": {"/cluster/nodes": [10, 20]}, "zip": {"/seed": [1, 2, 3]}}, "replications": 2})");
  EXPECT_EQ(c.runs(), 12U);
}

TEST(Sweep, ReplicationsHaveDistinctSeeds) {
  const ConfigFile c = config(R"({"seed": 7, "replications": 3})");
  ASSERT_EQ(c.runs(), 3U);
  EXPECT_EQ(c.points[0].seed, 7U);
  EXPECT_EQ(c.scenario(0).seed, 7U);
  EXPECT_EQ(c.points[1].seed, replication_seed(7, 1));
  EXPECT_EQ(c.scenario(1).seed, replication_seed(7, 1));
  EXPECT_NE(c.points[1].seed, c.points[2].seed);
  // Adjacent seeds share no replication, and every seed is exact as a double.
  EXPECT_NE(replication_seed(7, 2), replication_seed(8, 1));
  EXPECT_LT(replication_seed(7, 1), std::uint64_t{1} << 53);
}

TEST(Sweep, JsonObjectsAndOperationMixSharesCanBeSwept) {
  const ConfigFile c = config(
      R"({"workload": {"mix": {"get": 1}},
          "sweep": {"grid": {"/store/placement": [{"strategy": "ring", "virtual_nodes": 7}],
                             "/workload/mix/put": [0.5, 1]}}})");
  EXPECT_EQ(c.runs(), 2U);
  EXPECT_EQ(c.points[0].values[0].second, R"({"strategy": "ring", "virtual_nodes": 7})");
}

TEST(Sweep, WarnsOfUnusedSettingOnlyIfNoPointUsesIt) {
  const std::string set = R"({"store": {"placement": {"strategy": "modulo", "virtual_nodes": 7}})";
  const ConfigFile none = config(set + "}");
  ASSERT_EQ(none.without_effect.size(), 1U);
  EXPECT_EQ(none.without_effect[0].text(),
            "c.json:1: /store/placement/virtual_nodes: it is a setting of \"ring\", which is not "
            "chosen here");
  const ConfigFile some =
      config(set + R"(, "sweep": {"grid": {"/store/placement/strategy": ["modulo", "ring"]}}})");
  EXPECT_TRUE(some.without_effect.empty());
}

TEST(Sweep, ErrorCommonToAllPointsIsReportedOnce) {
  try {
    config(R"({"cluster": {"nodes": 0}, "sweep": {"grid": {"/seed": [1, 2, 3]}}})");
    FAIL();
  } catch (const UsageError& e) {
    EXPECT_EQ(e.messages(), std::vector<std::string>{
                                "c.json:1: /cluster/nodes: 0 is out of range; 1 to 1000000"});
  }
}

TEST(Sweep, OverridesWinOverTheFile) {
  const ConfigFile c = config_from_text(
      R"({"seed": 1, "cluster": {"nodes": 5}})", "c.json",
      {.set = {"cluster.nodes=6", "/store/placement/strategy=jump", "name=\"3\""}, .seed = "9"},
      built_in());
  EXPECT_EQ(c.scenario(0).cluster.nodes, 6U);
  EXPECT_EQ(c.scenario(0).system_properties().placement->name, "jump");
  EXPECT_EQ(c.scenario(0).seed, 9U);
  EXPECT_EQ(c.name, "3");
}

constexpr const char* kThreeStrategies = R"({
  "name": "small", "duration": "200ms",
  "cluster": {"nodes": 5},
  "workload": {"arrivals": {"rate": "5k/s"}, "keys": {"count": 1000}},
  "replications": 2,
  "sweep": {"grid": {"/store/placement/strategy": ["modulo", "ring", "jump"]}}
})";

TEST(Sweep, WritesTheSameFilesOnAnyNumberOfThreads) {
  const InFreshFolder folder{"sweep_threads"};
  const ConfigFile c = config(kThreeStrategies);
  const auto one = execute_sweep(c, {.folder = "one", .csv = "", .jobs = 1, .progress = {}}).runs;
  const auto four = execute_sweep(c, {.folder = "four", .csv = "", .jobs = 4, .progress = {}}).runs;
  ASSERT_EQ(one.size(), 6U);
  EXPECT_EQ(one[0].file, "000_modulo.json");
  EXPECT_EQ(one[5].file, "002_jump_r1.json");
  for (std::size_t i = 0; i < one.size(); ++i) {
    EXPECT_EQ(one[i].error, "");
    const std::string a = read_entire_file("one/" + one[i].file);
    const std::string b = read_entire_file("four/" + four[i].file);
    EXPECT_EQ(member_text(a, "metrics"), member_text(b, "metrics"));
    EXPECT_EQ(member_text(a, "config_hash"), member_text(b, "config_hash"));
  }
  EXPECT_EQ(read_entire_file("one/index.csv"), read_entire_file("four/index.csv"));
}

TEST(Sweep, ContinuesAfterFailedPoint) {
  const InFreshFolder folder{"sweep_fails"};
  std::ofstream{"bad.csv"} << "not,a,trace\n";
  // The invalid trace is detected only when its point runs.
  const ConfigFile c = config(R"({
    "duration": "10ms", "cluster": {"nodes": 5},
    "sweep": {"list": [{"/seed": 1}, {"/workload/trace": {"file": "bad.csv"}}, {"/seed": 2}]}})");
  const auto runs = execute_sweep(c, {.folder = "out", .csv = "", .jobs = 1, .progress = {}}).runs;
  EXPECT_EQ(runs[0].error, "");
  EXPECT_NE(runs[1].error, "");
  EXPECT_EQ(runs[2].error, "");
  EXPECT_FALSE(std::filesystem::exists("out/" + runs[1].file));
  EXPECT_EQ(std::ranges::count_if(runs, &RunRecord::has_metrics), 2);
}

TEST(Sweep, IndexCsvHasOneRowPerRun) {
  const InFreshFolder folder{"sweep_index"};
  const ConfigFile c = config(kThreeStrategies);
  execute_sweep(c, {.folder = "out", .csv = "tables", .jobs = 2, .progress = {}});
  std::istringstream index{read_entire_file("out/index.csv")};
  std::string line;
  std::getline(index, line);
  EXPECT_TRUE(line.starts_with("file,store.placement.strategy,replication,seed,config_hash,error,"))
      << line;
  EXPECT_TRUE(line.contains(",hotspot.max_throughput_per_s,hotspot.node.")) << line;
  std::size_t rows = 0;
  while (std::getline(index, line)) ++rows;
  EXPECT_EQ(rows, 6U);
}

/// The cells of a CSV text without quotes, by row.
std::vector<std::vector<std::string>> cells_of(const std::string& csv) {
  std::vector<std::vector<std::string>> rows;
  std::istringstream lines{csv};
  for (std::string line; std::getline(lines, line);) {
    std::vector<std::string>& row = rows.emplace_back();
    std::istringstream cells{line};
    for (std::string cell; std::getline(cells, cell, ',');) row.push_back(cell);
    if (line.ends_with(',')) row.emplace_back();
  }
  return rows;
}

std::size_t column(const std::vector<std::vector<std::string>>& rows, const std::string& title) {
  return static_cast<std::size_t>(std::ranges::find(rows[0], title) - rows[0].begin());
}

// Quantities are in base units and have no suffix, so that spreadsheets can plot them.
TEST(Sweep, IndexCsvHasUnitlessNumbersAndDottedColumnNames) {
  const InFreshFolder folder{"sweep_numbers"};
  execute_sweep(config(R"({"duration": "10ms", "cluster": {"nodes": 3}, "sweep": {"zip": {
      "/workload/arrivals/rate": ["30k/s", 500], "workload.value_size": ["4KiB", "1KB"],
      "/cluster/node/service/get": ["200us", {"exponential": "1ms"}]}}})"),
                {.folder = "out"});
  const auto rows = cells_of(read_entire_file("out/index.csv"));
  ASSERT_EQ(rows.size(), 3U);
  for (const std::string& title : rows[0]) EXPECT_EQ(title.find('/'), std::string::npos) << title;
  const auto cells = [&](const std::string& title) {
    const std::size_t at = column(rows, title);
    return at < rows[0].size() ? rows[1].at(at) + " " + rows[2].at(at) : "no column " + title;
  };
  EXPECT_EQ(cells("workload.arrivals.rate"), "30000 500");
  EXPECT_EQ(cells("workload.value_size"), "4096 1000");
}

// The demand is measured without queues, so it sends the slow node its share of the reads and gives
// a bound near 700 ops/s. Under load, the reads avoid that node, and the others serve 1,000/s each.
TEST(SweepSlow, RefutedEstimateOfMaxThroughputIsMeasuredUnderTheFirstSeedOnly) {
  const InFreshFolder folder{"sweep_refuted_estimate"};
  const SweepResult sweep = execute_sweep(config(R"({"duration": "1s", "replications": 2,
      "cluster": {"nodes": 4, "node": {"servers": 1, "service": {"get": "1ms"}},
                  "classes": [{"name": "slow", "count": 1, "speed": 0.1}]},
      "store": {"replication": {"replicas": 3, "read_quorum": 1, "read_from": "quorum",
                                "replica_choice": "least_outstanding"}},
      "workload": {"keys": {"distribution": "uniform"}, "mix": {"get": 1}}, "rank_by": "p99",
      "sweep": {"grid": {"/workload/arrivals/rate": ["100/s", "1.5k/s"]}}})"),
                                          {.folder = "out"});
  ASSERT_EQ(sweep.runs.size(), 4U);
  EXPECT_EQ(sweep.runs[1].throughput->basis, MeasuredThroughput::Basis::estimate);
  EXPECT_EQ(sweep.runs[2].throughput->basis, MeasuredThroughput::Basis::searched);
  EXPECT_GT(sweep.runs[2].throughput->rate, 2500);
  EXPECT_EQ(sweep.runs[3].throughput, nullptr);
}

// The node serves 1,000/s. A run of 1 s at 4% more has no errors, which does not refute that.
TEST(Sweep, LaterSeedsKeepAnEstimateOfMaxThroughputJustBelowTheRate) {
  const InFreshFolder folder{"sweep_close_estimate"};
  const SweepResult sweep = execute_sweep(config(R"({"duration": "1s", "replications": 2,
      "cluster": {"nodes": 1, "node": {"servers": 1,
                  "service": {"coordinate": "0s", "get": "1ms", "read_kib": "0s"}}},
      "store": {"replication": {"replicas": 1}}, "rank_by": "p99",
      "workload": {"arrivals": {"process": "constant"}, "mix": {"get": 1}},
      "sweep": {"grid": {"/workload/arrivals/rate": ["100/s", "1040/s"]}}})"),
                                          {.folder = "out"});
  ASSERT_EQ(sweep.runs.size(), 4U);
  ASSERT_NE(sweep.runs[3].throughput, nullptr);
  EXPECT_NEAR(sweep.runs[3].throughput->rate, 970, 10);
}

// The 97.5% quantile of Student's t for three runs (2 degrees of freedom) is 4.303.
TEST(Sweep, IndexAndPointsCsvHaveConfidenceIntervals) {
  const InFreshFolder folder{"sweep_within"};
  execute_sweep(config(R"({"duration": "50ms", "cluster": {"nodes": 3}, "replications": 3,
      "show": ["ops.get.offered"], "sweep": {"grid": {"/cluster/nodes": [3, 4]}}})"),
                {.folder = "out"});
  const auto rows = cells_of(read_entire_file("out/index.csv"));
  ASSERT_EQ(rows.size(), 7U);
  const std::size_t one = column(rows, "ops.get.offered");
  const std::size_t mean = column(rows, "ops.get.offered.mean");
  const std::size_t within = column(rows, "ops.get.offered.within");
  ASSERT_LT(within, rows[0].size());
  double sum = 0;
  double squares = 0;
  for (std::size_t r = 1; r <= 3; ++r) {
    const double x = std::stod(rows[r].at(one));
    sum += x;
    squares += x * x;
    EXPECT_EQ(rows[r].at(mean), rows[1].at(mean));
  }
  const double deviation = std::sqrt((squares - sum * sum / 3) / 2);
  EXPECT_GT(deviation, 0);
  EXPECT_NEAR(std::stod(rows[1].at(mean)), sum / 3, 1e-9 * sum);
  EXPECT_NEAR(std::stod(rows[1].at(within)), 4.303 * deviation / std::sqrt(3.0), 1e-3 * deviation);

  const auto points = cells_of(read_entire_file("out/points.csv"));
  ASSERT_EQ(points.size(), 3U);
  const auto cell = [&](const std::string& title) { return points[1].at(column(points, title)); };
  EXPECT_EQ(cell("design"), "nodes 3");
  EXPECT_EQ(cell("cluster.nodes"), "3");
  EXPECT_EQ(cell("runs"), "3");
  EXPECT_EQ(cell("ops.get.offered.mean"), rows[1].at(mean));
  const double half_width = std::stod(rows[1].at(within));
  EXPECT_NEAR(std::stod(cell("ops.get.offered.low")), sum / 3 - half_width, 1e-9 * sum);
  EXPECT_NEAR(std::stod(cell("ops.get.offered.high")), sum / 3 + half_width, 1e-9 * sum);
}

// Sweeps often have thousands of runs, each with a thousand metrics. The first 100 runs fill the
// bounded caches, which would count as memory per run.
TEST(Sweep, SweepRetainsUnder10KiBOfHeapPerFinishedRun) {
  const InFreshFolder folder{"sweep_memory"};
  const ConfigFile c = config(R"({"duration": "1ms", "replications": 200, "cluster": {"nodes": 3},
                                  "workload": {"keys": {"count": 10}}})");
  std::vector<std::size_t> allocated;
  SweepOptions options{.folder = "results", .csv = {}, .jobs = 1};
  options.progress = [&](const RunnerProgress& p) {
    if (p.done > allocated.size()) allocated.push_back(mallinfo2().uordblks);
  };
  execute_sweep(c, options);
  ASSERT_EQ(allocated.size(), 200u);
  EXPECT_LT(allocated[199], allocated[99] + std::size_t{100} * 10'240);
}

// The limit on the number of runs is checked before any sweep point is parsed or run.
TEST(Sweep, MillionPointsNeedConfirmation) {
  const InFreshFolder folder{"million"};
  std::ofstream config{"c.json"};
  config << R"({"sweep": {"grid": {"/seed": [0)";
  for (int i = 1; i < 1000; ++i) config << ", " << i;
  config << R"(], "/cluster/nodes": [1)";
  for (int i = 2; i <= 1000; ++i) config << ", " << i;
  config << "]}}}" << std::flush;
  for (const char* command : {"run", "sweep", "check"}) {
    const Spoken s = say({command, "c.json"});
    EXPECT_EQ(s.status, 2);
    EXPECT_EQ(s.err,
              "shardsim: error: c.json:1: /sweep: makes 1000000 runs; sweep fewer values, or --yes "
              "runs them\n");
  }
  EXPECT_FALSE(std::filesystem::exists("results"));
}

TEST(Sweep, AnySizeOptionLiftsTheRunCountLimit) {
  const std::string many = R"({"cluster": {"nodes": 5}, "replications": 10000,
                               "sweep": {"grid": {"/seed": [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11]}}})";
  EXPECT_THROW(config(many), UsageError);
  EXPECT_EQ(config_from_text(many, "c.json", {.set = {}, .seed = {}, .any_size = true}, built_in())
                .runs(),
            110'000U);
}

TEST(Sweep, RefusesOptionsThatContradictEachOther) {
  const InFreshFolder folder{"contradictions"};
  std::ofstream{"c.json"} << R"({ "duration": "10ms", "cluster": { "nodes": 5 } })";
  const auto wrong = [](std::vector<std::string> options) {
    options.insert(options.begin(), {"sweep", "c.json", "--over", "cluster.nodes=3,4"});
    const Spoken s = say(options);
    EXPECT_EQ(s.status, 2);
    return s.err;
  };
  EXPECT_EQ(wrong({"--over", "/cluster/nodes=5"}),
            "shardsim: error: --over /cluster/nodes=5: the setting is already swept; give all "
            "values in one list\n");
  for (const char* option : {"--shard=1/2", "--fresh", "--csv=tables"}) {
    EXPECT_EQ(wrong({"--merge", option}),
              "shardsim: error: --merge runs nothing, so it can't be combined with --shard, "
              "--fresh or --csv\n");
  }
  EXPECT_EQ(wrong({"--shard", "3/2"}),
            "shardsim: error: --shard 3/2: must be I/N, such as 2/8 for the second of "
            "eight\n");
}

TEST(Sweep, ShardedSweepMergesToTheSameIndexAsASingleProcess) {
  const InFreshFolder folder{"shards"};
  std::ofstream{"c.json"} << R"({ "name": "c", "duration": "50ms", "cluster": { "nodes": 5 },
    "sweep": { "grid": { "/seed": [1, 2, 3], "/cluster/nodes": [4, 5] } } })";
  const auto part = [](const char* shard) {
    return say({"sweep", "c.json", "--shard", shard, "--out", "shared"});
  };
  EXPECT_EQ(part("2/4").out,
            "Part 2 of 4: 2 of 6 runs, in shared. When all parts have finished, the same\n"
            "command with --merge instead of --shard writes the index and the summary.\n");
  EXPECT_EQ(part("1/4").status, 0);
  EXPECT_EQ(part("3/4").status, 0);
  // Shard 4 of the sweep has not run, and one result file is truncated.
  const std::string cut = "shared/001_seed-1_nodes-5.json";
  std::filesystem::resize_file(cut, std::filesystem::file_size(cut) / 2);
  const auto merge = [] { return say({"sweep", "c.json", "--merge", "--out", "shared"}); };
  EXPECT_EQ(merge().err,
            "shardsim: error: shared: 2 of 6 results are missing or incomplete: "
            "001_seed-1_nodes-5.json, 003_seed-2_nodes-5.json; rerun the same jobs, or this "
            "command without --merge, to run only these\n");
  EXPECT_FALSE(std::filesystem::exists("shared/index.csv"));
  EXPECT_EQ(part("4/4").status, 0);
  EXPECT_EQ(merge().status, 1);
  EXPECT_EQ(part("2/4").status, 0);
  const Spoken all = merge();
  EXPECT_EQ(all.status, 0) << all.err;
  EXPECT_NE(all.out.find("6 of 6 runs were cached"), std::string::npos) << all.out;
  // The index is bit-identical to that of a single machine.
  EXPECT_EQ(say({"sweep", "c.json", "--out", "alone"}).status, 0);
  EXPECT_EQ(read_entire_file("shared/index.csv"), read_entire_file("alone/index.csv"));
  EXPECT_EQ(part("5/4").err,
            "shardsim: error: --shard 5/4: must be I/N, such as 2/8 for the second of "
            "eight\n");
}

// The result folder alone reproduces a sweep, without its config file.
TEST(Sweep, RerunsFromItsResultFolder) {
  const InFreshFolder folder{"again"};
  std::filesystem::create_directory("from");
  std::ofstream{"from/t.csv"} << "time,key\n1,a\n2,b\n3,a\n";
  std::ofstream{"from/c.json"} << R"({ "name": "c", "duration": "50ms", "cluster": { "nodes": 5 },
    "workload": { "trace": { "file": "t.csv", "columns": { "time": "time", "key": "key" } } } })";
  const Spoken first = say({"sweep", "from/c.json", "--over", "/cluster/nodes=4,5", "--out", "r"});
  ASSERT_EQ(first.status, 0) << first.err;
  std::filesystem::remove("from/c.json");
  const Spoken again = say({"sweep", "r"});
  EXPECT_EQ(again.status, 0) << again.err;
  EXPECT_TRUE(again.out.ends_with("2 of 2 results are the same as in r\n")) << again.out;
  EXPECT_EQ(read_entire_file("r/index.csv"), read_entire_file("r_again/index.csv"));
  std::ofstream{"from/t.csv"} << "time,key\n1,a\n2,a\n3,a\n";
  const Spoken other = say({"sweep", "r"});
  EXPECT_EQ(other.status, 1) << other.err;
  EXPECT_NE(other.out.find("0 of 2 results are the same as in r; 000_nodes-4.json: the metrics"),
            std::string::npos)
      << other.out;
}

// Each parse of a config creates one workload factory.
TEST(Sweep, ParsesEachPointsConfigOnceForAllReplications) {
  const InFreshFolder folder{"read_once"};
  static std::size_t readings;
  Registries counting = built_in();
  counting.make_workload = [] {
    ++readings;
    return built_in().make_workload();
  };
  const ConfigFile config = config_from_text(
      R"({ "duration": "200ms", "workload": { "arrivals": { "rate": "2k/s" } }, "replications": 5 })",
      "c.json", {}, counting);
  readings = 0;
  const SweepResult sweep = execute_sweep(config, {.folder = "results", .jobs = 1});
  EXPECT_EQ(readings, 3U);  // for the five runs, the summary's setup, and the settings' roles
  ASSERT_EQ(sweep.runs.size(), 5U);
  for (std::size_t i = 0; i < sweep.runs.size(); ++i) {
    Scenario alone = config.scenario(i);
    const Result expected = run_point(alone, {});
    const std::string result = read_entire_file("results/" + sweep.runs[i].file);
    EXPECT_EQ(member_text(result, "metrics"), expected.metrics.text()) << i;
    EXPECT_EQ(sweep.runs[i].config_hash, expected.config_hash) << i;
  }
}

}  // namespace
}  // namespace shardsim
