#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "sim/products/products.h"

// The vocabulary of the files that list products' facts.

namespace shardsim::product_facts {

/// A row of a product's table, with a constant or a formula as its value.
struct FactRow {
  constexpr FactRow(std::string_view pointer, std::string_view json, std::string_view source,
                    FactCondition when = {})
      : fact{pointer, json, source, when, {}} {}
  constexpr FactRow(std::string_view pointer, FactFormula count, std::string_view source,
                    FactCondition when = {})
      : fact{pointer, count.text, source, when, count} {}
  ProductFact fact;
};

template <std::size_t N>
constexpr std::array<ProductFact, N> fact_table(const FactRow (&rows)[N]) {
  std::array<ProductFact, N> facts{};
  std::ranges::transform(rows, facts.begin(), &FactRow::fact);
  return facts;
}

inline constexpr std::string_view kProductDatabase = "/cluster/node/database";
inline constexpr std::string_view kRecordOverhead = "/cluster/node/record_overhead";
inline constexpr std::string_view kProductNodes = "/cluster/nodes";
inline constexpr std::string_view kProductStrategy = "/store/placement/strategy";
inline constexpr std::string_view kProductSlots = "/store/placement/slots";
inline constexpr std::string_view kProductScheme = "/store/replication/scheme";
inline constexpr std::string_view kProductReplicas = "/store/replication/replicas";
inline constexpr std::string_view kProductReplicaSets = "/store/replication/replica_sets";
inline constexpr std::string_view kProductReads = "/store/replication/reads";
inline constexpr std::string_view kProductSubrequests = "/store/subrequests";
inline constexpr std::string_view kProductThrottle = "/store/rebalance/throttle";
inline constexpr std::string_view kProductSenders = "/store/rebalance/senders";
inline constexpr std::string_view kProductRebuildSenders = "/store/rebalance/rebuild_senders";
inline constexpr std::string_view kDownUntilRebuilt = "/store/replication/down_until_rebuilt";
inline constexpr std::string_view kPatroniClonesLeader =
    "pg_basebackup copies the leader (Patroni manual, Replica imaging and bootstrap).";
inline constexpr std::string_view kRouterPerRequest = "/cluster/routers/per_request";
inline constexpr std::string_view kRouterPerShard = "/cluster/routers/per_shard";
inline constexpr std::string_view kRouterPerRow = "/cluster/routers/per_row";

inline constexpr std::string_view kAssumedFact = "Assumed.";
inline constexpr std::string_view kOwnServiceTimes =
    "The preset's service times, contention and failover; see its sources.";
inline constexpr std::string_view kBorrowedFromMongos = "Borrowed: measured on MongoDB's router.";
inline constexpr std::string_view kMongosPerRequest = R"("330us")";
inline constexpr std::string_view kMongosPerShard = R"("260us")";
inline constexpr std::string_view kMongosPerRow = R"("2.4us")";

inline constexpr std::string_view kLogSystem = "analytics";
inline constexpr std::string_view kIsNoLog = "it is no event log with consumers";
inline constexpr std::string_view kAlwaysHashed = "always hashes the partition key";
inline constexpr std::string_view kHasOnlyLocalIndexes =
    "keeps every index on the shard of its rows";
inline constexpr std::string_view kKeepsPartitionWhole =
    "never splits the rows of one partition key";

inline constexpr std::string_view kKindOfEachIndex = "/table/indexes/*/kind";
inline constexpr std::string_view kKindOfEachPlannedIndex = "/table/plan/*/indexes/*/kind";

inline constexpr FactFormula kFourShards{
    "4 shards", [](const ClusterSizes& sizes) -> std::uint64_t { return 4 * sizes.replicas; }};

inline constexpr std::string_view kAssumedQuorum =
    "Assumed: consistency level QUORUM. Some drivers default to LOCAL_ONE; see "
    "/store/replication/consistency.";
inline constexpr FactFormula kMajorityOfReplicas{
    "a majority of the replicas",
    [](const ClusterSizes& sizes) -> std::uint64_t { return sizes.replicas / 2 + 1; }};
inline constexpr FactFormula kTenReplicasPerCore{
    "the power of two with at least 10 replicas per core", [](const ClusterSizes& sizes) {
      constexpr std::uint64_t kMaxPartitions = 1u << 24;
      return std::min(std::bit_ceil(10 * sizes.nodes * sizes.cores_per_node / sizes.replicas),
                      kMaxPartitions);
    }};
inline constexpr FactCondition kUnlessRangeCountIsSet{.unless_set = "/store/placement/partitions"};

inline constexpr FactRow kPatroniKeepsPrimary{
    "/store/replication/keeps_restarted_leader", "true",
    "A primary that restarts within the ttl keeps its leader lock (Patroni manual, Dynamic "
    "Configuration)."};
inline constexpr std::string_view kHintedHandoff = "/store/replication/hinted_handoff";
inline constexpr std::string_view kReadRepair = "/store/replication/read_repair";

/// The measured costs of the system `table` include it. The fact must precede that of the database.
inline constexpr FactRow kPostgresWriteKib{
    "/cluster/node/service/write_kib",
    R"("7.4us")",
    "Measured: PostgreSQL 15, incompressible values of 64 KiB.",
    {"except in the system table", [](const KeyTraits& config) { return !config.is_table; },
     kProductDatabase}};

inline constexpr std::string_view kSpeculativeRetry = "/store/replication/speculative_retry";
inline constexpr std::string_view kConnectionResets = "/store/connection_resets";
inline constexpr std::string_view kDriverTriesNextNode =
    "A driver that loses its connection tries the next node, assuming that statements are marked "
    "idempotent, which by default they are not (Java driver manual, Query idempotence).";

}  // namespace shardsim::product_facts
