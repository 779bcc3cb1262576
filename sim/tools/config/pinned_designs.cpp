#include "sim/tools/config/pinned_designs.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>

#include "sim/tools/config/shorthands.h"
#include "sim/tools/results/selection.h"

namespace shardsim {

namespace {

constexpr std::string_view kPinnedDesignsFix = "edit /sweep or /designs to change a single design";

/// As JSON text; empty if the point has none.
std::string name_of_sweep_point(const SweepValues& point) {
  const JsonValue* name = find_swept_value(point, kPointName);
  return name == nullptr ? "" : compact_json_text(*name);
}

/// What a point sets at, above or below a setting, or through a shorthand for it.
Selection swept_values_touching(const SweepValues& point, const std::string& setting) {
  Selection values;
  for (const auto& [pointer, value] : point) {
    if (settings_overlap(pointer, setting) || is_either_shorthand_for_other(pointer, setting))
      values.emplace_back(pointer, compact_json_text(value));
  }
  return values;
}

std::set<std::string> designs_altered_by(const SweepValues::value_type& pin,
                                         const std::vector<SweepValues>& points) {
  std::map<std::string, std::set<Selection>> values_by_name;
  for (const SweepValues& point : points)
    values_by_name[name_of_sweep_point(point)].insert(swept_values_touching(point, pin.first));
  const Selection pinned{{pin.first, compact_json_text(pin.second)}};
  std::set<std::string> altered;
  for (const auto& [name, values] : values_by_name) {
    if (!name.empty() && values.size() == 1 &&
        !selection_matches_sweep_point(pinned, *values.begin()))
      altered.insert(name);
  }
  return altered;
}

/// What tells a point from the others once the pins apply, apart from its name.
Selection unpinned_values(const SweepValues& point, const SweepValues& pins) {
  Selection values;
  for (const auto& value : point) {
    const auto replaces_it = [&](const auto& pin) { return is_within(value.first, pin.first); };
    if (value.first != kPointName && std::ranges::none_of(pins, replaces_it))
      values.emplace_back(value.first, compact_json_text(value.second));
  }
  std::ranges::sort(values);
  return values;
}

}  // namespace

void apply_pins_to_named_designs(const SweepValues& pins, std::vector<SweepValues>& points,
                                 std::vector<Problem>& warnings) {
  if (pins.empty()) return;
  if (!name_of_sweep_point(pins).empty()) {  // one name for all would tell no designs apart
    for (SweepValues& point : points)
      std::erase_if(point, [](const auto& v) { return v.first == kPointName; });
    return;
  }
  std::set<std::string> altered;
  for (const auto& pin : pins) altered.merge(designs_altered_by(pin, points));
  std::set<Selection> known;
  for (const SweepValues& point : points) {
    if (!altered.contains(name_of_sweep_point(point))) known.insert(unpinned_values(point, pins));
  }
  std::erase_if(points, [&](const SweepValues& point) {
    return altered.contains(name_of_sweep_point(point)) &&
           !known.insert(unpinned_values(point, pins)).second;
  });
  std::set<std::string> removed = altered;
  for (const SweepValues& point : points) removed.erase(name_of_sweep_point(point));
  if (!removed.empty()) {
    warnings.push_back({Problem::Kind::warning, pins[0].first,
                        "left out, as now the same as another design: " +
                            join_with_commas({removed.begin(), removed.end()}),
                        std::string{kPinnedDesignsFix}, pins[0].second.origin});
  }
  for (const auto& pin : pins) {
    std::vector<std::string> names;
    for (const std::string& name : designs_altered_by(pin, points)) {
      if (altered.contains(name)) names.push_back(name);
    }
    if (names.empty()) continue;
    warnings.push_back(
        {Problem::Kind::warning, pin.first,
         fmt::format("it also applies to {}, so {} may no longer fit", join_with_commas(names),
                     names.size() == 1 ? "that name" : "these names"),
         std::string{kPinnedDesignsFix}, pin.second.origin});
  }
}

bool is_warning_about_pinned_designs(const Problem& problem) {
  return problem.instead == kPinnedDesignsFix;
}

}  // namespace shardsim
