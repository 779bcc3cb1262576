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

namespace shardsim {

/// Counts requests by key and by time, as the key visualizers of production stores show them. A row
/// is a range of keys: an equal part of the key positions [0, 2^64), or a range with as many
/// positions of a sample as every other row. A column is a span of time, which doubles when a run
/// has more columns than fit. add() is O(1), or O(log rows) with a sample. A cell takes 4 bytes;
/// all are allocated at construction.
class Heatmap {
 public:
  /// `sample` has positions of keys in ascending order. It is needed if keys are not spread evenly
  /// over the positions, as texts never are. Each row then covers the same number of them, and
  /// there are at most as many rows as positions.
  Heatmap(std::size_t rows, std::size_t max_columns, Duration width,
          std::span<const std::uint64_t> sample = {});

  void add(const Key& key, Time t) {
    if (t < first_ || t >= end_) [[unlikely]]
      seek(t);
    __extension__ using Wide = unsigned __int128;
    const auto row = row_starts_.empty()
                         ? static_cast<std::size_t>((static_cast<Wide>(key.position) * rows_) >> 64)
                         : row_of(key.position);
    ++cells_[column_ * rows_ + row];
  }

  std::size_t rows() const { return rows_; }
  /// How many columns there are, up to the last one with a request.
  std::size_t columns() const { return used_; }
  Duration width() const { return width_; }  ///< the time that a column spans
  /// The counts of one column, by row.
  std::span<const std::uint32_t> column(std::size_t c) const {
    return std::span{cells_}.subspan(c * rows_, rows_);
  }
  /// Multiplies the counts of each column, where a run leaves out time.
  void extrapolate(const SimulatedPartOf& part_of);
  /// Merges columns in pairs, so that each spans twice the time.
  void halve();

  // Compatibility aliases.
  void complete(const SimulatedPartOf& part_of) { extrapolate(part_of); }

 private:
  void seek(Time t);
  std::size_t row_of(std::uint64_t position) const;
  /// The positions at which rows 1, 2, … begin; empty if rows are equal parts.
  std::vector<std::uint64_t> row_starts_;
  std::size_t rows_;
  std::size_t max_columns_;
  Duration width_;
  std::size_t used_{};
  // The column of the last request, and the span of time that it covers. The next request is mostly
  // in the same one.
  std::size_t column_{};
  Time first_{};
  Time end_{};
  /// The counts, by column and then by row, so that a column is in neighbouring cache lines.
  std::vector<std::uint32_t> cells_;
};

struct RecorderSetup {
  std::vector<std::string> operations{};  ///< names, in the order of OperationId
  Time measure_from{};                    ///< when the warm-up ends
  Time measure_to{};                      ///< when clients stop sending
  /// The time that a row of the timeline covers at first; above 0.
  Duration interval{1'000'000'000};
  std::size_t timeline_rows{400};
  std::size_t heatmap_rows{250};
  std::size_t heatmap_columns{400};
  /// Positions of keys that say how rows divide the keys; see Heatmap.
  std::vector<std::uint64_t> heatmap_sample{};
  std::size_t hitters{1024};  ///< how many counters the sketch of hot keys has
  /// How many keys there are, for the share of the most popular 1%.
  double key_count{};
  /// Whether the run leaves out time, so that only the requests of samples count; see
  /// Recorder::begin_sample().
  bool sampled{};
};

/// What is recorded of one operation's requests. A request counts if its intended start is in the
/// measured window, whenever it ends.
struct OperationRecord {
  std::uint64_t offered{};
  std::array<std::uint64_t, kFailures>
      ended{};  ///< how many requests ended with each Failure; the completed ones at Failure::none
  std::uint64_t attempts{};  ///< attempts of all requests that ended
  /// The sum, over the completed requests, of how many partitions each one needed.
  std::uint64_t partitions_touched{};
  std::uint64_t failed_ns{};  ///< sum of the failed requests' times from start to end, modulo 2^64
  Histogram latency{};        ///< latencies of completed requests, from the intended start
  /// Times of completed requests from the sending of their last attempt to the answer.
  Histogram service_time{};
  PartsByLatency parts{};  ///< the parts of the completed requests' latencies, such as queueing
  InFlightStarts open{};   ///< the intended starts of requests in flight

