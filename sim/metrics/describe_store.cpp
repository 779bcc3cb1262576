// Store metrics: consistency, repair, hot-key mitigations, provisioned capacity and rebalancing.
#include <algorithm>
#include <vector>

#include "sim/metrics/describe_metrics.h"
#include "sim/metrics/metric_sink.h"

namespace shardsim {

namespace {

/// Isotonic regression by the pool-adjacent-violators algorithm. The probability that a read sees a
/// write should increase with the time since the write, so adjacent buckets that violate this are
/// merged.
std::vector<Visibility::Bucket> isotonic_fit(const std::vector<Visibility::Bucket>& buckets) {
  std::vector<Visibility::Bucket> pools;
  for (const Visibility::Bucket& b : buckets) {
    pools.push_back(b);
    while (pools.size() > 1) {
      const Visibility::Bucket& last = pools.back();
      Visibility::Bucket& before = pools[pools.size() - 2];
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

double visible_at(const std::vector<Visibility::Bucket>& pools, Duration t) {
  double seen = kUnknown;
  for (const Visibility::Bucket& p : pools) {
    if (p.first <= t) seen = ratio(p.saw, p.reads);
  }
  return seen;
}

double time_to_visibility(const std::vector<Visibility::Bucket>& pools, double probability) {
  for (const Visibility::Bucket& p : pools) {
    if (ratio(p.saw, p.reads) >= probability) return microseconds(p.first);
  }
  return kUnknown;
}

// A result lists only this many node-to-node flows per rebalance operation, the largest ones.
constexpr std::size_t kMaxListedFlows = 100;
// A result lists only this many rebalance operations; its totals cover all of them.
constexpr std::size_t kMaxListedRebalances = 100;

std::uint64_t count(Bytes b) { return static_cast<std::uint64_t>(b.count); }

/// Describes the fields shared by each listed rebalance operation and by the total.
void describe_rebalance_amounts(const RebalanceOperation& o, MetricSink& sink) {
  sink.number("keys_moved", o.keys, "Copies of keys that changed their node.");
  sink.integer("planned_bytes", count(o.bytes_planned), "Bytes that were to move.");
  sink.integer("moved_bytes", count(o.bytes_moved), "Bytes that did.");
  sink.called("the data that moves", "", "data moved");
  sink.integer("chunks", o.chunks, "Chunks in which they moved.");
  sink.integer("retries", o.retries, "Chunks that were lost to a crash and sent again.");
  sink.integer("most_at_once", o.most_at_once, "Nodes that sent at the same time, at most.");
  sink.called("the largest number of nodes that send at once");
  sink.integer("moves", o.moves, "Copies of partitions that a planner moved.");
  sink.called("the number of moves");
  sink.integer("repeated_moves", o.repeated,
               "Of these, copies that had come to their source within the repeat_window.");
  sink.called("the number of moves that are repeated");
  sink.integer("returned_moves", o.returned,
               "Of these, to a node that had given a copy of it away within the repeat_window.");
  sink.called("the number of moves that are taken back");
  sink.integer("splits", o.splits, "Partitions that were cut in two.");
  sink.integer("merges", o.merges, "Partitions that became one with their neighbour.");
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

double total_rebalance_s(const std::vector<RebalanceOperation>& operations, Time now) {
  Duration all{};
  Duration longest{};  // among finished operations
  Duration oldest{};   // among unfinished operations
  for (const RebalanceOperation& o : operations) {
    const Duration lasted = (o.finished ? o.end : now) - o.start;
    Duration& max_duration = o.finished ? longest : oldest;
    max_duration = std::max(max_duration, lasted);
    all += lasted;
  }
  return oldest > longest ? kInfinite : seconds(all);
}

std::vector<MoveReason> largest_flows(std::vector<MoveReason> reasons) {
  std::ranges::sort(reasons, [](const MoveReason& a, const MoveReason& b) {
    if (a.fraction != b.fraction) return a.fraction > b.fraction;
    if (a.source != b.source) return a.source < b.source;
    return a.destination < b.destination;
  });
  if (reasons.size() > kMaxListedFlows) reasons.resize(kMaxListedFlows);
  return reasons;
}

}  // namespace

void describe_consistency(const SystemReport& s, MetricSink& sink) {
  const std::vector<Visibility::Bucket> counts = s.visibility.buckets();
  const std::vector<Visibility::Bucket> pools = isotonic_fit(counts);
  sink.object(
      "t_visibility",
      "Chance that a read sees the newest write acknowledged before it, by the time t between the "
      "two: the growing curve that fits the counts best, a step a quarter of an octave. Null where "
      "no read began so soon.",
      [&] {
        sink.number("at_1ms", visible_at(pools, 1ms), "A read that begins 1 ms after.", kFraction);
        sink.more_is_better();
        sink.number("at_10ms", visible_at(pools, 10ms), "10 ms after.", kFraction);
        sink.more_is_better();
        sink.number("at_100ms", visible_at(pools, 100ms), "100 ms after.", kFraction);
        sink.more_is_better();
        sink.number("at_1s", visible_at(pools, 1s), "1 s after.", kFraction);
        sink.more_is_better();
        sink.number("t_999_us", time_to_visibility(pools, 0.999),
                    "From when on 99.9% of reads see it; null where they never do.");
      });
  std::vector<std::vector<double>> rows;
  for (const Visibility::Bucket& b : counts) {
    rows.push_back({microseconds(b.first), microseconds(b.end), static_cast<double>(b.reads),
                    static_cast<double>(b.saw)});
  }
  sink.rows("reads_by_age", rows,
            "[from, to, reads, saw]: that many reads began from `from` us to less than `to` us "
            "after the newest acknowledged write of their key, and `saw` of them saw it.");
  sink.integer("session_reads", s.session_reads,
               "Reads of keys that their session had read before; 0 unless observe_sessions.");
  sink.integer("monotonic_violations", s.monotonic_violations,
               "Of those, older than what it had read: time went backwards for it.");
  sink.number("monotonic_violation_fraction", ratio(s.monotonic_violations, s.session_reads),
              "Violations over session reads.", kFraction);
}

void describe_repairs(const RepairReport& r, MetricSink& sink) {
  const auto bytes = [](Bytes b) { return static_cast<std::uint64_t>(b.count); };
  sink.object("read_repair", "What reads mended.", [&] {
    sink.integer("differed", r.reads_that_differed,
                 "Reads whose replicas gave different versions, the late answers among them.");
    sink.integer("copies_mended", r.read_repairs, "Copies that were written for it.");
  });
  sink.object("hints", "Writes kept for replicas that were down.", [&] {
    sink.integer("stored", r.hints_stored, "Taken by nodes that stand in.");
    sink.called("the number of hints", "", "hints");
    sink.integer("delivered", r.hints_delivered, "Handed over to the replica they were for.");
    sink.integer("expired", r.hints_expired,
                 "Not made, since the replica was down for longer than the window; or dropped, "
                 "since it has left.");
    sink.integer("lost", r.hints_lost, "Lost with the disk of the node that kept them.");
    sink.integer("waiting", r.hints_waiting, "Left at the end.");
    sink.integer("waiting_bytes", bytes(r.hint_bytes_waiting), "Their size.");
    sink.integer("most_waiting", r.most_hints_waiting, "The largest backlog.");
  });
  sink.object("anti_entropy", "What replicas found by comparing their hash trees.", [&] {
    sink.integer("exchanges", r.exchanges, "Pairs of replicas that compared.");
    sink.integer("skipped", r.exchanges_skipped,
                 "Given up: an end was down, or a message got lost.");
    sink.integer("leaves_differed", r.leaves_differed, "Leaves of their trees that differed.");
    sink.integer("copies_mended", r.keys_mended, "Copies that took a newer version.");
    sink.integer("bytes", bytes(r.exchange_bytes), "Hashes and rows sent.");
  });
}

void describe_mitigations(const MetricsInput& input, MetricSink& sink) {
  sink.map(
      "mitigations", "<kind>", input.system.mitigations,
      "What each of /store/mitigations did; requests are those of every "
      "attempt.",
      [](const MitigationCounters& c) { return c.kind; },
      [&](const MitigationCounters& c) {
        sink.integer("reads", c.reads, "Reads that came to a cache or to coalescing.");
        sink.integer("hits", c.hits, "Of those, answered from the cache.");
        sink.more_is_better();
        sink.integer("misses", c.reads - c.hits - c.coalesced, "Of those, passed on.");
        sink.number("hit_ratio", ratio(static_cast<double>(c.hits), c.reads), "Hits over reads.",
                    kFraction);
        sink.more_is_better();
        sink.integer("coalesced", c.coalesced,
                     "Reads that waited for the answer to another one of their key.");
        sink.integer("stale_reads", c.stale_reads,
                     "Hits and coalesced reads, answered with an older version than one "
                     "acknowledged before they began; part of /metrics/replication.");
        sink.number("staleness_mean_us", ratio(microseconds(c.staleness), c.stale_reads),
                    "How long the version that they gave had been superseded, "
                    "on average.");
        sink.integer("hot_keys", c.hot_keys,
                     "How often a key began to be treated as hot; one that "
                     "cooled off and came "
                     "back counts again.");
        sink.called("the number of keys found to be hot");
        sink.integer("hot_requests", c.hot_requests, "Requests that were for keys held to be hot.");
        sink.integer("extra_reads", c.extra_reads, "Reads sent beyond one for each that came.");
        sink.integer("extra_writes", c.extra_writes,
                     "Writes sent beyond one for each that came, those that "
                     "make copies among "
                     "them.");
        sink.integer("partly_written", c.partly_written,
                     "Writes that some copies have and others not.");
        sink.integer("acted", c.acted,
                     "Of adaptive_capacity, seconds in which units were lent; of split_for_heat, "
                     "splits since the run began.");
        sink.called("the number of interventions", "", "interventions");
      });
}

void describe_capacity(const MetricsInput& input, MetricSink& sink) {
  const CapacityCounters& c = input.system.capacity;
  const double window = seconds(input.recorder->window());
  const auto per_s = [&](double units) {
    return c.limited && window > 0 ? units / window : kUnknown;
  };
  sink.number("read_units_per_s", per_s(c.read_units), "Read units that requests took.");
  sink.called("the rate of read units served", "", "read units");
  sink.number("write_units_per_s", per_s(c.write_units), "Write units that they took.");
  sink.integer("admitted", c.admitted, "Attempts that found the units they needed.");
  sink.more_is_better();
  sink.integer("throttled", c.throttled, "Attempts that did not.");
  sink.integer("throttled_while_underused", c.throttled_while_underused,
               "Of those, in seconds in which the whole table took fewer units "
               "than it has.");
  sink.called("the number of requests throttled while capacity is left");
  sink.integer("partitions", c.budgets, "Budgets at the end: those of the config and splits.");
}

void describe_rebalance(const MetricsInput& input, MetricSink& sink) {
  const Recorder& recorder = *input.recorder;
  const std::vector<RebalanceOperation>& done = input.system.rebalances;
  const RebalanceOperation all = sum_of_rebalances(done);
  sink.number(
      "keys_moved_over_all", all.keys_moved_fraction,
      "Copies of keys that changed their node, over all copies there are: above 1 where they "
      "moved more than once.");
  sink.called("the share of copies that move", "", "copies moved");
  sink.number("least_over_all", all.least_fraction,
              "The same of what any placement would have had to move for the same changes.");
  describe_rebalance_amounts(all, sink);
  sink.number("duration_s", total_rebalance_s(done, recorder.end()),
              "Time spent on moving, summed over the operations; infinite if one has not finished, "
              "though it has lasted longer than all that have.",
              kLatency);
  sink.called("the time for which data moves", "duration");
  sink.integer("count", done.size(), "How many operations there were.");
  sink.number("thrash", input.system.thrash,
              "Trend-discounted variation: of all that nodes took or gave by moves, in shares of "
              "the load, the part that was undone; 0 where each only took or only gave.",
              kFraction);
  sink.called("the part of all moving that is undone", "", "moving undone");
  std::vector<std::size_t> indices(std::min(done.size(), kMaxListedRebalances));
  for (std::size_t i = 0; i < indices.size(); ++i) indices[i] = i;
  std::vector<OperationId> kinds;
  for (std::size_t i = 0; i < recorder.operations(); ++i) {
    kinds.push_back(OperationId{static_cast<std::uint8_t>(i)});
  }
  sink.list(
      "operations", indices, "Each change, in order of its start; the first 100.",
      [&](std::size_t i) {
        const RebalanceOperation o = i < done.size() ? done[i] : RebalanceOperation{};
        const Time end = o.finished ? o.end : recorder.end();
        sink.text("cause", o.cause, "What changed.");
        sink.text("planner", o.planner, "Who decided what moves where.");
        sink.number("start_s", seconds(o.start - kStart), "When it began.");
        sink.number("duration_s", o.finished ? seconds(o.end - o.start) : kInfinite,
                    "How long it took; infinite if it had not finished when the run ended.",
                    kLatency);
        sink.called("the time that moving takes", "duration");
        sink.flag("finished", o.finished, "Whether all had moved when the run ended.");
        sink.number("keys_moved_fraction", o.keys_moved_fraction,
                    "Of all copies of keys, those that changed their node.", kFraction);
        sink.called("the share of keys moved", "keys moved");
        sink.number("least_fraction", o.least_fraction,
                    "What any placement would have had to move for the same change.", kFraction);
        sink.called("the least share of keys to move", "least to move");
        describe_rebalance_amounts(o, sink);
        sink.integer("flows", o.flows, "Pairs of nodes between which data moved.");
        sink.map(
            "p99_us", "<operation>", kinds,
            "p99 latency around it, by intervals of the timeline (at worst 6% off); failed "
            "requests "
            "never came back.",
            [&](OperationId id) { return recorder.setup().operations[id.index()]; },
            [&](OperationId id) {
              const LatencyAroundRebalance p99 = recorder.p99_around(id, o.start, end);
              sink.number("before", microseconds(p99.before), "In as many intervals before it.",
                          kLatency);
              sink.called("the p99 latency of <operation> before data moves", "",
                          "<operation> p99 before");
              sink.number("during", microseconds(p99.during), "In the intervals that it touched.",
                          kLatency);
              sink.called("the p99 latency of <operation> while data moves", "",
                          "<operation> p99 during moves");
              sink.number("after", microseconds(p99.after), "In as many intervals after it.",
                          kLatency);
              sink.called("the p99 latency of <operation> after data moved", "",
                          "<operation> p99 after");
            });
        sink.list("largest_flows", largest_flows(o.reasons), "Why data moved: at most 100 flows.",
                  [&](const MoveReason& r) {
                    sink.integer("source", r.source.value, "The node that it left.");
                    sink.integer("destination", r.destination.value, "The node that it went to.");
                    sink.number("fraction", r.fraction, "Of all copies of keys.", kFraction);
                    sink.number("partition", r.partition ? r.partition->value : kUnknown,
                                "The partition; null where the strategy assigned keys anew.");
                    sink.text("reason", r.reason, "Why.");
                    sink.text("refused", r.refused,
                              "The candidates that were passed over, and why.");
                    sink.flag("repeated", r.repeated, "See repeated_moves.");
                    sink.flag("returned", r.returned, "See returned_moves.");
                  });
      });
}

}  // namespace shardsim
