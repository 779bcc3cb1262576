#include "sim/metrics/metric_path.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <nlohmann/json.hpp>

#include "sim/cluster/key_names.h"
#include "sim/config/json_value.h"
#include "sim/config/parse_double.h"
#include "sim/config/text.h"
#include "sim/metrics/metric_sink.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

void collect_numeric_metrics(const Json& value, const std::string& json_pointer, Numbers& numbers) {
  constexpr std::size_t kLongList = 20;
  if (value.is_object()) {
    for (const auto& [name, inner] : value.items())
      collect_numeric_metrics(inner, json_pointer + "/" + escape_pointer_segment(name), numbers);
  } else if (value.is_array() && value.size() <= kLongList) {
    for (std::size_t i = 0; i < value.size(); ++i) {
      collect_numeric_metrics(value[i], fmt::format("{}/{}", json_pointer, i), numbers);
    }
  } else if (const std::optional<double> number = number_of_json(value)) {
    numbers.emplace(json_pointer, *number);
  }
}

std::string abbreviated_json(const Json* value) {
  if (value == nullptr) return "nothing";
  std::string text = value->dump();
  return text.size() > 60 ? text.substr(0, 57) + "..." : text;
}

/// Whether an entry of a list of keys or partitions has a placeholder for its key.
bool is_withheld_key(const Json& object) {
  const auto name = object.find("name");
  return name != object.end() && name->is_string() && has_key_placeholder(name->get<std::string>());
}

std::optional<Difference> find_json_difference(const Json& a, const Json& b,
                                               const std::string& json_pointer) {
  if (a == b) return {};
  if (a.is_object() && b.is_object()) {
    // Only one of the runs had --names, which changes the members that identify a key.
    const bool is_withheld_once = is_withheld_key(a) != is_withheld_key(b);
    for (const auto& [name, inner] : a.items()) {
      if (is_withheld_once && (name == "name" || name == "id" || name == "place")) continue;
      const auto other = b.find(name);
      const std::string here = fmt::format("{}/{}", json_pointer, name);
      if (other == b.end())
        return Difference{here, abbreviated_json(&inner), abbreviated_json(nullptr)};
      if (auto d = find_json_difference(inner, *other, here)) return d;
    }
    for (const auto& [name, inner] : b.items()) {
      if (!a.contains(name))
        return Difference{json_pointer + "/" + name, abbreviated_json(nullptr),
                          abbreviated_json(&inner)};
    }
    return {};
  }
  if (a.is_array() && b.is_array()) {
    for (std::size_t i = 0; i < std::max(a.size(), b.size()); ++i) {
      const std::string here = fmt::format("{}/{}", json_pointer, i);
      if (i >= a.size())
        return Difference{here, abbreviated_json(nullptr), abbreviated_json(&b[i])};
      if (i >= b.size())
        return Difference{here, abbreviated_json(&a[i]), abbreviated_json(nullptr)};
      if (auto d = find_json_difference(a[i], b[i], here)) return d;
    }
    return {};
  }
  return Difference{json_pointer, abbreviated_json(&a), abbreviated_json(&b)};
}

}  // namespace

namespace {

/// Expands shorthand: "ops.get.p99" is the p99 latency of get, and "p99", "latency.p99" and
/// "failed.timeout" refer to all requests.
std::string expand_metric_shorthand(std::string pointer) {
  constexpr std::array<std::string_view, 3> kOfRequests{"latency", "latency_us", "failed"};
  constexpr std::array<std::string_view, 8> kLatencies{"p50",  "p90",   "p95",  "p99",
                                                       "p999", "p9999", "mean", "max"};
  const auto is_in = [](const auto& words, const std::string& step) {
    return std::ranges::contains(words, step);
  };
  std::vector<std::string> steps = split_json_pointer(pointer);
  if (steps.size() < 2 || steps[0] != "metrics") return pointer;
  // A bare "max" or "mean" is not shorthand, because studies have metrics named "max".
  const bool alone = steps.size() == 2;
  if (alone ? steps[1].starts_with('p') && is_in(kLatencies, steps[1])
            : is_in(kOfRequests, steps[1])) {
    steps.insert(steps.begin() + 1, "requests");
  }
  // Index of the first path segment after the operation name.
  const std::size_t own = steps[1] == "ops" ? 3 : 2;
  if ((steps[1] != "ops" && steps[1] != "requests") || steps.size() <= own) return pointer;
  if (steps[own] == "latency" && steps.size() > own + 1) steps[own] = "latency_us";
  if (steps.size() == own + 1 && is_in(kLatencies, steps[own])) {
    steps.insert(steps.end() - 1, "latency_us");
  }
  return fmt::format("/{}", fmt::join(steps, "/"));
}

}  // namespace

