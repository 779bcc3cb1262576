#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string_view>

namespace shardsim {

/// A parsed date and time of day. If the text starts with two numbers that could each be the month,
/// as in 03/04/2024, `first` and `second` hold them in that order and `open` is set.
struct DateText {
  std::chrono::year year{};
  unsigned first{};          ///< the month, or the first of two numbers
  unsigned second{};         ///< the day, or the second of two numbers
  bool open{};               ///< whether the order of day and month is ambiguous
  std::int64_t of_day_ns{};  ///< time since UTC midnight; a zone offset may exceed the day
};

/// Parses a date with an optional time and time zone; nullopt if the text is not a date.
std::optional<DateText> parse_date(std::string_view text);

/// Unix time in nanoseconds; nullopt if the date is invalid or outside 1970 to 2261. `day_first`
/// resolves an ambiguous date.
std::optional<std::int64_t> ns_since_1970(const DateText& date, bool day_first);

}  // namespace shardsim
