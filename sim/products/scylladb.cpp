#include <array>

#include "sim/products/common_costs.h"
#include "sim/products/common_omissions.h"
#include "sim/products/product_list.h"
#include "sim/products/products_common.h"

namespace shardsim::product_facts {

namespace {

constexpr std::string_view kScyllaCpu =
    "Rule of thumb: 12,500 operations/s of up to 1 KB per physical core, or two vCPUs (ScyllaDB "
    "manual, Maximizing Scylla Performance), minus the cost of 1 KiB.";
constexpr Cost kScyllaKib{8us, "Assumed: as for streaming mutations, at 128 MB/s per shard."};
constexpr std::string_view kWithOperation = "Included in the cost of an operation.";

constexpr auto kScyllaFacts = fact_table({
    {kProductDatabase, R"("scylladb")", "Rules of thumb from ScyllaDB's benchmarks, not measured."},
    {kProductStrategy, R"("slots")",
     "Tablets are equal token ranges (ScyllaDB manual, Data Distribution with Tablets)."},
    {kProductSlots, kTenReplicasPerCore, "tablets_initial_scale_factor (db/config.cc)."},
    {kProductSubrequests, R"("per_partition")",
     "A scan does not merge the ranges of tablets (service/storage_proxy.cc)."},
    {kKindOfEachIndex, R"("async")",
     "A global secondary index is a materialized view, whose updates are asynchronous without "
     "synchronous_updates (ScyllaDB manual, CQL Extensions)."},
    {kKindOfEachPlannedIndex, R"("async")", "The same, in a plan."},
    {kProductScheme, R"("leaderless")", "As in Cassandra."},
    {kProductReplicas, "3", "As in the manual's examples."},
    {"/store/replication/read_quorum", kMajorityOfReplicas, kAssumedQuorum},
    {"/store/replication/write_quorum", kMajorityOfReplicas, kAssumedQuorum},
    {kSpeculativeRetry, "0.99",
     "speculative_retry is 99PERCENTILE (ScyllaDB manual, CREATE TABLE)."},
    {kHintedHandoff, "true", "hinted_handoff_enabled (db/config.cc)."},
    {kReadRepair, "true",
     "A read repairs the replicas whose digests differ (ScyllaDB manual, Read Repair)."},
    {kConnectionResets, "true", kDriverTriesNextNode},
    {"/cluster/failure_detection", R"("20s")", "failure_detector_timeout_in_ms (db/config.cc)."},
    {kProductThrottle, R"("10GB")",
     "No throttle: stream_io_throughput_mb_per_sec is 0 (db/config.cc)."},
    {"/store/limits/recommended_partition_size", R"("1000MB")",
     "compaction_large_partition_warning_threshold_mb (db/config.cc)."},
    {kProductSenders, R"("source")",
     "A tablet streams from the replica that gives it up (get_migration_streaming_info in "
     "locator/tablets.cc)."},
    {kDownUntilRebuilt, "true",
     "A replacing node serves no tablet before it is rebuilt (docs/dev/topology-over-raft.md)."},
});

constexpr auto kScyllaOmissions = std::to_array<ProductOmission>({
    kUnmeasuredOverheads,
    kScanRetriesAndRepair,
    kPowerLoss,
    kUnmarkedStatements,
    {"the lower priority of streaming", kWhenDataMoves, Bias::pessimistic,
     "latency during a migration is too high"},
    kDriversStayInDatacenter,
    {"a rebuild that repairs and serves tablet by tablet", kWhenDisksAreLost, Bias::either_way,
     "the node is down until it has all its data, and nothing is repaired"},
    {"splitting and balancing tablets by size",
     {"disks have a size",
      [](const RunTraits& run) {
        const std::string size = run.setting("/cluster/node/disk/size");
        return !size.empty() && size != "0B";
      }},
     Bias::pessimistic,
     "more /store/placement/slots fill the disks evenly"},
});

}  // namespace

constinit const Database scylladb_preset{
    .name = "scylladb",
    .summary = "ScyllaDB: Cassandra's data model, with one shard per core",
    .service = {.coordinate = {0us, kWithOperation},
                .get = {152us, kScyllaCpu},
                .multi_get = {152us, kPartitionsApart},
                .put = {152us, kScyllaCpu},
                .multi_put = {152us, kPartitionsApart},
                .append = kAppend,
                .scan = {152us, "Same as a get."},
                .multi_scan = {152us, kPartitionsApart},
                .scan_row = {1us, kIterator},
                .read_kib = kScyllaKib,
                .write_kib = kScyllaKib,
                .stream = {1'200ns,
                           "One shard streamed a tablet's files at 836 MB/s on loopback (ScyllaDB, "
                           "commit 4018dc7f0d)."}},
    .behavior = {.contention = Contention::shard_per_core,
                 .reads_only_from_quorum = true,
                 .source = "Each partition belongs to one core (ScyllaDB's shard-per-core "
                           "architecture). Reads contact replicas as in Cassandra."},
    .space = {.record_overhead = Bytes{70},
              .overhead_source = "Assumed: as for cassandra, whose SSTable format it uses.",
              .compaction_reserve = 0.3,
              .reserve_source = "Disks should be 70% full with the default, incremental compaction "
                                "(ScyllaDB manual, System Requirements)."},
    .known_error = {.min_ratio = 0.94, .max_ratio = 0.94, .benchmarks = 1}};

constinit const DatabaseProduct scylladb_product{
    .name = "scylladb",
    .summary = "ScyllaDB: tablets with quorums, and one shard per core",
    .facts = kScyllaFacts,
    .keys = {.why_no_ordered_key = kAlwaysHashed, .why_no_split_by_sort_key = kKeepsPartitionWhole},
    .own_database = "scylladb",
    .refused_systems = kLogSystem,
    .why_refused = kIsNoLog,
    .omissions = kScyllaOmissions,
    .version = "2025.1",
    // Keyspaces without tablets use vnodes.
    .other_placements = "ring",
    .data_model = {.no_local_index = "A local index has the table's partition key (ScyllaDB "
                                     "manual, Local Secondary Indexes).",
                   .no_key_order = "Rows are found by the hash of their partition key (ScyllaDB "
                                   "manual, Global Secondary Indexes)."}};

}  // namespace shardsim::product_facts
