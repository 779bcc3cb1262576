#pragma once

#include <map>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace shardsim {

/// The name of the error rate, a derived metric that results do not store. Users may give its
/// threshold in percent.
inline constexpr const char* kFailedShare = "failed";

/// Converts a metric name as a user writes it, a pointer or a dotted name
/// ("ops.get.latency_us.p99"), to its JSON pointer in a result ("/metrics/ops/get/latency_us/p99").
/// Deprecated names are mapped to the current ones.
std::string metric_pointer(std::string_view metric_name);

/// Splits a JSON pointer into its segments.
std::vector<std::string> split_json_pointer(std::string_view pointer);

/// Whether `pointer` matches a pattern with placeholders, as "/metrics/ops/get/offered" matches
/// "/metrics/ops/<operation>/offered".
bool metric_matches_pattern(std::string_view pointer, std::string_view pattern);

using Numbers = std::map<std::string, double, std::less<>>;

/// All numeric metrics of a result, by JSON pointer ("/metrics/…"). Elements of lists longer than
/// 20, such as timelines and heat maps, are omitted unless `extra_pointers` names them.
Numbers parse_numeric_metrics(std::string_view metrics,
                              std::span<const std::string> extra_pointers = {});

/// As parse_numeric_metrics(), for already parsed metrics.
Numbers numeric_metrics_by_pointer(const nlohmann::ordered_json& metrics,
                                   std::span<const std::string> extra_pointers = {});

/// Decodes a number from a result: null is NaN and "Infinity" is infinite. Returns nullopt for any
/// other non-number.
std::optional<double> number_of_json(const nlohmann::ordered_json& value);
/// Encodes a number for a result file: NaN as null, infinity as "Infinity".
nlohmann::ordered_json json_of_number(double value);

/// The first metric that differs between two results, with both values.
struct Difference {
  std::string pointer;
  std::string before;  ///< the value as JSON, truncated if long; "nothing" if absent
  std::string after;
};
std::optional<Difference> first_difference(std::string_view old_metrics_json,
                                           std::string_view new_metrics_json);

}  // namespace shardsim
