#include <array>

#include "sim/products/common_costs.h"
#include "sim/products/common_omissions.h"
#include "sim/products/product_list.h"
#include "sim/products/products_common.h"

namespace shardsim::product_facts {

namespace {

constexpr std::string_view kRule = "Rule of thumb.";
constexpr std::string_view kScylla =
    "Assumed: 80 µs of a physical core (ScyllaDB's benchmark guide) and an NVMe read.";
constexpr std::string_view kCassandraWrite = "Assumed: 3,000 to 5,000 writes/s per vCPU.";

constexpr auto kCassandraFacts = fact_table({
    {kProductDatabase, R"("cassandra")", "Rules of thumb and borrowed values, not measured."},
    {kProductStrategy, R"("ring")", "A token ring (Cassandra manual, Dynamo)."},
    {"/store/placement/tokens", R"("allocated")",
     "allocate_tokens_for_local_replication_factor is 3 (conf/cassandra.yaml)."},
    {"/store/placement/virtual_nodes", "16", "num_tokens (conf/cassandra.yaml)."},
    {kProductSubrequests, R"("per_node")",
     "A scan merges adjacent token ranges with common replicas (ReplicaPlanMerger.java); the model "
     "merges all ranges of a node. The service times charge a batch per partition key."},
    {kKindOfEachIndex, R"("local")",
     "Each node indexes its own rows, with SAI or 2i (Cassandra manual, Indexing concepts)."},
    {kKindOfEachPlannedIndex, R"("local")", "The same, in a plan."},
    {kProductScheme, R"("leaderless")", "Any replica coordinates, and waits for a quorum."},
    {kProductReplicas, "3", "Cassandra manual, Production recommendations."},
    {"/store/replication/read_quorum", kMajorityOfReplicas, kAssumedQuorum},
    {"/store/replication/write_quorum", kMajorityOfReplicas, kAssumedQuorum},
    {kSpeculativeRetry, "0.99", "speculative_retry is 99PERCENTILE (CQL manual, CREATE TABLE)."},
    {kHintedHandoff, "true", "hinted_handoff_enabled (conf/cassandra.yaml)."},
    {kReadRepair, "true",
     "The table option read_repair is blocking (Cassandra manual, Read repair)."},
    {"/cluster/detector",
     R"("phi_accrual")",
     "phi_convict_threshold is 8 (conf/cassandra.yaml).",
     {.unless_set = "/cluster/failure_detection"}},
    {kConnectionResets, "true", kDriverTriesNextNode},
    {kProductThrottle, R"("24MiB")", "stream_throughput_outbound (Config.java)."},
    {"/store/limits/recommended_partition_size", R"("100MB")",
     "Cassandra manual, Data Modeling, Introduction."},
    {kProductSenders, R"("source")",
     "A range streams from the node that gives it up (RangeStreamer.java; Cassandra manual, "
     "Adding, replacing, moving and removing nodes)."},
    {kDownUntilRebuilt, "true", "A replacing node is down until it has its data (same page)."},
});

constexpr auto kCassandraOmissions = std::to_array<ProductOmission>({
    kUnmeasuredOverheads,
    kScanRetriesAndRepair,
    kPowerLoss,
    kUnmarkedStatements,
    {"the dynamic snitch, which avoids slow replicas",
     {"a node fails or is slow",
      [](const RunTraits& run) {
        return (run.nodes_fail || run.nodes_slow_down) &&
               run.setting("/store/replication/replica_choice") == "random";
      }},
     Bias::pessimistic,
     "too many reads wait for a speculative retry"},
    kDriversStayInDatacenter,
    {"a join that fails because a replica is down", kWhenNodesFailWhileDataMoves, Bias::optimistic,
     "another replica sends"},
});

}  // namespace

constinit const Database cassandra_preset{
    .name = "cassandra",
    .summary = "Cassandra and other stores on disk",
    .service = {.coordinate = {20us, "Assumed."},
                .get = {190us, kScylla},
                .multi_get = {190us, kPartitionsApart},
                .put = {250us, kCassandraWrite},
                .multi_put = {250us, kPartitionsApart},
                .append = kAppend,
                .scan = {150us, kRule},
                .multi_scan = {150us, kPartitionsApart},
                .scan_row = {1us, kIterator},
                .read_kib = {10us, kCockroachModel},
                .write_kib = {50us, kCockroachModel},
                .stream = {30us, "Assumed."}},
    .behavior =
        {.reads_only_from_quorum = true,
         .source =
             "No row locks: the last write wins. A read contacts only as many replicas as its "
             "consistency level needs (DataStax's manual, How are read requests accomplished?). "
             "A node can't bootstrap while another does (cassandra.consistent.rangemovement in "
             "StorageService.java), or leave while it is due to receive ranges (same file, "
             "decommission).",
         .has_serial_joins = true,
         .has_serial_leaves = true},
    .streams_at_default_throttle = true,
    .space = {.record_overhead = Bytes{70},
              .overhead_source = kCassandraRecord,
              .compaction_reserve = 0.5,
              .reserve_source =
                  "Disks should be 50% to 80% full, by compaction strategy (DataStax's manual, "
                  "Calculating usable disk capacity). The default, size-tiered, needs the most."},
    .known_error = {.min_ratio = 0.75, .max_ratio = 1.2, .benchmarks = 3}};

constinit const DatabaseProduct cassandra_product{
    .name = "cassandra",
    .summary = "Cassandra: a token ring with quorums",
    .facts = kCassandraFacts,
    .keys = {.why_no_ordered_key = kAlwaysHashed, .why_no_split_by_sort_key = kKeepsPartitionWhole},
    .own_database = "cassandra",
    .refused_systems = kLogSystem,
    .why_refused = kIsNoLog,
    .omissions = kCassandraOmissions,
    .version = "5.0",
    .data_model = {.no_key_order = "Partitions are ordered by the hash of their key (DataStax's "
                                   "CQL manual, Paging through unordered partitioner results)."}};

}  // namespace shardsim::product_facts
