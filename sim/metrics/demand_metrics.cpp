#include "sim/metrics/demand_metrics.h"

#include <cmath>
#include <cstddef>

#include "sim/metrics/describe_metrics.h"
#include "sim/metrics/headroom.h"

namespace shardsim {

namespace {

void describe_peak_demand(const Demand& demand, MetricSink& sink) {
  ResourceNeeds needs;
  for (const ResourceDescription& r : kResourceKinds)
    needs.demand[r.kind] = std::fmax(demand.resources[r.kind].without_streaming, 0);
  const ResourceNeed peak = needs.highest();
  sink.number("peak", peak.demand,
              "The highest demand on any resource, without the streaming of moves. The rest is the "
              "headroom.");
  sink.called("the demand on the most loaded resource", "demand");
  sink.in_percent();
  sink.text("resource", description_of(peak.resource).name, "That resource; see `resources`.");
  sink.text("measured_by", demand.is_of_ample_run ? "ample_capacity" : "utilization",
            "utilization: the run's own. ample_capacity: that of the same requests and faults on "
            "machines on which nothing queues.");
  sink.integer("is_lower_bound", demand.bound == DemandBound::lower ? 1 : 0,
               "1 if saturation or a quota caps the demand and its imbalance.");
  sink.integer("is_upper_bound", demand.bound == DemandBound::upper ? 1 : 0,
               "1 if the design needs less, since queues let it coalesce more reads or prefer "
               "stronger replicas, or since it had not yet adapted.");
  sink.number("remaining_error_fraction", demand.remaining_errors,
              "The error rate that remains with ample capacity, as when the only replica is down; "
              "null unless it was measured.",
              kFraction);
  sink.called("the error rate with unlimited capacity", "errors on any hardware");
}

void describe_demand_by_resource(const Demand& demand, MetricSink& sink) {
  std::vector<ResourceKind> present;
  for (const ResourceDescription& r : kResourceKinds) {
    if (!std::isnan(demand.resources[r.kind].max)) present.push_back(r.kind);
  }
  sink.map(
      "resources", "<resource>", present,
      "Those that the cluster has of cpu, core, disk, outbound, inbound, routers, consumer, "
      "row_lock, capacity, key_rate, caches, cache_network, disk_space, memory_space and "
      "disk_writes.",
      [](ResourceKind kind) { return description_of(kind).name; },
      [&](ResourceKind kind) {
        const DemandOnResource& own = demand.resources[kind];
        sink.number("max", own.max, "The demand on the most loaded instance.");
        sink.called("the max demand on <resource>", "max <resource> demand");
        sink.in_percent();
        sink.number("mean", own.mean, "The mean over all instances, including idle ones.");
        sink.called("the mean demand on <resource>", "mean <resource> demand");
        sink.in_percent();
        sink.number("without_streaming", own.without_streaming,
                    "The max without the work that streams the data of moves.");
        sink.in_percent();
      });
}

void describe_demand_by_origin(const Demand& demand, MetricSink& sink) {
  sink.object("cpu", "The parts of the nodes' mean CPU demand.", [&] {
    sink.number("operations", demand.operations, "Requests, and the work that they cause later.");
    sink.called("the CPU demand of operations", "CPU for operations");
    sink.in_percent();
    sink.number("background", demand.background, "Compaction, snapshots, retention and repair.");
    sink.called("the CPU demand of background work", "CPU for background");
    sink.in_percent();
    sink.number("streaming", demand.streaming,
                "The data of joins, leaves, rebuilds and balancers.");
    sink.called("the CPU demand of streaming", "CPU for streaming");
    sink.in_percent();
  });
  sink.map(
      "ops", "<operation>", demand.by_operation,
      "The nodes' work per request, including what follows the reply, such as index writes.",
      [](const OperationDemand& operation) { return operation.name; },
      [&](const OperationDemand& operation) {
        sink.number("replica_reads", operation.replica_reads,
                    "Records read and ranges sought, over all replicas.");
        sink.called("the replica reads per <operation>", "<operation> replica reads");
        sink.number("replica_writes", operation.replica_writes,
                    "Records written, over all replicas.");
        sink.called("the replica writes per <operation>", "<operation> replica writes");
        sink.number("cpu_us", operation.cpu_us, "CPU time on cores of speed 1.");
        sink.called("the CPU time per <operation>", "<operation> CPU time");
        sink.number("partitions_touched", operation.partitions_touched, "The mean fan-out.");
        sink.called("the fan-out of <operation> without overload", "<operation> fan-out");
        sink.number("half_width_over_mean", operation.relative_error,
                    "Where a few heavy requests decide replica_writes and cpu_us, as with posts: "
                    "the half-width of their 95% confidence interval, as a share of the value.");
        sink.called("the sampling error of the work per <operation>", "<operation> work error");
        sink.number("busiest_node", operation.busiest_node,
                    "The id of the node that gets most of the operation's replica requests.");
        sink.called("the busiest node of <operation>", "<operation> busiest node id");
        sink.number("busiest_node_fraction", operation.busiest_node_share,
                    "That node's share of the operation's replica requests; 1/n on n even nodes.",
                    kFraction);
        sink.called("the busiest node's share of <operation>", "<operation> busiest node");
      });
  std::vector<std::size_t> charged;
  for (std::size_t cost = 0; cost < demand.cost_shares.size(); ++cost) {
    if (demand.cost_shares[cost] > 0) charged.push_back(cost);
  }
  sink.map(
      "costs", "<cost>", charged,
      "The settings of /cluster/node/service that were charged, `statements` for priced SQL, and "
      "`maintenance` for compaction, snapshots, roll-ups and retention.",
      [](std::size_t cost) { return kServiceCostNames[cost]; },
      [&](std::size_t cost) {
        sink.number("cpu_fraction", demand.cost_shares[cost], "Its share of the nodes' CPU time.",
                    kFraction);
        sink.called("the share of <cost> in the CPU time", "<cost> share");
      });
}

}  // namespace

std::string cost_share_metric(std::string_view cost) {
  return "/metrics/demand/costs/" + std::string{cost} + "/cpu_fraction";
}

void describe_demand(const Demand& demand, MetricSink& sink) {
  describe_peak_demand(demand, sink);
  sink.object_if(
      demand.peak_load.rate_per_s > 0, "peak_load",
      "Present only if the rate varies, or an event raises the demand. The demand is then that at "
      "its highest.",
      [&] {
        sink.number("rate_per_s", demand.peak_load.rate_per_s, "That rate.");
        sink.called("the peak rate", "peak rate");
        sink.number(
            "length_s", demand.peak_load.lasts_s,
            "How long it lasts: a step, a mean burst, half of a cycle, or up to the next event.",
            kLatency);
        sink.called("the length of the peak", "peak length");
      });
  sink.number("max_over_mean", demand.imbalance,
              "The max_over_mean of hotspot.serving_nodes, or else of hotspot.node.", kAtLeastOne);
  sink.called("the load imbalance (max/mean)", "demand max/mean");
  sink.number("mean_cpu_fraction", demand.serving_cpu_mean,
              "The mean CPU demand of the nodes of hotspot.serving_nodes.");
  sink.called("the mean CPU demand of the serving nodes", "mean CPU demand");
  sink.in_percent();
  sink.number("requests_max_over_mean", demand.request_imbalance,
              "Imbalance (max/mean) of the requests that the same nodes are offered.", kAtLeastOne);
  sink.called("the imbalance of the offered requests", "offered request imbalance");
  describe_demand_by_resource(demand, sink);
  describe_demand_by_origin(demand, sink);
  sink.object_if(demand.is_of_ample_run, "node",
                 "Present only if a run with ample capacity has measured it.", [&] {
                   describe_load_distribution(demand.nodes.cpu.loads, demand.nodes.cpu.weights,
                                              "CPU demand of a node.", sink);
                 });
  sink.object_if(demand.added_bytes_per_day > 0, "growth", "Present only if records accumulate.",
                 [&] {
                   sink.number("daily_bytes", demand.added_bytes_per_day,
                               "The data that a day's inserts add, with all replicas.");
                   sink.called("the data added per day", "added per day");
                   sink.number("history_days", demand.history_days,
                               "The days of inserts that fill the first disk, or the memory of an "
                               "in-memory database; null if the space is unlimited.");
                   sink.called("the days of history that fit", "days of history");
                   sink.more_is_better();
                 });
  sink.object_if(demand.disk_reserve > 0, "disk_reserve",
                 "Present only with /cluster/node/disk/reserve.", [&] {
                   sink.number("kept_fraction", demand.disk_reserve,
                               "That share of each disk. It replaces a smaller headroom.",
                               kFraction);
                   sink.called("the disk space that compaction needs", "disk reserve");
                 });
  sink.number("written_bytes_per_s", demand.written_bytes_per_s,
              "The most bytes of replica writes that any node stores per second.");
  sink.called("the bytes that a node writes per second", "written per node");
  sink.object_if(demand.resident_bytes > 0, "resident", "Present only if series take memory.", [&] {
    sink.number("max_bytes", demand.resident_bytes,
                "The most memory that the active series take on any node.");
    sink.called("the memory of a node's active series", "series memory");
  });
}

}  // namespace shardsim
