#include <array>

#include "sim/products/common_omissions.h"
#include "sim/products/product_list.h"
#include "sim/products/products_common.h"

namespace shardsim::product_facts {

namespace {

constexpr FactCondition kDynamoSplitsKeys{
    "with a sort key and no local index",
    [](const KeyTraits& keys) { return keys.has_sort_key && !keys.has_local_index; }};
constexpr FactCondition kDynamoKeepsKeysWhole{
    "without a sort key, or with a local index",
    [](const KeyTraits& keys) { return !kDynamoSplitsKeys.holds(keys); }};
constexpr FactCondition kDynamoLocalIndex{
    "with a local index", [](const KeyTraits& keys) { return keys.has_local_index; }};
constexpr FactCondition kDynamoConsistentReads{
    "with strongly consistent reads",
    [](const KeyTraits& keys) { return keys.has_consistent_reads; }};
constexpr FactCondition kDynamoEventualReads{
    "with eventually consistent reads",
    [](const KeyTraits& keys) { return !keys.has_consistent_reads; }};
constexpr std::string_view kDynamoConsistentUnits =
    "A strongly consistent read costs twice the units (Developer Guide, Read and write "
    "operations).";
constexpr std::string_view kDynamoPartitions =
    "Assumed: DynamoDB chooses the number of partitions from size and throughput.";
constexpr auto kDynamoFacts = fact_table({
    {kProductDatabase, R"("cassandra")", "Borrowed: DynamoDB's servers can't be measured."},
    {kRecordOverhead, R"("100B")",
     "An item's overhead for indexing (Developer Guide, Item sizes and formats)."},
    {kProductStrategy, R"("slots")",
     "The partition key is hashed (DynamoDB Developer Guide, Partitions and data distribution).",
     kDynamoKeepsKeysWhole},
    {kProductSlots, kTenReplicasPerCore, kDynamoPartitions, kDynamoKeepsKeysWhole},
    {kProductStrategy, R"("range")",
     "A table without a local secondary index can split a partition key by sort key (Developer "
     "Guide, Local Secondary Indexes).",
     kDynamoSplitsKeys},
    {"/store/placement/partitions", kTenReplicasPerCore, kDynamoPartitions, kDynamoSplitsKeys},
    {kProductSubrequests, R"("per_partition")",
     "A Scan reads each partition (Developer Guide, Working with scans); the model's scan is a "
     "parallel one."},
    {kKindOfEachIndex, R"("async")",
     "Global secondary indexes are updated asynchronously (Developer Guide, Global Secondary "
     "Indexes)."},
    {kKindOfEachPlannedIndex, R"("async")", "The same, in a plan."},
    {kProductScheme, R"("raft")",
     "A Multi-Paxos leader commits on a quorum (Elhemali et al., USENIX ATC 2022, section 3)."},
    {kProductReplicas, "3", "Assumed: one replica in each of three zones."},
    {kProductReads, R"("follower")",
     "Reads are eventually consistent by default (Developer Guide, Read consistency).",
     kDynamoEventualReads},
    {"/store/replication/election_timeout_min", R"("2s")",
     "A new leader waits a couple of seconds for the old lease (same paper, section 6.2)."},
    {"/store/replication/election_timeout_max", R"("3s")", kAssumedFact},
    {"/store/capacity/consistent_reads", "true", kDynamoConsistentUnits,
     FactCondition{
         "with strongly consistent reads and provisioned capacity",
         [](const KeyTraits& keys) { return keys.has_consistent_reads && keys.has_capacity; }}},
    {"/store/limits/key_reads", R"("3000/s")", kDynamoConsistentUnits, kDynamoConsistentReads},
    {"/store/limits/key_reads", R"("6000/s")",
     "3,000 read units per partition, as eventually consistent reads of up to 4 KB (Developer "
     "Guide, Best practices for designing and using partition keys).",
     kDynamoEventualReads},
    {"/store/limits/key_writes", R"("1000/s")",
     "1,000 write units per partition, as writes of up to 1 KB (same page)."},
    {"/store/limits/throttles", "true",
     "Requests beyond a partition's throughput are throttled (same page)."},
    {"/store/limits/read_unit", R"("4KiB")",
     "A Query pays for the total size of its items, in units of 4 KB (Developer Guide, Read and "
     "write operations)."},
    {"/store/limits/write_unit", R"("1KiB")",
     "A write pays for each 1 KB of its item (same page), and for its entry in each local index "
     "(Local Secondary Indexes)."},
    {"/store/limits/after_splits", "false",
     "The items of a partition key start in one partition, which throttles them until it has been "
     "split (AWS Database Blog, Scaling DynamoDB, part 2)."},
    {"/store/limits/partition_size", R"("10GB")",
     "The limit on an item collection (Developer Guide, Local Secondary Indexes).",
     kDynamoLocalIndex},
    {kRouterPerRequest, kMongosPerRequest, kBorrowedFromMongos},
    {kRouterPerShard, kMongosPerShard, kBorrowedFromMongos},
    {kRouterPerRow, kMongosPerRow, kBorrowedFromMongos},
});

constexpr auto kDynamoOmissions = std::to_array<ProductOmission>({
    kAssumedMigrationRate,
    kUnmeasuredOverheads,
    {"the index writes of an update",
     {"a table with a local index is updated",
      [](const RunTraits& run) { return run.has_local_index && run.has_updates; }},
     Bias::optimistic,
     "changing an indexed attribute takes two more write units"},
    {"throttling by partition and table",
     {"/store/capacity is not set",
      [](const RunTraits& run) { return run.setting("/store/capacity/partitions").empty(); }},
     Bias::optimistic,
     "only the limits of each key apply"},
    {"the split of a hot partition key by sort key, after some minutes",
     {"a table has a sort key",
      [](const RunTraits& run) {
        return run.has_sort_key && run.setting("/store/placement/strategy") == "range" &&
               run.setting("/store/limits/after_splits") == "false";
      }},
     Bias::pessimistic,
     "for the state after it, set /store/limits/after_splits"},
    kAssumedRebuildRate,
    kEmptyReplicaReads,
    kRoutersInOutage,
    {"the automatic replacement of replicas, whose delay is not published",
     kWhenNodesFailUnreplaced, Bias::pessimistic,
     "partitions stay under-replicated; set /store/rebalance/replace_after"},
    {"global tables, which have all replicas in each region", kWithSeveralRegions, Bias::either_way,
     "one quorum spans the regions; simulate one region"},
});

}  // namespace

constinit const DatabaseProduct dynamodb_product{
    .name = "dynamodb",
    .summary = "DynamoDB: partitions with a leader, and throughput limits per key",
    .facts = kDynamoFacts,
    .keys = {.why_no_ordered_key = kAlwaysHashed},
    .refused_systems = kLogSystem,
    .why_refused = kIsNoLog,
    .omissions = kDynamoOmissions,
    .version = "2012-08-10",
    // Item collections stay whole with a local secondary index.
    .other_placements = "slots",
    .data_model =
        {.no_local_index = "A local index has the table's partition key (Developer Guide, Local "
                           "Secondary Indexes).",
         .no_key_order =
             "A Query takes one value of the partition key (Developer Guide, Query operations).",
         .no_synchronous_index = "Global indexes are updated asynchronously (Developer Guide, "
                                 "Global Secondary Indexes)."},
    // Developer Guide, Constraints, Item size.
    .max_record_size = Bytes{400 << 10}};

}  // namespace shardsim::product_facts
