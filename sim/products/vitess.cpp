#include <array>

#include "sim/products/common_costs.h"
#include "sim/products/common_omissions.h"
#include "sim/products/product_list.h"
#include "sim/products/product_rules.h"
#include "sim/products/products_common.h"

namespace shardsim::product_facts {

namespace {

constexpr std::string_view kTabletRule =
    "Rule of thumb: MySQL and vttablet take two thirds of one CPU per 1,000 queries/s (Vitess "
    "manual, Planning), minus the cost of 1 KiB.";
constexpr std::string_view kAsPostgres = "As for postgresql.";
constexpr std::string_view kInnoDbRecord =
    "InnoDB's record header, transaction ID and roll pointer, without the key or free space in "
    "pages (MySQL manual, InnoDB Row Formats).";

// The overheads of SQL statements are multiples of PostgreSQL's read.
constexpr FactCondition kOutsideTables{"except in the system table",
                                       [](const KeyTraits& config) { return !config.is_table; }};
constexpr FactCondition kInTables{"in the system table",
                                  [](const KeyTraits& config) { return config.is_table; }};

constexpr auto kVitessFacts = fact_table({
    {kProductDatabase, R"("vitess")",
     "The provisioning rule that also gives vtgate's costs, not measured.", kOutsideTables},
    {kProductDatabase, R"("postgresql")",
     "Borrowed: there are no measurements of MySQL. These costs lack vttablet.", kInTables},
    {kRecordOverhead, R"("18B")", kInnoDbRecord},
    {kProductNodes, kFourShards, kAssumedFact},
    {kProductStrategy, R"("slots")",
     "A shard is a range of hashed keyspace IDs (Vitess manual, Sharding)."},
    {kProductSubrequests, R"("per_node")",
     "A query without a vindex goes to every shard (Vitess manual, Vindexes)."},
    {kProductScheme, R"("primary_backup")", "MySQL replication (Vitess manual, Replication)."},
    {kProductReplicaSets, R"("dedicated")",
     "A shard is a primary with replica tablets (same page)."},
    {kProductReplicas, "3", "Semi-sync needs three tablets per shard (same page)."},
    {"/store/replication/commit", R"("all")",
     "Semi-sync is recommended, although the default policy is asynchronous (Durability Policy). "
     "It waits for one replica; the model waits for all that are up."},
    {kProductReads, R"("leader")", "vtgate's --default_tablet_type is PRIMARY."},
    {"/store/replication/merges_reads", "true",
     "vttablet's --enable-consolidator is on by default."},
    {"/cluster/failure_detection", R"("6s")",
     "VTOrc's --instance-poll-time of 5 s plus its --recovery-poll-duration of 1 s."},
    {"/store/limits/recommended_node_size", R"("250GB")",
     "250 GB per MySQL server (Vitess manual, Scalability Philosophy)."},
    {kRouterPerRequest, R"("165us")",
     "Half of vtgate's third of one core per 1,000 queries/s, a provisioning rule (Vitess manual, "
     "Planning). The split is assumed."},
    {kRouterPerShard, R"("165us")", "The other half."},
    {kRouterPerRow, kMongosPerRow, kBorrowedFromMongos},
    {kProductSenders, R"("source")",
     "One tablet of the source shard sends (Vitess manual, Tablet Selection)."},
    {kProductRebuildSenders, R"("first")",
     "One stream restores a backup (Vitess manual, Bootstrap and Restore)."},
});

constexpr auto kVitessOmissions = std::to_array<ProductOmission>({
    kOneStandbyCommits,
    kAssumedMigrationRate,
    kUnmeasuredOverheads,
    {"resharding, which copies whole shards to new ones", kWhenDataMoves, Bias::optimistic,
     "only the new shard's share moves"},
    {"multicol vindexes, which route by a prefix of the key",
     {"a hashed shard key has several columns",
      [](const RunTraits& run) {
        return run.has_compound_key && run.setting("/store/placement/strategy") != "range";
      }},
     Bias::pessimistic,
     "such queries scatter; use range placement"},
    kReplicationOfMovedData,
    kAssumedRebuildRate,
    kEmptyReplicaReads,
    kRoutersInOutage,
    {"a rebuild from a backup", kWhenDisksAreLost, Bias::pessimistic,
     "a live tablet sends the data"},
    {"the consolidator's work for a read that it merges with another",
     {"reads are merged, and keys may be hot",
      [](const RunTraits& run) {
        return run.has_reads && !run.coalesces_reads &&
               run.setting("/store/replication/merges_reads") == "true" &&
               run.setting("/workload/keys/distribution") != "uniform";
      }},
     Bias::optimistic,
     "a hot key's reads take at most one core"},
});

/// From the errors of vtgate's planner (go/vt/vtgate/planbuilder), which were not tried on Vitess.
constexpr auto kVitessStatementRules = std::to_array<StatementRule>({
    {StatementFeature::subquery_across_shards, StatementChange::none,
     "correlated subquery is only supported for EXISTS"},
    {StatementFeature::window_across_shards, StatementChange::none,
     "window functions are only supported for single-shard queries"},
    {StatementFeature::key_update, StatementChange::keep_key,
     "You can't update primary vindex columns"},
    {StatementFeature::insert_without_key, StatementChange::supply_key,
     "Assumed: vtgate supplies NULL, which MySQL refuses since the added column is NOT NULL."},
});

/// vtgate's default transaction mode is MULTI, a best-effort commit.
constexpr ProductRules kVitessRules{
    .name = "Vitess", .statements = kVitessStatementRules, .commits_in_two_phases = false};

}  // namespace

constinit const Database vitess_preset{
    .name = "vitess",
    .summary = "Vitess: a tablet, which is MySQL with its vttablet",
    .service = {.coordinate = {0us, "Routers coordinate the requests."},
                .get = {665us, kTabletRule},
                .multi_get = {10us, kAsPostgres},
                .put = {659us, kTabletRule},
                .multi_put = {7'300ns, kAsPostgres},
                .append = kAppend,
                .scan = {665us, "Same as a get."},
                .multi_scan = {10us, kAsPostgres},
                .scan_row = {540ns, kAsPostgres},
                .read_kib = {1'700ns, kAsPostgres},
                .write_kib = {7'400ns, kAsPostgres},
                .stream = {7'300ns, kAsPostgres}},
    .behavior = {.contention = Contention::row_locks,
                 .failure_detection = 6s,
                 .min_sync_backups = 1,
                 .source = "Row locks and commits are assumed to be as in PostgreSQL. VTOrc starts "
                           "a failover within 6 s, by its default poll intervals.",
                 .has_leaders = true},
    .space = {.record_overhead = Bytes{18},
              .overhead_source = kInnoDbRecord,
              // InnoDB's default row format is DYNAMIC, not COMPRESSED.
              .stores_rows_uncompressed = true}};

constinit const DatabaseProduct vitess_product{
    .name = "vitess",
    .summary = "Vitess: MySQL shards behind vtgate",
    .facts = kVitessFacts,
    .own_database = "vitess",
    .refused_systems = kLogSystem,
    .why_refused = kIsNoLog,
    .omissions = kVitessOmissions,
    .rules = &kVitessRules,
    .plan_format = PlanFormat::vschema,
    .version = "24",
    // The vindexes numeric and binary keep the order of keys.
    .other_placements = "range"};

}  // namespace shardsim::product_facts
