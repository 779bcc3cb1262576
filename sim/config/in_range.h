#pragma once

#include <fmt/format.h>

#include <concepts>
#include <cstdint>
#include <limits>
#include <string>
#include <type_traits>

#include "sim/config/fields.h"
#include "sim/config/json_value.h"
#include "sim/config/quantities.h"

namespace shardsim {

/// The largest value of type T that a config can express. A range that ends there is effectively
/// unbounded, so messages omit its upper limit.
template <class T>
constexpr T max_config_value() {
  if constexpr (std::is_same_v<T, Duration>) return Duration::max();
  if constexpr (std::is_same_v<T, Bytes>) return Bytes{INT64_MAX};
  if constexpr (std::is_same_v<T, Rate>) return Rate{1e12};
  if constexpr (std::is_same_v<T, Bandwidth>) return Bandwidth{1e15};
  if constexpr (std::is_arithmetic_v<T>) return std::numeric_limits<T>::max();
}

/// The allowed range as text for an out-of-range error: "1ns to 1d". `format_limit` formats a
/// limit.
template <class T, class Text>
std::string allowed_range_text(const Range<T>& range, bool too_large, const Text& format_limit) {
  const std::string min_text = format_limit(range.least);
  if (range.most < max_config_value<T>()) {
    return range.above ? fmt::format("above {} and at most {}", min_text, format_limit(range.most))
                       : fmt::format("{} to {}", min_text, format_limit(range.most));
  }
  if (too_large) return fmt::format("at most {}", format_limit(range.most));
  return fmt::format("{} {}", range.above ? "above" : "at least", min_text);
}

/// Returns `parsed`, which was read from `json_value`, or an error if the value is outside of
/// `range`.
template <class T, class Text>
Parsed<T> reject_if_out_of_range(const JsonValue& json_value, Parsed<T> parsed,
                                 const Range<T>& range, const Text& format_limit) {
  if (!parsed.value) return parsed;
  const T& v = *parsed.value;
  const bool too_large = range.most < v;
  const bool too_small = v < range.least || (range.above && !(range.least < v));
  if (!too_large && !too_small) return parsed;
  return {.wrong = {.what = fmt::format("{} is out of range", compact_json_text(json_value)),
                    .instead = allowed_range_text(range, too_large, format_limit)}};
}

/// Parses `json_value` as an unsigned integer within `range`, or returns an error.
/// `accepted_keywords` is appended to the error and lists the accepted keywords: ", \"all\"".
template <std::unsigned_integral T>
Parsed<T> parse_uint_in_range(const JsonValue& json_value, Range<T> range,
                              std::string_view accepted_keywords = {}) {
  if (range.above) range = {range.least + 1, range.most};
  Parsed<std::uint64_t> p = parse_count(json_value);
  if (p.value && *p.value >= range.least && *p.value <= range.most) {
    return {.value = static_cast<T>(*p.value)};
  }
  if (p.value) p.wrong.what = fmt::format("{} is out of range", compact_json_text(json_value));
  // Omit the range if the error already has a suggestion ("did you mean …?").
  if (p.wrong.instead.empty()) {
    const bool too_large =
        parse_real(json_value).value.value_or(0) >= static_cast<double>(range.most);
    p.wrong.instead =
        allowed_range_text(range, too_large, [](T x) { return fmt::format("{}", x); });
    p.wrong.instead += accepted_keywords;
  }
  return {.wrong = std::move(p.wrong)};
}

}  // namespace shardsim
