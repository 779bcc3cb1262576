#include "sim/config/quantities.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdlib>
#include <limits>
#include <utility>

#include "sim/config/parse_double.h"
#include "sim/config/spellings.h"
#include "sim/config/text.h"

namespace shardsim {

namespace {

__extension__ using Digits = unsigned __int128;

// Maximum significant digits of a decimal: 24 digits times a factor below 2^47 fit in 128 bits.
constexpr std::size_t kMaxDecimalDigits = 24;
constexpr std::int64_t kMaxDecimalExponent = 100'000;

/// Removes the digits at the front of `text` and returns them.
std::string_view consume_leading_digits(std::string_view& text) {
  const std::string_view taken = leading_digits(text);
  text.remove_prefix(taken.size());
  return taken;
}

/// Consumes and returns an exponent such as "e-3". An "e" not followed by digits belongs to the
/// unit.
std::int64_t consume_leading_exponent(std::string_view& text) {
  if (!text.starts_with('e') && !text.starts_with('E')) return 0;
  std::string_view rest = text.substr(1);
  const bool negative = rest.starts_with('-');
  if (negative || rest.starts_with('+')) rest.remove_prefix(1);
  const std::string_view digits = consume_leading_digits(rest);
  if (digits.empty()) return 0;
  std::int64_t value = 0;
  for (const char c : digits) value = std::min(value * 10 + (c - '0'), kMaxDecimalExponent);
  text = rest;
  return negative ? -value : value;
}

constexpr std::array<Unit, 11> kTimeUnits{{{"ns", 1},
                                           {"us", 1'000},
                                           {"ms", 1'000'000},
                                           {"s", 1'000'000'000},
                                           {"min", 60'000'000'000},
                                           {"h", 3'600'000'000'000},
                                           {"d", 86'400'000'000'000},
                                           {"m", 60'000'000'000},
                                           {"µs", 1'000},
                                           {"w", 604'800'000'000'000},
                                           {"y", 31'536'000'000'000'000}}};
constexpr std::array<Unit, 11> kSizeUnits{{{"B", 1},
                                           {"KiB", 1024},
                                           {"MiB", 1'048'576},
                                           {"GiB", 1'073'741'824},
                                           {"TiB", 1'099'511'627'776},
                                           {"KB", 1'000},
                                           {"MB", 1'000'000},
                                           {"GB", 1'000'000'000},
                                           {"TB", 1'000'000'000'000},
                                           {"PiB", 1'125'899'906'842'624},
                                           {"PB", 1'000'000'000'000'000}}};
constexpr std::array<Unit, 10> kCountUnits{{{"", 1},
                                            {"k", 1'000},
                                            {"M", 1'000'000},
                                            {"G", 1'000'000'000},
                                            {"T", 1'000'000'000'000},
                                            {"B", 1'000'000'000},
                                            {"thousand", 1'000},
                                            {"million", 1'000'000},
                                            {"billion", 1'000'000'000},
                                            {"trillion", 1'000'000'000'000}}};
constexpr std::array<Unit, 12> kBitUnits{{{"bit/s", 1},
                                          {"kbit/s", 1'000},
                                          {"Mbit/s", 1'000'000},
                                          {"Gbit/s", 1'000'000'000},
                                          {"Tbit/s", 1'000'000'000'000},
                                          {"B/s", 8},
                                          {"KB/s", 8'000},
                                          {"MB/s", 8'000'000},
                                          {"GB/s", 8'000'000'000},
                                          {"KiB/s", 8'192},
                                          {"MiB/s", 8'388'608},
                                          {"GiB/s", 8'589'934'592}}};
constexpr std::array<Unit, 5> kPerUnits{
    {{"/s", 1}, {"/min", 60}, {"/h", 3'600}, {"/d", 86'400}, {"/day", 86'400}}};

constexpr std::string_view kExpectedReal = "a number such as 0.99, 1000 or \"10k\"";
constexpr std::string_view kExpectedInteger = "a whole number such as 1000, \"10k\" or \"1G\"";
constexpr std::string_view kExpectedDuration =
    "a duration such as \"200us\", \"5ms\", \"60s\", \"2min\" or \"1h\"";
constexpr std::string_view kExpectedSize = "a size such as 1024, \"4KiB\" or \"1GiB\"";
constexpr std::string_view kExpectedRate = "a rate such as 1000, \"200k/s\" or \"10/min\"";
constexpr std::string_view kExpectedBandwidth =
    "a bandwidth such as \"10Gbit/s\", \"100Mbit/s\" or \"1GB/s\"";

constexpr std::uint64_t kMaxSignedMagnitude = std::numeric_limits<std::int64_t>::max();

struct Amount {
  Decimal number;
  const Unit* unit{};
};

Problem wrong_type_error(const JsonValue& json_value, std::string_view expected_type,
                         std::string suggestion = {}) {
  return {.what = fmt::format("{} is not {}", compact_json_text(json_value), expected_type),
          .instead = std::move(suggestion)};
}

Problem duration_too_long_error(const JsonValue& json_value) {
  return {.what = fmt::format("{} is too long", compact_json_text(json_value)),
          .instead = "at most 292 years"};
}
Problem size_too_large_error(const JsonValue& json_value) {
  return {.what = fmt::format("{} is too large", compact_json_text(json_value)),
          .instead = "at most 8388607TiB"};
}

/// Parses a number and its unit from `text`, which is a part of `json_value.text`.
/// `unit_is_optional` allows a number without a unit; zero never needs one.
Parsed<Amount> parse_number_and_unit(const JsonValue& json_value, std::string_view text,
                                     const Units& units, bool unit_is_optional,
                                     std::string_view expected_type) {
  const auto compound = &units == &kTimes   ? compound_duration_in_last_unit(text)
                        : &units == &kSizes ? product_of_count_and_size(text)
                                            : std::nullopt;
  const std::string all = compound.value_or(without_thousands_separators(text));
  text = all;
  const auto number = json_value.is_number() || json_value.is_string()
                          ? consume_leading_decimal(text)
                          : std::nullopt;
  if (!number) return {.wrong = wrong_type_error(json_value, expected_type)};
  while (text.starts_with(' ')) text.remove_prefix(1);
  const Unit* base = &units.all.front();
  if (text.empty() && (unit_is_optional || number->digits.empty()))
    return {.value = Amount{*number, base}};
  if (!text.empty()) {
    if (const Unit* unit = unit_of_spelling(units, text)) return {.value = Amount{*number, unit}};
    if (const Unit* suggestion = suggested_unit(units, text)) {
      return {.wrong = wrong_type_error(
                  json_value, expected_type,
                  fmt::format("did you mean \"{}{}\"?", all.substr(0, all.size() - text.size()),
                              suggestion->name))};
    }
  }
  return {.wrong = wrong_type_error(json_value, expected_type)};
}

/// The amount in base units as the nearest double, or an error on overflow or underflow.
Parsed<double> value_in_base_unit(const JsonValue& json_value, const Amount& amount) {
  const Scaled exact = multiply_exactly(amount.number, amount.unit->factor);
  double x = decimal_to_double(amount.number) * static_cast<double>(amount.unit->factor);
  if (exact.kind == Scaled::Kind::whole) {
    x = static_cast<double>(exact.magnitude);
    if (amount.number.negative) x = -x;
  }
  if (!std::isfinite(x)) {
    return {.wrong = {
                .what = fmt::format("{} is too large for a number", compact_json_text(json_value)),
                .instead = "at most 1.8e308"}};
  }
  if (x == 0 && !amount.number.digits.empty()) {
    return {.wrong = {.what = fmt::format("{} is too small; it underflows to 0",
                                          compact_json_text(json_value))}};
  }
  return {.value = x};
}

Parsed<double> parse_real_with_unit(const JsonValue& json_value, const Units& units,
                                    bool unit_is_optional, std::string_view expected_type) {
  const Parsed<Amount> a =
      parse_number_and_unit(json_value, json_value.text, units, unit_is_optional, expected_type);
  if (!a.value) return {.wrong = a.wrong};
  return value_in_base_unit(json_value, *a.value);
}

std::int64_t signed_from_magnitude(std::uint64_t magnitude, bool negative) {
  const auto n = static_cast<std::int64_t>(magnitude);
  return negative ? -n : n;
}

/// A heuristic cost for choosing a unit: the text length, plus a penalty for more than four digits
/// before the decimal point.
std::size_t quantity_text_readability_cost(std::string_view number, std::string_view unit) {
  const std::size_t whole = std::min(number.find_first_of(".e"), number.size());
  return number.size() + unit.size() + (whole > 4 ? 2 * (whole - 4) : 0);
}

/// Chooses among texts of one value in different units: keeps the candidate with the lowest
/// quantity_text_readability_cost(); the last one wins ties.
class MostReadableText {
 public:
  void add_candidate(const std::string& number, std::string_view unit, std::size_t penalty = 0) {
    const std::size_t b = quantity_text_readability_cost(number, unit) + penalty;
    if (b > min_cost_) return;
    min_cost_ = b;
    text_ = number + std::string(unit);
  }
  const std::string& text() const { return text_; }

 private:
  std::size_t min_cost_{std::numeric_limits<std::size_t>::max()};
  std::string text_;
};

/// Formats an integer count of base units exactly, in the most readable unit.
std::string format_integer_with_unit(std::int64_t count, const Units& units) {
  const bool negative = count < 0;
  const auto magnitude =
      negative ? 0 - static_cast<std::uint64_t>(count) : static_cast<std::uint64_t>(count);
  MostReadableText best;
  for (const Unit& u : units.all.first(units.printed)) {
    if (u.factor != 1 && magnitude < u.factor) continue;
    if (const auto number = exact_quotient_text(magnitude, u.factor))
      best.add_candidate(*number, u.name);
  }
  return (negative ? "-" : "") + best.text();
}

/// Formats `base_unit_value` in each unit and adds the texts to `best` as candidates,
/// skipping candidates that do not round-trip through `parse`.
template <class Parse>
void add_candidate_text_for_each_unit(double base_unit_value, const Units& units,
                                      std::string_view unit_suffix, std::size_t penalty,
                                      const Parse& parse, MostReadableText& best) {
  for (const Unit& u : units.all.first(units.printed)) {
    const double x = base_unit_value / static_cast<double>(u.factor);
    if (u.factor != 1 && std::abs(x) < 1) continue;
    const std::string number = text_of_real(x);
    const std::string unit = fmt::format("{}{}", u.name, unit_suffix);
    const auto back = parse(JsonValue::of_string(number + unit));
    if (back.value && *back.value == base_unit_value) best.add_candidate(number, unit, penalty);
  }
}

template <class Parse>
std::string format_real_with_unit(double base, const Units& units, const Parse& parse) {
  if (base == std::floor(base) && std::abs(base) < 0x1p63) {
    return format_integer_with_unit(static_cast<std::int64_t>(base), units);
  }
  MostReadableText best;
  best.add_candidate(text_of_real(base), units.all.front().name, 1000);
  add_candidate_text_for_each_unit(base, units, "", 0, parse, best);
  return best.text();
}

std::string unit_names_regex(std::span<const Unit> units) {
  std::string all;
  for (const Unit& u : units) {
    if (!u.name.empty()) all.append(all.empty() ? "" : "|").append(u.name);
  }
  return all;
}

}  // namespace

std::optional<Decimal> consume_leading_decimal(std::string_view& text) {
  std::string_view rest = text;
  Decimal d;
  d.negative = rest.starts_with('-');
  if (d.negative) rest.remove_prefix(1);
  d.digits = consume_leading_digits(rest);
  const bool point = rest.starts_with('.');
  std::string_view fraction_digits;
  if (point) {
    rest.remove_prefix(1);
    fraction_digits = consume_leading_digits(rest);
    d.digits += fraction_digits;
  }
  if (d.digits.empty()) return {};
  d.exponent = consume_leading_exponent(rest) - static_cast<std::int64_t>(fraction_digits.size());
  const std::size_t zeros = d.digits.find_first_not_of('0');
  d.digits.erase(0, std::min(zeros, d.digits.size()));
  while (d.digits.ends_with('0')) {
    d.digits.pop_back();
    ++d.exponent;
  }
  if (d.digits.empty()) d = {};
  text = rest;
  return d;
}

Scaled multiply_exactly(const Decimal& d, std::uint64_t factor) {
  using ScaledKind = Scaled::Kind;
  if (d.digits.empty()) return {};
  const auto digits_before_point = static_cast<std::int64_t>(d.digits.size()) + d.exponent;
  if (digits_before_point > 20) return {.kind = ScaledKind::too_large};
  if (d.digits.size() > kMaxDecimalDigits) return {.kind = ScaledKind::fraction};
  Digits value = 0;
  for (const char c : d.digits) value = value * 10 + static_cast<unsigned>(c - '0');
  if (value > ~Digits{0} / factor) return {.kind = ScaledKind::fraction};
  value *= factor;
  for (std::int64_t e = d.exponent; e < 0; ++e) {
    if (value % 10 != 0) {
      for (; e < 0 && value > UINT64_MAX; ++e) value /= 10;
      return {.kind = value > UINT64_MAX ? ScaledKind::too_large : ScaledKind::fraction};
    }
    value /= 10;
  }
  for (std::int64_t e = d.exponent; e > 0; --e) {
    if (value > UINT64_MAX) break;
    value *= 10;
  }
  if (value > UINT64_MAX) return {.kind = ScaledKind::too_large};
  return {.magnitude = static_cast<std::uint64_t>(value)};
}

double decimal_to_double(const Decimal& d) {
  if (d.digits.empty()) return 0;
  const std::string text = fmt::format("{}{}e{}", d.negative ? "-" : "", d.digits, d.exponent);
  const double out_of_range = std::ssize(d.digits) + d.exponent < 0 ? 0 : HUGE_VAL;
  return text_as_number<double>(text).value_or(d.negative ? -out_of_range : out_of_range);
}

std::optional<std::string> exact_quotient_text(std::uint64_t count, std::uint64_t factor) {
  std::string text = fmt::format("{}", count / factor);
  std::uint64_t rest = count % factor;
  if (rest == 0) return text;
  text += '.';
  for (int digit = 0; digit < 9 && rest != 0; ++digit) {
    const Digits next = static_cast<Digits>(rest) * 10;
    text += static_cast<char>('0' + static_cast<int>(next / factor));
    rest = static_cast<std::uint64_t>(next % factor);
  }
  if (rest != 0) return {};
  return text;
}

constinit const Units kTimes{kTimeUnits, 7};
constinit const Units kSizes{kSizeUnits, 9};
constinit const Units kCounts{kCountUnits, 5};
constinit const Units kBits{kBitUnits, 5};
constinit const std::span<const Unit> kRateDenominators{kPerUnits};

const Unit* find_unit(const Units& units, std::string_view name) {
  const auto at = std::ranges::find(units.all, name, &Unit::name);
  return at == units.all.end() ? nullptr : &*at;
}

const Unit* suggested_unit(const Units& units, std::string_view name) {
  if (name.empty()) return nullptr;
  if (&units == &kTimes && name == "M") return unit_of_spelling(units, "months");
  const auto at = std::ranges::find_if(
      units.all, [&](const Unit& u) { return equal_ignoring_case(u.name, name); });
  if (at != units.all.end()) return &*at;
  if (const Unit* unit = unit_of_spelling(units, lower_case(name))) return unit;
  return unit_of_spelling(units, std::string{name} + "iB");  // "4k" may also be 4KB
}

Parsed<double> parse_real(const JsonValue& json_value) {
  std::string_view rest = json_value.text;
  if (std::optional<Decimal> number = consume_leading_decimal(rest);
      number && is_listed(trimmed(rest), "% x")) {
    if (rest.ends_with('%')) number->exponent -= 2;
    return value_in_base_unit(json_value, {*number, kCountUnits.data()});
  }
  return parse_real_with_unit(json_value, kCounts, true, kExpectedReal);
}

Parsed<std::uint64_t> parse_count(const JsonValue& json_value) {
  const Parsed<Amount> a =
      parse_number_and_unit(json_value, json_value.text, kCounts, true, kExpectedInteger);
  if (!a.value) return {.wrong = a.wrong};
  const Scaled n = multiply_exactly(a.value->number, a.value->unit->factor);
  if (n.kind == Scaled::Kind::fraction || (a.value->number.negative && n.magnitude != 0)) {
    return {.wrong = wrong_type_error(json_value, kExpectedInteger)};
  }
  if (n.kind == Scaled::Kind::too_large) {
    return {.wrong = {.what = fmt::format("{} is too large", compact_json_text(json_value))}};
  }
  return {.value = n.magnitude};
}

Parsed<double> parse_nanoseconds(const JsonValue& json_value) {
  Parsed<double> p = parse_real_with_unit(json_value, kTimes, false, kExpectedDuration);
  if (p.value && std::abs(*p.value) >= 0x1p63) {
    return {.wrong = duration_too_long_error(json_value)};
  }
  return p;
}

Parsed<Duration> parse_duration(const JsonValue& json_value) {
  const Parsed<Amount> a =
      parse_number_and_unit(json_value, json_value.text, kTimes, false, kExpectedDuration);
  if (!a.value) return {.wrong = a.wrong};
  const Scaled n = multiply_exactly(a.value->number, a.value->unit->factor);
  if (n.kind == Scaled::Kind::fraction) {
    return {.wrong = wrong_type_error(
                json_value, "a whole number of nanoseconds, the resolution of simulated time")};
  }
  if (n.kind == Scaled::Kind::too_large || n.magnitude > kMaxSignedMagnitude) {
    return {.wrong = duration_too_long_error(json_value)};
  }
  return {.value = Duration{signed_from_magnitude(n.magnitude, a.value->number.negative)}};
}

Parsed<double> parse_byte_count(const JsonValue& json_value) {
  Parsed<double> p = parse_real_with_unit(json_value, kSizes, true, kExpectedSize);
  if (p.value && std::abs(*p.value) >= 0x1p63) {
    return {.wrong = size_too_large_error(json_value)};
  }
  return p;
}

Parsed<Bytes> parse_bytes(const JsonValue& json_value) {
  const Parsed<Amount> a =
      parse_number_and_unit(json_value, json_value.text, kSizes, true, kExpectedSize);
  if (!a.value) return {.wrong = a.wrong};
  const Scaled n = multiply_exactly(a.value->number, a.value->unit->factor);
  if (n.kind == Scaled::Kind::fraction) {
    // Printed sizes, such as "2.86 GiB", are rounded already.
    const double bytes = parse_byte_count(json_value).value.value_or(0);
    if (bytes >= 1024 && a.value->unit->factor > 1) return {.value = Bytes{std::llround(bytes)}};
    return {.wrong = wrong_type_error(json_value, "a whole number of bytes")};
  }
  if (n.kind == Scaled::Kind::too_large || n.magnitude > kMaxSignedMagnitude) {
    return {.wrong = size_too_large_error(json_value)};
  }
  return {.value = Bytes{signed_from_magnitude(n.magnitude, a.value->number.negative)}};
}

Parsed<Bytes> parse_bytes_per_second(const JsonValue& json_value) {
  constexpr Bytes kUnlimited{1'000'000'000'000'000};  // far above any disk or network
  const std::string& text = json_value.text;
  if (equal_ignoring_case(text, "unlimited")) return {.value = kUnlimited};
  if (text.ends_with("Bps"))
    return parse_bytes(JsonValue::of_string(text.substr(0, text.size() - 2)));
  const RateParts parts = split_rate_text(json_value.text);
  if (parts.per_s == 1 && parts.amount.ends_with('B'))
    return parse_bytes(JsonValue::of_string(std::string{parts.amount}));
  const double bits = parse_bandwidth(json_value).value.value_or(Bandwidth{0}).bits_per_second;
  if (bits >= 8 && bits < 0x1p63) return {.value = Bytes{std::llround(bits / 8)}};
  return parse_bytes(json_value);
}

Parsed<Rate> parse_rate(const JsonValue& json_value) {
  const RateParts parts = split_rate_text(json_value.text);
  const Parsed<Amount> a =
      parse_number_and_unit(json_value, parts.amount, kCounts, true, kExpectedRate);
  if (!a.value) return {.wrong = a.wrong};
  const Parsed<double> p = value_in_base_unit(json_value, *a.value);
  if (!p.value) return {.wrong = p.wrong};
  return {.value = Rate{*p.value / parts.per_s}};
}

Parsed<Bandwidth> parse_bandwidth(const JsonValue& json_value) {
  const Parsed<double> p = parse_real_with_unit(json_value, kBits, false, kExpectedBandwidth);
  if (!p.value) return {.wrong = p.wrong};
  return {.value = Bandwidth{*p.value}};
}

std::string text_of(Duration d) {
  return d == Duration{0} ? "0s" : format_integer_with_unit(d.count(), kTimes);
}
std::string text_of_nanoseconds(double ns) {
  return ns == 0 ? "0s" : format_real_with_unit(ns, kTimes, &parse_nanoseconds);
}
std::string text_of(Bytes b) { return format_integer_with_unit(b.count, kSizes); }
std::string text_of_byte_count(double bytes) {
  return format_real_with_unit(bytes, kSizes, &parse_byte_count);
}

std::string text_of(Rate r) {
  MostReadableText best;
  best.add_candidate(text_of_real(r.per_second), "/s", 1000);
  // Prefer "/s" unless another denominator is much more readable.
  std::size_t penalty = 0;
  for (const Unit& per : kRateDenominators) {
    const double amount_per = r.per_second * static_cast<double>(per.factor);
    const auto parse = [&](const JsonValue& v) -> Parsed<double> {
      const Parsed<Rate> p = parse_rate(v);
      const bool same = p.value && *p.value == r;
      return same ? Parsed<double>{.value = amount_per} : Parsed<double>{};
    };
    add_candidate_text_for_each_unit(amount_per, kCounts, per.name, penalty, parse, best);
    penalty += 3;
  }
  return best.text();
}

std::string text_of(Bandwidth b) {
  return format_real_with_unit(b.bits_per_second, kBits, [](const JsonValue& v) -> Parsed<double> {
    const Parsed<Bandwidth> p = parse_bandwidth(v);
    return p.value ? Parsed<double>{.value = p.value->bits_per_second} : Parsed<double>{};
  });
}

std::string text_of_real(double x) { return fmt::format("{}", x); }

bool allows_unitless_number(std::string_view quantity_type) {
  return quantity_type != "duration" && quantity_type != "bandwidth";
}

std::string quantity_schema_regex(std::string_view quantity_type) {
  constexpr std::string_view kNumber = "([0-9]+\\.?[0-9]*|\\.[0-9]+)([eE][+-]?[0-9]+)? *";
  if (quantity_type == "rate") {
    return fmt::format("^{}({})?({})?$", kNumber, unit_names_regex(kCounts.all),
                       unit_names_regex(kRateDenominators));
  }
  if (quantity_type == "size per second")
    return fmt::format("^{}(({})(/s)?)?$", kNumber, unit_names_regex(kSizes.all));
  const Units& units = quantity_type == "duration"    ? kTimes
                       : quantity_type == "size"      ? kSizes
                       : quantity_type == "bandwidth" ? kBits
                                                      : kCounts;
  const std::string text = fmt::format("{}({})", kNumber, unit_names_regex(units.all));
  if (allows_unitless_number(quantity_type)) return fmt::format("^-?{}?$", text);
  return fmt::format("^({}|[0.]+)$", text);
}

std::optional<double> parse_percent(std::string_view text) {
  const std::optional<Decimal> number = consume_leading_decimal(text);
  if (!number || text != "%") return {};
  return decimal_to_double(*number);
}

std::optional<PlainNumber> parse_any_quantity(const JsonValue& json_value) {
  if (const auto size = parse_byte_count(json_value); size.value) return PlainNumber{*size.value};
  if (const auto ns = parse_nanoseconds(json_value); ns.value)
    return PlainNumber{*ns.value / 1e9, true};
  if (const auto x = parse_real_with_unit(json_value, kCounts, true, kExpectedReal); x.value)
    return PlainNumber{*x.value};
  if (const auto b = parse_bandwidth(json_value); b.value)
    return PlainNumber{b.value->bits_per_second};
  if (const auto rate = parse_rate(json_value); rate.value)
    return PlainNumber{rate.value->per_second};
  if (const auto size = parse_bytes_per_second(json_value); size.value)
    return PlainNumber{static_cast<double>(size.value->count)};
  return {};
}

}  // namespace shardsim
