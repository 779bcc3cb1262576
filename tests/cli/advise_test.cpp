// Goal: `advise` finds the remedies that help most, and reports truly what they bring and cost.
// Method: the config that it writes runs again by itself, and its choice is compared with the best
// of all combinations of remedies. This file runs these without the search that is tested.
#include "sim/tools/search/advise.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <atomic>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <numeric>
#include <string>
#include <vector>

#include "sim/engine/threads.h"
#include "sim/scenario/run.h"
#include "sim/tools/search/remedies.h"
#include "sim/tools/stats/slo.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

/// A store with one copy of each key, so that the hottest key has a single node. Of 1,000 keys by
/// Zipf's law it has 13% of the requests, where one of 16 nodes has 6% on average.
std::string hot_key(const std::string& more) {
  return fmt::format(R"({{
    "name": "hot_key", "duration": "3s", "warmup": "500ms",
    "cluster": {{ "nodes": 16, "node": {{ "servers": 1, "service": {{ "get": "1ms" }} }} }},
    "store": {{ "placement": {{ "strategy": "modulo" }},
               "replication": {{ "replicas": 1, "read_quorum": 1, "write_quorum": 1 }} }},
    "workload": {{ "arrivals": {{ "rate": "6k/s" }},
                   "keys": {{ "count": 1000, "distribution": {{ "zipf": 0.99 }} }},
                   "mix": {{ "get": 0.95, "put": 0.05 }} }}{} }})",
                     more);
}

double busiest(const std::string& config) {
  const Spoken said = say({"run", config, "--json"});
  return nlohmann::json::parse(said.out)["metrics"]["hotspot"]["node"]["max"];
}

TEST(Advise, WritesAConfigThatKeepsWhatItSays) {
  const InFreshFolder folder{"advise"};
  std::ofstream{"c.json"} << hot_key(R"(, "objective": ["hotspot.node.max < 0.7"])");
  const Spoken said = say({"advise", "c.json", "--json", "--write", "better.json"});
  ASSERT_EQ(said.status, 0) << said.err;
  const auto found = nlohmann::json::parse(said.out);
  const auto& best = found["trials"][found["best"].get<std::size_t>()];
  const auto& before = found["trials"][found["as_it_is"].get<std::size_t>()];
  EXPECT_EQ(found["bottleneck"], "hot_key");
  EXPECT_GT(before["limits_used"], 1);
  EXPECT_LT(best["limits_used"], 1);
  EXPECT_EQ(before["remedies"].size(), 0u);
  EXPECT_EQ(before["kept"], 0);
  EXPECT_EQ(best["kept"], 10);
  // The remedy needs no further node.
  EXPECT_EQ(best["cost"]["node_hours"], before["cost"]["node_hours"]);

  EXPECT_GT(busiest("c.json"), 0.7);
  const double now = busiest("better.json");
  const double said_so = best["objective"]["/metrics/hotspot/node/max"];
  EXPECT_LT(now, 0.7);
  EXPECT_NEAR(now, said_so, 0.1 * said_so);
}

TEST(Advise, TakesMoreNodesOnlyWhereNothingElseHelps) {
  const InFreshFolder folder{"advise_nodes"};
  // All keys are equally popular: no node is hot, and all have too much to do.
  std::ofstream{"c.json"} << hot_key(R"(, "objective": ["hotspot.node.max < 0.7"])");
  const auto advice = [](const char* rate) {
    const Spoken said = say({"advise", "c.json", "--json", "--set", "workload.keys.count=1M",
                             "--set", "workload.keys.distribution=uniform", "--set", rate});
    EXPECT_EQ(said.status, 0) << said.err;
    return nlohmann::json::parse(said.out);
  };
  const auto busy = advice("workload.arrivals.rate=12k/s");
  EXPECT_EQ(busy["bottleneck"], "all_nodes");
  const auto& best = busy["trials"][busy["best"].get<std::size_t>()];
  EXPECT_EQ(best["remedies"], nlohmann::json::array({"24 nodes"}));
  const auto& before = busy["trials"][busy["as_it_is"].get<std::size_t>()];
  EXPECT_NEAR(best["cost"]["node_hours"].get<double>(),
              1.5 * before["cost"]["node_hours"].get<double>(), 1e-6);
  const auto idle = advice("workload.arrivals.rate=3k/s");
  EXPECT_TRUE(idle["answer"].get<std::string>().starts_with("Nothing has to be done")) << idle;
}

/// An analytics system in which one client has nine tenths of the events, so that the partition
/// that has its events is overloaded.
constexpr const char* kOneLargeClient = R"({
    "name": "clients", "system": "analytics", "duration": "4s", "warmup": "1s", "cluster": { "nodes": 12,
                 "node": { "service": { "append": { "exponential": "250us" } } } },
    "workload": { "arrivals": { "rate": "20k/s" }, "value_size": "300B",
                  "keys": { "count": "5k", "distribution": {
                    "hotspot": { "hot_keys": 0.0002, "hot_requests": 0.9 } } } },
    "sweep": { "grid": { "analytics.partition_by": ["client", "page", "w_choices"] } } })";

