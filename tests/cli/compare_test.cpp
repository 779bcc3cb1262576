// Goal: `compare` reports all that differs between two results or sweeps, and nothing else, and it
// can fail a build pipeline.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <regex>
#include <string>

#include "sim/engine/distribution.h"
#include "sim/engine/random.h"
#include "sim/records/whole_file.h"
#include "sim/scenario/version.h"
#include "sim/tools/output/comparison.h"
#include "sim/tools/results/metric_labels.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

class Compare : public testing::Test {
 protected:
  Compare() : folder_(testing::UnitTest::GetInstance()->current_test_info()->name()) {
    std::ofstream{"c.json"} << R"({ "name": "c", "duration": "1s", "cluster": { "nodes": 6 },
      "workload": { "arrivals": { "rate": "2k/s" }, "keys": { "count": 1000 } } })";
  }
  static void run(const std::string& out, const std::string& set, const char* command = "run") {
    const Spoken s = say({command, "c.json", "-q", "--out", out, "--set", set});
    ASSERT_EQ(s.status, 0) << s.err;
  }
  InFreshFolder folder_;
};

TEST_F(Compare, ListsChangedSettingsAndMetrics) {
  run("a.json", "cluster.node.servers=2");
  run("b.json", "cluster.network.cross_zone=5ms");
  const Spoken s = say({"compare", "a.json", "b.json"});
  EXPECT_EQ(s.status, 0) << s.err;
  EXPECT_NE(s.out.find("/cluster/node/servers: 2, then "), std::string::npos) << s.out;
  EXPECT_NE(s.out.find("get p99"), std::string::npos) << s.out;
  run("c_out.json", R"(events=[{"at": "0s", "slow": [3], "factor": 4}])");
  const std::string event = say({"compare", "a.json", "c_out.json"}).out;
  EXPECT_NE(event.find("/events: nothing, then\n  {\"at\":"), std::string::npos) << event;
  const Spoken same = say({"compare", "a.json", "a.json", "-q"});
  EXPECT_EQ(same.out, "No significant difference\n");
}

TEST_F(Compare, ReportsADifferentProgramVersion) {
  run("a.json", "cluster.nodes=6");
  std::string text = read_entire_file("a.json");
  const std::string version = fmt::format("\"shardsim\": \"{}\"", kVersion);
  ASSERT_NE(text.find(version), std::string::npos);
  std::ofstream{"b.json"} << text.replace(text.find(version), version.size(),
                                          "\"shardsim\": \"9.9\"");
  const std::string output = say({"compare", "a.json", "b.json"}).out;
  EXPECT_NE(output.find(fmt::format("shardsim version: {0}, model {1}, then 9.9, model {1}",
                                    kVersion, kModelVersion)),
            std::string::npos)
      << output;
}

TEST_F(Compare, FailIfOptionExitsWith3OnlyIfChangeExceedsTheLimit) {
  run("a.json", "cluster.network.cross_zone=500us");
  run("b.json", "cluster.network.cross_zone=1ms");
  const auto status = [](const char* limit) {
    return say({"compare", "a.json", "b.json", "-q", "--fail-if", limit}).status;
  };
  EXPECT_EQ(status("ops.get.p99 > +5%"), 3);
  EXPECT_EQ(status("ops.get.p99 > +500%"), 0);
  EXPECT_EQ(status("ops.get.p99 < -5%"), 0);
  EXPECT_EQ(status("failed > +5%"), 0);
}

TEST_F(Compare, CsvHasTheChangeAsANumber) {
  run("a.json", "cluster.network.cross_zone=500us");
  run("b.json", "cluster.network.cross_zone=5ms");
  const std::string csv = say({"compare", "a.json", "b.json", "--format", "csv"}).out;
  EXPECT_TRUE(csv.starts_with("metric,at,before,after,change_fraction,significant")) << csv;
  std::smatch row;
  ASSERT_TRUE(std::regex_search(
      csv, row, std::regex{R"(\nops\.get\.latency_us\.p50,,([\d.]+),([\d.]+),([\d.]+),0)"}))
      << csv;
  EXPECT_NEAR(std::stod(row[3]), std::stod(row[2]) / std::stod(row[1]) - 1, 1e-9);
  EXPECT_GT(std::stod(row[3]), 5);
  const std::string screen = say({"compare", "a.json", "b.json"}).out;
  EXPECT_NE(screen.find("  imbalance "), std::string::npos) << screen;
}

