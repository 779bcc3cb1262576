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

/// Spreads the requests of a trace whose times were rounded. If k rows share a time, their requests
/// come at k independent, uniformly random moments of the interval that was rounded to this time,
/// in the order of the rows. Poisson arrivals behave so when only their number in each interval is
/// known. Even gaps would hide the queues that independent clients cause.
///
/// A second reader reads ahead to count the rows with the same time, so that memory is constant
/// however many there are.
class RoundedTimes {
 public:
  /// `resolution_ns` is the length of the interval.
  RoundedTimes(const TraceReader& rows, std::int64_t resolution_ns, std::uint64_t seed);

  /// The start of the interval that a recorded time stands for. The few rows with a finer time than
  /// the others are rounded as these are.
  std::int64_t rounded(std::int64_t time_ns) const { return time_ns - time_ns % resolution_ns_; }
  /// Returns how long after its rounded() time the request comes: 0 to `resolution_ns`. Call it for
  /// every valid row, in order, from the start of the trace. After the end of the trace it starts
  /// again.
  std::int64_t next(RequestId request);
  /// Starts again with the first row.
  void rewind();

 private:
  std::uint64_t count_rows_at_next_time();

  TraceReader lookahead_;
  std::int64_t resolution_ns_;
  RandomStream stream_;
  std::int64_t time_ns_{-1};   ///< time of the row that was read ahead last; -1 at the start
  std::uint64_t rows_left_{};  ///< rows with the current time that are still to come
  double interval_left_{};     ///< fraction of the interval that is left for them
};

/// A trace, and where requests get what the trace has no column for.
struct ReplayConfig {
  TraceConfig trace{};
  MixConfig mix{};              ///< operations, if the trace has no column for them
  Sizes value_size{};           ///< value sizes, if the trace has no column for them
  ScanLength scan_length{};     ///< lengths of scans; no trace has a column for them
  std::uint32_t multi_keys{1};  ///< keys of a request for several; only the first is in the trace
};

/// Replays a trace as an open loop. The time from the start of the run to a request is the time
/// from the first row of the trace to the request's row, divided by `speed`. If rows share a time,
/// RoundedTimes spreads them. With `loop`, the trace starts again one mean gap after its end. A run
/// may also begin at the busiest time, and pass over all rows before it. The constructor reads the
/// file to learn its keys, and sorts its rows if they are not in order; then the run replays them.
///
/// The placement strategy's hash function makes a key's hash from its text. A key's position in key
/// order is made of the eight bytes after the prefix that all keys share. The last key of a scan is
/// estimated from a sample of positions. Memory is constant, and requests cause no allocation. The
/// constructor throws UsageError for faults in the file.
class Replay final : public Workload {
 public:
  /// `path` locates the file; messages use the name that the config gives it.
  Replay(const ReplayConfig& config, const std::string& path, const WorkloadInput& input);

  bool next(Request& request) override;
  void draw(Request& request) override;
  std::optional<std::uint64_t> last_rank() const override;
  const Popularity& popularity() const override { return summary_.popularity; }
  double key_count() const override { return summary_.keys; }
  std::optional<Key> key(std::uint64_t) const override { return {}; }
  std::vector<std::uint64_t> sorted_positions() const override { return summary_.sorted_positions; }
  std::string name_of(const Key& key) const override;
  Bytes mean_value_size() const override;
  Rate mean_rate() const override;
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
  /// Learns what is in the trace, and sorts its rows if they are not in order.
  TraceSummary scan_and_sort(const WorkloadInput& input);
  /// Finds the speed that gives the trace its peak rate, and the busiest time.
  void resolve_speed_and_start();
  /// The time of the trace that the run takes.
  std::int64_t replayed_ns() const;
  std::string describe_replayed_part() const;
  bool next_row(TraceRow& row);
  bool repeats_part() const { return config_.trace.repeat_after > Duration{0}; }
  /// Replaces next() if the config repeats a part of the trace.
  bool next_in_repeated_part(Request& request);
  void schedule(const TraceRow& row, double recorded_ns, Request& request);
  std::int64_t loop_period_ns() const;
  std::int64_t rounded_time(std::int64_t time_ns) const {
    return rounded_ ? rounded_->rounded(time_ns) : time_ns;
  }
  void fill(const TraceRow& row, Request& request);
  Key scan_end_key(const Key& first, std::uint32_t rows) const;

  ReplayConfig config_;
  Duration run_;
  NameHash hash_of_name_;
  TraceReader reader_;
  std::uint64_t bad_rows_{};
  bool sorted_{};
  TraceSummary summary_;
  std::optional<RoundedTimes>
      rounded_;             ///< absent if no rows share a time, or if the times are exact
  std::optional<Mix> mix_;  ///< absent if the trace has an operation column
  std::optional<OperationId> scan_op_;
  std::vector<std::uint32_t> keys_per_request_;  ///< by operation; see keys_per_operation()
  std::uint32_t zones_;
  RandomStream operation_stream_;
  RandomStream size_stream_;
  RandomStream scan_stream_;
  RandomStream zone_stream_;
  double configured_speed_{};  ///< as the config says; a peak rate changes that of `config_`
  std::int64_t from_ns_{};     ///< the recorded time at which the run begins
  std::uint64_t next_id_{};
  std::uint64_t loops_{};
  std::uint64_t last_hash_{};
};

}  // namespace shardsim::workloads
