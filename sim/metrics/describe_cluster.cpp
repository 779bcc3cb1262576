#include <algorithm>
#include <string>

#include "sim/metrics/describe_metrics.h"
#include "sim/metrics/metric_sink.h"

namespace shardsim {

void describe_clients(const MetricsInput& input, const OperationRecord& all_operations,
                      MetricSink& sink) {
  const ClientCounters& c = input.clients;
  sink.number("attempts_per_request",
              ratio(all_operations.attempts, all_operations.completed() + all_operations.failed()),
              "Mean attempts per finished request, including retries and hedges.");
  sink.called("the number of attempts per request");
  sink.integer("retries", c.retries, "Attempts sent after a failed attempt.");
  sink.called("the number of retries");
  sink.integer("retries_refused", c.retries_refused,
               "Retries denied by the retry budget; their requests failed.");
  sink.integer("hedges", c.hedges,
               "Hedged attempts: sent while the first attempt was still in flight.");
  sink.called("the number of hedged requests", "", "hedged requests");
  sink.integer("hedges_refused", c.hedges_refused,
               "Hedged attempts denied by the at_most_extra budget.");
  sink.integer("hedges_won", c.hedges_won,
               "Hedged attempts that responded before the first attempt.");
  sink.more_is_better();
  sink.integer("called_off", c.called_off,
               "Tied attempts canceled by the other attempt's node before their work started.");
  sink.integer("breaker_openings", c.breaker_openings, "Times that a circuit breaker opened.");
  NodeCounters nodes;
  for (std::uint32_t i = 0; i < input.recorder->node_count(); ++i) {
    const NodeCounters n = input.recorder->counters(NodeId{i});
    nodes.busy_ns += n.busy_ns;
    nodes.wasted_ns += n.wasted_ns;
    nodes.dropped += n.dropped;
    nodes.shed += n.shed;
  }
  sink.number("wasted_work_fraction", ratio(nodes.wasted_ns, nodes.busy_ns),
              "Fraction of the nodes' busy time spent on jobs that finished after the client had "
              "abandoned the attempt.",
              kFraction);
  sink.called("the fraction of wasted work", "", "wasted work");
  sink.integer("jobs_dropped", nodes.dropped,
               "Jobs dropped at dequeue because no client was waiting for them any more.");
  sink.integer(
      "jobs_shed", nodes.shed,
      "Jobs rejected at dequeue by load shedding, because queueing delay stayed too high.");
}

void describe_faults(const MetricsInput& input, MetricSink& sink) {
  const FaultsInput& f = input.faults;
  const auto describe_node_fault = [&](const char* name, NodeFault what, const std::string& plural,
                                       const char* meaning) {
    const FaultTally& tally = f.nodes[static_cast<std::size_t>(what)];
    sink.object(name, meaning, [&] {
      sink.integer("begun", tally.begun, "Number of node faults of this kind.");
      sink.called("the number of " + plural, "", plural);
      sink.number(
          "node_s", seconds(tally.lasted),
          "Total duration in node-seconds; overlapping faults of one kind on a node count once.");
    });
  };
  describe_node_fault("crash", NodeFault::crash, "crashes",
                      "Node crashes, including those caused by outages.");
  describe_node_fault("pause", NodeFault::pause, "pauses", "Node pauses.");
  describe_node_fault("slow", NodeFault::slow, "slow nodes", "Node slowdowns.");
  describe_node_fault("cut_off", NodeFault::cut_off, "isolated nodes",
                      "Nodes isolated from the network.");
  const auto describe_network_fault = [&](const char* name, const OpenTally& tally,
                                          const char* meaning) {
    sink.object(name, meaning, [&] {
      sink.integer("begun", tally.begun, "Number of network faults of this kind.");
      sink.number("lasted_s", seconds(tally.lasted), "Total duration of these faults.");
    });
  };
  describe_network_fault("partition", f.incidents.partitions, "Network partitions.");
  describe_network_fault("loss", f.incidents.losses, "Periods of message loss.");
  sink.integer("outages", f.incidents.outages, "Failure domains taken down by an outage event.");
  sink.integer("disks_lost", f.incidents.disks_lost, "Nodes whose stored data was lost.");
  sink.integer("suspected", f.detection.suspected,
               "Times that an unresponsive node (crashed, paused or isolated) was marked down.");
  sink.number(
      "detection_mean_s",
      f.detection.suspected == 0
          ? kUnknown
          : seconds(f.detection.taken) / static_cast<double>(f.detection.suspected),
      "Mean failure detection time: from a node becoming unresponsive until it is marked down.");
  sink.integer("nodes_down_at_end", f.nodes_down_at_end,
               "Members that were down or paused when the run ended.");
  sink.number("keys_without_replica_fraction", input.system.keys_without_replica_fraction,
              "Fraction of keys without a live replica at the end of the run.", kFraction);
  sink.called("the fraction of keys without a live replica", "", "keys without replica");
}

void describe_autoscaling(const AutoscalingTally& tally, MetricSink& sink) {
  sink.integer("added", tally.added, "Nodes added by the autoscaler.");
  sink.integer("removed", tally.removed, "Nodes removed by the autoscaler.");
  sink.integer("reversals", tally.reversals,
               "Scaling decisions opposite to the previous one, a measure of oscillation.");
  sink.integer("most_nodes", tally.most_nodes, "Peak number of nodes.");
  sink.integer("nodes_at_end", tally.nodes,
               "Nodes at the end of the run, excluding those being removed.");
  sink.number("missing_node_s", tally.missing_node_s,
              "Underprovisioning: node-seconds below the autoscaler's target size. An "
              "underestimate during overload.");
  sink.number("idle_node_s", tally.idle_node_s,
              "Overprovisioning: node-seconds above the autoscaler's target size.");
}

void describe_row_locks(const ContentionInput& input, MetricSink& sink) {
  const LockCounters c = input.locks.value_or(LockCounters{});
  sink.integer("acquired", c.acquired, "Row locks acquired.");
  sink.more_is_better();
  sink.number("contended_fraction", ratio(c.contended, c.acquired),
              "Fraction of the acquisitions that had to wait.", kFraction);
  sink.called("the fraction of writes that wait for a row lock", "", "lock contention");
  sink.number("wait_mean_us", ratio(microseconds(c.waited), static_cast<double>(c.acquired)),
              "Mean wait for a row lock, over all acquisitions.");
  sink.called("the mean wait for a row lock", "", "lock wait");
  sink.number("hold_mean_us", ratio(microseconds(c.held), static_cast<double>(c.released)),
              "Mean hold time of a row lock. Its inverse is the max write rate of one row.");
  sink.called("the mean hold time of a row lock", "", "lock hold");
  sink.integer("rejected", c.rejected, "Writes rejected because a row lock's queue was full.");
}

void describe_storage(const StorageInput& input, MetricSink& sink) {
  const StorageCounters& c = input.counters;
  const auto mean_us = [](Duration all, std::uint64_t n) {
    return ratio(microseconds(all), static_cast<double>(n));
  };
  sink.object(
      "storage", "Write-ahead log, memory and disk of the nodes, if configured (/cluster/node).",
      [&] {
        sink.integer("flushes", c.flushes, "Log flushes.");
        sink.number("writes_per_flush", ratio(c.flushed, c.flushes),
                    "Mean writes per log flush (group commit size).");
        sink.number("log_wait_mean_us", mean_us(c.waited_for_log, c.flushed),
                    "Mean time from the end of a write's CPU work to the end of its log flush.");
        sink.number("miss_fraction", ratio(c.misses, c.reads),
                    "Cache miss ratio: the fraction of replica reads that went to disk.",
                    kFraction);
        sink.called("the share of reads that go to disk", "", "disk reads");
        sink.number(
            "disk_utilisation", std::min(input.busiest_disk, 1.0),
            "Utilization of the most loaded disk: the mean fraction of its queue depth in use.",
            kFraction);
        sink.called("the utilization of the most loaded disk", "", "max disk utilization");
        sink.number("disk_wait_mean_us", mean_us(c.waited_for_disk, c.disk_jobs),
                    "Mean disk wait, including queueing, of jobs that used the disk.");
        sink.number("merging_fraction", ratio(seconds(c.merged), input.server_s),
                    "Fraction of CPU time spent on compaction.", kFraction);
        sink.number("snapshots_fraction", ratio(seconds(c.snapshots), input.server_s),
                    "Fraction of CPU time spent on snapshots.", kFraction);
      });
}

}  // namespace shardsim
