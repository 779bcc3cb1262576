#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "sim/cluster/workload.h"
#include "sim/engine/random.h"
#include "workloads/mix.h"
#include "workloads/trace_reader.h"
#include "workloads/trace_summary.h"

namespace shardsim::workloads {

/// Jitters the requests of a trace with coarse timestamps. If k rows share a timestamp, their
/// requests arrive, in row order, at k independent uniform times within the interval that the
/// timestamp stands for. This is the distribution of Poisson arrivals given their count per
/// interval. Even spacing would hide the queueing that independent clients cause.
///
/// A second reader looks ahead to count the rows with the same timestamp, so memory is constant.
class TimestampSpreader {
 public:
  /// `resolution_ns` is the length of the interval.
  TimestampSpreader(const TraceReader& rows, std::int64_t resolution_ns, std::uint64_t seed);

  /// Rounds a timestamp down to the start of its interval. This also rounds the few rows with a
  /// finer timestamp than the rest.
  std::int64_t round_down_to_interval(std::int64_t time_ns) const {
    return time_ns - time_ns % resolution_ns_;
  }
  /// Returns the request's offset from its round_down_to_interval() time: 0 to `resolution_ns`.
  /// Call it for every valid row, in order, from the start of the trace. Wraps around at the end of
  /// the trace.
  std::int64_t draw_sub_resolution_offset_ns(RequestId request);
  /// Starts again with the first row.
  void rewind();

 private:
  std::uint64_t count_rows_sharing_next_timestamp();

  TraceReader lookahead_;
  std::int64_t resolution_ns_;
  RandomStream stream_;
  std::int64_t time_ns_{-1};   ///< timestamp of the last lookahead row; -1 at the start
  std::uint64_t rows_left_{};  ///< remaining rows with the current timestamp
  double interval_left_{};     ///< fraction of the interval that remains for those rows
};

/// A trace, and the distributions that stand in for its missing columns.
struct ReplayConfig {
  TraceConfig trace{};
  MixConfig mix{};              ///< operations, if the trace has no column for them
  Sizes value_size{};           ///< value sizes, if the trace has no column for them
  ScanLength scan_length{};     ///< lengths of scans; no trace has a column for them
  std::uint32_t multi_keys{1};  ///< keys per multi-key request; only the first is in the trace
};

/// Replays a trace as an open loop. A request starts at its row's offset from the first row,
/// divided by `speed`. TimestampSpreader jitters rows that share a timestamp. With `loop`, the
/// trace restarts one mean inter-arrival time after its end. A run may also start at the busiest
/// interval and skip all earlier rows. The constructor calls scan_trace() for its keys.
///
/// A key's hash is the placement strategy's hash of its text. Its position in key order is the
/// eight bytes after the prefix common to all keys. The last key of a scan is estimated from a
/// sample of positions. Memory is constant, and requests do not allocate. The constructor throws
/// UsageError for a malformed file.
class TraceReplay final : public Workload {
 public:
  /// `path` locates the file; messages use the name that the config gives it.
  TraceReplay(const ReplayConfig& config, const std::string& path, const WorkloadInput& input);

  bool next(Request& request) override;
  void draw(Request& request) override;
  std::optional<std::uint64_t> last_rank() const override;
  std::span<const std::uint64_t> last_row_cell_hashes() const override { return last_cells_; }
  const Popularity& popularity() const override { return summary_.popularity; }
  double key_count() const override { return summary_.keys; }
  std::optional<Key> key([[maybe_unused]] std::uint64_t key_index) const override { return {}; }
  std::vector<std::uint64_t> sorted_positions() const override { return summary_.sorted_positions; }
  std::string name_of(const Key& key) const override;
  Bytes mean_value_size() const override;
  Rate mean_rate() const override;
  /// The rate of the replayed rows, up to the first repetition.
  std::vector<RatePeriod> rate_periods(Duration run_duration) const override;
  std::vector<double> operation_shares() const override;
  double mean_rows() const override { return config_.scan_length.mean(); }
  double mean_keys() const override { return config_.multi_keys; }
  std::optional<Duration> length() const override;
  std::pair<std::string, double> pace() const override {
    return {"/workload/trace/speed", configured_speed_};
  }
  std::uint64_t bad_rows() const override { return bad_rows_; }
  std::vector<FileRead> files_read() const override;
  Duration spread_over() const override { return Duration{rounded_ ? summary_.resolution_ns : 0}; }

 private:
  /// Derives the replay speed from `peak_rate`, and the start time from `from`.
  void resolve_speed_and_start();
  /// The length of trace time that the run, or its repeated part, covers.
  std::int64_t replayed_duration_ns() const;
  std::string describe_replayed_segment() const;
  bool next_row(TraceRow& row);
  bool repeats_segment_of_trace() const { return config_.trace.repeat_after > Duration{0}; }
  /// Produces the next request when the config repeats a segment of the trace.
  bool next_in_repeated_segment(Request& request);
  void schedule_request_from_row(const TraceRow& row, double recorded_ns, Request& request);
  std::int64_t loop_period_ns() const;
  std::int64_t round_down_to_timestamp_resolution(std::int64_t time_ns) const {
    return rounded_ ? rounded_->round_down_to_interval(time_ns) : time_ns;
  }
  void fill_request_from_row(const TraceRow& row, Request& request);
  Key scan_end_key(const Key& first, std::uint32_t rows) const;

  ReplayConfig config_;
  Duration run_;
  NameHash hash_of_name_;
  KeyNames* key_names_;
  std::shared_ptr<const ScannedTrace> scan_;
  const TraceSummary& summary_{scan_->summary};
  TraceReader reader_;
  std::uint64_t bad_rows_{scan_->was_sorted ? summary_.bad_rows : 0};
  std::optional<TimestampSpreader>
      rounded_;             ///< timestamp jitter; absent if timestamps are distinct or exact
  std::optional<Mix> mix_;  ///< operation mix; absent if the trace has an operation column
  std::optional<OperationId> scan_op_;
  std::vector<std::uint32_t> keys_per_request_;  ///< key count, indexed by operation
  std::uint32_t zones_;
  RandomStream operation_stream_;
  RandomStream size_stream_;
  RandomStream scan_stream_;
  RandomStream zone_stream_;
  double configured_speed_{};  ///< `speed` before scaling to `peak_rate`
  std::int64_t from_ns_{};     ///< the recorded time at which the run begins
  std::uint64_t next_id_{};
  std::uint64_t loops_{};
  std::uint64_t last_hash_{};
  std::span<const std::uint64_t> last_cells_;
};

}  // namespace shardsim::workloads
