#pragma once

#include <cstdint>
#include <string>

#include "sim/config/fields.h"
#include "sim/records/time_column.h"

namespace shardsim::workloads {

/// The names of a trace's columns in its header. The name is empty if the trace lacks the column.
struct TraceColumns {
  std::string time{};
  std::string key{};
  std::string operation{};
  std::string value_size{};
  std::string client{};
  std::string page{};
  std::string order_id{};
  std::string time_of_day{};
  std::string weight{};  ///< requests per row; not a setting, since only `fit` can use such rows
};

enum class TraceFormat : std::uint8_t { csv, common_log };

enum class EqualTimes : std::uint8_t { spread, keep };
enum class TraceFrom : std::uint8_t { start, busiest };
enum class BadRows : std::uint8_t { error, skip };

/// The `trace` section.
struct TraceConfig {
  std::string file{};
  TraceFormat format{TraceFormat::csv};
  /// Whether the config names columns. If not, the trace has no header and uses the column order of
  /// Twitter's cache traces.
  bool has_columns{false};
  TraceColumns columns{};
  TimeUnit time_unit{TimeUnit::s};
  EqualTimes equal_times{EqualTimes::spread};
  double speed{1};
  Rate peak_rate{0};  ///< target rate in the trace's busiest interval; 0: use `speed` alone
  TraceFrom from{TraceFrom::start};
  bool loop{false};
  BadRows bad_rows{BadRows::error};
  Duration repeat_after{};  ///< simulated time after which the replay restarts; 0: never
  void describe(Fields& settings);
};

// Released programs name these in this namespace.
using shardsim::TimeUnit;
using shardsim::unit_ns;

}  // namespace shardsim::workloads