TEST_F(Compare, DifferenceBetweenTwoSeedsOfOneConfigIsNeverSignificant) {
  for (const SystemKind* system : built_in().systems) {
    if (system->operations.empty()) continue;
    // Three seconds have no batch means, and twenty have.
    for (const char* duration : {"3s", "20s"}) {
      std::ofstream{"c.json"} << nlohmann::json{{"system", system->name},
                                                {"duration", duration},
                                                {"workload", {{"arrivals", {{"rate", 100}}}}}};
      run("a.json", "seed=1");
      run("b.json", "seed=2");
      const auto output = nlohmann::json::parse(say({"compare", "a.json", "b.json", "--json"}).out);
      EXPECT_FALSE(output["changes"].empty());
      for (const auto& change : output["changes"]) EXPECT_FALSE(change["differs"]) << change;
    }
  }
}

TEST_F(Compare, LongRunsUnderOneSeedCanDifferSignificantly) {
  std::ofstream{"c.json"}
      << R"({ "duration": "20s", "workload": { "arrivals": { "rate": 500 } } })";
  run("a.json", "cluster.network.cross_zone=500us");
  run("b.json", "cluster.network.cross_zone=5ms");
  const std::string screen = say({"compare", "a.json", "b.json"}).out;
  EXPECT_NE(screen.find("\nLargest of "), std::string::npos) << screen;
}

TEST_F(Compare, FailIfUsesTheErrorRateWhereThePercentileIsUnbounded) {
  // With RF 3 on 6 nodes, 2 crashes leave 4 of the 20 replica sets without a quorum, and 3
  // leave 10.
  run("a.json", R"(events=[{"at": "0s", "crash": [0, 1]}])");
  run("b.json", R"(events=[{"at": "0s", "crash": [0, 1, 2]}])");
  const auto said = [](const char* before, const char* after) {
    return say({"compare", before, after, "-q", "--fail-if", "ops.get.p99 > +5%"});
  };
  const Spoken worse = said("a.json", "b.json");
  EXPECT_EQ(worse.status, 3);
  const std::string errors = metric_label("/metrics/ops/get/error_fraction");
  EXPECT_TRUE(worse.out.starts_with("Failed: ops.get.p99 > +5%: " + errors + " ")) << worse.out;
  EXPECT_EQ(said("a.json", "a.json").status, 0);
  EXPECT_EQ(said("b.json", "a.json").status, 0);
}

// `run` chooses the number of seeds, so two results seldom have the same number.
TEST_F(Compare, PairsTheCommonSeedsOfResultsWithUnequalSeedCounts) {
  run("a", "replications=3");
  std::ofstream{"c.json"} << R"({ "name": "c", "duration": "1s", "cluster": { "nodes": 6,
      "network": { "cross_zone": "5ms" } }, "replications": 5,
      "workload": { "arrivals": { "rate": "2k/s" }, "keys": { "count": 1000 } } })";
  run("b", "cluster.nodes=6");
  const Spoken s = say({"compare", "a", "b", "--fail-if", "ops.get.p99 > +5%"});
  EXPECT_EQ(s.status, 3);
  EXPECT_NE(s.out.find("3 in a, 5 in b; the 3 common seeds are paired"), std::string::npos)
      << s.out;
  EXPECT_EQ(s.out.find("No significant difference"), std::string::npos) << s.out;
}

int status_of_gate(const char* before, const char* after, const char* limit) {
  return say({"compare", before, after, "-q", "--force", "--fail-if", limit}).status;
}