std::string metric_pointer(std::string_view metric_name) {
  if (metric_name.starts_with('/')) return expand_metric_shorthand(std::string{metric_name});
  std::string pointer = "/metrics";
  bool first = true;
  for (const std::string& step : split_at_each(metric_name, '.')) {
    if (first && step == "metrics") {
      first = false;
      continue;
    }
    first = false;
    // The dot in "p99.9" is a decimal point, not a separator. Results name this percentile p999.
    const std::size_t last = pointer.rfind('/');
    const std::string_view before = std::string_view{pointer}.substr(last + 1);
    const bool percentile =
        before.starts_with('p') && is_all_digits(before.substr(1)) && is_all_digits(step);
    // An operation's name may contain slashes.
    const bool is_operation = pointer == "/metrics/ops";
    pointer += (percentile ? "" : "/") + (is_operation ? escape_pointer_segment(step) : step);
  }
  return expand_metric_shorthand(std::move(pointer));
}

std::vector<std::string> split_json_pointer(std::string_view pointer) {
  if (pointer.starts_with('/')) pointer.remove_prefix(1);
  return split_at_each(pointer, '/');
}

bool metric_matches_pattern(std::string_view pointer, std::string_view pattern) {
  const auto next_step = [](std::string_view& rest) {
    if (rest.starts_with('/')) rest.remove_prefix(1);
    const std::string_view step = rest.substr(0, rest.find('/'));
    rest.remove_prefix(step.size());
    return step;
  };
  while (!pointer.empty() && !pattern.empty()) {
    const std::string_view step = next_step(pointer);
    const std::string_view name = next_step(pattern);
    if (name != step && !name.starts_with('<')) return false;
  }
  return pointer.empty() && pattern.empty();
}

std::optional<double> number_of_json(const nlohmann::ordered_json& value) {
  if (value.is_number()) return value.get<double>();
  if (value.is_null()) return kUnknown;
  if (value == number_text(kInfinite)) return kInfinite;
  return {};
}

nlohmann::ordered_json json_of_number(double value) {
  if (std::isinf(value)) return number_text(value);
  return std::isnan(value) ? Json(nullptr) : Json(value);
}

Numbers parse_numeric_metrics(std::string_view metrics,
                              std::span<const std::string> extra_pointers) {
  return numeric_metrics_by_pointer(Json::parse(metrics, nullptr, false), extra_pointers);
}

Numbers numeric_metrics_by_pointer(const Json& all, std::span<const std::string> extra_pointers) {
  Numbers numbers;
  collect_numeric_metrics(all, "/metrics", numbers);
  for (const std::string& pointer : extra_pointers) {
    if (pointer == kFailedShare) {
      const auto never = numbers.find("/metrics/requests/error_fraction");
      if (never != numbers.end()) numbers[pointer] = never->second;
    }
    if (numbers.contains(pointer) || !pointer.starts_with("/metrics/")) continue;
    const Json* at = &all;
    for (const std::string& segment : split_at_each(std::string_view{pointer}.substr(9), '/')) {
      const std::string step = unescape_pointer_segment(segment);
      if (at->is_object() && at->contains(step)) {
        at = &(*at)[step];
      } else if (const auto index = text_as_number<std::size_t>(step);
                 at->is_array() && index && *index < at->size()) {
        at = &(*at)[*index];
      } else {
        at = nullptr;
        break;
      }
    }
    const std::optional<double> number = at == nullptr ? std::nullopt : number_of_json(*at);
    if (number) numbers.emplace(pointer, *number);
  }
  return numbers;
}

std::optional<Difference> first_difference(std::string_view old_metrics_json,
                                           std::string_view new_metrics_json) {
  return find_json_difference(Json::parse(old_metrics_json, nullptr, false),
                              Json::parse(new_metrics_json, nullptr, false), "/metrics");
}

}  // namespace shardsim
