#include <array>

#include "sim/products/common_costs.h"
#include "sim/products/common_omissions.h"
#include "sim/products/product_list.h"
#include "sim/products/products_common.h"

namespace shardsim::product_facts {

namespace {

constexpr std::string_view kMongoPrimary =
    "Measured: MongoDB 8.3, the primary of three members with 32 clients and no secondary index.";
constexpr std::string_view kMongoBatch =
    "Measured: MongoDB 8.3, one client and rows of 400 bytes, minus the cost of their bytes.";

constexpr FactCondition kMongoCompoundKey{"with a sort key",
                                          [](const KeyTraits& keys) { return keys.has_sort_key; }};
constexpr FactCondition kMongoPlainKey{"without a sort key",
                                       [](const KeyTraits& keys) { return !keys.has_sort_key; }};
constexpr std::string_view kMeasuredMongos = "Measured on mongos; see docs/reality.md.";
constexpr auto kMongoFacts = fact_table({
    {kProductDatabase, R"("mongodb")", kOwnServiceTimes},
    {kProductNodes, kFourShards, kAssumedFact},
    {kProductStrategy, R"("slots")",
     "A hashed key starts with equal hash ranges on the shards (MongoDB manual, Hashed Sharding).",
     kMongoPlainKey},
    {kProductStrategy, R"("range")",
     "Chunks of a compound hashed key are ranges of the hash and the further fields (same page).",
     kMongoCompoundKey},
    {"/store/placement/partition_size", R"("128MB")",
     "The range size (MongoDB manual, Data Partitioning with Chunks).", kUnlessRangeCountIsSet},
    {kKindOfEachIndex, R"("local")", "Each shard indexes its own documents."},
    {kKindOfEachPlannedIndex, R"("local")", "The same, in a plan."},
    {"/store/rebalance/one_move_per_shard", "true",
     "A shard takes part in one migration at a time (MongoDB manual, Sharded Cluster Balancer)."},
    {kProductSubrequests, R"("per_node")",
     "mongos opens one cursor per shard, whatever the number of chunks (MongoDB manual, mongos)."},
    {kProductScheme, R"("raft")",
     "An elected primary, and the default write concern is majority (MongoDB manual, "
     "Replication)."},
    {kProductReplicaSets, R"("dedicated")", "Each shard is a replica set."},
    {kProductReplicas, "3", "Assumed: a primary and two secondaries."},
    {kProductReads, R"("leader")", "The default read preference is primary (Replication)."},
    {"/store/limits/recommended_partition_size", R"("128MB")",
     "A chunk with one shard key value can't be split, and is jumbo above the range size of 128 MB "
     "(MongoDB manual, Data Partitioning with Chunks)."},
    {"/store/limits/partition_size", R"("256MB")",
     "A chunk of over twice the range size can't be moved (MongoDB manual, sh.moveChunk())."},
    {kRouterPerRequest, kMongosPerRequest, kMeasuredMongos},
    {kRouterPerShard, kMongosPerShard, kMeasuredMongos},
    {kRouterPerRow, kMongosPerRow, kMeasuredMongos},
    {kProductSenders, R"("source")",
     "A chunk is fetched from the donor's primary (migration_destination_manager.cpp)."},
    {kProductRebuildSenders, R"("first")",
     "An initial sync copies one member, preferably the primary (MongoDB manual, Replica Set Data "
     "Synchronization; initialSyncSourceReadPreference)."},
});

constexpr auto kMongoOmissions = std::to_array<ProductOmission>({
    kUnmeasuredOverheads,
    {kGenericMigrationRate, kWhenDataMovesAtGenericRate, Bias::optimistic,
     "real migrations have taken many times as long; set /store/rebalance/throttle"},
    {"write conflicts",
     {"documents are updated",
      [](const RunTraits& run) {
        return run.has_updates && run.setting("/cluster/node/contention") == "none";
      }},
     Bias::optimistic,
     "a hot document takes too many updates",
     true},
    kSplitsWithGrowth,
    kReplicationOfMovedData,
    {kGenericRebuildRate, kWhenDisksRebuildAtGenericRate, Bias::pessimistic,
     "a measured one was 4 times as fast; set /store/rebalance/throttle"},
    {"the balancer's tolerance of 384 MB between shards", kWhenDataMoves, Bias::pessimistic,
     "a join moves too much of a small collection"},
    kEmptyReplicaReads,
    kRoutersInOutage,
});

}  // namespace

constinit const Database mongodb_preset{
    .name = "mongodb",
    .summary = "MongoDB: a member of a shard's replica set",
    .service = {.coordinate = {0us, "Routers coordinate the requests."},
                .get = {291us, kMongoPrimary},
                .multi_get = {18us, kMongoBatch},
                .put = {1'000us, kMongoPrimary},
                .multi_put = {26us, kMongoBatch},
                .append = kAppend,
                .scan = {420us, kMongoPrimary},
                .multi_scan = {18us, "As for a get."},
                .scan_row = {3'900ns, kMongoBatch},
                .read_kib = {5'300ns, kMongoPrimary},
                .write_kib = {42us, kMongoPrimary},
                .stream = {43us, kMoved}},
    .behavior = {.election_timeout = Range<Duration>{10s, 12s},
                 .source = "An election starts after electionTimeoutMillis, 10 s by default, and "
                           "typically ends within 12 s (MongoDB's manual, Replica Set Elections). "
                           "Write conflicts are not modeled.",
                 .has_leaders = true},
    .space =
        {.record_overhead = Bytes{87},
         .overhead_source =
             "Measured: MongoDB 8.3, with an 8-byte _id, its index and an incompressible value."},
    .known_error = {.min_ratio = 2.0, .max_ratio = 2.0, .benchmarks = 1}};

constinit const DatabaseProduct mongodb_product{
    .name = "mongodb",
    .summary = "MongoDB: replica sets behind mongos",
    .facts = kMongoFacts,
    // Indexes are local, and unique only together with the shard key. An application may maintain a
    // lookup table instead: mongodb.com/docs/manual/core/sharded-cluster-requirements and
    // mongodb.com/docs/v8.0/tutorial/enforce-uniqueness-on-non-shard-key-field
    .keys = {.why_one_hashed_column = "hashes at most one field of a shard key",
             .why_no_lookup_index = kHasOnlyLocalIndexes},
    .own_database = "mongodb",
    .refused_systems = kLogSystem,
    .why_refused = kIsNoLog,
    .omissions = kMongoOmissions,
    .version = "8.3",
    // Hashed and ranged sharding.
    .other_placements = "slots range",
    // Manual, Limits and Thresholds, BSON Document Size.
    .max_record_size = Bytes{16 << 20}};

}  // namespace shardsim::product_facts