TEST_F(Compare, FailIfIsUndecidedForAMetricWithoutAValueInBothResults) {
  run("a.json", "seed=1");
  EXPECT_EQ(status_of_gate("a.json", "a.json", "hotspot.max_throughput_per_s < -5%"), 4);
  EXPECT_EQ(status_of_gate("a.json", "a.json", "hotspot.no_such_metric < -5%"), 2);
}

TEST_F(Compare, FailIfIsUndecidedIfSingleRunsWithDifferentSeedsHappenToAgree) {
  run("a.json", "seed=1");
  run("b.json", "seed=2");
  const auto median = [](const char* file) {
    return nlohmann::json::parse(
        read_entire_file(file))["metrics"]["requests"]["latency_us"]["p50"];
  };
  ASSERT_EQ(median("a.json"), median("b.json"));
  EXPECT_EQ(status_of_gate("a.json", "b.json", "p50 > +0.1%"), 4);
}

TEST_F(Compare, FailIfIsUndecidedForSingleRunsWithDifferentSeeds) {
  run("a.json", "seed=1");
  run("b.json", "seed=2");
  for (const char* limit : {"hotspot.node.max_over_mean > -50%", "p99 > +500%"}) {
    const Spoken s = say({"compare", "a.json", "b.json", "--json", "--fail-if", limit});
    EXPECT_EQ(s.status, 4) << limit;
    EXPECT_EQ(nlohmann::json::parse(s.out)["undecided"].size(), 1u) << limit;
  }
  EXPECT_EQ(status_of_gate("a.json", "b.json", "errors > +5%"), 0) << "neither has any";
}

TEST_F(Compare, FailIfComparesSingleRunsWithOneSeedByValue) {
  run("a.json", "cluster.nodes=6");
  run("b.json", "cluster.nodes=24");
  EXPECT_EQ(status_of_gate("a.json", "b.json", "imbalance > +5%"), 3);
  EXPECT_EQ(status_of_gate("b.json", "a.json", "imbalance > +5%"), 0);
  EXPECT_EQ(status_of_gate("a.json", "a.json", "p99 > +5%"), 0);
  EXPECT_EQ(status_of_gate("a.json", "a.json", "p99 > -5%"), 3) << "it demands an improvement";
}

TEST_F(Compare, FailIfFailsOnANewOutageUnderAnySeeds) {
  run("a.json", "seed=1");
  ASSERT_EQ(say({"run", "c.json", "-q", "--out", "b.json", "--seed", "2", "--set",
                 R"(events=[{"at": "0s", "crash": [0, 1, 2]}])"})
                .status,
            0);
  for (const char* limit : {"failed > +5%", "errors > +5%", "p99 > +5%", "get errors > +5%"})
    EXPECT_EQ(status_of_gate("a.json", "b.json", limit), 3) << limit;
}

TEST_F(Compare, FailIfIsUndecidedWhereAResultMeasuredNothing) {
  run("a.json", "seed=1");
  run("idle.json", "rate=0.0001");
  for (const char* limit : {"errors > +5%", "p99 > +5%", "hotspot.node.mean > +5%"}) {
    EXPECT_EQ(status_of_gate("a.json", "idle.json", limit), 4) << limit;
    EXPECT_EQ(status_of_gate("idle.json", "a.json", limit), 4) << limit;
  }
  ASSERT_EQ(say({"sweep", "c.json", "-q", "--out", "wide", "--over", "nodes=6,7,8"}).status, 0);
  ASSERT_EQ(say({"sweep", "c.json", "-q", "--out", "narrow", "--over", "nodes=6,7"}).status, 0);
  EXPECT_EQ(status_of_gate("wide", "narrow", "p99 > +5%"), 4);
  EXPECT_EQ(status_of_gate("narrow", "wide", "p99 > +5%"), 0);
}

TEST_F(Compare, FailIfRefusesALimitThatIsNotANumber) {
  run("a.json", "seed=1");
  for (const char* limit : {"p99 > +nan%", "p99 > %", "p99 > +inf%", "p99 > +-5%", "p99 > 0x10%"})
    EXPECT_EQ(status_of_gate("a.json", "a.json", limit), 2) << limit;
}

