#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace shardsim {

/// The unit of numeric timestamps. `days` are spreadsheet serial dates, counted from 30 December
/// 1899. `ticks` are 100 ns, counted from the year 1 (.NET), from 1601 (Windows) or from 1970.
enum class TimeUnit : std::uint8_t { s, ms, us, ns, days, minutes, hours, ticks };
/// The length of a unit in nanoseconds.
std::int64_t unit_ns(TimeUnit unit);
/// The unit implied by a column name, such as time_ms, time_min or day; seconds by default. Numbers
/// in a column named date are days.
TimeUnit time_unit_from_column_name(std::string_view column);
/// Parses a time of day, such as 08:38:13 or 9:05 PM, into the time since UTC midnight.
std::optional<std::int64_t> parse_time_of_day_ns(std::string_view text);

/// Parses a column of timestamps into nanoseconds. Values are numbers, such as 12.5 or
/// 1709287200000, or dates, such as 2024-03-01 10:00:00.375, 2024-03-01T10:00:00+01:00, 3/1/2024
/// 10:00 AM, 1 Mar 2024 or 05/Jan/2024:10:00:00 +0000. A date without a time zone is UTC. A number
/// too large for its unit is read as Unix time in a finer unit, chosen by its number of digits.
///
/// Some values are ambiguous: 03/04/2024 (day or month first), 20240304 and 45352.41667 (date or
/// number), and 1,234 (decimal comma or thousands separator). They are resolved from the column's
/// other rows (infer_format_from()).
class TimeColumn {
 public:
  explicit TimeColumn(TimeUnit unit) : unit_(unit) {}

  enum class Outcome : std::uint8_t { time, wrong, undecided };
  Outcome read(std::string_view text, std::int64_t& ns);

  /// Infers the column's format from one of its fields. After the last field,
  /// finish_format_inference() applies the default: numbers that are valid dates in every row are
  /// dates.
  void infer_format_from(std::string_view text);
  void finish_format_inference();

  /// Whether a number is both .NET ticks since 1997 and Unix nanoseconds around 1990, and the unit
  /// is neither. No other row can resolve that.
  bool may_be_dotnet_ticks(std::string_view text) const;

  TimeUnit unit() const { return unit_; }
  /// Whether timestamps are absolute (dates or Unix time) rather than relative to the first
  /// request.
  bool has_absolute_times() const { return since_1970_; }
  /// Both interpretations of an ambiguous value, for error messages: "3 Apr 2024 or 4 Mar 2024".
  static std::string describe_ambiguity(std::string_view text);
  /// The unambiguous notation that error messages recommend.
  static constexpr const char* kClear = "dates as 2024-04-03, and numbers as 1234.5";

 private:
  enum class Order : std::uint8_t { unknown, day_first, month_first };
  enum class Digits : std::uint8_t { unknown, number, date };
  std::optional<std::int64_t> parse_numeric_timestamp(std::string_view text);
  /// Fast path for 2024-03-01 10:00:00, with optional T, fractional seconds and Z; nullopt for
  /// other formats.
  std::optional<std::int64_t> parse_iso_timestamp(std::string_view text);

  TimeUnit unit_;
  Order order_{};
  Digits eight_digits_{};
  Digits days_{};          ///< whether 45352.41667 is a number or a serial date
  bool serial_times_{};    ///< whether a serial date with a time of day has been seen
  bool decimal_commas_{};  ///< whether a decimal comma, as in 0,5, has been seen
  bool since_1970_{};
  std::array<char, 10> last_date_{};  ///< the last ISO date, cached because most rows repeat it
  std::int64_t last_date_ns_{};
};

/// Formats Unix nanoseconds for display, in UTC: "1 Mar 2024 10:00".
std::string format_utc_time(std::int64_t ns);
/// Formats a time range in UTC, without repeating a shared date: "27 Nov 2026 00:00 to 23:59".
std::string format_utc_range(std::int64_t first_ns, std::int64_t last_ns);

}  // namespace shardsim
