#include <array>

#include "sim/products/common_omissions.h"
#include "sim/products/product_list.h"
#include "sim/products/product_rules.h"
#include "sim/products/products_common.h"
#include "sim/products/sql_overheads.h"

namespace shardsim::product_facts {

namespace {

constexpr auto kCitusFacts = fact_table({
    kPostgresWriteKib,
    {kProductDatabase, R"("postgresql")",
     "Workers are PostgreSQL servers. Service times are measured on PostgreSQL without Citus."},
    {kProductNodes, kFourShards, kAssumedFact},
    {kProductStrategy, R"("slots")",
     "A table is hashed into a fixed number of shards (Citus manual, create_distributed_table)."},
    {kProductSlots, "32", "citus.shard_count (Citus manual, Configuration Reference)."},
    {kProductSubrequests, R"("per_partition")",
     "A multi-shard query runs one task per shard (Citus manual, Concepts)."},
    {kProductScheme, R"("primary_backup")",
     "Streaming replication of whole workers (Citus manual, Cluster Management)."},
    {kProductReplicaSets, R"("dedicated")", "Each worker has standbys of its own (same page)."},
    {kProductReplicas, "3", "Assumed: a primary and two standbys."},
    {"/store/replication/commit", R"("all")",
     "Patroni replicates Citus synchronously (Patroni manual, Citus support). It waits for a "
     "quorum of the standbys; the model waits for all that are up."},
    {"/store/replication/min_sync_backups", "0", "Assumed: a primary without standbys continues."},
    {kProductReads, R"("leader")", "citus.use_secondary_nodes is never (Configuration Reference)."},
    {"/cluster/failure_detection", R"("30s")", "ttl (Patroni manual, Dynamic Configuration)."},
    kPatroniKeepsPrimary,
    {"/store/rebalance/moves_at_once", "1",
     "The shards of a co-location group move one at a time (Cluster Management)."},
    {kKindOfEachIndex, R"("local")", "CREATE INDEX builds an index on each shard."},
    {kKindOfEachPlannedIndex, R"("local")", "The same, in a plan."},
    {kRouterPerRequest, R"("118us")",
     "Measured on Citus 13.2: 3.1 times a read on plain PostgreSQL; see docs/reality.md."},
    {kRouterPerShard, R"("33us")", "Measured likewise: 0.9 reads for each task."},
    {kRouterPerRow, R"("1.1us")", "Measured likewise."},
    {kProductSenders, R"("source")",
     "A shard's old worker sends it, by logical replication (Citus manual, Cluster Management)."},
    {kProductRebuildSenders, R"("first")", kPatroniClonesLeader},
});

constexpr auto kCitusOmissions = std::to_array<ProductOmission>({
    kOneStandbyCommits,
    kAssumedMigrationRate,
    kChunkPlanning,
    kPostgresLimits,
    {"the workers' overhead for each task",
     {"the config has a single table", &is_single_table_run},
     Bias::optimistic,
     "a small query costs a worker several times too little; a schema includes the overhead"},
    {"a failure of the coordinator", kWhenNodesFail, Bias::optimistic, "routers never fail"},
    kReplicationOfMovedData,
    kAssumedRebuildRate,
    kEmptyReplicaReads,
    kPatroniThirdSite,
    {"the distance to the only coordinator",
     {"there are several regions",
      [](const RunTraits& run) {
        return has_several_regions(run) && run.setting("/cluster/routers/count") != "1";
      }},
     Bias::optimistic,
     "each region has routers; set /cluster/routers/count to 1"},
});

constexpr std::string_view kCitusComplexJoin =
    "complex joins are only supported when all distributed tables are co-located and joined on "
    "their distribution columns";
constexpr std::string_view kCitusRepartitionJoin =
    "the query contains a join that requires repartitioning";

/// The sources are the errors of Citus 13.2; tests/reality/citus_statements.py reproduces them.
constexpr auto kCitusStatementRules = std::to_array<StatementRule>({
    {StatementFeature::join_without_key, StatementChange::join_on_key, kCitusRepartitionJoin},
    // The setting is no fix: one such join of 200 rows took 6.7 s of CPU time.
    {StatementFeature::inner_join_across_shards, StatementChange::none, kCitusRepartitionJoin,
     "citus.enable_repartition_joins"},
    {StatementFeature::other_join_across_shards, StatementChange::none, kCitusComplexJoin},
    {StatementFeature::subquery_across_shards, StatementChange::none, kCitusComplexJoin},
    {StatementFeature::subquery_on_reference_table, StatementChange::none,
     "correlated subqueries are not supported when the FROM clause contains a reference table"},
    {StatementFeature::subquery_on_single_shard_table, StatementChange::none,
     "direct joins between distributed and local tables are not supported"},
    {StatementFeature::reference_update_from_shards, StatementChange::none,
     "cannot perform select on a distributed table and modify a reference table"},
    {StatementFeature::lock_on_several_shards, StatementChange::none,
     "could not run distributed query with FOR UPDATE/SHARE commands"},
    {StatementFeature::recursion_on_several_shards, StatementChange::none,
     "recursive CTEs are only supported when they contain a filter on the distribution column"},
    {StatementFeature::grouping_sets_on_several_shards, StatementChange::none,
     "could not run distributed query with GROUPING SETS, CUBE, or ROLLUP"},
    {StatementFeature::insert_without_key, StatementChange::supply_key,
     "cannot perform an INSERT without a partition column value"},
    {StatementFeature::key_update, StatementChange::keep_key,
     "modifying the partition value of rows is not allowed"},
    {StatementFeature::parent_update, StatementChange::keep_tenant_of_parent,
     "violates foreign key constraint"},
    {StatementFeature::conflict_target_without_key, StatementChange::add_key_to_conflict_target,
     "there is no unique or exclusion constraint matching the ON CONFLICT specification"},
    {StatementFeature::conflict_target_lost, StatementChange::none,
     "there is no unique or exclusion constraint matching the ON CONFLICT specification"},
    {StatementFeature::group_by_without_key, StatementChange::add_key_to_group_by,
     "must appear in the GROUP BY clause or be used in an aggregate function"},
    {StatementFeature::volatile_function_in_write, StatementChange::pass_function_values,
     "must not be VOLATILE"},
    {StatementFeature::stable_function_of_column, StatementChange::pass_function_values,
     "STABLE functions used in UPDATE queries cannot be called with column references"},
    {StatementFeature::function_in_case, StatementChange::pass_function_values,
     "non-IMMUTABLE functions are not allowed in CASE or COALESCE statements"},
    {StatementFeature::function_in_upsert, StatementChange::pass_function_values,
     "INSERTs on distributed tables must be marked IMMUTABLE"},
    {StatementFeature::function_in_returning, StatementChange::pass_function_values,
     "non-IMMUTABLE functions are not allowed in the RETURNING clause"},
    {StatementFeature::subquery_in_values, StatementChange::run_subquery_first,
     "subqueries are not supported within INSERT queries"},
    {StatementFeature::session_setting, StatementChange::pass_setting,
     "unrecognized configuration parameter", "citus.propagate_set_commands = 'local'"},
    {StatementFeature::merge_without_source_table, StatementChange::write_as_upsert,
     "To MERGE into a distributed table, source must be Citus table(s)"},
    {StatementFeature::reference_update_after_parallel_write, StatementChange::run_sequentially,
     "because there was a parallel DML access to distributed table",
     "citus.multi_shard_modify_mode = 'sequential'"},
});

/// Locks: AcquireExecutorShardLocksForExecution() and SerializeNonCommutativeWrites(). Commits:
/// pull request 5380 (always two phases). A subquery's key: measured, with 32 tasks.
constexpr ProductRules kCitusRules{
    .name = "Citus",
    .statements = kCitusStatementRules,
    .locks_tables = true,
    .routes_through_subqueries = false,
    .has_atomic_statements = true,
    .constraints_need_shard_key = true,
    .setting_without_table_lock = "citus.enable_deadlock_prevention = off",
    .repartitions_volatile_inserts = true};

// Measured with single statements on PostgreSQL 15 and Citus 13.2, on one machine, where a read
// took 59 µs; see docs/reality.md.
constexpr SqlOverheads kCitusSqlOverheads{.subrequest = 1.9,
                                          .joined_table = 1.2,
                                          .shard_of_call = 1.2,
                                          .shard_of_transaction = 3.5,
                                          .router_statement = 2.5,
                                          .router_join = 1.4,
                                          .router_transaction = 4.3,
                                          .router_commit = 2.9,
                                          .router_two_phase_commit = 9.7,
                                          .router_participant = 2.4,
                                          .includes_router = true,
                                          .plans_each_subrequest = true};

}  // namespace

constinit const DatabaseProduct citus_product{
    .name = "citus",
    .summary = "Citus: PostgreSQL workers behind a coordinator",
    .facts = kCitusFacts,
    // Indexes are local, and unique only together with the shard key:
    // github.com/citusdata/citus_docs/blob/v12.1/faq/faq.rst
    .keys = {.why_one_hashed_column = "distributes a table by one column",
             .why_no_ordered_key = kAlwaysHashed,
             .why_no_split_by_sort_key = kKeepsPartitionWhole,
             .why_no_lookup_index = kHasOnlyLocalIndexes},
    .own_database = "postgresql",
    .refused_systems = kLogSystem,
    .why_refused = kIsNoLog,
    .omissions = kCitusOmissions,
    .rules = &kCitusRules,
    .sql_overheads = &kCitusSqlOverheads,
    .plan_format = PlanFormat::ddl,
    .router_is_server = true,
    .version = "13.2"};

}  // namespace shardsim::product_facts
