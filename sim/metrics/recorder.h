#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "sim/cluster/clients.h"
#include "sim/cluster/counters.h"
#include "sim/cluster/types.h"
#include "sim/engine/units.h"
#include "sim/metrics/heavy_hitters.h"
#include "sim/metrics/histogram.h"
#include "sim/metrics/open_times.h"
#include "sim/metrics/timeline.h"
#include "sim/metrics/wait_sampler.h"

namespace shardsim {

/// Counts requests by key range and time, like the key visualizers of production stores. A row is a
/// key range: an equal slice of the key positions [0, 2^64), or a quantile range of a key sample. A
/// column is a time interval, whose width doubles when the run outgrows the columns. add() is O(1),
/// or O(log rows) with a sample. A cell takes 4 bytes; all are allocated at construction.
class Heatmap {
 public:
  /// `sample` holds key positions in ascending order. It is needed if keys are unevenly spread over
  /// the positions, as string keys are. Each row then covers equally many sampled keys, and the row
  /// count is capped at the sample size.
  Heatmap(std::size_t rows, std::size_t max_columns, Duration width,
          std::span<const std::uint64_t> sample = {});

  void add(const Key& key, Time request_time) {
    if (request_time < first_ || request_time >= end_) [[unlikely]]
      select_column_for_time(request_time);
    __extension__ using Wide = unsigned __int128;
    const auto row = row_starts_.empty()
                         ? static_cast<std::size_t>((static_cast<Wide>(key.position) * rows_) >> 64)
                         : row_for_key_space_position(key.position);
    ++cells_[column_ * rows_ + row];
  }

  std::size_t row_count() const { return rows_; }
  /// The number of heat map columns (time intervals), up to the last one with a request.
  std::size_t column_count() const { return used_; }
  Duration column_duration() const { return width_; }  ///< the time that a column spans
  /// The request counts of one time interval, indexed by key range.
  std::span<const std::uint32_t> column(std::size_t column_index) const {
    return std::span{cells_}.subspan(column_index * rows_, rows_);
  }
  /// Scales each column's counts up to the full interval, in a sampled run.
  void extrapolate(const SimulatedPartOf& simulated_share_between);
  /// Merges columns in pairs, so that each spans twice the time.
  void merge_column_pairs();

 private:
  void select_column_for_time(Time t);
  std::size_t row_for_key_space_position(std::uint64_t position) const;
  /// The key positions at which rows 1, 2, … start; empty if rows are equal slices.
  std::vector<std::uint64_t> row_starts_;
  std::size_t rows_;
  std::size_t max_columns_;
  Duration width_;
  std::size_t used_{};
  // Cache of the last request's column and its time range; the next request usually hits it.
  std::size_t column_{};
  Time first_{};
  Time end_{};
  /// The heat map's request counts in column-major order, so that a column is contiguous in memory.
  std::vector<std::uint32_t> cells_;
};

struct RecorderSetup {
  std::vector<std::string> operations{};  ///< operation names, indexed by OperationId
  Time measure_from{};                    ///< when the warm-up ends
  Time measure_to{};                      ///< when clients stop sending
  /// The initial width of a timeline interval; must be positive.
  Duration interval{1'000'000'000};
  std::size_t timeline_rows{400};
  std::size_t heatmap_rows{250};
  std::size_t heatmap_columns{400};
  /// Sampled key positions that define the heat map's rows; see Heatmap.
  std::vector<std::uint64_t> heatmap_sample{};
  std::size_t hitters{1024};  ///< capacity of the heavy-hitter sketch
  /// The total number of keys, used to compute the request share of the most popular 1%.
  double key_count{};
  /// Whether the run is sampled: it skips time, and only requests within samples count. See
  /// Recorder::begin_sample().
  bool sampled{};
  /// Operation::records_per_request of each operation; all are 1 if it is empty.
  std::vector<std::uint32_t> records_per_request{};
};

/// The request statistics of one operation. A request counts if its intended start is in the
/// measurement window, regardless of when it ends.
struct OperationRecord {
  std::uint64_t offered{};
  /// Counts of finished requests, indexed by Failure; successes are at Failure::none.
  std::array<std::uint64_t, kFailures> ended{};
  std::uint64_t attempts{};  ///< attempts of all requests that ended
  /// Total fan-out: the partitions touched, summed over completed requests.
  std::uint64_t partitions_touched{};
  std::uint64_t failed_ns{};  ///< total latency of failed requests, modulo 2^64
  Histogram latency{};        ///< latencies of completed requests, from the intended start
  /// Response times of completed requests, measured from sending the last attempt.
  Histogram service_time{};
  PartsByLatency parts{};  ///< latency breakdown of completed requests
  InFlightStarts open{};   ///< the intended starts of requests in flight
  /// Requests of the warm-up that succeeded in the measurement window; only throughput counts them.
  std::uint64_t completed_from_warmup{};