TEST_F(Compare, BaselineDefaultsToFirstResultAndConfigArgumentsAreRun) {
  run("a.json", "cluster.network.cross_zone=500us");
  run("b.json", "cluster.network.cross_zone=1ms");
  const std::string all = say({"compare", "a.json", "b.json", "a.json"}).out;
  EXPECT_NE(all.find("b.json against baseline a.json"), std::string::npos) << all;
  EXPECT_NE(all.find("a.json against baseline a.json"), std::string::npos) << all;
  EXPECT_EQ(
      say({"compare", "b.json", "--baseline", "a.json", "-q", "--fail-if", "ops.get.p99 > +5%"})
          .status,
      3);
  // c.json is a config, which runs first; its result is kept.
  const Spoken ran = say({"compare", "c.json", "b.json", "--json"});
  EXPECT_EQ(ran.status, 0) << ran.err;
  EXPECT_EQ(nlohmann::json::parse(ran.out)["before"], "results/compared/1_c.json");
}

TEST_F(Compare, PairsTheRunsOfSweepsBySeed) {
  std::ofstream{"c.json"} << R"({ "name": "c", "duration": "1s", "cluster": { "nodes": 6 },
      "workload": { "arrivals": { "rate": "2k/s" }, "keys": { "count": 1000 } },
      "sweep": { "grid": { "/store/placement/strategy": ["ring", "jump"] } }, "replications": 4 })";
  run("a", "cluster.network.cross_zone=500us");
  run("b", "cluster.network.cross_zone=1ms");
  const auto output = nlohmann::json::parse(say({"compare", "a", "b", "--json"}).out);
  std::size_t slower = 0;
  for (const auto& c : output["changes"]) {
    if (c["metric"] != "/metrics/ops/get/latency_us/p50") continue;
    EXPECT_TRUE(c["differs"]);
    // Each cross-zone hop of a request takes half a millisecond more.
    EXPECT_GT(c["change"], 0.3);
    EXPECT_LT(c["within"], 0.1);
    ++slower;
  }
  EXPECT_EQ(slower, 2u);
}

TEST_F(Compare, IndistinguishableResultsShareASignificanceLetterInVerboseOutput) {
  std::ofstream{"c.json"} << R"({ "name": "c", "duration": "1s", "cluster": { "nodes": 6 },
      "workload": { "arrivals": { "rate": "2k/s" }, "keys": { "count": 1000 } },
      "sweep": { "grid": { "/store/placement/strategy": ["ring", "jump"] } }, "replications": 4 })";
  run("a", "cluster.network.cross_zone=500us");
  run("b", "cluster.network.cross_zone=1ms");
  run("c", "cluster.network.cross_zone=1ms");
  const Spoken all = say({"compare", "a", "b", "c", "--json"});
  std::size_t seen = 0;
  for (const auto& to : nlohmann::json::parse(all.out)) {
    for (const auto& change : to["changes"]) {
      if (change["metric"] != "/metrics/ops/get/latency_us/p50") continue;
      EXPECT_EQ(change["letters"], nlohmann::json::parse(R"(["a", "b"])"));
      ++seen;
    }
  }
  EXPECT_EQ(seen, 4u);
  const auto p50_row = [](const std::string& screen) {
    const std::size_t row = screen.find("get p50");
    return screen.substr(row, screen.find('\n', row) - row);
  };
  EXPECT_TRUE(p50_row(say({"compare", "a", "b", "c"}).out).ends_with("ms"));
  const std::string line = p50_row(say({"compare", "a", "b", "c", "--verbose"}).out);
  EXPECT_NE(line.find(" a  "), std::string::npos) << line;
  EXPECT_NE(line.find(" b  "), std::string::npos) << line;
  EXPECT_TRUE(line.ends_with(" b")) << line;
}

