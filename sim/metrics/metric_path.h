#pragma once

#include <map>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace shardsim {

/// The name of the share of failed requests. Results do not have this share as a metric: it is
/// computed from two counts. Users may write a limit for it in percent.
inline constexpr const char* kFailedShare = "failed";

/// The JSON pointer of a metric in a result ("/metrics/ops/get/latency_us/p99"). A user may have
/// written the pointer itself or a dotted name ("ops.get.latency_us.p99"). An earlier name
/// of a metric becomes the present one.
std::string metric_pointer(std::string_view written);

/// The steps of a JSON pointer.
std::vector<std::string> pointer_steps(std::string_view pointer);

/// Whether `pointer` fits a pattern with placeholders, as "/metrics/ops/get/offered" fits
/// "/metrics/ops/<operation>/offered".
bool metric_matches_pattern(std::string_view pointer, std::string_view pattern);

using Numbers = std::map<std::string, double, std::less<>>;

/// All numbers in a result's metrics, by JSON pointer ("/metrics/…"). Entries of lists with more
/// than 20 of them, such as timelines and heat maps, are left out unless `also` names them.
Numbers numbers_of(std::string_view metrics, std::span<const std::string> also = {});

/// Does the same as numbers_of() for metrics that are parsed already.
Numbers metric_numbers(const nlohmann::ordered_json& metrics,
                       std::span<const std::string> also = {});

/// The number that stands for `value` in a result: not a number for null, infinite for "Infinity".
/// nullopt if `value` is anything else.
std::optional<double> number_of_json(const nlohmann::ordered_json& value);
/// The reverse of number_of_json().
nlohmann::ordered_json json_of_number(double value);

/// The first metric that differs between two results, with both values.
struct Difference {
  std::string pointer;
  std::string before;  ///< the value as JSON, shortened if it is long; "nothing" if there is none
  std::string after;
};
std::optional<Difference> first_difference(std::string_view before, std::string_view after);

// Compatibility aliases.
inline constexpr auto& metric_named_by = metric_matches_pattern;

}  // namespace shardsim