  std::uint64_t completed() const { return ended[0]; }
  std::uint64_t failed() const { return ended[1] + ended[2] + ended[3] + ended[4]; }
  std::uint64_t in_flight() const { return offered - completed() - failed(); }
};

/// A node's core count (`servers`), weight and membership interval.
struct RecordedNode {
  std::uint32_t servers{1};
  double weight{1};
  Time joined{};
  Time left{kNever};
};

/// Latencies before, during and after a rebalance operation. `during` covers the timeline rows that
/// the operation overlaps; `before` and `after` cover equally many adjacent rows. Values are as
/// returned by Timeline::percentile().
struct LatencyAroundRebalance {
  std::optional<Duration> before{};
  std::optional<Duration> during{};
  std::optional<Duration> after{};
};

/// Records a run: requests as their clients see them, and node load by polling the nodes' counters
/// at regular ticks. A request costs two calls, about 50 ns in total, and no allocation.
///
/// Operations, hot keys and node counters cover the measurement window. The timeline and the heat
/// map cover the whole run, so that they show whether the warm-up was long enough.
class Recorder final : public RequestLog {
 public:
  explicit Recorder(const RecorderSetup& setup);

  /// Samples the waits of the requests from `waits`, to which the clients must report.
  void attach(const WaitLog& waits) { waits_ = &waits; }

  // Nodes must be added in the order of their NodeIds.
  void add_node(const RecordedNode& node);
  void remove_node(NodeId node, Time when);
  /// Records that a node was scaled up. Call poll_node_counters() first.
  void resize_node(NodeId node, std::uint32_t servers, double weight);

  // Requests must be reported when they begin and when they end, in order of time.
  void offered(const Request& request) override {
    offered(request.operation, request.key, request.intended_start);
    if (request.popularity_rank != UINT64_MAX && is_in_measurement_window(request.intended_start)) {
      count_request_by_key_rank(request.popularity_rank);
    }
  }
  void offered(OperationId operation, const Key& key, Time intended_start);
  void finished(const Attempt& last_attempt, const Reply& reply, Time end) override;
  /// Counts that a partition served a request. New partitions may appear at any time.
  void count_partition_request(PartitionId partition) {
    if (partition.index() >= partitions_.size()) [[unlikely]] {
      partitions_.resize(partition.index() + 1);
    }
    ++partitions_[partition.index()];
  }
  /// Counts a request by its key's popularity rank (0 is the hottest key), for the request shares
  /// of the top key, the top 10 and the top 1%. If ranks are unknown, the heavy-hitter sketch gives
  /// the first two shares, and the third is unknown.
  void count_request_by_key_rank(std::uint64_t rank) {
    ++ranks_.drawn;
    ranks_.top_1 += rank < 1 ? 1 : 0;
    ranks_.top_10 += rank < 10 ? 1 : 0;
    ranks_.top_percent += rank < ranks_.percent ? 1 : 0;
  }

  /// When to call poll_node_counters() next: the end of an
  /// interval of the timeline, or of the warm-up.
  Time next_counter_poll_time(Time now) const;
  /// Polls the counters of all nodes, indexed by NodeId. The measurement window's counters start at
  /// the first tick at or after measure_from. O(nodes).
  void poll_node_counters(Time now, std::span<const NodeCounters> nodes);
  /// Records the data moved, or the reads of caches, since the last poll.
  void record_moved_data(Bytes size) { timeline_.record_moved_data(last_tick_, size); }
  void record_cache_reads(const CacheReads& reads) {
    timeline_.record_cache_reads(last_tick_, reads);
  }
  /// Starts a sample in a sampled run. Until the next sample, only requests with an intended start
  /// in [from, to) count. All requests of earlier samples must have ended.
  void begin_sample(Time from, Time to);
  /// In a sampled run, extends the time span of the current sample to the later time `new_end`.
  void extend_current_sample(Time new_end) { to_ = new_end; }
  /// The number of unfinished requests in the current sample.
  std::uint64_t in_flight() const { return in_system_; }
  struct Sample {
    std::vector<OperationRecord> operations;
    double in_system_ns{};  ///< the integral of the number of requests in the system
    std::vector<SampledRequest> requests{};
  };
  /// Ends a sample, checks the same invariants as finish_recording(), and returns the sample's
  /// counts.
  Sample end_sample_and_take_counts(Time now);
  /// Returns the counts of the requests that have ended. The sample goes on with the others.
  Sample take_ended_requests(Time now);
  /// After finish_recording() in a sampled run: installs the weighted sum of all samples.
  void install_extrapolated_totals(Sample weighted_totals);
  /// After finish_recording(): adds the skipped requests to the timeline and the heat map.
  void extrapolate_over_time(const SimulatedPartOf& simulated_share_between);

