// Goal: long commands announce their time, a single run is sampled by default, and a sweep starts
// with its most expensive point. Method: the announced configs are long on any machine, and are
// only estimated. Sampling is tested with a low threshold.
#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <nlohmann/json.hpp>
#include <sstream>
#include <string>
#include <vector>

#include "sim/tools/runs/result_folder.h"
#include "sim/tools/runs/run_length.h"
#include "sim/tools/runs/runner.h"
#include "sim/tools/search/advise.h"
#include "sim/tools/search/breakeven.h"
#include "sim/tools/search/capacity.h"
#include "sim/tools/sweep/command_cost.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

ConfigFile config_of_settings(const std::string& settings) {
  return config_from_text("{" + settings + "}", "c.json", {}, built_in());
}

const std::string kMinuteOfLoad =
    R"("cluster": {"nodes": 3}, "store": {"replication": {"replicas": 1}},
    "workload": {"arrivals": {"rate": "2k/s"}, "keys": {"count": 1000}, "mix": {"get": 1}})";

/// Returns the notes on a long run.
std::string choose_sampling_at_low_threshold(ConfigFile& config) {
  std::vector<RunEstimate> estimates;
  std::string notes;
  for (const auto& w :
       choose_sampling_and_warn(config, estimates, PilotGoal::estimate_cost, 100'000)) {
    if (w.kind == Problem::Kind::long_run) notes += w.text();
  }
  return notes;
}

TEST(DefaultSampling, CoversEveryIntervalAndRerunsIdentically) {
  const InFreshFolder folder{"default_sampling"};
  ConfigFile config = config_of_settings(kMinuteOfLoad);
  choose_sampling_at_low_threshold(config);
  Runner{{}}.run(config, {.file = "r.json"});
  const auto result = nlohmann::json::parse(std::ifstream{"r.json"});
  EXPECT_EQ(result.at("config").at("sample_above"), 100'000);
  EXPECT_LT(result.at("sampling").at("simulated_s"), 20);
  // Four standard errors of 20,000 sampled Poisson arrivals: one seed in 10,000 fails.
  EXPECT_NEAR(result["metrics"]["requests"]["offered"].get<double>(), 120'000, 3400) << "seed 1";
  const auto& p99 = result.at("metrics").at("timeline").at("p99_us");
  EXPECT_GE(p99.size(), 20u);
  for (const auto& value : p99) EXPECT_TRUE(value.is_number()) << p99;
  const Spoken again = say({"run", "r.json"});
  EXPECT_EQ(again.status, 0) << again.out << again.err;
  EXPECT_FALSE(load_config("r.json", {.set = {"duration=2min"}, .seed = {}}, built_in())
                   .first->sample_above);
}

TEST(DefaultSampling, LeavesConfigsAloneThatAskForMoreThanSamplesKnow) {
  for (const char* setting :
       {R"("detail": "auto")", R"("objective": ["/metrics/replication/stale_fraction < 0.1"])",
        R"("expect": [{"metric": "p99", "at_most": 1e6}])", R"("replications": 2)",
        R"("metrics": {"interval": "1s"})", R"("challenge": {"window": "60s"})"}) {
    ConfigFile config = config_of_settings(kMinuteOfLoad + "," + setting);
    choose_sampling_at_low_threshold(config);
    EXPECT_FALSE(config.scenario(0).sample_above) << setting;
  }
}

TEST(DefaultSampling, AppliesWithADurationAnSloOrATimeline) {
  for (
      const char* setting :
      {R"("duration": "50s")", R"("objective": ["p99 < 1s"])",
       R"("timeline": ["40s: crash node 1 for 10s"], "sweep": {"grid": {"/cluster/nodes": [3, 4]}})"}) {
    ConfigFile config = config_of_settings(kMinuteOfLoad + "," + setting);
    choose_sampling_at_low_threshold(config);
    EXPECT_TRUE(config.scenario(config.points.size() - 1).sample_above) << setting;
  }
}

TEST(DefaultSampling, CostOfATimelineFollowsItsChanges) {
  const Scenario scenario = config_of_settings(R"("sample_above": "25M", "duration": "80s",
      "workload": {"arrivals": {"rate": "5M/s"}, "keys": {"count": 1000, "flash": [{"at": "60s", "share": 0.1}]}},
      "events": [{"at": "10s", "crash": [0], "for": "20s"}, {"at": "40s", "add_nodes": 1}])")
                                .scenario(0);
  const auto workload = build_scenario_workload(scenario);
  const FullRunCost full{.events = 2e9, .requests = 4e8};
  const SamplePlan plan = plan_samples(scenario, *workload, full, kFirstPassSamples);
  for (const Duration at : {10s, 30s, 40s, 60s}) {
    EXPECT_TRUE(std::ranges::contains(plan.changes, kStart + at,
                                      [](const PlannedChange& c) { return c.span.from; }));
  }
  EXPECT_LT(estimated_events_in_samples(*workload, full, plan), full.events * 6 / 80);
}

// 15,000 requests take 7.5 s.
TEST(DefaultSampling, NamesASufficientDurationWhereItIsImpossible) {
  ConfigFile config =
      config_of_settings(kMinuteOfLoad + R"(, "clients": {"hedge": {"cancel": true}})");
  const std::string note = choose_sampling_at_low_threshold(config);
  EXPECT_NE(note.find("--set duration=8s"), std::string::npos) << note;
  EXPECT_FALSE(config.first->sample_above);
}

TEST(Announcement, IsPrintedOnlyForLongCommands) {
  const auto said = [](double wall_s, bool quiet) {
    std::ostringstream err;
    const Terminal t{.out = err, .err = err, .err_is_terminal = true};
    ProgressBar{t, quiet}.expect({.wall_s = wall_s, .cores = 2, .faster = "less"});
    return err.str();
  };
  EXPECT_EQ(said(12, false),
            "shardsim: note: this takes about 12s on 2 cores; it is faster with less\n");
  EXPECT_EQ(said(12, true), "");
  EXPECT_EQ(said(9, false), "");
}

TEST(Announcement, ExtrapolatesTheProgressOfUnpredictedWork) {
  EXPECT_EQ(ProgressBar::overrun({}, 0.125, 2).value().wall_s, 16);
  EXPECT_FALSE(ProgressBar::overrun({}, 0.01, 1));
  EXPECT_FALSE(ProgressBar::overrun({}, 0.5, 2));
  EXPECT_FALSE(ProgressBar::overrun({.wall_s = 8}, 0.125, 2));
}

// With an event in the config, each run of a search simulates the whole day.
TEST(ExpectedTimes, AreLongForEveryCommandOnALongRun) {
  const ConfigFile config =
      config_of_settings(kMinuteOfLoad + R"(, "duration": "24h", "detail": "all",
      "events": [{"at": "1h", "crash": [0], "for": "1s"}])");
  const auto load = [&](const std::string&) { return ConfigFile{config}; };
  for (const ExpectedTime& time :
       {sweep_cost(config, quick_estimates(config), {}).time, capacity_time(config, {}),
        advise_time(config, {}), why_time(config, 1),
        breakeven_time(load, {.setting = "/seed", .from = 1, .to = 9, .metric = {}}, false)}) {
    EXPECT_TRUE(time.is_long()) << time.text() << " " << time.faster;
    EXPECT_NE(time.faster.find("--"), std::string::npos);
  }
}

TEST(ExpectedTimes, NeedOnePilotRunPerDesign) {
  ConfigFile config = config_of_settings(kMinuteOfLoad + R"(, "challenge": {"min_requests": 0},
      "designs": {"ring": {}, "jump": {"strategy": "jump"}},
      "challenges": {"surge": {"rate_factor": 2}})");
  std::vector<RunEstimate> of_run;
  choose_sampling_and_warn(config, of_run, PilotGoal::detect_saturation);
  for (const std::vector<RunEstimate>& cells : {of_run, quick_estimates(config)}) {
    ASSERT_EQ(cells.size(), 4u);
    EXPECT_EQ(cells[0].pilot.demand, cells[1].pilot.demand);
    EXPECT_NE(cells[1].pilot.demand, cells[2].pilot.demand);
    EXPECT_NEAR(cells[1].requests, 2 * cells[0].requests, 1);
  }
}

// A scan sends two messages to each of 30 nodes, and a get to at most three.
TEST(ExpectedTimes, CountTheExpensiveRequestsOfAChallenge) {
  const ConfigFile config = config_of_settings(R"("cluster": {"nodes": 30},
      "workload": {"arrivals": {"rate": 500}, "keys": {"count": 1000}, "mix": {"get": 1}},
      "challenge": {"at": "100ms", "adapt": "0s", "window": "400ms", "min_requests": 0},
      "challenges": {"scans": {"workload": {"extra": [{"operation": "scan", "share": 1}]}}})");
  const auto events =
      static_cast<double>(run_scenario(config.scenario(1), {.chance = false}).events);
  EXPECT_NEAR(quick_estimates(config).at(1).events / events, 1, 0.3);
}

TEST(ExpectedTimes, OfAdviceAreARangeOnlyIfItHasToTryChanges) {
  const auto time_at = [](const std::string& rate) {
    return advise_time(config_of_settings(R"("cluster": {"nodes": 3}, "duration": "20ms",
        "workload": {"arrivals": {"rate": )" +
                                          rate + "}}"),
                       {});
  };
  EXPECT_EQ(time_at("2000").max_wall_s, 0);
  const ExpectedTime overloaded = time_at("100000");
  EXPECT_GT(overloaded.max_wall_s, overloaded.wall_s);
}

TEST(ExpectedTimes, NameTheWindowOfASingleChallenge) {
  for (const char* setting :
       {R"("challenge": {"window": "1s"})", R"("challenges": {"normal": {}})"}) {
    const std::string faster = sweep_cost(config_of_settings(setting), {}, {}).time.faster;
    EXPECT_NE(faster.find("challenge.window"), std::string::npos) << faster;
  }
}

const std::string kThreeLengths = kMinuteOfLoad + R"(, "rank_by": "p99", "replications": 2,
    "sweep": {"grid": {"/duration": ["100ms", "300ms", "200ms"]}})";

/// Leaves the current folder as an interrupted sweep would.
void store_runs(const ConfigFile& config, const std::vector<std::size_t>& runs) {
  ResultFolder owner{".", config, {}};
  Runner{{}}.run(config, runs, {.folder = ".", .owner = &owner});
}

TEST(ExpectedTimes, OmitStoredRuns) {
  const InFreshFolder folder{"stored_cost"};
  const ConfigFile config = config_of_settings(kThreeLengths);
  const std::vector<RunEstimate> estimates(3, {.takes_s = 1000});
  const SweepShape shape{.options = {.folder = ".", .jobs = 1}};
  EXPECT_NEAR(sweep_cost(config, estimates, shape).time.wall_s, 6000, 100);
  store_runs(config, {0, 3});
  EXPECT_NEAR(sweep_cost(config, estimates, shape).time.wall_s, 4000, 100);
}

TEST(ExpectedTimes, IncludeTheChallengesThatAnInterruptedSweepHasLeft) {
  const InFreshFolder folder{"interrupted_cost"};
  const ConfigFile config = config_of_settings(kMinuteOfLoad + R"(,
      "challenge": {"at": "10ms", "adapt": "0s", "window": "50ms", "min_requests": 0},
      "challenges": {"surge": {"rate_factor": 2}})");
  const std::vector<RunEstimate> estimates(2, {.takes_s = 1000});
  store_runs(config, {0});
  EXPECT_NEAR(sweep_cost(config, estimates, {.options = {.folder = ".", .jobs = 1}}).time.wall_s,
              1000, 100);
}

TEST(SweepOrder, MostExpensivePointStartsFirstAndRecordsKeepTheirOrder) {
  const InFreshFolder folder{"sweep_order"};
  const ConfigFile config = config_of_settings(kThreeLengths);
  const std::vector<RunEstimate> estimates{
      {.reference_s = 1}, {.reference_s = 3}, {.reference_s = 2}};
  const std::vector<std::size_t> runs{0, 1, 2, 3, 4, 5};
  ResultFolder results{".", config, {}};
  const ResultStore store{
      .folder = ".", .owner = &results, .point_costs = sweep_cost(config, estimates, {}).points};
  EXPECT_EQ(starting_order(config, runs, store, 2), (std::vector<std::size_t>{2, 4, 0, 3, 5, 1}));
  EXPECT_EQ(starting_order(config, runs, store, 1), runs);
  const std::vector<RunRecord> records = Runner{{.jobs = 2}}.run(config, runs, store);
  for (std::size_t run = 0; run < records.size(); ++run) {
    EXPECT_EQ(records[run].point, config.points[run].values);
    EXPECT_EQ(records[run].seed, config.points[run].seed);
  }
}

}  // namespace
}  // namespace shardsim
