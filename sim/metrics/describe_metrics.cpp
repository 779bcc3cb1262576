#include "sim/metrics/describe_metrics.h"

#include <algorithm>

#include "sim/metrics/metric_sink.h"

namespace shardsim {
namespace {

void describe_leaders(const SystemReport& s, MetricSink& sink) {
  const LeaderReport l = s.leaders.value_or(LeaderReport{.max_over_mean = kUnknown});
  sink.integer("elections", l.elections, "Elections that a leader came of.");
  sink.called("the number of elections");
  sink.number("without_leader_s", seconds(l.without_leader),
              "From a leader's loss to the next one, summed over groups that were asked.");
  sink.integer("redirects", l.redirects, "Requests that met another node than the leader.");
  sink.integer("dropped_writes", l.dropped_writes,
               "Acknowledged writes that a later leader did not have.");
  sink.number("max_over_mean", l.max_over_mean,
              "Keys led by the node that leads most, over the mean, at the end; null where nobody "
              "leads.",
              kAtLeastOne);
}

void describe_replication(const MetricsInput& input, const OperationRecord& all, MetricSink& sink) {
  const SystemReport& s = input.system;
  sink.integer("reads", s.reads, "Reads that were answered.");
  sink.more_is_better();
  sink.integer("stale_reads", s.stale_reads,
               "Of those, answered with an older version than one acknowledged before they began.");
  sink.called("the number of stale reads");
  sink.number("stale_fraction", ratio(s.stale_reads, s.reads), "Stale reads over reads.",
              kFraction);
  sink.called("the part of the reads that are stale", "", "stale part");
  sink.number("staleness_mean_us",
              ratio(microseconds(s.staleness), static_cast<double>(s.stale_reads)),
              "How long the version that a stale read gave had been superseded, on average.");
  sink.integer("acknowledged_writes", s.acknowledged_writes, "Writes that were acknowledged.");
  sink.more_is_better();
  sink.integer("acknowledged_writes_lost", s.acknowledged_writes_lost,
               "Of those, on no replica that counts any more.");
  sink.called("acknowledged writes lost", "writes lost");
  describe_consistency(s, sink);
  describe_repairs(s.repair, sink);
  sink.number("availability", 1 - latencies(all, input.recorder->end()).never_fraction(),
              "The part of the requests that completed, or still will.", kFraction);
  sink.called("the availability");
  sink.more_is_better();
  sink.object("leaders", "Leaders of groups of replicas, where the scheme has them.",
              [&] { describe_leaders(s, sink); });
}

void describe_replacement(const ReplacementReport& r, MetricSink& sink) {
  sink.integer("nodes", r.nodes, "Nodes that stayed away for so long that they were replaced.");
  sink.integer("returned", r.returned, "Of those, nodes that came back, and joined as empty ones.");
  sink.number("at_risk_s", seconds(r.at_risk),
              "How long data had fewer copies than it should: the time in which a node was silent "
              "and not all of its copies had been made again.");
  sink.called("how long data was at risk", "at risk");
  sink.number("longest_at_risk_s", seconds(r.longest),
              "The same of the node for which it took longest.");
  sink.called("the longest time at risk", "longest at risk");
}

void describe_network(const NetworkCounters& n, MetricSink& sink) {
  const auto bytes = [](std::int64_t b) { return static_cast<std::uint64_t>(b); };
  sink.integer("messages", n.messages, "Messages sent.");
  sink.integer("bytes", bytes(n.bytes), "Bytes sent.");
  sink.called("the data sent over the network", "", "network data");
  sink.integer("cross_zone_messages", n.cross_zone_messages, "Of the messages, between zones.");
  sink.integer("cross_zone_bytes", bytes(n.cross_zone_bytes), "Of the bytes, between zones.");
  sink.integer("cross_region_messages", n.cross_region_messages,
               "Of the messages, between regions.");
  sink.integer("cross_region_bytes", bytes(n.cross_region_bytes), "Of the bytes, between regions.");
  sink.integer("lost_messages", n.lost_messages, "Messages that were lost on the way.");
}

void describe_cost(const MetricsInput& input, MetricSink& sink) {
  double node_seconds = 0;
  for (std::size_t i = 0; i < input.recorder->nodes(); ++i) {
    node_seconds += input.recorder->member_s(NodeId{static_cast<std::uint32_t>(i)});
  }
  sink.number("node_hours", node_seconds / 3600, "Time that nodes were members, in the window.");
  sink.called("the cost in node-hours");
  sink.number("write_amplification", ratio(input.bytes_stored, input.bytes_written),
              "Bytes that nodes stored, moves and repairs among them, over those that clients "
              "wrote.");
  sink.number("read_amplification", ratio(input.bytes_fetched, input.bytes_read),
              "Bytes that nodes read, over those that clients received.");
}

void describe_workload(const MetricsInput& input, MetricSink& sink) {
  const Popularity* expected = input.popularity;
  const bool known = expected != nullptr && !expected->groups.empty();
  const Recorder::Ranks& ranks = input.recorder->ranks();
  const HeavyHitters& sketch = input.recorder->hitters();
  const auto sketched = [&](std::size_t n) {
    double sum = 0;
    for (const HeavyHitters::Hitter& h : sketch.top(n)) sum += static_cast<double>(h.count);
    return ratio(sum, static_cast<double>(sketch.total()));
  };
  const auto drawn = [&](std::uint64_t n) { return ratio(n, ranks.drawn); };
  const auto share = [&](const char* name, const char* meaning, double keys, double of_drawn) {
    sink.object(name, meaning, [&] {
      sink.number("expected", known ? expected->top(keys) : kUnknown,
                  "By the distribution; null where it is not known before the run.", kFraction);
      sink.number("drawn", of_drawn, "In the measured window; null where it was not counted.",
                  kFraction);
    });
  };
  sink.number("keys", input.key_count, "How many keys there are.");
  const bool counted = ranks.drawn > 0;
  share("top_1_share", "Share of the requests for the most popular key.", 1,
        counted ? drawn(ranks.top_1) : sketched(1));
  share("top_10_share", "Share of the requests for the 10 most popular keys.", 10,
        counted ? drawn(ranks.top_10) : sketched(10));
  share("top_1_percent_share", "Share of the requests for the most popular 1% of keys.",
        std::max(1.0, input.key_count / 100), counted ? drawn(ranks.top_percent) : kUnknown);
  sink.integer("bad_rows", input.bad_rows,
               "Rows of a trace that can't be read and were left out, over the whole run.");
  sink.number("spread_over_s", seconds(input.spread_over),
              "What each time of a trace stands for, in the trace's time, where rows share times: "
              "their requests came at random moments of it. 0 for exact times.");
}

}  // namespace

double sending_s(const Recorder& recorder) {
  const Time from = recorder.setup().measure_from;
  const Time to = std::min(recorder.setup().measure_to, recorder.end());
  return to > from ? seconds(to - from) : 0;
}

void describe_metrics(const MetricsInput& input, MetricSink& sink) {
  const Recorder& recorder = *input.recorder;
  const OperationRecord all = all_operations(recorder);
  const double sending = sending_s(recorder);

  sink.object("window", "The measured part of the run; what counts began in it.", [&] {
    sink.number("start_s", seconds(recorder.setup().measure_from - kStart), "End of the warm-up.");
    sink.number("end_s", seconds(recorder.end() - kStart), "End of the run.");
    sink.number("sending_s", sending, "How long requests were sent in it.");
    sink.number("mean_in_system", recorder.mean_in_system(),
                "Mean number of requests between intended start and end (Little's law is checked "
                "on it, exactly).");
  });
  sink.object("requests", "All operations together.",
              [&] { describe_operation(all, recorder, sink, kAllOperations); });
  std::vector<OperationId> operations;
  for (std::size_t i = 0; i < recorder.operations(); ++i) {
    operations.push_back(OperationId{static_cast<std::uint8_t>(i)});
  }
  sink.map(
      "ops", "<operation>", operations, "Each operation of the system.",
      [&](OperationId id) { return recorder.setup().operations[id.index()]; },
      [&](OperationId id) { describe_operation(recorder.operation(id), recorder, sink); });
  sink.object("hotspot", "How unevenly load is spread, beside what is possible.",
              [&] { describe_hotspots(input, sink); });
  sink.object("rebalance", "What changes of membership moved, in the whole run.",
              [&] { describe_rebalance(input, sink); });
  sink.object_if(
      input.system.replacement.has_value(), "replacement",
      "What /store/rebalance/replace_after did, in the whole run; only where it is set.",
      [&] { describe_replacement(input.system.replacement.value_or(ReplacementReport{}), sink); });
  sink.object("replication", "What replicas promised and held.",
              [&] { describe_replication(input, all, sink); });
  sink.object("faults", "What failed, in the whole run.", [&] { describe_faults(input, sink); });
  sink.object("autoscaling", "What /cluster/autoscaling did, in the whole run.",
              [&] { describe_autoscaling(input.autoscaling, sink); });
  describe_mitigations(input, sink);
  sink.object("capacity",
              "What provisioned capacity (/store/capacity) did; null where there is none.",
              [&] { describe_capacity(input, sink); });
  sink.object("clients", "What clients did besides sending each request once.",
              [&] { describe_clients(input, all, sink); });
  sink.object("network", "What went over the network.",
              [&] { describe_network(input.network, sink); });
  sink.object("cost", "What it took.", [&] { describe_cost(input, sink); });
  sink.object("workload", "How skewed the requests were.", [&] { describe_workload(input, sink); });
  sink.object("timeline", "The whole run, warm-up included, an interval an entry.",
              [&] { describe_timeline(recorder, sink); });
  sink.object("heatmap", "Requests over key space and time, warm-up included.",
              [&] { describe_heatmap(recorder.heatmap(), sink); });
  if (input.storage) describe_storage(*input.storage, sink);
  if (!input.describe_own) return;
  sink.object(input.system_name, "What no other system has.", [&] { input.describe_own(sink); });
}

}  // namespace shardsim
