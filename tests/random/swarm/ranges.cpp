#include "tests/random/swarm/ranges.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <span>
#include <vector>

#include "sim/metrics/metric_path.h"
#include "sim/metrics/metrics_json.h"

namespace shardsim::swarm {

namespace {

using Json = nlohmann::ordered_json;

/// Checks a number, an array of numbers, or all numbers under the path `steps`. In a path,
/// "<operation>" and "<index>" match every member.
std::string check_metric_range(const Json& value, std::span<const std::string> steps,
                               const MetricName& metric, const std::string& at) {
  const bool all = !steps.empty() && steps.front().starts_with('<');
  if (!steps.empty() && !all) {
    if (!value.contains(steps.front())) return {};
    return check_metric_range(value.at(steps.front()), steps.subspan(1), metric,
                              at + "/" + steps.front());
  }
  if (all || value.is_array()) {
    for (const auto& [name, member] : value.items()) {
      const std::string found =
          check_metric_range(member, all ? steps.subspan(1) : steps, metric, at + "/" + name);
      if (!found.empty()) return found;
    }
    return {};
  }
  const std::optional<double> number = number_of_json(value);
  if (!number || !(*number < metric.range.least || *number > metric.range.most)) return {};
  return fmt::format("{} is {}, but it is in {}", at, *number, metric.unit_and_range());
}

}  // namespace

std::string find_metric_out_of_range(const std::string& metrics) {
  static const std::vector<MetricName> names = metric_names();
  const Json all = Json::parse(metrics);
  for (const MetricName& metric : names) {
    const std::vector<std::string> steps = split_json_pointer(metric.pointer);
    if (std::string found = check_metric_range(all, steps, metric, ""); !found.empty())
      return found;
  }
  return {};
}

}  // namespace shardsim::swarm
