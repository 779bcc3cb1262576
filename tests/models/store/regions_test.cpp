// Goal: replicas are spread over regions, and regional levels wait for the replicas that
// Cassandra's do. Method: runs in three regions that are 35 ms apart, against round trips and the
// shares of the clients and operations that an outage affects. All runs use seed 1. Bounds on
// counts are 4.5 standard deviations wide, for a false-positive rate below 1e-5 each.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "models/placement/registry.h"
#include "sim/engine/error.h"
#include "sim/plugins/plugin.h"
#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "tests/support/built_in.h"

namespace shardsim {
namespace {

class ThreeRegions : public testing::Test {
 protected:
  using Settings = std::vector<std::string>;
  static constexpr double kWanRoundTripUs = 70'000;
  static constexpr const char* kOutage = R"(events=[{"at": "1ms", "outage": ["region1"]}])";

  static ConfigFile config(Settings set, const Registries& registries = built_in()) {
    return config_from_text(R"({ "duration": "3s", "warmup": "1s",
        "cluster": { "nodes": 18, "topology": { "regions": 3 }, "failure_detection": "100ms" },
        "store": { "replication": { "replicas": 9 } }, "clients": { "timeout": "400ms", "retries": 0 },
        "workload": { "arrivals": { "rate": 1500 }, "keys": { "count": 100, "distribution": "uniform" },
                      "mix": { "get": 0.8, "put": 0.2 } } })",
                            "c.json", {.set = std::move(set), .seed = {}}, registries);
  }
  static nlohmann::json run(Settings set) {
    return nlohmann::json::parse(
        run_scenario(config(std::move(set)).scenario(0), {.chance = false}).metrics);
  }
  static std::string error(Settings set) {
    try {
      config(std::move(set));
      return "accepted";
    } catch (const UsageError& e) {
      return e.what();
    }
  }
  static std::string spread(Settings set, const Registries& registries = built_in()) {
    const ConfigFile file = config(std::move(set), registries);
    const std::vector<ResolvedValue> values =
        read_scenario(file.points[0].config, "c.json", "", registries).report.values;
    return std::ranges::find(values, "/store/replication/spread", &ResolvedValue::pointer)->value;
  }
  /// The number of WAN round trips that the median or the slowest request takes.
  static int round_trips(const nlohmann::json& metrics, const char* operation, const char* which) {
    return static_cast<int>(metrics["ops"][operation]["latency_us"][which].get<double>() /
                            kWanRoundTripUs);
  }
  static void expect_failed_share(const nlohmann::json& operation, double share) {
    const auto failed = operation["failed"]["total"].get<double>();
    const double ended = failed + operation["completed"].get<double>();
    ASSERT_GT(ended, 400);
    EXPECT_NEAR(failed / ended, share, 4.5 * std::sqrt(share * (1 - share) / ended));
  }
};

TEST_F(ThreeRegions, DefaultSpreadIsTheWidestDomainOfWhichThereAreSeveral) {
  const std::string three = "store.replication.replicas=3";
  EXPECT_EQ(spread({three}), R"("region")");
  EXPECT_EQ(spread({three, "cluster.topology.regions=2"}), R"("region")");
  EXPECT_EQ(spread({three, "cluster.nodes=3"}), R"("zone")") << "two regions are empty";
  EXPECT_EQ(spread({"store.replication.replicas=1"}), R"("zone")");
  EXPECT_EQ(spread({three, "store.replication.replica_sets=dedicated"}), R"("region")");
  EXPECT_EQ(spread({}), R"("region")");
  EXPECT_EQ(spread({"consistency=LOCAL_QUORUM"}), R"("region")");
}

TEST_F(ThreeRegions, UsersStrategiesAndPlannersGetRegionsOnlyIfTheConfigNamesThem) {
  const std::string three = "store.replication.replicas=3";
  const std::string named = "store.replication.spread=region";
  PlacementStrategy own = placement::modulo;
  own.name = "own";
  Registries with_strategy = built_in();
  with_strategy.placements.push_back(&own);
  const std::string chosen = "store.placement.strategy=own";
  EXPECT_EQ(spread({three, chosen}, with_strategy), R"("zone")");
  EXPECT_EQ(spread({three, chosen, named}, with_strategy), R"("region")");
  const Plugin planner{"own", {}};
  Registries with_planner = built_in();
  with_planner.planner_plugins.push_back(&planner);
  EXPECT_EQ(spread({three}, with_planner), R"("zone")");

  const Member member{.rack = RackId{7}, .zone = ZoneId{4}, .region = RegionId{1}};
  EXPECT_EQ(format_failure_domains(member, Spread::zone), R"("rack":7,"zone":4)");
  EXPECT_EQ(format_failure_domains(member, Spread::region), R"("rack":7,"zone":4,"region":1)");
}

TEST_F(ThreeRegions, OneReplicaPerRegionSurvivesARegionOutage) {
  const std::string three = "store.replication.replicas=3";
  EXPECT_EQ(run({three, kOutage})["requests"]["failed"]["total"], 0);
  EXPECT_GT(run({three, kOutage, "store.replication.spread=zone"})["requests"]["failed"]["total"],
            0);
}

