#pragma once

#include <array>
#include <cstdint>
#include <string>

#include "sim/config/fields.h"
#include "sim/records/time_column.h"

namespace shardsim::workloads {

/// Indexed by TimeUnit.
inline constexpr std::array<Option, 8> kTimeUnitOptions{
    {{"s", "seconds"},
     {"ms", "milliseconds"},
     {"us", "microseconds"},
     {"ns", "nanoseconds"},
     {"days", "days, as spreadsheets count them: 45352.5 is noon on 1 March 2024"},
     {"min", "minutes"},
     {"h", "hours"},
     {"ticks", "100 ns, as .NET and Windows count them"}}};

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

  static TraceColumns of_access_log() {
    return {.time = "time", .key = "path", .value_size = "size", .client = "host"};
  }
};

enum class TraceFormat : std::uint8_t { csv, common_log };

enum class EqualTimes : std::uint8_t { spread, keep };
enum class TraceFrom : std::uint8_t { start, busiest };
enum class BadRows : std::uint8_t { error, skip };

/// The `trace` section.
struct TraceConfig {
  std::string file{};
  TraceFormat format{TraceFormat::csv};
  /// Whether the config names columns. If not, the trace is an access log or has the column order
  /// of Twitter's cache traces.
  bool has_columns{false};
  TraceColumns columns{};
  TimeUnit time_unit{TimeUnit::s};
  EqualTimes equal_times{EqualTimes::spread};
  double speed{1};
  Rate peak_rate{0};  ///< target rate in the trace's busiest interval; 0: use `speed` alone
  TraceFrom from{TraceFrom::busiest};
  bool loop{false};
  BadRows bad_rows{BadRows::error};
  Duration repeat_after{};  ///< simulated time after which the replay restarts; 0: never
  void describe(Fields& settings);
};

}  // namespace shardsim::workloads
