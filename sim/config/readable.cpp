#include "sim/config/readable.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdint>
#include <cstdlib>
#include <string_view>

namespace shardsim {

namespace {

/// Formats with three significant digits, without an exponent between 1e-9 and 1e15. NaN becomes
/// "-".
std::string format_three_significant_digits(double value) {
  if (!std::isfinite(value)) return value > 0 ? "inf" : (value < 0 ? "-inf" : "-");
  if (value == 0) return "0";
  const double size = std::abs(value);
  if (size < 1e-4) return plain_number(value, 3);
  int decimals = 2;
  for (double limit = 9.995; size >= limit && decimals > 0; limit *= 10) --decimals;
  for (double limit = 0.9995; size < limit && decimals < 6; limit /= 10) ++decimals;
  return fmt::format("{:.{}f}", value, decimals);
}

template <std::size_t N>
std::string format_with_scaled_unit(double value, double unit_factor,
                                    const std::array<const char*, N>& units) {
  if (!std::isfinite(value))
    return format_three_significant_digits(value);  // infinite and unknown values get no unit
  std::size_t unit = 0;
  while (unit + 1 < N && std::abs(value) >= unit_factor * 0.9995) {
    value /= unit_factor;
    ++unit;
  }
  return format_three_significant_digits(value) + units[unit];
}

}  // namespace

std::string plain_number(double value, int digits) {
  const double size = std::abs(value);
  if (!(size >= 1e-9 && size < 1e15)) return fmt::format("{:.{}g}", value, digits);
  const int decimals = digits - 1 - static_cast<int>(std::floor(std::log10(size)));
  if (decimals <= 0) {
    const double unit = std::pow(10.0, -decimals);
    return fmt::format("{:.0f}", std::nearbyint(value / unit) * unit);
  }
  std::string text = fmt::format("{:.{}f}", value, decimals);
  text.erase(text.find_last_not_of('0') + 1);
  if (text.ends_with('.')) text.pop_back();
  return text;
}

std::string brief_count(double count) {
  return count < 100 ? plain_number(count, 3) : readable_count(count);
}

std::string readable_us(double microseconds) {
  if (std::isinf(microseconds)) return "unbounded";
  return format_with_scaled_unit(microseconds, 1000, std::array{"us", "ms", "s"});
}
std::string readable_count(double count) {
  if (std::isfinite(count) && std::abs(count) < 1000 && count == std::floor(count)) {
    return fmt::format("{:.0f}", count);
  }
  return format_with_scaled_unit(count, 1000, std::array{"", "k", "M", "G", "T"});
}
std::string readable_bytes(double bytes) {
  if (std::isfinite(bytes) && std::abs(bytes) < 1024) return fmt::format("{:.0f} B", bytes);
  return format_with_scaled_unit(bytes, 1024,
                                 std::array{" B", " KiB", " MiB", " GiB", " TiB", " PiB"});
}
std::string readable_size(double bytes, SizeUnits units) {
  if (units == SizeUnits::binary || std::abs(bytes) < 1000) return readable_bytes(bytes);
  return format_with_scaled_unit(bytes, 1000, std::array{" B", " kB", " MB", " GB", " TB", " PB"});
}
std::string readable_percent(double ratio) {
  return std::isfinite(ratio) ? format_three_significant_digits(ratio * 100) + "%"
                              : format_three_significant_digits(ratio);
}
std::string readable_ratio(double ratio) { return format_three_significant_digits(ratio); }

std::string format_with_thousands_separators(double value, double round_to_multiple_of) {
  std::string text =
      fmt::format("{:.0f}", std::round(value / round_to_multiple_of) * round_to_multiple_of);
  const std::size_t first = text.starts_with('-') ? 1 : 0;
  for (std::size_t i = text.size(); i > first + 3;) text.insert(i -= 3, 1, ',');
  return text;
}

std::string readable_seconds(double seconds) {
  if (!(seconds >= 0) || !std::isfinite(seconds)) return "?";
  if (seconds < 9.95) return fmt::format("{:.1f}s", seconds);
  const auto whole = static_cast<std::uint64_t>(seconds + 0.5);
  if (whole < 60) return fmt::format("{}s", whole);
  if (whole < 3600) return fmt::format("{}m {:02}s", whole / 60, whole % 60);
  return fmt::format("{}h {:02}m", whole / 3600, whole / 60 % 60);
}

}  // namespace shardsim
