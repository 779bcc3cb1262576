// Goal: a config has the same demand and limits with and without an empty challenge. Method: four
// one-core nodes serve uniform gets of 1 ms, so at most 4,000/s. The margins allow for the busiest
// node's share of a few thousand requests. The seed is fixed, so there are no false positives.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "sim/tools/runs/trials.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

using Arguments = std::vector<std::string>;

void write_config() {
  std::ofstream{"c.json"} << R"({
    "cluster": { "nodes": 4, "topology": { "zones": 1 }, "node": { "cores": 1,
                 "service": { "coordinate": "0s", "get": "1ms", "read_kib": "0s" } } },
    "store": { "placement": { "strategy": "modulo" }, "replication": { "replicas": 1 } },
    "workload": { "arrivals": { "rate": "1k/s" }, "mix": { "get": 1 }, "value_size": 10,
                  "keys": { "count": "40k", "distribution": "uniform" } } })";
}

/// The parameter says whether the config has an empty challenge.
class EmptyChallenge : public testing::TestWithParam<bool> {
 protected:
  EmptyChallenge() { write_config(); }

  static nlohmann::json json_of(const char* command, Arguments options, int status = 0) {
    options.insert(options.begin(), {command, "c.json", "--json"});
    if (GetParam()) options.emplace_back(R"(--set=challenges={"normal": {}})");
    const Spoken said = say(options);
    EXPECT_EQ(said.status, status) << said.err;
    return nlohmann::json::parse(said.out);
  }

  static double demand_with(const Arguments& options) {
    const nlohmann::json run = json_of("run", options);
    return GetParam() ? run["scorecards"][0]["designs"][0]["cells"][0]["demand"]
                      : run["demand"]["peak"];
  }

  static nlohmann::json capacity_with(const Arguments& options, int status = 0) {
    return json_of("capacity", options, status)["strategies"][0];
  }

  const InFreshFolder folder_{"one_judge"};
};

constexpr const char* kPauses = R"(--set=cluster.node.pauses={"every": "20ms", "length": "10ms"})";

TEST_P(EmptyChallenge, PausesRaiseTheDemandBelowAndAboveSaturation) {
  for (const double load : {0.25, 1.5}) {
    const std::string rate = fmt::format("--set=rate={}", 4000 * load);
    EXPECT_NEAR(demand_with({rate}), load, 0.1 * load);
    EXPECT_NEAR(demand_with({rate, kPauses}), 2 * load, 0.2 * load);
  }
}

TEST_P(EmptyChallenge, MaxThroughputIsThatOfTheDailyPeak) {
  const auto found = capacity_with({"--set=workload.arrivals.process=diurnal",
                                    "--set=workload.arrivals.amplitude=0.6",
                                    "--set=workload.arrivals.period=24h"});
  EXPECT_NEAR(found["rate_per_s"]["value"], 0.95 * 4000 / 1.6, 0.06 * 4000 / 1.6);
}

TEST_P(EmptyChallenge, NoRateHoldsWithoutTheOnlyReplica) {
  const auto found = capacity_with({R"(--set=events=[{"at": "0s", "crash": [0]}])"}, 3);
  EXPECT_TRUE(found["rate_per_s"]["value"].is_null()) << found;
  // The other three nodes still serve their own keys.
  EXPECT_NEAR(found["rate_of_other_checks_per_s"], 0.95 * 4000, 0.1 * 4000);
}

TEST_P(EmptyChallenge, SpareNodeLowersMaxThroughputByItsShare) {
  const auto found =
      capacity_with({"--spare=1", "--set=replicas=4", "--set=store.replication.read_quorum=1",
                     "--set=store.replication.read_from=quorum"});
  EXPECT_NEAR(found["rate_per_s"]["value"], 0.95 * 3000, 0.1 * 3000);
}

INSTANTIATE_TEST_SUITE_P(Both, EmptyChallenge, testing::Bool());

TEST(FurtherTrials, AreSimulatedOnceUnlessTheirFileIsDamaged) {
  const InFreshFolder folder{"further_trials"};
  write_config();
  const auto scorecards = [] {
    const Spoken said =
        say({"run", "c.json", "--json", "-o", "out", R"(--set=challenges={"normal": {}})"});
    return nlohmann::json::parse(said.out).at("scorecards");
  };
  const std::filesystem::path file = std::filesystem::path{"out"} / Trials::kFileName;
  const nlohmann::json first = scorecards();
  const auto written = std::filesystem::last_write_time(file);
  EXPECT_EQ(scorecards(), first);
  EXPECT_EQ(std::filesystem::last_write_time(file), written) << "a new trial rewrites the file";

  const std::string stored = read_entire_file(file);
  std::ofstream{file} << stored.substr(0, stored.size() / 2);
  EXPECT_EQ(scorecards(), first);
  EXPECT_EQ(read_entire_file(file), stored);
}

TEST(FurtherTrials, OfASweepGiveTheSameIntervalsWhenTheyAreRead) {
  const InFreshFolder folder{"further_trials_of_sweep"};
  write_config();
  const auto points = [] {
    EXPECT_EQ(say({"run", "c.json", "-o", "out", "--set=rate=3k", "--over=strategy=modulo,ring",
                   "--rank-by=hotspot.node.max"})
                  .status,
              0);
    return read_entire_file("out/points.csv");
  };
  const std::string first = points();
  const std::filesystem::path file = std::filesystem::path{"out"} / Trials::kFileName;
  const auto written = std::filesystem::last_write_time(file);
  EXPECT_EQ(points(), first);
  EXPECT_EQ(std::filesystem::last_write_time(file), written) << "a new trial rewrites the file";
}

}  // namespace
}  // namespace shardsim
