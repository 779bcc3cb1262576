// Goal: `advise` finds the changes that help most, and reports their effect and cost truthfully.
// Method: the config that it writes is run on its own, and its choice is compared with the best of
// an exhaustive search over all combinations of changes.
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
#include "sim/tools/results/slo.h"
#include "sim/tools/search/candidate_changes.h"
#include "tests/cli/built_in.h"
#include "tests/support/paths.h"

namespace shardsim {
namespace {

/// A store with RF 1, so that the hottest key is on a single node. Of 1,000 Zipf keys it gets 13%
/// of the requests, while each of the 16 nodes gets 6% on average.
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

double max_cpu_of(const std::string& config) {
  const Spoken said = say({"run", config, "--json"});
  return nlohmann::json::parse(said.out)["metrics"]["hotspot"]["node"]["max"];
}

TEST(Advise, WrittenConfigReproducesTheReportedResult) {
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
  // The recommended change adds no node.
  EXPECT_EQ(best["cost"]["node_hours"], before["cost"]["node_hours"]);

  EXPECT_GT(max_cpu_of("c.json"), 0.7);
  const double now = max_cpu_of("better.json");
  const double reported = best["objective"]["/metrics/hotspot/node/max"];
  EXPECT_LT(now, 0.7);
  EXPECT_NEAR(now, reported, 0.1 * reported);
}

TEST(Advise, AddsNodesOnlyIfNothingElseHelps) {
  const InFreshFolder folder{"advise_nodes"};
  // All keys are equally popular: no node is hot, and all are overloaded.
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
  EXPECT_TRUE(idle["answer"].get<std::string>().starts_with("No change needed")) << idle;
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

TEST(Advise, UsesSweptValuesOfTheConfigAsCandidateChanges) {
  const InFreshFolder folder{"advise_sweep"};
  std::ofstream{"c.json"} << kOneLargeClient;
  const Spoken said = say({"advise", "c.json", "--json", "--seeds", "3"});
  ASSERT_EQ(said.status, 0) << said.err;
  const auto found = nlohmann::json::parse(said.out);
  const auto& best = found["trials"][found["best"].get<std::size_t>()];
  EXPECT_EQ(best["remedies"], nlohmann::json::array({"partition_by w_choices"}));
  EXPECT_EQ(found["ended"], "holds");
  // The search stops after trying only the sweep's three values.
  EXPECT_EQ(found["trials"].size(), 3u);
}

TEST(Advise, PrintsSetupImprovementsTableAndRecommendationInOrder) {
  const InFreshFolder folder{"advise_text"};
  std::ofstream{"c.json"} << kOneLargeClient;
  const std::string text = say({"advise", "c.json", "--seeds", "3"}).out;
  std::size_t at = 0;
  for (const char* part :
       {"clients: analytics", "\n  Goal ", "demand < 80%", "\n  Bottleneck ",
        "\n  Tried partition_by w_choices: demand ", "\n  change ", "\n  partition_by w_choices ",
        "\n  unchanged ", "\nConfig: results/clients_",
        "\nUnchanged (client): ", "\nBest change: partition_by w_choices: ", "\nCost: ",
        "\nGoal met with partition_by w_choices: "}) {
    at = text.find(part, at);
    ASSERT_NE(at, std::string::npos) << part << "\n" << text;
  }
}

TEST(Advise, ReportsThatNoChangeIsNeededForALightlyLoadedCluster) {
  const InFreshFolder folder{"advise_idle"};
  std::ofstream{"c.json"} << R"({ "duration": "3s", "cluster": { "nodes": 6 },
                                  "workload": { "arrivals": { "rate": "4k/s" } } })";
  const Spoken said = say({"advise", "c.json", "--quiet"});
  EXPECT_EQ(said.status, 0) << said.err;
  EXPECT_TRUE(said.out.starts_with("No change needed: max throughput ")) << said.out;
  EXPECT_EQ(std::ranges::count(said.out, '\n'), 2) << said.out;
  EXPECT_FALSE(std::filesystem::exists("results/c_advised.json"));
}

/// Runs `advise` on a small overloaded store without an SLO, with a budget for a few trials.
Spoken advise_small(const std::string& more, const char* option) {
  std::ofstream{"c.json"} << fmt::format(R"({{ "duration": "200ms", "warmup": "50ms",
    "cluster": {{ "nodes": 4, "node": {{ "servers": 1, "service": {{ "get": "1ms" }} }} }}, {} }})",
                                         more);
  return say({"advise", "c.json", "--seeds", "2", "--budget", "3000", option});
}
constexpr const char* kClosedLoopClients =
    R"("workload": { "arrivals": { "process": "closed_loop", "clients": 20 } })";

