#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace shardsim {

/// The unit of times that are written as numbers. A day is one of a spreadsheet, which counts them
/// from 30 December 1899.
enum class TimeUnit : std::uint8_t { s, ms, us, ns, days };
/// The length of a unit in nanoseconds.
std::int64_t unit_ns(TimeUnit unit);
/// The unit that the name of a column tells, such as time_ms; seconds where it tells none.
TimeUnit unit_in_name(std::string_view column);

/// Reads the times of a column, in nanoseconds. They are numbers, such as 12.5 or 1709287200000, or
/// dates, such as 2024-03-01 10:00:00.375, 2024-03-01T10:00:00+01:00, 3/1/2024 10:00 AM, 1 Mar 2024
/// or 05/Jan/2024:10:00:00 +0000. A date without a zone is in UTC. A number that is too large for
/// its unit is a time since 1970 in a smaller one, which its size tells.
///
/// Some texts have two meanings: 03/04/2024; 20240304 and a spreadsheet's day, 45352.41667, which
/// may be numbers; and 1,234. Other rows of the column tell which one is right (learn()).
class TimeColumn {
 public:
  explicit TimeColumn(TimeUnit unit) : unit_(unit) {}

  enum class Outcome : std::uint8_t { time, wrong, undecided };
  Outcome read(std::string_view text, std::int64_t& ns);

  /// Learns from a field of the column. Once all were given, end_learning() settles what no row has
  /// told but all allow: numbers that are dates in every row are dates.
  void learn(std::string_view text);
  void end_learning();

  TimeUnit unit() const { return unit_; }
  /// Whether times are dates or count from 1970; false for those that count from the first request.
  bool since_1970() const { return since_1970_; }
  /// Both readings of a text that is undecided: "3 April 2024 or 4 March 2024".
  static std::string both_readings(std::string_view text);
  static constexpr const char* kClear = "dates as 2024-04-03, and numbers as 1234.5";

 private:
  enum class Order : std::uint8_t { unknown, day_first, month_first };
  enum class Digits : std::uint8_t { unknown, number, date };
  std::optional<std::int64_t> read_number(std::string_view text);
  /// Reads 2024-03-01 10:00:00, perhaps with a T, decimals or a Z; nullopt for other forms.
  std::optional<std::int64_t> read_iso(std::string_view text);

  TimeUnit unit_;
  Order order_{};
  Digits eight_digits_{};
  Digits days_{};          ///< what 45352.41667 is
  bool decimal_commas_{};  ///< whether a number such as 0,5 has come
  bool since_1970_{};
  std::array<char, 10> last_date_{};  ///< of the last such text; most rows have the same
  std::int64_t last_date_ns_{};
};

/// A moment for people, in UTC: "1 Mar 2024 10:00".
std::string format_utc_time(std::int64_t ns);
/// Two moments, the second without what it has in common with the first: "27 Nov 2026 00:00 to
/// 23:59".
std::string format_utc_range(std::int64_t first_ns, std::int64_t last_ns);

// Compatibility aliases.
inline constexpr auto& shown_moment = format_utc_time;
inline constexpr auto& shown_span = format_utc_range;

}  // namespace shardsim
