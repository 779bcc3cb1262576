#include "sim/tools/search/search_axis.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "sim/tools/search/cluster_size.h"

namespace shardsim {

namespace {

/// The highest multiple of `unit` within the tolerance above `value`, and at least the next one.
double next_axis_value(double value, double unit, double tolerance) {
  constexpr double kRounding = 1e-9;
  return std::max(std::floor(value * (1 + tolerance) / unit + kRounding) * unit, value + unit);
}

}  // namespace

SearchAxis count_axis(double min, double max, std::uint32_t unit, double tolerance) {
  const double lowest = round_up_to_whole_shards(min, unit);
  const double highest = round_up_to_whole_shards(max, unit);
  SearchAxis axis{.values = {lowest}, .is_capacity = true, .first = lowest};
  for (double count = unit; count < highest;) {
    count = std::min(next_axis_value(count, unit, tolerance), highest);
    if (count > lowest) axis.values.push_back(count);
  }
  return axis;
}

SearchAxis rate_axis(double first, double max, double tolerance) {
  SearchAxis axis{.values = {1}, .first = first};
  for (double unit = 1;;) {
    const double last = axis.values.back();
    while (last * (1 + tolerance) >= 1000 * unit) unit *= 10;
    const double rate = next_axis_value(std::floor(last / unit) * unit, unit, tolerance);
    if (rate > max) return axis;
    axis.values.push_back(rate);
  }
}

SearchAxis rate_axis_with_gap(double edge, double gap, double tolerance) {
  constexpr double kRange = 1000;
  const auto printed = [](double rate) {
    const double exponent = std::floor(std::log10(rate)) - 2;
    const double unit = std::pow(10, std::abs(exponent));
    return exponent < 0 ? std::floor(rate * unit) / unit : std::floor(rate / unit) * unit;
  };
  SearchAxis axis{.first = printed(edge)};
  for (double rate = edge; rate > edge / kRange;)
    axis.values.push_back(printed(std::exchange(rate, rate / (1 + tolerance))));
  std::ranges::reverse(axis.values);
  for (double rate = edge * std::max(gap, 1 + tolerance); rate < edge * kRange;)
    axis.values.push_back(printed(std::exchange(rate, rate * (1 + tolerance))));
  axis.values.erase(std::ranges::unique(axis.values).begin(), axis.values.end());
  return axis;
}

SearchAxis strength_axis(double given) {
  SearchAxis axis;
  const int magnitude = static_cast<int>(std::floor(std::log10(given)));
  for (int exponent = magnitude - 2; exponent <= magnitude + 1; ++exponent) {
    for (const double digits : {1.0, 1.5, 2.0, 2.5, 3.0, 4.0, 5.0, 6.0, 7.0, 8.0, 9.0}) {
      const double round = digits * std::pow(10, exponent);
      if (round >= given / 100 && round <= 4.001 * given && std::abs(round / given - 1) > 0.01)
        axis.values.push_back(round);
    }
  }
  start_axis_at(axis, given);
  return axis;
}

void start_axis_at(SearchAxis& axis, double value) {
  const auto place = std::ranges::lower_bound(axis.values, value);
  if (place == axis.values.end() || *place != value) axis.values.insert(place, value);
  axis.first = value;
}

}  // namespace shardsim
