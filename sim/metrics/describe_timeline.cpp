#include <algorithm>
#include <optional>
#include <string>

#include "sim/metrics/describe_metrics.h"
#include "sim/metrics/metric_sink.h"

namespace shardsim {
namespace {

/// Describes the requests of one operation, or else of all.
void describe_timeline_columns(const Timeline& timeline, std::optional<OperationId> operation,
                               MetricSink& sink) {
  std::vector<std::uint64_t> offered;
  std::vector<std::uint64_t> completed;
  std::vector<std::uint64_t> failed;
  std::vector<std::uint64_t> unfinished;
  std::vector<std::uint64_t> in_flight;
  std::vector<double> p50;
  std::vector<double> p99;
  std::uint64_t present = 0;
  for (std::size_t row = 0; row < timeline.interval_count(); ++row) {
    const Timeline::Cell sum = timeline.sum_at(row, operation);
    present += sum.offered - sum.ended;
    offered.push_back(sum.offered);
    completed.push_back(sum.completed);
    failed.push_back(sum.failed);
    unfinished.push_back(sum.unfinished());
    in_flight.push_back(present);
    p50.push_back(timeline.settled_percentile_us(row, operation, 0.5));
    p99.push_back(timeline.settled_percentile_us(row, operation, 0.99));
  }
  sink.integers("offered", offered, "Requests with an intended start in the interval.");
  sink.integers("completed", completed, "Those that have succeeded, in any interval.");
  sink.integers("failed", failed, "Those that have failed.");
  sink.integers("unfinished", unfinished, "Those that had not ended when the simulation stopped.");
  sink.integers("in_flight", in_flight, "All requests in flight at the end of the interval.");
  sink.numbers("p50_us", p50,
               "Median latency of the offered requests (at most 6% error). Failed requests count "
               "as infinite. Null if it depends on unfinished requests.",
               kLatency);
  sink.numbers("p99_us", p99, "Their p99 latency.", kLatency);
}

void describe_cache_timeline(const Timeline& timeline, MetricSink& sink) {
  std::vector<double> hit_ratios;
  bool has_reads = false;
  for (std::size_t row = 0; row < timeline.interval_count(); ++row) {
    hit_ratios.push_back(timeline.hit_ratio(row).value_or(kUnknown));
    has_reads = has_reads || timeline.hit_ratio(row);
  }
  sink.object_if(has_reads, "cache", "Present only if a front cache had reads.", [&] {
    sink.numbers("hit_ratio", hit_ratios, "Hits / reads that were sent in the interval.",
                 kFraction);
  });
}

void describe_timeline_members(const Recorder& recorder, MetricSink& sink) {
  const Timeline& t = recorder.timeline();
  sink.number("interval_s", seconds(t.interval_duration()),
              "Length of an interval; it doubles when a run would have more than 400.");
  std::vector<double> start_s;
  std::vector<double> largest;
  std::vector<double> mean;
  std::vector<std::uint64_t> moved;
  std::vector<std::uint64_t> by_cause;
  for (std::size_t row = 0; row < t.interval_count(); ++row) {
    start_s.push_back(seconds(t.interval_duration()) * static_cast<double>(row));
    largest.push_back(t.max_node_utilization(row).value_or(kUnknown));
    mean.push_back(t.mean_node_utilization(row).value_or(kUnknown));
    moved.push_back(static_cast<std::uint64_t>(t.moved_data(row).count));
    by_cause.push_back(t.failed_by_cause(row));
  }
  sink.numbers("start_s", start_s, "Start time of each interval.");
  describe_timeline_columns(t, std::nullopt, sink);
  sink.numbers("max_utilisation", largest,
               "Maximum CPU utilization of any node; for merged intervals, the maximum over the "
               "original ones.",
               kFraction);
  sink.numbers("mean_utilisation", mean, "Mean CPU utilization of the nodes, weighted by capacity.",
               kFraction);
  sink.integers("moved_bytes", moved, "Bytes that rebalancing and rebuilds moved.");
  std::vector<std::size_t> operations(t.operation_count());
  for (std::size_t i = 0; i < operations.size(); ++i) operations[i] = i;
  sink.map(
      "ops", "<operation>", operations, "The request time series per operation.",
      [&](std::size_t i) { return recorder.setup().operations[i]; },
      [&](std::size_t i) {
        describe_timeline_columns(t, OperationId{static_cast<std::uint8_t>(i)}, sink);
      });
  sink.integers("failed_by_cause", by_cause,
                "Failed requests that are blamed on a fault that began in the interval. Those "
                "without such a fault count at their intended start.");
  describe_cache_timeline(t, sink);
}

}  // namespace

void describe_timeline(const Recorder& recorder, MetricSink& sink) {
  sink.object("timeline",
              "Time series of the whole run, including the warm-up, with one entry per interval. A "
              "request counts in the interval in which it starts.",
              [&] { describe_timeline_members(recorder, sink); });
}

void describe_heatmap(const Heatmap& heatmap, MetricSink& sink) {
  constexpr std::size_t kMinColumns = 50;
  constexpr std::size_t kMaxTextBytes = 450'000;
  Heatmap map = heatmap;
  const auto digits = [&] {
    std::size_t n = 0;
    for (std::size_t c = 0; c < map.column_count(); ++c) {
      for (const std::uint32_t v : map.column(c)) n += 1 + std::to_string(v).size();
    }
    return n;
  };
  // Merge adjacent columns while the heat map is too large as text or too sparse.
  double requests = 0;
  for (std::size_t c = 0; c < map.column_count(); ++c) {
    for (const std::uint32_t v : map.column(c)) requests += v;
  }
  while (map.column_count() >= 2 * kMinColumns &&
         (digits() > kMaxTextBytes ||
          requests < 2 * static_cast<double>(map.column_count() * map.row_count()))) {
    map.merge_column_pairs();
  }
  sink.number("column_s", seconds(map.column_duration()),
              "Time span of a column; the first starts at 0.");
  sink.integer("rows", map.row_count(),
               "Number of rows: equal ranges of the ordered key space or, for a trace, ranges with "
               "equally many keys.");
  sink.integer("columns", map.column_count(), "Number of columns (time intervals), at most 400.");
  std::vector<std::vector<double>> cells(map.row_count(), std::vector<double>(map.column_count()));
  for (std::size_t c = 0; c < map.column_count(); ++c) {
    for (std::size_t r = 0; r < map.row_count(); ++r) cells[r][c] = map.column(c)[r];
  }
  sink.rows("requests", cells,
            "Request counts: one row per key range, lowest first, with one entry per column.");
}

}  // namespace shardsim
