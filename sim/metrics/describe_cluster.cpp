#include <algorithm>
#include <string>

#include "sim/metrics/describe_metrics.h"
#include "sim/metrics/metric_sink.h"

namespace shardsim {

void describe_clients(const MetricsInput& input, const OperationRecord& all, MetricSink& sink) {
  const ClientCounters& c = input.clients;
  sink.number("attempts_per_request", ratio(all.attempts, all.completed() + all.failed()),
              "Attempts of the requests that ended, retries and hedges among them, over requests.");
  sink.called("the number of attempts per request");
  sink.integer("retries", c.retries, "Attempts after one that failed.");
  sink.called("the number of retries");
  sink.integer("retries_refused", c.retries_refused,
               "Retries that the retry budget did not allow: their requests failed.");
  sink.integer("hedges", c.hedges, "Second attempts sent while the first went on.");
  sink.integer("hedges_refused", c.hedges_refused, "Hedges that at_most_extra did not allow.");
  sink.integer("hedges_won", c.hedges_won, "Hedges that answered before the first attempt.");
  sink.more_is_better();
  sink.integer("called_off", c.called_off,
               "Tied attempts that their twin's node called off before their work began.");
  sink.integer("breaker_openings", c.breaker_openings, "Times that a circuit breaker opened.");
  NodeCounters nodes;
  for (std::uint32_t i = 0; i < input.recorder->nodes(); ++i) {
    const NodeCounters n = input.recorder->counters(NodeId{i});
    nodes.busy_ns += n.busy_ns;
    nodes.wasted_ns += n.wasted_ns;
    nodes.dropped += n.dropped;
    nodes.shed += n.shed;
  }
  sink.number("wasted_work_fraction", ratio(nodes.wasted_ns, nodes.busy_ns),
              "Of the nodes' busy time, spent on jobs that ended after their client had given the "
              "attempt up.",
              kFraction);
  sink.called("the part of the work that is wasted", "", "wasted work");
  sink.integer("jobs_dropped", nodes.dropped,
               "Jobs that nobody waited for any more when their turn came: passed over.");
  sink.integer("jobs_shed", nodes.shed, "Jobs refused at their turn, since the queue stood.");
}

void describe_faults(const MetricsInput& input, MetricSink& sink) {
  const FaultsInput& f = input.faults;
  const auto describe_node_fault = [&](const char* name, NodeFault what, const std::string& plural,
                                       const char* meaning) {
    const FaultTally& tally = f.nodes[static_cast<std::size_t>(what)];
    sink.object(name, meaning, [&] {
      sink.integer("begun", tally.begun, "How often a node was struck.");
      sink.called("the number of " + plural, "", plural);
      sink.number("node_s", seconds(tally.lasted),
                  "Node-seconds; faults of one kind that overlap at a node count once.");
    });
  };
  describe_node_fault("crash", NodeFault::crash, "crashes",
                      "Crashes of nodes, those of outages among them.");
  describe_node_fault("pause", NodeFault::pause, "pauses", "Pauses of nodes.");
  describe_node_fault("slow", NodeFault::slow, "slow nodes", "Slowness of nodes.");
  describe_node_fault("cut_off", NodeFault::cut_off, "nodes cut off", "Nodes that reached nobody.");
  const auto describe_network_fault = [&](const char* name, const OpenTally& tally,
                                          const char* meaning) {
    sink.object(name, meaning, [&] {
      sink.integer("begun", tally.begun, "How many.");
      sink.number("lasted_s", seconds(tally.lasted), "How long, summed over them.");
    });
  };
  describe_network_fault("partition", f.incidents.partitions, "Partitions of the network.");
  describe_network_fault("loss", f.incidents.losses, "Periods in which messages were lost.");
  sink.integer("outages", f.incidents.outages, "Places that went out by an event.");
  sink.integer("disks_lost", f.incidents.disks_lost, "Nodes whose stored data was lost.");
  sink.integer("suspected", f.detection.suspected,
               "Silences of nodes (crash, pause, cut off) that lasted until they were found out.");
  sink.number("detection_mean_s",
              f.detection.suspected == 0
                  ? kUnknown
                  : seconds(f.detection.taken) / static_cast<double>(f.detection.suspected),
              "From the silence until the node was left out, on average.");
  sink.integer("nodes_down_at_end", f.nodes_down_at_end,
               "Members that were down or paused when the run ended.");
  sink.number("keys_without_replica_fraction", input.system.keys_without_replica_fraction,
              "Of all keys, those that had no replica on a node that was up when the run ended.",
              kFraction);
  sink.called("the part of the keys without a replica that is up", "", "keys without replica");
}

void describe_autoscaling(const AutoscalingTally& t, MetricSink& sink) {
  sink.integer("added", t.added, "Nodes that joined by its decision.");
  sink.integer("removed", t.removed, "Nodes that it sent away.");
  sink.integer("reversals", t.reversals, "Decisions against the one before: oscillation.");
  sink.integer("most_nodes", t.most_nodes, "Members at most.");
  sink.integer("nodes_at_end", t.nodes, "Members at the end, without those that are leaving.");
  sink.number("missing_node_s", t.missing_node_s,
              "Node-seconds that the target asked for beyond the members there were; in overload "
              "more are missing than it can see.");
  sink.number("idle_node_s", t.idle_node_s, "Node-seconds of members beyond what it asked for.");
}

void describe_storage(const StorageInput& input, MetricSink& sink) {
  const StorageCounters& c = input.counters;
  const auto mean_us = [](Duration all, std::uint64_t n) {
    return ratio(microseconds(all), static_cast<double>(n));
  };
  sink.object(
      "storage", "Logs, memories and disks of nodes (/cluster/node), where they have any.", [&] {
        sink.integer("flushes", c.flushes, "Flushes of logs.");
        sink.number("writes_per_flush", ratio(c.flushed, c.flushes),
                    "Writes that one flush commits.");
        sink.number("log_wait_mean_us", mean_us(c.waited_for_log, c.flushed),
                    "From a write's work to the end of its flush, on average.");
        sink.number("miss_fraction", ratio(c.misses, c.reads),
                    "The part of the reads at replicas that needed the disk.", kFraction);
        sink.called("the share of reads that need the disk", "", "disk reads");
        sink.number("disk_utilisation", std::min(input.busiest_disk, 1.0),
                    "The part of the time for which the places of the busiest disk were taken.",
                    kFraction);
        sink.called("the load of the busiest disk", "", "busiest disk");
        sink.number(
            "disk_wait_mean_us", mean_us(c.waited_for_disk, c.disk_jobs),
            "How long a job that needed the disk waited for it, queue included, on average.");
        sink.number("merging_fraction", ratio(seconds(c.merged), input.server_s),
                    "The part of the server time that merges took.", kFraction);
        sink.number("snapshots_fraction", ratio(seconds(c.snapshots), input.server_s),
                    "The part of the server time that snapshots took.", kFraction);
      });
}

}  // namespace shardsim
