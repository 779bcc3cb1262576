#include "sim/tools/results/metric_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <cstring>

#include "sim/config/parse_double.h"
#include "sim/config/readable.h"
#include "sim/config/text.h"
#include "sim/metrics/headline_metrics.h"

namespace shardsim {

namespace {

/// Inserts the half-width into `text`, the formatted value, with the same scale and decimals.
std::string insert_interval_half_width(const std::string& text, const Estimate& estimate) {
  const std::size_t digits = std::min(text.find_first_not_of("0123456789.-+e"), text.size());
  const std::size_t point = std::min(text.find('.'), digits);
  const int decimals = static_cast<int>(digits - std::min(point + 1, digits));
  const double shown = leading_double(trimmed(text, "+")).value_or(0);
  const double within = estimate.within * (shown == 0 ? 1 : std::abs(shown / estimate.value));
  if (within < 0.5 * std::pow(10, -decimals)) return text;
  return fmt::format("{} ± {:.{}f}{}", text.substr(0, digits), within, decimals,
                     text.substr(digits));
}

}  // namespace

std::string readable_metric(const std::string& metric_pointer, double value) {
  const Dimension dimension = dimension_of_metric(metric_pointer);
  if (dimension == Dimension::share) return readable_percent(value);
  if (dimension == Dimension::microseconds) return readable_us(value);
  if (dimension == Dimension::seconds) return readable_us(value * 1e6);
  if (!std::isfinite(value)) return readable_ratio(value);
  if (dimension == Dimension::bytes) return readable_bytes(value);
  if (dimension == Dimension::ops_per_s || dimension == Dimension::per_s)
    return readable_count(value) + "/s";
  if (std::abs(value) < 1000 && is_count(metric_pointer)) return readable_count(value);
  return std::abs(value) >= 10000 ? readable_count(value) : readable_ratio(value);
}

std::string readable_bound(const std::string& metric_pointer, double value) {
  std::string text = readable_metric(metric_pointer, value);
  const std::size_t point = text.find('.');
  if (point == std::string::npos) return text;
  const std::size_t end = std::min(text.find_first_not_of("0123456789", point + 1), text.size());
  std::size_t last = end;
  while (text[last - 1] == '0') --last;
  if (last == point + 1) --last;
  return text.erase(last, end - last);
}

std::string format_rate(double ops_per_s) {
  if (ops_per_s > 0 && ops_per_s < 1e-3) return plain_number(86'400 * ops_per_s, 3) + " ops/day";
  return std::isfinite(ops_per_s) ? readable_count(ops_per_s) + " ops/s" : "-";
}

std::string format_percent(double share) {
  return share > 0 && share < 1e-5 ? "<0.001%" : readable_percent(share);
}

std::string format_duration(double seconds) {
  return seconds >= 60 && std::isfinite(seconds) ? readable_seconds(seconds)
                                                 : readable_us(seconds * 1e6);
}

std::string format_counted_noun(double count, std::string_view noun) {
  return fmt::format("{:.0f} {}{}", count, noun, count == 1 ? "" : "s");
}

std::string format_value(const std::string& metric_pointer, double value) {
  const Dimension dimension = dimension_of_metric(metric_pointer);
  if (dimension == Dimension::share) return format_percent(value);
  if (dimension == Dimension::microseconds) return format_duration(value / 1e6);
  if (metric_pointer == kRecoveryTime && (value == 0 || std::isinf(value)))
    return value == 0 ? "0s" : "never";
  if (dimension == Dimension::seconds) return format_duration(value);
  if (dimension == Dimension::ops_per_s) return format_rate(value);
  return readable_metric(metric_pointer, value);
}

std::string format_estimate(const std::string& metric_pointer, const Estimate& e) {
  std::string text = format_value(metric_pointer, e.value);
  if (std::isfinite(e.low) && std::isfinite(e.high)) {
    return fmt::format("{} ({} to {})", text, format_value(metric_pointer, e.low),
                       format_value(metric_pointer, e.high));
  }
  if (!std::isfinite(e.value) || !(e.within > 0) || text.starts_with('<')) return text;
  const Dimension dimension = dimension_of_metric(metric_pointer);
  const bool is_time = dimension == Dimension::microseconds || dimension == Dimension::seconds;
  if (is_time && text.contains(' ')) {
    return text + " ± " + format_value(metric_pointer, e.within);  // "2h 36m"
  }
  std::string with = insert_interval_half_width(text, e);
  // The SI suffix appears on both the value and the half-width: "330k ± 22k".
  const std::size_t digits = text.find_first_not_of("0123456789.-");
  if (with != text && digits != std::string::npos && std::strchr("kMGT", text[digits]) != nullptr) {
    with.insert(digits, 1, text[digits]);
  }
  return with;
}

std::string format_table_estimate(const std::string& metric_pointer, const Estimate& estimate) {
  const bool times =
      dimension_of_metric(metric_pointer) == Dimension::imbalance && std::isfinite(estimate.value);
  return format_estimate(metric_pointer, estimate) + (times ? "x" : "");
}

std::string format_table_value(const std::string& metric_pointer, double value) {
  return format_table_estimate(metric_pointer, {.value = value});
}

}  // namespace shardsim
