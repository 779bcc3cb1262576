#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "sim/config/json_value.h"
#include "sim/engine/distribution.h"
#include "sim/engine/error.h"
#include "sim/engine/rate_steps.h"
#include "sim/engine/units.h"

namespace shardsim {

/// A number as it was written, `digits * 10^exponent`. Multiplying it by a unit rounds nothing:
/// 1.1us is exactly 1100 ns, and 0.3ns is known to be no whole number.
struct Decimal {
  bool negative{};
  std::string digits{};  ///< the digits without leading and trailing zeros; empty for 0
  std::int64_t exponent{};
};

/// Reads the number at the front of `text` and removes it there. Nullopt where the text does not
/// begin with a decimal number, as "nan", "inf" and "0x1" don't.
std::optional<Decimal> take_decimal(std::string_view& text);

struct Scaled {
  enum class Kind : std::uint8_t { whole, fraction, too_large };
  Kind kind{Kind::whole};
  std::uint64_t magnitude{};  ///< the result, where it is a whole number
};

/// Computes |d| * factor exactly. The result is too large above 2^64 - 1. Precondition: 0 < factor
/// < 2^47.
Scaled scaled(const Decimal& d, std::uint64_t factor);

/// The double that is nearest to the number; infinite where it is too large for one.
double real(const Decimal& d);

/// The quotient `count / factor` as text, or nullopt where it needs more than nine decimals.
std::optional<std::string> exact_quotient_text(std::uint64_t count, std::uint64_t factor);

/// A unit that configs may use, as a multiple of the base unit of its quantity.
struct Unit {
  std::string_view name;
  std::uint64_t factor;
};

/// The units of a quantity. The base unit stands first, then the others in which values are
/// printed, then those that configs may use but that are never printed.
struct Units {
  std::span<const Unit> all;
  std::size_t printed;
};

extern const Units kTimes;   ///< base: nanoseconds
extern const Units kSizes;   ///< base: bytes
extern const Units kCounts;  ///< base: one
extern const Units kBits;    ///< base: bits a second

/// The second part of the unit of a rate: "/s", "/min" …; their factors are in seconds.
extern const std::span<const Unit> kRateDenominators;

/// The unit with exactly this name; null where there is none.
const Unit* find_unit(const Units& units, std::string_view name);
/// The unit that a user meant who wrote `name`: one that differs only in capital letters, or whose
/// name is spelled out, such as "minutes". Null where there is none.
const Unit* suggested_unit(const Units& units, std::string_view name);

/// A value that was read, or what is wrong with it: "\"5 parsecs\" is not a duration such as …".
template <class T>
struct Parsed {
  std::optional<T> value{};
  Problem wrong{};
};

// Each of these reads text with a unit, or a number. Nothing is rounded or cut off: a value that
// can't be stored exactly is an error.
Parsed<double> parse_real(const JsonValue& v);          ///< 0.99, "1.5k", "2M", "1G"
Parsed<std::uint64_t> parse_count(const JsonValue& v);  ///< 1000, "10k", "1G"; whole, at least 0
Parsed<Duration> parse_duration(const JsonValue& v);    ///< "60s", "200us", "1.5h", "2d"
Parsed<Bytes> parse_bytes(const JsonValue& v);          ///< 1024, "4KiB", "100KB", "1GiB"
Parsed<Rate> parse_rate(const JsonValue& v);            ///< 1000, "200k/s", "10/min", "5/h"
Parsed<Bandwidth> parse_bandwidth(const JsonValue& v);  ///< "10Gbit/s", "100Mbit/s", "1GB/s"
Parsed<Durations> parse_durations(const JsonValue& v);  ///< "200us", { "exponential": "200us" } …
Parsed<Sizes> parse_sizes(const JsonValue& v);          ///< "1KiB", { "uniform": ["1KiB", "4KiB"] }
/// [["0s", "10k/s"], ["1h", "30k/s"]], or the name of a table with such steps, "day.csv". A single
/// rate has no steps.
Parsed<RateSteps> parse_rate_steps(const JsonValue& v);

// Read times and sizes as real numbers, for the parameters of distributions. Fractions of a
// nanosecond are allowed there.
Parsed<double> parse_nanoseconds(const JsonValue& v);
Parsed<double> parse_byte_count(const JsonValue& v);

/// A quantity of any kind as a plain number: in seconds, bytes, 1/s or bit/s.
struct PlainNumber {
  double value{};
  bool time{};  ///< the quantity is a duration
};
/// Reads text of any quantity: its unit tells which, since no two quantities share one. Nullopt for
/// other text.
std::optional<PlainNumber> plain_number(const JsonValue& v);

// Write a value as text, in the unit that is easiest to read. Reading the text gives exactly the
// same value again.
std::string text_of(Duration d);
std::string text_of(Bytes b);
std::string text_of(Rate r);
std::string text_of(Bandwidth b);
std::string text_of_real(double x);
std::string text_of_nanoseconds(double ns);
std::string text_of_byte_count(double bytes);
JsonValue json_of(const Durations& d);
JsonValue json_of(const Sizes& s);
JsonValue json_of(const RateSteps& r);

/// The regular expression by which a JSON Schema checks the text of a "duration", "size", "rate",
/// "bandwidth" or "number".
std::string text_pattern(std::string_view quantity);
/// Whether a quantity may be written as a number without a unit. Zero always may.
bool allows_bare_number(std::string_view quantity);

// Compatibility aliases.
inline constexpr auto& unit_meant = suggested_unit;
inline constexpr auto& may_be_plain = allows_bare_number;
inline constexpr auto& kPer = kRateDenominators;
inline std::optional<std::string> divided(std::uint64_t count, std::uint64_t factor) {
  return exact_quotient_text(count, factor);
}

}  // namespace shardsim