TEST(Advise, TriesTheValuesOfTheConfigsOwnSweep) {
  const InFreshFolder folder{"advise_sweep"};
  std::ofstream{"c.json"} << kOneLargeClient;
  const Spoken said = say({"advise", "c.json", "--json", "--seeds", "3"});
  ASSERT_EQ(said.status, 0) << said.err;
  const auto found = nlohmann::json::parse(said.out);
  const auto& best = found["trials"][found["best"].get<std::size_t>()];
  EXPECT_EQ(best["remedies"], nlohmann::json::array({"partition_by w_choices"}));
  EXPECT_EQ(found["ended"], "holds");
  // It ends there: nothing but the sweep's three values was tried.
  EXPECT_EQ(found["trials"].size(), 3u);
}

TEST(Advise, PrintsEachFindingAndThenTheBestWithGainsAndCosts) {
  const InFreshFolder folder{"advise_text"};
  std::ofstream{"c.json"} << kOneLargeClient;
  const std::string text = say({"advise", "c.json", "--seeds", "3"}).out;
  std::size_t at = 0;
  for (const char* part :
       {"clients, with client\n", "Tried\n", "  partition_by w_choices: carries ", "\nThe best\n",
        "gains: carries", "costs: ", "\nConfig: results/clients_",
        "What helps most: partition_by w_choices: "}) {
    at = text.find(part, at);
    ASSERT_NE(at, std::string::npos) << part << "\n" << text;
  }
}

TEST(Advise, SaysInTwoLinesThatNothingHasToBeDone) {
  const InFreshFolder folder{"advise_idle"};
  std::ofstream{"c.json"} << R"({ "duration": "3s", "cluster": { "nodes": 6 },
                                  "workload": { "arrivals": { "rate": "4k/s" } } })";
  const Spoken said = say({"advise", "c.json"});
  EXPECT_EQ(said.status, 0) << said.err;
  EXPECT_TRUE(said.out.starts_with("Nothing has to be done: it carries ")) << said.out;
  EXPECT_EQ(std::ranges::count(said.out, '\n'), 2) << said.out;
  EXPECT_FALSE(std::filesystem::exists("results/c_advised.json"));
}