TEST_F(Compare, RejectsDifferentWorkloadsAndInvalidArguments) {
  run("a.json", "cluster.nodes=6");
  run("b.json", "workload.arrivals.rate=1k/s");
  const auto error = [](std::vector<std::string> arguments) {
    arguments.insert(arguments.begin(), "compare");
    const Spoken s = say(std::move(arguments));
    EXPECT_EQ(s.status, 2);
    return s.err;
  };
  EXPECT_EQ(error({"a.json", "b.json"}),
            "shardsim: error: a.json and b.json have different workloads "
            "(/workload/arrivals/rate: \"2k/s\", then \"1k/s\"); --force compares them anyway\n");
  EXPECT_EQ(say({"compare", "a.json", "b.json", "--force", "-q"}).status, 0);
  EXPECT_EQ(error({"a.json"}),
            "shardsim: error: compare: give at least two results, or one and --baseline\n");
  EXPECT_EQ(error({"a.json", "."}),
            "shardsim: error: .: has no summary.json, so it is not a finished sweep\n");
  EXPECT_EQ(error({"a.json", "a.json", "--fail-if", "ops.get.p99 > 5ms"}),
            "shardsim: error: --fail-if ops.get.p99 > 5ms: must be a metric, < or >, and a change, "
            "such as \"ops.get.p99 > +5%\"\n");
}

/// Pairs of sweeps with a single point whose metrics are drawn from known distributions.
class DrawnPairs : public testing::Test {
 protected:
  struct Side {
    std::uint32_t runs{};
    std::uint64_t first_seed{};  ///< equal values give both sides common seeds
    double mean{1};
    double spread{0.05};  ///< the run-to-run noise that the seed does not explain
  };
  DrawnPairs() : folder_(testing::UnitTest::GetInstance()->current_test_info()->name()) {}

  /// The number of pairs, out of 1,000, that differ significantly.
  static std::uint32_t significant_pairs(const Side& a, const Side& b) {
    std::uint32_t apart = 0;
    for (std::uint64_t pair = 0; pair < 1000; ++pair) {
      write("a", pair, 0, a);
      write("b", pair, 1, b);
      const std::vector<ComparedResult> found =
          compare_with_first({"a", "b"}, {}, false, built_in());
      apart += std::ranges::any_of(found[0].changes, &Change::differs) ? 1 : 0;
    }
    return apart;
  }

 private:
  static void write(const std::string& folder, std::uint64_t pair, std::uint32_t side,
                    const Side& drawn) {
    static const RandomStream stream{20261221, Purpose::test};
    const auto normal = [&](std::uint32_t what, std::uint64_t run) {
      return standard_normal(
          stream.bits({.request = pair, .entity = what, .attempt = static_cast<std::uint16_t>(run)})
              .a);
    };
    nlohmann::json points = nlohmann::json::array();
    for (std::uint32_t r = 0; r < drawn.runs; ++r) {
      nlohmann::json metrics;
      for (std::uint32_t m = 0; m < 4; ++m) {
        const double by_seed = 0.1 * normal(m, drawn.first_seed + r);
        const double own = drawn.spread * normal(10 + 10 * side + m, r);
        const char* percentile = m % 2 == 0 ? "p50" : "p99";
        metrics[fmt::format("/metrics/ops/{}/latency_us/{}", m < 2 ? "get" : "put", percentile)] =
            1000 * drawn.mean * std::exp(by_seed + own - drawn.spread * drawn.spread / 2);
      }
      points.push_back({{"file", "run.json"},
                        {"values", nlohmann::json::object()},
                        {"seed", 1 + drawn.first_seed + r},
                        {"metrics", metrics}});
    }
    std::filesystem::create_directory(folder);
    // Some file systems flush a file synchronously when it replaces another file.
    std::filesystem::remove(folder + "/summary.json");
    std::ofstream{folder + "/summary.json"} << nlohmann::json{{"points", points}}.dump();
    if (pair > 0) return;
    std::ofstream{folder + "/run.json"} << R"({"shardsim": "1", "config": {}, "metrics": {}})";
  }

  InFreshFolder folder_;
};

// At a significance level of 5%, over 86 false positives in 1,000 have a probability below 1e-6.
constexpr std::uint32_t kMaxFalsePositives = 86;

