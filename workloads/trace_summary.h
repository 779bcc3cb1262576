#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "sim/cluster/workload.h"
#include "workloads/rate_profile.h"
#include "workloads/trace_reader.h"

namespace shardsim::workloads {

/// Statistics from the first pass over a trace. The pass uses at most about 30 MB for any trace
/// length, and reads a few million rows per second.
struct TraceSummary {
  /// Names (truncated to 64 characters) and counts are kept for this many keys, in order of first
  /// appearance.
  static constexpr std::size_t kMaxTrackedKeys = 100'000;
  /// A tracked key: its name and number of rows.
  struct Word {
    std::string text;
    std::uint64_t count{};
    std::uint64_t rank{};  ///< by popularity if all keys are tracked, otherwise by first appearance
  };

  std::uint64_t rows{};
  std::uint64_t bad_rows{};
  std::int64_t first_ns{};
  std::int64_t last_ns{};
  bool equal_times{};  ///< whether some rows have the same timestamp
  /// The apparent timestamp resolution: the largest of a day, an hour, a minute, a second or a
  /// decimal fraction of a second that divides at least 99% of the timestamps, so that outliers do
  /// not matter. If all timestamps are 0, this is the column's unit.
  std::int64_t resolution_ns{};
  RateProfile rate{};  ///< histogram of the rows over time
  double keys{};
  /// Length of the prefix that all keys share; see KeySketch::key_name_as_sortable_integer().
  std::size_t common_prefix{};
  std::vector<std::uint64_t> sorted_positions{};
  std::vector<std::uint64_t> operations{};          ///< number of rows, by operation
  double value_bytes{};                             ///< the sum of all value sizes
  std::uint64_t sized_rows{};                       ///< rows that have a value size
  std::unordered_map<std::uint64_t, Word> words{};  ///< the tracked keys, by Key::hash
  /// Key popularity over the whole trace; empty if there are more than kMaxTrackedKeys keys.
  Popularity popularity{};
};

/// A trace that has been read to its end, and sorted if its rows were not in time order.
struct ScannedTrace {
  ScannedTrace(const TraceConfig& config, const std::string& path, const WorkloadInput& input);

  TraceReader reader;  ///< knows the file's layout; runs read copies of it
  TraceSummary summary;
  bool was_sorted{};  ///< if so, `reader` leaves out the bad rows
};

/// Runs that read a file in the same way share one scan, while its content is unchanged. Throws
/// UsageError if the trace has no valid row, or if it has bad rows that the config does not skip;
/// the message describes the first ten.
std::shared_ptr<const ScannedTrace> scan_trace(const TraceConfig& config, const std::string& path,
                                               const WorkloadInput& input);

}  // namespace shardsim::workloads