TEST(Advise, EndsWithinItsBudgetAndSaysHowToGoOn) {
  const InFreshFolder folder{"advise_budget"};
  std::ofstream{"c.json"} << hot_key(R"(, "objective": ["hotspot.node.max < 0.001"])");
  const auto found =
      nlohmann::json::parse(say({"advise", "c.json", "--json", "--budget", "60000"}).out);
  EXPECT_EQ(found["ended"], "budget");
  EXPECT_GT(found["requests"], 30'000);
  EXPECT_LE(found["requests"], 66'000);
  const std::string text = say({"advise", "c.json", "--budget", "60000"}).out;
  EXPECT_NE(text.find("To search longer:\n  shardsim advise c.json --budget 240000\n"),
            std::string::npos)
      << text;
}

TEST(Advise, DoesNotDependOnTheNumberOfThreads) {
  const InFreshFolder folder{"advise_threads"};
  std::ofstream{"c.json"} << hot_key("");
  const std::string one = say({"advise", "c.json", "--json", "-j", "1"}).out;
  EXPECT_EQ(one, say({"advise", "c.json", "--json", "-j", "3"}).out);
}

TEST(Advise, RefusesAStudy) {
  const InFreshFolder folder{"advise_refused"};
  std::ofstream{"lab.json"} << R"({ "system": "lab" })";
  const Spoken said = say({"advise", "lab.json"});
  EXPECT_EQ(said.status, 2);
  EXPECT_EQ(said.err,
            "shardsim: error: lab.json: a study of the lab has no cluster to advise on; only "
            "configs with a \"system\" do\n");
}

using Chosen = std::vector<std::size_t>;

/// Every combination of up to three remedies that the config accepts, without the search that is
/// tested.
class Grid {
 public:
  Grid(const ConfigFile& config, const std::vector<Expectation>& objective)
      : remedies_(config), objective_(objective) {
    for (const Expectation& e : objective) metrics_.push_back(e.metric);
    std::vector<Chosen> all{{}};
    for (std::size_t i = 0; i < all.size(); ++i) {
      if (all[i].size() == 3) continue;
      for (std::size_t r = all[i].empty() ? 0 : all[i].back() + 1; r < remedies_.all().size();
           ++r) {
        all.push_back(all[i]);
        all.back().push_back(r);
      }
    }
    std::erase_if(all, [this](const Chosen& c) { return excluded(c) || !remedies_.applied(c); });
    points_ = std::move(all);
  }
  std::size_t size() const { return points_.size(); }

  /// The best combination. All run under one seed, and the first ten then under eight others.
  Chosen best() const {
    std::vector<Chosen> first = ordered(points_, {1});
    first.resize(std::min<std::size_t>(first.size(), 10));
    return ordered(first, {10, 11, 12, 13, 14, 15, 16, 17}).front();
  }
  Chosen named(const std::vector<std::string>& names) const {
    Chosen chosen;
    for (std::size_t r = 0; r < remedies_.all().size(); ++r) {
      if (std::ranges::find(names, remedies_.all()[r].name) != names.end()) chosen.push_back(r);
    }
    return chosen;
  }
  std::string name(const Chosen& chosen) const {
    std::vector<std::string> names;
    for (const std::size_t r : chosen) names.push_back(remedies_.all()[r].name);
    return fmt::format("{}", fmt::join(names, " + "));
  }
  /// How much of the limits two combinations use, under seeds that chose neither of them.
  std::vector<double> compared(const Chosen& a, const Chosen& b) const {
    std::vector<std::uint32_t> fresh(24);
    std::iota(fresh.begin(), fresh.end(), 100U);
    return used({a, b}, fresh);
  }

 private:
  std::vector<Chosen> ordered(const std::vector<Chosen>& all,
                              const std::vector<std::uint32_t>& replications) const {
    const std::vector<double> found = used(all, replications);
    std::vector<std::size_t> order(all.size());
    std::iota(order.begin(), order.end(), 0U);
    std::ranges::stable_sort(order, {}, [&](std::size_t i) { return found[i]; });
    std::vector<Chosen> first;
    for (const std::size_t i : order) first.push_back(all[i]);
    return first;
  }
  bool excluded(const Chosen& c) const {
    for (std::size_t i = 0; i < c.size(); ++i) {
      for (std::size_t j = 0; j < i; ++j) {
        if (remedies_.exclude(c[i], c[j])) return true;
      }
    }
    return false;
  }
  /// The mean over these replications of the worst part of the objective.
  std::vector<double> used(const std::vector<Chosen>& all,
                           const std::vector<std::uint32_t>& replications) const {
    std::vector<double> found(all.size());
    std::atomic<std::size_t> next{0};
    on_threads(useful_threads(0), [&](std::size_t) {
      for (std::size_t i = next++; i < all.size(); i = next++) {
        const ConfigFile config = remedies_.applied(all[i])->repeated(124);
        for (const std::uint32_t r : replications) {
          const Numbers numbers = numbers_of(run_scenario(config.scenario(r)).metrics, metrics_);
          double worst = 0;
          for (const Expectation& e : objective_) worst = std::max(worst, limit_used(e, numbers));
          found[i] += worst / static_cast<double>(replications.size());
        }
      }
    });
    return found;
  }

  Remedies remedies_;
  const std::vector<Expectation>& objective_;
  std::vector<std::string> metrics_;
  std::vector<Chosen> points_;
};

/// A ready config and the duration of its runs here, for some 20,000 requests.
struct Ready {
  const char* file;
  const char* duration;
};

/// What `advise` finds where no combination meets the objective, so that the search goes on until
/// nothing promising is left, beside the best of the grid.
struct Search {
  std::size_t runs;
  std::size_t points;  ///< of the grid
  std::uint32_t seeds;
  double chosen;  ///< how much of the limits the choice of `advise` uses
  double best;
};
Search search(const Ready& ready) {
  const ConfigFile config = load_config(
      std::string{SHARDSIM_SOURCE_DIR "/configs/"} + ready.file,
      {.set = {std::string{"duration="} + ready.duration, "warmup=200ms"}, .seed = {}}, built_in());
  const AdviseOptions options{.objective =
                                  read_objective({"hotspot.node.max < 0.001"}, "test", built_in())};
  const Advice advice = advise_on(config, options);
  const Grid grid{config, advice.objective};
  const Chosen chosen = grid.named(advice.trials[advice.best].remedies);
  const Chosen best = grid.best();
  const std::vector<double> used = grid.compared(chosen, best);
  fmt::print("{}: {} runs, the grid has {} points; {} uses {:.1f}, {} {:.1f}\n", config.name,
             advice.runs, grid.size(), grid.name(chosen), used[0], grid.name(best), used[1]);
  return {advice.runs, grid.size(), options.seeds, used[0], used[1]};
}

class AdviseSlow : public testing::TestWithParam<Ready> {};

TEST_P(AdviseSlow, IsWithinATwentiethOfTheGridsBestInATenthOfItsRuns) {
  const Search found = search(GetParam());
  EXPECT_LE(found.chosen, 1.05 * found.best);
  // The grid is as certain only if each of its points runs under as many seeds.
  EXPECT_LE(10 * found.runs, found.points * found.seeds);
}

INSTANTIATE_TEST_SUITE_P(Ready, AdviseSlow,
                         testing::Values(Ready{"kv_store/popular_keys.json", "2s"}));
}  // namespace
}  // namespace shardsim