TEST(Advise, ReportsThroughputForClosedLoopClients) {
  const InFreshFolder folder{"advise_closed_loop"};
  const auto found = nlohmann::json::parse(advise_small(kClosedLoopClients, "--json").out);
  EXPECT_EQ(found["goal"], "throughput");
  const std::string text = advise_small(kClosedLoopClients, "--verbose").out;
  EXPECT_NE(text.find("\nUnchanged: throughput "), std::string::npos) << text;
  EXPECT_EQ(text.find("max throughput"), std::string::npos) << text;
}

TEST(Advise, ReportsDemandInsteadOfMaxThroughputIfConfigHasFaultEvents) {
  const InFreshFolder folder{"advise_events"};
  const std::string text = advise_small(R"("workload": { "arrivals": { "rate": "1k/s" } },
    "events": [{ "at": "100ms", "slow": [1], "factor": 1.2 }])",
                                        "--verbose")
                               .out;
  EXPECT_NE(text.find(": demand "), std::string::npos) << text;
  EXPECT_EQ(text.find("max throughput"), std::string::npos) << text;
}

TEST(Advise, CsvKeepsItsHeaders) {
  const InFreshFolder folder{"advise_csv"};
  const std::string csv = advise_small(kClosedLoopClients, "--format=csv").out;
  EXPECT_TRUE(csv.starts_with("change,failed,")) << csv;
  EXPECT_NE(csv.find(",limit_fraction,worth_its_cost\n"), std::string::npos) << csv;
  EXPECT_NE(csv.find("\nunchanged,"), std::string::npos) << csv;
}

TEST(Advise, StopsAtItsBudgetAndPrintsTheCommandToContinue) {
  const InFreshFolder folder{"advise_budget"};
  std::ofstream{"c.json"} << hot_key(R"(, "objective": ["hotspot.node.max < 0.001"])");
  const auto found =
      nlohmann::json::parse(say({"advise", "c.json", "--json", "--budget", "60000"}).out);
  EXPECT_EQ(found["ended"], "budget");
  EXPECT_GT(found["requests"], 30'000);
  EXPECT_LE(found["requests"], 66'000);
  const std::string text = say({"advise", "c.json", "--budget", "60000"}).out;
  EXPECT_NE(text.find("to search longer:\n  shardsim advise c.json --budget 240000\n"),
            std::string::npos)
      << text;
}

TEST(Advise, DoesNotDependOnTheNumberOfThreads) {
  const InFreshFolder folder{"advise_threads"};
  std::ofstream{"c.json"} << hot_key("");
  // No change meets this SLO, so single changes, combinations and finalists all run in batches.
  const auto advice = [](const char* jobs) {
    return say({"advise", "c.json", "--json", "--slo", "p99 < 1ms", "--seeds", "3", "--set",
                "duration=1s", "--set", "warmup=200ms", "-j", jobs})
        .out;
  };
  const std::string one = advice("1");
  EXPECT_GT(nlohmann::json::parse(one)["runs"], 10) << "enough runs to finish out of order";
  EXPECT_EQ(one, advice("3"));
}

TEST(Advise, OffersOnlyValidChangesForEverySystemAndClusterSize) {
  for (const SystemKind* system : built_in().systems) {
    for (const int nodes : {12, 520}) {
      const ConfigFile config =
          config_from_text(fmt::format(R"({{ "system": "{}", "cluster": {{ "nodes": {} }},
                          "store": {{ "replication": {{ "replicas": 1 }} }} }})",
                                       system->name, nodes),
                           "c.json", {}, built_in());
      const CandidateChanges changes{config};
      for (std::size_t i = 0; i < changes.all().size(); ++i) {
        std::string error;
        changes.config_with_changes({i}, &error);
        EXPECT_EQ(error, "") << system->name << ", " << nodes << ": " << changes.all()[i].name;
      }
    }
  }
}

