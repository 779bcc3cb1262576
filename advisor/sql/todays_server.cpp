#include "advisor/sql/todays_server.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <string_view>
#include <utility>

#include "advisor/today/unsharded_server.h"
#include "sim/config/config_writer.h"
#include "sim/config/parse_double.h"
#include "sim/config/readable.h"
#include "sim/engine/error.h"
#include "sim/tools/search/searched_design.h"

namespace shardsim::sql {

namespace {

/// A text's leading number, NaN if there is none, and the rest.
std::pair<double, std::string_view> split_leading_number(std::string_view text) {
  const double number = consume_double(text).value_or(NAN);
  return {number, text};
}

}  // namespace

std::optional<double> parse_cpu_option(const std::string& text) {
  if (text.empty()) return {};
  const auto [number, unit] = split_leading_number(text);
  const double share = unit == "%" ? number / 100 : unit.empty() && number < 1 ? number : NAN;
  if (share > 0 && share <= 1) return share;
  throw UsageError(fmt::format("--cpu {}: must be above 0% and at most 100%, such as 60%", text));
}

std::optional<double> parse_growth_option(const std::string& text) {
  if (text.empty()) return {};
  constexpr std::array<std::pair<std::string_view, double>, 3> kPeriodsPerYear{
      {{"/year", 1}, {"/quarter", 4}, {"/month", 12}}};
  constexpr double kMaxFactor = 1e9;
  const auto [number, unit] = split_leading_number(text);
  const double step = unit.starts_with('x')   ? number
                      : unit.starts_with('%') ? 1 + number / 100
                                              : NAN;
  for (const auto& [period, count] : kPeriodsPerYear) {
    if (step > 1 && unit.substr(1) == period && std::pow(step, count) <= kMaxFactor)
      return std::pow(step, count);
  }
  throw UsageError(fmt::format(
      "--growth {}: must be a growth per year, quarter or month, such as 2x/year or 5%/month",
      text));
}

double calibrate_cost_factor(const ConfigFile& config, std::uint32_t cores, double utilization) {
  constexpr double kMinFactor = 1e-3;
  constexpr double kMaxFactor = 1e4;
  JsonValue server = unsharded_config(config.points.front().config, {.cores = cores});
  const auto utilization_with = [&](double factor) {
    set_value(server, "/table/costs/factor", json_number(factor));
    const SearchedDesign design{config, server};
    return design.rate() * design.demand(0, 0, nullptr).resources[ResourceKind::cpu].max_s;
  };
  // Utilization is linear in the factor, but receiving a call takes a fixed time.
  const double plain = utilization_with(1);
  const double guess = std::clamp(utilization / plain, kMinFactor, kMaxFactor);
  constexpr double kNearOne = 0.2;
  if (std::abs(guess - 1) < kNearOne) return guess;
  const double at_guess = utilization_with(guess);
  const double factor = guess + (utilization - at_guess) * (guess - 1) / (at_guess - plain);
  if (factor >= kMinFactor && factor <= kMaxFactor) return factor;
  throw UsageError(
      fmt::format("--cpu: the statements would keep the cores {} busy at this rate, which no speed "
                  "of the machine turns into {}; check --cores and --rate",
                  readable_percent(plain), readable_percent(utilization)));
}

}  // namespace shardsim::sql
