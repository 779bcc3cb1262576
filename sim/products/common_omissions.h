#pragma once

#include <string>
#include <string_view>

#include "sim/products/product_omissions.h"

// The occasions and omissions that several products share.

namespace shardsim::product_facts {

inline constexpr Occasion kInEveryRun{"always", [](const RunTraits&) { return true; }};
inline constexpr Occasion kWhenNodesFail{"a node fails",
                                         [](const RunTraits& run) { return run.nodes_fail; }};
inline constexpr Occasion kWhenDataMoves{"nodes join or leave",
                                         [](const RunTraits& run) { return run.data_moves; }};
inline constexpr Occasion kWhenDataMovesAtGenericRate{
    "nodes join or leave", [](const RunTraits& run) {
      return run.data_moves && run.setting("/store/rebalance/throttle") == "25MB" &&
             run.setting("/store/rebalance/batch") == "0";
    }};
inline constexpr Occasion kWhenDisksAreLost{
    "a disk is lost", [](const RunTraits& run) { return run.disks_are_lost; }};
inline bool has_several_regions(const RunTraits& run) {
  return run.setting("/cluster/topology/regions") != "1";
}
inline constexpr Occasion kWithSeveralRegions{"there are several regions", &has_several_regions};
inline bool replaces_dead_nodes(const RunTraits& run) {
  const std::string delay = run.setting("/store/rebalance/replace_after");
  return !delay.empty() && delay != "null";
}
inline constexpr Occasion kWhenNodesFailUnreplaced{
    "a node fails without replace_after",
    [](const RunTraits& run) { return run.nodes_fail && !replaces_dead_nodes(run); }};
inline constexpr Occasion kWhenNodesFailWhileDataMoves{
    "a node fails, and nodes join or leave",
    [](const RunTraits& run) { return run.nodes_fail && run.data_moves; }};
inline bool is_single_table_run(const RunTraits& run) {
  return !run.setting("/table/rows").empty();
}
inline constexpr Occasion kWithSeveralTables{"the config has a schema", [](const RunTraits& run) {
                                               return run.setting("/system") == "table" &&
                                                      !is_single_table_run(run);
                                             }};
inline constexpr std::string_view kGenericMigrationRate =
    "the speed of migration, assumed to be 25 MB/s";

inline constexpr ProductOmission kOneStandbyCommits{
    "commits that wait for only one standby",
    {"writes wait for several standbys",
     [](const RunTraits& run) {
       return run.has_writes && run.setting("/store/replication/commit") == "all" &&
              run.setting("/store/replication/replicas") != "1" &&
              run.setting("/store/replication/replicas") != "2";
     }},
    Bias::pessimistic,
    "write latency is slightly high"};
inline constexpr ProductOmission kAssumedMigrationRate{
    kGenericMigrationRate, kWhenDataMovesAtGenericRate, Bias::either_way,
    "set /store/rebalance/throttle"};
inline constexpr ProductOmission kChunkPlanning{
    "query planning over many chunks",
    {"the system is time_series",
     [](const RunTraits& run) { return run.setting("/system") == "time_series"; }},
    Bias::optimistic,
    "a query over 1,620 chunks took 100 times as long",
    true};
inline constexpr ProductOmission kPostgresLimits{
    "connection limits, vacuum, and client round trips within transactions", kWithSeveralTables,
    Bias::optimistic, "locks are held too briefly, and throughput is too high"};
inline constexpr ProductOmission kUnmeasuredOverheads{
    "the overheads of statements and transactions, which were never measured", kWithSeveralTables,
    Bias::either_way, "compare plans, not products"};
inline constexpr ProductOmission kSplitsWithGrowth{
    "splits and migrations as the data grows",
    {"ranges are written",
     [](const RunTraits& run) {
       return run.has_writes && run.setting("/store/placement/strategy") == "range" &&
              run.setting("/store/rebalance/planner") == "minimal";
     }},
    Bias::optimistic,
    "they add no load"};
inline constexpr ProductOmission kScanRetriesAndRepair{
    "speculative retries and read repair in scans",
    {"a node fails during scans",
     [](const RunTraits& run) { return run.nodes_fail && run.has_scans; }},
    Bias::pessimistic,
    "scans time out until the node is marked down, and repair nothing"};
inline constexpr ProductOmission kUnmarkedStatements{
    "statements that are not marked idempotent, which drivers do not resend",
    {"a node fails",
     [](const RunTraits& run) {
       return run.nodes_fail && run.setting("/store/connection_resets") == "true";
     }},
    Bias::optimistic,
    "those in flight at a crash would fail"};
inline constexpr ProductOmission kPowerLoss{
    "a power loss, which resets no connections",
    {"a node fails",
     [](const RunTraits& run) {
       return run.nodes_fail && run.setting("/store/connection_resets") == "true";
     }},
    Bias::optimistic,
    "clients leave a crashed node at once; set /store/connection_resets to false"};
inline constexpr ProductOmission kReplicationOfMovedData{
    "the replication of moved data by the receiving primary", kWhenDataMoves, Bias::optimistic,
    "each replica sends to its counterpart, so that primary does too little"};
inline constexpr std::string_view kGenericRebuildRate =
    "the speed of a rebuild, assumed to be 25 MB/s";
inline constexpr Occasion kWhenDisksRebuildAtGenericRate{
    "a disk is lost", [](const RunTraits& run) {
      return run.disks_are_lost && run.setting("/store/rebalance/throttle") == "25MB";
    }};
inline constexpr ProductOmission kAssumedRebuildRate{
    kGenericRebuildRate, kWhenDisksRebuildAtGenericRate, Bias::either_way,
    "set /store/rebalance/throttle"};
inline constexpr ProductOmission kEmptyReplicaReads{
    "an empty replica's absence from scans and unwritten partitions", kWhenDisksAreLost,
    Bias::optimistic, "it serves those during its rebuild"};
inline constexpr ProductOmission kRoutersInOutage{
    "the loss of routers in an outage",
    {"a rack, zone or region fails", [](const RunTraits& run) { return run.domains_fail; }},
    Bias::optimistic,
    "routers never fail"};
/// Patroni manual, HA multi datacenter: its configuration store needs a majority, and so three
/// sites.
inline constexpr ProductOmission kPatroniThirdSite{
    "the third site that Patroni needs to fail over",
    {"a site fails or is cut off, with standbys in two regions or two zones",
     [](const RunTraits& run) {
       const std::string sites = run.setting(has_several_regions(run) ? "/cluster/topology/regions"
                                                                      : "/cluster/topology/zones");
       return (run.domains_fail || run.network_is_partitioned) && sites == "2" &&
              run.setting("/store/replication/replicas") != "1";
     }},
    Bias::optimistic,
    "if the site with the majority of etcd is lost, writes fail until an operator promotes a "
    "standby"};
inline constexpr ProductOmission kDriversStayInDatacenter{
    "drivers that never leave their datacenter",
    {"there are several regions, and no regional level",
     [](const RunTraits& run) {
       return has_several_regions(run) && run.setting("/store/replication/read_level") == "count" &&
              run.setting("/store/replication/write_level") == "count";
     }},
    Bias::either_way,
    "a client without a live local replica uses a remote coordinator"};

}  // namespace shardsim::product_facts
