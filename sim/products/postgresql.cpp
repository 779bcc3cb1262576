#include <array>

#include "sim/products/common_costs.h"
#include "sim/products/common_omissions.h"
#include "sim/products/product_list.h"
#include "sim/products/products_common.h"
#include "sim/products/sql_overheads.h"

// Measured with single statements on PostgreSQL 15, on one machine, where a read took 59 µs; see
// docs/reality.md.
constinit const shardsim::SqlOverheads shardsim::kPlainSqlOverheads{.subrequest = 0.7,
                                                                    .shard_of_transaction = 1.1};

namespace shardsim::product_facts {

namespace {

constexpr std::string_view kPostgres = "Measured: PostgreSQL 15, a row by its primary key.";
constexpr std::string_view kStalls =
    "Fitted to the p99 measured on PostgreSQL 15 at 580 to 4,169 updates/s.";
constexpr LogCosts kPostgresLog{.flush = {117us, "Measured: PostgreSQL 15, a flush of its log."},
                                .stall = {5ms, kStalls},
                                .stall_every = {80ms, kStalls}};

constexpr FactFormula kOneShard{
    "one node per replica",
    [](const ClusterSizes& sizes) -> std::uint64_t { return sizes.replicas; }};
constexpr std::string_view kHasOnePrimary = "One primary has all data.";
constexpr auto kPostgresFacts = fact_table({
    kPostgresWriteKib,
    {kProductDatabase, R"("postgresql")", kOwnServiceTimes},
    {kProductNodes, kOneShard, kHasOnePrimary},
    {kProductStrategy, R"("slots")", kHasOnePrimary},
    {kProductSlots, "1", kHasOnePrimary},
    {kProductSubrequests, R"("per_node")", kHasOnePrimary},
    {kProductScheme, R"("primary_backup")", "PostgreSQL manual, Streaming Replication."},
    {kProductReplicaSets, R"("dedicated")", "A standby copies the whole server (same page)."},
    {kProductReplicas, "1", "Assumed: no standby."},
    {"/store/replication/commit", R"("all")", "Assumed: standbys are synchronous, as for citus."},
    {"/store/replication/min_sync_backups", "0", "Assumed: a primary without standbys continues."},
    {kProductReads, R"("leader")",
     "Assumed. With follower, the standbys are read replicas (PostgreSQL manual, Hot Standby)."},
    kPatroniKeepsPrimary,
    {kKindOfEachIndex, R"("local")", kHasOnePrimary},
    {kKindOfEachPlannedIndex, R"("local")", kHasOnePrimary},
    {kProductRebuildSenders, R"("first")", kPatroniClonesLeader},
});

constexpr auto kPostgresOmissions = std::to_array<ProductOmission>({
    kChunkPlanning,
    kPostgresLimits,
    kAssumedRebuildRate,
    kEmptyReplicaReads,
    kPatroniThirdSite,
});

}  // namespace

constinit const Database postgresql_preset{
    .name = "postgresql",
    .summary = "PostgreSQL and other relational databases, with a commit for each write",
    .service =
        {.coordinate = {8'300ns, kEcho},
         .get = {38us, kPostgres},
         .multi_get = {10us, "Measured: PostgreSQL 15, a row lookup minus a `select $1`."},
         .put = {142us, "Measured: PostgreSQL 15, an update and its commit."},
         .multi_put = {7'300ns, "Measured: PostgreSQL 15, inserts in one transaction."},
         .append = kAppend,
         .scan = {38us, kPostgres},
         .multi_scan = {10us, "As for a get."},
         .scan_row = {540ns, "Measured: PostgreSQL 15, 1,000 rows by an index."},
         .read_kib =
             {1'700ns,
              "Measured: PostgreSQL 15, scans of 1,500-byte rows minus those of one column."},
         .write_kib =
             {0us,
              "Included in the per-record cost; the products postgresql and citus add 7.4 µs."},
         .stream = {7'300ns, kMoved}},
    .behavior = {.contention = Contention::row_locks,
                 .failure_detection = 30s,
                 .min_sync_backups = 1,
                 .source = "An update locks its row until the commit, and a commit waits for a "
                           "synchronous standby to return (measured: PostgreSQL 15). Failover "
                           "takes 30 s, the default ttl in Patroni's manual.",
                 .has_leaders = true},
    .log = &kPostgresLog,
    .has_cost_units = true,
    .space = {.record_overhead = Bytes{68},
              .overhead_source =
                  "Measured: PostgreSQL 15, with a bigint primary key and its index.",
              .record_layout = RecordLayout::pages,
              // TOAST compresses only rows above about 2 kB (PostgreSQL manual, TOAST).
              .stores_rows_uncompressed = true},
    .known_error = {.min_ratio = 0.43, .max_ratio = 0.43, .benchmarks = 1}};

constinit const DatabaseProduct postgresql_product{
    .name = "postgresql",
    .summary = "PostgreSQL: one unsharded primary, with optional standbys or read replicas",
    .facts = kPostgresFacts,
    .own_database = "postgresql",
    .refused_systems = kLogSystem,
    .why_refused = kIsNoLog,
    .omissions = kPostgresOmissions,
    .sql_overheads = &kPlainSqlOverheads,
    .is_unsharded = true,
    .version = "15"};

}  // namespace shardsim::product_facts
