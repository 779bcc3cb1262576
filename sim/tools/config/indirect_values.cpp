#include "sim/tools/config/indirect_values.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>

#include "sim/cluster/derived_quantities.h"
#include "sim/config/parse_double.h"
#include "sim/config/quantities.h"
#include "sim/config/readable.h"
#include "sim/tools/config/workload_shorthands.h"

namespace shardsim {

namespace {

std::vector<DerivedQuantity> derived_quantities_of_point(const ConfigFile& config,
                                                         const Point& point) {
  const ReadScenario read =
      read_scenario(point.config, config.file, config.folder, *config.registries);
  const auto keys = std::ranges::find(read.report.values, kKeyCountTarget, &ResolvedValue::pointer);
  if (keys == read.report.values.end() || value_at(point.config, "/workload/trace") != nullptr)
    return {};
  return read.scenario.system_part<DerivedQuantities>().derived_quantities(
      text_as_number<std::uint64_t>(keys->value).value());
}

/// Computes them once for each distinct input, and not at all if all points share one.
void append_derived_quantities(const ConfigFile& config, const std::vector<const Point*>& points,
                               std::vector<IndirectValue>& all) {
  const auto declared = config.first->system_part<DerivedQuantities>().derived_quantities(1);
  std::map<std::string, std::vector<std::size_t>> points_by_input;
  for (std::size_t i = 0; i < points.size() && !declared.empty(); ++i) {
    std::string input = setting_text(*points[i], kKeyCountTarget);
    for (const DerivedQuantity& q : declared) {
      if (const auto* v = value_at(points[i]->config, q.setting.substr(0, q.setting.rfind('/'))))
        input += compact_json_text(*v);
    }
    points_by_input[input].push_back(i);
  }
  if (points_by_input.size() < 2) return;
  for (const auto& [input, indices] : points_by_input) {
    for (const DerivedQuantity& q : derived_quantities_of_point(config, *points[indices[0]])) {
      auto column = std::ranges::find(all, q.setting, &IndirectValue::setting);
      if (column == all.end())
        column = all.insert(column, {q.setting, q.title, std::vector<double>(points.size(), NAN)});
      for (const std::size_t i : indices) column->values[i] = q.value;
    }
  }
}

}  // namespace

std::vector<IndirectValue> indirect_values(const ConfigFile& config,
                                           const std::vector<const Point*>& points) {
  if (points.empty() || config.first->study() != nullptr) return {};
  const std::vector<std::string> swept = config.swept_settings();
  std::vector<IndirectValue> all{{"/cluster/nodes", "nodes"},
                                 {kKeyCountTarget, "keys"},
                                 {kRateTarget, "offered ops/s"},
                                 {kFollowerExponentTarget, "exponent"}};
  std::erase_if(all, [&](const IndirectValue& column) {
    return std::ranges::any_of(swept, [&](const std::string& setting) {
      const bool is_count = std::ranges::contains(kKeyCountShorthands, setting);
      return settings_overlap(is_count ? kKeyCountTarget : setting, column.setting);
    });
  });
  for (IndirectValue& column : all) {
    for (const Point* point : points) {
      const JsonValue* value = value_at(point->config, column.setting);
      // A rate needs no denominator, so its parser also reads counts.
      column.values.push_back(
          parse_rate(value == nullptr ? JsonValue{} : *value).value.value_or(Rate{NAN}).per_second);
    }
  }
  append_derived_quantities(config, points, all);
  std::erase_if(all, [&](const IndirectValue& column) {
    const std::string first = brief_count(column.values[0]);
    return std::ranges::contains(swept, column.setting) ||
           std::ranges::all_of(column.values,
                               [&](double value) { return brief_count(value) == first; });
  });
  return all;
}

}  // namespace shardsim
