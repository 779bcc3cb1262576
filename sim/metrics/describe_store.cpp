// Store metrics: consistency, repair, hot-key mitigations, provisioned capacity and rebalancing.
#include <algorithm>
#include <vector>

#include "sim/metrics/describe_metrics.h"
#include "sim/metrics/metric_sink.h"
#include "sim/metrics/move_times.h"

namespace shardsim {

namespace {

/// Isotonic regression by the pool-adjacent-violators algorithm. The probability that a read sees a
/// write should increase with the time since the write, so adjacent buckets that violate this are
/// merged.
std::vector<WriteVisibility::Bucket> isotonic_fit(
    const std::vector<WriteVisibility::Bucket>& buckets) {
  std::vector<WriteVisibility::Bucket> pools;
  for (const WriteVisibility::Bucket& b : buckets) {
    pools.push_back(b);
    while (pools.size() > 1) {
      const WriteVisibility::Bucket& last = pools.back();
      WriteVisibility::Bucket& before = pools[pools.size() - 2];
      // Compare saw / reads of both buckets, cross-multiplied to avoid division by zero.
      if (static_cast<double>(before.saw) * static_cast<double>(last.reads) <
          static_cast<double>(last.saw) * static_cast<double>(before.reads)) {
        break;
      }
      before.end = last.end;
      before.reads += last.reads;
      before.saw += last.saw;
      pools.pop_back();
    }
  }
  return pools;
}

double write_visibility_probability_at(const std::vector<WriteVisibility::Bucket>& age_buckets,
                                       Duration time_since_write) {
  double seen = kUnknown;
  for (const WriteVisibility::Bucket& p : age_buckets) {
    if (p.first <= time_since_write) seen = ratio(p.saw, p.reads);
  }
  return seen;
}

double time_to_write_visibility_us(const std::vector<WriteVisibility::Bucket>& age_buckets,
                                   double probability) {
  for (const WriteVisibility::Bucket& p : age_buckets) {
    if (ratio(p.saw, p.reads) >= probability) return microseconds(p.first);
  }
  return kUnknown;
}

// Maximum number of node-to-node data flows listed per rebalance operation; the largest are kept.
constexpr std::size_t kMaxListedFlows = 100;
// Maximum number of rebalance operations listed in a result; the totals still cover all of them.
constexpr std::size_t kMaxListedRebalances = 100;

std::uint64_t unsigned_byte_count(Bytes b) { return static_cast<std::uint64_t>(b.count); }

/// Describes the fields shared by each listed rebalance operation and by the total.
void describe_rebalance_data_movement(const RebalanceOperation& rebalance, MetricSink& sink) {
  sink.number("planned_replicas", rebalance.keys, "Key replicas planned to move to another node.");
  sink.integer("planned_bytes", unsigned_byte_count(rebalance.bytes_planned),
               "Bytes planned to move.");
  sink.integer("sent_bytes", unsigned_byte_count(rebalance.bytes_moved),
               "The part of planned_bytes that was sent by the end of the run.");
  sink.called("the bytes sent", "", "bytes sent");
  sink.integer("chunks", rebalance.chunks, "Chunks transferred.");
  sink.integer("retries", rebalance.retries, "Chunks resent after a crash.");
  sink.integer("most_at_once", rebalance.most_at_once,
               "Peak number of nodes sending concurrently.");
  sink.called("the peak number of concurrent senders");
  sink.integer("moves", rebalance.moves, "Partition replicas moved by a planner.");
  sink.called("the number of moves");
  sink.integer("repeated_moves", rebalance.repeated,
               "Moves of a replica that had arrived at the source node within repeat_window.");
  sink.called("the number of repeated moves");
  sink.integer(
      "returned_moves", rebalance.returned,
      "Moves to a node that had given up a replica of that partition within repeat_window.");
  sink.called("the number of reversed moves");
  sink.integer("splits", rebalance.splits, "Partition splits.");
  sink.integer("merges", rebalance.merges, "Merges of adjacent partitions.");
}

RebalanceOperation sum_of_rebalances(const std::vector<RebalanceOperation>& operations) {
  RebalanceOperation sum;
  for (const RebalanceOperation& o : operations) {
    sum.keys_moved_fraction += o.keys_moved_fraction;
    sum.least_fraction += o.least_fraction;
    sum.keys += o.keys;
    sum.bytes_planned += o.bytes_planned;
    sum.bytes_moved += o.bytes_moved;
    sum.chunks += o.chunks;
    sum.retries += o.retries;
    sum.most_at_once = std::max(sum.most_at_once, o.most_at_once);
    sum.moves += o.moves;
    sum.repeated += o.repeated;
    sum.returned += o.returned;
    sum.splits += o.splits;
    sum.merges += o.merges;
  }
  return sum;
}

double rebalance_duration_s(const RebalanceOperation& operation, Time run_end) {
  return operation.finished ? seconds(operation.end - operation.start)
                            : whole_move_time_s(operation, run_end);
}

double total_rebalance_s(const std::vector<RebalanceOperation>& operations, Time run_end) {
  double all_s = 0;
  for (const RebalanceOperation& o : operations) all_s += rebalance_duration_s(o, run_end);
  return all_s;
}

std::vector<MoveReason> largest_migration_flows(std::vector<MoveReason> reasons) {
  std::ranges::stable_sort(reasons, [](const MoveReason& a, const MoveReason& b) {
    if (a.fraction != b.fraction) return a.fraction > b.fraction;
    if (a.source != b.source) return a.source < b.source;
    return a.destination < b.destination;
  });
  if (reasons.size() > kMaxListedFlows) reasons.resize(kMaxListedFlows);
  return reasons;
}

}  // namespace

void describe_consistency(const SystemReport& system_report, MetricSink& sink) {
  const std::vector<WriteVisibility::Bucket> counts = system_report.visibility.buckets();
  const std::vector<WriteVisibility::Bucket> pools = isotonic_fit(counts);
  sink.object(
      "t_visibility",
      "t-visibility: the probability that a read returns the latest acknowledged write, by the "
      "time t since that write, including cache hits and coalesced reads, but no scans of the "
      "store. An isotonic fit over "
      "buckets of a quarter octave. Null if no read started that soon.",
      [&] {
        sink.number("at_1ms", write_visibility_probability_at(pools, 1ms),
                    "Probability for a read 1 ms after the write.", kFraction);
        sink.more_is_better();
        sink.number("at_10ms", write_visibility_probability_at(pools, 10ms),
                    "Probability for a read 10 ms after the write.", kFraction);
        sink.more_is_better();
        sink.number("at_100ms", write_visibility_probability_at(pools, 100ms),
                    "Probability for a read 100 ms after the write.", kFraction);
        sink.more_is_better();
        sink.number("at_1s", write_visibility_probability_at(pools, 1s),
                    "Probability for a read 1 s after the write.", kFraction);
        sink.more_is_better();
        sink.number(
            "t_999_us", time_to_write_visibility_us(pools, 0.999),
            "Time after a write from which 99.9% of reads return it; null if never reached.");
      });
  std::vector<std::vector<double>> rows;
  for (const WriteVisibility::Bucket& b : counts) {
    rows.push_back({microseconds(b.first), microseconds(b.end), static_cast<double>(b.reads),
                    static_cast<double>(b.saw)});
  }
  sink.rows("reads_by_age", rows,
            "Rows [from, to, reads, saw]: `reads` reads started in [from, to) us after the latest "
            "acknowledged write of their key, and `saw` of them returned that write.");
  sink.integer(
      "session_reads", system_report.session_reads,
      "Reads of a key that the same session had read before; 0 unless observe_sessions is set.");
  sink.integer("monotonic_violations", system_report.monotonic_violations,
               "Monotonic read violations: session reads that returned an older version than a "
               "previous read.");
  sink.number("monotonic_violation_fraction",
              ratio(system_report.monotonic_violations, system_report.session_reads),
              "Fraction of session reads that violated monotonic reads.", kFraction);
}

void describe_repairs(const RepairReport& repairs, MetricSink& sink) {
  const auto bytes = [](Bytes b) { return static_cast<std::uint64_t>(b.count); };
  sink.object("read_repair", "Read repair.", [&] {
    sink.integer("differed", repairs.reads_that_differed,
                 "Reads whose replicas returned different versions, including late responses.");
    sink.integer("copies_mended", repairs.read_repairs, "Replicas updated by read repair.");
  });
  sink.object("hints", "Hinted handoff: writes stored for replicas that were down.", [&] {
    sink.integer("stored", repairs.hints_stored, "Hints stored on fallback nodes.");
    sink.called("the number of hints", "", "hints");
    sink.integer("delivered", repairs.hints_delivered, "Hints delivered to their target replica.");
    sink.integer("expired", repairs.hints_expired,
                 "Hints not stored because the replica was down longer than the hint window, or "
                 "dropped because it left the cluster.");
    sink.integer("lost", repairs.hints_lost,
                 "Hints lost with the disk of the node that stored them.");
    sink.integer("waiting", repairs.hints_waiting, "Undelivered hints at the end of the run.");
    sink.integer("waiting_bytes", bytes(repairs.hint_bytes_waiting),
                 "Size of the undelivered hints.");
    sink.integer("most_waiting", repairs.most_hints_waiting, "Peak hint backlog.");
  });
  sink.object_if(
      repairs.catch_up_s.has_value(), "catch_up",
      "Present only if a node has returned that hints or a log bring up to date, or nothing.", [&] {
        sink.number("longest_s", repairs.catch_up_s.value_or(kUnknown),
                    "The longest time from a node's return until it has the writes that it missed; "
                    "infinite if the run ends before.",
                    kLatency);
        sink.called("the longest time to catch up", "catch-up time");
      });
  sink.object("anti_entropy", "Anti-entropy repair by Merkle tree comparison.", [&] {
    sink.integer("exchanges", repairs.exchanges, "Tree comparisons between two replicas.");
    sink.integer("skipped", repairs.exchanges_skipped,
                 "Comparisons abandoned because a replica was down or a message was lost.");
    sink.integer("leaves_differed", repairs.leaves_differed, "Merkle tree leaves that differed.");
    sink.integer("copies_mended", repairs.keys_mended, "Replicas updated to a newer version.");
    sink.integer("bytes", bytes(repairs.exchange_bytes), "Bytes of hashes and rows sent.");
  });
}

void describe_mitigations(const MetricsInput& input, MetricSink& sink) {
  sink.map(
      "mitigations", "<kind>", input.system.mitigations,
      "Counters for each entry of /store/mitigations; every attempt counts as a request.",
      [](const MitigationCounters& c) { return c.kind; },
      [&](const MitigationCounters& c) {
        sink.integer("reads", c.reads, "Reads seen by the cache or by request coalescing.");
        sink.integer("hits", c.hits, "Cache hits.");
        sink.more_is_better();
        sink.integer("misses", c.reads - c.hits - c.coalesced, "Reads forwarded to the store.");
        sink.called("the number of cache misses");
        sink.number("hit_ratio", ratio(static_cast<double>(c.hits), c.reads),
                    "Cache hit ratio: hits / reads.", kFraction);
        sink.called("the hit ratio");
        sink.more_is_better();
        sink.integer("coalesced", c.coalesced,
                     "Reads coalesced with an in-flight read of the same key.");
        sink.integer("stale_reads", c.stale_reads,
                     "Cache hits and coalesced reads that returned a version older than one "
                     "acknowledged before they started; included in /metrics/replication.");
        sink.number("staleness_mean_us", ratio(microseconds(c.staleness), c.stale_reads),
                    "Mean time since the first acknowledged write that a stale read missed.");
        sink.integer(
            "hot_keys", c.hot_keys,
            "Hot-key detections; a key that cools down and becomes hot again counts again.");
        sink.called("the number of hot keys detected");
        sink.integer("hot_requests", c.hot_requests,
                     "Requests for keys currently classified as hot.");
        sink.integer("extra_reads", c.extra_reads,
                     "Read amplification: reads sent in addition to one per incoming read.");
        sink.integer("extra_writes", c.extra_writes,
                     "Write amplification: writes sent in addition to one per incoming write, "
                     "including those that create hot-key replicas.");
        sink.integer("partly_written", c.partly_written,
                     "Writes applied to only some of a key's copies.");
        sink.integer("acted", c.acted,
                     "For adaptive_capacity, the seconds in which capacity units were lent; for "
                     "split_for_heat, the splits since the start of the run.");
        sink.called("the number of interventions", "", "interventions");
        sink.integer("cold_misses", c.cold_misses,
                     "Misses of keys without an entry, at a cache that started empty less than a "
                     "TTL ago and is not yet full.");
        sink.integer(
            "fault_misses", c.fault_misses,
            "Like cold_misses, after a crash or flush; and reads whose cache was unreachable.");
      });
}

void describe_unreached_settings(const MetricsInput& input, MetricSink& sink) {
  sink.list("settings", input.system.unreached, "The settings that acted on no request.",
            [&](const UnreachedSetting& unreached) {
              sink.text("setting", unreached.setting, "The setting, as a JSON pointer.");
              sink.text("reason", unreached.reason, "Why no request reached it.");
            });
}

void describe_capacity(const MetricsInput& input, MetricSink& sink) {
  const CapacityCounters& c = input.system.capacity;
  const double window = seconds(input.recorder->measurement_duration());
  const auto per_s = [&](double units) {
    return c.limited && window > 0 ? units / window : kUnknown;
  };
  sink.number("read_units_per_s", per_s(c.read_units), "Read capacity units consumed per second.");
  sink.called("the rate of read units served", "", "read units");
  sink.number("write_units_per_s", per_s(c.write_units),
              "Write capacity units consumed per second.");
  sink.integer("admitted", c.admitted, "Table accesses charged to the provisioned capacity.");
  sink.more_is_better();
  sink.integer("throttled", c.throttled,
               "Requests and table accesses throttled for lack of capacity units.");
  sink.mark_as_harm({.kind = HarmKind::failed_requests,
                     .label = "throttled attempts",
                     .implied_by = "/metrics/requests/failed/throttled"});
  sink.integer("throttled_while_underused", c.throttled_while_underused,
               "Attempts throttled in seconds when the table as a whole was below its provisioned "
               "capacity.");
  sink.called("the number of requests throttled despite spare capacity");
  sink.integer("partitions", c.budgets,
               "Partitions with their own capacity budget at the end of the run, including those "
               "created by splits.");
  sink.object_if(
      c.limited, "sustained",
      "The tightest limit without burst capacity; present only with /store/capacity.", [&] {
        sink.number("utilization", sustained_capacity_utilization(input),
                    "Units consumed / units that the limit supplies. Above 1, the load depends on "
                    "burst capacity.");
        sink.called("the utilization of the provisioned capacity", "capacity utilization");
        sink.in_percent();
        sink.text("limit", c.sustained.limit,
                  "The limit: the units of a table, or a partition's share or maximum.");
      });
}

void describe_rebalance(const MetricsInput& input, MetricSink& sink) {
  const Recorder& recorder = *input.recorder;
  const std::vector<RebalanceOperation>& done = input.system.rebalances;
  const RebalanceOperation all = sum_of_rebalances(done);
  sink.number("keys_moved_over_all", all.keys_moved_fraction,
              "Bytes moved / bytes stored, over all replicas; above 1 if data moved more than "
              "once. An unfinished operation counts with all that it plans to move.");
  sink.called("the share of replicas moved", "", "replicas moved");
  sink.number("least_over_all", all.least_fraction,
              "Lower bound on keys_moved_over_all for any placement under the same changes.");
  describe_rebalance_data_movement(all, sink);
  sink.number("duration_s", total_rebalance_s(done, recorder.run_end_time()),
              "Total duration of all rebalance operations; an estimate if some are unfinished.",
              kLatency);
  sink.called("the total rebalancing time", "duration", "rebalancing time");
  sink.integer("count", done.size(), "Number of rebalance operations.");
  sink.number("thrash", input.system.thrash,
              "Thrashing (trend-discounted variation): the fraction of the load moved to or from "
              "nodes that was later undone; 0 if each node only gained or only lost load.",
              kFraction);
  sink.called("the fraction of rebalancing that is undone", "", "moves undone");
  sink.integer(
      "unfinished",
      static_cast<std::uint64_t>(std::ranges::count(done, false, &RebalanceOperation::finished)),
      "Rebalance operations that had not finished at the end of the run.");
  sink.called("the number of unfinished migrations", "unfinished migrations");
  sink.mark_as_harm({HarmKind::unbalanced_cluster, "unfinished migrations"});
  Time first_fault = kNever;
  for (const FaultSpan& fault : input.faults.spans) {
    if (fault.begin > recorder.setup().measure_from)
      first_fault = std::min(first_fault, fault.begin);
  }
  std::vector<std::size_t> indices(std::min(done.size(), kMaxListedRebalances));
  for (std::size_t i = 0; i < indices.size(); ++i) indices[i] = i;
  std::vector<OperationId> kinds;
  for (std::size_t i = 0; i < recorder.operation_count(); ++i) {
    kinds.push_back(OperationId{static_cast<std::uint8_t>(i)});
  }
  sink.list(
      "operations", indices, "The first 100 rebalance operations, by start time.",
      [&](std::size_t i) {
        const RebalanceOperation o = i < done.size() ? done[i] : RebalanceOperation{};
        const Time end = o.finished ? o.end : recorder.run_end_time();
        sink.text("cause", o.cause, "The change that triggered the operation.");
        sink.text("planner", o.planner, "The planner that chose the moves.");
        sink.number("start_s", seconds(o.start - kStart), "Start time.");
        sink.number("duration_s", rebalance_duration_s(o, recorder.run_end_time()),
                    "Duration, estimated if it is unfinished; infinite if it waits for a node that "
                    "is down, or never catches up with new writes.",
                    kLatency);
        sink.called("the rebalancing time", "duration");
        sink.flag("finished", o.finished,
                  "Whether the operation finished before the end of the run.");
        sink.number("keys_moved_fraction", o.keys_moved_fraction,
                    "Fraction of the stored bytes, over all tables and replicas, that moved to "
                    "another node.",
                    kFraction);
        sink.called("the share of keys moved", "keys moved");
        sink.number("least_fraction", o.least_fraction,
                    "Lower bound on keys_moved_fraction for any placement under the same change.",
                    kFraction);
        sink.called("the minimum share of keys to move", "least to move");
        describe_rebalance_data_movement(o, sink);
        sink.integer("flows", o.flows, "Pairs of nodes between which data moved.");
        sink.map(
            "p99_us", "<operation>", kinds,
            "p99 latency around the operation, from timeline intervals (at most 6% error); failed "
            "requests count as infinite.",
            [&](OperationId id) { return recorder.setup().operations[id.index()]; },
            [&](OperationId id) {
              const LatencyAroundRebalance p99 =
                  recorder.p99_around_rebalance(id, o.start, end, first_fault);
              sink.number("before", microseconds(p99.before),
                          "p99 in an equally long period before the operation, or before the first "
                          "fault after the warm-up if that is earlier.",
                          kLatency);
              sink.called("the p99 latency of <operation> before rebalancing", "",
                          "<operation> p99 before");
              sink.number("during", microseconds(p99.during),
                          "p99 in the intervals that overlap the operation.", kLatency);
              sink.called("the p99 latency of <operation> during rebalancing", "",
                          "<operation> p99 during moves");
              sink.number("after", microseconds(p99.after),
                          "p99 in an equally long period after the operation.", kLatency);
              sink.called("the p99 latency of <operation> after rebalancing", "",
                          "<operation> p99 after");
            });
        sink.list(
            "largest_flows", largest_migration_flows(o.reasons),
            "The 100 largest node-to-node flows, each with its reason.", [&](const MoveReason& r) {
              sink.integer("source", r.source.value, "Source node.");
              sink.integer("destination", r.destination.value, "Destination node.");
              sink.number("fraction", r.fraction, "Fraction of the stored bytes in this flow.",
                          kFraction);
              sink.number("partition", r.partition ? r.partition->value : kUnknown,
                          "The partition moved; null if the strategy reassigned individual keys.");
              sink.text("reason", r.reason, "The reason for the move.");
              sink.text("refused", r.refused, "The rejected candidates, with reasons.");
              sink.flag("repeated", r.repeated, "See repeated_moves.");
              sink.flag("returned", r.returned, "See returned_moves.");
            });
        sink.number("queued_s", seconds(o.queued),
                    "Time that the operation waited for earlier ones.");
        sink.number("remaining_s", o.finished ? 0 : o.remaining_s.value_or(kUnknown),
                    "Estimated time from the end of the run until the last node finishes; null if "
                    "the operation is stopped or has moved nothing.");
        sink.number("stopped_by", o.stopped_by ? o.stopped_by->value : kUnknown,
                    "A node that is unreachable at the end of the run, and without which the "
                    "operation cannot finish; otherwise null.");
      });
  describe_move_times(done, recorder.run_end_time(), sink);
  const std::vector<std::string>& queued = input.system.queued_rebalances;
  sink.object_if(!queued.empty(), "queued",
                 "Membership changes whose migration has not started at the end of the run; "
                 "present only if there are any.",
                 [&] {
                   sink.integer("count", queued.size(), "Number of queued changes.");
                   sink.text("next", queued.empty() ? "" : queued.front(),
                             "The first queued change.");
                 });
}

}  // namespace shardsim
