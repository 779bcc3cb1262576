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

/// An exact decimal number, `digits * 10^exponent`. Scaling by a unit does not round: 1.1us is
/// exactly 1100 ns, and 0.3ns is detected as fractional.
struct Decimal {
  bool negative{};
  std::string digits{};  ///< the digits without leading and trailing zeros; empty for 0
  std::int64_t exponent{};
};

/// Parses and consumes the decimal number at the start of `text`. Returns nullopt if there is none,
/// as for "nan" and "inf".
std::optional<Decimal> consume_leading_decimal(std::string_view& text);

struct Scaled {
  enum class Kind : std::uint8_t { whole, fraction, too_large };
  Kind kind{Kind::whole};
  std::uint64_t magnitude{};  ///< the exact product; valid only if `kind` is `whole`
};

/// Computes |d| * factor exactly; results above 2^64 - 1 are `too_large`. Requires 0 < factor.
Scaled multiply_exactly(const Decimal& d, std::uint64_t factor);

/// Converts an exact decimal to the nearest double; infinite on overflow.
double decimal_to_double(const Decimal& d);

/// The exact quotient `count / factor` as text, or nullopt if it needs more than nine decimals.
std::optional<std::string> exact_quotient_text(std::uint64_t count, std::uint64_t factor);

/// A unit that configs may use, as a multiple of the base unit of its quantity.
struct Unit {
  std::string_view name;
  std::uint64_t factor;
};

/// The units of a quantity, base unit first. The first `printed` units are used for output; the
/// rest are accepted only as input.
struct Units {
  std::span<const Unit> all;
  std::size_t printed;
};

extern const Units kTimes;   ///< time units; the base unit is the nanosecond
extern const Units kSizes;   ///< size units; the base unit is the byte
extern const Units kCounts;  ///< count suffixes such as k, M and billion; the base unit is 1
extern const Units kBits;    ///< bandwidth units; the base unit is bit/s

/// The denominators of rate units ("/s", "/min" …), with factors in seconds.
extern const std::span<const Unit> kRateDenominators;

/// The unit with exactly this name, or nullptr.
const Unit* find_unit(const Units& units, std::string_view name);
/// The "did you mean" unit for an unknown `name`: a case-insensitive match, or a spelled-out name
/// such as "minutes". Returns nullptr if there is none.
const Unit* suggested_unit(const Units& units, std::string_view name);

/// A parse result: the value, or else the error in `wrong`, such as "\"5 parsecs\" is not a
/// duration …".
template <class T>
struct Parsed {
  std::optional<T> value{};
  Problem wrong{};
};

// These parse a number or a string with a unit, also in the spellings of spellings.h. An integer
// quantity that cannot be stored exactly is an error, except that sizes from 1 KiB on are rounded.
Parsed<double> parse_real(const JsonValue& json_value);  ///< 0.99, "1.5k", "2M", "1G"
Parsed<std::uint64_t> parse_count(
    const JsonValue& json_value);                              ///< 1000, "10k", "1G"; integer >= 0
Parsed<Duration> parse_duration(const JsonValue& json_value);  ///< "60s", "200us", "1.5h", "2d"
Parsed<Bytes> parse_bytes(const JsonValue& json_value);        ///< 1024, "4KiB", "100KB", "1GiB"
Parsed<Bytes> parse_bytes_per_second(const JsonValue& json_value);  ///< "25MB/s", or a size
Parsed<Rate> parse_rate(const JsonValue& json_value);  ///< 1000, "200k/s", "10/min", "5/h"
Parsed<Bandwidth> parse_bandwidth(
    const JsonValue& json_value);  ///< "10Gbit/s", "100Mbit/s", "1GB/s"
Parsed<Durations> parse_durations(
    const JsonValue& json_value);  ///< "200us", { "exponential": "200us" } …
Parsed<Sizes> parse_sizes(
    const JsonValue& json_value);  ///< "1KiB", { "uniform": ["1KiB", "4KiB"] }
/// Parses [["0s", "10k/s"], ["1h", "30k/s"]], or the name of a file with such steps, "day.csv". A
/// constant rate gives no steps.
Parsed<RateSteps> parse_rate_steps(const JsonValue& json_value);

// These parse durations and sizes as real numbers, for distribution parameters, where fractions of
// a nanosecond are allowed.
Parsed<double> parse_nanoseconds(const JsonValue& json_value);
Parsed<double> parse_byte_count(const JsonValue& json_value);

/// The 10 of "10%"; nullopt for other text.
std::optional<double> parse_percent(std::string_view text);

/// A quantity of any type, converted to seconds, bytes, 1/s or bit/s.
struct PlainNumber {
  double value{};
  bool time{};  ///< the quantity is a duration
};
/// Parses a quantity of any type. The unit determines the type; of the units that types
/// share, "B" means bytes here and "m" minutes. Returns nullopt for other text.
std::optional<PlainNumber> parse_any_quantity(const JsonValue& json_value);

// These format a value in its most readable unit. The text parses back to exactly the same value.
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

/// The JSON Schema `pattern` for the string form of a "duration", "size", "rate", "bandwidth" or
/// "number".
std::string quantity_schema_regex(std::string_view quantity_type);
/// Whether a quantity may be written as a number without a unit. Zero always may.
bool allows_unitless_number(std::string_view quantity_type);

}  // namespace shardsim
