#include "sim/config/metric_bound.h"

#include <fmt/format.h>

#include <algorithm>

namespace shardsim {

std::optional<MetricBound> split_metric_bound(std::string_view text) {
  constexpr std::string_view kSigns = "<>=";
  const std::size_t sign = text.find_first_of(kSigns);
  if (sign == std::string_view::npos) return {};
  const std::size_t rest = std::min(text.find_first_not_of(kSigns, sign), text.size());
  const std::string_view signs = text.substr(sign, rest - sign);
  const bool known = signs.size() == 1 || (signs.size() == 2 && signs[1] == '=');
  const MetricBound parts{trimmed(text.substr(0, sign)), signs[0], trimmed(text.substr(rest)),
                          signs.size() == 2};
  if (!known || parts.metric.empty() || parts.bound.empty()) return {};
  return parts;
}

Parsed<double> parse_bound_in_unit(const JsonValue& value, std::string_view unit) {
  const std::string_view bound = value.text;
  std::string_view rest = bound;
  if (const auto number = consume_leading_decimal(rest); number && rest.empty())
    return {.value = decimal_to_double(*number)};
  Parsed<double> read;
  if (unit == "us" || unit == "s" || unit == "hours") {
    read = parse_nanoseconds(value);
    if (read.value) *read.value /= unit == "us" ? 1e3 : unit == "s" ? 1e9 : 3.6e12;
  } else if (unit == "1/s") {
    const Parsed<Rate> rate = parse_rate(value);
    read = {rate.value ? std::optional{rate.value->per_second} : std::nullopt, rate.wrong};
  } else if (unit != "bytes" && bound.ends_with('%')) {
    if (const std::optional<double> percent = parse_percent(bound))
      return {.value = *percent / 100};
    return {.wrong = {.what = fmt::format("\"{}\" is not a share such as 0.1%", bound)}};
  } else {
    read = unit == "bytes" ? parse_byte_count(value) : parse_real(value);
    // Released configs bound stored bytes by a plain count, such as "4T".
    if (!read.value) read.value = parse_real(value).value;
  }
  if (read.value) return read;
  return {.wrong = {.what = fmt::format("{}; the metric's unit is {}", read.wrong.text(), unit)}};
}

}  // namespace shardsim