TEST_F(ThreeRegions, OnlyLocalLevelsAvoidTheWanRoundTrip) {
  for (const auto& [level, trips] :
       {std::pair{"LOCAL_ONE", 0}, {"LOCAL_QUORUM", 0}, {"QUORUM", 1}, {"EACH_QUORUM", 1}}) {
    const nlohmann::json metrics =
        run({fmt::format("consistency={}", level), "store.replication.replica_choice=nearest"});
    for (const char* operation : {"get", "put"}) {
      EXPECT_EQ(round_trips(metrics, operation, "p50"), trips) << level << " " << operation;
      EXPECT_EQ(round_trips(metrics, operation, "max"), trips) << level << " " << operation;
    }
  }
}

TEST_F(ThreeRegions, ScansBatchesAndSpeculativeReadsStayInTheRegionAtALocalLevel) {
  const nlohmann::json metrics =
      run({"consistency=LOCAL_QUORUM", "store.replication.speculative_retry=0.5",
           "workload.arrivals.rate=200",
           R"(workload.mix={"get": 1, "scan": 1, "multi_get": 1, "multi_put": 1})"});
  EXPECT_EQ(metrics["requests"]["failed"]["total"], 0);
  for (const char* operation : {"get", "scan", "multi_get", "multi_put"})
    EXPECT_EQ(round_trips(metrics, operation, "max"), 0) << operation;
}

TEST_F(ThreeRegions, ReadsAreFreshIfTheirQuorumSharesARegionWithEveryWrite) {
  for (const char* levels : {R"({"reads": "LOCAL_QUORUM", "writes": "EACH_QUORUM"})",
                             R"({"reads": "EACH_QUORUM", "writes": "LOCAL_QUORUM"})"}) {
    EXPECT_EQ(run({fmt::format("consistency={}", levels)})["replication"]["stale_reads"], 0)
        << levels;
  }
}

TEST_F(ThreeRegions, LocalReadsMissRemoteWritesForOneWanLatency) {
  // Each key gets 2 writes/s from other regions. Their acknowledgment takes 1.5 ms, on average, of
  // the 35 ms in which they arrive, and a read takes 1 ms to reach its second replica.
  const double stale = 1 - std::exp(-2 * 0.033);
  const nlohmann::json metrics = run({"consistency=LOCAL_QUORUM", "duration=6s"});
  const auto reads = metrics["ops"]["get"]["completed"].get<double>();
  // A write that is missed once is often missed again, which raises the variance by a quarter.
  EXPECT_NEAR(metrics["replication"]["stale_reads"].get<double>() / reads, stale,
              4.5 * std::sqrt(1.25 * stale / reads));
}

TEST_F(ThreeRegions, RegionOutageFailsItsOwnClientsAndEveryEachQuorum) {
  const nlohmann::json local = run({"consistency=LOCAL_QUORUM", kOutage});
  expect_failed_share(local["ops"]["get"], 1.0 / 3);
  expect_failed_share(local["ops"]["put"], 1.0 / 3);
  const nlohmann::json each =
      run({R"(consistency={"reads": "LOCAL_QUORUM", "writes": "EACH_QUORUM"})",
           "store.replication.region_failover=true", kOutage});
  expect_failed_share(each["ops"]["get"], 0);
  expect_failed_share(each["ops"]["put"], 1);
  expect_failed_share(run({"consistency=EACH_QUORUM", kOutage})["ops"]["get"], 1);
}

TEST_F(ThreeRegions, EachQuorumSurvivesAZoneOutageInEveryRegion) {
  const nlohmann::json metrics = run(
      {"consistency=EACH_QUORUM", "store.replication.hinted_handoff=true",
       R"(events=[{"at": "1ms", "outage": ["region0/zone0", "region1/zone1", "region2/zone2"]}])"});
  EXPECT_EQ(metrics["requests"]["failed"]["total"], 0);
  // Each write leaves a hint for three of its nine replicas.
  EXPECT_GE(metrics["replication"]["hints"]["stored"],
            3 * metrics["ops"]["put"]["completed"].get<int>() * 9 / 10);
}

TEST_F(ThreeRegions, NineReplicasWithALeaderCommitEveryWrite) {
  for (const char* scheme : {"raft", "primary_backup"}) {
    const nlohmann::json metrics = run({fmt::format("store.replication.scheme={}", scheme)});
    EXPECT_EQ(metrics["requests"]["failed"]["total"], 0) << scheme;
    EXPECT_EQ(metrics["replication"]["stale_reads"], 0) << scheme;
  }
}

TEST_F(ThreeRegions, RegionalLevelIsRejectedIfARegionMayLackReplicas) {
  for (const auto& [setting, advice] :
       {std::pair{"store.replication.replicas=2", "at least 3"},
        {"cluster.nodes=6", "at least 9 nodes"},
        {"store.replication.spread=zone", R"(spread to "region")"},
        {"store.replication.replica_sets=dedicated", R"(replica_sets to "any")"}}) {
    const std::string said = error({"consistency=LOCAL_QUORUM", setting});
    EXPECT_NE(said.find(advice), std::string::npos) << said;
  }
  EXPECT_EQ(error({"consistency=LOCAL_QUORUM", "cluster.topology.regions=1"}), "accepted");
}

}  // namespace
}  // namespace shardsim
