#include "sim/tools/output/common_unit.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <optional>
#include <utility>

#include "sim/tools/results/metric_text.h"

namespace shardsim {

namespace {

/// The units of a dimension in ascending order.
std::vector<CommonUnit> units_of_dimension(Dimension dimension) {
  switch (dimension) {
    case Dimension::share:
      return {{"%", 100}};
    case Dimension::imbalance:
      return {{"max/mean", 1}};
    case Dimension::microseconds:
      return {{"µs", 1}, {"ms", 1e-3}, {"s", 1e-6}};
    case Dimension::seconds:
      return {{"µs", 1e6}, {"ms", 1e3}, {"s", 1}};
    case Dimension::bytes:
      return {{"B", 1}, {"KiB", 0x1p-10}, {"MiB", 0x1p-20}, {"GiB", 0x1p-30}, {"TiB", 0x1p-40}};
    case Dimension::ops_per_s:
      return {{"ops/s", 1}, {"kops/s", 1e-3}, {"Mops/s", 1e-6}};
    case Dimension::per_s:
      return {{"per s", 1}, {"thousands per s", 1e-3}, {"millions per s", 1e-6}};
    case Dimension::number:
      break;
  }
  return {{"", 1}, {"millions", 1e-6}};
}

int decimals_for_digits(double value, int significant_digits) {
  return std::max(0, significant_digits - 1 - static_cast<int>(std::floor(std::log10(value))));
}

/// Three digits of the largest value, and up to two more decimals for small values and intervals.
int common_decimals(std::span<const Estimate> estimates, double factor) {
  double largest = 0;
  int wanted = 0;
  bool all_whole = true;
  for (const Estimate& e : estimates) {
    const double value = std::abs(e.value) * factor;
    if (!std::isfinite(value) || value == 0) continue;
    largest = std::max(largest, value);
    all_whole = all_whole && value == std::floor(value) && !(e.within > 0);
    wanted = std::max(wanted, decimals_for_digits(value, 2));
    // An interval below 0.5% of its value may round to zero.
    if (std::isfinite(e.within) && e.within > 0.005 * std::abs(e.value))
      wanted = std::max(wanted, decimals_for_digits(e.within * factor, 1));
  }
  if (all_whole) return 0;
  const int base = decimals_for_digits(largest, 3);
  return std::clamp(wanted, base, base + 2);
}

std::string unitless_estimate_text(const Estimate& e, double factor, int decimals, bool interval) {
  const auto text = [&](double x) -> std::string {
    return std::isinf(x) ? "unbounded" : fmt::format("{:.{}f}", x * factor, decimals);
  };
  if (std::isnan(e.value)) return "-";
  if (std::isinf(e.value)) return text(e.value);
  const double step = std::pow(10.0, -decimals);
  if (e.value > 0 && e.value * factor < step / 2 && !(e.within * factor >= step / 2))
    return "<" + text(step / factor);
  if (std::isfinite(e.low) && std::isfinite(e.high))
    return fmt::format("{} ({} to {})", text(e.value), text(e.low), text(e.high));
  return text(e.value) + (interval && !std::isnan(e.within) ? " ± " + text(e.within) : "");
}

/// Moves the suffix that all numbers have, as in "9.1%" and "50%", into the unit.
UnitlessCells without_common_suffix(std::vector<std::string> texts) {
  std::optional<std::string> suffix;
  for (const std::string& text : texts) {
    if (text.empty() || text == "-") continue;
    const std::size_t end = text.find_first_not_of("0123456789.");
    if (end == 0 || end == std::string::npos ||
        text.find_first_of("0123456789", end) != text.npos ||
        suffix.value_or(text.substr(end)) != text.substr(end))
      return {"", std::move(texts)};
    suffix = text.substr(end);
  }
  if (!suffix) return {"", std::move(texts)};
  for (std::string& text : texts) {
    if (text.ends_with(*suffix)) text.resize(text.size() - suffix->size());
  }
  return {*suffix == "x" ? "×" : without_prefix(*suffix, " "), std::move(texts)};
}

}  // namespace

CommonUnit common_unit(Dimension dimension, std::span<const double> values) {
  double largest = 0;
  for (const double value : values) {
    if (std::isfinite(value)) largest = std::max(largest, std::abs(value));
  }
  std::vector<CommonUnit> units = units_of_dimension(dimension);
  while (units.size() > 1 && largest * units.back().factor < 1) units.pop_back();
  return units.back();
}

UnitlessCells without_common_unit(std::span<const TableCell> cells) {
  std::vector<Estimate> estimates;
  std::vector<double> values;
  std::vector<Dimension> dimensions;
  for (const TableCell& cell : cells) {
    const auto* number = std::get_if<NumberCell>(&cell);
    if (number == nullptr) continue;
    estimates.push_back(number->value);
    values.push_back(number->value.value);
    dimensions.push_back(dimension_of_metric(number->metric));
  }
  const bool is_common =
      !dimensions.empty() && std::ranges::count(dimensions, dimensions[0]) == std::ssize(values);
  const CommonUnit unit = is_common ? common_unit(dimensions[0], values) : CommonUnit{};
  const int decimals = common_decimals(estimates, unit.factor);
  const bool intervals = std::ranges::any_of(estimates, [](auto& e) { return e.within > 0; });
  std::vector<std::string> texts;
  for (const TableCell& cell : cells) {
    const auto* number = std::get_if<NumberCell>(&cell);
    if (number == nullptr) {
      texts.push_back(std::get<std::string>(cell));
      continue;
    }
    const std::string text =
        is_common ? unitless_estimate_text(number->value, unit.factor, decimals, intervals)
                  : format_table_estimate(number->metric, number->value);
    texts.push_back(number->in_parentheses ? "(" + text + ")" : text);
  }
  return values.empty() ? without_common_suffix(std::move(texts))
                        : UnitlessCells{unit.name, std::move(texts)};
}

}  // namespace shardsim
