#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/cluster/system_kind.h"

namespace shardsim {

inline constexpr double kNotMeasured = std::numeric_limits<double>::quiet_NaN();

/// Totals over the reads or the writes of a measurement interval.
struct MeasuredWork {
  double requests{};
  double records{};
  double kib{};
  double busy_s{};  ///< execution time that the server reports; 0 if it reports none
};

/// Latencies in microseconds.
struct MeasuredLatency {
  double mean{kNotMeasured};
  double p50{kNotMeasured};
  double p90{kNotMeasured};
  double p99{kNotMeasured};
  double p999{kNotMeasured};
  double p95{kNotMeasured};
};

/// The measurements of a real database over one time interval.
struct MeasuredSpan {
  std::string operation{};           ///< the operation's name in the file; empty if mixed
  double start_s{kNotMeasured};      ///< start time since the Unix epoch or any origin
  double seconds{};                  ///< the length of the interval
  double processor_s{kNotMeasured};  ///< the server's CPU time
  bool of_statements{};              ///< that time is statement execution time (pg_stat_statements)
  MeasuredWork reads{};
  MeasuredWork writes{};
  MeasuredLatency latency{};
  /// Separate latencies, if a request log has both reads and writes.
  MeasuredLatency read_latency{};
  MeasuredLatency write_latency{};
  bool steady{true};                ///< false if a request log shows a change of load
  double done_per_s{kNotMeasured};  ///< throughput, if the file has it beside the offered load
  double seeks{kNotMeasured};       ///< the total over all requests, if they are scans
  std::optional<Access> access{};   ///< set if the operation is one of the modeled system

  double requests() const { return reads.requests + writes.requests; }
  double rate() const { return requests() / seconds; }
};

/// Files with measurements, and the user's options. Columns that are left empty here are detected.
struct MeasuredFiles {
  std::vector<std::string> files{};
  std::string time{};
  std::string latency{};
  std::string size{};
  std::string operation{};
  bool writes{};           ///< requests of unknown type count as writes
  std::uint32_t cores{1};  ///< cores available to the measured server
  /// Give each operation of a log its own spans, and keep spans without a request count. Otherwise
  /// a span has all requests of its time.
  bool apart{};
  /// The operations of the modeled system. The kind of any other is inferred from its name.
  std::span<const Operation> operations{};
};

/// An operation that a file names.
struct MeasuredOperation {
  std::string name{};
  bool is_write{};
  bool operator==(const MeasuredOperation&) const = default;
};

/// Whether a file has latencies or CPU time, and is not a trace of keys.
bool is_measurement(const std::string& file);

/// How measurements were read, for display.
struct MeasurementNotes {
  /// Labeled lines: the columns of each file, skipped rows and assumptions.
  std::vector<std::pair<std::string, std::string>> values{};
  std::vector<std::string> warnings{};
  std::vector<MeasuredOperation> operations{};  ///< in the order of their first appearance

  /// These three ignore duplicates.
  void add(const std::string& label, const std::string& text);
  void add_operation(std::string_view name, bool is_write);
  void warn(const std::string& text);
  /// Warns if more than 1% of a file's requests failed.
  void warn_of_failures(const std::string& file, double failed, double succeeded);
};

/// Reads and merges the measurements of all files. A log's requests are assigned to the spans for
/// which another file has CPU time. Throws UsageError, saying what is missing.
std::vector<MeasuredSpan> read_measurements(const MeasuredFiles& options, MeasurementNotes& notes);
/// `how_read` receives the first assumption, if any.
std::vector<MeasuredSpan> read_measurements(const MeasuredFiles& options,
                                            std::string* how_read = nullptr);

}  // namespace shardsim
