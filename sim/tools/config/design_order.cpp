#include "sim/tools/config/design_order.h"

#include <algorithm>
#include <set>

#include "sim/config/value_origin.h"
#include "sim/tools/config/shorthands.h"
#include "sim/tools/results/declared_traits.h"

namespace shardsim {

namespace {

/// A design as the mechanisms that it turns on, whatever their parameters, and its other settings.
struct DesignParts {
  std::string name{};
  std::set<std::string> mechanisms{};
  std::set<std::string> others{};

  bool only_adds_to(const DesignParts& simpler) const {
    return others == simpler.others && mechanisms != simpler.mechanisms &&
           std::ranges::includes(mechanisms, simpler.mechanisms);
  }
  void add(const std::string& setting, const JsonValue& value) {
    const auto kind_of = [](const JsonValue& v) {
      return v.find("kind") != nullptr ? v.find("kind")->text : v.text;
    };
    if (setting == kMitigationListSetting) {
      for (const JsonValue& one : value.is_array() ? value.elements : std::vector{value})
        mechanisms.insert(kind_of(one));
      return;
    }
    const SettingTraits& traits = traits_for_setting(setting);
    std::vector<std::string_view> sections = traits.mechanism_sections;
    sections.emplace_back("/store/caches");
    for (const std::string_view section : sections) {
      if (!is_within(setting, section)) continue;
      mechanisms.emplace(section);
      return;
    }
    if (std::ranges::contains(traits.mechanism_values, value.text)) {
      mechanisms.insert(setting);
    } else {
      others.insert(setting + "=" + compact_json_text(value));
    }
  }
};

/// By rules 1 and 2.
std::vector<const NamedDesign*> designs_in_stated_order(const std::vector<NamedDesign>& designs) {
  const auto is_built_in_with_caches = [](const NamedDesign* d) {
    return d->name.is_assumed && d->sets("/store/caches");
  };
  std::vector<const NamedDesign*> order;
  const auto position_of = [&](const JsonValue& name) {
    return std::ranges::find_if(order,
                                [&](const NamedDesign* d) { return d->name.text == name.text; });
  };
  for (const NamedDesign& design : designs) order.push_back(&design);
  for (const bool is_built_in : {true, false}) {
    for (const NamedDesign& design : designs) {
      if ((design.name.is_assumed || design.is_late_addition()) != is_built_in) continue;
      const auto own = position_of(design.name);
      if (position_of(design.after) != order.end() && position_of(design.after) != own) {
        order.erase(own);
        order.insert(position_of(design.after) + 1, &design);
      } else if (!design.sets("/store/caches")) {
        std::rotate(std::find_if(order.begin(), own, is_built_in_with_caches), own, own + 1);
      }
    }
  }
  return order;
}

}  // namespace

bool NamedDesign::sets(const std::string& setting) const {
  return std::ranges::any_of(values, [&](const auto& v) { return is_within(v.first, setting); });
}

std::vector<std::string> names_by_simplicity(const std::vector<NamedDesign>& designs) {
  std::vector<DesignParts> order;
  for (const NamedDesign* design : designs_in_stated_order(designs)) {
    DesignParts parts{design->name.text};
    for (const auto& [setting, value] : design->values) parts.add(setting, value);
    order.insert(std::ranges::find_if(
                     order, [&](const DesignParts& other) { return other.only_adds_to(parts); }),
                 parts);
  }
  std::vector<std::string> names;
  for (const DesignParts& parts : order) names.push_back(parts.name);
  return names;
}

}  // namespace shardsim