  std::uint64_t completed() const { return ended[0]; }
  std::uint64_t failed() const { return ended[1] + ended[2] + ended[3] + ended[4]; }
  std::uint64_t in_flight() const { return offered - completed() - failed(); }
};

/// What the recorder needs to know of a node.
struct RecordedNode {
  std::uint32_t servers{1};
  double weight{1};
  Time joined{};
  Time left{kNever};
};

/// Records a run: requests as their clients see them, and the load of nodes by reading their
/// counters at regular times (ticks). A request costs two calls, about 50 ns together, and no
/// allocation.
///
/// Operations, hot keys and node counters cover the measured window. The timeline and the heat map
/// Latencies before, during and after a rebalance operation. `during` covers the rows of the
/// timeline that the operation touches, and the others cover as many rows before and after these.
/// Values are as Timeline::percentile() gives them.
struct LatencyAroundRebalance {
  std::optional<Duration> before{};
  std::optional<Duration> during{};
  std::optional<Duration> after{};
};

/// cover the whole run, so that they show whether the warm-up was long enough.
class Recorder final : public RequestLog {
 public:
  explicit Recorder(const RecorderSetup& setup);

  // Nodes must be added in the order of their NodeIds.
  void add_node(const RecordedNode& node);
  void remove_node(NodeId node, Time when);
  /// Says that a node has become larger. Call tick() before.
  void resize_node(NodeId node, std::uint32_t servers, double weight);

  // Requests must be reported when they begin and when they end, in order of time.
  void offered(const Request& request) override {
    offered(request.operation, request.key, request.intended_start);
    if (request.popularity_rank != UINT64_MAX && measured(request.intended_start)) {
      count_rank(request.popularity_rank);
    }
  }
  void offered(OperationId operation, const Key& key, Time intended_start);
  void finished(const Attempt& last, const Reply& reply, Time end) override;
  /// Counts that a partition served a request. New partitions may appear at any time.
  void touched(PartitionId partition) {
    if (partition.index() >= partitions_.size()) [[unlikely]] {
      partitions_.resize(partition.index() + 1);
    }
    ++partitions_[partition.index()];
  }
  /// Counts how popular the key of a request is: `rank` is 0 for the most popular key. This gives
  /// the shares of requests for the most popular key, for the top 10 and for the top 1%. If ranks
  /// are unknown, the sketch of hot keys gives the first two shares, and the third is unknown.
  void count_rank(std::uint64_t rank) {
    ++ranks_.drawn;
    ranks_.top_1 += rank < 1 ? 1 : 0;
    ranks_.top_10 += rank < 10 ? 1 : 0;
    ranks_.top_percent += rank < ranks_.percent ? 1 : 0;
  }

  /// The time at which tick() must be called next: the end of an interval of the timeline, or of
  /// the warm-up.
  Time next_tick(Time now) const;
  /// Reads the counters of all nodes, by NodeId. Counters of the measured window begin with the
  /// first tick at or after measure_from. O(nodes).
  void tick(Time now, std::span<const NodeCounters> nodes);
  /// Begins a sample of a run that leaves out time. Only requests with an intended start in
  /// [from, to) count, up to the next sample. All earlier ones must have ended.
  void begin_sample(Time from, Time to);
  /// Lets the present sample end at `to`, which is later than before.
  void prolong_sample(Time to) { to_ = to; }
  /// How many requests of the present sample have not ended.
  std::uint64_t in_flight() const { return in_system_; }
  struct Sample {
    std::vector<OperationRecord> operations;
    double in_system_ns{};  ///< the integral of the number of requests in the system
  };
  /// Ends a sample, checks its books as finish() does, and returns what was counted.
  Sample take_sample(Time now);
  /// Replaces the requests of the last sample by those that all samples stand for, after finish().
  void set_extrapolated(Sample all, const SimulatedPartOf& part_of);