TEST(Advise, ReportsWhyAChangeIsInvalid) {
  const InFreshFolder folder{"advise"};
  // Copies would leave the nodes that are dedicated to the pinned tenant.
  std::ofstream{"c.json"} << R"({ "system": "table", "duration": "200ms", "warmup": "50ms",
    "table": { "rows": 1000, "columns": { "tenant": { "distinct": 10 }, "id": "unique" },
               "shard_key": ["tenant"], "pin": {},
               "queries": { "find": { "where": ["tenant", "id"] } } },
    "workload": { "arrivals": { "rate": "1k/s" } }, "slo": ["ops.find.p99 < 1us"] })";
  const Spoken said = say({"advise", "c.json", "--json", "--seeds", "2", "--write", "best.json"});
  const nlohmann::json rejected = nlohmann::json::parse(said.out)["rejected"];
  const auto copies = std::ranges::find_if(rejected, [](const nlohmann::json& change) {
    return change["name"] == "hot keys with 4 replicas";
  });
  ASSERT_NE(copies, rejected.end()) << said.out;
  EXPECT_NE(copies->at("reason").get<std::string>().find("pinned"), std::string::npos);
}

// With bounded loads, a query by time goes to far more partitions.
TEST(AdviseBudgetSlow, RejectsAChangeThatTakesFarMoreEventsThanItsShareOfTheBudget) {
  const InFreshFolder folder{"advise"};
  std::ofstream{"c.json"} << R"({ "system": "orders", "product": "dynamodb", "duration": "1s",
    "warmup": "100ms", "cluster": { "nodes": 4, "node": { "cores": 2 } },
    "workload": { "arrivals": { "rate": "3k/s" } }, "slo": ["p99 < 1us"] })";
  const Spoken said = say(
      {"advise", "c.json", "--json", "--seeds", "2", "--budget", "60000", "--write", "best.json"});
  const nlohmann::json rejected = nlohmann::json::parse(said.out)["rejected"];
  ASSERT_FALSE(rejected.empty()) << said.out;
  EXPECT_EQ(rejected[0]["name"], "bounded loads");
  EXPECT_NE(rejected[0]["reason"].get<std::string>().find("--budget"), std::string::npos);
}

TEST(Advise, RejectsLabStudyConfig) {
  const InFreshFolder folder{"advise_refused"};
  std::ofstream{"lab.json"} << R"({ "system": "lab" })";
  const Spoken said = say({"advise", "lab.json"});
  EXPECT_EQ(said.status, 2);
  EXPECT_EQ(said.err,
            "shardsim: error: lab.json: a study has no cluster to change; advise needs a "
            "\"system\"\n");
}

/// The exhaustive search space: every valid combination of up to three candidate changes.
class Grid {
 public:
  Grid(const ConfigFile& config, const std::vector<Expectation>& objective)
      : changes_(config), objective_(objective) {
    for (const Expectation& e : objective) metrics_.push_back(e.metric);
    std::vector<ChangeSet> all{{}};
    for (std::size_t i = 0; i < all.size(); ++i) {
      if (all[i].size() == 3) continue;
      for (std::size_t r = all[i].empty() ? 0 : all[i].back() + 1; r < changes_.all().size(); ++r) {
        all.push_back(all[i]);
        all.back().push_back(r);
      }
    }
    std::erase_if(all, [this](const ChangeSet& c) {
      return excluded(c) || !changes_.config_with_changes(c);
    });
    points_ = std::move(all);
  }
  std::size_t size() const { return points_.size(); }

  /// The best combination of changes. All run with one seed, the top ten with eight more.
  ChangeSet best() const {
    std::vector<ChangeSet> first = ordered(points_, {1});
    first.resize(std::min<std::size_t>(first.size(), 10));
    return ordered(first, {10, 11, 12, 13, 14, 15, 16, 17}).front();
  }
  ChangeSet named(const std::vector<std::string>& names) const {
    ChangeSet chosen;
    for (std::size_t r = 0; r < changes_.all().size(); ++r) {
      if (std::ranges::contains(names, changes_.all()[r].name)) chosen.push_back(r);
    }
    return chosen;
  }
  std::string name(const ChangeSet& chosen) const {
    std::vector<std::string> names;
    for (const std::size_t r : chosen) names.push_back(changes_.all()[r].name);
    return fmt::format("{}", fmt::join(names, " + "));
  }
  /// The SLO usage of two combinations of changes, under seeds not used to select either.
  std::vector<double> compared(const ChangeSet& a, const ChangeSet& b) const {
    std::vector<std::uint32_t> fresh(24);
    std::iota(fresh.begin(), fresh.end(), 100U);
    return used({a, b}, fresh);
  }

