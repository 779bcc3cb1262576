#include "sim/tools/output/glossary.h"

#include <string>

#include "sim/tools/results/result_summary.h"

namespace shardsim {

namespace {

std::vector<GlossaryEntry> terms_and_labels() {
  return {
      // Terms of the field, and products.
      {{"service level objective", "SLA"},
       "Bounds on latency and errors that a design must meet.",
       {"/objective"}},
      {{"vnode", "token"},
       "One of a node's positions on the hash ring. More vnodes even out the load.",
       {"/store/placement/virtual_nodes"}},
      {{"consistency level"},
       "How many replicas a read or a write waits for.",
       {"/store/replication/consistency", "/store/replication/read_quorum",
        "/store/replication/write_quorum", "/metrics/replication/stale_fraction"}},
      {{"replication factor", "RF"},
       "The number of replicas of each record.",
       {"/store/replication/replicas"}},
      {{"hot partition", "hot shard"},
       "A partition with far more than its share of the load.",
       {"/store/key_scheme", "/store/mitigations", "/metrics/hotspot/partition/max_over_mean"}},
      {{"hot key"},
       "A key with so many requests that no placement balances its load.",
       {"/workload/keys/distribution", "/store/mitigations",
        "/metrics/hotspot/key/hottest/<index>/share"}},
      {{"row lock", "lock contention", "hot row"},
       "Writes to one row take turns, so a hot row saturates however many cores its node has.",
       {"/cluster/node/contention", "/cluster/node/lock_hold", "/metrics/hotspot/lock_max"}},
      {{"shard per core", "thread per core"},
       "Each partition key is served by one core, which can saturate while its node is idle.",
       {"/cluster/node/contention", "/metrics/hotspot/core_max"}},
      {{"skew"},
       "Uneven key popularity, or the load imbalance that it causes.",
       {"/workload/keys/distribution/zipf/exponent", "/metrics/hotspot/node/max_over_mean"}},
      {{"tail latency"},
       "The latency of the slowest requests, such as p99 or p99.9.",
       {"/clients/hedge", "/metrics/requests/latency_us/p99"}},
      {{"QPS", "RPS", "ops/s", "throughput"},
       "Requests per second. A config sets the offered rate, and `capacity` finds the max "
       "throughput.",
       {"/workload/arrivals/rate", "/metrics/requests/offered_per_s",
        "/metrics/hotspot/max_throughput_per_s"}},
      {{"saturation"},
       "100% utilization of a resource, whose queue then grows. The request rate at that point is "
       "the max throughput.",
       {"/metrics/hotspot/node/max", "/metrics/hotspot/max_throughput_per_s"}},
      {{"shard", "sharding"},
       "Splitting the data into partitions (shards) and placing them on nodes. `list placements` "
       "shows the strategies.",
       {"/store/placement", "/store/key_scheme"}},
      {{"rebalancing", "resharding"},
       "Moving data between nodes after a membership change or to even out the load.",
       {"/events/#/add_nodes", "/store/rebalance/planner", "/store/rebalance/throttle",
        "/metrics/rebalance/keys_moved_over_all"}},
      {{"warning", "doubts"},
       "A likely mistake in a valid config. `check` lists warnings, and results store them as "
       "`warnings`.",
       {"/accept"}},
      {{"within", "±", "confidence interval"},
       "The half-width of the 95% confidence interval of a mean. More seeds narrow it.",
       {"/replications"}},
      {{"router", "mongos", "vtgate", "proxy"},
       "A stateless server that sends each request to its shards and merges the replies.",
       {"/cluster/routers/count", "/metrics/routers/cores_busy"}},
      {{"replica set"},
       "The nodes that hold one shard: a primary and its secondaries.",
       {"/cluster/shards", "/store/replication/replica_sets"}},
      {{"jumbo chunk", "large partition", "wide partition"},
       "So many rows with one partition key that the product can't split, move or read them well.",
       {"/store/limits/partition_size", "/store/limits/recommended_partition_size"}},
      {{"provisioned capacity", "DynamoDB"},
       "Read and write units per second, with adaptive capacity and split for heat as mitigations.",
       {"/store/capacity", "/store/mitigations", "/metrics/capacity/throttled"}},
      {{"Postgres", "PostgreSQL", "pg_dump", "pg_stat_statements"},
       "`fit` reads a PostgreSQL schema and its statistics, and `run` then searches for a sharding "
       "plan. The database preset \"postgresql\" has its service times, and the product \"citus\" "
       "shards it.",
       {"/table/tables", "/cluster/node/database", "/product"}},
      {{"foreign key"},
       "A reference from one table to another. The plan search follows foreign keys to find the "
       "tables that can be co-located.",
       {"/table/tables/<name>/foreign_keys", "/table/plan/<name>/through"}},
      {{"colocation", "co-location", "table family"},
       "Sharding related tables by the same value, such as the tenant, so that their joins and "
       "transactions stay on one shard.",
       {"/table/plan", "/table/plan/<name>/shard_key",
        "/metrics/table/calls/single_shard_fraction"}},
      {{"join", "cross-shard join"},
       "A join runs within each shard if its tables are co-located or reference tables; otherwise "
       "the router fetches the rows. For a node that joins the cluster, see `explain rebalancing`.",
       {"/table/statements/<name>/tables", "/metrics/table/calls/cross_shard_join_fraction"}},
      {{"transaction", "distributed transaction", "two-phase commit", "2PC"},
       "Statements that commit together. A transaction that writes to several shards needs "
       "two-phase commit.",
       {"/table/transactions", "/metrics/table/calls/distributed_fraction",
        "/metrics/table/calls/two_phase_commit_fraction"}},
      {{"Kafka"},
       "Modeled by the partitioned log and the consumers of the system `analytics`.",
       {"/cluster/node/database", "/metrics/analytics/consumers/lag_us/p99"}},

      // Labels and column titles.
      {{"column", "role"},
       "A column of a data file, and what `fit` uses it for. In a sharding plan, a table's role is "
       "a family of distributed tables, reference or single shard."},
      {{"size"}, "In a sharding plan, the size of a table's rows, without replicas."},
      {{"shard key"},
       "The column, or columns, whose values determine a row's shard.",
       {"/table/shard_key", "/table/plan"}},
      {{"top value", "empty"},
       "The share of a file's rows that have a column's most frequent value, or no value."},
      {{"type", "fixes"},
       "Whether a query reads, inserts or updates, and the columns that it filters by equality."},
      {{"flag"}, "Why a design is ranked last: it misses the SLO, or has clearly more errors."},
      {{"max/mean", "imbalance (max/mean)"},
       "Load imbalance: the most loaded node over the mean of all nodes."},
      {{"random hash"}, "The expected imbalance if an ideal hash function placed the keys."},
      {{"lower bound"}, "The lowest imbalance that any placement can reach with these keys."},
      {{"cv"},
       "Coefficient of variation: the standard deviation of the nodes' shares over their mean."},
      {{"min", "max"}, "The smallest and the largest share of any node."},
      {{"keys moved"}, "The share of the keys that change their node."},
      {{"hash space moved", "exact"},
       "The exact share of the key space that moves; the keys are a sample of it."},
      {{"ideal (1/n)", "ideal", "least"},
       "The smallest share that has to move for an even distribution."},
      {{"load", "load moved", "load share", "share of the load"},
       "The share of the requests that a node or a key gets, or whose keys move."},
      {{"salted writes", "load, salted"},
       "The write load after hot keys are split into salted keys."},
      {{"salted reads", "max load/unsalted mean"},
       "The read load of the most loaded node with salting, over the mean without it."},
      {{"per salt", "of each salt"},
       "The share of the requests that each salted key of a hot key gets."},
      {{"read fan-out", "names a read asks"}, "The number of salted keys that one read fetches."},
      {{"between existing nodes", "between other nodes", "between survivors", "between others"},
       "The share of the keys that move between nodes that the change does not concern."},
      {{"new weights"}, "The data moved when nodes get other weights."},
      {{"cost", "memory", "lookup on this machine", "a look-up, on this machine"},
       "A strategy's cost in `partition`: its table memory per client, and the time of a lookup. "
       "In `fit`, the calibrated CPU time per message, record or KiB."},
      {{"time to recover"},
       "The time from an event until the SLO and the error bound hold again, and backlogs and hit "
       "ratios are back. Without an SLO on latency, p99 may be twice that before the events."},
      {{"slowest recoveries", "any event"},
       "Each design's time to recover from the events that take longest, or from any event if "
       "none takes time."},
      {{"min hits"}, "The lowest hit ratio of the front caches between an event and the next."},
      {{"peak backlog"}, "The highest level of a lag or backlog that an event has raised."},
      {{"later miss at"},
       "When the SLO is missed after five healthy seconds, and so not because of the event."},
      {{"no challenges"}, "The nodes that a design needs under normal load, with headroom."},
      {{"no headroom"}, "The fewest nodes on which a design holds in every challenge."},
      {{"hottest keys"}, "The keys with the most requests."},
      {{"master"}, "A node of a Redis or Valkey shard list that owns hash slots."},
      {{"partition of each key"}, "The partition or slot of a key; the same under every seed."},
      {{"p99.9"}, "The latency that 99.9% of the requests stay within."},
      {{"unbounded"},
       "The percentile falls on a request that failed or was unfinished at the end."},
      {{"busiest node's share"},
       "The share of an operation's replica requests that one node gets; 1/n on n even nodes.",
       {"/metrics/demand/ops/<operation>/busiest_node_fraction"}},
      {{"hottest node", "mean node", "median node", "coolest node", "busy", "CPU"},
       "CPU utilization: of the most loaded, the average, the median or the least loaded node."},
      {{"headroom"},
       "100% minus the highest demand on any resource, without the streaming of moves."},
      {{"load margin"},
       "How much more load the cluster takes before it misses the SLO or saturates."},
      {{"strength"},
       "The one quantity that says how hard a challenge is. A verdict lists their names, which "
       "--set takes."},
      {{"growth limit"},
       "The multiple of the load at which a demand that more nodes do not lower, such as that of a "
       "hot key or of scatter-gathers, takes a design's headroom."},
      {{"overall"}, "In a scorecard's table, a design's worst state in any challenge."},
      {{"worst operation", "p99 before"},
       "The operation whose p99 rises most during an event, and its p99 before that event."},
      {{"screened"}, "Whether the cell is an estimate from a short run of --quick."},
      {{"of the limit"}, "The measured value over the SLO's bound; the SLO is met up to 1."},
      {{"to change", "ops/s before", "refused before"},
       "The statements that a plan's work list changes; and for the SQL as it is, the estimated "
       "max "
       "throughput and the share of the calls that the product refuses.",
       {"/table/sql", "/metrics/table/calls/refused_fraction"}},
      {{"node-hours"}, "The total node time, relative to the unchanged config."},
      {{"worth its cost"}, "A star marks changes that no other beats at the same or lower cost."},
      {{"highest rate", "limited by"},
       "The highest rate at which a design holds in every challenge, and the challenge that fails "
       "beyond it."},
      {{"with headroom"}, "The highest rate at which a design also keeps the wanted headroom."},
      {{"crossover"}, "The value from which another design is the best."},
      {{"before", "after"}, "The means of the baseline and of the other result."},
      {{"change", "change_fraction", "significant"},
       "The change of the mean with its 95% confidence interval, if it is significant."},
      {{"slowest", "client", "at", "point"},
       "Columns of the slowest requests in `why`: the latency, the wait at the client, the "
       "intended start, and the point of the sweep."},
      {{"published", "measured", "allowed", "from"},
       "Columns of `list gallery`: the published value, shardsim's value, the accepted range, and "
       "the location in the source."},
      {{"predicted", "difference"},
       "The simulated value, and its deviation from that of a real system."},
      {{"spread"},
       "The spread of repeated measurements, which limits the accuracy of any prediction."},
      {{"metric"}, "A measured value; `list metrics` has the full names."},
      {{"setting", "value", "in the config"},
       "A config key and its value; `check --resolved` shows all."},
      {{"operation", "share"}, "A type of client request, and its share of the default mix."},
      {{"error"}, "Why a run failed: a column of index.csv."},
      {{"~"}, "Fewer than 10 requests lie above this percentile, so it is rough.", {"/duration"}},
      {{"disk per node"},
       "The bytes that a node stores at the end of the run, with all replicas and after any "
       "compression."},
      {{"key imbalance"}, "The keys of the node with the most over the mean, whatever their load."},
      {{"outcome"}, "How a design fares among those under the same conditions, or its flag."},
      {{"bottleneck"},
       "The resource or the kind of waiting that accounts for most of the tail latency. For an "
       "option: the resource that saturates first."},
      {{"option", "max ops/s", "cores", "data/node", "months"},
       "Columns of the comparison with today's server: all cores with routers and standbys, the "
       "mean data on a node, and the months until the load reaches max throughput."},
      {{"background"},
       "Work that outlasts its request: consumer lag, undelivered fan-out, index lag."},
      {{"even load"}, "The number of nodes that would suffice without load imbalance."},
      {{"seeds met"}, "The number of seeds under which the SLO is met."},
      {{"design", "challenge", "seeds", "rank", "resource", "bounds"},
       "Columns of a summary: the point of the sweep, its runs, its place among its rivals, the "
       "resource with the highest demand, and the fields that are inexact."},
      {{"max_cpu_fraction", "rate_with_headroom_per_s", "limiting_challenge"},
       "Columns of `capacity`: the utilization of the most loaded node at the limit, the highest "
       "rate with headroom, and the challenge that fails beyond the limit."},
  };
}

}  // namespace

std::span<const GlossaryEntry> glossary() {
  static const std::vector<std::string> interval_columns = [] {
    std::vector<std::string> names;
    for (const SummaryFieldDescription& f : kSummaryFields) {
      for (const char* end : {"_low", "_high"}) names.push_back(std::string{f.name} + end);
    }
    return names;
  }();
  static const std::vector<GlossaryEntry> entries = [] {
    std::vector<GlossaryEntry> all = terms_and_labels();
    // A name of one word is a term or a setting already.
    for (const SummaryFieldDescription& f : kSummaryFields) {
      if (std::string_view{f.name}.contains('_')) all.push_back({{f.name}, f.meaning});
    }
    all.push_back({{interval_columns.begin(), interval_columns.end()},
                   "An end of the confidence interval of a summary's value over the seeds."});
    return all;
  }();
  return entries;
}

}  // namespace shardsim