  /// Ends the run with a last tick at `end`. Aborts unless offered = completed + failed + in
  /// flight, and unless Little's law holds exactly: the integral of the number of requests in the
  /// system must be the sum of their times in it, in whole nanoseconds (modulo 2^64).
  void finish(Time end, std::span<const NodeCounters> nodes);

  const RecorderSetup& setup() const { return setup_; }
  Time end() const { return end_; }
  /// The length of the measured window: from the end of the warm-up to the end of the run.
  Duration window() const { return end_ > setup_.measure_from ? end_ - setup_.measure_from : 0ns; }
  const OperationRecord& operation(OperationId id) const { return operations_[id.index()]; }
  std::size_t operations() const { return operations_.size(); }
  const Timeline& timeline() const { return timeline_; }
  const Heatmap& heatmap() const { return heatmap_; }
  const HeavyHitters& hitters() const { return hitters_; }
  std::span<const std::uint64_t> partitions() const { return partitions_; }
  /// The mean number of requests in the system during the measured window. Only requests that began
  /// in the window count.
  double mean_in_system() const;

  std::size_t nodes() const { return nodes_.size(); }
  const RecordedNode& node(NodeId id) const { return nodes_[id.index()].node; }
  /// A node's counters for the measured window.
  NodeCounters counters(NodeId id) const;
  /// For how many seconds of the measured window a node was a member.
  double member_s(NodeId id) const;
  /// How much server time, in seconds, a node had in the measured window while it was a member.
  double capacity_s(NodeId id) const;
  /// For how many seconds of the measured window a node's utilisation was at least 0.95. The
  /// utilisation is known as a mean from one tick to the next.
  double over_capacity_s(NodeId id) const;

  /// How many requests asked for one of the most popular keys.
  struct Ranks {
    std::uint64_t drawn{};
    std::uint64_t top_1{};
    std::uint64_t top_10{};
    std::uint64_t top_percent{};
    std::uint64_t percent{};  ///< how many keys the top 1% has, at least 1
  };
  const Ranks& ranks() const { return ranks_; }

  /// The p99 latency of an operation's requests before, during and after a span of the run.
  LatencyAroundRebalance p99_around(OperationId operation, Time begun, Time ended) const;

  // Compatibility aliases.
  void stand_for(Sample all, const SimulatedPartOf& part_of) {
    set_extrapolated(std::move(all), part_of);
  }

 private:
  struct WatchedNode {
    RecordedNode node{};
    NodeCounters before{};  ///< its counters when the window began
    NodeCounters now{};     ///< its counters at the last tick
    std::int64_t over_capacity_ns{};
    double pre_resize_deficit_s{};  ///< server time that the node lacked before it became larger
  };
  bool measured(Time intended_start) const {
    return intended_start >= from_ && intended_start < to_;
  }
  void update_in_system(Time t, int change);
  void check_invariants() const;

  RecorderSetup setup_;
  Time from_{};  ///< requests count that begin in [from_, to_)
  Time to_{};
  std::vector<OperationRecord> operations_;
  Timeline timeline_;
  Heatmap heatmap_;
  HeavyHitters hitters_;
  std::vector<std::uint64_t> partitions_;
  std::vector<WatchedNode> nodes_;
  Ranks ranks_;
  Time last_tick_{};
  bool window_begun_{};
  Time end_{};
  // These are for the check of Little's law and cover the requests of the measured window. Sums of
  // times are modulo 2^64.
  __extension__ using Wide = unsigned __int128;
  Wide area_ns_{};
  Time area_until_{};
  std::uint64_t in_system_{};
  std::uint64_t starts_ns_{};        ///< sum of the intended starts of all requests
  std::uint64_t ended_starts_ns_{};  ///< sum of the intended starts of requests that ended
};

// Compatibility aliases.
using AroundMove = LatencyAroundRebalance;

}  // namespace shardsim