TEST_F(DrawnPairs, FalsePositiveRateIsAtMostTheSignificanceLevel) {
  EXPECT_LE(significant_pairs({.runs = 4}, {.runs = 6}), kMaxFalsePositives) << "the same seeds";
  EXPECT_LE(significant_pairs({.runs = 4}, {.runs = 6, .first_seed = 100}), kMaxFalsePositives)
      << "other seeds";
  EXPECT_LE(significant_pairs({.runs = 4, .spread = 0.2}, {.runs = 12, .first_seed = 100}),
            kMaxFalsePositives)
      << "other seeds and another variance";
}

// Equal and unequal seed counts use common random numbers, which removes most of the noise: the two
// counts of unpaired runs differ by 4 standard deviations (some 60) with a probability below 1e-4.
TEST_F(DrawnPairs, UnequalSeedCountsDoNotReduceStatisticalPower) {
  const std::uint32_t paired = significant_pairs({.runs = 4}, {.runs = 4, .mean = 1.1});
  EXPECT_GE(paired, 100U);
  EXPECT_GE(significant_pairs({.runs = 4}, {.runs = 6, .mean = 1.1}), paired);
  const Side other{.runs = 8, .first_seed = 100, .mean = 1.1};
  const std::uint32_t equal = significant_pairs({.runs = 8}, other);
  EXPECT_GE(equal, 100U);
  EXPECT_GE(significant_pairs({.runs = 12}, other) + 60, equal);
}

TEST_F(Compare, RejectsEditedResultsAndNamesTheInvalidValue) {
  run("a.json", "cluster.nodes=6");
  const std::string text = read_entire_file("a.json");
  const auto edited = [&](const std::string& before, const std::string& after,
                          const char* section = "") {
    std::string other = text;
    other.replace(other.find(before, other.find(section)), before.size(), after);
    std::ofstream{"b.json"} << other;
    return say({"compare", "a.json", "b.json"}).err;
  };
  EXPECT_EQ(edited("\"completed\": ", "\"completed\": 1"),
            "shardsim: error: b.json: its metrics were edited since shardsim wrote them; --force "
            "compares them anyway\n");
  EXPECT_EQ(say({"compare", "a.json", "b.json", "--force"}).status, 0);
  EXPECT_EQ(edited("\"model\": ", "\"model\": \"5\", \"no\": "),
            "shardsim: error: b.json: was edited since shardsim wrote it: /model must be a whole "
            "number\n");
  EXPECT_EQ(edited("\"interval_s\"", "\"no\"", "\"timeline\""),
            "shardsim: error: b.json: was edited since shardsim wrote it: "
            "/metrics/timeline/interval_s must be a number\n");
  EXPECT_EQ(edited("\"p99_us\": [", "\"p99_us\": [], \"no\": ["),
            "shardsim: error: b.json: was edited since shardsim wrote it: /metrics/timeline/p99_us "
            "must be a list with a value for each interval\n");
}

TEST_F(Compare, NamesTheInvalidValueOfAnEditedSummary) {
  run("a", "replications=2");
  std::filesystem::copy("a", "b");
  const auto edited = [&](const char* op, const char* pointer, const nlohmann::json& value = {}) {
    const auto change = nlohmann::json::array({{{"op", op}, {"path", pointer}, {"value", value}}});
    std::ofstream{"b/summary.json"}
        << nlohmann::json::parse(read_entire_file("a/summary.json")).patch(change);
    return say({"compare", "a", "b"}).err;
  };
  const std::string error = "shardsim: error: b/summary.json: was edited since shardsim wrote it: ";
  EXPECT_EQ(edited("remove", "/points"), error + "/points is missing\n");
  EXPECT_EQ(edited("replace", "/points/1", 7), error + "/points/1 must be an object\n");
  EXPECT_EQ(edited("remove", "/points/1/file"), error + "/points/1/file is missing\n");
  EXPECT_EQ(edited("replace", "/points/0/seed", "1"),
            error + "/points/0/seed must be a whole number\n");
  EXPECT_EQ(edited("replace", "/compared/0/metrics", "none"),
            error + "/compared/0/metrics must be an object\n");
}

}  // namespace
}  // namespace shardsim
