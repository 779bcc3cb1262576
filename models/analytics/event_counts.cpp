#include "models/analytics/event_counts.h"

#include "sim/metrics/open_times.h"

namespace shardsim {

void describe_analytics_metrics(const EventCounts& counts, MetricSink& sink, Time now) {
  sink.integer("events", counts.events, "Events stored in the log, excluding duplicates.");
  sink.more_is_better();
  sink.integer("shown", counts.shown, "Events that dashboards include.");
  sink.more_is_better();
  sink.integer("waiting", counts.waiting,
               "Events stored but not yet on a dashboard at the end of the run.");
  sink.called("the number of events not on a dashboard");
  sink.mark_as_background_work(Background::backlog, "dashboard backlog");
  sink.integer("late", counts.late, "Events that arrived after their pane was written.");
  sink.called("the number of late events", "", "late events");
  sink.integer("count_writes", counts.writes, "Writes of counts to dashboards.");
  sink.called("the number of dashboard writes", "", "writes to dashboards");
  sink.integer("count_bytes", static_cast<std::uint64_t>(counts.written.count),
               "Total bytes of the dashboard writes.");
  sink.called("the data written to dashboards", "", "data to dashboards");
  sink.number("distinct_users", counts.users,
              "Distinct users over all aggregated events, from the merged sets or sketches of all "
              "partitions; null if distinct counting is off.");
  sink.number("distinct_users_error", counts.users_error, "Relative error of distinct_users.");
  sink.called("the error of the number of distinct users", "", "distinct count error");
  sink.in_percent();
  sink.integer("shuffle_bytes", static_cast<std::uint64_t>(counts.shuffled.count),
               "Bytes of partial sums shuffled between nodes by batch queries.");
  sink.number("partition_max_over_mean", counts.busiest_partition,
              "Imbalance of events over log partitions (max/mean).", kAtLeastOne);
  sink.called("the partition imbalance (max/mean)", "", "partition max/mean");
  sink.integer(
      "heavy_clients", counts.heavy_clients,
      "Heavy clients that were detected and spread over extra partitions; 0 if detection is off.");
  sink.number("clients_hurt_fraction", counts.clients_hurt,
              "Fraction of clients that miss the ingestion SLO: more than 10% of their events were "
              "not stored within /analytics/prompt. Counts clients with at least ten events.",
              kFraction);
  sink.called("the fraction of clients that miss the ingestion SLO", "", "clients slowed");
  sink.object("consumers", "The consumers that read and aggregate the log partitions.", [&] {
    sink.integer("moves", counts.moves,
                 "Partition reassignments, including restarts on the same node.");
    sink.integer("read_again", counts.read_again,
                 "Events replayed after a consumer lost its state.");
    sink.called("the number of replayed events", "", "events replayed");
    sink.integer("unread_most", counts.most_unread, "Maximum backlog of one partition, in events.");
    sink.integer("state_bytes_most", static_cast<std::uint64_t>(counts.held.count),
                 "Peak total size of the consumers' aggregation state.");
    describe_lag("lag_us", counts.lag.distribution_at(now),
                 "Consumer lag: time from an event's append until it is aggregated.", sink,
                 "an event is aggregated", "p99 consumer lag");
  });
  describe_lag("freshness_us", KaplanMeier{counts.freshness, counts.unseen},
               "Time from a pane's first event until the client's dashboard shows it. Excludes "
               "late events, which are written individually.",
               sink, "a dashboard shows an event");
}

}  // namespace shardsim
