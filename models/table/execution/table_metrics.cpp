#include "models/table/execution/table_metrics.h"

namespace shardsim {

namespace {

void describe_call_counts(const CallCounts& counts, double refused_share, MetricSink& sink) {
  const auto fraction = [&](std::uint64_t calls) {
    return counts.all == 0 ? kUnknown
                           : static_cast<double>(calls) / static_cast<double>(counts.all);
  };
  sink.number("single_shard_fraction",
              fraction(counts.all - counts.scatter_gather - counts.distributed),
              "Calls whose rows are on one shard. Reading a lookup index or a reference table adds "
              "no shard.",
              kFraction);
  sink.called("the share of single-shard calls", "", "single-shard");
  sink.more_is_better();
  sink.number("scatter_gather_fraction", fraction(counts.scatter_gather),
              "Calls with a statement that goes to every shard to find its rows.", kFraction);
  sink.called("the share of scatter-gather calls", "", "scatter-gather");
  sink.number("distributed_fraction", fraction(counts.distributed),
              "Calls without a scatter-gather whose rows are on several shards.", kFraction);
  sink.called("the share of distributed calls", "", "distributed");
  sink.number("two_phase_commit_fraction", fraction(counts.two_phase_commits),
              "Calls that write to several shards and commit in two phases.", kFraction);
  sink.called("the share of calls with a two-phase commit", "", "two-phase commits");
  sink.number("cross_shard_join_fraction", fraction(counts.cross_shard_joins),
              "Calls with a join for which the router fetches the rows.", kFraction);
  sink.called("the share of calls with a cross-shard join", "", "cross-shard joins");
  sink.integer("in_doubt", counts.in_doubt,
               "Two-phase commits whose coordinator crashed before it sent the decision.");
  sink.called("the number of transactions in doubt", "", "transactions in doubt");
  sink.number("refused_fraction", refused_share,
              "Calls that the product refuses even after the changes of the work list. They are "
              "simulated as if the application did the work of the router.",
              kFraction);
  sink.called("the share of refused calls", "", "refused");
}

}  // namespace

void describe_table_metrics(const TableMetrics& metrics, const KaplanMeier& lag, MetricSink& sink) {
  sink.number("partition_keys", metrics.partition_keys,
              "Upper bound on the number of shard key values, counting each salt and time bucket.");
  sink.called("the number of partition keys");
  sink.more_is_better();
  sink.number("largest_partition_bytes", metrics.largest_share * metrics.bytes,
              "Expected size of the rows with the most frequent shard key value, which no "
              "placement can divide; without replicas.");
  sink.called("the size of the largest partition", "largest partition");
  sink.number("largest_partition_fraction", metrics.largest_share,
              "That partition's share of the rows.", kFraction);
  sink.called("the share of the rows in the largest partition");
  sink.integer("index_backlog", metrics.index_backlog,
               "Rows whose index writes are pending in the outbox at the end of the run.");
  sink.called("the index backlog");
  sink.mark_as_background_work(Background::backlog, "index backlog");
  describe_lag("index_lag_us", lag,
               "Time from a row's write until the outbox has written its index entries.", sink,
               "all indexes have a row", "p99 index lag");
  sink.object_if(metrics.calls.has_value(), "calls",
                 "Present only for several tables. A call is a transaction, or a statement that "
                 "runs on its own.",
                 [&] {
                   describe_call_counts(metrics.calls.value_or(CallCounts{}), metrics.refused_share,
                                        sink);
                 });
}

}  // namespace shardsim
