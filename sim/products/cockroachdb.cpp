#include <array>

#include "sim/config/quantities.h"
#include "sim/products/common_costs.h"
#include "sim/products/common_omissions.h"
#include "sim/products/product_list.h"
#include "sim/products/product_rules.h"
#include "sim/products/products_common.h"

namespace shardsim::product_facts {

namespace {

constexpr std::string_view kCockroachBuckets =
    "Fitted to a measurement: 61,860 ops/s on 40 cores, and 23,033 ops/s when each read fans out "
    "to ten hash buckets (CockroachDB's RFC on hash-sharded indexes, pull request 41974).";

constexpr auto kCockroachFacts = fact_table({
    {kProductDatabase, R"("cockroachdb")", "From CockroachDB's own cost model, not measured."},
    {kProductStrategy, R"("range")",
     "Ranges of the primary key (CockroachDB manual, Distribution Layer)."},
    {"/store/placement/partition_size", R"("512MiB")",
     "range_max_bytes (CockroachDB manual, Replication Controls).", kUnlessRangeCountIsSet},
    {"/store/placement/load_splits_per_core", "2",
     "A range splits above half a core: kv.range_split.load_cpu_threshold is 500 ms (CockroachDB "
     "manual, Load-Based Splitting).",
     kUnlessRangeCountIsSet},
    {kProductSubrequests, R"("per_node")",
     "DistSQL groups a scan's ranges by node (PartitionSpans in its physical planner)."},
    {kProductScheme, R"("raft")", "CockroachDB manual, Replication Layer."},
    {kProductReplicas, "3", "num_replicas (CockroachDB manual, Replication Controls)."},
    {kProductReads, R"("leader")", "The leaseholder serves reads (Replication Layer)."},
    {"/store/replication/lease", R"("3s")",
     "A leader lease ends with its store liveness support: defaultStoreLivenessSupportDuration "
     "(pkg/base/config.go). Before 25.2, leases lasted 6 s."},
    {kConnectionResets, "true",
     "A gateway whose RPC fails tries the range's next replica (Distribution Layer)."},
    {kProductThrottle, R"("32MiB")", "kv.snapshot_rebalance.max_rate."},
    {"/store/rebalance/replace_after",
     R"("5min")",
     "server.time_until_store_dead (CockroachDB manual, Node Shutdown).",
     {.text = "with events or faults, a spare node and no count in /detail",
      .holds =
          [](const KeyTraits& config) { return config.has_incidents && !config.has_event_budget; },
      .is_optional = true}},
});

bool may_replace_failed_node(const RunTraits& run) {
  const auto time = [&](std::string_view setting) {
    return parse_duration(JsonValue::of_string(run.setting(setting)))
        .value.value_or(Duration::max());
  };
  return run.nodes_fail && time("/store/rebalance/replace_after") < time("/duration");
}

constexpr auto kCockroachOmissions = std::to_array<ProductOmission>({
    kUnmeasuredOverheads,
    kSplitsWithGrowth,
    kPowerLoss,
    {"the time that load-based splits take",
     {"ranges split by load",
      [](const RunTraits& run) {
        const std::string splits = run.setting("/store/placement/load_splits_per_core");
        return !splits.empty() && splits != "0";
      }},
     Bias::either_way,
     "ranges that are hot at the start are already split, and others never are"},
    {"splits between rows with equal shard keys",
     {"the shard key is not unique", [](const RunTraits& run) { return run.rows_share_key; }},
     Bias::pessimistic,
     "list the whole primary key as the shard key"},
    {"the optimizer's choice between an index and a prefix of the key",
     {"a table has a compound key and a global index",
      [](const RunTraits& run) { return run.has_compound_key && run.has_global_index; }},
     Bias::pessimistic,
     "a query that could use either reads the index first"},
    {"the age of a lease",
     {"a node fails",
      [](const RunTraits& run) {
        return run.nodes_fail && run.setting("/store/replication/lease") == "3s";
      }},
     Bias::pessimistic,
     "failovers take 3 to 5 s, and real ones up to 1 s less"},
    kEmptyReplicaReads,
    {"the replacement of a dead node after five minutes", kWhenNodesFailUnreplaced,
     Bias::pessimistic, "its ranges stay under-replicated; set /store/rebalance/replace_after"},
    {"ranges that stay unavailable after losing their majority",
     {"a node fails in a run that outlasts replace_after", &may_replace_failed_node},
     Bias::optimistic,
     "the replacement restores them from any replica"},
    {"snapshots from the replica nearest to the recipient",
     {"data moves or a disk is lost",
      [](const RunTraits& run) { return run.data_moves || run.disks_are_lost; }},
     Bias::optimistic,
     "the replica with the least to send streams them"},
    {"home regions and gateways", kWithSeveralRegions, Bias::either_way,
     "leaseholders are in all regions, and clients reach them directly"},
});

/// CockroachDB manual, Transactions and Indexes.
constexpr ProductRules kCockroachRules{
    .name = "CockroachDB", .has_atomic_statements = true, .has_global_indexes = true};

}  // namespace

constinit const Database cockroachdb_preset{
    .name = "cockroachdb",
    .summary = "CockroachDB and others that run SQL over a distributed store",
    .service = {.coordinate = {100us, kCockroachBuckets},
                .get = {305us, kCockroachBuckets},
                .multi_get = {22us, kCockroachModel},
                .put = {560us, kCockroachModel},
                .multi_put = {110us, kCockroachModel},
                .append = kAppend,
                .scan = {305us, "Same as a get."},
                .multi_scan = {22us, kCockroachModel},
                .scan_row = {1us, kIterator},
                .read_kib = {11us, kCockroachModel},
                .write_kib = {47us, kCockroachModel},
                .stream = {30us, "As for cassandra."}},
    .behavior =
        {.contention = Contention::row_locks,
         .election_timeout = Range<Duration>{2s, 4s},
         .source =
             "A write intent locks its row until the commit (CockroachDB's manual, Transaction "
             "Layer). Raft election timeouts are 2 to 4 s (pkg/base/config.go). A store receives "
             "one snapshot at a time, at the senders' rate (CockroachDB runbook, Set Snapshot "
             "Rebalance & Recovery Rates). Leases return to a store with 5% fewer than the mean "
             "(kv.allocator.lease_rebalance_threshold), which is assumed to take a minute.",
         .has_leaders = true,
         .throttles_receivers = true,
         .return_leaders_every = 60s},
    .known_error = {.min_ratio = 1.3, .max_ratio = 1.3, .benchmarks = 1}};

constinit const DatabaseProduct cockroachdb_product{
    .name = "cockroachdb",
    .summary = "CockroachDB: Raft-replicated ranges of the primary key",
    .facts = kCockroachFacts,
    .own_database = "cockroachdb",
    .refused_systems = kLogSystem,
    .why_refused = kIsNoLog,
    .omissions = kCockroachOmissions,
    .rules = &kCockroachRules,
    .version = "25.2",
    // Hash-sharded primary keys.
    .other_placements = "slots"};

}  // namespace shardsim::product_facts
