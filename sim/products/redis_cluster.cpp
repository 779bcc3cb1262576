#include <array>

#include "sim/products/common_costs.h"
#include "sim/products/common_omissions.h"
#include "sim/products/product_list.h"
#include "sim/products/products_common.h"

namespace shardsim::product_facts {

namespace {

constexpr std::string_view kRedis = "Measured: Redis 7.0.15, values of 1 KiB, minus read_kib.";
constexpr std::string_view kRedisSet = "Measured: Redis 7.0.15, values of 100 bytes.";

constexpr auto kRedisFacts = fact_table({
    {kProductDatabase, R"("redis")", kOwnServiceTimes},
    {"/cluster/node/servers", "1", "A node is one single-threaded process."},
    {kProductNodes, kFourShards, kAssumedFact},
    {kProductStrategy, R"("slots")", "Redis cluster specification."},
    {kProductSlots, "16384", "Redis cluster specification."},
    {kProductSubrequests, R"("batch_per_partition")",
     "The keys of one command must be in one slot (same source); SCAN goes to each master."},
    {"/cluster/node/queue", "1000000",
     "Redis rejects no command: maxclients limits only connections (redis.conf). The bound "
     "protects the simulator's memory."},
    {"/cluster/agreement_delay", "0.3",
     "A majority of the masters must report the failure, and each pings the others every half "
     "timeout (specification). Measured failovers took 20 to 24 s."},
    {kProductScheme, R"("primary_backup")", "Redis cluster specification."},
    {kProductReplicaSets, R"("dedicated")", "A replica has all slots of one master (same source)."},
    {kProductReplicas, "2", "One replica per master is recommended (Scale with Redis Cluster)."},
    {"/store/replication/commit", R"("none")", "Replication is asynchronous (same page)."},
    {kProductReads, R"("leader")", "Replicas serve reads only after READONLY (specification)."},
    {"/store/replication/full_coverage", "true", "cluster-require-full-coverage (redis.conf)."},
    {"/store/replication/majority_of_primaries", "true",
     "A majority of the masters elects a replica, and a minority serves no requests "
     "(clusterUpdateState in Redis's source)."},
    {"/store/replication/keeps_restarted_leader", "true",
     "No failover begins before cluster-node-timeout (specification, Failure detection)."},
    {"/store/replication/restart_delay", R"("2s")", "CLUSTER_WRITABLE_DELAY (Redis's source)."},
    {"/store/replication/hold_down", "2", "CLUSTER_FAIL_UNDO_TIME_MULT (Redis's source)."},
    {"/store/rebalance/moves_at_once", "1",
     "redis-cli moves one slot at a time (clusterManagerMoveSlot in redis-cli.c)."},
    {"/store/rebalance/batch", "10", "CLUSTER_MANAGER_MIGRATE_PIPELINE (redis-cli.c)."},
    {"/store/rebalance/partition_overhead", R"("5ms")",
     "The commands that hand over a slot, measured on loopback; see docs/reality.md."},
    {kProductThrottle, R"("10GB")", "redis-cli has no throttle."},
    {"/store/limits/partition_size", R"("512MB")", "The largest string (Redis manual, Strings)."},
    {kProductSenders, R"("source")",
     "A slot's master sends its keys with MIGRATE (specification)."},
    {kProductRebuildSenders, R"("first")",
     "A full synchronization copies the master (Replication)."},
    {"/store/rebalance/rebuild_delay", R"("5s")", "repl-diskless-sync-delay (redis.conf)."},
});

constexpr auto kRedisOmissions = std::to_array<ProductOmission>({
    {"clients that send a batch one slot at a time",
     {"a request has several keys", [](const RunTraits& run) { return run.has_batches; }},
     Bias::optimistic,
     "all its commands are pipelined, so it takes one round trip, not one per slot"},
    {"the servers' work for each call of a migration", kWhenDataMoves, Bias::optimistic,
     "measured joins of 400k to 3M keys took 1.6 to 4.2 times as long"},
    kReplicationOfMovedData,
    {"a master that restarts empty before a failover, and empties its replicas", kWhenDisksAreLost,
     Bias::optimistic, "a replica refills it"},
});

}  // namespace

constinit const Database redis_preset{
    .name = "redis",
    .summary = "Redis, Valkey: all data in memory",
    .service = {.coordinate = {0us, kClientsKnow},
                .get = {11'800ns, kRedis},
                .multi_get = {600ns, kRedis},
                .put = {12'800ns, kRedisSet},
                .multi_put = {1'700ns, kRedisSet},
                .append = kAppend,
                .scan = {11'200ns, "Measured: Redis 7.0.15, a message."},
                .multi_scan = {1'400ns, "As for a get of 1 KiB."},
                .scan_row = {50ns, "Measured: Redis 7.0.15, LRANGE of 1,000 elements."},
                .read_kib = {800ns, "Measured: Redis 7.0.15, LRANGE of 300-byte elements."},
                .write_kib = {kCopyInKib.mean, "Measured: Redis 7.0.15, values of 64 KiB."},
                .stream = {1'700ns, kMoved}},
    .behavior =
        {.contention = Contention::shard_per_core,
         .failure_detection = 15s,
         .election_timeout = Range<Duration>{500ms, 1s},
         .source = "One single-threaded process per core. A replica starts its election 0.5 to 1 s "
                   "after cluster-node-timeout, 15 s by default (Redis cluster specification).",
         .has_leaders = true,
         .is_in_memory = true},
    .space = {.record_overhead = Bytes{107},
              .overhead_source =
                  "Measured: Redis 7.0.15, with a 16-byte key and strings of 32 B to 16 KiB.",
              .record_layout = RecordLayout::size_classes},
    .known_error = {.min_ratio = 1.7, .max_ratio = 1.7, .benchmarks = 1}};

constinit const DatabaseProduct redis_cluster_product{
    .name = "redis_cluster",
    .summary = "Redis Cluster: hash slots on masters with asynchronous replicas",
    .facts = kRedisFacts,
    .own_database = "redis",
    .refused_systems = "analytics table orders video time_series",
    .why_refused = "it finds records only by their key",
    .omissions = kRedisOmissions,
    .version = "7.0",
    .data_model = {
        .no_local_index = "The application keeps its indexes in keys of their own (Redis manual, "
                          "Secondary indexing).",
        .no_key_order =
            "SCAN visits all keys, and applies its pattern afterwards (Redis manual, SCAN)."}};

}  // namespace shardsim::product_facts
