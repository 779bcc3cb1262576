#include "models/analytics/event_counts.h"

#include "sim/metrics/open_times.h"

namespace shardsim {

void describe_counts(const EventCounts& c, MetricSink& sink, Time now) {
  sink.integer("events", c.events, "Events stored in the log, excluding duplicates.");
  sink.more_is_better();
  sink.integer("shown", c.shown, "Events that dashboards include.");
  sink.more_is_better();
  sink.integer("waiting", c.waiting,
               "Events stored but not yet on a dashboard at the end of the run.");
  sink.background(Background::backlog, "events not on a dashboard");
  sink.integer("late", c.late, "Events that arrived after their pane was written.");
  sink.called("the number of late events", "", "late events");
  sink.integer("count_writes", c.writes, "Writes of counts to dashboards.");
  sink.called("the number of dashboard writes", "", "writes to dashboards");
  sink.integer("count_bytes", static_cast<std::uint64_t>(c.written.count),
               "Total bytes of the dashboard writes.");
  sink.called("the data written to dashboards", "", "data to dashboards");
  sink.number("distinct_users", c.users,
              "Distinct users over all aggregated events, from the merged sets or sketches of all "
              "partitions; null if distinct counting is off.");
  sink.number("distinct_users_error", c.users_error, "Relative error of distinct_users.");
  sink.called("the error of the number of distinct users", "", "distinct count error");
  sink.in_percent();
  sink.integer("shuffle_bytes", static_cast<std::uint64_t>(c.shuffled.count),
               "Bytes of partial sums shuffled between nodes by batch queries.");
  sink.number("partition_max_over_mean", c.busiest_partition,
              "Imbalance of events over log partitions (max/mean).", kAtLeastOne);
  sink.called("the partition imbalance (max/mean)", "", "partition max/mean");
  sink.integer(
      "heavy_clients", c.heavy_clients,
      "Heavy clients that were detected and spread over extra partitions; 0 if detection is off.");
  sink.number("clients_hurt_fraction", c.clients_hurt,
              "Fraction of clients that miss the ingestion SLO: more than 10% of their events were "
              "not stored within /analytics/prompt. Counts clients with at least ten events.",
              kFraction);
  sink.called("the fraction of clients that miss the ingestion SLO", "", "clients slowed");
  sink.object("consumers", "The consumers that read and aggregate the log partitions.", [&] {
    sink.integer("moves", c.moves, "Partition reassignments, including restarts on the same node.");
    sink.integer("read_again", c.read_again, "Events replayed after a consumer lost its state.");
    sink.called("the number of replayed events", "", "events replayed");
    sink.integer("unread_most", c.most_unread, "Maximum backlog of one partition, in events.");
    sink.integer("state_bytes_most", static_cast<std::uint64_t>(c.held.count),
                 "Peak total size of the consumers' aggregation state.");
    describe_lag("lag_us", c.lag.distribution_at(now),
                 "Consumer lag: time from an event's append until it is aggregated.", sink,
                 "an event is aggregated", "p99 consumer lag");
  });
  describe_lag("freshness_us", KaplanMeier{c.freshness, c.unseen},
               "Time from a pane's first event until the client's dashboard shows it. Excludes "
               "late events, which are written individually.",
               sink, "a dashboard shows an event");
}

}  // namespace shardsim
