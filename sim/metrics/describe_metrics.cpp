#include "sim/metrics/describe_metrics.h"

#include <algorithm>

#include "sim/metrics/metric_sink.h"

namespace shardsim {
namespace {

void describe_leaders(const SystemReport& system_report, MetricSink& sink) {
  const LeaderReport l = system_report.leaders.value_or(LeaderReport{.max_over_mean = kUnknown});
  sink.integer("elections", l.elections, "Successful leader elections.");
  sink.called("the number of elections");
  sink.number("without_leader_s", seconds(l.without_leader),
              "Time from the loss of a leader to the next election, summed over groups that "
              "received requests.");
  sink.integer("redirects", l.redirects, "Requests that reached a node other than the leader.");
  sink.integer("dropped_writes", l.dropped_writes,
               "Acknowledged writes missing from a later leader.");
  sink.mark_as_harm({HarmKind::incomplete_writes, "writes dropped in a failover"});
  sink.number("max_over_mean", l.max_over_mean,
              "Leader imbalance at the end of the run: max/mean of keys led per node. Null without "
              "leaders.",
              kAtLeastOne);
  // Placement alone leaves leaders up to about 1.5x uneven.
  sink.mark_as_harm({.kind = HarmKind::unbalanced_cluster,
                     .label = "leader imbalance at the end",
                     .harmless = 1.5,
                     .only_with = "/metrics/replication/leaders/elections",
                     .remedy = "store.replication.return_leaders_every evens it out"});
}

void describe_replication(const MetricsInput& input, const OperationRecord& all_operations,
                          MetricSink& sink) {
  const SystemReport& s = input.system;
  sink.integer("reads", s.reads, "Completed reads.");
  sink.more_is_better();
  sink.integer(
      "stale_reads", s.stale_reads,
      "Reads that returned a version older than one acknowledged before the read started.");
  sink.called("the number of stale reads");
  sink.number("stale_fraction", ratio(s.stale_reads, s.reads), "Fraction of reads that were stale.",
              kFraction);
  sink.called("the fraction of stale reads", "", "stale fraction");
  sink.mark_as_harm({HarmKind::stale_reads, "stale reads"});
  sink.number("staleness_mean_us",
              ratio(microseconds(s.staleness), static_cast<double>(s.stale_reads)),
              "Mean time since the version returned by a stale read was overwritten.");
  sink.integer("acknowledged_writes", s.acknowledged_writes, "Acknowledged writes.");
  sink.more_is_better();
  sink.integer(
      "acknowledged_writes_lost", s.acknowledged_writes_lost,
      "Acknowledged writes that no remaining replica has; only the last one of each key counts.");
  sink.called("acknowledged writes lost", "writes lost");
  sink.mark_as_harm({HarmKind::data_loss, "acknowledged writes lost"});
  describe_consistency(s, sink);
  describe_repairs(s.repair, sink);
  sink.number("availability",
              1 - latency_distribution_of(all_operations, input.recorder->run_end_time())
                      .never_completed_fraction(),
              "1 minus requests.error_fraction.", kFraction);
  sink.called("the availability");
  sink.more_is_better();
  sink.object("leaders", "Leaders of replica groups, for leader-based replication.",
              [&] { describe_leaders(s, sink); });
  const Duration longest = s.leaders ? s.leaders->longest_without_leader : Duration{0};
  sink.object_if(longest > Duration{0}, "failover", "Present only if a leader was lost.", [&] {
    sink.number("longest_s", seconds(longest),
                "The longest time from the loss of a group's leader to the next election, or to "
                "the end of the run.");
    sink.called("the longest time without a leader", "time without leader");
  });
}

void describe_node_replacement(const ReplacementReport& replacement, MetricSink& sink) {
  sink.integer("nodes", replacement.nodes, "Nodes that were down long enough to be replaced.");
  sink.integer("returned", replacement.returned,
               "Replaced nodes that came back and rejoined without data.");
  sink.number("at_risk_s", seconds(replacement.at_risk),
              "Time during which data was under-replicated: a node was unresponsive or had lost "
              "its disk, and its replicas were not all rebuilt yet.");
  sink.called("the time that data was under-replicated", "at risk", "time under-replicated");
  sink.number("longest_at_risk_s", seconds(replacement.longest),
              "The longest under-replicated time caused by a single node.");
  sink.called("the longest under-replicated time", "longest at risk");
  sink.number("keys_lost_fraction", replacement.keys_lost_fraction,
              "Fraction of the keys that were lost for good: at some time, each of their replicas "
              "was on a node that had lost its disk and was not completely rebuilt.",
              kFraction);
  sink.called("the fraction of the data that is lost", "data lost");
  sink.mark_as_harm({HarmKind::data_loss, "data lost"});
}

void describe_network(const NetworkCounters& network_counters, MetricSink& sink) {
  const auto bytes = [](std::int64_t b) { return static_cast<std::uint64_t>(b); };
  sink.integer("messages", network_counters.messages, "Messages sent.");
  sink.integer("bytes", bytes(network_counters.bytes), "Bytes sent.");
  sink.called("the data sent over the network", "", "network data");
  sink.integer("cross_zone_messages", network_counters.cross_zone_messages, "Cross-zone messages.");
  sink.integer("cross_zone_bytes", bytes(network_counters.cross_zone_bytes), "Cross-zone bytes.");
  sink.integer("cross_region_messages", network_counters.cross_region_messages,
               "Cross-region messages.");
  sink.integer("cross_region_bytes", bytes(network_counters.cross_region_bytes),
               "Cross-region bytes.");
  sink.integer("lost_messages", network_counters.lost_messages, "Messages lost in transit.");
}

void describe_cost(const MetricsInput& input, MetricSink& sink) {
  double node_seconds = 0;
  for (std::size_t i = 0; i < input.recorder->node_count(); ++i) {
    node_seconds += input.recorder->node_membership_s(NodeId{static_cast<std::uint32_t>(i)});
  }
  sink.number("node_hours", node_seconds / 3600,
              "Node-hours of cluster membership in the measurement window.");
  sink.called("the cost in node-hours");
  sink.number(
      "write_amplification", ratio(input.bytes_stored, input.bytes_written),
      "Bytes written by nodes, including rebalancing and repair, per byte written by clients.");
  sink.number("read_amplification", ratio(input.bytes_fetched, input.bytes_read),
              "Bytes read by nodes per byte returned to clients.");
}

void describe_workload(const MetricsInput& input, MetricSink& sink) {
  const Popularity* expected = input.popularity;
  const bool known = expected != nullptr && !expected->groups.empty();
  const Recorder::Ranks& ranks = input.recorder->top_key_request_counts();
  const HeavyHitters& sketch = input.recorder->hot_key_sketch();
  const auto sketched = [&](std::size_t n) {
    double sum = 0;
    for (const HeavyHitters::Hitter& h : sketch.most_frequent_keys(n))
      sum += static_cast<double>(h.count);
    return ratio(sum, static_cast<double>(sketch.total_count()));
  };
  const auto drawn = [&](std::uint64_t n) { return ratio(n, ranks.drawn); };
  const auto share = [&](const char* name, const char* meaning, double keys, double of_drawn) {
    sink.object(name, meaning, [&] {
      sink.number("expected", known ? expected->request_share_of_top_keys(keys) : kUnknown,
                  "Share expected from the key distribution; null if not known before the run.",
                  kFraction);
      sink.number("drawn", of_drawn,
                  "Share observed in the measurement window; null if not counted.", kFraction);
    });
  };
  sink.number("keys", input.key_count, "Number of keys.");
  const bool counted = ranks.drawn > 0;
  share("top_1_share", "Share of the requests for the most popular key.", 1,
        counted ? drawn(ranks.top_1) : sketched(1));
  share("top_10_share", "Share of the requests for the 10 most popular keys.", 10,
        counted ? drawn(ranks.top_10) : sketched(10));
  share("top_1_percent_share", "Share of the requests for the most popular 1% of keys.",
        std::max(1.0, input.key_count / 100), counted ? drawn(ranks.top_percent) : kUnknown);
  sink.integer("bad_rows", input.bad_rows, "Malformed trace rows skipped in the whole run.");
  sink.number("spread_over_s", seconds(input.spread_over),
              "Timestamp resolution of the trace, in trace time, if rows share timestamps; their "
              "requests arrive at random times within that interval. 0 for exact timestamps.");
}

}  // namespace

double measured_sending_duration_s(const Recorder& recorder) {
  const Time from = recorder.setup().measure_from;
  const Time to = std::min(recorder.setup().measure_to, recorder.run_end_time());
  return to > from ? seconds(to - from) : 0;
}

void describe_metrics(const MetricsInput& input, MetricSink& sink) {
  const Recorder& recorder = *input.recorder;
  const OperationRecord all = merged_operation_record(recorder);
  const double sending = measured_sending_duration_s(recorder);

  sink.object(
      "window",
      "The measurement window. Requests count if they start in it, and as throughput if they end "
      "in it.",
      [&] {
        sink.number("start_s", seconds(recorder.setup().measure_from - kStart),
                    "End of the warm-up.");
        sink.number("end_s", seconds(recorder.run_end_time() - kStart), "End of the run.");
        sink.number("sending_s", sending, "Time in the window during which clients sent requests.");
        sink.number("mean_in_system", recorder.mean_requests_in_system(),
                    "Mean number of requests in the system, from intended start to end (checked "
                    "exactly against Little's law).");
      });
  sink.object("requests", "All operations together.", [&] {
    describe_operation(all, rates_of_all_operations(recorder), recorder, sink, kAllOperations);
  });
  std::vector<OperationId> operations;
  for (std::size_t i = 0; i < recorder.operation_count(); ++i) {
    operations.push_back(OperationId{static_cast<std::uint8_t>(i)});
  }
  sink.map(
      "ops", "<operation>", operations, "Request metrics per operation.",
      [&](OperationId id) { return recorder.setup().operations[id.index()]; },
      [&](OperationId id) {
        describe_operation(recorder.operation(id), rates_of_operation(recorder, id), recorder,
                           sink);
      });
  sink.object("hotspot", "Load imbalance, with its lower bound and a random-hash baseline.",
              [&] { describe_hotspots(input, sink); });
  sink.object("rebalance", "Rebalancing: data moved by membership changes in the whole run.",
              [&] { describe_rebalance(input, sink); });
  sink.object_if(input.system.replacement.has_value(), "replacement",
                 "Node replacement and rebuilds in the whole run; present only if "
                 "/store/rebalance/replace_after is set or a disk was lost.",
                 [&] {
                   describe_node_replacement(input.system.replacement.value_or(ReplacementReport{}),
                                             sink);
                 });
  sink.object("replication", "Consistency, durability and availability.",
              [&] { describe_replication(input, all, sink); });
  sink.object("faults", "Faults in the whole run.", [&] { describe_faults(input, sink); });
  sink.object("autoscaling", "Autoscaler activity (/cluster/autoscaling) in the whole run.",
              [&] { describe_autoscaling(input.autoscaling, sink); });
  describe_mitigations(input, sink);
  sink.object("capacity",
              "Use of provisioned capacity (/store/capacity); null if none is configured.",
              [&] { describe_capacity(input, sink); });
  sink.object_if(!input.system.unreached.empty(), "unreached",
                 "Present only if a mitigation or the provisioned capacity acted on no request.",
                 [&] { describe_unreached_settings(input, sink); });
  sink.object_if(input.system.has_automatic_salts, "automatic_salts",
                 R"(Present only if a mitigation has "salts": "auto".)", [&] {
                   sink.text("follow", "node_cpu", "The load that decides the number of salts.");
                 });
  sink.object_if(input.system.routers.has_value(), "routers",
                 "The router tier (/cluster/routers); present only if there is one.",
                 [&] { describe_routers(input, sink); });
  sink.object_if(input.system.caches.has_value(), "caches",
                 "The cache machines (/store/caches); present only if they are described.",
                 [&] { describe_caches(input, sink); });
  sink.object_if(!input.limits.empty(), "limits",
                 "The design's value for each limit of /store/limits; present only if one applies.",
                 [&] { describe_limits(input, sink); });
  sink.object("clients", "Client retries, hedging, circuit breakers and wasted work.",
              [&] { describe_clients(input, all, sink); });
  sink.object("network", "Network traffic.", [&] { describe_network(input.network, sink); });
  sink.object("cost", "Resource cost: node-hours and read and write amplification.",
              [&] { describe_cost(input, sink); });
  sink.object("workload", "Key skew of the workload.", [&] { describe_workload(input, sink); });
  describe_timeline(recorder, sink);
  sink.object("heatmap", "Requests by key range and time, including the warm-up.",
              [&] { describe_heatmap(recorder.heatmap(), sink); });
  sink.object("locks", "Row locks (/cluster/node/contention); the means are null without them.",
              [&] { describe_row_locks(input.contention, sink); });
  sink.object("waits",
              "What slow and failed requests waited for, estimated from a sample of them. Each "
              "list has the causes with a share of at least 1%, the largest first.",
              [&] { describe_waits(input, sink); });
  if (input.storage) describe_storage(*input.storage, sink);
  if (!input.describe_own) return;
  sink.object(input.system_name, "System-specific metrics.", [&] { input.describe_own(sink); });
}

}  // namespace shardsim
