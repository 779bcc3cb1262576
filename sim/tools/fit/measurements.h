#pragma once

#include <cstdint>
#include <limits>
#include <string>
#include <vector>

namespace shardsim {

inline constexpr double kNotMeasured = std::numeric_limits<double>::quiet_NaN();

/// What all requests of one kind asked for together.
struct MeasuredWork {
  double requests{};
  double records{};
  double kib{};
  double busy_s{};  ///< how long the server says that it worked on them; 0 if it doesn't say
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

/// What somebody measured at a running database, from one moment to another.
struct MeasuredSpan {
  std::string operation{};           ///< its name in the file; empty if there were several
  double start_s{kNotMeasured};      ///< since 1970, or since any other moment
  double seconds{};                  ///< its length
  double processor_s{kNotMeasured};  ///< processor time of the server
  bool of_statements{};              ///< that time is the one in which its statements ran
  MeasuredWork reads{};
  MeasuredWork writes{};
  MeasuredLatency latency{};
  /// Those of reads and of writes alone, where a log of requests has both.
  MeasuredLatency read_latency{};
  MeasuredLatency write_latency{};
  bool steady{true};                ///< its load did not change, as far as a log of requests tells
  double done_per_s{kNotMeasured};  ///< answers a second, where the file has them beside the load

  double requests() const { return reads.requests + writes.requests; }
  double rate() const { return requests() / seconds; }
};

/// Files with measurements, and what the user says of them. Columns without a name are found by
/// their names.
struct MeasuredFiles {
  std::vector<std::string> files{};
  std::string time{};
  std::string latency{};
  std::string size{};
  std::string operation{};
  bool writes{};           ///< requests write where the files don't tell
  std::uint32_t cores{1};  ///< that the measured server may use
  /// Keep the operations of a log apart, and also spans that don't say how many requests they had.
  /// Otherwise a span has all requests of its time.
  bool apart{};
};

/// Whether a file has latencies or processor time, and nothing that would make it a trace of keys.
bool is_measurement(const std::string& file);

/// Reads the measurements of all files together. Requests of a log are counted in the spans whose
/// processor time another file has. `how_read` gets what the reader assumed, in words. Throws
/// UsageError, which says what is missing.
std::vector<MeasuredSpan> read_measurements(const MeasuredFiles& question,
                                            std::string* how_read = nullptr);

}  // namespace shardsim