  /// Ends the run with a last tick at `end`. Aborts unless offered = completed + failed + in
  /// flight, and unless Little's law holds exactly: the integral of the number of requests in the
  /// system must be the sum of their times in it, in whole nanoseconds (modulo 2^64).
  void finish_recording(Time end, std::span<const NodeCounters> nodes);
  /// Gives the timeline the requests that are in flight `now`. A run that follows its requests
  /// beyond its end calls it again when it stops.
  void record_unfinished_requests(Time now);

  const RecorderSetup& setup() const { return setup_; }
  Time run_end_time() const { return end_; }
  /// The length of the measurement window: from the end of the warm-up to the end of the run.
  Duration measurement_duration() const {
    return end_ > setup_.measure_from ? end_ - setup_.measure_from : 0ns;
  }
  const OperationRecord& operation(OperationId id) const { return operations_[id.index()]; }
  std::size_t operation_count() const { return operations_.size(); }
  /// The sample of the measured requests, after finish_recording().
  std::span<const SampledRequest> sampled_requests() const { return sampled_requests_; }
  const Timeline& timeline() const { return timeline_; }
  const Heatmap& heatmap() const { return heatmap_; }
  const HeavyHitters& hot_key_sketch() const { return hitters_; }
  std::span<const std::uint64_t> requests_by_partition() const { return partitions_; }
  /// The mean number of requests in the system during the measurement window. Only requests that
  /// began in the window count.
  double mean_requests_in_system() const;

  std::size_t node_count() const { return nodes_.size(); }
  const RecordedNode& node(NodeId id) const { return nodes_[id.index()].node; }
  /// A node's counters for the measurement window.
  NodeCounters counters(NodeId id) const;
  /// The seconds of the measurement window during which a node was a member.
  double node_membership_s(NodeId id) const;
  /// The core-seconds that a node had available in the measurement window while it was a member.
  double available_core_seconds(NodeId id) const;
  /// The seconds of the measurement window during which a node's CPU utilization, averaged between
  /// ticks, was at least 95%.
  double cpu_saturated_s(NodeId id) const;

  /// Request counts for the most popular keys; `drawn` is the total.
  struct Ranks {
    std::uint64_t drawn{};
    std::uint64_t top_1{};
    std::uint64_t top_10{};
    std::uint64_t top_percent{};
    std::uint64_t percent{};  ///< how many keys the top 1% has, at least 1
  };
  const Ranks& top_key_request_counts() const { return ranks_; }

  /// The p99 latency of an operation's requests before, during and after a span of the run. The
  /// period before it ends at `quiet_until` at the latest.
  LatencyAroundRebalance p99_around_rebalance(OperationId operation, Time begun, Time ended,
                                              Time quiet_until = kNever) const;

 private:
  struct WatchedNode {
    RecordedNode node{};
    NodeCounters before{};  ///< node counters at the start of the measurement window
    NodeCounters now{};     ///< node counters at the last poll
    std::int64_t over_capacity_ns{};
    double pre_resize_deficit_s{};  ///< core-seconds not yet available before a scale-up
    // Core time since `interval_began_`.
    double interval_busy_ns{};
    double interval_available_ns{};
  };
  bool is_in_measurement_window(Time intended_start) const {
    return intended_start >= from_ && intended_start < to_;
  }
  void update_in_flight_integral(Time t, int in_flight_change);
  void check_invariants() const;
  /// Records the utilization of a whole timeline interval, however many polls it had.
  void end_utilization_interval();
  void keep_in_sample(const Attempt& attempt, Failure failure, Time now, std::size_t stratum);
  /// Adds the requests in flight, by their age, and ends the sample.
  std::vector<SampledRequest> take_sampled_requests(Time now);

  RecorderSetup setup_;
  Time from_{};  ///< only requests that start in [from_, to_) are measured
  Time to_{};
  std::vector<OperationRecord> operations_;
  /// By operation: the requests of the warm-up that are in flight, for the timeline.
  std::vector<InFlightStarts> open_from_warmup_;
  Timeline timeline_;
  Heatmap heatmap_;
  HeavyHitters hitters_;
  std::vector<std::uint64_t> partitions_;
  std::vector<WatchedNode> nodes_;
  Ranks ranks_;
  Time last_tick_{};
  Time interval_began_{};
  bool window_begun_{};
  Time end_{};
  // State for checking Little's law over the measurement window. Sums of times are modulo 2^64.
  __extension__ using Wide = unsigned __int128;
  Wide time_in_system_ns_{};
  Time integrated_until_{};
  std::uint64_t in_system_{};
  std::uint64_t starts_ns_{};        ///< sum of the intended starts of all requests
  std::uint64_t ended_starts_ns_{};  ///< sum of the intended starts of requests that ended
  const WaitLog* waits_{};
  WaitSampler wait_sampler_;
  std::vector<SampledRequest> sampled_requests_;
};

}  // namespace shardsim