 private:
  std::vector<ChangeSet> ordered(const std::vector<ChangeSet>& all,
                                 const std::vector<std::uint32_t>& replications) const {
    const std::vector<double> found = used(all, replications);
    std::vector<std::size_t> order(all.size());
    std::iota(order.begin(), order.end(), 0U);
    std::ranges::stable_sort(order, {}, [&](std::size_t i) { return found[i]; });
    std::vector<ChangeSet> first;
    for (const std::size_t i : order) first.push_back(all[i]);
    return first;
  }
  bool excluded(const ChangeSet& c) const {
    for (std::size_t i = 0; i < c.size(); ++i) {
      for (std::size_t j = 0; j < i; ++j) {
        if (changes_.are_mutually_exclusive(c[i], c[j])) return true;
      }
    }
    return false;
  }
  /// The usage of the tightest SLO bound, averaged over these replications.
  std::vector<double> used(const std::vector<ChangeSet>& all,
                           const std::vector<std::uint32_t>& replications) const {
    std::vector<double> found(all.size());
    std::atomic<std::size_t> next{0};
    run_on_threads(effective_thread_count(0), [&](std::size_t) {
      for (std::size_t i = next++; i < all.size(); i = next++) {
        const ConfigFile config = changes_.config_with_changes(all[i])->repeated(124);
        for (const std::uint32_t r : replications) {
          const MetricValues run{
              parse_numeric_metrics(run_scenario(config.scenario(r)).metrics, metrics_)};
          double worst = 0;
          for (const Expectation& e : objective_)
            worst = std::max(worst, slo_value_to_bound_ratio(e, run));
          found[i] += worst / static_cast<double>(replications.size());
        }
      }
    });
    return found;
  }

  CandidateChanges changes_;
  const std::vector<Expectation>& objective_;
  std::vector<std::string> metrics_;
  std::vector<ChangeSet> points_;
};

/// A built-in scenario and a run duration that gives about 20,000 requests.
struct Ready {
  const char* file;
  const char* duration;
};

/// Compares the recommendation of `advise` with the best of an exhaustive search. No combination
/// meets the SLO, so the search continues until no promising candidate is left.
struct Search {
  std::size_t runs;
  std::size_t points;  ///< of the grid
  std::uint32_t seeds;
  double chosen;  ///< the SLO usage of the choice of `advise`
  double best;
};
Search search(const Ready& ready) {
  const ConfigFile config = load_config(
      source_path("configs/") + ready.file,
      {.set = {std::string{"duration="} + ready.duration, "warmup=200ms"}, .seed = {}}, built_in());
  const AdviseOptions options{.objective =
                                  read_objective({"hotspot.node.max < 0.001"}, "test", built_in())};
  const Advice advice = advise_on(config, options);
  const Grid grid{config, advice.objective};
  const ChangeSet chosen = grid.named(advice.trials[advice.best].remedies);
  const ChangeSet best = grid.best();
  const std::vector<double> used = grid.compared(chosen, best);
  fmt::print("{}: {} runs, the grid has {} points; {} uses {:.1f}, {} {:.1f}\n", config.name,
             advice.runs, grid.size(), grid.name(chosen), used[0], grid.name(best), used[1]);
  return {advice.runs, grid.size(), options.seeds, used[0], used[1]};
}

class AdviseSlow : public testing::TestWithParam<Ready> {};

TEST_P(AdviseSlow, RecommendationIsWithin5PercentOfExhaustiveSearchInATenthOfTheRuns) {
  const Search found = search(GetParam());
  EXPECT_LE(found.chosen, 1.05 * found.best);
  // For equal confidence, exhaustive search must run each grid point with as many seeds.
  EXPECT_LE(10 * found.runs, found.points * found.seeds);
}

INSTANTIATE_TEST_SUITE_P(Ready, AdviseSlow,
                         testing::Values(Ready{"kv_store/popular_keys.json", "2s"}));
}  // namespace
}  // namespace shardsim
